package lock

import (
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
)

// queue holds the requests on this node that wait for a lock. When a lock is released, only the oldest
// request for it is woken.
type queue struct {
	maxWaiting int

	mu    sync.Mutex
	byKey map[string][]*waiter
	n     int
}

// waiter is a waiting request. Its `wake` channel is signaled when the lock may be free.
type waiter struct {
	key  string
	wake chan struct{}
}

// join adds a request to the end of the queue. It returns a Limited fault if too many requests are waiting.
func (q *queue) join(key string) (*waiter, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.n >= q.maxWaiting {
		return nil, fault.New(fault.Limited, "limit of %d requests waiting for locks reached; try again later, or without waiting", q.n)
	}
	w := &waiter{key: key, wake: make(chan struct{}, 1)}
	q.byKey[key] = append(q.byKey[key], w)
	q.n++
	return w, nil
}

// leave removes a request from the queue.
func (q *queue) leave(w *waiter) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.n--
	waiters := q.byKey[w.key]
	if waiters = slices.Delete(waiters, slices.Index(waiters, w), slices.Index(waiters, w)+1); len(waiters) > 0 {
		q.byKey[w.key] = waiters
	} else {
		delete(q.byKey, w.key)
	}
}

// wakeNext wakes the oldest request that waits for a lock. It does not block.
func (q *queue) wakeNext(key string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if waiters := q.byKey[key]; len(waiters) > 0 {
		select {
		case waiters[0].wake <- struct{}{}:
		default: // already woken
		}
	}
}

// Waiting returns the number of requests on this node that wait for locks.
func (s *Service) Waiting() int {
	s.queue.mu.Lock()
	defer s.queue.mu.Unlock()
	return s.queue.n
}
