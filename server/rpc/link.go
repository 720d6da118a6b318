package rpc

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/net/http2"
	"google.golang.org/grpc/credentials"

	"github.com/nacre-server/nacre/server/clock"
	"github.com/nacre-server/nacre/server/tlsconf"
)

// link is a TCP connection that carries HTTP/2. gRPC returns the link as the AuthInfo of each call's peer.
// The server needs it to find the client that sent a unary call, because the call itself doesn't identify
// the client.
//
// As a net.Conn, a link borrows a read buffer only while data is available, so that idle connections use
// none.
type link struct {
	net.Conn
	srv *Server
	// id is <Unix ms>_<ip>_<port>, the format of Nacos.
	id     string
	remote string
	// encrypted reports whether the connection uses TLS.
	encrypted bool
	ip        string // IP address of the client

	registered          atomic.Pointer[Conn]
	calledWithoutClient atomic.Bool // received a request before its client was set up
	closing             sync.Once
	unsentResponses     atomic.Int64 // bytes of large responses that gRPC hasn't sent yet
	active              atomic.Int64 // time of the client's last activity, in ns of Server.mono

	// The fields below are used only by the reading goroutine.
	raw        syscall.RawConn
	unread     []byte // data that was read before this connection was handed over to gRPC
	buf        *[readSize]byte
	r, w       int
	readTarget []byte // caller's slice if it is large enough to read into directly, otherwise nil
	readBytes  int
	err        error
	step       func(fd uintptr) bool
	frames     frameCounter
}

// readSize is the size of a read buffer. It fits several small requests.
const readSize = 8 << 10

var readBuffers = sync.Pool{New: func() any { return new([readSize]byte) }}

// unreader is a connection from which another server has already read data, for example to detect the
// protocol.
type unreader interface {
	// Unread returns the data that has already been read. Only the first call returns it.
	Unread() []byte
}

func (s *Server) newLink(nc net.Conn) *link {
	l := &link{Conn: nc, srv: s, remote: nc.RemoteAddr().String()}
	host, port, err := net.SplitHostPort(l.remote)
	if err != nil {
		host, port = l.remote, "0"
	}
	l.ip = host
	l.id = strconv.FormatInt(clock.Millis(s.cfg.Clock), 10) + "_" + host + "_" + port
	if u, ok := nc.(unreader); ok {
		l.unread = u.Unread()
	}
	if c, ok := nc.(syscall.Conn); ok {
		if raw, err := c.SyscallConn(); err == nil {
			l.raw, l.step = raw, l.readNow
		}
	}
	l.frames.preface = len(http2.ClientPreface)
	l.active.Store(s.mono())
	return l
}

// Read implements net.Conn.
func (l *link) Read(p []byte) (int, error) {
	n, err := l.read(p)
	if n > 0 {
		if bad := l.received(p[:n]); bad != nil {
			return 0, bad
		}
	}
	return n, err
}

func (l *link) read(p []byte) (int, error) {
	if len(l.unread) > 0 {
		n := copy(p, l.unread)
		l.unread = l.unread[n:]
		return n, nil
	}
	if l.raw == nil {
		return l.Conn.Read(p)
	}
	if l.r < l.w {
		return l.readBuffered(p), nil
	}
	l.readTarget, l.readBytes, l.err = nil, 0, nil
	if len(p) >= readSize {
		l.readTarget = p
	}
	err := l.raw.Read(l.step)
	l.readTarget = nil
	switch {
	case err != nil:
		return 0, err
	case l.err != nil:
		return 0, &net.OpError{Op: "read", Net: "tcp", Source: l.LocalAddr(), Addr: l.RemoteAddr(), Err: l.err}
	case l.readBytes == 0:
		return 0, io.EOF
	case l.buf == nil:
		return l.readBytes, nil
	}
	l.r, l.w = 0, l.readBytes
	return l.readBuffered(p), nil
}

// readBuffered copies buffered bytes to p and releases the buffer when it is empty.
func (l *link) readBuffered(p []byte) int {
	n := copy(p, l.buf[l.r:l.w])
	if l.r += n; l.r == l.w {
		readBuffers.Put(l.buf)
		l.buf = nil
	}
	return n
}

