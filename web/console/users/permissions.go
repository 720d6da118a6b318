package users

import (
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	pathRights = page.PathUsers + "/check"
	// In addition to the resource kinds, the permission check offers kindServer for server-wide pages and
	// kindAccounts for administrator-only pages.
	kindServer   auth.Kind = "server"
	kindAccounts auth.Kind = "accounts"
	// maxAnswers is the maximum number of permissions listed in the result of a permission check.
	maxAnswers = 100
)

// directoryNotice returns a warning if the LDAP directory can't be used, otherwise "".
func (v *view) directoryNotice() string {
	err := v.admin.Directory.Problem()
	if err == nil {
		return ""
	}
	return i18n.Fill(views.TextsIn(v.Words).DirectoryProblem, textview.Short(err.Error()))
}

// authNotice returns a warning if authentication is off, because permissions then don't restrict
// applications. Otherwise it returns "".
func (v *view) authNotice() string {
	if v.Settings.Auth {
		return ""
	}
	return views.TextsIn(v.Words).AuthOff
}

// permissions returns the table of the permissions for which keep returns true. If there are none, the table
// shows the given text instead.
func (v *view) permissions(none string, keep func(auth.Permission) bool) views.Permissions {
	m := views.Permissions{Texts: views.TextsIn(v.Words), None: none}
	for _, p := range v.admin.Permissions() {
		if keep(p) {
			m.Rows = append(m.Rows, v.permission(p))
		}
	}
	return m
}

func (v *view) permission(p auth.Permission) views.Permission {
	w := views.TextsIn(v.Words)
	r := views.Permission{Role: roleLink(p.Role), Resource: p.Resource, Action: p.Action, Access: accessText(w, p.Action)}
	on, ok := p.On()
	if !ok {
		r.Kind, r.Custom = w.CustomPattern, true
		return r
	}
	r.Kind = kindName(w, on.Kind)
	r.Name, r.Group = on.Name, on.Group
	if on.Namespace != "" {
		r.Namespace = v.NamespaceName(on.Namespace)
	}
	return r
}

// readResource reads a resource and an action from the request.
func (v *view) readResource() (on auth.Resource, action string) {
	part := func(name string) string { return strings.TrimSpace(v.Value(name)) }
	on = auth.Resource{Namespace: part("ns"), Group: part("group"), Kind: auth.Kind(part("kind")), Name: part("name")}
	switch on.Kind {
	case auth.Locks:
		on = auth.OfLock(on.Name)
	case auth.AI:
		on = auth.OfAI(on.Namespace, on.Name)
	}
	return on, part("action")
}

// readPermissions reads the permissions from the form. If the form has a resource name but no kind, it returns two
// permissions: one for configurations and one for services.
func (v *view) readPermissions(role string) (list []auth.Permission) {
	on, action := v.readResource()
	text := v.Ctx.FormValue("resource")
	if v.Ctx.FormValue("take") == "" { // permissions to be deleted must match exactly
		text = strings.TrimSpace(text)
	}
	if text != "" {
		return []auth.Permission{{Role: role, Resource: text, Action: action}}
	}
	kinds := []auth.Kind{on.Kind}
	if on.Kind == "" && on.Name != "" {
		kinds = []auth.Kind{auth.Configs, auth.Services}
	}
	for _, on.Kind = range kinds {
		list = append(list, auth.Permission{Role: role, Resource: on.String(), Action: action})
	}
	return list
}

// hasUnusedGroup reports whether the form for a new permission has a group that its kind of resources can't have. Dropping the group
// would grant more than was entered.
func (v *view) hasUnusedGroup() bool {
	on, _ := v.readResource()
	group := strings.TrimSpace(v.Value("group"))
	return v.IsWrite() && v.Ctx.FormValue("resource") == "" && group != "" && group != "*" && group != on.Group
}

// permitForm returns the form for a new permission, filled with the submitted values and the given error, ""
// for none.
func (v *view) permitForm(wrong string) views.PermissionForm {
	w := views.TextsIn(v.Words)
	on, action := v.readResource()
	if !v.IsWrite() && !v.Ctx.Context().QueryArgs().Has("ns") {
		on.Namespace = resource.DefaultNamespace // selecting all namespaces must be an explicit choice
	}
	f := views.PermissionForm{
		Namespaces: v.NamespaceOptions(on.Namespace),
		Kinds: page.Select(string(on.Kind), components.Option{Text: w.Everything},
			components.Option{Value: string(auth.Configs), Text: w.Configs},
			components.Option{Value: string(auth.Services), Text: w.Services}, components.Option{Value: string(auth.Locks), Text: w.Locks},
			components.Option{Value: string(auth.AI), Text: w.AI}),
		Actions:  actionOptions(w, action, auth.Read, auth.Write, auth.ReadWrite, auth.View, auth.ViewWrite, auth.Emergency),
		Group:    components.Field{Name: "group", Label: w.Group, Value: on.Group, Hint: w.GroupHint, Autocomplete: "off"},
		Name:     components.Field{Name: "name", Label: w.Name, Value: on.Name, Hint: w.NameHint, Autocomplete: "off"},
		Resource: components.Field{Name: "resource", Label: w.Text, Value: v.Ctx.FormValue("resource"), Hint: w.TextHint, Autocomplete: "off"},
	}
	switch {
	case f.Resource.Value != "":
		f.Resource.Error = wrong
	case v.hasUnusedGroup():
		f.Group.Value, f.Group.Error = v.Value("group"), wrong
	default:
		f.Name.Error = wrong
	}
	return f
}

