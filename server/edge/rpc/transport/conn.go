package transport

import (
	"crypto/tls"
	"fmt"
	"net"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/rawio"
)

// Defaults of HTTP/2.
const (
	defaultWindow    = 65535
	defaultTableSize = 4096
	maxWindow        = 1<<31 - 1
	maxFrameSize     = 16 << 10
	frameHeaderSize  = 9
)

// phase is the state of a connection. It only increases.
type phase uint8

const (
	awaitingPreface phase = iota
	awaitingSettings
	open
	hangingUp // GOAWAY is queued, and input is discarded
	closed    // nothing more can be written
)

// Conn is a client's HTTP/2 connection. Its methods are safe for concurrent use and never wait for the client.
type Conn struct {
	srv     *Server
	socket  net.Conn
	raw     syscall.RawConn // nil if the socket can only be used with blocking calls, as with TLS
	records *recordQueue    // nil unless the socket is from the function TLS
	handler Handler

	queued       atomic.Int64 // bytes of messages that are not encoded yet; changed under mu
	stalledSince atomic.Int64 // see StalledFor; in ns since epoch, 0 for never

	// Only the connection's goroutine uses these fields.
	fd        uintptr // the socket during readSocket
	drained   bool    // the socket had no more data
	eof       bool
	sendsMuch bool   // has filled a short read buffer
	input     []byte // data for processInput
	partial   []byte // incomplete frame
	decoder   *hpack.Decoder
	continued *headerBlock // nil unless a CONTINUATION frame must follow

	// mu guards the fields below and those of all streams. The connection's goroutine holds it while it
	// processes frames, but not while it calls the handler.
	mu        sync.Mutex
	phase     phase
	violation error

	streams    []*Stream // open streams
	spare      *Stream   // a finished unary stream, for reuse
	lastStream uint32    // highest ID that the client has used
	lastReset  uint32    // highest ID of a stream that the server has reset
	blocking   int32     // running Handler.CallBlocking
	unreturned int32     // received bytes that were not yet returned to the client's window
	incomplete int       // bytes of incomplete messages

	out           *buffer // encoded frames; nil if there are none
	flushing      bool    // a goroutine is writing, and will also write out
	shrinkTable   bool    // the next header block must announce a smaller HPACK table
	tableLimited  bool    // smallTableSize was announced
	turn          int32   // index of the stream that sent last
	window        int64   // bytes that the client accepts on the connection
	initialWindow int64   // bytes that the client accepts on a new stream

	guard floodGuard
}

var epoch = clock.Mono()

// now returns the monotonic time since epoch. It is never 0.
func now() time.Duration { return clock.Mono().Sub(epoch) + 1 }

// NewConn returns the connection for a socket whose TLS handshake, if any, is done. It is served after Start.
func (s *Server) NewConn(socket net.Conn, h Handler) *Conn {
	c := &Conn{
		srv: s, socket: socket, handler: h, decoder: hpack.NewDecoder(defaultTableSize, nil),
		window: defaultWindow, initialWindow: defaultWindow,
	}
	if sc, ok := socket.(syscall.Conn); ok {
		c.raw, _ = sc.SyscallConn() // nil after an error
	}
	if t, ok := socket.(*tls.Conn); ok {
		if c.records, ok = t.NetConn().(*recordQueue); ok {
			c.records.started = true
		}
	}
	return c
}

// Start serves the connection on a new goroutine until it ends. It is called once, before all other methods.
// alreadyRead is the data that the caller has read from the socket.
func (c *Conn) Start(alreadyRead []byte) {
	_ = c.socket.SetDeadline(clock.Mono().Add(prefaceTimeout))
	c.input = alreadyRead
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writePreface()
	c.flush()
	c.srv.goroutines.Add(1)
	go c.serve()
}

// serve is the connection's goroutine. It must call as little as possible on its own stack.
func (c *Conn) serve() {
	defer c.srv.goroutines.Done()
	defer c.close()
	if len(c.input) > 0 {
		c.srv.stacks.run((*Conn).processInput, c)
	}
	if c.raw == nil {
		c.readBlocking()
		return
	}
	step := func(fd uintptr) bool {
		c.fd = fd
		c.srv.stacks.run((*Conn).readSocket, c)
		return !c.drained
	}
	for !c.eof && c.raw.Read(step) == nil {
	}
}

// A connection borrows short read buffers until it has filled one. When a fleet returns, thousands of connections can
// wait for the same lock, each with its buffer.
const shortReadSize, readSize = 4 << 10, 32 << 10

