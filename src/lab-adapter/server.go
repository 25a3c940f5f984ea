//go:build go1.25

package synod

import (
	"math/rand"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

const (
	// maxElectionTimeout is how long a server may take to start an election. The lab's tests allow 5 seconds.
	maxElectionTimeout = 5 * time.Second
	// maxBlockedTime is how long an RPC handler or GetState may sleep, or wait for a mutex.
	maxBlockedTime = time.Second
)

// server is one Raft peer from Make until its crash. It lives in its own synctest bubble, whose clock stands
// still unless the adapter lets it run. All methods but do must be called inside the bubble.
type server struct {
	network
	service
	self identity
	raft reflect.Value
	disk reflect.Value
	jobs chan func()
	done chan struct{}

	// replies has what the RPC handlers have returned during the current step.
	replies []message
	// campaignTerm is the term in which the server is a candidate, or -1.
	campaignTerm int
	// votes has the replies that the candidate has received, because it may count them in a local variable.
	votes     []string
	stepCount int64
}

// startServer calls Make with the given persister. A mistake on applyCh during the start counts only if isRestart
// is set, because no step of a run could show the mistake otherwise.
func startServer(lab *solution, self identity, disk reflect.Value, isRestart bool) *server {
	// These channels are made outside the bubble. The clock does not advance while the bubble waits for them.
	s := &server{self: self, disk: disk, campaignTerm: -1, jobs: make(chan func()), done: make(chan struct{})}
	s.lab, s.isJudged = lab, isRestart
	go synctest.Test(lab.t, func(*testing.T) {
		for job := range s.jobs {
			job()
			s.done <- struct{}{}
		}
	})
	s.do(s.boot)
	s.isJudged = true
	return s
}

// do runs a function inside the server's bubble.
func (s *server) do(job func()) {
	s.jobs <- job
	<-s.done
}

func (s *server) boot() {
	rand.Seed(1)
	s.activity, s.isMade = make(chan struct{}, 1), make(chan struct{})
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, s.lab.make.Type().In(3).Elem()), 0)
	s.appliedIndices = map[string]int{}
	s.restore(s.lab.readSavedSnapshot(s.disk))
	go s.readApplied(applyCh)
	me := reflect.ValueOf(slices.Index(s.self.Servers, s.self.ID))
	raft := dereference(s.lab.make.Call([]reflect.Value{s.connect(s.self.Servers), me, s.disk, applyCh})[0])
	if raft.Kind() != reflect.Struct || !raft.CanAddr() {
		giveUp("Make returns %v: expected a pointer to the Raft struct", raft.Type())
	}
	s.raft, raftType = raft.Addr(), raft.Type()
	close(s.isMade)
	synctest.Wait()
	// The response to a start cannot have messages, so the requests of an immediate election are lost.
	fail(s.take(func(*rpc) bool { return true }))
}

func (s *server) getState() (term int, isLeader bool) {
	raft, ok := s.raft.Interface().(interface{ GetState() (int, bool) })
	if !ok {
		giveUp("%v has no method GetState() (int, bool), which the lab requires", s.raft.Type())
	}
	// The clock runs by itself while GetState waits for a goroutine that sleeps with the mutex.
	start, alarm := time.Now(), time.AfterFunc(maxBlockedTime, s.reportHeldMutex)
	term, isLeader = raft.GetState()
	alarm.Stop()
	if time.Since(start) > 0 {
		synctest.Wait()
	}
	return term, isLeader
}

func (s *server) isLeader() bool {
	_, isLeader := s.getState()
	return isLeader
}

func (s *server) isCandidate() bool {
	term, isLeader := s.getState()
	return !isLeader && term == s.campaignTerm
}

// step handles one event of the checker, and returns the messages that the server sends.
func (s *server) step(e event) []message {
	s.sent, s.replies, s.receivedCount = nil, nil, 0
	// The adapter starts other servers between two steps, which use the same generator.
	s.stepCount++
	rand.Seed(s.stepCount)
	earlierCalls := s.listWaiting()
	s.refreshTimes()
	switch {
	case e.Type == "time-out":
		s.timeOut()
	case e.Type == "command":
		// The votes that a leader did not need are lost from here on, which halves the leader's states.
		s.take(func(call *rpc) bool { return call.request.Type == "request-vote" && !s.lab.isWalk })
		results := s.submit(e.Command)
		if len(results) > 0 && results[0].CanInt() {
			s.checkStartIndex(e.Command, int(results[0].Int()))
		}
		if len(results) == 3 && results[1].CanInt() {
			s.checkStartTerm(int(results[1].Int()), results[2].Interface() == true)
		}
		s.runLeaderTimers()
	case e.Type == "compact":
		s.compact(e.Index)
		s.runLeaderTimers()
	case e.Type == "timer":
		s.runLeaderTimers()
	case e.Type == "fail":
		s.runTimersAfter(func() bool { fail(s.takeCalls(e.Call)); return true })
	case e.Message.Call != "":
		commit, snapshotIndex := s.lab.readCommit(s.raft), s.lab.readSnapshotIndex(s.raft)
		s.handleRequest(e.Message, s.lab.parseArgs(e.Message))
		hasNewSnapshot := s.lab.readSnapshotIndex(s.raft) != snapshotIndex
		if s.lab.applyPeriod > 0 && (hasNewSnapshot || s.lab.readCommit(s.raft) != commit) {
			s.awaitApplied(hasNewSnapshot && s.receivedCount == 0)
		}
	default:
		s.runTimersAfter(func() bool { return s.deliverReply(e.Message) })
	}
	if !s.isCandidate() {
		s.campaignTerm, s.votes = -1, nil
	}
	if s.lab.needsHeartbeatReplies && !s.lab.isWalk && !s.isLeader() {
		// What a former leader would send after such a reply may be in a local variable, which is not in the state.
		s.take(func(call *rpc) bool { return call.request.isHeartbeat() || call.request.isSeparateHeartbeat() })
	}
	s.checkNothingIsLost()
	s.checkApplied()

	messages := append([]message{}, s.replies...)
	isListed := map[[3]string]bool{}
	for _, call := range s.sent {
		m := call.request
		if key := [3]string{m.To, m.Method, m.Raw}; !isListed[key] && !s.isSkippedRepetition(call, earlierCalls) {
			isListed[key] = true
			messages = append(messages, m)
		}
	}
	return messages
}

