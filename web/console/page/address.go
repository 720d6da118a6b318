package page

import (
	"cmp"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/mount"
	"github.com/nacre-server/nacre/web/origin"
)

// Here returns the path and query of the current page. For write requests it returns the address from KeepForm or
// else PathHome, because a link can't repeat a form submission.
func (r *Request) Here() string {
	if r.IsWrite() {
		return cmp.Or(r.address, PathHome)
	}
	q, err := url.ParseQuery(string(r.Ctx.Request().URI().QueryString()))
	if err != nil || len(q) == 0 {
		return r.Ctx.Path()
	}
	return r.Ctx.Path() + "?" + q.Encode()
}

// maxPath is the maximum length of a redirect target in bytes.
const maxPath = 8 << 10

// LocalPath returns path if it points to this server, otherwise PathHome. Every redirect target taken from a
// request must pass through it to prevent open redirects.
func LocalPath(path string) string {
	u, err := url.Parse(path)
	if err != nil || len(path) > maxPath || u.Scheme != "" || u.Host != "" || u.User != nil ||
		!strings.HasPrefix(path, "/") || strings.HasPrefix(path, "//") || strings.ContainsAny(path, "\\\r\n") {
		return PathHome
	}
	return path
}

// BackOr returns the URL in the form field or query parameter "back", or path if there is none.
func (r *Request) BackOr(path string) string {
	if back := LocalPath(r.Value("back")); back != PathHome {
		return back
	}
	return path
}

// PlainHost matches hosts that need no quoting in a shell command.
var PlainHost = regexp.MustCompile(`^[A-Za-z0-9._-]+(:[0-9]{1,5})?$|^\[[0-9A-Fa-f:.]+\](:[0-9]{1,5})?$`)

// maxAddress is the maximum length of an origin in bytes.
const maxAddress = 300

// BrowserAddress returns the origin in the browser's address bar, as the console's script has reported it. It is "" if
// it is unknown.
func (r *Request) BrowserAddress() string {
	address := origin.OfScript(&r.Ctx.Request().Header)
	if address == "" && r.User != nil {
		address = cookie.Address(r.Ctx)
	}
	scheme, host, _ := strings.Cut(address, "://")
	isWeb := scheme == "http" || scheme == "https"
	if !isWeb || len(address) > maxAddress || !PlainHost.MatchString(host) {
		return ""
	}
	return address
}

// Origin returns the base URL that the browser used to reach this server, including any proxy path prefix.
func (r *Request) Origin() string {
	if address := r.BrowserAddress(); address != "" {
		return address + mount.Root(r.Ctx.Context())
	}
	return r.RequestedOrigin()
}

// RequestedOrigin is like Origin, but goes by the Host header, which a proxy may have replaced. Clients control that
// header, so if it doesn't match PlainHost, the http-addr setting is used instead.
func (r *Request) RequestedOrigin() string {
	host, scheme := r.Ctx.Hostname(), "http"
	if !PlainHost.MatchString(host) {
		host = r.Settings.HTTPAddr
	}
	if r.Ctx.Secure() {
		scheme = "https"
	}
	return scheme + "://" + host + mount.Root(r.Ctx.Context())
}

// APIOrigin returns the base URL of the APIs. It differs from Origin if the console has its own address
// (console-addr).
func (r *Request) APIOrigin() string {
	at := r.Origin()
	u, err := url.Parse(at)
	if err != nil || !mount.IsConsole(r.Ctx.Context()) {
		return at
	}
	u.Host = net.JoinHostPort(u.Hostname(), strconv.Itoa(r.Port))
	return u.String()
}