var (
	shortReadBuffers = sync.Pool{New: func() any { return new([shortReadSize]byte) }}
	readBuffers      = sync.Pool{New: func() any { return new([readSize]byte) }}
)

func (c *Conn) borrowBuffer() []byte {
	if c.sendsMuch {
		return readBuffers.Get().(*[readSize]byte)[:]
	}
	return shortReadBuffers.Get().(*[shortReadSize]byte)[:]
}

func returnBuffer(buf []byte) {
	if len(buf) == readSize {
		readBuffers.Put((*[readSize]byte)(buf))
	} else {
		shortReadBuffers.Put((*[shortReadSize]byte)(buf))
	}
}

// readSocket processes the data that is available now. It returns after a few reads even if there is more, so
// that its caller checks the deadline.
func (c *Conn) readSocket() {
	buf := c.borrowBuffer()
	defer returnBuffer(buf)
	c.drained = false
	// A short read doesn't prove that the socket is drained: the end of the stream causes no second event if
	// it arrives with the data.
	for range 4 {
		n, err := rawio.Read(c.fd, buf)
		if n <= 0 {
			c.drained = err == syscall.EAGAIN
			c.eof = !c.drained
			return
		}
		c.input = buf[:n]
		c.processInput()
	}
}

// readBlocking reads until the connection ends. It waits with a small buffer, and borrows a large one only
// after a read has filled its buffer.
func (c *Conn) readBlocking() {
	small := make([]byte, 512)
	for full := false; !c.eof; {
		buf := small
		if full {
			buf = c.borrowBuffer()
		}
		n, err := c.socket.Read(buf)
		c.input, c.eof = buf[:n], err != nil
		c.srv.stacks.run((*Conn).processInput, c)
		if full {
			returnBuffer(buf)
		}
		full = n == len(buf)
	}
}

// processInput processes c.input and sends all responses with one write.
func (c *Conn) processInput() {
	data := c.input
	c.input = nil
	c.sendsMuch = c.sendsMuch || len(data) >= shortReadSize
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.flush()
	defer func() {
		if p := recover(); p != nil { // ends only this connection
			c.fail(&connError{http2.ErrCodeInternal, "internal error"})
			c.violation = fmt.Errorf("%w: %v\n%s", ErrPanic, p, debug.Stack())
		}
	}()
	if err := c.readFrames(data); err != nil {
		c.fail(err)
	}
}

// HangUp sends the queued messages that the client has room for, then GOAWAY, and closes the connection within
// a second. No further requests are handled.
func (c *Conn) HangUp() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.encodeQueued()
	c.goAway(http2.ErrCodeNo, "")
	c.flush()
}

// Evict implements capacity.Reader. It sends no GOAWAY, which the client wouldn't read.
func (c *Conn) Evict() { _ = c.socket.SetDeadline(time.Unix(1, 0)) }

// RemoteAddr returns the client's address.
func (c *Conn) RemoteAddr() net.Addr { return c.socket.RemoteAddr() }

// fail ends the connection because of an error. c.mu must be held.
func (c *Conn) fail(err *connError) {
	if c.phase < hangingUp {
		c.violation = err
		c.closeStreams()
		c.goAway(err.code, err.reason)
	}
}

// goAway starts to close the connection. The goroutine continues to read, because closing a socket with unread
// data resets it, and the client could lose the last frames. c.mu must be held.
func (c *Conn) goAway(code http2.ErrCode, reason string) {
	if c.phase < hangingUp {
		c.writeFrame(http2.FrameGoAway, 0, 0, bigEndian(c.lastStream), bigEndian(uint32(code)), []byte(reason))
		c.phase = hangingUp
		_ = c.socket.SetDeadline(clock.Mono().Add(c.srv.linger))
	}
}

// close releases the connection after its last read.
func (c *Conn) close() {
	c.mu.Lock()
	c.phase, c.out = closed, nil
	c.closeStreams()
	violation := c.violation
	c.mu.Unlock()
	socket := c.socket
	if t, ok := socket.(*tls.Conn); ok {
		socket = t.NetConn() // t.Close would wait for a client that doesn't read
	}
	_ = socket.Close()
	c.handler.Closed(violation)
}

// Queued returns the bytes of responses and other messages that wait for the client to read.
func (c *Conn) Queued() int64 { return c.queued.Load() }

// StalledFor returns how long the connection has had at least LargeMessage bytes of incomplete messages without
// receiving more of them. It returns 0 if it has fewer.
func (c *Conn) StalledFor() time.Duration {
	if since := c.stalledSince.Load(); since != 0 {
		return now() - time.Duration(since)
	}
	return 0
}
