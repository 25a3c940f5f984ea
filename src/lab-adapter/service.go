//go:build go1.25

package synod

import (
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"testing/synctest"
)

// service is the application above one Raft peer. It reads applyCh by the rules of the course's tester, which
// docs/mit-lab.md lists.
type service struct {
	// commands is the state of the service: the checker's commands so far, without the solution's own entries.
	commands []string
	// receivedCount is the number of commands and snapshots that have arrived during the current step.
	receivedCount int
	// These indices count as applyCh does, which may leave out the solution's own entries. highestApplied is
	// above lastApplied if a snapshot has moved the service back.
	lastApplied, highestApplied int
	appliedIndices              map[string]int
	// base is the latest snapshot that the service has made, received or started from.
	base snapshot
	// isJudged is false while the service ignores mistakes. See startServer.
	isJudged bool
}

// snapshot is the content of the service's snapshots.
type snapshot struct {
	// Index is the last index of the snapshot, counted as on applyCh.
	Index int
	// Commands has one element for each entry of the log up to there.
	Commands []any
}

// parseSnapshot returns the empty snapshot for bytes that the service has not written.
func parseSnapshot(data []byte) snapshot {
	var parsed snapshot
	if len(data) == 0 || json.Unmarshal(data, &parsed) != nil {
		return snapshot{}
	}
	return parsed
}

func (k *skeleton) readSavedSnapshot(disk reflect.Value) snapshot {
	return parseSnapshot(k.readSnapshot(disk))
}

// selectCheckerCommands leaves out the solution's own entries, such as a no-op.
func selectCheckerCommands(commands []any) (selected []string) {
	for _, command := range commands {
		if text, isFromChecker := asCheckerCommand(command); isFromChecker {
			selected = append(selected, text)
		}
	}
	return selected
}

// restore replaces the state of the service, even with an older state, as the tester does.
func (s *service) restore(from snapshot) {
	s.commands, s.lastApplied = selectCheckerCommands(from.Commands), from.Index
	s.highestApplied = max(s.highestApplied, from.Index)
	if from.Index > s.base.Index {
		s.base = from
	}
}

func (s *server) readApplied(applyCh reflect.Value) {
	lab := s.lab
	for {
		applied, isOpen := applyCh.Recv()
		switch {
		case !isOpen:
			return
		case lab.deliversSnapshots() && lab.snapshotValid.in(applied).Bool():
			s.installSnapshot(lab.snapshotTerm.intIn(applied), lab.snapshotIndex.intIn(applied), lab.snapshot.in(applied).Bytes())
		case lab.isCommand(applied):
			s.apply(lab.commandIndex.intIn(applied), lab.command.in(applied).Interface())
		default:
			continue
		}
		s.receivedCount++
		s.signalActivity()
	}
}

func (s *service) reject(format string, args ...any) {
	if s.isJudged {
		reportViolation(format, args...)
	}
}

func (s *server) apply(index int, command any) {
	id, next := s.self.ID, s.lastApplied+1
	text, isFromChecker := asCheckerCommand(command)
	switch {
	case index > next && s.highestApplied >= next:
		s.reject("%s applies index %d, but its service has lost index %d: a snapshot on applyCh has moved "+
			"the service back from index %d", id, index, next, s.highestApplied)
	case index > next:
		s.reject("%s applies index %d, but has not applied index %d", id, index, next)
	case index < 1 && s.lab.forbidsRepeats:
		s.reject("%s applies index %d, but the first index on applyCh is 1", id, index)
	case index < next && s.lab.forbidsRepeats:
		s.reject("%s applies index %d twice: its service is already at index %d", id, index, s.lastApplied)
	case index < next && isFromChecker && s.appliedIndices[text] != index:
		s.reject("%s applies %s at index %d, where it has applied another command", id, text, index)
	case index == next:
		s.lastApplied, s.highestApplied = index, max(s.highestApplied, index)
		if isFromChecker {
			s.commands, s.appliedIndices[text] = append(s.commands, text), index
		}
	}
}

// conditionalInstaller is a solution of 2021 or 2022, which installs a snapshot when the service asks for it.
type conditionalInstaller interface {
	CondInstallSnapshot(lastIncludedTerm, lastIncludedIndex int, snapshot []byte) bool
}

func (s *server) installSnapshot(term, index int, data []byte) {
	if s.lab.asksBeforeInstalling && s.lab.make.Type().Out(0).Implements(reflect.TypeFor[conditionalInstaller]()) {
		<-s.isMade
		if !s.raft.Interface().(conditionalInstaller).CondInstallSnapshot(term, index, data) {
			return
		}
	}
	received := parseSnapshot(data)
	if received.Index == 0 {
		s.reject("%s sends a snapshot on applyCh that is empty, or that no service has made", s.self.ID)
	}
	if received.Index != index {
		s.reject("%s sends a snapshot on applyCh with SnapshotIndex %d, but the snapshot ends at index %d",
			s.self.ID, index, received.Index)
	}
	s.restore(received)
}

