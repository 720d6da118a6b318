package web

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// handOverTimeout is how long a request that is being refused can delay the start of the server.
	handOverTimeout = 250 * time.Millisecond
	// acceptPause is the pause after a failure to accept a connection.
	acceptPause = 20 * time.Millisecond
)

// Ports are the TCP listeners for clients. Console may be nil.
type Ports struct{ HTTP, Console, GRPC net.Listener }

// RefuseWhileStarting answers HTTP requests with 503 and `reason`, except for /livez, and closes gRPC connections. A request
// that waited in the kernel instead would run after its sender has given up, and could overwrite newer changes.
// `stop` leaves the ports open for the real servers, and may be called more than once. minHandOver raises handOverTimeout in tests.
func RefuseWhileStarting(cfg Config, ports Ports, reason error, minHandOver time.Duration) (stop func(), err error) {
	cfg.Ready = func() []string { return []string{fault.TextOf(reason)} }
	cfg.Requests = slog.New(slog.DiscardHandler)
	s, err := New(cfg)
	if err != nil {
		return nil, err
	}
	s.starting = fault.TextOf(reason)
	var serving sync.WaitGroup
	var lent []*lentListener
	lend := func(ln net.Listener, serve func(net.Listener) error) {
		if tcp, ok := ln.(*net.TCPListener); ok {
			l := &lentListener{TCPListener: tcp}
			lent = append(lent, l)
			serving.Go(func() { _ = serve(l) }) // the real server reports a broken port
		}
	}
	lend(ports.HTTP, s.Serve)
	lend(ports.Console, s.ServeConsole)
	lend(ports.GRPC, hangUp)
	return sync.OnceFunc(func() {
		for _, l := range lent {
			_ = l.Close() // fails only if the port is closed
		}
		serving.Wait()
		ctx, cancel := context.WithTimeout(context.Background(), max(handOverTimeout, minHandOver))
		defer cancel()
		// A client that has just connected gets its response, too.
		s.parker.Release()
		for s.Stats().Conns.Open > 0 && ctx.Err() == nil {
			time.Sleep(time.Millisecond)
		}
		_ = s.Shutdown(ctx) // the remaining requests would have been refused anyway
		for _, l := range lent {
			_ = l.SetDeadline(time.Time{})
		}
	}), nil
}

// hangUp closes each new connection, so that SDKs try their next node.
func hangUp(ln net.Listener) error {
	for {
		c, err := ln.Accept()
		switch {
		case err == nil:
			_ = c.Close()
		case errors.Is(err, net.ErrClosed):
			return nil
		default:
			time.Sleep(acceptPause)
		}
	}
}

// lentListener is a listener whose Close only ends Accept, and keeps the port open.
type lentListener struct {
	*net.TCPListener
	closed atomic.Bool
}

func (l *lentListener) Accept() (net.Conn, error) {
	c, err := l.TCPListener.Accept()
	if err != nil && l.closed.Load() {
		return nil, net.ErrClosed
	}
	return c, err
}

func (l *lentListener) Close() error {
	l.closed.Store(true)
	return l.SetDeadline(time.Unix(1, 0))
}
