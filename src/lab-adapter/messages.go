//go:build go1.25

package synod

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// message is a request or a reply on its way through the checker. The checker reads the standard fields of
// Figure 2, if the adapter can name them. The recipient gets Raw, which is the solution's own struct.
type message struct {
	From string `json:"from,omitempty"`
	To   string `json:"to"`
	Type string `json:"type"`
	// A request has Method and Call. The reply has the request's Call in Of.
	Method string `json:"method,omitempty"`
	Call   string `json:"call,omitempty"`
	Of     string `json:"of,omitempty"`
	Raw    string `json:"raw"`

	Term      *int    `json:"term,omitempty"`
	LastIndex *int    `json:"lastIndex,omitempty"`
	LastTerm  *int    `json:"lastTerm,omitempty"`
	Granted   *bool   `json:"granted,omitempty"`
	PrevIndex *int    `json:"prevIndex,omitempty"`
	PrevTerm  *int    `json:"prevTerm,omitempty"`
	Entries   []entry `json:"entries,omitzero"`
	Commit    *int    `json:"commit,omitempty"`
	Success   *bool   `json:"success,omitempty"`
	Index     *int    `json:"index,omitempty"`
}

// UnmarshalJSON skips the recipients, which the checker turns into a list.
func (m *message) UnmarshalJSON(text []byte) error {
	type plain message
	return json.Unmarshal(text, &struct {
		*plain
		To json.RawMessage `json:"to"`
	}{plain: (*plain)(m)})
}

func (m *message) isHeartbeat() bool { return m.Type == "append" && len(m.Entries) == 0 }

func (m *message) isSeparateHeartbeat() bool {
	return m.Type != "append" && strings.Contains(strings.ToLower(m.Method), "heartbeat")
}

// isOwnTermHeartbeat reports whether a request is a heartbeat that follows an entry of the leader's own term.
func (m *message) isOwnTermHeartbeat() bool { return m.isHeartbeat() && *m.PrevTerm == *m.Term }

// formats says where the solution's RPCs have the fields of Figure 2. If a format is nil, its messages are
// still delivered, but the lemmas about them are not checked.
type formats struct {
	vote   *voteFormat
	append *appendFormat
}

type voteFormat struct {
	method         string
	term, lastTerm *field
	lastIndex      *counter
	// isPreVote is set if the same RPC also serves for pre-votes, which do not bind the voter.
	isPreVote *field
	// granted and replyTerm are fields of the reply.
	granted, replyTerm *field
}

type appendFormat struct {
	method            string
	term, prevTerm    *field
	prevIndex, commit *counter
	entries           *entryList
	// success and replyTerm are fields of the reply.
	success, replyTerm *field
}

func pointerTo[T any](value T) *T { return &value }

// describeRequest returns the message for the arguments of an RPC, without its recipient.
func (f *formats) describeRequest(method string, args reflect.Value) message {
	m := message{Type: method, Method: method, Raw: toJSON(args)}
	content := m.Raw
	if v := f.vote; v != nil && method == v.method && (v.isPreVote == nil || !v.isPreVote.in(args).Bool()) {
		m.Type, m.Term = "request-vote", pointerTo(v.term.intIn(args))
		m.LastIndex, m.LastTerm = pointerTo(v.lastIndex.read(args)), pointerTo(max(v.lastTerm.intIn(args), 0))
	}
	if a := f.append; a != nil && method == a.method {
		m.Type, m.Term, m.Entries = "append", pointerTo(a.term.intIn(args)), a.entries.read(args)
		if a.prevIndex.read(args) < 0 && len(m.Entries) > 0 && m.Entries[0].Command == nil {
			// The leader sends its placeholder along.
			m.Entries = m.Entries[1:]
		}
		m.PrevIndex, m.PrevTerm = pointerTo(max(a.prevIndex.read(args), 0)), pointerTo(max(a.prevTerm.intIn(args), 0))
		m.Commit = pointerTo(max(a.commit.read(args), 0))
		// Appends that differ only in the commit index get the same reply, so they count as one call. That
		// saves most of the states.
		content = strings.Replace(content, fmt.Sprintf("%q:%d", a.commit.name, a.commit.intIn(args)), "", 1)
	}
	// A call is named by its content. With a counter, the order of calls would make equal states different.
	m.Call = fmt.Sprintf("%s#%.4x", method, sha256.Sum256([]byte(content)))
	return m
}

// describeReply returns the message for the reply to a request. A positive reply counts for the request's
// term, because many solutions fill in the reply's term only when they refuse.
func (f *formats) describeReply(request message, reply reflect.Value) message {
	m := message{To: request.From, Type: request.Method + " reply", Of: request.Call, Raw: toJSON(reply)}
	if request.Type == "request-vote" && f.vote.granted != nil {
		m.Type, m.Term, m.Granted = "vote", request.Term, pointerTo(f.vote.granted.in(reply).Bool())
		if !*m.Granted && f.vote.replyTerm != nil {
			m.Term = pointerTo(f.vote.replyTerm.intIn(reply))
		}
	}
	if request.Type == "append" && f.append.success != nil {
		m.Type, m.Term, m.Success = "appended", request.Term, pointerTo(f.append.success.in(reply).Bool())
		m.Index = pointerTo(*request.PrevIndex + len(request.Entries))
		if !*m.Success && f.append.replyTerm != nil {
			m.Term = pointerTo(f.append.replyTerm.intIn(reply))
		}
	}
	return m
}

