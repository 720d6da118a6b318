package httpconn

import (
	"context"
	"sync"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/rawio"
)

// probeInterval is how often WhileConnected checks whether the client has closed the socket.
const probeInterval = 100 * time.Millisecond

// WhileConnected returns a context that is also canceled when the client of a request closes its connection. The handler must call
// stop before it returns. The close isn't detected while the socket has unread bytes, such as the closing alert of TLS.
func WhileConnected(parent context.Context, request *fasthttp.RequestCtx) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancel(parent)
	c, ok := Of(request)
	if !ok {
		return ctx, cancel
	}
	var watcher sync.WaitGroup
	watcher.Go(func() {
		ticker := time.NewTicker(probeInterval)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
			}
			if c.HasEnded() {
				cancel()
			}
		}
	})
	return ctx, func() {
		cancel()
		watcher.Wait()
	}
}

// HasEnded reports whether the client has closed the connection. It reads nothing.
func (c *Conn) HasEnded() (ended bool) {
	raw, err := c.tcp.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) {
			n, err := rawio.Peek(fd, make([]byte, 1))
			ended = n == 0 && err != syscall.EAGAIN
		})
	}
	return ended || err != nil
}
