package rpc

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// maxUnread limits the number of bytes that were sent to a client but not yet acknowledged.
const maxUnread = 48 << 10

// ignoredUnread is how many bytes a client may leave unacknowledged while it still counts as reading its stream. It
// isn't 0 because Java SDKs never acknowledge a SetupAckRequest.
const ignoredUnread = 4 << 10

// Conn is a connection whose client has completed its setup.
type Conn struct {
	// Client identifies the client. It is immutable.
	Client delivery.Client
	// Session holds the configurations that the client listens for.
	Session *ops.Listener
	// naming holds the client's registrations and subscriptions. It is nil for connections without the label
	// module=naming or module=ai. Only the latter have `endpoints`.
	naming    ops.ServiceSession
	endpoints *ops.Endpoints
	// labels are the client's own labels, sorted.
	labels naming.Metadata

	link          *link
	srv           *Server
	connectedAt   int64        // in ns of Server.mono
	askedToMoveAt atomic.Int64 // when the client was asked to move to another server, in ns of Server.mono; 0 for never
	// sdk reports whether the client identifies as an SDK. Connection limits and redirects apply only to SDKs.
	sdk   bool
	noTag bool // the SDK parses the tag in a response as a boolean and fails on a string
	// hyperf is set for the PHP client, which fails on an unknown field of a subscription, and logs each detection request as an
	// error. It sends a health check every 10 seconds.
	hyperf bool
	// ignoresResets is set for the Python SDK, which can't decode a request to move.
	ignoresResets bool
	reminders     *reminders // nil for SDKs that need none

	stream pushStream
	limit  *rate.Limiter             // nil when requests are not limited
	user   atomic.Pointer[auth.User] // user of the latest request; nil for none

	queued    atomic.Bool // is in the queue of connections with pending pushes
	detecting atomic.Bool // a ClientDetectionRequest is pending
	timedOut  atomic.Bool // the server closes the connection because the client is silent
	// hasCancelled means that the client has ended its stream before its connection.
	hasCancelled atomic.Bool
	// wasSentAway means that the server has hung up to make the client move.
	wasSentAway atomic.Bool

	notedReads atomic.Int32 // reads that were passed to Clients.NoteRead

	// `configs` and `services` are the client's fuzzy watches.
	configs  patterns[config.Key]
	services patterns[naming.Key]
	locks    atomic.Pointer[lockClient] // nil until the first lock request

	mu               sync.Mutex // guards the fields below
	ended            bool
	questions        map[uint64]*question
	sent             int64 // total size in bytes of the requests sent to the client
	read             int64 // how much of `sent` the client has acknowledged
	unreadFrom       int64 // when maxUnread was first exceeded, in ns of Server.mono; 0 while the client reads
	expiredQuestions int   // number of expired entries in questions
	pushesPaused     bool  // pending pushes wait until the client has read more
	// nextDeadline is at or before the first deadline of the unexpired questions, and 0 if there are none. It may
	// be read without mu.
	nextDeadline atomic.Int64

	sending sync.Mutex // serializes writes to the stream
	// pushingServices is held from taking views until they are sent, and locked before `sending`. Otherwise a worker
	// could overtake another, and the client would keep the older list.
	pushingServices sync.Mutex
}

// pushStream is the stream of a client, a *transport.Stream outside of tests.
type pushStream interface {
	Send(message []byte) error
	End(status error)
	Ended() bool
}

// question is a request that was sent to the client.
type question struct {
	sentOffset int64 // value of Conn.sent after the request was written
	deadline   int64 // deadline of the answer, in ns of Server.mono
	done       func(ok bool)
	body       func(body []byte) // gets the answer before `done` is called; nil if not needed
}

func (c *Conn) configClient() canary.Client {
	return canary.Client{IP: c.Client.IP, Tag: c.Client.Tag, Labels: c.Client.Labels}
}

// SDK reports whether the client identifies as an SDK. Other clients, which are servers and tools, are
// neither limited nor redirected.
func (c *Conn) SDK() bool { return c.sdk }

