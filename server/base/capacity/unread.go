package capacity

import (
	"container/list"
	"net"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// maxUnread limits the bytes of all responses that are being built or wait for their clients, as does a quarter of
	// the memory limit.
	maxUnread = 256 << 20
	// FreeUnread is how many bytes may wait on a connection without being tracked.
	FreeUnread = 16 << 10
	// ProgressStep is how many bytes a client must take to count as reading.
	ProgressStep = 256 << 10
)

// Reader is a connection with unread responses.
type Reader interface {
	// Evict makes the connection end soon. It is called while other connections are locked, so it must take no such lock.
	Evict()
	RemoteAddr() net.Addr
}

// Response is a response that is being built or waits for its client.
type Response struct {
	reader   Reader
	data     *byte // identifies the bytes of a finished response; nil for the memory of Allot
	allotted int64
	sent     int // bytes since the last progress; only the response's owner uses it

	counts bool
	place  *list.Element // nil unless it waits for its client
	since  time.Time     // the client's last progress
}

// unread has the responses that count. Bytes that several of them share count once.
type unread struct {
	log rate.Sometimes

	mu       sync.Mutex
	queue    list.List // of *Response that wait for their clients, ordered by `since`
	holders  map[*byte]holders
	bytes    int64 // of finished responses
	allotted int64
	waiters  []*waiter // the newest last
}

// holders counts the responses that share some bytes.
type holders struct{ count, bytes int64 }

func (g *Guard) unreadLimit() int64 {
	if memory := g.maxMemory.Load(); memory > 0 {
		return min(maxUnread, memory/4)
	}
	return maxUnread
}

// Track counts data as unread until Untrack. Above the limit, it evicts the connections that have made no progress for
// the longest time, so clients that read are not refused because of those that don't.
func (g *Guard) Track(data []byte, reader Reader) *Response {
	if len(data) == 0 {
		return nil
	}
	limit := g.unreadLimit()
	// The last byte identifies shared data, whose start may have been sent already.
	r := &Response{reader: reader, data: &data[len(data)-1], counts: true}
	// One huge response, such as an export, must not displace all others and itself.
	size := min(int64(cap(data)), limit/4)
	g.evict(g.unread.add(r, size, limit))
	return r
}

func (g *Guard) evict(readers []Reader) {
	for _, slow := range readers {
		slow.Evict()
		g.unread.log.Do(func() {
			g.log.Warn("too many unread responses, closing the slowest connections", "client", slow.RemoteAddr(), "limit_mib", g.unreadLimit()>>20)
		})
	}
}

// Sent reports that the client has taken n more bytes of r, which may be nil.
func (g *Guard) Sent(r *Response, n int) {
	if r == nil {
		return
	}
	r.sent += n
	if r.sent >= ProgressStep {
		r.sent = 0
		g.SetWaiting(r, true)
	}
}

// SetWaiting says whether r waits for its client from now on. Only then can it be evicted.
func (g *Guard) SetWaiting(r *Response, waiting bool) {
	g.unread.mu.Lock()
	defer g.unread.mu.Unlock()
	g.unread.dequeueLocked(r)
	if waiting && r.counts {
		g.unread.enqueueLocked(r)
	}
}

// Untrack ends Track or Allot for a response that was sent or dropped. r may be nil.
func (g *Guard) Untrack(r *Response) {
	if r == nil {
		return
	}
	g.unread.mu.Lock()
	defer g.unread.mu.Unlock()
	g.unread.removeLocked(r)
	g.unread.grantLocked(g.unreadLimit())
}

// Unread returns the bytes that are tracked or allotted.
func (g *Guard) Unread() int64 {
	g.unread.mu.Lock()
	defer g.unread.mu.Unlock()
	return g.unread.bytes + g.unread.allotted
}

// add adds a response, and returns the readers of those that it displaces.
func (u *unread) add(r *Response, size, limit int64) (displaced []Reader) {
	u.mu.Lock()
	defer u.mu.Unlock()
	h := u.holders[r.data]
	if h.count == 0 {
		h.bytes = size
		u.bytes += size
	}
	h.count++
	u.holders[r.data] = h
	u.enqueueLocked(r)
	for u.bytes > limit {
		oldest := u.queue.Front().Value.(*Response)
		u.removeLocked(oldest)
		displaced = append(displaced, oldest.reader)
	}
	return displaced
}

func (u *unread) enqueueLocked(r *Response) {
	r.since = clock.Mono()
	r.place = u.queue.PushBack(r)
}

func (u *unread) dequeueLocked(r *Response) {
	if r.place != nil {
		u.queue.Remove(r.place)
		r.place = nil
	}
}

func (u *unread) removeLocked(r *Response) {
	if !r.counts {
		return
	}
	r.counts = false
	u.dequeueLocked(r)
	if r.data == nil {
		u.allotted -= r.allotted
		return
	}
	h := u.holders[r.data]
	h.count--
	if h.count > 0 {
		u.holders[r.data] = h
		return
	}
	delete(u.holders, r.data)
	u.bytes -= h.bytes
}
