package web

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
	"golang.org/x/sync/semaphore"

	"github.com/nacre-server/nacre/web/httpconn"
)

// Request bodies of at least largeBody bytes share a memory budget: uploadBudget bytes, or eight times the
// maximum body size if that is larger. When the budget is used up, a request waits for up to uploadWait and
// is then rejected.
const (
	largeBody    = 64 << 10
	uploadBudget = 256 << 20
	uploadWait   = 10 * time.Second
)

// uploads limits the memory for request bodies while they are read and handled.
//
// fasthttp calls the `received` method after it has read the head of a request. A request is identified by its
// header pointer, which stays the same until the request has been handled. If the same pointer appears again, the
// previous request has ended.
type uploads struct {
	limit  int64
	budget *semaphore.Weighted
	n      atomic.Int64 // copy of len(held) that can be read without mu

	mu   sync.Mutex
	held map[*fasthttp.RequestHeader]*upload
}

// upload is a large body that is being read or handled.
type upload struct {
	size int64  // bytes; 0 if it was rejected because of the memory limit
	path string // copied, because fasthttp drops the path if reading fails
}

func newUploads(limit int64) *uploads {
	return &uploads{limit: limit, budget: semaphore.NewWeighted(max(uploadBudget, 8*limit)), held: make(map[*fasthttp.RequestHeader]*upload)}
}

// received is called when the head of a request has been read. It may block for up to uploadWait.
func (u *uploads) received(h *fasthttp.RequestHeader) fasthttp.RequestConfig {
	size := int64(h.ContentLength())
	if size == -1 {
		size = u.limit // chunked, so the size is unknown
	}
	if size < largeBody || size > u.limit {
		return fasthttp.RequestConfig{}
	}
	cfg := fasthttp.RequestConfig{ReadTimeout: readTimeout(size)}
	u.forget(h)
	ctx, cancel := context.WithTimeout(context.Background(), uploadWait)
	defer cancel()
	if u.budget.Acquire(ctx, size) != nil {
		cfg.MaxRequestBodySize, size = 1, 0
	}
	u.mu.Lock()
	path, _, _ := strings.Cut(string(h.RequestURI()), "?")
	u.held[h] = &upload{size, path}
	u.n.Store(int64(len(u.held)))
	u.mu.Unlock()
	return cfg
}

// release is called when a request has been handled or could not be read. If the body was large, it returns
// the upload and true. It also frees the body, because fasthttp would keep the memory for the connection's
// next request.
func (u *uploads) release(ctx *fasthttp.RequestCtx) (upload, bool) {
	if u.n.Load() == 0 {
		return upload{}, false
	}
	up, ok := u.forget(&ctx.Request.Header)
	if ok && !ctx.Hijacked() {
		ctx.Request.SwapBody(nil)
	}
	return up, ok
}

func (u *uploads) forget(h *fasthttp.RequestHeader) (upload, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	up := u.held[h]
	if up == nil {
		return upload{}, false
	}
	u.remove(h, up)
	return *up, true
}

// releaseOnClose releases the large body of a request when its connection c closes. It is for clients that
// send "Expect: 100-continue": if one disconnects before the server has asked for the body, fasthttp ends the
// request without calling a handler.
func (u *uploads) releaseOnClose(c *httpconn.Conn, h *fasthttp.RequestHeader) {
	u.mu.Lock()
	up := u.held[h]
	u.mu.Unlock()
	if up == nil {
		return
	}
	c.OnClose(func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		if u.held[h] == up { // otherwise the header already belongs to another request
			u.remove(h, up)
		}
	})
}

// remove releases the memory of an upload. The caller must hold u.mu.
func (u *uploads) remove(h *fasthttp.RequestHeader, up *upload) {
	delete(u.held, h)
	u.n.Store(int64(len(u.held)))
	u.budget.Release(up.size)
}

// tooLarge returns the error message for a body that is too large. It contains the size if that is known.
func (s *Server) tooLarge(size int64) string {
	limit := s.cfg.Settings.BodyLimit()
	if size <= int64(limit) {
		return fmt.Sprintf("the body has more than %d bytes, the limit (max-config-size is %d)", limit, s.cfg.Settings.MaxConfigSize)
	}
	return fmt.Sprintf("the body has %d bytes, the limit is %d (max-config-size is %d)", size, limit, s.cfg.Settings.MaxConfigSize)
}

// maxPairs is the maximum number of key-value pairs in the query string, form or cookies of a console page.
// Fiber allocates more than 70 bytes per pair, even for empty ones. The API's own parser has a separate
// limit.
const maxPairs = 10_000

// tooManyPairs reports whether a request for a console page exceeds maxPairs.
func tooManyPairs(ctx *fasthttp.RequestCtx) bool {
	h := &ctx.Request.Header
	return exceedsPairs(ctx.URI().QueryString(), "&") || exceedsPairs(h.Peek(fiber.HeaderCookie), ";") ||
		bytes.HasPrefix(h.ContentType(), []byte(fiber.MIMEApplicationForm)) && exceedsPairs(ctx.Request.Body(), "&")
}

func exceedsPairs(pairs []byte, sep string) bool {
	return len(pairs) > maxPairs && bytes.Count(pairs, []byte(sep)) > maxPairs
}

func tooLong() string {
	return fmt.Sprintf("the request line and headers have more than %d bytes, the limit", maxHead)
}
