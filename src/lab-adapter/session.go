//go:build go1.25

package synod

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// session is one server from a reset to the next, across its crashes.
type session struct {
	lab    *solution
	self   identity
	server *server
	// bootDisk and events lead to the current state: the persister at the last start, and the steps since.
	bootDisk reflect.Value
	events   []event
	// mustRewind is true if the server has taken a step that is not in events.
	mustRewind bool
	// history is part of the state in a walk.
	history history
	// state has everything that later responses depend on.
	state object
}

func newSession(lab *solution, self identity) *session {
	s := &session{lab: lab, self: self, history: history{counts: map[uint64]int{}}}
	s.start(lab.newDisk(), false)
	return s
}

// restart abandons the server with all its goroutines, and starts another from what has been persisted.
func (s *session) restart() {
	s.rewindIfNeeded()
	s.record(event{Type: "restart"})
	s.start(copyDisk(s.server.disk), true)
}

func (s *session) start(disk reflect.Value, isRestart bool) {
	s.bootDisk, s.events = disk, nil
	s.server = startServer(s.lab, s.self, copyDisk(disk), isRestart)
	s.server.do(s.server.checkRestoredSnapshot)
	s.state = s.readState()
}

func (s *session) step(e event) (sent []message) {
	s.rewindIfNeeded()
	s.server.do(func() { sent = s.server.step(e) })
	s.record(e)
	state := s.readState()
	if !s.lab.isWalk && onlyEndsCalls(s.state, state) {
		// A reply that the server ignores counts as still under way. Otherwise each subset of the ignored
		// replies would be a state of its own.
		s.mustRewind = true
		return sent
	}
	s.state, s.events = state, append(s.events, e)
	return sent
}

// onlyEndsCalls reports whether two states are equal, except that the second has fewer waiting calls.
func onlyEndsCalls(before, after object) bool {
	waitingBefore, waitingAfter := before["calls"].([]string), after["calls"].([]string)
	isNew := func(id string) bool { return !slices.Contains(waitingBefore, id) }
	if len(waitingAfter) >= len(waitingBefore) || slices.ContainsFunc(waitingAfter, isNew) {
		return false
	}
	after = maps.Clone(after)
	after["calls"] = waitingBefore
	return reflect.DeepEqual(before, after)
}

func (s *session) rewindIfNeeded() {
	if !s.mustRewind {
		return
	}
	s.mustRewind = false
	withoutOutput(func() {
		s.server = startServer(s.lab, s.self, copyDisk(s.bootDisk), false)
		s.server.do(func() {
			for _, e := range s.events {
				s.server.step(e)
			}
		})
	})
}

func (s *session) readState() object {
	state := object{}
	server := s.server
	server.do(func() {
		term, isLeader := server.getState()
		state["role"] = "follower"
		if isLeader {
			state["role"] = "leader"
		} else if term == server.campaignTerm {
			state["role"] = "candidate"
		}
		state["term"], state["log"] = max(term, 0), s.lab.readLog(server.raft)
		state["commit"], state["calls"] = s.lab.readCommit(server.raft), server.listWaiting()
		if s.lab.snapshots != nil {
			// The service can compact only what it has applied.
			state["snapshot"], state["applied"] = server.describeSnapshot(), server.lastApplied
		}
		if server.highestApplied > server.lastApplied {
			state["appliedBeforeSnapshot"] = server.highestApplied
		}
		if s.lab.isWalk {
			state["history"], state["timers"] = fmt.Sprintf("%x", s.history.hash), []string{}
			if isLeader {
				state["timers"] = []string{heartbeatTimer}
			}
		}
		if len(server.votes) > 0 {
			state["votes"] = slices.Clone(server.votes)
		}
		for name, text := range formatFields(server.raft.Elem()) {
			state["rf."+name] = text
		}
	})
	state["disk"] = s.describeDisk()
	return state
}

// restoredFields caches the fields of a server that has just started, by its name and its persisted bytes.
var restoredFields = map[[4]any]map[string]string{}

// describeDisk lists the fields that a restart would restore. The persisted bytes cannot stand for the disk,
// because gob encodes the same data differently in different processes.
func (s *session) describeDisk() string {
	fresh, restored := s.restoreFields(s.lab.emptyDisk), s.restoreFields(s.server.disk)
	var parts []string
	for name, text := range restored {
		if text != fresh[name] {
			parts = append(parts, name+":"+text)
		}
	}
	if saved := s.lab.readSavedSnapshot(s.server.disk); saved.Index > 0 {
		parts = append(parts, fmt.Sprint("ReadSnapshot():", saved.Commands))
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func (s *session) restoreFields(disk reflect.Value) map[string]string {
	key := [4]any{s.self.ID, len(s.self.Servers), string(s.lab.readState(disk)), string(s.lab.readSnapshot(disk))}
	if restoredFields[key] == nil {
		withoutOutput(func() {
			restarted := startServer(s.lab, s.self, copyDisk(disk), false)
			restoredFields[key] = formatFields(restarted.raft.Elem())
		})
	}
	return restoredFields[key]
}

func (lab *solution) newDisk() reflect.Value { return copyDisk(lab.emptyDisk) }
