package capacity

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// LargeContent is the size in bytes from which a content needs Guard.Allot before a response is built from it.
	LargeContent = 256 << 10
	// buildFactor is the memory for building a response, as a multiple of its content.
	buildFactor = 4
	// patience is how long a client may make no progress while other requests wait for its memory.
	patience = time.Second
	// maxAllotWait limits how long a request waits for memory.
	maxAllotWait = time.Minute
)

var errNoRoom = fault.New(fault.Unavailable, "too many large responses at once, try again")

// waiter is a request that waits for memory.
type waiter struct {
	response *Response
	granted  chan struct{}
}

// Allot blocks until there is memory to build a response from `content` bytes, and counts it until Untrack. It evicts
// only clients that have stopped reading. It returns an Unavailable fault after a minute, or when `cancel` is closed.
//
// The newest request goes first, so that a client that reads doesn't queue behind a flood of those that don't.
func (g *Guard) Allot(cancel <-chan struct{}, content int, reader Reader) (*Response, error) {
	limit := g.unreadLimit()
	// Even the largest response must find room next to some small ones.
	r := &Response{reader: reader, allotted: min(buildFactor*int64(content), limit/4*3)}
	w := &waiter{response: r, granted: make(chan struct{})}
	g.unread.mu.Lock()
	g.unread.waiters = append(g.unread.waiters, w)
	g.unread.mu.Unlock()

	tick := time.NewTicker(patience / 10)
	defer tick.Stop()
	for start := clock.Mono(); clock.Mono().Sub(start) < maxAllotWait; {
		g.evict(g.unread.makeRoom(r, g.unreadLimit()))
		select {
		case <-w.granted:
			return r, nil
		case <-cancel:
			return nil, g.giveUp(w)
		case <-tick.C:
		}
	}
	return nil, g.giveUp(w)
}

// giveUp ends a wait, which may have been granted meanwhile, and returns the error for its client.
func (g *Guard) giveUp(w *waiter) error {
	g.unread.mu.Lock()
	g.unread.waiters = slices.DeleteFunc(g.unread.waiters, func(other *waiter) bool { return other == w })
	g.unread.mu.Unlock()
	g.Untrack(w.response)
	return errNoRoom
}

func (u *unread) fitsLocked(r *Response, limit int64) bool {
	return u.bytes+u.allotted+r.allotted <= limit
}

// makeRoom drops stalled responses until r fits, and returns their readers.
func (u *unread) makeRoom(r *Response, limit int64) (stalled []Reader) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for !r.counts && !u.fitsLocked(r, limit) && u.queue.Len() > 0 {
		oldest := u.queue.Front().Value.(*Response)
		if clock.Mono().Sub(oldest.since) < patience {
			break
		}
		u.removeLocked(oldest)
		stalled = append(stalled, oldest.reader)
	}
	u.grantLocked(limit)
	return stalled
}

// grantLocked wakes the newest waiters while they fit. None passes a newer one, which would starve if it is larger.
func (u *unread) grantLocked(limit int64) {
	for i, w := range slices.Backward(u.waiters) {
		if !u.fitsLocked(w.response, limit) {
			return
		}
		u.waiters = slices.Delete(u.waiters, i, i+1)
		u.allotted += w.response.allotted
		w.response.counts = true
		close(w.granted)
	}
}
