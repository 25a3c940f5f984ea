//go:build go1.25

// Package sync takes the place of the standard package in the build of a solution. The fake clock of
// testing/synctest stops while a goroutine waits for a standard mutex, so a mutex that is held during a short
// sleep would never be released. These mutexes wait on channels, which lets the clock run.
package sync

import (
	"fmt"
	"path"
	"runtime"
	"sync"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

func NewCond(l Locker) *Cond { return sync.NewCond(l) }

// guard protects the fields of all mutexes, and is never held during a wait.
var guard sync.Mutex

type Mutex struct {
	// The tag keeps the adapter from taking these fields for state.
	holding `synod:"ignore"`
}

type holding struct {
	hasWriter                   bool
	readerCount, waitingWriters int
	waiters                     []chan struct{}
	// lockedAt has the call that has last taken the mutex, and its caller, because Lock often has a wrapper.
	lockedAt [2]uintptr
}

func (m *Mutex) Lock()         { m.lock(true) }
func (m *Mutex) TryLock() bool { return m.lock(false) }

func (m *Mutex) lock(mayWait bool) bool {
	guard.Lock()
	defer guard.Unlock()
	for m.hasWriter || m.readerCount > 0 {
		if !mayWait {
			return false
		}
		m.waitingWriters++
		m.awaitRelease()
		m.waitingWriters--
	}
	m.hasWriter = true
	runtime.Callers(3, m.lockedAt[:])
	return true
}

func (m *Mutex) Unlock() {
	guard.Lock()
	defer guard.Unlock()
	if !m.hasWriter {
		panic("sync: unlock of unlocked mutex")
	}
	m.hasWriter = false
	m.wakeWaiters()
}

func (m *Mutex) awaitRelease() {
	released := make(chan struct{})
	m.waiters = append(m.waiters, released)
	guard.Unlock()
	<-released
	guard.Lock()
}

func (m *Mutex) wakeWaiters() {
	for _, released := range m.waiters {
		close(released)
	}
	m.waiters = nil
}

// DescribeHolder returns the line that has locked the mutex, or "" if the mutex is free.
func (m *Mutex) DescribeHolder() string {
	if !m.hasWriter && m.readerCount == 0 {
		return ""
	}
	frames := runtime.CallersFrames(m.lockedAt[:])
	holder, _ := frames.Next()
	place := fmt.Sprintf("%s:%d", path.Base(holder.File), holder.Line)
	if caller, _ := frames.Next(); path.Dir(caller.File) == path.Dir(holder.File) {
		place += fmt.Sprintf(" (called from %s:%d)", path.Base(caller.File), caller.Line)
	}
	return place
}

type RWMutex struct{ Mutex }

func (m *RWMutex) RLock() {
	guard.Lock()
	defer guard.Unlock()
	// As in the standard package, a waiting writer keeps new readers out.
	for m.hasWriter || m.waitingWriters > 0 {
		m.awaitRelease()
	}
	m.readerCount++
	runtime.Callers(2, m.lockedAt[:])
}

func (m *RWMutex) RUnlock() {
	guard.Lock()
	defer guard.Unlock()
	if m.readerCount == 0 {
		panic("sync: RUnlock of unlocked RWMutex")
	}
	m.readerCount--
	m.wakeWaiters()
}
