// Package access implements Nacos' HTTP API for users, roles and permissions. API versions 1 and 3 differ only in
// paths and envelopes.
//
// Nacos 3.1 ignores some invalid changes but still responds with 200. This package responds with 400 and the
// reason. Password hashes are never returned.
package access

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/localhost"
)

type api struct {
	nacos.Deps
	// envelope wraps the responses to write requests.
	envelope func(data any) any
	// list wraps the responses to list and search requests.
	list func(data any) any
}

func plain(data any) any { return data }

func result(data any) any {
	return nacos.Result{Code: nacos.Success, Message: "success", Data: data}
}

func rest(data any) any { return nacos.Rest("", data) }

type handler func(c *fiber.Ctx, p *nacos.Params) error

// Register adds the routes to r. Their paths start with /nacos.
func Register(r fiber.Router, d nacos.Deps) {
	rt := nacos.Router{Fiber: r, Clock: d.Clock, Switches: d.Switches}
	v1, v3 := &api{d, rest, plain}, &api{d, result, result}
	on := func(a *api, method string, h handler) nacos.Method {
		return nacos.Method{Name: method, Handler: a.serve(h)}
	}
	old := func(method, use string, h handler) nacos.Method {
		return nacos.Method{Name: method, Handler: rt.Gate(nacos.ForConsole, use, v1.serve(h))}
	}
	const one, three = "/nacos/v1/auth", "/nacos/v3/auth"
	for path, a := range map[string]*api{one + "/login": v1, one + "/users/login": v1, three + "/user/login": v3} {
		rt.Add(path, on(a, fiber.MethodPost, a.login))
	}
	rt.Add(one+"/users/admin", old("POST", "POST /v3/auth/user/admin", v1.rejectFirstAdmin))
	rt.Add(one+"/users", old("POST", "POST /v3/auth/user", v1.asAdmin(v1.addUser)), old("PUT", "PUT /v3/auth/user", v1.setPassword),
		old("DELETE", "DELETE /v3/auth/user", v1.asAdmin(v1.removeUser)), old("GET", "GET /v3/auth/user/list", v1.asAdmin(v1.users)))
	rt.Add(one+"/users/search", old("GET", "GET /v3/auth/user/search", v1.asAdmin(v1.findUsers)))
	rt.Add(one+"/roles", old("POST", "POST /v3/auth/role", v1.asAdmin(v1.addRole)), old("DELETE", "DELETE /v3/auth/role", v1.asAdmin(v1.removeRole)), old("GET", "GET /v3/auth/role/list", v1.asAdmin(v1.roles)))
	rt.Add(one+"/roles/search", old("GET", "GET /v3/auth/role/search", v1.asAdmin(v1.findRoles)))
	rt.Add(one+"/permissions", old("POST", "POST /v3/auth/permission", v1.permit(false)), old("DELETE", "DELETE /v3/auth/permission", v1.permit(true)),
		old("GET", "GET /v3/auth/permission/list", func(c *fiber.Ctx, p *nacos.Params) error {
			if p.Has("search") {
				return v1.asAdmin(v1.permissions)(c, p)
			}
			return v1.asAdmin(v1.permitted)(c, p)
		}))

	rt.Add(three+"/user/admin", on(v3, "POST", v3.rejectFirstAdmin))
	rt.Add(three+"/user", on(v3, "POST", v3.asAdmin(v3.addUser)), on(v3, "PUT", v3.setPassword), on(v3, "DELETE", v3.asAdmin(v3.removeUser)))
	rt.Add(three+"/user/list", on(v3, "GET", v3.asAdmin(v3.users)))
	rt.Add(three+"/user/search", on(v3, "GET", v3.asAdmin(v3.findUsers)))
	rt.Add(three+"/role", on(v3, "POST", v3.asAdmin(v3.addRole)), on(v3, "DELETE", v3.asAdmin(v3.removeRole)))
	rt.Add(three+"/role/list", on(v3, "GET", v3.asAdmin(v3.roles)))
	rt.Add(three+"/role/search", on(v3, "GET", v3.asAdmin(v3.findRoles)))
	rt.Add(three+"/permission", on(v3, "POST", v3.permit(false)), on(v3, "DELETE", v3.permit(true)), on(v3, "GET", v3.asAdmin(v3.permitted)))
	rt.Add(three+"/permission/list", on(v3, "GET", v3.asAdmin(v3.permissions)))
}

// serve returns a Fiber handler that parses the parameters, calls h, and converts its errors to responses.
func (a *api) serve(h handler) fiber.Handler {
	return func(c *fiber.Ctx) error {
		p, err := nacos.ParamsOf(c)
		defer p.Release()
		if err == nil {
			err = h(c, p)
		}
		if err == nil {
			return nil
		}
		nacos.LogInternal(c, a.Log, err)
		r := nacos.RefusalOf(err)
		status, text := r.Status, r.Text
		switch {
		case fault.CodeOf(err) == auth.CodeMayNot:
			text = "authorization failed!"
		case fault.KindOf(err) == fault.Conflict, fault.KindOf(err) == fault.NotFound:
			status = fiber.StatusBadRequest // Nacos' status for all invalid arguments here
		}
		return nacos.SendContainerError(c, a.Clock, status, text)
	}
}

