// Package mount maps the paths in requests to the paths of the routes, and back.
//
// Routes, pages and redirects use a single layout: Nacos' APIs under /nacos/, everything else at the root. A
// proxy may serve the whole server under a prefix, or forward only /nacos/, and clients may be configured
// with another context path. RewriteRequest translates a request, RewriteResponse the headers of its response,
// and HTML the links in a page.
package mount

import (
	"bytes"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

// Context is the path prefix of the routes of Nacos' APIs.
const Context = "/nacos"

const headerPrefix = "X-Forwarded-Prefix"

// Config describes the external paths of the server.
type Config struct {
	// Prefix is the path under which a proxy serves the whole server, such as /tools/nacre, or "" for the
	// root. The proxy may remove this prefix from requests or keep it.
	Prefix string
	// ContextPath is an alternative to Context. With "/", the APIs are also available at the root.
	ContextPath string
	// Trusted reports whether the X-Forwarded-Prefix header of a request can be trusted.
	Trusted func(*fasthttp.RequestCtx) bool
}

// Paths translates between external paths and the paths of the routes.
type Paths struct{ cfg Config }

// New returns Paths.
func New(cfg Config) Paths {
	if cfg.ContextPath == "" {
		cfg.ContextPath = "/"
	}
	cfg.Prefix, _ = Clean(cfg.Prefix)
	return Paths{cfg}
}

// location is the location of the server from the client's point of view. `root` is the prefix set by a proxy, and
// `base` is the prefix of links to pages.
type location struct{ root, base string }

type placeKey struct{}

// Base returns the prefix for links to this server's pages, or "" if there is none.
func Base(ctx *fasthttp.RequestCtx) string { return placeOf(ctx).base }

// Root returns the path under which a proxy serves the whole server, or "" for the root of the host.
func Root(ctx *fasthttp.RequestCtx) string { return placeOf(ctx).root }

type consoleKey struct{}

// MarkConsole records that a request came to the address that only serves the console.
func MarkConsole(ctx *fasthttp.RequestCtx) { ctx.SetUserValue(consoleKey{}, true) }

// IsConsole reports whether MarkConsole was called.
func IsConsole(ctx *fasthttp.RequestCtx) bool { return ctx.UserValue(consoleKey{}) != nil }

func placeOf(ctx *fasthttp.RequestCtx) location {
	p, _ := ctx.UserValue(placeKey{}).(location)
	return p
}

// RewriteRequest replaces the path of a request by the path of its route.
func (p Paths) RewriteRequest(ctx *fasthttp.RequestCtx) {
	prefix := p.cfg.Prefix
	if p.cfg.Trusted != nil && p.cfg.Trusted(ctx) {
		if header := ctx.Request.Header.Peek(headerPrefix); len(header) > 0 {
			if clean, ok := Clean(firstOf(string(header))); ok {
				prefix = clean
			}
		}
	}
	original := ctx.URI().PathOriginal()
	if prefix == "" && p.cfg.ContextPath == Context && plain(original) {
		return
	}
	path, at := p.resolve(string(original), prefix)
	path = trimSlash(path)
	if at != (location{}) {
		ctx.SetUserValue(placeKey{}, at)
		trimReferer(&ctx.Request.Header, at.base)
	}
	if path != string(original) {
		if _, query, ok := strings.Cut(string(ctx.RequestURI()), "?"); ok {
			path += "?" + query
		}
		ctx.Request.SetRequestURI(path)
	}
}

// plain reports whether a path needs no translation in the default configuration. This is an optimization, because
// most requests go to Nacos' APIs.
func plain(path []byte) bool {
	if bytes.HasSuffix(path, []byte("/")) || string(path) == "/index.html" {
		return false
	}
	rest, ok := bytes.CutPrefix(path, []byte(Context+"/v"))
	return ok && len(rest) > 1 && rest[1] == '/' || !ok && !bytes.HasPrefix(path, []byte(Context)) && !bytes.HasPrefix(path, []byte("/v")) && !bytes.HasPrefix(path, []byte("/a"))
}

// trimSlash removes a slash from the end of a path of the console or of the APIs v1 and v2, as Nacos 2 does.
func trimSlash(path string) string {
	for _, dir := range []string{Context + "/v1/", Context + "/v2/", "/console/"} {
		if strings.HasPrefix(path, dir) {
			return strings.TrimSuffix(path, "/")
		}
	}
	return path
}

// rootSegments contains the first segments of paths that exist at the root. These paths also work under the context
// path, for proxies that forward only the context path.
var rootSegments = []string{"nacos", "console", "static", "ws", "nacre", "livez", "readyz", "metrics"}

// aliases are paths used by the probes and instructions of Nacos' Helm charts, with or without a context
// path.
var aliases = map[string]string{
	"/actuator/health":           Context + "/actuator/health",
	"/actuator/health/readiness": Context + "/actuator/health",
	"/actuator/health/liveness":  "/livez",
	"/v3/console/index.html":     "/",
}

// resolve maps a requested path to its route path. It also returns the location of the server from the client's
// point of view.
func (p Paths) resolve(path, prefix string) (string, location) {
	at := location{root: prefix, base: prefix}
	// Remove the prefix, unless the proxy has already done so. A prefix such as /nacre is ambiguous, because some
	// of this server's own paths start with it too. Keep the prefix if the path is valid only with it.
	if rest, ok := trimDir(path, prefix); ok && prefix != "" && (p.isOwnPath(rest) || !p.isOwnPath(path)) {
		path = rest
	}
	context := p.cfg.ContextPath
	bare := context == "/" || prefix != "" && (strings.HasSuffix(prefix, Context) || strings.HasSuffix(prefix, context))
	for _, name := range []string{context, Context} {
		rest, ok := trimDir(path, name)
		if !ok || name == "/" {
			continue
		}
		if route, ok := aliases[rest]; ok {
			return route, at
		}
		if first, _, _ := strings.Cut(rest[1:], "/"); rest == "/" || rest == "/index.html" || slices.Contains(rootSegments, first) {
			if !strings.HasSuffix(prefix, name) {
				at.base += name
			}
			if rest == "/index.html" {
				rest = "/"
			}
			return rest, at
		}
		return Context + rest, at
	}
	if route, ok := aliases[path]; ok {
		return route, at
	}
	// Nacos 3 serves its console at /index.html, without a prefix such as /nacos. Nacre shows its own home page at that
	// address.
	if path == "/index.html" {
		return "/", at
	}
	if version(path) && (bare || isHealth(path) || isConsoleAPI(path)) || isMCPRegistry(path) {
		return Context + path, at
	}
	return path, at
}

// isOwnPath reports whether path starts with a segment that this server uses itself.
func (p Paths) isOwnPath(path string) bool {
	first, _, _ := strings.Cut(path[1:], "/")
	_, alias := aliases[path]
	_, context := trimDir(path, p.cfg.ContextPath)
	return path == "/" || alias || context || slices.Contains(rootSegments, first)
}

// trimDir returns the part of path below dir, starting with a slash. It returns false if path is not below dir.
func trimDir(path, dir string) (string, bool) {
	rest, ok := strings.CutPrefix(path, dir)
	switch {
	case !ok:
		return "", false
	case rest == "":
		return "/", true
	}
	return rest, rest[0] == '/'
}

// version reports whether path starts with a version of Nacos' API.
func version(path string) bool {
	return len(path) > 3 && path[:2] == "/v" && path[2] >= '1' && path[2] <= '3' && path[3] == '/'
}

// isMCPRegistry reports whether path belongs to the API of the official MCP registry, whose clients send no context path.
func isMCPRegistry(path string) bool {
	return strings.HasPrefix(path, "/v0/") || strings.HasPrefix(path, "/v0.1/")
}

// isHealth reports whether path is a health endpoint that probes request without a context path. Nacos 3
// serves these paths on the separate port of its console.
func isHealth(path string) bool {
	return strings.HasPrefix(path[3:], "/console/health/") || strings.HasPrefix(path[3:], "/admin/core/state/")
}

// IsConsoleAPI reports whether the path of a route belongs to the APIs that Nacos 3 serves on the port of its
// console. Their clients send no context path.
func IsConsoleAPI(route string) bool {
	path, ok := strings.CutPrefix(route, Context)
	return ok && version(path) && isConsoleAPI(path)
}

// isConsoleAPI is like IsConsoleAPI, for a path that starts with its version.
func isConsoleAPI(path string) bool {
	return strings.HasPrefix(path[3:], "/console/") || strings.HasPrefix(path[3:], "/auth/")
}

// Clean normalizes a path prefix: it has a leading slash and no trailing one, and is "" for the root. It
// returns false if the prefix is invalid.
func Clean(prefix string) (string, bool) {
	prefix = strings.Trim(prefix, "/ ")
	if prefix == "" {
		return "", true
	}
	for part := range strings.SplitSeq(prefix, "/") {
		if part == "" || part == "." || part == ".." || strings.Trim(part, allowed) != "" {
			return "", false
		}
	}
	return "/" + prefix, true
}

const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.~"

func firstOf(list string) string {
	first, _, _ := strings.Cut(list, ",")
	return first
}

// trimReferer removes base from the path in the Referer header.
func trimReferer(h *fasthttp.RequestHeader, base string) {
	from := string(h.Peek(fiber.HeaderReferer))
	scheme, rest, ok := strings.Cut(from, "://")
	i := strings.IndexByte(rest, '/')
	if base == "" || !ok || i < 0 {
		return
	}
	path, query, hasQuery := strings.Cut(rest[i:], "?")
	if path, ok = trimDir(path, base); ok {
		if hasQuery {
			path += "?" + query
		}
		h.Set(fiber.HeaderReferer, scheme+"://"+rest[:i]+path)
	}
}

// RewriteResponse replaces paths in response headers with the paths that the client knows.
func (p Paths) RewriteResponse(ctx *fasthttp.RequestCtx) {
	base := Base(ctx)
	if base == "" {
		return
	}
	h := &ctx.Response.Header
	for _, name := range []string{fiber.HeaderLocation, "HX-Replace-Url", "HX-Redirect"} {
		if to := string(h.Peek(name)); local(to) {
			h.Set(name, base+to)
		}
	}
}

func local(to string) bool { return strings.HasPrefix(to, "/") && !strings.HasPrefix(to, "//") }

// links are the HTML attributes that contain paths of this server.
var links = [][]byte{
	[]byte("href"), []byte("src"), []byte("action"), []byte("formaction"), []byte("hx-get"), []byte("hx-post"),
	[]byte("data-activity"), []byte("data-again"), []byte("data-chart"), []byte("data-check"), []byte("data-draft"), []byte("data-drafts"),
	[]byte("data-lanes"), []byte("data-lay-out"), []byte("data-receivers"), []byte("data-zoom"),
}

// HTML prepends `base` to a page's links to this server. Quotes in text and attribute values must already be
// escaped, as they are in template output.
func HTML(page []byte, base string) []byte {
	if base == "" {
		return page
	}
	out := make([]byte, 0, len(page)+len(page)/16)
	for {
		i := bytes.Index(page, []byte(`="/`))
		if i < 0 {
			return append(out, page...)
		}
		value := i + len(`="`)
		name := page[bytes.LastIndexAny(page[:i], " \n\t")+1 : i]
		out = append(out, page[:value]...)
		if !bytes.HasPrefix(page[value:], []byte("//")) && slices.ContainsFunc(links, func(l []byte) bool { return bytes.Equal(l, name) }) {
			out = append(out, base...)
		}
		page = page[value:]
	}
}

// IsRegistry reports whether a mapped path belongs to the API of the MCP registry.
func IsRegistry(path string) bool {
	rest, ok := strings.CutPrefix(path, Context)
	return ok && isMCPRegistry(rest)
}
