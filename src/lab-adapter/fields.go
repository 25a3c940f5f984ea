//go:build go1.25

package synod

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unsafe"
)

// maxDepth limits how far nested structs are followed.
const maxDepth = 8

// raftType is the solution's Raft struct. It is known once the first server has started.
var raftType reflect.Type

func solutionFolder() string {
	if raftType == nil {
		return "raft"
	}
	return path.Base(raftType.PkgPath())
}

// field is a field of a struct, or of a struct that is nested in it.
type field struct {
	// path has the names of the enclosing fields too, as in "log.entries".
	path    string
	name    string
	tag     string
	indices []int
}

// in returns the field's value in a struct. The result is invalid if a pointer on the way is nil.
func (f *field) in(root reflect.Value) reflect.Value {
	value := root
	for _, index := range f.indices {
		if value = dereference(value); value.Kind() != reflect.Struct || index >= value.NumField() {
			return reflect.Value{}
		}
		value = unlock(value.Field(index))
	}
	return value
}

// intIn returns the value of an integer field, or 0 if the field is absent.
func (f *field) intIn(root reflect.Value) int {
	number, _ := toInt(f.in(root))
	return number
}

func toInt(value reflect.Value) (int, bool) {
	switch {
	case value.CanInt():
		return int(value.Int()), true
	case value.CanUint():
		return int(value.Uint()), true
	case value.Kind() == reflect.Struct && isAtomic(value.Type()):
		return toInt(value.FieldByName("v"))
	}
	return 0, false
}

func isInt(value reflect.Value) bool {
	_, ok := toInt(value)
	return ok
}

func isBool(value reflect.Value) bool { return value.Kind() == reflect.Bool }

func isAtomic(t reflect.Type) bool { return t.PkgPath() == "sync/atomic" }

// unlock makes an unexported field readable and writable.
func unlock(value reflect.Value) reflect.Value {
	if !value.CanAddr() || value.CanSet() {
		return value
	}
	return reflect.NewAt(value.Type(), unsafe.Pointer(value.UnsafeAddr())).Elem()
}

// addressable returns a copy of a value, in which unlock can reach the unexported fields.
func addressable(value reflect.Value) reflect.Value {
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	return copied
}

func dereference(value reflect.Value) reflect.Value {
	for (value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface) && !value.IsNil() {
		value = value.Elem()
	}
	return value
}

var (
	infrastructureType = regexp.MustCompile(`(?i)^(persister|clientend|(rw)?mutex)$|logger`)
	ownStructs         = map[reflect.Type]bool{}
)

// isOwnStruct reports whether a value is a struct that the student has declared, as opposed to a lock, a
// timer, a logger or a part of the lab's infrastructure.
func isOwnStruct(value reflect.Value) bool {
	if value.Kind() != reflect.Struct {
		return false
	}
	t := value.Type()
	isOwn, isKnown := ownStructs[t]
	if !isKnown {
		home := raftType.PkgPath()
		isNearby := t.PkgPath() == "" || t.PkgPath() == home || strings.HasPrefix(t.PkgPath(), path.Dir(home)+"/")
		isOwn = isNearby && !infrastructureType.MatchString(t.Name())
		ownStructs[t] = isOwn
	}
	return isOwn
}

// listFields returns the fields of a struct and of the structs in it, the outermost first.
func listFields(root reflect.Value) []*field {
	fields := []*field{{}}
	for next := 0; next < len(fields); next++ {
		parent := fields[next]
		value := dereference(parent.in(root))
		if !isOwnStruct(value) || len(parent.indices) >= maxDepth || (next > 0 && value.Type() == raftType) {
			continue
		}
		for index := range value.NumField() {
			declared := value.Type().Field(index)
			fields = append(fields, &field{
				path:    strings.TrimPrefix(parent.path+"."+declared.Name, "."),
				name:    declared.Name,
				tag:     declared.Tag.Get("synod"),
				indices: append(slices.Clone(parent.indices), index),
			})
		}
	}
	return fields[1:]
}

// findField returns the outermost field that has a fitting value and name, or nil. The pattern ignores case.
func findField(root reflect.Value, pattern string, fits func(reflect.Value) bool) *field {
	name := regexp.MustCompile("(?i)" + pattern)
	for _, f := range listFields(root) {
		if name.MatchString(f.name) && fits(f.in(root)) {
			return f
		}
	}
	return nil
}

// ignoredName matches the fields that measure time, or track how far the log has been applied. Their values
// depend on the clock, and would make equal states look different.
var ignoredName = regexp.MustCompile(`(?i)time|appl|elapsed|deadline|ticks?$|ticker|heart|^(me|dead|peers)$`)