// asAdmin returns a handler that calls h with the sender's access to all accounts.
func (a *api) asAdmin(h func(*fiber.Ctx, *nacos.Params, *ops.Administration) error) handler {
	return func(c *fiber.Ctx, p *nacos.Params) error {
		admin, err := a.Ops.Accounts.Manage(a.Caller(c))
		if err != nil {
			return err
		}
		return h(c, p, admin)
	}
}

func send(c *fiber.Ctx, v any) error { return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, v) }

// requireParams returns the values of required parameters.
func requireParams(p *nacos.Params, names ...string) ([]string, error) {
	values := make([]string, len(names))
	for i, name := range names {
		v, ok := p.Get(name)
		if !ok {
			return nil, fault.New(fault.Invalid, "Required parameter '%s' is not present.", name)
		}
		values[i] = v
	}
	return values, nil
}

// granted is the response to a login, which is the same in all versions.
type granted struct {
	Token  string `json:"accessToken"`
	TTL    int64  `json:"tokenTtl"` // in seconds
	Admin  bool   `json:"globalAdmin"`
	Person string `json:"username"`
}

// idleTTL is the lifetime of a login in seconds if authentication is disabled. Some SDKs keep their token
// until it expires, even if the server rejects it. With a short lifetime, they log in again soon after
// authentication is enabled.
const idleTTL = 300

func (a *api) login(c *fiber.Ctx, p *nacos.Params) error {
	values, err := requireParams(p, "username", "password")
	if err != nil {
		return err
	}
	ttl := int64(auth.TokenLife.Seconds())
	if !a.Info.AuthEnabled {
		ttl = idleTTL
	}
	code, _ := p.Get("code")
	u, err := a.Ops.Logins.Clients.CheckWithCode(c.UserContext(), values[0], values[1], code, a.ClientIP(c))
	isCommand := c.Get(apitypes.HeaderLogin) == apitypes.LoginSession
	if fault.CodeOf(err) == auth.CodeNeedsCode {
		c.Set(apitypes.HeaderLogin, "code")
		if isCommand && code == "" { // no failed login: the command asks for the code next
			return err
		}
	}
	required := a.Info.AuthEnabled || localhost.IsOtherHost(c)
	if required {
		err = a.Ops.Logins.ExplainRefusal(err, localhost.IsOtherHost(c))
		a.Ops.Clients.NoteTokenRequest(nacos.ClientOf(c, a.ClientIP(c), values[0]), err)
	}
	switch {
	case err != nil && required:
		return a.Ops.Logins.RecordRejection(c.UserContext(), auth.Attempt{Name: values[0], IP: a.ClientIP(c)}, err)
	case err != nil:
		a.Ops.Logins.Log.LogAllowed(values[0], a.ClientIP(c), err)
		return send(c, granted{Token: auth.PlaceholderToken, TTL: ttl, Person: values[0]})
	}
	token := values[1] // an API token instead of a password is already an access token
	switch {
	case u.Token != nil:
	case isCommand:
		token, err = a.Ops.Logins.AccessTokens.IssueForCommand(c.UserContext(), u, a.ClientIP(c))
	default:
		token, err = a.Ops.Logins.AccessTokens.Issue(u)
	}
	if err != nil {
		return err
	}
	c.Set(fiber.HeaderAuthorization, "Bearer "+token)
	return send(c, granted{token, ttl, u.HasRole(auth.RoleAdmin), u.Name})
}

// rejectFirstAdmin rejects Nacos' request to create the first administrator, because anyone could send it. The setup
// link in the server log replaces it.
func (a *api) rejectFirstAdmin(c *fiber.Ctx, _ *nacos.Params) error {
	if a.Ops.Logins.Setup.Needed() {
		return fault.New(fault.Denied, "create the first administrator with the link in the server's log, or set NACRE_ADMIN_PASSWORD and restart")
	}
	const taken = "have admin user cannot use it"
	if strings.HasPrefix(c.Path(), "/nacos/v3/") {
		return send(c, nacos.Result{Code: 409, Message: taken + "."})
	}
	return send(c, nacos.RestOf(409, "", taken))
}

func (a *api) addUser(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	values, err := requireParams(p, "username", "password")
	if err != nil {
		return err
	}
	if err := admin.AddUser(c.UserContext(), admin.By, values[0], values[1]); err != nil {
		return err
	}
	return send(c, a.envelope("create user ok!"))
}

