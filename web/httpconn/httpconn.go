package httpconn

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/rawio"
)

// Phases of a connection, which determine who controls it.
const (
	serving     uint32 = iota // controlled by a goroutine of one of the servers
	waiting                   // controlled by the waiter until bytes arrive
	parked                    // controlled by an Owner, after Detach
	parkedReady               // like parked, but the next request has begun to arrive
	closed
)

// closeAction determines what Conn.Close does when the fasthttp server calls it.
type closeAction uint8

const (
	closeSocket  closeAction = iota // close it
	closeWait                       // pass it to the waiter, which waits for the next request without a goroutine
	closeToLarge                    // hand it over to the server with large buffers
	closeToHTTP2                    // hand it over to the HTTP/2 handler
	closeToOwner                    // hand it over to an Owner
)

// h2 is the start of the HTTP/2 preface. HTTP/1 has no method named PRI.
const h2 = "PRI * HTTP/2.0\r\n"

const decided = uint8(len(h2) + 1)

// Conn is a client connection. fasthttp uses it as a net.Conn. Instead of closing the socket, Close may hand the
// connection over to the waiter, the large-buffer server, the HTTP/2 handler or an Owner.
//
// The `phase` field determines who controls the connection. Unless noted otherwise, only the current controller may
// use the fields after `phase`.
type Conn struct {
	tcp rawio.Conn
	srv *Server
	fd  int32
	gen int32

	writeLimit atomic.Int64 // set by LimitWriteTime, in ns since the server's epoch; 0 for none
	writeBegan atomic.Int64 // of the write in progress, in the same form

	seat capacity.Seat
	used atomic.Bool // has handled a request

	phase atomic.Uint32
	since uint32 // start of the waiting time, in s since the server's epoch; guarded by the waiter
	owner Owner  // notified when the client disconnects; guarded by the waiter
	turn  uint32 // incremented by each Resume; guarded by the waiter

	onClose          closeAction
	preface          uint8 // h2 bytes seen, or `decided` once the protocol is known
	idle             bool  // no byte of the next request has been read
	responded        bool  // has handled a request since it got its goroutine
	big              bool  // served by the server with large buffers
	linger           bool  // close only after the client has read the last response
	ownWriteDeadline bool  // the user of a hijacked connection set a write deadline
	buffered         bool  // the current response is entirely in memory
	hijacked         bool  // hijacked by another handler, so the client may send nothing for a long time

	// readBy is the deadline that applies to Read. readArmed and writeArmed are the deadlines last set on the socket. All
	// are in ns since the server's epoch, 0 for none.
	readBy, readArmed, writeArmed int64
	checkStall                    bool  // Read also applies the stall timeout and the minimum rate; see armStall
	begun, got                    int64 // when reading the body began, and the bytes received since then

	opened  bool     // TLS is set up, or the client doesn't use it
	secured *secured // nil without TLS

	prefix []byte // bytes already read from the socket; Read returns them first
	base   []byte // the buffer that the server's bufio.Reader reads into
	full   []byte // copy of `base` if it filled up before the head was complete
	held   *piece // start of a response, kept until its second part is written
	next   Owner  // new owner after Detach
	peer   string

	allotted *capacity.Response // memory for building the current response; see Allot
	unread   *capacity.Response // the write in progress, if it is large

	closeHook func() // set by OnClose
}

// Of returns the connection of ctx. It returns false if ctx doesn't use a connection of this package.
func Of(ctx *fasthttp.RequestCtx) (*Conn, bool) {
	c, ok := ctx.Conn().(*Conn)
	return c, ok
}

// PeerIP returns the client's IP address. It is computed once per connection.
func (c *Conn) PeerIP() string {
	if c.peer == "" {
		if a, ok := c.tcp.RemoteAddr().(*net.TCPAddr); ok {
			c.peer = a.AddrPort().Addr().Unmap().String()
		}
	}
	return c.peer
}

// Linger keeps the connection half open for a moment after its last response, so that a client that is still
// sending can read why it was refused. It may only be called by handlers.
func (c *Conn) Linger() { c.linger = true }

