package ops

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/lock"
)

// HeldLock is a lock as a caller may see it. Only the user who acquired it gets its Token. That is usually the time
// of acquisition in ms, so others get SinceMs rounded down to a second.
type HeldLock struct {
	lock.HeldLock
	// ReleaseToken makes LockHolder.Release release this very acquisition. It is 0 if the caller may not do that.
	ReleaseToken uint64
}

func (c Caller) shownLock(l lock.HeldLock) HeldLock {
	shown := HeldLock{HeldLock: l}
	if a, ok := c.access(auth.Write); ok && a.AllowLock(l.Key, l.User) == nil {
		shown.ReleaseToken = l.Token
	}
	if a, ok := c.access(auth.Read); !ok || !a.Owns(l.User) {
		shown.Lock = new(*l.Lock)
		shown.Token = 0
		shown.SinceMs = l.SinceMs / 1000 * 1000
	}
	return shown
}

// Find returns the locks whose key or holder contains text, among the caller's own and those that it may read.
func (s Locks) Find(c Caller, text string) (found []HeldLock) {
	a, ok := c.access(auth.Read)
	for _, l := range s.d.Locks.Find(text) {
		if ok && a.SeesLock(l.Key, l.User) {
			found = append(found, c.shownLock(l))
		}
	}
	return found
}

// Any reports whether there is at least one lock that the caller may see.
func (s Locks) Any(c Caller) bool {
	return s.d.Locks.Len() > 0 && (c.IsAdmin() || len(s.Find(c, "")) > 0)
}

// Get returns a lock or a NotFound fault. It needs no permission: a failed attempt to acquire the lock names the
// holder, too.
func (s Locks) Get(c Caller, key string) (HeldLock, error) {
	if c.mode == nobody {
		return HeldLock{}, errLogin
	}
	l, held := s.d.Locks.Get(key)
	if !held {
		return HeldLock{}, fault.New(fault.NotFound, "lock %s not found", key)
	}
	return c.shownLock(l), nil
}

// CancelWaits removes the waiters of a connection from all queues.
func (s Locks) CancelWaits(conn string) { s.d.Locks.CancelWaits(conn) }

// LockHolder acquires, renews and releases locks in the name of a caller, during one request. See lock.Service for
// the results.
type LockHolder struct {
	locks *lock.Service
	c     Caller
	by    journal.Actor
}

// Holder returns the holder for a caller. Every user may acquire locks, except with a read-only API token.
func (s Locks) Holder(c Caller) (LockHolder, error) {
	if c.hasOpenRights() { // with the user, it could release fewer locks
		c.mode, c.user = anonymous, nil
	}
	if c.mode == nobody || c.mode == signedIn && s.d.Users.Current(c.user) == nil {
		return LockHolder{}, errLogin
	}
	if c.mode == signedIn {
		if err := s.d.Users.RequireWriteScope(c.user); err != nil {
			return LockHolder{}, c.refused(auth.Resource{}, err)
		}
	}
	return LockHolder{s.d.Locks, c, journal.Actor{User: c.Name(), IP: c.from.IP}}, nil
}

// allow returns a Denied fault if l belongs to another user, and the caller has no permission to change it.
func (h LockHolder) allow(l *lock.Lock) error {
	a, _ := h.c.access(auth.Write) // Holder has refused callers without access
	return h.c.refused(auth.OfLock(l.Key), a.AllowLock(l.Key, l.User))
}

// Acquire acquires a lock.
func (h LockHolder) Acquire(ctx context.Context, r lock.Request) (*lock.Lock, error) {
	return h.locks.Acquire(ctx, h.by, r)
}

// Renew restarts the lease of the lock that is held with a token.
func (h LockHolder) Renew(ctx context.Context, key string, token uint64, lease time.Duration) (*lock.Lock, error) {
	l, err := h.locks.Latest(ctx, key, token)
	if l != nil {
		err = h.allow(l)
	}
	if err != nil {
		return nil, err
	}
	return h.locks.Renew(ctx, key, token, lease)
}

// Release releases the lock that is held with a token or, for 0, with any. It returns false if there is none.
func (h LockHolder) Release(ctx context.Context, key string, token uint64) (bool, error) {
	l, err := h.locks.Latest(ctx, key, token)
	if l == nil {
		return false, err
	}
	return h.release(ctx, l)
}

// ReleaseUnowned is like Release with any token, for a lock without an owner.
func (h LockHolder) ReleaseUnowned(ctx context.Context, key string) (bool, error) {
	if h.c.mode == anonymous { // saves asking the leader
		return h.locks.Release(ctx, h.by, key, 0)
	}
	l, err := h.locks.Latest(ctx, key, 0)
	if l == nil || l.Owner != "" {
		return false, err
	}
	return h.release(ctx, l)
}

func (h LockHolder) release(ctx context.Context, l *lock.Lock) (bool, error) {
	if err := h.allow(l); err != nil {
		return false, err
	}
	return h.locks.Release(ctx, h.by, l.Key, l.Token)
}

// Ended reports whether the acquisition with this token was released or lost.
func (h LockHolder) Ended(key string, token uint64) bool {
	l, held := h.locks.Get(key)
	return !held || l.Token > token
}

// Enter acquires or reenters a lock, or queues w for it.
func (h LockHolder) Enter(ctx context.Context, c lock.Claim, w *lock.Waiter) (l *lock.Lock, position int, err error) {
	return h.locks.Enter(ctx, h.by, c, w)
}

// Extend restarts the lease of a lock that the claim's owner holds.
func (h LockHolder) Extend(ctx context.Context, c lock.Claim) error {
	return h.locks.Extend(ctx, h.by, c)
}

// Leave undoes one Enter, and returns how many remain.
func (h LockHolder) Leave(ctx context.Context, c lock.Claim) (holds int, err error) {
	return h.locks.Leave(ctx, h.by, c)
}

// CancelWait removes a waiter from the queue of a lock.
func (h LockHolder) CancelWait(key string, id lock.WaiterID) { h.locks.CancelWait(key, id) }
