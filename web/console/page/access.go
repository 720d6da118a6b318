package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/login"
	"github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page/cookie"
)

// Access defines who can use a page.
type Access int

const (
	// AdminsWrite is for pages about the whole server. Users who may read everything can view them, and only
	// administrators can make changes.
	AdminsWrite Access = iota
	// Members is for pages that any user with permissions can use. The operations decide what they show
	// and change.
	Members
	// ConfigAccess is for pages and forms about one configuration, identified by the fields ns, group and dataId.
	// It requires permission to read the configuration or, for POST requests, to write it.
	ConfigAccess
	// ServiceAccess is like ConfigAccess, for the service in the fields ns, group and name.
	ServiceAccess
	// Admins lets only administrators use the page.
	Admins
	// Users lets all signed-in users use the page, even without any permission.
	Users
	// Public needs no login.
	Public
)

// handler checks the origin, session, CSRF token and permissions before it calls serve.
func (s *Server) handler(access Access, serve Handler) fiber.Handler {
	return func(c *fiber.Ctx) error {
		r, outOfDate := s.newCurrentRequest(c, access)
		write := r.IsWrite()
		switch {
		case outOfDate != nil:
			return r.answer(outOfDate)
		case write && access == Public && !r.IsFromOwnPage():
			return r.RejectForm()
		case access == Public:
			return r.answer(serve(r))
		case r.User == nil, write && !r.IsOwnForm(), access != Users && !r.IsMember(r.User):
			return s.SignIn(r)
		case r.NeedsTwoFactor() && !strings.HasPrefix(c.Path(), PathTwoFactor) && c.Path() != PathLogout:
			if r.WantsJSON() {
				return r.answer(fault.New(fault.Denied, "%s", login.AccountTextsIn(r.Words).Required))
			}
			if write {
				return s.SignIn(r)
			}
			return r.Redirect(PathTwoFactor)
		}
		if r.ambiguous != nil {
			r.Namespace = resource.DefaultNamespace
			return r.answer(r.ambiguous)
		}
		if err := resource.CheckNamespace(r.Namespace); err != nil { // checked because pages show shell commands that contain it
			r.Namespace = resource.DefaultNamespace
			return r.answer(fault.Wrap(fault.Invalid, err, "%s", err.Error()))
		}
		if err := r.denial(access); err != nil {
			r.reportDenied(err)
			return r.answer(err)
		}
		return r.answer(serve(r))
	}
}

// newCurrentRequest is like newRequest, but first catches up with the cluster if this node doesn't know the session, or
// the user seems to lack the permission for the page. It returns an error if catching up fails, unless the page is public.
func (s *Server) newCurrentRequest(c *fiber.Ctx, access Access) (*Request, error) {
	ctx := c.UserContext()
	err := s.Ops.Logins.Sessions.Await(ctx, cookie.Session(c))
	r := s.newRequest(c)
	if r.User != nil && r.lacksPermission(access) {
		err = s.Ops.Logins.CatchUp(ctx, auth.Miss{})
		r = s.newRequest(c)
	}
	if access == Public {
		return r, nil
	}
	return r, err
}

func (r *Request) lacksPermission(access Access) bool {
	return access != Users && !r.IsMember(r.User) || r.denial(access) != nil
}

// NeedsTwoFactor reports whether the user must set up a second factor before using the console.
func (r *Request) NeedsTwoFactor() bool {
	return r.Ops.Logins.TwoFactor.SetupRequired(r.User, r.Session)
}

// Permits reports whether a user can perform an action on pages with the given access level: view them (auth.View),
// submit their forms (auth.Write), or reveal their secrets (auth.Read). For ConfigAccess and ServiceAccess, x is
// the page's configuration or service.
func (d *Deps) Permits(u *auth.User, access Access, action string, x auth.Resource) bool {
	c := d.callerOf(u)
	switch access {
	case Admins:
		return c.IsAdmin()
	case AdminsWrite:
		return c.IsAdmin() || (action == auth.View || action == auth.Read) && c.May(action, auth.All(auth.Configs)) && c.May(action, auth.All(auth.Services))
	case ConfigAccess, ServiceAccess:
		return c.May(action, x)
	case Members:
		return d.IsMember(u)
	}
	return true
}

// callerOf returns a user of the console for questions about permissions. Without one, it may do nothing.
func (d *Deps) callerOf(u *auth.User) ops.Caller {
	if u == nil {
		return ops.Caller{}
	}
	return d.Ops.CallerOf(u, ops.Origin{Via: journal.ByConsole})
}

// denial returns a Denied fault if the user can't use a page with the given access level.
func (r *Request) denial(access Access) error {
	action := auth.View
	if r.IsWrite() {
		action = auth.Write
	}
	switch access {
	case Admins, AdminsWrite:
		if r.Permits(r.User, access, action, auth.Resource{}) {
			return nil
		}
		if access == AdminsWrite && action == auth.View {
			return r.require(action, auth.Resource{})
		}
		return fault.New(fault.Denied, "%s", i18n.Fill(users.TextsIn(r.Words).AdminsOnly, r.User.Name, auth.RoleAdmin)).WithCode(auth.CodeMayNot)
	case ConfigAccess, ServiceAccess:
		ns, group := cmp.Or(r.Value("ns"), resource.DefaultNamespace), r.Value("group")
		if access == ConfigAccess {
			return r.require(action, auth.OfConfig(config.Key{Namespace: ns, Group: group, DataID: r.Value("dataId")}))
		}
		return r.require(action, auth.OfService(naming.Key{Namespace: ns, Group: cmp.Or(group, resource.DefaultGroup), Name: r.Value("name")}))
	}
	return nil
}

// canOpen reports whether the user can open the main page of a section.
func (r *Request) canOpen(access Access) bool {
	return access == ConfigAccess || access == ServiceAccess || r.Permits(r.User, access, auth.View, auth.Resource{})
}

// CanOpen reports whether the user can open the section at path. Pages use it to hide links that would fail.
func (r *Request) CanOpen(path string) bool {
	return slices.ContainsFunc(r.sections, func(s *Section) bool { return s.Path == path && r.canOpen(s.Access) })
}

// IsAdmin reports whether the user is an administrator, who may make all changes and see secrets such as
// password hashes.
func (r *Request) IsAdmin() bool { return r.callerOf(r.User).IsAdmin() }

// IsMember reports whether a user has at least one permission. Users without permissions can't view the
// console.
func (d *Deps) IsMember(u *auth.User) bool { return d.callerOf(u).IsMember() }

// CanWrite reports whether the user may change everything that x covers. Pages use it to hide buttons that
// would fail.
func (r *Request) CanWrite(x auth.Resource) bool { return r.callerOf(r.User).May(auth.Write, x) }

// CanWriteSome reports whether the user may change at least a part of what x covers.
func (r *Request) CanWriteSome(x auth.Resource) bool {
	return r.callerOf(r.User).MaySome(auth.Write, x)
}

// require returns a Denied fault unless the user may do an action on everything that x covers.
func (r *Request) require(action string, x auth.Resource) error {
	return r.callerOf(r.User).RequirePermission(action, x)
}

// reportDenied records a denied request in the audit log.
func (r *Request) reportDenied(err error) {
	r.Ops.Logins.Log.RecordDenial(r.Ctx.UserContext(), auth.Attempt{Name: r.User.Name, IP: r.ClientIP(r.Ctx), Request: r.Ctx.Method() + " " + r.Ctx.Path()}, err)
}
