package httpconn

import (
	"io"
	"sync/atomic"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

func TestContextEndsWhenTheClientLeaves(t *testing.T) {
	var started, ended atomic.Bool
	s := start(t, func(c *Config) {
		c.Handler = func(request *fasthttp.RequestCtx) {
			ctx, stop := WhileConnected(t.Context(), request)
			defer stop()
			c, _ := Of(request)
			started.Store(!c.HasEnded())
			<-ctx.Done()
			ended.Store(true)
		}
	})
	conn, _ := dial(t, s.addr)
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: a\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	await.True(t, "the handler sees an open connection", started.Load)
	conn.Close()
	await.True(t, "the context has ended", ended.Load)
}
