//go:build go1.25

package synod

import "slices"

// This file has the runs that --quick leaves out. A server with blocking calls has many more states than a
// state machine, because the calls that it waits for are part of its state.

// loseOvertakenReplies is called when a leader gets the reply to a request. The leader's other calls to that
// follower then stay without a reply, except for appends that reach further into the log.
func (s *server) loseOvertakenReplies(answered message) {
	if !s.lab.isQuick || answered.Type == "request-vote" || !s.isLeader() {
		return
	}
	end := func(m message) int { return *m.PrevIndex + len(m.Entries) }
	s.take(func(call *rpc) bool {
		other := call.request
		reachesFurther := other.Type == "append" && answered.Type == "append" && end(other) > end(answered)
		return other.To == answered.To && !reachesFurther
	})
}

// isSkippedRepetition reports whether a call repeats entries that were already under way before the step.
// The repetition differs at most in its commit index, which the follower also learns from a heartbeat.
func (s *server) isSkippedRepetition(call *rpc, earlierCalls []string) bool {
	return s.lab.isQuick && len(call.request.Entries) > 0 && slices.Contains(earlierCalls, call.id())
}

// isSkippedReply reports whether a reply is lost because it answers a heartbeat after an entry of the leader's
// term, or a heartbeat that has an RPC of its own. A confirmation of an append is kept,
// since the lemmas must see it if it is wrong.
func (s *server) isSkippedReply(request, reply message) bool {
	return s.skipsHeartbeatReplies() && (request.isSeparateHeartbeat() || request.isOwnTermHeartbeat()) && (reply.Success == nil || !*reply.Success)
}

func (s *server) skipsHeartbeatReplies() bool { return s.lab.isQuick && !s.lab.needsHeartbeatReplies }

// forgetEarlierHeartbeats removes the calls of earlier steps whose replies isSkippedReply loses.
func (s *server) forgetEarlierHeartbeats() {
	if s.skipsHeartbeatReplies() {
		s.take(func(call *rpc) bool { return call.request.isOwnTermHeartbeat() && !slices.Contains(s.sent, call) })
	}
}

// isSkippedSnapshot reports whether the service makes no snapshot of these commands. Only the first command is
// compacted, and not by the last server, whose runs mirror those of the other followers.
func (s *server) isSkippedSnapshot(commands []any) bool {
	hasEarlierCommand := slices.ContainsFunc(commands[:len(commands)-1], func(command any) bool { return command != nil })
	return s.lab.isQuick && (hasEarlierCommand || s.self.ID == s.self.Servers[len(s.self.Servers)-1])
}
