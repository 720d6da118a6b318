// Package lockout counts failed logins and locks user names and addresses that fail too often.
package lockout

import (
	"container/list"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// CodeLocked is the code of the Limited fault for a locked key.
const CodeLocked fault.Code = "loginLocked"

const (
	// initialLock is the duration of the first lock. Each further lock lasts twice as long, up to maxLock.
	initialLock = time.Minute
	maxLock     = time.Hour
	// failureRetention is the time without a failure or lock after which earlier failures are forgotten.
	failureRetention = time.Hour
	// maxGuarded is the maximum number of keys per guard. The least recently used ones are evicted first.
	maxGuarded = 10_000
)

// Locked is the cause of the fault for a locked key.
type Locked struct{ RetryAfter time.Duration }

// Error implements error.
func (l *Locked) Error() string { return fmt.Sprintf("locked for %s", l.RetryAfter) }

// RetryAfter returns how long the caller must wait after err, or 0 if err isn't caused by a lock.
func RetryAfter(err error) time.Duration {
	var l *Locked
	if errors.As(err, &l) {
		return l.RetryAfter
	}
	return 0
}

// Result is the result of a login attempt.
type Result int

// Results of a login attempt.
const (
	Unchecked Result = iota // the password wasn't checked
	Passed
	Failed
)

// Guard counts login failures per key and locks keys that fail too often. Keys come from clients, so
// memory use is limited: only their digests are stored, and the least recently used ones are evicted.
type Guard struct {
	maxFailures int // number of failures that locks a key

	mu    sync.Mutex
	byKey map[[sha256.Size]byte]*list.Element
	order *list.List // of *guardRecord, the most recently used first
}

type guardRecord struct {
	key             [sha256.Size]byte
	failed, pending int
	locks           int
	until, last     time.Time
}

// New returns a guard that locks a key after maxFailures failures.
func New(maxFailures int) *Guard {
	return &Guard{maxFailures: maxFailures, byKey: make(map[[sha256.Size]byte]*list.Element), order: list.New()}
}

// Begin starts a login attempt, or returns a fault if the key is locked. The caller must call the returned function
// with the result. Until then the attempt counts as a failure, so that concurrent attempts can't make more guesses
// than sequential ones.
func (g *Guard) Begin(key string, now time.Time) (end func(Result), err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	r := g.record(sha256.Sum256([]byte(key)))
	if now.Sub(r.last) > failureRetention && now.Sub(r.until) > failureRetention && r.pending == 0 {
		r.failed, r.locks = 0, 0
	}
	if wait := r.until.Sub(now); wait > 0 {
		return nil, Fault(wait)
	}
	if r.failed+r.pending >= g.maxFailures {
		return nil, Fault(time.Second)
	}
	r.pending++
	return func(result Result) {
		g.mu.Lock()
		defer g.mu.Unlock()
		r.pending--
		switch result {
		case Passed:
			r.failed, r.locks = 0, 0
		case Failed:
			r.failed++
			r.last = now
		}
		if r.failed >= g.maxFailures {
			r.until = now.Add(min(initialLock<<min(r.locks, 10), maxLock))
			r.locks++
			r.failed = 0
		}
	}, nil
}

// Fail counts a failure for a key, unless the key is locked.
func (g *Guard) Fail(key string, now time.Time) {
	if end, err := g.Begin(key, now); err == nil {
		end(Failed)
	}
}

// LockedFor returns how long a key remains locked, or 0 if it isn't.
func (g *Guard) LockedFor(key string, now time.Time) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	e := g.byKey[sha256.Sum256([]byte(key))]
	if e == nil {
		return 0
	}
	return max(0, e.Value.(*guardRecord).until.Sub(now))
}

// record returns the record of a key and creates it if necessary. g.mu must be held.
func (g *Guard) record(key [sha256.Size]byte) *guardRecord {
	if e := g.byKey[key]; e != nil {
		g.order.MoveToFront(e)
		return e.Value.(*guardRecord)
	}
	if g.order.Len() >= maxGuarded {
		e := g.order.Back()
		delete(g.byKey, g.order.Remove(e).(*guardRecord).key)
	}
	r := &guardRecord{key: key}
	g.byKey[key] = g.order.PushFront(r)
	return r
}

// Fault returns the Limited fault for a lock with the given duration.
func Fault(wait time.Duration) *fault.Error {
	wait = max(wait.Round(time.Second), time.Second)
	return fault.Wrap(fault.Limited, &Locked{wait}, "too many failed logins; try again in %s", wait).WithCode(CodeLocked)
}

// Network returns the key under which failures of an address are counted. For IPv6 it is the /64 prefix,
// because one customer usually controls all of it.
func Network(ip string) string {
	a, err := netip.ParseAddr(ip)
	if err != nil {
		return ip
	}
	if a = a.Unmap(); a.Is4() {
		return a.String()
	}
	p, err := a.WithZone("").Prefix(64)
	if err != nil {
		return ip
	}
	return p.String()
}