// LastActiveMs returns the time of the client's last activity in Unix milliseconds.
func (c *Conn) LastActiveMs() int64 {
	ago := time.Duration(c.srv.mono() - c.link.active.Load())
	return clock.Millis(c.srv.cfg.Clock) - ago.Milliseconds()
}

// ConnectedAt returns when the client completed its setup, as a time of clock.Mono.
func (c *Conn) ConnectedAt() time.Time { return c.srv.epoch.Add(time.Duration(c.connectedAt)) }

// Open reports whether the connection is still open.
func (c *Conn) Open() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.ended
}

// ask sends a request with the given id without waiting for the answer. The `done` callback is called once: with
// true if the client answers with success, and with false if it refuses, times out or disconnects.
//
// ask returns false, without calling `done`, if the client isn't reading its messages or has disconnected.
func (c *Conn) ask(id uint64, encoded []byte, timeout time.Duration, done func(ok bool)) bool {
	return c.askWithBody(id, encoded, timeout, nil, done)
}

// askWithBody is like ask, but also passes the body of a successful answer to the `body` callback. The slice is
// valid only during that call.
func (c *Conn) askWithBody(id uint64, encoded []byte, timeout time.Duration, body func([]byte), done func(ok bool)) bool {
	before, err := c.send(id, encoded, timeout, body, done)
	if before != nil {
		before(false) // a newer question with the same id has replaced this one
	}
	if err != nil && err != errUnread {
		c.completeQuestion(id, false, nil)
	}
	return err != errUnread
}

// errUnread means that nothing was sent because the client doesn't read its messages or has disconnected.
var errUnread = errors.New("client does not read its messages")

// send writes a question. If an unanswered question with the same id exists, send replaces it and returns its
// callback. The caller must call this callback without holding a lock, because it may call ask.
func (c *Conn) send(id uint64, encoded []byte, timeout time.Duration, body func([]byte), done func(ok bool)) (before func(bool), err error) {
	c.sending.Lock()
	defer c.sending.Unlock()
	now := c.srv.mono()
	c.mu.Lock()
	if !c.fits(len(encoded), now) {
		c.pushesPaused = !c.ended
		c.mu.Unlock()
		return nil, errUnread
	}
	c.sent += int64(len(encoded))
	if c.questions == nil {
		c.questions = make(map[uint64]*question, 1)
	}
	if q := c.questions[id]; q != nil {
		if before = q.done; before == nil {
			c.expiredQuestions--
		}
	}
	deadline := now + int64(timeout)
	c.questions[id] = &question{sentOffset: c.sent, deadline: deadline, done: done, body: body}
	c.nextDeadline.Store(earlier(c.nextDeadline.Load(), deadline))
	c.mu.Unlock()
	if !c.srv.fitsClients(len(encoded), "push", c.Client.Remote) {
		return before, errTooLarge
	}
	return before, c.stream.Send(encoded)
}

// notify sends a message that needs no answer. It drops the message if the client doesn't read.
func (c *Conn) notify(encoded []byte) {
	c.sending.Lock()
	defer c.sending.Unlock()
	c.mu.Lock()
	fits := c.fits(len(encoded), c.srv.mono())
	if fits {
		c.sent += int64(len(encoded))
	}
	c.mu.Unlock()
	if fits {
		_ = c.stream.Send(encoded) // fails only when the stream has ended
	}
}

// fits reports whether a message of size bytes can be sent now without blocking on the client. c.mu must be
// held.
func (c *Conn) fits(size int, now int64) bool {
	if c.ended {
		return false
	}
	// If almost nothing is unread, allow even a message larger than maxUnread. It could never be sent
	// otherwise.
	if unread := c.sent - c.read; unread <= ignoredUnread || unread+int64(size) <= maxUnread {
		return true
	}
	if c.unreadFrom == 0 {
		c.unreadFrom = now
	}
	return false
}

// canPush reports whether the client can receive a push. If the client must read earlier messages first, it is
// requeued automatically once it has read them.
func (c *Conn) canPush() bool {
	now := c.srv.mono()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pushesPaused = !c.fits(maxPushSize*pushBatch, now) && !c.ended
	return !c.pushesPaused && !c.ended
}

