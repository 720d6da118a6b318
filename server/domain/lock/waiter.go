package lock

import (
	"context"
	"slices"
	"time"
)

const (
	// remindInterval is how often a Waiter is notified while it could acquire its lock. The Java SDK drops a
	// notification that arrives before it has processed the response to its request.
	remindInterval = 100 * time.Millisecond
	// maxReminders is the number of notifications without a new request after which later clients get their turn, too.
	maxReminders = 10
	// abandonedAfter is the number of such notifications after which a Waiter is removed.
	abandonedAfter = 10 * maxReminders
)

// Waiter is a client that waits for a lock without an open request. It repeats its request when it is notified.
type Waiter struct {
	// ID identifies the client among those that wait for the same lock.
	ID WaiterID
	// Timeout is how long the client stays in the queue after its last request.
	Timeout time.Duration
	// Notify is called with true when the lock may be available, and with false after the timeout. It must not block
	// or call the Service.
	Notify func(available bool)
}

// WaiterID identifies a Waiter by its connection, and by its name within that connection.
type WaiterID struct{ Conn, Name string }

// remote is the state of a queued Waiter.
type remote struct {
	Waiter
	claim     *claim
	deadline  time.Time
	reminders int // notifications since its last request
}

func (w *waiter) is(id WaiterID) bool { return w.remote != nil && w.remote.ID == id }

// unresponsive reports whether w has ignored so many notifications that it must not delay others.
func (w *waiter) unresponsive() bool { return w.remote != nil && w.remote.reminders >= maxReminders }

// takeTurn records a request of a Waiter, queued or not. It reports whether no responsive client is ahead of it.
func (q *queue) takeTurn(key string, id WaiterID) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, w := range q.byKey[key] {
		if w.is(id) {
			w.remote.reminders = 0
			break
		}
		if !w.unresponsive() {
			return false
		}
	}
	return true
}

// joinRemote adds a Waiter to the end of the queue, or updates it in its place. It returns the position.
func (q *queue) joinRemote(c *claim, w *Waiter, now time.Time) (position int, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	r := &remote{Waiter: *w, claim: c, deadline: now.Add(w.Timeout)}
	if at := slices.IndexFunc(q.byKey[c.Key], func(one *waiter) bool { return one.is(w.ID) }); at >= 0 {
		q.byKey[c.Key][at].remote = r
		return at, nil
	}
	if err := q.addLocked(&waiter{key: c.Key, remote: r}); err != nil {
		return 0, err
	}
	select {
	case q.joined <- struct{}{}:
	default:
	}
	return len(q.byKey[c.Key]) - 1, nil
}

// CancelWait removes a Waiter from the queue of a lock, if it is there.
func (s *Service) CancelWait(key string, id WaiterID) {
	s.queue.mu.Lock()
	removed := s.queue.removeLocked(key, func(w *waiter) bool { return w.is(id) })
	s.queue.mu.Unlock()
	if removed {
		s.wakeNext(key)
	}
}

// CancelWaits removes all Waiters of a connection.
func (s *Service) CancelWaits(conn string) {
	var keys []string
	s.queue.mu.Lock()
	for key := range s.queue.byKey {
		if s.queue.removeLocked(key, func(w *waiter) bool { return w.remote != nil && w.remote.ID.Conn == conn }) {
			keys = append(keys, key)
		}
	}
	s.queue.mu.Unlock()
	for _, key := range keys {
		s.wakeNext(key)
	}
}

// remindWaiters calls remind periodically while clients wait, until ctx ends.
func (s *Service) remindWaiters(ctx context.Context) {
	var next <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.queue.joined:
			if next == nil {
				next = time.After(remindInterval)
			}
		case <-next:
			if next = nil; s.remind() {
				next = time.After(remindInterval)
			}
		}
	}
}

// remind removes expired and abandoned Waiters, and notifies those that could acquire their lock. It reports
// whether any clients still wait.
func (s *Service) remind() bool {
	q, now := s.queue, s.leases.now()
	q.mu.Lock()
	defer q.mu.Unlock()
	for key := range q.byKey {
		q.removeLocked(key, func(w *waiter) bool {
			expired := w.remote != nil && (now.After(w.remote.deadline) || w.remote.reminders >= abandonedAfter)
			if expired {
				w.remote.Notify(false)
			}
			return expired
		})
		l := s.state.Get(key)
		turn := l == nil
		for _, w := range q.byKey[key] {
			if turn || w.remote != nil && w.remote.claim.reenters(l) {
				w.signal()
			}
			turn = turn && w.unresponsive()
		}
	}
	return q.n > 0
}
