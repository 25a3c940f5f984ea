//go:build go1.25

// The adapter is a test program, because only a test can use the fake clock of testing/synctest. The next two
// lines undo defaults that depend on the version in go.mod: timers must work with the fake clock, and
// rand.Seed must have an effect.
//
//go:debug asynctimerchan=0
//go:debug randseednop=0
package synod

import (
	"os"
	"testing"

	raft "6.5840/raft"
)

func TestSynod(t *testing.T) {
	if os.Getenv("SYNOD_LAB") == "" {
		t.Skip("this test is started by `synod lab check`")
	}
	serve(t, raft.Make)
}
