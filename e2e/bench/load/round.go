package load

import (
	"slices"
	"sync/atomic"
	"time"
)

// Round measures how long it takes to notify n listeners of a change.
type Round struct {
	begin      atomic.Int64 // unix nanoseconds; 0 before Begin
	notifiedAt []atomic.Int64
	left       atomic.Int64
	all        chan struct{} // closed when all listeners were notified
	done       chan struct{} // closed by End
}

// NewRound returns a round for n listeners.
func NewRound(n int) *Round {
	r := &Round{notifiedAt: make([]atomic.Int64, n), all: make(chan struct{}), done: make(chan struct{})}
	r.left.Store(int64(n))
	return r
}

// Begin starts the measurement. Call it just before sending the change.
func (r *Round) Begin() { r.begin.Store(time.Now().UnixNano()) }

// Notified records when a listener was first notified. A notification before Begin belongs to an earlier change, so it
// is ignored and Notified returns false.
func (r *Round) Notified(listener int, at time.Time) bool {
	if r.begin.Load() == 0 {
		return false
	}
	if r.notifiedAt[listener].CompareAndSwap(0, at.UnixNano()) && r.left.Add(-1) == 0 {
		close(r.all)
	}
	return true
}

// Wait returns when all listeners were notified, or after the timeout.
func (r *Round) Wait(timeout time.Duration) {
	select {
	case <-r.all:
	case <-time.After(timeout):
	}
}

// End ends the round, so that listeners waiting for Done continue.
func (r *Round) End() { close(r.done) }

// Done returns a channel that is closed at the end of the round. A long-polling listener waits for it before it polls
// again, so that its next poll belongs to the next round.
func (r *Round) Done() <-chan struct{} { return r.done }

// Spread summarizes the times from Begin until the listeners were notified.
type Spread struct {
	First, P50, P99, Last time.Duration
	Notified, Missed      int
}

// Spread returns the summary of all notifications so far.
func (r *Round) Spread() Spread {
	begin := r.begin.Load()
	times := make([]time.Duration, 0, len(r.notifiedAt))
	for i := range r.notifiedAt {
		if at := r.notifiedAt[i].Load(); at != 0 {
			times = append(times, time.Duration(at-begin))
		}
	}
	s := Spread{Notified: len(times), Missed: len(r.notifiedAt) - len(times)}
	if len(times) == 0 {
		return s
	}
	slices.Sort(times)
	s.First, s.Last = times[0], times[len(times)-1]
	s.P50, s.P99 = NearestRank(times, 50), NearestRank(times, 99)
	return s
}

// NearestRank returns a percentile of sorted times.
func NearestRank(sorted []time.Duration, percent int) time.Duration {
	return sorted[max((len(sorted)*percent+99)/100-1, 0)]
}
