package web

import (
	"bytes"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

const (
	feedPath    = "/nacre/v1/feed"
	mediaEvents = "text/event-stream"
)

// keepEventSourceAlive replaces the status 503 for a browser's EventSource, which gives up for good at any status but 200.
// It gets a stream that ends at once, and reconnects a second later. The reason stays in a comment.
func keepEventSourceAlive(ctx *fasthttp.RequestCtx) {
	if ctx.Response.StatusCode() != fiber.StatusServiceUnavailable || string(ctx.Path()) != feedPath {
		return
	}
	if !bytes.Contains(ctx.Request.Header.Peek(fiber.HeaderAccept), []byte(mediaEvents)) {
		return
	}
	reason := bytes.Join(bytes.Fields(ctx.Response.Body()), []byte(" "))
	ctx.SetStatusCode(fiber.StatusOK)
	ctx.SetContentType(mediaEvents)
	ctx.SetBodyString("retry: 1000\n: " + string(reason) + "\n\n")
	ctx.SetConnectionClose() // a balancer of connections can then choose another node
}