// check shows whether a user has a permission. If no user is given, it lists the users who have it.
func (v *view) check() error {
	w := views.TextsIn(v.Words)
	on, action := v.readResource()
	name := strings.TrimSpace(v.Ctx.Query("user"))
	m := views.Check{
		Head: v.head(pathRights, w.Check),
		User: components.Field{Name: "user", Label: w.User, Value: name, Hint: w.CheckUser, Autocomplete: "off", Suggestions: suggestions(v.userNames())},
		Actions: page.Select(action, components.Option{Value: auth.Read, Text: w.CheckRead}, components.Option{Value: auth.View, Text: w.View},
			components.Option{Value: auth.Write, Text: w.CheckWrite}, components.Option{Value: auth.Emergency, Text: w.Emergency}),
		Kinds: page.Select(string(on.Kind), components.Option{Value: string(auth.Configs), Text: w.Configs},
			components.Option{Value: string(auth.Services), Text: w.Services}, components.Option{Value: string(auth.Locks), Text: w.Locks},
			components.Option{Value: string(auth.AI), Text: w.AI},
			components.Option{Value: string(kindServer), Text: w.ServerPages}, components.Option{Value: string(kindAccounts), Text: w.AccountPages}),
		Namespaces: v.NamespaceOptions(on.Namespace),
		Group:      components.Field{Name: "group", Label: w.Group, Value: on.Group, Hint: w.Any, Autocomplete: "off"},
		Name:       components.Field{Name: "name", Label: w.Name, Value: on.Name, Hint: w.Any, Autocomplete: "off"},
	}
	m.Notice = v.authNotice()
	users := v.admin.Users()
	if name != "" {
		users = []*auth.User{v.admin.User(name)}
	}
	switch {
	case action == "": // the form wasn't submitted yet
	case users[0] == nil:
		m.User.Error = w.Unknown
	default:
		m.Result = v.answer(users, action, on)
	}
	return v.Render(views.CheckPage(m))
}

// permits reports whether the user may perform an action in the console, and returns the permissions that
// allow it. The list is empty if the action needs no permission because authentication is off.
func (v *view) permits(u *auth.User, action string, on auth.Resource) (bool, []auth.Permission) {
	access := page.ConfigAccess
	switch on.Kind {
	case kindServer:
		access, on = page.AdminsWrite, auth.Resource{}
	case kindAccounts:
		access, on = page.Admins, auth.Resource{}
	}
	if !v.Permits(u, access, action, on) {
		return false, nil
	}
	if access == page.AdminsWrite && !u.HasRole(auth.RoleAdmin) {
		on = auth.All(auth.Configs)
	}
	return true, v.admin.GrantingPermissions(u, action, on)
}

// answer returns which of the users may perform the action, and the permissions that allow it.
func (v *view) answer(users []*auth.User, action string, on auth.Resource) *views.CheckResult {
	w := views.TextsIn(v.Words)
	subject := on.String()
	if text := map[auth.Kind]string{kindServer: w.ServerPages, kindAccounts: w.AccountPages}[on.Kind]; text != "" {
		subject = text
	}
	a := &views.CheckResult{Resource: subject, Permissions: views.Permissions{Texts: w, Roles: true, Users: len(users) > 1},
		State: components.State{Kind: "good", Text: w.Allowed}}
	may, rows := 0, 0
	for _, u := range users {
		allowed, why := v.permits(u, action, on)
		if allowed {
			may++
		}
		for _, p := range why {
			if rows++; rows <= maxAnswers {
				r := v.permission(p)
				r.User = userLink(u.Name)
				a.Permissions.Rows = append(a.Permissions.Rows, r)
			}
		}
	}
	if rows > maxAnswers {
		a.More = i18n.Fill(v.Words.Parts.MoreKeys, v.Count(rows-maxAnswers))
	}
	one := users[0]
	switch {
	case may == 0:
		a.State = components.State{Kind: "bad", Text: w.Denied}
		a.Text = w.NoUsersWithAccess
		if len(users) == 1 {
			a.Text = i18n.Fill(w.DeniedTo, one.Name)
			if on.Kind == kindAccounts || on.Kind == kindServer && action == auth.Write {
				a.Text = i18n.Fill(w.AdminsOnly, one.Name, auth.RoleAdmin)
				return a
			}
			more := url.Values{"ns": {on.Namespace}, "group": {on.Group}, "kind": {string(on.Kind)}, "name": {on.Name}, "action": {action}}.Encode()
			for _, r := range roleLinks(one.Roles) {
				r.Href += "&" + more
				a.AddTo = append(a.AddTo, r)
			}
		}
	case len(users) == 1 && rows == 0:
		a.Text = w.AllowedWithoutAuth
	case len(users) == 1:
		a.Text = i18n.Fill(w.AllowedBy, one.Name)
	default:
		a.Text = i18n.Fill(w.UsersWithAccess, v.Count(may))
	}
	return a
}
