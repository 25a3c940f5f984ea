//go:build go1.25

package synod

import (
	"fmt"
	"hash/fnv"
	"maps"
	"os"
)

// This file has what differs in a random walk. A search must recognize equal states, and so loses replies and
// runs timers until the result no longer depends on the clock. A walk follows one run, and needs neither.

// heartbeatTimer is the event that lets the periodic timers of a leader fire.
const heartbeatTimer = "heartbeat"

// history is a hash of the events so far. With it in the state, the checker does not take one run for another, so
// a walk also works with a solution that has state which the adapter cannot see.
type history struct {
	hash uint64
	// counts says how often an event has happened in a state.
	counts map[uint64]int
}

// maxRepetitions is how often the same event in the same state extends the history. A cluster that is stuck repeats
// itself for thousands of steps, which are cheap only if the checker recognizes their states.
const maxRepetitions = 2

// hasExactHistory lifts that limit, for a solution whose hidden state has been seen to matter.
var hasExactHistory = os.Getenv("SYNOD_LAB_HISTORY") == "exact"

// record extends the history by an event that happens in the current state.
func (s *session) record(e event) {
	if !s.lab.isWalk {
		return
	}
	h, state := &s.history, maps.Clone(s.state)
	delete(state, "history")
	m := e.Message
	step := hashOf(state, e.Type, e.Command, e.Call, e.Index, m.From, m.Call, m.Of, m.Raw)
	if h.counts[step]++; hasExactHistory || h.counts[step] <= maxRepetitions {
		h.hash = hashOf(h.hash, step)
	}
}

func hashOf(values ...any) uint64 {
	hash := fnv.New64a()
	fmt.Fprintln(hash, values...)
	return hash.Sum64()
}

// runTimersAfter runs an action that ends a call, and then the timers of a leader. In a walk, the timers run only
// if the action has changed something. Otherwise each reply to a heartbeat would cause the next heartbeat.
func (s *server) runTimersAfter(action func() (hasEndedCall bool)) {
	var before map[string]string
	if s.lab.isWalk {
		before = formatFields(s.raft.Elem())
	}
	if action() && !(s.lab.isWalk && maps.Equal(before, formatFields(s.raft.Elem()))) {
		s.runLeaderTimers()
	}
}

// drop ends calls without a reply. A search leaves their goroutines waiting, which saves states. In a walk the
// calls fail, because the cluster must be able to recover.
func (s *server) drop(isDropped func(*rpc) bool) {
	if calls := s.take(isDropped); s.lab.isWalk {
		fail(calls)
	}
}
