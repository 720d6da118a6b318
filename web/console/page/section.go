package page

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/i18n"
)

// Section is a part of the console. The navigation, the command palette and the keyboard help are built from
// the sections.
type Section struct {
	// Path is the path of the section's main page.
	Path string
	// Title returns the text in the navigation. If it is nil, the section isn't listed there.
	Title func(*i18n.Words) string
	// Icon is a name from views/components/icons.go.
	Icon string
	// Key is the letter that opens the section when pressed after G, "" for none.
	Key string
	// In is the path of the menu item of which the section is a tab, "" if it is a menu item itself. If NoTab is set,
	// only the palette and the item's pages link to the section.
	In    string
	NoTab bool
	// Scoped reports whether the main page follows the namespace switcher, including "All namespaces": see
	// Request.Scope.
	Scoped bool
	// PerNamespace reports whether the pages show one namespace. If the section is also Scoped, that is the default.
	PerNamespace bool
	// Access defines who can use the pages. Single routes can override it with Router.For.
	Access Access
	// Needs is a resource kind, such as services. If it is set, the navigation hides the section from users who
	// can't read any resource of that kind.
	Needs auth.Kind
	// Shown, if set, reports whether the section has anything to show. Otherwise the navigation hides it.
	Shown func(*Request) bool
	// Waiting returns the number of items in a namespace ("" for all) that need the user's attention. The navigation
	// shows this number. Waiting may be nil.
	Waiting func(r *Request, scope string) int
	// Urgent shows that number as an alarm.
	Urgent bool
	// Routes is nil for a menu item that has only tabs.
	Routes func(*Router)
}

// Handler handles a request. If it returns an error, the user gets an error page or, for a form, its page with the reason.
type Handler func(*Request) error

// With adapts the methods of a section's view type to handlers. For each request, it calls `view` to create the
// receiver.
func With[V any](view func(*Request) V) func(func(V) error) Handler {
	return func(serve func(V) error) Handler {
		return func(r *Request) error { return serve(view(r)) }
	}
}

// WithChecked is like With for a view whose creation can be refused.
func WithChecked[V any](view func(*Request) (V, error)) func(func(V) error) Handler {
	return func(serve func(V) error) Handler {
		return func(r *Request) error {
			v, err := view(r)
			if err != nil {
				return err
			}
			return serve(v)
		}
	}
}

// Router registers the routes of a section.
type Router struct {
	*Server
	routes fiber.Router
	access Access
}

// For returns a router that registers pages with a different access level from the section's.
func (r *Router) For(a Access) *Router { return &Router{Server: r.Server, routes: r.routes, access: a} }

// Get registers a page.
func (r *Router) Get(path string, h Handler) {
	r.registered = append(r.registered, Route{fiber.MethodGet, path, r.access})
	r.pages[path] = r.handler(r.access, h)
	r.routes.Get(path, r.pages[path])
}

// Post registers the target of a form.
func (r *Router) Post(path string, h Handler) {
	r.registered = append(r.registered, Route{fiber.MethodPost, path, r.access})
	r.routes.Post(path, r.handler(r.access, h))
}

// Route is a registered page or form with its access.
type Route struct {
	Method, Path string
	Access       Access
}
