//go:build go1.25

package synod

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// probeElections makes the leader's term larger than any index, so that the two cannot be confused.
	probeElections = 5
	probeTick      = 5 * time.Millisecond
	// maxProbeWait is how long an election or a commitment may take. The lab's tests allow 2 seconds.
	maxProbeWait = 3 * time.Second
	// idleTime is how long the leader's heartbeats are observed.
	idleTime = 1500 * time.Millisecond
	// maxSilence is the longest time without a heartbeat that the probe accepts. The lab suggests 100 ms.
	maxSilence = time.Second
	// minLeaderPeriod covers the timers that the probe cannot observe. The lab suggests 100 ms for heartbeats.
	minLeaderPeriod = 100 * time.Millisecond
	// maxApplyWait is how long the clock of a follower may run without a risk of an election.
	maxApplyWait = 110 * time.Millisecond
	// maxProbeRounds ends the exchange with a solution that sends a new request after every reply.
	maxProbeRounds = 20
)

const firstCommand, secondCommand, thirdCommand = "p1", "p2", "p3"

const unlessTestsPass = ". If the course's tests for that part pass, the limit is the adapter's"

// probeSummary is what `synod lab` learns about the solution before the search.
type probeSummary struct {
	Log                   string `json:"log"`
	Commit                string `json:"commit"`
	Persists              bool   `json:"persists"`
	AbandonsCalls         bool   `json:"abandonsCalls"`
	NeedsHeartbeatReplies bool   `json:"needsHeartbeatReplies"`
	ForbidsRepeats        bool   `json:"forbidsRepeats"`
	// Unread lists the standard messages whose fields the adapter cannot name.
	Unread []string `json:"unread"`
	// WithoutSnapshots is the reason why snapshots are not checked, if there is one.
	WithoutSnapshots string `json:"withoutSnapshots"`
}

// cluster is three servers on a network that loses nothing. Only the clock of the first server runs, so that
// server becomes the leader.
type cluster struct {
	leader  *server
	servers map[string]*server
	now     time.Duration
	// delivered has the RPCs to the second server, and deliveredAt has their times.
	delivered   []exchange
	deliveredAt []time.Duration
	// lastVote is the last RPC that the first server made as a candidate. Any pre-votes come before it.
	lastVote exchange
}

func newCluster(lab *solution) *cluster {
	names := []string{"s1", "s2", "s3"}
	c := &cluster{servers: map[string]*server{}}
	for _, name := range names {
		c.servers[name] = startServer(lab, identity{name, names}, lab.newDisk(), false)
	}
	c.leader = c.servers["s1"]
	return c
}