var stateFieldsByType = map[reflect.Type][]reflect.StructField{}

// listStateFields returns the fields of a struct type that belong to the state of a server.
func listStateFields(t reflect.Type) []reflect.StructField {
	fields, isKnown := stateFieldsByType[t]
	if isKnown {
		return fields
	}
	for index := range t.NumField() {
		f := t.Field(index)
		if tag := f.Tag.Get("synod"); tag != "ignore" && (tag != "" || !ignoredName.MatchString(f.Name)) {
			fields = append(fields, f)
		}
	}
	stateFieldsByType[t] = fields
	return fields
}

// formatFields returns the data in each field of the Raft struct as text.
func formatFields(raft reflect.Value) map[string]string {
	texts := map[string]string{}
	for _, f := range listStateFields(raft.Type()) {
		if text := formatValue(raft.Field(f.Index[0]), 1); text != "" {
			texts[f.Name] = text
		}
	}
	return texts
}

// formatValue returns the data in a value as text. Locks, channels, functions and times have no text.
func formatValue(value reflect.Value, depth int) string {
	value = dereference(value)
	if depth > maxDepth || value.Type() == raftType || value.Type() == reflect.TypeFor[time.Duration]() {
		return ""
	}
	if number, ok := toInt(value); ok {
		if timestampUnit(value) != 0 {
			// A timestamp is often 0 until it is first set, which must not make a difference.
			return "0"
		}
		return strconv.Itoa(number)
	}

	var parts []string
	switch value.Kind() {
	case reflect.Bool:
		return strconv.FormatBool(value.Bool())
	case reflect.String:
		return "'" + value.String() + "'"
	case reflect.Struct:
		if isAtomic(value.Type()) {
			return formatValue(value.FieldByName("v"), depth+1)
		}
		if !isOwnStruct(value) {
			return ""
		}
		for _, f := range listStateFields(value.Type()) {
			if text := formatValue(value.Field(f.Index[0]), depth+1); text != "" {
				parts = append(parts, f.Name+":"+text)
			}
		}
		return enclose("{", parts, "}")
	case reflect.Slice, reflect.Array:
		if value.Type() == reflect.TypeFor[[]byte]() {
			return strings.ReplaceAll(strings.ToValidUTF8(string(value.Bytes()), "?"), `"`, "")
		}
		for index := range value.Len() {
			parts = append(parts, formatValue(value.Index(index), depth+1))
		}
		return enclose("[", parts, "]")
	case reflect.Map:
		for key, element := range value.Seq2() {
			parts = append(parts, fmt.Sprint(formatValue(key, depth+1), ":", formatValue(element, depth+1)))
		}
		slices.Sort(parts)
		return enclose("{", parts, "}")
	}
	return ""
}

func enclose(opening string, parts []string, closing string) string {
	if !slices.ContainsFunc(parts, func(part string) bool { return part != "" }) {
		return ""
	}
	return opening + strings.Join(parts, " ") + closing
}

// fakeEpoch is the time at which the fake clock of testing/synctest starts.
var fakeEpoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// timestampUnit returns the unit of an integer such as time.Now().UnixMilli(), or 0 for any other value.
func timestampUnit(value reflect.Value) time.Duration {
	if !value.CanInt() || value.Int() < fakeEpoch.Unix()/2 {
		return 0
	}
	for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond} {
		distance, day := value.Int()-fakeEpoch.UnixNano()/int64(unit), int64(24*time.Hour/unit)
		if -day < distance && distance < day {
			return unit
		}
	}
	return 0
}

// setPastTimes overwrites every time in a value that is not in the future. A time that was never set stays, unless
// includesUnset is true.
func setPastTimes(value reflect.Value, to time.Time, includesUnset bool, depth int) {
	value = dereference(value)
	switch {
	case depth > maxDepth || !value.CanSet() || (depth > 0 && value.Type() == raftType):
	case value.Type() == reflect.TypeFor[time.Time]():
		if stored := value.Addr().Interface().(*time.Time); (includesUnset || !stored.IsZero()) && !stored.After(time.Now()) {
			*stored = to
		}
	case timestampUnit(value) != 0:
		if unit := int64(timestampUnit(value)); value.Int()*unit <= time.Now().UnixNano() {
			value.SetInt(to.UnixNano() / unit)
		}
	case isOwnStruct(value):
		for index := range value.NumField() {
			setPastTimes(unlock(value.Field(index)), to, includesUnset, depth+1)
		}
	case value.Kind() == reflect.Slice:
		for index := range value.Len() {
			setPastTimes(value.Index(index), to, includesUnset, depth+1)
		}
	}
}
