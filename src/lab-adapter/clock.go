//go:build go1.25

package synod

import (
	"slices"
	"testing/synctest"
	"time"
)

// timing says how long the clock must run until the solution's timers have done their work.
type timing struct {
	// leaderPeriod is long enough for each of a leader's periodic timers to fire.
	leaderPeriod time.Duration
	// votePeriod is not zero if a candidate counts its votes periodically instead of at once.
	votePeriod time.Duration
	// applyPeriod is not zero if a follower applies its committed entries periodically instead of at once.
	applyPeriod time.Duration
	// abandonsCalls is true if the solution stops waiting for a reply after some time.
	abandonsCalls bool
}

// runClock advances the clock until isDone returns true, but not beyond the limit. The condition is tested
// whenever the server has sent, returned or applied something.
func (s *server) runClock(limit time.Duration, isDone func() bool) {
	deadline := time.NewTimer(limit)
	defer deadline.Stop()
	for end := time.Now().Add(limit); !isDone() && time.Now().Before(end); synctest.Wait() {
		select {
		case <-s.activity:
		case <-deadline.C:
		}
	}
}

func sleep(duration time.Duration) {
	time.Sleep(duration)
	synctest.Wait()
}

// refreshTimes moves the past times in the Raft struct to the present. Times are not part of the state, so a
// step must not depend on how long ago something happened. Raft is safe whatever the clocks show.
func (s *server) refreshTimes() {
	setPastTimes(s.raft, time.Now().Add(-time.Nanosecond), false, 0)
}

// sleepWithoutReplies lets time pass in which no reply comes. A new leader has heard from nobody yet, and may step
// down for that reason, so even the times that were never set are moved to the present.
func (s *server) sleepWithoutReplies(duration time.Duration) {
	setPastTimes(s.raft, time.Now().Add(-time.Nanosecond), true, 0)
	sleep(duration)
}

func (s *server) runOnePeriod() {
	sentCount := len(s.sent)
	s.sleepWithoutReplies(s.lab.leaderPeriod)
	// A loop that polls the time of the last heartbeat may need up to twice as long after a refresh.
	s.runClock(s.lab.leaderPeriod, func() bool { return len(s.sent) > sentCount })
}

// runLeaderTimers lets every periodic timer of a leader fire: heartbeats, replication and commitment. The
// result is then the same wherever the timers stood before, so they need not be part of the state.
func (s *server) runLeaderTimers() {
	if !s.isLeader() {
		return
	}
	immediateCount := len(s.sent)
	commitBefore := s.lab.readCommit(s.raft)
	s.runOnePeriod()

	// Code that waits for one call before it makes the next would wait forever for a lost heartbeat.
	blocking := s.take(func(call *rpc) bool {
		hasSameRecipient := func(other *rpc) bool { return other.request.To == call.request.To }
		return call.request.isHeartbeat() && !slices.ContainsFunc(s.sent, hasSameRecipient)
	})
	if len(blocking) > 0 && s.isLeader() {
		fail(blocking)
		s.runOnePeriod()
	}

	// If a timer has advanced the commit index, it is chance whether a heartbeat came before that. So the
	// requests of that period are lost, and the leader sends them again.
	if s.lab.readCommit(s.raft) != commitBefore && s.isLeader() {
		delayed := slices.Clone(s.sent[immediateCount:])
		s.sent = s.sent[:immediateCount]
		fail(s.take(func(call *rpc) bool { return slices.Contains(delayed, call) }))
		s.runOnePeriod()
	}

	s.forgetEarlierHeartbeats()
	if s.lab.abandonsCalls {
		s.forgetEarlierCalls()
	}
}

// takeCalls removes the waiting calls with an id, and returns them, oldest first. A leader that abandons calls
// may have given up on all of them, so the clock first runs until the leader repeats the call.
func (s *server) takeCalls(id string) []*rpc {
	hasID := func(call *rpc) bool { return call.id() == id }
	if s.lab.abandonsCalls && s.isLeader() && slices.ContainsFunc(s.waiting, hasID) {
		s.runClock(s.lab.leaderPeriod, func() bool { return slices.ContainsFunc(s.sent, hasID) })
		s.sent = nil
	}
	return s.take(hasID)
}

// forgetEarlierCalls loses the replies to the calls of earlier steps. If the solution abandons calls, it
// depends on the clock whether such a reply would still count.
func (s *server) forgetEarlierCalls() {
	s.drop(func(call *rpc) bool { return !slices.Contains(s.sent, call) })
}
