package httpconn

import (
	"errors"
	"net"
	"os"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/capacity"
)

const (
	// stall is how long a write may make no progress before the connection is closed.
	stall = 30 * time.Second
	// armedAhead is how far ahead write deadlines are set. They are renewed only when the remaining time is less
	// than `stall`, so that most writes don't touch a timer.
	armedAhead  = 60 * time.Second
	minReadRate = 16 << 10 // minimum rate of a reader in bytes per second
)

// writeBuffer is the size in bytes of fasthttp's write buffer. A larger response arrives in two writes: first
// as much as fits into the buffer, then the remainder.
const writeBuffer = 4 << 10

// piece is a copy of a full write buffer that has not been sent completely.
type piece struct {
	bytes  [writeBuffer]byte
	unsent []byte // the unsent part of `bytes`
	both   [2][]byte
	vector net.Buffers // slice of `both`, to write its two buffers in one syscall
}

var pieces = sync.Pool{New: func() any { return new(piece) }}

// handle calls the server's handler, and records whether the complete response is in memory.
func (s *Server) handle(ctx *fasthttp.RequestCtx) {
	s.cfg.Handler(ctx)
	if c, ok := Of(ctx); ok {
		c.buffered = !ctx.Response.IsBodyStream() && !ctx.Hijacked()
		c.hijacked = ctx.Hijacked() && c.next == nil
		c.responded = !ctx.Hijacked()
		c.used.Store(true)
		if c.buffered || ctx.Hijacked() { // a stream is built while it is sent
			c.endAllotment()
		}
		if c.buffered {
			dropAfterSending(&ctx.Response)
		}
		if c.responded && c.mustMakeRoom() {
			ctx.SetConnectionClose()
		}
	}
}

// dropAfterSending keeps fasthttp from reusing the buffer of a large response, which each connection would retain.
func dropAfterSending(r *fasthttp.Response) {
	if body := r.Body(); len(body) >= capacity.LargeContent {
		r.SwapBody(nil)
		r.SetBodyRaw(body)
	}
}

// Write writes all of p. It closes the connection if the client accepts nothing for 30 s, or less than 16
// KiB/s. If the connection is about to be handed over (see Close), Write discards p.
//
// The first part of a large response is held back until the rest follows, or until the server reads again.
// Both parts are then sent with one system call, and the client wakes up only once.
func (c *Conn) Write(p []byte) (int, error) {
	if c.onClose != closeSocket {
		return len(p), nil
	}
	guard := c.srv.cfg.Capacity
	if c.allotted != nil {
		guard.SetWaiting(c.allotted, true)
		defer guard.SetWaiting(c.allotted, false)
	} else if len(p) > capacity.FreeUnread {
		c.unread = guard.Track(p, c)
		defer c.untrack()
	}
	if c.secured != nil {
		return c.secured.Conn.Write(p)
	}
	if c.ownWriteDeadline {
		return c.tcp.Write(p)
	}
	if c.buffered && c.held == nil && len(p) == writeBuffer {
		c.hold(p)
		return len(p), nil
	}
	return c.write(p)
}

func (c *Conn) untrack() {
	c.srv.cfg.Capacity.Untrack(c.unread)
	c.unread = nil
}

// write writes the held data and all of p.
func (c *Conn) write(p []byte) (done int, err error) {
	size := len(p)
	if c.held != nil {
		size += len(c.held.unsent)
	}
	now := c.srv.now()
	c.writeBegan.Store(now)
	defer c.writeBegan.Store(0)
	last := now + int64(stall) + int64(size)*int64(time.Second)/minReadRate
	for {
		if c.writeArmed-now < int64(stall) {
			if err = c.armWrite(now + int64(armedAhead)); err != nil {
				break
			}
		}
		var n int
		n, err = c.send(p[done:min(done+capacity.ProgressStep, len(p))])
		done += n
		c.srv.cfg.Capacity.Sent(c.unread, n)
		slow := n > 0 && errors.Is(err, os.ErrDeadlineExceeded)
		if done == len(p) || err != nil && !slow {
			break
		}
		if now = c.srv.now(); now > last {
			err = os.ErrDeadlineExceeded
			break
		}
	}
	if err != nil {
		c.held = nil
	}
	return done, err
}

// armWrite sets the write deadline, unless LimitWriteTime has set one.
func (c *Conn) armWrite(deadline int64) error {
	c.writeArmed = deadline
	err := c.tcp.SetWriteDeadline(c.srv.at(deadline))
	if limit := c.writeLimit.Load(); limit != 0 { // checked afterwards, because it may be set at any moment
		err = c.tcp.SetWriteDeadline(c.srv.at(limit))
	}
	return err
}

// send writes the held data and p until the write deadline. It returns the number of bytes written from p.
func (c *Conn) send(p []byte) (int, error) {
	h := c.held
	if h == nil {
		return c.tcp.Write(p)
	}
	h.both = [2][]byte{h.unsent, p}
	h.vector = h.both[:]
	n, err := h.vector.WriteTo(c.tcp)
	ofHeld := min(int(n), len(h.unsent))
	h.unsent = h.unsent[ofHeld:]
	h.both, h.vector = [2][]byte{}, nil
	if len(h.unsent) == 0 {
		c.held = nil
		pieces.Put(h)
	}
	return int(n) - ofHeld, err
}

// hold keeps a copy of p, which has writeBuffer bytes, until the next write.
func (c *Conn) hold(p []byte) {
	h := pieces.Get().(*piece)
	copy(h.bytes[:], p)
	h.unsent = h.bytes[:]
	c.held = h
}

// sendHeld writes the held data, if there is any.
func (c *Conn) sendHeld() error {
	if c.held == nil {
		return nil
	}
	_, err := c.write(nil)
	return err
}
