//go:build go1.25

// The build adds this file to the package of a solution, and lets each loop with at most a condition call pace
// after every round. The fake clock advances only while all goroutines are blocked, so a loop that polls without
// sleeping would wait forever. So would a loop that sleeps until a deadline has passed, since the fake clock is
// never late.
package raft

import "time"

type synodPacer struct {
	rounds int
	since  time.Time
}

// pace makes a loop sleep if the clock has stood still for many rounds.
func (p *synodPacer) pace() {
	const maxRounds, pause = 100, 10 * time.Millisecond
	if p.rounds++; p.rounds < maxRounds {
		return
	}
	if time.Now().Equal(p.since) {
		time.Sleep(pause)
	}
	p.rounds, p.since = 0, time.Now()
}
