//go:build go1.25

package synod

import (
	"reflect"
	"regexp"
)

// skeleton says where the types that the course supplies keep what the adapter needs. The course renames things
// from year to year, so a field is found by its type, and its name only decides between fields of one type.
type skeleton struct {
	// requests is the channel in a ClientEnd of labrpc. The next fields belong to a request, and to its result.
	requests              *field
	method, args, replyCh *field
	ok, reply             *field

	// savedState and savedSnapshot belong to the persister. The oldest persisters have no snapshot.
	savedState, savedSnapshot *field

	// These fields belong to ApplyMsg. Until 2017 it has useSnapshot instead of commandValid, and only from 2021
	// on the three fields of a snapshot.
	command, commandIndex       *field
	commandValid, useSnapshot   *field
	snapshotValid, snapshot     *field
	snapshotIndex, snapshotTerm *field
}

// readSkeleton follows the parameter types of Make.
func readSkeleton(makeType reflect.Type) skeleton {
	hasLabSignature := makeType.Kind() == reflect.Func && countRequiredParameters(makeType) == 4 && makeType.NumOut() == 1 &&
		makeType.In(0).Kind() == reflect.Slice && makeType.In(0).Elem().Kind() == reflect.Pointer &&
		makeType.In(1).Kind() == reflect.Int && makeType.In(2).Kind() == reflect.Pointer &&
		makeType.In(3).Kind() == reflect.Chan
	if !hasLabSignature {
		giveUp("Make has the type %v, but the adapter knows only the lab's Make(peers, me, persister, applyCh)", makeType)
	}
	var found skeleton
	end, disk, applied := makeType.In(0).Elem().Elem(), makeType.In(2).Elem(), makeType.In(3).Elem()

	found.requests = requireField(end, "a channel of requests", isChannelOfStructs, "")
	request := end.Field(found.requests.indices[0]).Type.Elem()
	found.method = requireField(request, "the name of the method", hasType[string], "meth", "")
	found.args = requireField(request, "the encoded arguments", hasType[[]byte], "arg", "")
	found.replyCh = requireField(request, "a channel for the reply", isChannelOfStructs, "")
	result := request.Field(found.replyCh.indices[0]).Type.Elem()
	found.ok = requireField(result, "a flag for success", hasType[bool], "")
	found.reply = requireField(result, "the encoded reply", hasType[[]byte], "")

	found.savedState = requireField(disk, "the saved bytes", hasType[[]byte], "state", "")
	found.savedSnapshot = findDeclared(disk, hasType[[]byte], "snap")

	found.command = requireField(applied, "the command", hasType[any], "^command$", "")
	found.commandIndex = requireField(applied, "the index", hasType[int], "^(command|cmd)_?i(n)?de?x$", "^index$")
	found.commandValid = findDeclared(applied, hasType[bool], "^(command|cmd)_?valid$")
	found.useSnapshot = findDeclared(applied, hasType[bool], "^usesnap")
	found.snapshotValid = findDeclared(applied, hasType[bool], "^snap.*valid$")
	found.snapshot = findDeclared(applied, hasType[[]byte], "^snapshot$", "snap")
	found.snapshotIndex = findDeclared(applied, hasType[int], "^snap.*i(n)?de?x$")
	found.snapshotTerm = findDeclared(applied, hasType[int], "^snap.*term$")
	return found
}

func countRequiredParameters(function reflect.Type) int {
	if function.IsVariadic() {
		return function.NumIn() - 1
	}
	return function.NumIn()
}

// deliversSnapshots reports whether ApplyMsg has the course's fields for a snapshot. Before 2021, each student
// designed that interface.
func (k *skeleton) deliversSnapshots() bool {
	return k.snapshotValid != nil && k.snapshot != nil && k.snapshotIndex != nil && k.snapshotTerm != nil
}

func (k *skeleton) isCommand(applied reflect.Value) bool {
	if k.commandValid != nil {
		return k.commandValid.in(applied).Bool()
	}
	return k.useSnapshot == nil || !k.useSnapshot.in(applied).Bool()
}

func (k *skeleton) readState(disk reflect.Value) []byte { return k.savedState.in(disk).Bytes() }

func (k *skeleton) readSnapshot(disk reflect.Value) []byte {
	if k.savedSnapshot == nil {
		return nil
	}
	return k.savedSnapshot.in(disk).Bytes()
}

// copyDisk shares the saved bytes with the original, since a persister replaces its bytes and never changes them.
func copyDisk(disk reflect.Value) reflect.Value { return addressable(disk.Elem()).Addr() }

func hasType[T any](t reflect.Type) bool { return t == reflect.TypeFor[T]() }

func isChannelOfStructs(t reflect.Type) bool {
	return t.Kind() == reflect.Chan && t.Elem().Kind() == reflect.Struct && t.Elem().NumField() > 0
}

// findDeclared returns the first field of a fitting type whose name matches the earliest possible pattern, or nil.
func findDeclared(owner reflect.Type, fits func(reflect.Type) bool, patterns ...string) *field {
	for _, pattern := range patterns {
		name := regexp.MustCompile("(?i)" + pattern)
		for index := 0; owner.Kind() == reflect.Struct && index < owner.NumField(); index++ {
			if declared := owner.Field(index); fits(declared.Type) && name.MatchString(declared.Name) {
				return &field{path: declared.Name, name: declared.Name, indices: []int{index}}
			}
		}
	}
	return nil
}

func requireField(owner reflect.Type, content string, fits func(reflect.Type) bool, patterns ...string) *field {
	found := findDeclared(owner, fits, patterns...)
	if found == nil {
		giveUp("the adapter does not know this version of the lab: it finds no field with %s in %v. If you have "+
			"changed that type, restore the course's version", content, owner)
	}
	return found
}
