package lock

import (
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
)

// queue holds the clients on this node that wait for a lock. When a lock is released, only the one that has waited
// longest is woken. Lock mu before State.mu.
type queue struct {
	maxWaiting int
	joined     chan struct{} // signals that a Waiter was added

	mu    sync.Mutex
	byKey map[string][]*waiter
	n     int
}

// waiter is a waiting request, whose `wake` channel is signaled when the lock may be free, or a Waiter.
type waiter struct {
	key    string
	wake   chan struct{}
	remote *remote // nil for a request; guarded by queue.mu
}

// signal notifies w that it may be able to acquire its lock. It does not block. queue.mu must be held.
func (w *waiter) signal() {
	if w.remote != nil {
		w.remote.reminders++
		w.remote.Notify(true)
		return
	}
	select {
	case w.wake <- struct{}{}:
	default: // already woken
	}
}

// join adds a request to the end of the queue. It returns a Limited fault if too many requests are waiting.
func (q *queue) join(key string) (*waiter, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	w := &waiter{key: key, wake: make(chan struct{}, 1)}
	return w, q.addLocked(w)
}

func (q *queue) addLocked(w *waiter) error {
	if q.n >= q.maxWaiting {
		return fault.New(fault.Limited, "limit of %d requests waiting for locks reached; try again later, or without waiting", q.n)
	}
	q.byKey[w.key] = append(q.byKey[w.key], w)
	q.n++
	return nil
}

// leave removes a request from the queue.
func (q *queue) leave(w *waiter) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.removeLocked(w.key, func(one *waiter) bool { return one == w })
}

// removeLocked removes the matching waiters of a lock, and reports whether there were any.
func (q *queue) removeLocked(key string, matches func(*waiter) bool) bool {
	before := len(q.byKey[key])
	waiters := slices.DeleteFunc(q.byKey[key], matches)
	if q.n -= before - len(waiters); len(waiters) > 0 {
		q.byKey[key] = waiters
	} else {
		delete(q.byKey, key)
	}
	return len(waiters) < before
}

// wakeNext wakes the first responsive client that waits for a lock, and those ahead of it. It does not block.
func (q *queue) wakeNext(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, w := range q.byKey[key] {
		if w.signal(); !w.unresponsive() {
			return
		}
	}
}

// Waiting returns the number of requests on this node that wait for locks.
func (s *Service) Waiting() int {
	s.queue.mu.Lock()
	defer s.queue.mu.Unlock()
	return s.queue.n
}
