package longpoll

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/resource"
)

// noRoom is the key of a user value that marks a poll which couldn't be parked.
type noRoom struct{}

// DelayRefusal sends the finished response of ctx after a delay, and keeps no goroutine meanwhile. A node that is
// full or stopping responds at once.
func (p *Parker) DelayRefusal(ctx *fasthttp.RequestCtx, delay time.Duration) {
	if ctx.UserValue(noRoom{}) != nil {
		return
	}
	response := []byte(ctx.Response.String())
	q := p.New(func(resource.ConfigKey) []byte { return response })
	q.isRefusal = true
	_ = p.Park(ctx, q, delay, func() {}) // after an error, the server sends the response
}