// awaitApplied lets the clock of a follower run while its applier, which polls, has something to deliver.
func (s *server) awaitApplied(hasNewSnapshot bool) {
	isBehind := func() bool {
		committed, _ := s.listCommands(s.lab.readCommit(s.raft))
		return len(s.commands) < len(selectCheckerCommands(committed))
	}
	for isDue := hasNewSnapshot || isBehind(); isDue; {
		countBefore := s.receivedCount
		s.refreshTimes()
		s.runClock(s.lab.applyPeriod, func() bool { return s.receivedCount > countBefore })
		isDue = s.receivedCount > countBefore && isBehind()
	}
}

// checkApplied makes sure that the properties, which read the log and the commit index, also cover applyCh.
func (s *server) checkApplied() {
	if s.receivedCount == 0 {
		return
	}
	commit := s.lab.readCommit(s.raft)
	entries, isKnown := s.listCommands(commit)
	committed := selectCheckerCommands(entries)
	// A snapshot may reach the service before Raft moves its commit index.
	for position := len(selectCheckerCommands(s.base.Commands)); isKnown && position < len(s.commands); position++ {
		switch command := s.commands[position]; {
		case !slices.Contains(committed, command):
			reportViolation("%s applies %s, which is not among its committed entries", s.self.ID, command)
		case position >= len(committed) || committed[position] != command:
			reportViolation("%s applies the commands %v, but has committed %v", s.self.ID, s.commands, committed)
		}
	}
}

// checkNothingIsLost notices at once that Raft will not repeat the commands that an old snapshot has taken from the
// service. The tester notices that only at the next command, which needs a longer run.
func (s *server) checkNothingIsLost() {
	if s.highestApplied == s.lastApplied || s.lab.lastApplied == nil {
		return
	}
	s.awaitApplied(false)
	entries, _ := s.listCommands(max(s.lab.lastApplied.read(s.raft), 0))
	if sent := selectCheckerCommands(entries); len(sent) > len(s.commands) {
		reportViolation("the service of %s loses %s: a snapshot on applyCh has moved it back from index %d to %d, but "+
			"rf.%s still counts that command as applied", s.self.ID, sent[len(s.commands)], s.highestApplied, s.lastApplied,
			s.lab.lastApplied.path)
	}
}

// checkStartIndex compares the index that Start has returned with the place of the command in the log. The tester
// waits for the command at that index.
func (s *server) checkStartIndex(command string, index int) {
	commands, _ := s.listCommands(math.MaxInt)
	// A solution may leave its own entries out when it counts.
	hasOwnEntries := slices.Contains(commands, nil)
	if position := slices.Index(commands, any(command)); position >= 0 && !hasOwnEntries && index != position+1 {
		reportViolation("Start of %s returns the index %d for %s, which is at index %d", s.self.ID, index, command, position+1)
	}
}

// checkStartTerm compares the other results of a Start that claims success with GetState. The tester starts over
// if the two terms differ, and fails after a few attempts.
func (s *server) checkStartTerm(returnedTerm int, hasAccepted bool) {
	if term, isLeader := s.getState(); hasAccepted && isLeader && returnedTerm != term {
		reportViolation("Start of %s returns the term %d, but GetState returns %d", s.self.ID, returnedTerm, term)
	}
}

// listCommands returns the commands up to an index of the log, including the compacted commands. They are not
// known while Raft has a snapshot that the service has yet to receive.
func (s *server) listCommands(lastIndex int) (commands []any, isKnown bool) {
	snapshotIndex := s.lab.readSnapshotIndex(s.raft)
	if snapshotIndex > len(s.base.Commands) {
		return nil, false
	}
	commands = slices.Clone(s.base.Commands[:snapshotIndex])
	for _, e := range s.lab.readLog(s.raft) {
		commands = append(commands, e.Command)
	}
	return commands[:min(lastIndex, len(commands))], true
}

type compactor interface {
	Snapshot(index int, snapshot []byte)
}

// compact gives Raft a snapshot that ends at an index of the log, if the service has applied that entry.
func (s *server) compact(index int) {
	commands, _ := s.listCommands(index)
	if len(commands) < index || index <= len(s.base.Commands) {
		return
	}
	lastCommand, _ := commands[index-1].(string)
	if slices.Contains(s.commands, lastCommand) && !s.isSkippedSnapshot(commands) {
		s.takeSnapshot(snapshot{s.appliedIndices[lastCommand], commands})
	}
}

func (s *server) takeSnapshot(made snapshot) {
	data, err := json.Marshal(made)
	must(err)
	s.base = made
	go s.raft.Interface().(compactor).Snapshot(made.Index, data)
	synctest.Wait()
}

// describeSnapshot returns the part of the server's state that stands for the compacted entries.
func (s *server) describeSnapshot() object {
	index := s.lab.readSnapshotIndex(s.raft)
	if index == 0 {
		return nil
	}
	described := object{"index": index, "term": max(s.lab.snapshots.readTerm(s.raft), 0)}
	if saved := s.lab.readSavedSnapshot(s.disk); len(saved.Commands) == index {
		described["commands"] = saved.Commands
	}
	return described
}

// checkRestoredSnapshot makes sure that a restarted server has either the entries or a snapshot of them.
func (s *server) checkRestoredSnapshot() {
	if index := s.lab.readSnapshotIndex(s.raft); index > len(s.base.Commands) {
		reportViolation("%s restarts with a log that is compacted up to index %d, but has persisted no snapshot "+
			"of these entries", s.self.ID, index)
	}
}
