package rpc

import (
	"net"
	"strconv"
	"sync"
)

// connListener is a net.Listener for connections that another listener accepted.
type connListener struct {
	conns chan net.Conn
	done  chan struct{}
	once  sync.Once

	mu     sync.RWMutex
	closed bool
}

// connBacklog is the maximum number of connections waiting to be accepted.
const connBacklog = 128

func newConnListener() *connListener {
	return &connListener{conns: make(chan net.Conn, connBacklog), done: make(chan struct{})}
}

// enqueue queues nc for Accept, or closes it if the listener is closed.
func (h *connListener) enqueue(nc net.Conn) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if h.closed {
		_ = nc.Close()
		return
	}
	select {
	case h.conns <- nc:
	case <-h.done:
		_ = nc.Close()
	}
}

// closeAll closes the listener and all queued connections. After that, enqueue closes each connection
// passed to it.
func (h *connListener) closeAll() {
	h.once.Do(func() { close(h.done) })
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	for {
		select {
		case nc := <-h.conns:
			_ = nc.Close()
		default:
			return
		}
	}
}

// Accept implements net.Listener.
func (h *connListener) Accept() (net.Conn, error) {
	select {
	case nc := <-h.conns:
		return nc, nil
	case <-h.done:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (h *connListener) Close() error {
	h.closeAll()
	return nil
}

// Addr implements net.Listener.
func (h *connListener) Addr() net.Addr { return connListenerAddr{} }

type connListenerAddr struct{}

func (connListenerAddr) Network() string { return "handed" }
func (connListenerAddr) String() string  { return "handed" }

func itoa(n int) string { return strconv.Itoa(n) }
