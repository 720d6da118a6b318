package web

import (
	"bytes"
	"encoding/json"
	"errors"
	"html"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/web/api/apierror"
	"github.com/nacre-server/nacre/web/httpconn"
	"github.com/nacre-server/nacre/web/mount"
)

// page is the JSON error that Nacos' servlet container returns for requests without a handler.
type page struct {
	Timestamp string `json:"timestamp"`
	Status    int    `json:"status"`
	Error     string `json:"error"`
	Message   string `json:"message"`
	Path      string `json:"path"`
	// Code is only set for requests to Nacre's own API.
	Code fault.Code `json:"code,omitempty"`
}

// sendContainerError sends an error in the format of Nacos' servlet container: as HTML if the client accepts HTML,
// otherwise as JSON.
func (s *Server) sendContainerError(ctx *fasthttp.RequestCtx, status int, message string) {
	s.sendContainerFault(ctx, status, fault.New(kindOf(status), "%s", message))
}

// sendContainerFault is like sendContainerError, but keeps the code and the advice of a fault.
func (s *Server) sendContainerFault(ctx *fasthttp.RequestCtx, status int, failure error) {
	path, message := string(ctx.URI().PathOriginal()), fault.TextOf(failure)
	var code fault.Code
	if familyOf(ctx.Path()) == familyOwn {
		code = apierror.CodeOf(failure)
		addAdvice(ctx, apierror.AdviceOf(failure))
	}
	if bytes.Contains(ctx.Request.Header.Peek(fiber.HeaderAccept), []byte("text/html")) {
		title := html.EscapeString(strconv.Itoa(status) + " " + reason(status))
		ctx.SetContentType("text/html;charset=UTF-8")
		ctx.SetStatusCode(status)
		ctx.SetBodyString("<!doctype html><html><head><title>" + title + "</title></head><body><h1>" + title + "</h1><p>" +
			html.EscapeString(message) + "</p></body></html>")
		return
	}
	body, err := json.Marshal(page{
		Timestamp: s.cfg.Clock.Now().UTC().Format("2006-01-02T15:04:05.000+00:00"),
		Status:    status, Error: reason(status), Message: message, Path: path, Code: code,
	})
	if err != nil {
		body = []byte("{}") // unreachable: page contains only strings and a number
	}
	kind := "application/json"
	if strings.HasPrefix(path, "/nacos/v1/cs/") {
		kind = "application/json;charset=UTF-8"
	}
	ctx.SetContentType(kind)
	ctx.SetStatusCode(status)
	ctx.SetBody(body)
}

func addAdvice(ctx *fasthttp.RequestCtx, commands []advice.Command) {
	for _, c := range commands {
		ctx.Response.Header.Add(advice.Header, c.HeaderValue())
	}
}

func reason(status int) string {
	switch status {
	case fiber.StatusRequestEntityTooLarge:
		return "Payload Too Large"
	default:
		return fasthttp.StatusMessage(status)
	}
}

// statusOf maps fault kinds to HTTP statuses. It is used for errors that no API has converted to its own
// response format.
var statusOf = map[fault.Kind]int{
	fault.Internal:    fiber.StatusInternalServerError,
	fault.Invalid:     fiber.StatusBadRequest,
	fault.NotFound:    fiber.StatusNotFound,
	fault.Conflict:    fiber.StatusConflict,
	fault.Denied:      fiber.StatusForbidden,
	fault.Limited:     fiber.StatusTooManyRequests,
	fault.Unavailable: fiber.StatusServiceUnavailable,
}

// kindOf is the inverse of statusOf.
func kindOf(status int) fault.Kind {
	for kind, its := range statusOf {
		if its == status {
			return kind
		}
	}
	if status == fiber.StatusRequestEntityTooLarge {
		return fault.Limited
	}
	return fault.Invalid
}