// OnClose calls f once when the current server is done with the connection, whether the socket is closed or
// handed over. A later call replaces f.
func (c *Conn) OnClose(f func()) { c.closeHook = f }

// Read implements net.Conn for the servers. If the connection is about to leave its server, it returns io.EOF
// without reading.
func (c *Conn) Read(p []byte) (int, error) {
	if c.onClose != closeSocket {
		return 0, io.EOF
	}
	if err := c.sendHeld(); err != nil {
		return 0, err
	}
	if len(c.prefix) > 0 {
		n := copy(p, c.prefix)
		if c.prefix = c.prefix[n:]; len(c.prefix) == 0 {
			c.prefix = nil
		}
		return c.inspect(p, n)
	}
	if c.idle {
		if c.srv.draining.Load() {
			return 0, io.EOF
		}
		if c.big || c.responded && !c.srv.keepsBuffers() {
			c.onClose = closeWait
			return 0, io.EOF
		}
	}
	for {
		if c.checkStall {
			if err := c.armStall(); err != nil {
				return 0, err
			}
		}
		n, err := c.receive(p)
		c.got += int64(n)
		if n == len(p) || c.preface != decided {
			if n > 0 {
				return c.inspect(p, n)
			}
		}
		if n > 0 {
			if len(p) == c.srv.headBuffer && (c.base == nil || &c.base[0] != &p[0]) {
				c.base = p
			}
			return n, nil
		}
		if err == io.EOF && !c.idle {
			return 0, io.ErrUnexpectedEOF // fasthttp doesn't call the ErrorHandler for io.EOF
		}
		if err == nil || !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
		if now := c.srv.now(); c.checkStall && now >= c.readArmed {
			return 0, err
		} else if c.readBy != 0 && now >= c.readBy {
			if c.idle {
				c.onClose = closeWait
				return 0, io.EOF
			}
			return 0, err
		}
		// Either the timer fired before the current deadline, or Shutdown interrupted the read.
		if err := c.armRead(); err != nil {
			return 0, err
		}
		if c.idle && c.srv.draining.Load() {
			return 0, io.EOF
		}
	}
}

// inspect checks the n bytes just read into p. It detects the HTTP/2 preface at the start of a connection, and
// full buffers.
func (c *Conn) inspect(p []byte, n int) (int, error) {
	if c.preface != decided {
		want := h2[c.preface:]
		m := min(n, len(want))
		switch {
		case string(p[:m]) != want[:m]:
			c.preface = decided
		case m == len(want):
			c.prefix = append([]byte(h2), p[m:n]...)
			c.onClose = closeToHTTP2
			return 0, io.EOF
		default:
			c.preface += uint8(m)
		}
	}
	size := c.srv.headBuffer
	if len(p) == size {
		c.base = p
	}
	if n < len(p) || c.big || len(p) > size {
		return n, nil
	}
	// p was the remaining free space in the buffer of fasthttp's bufio.Reader, so the buffer is now full. The
	// buffer contains the request from its start, because the reader moves unread bytes to the front. Keep a copy
	// for HandOver if the head is still incomplete.
	c.full = nil
	if free := len(p); len(c.base) == size && &c.base[size-free] == &p[0] && !bytes.Contains(c.base, []byte("\r\n\r\n")) {
		c.full = bytes.Clone(c.base)
	}
	return n, nil
}

// HandOver passes the connection to the server with large buffers if the request head was too large for the
// current one. It may only be called by the ErrorHandler. It returns false if the head exceeds the maximum
// size.
func (c *Conn) HandOver(ctx *fasthttp.RequestCtx) bool {
	// A larger buffer doesn't help if the trailer after a chunked body is too large. A content length of -1
	// identifies that case, because fasthttp resets the length if the head is too large.
	if c.big || len(c.full) == 0 || ctx.Request.Header.ContentLength() == -1 {
		return false
	}
	c.onClose = closeToLarge
	return true
}

