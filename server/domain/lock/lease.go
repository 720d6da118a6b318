package lock

import (
	"container/heap"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

// driftShare sets the grace period before a lease expires: 1/driftShare of the lease's length. This exceeds the
// clock drift between two machines during a lease.
const driftShare = 1000

// leases tracks when each lease expires. A lease starts when this node learns of it. It is measured with the
// monotonic clock, because the wall clock can be changed. Don't acquire other locks while holding mu.
type leases struct {
	now func() time.Time

	mu    sync.Mutex
	byKey map[string]*lease
	order leaseHeap
	wake  chan struct{} // signals that another lease is now the next to expire
}

type lease struct {
	lock  *Lock
	end   time.Time
	index int // position in the heap leases.order
}

func newLeases() *leases {
	return &leases{now: clock.Mono, byKey: make(map[string]*lease), wake: make(chan struct{}, 1)}
}

// changed updates the lease of a lock that was acquired, renewed or released.
func (l *leases) changed(before, after *Lock) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if after == nil {
		if existing := l.byKey[before.Key]; existing != nil {
			heap.Remove(&l.order, existing.index)
			delete(l.byKey, before.Key)
		}
		return
	}
	length := time.Duration(after.LeaseMs) * time.Millisecond
	end := l.now().Add(length + length/driftShare)
	existing := l.byKey[after.Key]
	if existing != nil {
		existing.lock, existing.end = after, end
		heap.Fix(&l.order, existing.index)
	} else {
		existing = &lease{lock: after, end: end}
		l.byKey[after.Key] = existing
		heap.Push(&l.order, existing)
	}
	if existing.index == 0 {
		select {
		case l.wake <- struct{}{}:
		default:
		}
	}
}

// remaining returns the remaining time of a lock's lease, or 0 if the lease has expired.
func (l *leases) remaining(lock *Lock) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if lease := l.byKey[lock.Key]; lease != nil && lease.lock == lock {
		return max(0, lease.end.Sub(l.now()))
	}
	return time.Duration(lock.LeaseMs) * time.Millisecond // the lock is being added right now
}

// expiredLease returns the identity of a lock's lease if the lease has expired, otherwise nil.
func (l *leases) expiredLease(lock *Lock) *lockpb.Lapsed {
	if lock == nil || l.remaining(lock) > 0 {
		return nil
	}
	return &lockpb.Lapsed{Key: lock.Key, Token: lock.Token, Renewals: lock.Renewals}
}

// expired returns up to `limit` leases that expired before the given time. `next` is the earliest expiry among the
// remaining leases, or the zero time if none remain.
func (l *leases) expired(before time.Time, limit int) (expired []*lockpb.Lapsed, next time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	// Expired leases stay in the heap until the journal has committed their end, so walk the heap without
	// changing it.
	var walk func(at int)
	walk = func(at int) {
		if at >= len(l.order) {
			return
		}
		if lease := l.order[at]; lease.end.After(before) || len(expired) == limit {
			if next.IsZero() || lease.end.Before(next) {
				next = lease.end
			}
			return
		}
		lock := l.order[at].lock
		expired = append(expired, &lockpb.Lapsed{Key: lock.Key, Token: lock.Token, Renewals: lock.Renewals})
		walk(2*at + 1)
		walk(2*at + 2)
	}
	walk(0)
	return expired, next
}

// leaseHeap is a heap of leases, the next to expire first.
type leaseHeap []*lease

func (b leaseHeap) Len() int           { return len(b) }
func (b leaseHeap) Less(i, j int) bool { return b[i].end.Before(b[j].end) }
func (b leaseHeap) Swap(i, j int) {
	b[i], b[j] = b[j], b[i]
	b[i].index, b[j].index = i, j
}

// Push implements heap.Interface.
func (b *leaseHeap) Push(x any) {
	l := x.(*lease)
	l.index = len(*b)
	*b = append(*b, l)
}

// Pop implements heap.Interface.
func (b *leaseHeap) Pop() any {
	old := *b
	last := old[len(old)-1]
	old[len(old)-1] = nil
	*b = old[:len(old)-1]
	return last
}
