// Package outbox tracks the pending deliveries of a client, for configurations and for services.
//
// A subscription has at most one pending delivery. It is either ready to be sent, or waiting for a confirmation
// or its next attempt. It stays pending until the caller removes it, so a lost push can't be forgotten. The caller
// decides what is sent, what confirms it, and when to retry.
package outbox

import (
	"math"
	"sync/atomic"
)

// Delivery is the delivery state of a subscription. The subscription embeds it, so queuing never allocates. S is
// the pointer type of the subscription.
type Delivery[S any] struct {
	prev, next S
	// RetryAt is when a waiting delivery becomes overdue, on the caller's monotonic clock.
	RetryAt int64
	// PushedMs and AckedMs are the times of the last push and the last acknowledgement, in ms since 1970.
	PushedMs, AckedMs int64
	// Attempts is the number of pushes. The caller resets it when there is a newer change.
	Attempts uint16
	state    state
}

type state uint8

const (
	idle state = iota
	ready
	waiting
)

func (d *Delivery[S]) delivery() *Delivery[S] { return d }

// Pending reports whether the delivery is ready or waiting.
func (d *Delivery[S]) Pending() bool { return d.state != idle }

// Waiting reports whether the delivery is waiting for a confirmation or its next attempt.
func (d *Delivery[S]) Waiting() bool { return d.state == waiting }

// Overdue reports whether the delivery is waiting and has reached RetryAt.
func (d *Delivery[S]) Overdue(now int64) bool { return d.state == waiting && d.RetryAt <= now }

// Counters has the totals of all clients. Resent counts the pushes after the first attempt.
type Counters struct{ Pushes, Acks, Resent atomic.Uint64 }

// Subscription is a pointer to a struct that embeds Delivery.
type Subscription[S any] interface {
	comparable
	delivery() *Delivery[S]
}

// Queue has the pending deliveries of one client. The zero value is empty. The client's lock must guard the queue
// and its deliveries.
type Queue[S Subscription[S]] struct{ ready, waiting list[S] }

// Empty reports whether no delivery is pending.
func (q *Queue[S]) Empty() bool { return *q == Queue[S]{} }

// Next returns the first subscription that is ready, or nil.
func (q *Queue[S]) Next() S { return q.ready.head }

// All iterates over the ready subscriptions, then over the waiting ones. The loop may remove the current
// subscription, or mark it as ready if it is waiting.
func (q *Queue[S]) All(yield func(S) bool) {
	var none S
	for _, l := range [...]*list[S]{&q.ready, &q.waiting} {
		for s := l.head; s != none; {
			next := s.delivery().next
			if !yield(s) {
				return
			}
			s = next
		}
	}
}

// MarkReady adds or moves s to the end of the ready subscriptions.
func (q *Queue[S]) MarkReady(s S) { q.move(s, ready) }

// Postpone adds or moves s to the end of the waiting subscriptions.
func (q *Queue[S]) Postpone(s S, retryAt int64) { q.move(s, waiting).RetryAt = retryAt }

// MarkSent counts a push of s at nowMs, and makes s wait until retryAt.
func (q *Queue[S]) MarkSent(s S, nowMs, retryAt int64, c *Counters) {
	d := q.move(s, waiting)
	d.PushedMs, d.RetryAt = nowMs, retryAt
	if d.Attempts < math.MaxUint16 {
		d.Attempts++
	}
	c.Pushes.Add(1)
	if d.Attempts > 1 {
		c.Resent.Add(1)
	}
}

// UndoSent reverts the counts of MarkSent for a push that was not sent after all. Next then returns s.
func (q *Queue[S]) UndoSent(s S, c *Counters) {
	d := q.move(s, idle)
	q.ready.join(s, q.ready.head)
	q.ready.head, d.state = s, ready
	c.Pushes.Add(^uint64(0))
	if d.Attempts > 1 {
		c.Resent.Add(^uint64(0))
	}
	d.Attempts--
}

// Remove ends the pending delivery of s, if there is one.
func (q *Queue[S]) Remove(s S) { q.move(s, idle) }

// move unlinks s, and appends it to the list for its new state.
func (q *Queue[S]) move(s S, to state) *Delivery[S] {
	var none S
	d := s.delivery()
	if d.state != idle {
		q.list(d.state).join(d.prev, d.next)
	}
	d.prev, d.next, d.state = none, none, to
	if to == idle {
		return d
	}
	l := q.list(to)
	if l.tail == none {
		l.head = s
	} else {
		l.tail.delivery().next = s
	}
	d.prev, l.tail = l.tail, s
	return d
}

func (q *Queue[S]) list(s state) *list[S] {
	if s == ready {
		return &q.ready
	}
	return &q.waiting
}

// list is a doubly linked list.
type list[S Subscription[S]] struct{ head, tail S }

// join links b after a. If a is nil, b becomes the head of the list. If b is nil, a becomes the tail.
func (l *list[S]) join(a, b S) {
	var none S
	if a == none {
		l.head = b
	} else {
		a.delivery().next = b
	}
	if b == none {
		l.tail = a
	} else {
		b.delivery().prev = a
	}
}
