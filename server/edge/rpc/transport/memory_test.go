package transport

import (
	"bytes"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"
)

// memoryMaxMessage is Config.MaxMessage of a memoryClient. It is small, so that fuzzing is fast.
const memoryMaxMessage = 40000

// memoryClient is a client on an in-memory socket without a buffer. Time is simulated, and each step returns when
// the server is idle, so tests with it are deterministic.
type memoryClient struct {
	*client
	srv    *Server
	conn   *Conn
	output bytes.Buffer // filled by receive, and read by the client's Framer
}

// inMemory runs test on a new connection that has sent nothing yet. It then closes the socket, and checks that the
// server releases all memory and goroutines.
func inMemory(t *testing.T, test func(*testing.T, *memoryClient)) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		h := &echo{release: make(chan struct{}), closed: make(chan struct{})}
		c := &memoryClient{srv: NewServer(Config{UnaryPath: unaryPath, StreamPath: streamPath, MaxMessage: memoryMaxMessage})}
		c.client = newClient(t, c, &c.output)
		c.conn = c.srv.NewConn(far, h)
		c.socket, c.server, h.conn = near, h, c.conn
		c.conn.Start(nil)
		defer func() {
			near.Close()
			close(h.release)
			c.srv.Wait()
			if c.srv.Buffered() != 0 || c.conn.Queued() != 0 || c.conn.StalledFor() != 0 {
				t.Errorf("%d bytes are buffered and %d queued after the end", c.srv.Buffered(), c.conn.Queued())
			}
		}()
		test(t, c)
	})
}

// Write returns when the server has processed p.
func (c *memoryClient) Write(p []byte) (int, error) {
	defer synctest.Wait()
	return c.socket.Write(p)
}

// receive reads all that the server has to send. Until then, its socket is full.
func (c *memoryClient) receive() {
	_ = c.socket.SetReadDeadline(time.Now().Add(time.Nanosecond)) // time advances only when the server is idle
	_, _ = c.output.ReadFrom(c.socket)
}

// handshake exchanges settings.
func (c *memoryClient) handshake(settings ...http2.Setting) {
	_, _ = io.WriteString(c, http2.ClientPreface)
	_ = c.WriteSettings(settings...)
	c.receive()
	c.expect("SETTINGS ack")
}

// expectClosed lets the simulated time pass until the server closes the connection, and checks the violation.
func (c *memoryClient) expectClosed(violation string) {
	c.t.Helper()
	got, began := "", time.Now()
	if err := c.server.waitClosed(c.t); err != nil {
		got = err.Error()
	}
	if d := time.Since(began); d > prefaceTimeout {
		c.t.Errorf("closed after %v of simulated time", d)
	}
	if got != violation {
		c.t.Errorf("closed with %q, want %q", got, violation)
	}
}
