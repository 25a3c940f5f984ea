//go:build go1.25

package synod

import (
	"encoding/json"
	"reflect"
	"slices"
	"testing/synctest"
)

// service is the application above one Raft peer, like the key/value server of the later labs. Its state is
// the list of all commands so far.
type service struct {
	// applied has the commands that arrived on applyCh during the current step.
	applied []any
	// lastApplied and appliedIndices count as applyCh does, which may leave out the solution's own entries.
	lastApplied    int
	appliedIndices map[string]int
	// base is the latest snapshot that the service has made, received or started from.
	base snapshot
	// isMade is closed when Make has returned.
	isMade chan struct{}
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

func readSnapshotBytes(disk reflect.Value) []byte {
	if disk, ok := disk.Interface().(interface{ ReadSnapshot() []byte }); ok {
		return disk.ReadSnapshot()
	}
	return nil
}

func readSavedSnapshot(disk reflect.Value) snapshot { return parseSnapshot(readSnapshotBytes(disk)) }

// restoreService starts the service from the persisted snapshot, as the lab's tester does.
func (s *server) restoreService() {
	s.base = readSavedSnapshot(s.disk)
	s.lastApplied, s.appliedIndices, s.isMade = s.base.Index, map[string]int{}, make(chan struct{})
}

// readApplied reads applyCh. Like the lab's tester, the service requires that no index is skipped.
func (s *server) readApplied(applyCh reflect.Value) {
	for {
		applied, isOpen := applyCh.Recv()
		if !isOpen {
			return
		}
		if isTrue(applied.FieldByName("SnapshotValid")) {
			s.installSnapshot(applied)
			continue
		}
		index, _ := toInt(applied.FieldByName("CommandIndex"))
		if isTrue(applied.FieldByName("CommandValid")) && index > 0 {
			if index > s.lastApplied+1 {
				reportViolation("%s applies index %d, but has not applied index %d", s.self.ID, index, index-1)
			}
			command := applied.FieldByName("Command").Interface()
			if text, isFromChecker := command.(string); isFromChecker {
				s.appliedIndices[text] = index
			}
			s.applied = append(s.applied, command)
			s.signalActivity()
		}
		s.lastApplied = max(s.lastApplied, index)
	}
}

// conditionalInstaller is a solution of 2021 or 2022, which installs a snapshot when the service asks for it.
type conditionalInstaller interface {
	CondInstallSnapshot(lastIncludedTerm, lastIncludedIndex int, snapshot []byte) bool
}

func (s *server) installSnapshot(applied reflect.Value) {
	data, _ := applied.FieldByName("Snapshot").Interface().([]byte)
	term, _ := toInt(applied.FieldByName("SnapshotTerm"))
	index, _ := toInt(applied.FieldByName("SnapshotIndex"))
	if s.lab.make.Type().Out(0).Implements(reflect.TypeFor[conditionalInstaller]()) {
		<-s.isMade
		if !s.raft.Interface().(conditionalInstaller).CondInstallSnapshot(term, index, data) {
			// The tester of 2022 accepts the snapshot even so, if the method is the unfinished skeleton.
			s.lastApplied = max(s.lastApplied, index)
			return
		}
	}
	if received := parseSnapshot(data); received.Index > s.base.Index {
		s.base = received
	}
	s.lastApplied = max(s.lastApplied, index)
}

// checkApplied makes sure that the properties, which read the log and the commit index, also cover applyCh.
func (s *server) checkApplied() {
	snapshotIndex := s.lab.readSnapshotIndex(s.raft)
	if len(s.applied) == 0 || snapshotIndex > len(s.base.Commands) {
		return
	}
	commands := s.listCommands(s.lab.readCommit(s.raft))
	for _, command := range s.applied {
		if text, isFromChecker := command.(string); isFromChecker && !slices.Contains(commands, any(text)) {
			reportViolation("%s applies %s, which is not among its committed entries", s.self.ID, text)
		}
	}
}

// listCommands returns the commands up to an index of the log, including the compacted commands.
func (s *server) listCommands(lastIndex int) []any {
	commands := slices.Clone(s.base.Commands[:s.lab.readSnapshotIndex(s.raft)])
	for _, e := range s.lab.readLog(s.raft) {
		commands = append(commands, e.Command)
	}
	return commands[:min(lastIndex, len(commands))]
}

type compactor interface {
	Snapshot(index int, snapshot []byte)
}

// compact gives Raft a snapshot that ends at an index of the log, if the service has applied that entry.
func (s *server) compact(index int) {
	if s.lab.readSnapshotIndex(s.raft) > len(s.base.Commands) {
		return
	}
	commands := s.listCommands(index)
	if len(commands) < index || index <= len(s.base.Commands) {
		return
	}
	lastCommand, _ := commands[index-1].(string)
	appliedIndex, isApplied := s.appliedIndices[lastCommand]
	if isApplied && !s.isSkippedSnapshot(commands) {
		s.takeSnapshot(snapshot{appliedIndex, commands})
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
	if saved := readSavedSnapshot(s.disk); len(saved.Commands) == index {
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
