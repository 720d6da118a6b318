package web

import (
	"io"
	"net"

	"github.com/valyala/fasthttp"
)

// unchunk sends a response of unknown length to an HTTP/1.0 client, which doesn't support chunked encoding.
// The end of the connection marks the end of the body. nginx uses HTTP/1.0 unless proxy_http_version is set.
func unchunk(ctx *fasthttp.RequestCtx) {
	r := &ctx.Response
	if ctx.Request.Header.IsHTTP11() || !r.IsBodyStream() || r.Header.ContentLength() >= 0 || ctx.Hijacked() {
		return
	}
	r.Header.Del(fasthttp.HeaderTransferEncoding)
	r.Header.SetContentLength(untilClose)
	_, err := ctx.Conn().Write(r.Header.Header())
	if err == nil && !ctx.IsHead() {
		_, err = io.Copy(ctx.Conn(), r.BodyStream())
	}
	if err != nil {
		_ = r.CloseBodyStream() // the client has disconnected: stop producing the body
	}
	// Hijacking without a response makes fasthttp send nothing else and close the connection.
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(func(net.Conn) {})
}

// untilClose is fasthttp's special content length for a body that ends when the connection closes.
const untilClose = -2