func toJSON(value reflect.Value) string {
	text, err := json.Marshal(value.Interface())
	must(err)
	return string(text)
}

// ownCommands has the commands that the solution itself puts into its log, such as a no-op, by their JSON.
// JSON loses the type of a command, which is restored from here.
var ownCommands = map[string]reflect.Value{}

func rememberOwnCommands(entries *entryList, args reflect.Value) {
	for _, element := range listElements(entries.list.in(args)) {
		if command := entries.command.in(element); command.Kind() == reflect.Interface && !command.IsNil() {
			ownCommands[toGenericJSON(command)] = command.Elem()
		}
	}
}

// toGenericJSON returns the same text for a struct and for the map into which JSON decodes the struct.
func toGenericJSON(value reflect.Value) string {
	var generic any
	must(json.Unmarshal([]byte(toJSON(value)), &generic))
	return toJSON(reflect.ValueOf(&generic))
}

// parseArgs returns the arguments of a request as a value of the type that the handler takes.
func (f *formats) parseArgs(request message) reflect.Value {
	args := reflect.New(findHandler(request.Method).argsType)
	must(json.Unmarshal([]byte(request.Raw), args.Interface()))
	if request.Type != "append" {
		return args.Elem()
	}
	for _, element := range listElements(f.append.entries.list.in(args)) {
		command := f.append.entries.command.in(element)
		if command.Kind() != reflect.Interface || command.IsNil() || command.Elem().Kind() == reflect.String {
			continue
		}
		if original, isKnown := ownCommands[toJSON(command)]; isKnown {
			command.Set(original)
		}
	}
	return args.Elem()
}

// exchange is an RPC that the probe has delivered.
type exchange struct {
	method      string
	args, reply reflect.Value
}

const termPattern = `^(cur|curr|current|leader|candidate|follower)?_?term$`

// findVoteFormat reads a granted request of a candidate with an empty log. The result is nil unless the
// fields have the usual names and the expected values.
func findVoteFormat(rpc exchange, term int) *voteFormat {
	lastIndex := findField(rpc.args, `last.*i(n)?de?x|log_?(len|size)`, isInt)
	format := &voteFormat{
		method:    rpc.method,
		term:      findField(rpc.args, termPattern, isInt),
		lastTerm:  findField(rpc.args, `last.*term`, isInt),
		isPreVote: findField(rpc.args, `^(is)?_?pre`, isBool),
		granted:   findField(rpc.reply, `grant|vote|succ|^ok$`, isTrue),
		replyTerm: findField(rpc.reply, termPattern, isInt),
	}
	if lastIndex == nil || format.term == nil || format.lastTerm == nil || format.term.intIn(rpc.args) != term {
		return nil
	}
	format.lastIndex = &counter{lastIndex, -lastIndex.intIn(rpc.args)}
	return format
}

// findAppendFormat reads a successful request that ends with the last entry of the leader's log. All earlier
// entries are committed. The result is nil unless the fields have the usual names and the expected values.
func findAppendFormat(rpc exchange, log []entry) *appendFormat {
	last := log[len(log)-1]
	lists := findEntryLists(rpc.args, last.Command.(string), last.Term)
	prevIndex, commit := findField(rpc.args, `(pre|prior).*i(n)?de?x|i(n)?de?x.*(pre|before)`, isInt), findField(rpc.args, `comm?it`, isInt)
	format := &appendFormat{
		method:    rpc.method,
		term:      findField(rpc.args, termPattern, isInt),
		prevTerm:  findField(rpc.args, `(pre|prior).*term|term.*(pre|before)`, isInt),
		success:   findField(rpc.reply, `succ|accept|^ok$`, isTrue),
		replyTerm: findField(rpc.reply, termPattern, isInt),
	}
	if len(lists) == 0 || prevIndex == nil || commit == nil || format.term == nil || format.prevTerm == nil {
		return nil
	}
	format.entries = lists[0]
	expectedPrevIndex := len(log) - len(format.entries.read(rpc.args))
	format.prevIndex = &counter{prevIndex, expectedPrevIndex - prevIndex.intIn(rpc.args)}
	format.commit = &counter{commit, len(log) - 1 - commit.intIn(rpc.args)}
	isPlausible := format.term.intIn(rpc.args) == last.Term &&
		(expectedPrevIndex <= 0 || format.prevTerm.intIn(rpc.args) == log[expectedPrevIndex-1].Term)
	if !isPlausible {
		return nil
	}
	return format
}

func isTrue(value reflect.Value) bool { return isBool(value) && value.Bool() }
