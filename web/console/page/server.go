// Package page contains what the console's sections share: requests with their session, language and
// namespace, the page layout, links, forms, paging and errors.
//
// Each section declares itself with a Section. Sections may import this package and its subpackages, but not
// each other.
package page

import (
	"context"
	"log/slog"
	"time"

	"github.com/gofiber/fiber/v2"
	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/static"
	"github.com/nacre-server/nacre/web/sso"
)

// Deps contains the console's dependencies. All are required unless a comment allows nil.
type Deps struct {
	Ops        *ops.Ops
	Promotions *promote.Service
	Settings   settings.Settings
	Clock      clock.Clock
	Log        *slog.Logger
	// Started is the server's start time.
	Started time.Time
	// Version is the version of Nacre.
	Version string
	// Port and GRPCPort are the ports that clients connect to.
	Port, GRPCPort int
	// Ready returns nil if the node is ready, otherwise the reason. It must not block.
	Ready func() error
	// ReadOnly reports whether the server refuses writes, but serves reads and discovery.
	ReadOnly func() bool
	// RefusesReads reports whether the server serves no configurations.
	RefusesReads func() bool
	// SSO is the OpenID Connect provider, nil if SSO isn't configured.
	SSO *sso.Provider
	// ClientIP returns the IP address of a request's client.
	ClientIP func(*fiber.Ctx) string
	// Draining is canceled when the server shuts down.
	Draining context.Context
	// Members returns the known cluster members, reachable or not. It is nil on a standalone node.
	Members func() []cluster.Member
	// MinTimeout is the least time that WithTimeout grants. Tests raise it, because they starve each other.
	MinTimeout time.Duration
}

// WithTimeout limits the wait for a part of a page that the rest can do without.
func (d *Deps) WithTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, max(timeout, d.MinTimeout))
}

// Server serves the pages of all sections.
type Server struct {
	Deps
	// SignIn responds to requests that lack a valid session, a valid CSRF token or the required permission.
	SignIn     Handler
	sections   []*Section
	registered []Route
	// pages has the handlers of GET requests, by their path.
	pages map[string]fiber.Handler

	announcementLog rate.Sometimes
}

// Register adds the routes of all sections to r, which must be the root router, and returns them. The navigation
// lists the sections in the given order.
func Register(r fiber.Router, d Deps, signIn Handler, sections ...*Section) []Route {
	s := &Server{Deps: d, SignIn: signIn, sections: sections, pages: make(map[string]fiber.Handler)}
	r.Get(static.Prefix+":name", serveStatic)
	r.Get("/console/standing", s.serveStatus)
	if d.Settings.AnnouncementFile != "" {
		s.announcementLog.Interval = time.Minute
		r.Get("/console/announcement", s.serveAnnouncement)
	}
	public := &Router{Server: s, routes: r, access: Public}
	public.Get("/console", func(r *Request) error { return r.Redirect(PathHome) })
	public.Get("/console/prefs", (*Request).savePreferences)
	for _, section := range sections {
		if router := public.For(section.Access); section.Routes != nil {
			section.Routes(router)
		} else {
			router.Get(section.Path, firstTab(section.Path))
		}
	}
	r.All("/console/*", s.handler(AdminsWrite, (*Request).NotFound))
	return s.registered
}
