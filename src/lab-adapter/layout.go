//go:build go1.25

package synod

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// entry is an entry of the log as the checker reads it.
type entry struct {
	Term    int `json:"term"`
	Command any `json:"command"`
}

// entryList says where a struct keeps a list of entries, and where each entry keeps its term and command.
type entryList struct {
	list, term, command *field
}

// layout says where the Raft struct keeps the log and the commit index.
type layout struct {
	log *entryList
	// placeholderCount is the number of dummy entries in a new log, usually one at index 0.
	placeholderCount int
	// length is set if the solution counts its entries in a field, and so may leave deleted ones in the slice.
	length *counter
	commit *counter
	// lastApplied is nil if the solution has no field with such a name.
	lastApplied *counter
	// snapshots is nil if the adapter does not let the solution compact its log.
	snapshots *snapshotLayout
}

// counter is an integer field, with the number that must be added so that it counts as Figure 2 does.
type counter struct {
	*field
	offset int
}

func (c *counter) read(root reflect.Value) int { return c.intIn(root) + c.offset }

// listElements returns the elements of a slice, or those of a map in the order of its integer keys.
func listElements(list reflect.Value) []reflect.Value {
	var elements []reflect.Value
	switch list = dereference(list); list.Kind() {
	case reflect.Slice:
		for index := range list.Len() {
			elements = append(elements, list.Index(index))
		}
	case reflect.Map:
		keys := list.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int {
			numberA, _ := toInt(a)
			numberB, _ := toInt(b)
			return numberA - numberB
		})
		for _, key := range keys {
			elements = append(elements, addressable(list.MapIndex(key)))
		}
	}
	return elements
}

func (l *entryList) read(root reflect.Value) []entry {
	entries := []entry{}
	for _, element := range listElements(l.list.in(root)) {
		e := entry{Term: max(l.term.intIn(element), 0)}
		if command := l.command.in(element); command.IsValid() && command.CanInterface() {
			if text, ok := asCheckerCommand(command.Interface()); ok {
				e.Command = text
			}
		}
		entries = append(entries, e)
	}
	return entries
}

// asCheckerCommand recognizes the commands of the checker, which are a letter and a number, such as x1. Any other
// command is the solution's own, such as a no-op.
func asCheckerCommand(command any) (text string, isFromChecker bool) {
	text, _ = command.(string)
	return text, len(text) > 1 && unicode.IsLower(rune(text[0])) && strings.Trim(text[1:], "0123456789") == ""
}

// readLog returns the entries from index 1 on, or those after the snapshot.
func (l *layout) readLog(raft reflect.Value) []entry {
	entries := l.log.read(raft)
	placeholders := l.placeholderCount
	// Some solutions add the placeholder only when they first need it.
	if placeholders == 0 && len(entries) > 0 && entries[0] == (entry{}) {
		placeholders = 1
	}
	snapshotIndex := l.readSnapshotIndex(raft)
	if snapshotIndex > 0 {
		placeholders = l.snapshots.placeholderCount
	}
	entries = entries[min(placeholders, len(entries)):]
	if l.length != nil {
		length := l.length.read(raft)
		if snapshotIndex > 0 && l.snapshots.lengthIncludesSnapshot {
			length -= snapshotIndex
		}
		entries = entries[:min(max(length, 0), len(entries))]
	}
	return entries
}

func (l *layout) readCommit(raft reflect.Value) int {
	commit := l.commit.read(raft)
	if l.snapshots != nil && l.snapshots.commitExcludesSnapshot {
		commit += l.readSnapshotIndex(raft)
	}
	return max(commit, 0)
}

// findEntryLists returns the lists in a struct that have an entry with the given command and term.
func findEntryLists(root reflect.Value, command string, term int) []*entryList {
	isCommand := func(value reflect.Value) bool {
		value = dereference(value)
		return value.Kind() == reflect.String && value.String() == command
	}
	isTerm := func(value reflect.Value) bool {
		number, ok := toInt(value)
		return ok && number == term
	}
	var lists []*entryList
	for _, f := range listFields(root) {
		for _, element := range listElements(f.in(root)) {
			found := &entryList{f, findField(element, "term", isTerm), findField(element, "", isCommand)}
			if found.term == nil {
				found.term = findField(element, "", isTerm)
			}
			if found.term != nil && found.command != nil {
				lists = append(lists, found)
				break
			}
		}
	}
	return lists
}

var (
	logName    = regexp.MustCompile(`(?i)log|entr`)
	commitName = regexp.MustCompile(`(?i)comm?it`)
	// A name such as leaderCommit or lastCommitSent is the second choice.
	usualCommitName = regexp.MustCompile(`(?i)^comm?itt?(ed)?_?(index|idx)?$`)
	lastAppliedName = regexp.MustCompile(`(?i)applied`)
	lengthName      = regexp.MustCompile(`(?i)^(last_?log_?(index|idx)|log_?(len|length|size))$`)
)

// findLayout compares a new server with a leader that has committed its whole log, whose last entry has the
// given command and term. A follower that has this entry rules out the leader's other lists, such as queues.
func findLayout(fresh, leader, follower reflect.Value, command string, term int) layout {
	var found layout
	lists := slices.DeleteFunc(findEntryLists(leader, command, term), func(l *entryList) bool {
		return !slices.Contains(l.read(follower), entry{term, command})
	})
	found.log = choose(lists,
		func(l *entryList) bool { return l.list.tag == "log" },
		func(l *entryList) bool { return logName.MatchString(l.list.path) })
	if found.log == nil {
		giveUp("found no log in the Raft struct: expected a slice or map of structs, each with a term and a " +
			"command. If your log is one, mark its field with the tag `synod:\"log\"`")
	}
	found.placeholderCount = len(found.log.read(fresh))
	log := found.readLog(leader)
	if len(log) == 0 || log[len(log)-1] != (entry{term, command}) {
		giveUp("cannot read the log in rf.%s: expected a list that starts empty or with placeholders, and grows "+
			"with each entry", found.log.list.path)
	}

	// Both the commit index and the length have grown by the number of entries.
	var counters []*counter
	for _, f := range listFields(leader) {
		if c := (&counter{f, -f.intIn(fresh)}); isInt(f.in(leader)) && c.read(leader) == len(log) {
			counters = append(counters, c)
		}
	}
	found.length = choose(counters, func(c *counter) bool { return lengthName.MatchString(c.name) })
	found.lastApplied = choose(counters, hasPath(lastAppliedName))
	found.commit = choose(counters,
		func(c *counter) bool { return c.tag == "commit" },
		func(c *counter) bool { return usualCommitName.MatchString(c.name) },
		func(c *counter) bool { return commitName.MatchString(c.path) })
	if found.commit == nil {
		giveUp("found no commit index in the Raft struct: expected an integer with \"commit\" in its name that " +
			"grows by one with each committed entry. If yours has another name, mark it with the tag `synod:\"commit\"`")
	}
	return found
}

// choose returns the first candidate that meets the earliest possible preference, or nil.
func choose[T any](candidates []*T, preferences ...func(*T) bool) *T {
	for _, isPreferred := range preferences {
		if index := slices.IndexFunc(candidates, isPreferred); index >= 0 {
			return candidates[index]
		}
	}
	return nil
}
