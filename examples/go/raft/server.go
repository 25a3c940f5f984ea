package main

import "os"

// Server is a Raft server (Figure 2 of the paper) without regular heartbeats. Its exported fields are its state.
type Server struct {
	me     Self
	sent   []fields
	Role   string          `json:"role"`
	Term   int             `json:"term"`
	Vote   string          `json:"vote"`
	Log    []Entry         `json:"log"`
	Commit int             `json:"commit"`
	Votes  map[string]bool `json:"votes,omitempty"` // of a candidate
	Next   map[string]int  `json:"next,omitempty"`  // of a leader: the entry to send to each follower
	Match  map[string]int  `json:"match,omitempty"` // of a leader: the last entry that each is known to have
}

type Entry struct {
	Term    int    `json:"term"`
	Command string `json:"command"`
}

// Message is any message as it is received: what its type does not have is zero.
type Message struct {
	Type, From                  string
	Term                        int
	LastIndex, LastTerm         int
	Granted, Success            bool
	PrevIndex, PrevTerm, Commit int
	Entries                     []Entry
	Index                       int
}

func mistake(name string) bool { return os.Getenv("MISTAKE") == name }

// Restart leaves what is on disk: term, vote and log.
func (s *Server) Restart() {
	s.follow(s.Term)
	s.Commit = 0
	if mistake("forgets-term") {
		s.Term = 0
	}
	if mistake("forgets-term") || mistake("forgets-vote") {
		s.Vote = ""
	}
}

func (s *Server) follow(term int) {
	if term > s.Term {
		s.Term, s.Vote = term, ""
	}
	s.Role, s.Votes, s.Next, s.Match = "follower", nil, nil, nil
}

func (s *Server) Campaign() {
	s.follow(s.Term + 1)
	s.Role, s.Vote, s.Votes = "candidate", s.me.ID, map[string]bool{s.me.ID: true}
	for _, to := range s.others() {
		s.send(to, "request-vote", fields{"lastIndex": len(s.Log), "lastTerm": s.termAt(len(s.Log))})
	}
}

func (s *Server) Accept(command string) {
	if s.Role != "leader" {
		return
	}
	s.Log = append(s.Log, Entry{s.Term, command})
	s.replicate()
}

func (s *Server) Receive(m Message) {
	if m.Term > s.Term {
		s.follow(m.Term)
	}
	isCurrent := m.Term == s.Term
	switch m.Type {
	case "request-vote":
		last := s.termAt(len(s.Log))
		isFree := s.Vote == "" || s.Vote == m.From || mistake("votes-twice")
		isComplete := m.LastTerm > last || m.LastTerm == last && m.LastIndex >= len(s.Log) || mistake("ignores-logs")
		if isCurrent && isFree && isComplete {
			s.Vote = m.From
			s.send(m.From, "vote", fields{"granted": true})
		}
	case "vote":
		if s.Role == "candidate" && m.Granted && (isCurrent || mistake("counts-late-votes")) {
			s.Votes[m.From] = true
			if s.isMajority(len(s.Votes)) {
				s.lead()
			}
		}
	case "append":
		if isCurrent || mistake("accepts-old-terms") {
			s.follow(s.Term)
			s.append(m)
		} else {
			// The refusal only tells the term. Index 0 keeps a leader of that term from taking it for a mismatch.
			s.send(m.From, "appended", fields{"success": false, "index": 0})
		}
	case "appended":
		if s.Role == "leader" && isCurrent {
			s.count(m)
		}
	}
}

func (s *Server) lead() {
	s.Role, s.Votes, s.Next, s.Match = "leader", nil, map[string]int{}, map[string]int{}
	for _, to := range s.others() {
		s.Next[to], s.Match[to] = len(s.Log)+1, 0
	}
	s.replicate()
}

func (s *Server) replicate() {
	for _, to := range s.others() {
		s.sendEntries(to)
	}
}

func (s *Server) sendEntries(to string) {
	prev := s.Next[to] - 1
	s.send(to, "append", fields{"prevIndex": prev, "prevTerm": s.termAt(prev), "entries": s.Log[prev:], "commit": s.Commit})
}

func (s *Server) append(m Message) {
	index := m.PrevIndex
	if len(s.Log) < index || s.termAt(index) != m.PrevTerm {
		s.send(m.From, "appended", fields{"success": false, "index": index})
		return
	}
	if mistake("truncates-always") {
		s.Log = s.Log[:index]
	}
	for _, entry := range m.Entries {
		index++
		if len(s.Log) >= index && s.termAt(index) != entry.Term {
			s.Log = s.Log[:index-1]
		}
		if len(s.Log) < index {
			s.Log = append(s.Log, entry)
		}
	}
	if m.Commit > s.Commit && index > s.Commit {
		s.Commit = min(m.Commit, index)
	}
	s.send(m.From, "appended", fields{"success": true, "index": index})
}

// count commits what a majority has, if it is of the leader's own term (section 5.4.2).
func (s *Server) count(m Message) {
	if !m.Success {
		if m.Index > 0 && m.Index == s.Next[m.From]-1 {
			s.Next[m.From] = m.Index
			s.sendEntries(m.From)
		}
		return
	}
	if m.Index > s.Match[m.From] {
		s.Match[m.From] = m.Index
	}
	s.Next[m.From] = s.Match[m.From] + 1
	copies := 1
	for _, index := range s.Match {
		if index >= m.Index {
			copies++
		}
	}
	isOwn := s.termAt(m.Index) == s.Term || mistake("commits-old-terms")
	if s.isMajority(copies) && isOwn && m.Index > s.Commit {
		s.Commit = m.Index
	}
}

func (s *Server) send(to, kind string, message fields) {
	message["to"], message["type"], message["term"] = to, kind, s.Term
	s.sent = append(s.sent, message)
}

func (s *Server) others() []string {
	others := []string{}
	for _, id := range s.me.Servers {
		if id != s.me.ID {
			others = append(others, id)
		}
	}
	return others
}

func (s *Server) isMajority(servers int) bool { return 2*servers > len(s.me.Servers) }

func (s *Server) termAt(index int) int {
	if index == 0 {
		return 0
	}
	return s.Log[index-1].Term
}

func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}
