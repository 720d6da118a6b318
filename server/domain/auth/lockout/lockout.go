// Package lockout counts failed logins. It locks user names that fail too often, and slows down addresses that do.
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
	// maxGuarded is the maximum number of keys of each kind in a guard. The least recently used ones are evicted first.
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
// memory use is limited: only their digests are stored, and the least recently used ones are evicted. Keys of existing
// users are evicted only by each other, so that invented names can't end their locks.
type Guard struct {
	maxFailures int // number of failures that locks a key

	mu    sync.Mutex
	byKey map[[sha256.Size]byte]*list.Element
	// Both lists have *guardRecord, the most recently used first.
	ofUsers, others list.List
}

type guardRecord struct {
	key             [sha256.Size]byte
	list            *list.List
	failed, pending int
	locks           int
	until, last     time.Time
}

// New returns a guard that locks a key after maxFailures failures.
func New(maxFailures int) *Guard {
	return &Guard{maxFailures: maxFailures, byKey: make(map[[sha256.Size]byte]*list.Element)}
}

// Begin starts a login attempt, or returns a fault if the key is locked. ofUser says whether the key belongs to an existing user.
// The caller must call the returned function with the result. Until then the attempt counts as a failure, so that concurrent
// attempts can't make more guesses than sequential ones. isFirst reports that the key has no recent failure or running attempt.
func (g *Guard) Begin(key string, ofUser bool, now time.Time) (end func(Result), isFirst bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	r := g.record(sha256.Sum256([]byte(key)), ofUser)
	if err := g.check(r, now); err != nil {
		return nil, false, err
	}
	isFirst = r.failed+r.pending+r.locks == 0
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
	}, isFirst, nil
}

// Check returns the fault that Begin would return, but starts no attempt.
func (g *Guard) Check(key string, now time.Time) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	e := g.byKey[sha256.Sum256([]byte(key))]
	if e == nil {
		return nil
	}
	return g.check(e.Value.(*guardRecord), now)
}

// check forgets old failures, and returns a fault if r is locked. g.mu must be held.
func (g *Guard) check(r *guardRecord, now time.Time) error {
	if now.Sub(r.last) > failureRetention && now.Sub(r.until) > failureRetention && r.pending == 0 {
		r.failed, r.locks = 0, 0
	}
	if wait := r.until.Sub(now); wait > 0 {
		return Fault(wait)
	}
	if r.failed+r.pending >= g.maxFailures {
		return Fault(time.Second)
	}
	return nil
}

// record returns the record of a key and creates it if necessary. g.mu must be held.
func (g *Guard) record(key [sha256.Size]byte, ofUser bool) *guardRecord {
	r := &guardRecord{key: key, list: &g.others}
	if e := g.byKey[key]; e != nil {
		r = e.Value.(*guardRecord)
		r.list.Remove(e)
	}
	if ofUser {
		r.list = &g.ofUsers
	}
	if r.list.Len() >= maxGuarded {
		delete(g.byKey, r.list.Remove(r.list.Back()).(*guardRecord).key)
	}
	g.byKey[key] = r.list.PushFront(r)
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
