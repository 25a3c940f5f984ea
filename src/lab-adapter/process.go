//go:build go1.25

package synod

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// The buffered input must fit into an environment variable when the process is replaced.
	inputBufferBytes  = 32 << 10
	outputBufferBytes = 64 << 10
	maxMemoryBytes    = 256 << 20
	// A call counts as stuck after this time, which is less than the checker's default --timeout.
	maxCallSeconds = 5
)

var (
	responseFile = os.NewFile(3, "responses")
	// A solution may replace os.Stdout, so the original is kept.
	logFile     = os.Stdout
	unreadInput = strings.NewReader(os.Getenv("SYNOD_LAB_UNREAD"))
	// watchedCall is the number of the call in progress, or 0 between calls.
	watchedCall atomic.Int64
	callCount   int64
)

// configureRuntime makes goroutines run in the same order each time: on one thread, and without the
// interruptions of the garbage collector.
func configureRuntime() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(4 * maxMemoryBytes)
	go reportStuckCalls()
}

// giveUp ends the process because the solution cannot be checked. `synod lab` prints the file, and exits with
// the status for bad input instead of reporting a violation.
func giveUp(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if err := os.WriteFile(os.Getenv("SYNOD_LAB")+"/problem.txt", []byte(text), 0o600); err != nil {
		fmt.Fprintln(os.Stderr, text)
	}
	os.Exit(2)
}

// reportViolation ends the process because the solution has broken a rule of the lab. `synod lab` finds the
// sentence by its prefix. The built-in print reaches standard error even if the solution has replaced os.Stderr.
func reportViolation(format string, args ...any) {
	print("\nsynod-violation: " + fmt.Sprintf(format, args...) + "\n")
	os.Exit(1)
}

// withoutOutput removes what the solution prints during a run that is not part of the counterexample. Only
// a replay keeps the output, in a regular file.
func withoutOutput(run func()) {
	before, err := logFile.Stat()
	run()
	if err == nil && before.Mode().IsRegular() {
		must(logFile.Truncate(before.Size()))
	}
}

// watch runs a function, and gives up if the function does not return.
func watch(run func()) {
	callCount++
	watchedCall.Store(callCount)
	run()
	watchedCall.Store(0)
}

// reportHeldMutex gives up on a server whose GetState does not return, and names the lines that hold its mutexes.
func (s *server) reportHeldMutex() {
	holders := ""
	for _, f := range listFields(s.raft) {
		if value := dereference(f.in(s.raft)); value.CanAddr() && value.Type() != raftType {
			mutex, isMutex := value.Addr().Interface().(interface{ DescribeHolder() string })
			if isMutex && mutex.DescribeHolder() != "" {
				holders += fmt.Sprintf(", and rf.%s is still locked from %s", f.path, mutex.DescribeHolder())
			}
		}
	}
	giveUp("the solution is stuck: GetState does not return within %v%s. Look for a missing Unlock, or for a "+
		"mutex that is held during an RPC, whose reply may never come. The adapter also cannot run a loop that "+
		"sleeps with the mutex in every round", maxBlockedTime, holders)
}

// reportStuckCalls runs on the real clock. The fake clock advances only while every goroutine is blocked, which
// pace/pace.go and sync/sync.go ensure only for the loops and mutexes of the solution's own package.
func reportStuckCalls() {
	var previous int64
	for seconds := 0; seconds < maxCallSeconds; {
		time.Sleep(time.Second)
		current := watchedCall.Load()
		if seconds++; current == 0 || current != previous {
			seconds = 0
		}
		previous = current
	}
	giveUp("the adapter's fake clock cannot advance%s. That need not be a bug, but the adapter needs this goroutine "+
		"to sleep, or to wait for a channel", describeStuckGoroutines())
}

var (
	activeGoroutine = regexp.MustCompile(`^goroutine \d+ \[(runnable|running|sync\.(?:RW)?Mutex)[^\]]*synctest`)
	stackFrame      = regexp.MustCompile(`(?m)^(\S+)\(.*\n\t.*/([^/]+\.go:\d+)`)
)

// describeStuckGoroutines names the lines of the solution at which goroutines spin or wait for a mutex.
func describeStuckGoroutines() string {
	stacks := make([]byte, 64<<20)
	var places []string
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		status := activeGoroutine.FindStringSubmatch(stack)
		if status == nil {
			continue
		}
		activity := "runs"
		if strings.HasPrefix(status[1], "sync") {
			activity = "waits for a mutex"
		}
		for _, frame := range stackFrame.FindAllStringSubmatch(stack, -1) {
			// A function's name has the import path, in which only the last element is free of escapes.
			if strings.Contains("/"+frame[1], "/"+solutionFolder()+".") {
				places = append(places, fmt.Sprintf(": a goroutine %s at %s", activity, frame[2]))
				break
			}
		}
	}
	slices.Sort(places)
	return strings.Join(slices.Compact(places), "")
}

// openInput returns standard input, preceded by the lines that the previous process has not handled.
func openInput() io.Reader {
	return io.MultiReader(unreadInput, os.Stdin)
}

func isMemoryFull() bool {
	memory := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	metrics.Read(memory)
	return memory[0].Value.Uint64() >= maxMemoryBytes
}

// replaceProcess starts the program anew under the same process id. The goroutines of abandoned
// servers cannot be ended, because many solutions ignore Kill, so nothing else frees their memory.
func replaceProcess(currentLine []byte, input *bufio.Reader) {
	buffered, _ := input.Peek(input.Buffered())
	inherited, _ := io.ReadAll(unreadInput)
	must(os.Setenv("SYNOD_LAB_UNREAD", string(currentLine)+string(buffered)+string(inherited)))
	program, err := os.Executable()
	must(err)
	must(syscall.Exec(program, os.Args, os.Environ()))
}