func (a *api) setPassword(c *fiber.Ctx, p *nacos.Params) error {
	values, err := requireParams(p, "username", "newPassword")
	if err != nil {
		return err
	}
	if err := a.Ops.Accounts.SetPassword(c.UserContext(), a.Caller(c), values[0], values[1], nacos.LoginOf(c).Password); err != nil {
		return err
	}
	return send(c, a.envelope("update user ok!"))
}

func (a *api) removeUser(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	values, err := requireParams(p, "username")
	if err != nil {
		return err
	}
	if err := admin.RemoveUser(c.UserContext(), admin.By, values[0]); err != nil && fault.KindOf(err) != fault.NotFound {
		return err
	}
	return send(c, a.envelope("delete user ok!"))
}

type user struct {
	Name     string `json:"username"`
	Password string `json:"password"` // always empty
}

func (a *api) users(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	var all []user
	for _, u := range admin.Users() {
		if matches(p, "username", u.Name) {
			all = append(all, user{Name: u.Name})
		}
	}
	return sendPage(a, c, p, all)
}

func (a *api) findUsers(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	var names []string
	for _, u := range admin.Users() {
		names = append(names, u.Name)
	}
	return a.sendFound(c, p, "username", names)
}

func (a *api) addRole(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	values, err := requireParams(p, "role", "username")
	if err != nil {
		return err
	}
	if values[0] == auth.RoleAdmin {
		return fault.New(fault.Invalid, "role '%s' is not permitted to create; an administrator gives it in the console", values[0])
	}
	switch changed, err := admin.SetRole(c.UserContext(), admin.By, values[0], false, values[1]); {
	case err != nil:
		return err
	case changed == 0:
		return fault.New(fault.Conflict, "user '%s' already bound to the role '%s'", values[1], values[0])
	}
	return send(c, a.envelope("add role ok!"))
}

// removeRole removes a role from a user, or from all users if none is named. A deleted user has lost its roles already.
func (a *api) removeRole(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	values, err := requireParams(p, "role")
	if err != nil {
		return err
	}
	name := p.Text("username")
	from := []string{name}
	if nacos.Blank(name) {
		from = nil
		for _, u := range admin.Users() {
			if u.HasRole(values[0]) {
				from = append(from, u.Name)
			}
		}
	}
	_, err = admin.SetRole(c.UserContext(), admin.By, values[0], true, from...)
	if deleted := !nacos.Blank(name) && fault.KindOf(err) == fault.NotFound; err != nil && !deleted {
		return err
	}
	return send(c, a.envelope("delete role of user "+name+" ok!"))
}

type binding struct {
	Role string `json:"role"`
	Name string `json:"username"`
}

func (a *api) roles(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	var all []binding
	for _, u := range admin.Users() {
		for _, role := range u.Roles {
			if matches(p, "username", u.Name) && matches(p, "role", role) {
				all = append(all, binding{role, u.Name})
			}
		}
	}
	slices.SortFunc(all, func(a, b binding) int {
		return cmp.Or(strings.Compare(a.Role, b.Role), strings.Compare(a.Name, b.Name))
	})
	return sendPage(a, c, p, all)
}

func (a *api) findRoles(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	return a.sendFound(c, p, "role", admin.Roles())
}

// permit returns a handler that grants a permission or, if revoke is true, revokes it.
func (a *api) permit(revoke bool) handler {
	done := "add permission ok!"
	if revoke {
		done = "delete permission ok!"
	}
	return a.asAdmin(func(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
		perm, err := permissionOf(p)
		if err != nil {
			return err
		}
		if _, err := admin.Permit(c.UserContext(), admin.By, revoke, perm); err != nil {
			return err
		}
		return send(c, a.envelope(done))
	})
}

func permissionOf(p *nacos.Params) (auth.Permission, error) {
	values, err := requireParams(p, "role", "resource", "action")
	if err != nil {
		return auth.Permission{}, err
	}
	return auth.Permission{Role: values[0], Resource: values[1], Action: values[2]}, nil
}

// permitted responds with true if a role has exactly this permission, or a permission for the same resource
// whose actions include the requested one.
func (a *api) permitted(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	perm, err := permissionOf(p)
	if err != nil {
		return err
	}
	granted := slices.ContainsFunc(admin.Permissions(), func(one auth.Permission) bool {
		return one.Role == perm.Role && one.Resource == perm.Resource && one.Allows(perm.Action, "")
	})
	return send(c, result(granted))
}

type permission struct {
	Role     string `json:"role"`
	Resource string `json:"resource"`
	Action   string `json:"action"`
}

func (a *api) permissions(c *fiber.Ctx, p *nacos.Params, admin *ops.Administration) error {
	var all []permission
	for _, one := range admin.Permissions() {
		if matches(p, "role", one.Role) {
			all = append(all, permission(one))
		}
	}
	return sendPage(a, c, p, all)
}
