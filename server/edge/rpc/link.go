package rpc

import (
	"errors"
	"net"
	"strconv"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/edge/rpc/transport"
)

// link is an HTTP/2 connection and the transport.Handler of its calls. It identifies the client of a unary call,
// because the call itself doesn't.
type link struct {
	srv  *Server
	conn *transport.Conn
	// id is <Unix ms>_<ip>_<port>, the format of Nacos.
	id     string
	remote string
	ip     string // IP address of the client

	files int64 // see Server.handle
	seat  capacity.Seat

	registered          atomic.Pointer[Conn]
	active              atomic.Int64 // time of the client's last activity, in ns of Server.mono
	calledWithoutClient atomic.Bool  // received a request before its client was set up
	takingOver          atomic.Bool  // a new stream waits for the registered client to respond
	fromProxy           bool         // the field `ip` is a trusted proxy's address, so the client's address is unknown

	request payload.Message // the request in Call, kept here to save an allocation
}

func (s *Server) newLink(nc net.Conn) *link {
	l := &link{srv: s, remote: nc.RemoteAddr().String()}
	host, port, err := net.SplitHostPort(l.remote)
	if err != nil {
		host, port = l.remote, "0"
	}
	l.ip = host
	l.fromProxy = s.cfg.IsProxy != nil && s.cfg.IsProxy(host)
	l.id = strconv.FormatInt(clock.Millis(s.cfg.Clock), 10) + "_" + host + "_" + port
	l.conn = s.transport.NewConn(nc, l)
	l.recordActivity()
	return l
}

// clientIP returns the address that the client reports in a message, or else that of the connection.
func (l *link) clientIP(m *payload.Message) string {
	const maxAddress = 64 // bytes; a client may report any text
	if len(m.ClientIP) == 0 || len(m.ClientIP) > maxAddress {
		return l.ip
	}
	return string(m.ClientIP)
}

func (l *link) recordActivity() { l.active.Store(l.srv.mono()) }

// admit lets the connection stay, unless the node is full.
func (l *link) admit() error {
	err := l.srv.cfg.Capacity.Admit(&l.seat)
	if err != nil {
		l.srv.refused.Add(1)
	}
	return err
}

// Closed implements transport.Handler.
func (l *link) Closed(violation error) {
	s := l.srv
	switch {
	case violation == nil:
	case errors.Is(violation, transport.ErrPanic):
		s.cfg.Log.Error("gRPC connection panicked", "client", l.remote, "error", violation)
	case transport.IsLimit(violation):
		s.refused.Add(1)
		s.cfg.Log.Warn("gRPC connection closed for exceeding a limit", "client", l.remote, "why", violation)
	default:
		s.cfg.Log.Debug("gRPC connection closed after a protocol error", "client", l.remote, "error", violation)
	}
	s.removeLink(l)
}