// probe elects a leader and commits two commands. That run shows where the solution keeps its log, how it
// numbers its entries, what its RPCs look like, and how often its timers fire.
func (lab *solution) probe() probeSummary {
	c := newCluster(lab)
	fresh := startServer(lab, c.leader.self, lab.newDisk(), false)

	term, voteDelay := c.elect()
	firstDelay := c.commit(firstCommand)
	appendsStart := len(c.delivered)
	secondDelay := c.commit(secondCommand)
	lab.layout = findLayout(fresh.raft, c.leader.raft, c.servers["s2"].raft, secondCommand, term)

	idleStart := len(c.delivered) - 1
	end := c.now + idleTime
	c.runUntil(func() bool { return c.now >= end })
	if c.now-c.deliveredAt[len(c.deliveredAt)-1] > maxSilence {
		giveUp("a leader without commands sends no RPC for %v: expected periodic heartbeats. "+
			"Finish the lab's leader election first"+unlessTestsPass, maxSilence)
	}
	period := max(minLeaderPeriod, firstDelay, secondDelay)
	for index := idleStart + 1; index < len(c.deliveredAt); index++ {
		period = max(period, c.deliveredAt[index]-c.deliveredAt[index-1])
	}
	if voteDelay > 0 {
		lab.votePeriod = max(2*voteDelay, 4*probeTick) + time.Microsecond
	}

	lab.applyPeriod = c.measureApplyDelay() * 5 / 4

	lab.vote = findVoteFormat(c.lastVote, term)
	for _, rpc := range c.delivered[appendsStart:] {
		if strings.Contains(toJSON(rpc.args), strconv.Quote(secondCommand)) {
			lab.append = findAppendFormat(rpc, lab.readLog(c.leader.raft))
			break
		}
	}
	for _, rpc := range c.delivered {
		if lab.append != nil && rpc.method == lab.append.method {
			rememberOwnCommands(lab.append.entries, rpc.args)
		}
	}

	summary := probeSummary{
		Log:      lab.log.list.path,
		Commit:   lab.commit.path,
		Persists: len(lab.readState(c.leader.disk)) > 0,
		Unread:   lab.listUnreadMessages(),
	}
	c.leader.do(func() { lab.snapshots, summary.WithoutSnapshots = findSnapshotLayout(c.leader) })

	retryPeriod := c.withholdReplies(thirdCommand)
	if call := c.findCallWith(thirdCommand); call != nil {
		lab.abandonsCalls = c.ignoresLateReply(call, thirdCommand)
	} else {
		lab.needsHeartbeatReplies = true
	}
	// A repetition is left to the search, which can show the run.
	lab.forbidsRepeats = lab.deliversSnapshots()
	summary.AbandonsCalls, summary.ForbidsRepeats = lab.abandonsCalls, lab.forbidsRepeats
	summary.NeedsHeartbeatReplies = lab.needsHeartbeatReplies
	// The first requests were described without the formats.
	clear(requestsByEncoding)
	lab.chooseLeaderPeriod(max(period, retryPeriod))
	return summary
}

// chooseLeaderPeriod adds a margin for timers with a random part to the observed period. No reply arrives while the
// adapter runs a leader's timers, so a leader that steps down without replies gets a smaller margin. If each leader
// were deposed in that way, the cluster would seem never to recover.
func (lab *solution) chooseLeaderPeriod(observed time.Duration) {
	for _, margin := range []time.Duration{observed / 2, observed / 8} {
		// The odd microsecond keeps the end of a period from coinciding with one of the solution's timers.
		lab.leaderPeriod = observed + margin + time.Microsecond
		c, isLeader := newCluster(lab), false
		c.elect()
		c.leader.do(func() {
			c.leader.runLeaderTimers()
			isLeader = c.leader.isLeader()
		})
		if isLeader {
			return
		}
	}
	giveUp("a leader steps down if it gets no reply for %v. That need not be a bug, but the adapter runs the "+
		"leader's timers for that long between two replies", lab.leaderPeriod.Round(time.Millisecond))
}

// elect returns the leader's term, and the time that the candidate took to count its votes.
func (c *cluster) elect() (term int, delay time.Duration) {
	leader := c.leader
	leader.do(func() {
		for range probeElections {
			leader.sent = nil
			leader.timeOut()
			if len(leader.sent) > 0 {
				// A vote of an earlier election must not elect the leader, or the formats would not be recognized.
				leader.forgetEarlierCalls()
			}
			if len(leader.waiting) == 0 {
				giveUp("a server that hears nothing sends no RPC within %v: expected it to start an election. "+
					"Finish the lab's leader election first"+unlessTestsPass, maxElectionTimeout)
			}
		}
	})
	isElected := c.runUntil(func() (isLeader bool) {
		leader.do(func() { term, isLeader = leader.getState() })
		return isLeader
	})
	if !isElected || c.lastVote.method == "" {
		giveUp("no leader is elected although no message is lost, or GetState does not say who leads. " +
			"Finish the lab's leader election first" + unlessTestsPass)
	}
	return term, c.now
}

// commit submits a command, and returns the time between the last RPC and the leader's applying the command.
func (c *cluster) commit(command string) time.Duration {
	c.leader.do(func() { c.leader.submit(command) })
	if !c.runUntil(func() bool { return slices.Contains(c.leader.commands, command) }) {
		giveUp("the leader does not send a command on applyCh within %v although no message is lost. "+
			"Finish the lab's log replication first"+unlessTestsPass, maxProbeWait)
	}
	return c.now - c.deliveredAt[len(c.deliveredAt)-1]
}