// readNow reads from the socket without blocking. If no data is available, it returns false. RawConn.Read
// then calls readNow again when data arrives.
func (l *link) readNow(fd uintptr) bool {
	p := l.readTarget
	var buf *[readSize]byte
	if p == nil {
		buf = readBuffers.Get().(*[readSize]byte)
		p = buf[:]
	}
	for {
		n, err := syscall.Read(int(fd), p)
		switch {
		case err == syscall.EINTR:
			continue
		case err == syscall.EAGAIN:
			if buf != nil {
				readBuffers.Put(buf)
			}
			return false
		case err != nil || n <= 0:
			if buf != nil {
				readBuffers.Put(buf)
			}
			l.err = err
			return true
		}
		l.buf, l.readBytes = buf, n
		return true
	}
}

// Close implements net.Conn. gRPC calls it when the connection has ended, whichever side ended it.
func (l *link) Close() error {
	err := net.ErrClosed
	l.closing.Do(func() {
		err = l.Conn.Close()
		l.releaseUnfinished()
		l.srv.removeLink(l)
	})
	return err
}

// hangUp closes the connection from this side after delivering the queued data. The connection ends after
// hangUpTime at the latest.
func (l *link) hangUp() {
	if l.encrypted { // sending a TLS close alert could block on a pending write
		_ = l.Conn.SetDeadline(clock.Mono().Add(hangUpTime))
		return
	}
	if c, ok := l.Conn.(interface{ CloseWrite() error }); ok {
		_ = c.CloseWrite()
	}
	// gRPC continues to read until the client closes its side or the deadline passes.
	_ = l.Conn.SetReadDeadline(clock.Mono().Add(hangUpTime))
}

// AuthType implements credentials.AuthInfo.
func (l *link) AuthType() string { return "none" }

func (l *link) recordActivity() { l.active.Store(l.srv.mono()) }

// transportCredentials implements gRPC's transport credentials. It accepts both TLS and unencrypted clients
// and creates the link of each connection.
type transportCredentials struct{ srv *Server }

// ServerHandshake implements credentials.TransportCredentials. gRPC sets a deadline on nc before the call,
// and closes nc if ServerHandshake fails.
func (c transportCredentials) ServerHandshake(nc net.Conn) (net.Conn, credentials.AuthInfo, error) {
	nc, encrypted, err := c.acceptTLS(nc)
	if err != nil {
		return nil, nil, err
	}
	l := c.srv.newLink(nc)
	l.encrypted = encrypted
	if !c.srv.addLink(l) {
		return nil, nil, errors.New("too many connections")
	}
	return l, l, nil
}

// acceptTLS performs the TLS handshake if the client started one, and returns the resulting connection.
func (c transportCredentials) acceptTLS(nc net.Conn) (_ net.Conn, encrypted bool, err error) {
	cfg := &c.srv.cfg
	if cfg.TLS == nil {
		return nc, false, nil
	}
	usesTLS := false
	if h, ok := nc.(interface{ Secure() bool }); ok { // another listener has already handled TLS
		if h.Secure() {
			return nc, true, nil
		}
	} else if raw, ok := nc.(syscall.Conn); ok {
		if usesTLS, err = tlsconf.Begins(raw); err != nil {
			return nil, false, err
		}
	}
	switch {
	case usesTLS:
		t := tls.Server(nc, cfg.TLS)
		return t, true, t.Handshake()
	case cfg.TLSOnly:
		c.srv.refused.Add(1)
		return nil, false, errors.New("the client does not use TLS, which tls-only requires")
	}
	return nc, false, nil
}

// ClientHandshake implements credentials.TransportCredentials. It always fails, because only servers use
// these credentials.
func (c transportCredentials) ClientHandshake(context.Context, string, net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return nil, nil, errors.New("this side only serves")
}

// Info implements credentials.TransportCredentials.
func (c transportCredentials) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "insecure"}
}

// Clone implements credentials.TransportCredentials.
func (c transportCredentials) Clone() credentials.TransportCredentials { return c }

// OverrideServerName implements credentials.TransportCredentials.
func (c transportCredentials) OverrideServerName(string) error { return nil }

const hangUpTime = time.Second
