//go:build go1.25

package synod

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"reflect"
	"strings"
	"sync"
	"testing/synctest"
)

// rpc is a call of ClientEnd.Call that has not returned yet.
type rpc struct {
	request message
	// encodedArgs has the arguments as labrpc has encoded them.
	encodedArgs []byte
	replyCh     reflect.Value
	skeleton    *skeleton
}

// id tells the calls of one server apart, except for repetitions of the same request.
func (r *rpc) id() string { return r.request.To + ":" + r.request.Call }

// network receives the RPCs of one server. A labrpc.ClientEnd is a struct and cannot be replaced, but all it
// does is to put each request into a channel, and to wait for the reply. The adapter supplies that channel.
type network struct {
	lab *solution
	// waiting has the calls that have not returned, oldest first.
	waiting []*rpc
	// sent has the calls that were made during the current step.
	sent []*rpc
	// activity wakes the goroutine that lets the clock run.
	activity chan struct{}
	// isMade is closed when Make has returned.
	isMade chan struct{}
}

// connect returns the argument `peers` of Make.
func (n *network) connect(servers []string) reflect.Value {
	peers := reflect.MakeSlice(n.lab.make.Type().In(0), len(servers), len(servers))
	for index, recipient := range servers {
		end := reflect.New(peers.Type().Elem().Elem())
		requests := n.lab.requests.in(end)
		requests.Set(reflect.MakeChan(requests.Type(), 0))
		peers.Index(index).Set(end)
		go func() {
			// The type of a request's arguments is that of its handler, which is known once Make has returned.
			<-n.isMade
			for {
				request, _ := requests.Recv()
				n.record(recipient, addressable(request))
			}
		}()
	}
	return peers
}

// handler is the method of the Raft struct that handles an RPC.
type handler struct {
	function            reflect.Value
	argsType, replyType reflect.Type
}

// handlers saves the search for a method, which is slow.
var handlers sync.Map

func findHandler(name string) handler {
	if known, isKnown := handlers.Load(name); isKnown {
		return known.(handler)
	}
	method, exists := reflect.PointerTo(raftType).MethodByName(name)
	if !exists || method.Type.NumIn() != 3 || method.Type.In(2).Kind() != reflect.Pointer {
		giveUp("the solution calls the RPC Raft.%s: expected a handler %[1]s(args, reply) with that name", name)
	}
	found := handler{method.Func, method.Type.In(1), method.Type.In(2).Elem()}
	handlers.Store(name, found)
	return found
}

// requestsByEncoding saves decoding the same heartbeat again and again.
var requestsByEncoding = map[[2]string]message{}

// recordLock is needed although there is only one thread, because Go may interrupt a goroutine anywhere.
var recordLock sync.Mutex

func (n *network) record(recipient string, request reflect.Value) {
	recordLock.Lock()
	defer recordLock.Unlock()
	_, method, _ := strings.Cut(n.lab.method.in(request).String(), ".")
	encoded := n.lab.args.in(request).Bytes()
	key := [2]string{method, string(encoded)}
	m, isKnown := requestsByEncoding[key]
	if !isKnown {
		m = n.lab.describeRequest(method, decodeArgs(method, encoded))
		requestsByEncoding[key] = m
	}
	m.To = recipient
	call := &rpc{m, encoded, n.lab.replyCh.in(request), &n.lab.skeleton}
	n.waiting = append(n.waiting, call)
	n.sent = append(n.sent, call)
	n.signalActivity()
}

func decodeArgs(method string, encoded []byte) reflect.Value {
	args := reflect.New(findHandler(method).argsType)
	must(gob.NewDecoder(bytes.NewReader(encoded)).DecodeValue(args))
	return args.Elem()
}

func (n *network) signalActivity() {
	select {
	case n.activity <- struct{}{}:
	default:
	}
}

// take removes the waiting calls that meet a condition, and returns them.
func (n *network) take(isWanted func(*rpc) bool) []*rpc {
	var taken, rest []*rpc
	for _, call := range n.waiting {
		if isWanted(call) {
			taken = append(taken, call)
		} else {
			rest = append(rest, call)
		}
	}
	n.waiting = rest
	return taken
}

// succeed lets Call return true with a reply, and waits until the server has reacted.
func (r *rpc) succeed(rawReply string) {
	result := reflect.New(r.replyCh.Type().Elem()).Elem()
	r.skeleton.ok.in(result).SetBool(true)
	r.skeleton.reply.in(result).SetBytes(encodeReply(rawReply, findHandler(r.request.Method).replyType))
	r.replyCh.Send(result)
	synctest.Wait()
}

// fail lets each Call return false, as labrpc does after it has lost the request or the reply.
func fail(calls []*rpc) {
	for _, call := range calls {
		call.replyCh.Send(reflect.Zero(call.replyCh.Type().Elem()))
		synctest.Wait()
	}
}

var encodedReplies = map[[2]any][]byte{}

// encodeReply converts a reply from JSON to the encoding that labrpc expects.
func encodeReply(raw string, replyType reflect.Type) []byte {
	key := [2]any{raw, replyType}
	if encodedReplies[key] == nil {
		reply := reflect.New(replyType)
		must(json.Unmarshal([]byte(raw), reply.Interface()))
		var encoded bytes.Buffer
		must(gob.NewEncoder(&encoded).EncodeValue(reply))
		encodedReplies[key] = encoded.Bytes()
	}
	return encodedReplies[key]
}
