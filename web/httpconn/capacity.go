package httpconn

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/capacity"
)

// keepBuffersBelow is the number of active connections from which a connection releases its goroutine and buffers right
// after a response. Thousands of applications that log in at once would otherwise keep them for Config.IdleRelease.
const keepBuffersBelow = softLimit / 2

// reclaimInterval is how often the server checks whether idle connections must make room. SDKs wait 3 s for a server.
const reclaimInterval = 500 * time.Millisecond

// keepsBuffers reports whether a connection may keep its goroutine after a response. A sweep can't close such
// connections, so they must not fill the reserve of file descriptors.
func (s *Server) keepsBuffers() bool {
	return s.active.Load() <= min(keepBuffersBelow, s.cfg.Capacity.Reserve()/2)
}

// blocksGRPC reports whether the gRPC port lacks the file descriptors even to refuse clients.
func (s *Server) blocksGRPC() bool { return !s.cfg.Capacity.HasRoom(capacity.GRPC) }

// idleLimit returns the seconds that a sweep lets the connection wait for a request.
func (c *Conn) idleLimit(reclaim bool) uint32 {
	if reclaim && c.used.Load() && !c.seat.Taken() {
		return 0
	}
	return uint32(c.srv.cfg.IdleTimeout.Seconds())
}

// evictSlowReaders closes the connections that aren't admitted and whose response has waited for reclaimInterval. It
// does nothing if they are too few to fill the reserve, so that a slow download survives an overload.
func (s *Server) evictSlowReaders() {
	before := s.now() - int64(reclaimInterval)
	var slow []*Conn
	s.mu.Lock()
	for c := range s.conns {
		if began := c.writeBegan.Load(); began != 0 && began < before && !c.seat.Taken() {
			slow = append(slow, c)
		}
	}
	s.mu.Unlock()
	if int64(len(slow)) <= s.cfg.Capacity.Reserve()/2 {
		return
	}
	s.cfg.Log.Warn("out of open files, closing connections with unread responses", "connections", len(slow), "client", slow[0].RemoteAddr())
	for _, c := range slow {
		c.Evict()
	}
}

// awaitRoom waits until there is a file descriptor for another connection, or until Shutdown.
func (s *Server) awaitRoom() {
	if s.handshakes.Load() >= capacity.BusyHandshakes {
		time.Sleep(capacity.HandshakePause)
	}
	for !s.cfg.Capacity.HasRoom(capacity.HTTP) && !s.draining.Load() {
		time.Sleep(capacity.RetryDelay)
	}
}

// Admit counts the connection as a client that stays. It returns an Unavailable fault if the node is full.
func (c *Conn) Admit() error { return c.srv.cfg.Capacity.Admit(&c.seat) }

// mustMakeRoom reports whether the connection must be closed after its response, because file descriptors are scarce.
func (c *Conn) mustMakeRoom() bool { return c.srv.cfg.Capacity.Crowded() && !c.seat.Taken() }

// Allot blocks until the node has memory to build a response from `content` bytes; see capacity.Guard.Allot. Only the
// first call of a request waits, and none for a small content. It may only be called by handlers.
func Allot(ctx *fasthttp.RequestCtx, content int) (err error) {
	if content < capacity.LargeContent {
		return nil
	}
	if c, ok := Of(ctx); ok && c.allotted == nil {
		c.allotted, err = c.srv.cfg.Capacity.Allot(c.srv.stop, content, c)
	}
	return err
}

func (c *Conn) endAllotment() {
	c.srv.cfg.Capacity.Untrack(c.allotted)
	c.allotted = nil
}

// Evict implements capacity.Reader.
func (c *Conn) Evict() { c.LimitWriteTime(0) }