// onError responds to errors returned by handlers and to requests without a route.
func (s *Server) onError(c *fiber.Ctx, err error) error {
	ctx := c.Context()
	var fe *fiber.Error
	if !errors.As(err, &fe) {
		status := statusOf[fault.KindOf(err)]
		if status >= 500 {
			s.cfg.Log.Error("request failed", "method", c.Method(), "path", c.Path(), "error", err)
		}
		s.sendContainerFault(ctx, status, err)
		return nil
	}
	path := string(ctx.URI().PathOriginal())
	unrouted := err == error(fiber.ErrMethodNotAllowed) || fe.Code == fiber.StatusNotFound && strings.HasPrefix(fe.Message, "Cannot "+c.Method()+" ")
	switch {
	case !unrouted:
		s.sendContainerError(ctx, fe.Code, fe.Message)
	case c.Method() == fiber.MethodOptions && fe.Code == fiber.StatusMethodNotAllowed:
		c.Set(fiber.HeaderAllow, strings.Join(allowed(c, true), ","))
		c.Status(fiber.StatusOK)
	case strings.HasPrefix(path, "/nacos/v1/ns/"):
		c.Response().Header.Del(fiber.HeaderAllow)
		s.sendContainerError(ctx, fiber.StatusNotImplemented, "no such api:"+c.Method()+":"+path)
	case fe.Code == fiber.StatusMethodNotAllowed:
		c.Set(fiber.HeaderAllow, strings.Join(allowed(c, false), ", "))
		s.sendContainerError(ctx, fe.Code, "Method '"+c.Method()+"' is not supported.")
	case strings.HasPrefix(path, "/v1/") || strings.HasPrefix(path, "/v2/") || strings.HasPrefix(path, "/v3/"):
		s.sendContainerError(ctx, fe.Code, "No endpoint "+c.Method()+" "+path+". The paths of Nacos' APIs start with "+mount.Context+
			": use "+mount.Root(ctx)+mount.Context+path+", or change the setting context-path.")
	default:
		s.sendContainerError(ctx, fe.Code, "No endpoint "+c.Method()+" "+path+".")
	}
	return nil
}

// allowed returns the methods that Fiber found for the path. It includes HEAD and OPTIONS only if `all` is true.
func allowed(c *fiber.Ctx, all bool) []string {
	var out []string
	for _, m := range strings.Split(c.GetRespHeader(fiber.HeaderAllow), ",") {
		m = strings.TrimSpace(m)
		if m != "" && m != fiber.MethodOptions && (all || m != fiber.MethodHead) {
			out = append(out, m)
		}
	}
	if all {
		out = append(out, fiber.MethodOptions)
	}
	return slices.Compact(out)
}

// maxHead is the maximum size in bytes of a request line with its headers. It is large because an old SDK
// sends whole configurations in the URL.
const maxHead = 512 << 10

// onUnreadable responds to a request that could not be read. The connection is closed afterwards.
func (s *Server) onUnreadable(ctx *fasthttp.RequestCtx, err error) {
	var small *fasthttp.ErrSmallBuffer
	var ne net.Error
	c, _ := httpconn.Of(ctx)
	if errors.As(err, &small) && c.HandOver(ctx) {
		return
	}
	size := int64(ctx.Request.Header.ContentLength())
	up, large := s.uploads.release(ctx)
	if large {
		ctx.Request.SetRequestURI(up.path)
	}
	status := fiber.StatusBadRequest
	switch {
	case errors.As(err, &small):
		status = fiber.StatusRequestHeaderFieldsTooLarge
		s.sendContainerError(ctx, status, tooLong())
	case errors.Is(err, fasthttp.ErrBodyTooLarge) && large && up.size == 0:
		status = fiber.StatusServiceUnavailable
		s.sendContainerError(ctx, status, "too many large requests are being read, try again")
	case errors.Is(err, fasthttp.ErrBodyTooLarge):
		status = fiber.StatusRequestEntityTooLarge
		s.sendContainerError(ctx, status, s.tooLarge(size))
	case errors.As(err, &ne) && ne.Timeout():
		status = fiber.StatusRequestTimeout
		s.sendContainerError(ctx, status, "timed out reading the request")
	default:
		s.sendContainerError(ctx, status, "the request is incomplete or not valid HTTP")
	}
	c.Linger()
	s.recordRequest(ctx, familyOf(ctx.Path()))
}

// onExpect handles "Expect: 100-continue". It rejects bodies that are too large before they are sent.
func (s *Server) onExpect(ctx *fasthttp.RequestCtx) int {
	size := int64(ctx.Request.Header.ContentLength())
	if size <= int64(s.cfg.Settings.BodyLimit()) {
		if c, ok := httpconn.Of(ctx); ok {
			s.uploads.releaseOnClose(c, &ctx.Request.Header)
		}
		return fasthttp.StatusContinue
	}
	s.sendContainerError(ctx, fiber.StatusRequestEntityTooLarge, s.tooLarge(size))
	s.recordRequest(ctx, familyOf(ctx.Path()))
	return fiber.StatusRequestEntityTooLarge
}
