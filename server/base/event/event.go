// Package event passes events between the parts of a node.
//
// A Topic belongs to the package that publishes its events. Publish never waits for subscribers, so it can be
// called while a raft entry is applied. A subscription keeps only the last event of each key, so its memory
// use is limited by the number of keys and the latest state is never lost.
package event

import "sync"

// Topic distributes events of type E to subscribers. The zero value is ready to use.
type Topic[E any] struct {
	mu   sync.RWMutex
	subs map[subscriber[E]]struct{}
}

type subscriber[E any] interface{ offer(E) }

// Publish passes e to every subscription without blocking.
func (t *Topic[E]) Publish(e E) {
	t.mu.RLock()
	for s := range t.subs {
		s.offer(e)
	}
	t.mu.RUnlock()
}

func (t *Topic[E]) add(s subscriber[E]) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.subs == nil {
		t.subs = make(map[subscriber[E]]struct{})
	}
	t.subs[s] = struct{}{}
}

func (t *Topic[E]) remove(s subscriber[E]) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.subs, s)
}

// Sub is a subscription to a topic. Wake and Drain must be called from one goroutine. Close can be called
// from any goroutine, once.
type Sub[K comparable, E any] struct {
	topic *Topic[E]
	key   func(E) K
	wake  chan struct{}

	mu    sync.Mutex
	order []K
	last  map[K]E
}

// Subscribe returns a subscription that keeps the last event of each key since the last Drain.
func Subscribe[K comparable, E any](t *Topic[E], key func(E) K) *Sub[K, E] {
	s := &Sub[K, E]{topic: t, key: key, wake: make(chan struct{}, 1), last: make(map[K]E)}
	t.add(s)
	return s
}

func (s *Sub[K, E]) offer(e E) {
	k := s.key(e)
	s.mu.Lock()
	if _, held := s.last[k]; !held {
		s.order = append(s.order, k)
	}
	s.last[k] = e
	s.mu.Unlock()
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Wake returns a channel that receives a value when there are events to drain.
func (s *Sub[K, E]) Wake() <-chan struct{} { return s.wake }

// Drain returns the last event of each key since the previous call. The keys are in the order of their first
// event.
func (s *Sub[K, E]) Drain() []E {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.order) == 0 {
		return nil
	}
	out := make([]E, len(s.order))
	for i, k := range s.order {
		out[i] = s.last[k]
	}
	clear(s.last)
	s.order = s.order[:0]
	return out
}

// Close ends the subscription and discards its events.
func (s *Sub[K, E]) Close() { s.topic.remove(s) }
