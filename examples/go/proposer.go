package main

// Proposer has its round on disk before a prepare request leaves, and nothing else.
type Proposer struct {
	self      Self
	Round     int
	Phase     string // "prepare" or "accept", and empty while no ballot is in progress
	Value     string
	Promises  map[string]*Proposal
	SeenRound int // the round that a nack has reported
}

func (p *Proposer) Restart() { *p = Proposer{self: p.self, Round: p.Round} }

func (p *Proposer) Start(value string) []any {
	if p.SeenRound > p.Round {
		p.Round = p.SeenRound
	}
	*p = Proposer{self: p.self, Round: p.Round + 1, Phase: "prepare", Value: value, Promises: map[string]*Proposal{}}
	return []any{Prepare{p.ballot()}}
}

func (p *Proposer) Receive(m Message) []any {
	switch {
	case m.Ballot != p.ballot():
	case m.Type == "nack" && p.Phase != "":
		*p = Proposer{self: p.self, Round: p.Round, SeenRound: m.Promised.Round}
	case m.Type == "promise" && p.Phase == "prepare":
		p.Promises[m.From] = m.Accepted
		promised := func(acceptor string) bool { _, did := p.Promises[acceptor]; return did }
		if includes(p.self.Quorums.Phase1, promised) {
			p.Phase, p.Value, p.Promises = "accept", p.choose(), nil
			return []any{Accept{p.ballot(), p.Value}}
		}
	}
	return nil
}

// choose takes the value of the highest-numbered proposal that is reported, and its own if none is.
func (p *Proposer) choose() string {
	highest := Proposal{Value: p.Value}
	for _, reported := range p.Promises {
		if reported != nil && highest.Ballot.Less(reported.Ballot) {
			highest = *reported
		}
	}
	return highest.Value
}

func (p *Proposer) ballot() Ballot { return Ballot{p.Round, p.self.ID} }

// Insistent proposes its own value, whatever is reported.
type Insistent struct{ Proposer }

func (i *Insistent) Receive(m Message) []any {
	own := i.Value
	sent := i.Proposer.Receive(m)
	for at, each := range sent {
		if accept, is := each.(Accept); is {
			sent[at] = Accept{accept.Ballot, own}
		}
	}
	return sent
}
