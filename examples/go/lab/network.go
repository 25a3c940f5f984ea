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
}

// connect returns the argument `peers` of Make.
func (n *network) connect(servers []string) reflect.Value {
	peers := reflect.MakeSlice(n.lab.make.Type().In(0), len(servers), len(servers))
	for index, recipient := range servers {
		end := reflect.New(peers.Type().Elem().Elem())
		requests := labrpcField(end.Elem(), "ch")
		requests.Set(reflect.MakeChan(requests.Type(), 0))
		peers.Index(index).Set(end)
		go func() {
			for {
				received, _ := requests.Recv()
				request := reflect.New(received.Type()).Elem()
				request.Set(received)
				n.record(recipient, request)
			}
		}()
	}
	return peers
}

func labrpcField(value reflect.Value, name string) reflect.Value {
	if value.Kind() != reflect.Struct || !value.FieldByName(name).IsValid() {
		giveUp("%v has no field %s: expected the lab's original labrpc package", value.Type(), name)
	}
	return unlock(value.FieldByName(name))
}

// requestsByEncoding saves decoding the same heartbeat again and again.
var requestsByEncoding = map[[2]string]message{}

// recordLock is needed although there is only one thread, because Go may interrupt a goroutine anywhere.
var recordLock sync.Mutex

func (n *network) record(recipient string, request reflect.Value) {
	recordLock.Lock()
	defer recordLock.Unlock()
	_, method, _ := strings.Cut(labrpcField(request, "svcMeth").String(), ".")
	encoded := labrpcField(request, "args").Bytes()
	key := [2]string{method, string(encoded)}
	m, isKnown := requestsByEncoding[key]
	if !isKnown {
		argsType := labrpcField(request, "argsType").Interface().(reflect.Type)
		m = n.lab.describeRequest(method, decodeArgs(encoded, argsType))
		requestsByEncoding[key] = m
	}
	m.To = recipient
	call := &rpc{m, encoded, labrpcField(request, "replyCh")}
	n.waiting = append(n.waiting, call)
	n.sent = append(n.sent, call)
	n.signalActivity()
}

func decodeArgs(encoded []byte, argsType reflect.Type) reflect.Value {
	args := reflect.New(argsType)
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
func (r *rpc) succeed(encodedReply []byte) {
	result := reflect.New(r.replyCh.Type().Elem()).Elem()
	labrpcField(result, "ok").SetBool(true)
	labrpcField(result, "reply").SetBytes(encodedReply)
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
