package httpconn

import (
	"io"
	"net"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/rawio"
)

// Owner controls a connection between Detach and Resume or Abort.
type Owner interface {
	// Detached is called once, when the connection has left its server. From then on TryWrite, WriteWithin,
	// Resume and Abort may be called, by one goroutine at a time. Detached must not block.
	Detached()
	// Disconnected is called when the client has closed its side of the connection, possibly while another
	// goroutine uses the connection. If the client disconnects early, Detached is never called.
	// Disconnected must not block.
	Disconnected()
}

// Detach hands the connection of ctx over to o when the handler returns. No response is sent, and the server
// frees the goroutine and buffers. Bytes that the client sent after the request are kept for later. Detach
// returns false if ctx doesn't use a connection of this package.
func Detach(ctx *fasthttp.RequestCtx, o Owner) bool {
	c, ok := Of(ctx)
	if !ok {
		return false
	}
	c.next = o
	c.srv.taking.Add(1)
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(takeOver)
	return true
}

// takeOver is the hijack handler of Detach. fasthttp calls it after flushing earlier responses. fasthttp
// then calls Conn.Close, which hands the connection over to its Owner instead of closing it.
func takeOver(nc net.Conn) {
	c := nc.(interface{ UnsafeConn() net.Conn }).UnsafeConn().(*Conn)
	c.onClose = closeToOwner
	// The server's reader may have buffered bytes after the request. After these bytes, Read returns EOF
	// because c.onClose is set.
	var rest [512]byte
	var early []byte
	for {
		n, err := nc.Read(rest[:])
		early = append(early, rest[:n]...)
		if err != nil {
			break
		}
	}
	// c.prefix contains bytes that the reader has not seen yet, so they come last.
	if len(early) > 0 {
		c.prefix = append(early, c.prefix...)
	}
}

// park hands the connection over to its owner.
func (s *Server) park(c *Conn) {
	defer s.taking.Done()
	c.flushDecrypted()
	if c.writeArmed != 0 {
		c.writeArmed, c.ownWriteDeadline = 0, false
		_ = c.tcp.SetWriteDeadline(time.Time{})
	}
	o := c.next
	c.next = nil
	if !c.phase.CompareAndSwap(serving, parked) {
		o.Detached() // closed in the meantime; the owner notices when it writes
		return
	}
	turn := s.waiter.turn(c)
	o.Detached() // o may resume c during this call, so c may already have another owner afterwards
	s.waiter.watch(c, o, turn)
}

// lost notifies the pending owner of c (c.next) that it won't get the connection, because writing an earlier
// response failed.
func (s *Server) lost(c *Conn) {
	defer s.taking.Done()
	o := c.next
	c.next = nil
	o.Disconnected()
}

// Resume returns the connection to the server, which serves the next request as soon as it arrives. The owner
// must not use the connection afterwards.
func (c *Conn) Resume() {
	if c.srv.draining.Load() {
		c.closeNow()
		return
	}
	c.srv.waiter.stamp(c)
	if c.ready() {
		if c.phase.CompareAndSwap(parked, serving) || c.phase.CompareAndSwap(parkedReady, serving) {
			c.srv.dispatch(c)
		}
		return
	}
	if c.phase.CompareAndSwap(parked, waiting) {
		// A shutdown that started in the meantime may have missed c, so check again.
		if c.srv.draining.Load() {
			c.closeNow()
		}
		return
	}
	if c.phase.CompareAndSwap(parkedReady, serving) {
		c.srv.dispatch(c)
	}
}

// Abort closes the connection.
func (c *Conn) Abort() { c.closeNow() }

// Writer writes to parked connections without blocking. It is not safe for concurrent use.
type Writer struct {
	b      []byte
	sealed []byte // buffer for encrypted data
	n      int
	err    error
	write  func(fd uintptr) bool
}

// NewWriter returns a Writer.
func NewWriter() *Writer {
	w := &Writer{}
	w.write = func(fd uintptr) bool {
		w.n, w.err = rawio.Write(fd, w.b)
		return true
	}
	return w
}

// TryWrite writes as much of b as c's socket accepts without blocking. It returns the data left for
// WriteWithin, which is valid until the next call. A full socket is not an error.
func (w *Writer) TryWrite(c *Conn, b []byte) (rest []byte, err error) {
	raw, err := c.tcp.SyscallConn()
	if err != nil {
		return nil, err
	}
	if c.secured != nil {
		if b, err = c.secured.seal(b, w.sealed); err != nil {
			return nil, err
		}
		if w.sealed = b; cap(b) > maxSealedBuffer {
			w.sealed = nil
		}
	}
	w.b, w.n, w.err = b, 0, nil
	err = raw.Write(w.write)
	w.b = nil
	switch {
	case err != nil:
		return nil, err
	case w.err == syscall.EAGAIN:
		return b, nil
	case w.err != nil:
		return nil, w.err
	}
	return b[w.n:], nil
}

// maxSealedBuffer is the maximum size of the encryption buffer that a Writer keeps.
const maxSealedBuffer = 64 << 10

// WriteWithin writes the remainder returned by TryWrite to a parked connection. It blocks for up to d.
func (c *Conn) WriteWithin(b []byte, d time.Duration) error {
	if err := c.tcp.SetWriteDeadline(c.srv.at(c.srv.now() + int64(d))); err != nil {
		return err
	}
	n, err := c.tcp.Write(b)
	if err == nil && n < len(b) {
		err = io.ErrShortWrite
	}
	if err == nil {
		err = c.tcp.SetWriteDeadline(time.Time{})
	}
	return err
}
