//go:build go1.25

// Package synod connects a solution of the Raft lab of MIT 6.5840 (formerly 6.824) to Synod's model checker.
// `synod lab check` builds and starts it. You do not need to edit anything here.
//
// The adapter calls only Make, Start, GetState and the RPC handlers, and finds everything else by reflection:
//
//	protocol.go  reads the checker's calls, and writes the responses
//	session.go   reports the state of a server, and restarts the server after a crash
//	server.go    runs one Raft peer on a fake clock, one event at a time
//	clock.go     decides how long the clock runs after an event
//	service.go   plays the service above Raft, which reads applyCh and makes snapshots
//	network.go   takes the place of labrpc's network
//	messages.go  names the fields of an RPC as in Figure 2 of the Raft paper
//	quick.go     leaves out some runs, if the check is to be quick
//	walks.go     has what differs in a random walk
//	skeleton.go  finds the fields of labrpc, the persister and ApplyMsg, whose names differ between the years
//	probe.go     runs a cluster without failures, to learn the conventions of the solution
//	layout.go    finds the log and the commit index in the Raft struct
//	snapshots.go finds out how the solution trims its log
//	fields.go    reads the fields of a struct, exported or not
//	process.go   notices a stuck goroutine, and frees memory
package synod

import (
	"bufio"
	"encoding/json"
	"os"
	"reflect"
	"testing"
)

// call is one line from the checker.
type call struct {
	ID    int
	Type  string
	Self  identity
	Event event
}

type identity struct {
	ID      string
	Servers []string
}

type event struct {
	Type    string
	Command string
	Message message
	// Call is the id of the call that fails, and Index the last entry to compact.
	Call  string
	Index int
}

type object = map[string]any

// solution is the code under test, with all that the probe has learned about it.
type solution struct {
	t    *testing.T
	make reflect.Value
	// emptyDisk is a persister to which nothing is ever saved.
	emptyDisk reflect.Value
	// isQuick is set by --quick. See quick.go.
	isQuick bool
	// isWalk is set in a random walk. See walks.go.
	isWalk bool
	// asksBeforeInstalling is false if the course's tester does not call CondInstallSnapshot.
	asksBeforeInstalling bool
	// forbidsRepeats is true if an index may arrive on applyCh only once. The older testers accept repetitions.
	forbidsRepeats bool
	// needsHeartbeatReplies is true if a leader sends entries only in response to the reply to a heartbeat.
	needsHeartbeatReplies bool
	skeleton
	timing
	layout
	formats
}

// serve responds to the checker's calls until standard input ends. The responses go to file descriptor 3,
// which leaves standard output to the solution's own logging.
func serve(t *testing.T, makeRaft any) {
	configureRuntime()
	output := bufio.NewWriterSize(responseFile, outputBufferBytes)
	responses := json.NewEncoder(output)
	lab := newSolution(t, makeRaft)
	var summary probeSummary
	watch(func() { withoutOutput(func() { summary = lab.probe() }) })
	if os.Getenv("SYNOD_LAB_DESCRIBE") != "" {
		must(responses.Encode(summary))
		must(output.Flush())
		os.Exit(0)
	}

	lab.isWalk = os.Getenv("SYNOD_LAB_WALK") == "on"
	lab.isQuick = os.Getenv("SYNOD_LAB_QUICK") == "on" && !lab.isWalk
	input := bufio.NewReaderSize(openInput(), inputBufferBytes)
	var current *session
	for {
		// The checker sends calls in batches, and saves much time if the responses arrive in batches too.
		if input.Buffered() == 0 {
			must(output.Flush())
		}
		line, err := input.ReadBytes('\n')
		if err != nil {
			// Returning would make the test wait for goroutines that never end.
			os.Exit(0)
		}
		var c call
		must(json.Unmarshal(line, &c))
		if c.Type == "reset" && isMemoryFull() {
			must(output.Flush())
			replaceProcess(line, input)
		}

		response := object{"id": c.ID}
		watch(func() {
			switch c.Type {
			case "hello":
				response["protocol"], response["kind"] = 1, "stateful"
				response["restart"] = os.Getenv("SYNOD_LAB_CRASHES") != "off"
				response["failingCalls"], response["snapshots"] = true, lab.snapshots != nil
				response["timers"] = lab.isWalk
				return
			case "reset":
				current = newSession(lab, c.Self)
			case "restart":
				current.restart()
			case "step":
				response["send"] = current.step(c.Event)
			}
			response["state"] = current.state
		})
		must(responses.Encode(response))
	}
}

func newSolution(t *testing.T, makeRaft any) *solution {
	makeType := reflect.TypeOf(makeRaft)
	found := readSkeleton(makeType)
	return &solution{
		t:                    t,
		make:                 reflect.ValueOf(makeRaft),
		emptyDisk:            reflect.New(makeType.In(2).Elem()),
		asksBeforeInstalling: os.Getenv("SYNOD_LAB_COND_INSTALL") != "off",
		skeleton:             found,
	}
}

// must ends the adapter after an error that the solution's algorithm is not to blame for.
func must(err error) {
	if err != nil {
		giveUp("the adapter cannot continue: %v", err)
	}
}
