package rpc

import (
	"cmp"
	"maps"
	"math"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
)

// lockName is a lock as a request names it.
type lockName struct{ key, kind, owner string }

// lockClient is the state of a connection that uses locks.
type lockClient struct {
	// failures counts the failures after which client and server may disagree about a lock. Each starts a new
	// lock.Claim.Session.
	failures atomic.Uint64

	mu      sync.Mutex
	pending map[lockName]bool // pending notifications: true if the lock is available, false for a timeout
	// tokens has the locks without an owner that were acquired on this connection, so that only it can renew them.
	tokens  map[lockName]uint64
	pruneAt int // size of tokens at which the locks that were lost or released are removed
}

func (c *Conn) lockClient() *lockClient {
	if c.locks.Load() == nil {
		c.locks.CompareAndSwap(nil, &lockClient{tokens: make(map[lockName]uint64)})
	}
	return c.locks.Load()
}

// remember stores the token of a lock without an owner.
func (l *lockClient) remember(name lockName, token uint64, locks ops.LockHolder) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.tokens) >= l.pruneAt {
		maps.DeleteFunc(l.tokens, func(name lockName, token uint64) bool { return locks.Ended(name.key, token) })
		l.pruneAt = 2*len(l.tokens) + 16
	}
	l.tokens[name] = token
}

// token returns the token that remember stored, or one that no lock has.
func (l *lockClient) token(name lockName) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return cmp.Or(l.tokens[name], math.MaxUint64)
}

// notifyLock queues a notification for a client that waits for a lock. It does not block.
func (c *Conn) notifyLock(name lockName, available bool) {
	l := c.lockClient()
	l.mu.Lock()
	if l.pending == nil {
		l.pending = make(map[lockName]bool)
	}
	if available || len(l.pending) < maxPendingLocks {
		l.pending[name] = available
	} else {
		delete(l.pending, name)
	}
	l.mu.Unlock()
	c.srv.pushes.add(c)
}

// maxPendingLocks limits the timeouts that accumulate for a client that doesn't read its messages.
const maxPendingLocks = 1000

// pushLocks sends the pending notifications. It doesn't retry: the lock service repeats them while the lock is
// available, and clients have timeouts of their own.
func (c *Conn) pushLocks() {
	l := c.locks.Load()
	if l == nil {
		return
	}
	l.mu.Lock()
	pending := l.pending
	l.pending = nil
	l.mu.Unlock()
	for name, available := range pending {
		id := c.srv.nextID()
		b := fastjson.AppendString(append(requestBody(id), `,"lockKey":`...), name.key)
		b = fastjson.AppendString(append(b, `,"lockType":`...), name.kind)
		if name.owner != "" { // the SDK finds the waiting thread by the owner that it sent
			b = fastjson.AppendString(append(b, `,"owner":`...), name.owner)
		}
		kind := "TIMEOUT"
		if available {
			kind = "AVAILABLE"
		}
		b = fastjson.AppendString(append(b, `,"notificationType":`...), kind)
		c.ask(id, payload.Encode("LockNotificationRequest", "", append(b, `,"module":"lock"}`...)), ackTimeout, func(bool) {})
	}
}