// Close closes the connection or hands it over, as c.onClose determines.
func (c *Conn) Close() error {
	action := c.onClose
	_ = c.sendHeld()
	c.endAllotment()
	if c.closeHook != nil {
		c.closeHook()
		c.closeHook = nil
	}
	if c.next != nil && action != closeToOwner {
		c.srv.lost(c)
	}
	c.onClose, c.base, c.idle = closeSocket, nil, true
	c.responded = false
	full := c.full
	c.full = nil
	if action != closeToLarge {
		c.big = false
	}
	switch {
	case action == closeToOwner:
		c.srv.park(c)
	case action == closeToHTTP2:
		c.srv.serveHTTP2(c)
	case c.srv.draining.Load() && action != closeToLarge:
		c.closeNow()
	case action == closeWait:
		c.srv.wait(c)
	case action == closeToLarge:
		c.prefix, c.big = full, true
		c.srv.dispatch(c)
	case c.linger:
		c.srv.lingerClose(c)
	default:
		c.sendCloseNotify()
		c.closeNow()
	}
	return nil
}

// closeNow closes the socket in any phase of the connection.
func (c *Conn) closeNow() {
	if c.phase.Swap(closed) == closed {
		return
	}
	c.srv.forget(c)
	_ = c.tcp.Close()
}

// LocalAddr returns the local address.
func (c *Conn) LocalAddr() net.Addr { return c.tcp.LocalAddr() }

// RemoteAddr returns the client's address.
func (c *Conn) RemoteAddr() net.Addr { return c.tcp.RemoteAddr() }

// SetDeadline sets both deadlines.
func (c *Conn) SetDeadline(t time.Time) error {
	if err := c.SetReadDeadline(t); err != nil {
		return err
	}
	return c.SetWriteDeadline(t)
}

// SetReadDeadline sets the deadline of Read. The socket's timer is changed only if it would fire too late. If it
// fires too early, Read rearms it.
func (c *Conn) SetReadDeadline(t time.Time) error {
	c.readBy = 0
	if !t.IsZero() {
		c.readBy = int64(t.Sub(c.srv.epoch))
	}
	if now := c.srv.now(); !c.hijacked && c.readBy-now > int64(c.srv.cfg.Stall) {
		c.checkStall, c.begun, c.got = true, now, 0
	} else {
		c.checkStall = false
	}
	if c.readArmed != 0 && (c.readBy == 0 || c.readArmed <= c.readBy) || c.readArmed == c.readBy {
		return nil
	}
	return c.armRead()
}

// armStall sets the timer to the earliest of three times: the deadline, the stall timeout, and the time at
// which the body has fallen too far behind the minimum rate.
func (c *Conn) armStall() error {
	slowDeadline := c.begun + int64(c.srv.cfg.Grace) + c.got*int64(time.Second)/int64(c.srv.cfg.Pace)
	c.readArmed = min(c.readBy, c.srv.now()+int64(c.srv.cfg.Stall), slowDeadline)
	return c.tcp.SetReadDeadline(c.srv.at(c.readArmed))
}

func (c *Conn) armRead() error {
	c.readArmed = c.readBy
	if c.readBy == 0 {
		return c.tcp.SetReadDeadline(time.Time{})
	}
	return c.tcp.SetReadDeadline(c.srv.at(c.readBy))
}

// SetWriteDeadline sets the deadline of Write. The zero time restores the default rules; see Write.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	if t.IsZero() && !c.ownWriteDeadline {
		return nil
	}
	c.ownWriteDeadline, c.writeArmed = !t.IsZero(), 0
	return c.tcp.SetWriteDeadline(t)
}

// LimitWriteTime makes the write in progress and all later ones fail after d. The server uses it during a shutdown to
// end responses that would otherwise never end. Unlike the other methods, it may be called by any goroutine.
func (c *Conn) LimitWriteTime(d time.Duration) {
	limit := c.srv.now() + int64(d)
	c.writeLimit.Store(limit)
	_ = c.tcp.SetWriteDeadline(c.srv.at(limit))
}

// CloseRead ends a read in progress and all later ones. Like LimitWriteTime, it may be called by any goroutine.
func (c *Conn) CloseRead() error { return c.tcp.CloseRead() }

// now returns the time since the server's epoch in ns.
func (s *Server) now() int64 { return int64(clock.Mono().Sub(s.epoch)) }

// at converts t, in ns since the server's epoch, to a time.
func (s *Server) at(t int64) time.Time { return s.epoch.Add(time.Duration(t)) }
