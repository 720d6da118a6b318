package nacos

import (
	"context"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Class is the group of deprecated paths that a path belongs to. Each group has a switch in Nacos 3.
type Class uint8

// Classes of deprecated paths. The zero value, Current, is for paths that are not deprecated.
const (
	Current Class = iota
	ForClients
	ForAdmins
	ForConsole
)

// Switches enable the groups of deprecated paths. Paths of a disabled group respond with status 410.
type Switches struct{ Clients, Admins, Console bool }

func (s Switches) off(class Class) (property string, off bool) {
	switch class {
	case ForClients:
		return "client", !s.Clients
	case ForAdmins:
		return "admin", !s.Admins
	case ForConsole:
		return "console", !s.Console
	}
	return "", false
}

// Method is an HTTP method of a path.
type Method struct {
	// Name is GET, POST, PUT, DELETE or PATCH. GET also handles HEAD.
	Name    string
	Handler fiber.Handler
}

// Get returns the method GET with the handler h.
func Get(h fiber.Handler) Method { return Method{fiber.MethodGet, h} }

// Post returns the method POST with the handler h.
func Post(h fiber.Handler) Method { return Method{fiber.MethodPost, h} }

// Put returns the method PUT with the handler h.
func Put(h fiber.Handler) Method { return Method{fiber.MethodPut, h} }

// Delete returns the method DELETE with the handler h.
func Delete(h fiber.Handler) Method { return Method{fiber.MethodDelete, h} }

// EveryMethod returns all methods with the same handler.
func EveryMethod(h fiber.Handler) []Method {
	var list []Method
	for _, name := range [...]string{"GET", "POST", "PUT", "DELETE", "PATCH"} {
		list = append(list, Method{name, h})
	}
	return list
}

// Router registers paths and handles methods and slashes as Nacos' framework does: unsupported methods get 405 with
// an Allow header, OPTIONS is supported, and paths with a trailing slash get 404. Package mount removes that
// slash in v1 and v2.
type Router struct {
	Fiber fiber.Router
	Clock clock.Clock
	// Switches are the switches for deprecated paths.
	Switches Switches
	// Strong is Deps.Strong. It is called before each read with the header "Nacre-Consistency: strong".
	Strong func(context.Context) error
	// Staleness is Deps.Staleness. Reads of configurations report it in a header.
	Staleness func() time.Duration
	// NoMethod handles methods that a path doesn't support. If it is nil, the response is 405.
	NoMethod fiber.Handler
}

// Add registers a path. Pass its methods in the order of Nacos' Allow header.
func (r Router) Add(path string, methods ...Method) {
	d := &dispatcher{clock: r.Clock, methods: methods, noMethod: r.NoMethod, strong: r.Strong}
	if strings.Contains(path, "/cs/") {
		d.staleness = r.Staleness
	}
	names := make([]string, 0, len(methods))
	all := make([]string, 0, len(methods)+2)
	for _, m := range methods {
		names, all = append(names, m.Name), append(all, m.Name)
		if m.Name == fiber.MethodGet {
			all = append(all, fiber.MethodHead)
			d.get = m.Handler
		}
	}
	d.allow = strings.Join(names, ", ")
	d.options = strings.Join(append(all, fiber.MethodOptions), ",")
	r.Fiber.All(path, d.serve)
}

type dispatcher struct {
	clock          clock.Clock
	methods        []Method
	get, noMethod  fiber.Handler
	allow, options string
	strong         func(context.Context) error
	staleness      func() time.Duration
}

const (
	// HeaderConsistency, when set to Strong, requests a read that sees every write acknowledged by any node.
	HeaderConsistency = "Nacre-Consistency"
	Strong            = "strong"
	// HeaderStaleness is the time in ms since the node was last known to be up to date with the cluster, or
	// "unknown".
	HeaderStaleness = "Nacre-Staleness-Ms"
)

func (d *dispatcher) serve(c *fiber.Ctx) error {
	if p := c.Path(); len(p) > 1 && p[len(p)-1] == '/' {
		return SendNotFound(c, d.clock)
	}
	method := c.Method()
	if d.get != nil && (method == fiber.MethodGet || method == fiber.MethodHead) {
		if d.strong != nil && string(c.Request().Header.Peek(HeaderConsistency)) == Strong {
			if err := d.strong(c.UserContext()); err != nil {
				return SendContainerError(c, d.clock, fiber.StatusServiceUnavailable, fault.TextOf(err))
			}
		}
		setStaleness(c, d.staleness)
		return d.get(c)
	}
	for i := range d.methods {
		if d.methods[i].Name == method {
			return d.methods[i].Handler(c)
		}
	}
	if method == fiber.MethodOptions {
		c.Set(fiber.HeaderAllow, d.options)
		contentType := ""
		if underConfigV1(c) {
			contentType = JSONUTF8
		}
		return SendText(c, fiber.StatusOK, contentType, "")
	}
	if d.noMethod != nil {
		return d.noMethod(c)
	}
	c.Set(fiber.HeaderAllow, d.allow)
	return SendContainerError(c, d.clock, fiber.StatusMethodNotAllowed, "Method '"+method+"' is not supported.")
}

// Gate returns h if `class` is enabled. Otherwise it returns a handler that responds with 410 and names the
// replacement API. `use` is the replacement's method and path, such as "GET /v3/admin/cs/config", or empty.
func (r Router) Gate(class Class, use string, h fiber.Handler) fiber.Handler {
	if handler := r.Gone(class, use); handler != nil {
		return handler
	}
	return h
}

// Gone returns the handler that responds with 410 if class is disabled, otherwise nil. See Gate.
func (r Router) Gone(class Class, use string) fiber.Handler {
	property, off := r.Switches.off(class)
	if !off {
		return nil
	}
	message := "Current API will be deprecated, "
	setting := "`nacos.core.api.compatibility." + property + ".enabled=true`, here the setting `api-compat-" + property + "`."
	if use == "" {
		message += "If wanted continue to use, please set " + setting
	} else {
		method, path, _ := strings.Cut(use, " ")
		if !strings.HasPrefix(path, "{") { // one of Nacos' messages lacks the leading '$'
			path = "${contextPath:nacos}" + path
		}
		message += "please use API(s) `" + method + " " + path + "` instead, or set " + setting
	}
	return r.gone(message)
}

// Inner returns a handler for deprecated paths that were only used between Nacos servers.
func (r Router) Inner() fiber.Handler {
	return func(c *fiber.Ctx) error {
		return r.gone("Old Inner API " + c.Path() + " is deprecated")(c)
	}
}

func (r Router) gone(message string) fiber.Handler {
	text := `{"code":40000,"message":"` + message + `"}`
	return func(c *fiber.Ctx) error {
		return SendContainerError(c, r.Clock, fiber.StatusGone, text)
	}
}