// willRequeue reports whether the caller can skip queuing the client. This is the case if the client has
// disconnected, or if it will be queued automatically once it has read more.
func (c *Conn) willRequeue() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pushesPaused || c.ended
}

// completeQuestion removes a question and calls its callbacks with the result. If this shows that the client
// has read more, paused pushes continue.
func (c *Conn) completeQuestion(id uint64, ok bool, body []byte) {
	c.mu.Lock()
	q := c.questions[id]
	if q == nil {
		c.mu.Unlock()
		return
	}
	delete(c.questions, id)
	if q.done == nil {
		c.expiredQuestions--
	}
	if len(c.questions) == c.expiredQuestions {
		c.nextDeadline.Store(0)
	}
	resume := false
	if q.sentOffset > c.read {
		c.read, c.unreadFrom = q.sentOffset, 0
		resume, c.pushesPaused = c.pushesPaused, false
		c.dropExpiredQuestions()
	}
	c.mu.Unlock()
	if resume {
		c.srv.pushes.add(c)
	}
	if q.done != nil {
		if q.body != nil && ok {
			q.body(body)
		}
		q.done(ok)
	}
}

// dropExpiredQuestions deletes expired questions that were sent before the latest acknowledged message.
// Newer expired questions are kept, because a late answer to one of them shows that the client has read
// further. c.mu must be held.
func (c *Conn) dropExpiredQuestions() {
	if c.expiredQuestions == 0 {
		return
	}
	for id, q := range c.questions {
		if q.done == nil && q.sentOffset <= c.read {
			delete(c.questions, id)
			c.expiredQuestions--
		}
	}
}

// expireQuestions fails the questions whose deadline has passed. Their entries remain without the callback,
// because a late answer still shows that the client reads its stream.
func (c *Conn) expireQuestions(now int64) {
	if next := c.nextDeadline.Load(); next == 0 || now < next {
		return
	}
	var expired []func(bool)
	var next int64
	c.mu.Lock()
	for _, q := range c.questions {
		switch {
		case q.done == nil:
		case now < q.deadline:
			next = earlier(next, q.deadline)
		default:
			expired = append(expired, q.done)
			q.done = nil
			c.expiredQuestions++
		}
	}
	c.nextDeadline.Store(next)
	c.dropExpiredQuestions()
	c.mu.Unlock()
	for _, done := range expired {
		done(false)
	}
}

// earlier returns the earlier of two deadlines. a may be 0 for none.
func earlier(a, b int64) int64 {
	if a == 0 {
		return b
	}
	return min(a, b)
}

// unreadSince returns when the client's unread bytes reached maxUnread, in ns of Server.mono. It returns 0 if
// the client reads its messages.
func (c *Conn) unreadSince() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.unreadFrom
}

// end removes the client and its watches, registrations and session after the stream has ended.
func (c *Conn) end() {
	c.mu.Lock()
	if c.ended {
		c.mu.Unlock()
		return
	}
	c.ended = true
	questions := c.questions
	c.questions = nil
	c.mu.Unlock()
	if c.link.registered.CompareAndSwap(c, nil) {
		c.logEvent("gRPC client disconnected")
	}
	c.srv.removeClient(c)
	c.configs.end()
	c.services.end()
	if c.locks.Load() != nil {
		c.srv.cfg.Ops.Locks.CancelWaits(c.link.id)
	}
	switch {
	case c.naming == nil:
	case c.timedOut.Load(): // even if it was asked to move: a client that moves closes its connection
		c.naming.CloseSilent()
	case c.isMoving():
		c.naming.MarkMoving()
	case c.hasCancelled.Load():
		c.naming.Abandon()
	default:
		c.naming.Disconnect()
	}
	if c.Session != nil {
		c.Session.Close()
	}
	// Last, because a takeover then registers another client with the same ID.
	for _, q := range questions {
		if q.done != nil {
			q.done(false)
		}
	}
}

// close closes the connection from the server's side after sending queued messages.
func (c *Conn) close() { c.link.conn.HangUp() }

// Notify implements delivery.Notifier.
func (c *Conn) Notify() { c.srv.pushes.add(c) }