// measureApplyDelay returns how long the clock of a follower must run until it applies what it has committed. The
// result is 0 if the follower needs no time, or too much.
func (c *cluster) measureApplyDelay() (delay time.Duration) {
	follower := c.servers["s2"]
	follower.do(func() {
		start, hasApplied := time.Now(), func() bool { return len(follower.commands) > 0 }
		if follower.runClock(maxApplyWait, hasApplied); hasApplied() {
			delay = time.Since(start)
		}
	})
	return delay
}

// waitWithoutReplies runs the clock of the leader, while the network delivers nothing.
func (c *cluster) waitWithoutReplies(duration time.Duration, afterTick func(now time.Duration)) {
	c.leader.do(func() {
		for now := probeTick; now <= duration; now += probeTick {
			// A leader may step down if it hears from nobody.
			c.leader.refreshTimes()
			sleep(probeTick)
			afterTick(now)
		}
	})
}

// withholdReplies submits a command that no follower receives, and returns the longest time between two requests.
func (c *cluster) withholdReplies(command string) (retryPeriod time.Duration) {
	leader := c.leader
	leader.do(func() { leader.submit(command) })
	var lastSentAt time.Duration
	c.waitWithoutReplies(idleTime, func(now time.Duration) {
		if slices.ContainsFunc(leader.sent, func(call *rpc) bool { return call.request.To == "s2" }) {
			retryPeriod, lastSentAt = max(retryPeriod, now-lastSentAt), now
		}
		leader.sent = nil
	})
	return retryPeriod
}

// findCallWith returns the leader's oldest waiting call that carries a command, or nil.
func (c *cluster) findCallWith(command string) *rpc {
	return choose(c.leader.waiting, func(call *rpc) bool { return strings.Contains(call.request.Raw, strconv.Quote(command)) })
}

// ignoresLateReply delivers a call that has waited for long, and reports whether its command stays uncommitted.
func (c *cluster) ignoresLateReply(call *rpc, command string) bool {
	c.deliver(call)
	c.waitWithoutReplies(idleTime/3, func(time.Duration) {})
	return !slices.Contains(c.leader.commands, command)
}

// runUntil alternates between the network and the leader's clock. It returns false if the wait is too long.
func (c *cluster) runUntil(isDone func() bool) bool {
	for end := c.now + maxProbeWait; c.now < end; c.now += probeTick {
		for round := 0; round < maxProbeRounds && len(c.leader.waiting) > 0; round++ {
			for _, call := range c.leader.take(func(*rpc) bool { return true }) {
				c.deliver(call)
			}
		}
		if isDone() {
			return true
		}
		c.leader.do(func() { sleep(probeTick) })
	}
	return false
}

// deliver hands a request of the leader to its recipient, and the reply back to the leader.
func (c *cluster) deliver(call *rpc) {
	request, recipient := call.request, c.servers[call.request.To]
	rpc := exchange{method: request.Method, args: decodeArgs(request.Method, call.encodedArgs)}
	// The handler gets its own copy, which it may change.
	args := decodeArgs(request.Method, call.encodedArgs)
	recipient.do(func() { rpc.reply = recipient.handleRequest(request, args) })
	if request.To == "s2" {
		c.delivered, c.deliveredAt = append(c.delivered, rpc), append(c.deliveredAt, c.now)
	}
	c.leader.do(func() {
		if !c.leader.isLeader() {
			c.lastVote = rpc
		}
		call.succeed(toJSON(rpc.reply))
	})
}

func (f *formats) listUnreadMessages() []string {
	unread := []string{}
	if f.vote == nil {
		unread = append(unread, "request-vote")
	}
	if f.vote == nil || f.vote.granted == nil {
		unread = append(unread, "vote")
	}
	if f.append == nil {
		unread = append(unread, "append")
	}
	if f.append == nil || f.append.success == nil {
		unread = append(unread, "appended")
	}
	return unread
}
