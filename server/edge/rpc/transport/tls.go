package transport

import (
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"syscall"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/rawio"
)

// maxUnsentRecords limits the encrypted bytes that wait for a flush. Only the answers to a flood of key updates reach it.
const maxUnsentRecords = 2 * maxUnsentFrames

// TLS returns the server's side of a TLS connection. NewConn accepts any tls.Conn, but can write to this one without a
// goroutine, and several records with one system call.
func TLS(socket net.Conn, cfg *tls.Config) *tls.Conn {
	socket = rawio.Wrap(socket)
	if sc, ok := socket.(syscall.Conn); ok {
		if raw, err := sc.SyscallConn(); err == nil {
			socket = &recordQueue{Conn: socket, raw: raw}
		}
	}
	return tls.Server(socket, cfg)
}

// recordQueue is the socket below a tls.Conn. After the handshake, it keeps all that is written, so that writing never
// waits, and the records stay in order.
type recordQueue struct {
	net.Conn
	raw     syscall.RawConn
	started bool // set before the connection is shared

	mu      sync.Mutex
	records *buffer
}

func (q *recordQueue) Write(record []byte) (int, error) {
	if !q.started {
		return q.Conn.Write(record)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.records.len() > maxUnsentRecords {
		return 0, errors.New("too many unread TLS records")
	}
	if q.records == nil {
		q.records = writeBuffers.Get().(*buffer)
	}
	q.records.data = append(q.records.data, record...)
	return len(record), nil
}

// moveTo replaces the data of b with the queued records.
func (q *recordQueue) moveTo(b *buffer) {
	q.mu.Lock()
	defer q.mu.Unlock()
	b.data = b.data[:0]
	if q.records != nil {
		b.data, q.records.data = q.records.data, b.data
		q.records.release()
		q.records = nil
	}
}

// encrypt replaces the frames in b with TLS records, if the connection has a recordQueue.
func (c *Conn) encrypt(b *buffer) {
	if c.records != nil {
		_, b.err = c.socket.Write(b.data)
		c.records.moveTo(b)
	}
}

// wire returns the socket for what encrypt has prepared. raw is nil if it has only blocking calls.
func (c *Conn) wire() (socket net.Conn, raw syscall.RawConn) {
	if c.records != nil {
		return c.records.Conn, c.records.raw
	}
	return c.socket, c.raw
}

// closeWrite tells the client that nothing more follows.
func (c *Conn) closeWrite() {
	if socket, ok := c.socket.(interface{ CloseWrite() error }); ok {
		_ = socket.CloseWrite()
	}
	if c.records != nil {
		var alert buffer
		c.records.moveTo(&alert)
		// tls.Conn.CloseWrite leaves a deadline that has passed.
		_ = c.records.SetWriteDeadline(clock.Mono().Add(c.srv.linger))
		_, _ = c.records.Conn.Write(alert.data)
	}
}