// timeOut runs the clock until the server starts an election.
func (s *server) timeOut() {
	termBefore, _ := s.getState()
	earlierCalls := s.listWaiting()
	startsElection := func(call *rpc) bool {
		// A call that has failed may be made again after a pause.
		term := call.request.Term
		isRetry := term != nil && (*term < termBefore || *term == s.campaignTerm)
		return !isRetry && !slices.Contains(earlierCalls, call.id())
	}
	s.runClock(maxElectionTimeout, func() bool { return slices.ContainsFunc(s.sent, startsElection) })
	if s.lab.abandonsCalls {
		s.forgetEarlierCalls()
	}
	if term, _ := s.getState(); term != termBefore {
		s.campaignTerm, s.votes = term, nil
	}
}

// submit calls Start, and returns its results, or nothing if Start has yet to return.
func (s *server) submit(command string) []reflect.Value {
	start := s.raft.MethodByName("Start")
	if !start.IsValid() {
		giveUp("%v has no method Start, which the lab requires", s.raft.Type())
	}
	var results []reflect.Value
	go func() { results = start.Call([]reflect.Value{reflect.ValueOf(command)}) }()
	synctest.Wait()
	return results
}

// handleRequest calls an RPC handler, and returns the handler's reply.
func (s *server) handleRequest(request message, args reflect.Value) reflect.Value {
	if request.Type != "append" {
		// A server may refuse to vote while it has recently heard from a leader. That time has always passed.
		setPastTimes(s.raft, time.Now().Add(-time.Hour), false, 0)
	}
	handler := findHandler(request.Method)
	reply := reflect.New(handler.replyType)
	hasReturned := false
	go func() {
		handler.function.Call([]reflect.Value{s.raft, args, reply})
		if m := s.lab.describeReply(request, reply); !s.confirmsOwnTerm(request, m) && !s.isSkippedReply(request, m) {
			s.replies = append(s.replies, m)
		}
		hasReturned = true
		s.signalActivity()
	}()
	synctest.Wait()
	if !hasReturned {
		s.refreshTimes()
		s.runClock(maxBlockedTime, func() bool { return hasReturned })
	}
	if request.Type == "append" && *request.Term >= s.campaignTerm {
		s.campaignTerm = -1
	}
	return reply
}

// confirmsOwnTerm reports whether a reply rightly confirms a heartbeat that follows an entry of the leader's
// own term. Such replies are lost: the reply to the entry itself says the same, and they multiply the states.
func (s *server) confirmsOwnTerm(request, reply message) bool {
	if s.lab.isWalk || s.lab.needsHeartbeatReplies || !request.isOwnTermHeartbeat() || reply.Success == nil || !*reply.Success {
		return false
	}
	log, position := s.lab.readLog(s.raft), *request.PrevIndex-s.lab.readSnapshotIndex(s.raft)
	return position <= 0 || (position <= len(log) && log[position-1].Term == *request.Term)
}

// deliverReply completes the call that a reply belongs to. It returns false if no such call is waiting.
func (s *server) deliverReply(reply message) bool {
	id := reply.From + ":" + reply.Of
	calls := s.takeCalls(id)
	if len(calls) == 0 {
		return false
	}
	newest, repetitions := calls[len(calls)-1], calls[:len(calls)-1]
	request := newest.request
	s.loseOvertakenReplies(request)
	termBefore, _ := s.getState()
	newest.succeed(reply.Raw)
	// The number of repetitions depends on how long the clock has run, so only one of them gets the reply.
	fail(repetitions)

	if term, _ := s.getState(); term > termBefore && len(s.sent) > 0 {
		// The reply was a pre-vote, which has started the election.
		s.campaignTerm, s.votes = term, nil
	} else if s.isCandidate() && request.Type != "append" {
		// In a cluster of three, a late vote that is counted at all decides the election at once.
		if request.Term == nil || *request.Term == term || len(s.self.Servers) > 3 {
			s.votes = append(s.votes, id+reply.Raw)
			slices.Sort(s.votes)
		}
		if s.lab.votePeriod > 0 {
			// The candidate may win during this time.
			s.sleepWithoutReplies(s.lab.votePeriod)
		}
	}
	return true
}

// listWaiting returns the sorted ids of the calls that have not returned.
func (s *server) listWaiting() []string {
	ids := []string{}
	for _, call := range s.waiting {
		ids = append(ids, call.id())
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
