//go:build go1.25

package synod

import (
	"reflect"
	"regexp"
)

// snapshotLayout says where the Raft struct keeps the last index and term of its snapshot.
type snapshotLayout struct {
	readIndex, readTerm func(raft reflect.Value) int
	// placeholderCount is the number of dummy entries at the start of a compacted log.
	placeholderCount       int
	lengthIncludesSnapshot bool
	// commitExcludesSnapshot is true if the commit index counts from the start of the trimmed log.
	commitExcludesSnapshot bool
}

// readSnapshotIndex returns the index of the last compacted entry, or 0.
func (l *layout) readSnapshotIndex(raft reflect.Value) int {
	if l.snapshots == nil {
		return 0
	}
	return max(l.snapshots.readIndex(raft), 0)
}

var (
	snapshotIndexName = regexp.MustCompile(`(?i)(includ|snap).*i(n)?de?x`)
	// A field with such a name says where the slice starts, and so is the better guide to the log's indices.
	logOffsetName    = regexp.MustCompile(`(?i)offset|first|base|start`)
	snapshotTermName = regexp.MustCompile(`(?i)(includ|snap|base).*term`)
)

// findSnapshotLayout lets a leader compact its whole log, which is committed, and looks at what has changed.
// Without a layout, it returns the reason.
func findSnapshotLayout(leader *server) (*snapshotLayout, string) {
	lab, raft := leader.lab, leader.raft
	if _, ok := raft.Interface().(compactor); !ok {
		return nil, "the solution has no method Snapshot(index, snapshot)"
	}
	if !lab.deliversSnapshots() {
		return nil, "ApplyMsg lacks the fields for snapshots that the lab has had since 2021"
	}
	log := lab.readLog(raft)
	index, term := len(log), log[len(log)-1].Term
	before := map[string]int{}
	for _, f := range listFields(raft) {
		before[f.path] = f.intIn(raft)
	}
	commands, _ := leader.listCommands(index)
	leader.takeSnapshot(snapshot{leader.lastApplied, commands})
	remaining := listElements(lab.log.list.in(raft))
	if len(remaining) > 1 {
		return nil, "Snapshot does not trim the log"
	}

	var indices, terms []*counter
	for _, f := range listFields(raft) {
		if c := (&counter{f, -before[f.path]}); c.read(raft) == index {
			indices = append(indices, c)
		} else if f.intIn(raft) == index && before[f.path] < 0 {
			// The field is -1 until there is a snapshot.
			indices = append(indices, &counter{f, 0})
		} else if f.intIn(raft) == term && before[f.path] != term {
			terms = append(terms, &counter{f, 0})
		}
	}
	found := &snapshotLayout{
		placeholderCount:       len(remaining),
		lengthIncludesSnapshot: lab.length != nil && lab.length.read(raft) == index,
		commitExcludesSnapshot: lab.commit.read(raft) == 0,
	}
	// Many solutions keep the index and the term in the dummy entry instead of in fields.
	if len(remaining) == 1 {
		isIndex := func(value reflect.Value) bool {
			number, ok := toInt(value)
			return ok && number == index
		}
		if f := findField(remaining[0], `^(log)?_?i(n)?de?x$`, isIndex); f != nil {
			found.readIndex = lab.readFromFirstEntry(f)
		}
		if lab.log.term.intIn(remaining[0]) == term {
			found.readTerm = lab.readFromFirstEntry(lab.log.term)
		}
	}
	if c := choose(indices, hasPath(logOffsetName), hasPath(snapshotIndexName)); c != nil {
		found.readIndex = c.read
	}
	if c := choose(terms, hasPath(snapshotTermName)); c != nil {
		found.readTerm = c.read
	}
	if found.readIndex == nil || found.readTerm == nil {
		return nil, "found no fields with names like lastIncludedIndex and lastIncludedTerm"
	}
	return found, ""
}

func hasPath(pattern *regexp.Regexp) func(*counter) bool {
	return func(c *counter) bool { return pattern.MatchString(c.path) }
}

// readFromFirstEntry returns a function that reads an integer field of the log's dummy entry.
func (l *layout) readFromFirstEntry(f *field) func(reflect.Value) int {
	return func(raft reflect.Value) int {
		elements := listElements(l.log.list.in(raft))
		if len(elements) == 0 {
			return 0
		}
		return f.intIn(elements[0])
	}
}
