package users

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/login"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathAccess = page.PathUsers + "/access"
	// accessField is the prefix of the form fields that select the access to a namespace. The rest of the
	// field name is the ID of the namespace, or allNamespaces.
	accessField   = "access-"
	allNamespaces = "*"
	// maxSummary is the maximum number of namespaces in the summary of a user's access.
	maxSummary = 5
)

// accessTo maps namespace IDs to the user's namespace-wide access, such as auth.Read. The ID "" stands for all
// namespaces.
func (v *view) accessTo(u *auth.User) map[string]string {
	access := map[string]string{}
	for _, r := range v.admin.NamespaceRoles(u) {
		if letters, err := auth.Actions(access[r.Namespace] + r.Action); err == nil {
			r.Action = letters
		}
		access[r.Namespace] = r.Action
	}
	return access
}

// accessForm returns the form fields that select the access to each namespace. `chosen` maps namespace IDs to the
// current access; the ID "" stands for all namespaces. u is nil for a new user.
func (v *view) accessForm(chosen map[string]string, u *auth.User) views.Access {
	w := views.TextsIn(v.Words)
	m := views.Access{Texts: w}
	others := v.otherPermissions(u)
	add := func(n layout.Namespace, id string) {
		r := views.AccessRow{Field: accessField + cmp.Or(id, allNamespaces), Name: n.Name, Hue: n.Hue, Protected: n.Protected}
		usual := []string{auth.View, auth.Read, auth.ViewWrite, auth.ReadWrite} // a role can have any other combination
		if chosen[id] != "" && !slices.Contains(usual, chosen[id]) {
			usual = append(usual, chosen[id])
		}
		r.Options = []components.Option{{Text: w.NoAccess, Selected: chosen[id] == ""}}
		for _, action := range usual {
			r.Options = append(r.Options, components.Option{Value: action, Text: namespaceAccessText(w, action), Selected: action == chosen[id]})
		}
		for _, p := range others {
			on, ok := p.On()
			if !ok || id == "" || !auth.Matches(cmp.Or(on.Namespace, "*"), id) {
				continue
			}
			link := roleLink(p.Role)
			if on == (auth.Resource{Namespace: on.Namespace}) {
				link.Text = i18n.Fill(w.AccessOf, link.Text, namespaceAccessText(w, p.Action))
			}
			if !slices.Contains(r.Roles, link) {
				r.Roles = append(r.Roles, link)
			}
		}
		m.Rows = append(m.Rows, r)
	}
	add(layout.Namespace{Name: w.AllNamespaces, Hue: "10"}, "")
	menu, _ := v.NamespaceMenu("")
	for _, n := range menu {
		add(n, n.ID)
	}
	return m
}

// otherPermissions returns a user's permissions, except for the namespace-wide ones that accessForm shows.
func (v *view) otherPermissions(u *auth.User) []auth.Permission {
	if u == nil {
		return nil
	}
	var whole []string
	for _, r := range v.admin.NamespaceRoles(u) {
		whole = append(whole, r.Role)
	}
	return slices.DeleteFunc(v.admin.Permissions(), func(p auth.Permission) bool { return !u.HasRole(p.Role) || slices.Contains(whole, p.Role) })
}

// readAccess reads the selected access from the form, by namespace ID. The ID "" stands for all namespaces.
func (v *view) readAccess() map[string]string {
	access := map[string]string{}
	read := func(name, value string) {
		if id, ok := strings.CutPrefix(name, accessField); ok {
			access[strings.TrimPrefix(id, allNamespaces)] = value
		}
	}
	if form, err := v.Ctx.MultipartForm(); err == nil {
		for name, values := range form.Value {
			read(name, values[0])
		}
		return access
	}
	for name, value := range v.Ctx.Context().PostArgs().All() {
		read(string(name), string(value))
	}
	return access
}

// saveAccess changes the user's access to the namespaces in `chosen`. It returns the fields of the undo form, which
// restores the previous access.
func (v *view) saveAccess(name string, chosen map[string]string) (undo []layout.Field, err error) {
	u := v.admin.User(name)
	if u == nil {
		return nil, fault.New(fault.NotFound, "%s", views.TextsIn(v.Words).Unknown)
	}
	before := v.accessTo(u)
	for id, action := range chosen {
		if action != "" {
			letters, err := auth.Actions(action)
			if err != nil {
				return undo, err
			}
			action = letters
		}
		if err := resource.CheckNamespace(id); err != nil {
			return undo, fault.Wrap(fault.Invalid, err, "%s", err.Error())
		}
		if before[id] == action {
			continue
		}
		if err := v.admin.SetNamespaceAccess(v.Ctx.UserContext(), v.admin.By, name, id, action); err != nil {
			return undo, err
		}
		undo = append(undo, layout.Field{Name: accessField + cmp.Or(id, allNamespaces), Value: before[id]})
	}
	return undo, nil
}

// changeAccess saves the access that was chosen on the user's page.
func (v *view) changeAccess(u *auth.User) error {
	undo, err := v.saveAccess(u.Name, v.readAccess())
	switch {
	case fault.KindOf(err) == fault.Internal && err != nil:
		return err
	case err != nil:
		v.Ctx.Status(page.StatusOf(err))
		return v.showUser(v.admin.User(u.Name), v.ErrorText(err), views.User{})
	case len(undo) == 0:
		return v.Redirect(page.UserURL(u.Name))
	}
	return v.Done(page.UserURL(u.Name), i18n.Fill(views.TextsIn(v.Words).AccessSaved, u.Name), pathAccess, append(undo, layout.Field{Name: "user", Value: u.Name})...)
}

// accessSummary describes which namespaces a user can access. permissions maps roles to their permissions.
func (v *view) accessSummary(u *auth.User, permissions map[string][]auth.Permission) string {
	w := views.TextsIn(v.Words)
	if u.HasRole(auth.RoleAdmin) {
		return w.Everything
	}
	var parts []string
	for _, role := range u.Roles {
		for _, p := range permissions[role] {
			on, ok := p.On()
			if !ok {
				parts = append(parts, p.Resource)
				continue
			}
			name := w.AllNamespaces
			if on.Namespace != "" {
				name = v.NamespaceName(on.Namespace)
			}
			if on != (auth.Resource{Namespace: on.Namespace}) {
				name = i18n.Fill(w.PartOf, name)
			}
			if text := i18n.Fill(w.AccessOf, name, namespaceAccessText(w, p.Action)); !slices.Contains(parts, text) {
				parts = append(parts, text)
			}
		}
	}
	more := ""
	if len(parts) > maxSummary {
		more = " · " + i18n.Fill(v.Words.Parts.MoreKeys, v.Count(len(parts)-maxSummary))
		parts = parts[:maxSummary]
	}
	return cmp.Or(strings.Join(parts, " · ")+more, w.NoAccess)
}

// addUser creates a user with the chosen access.
func (v *view) addUser() error {
	w := views.TextsIn(v.Words)
	f := views.Form{Name: components.Field{Value: strings.TrimSpace(v.Ctx.FormValue("name"))},
		Role: components.Field{Value: strings.TrimSpace(v.Ctx.FormValue("role"))}, SelectedRoles: v.Values("roles")}
	name, access := f.Name.Value, v.readAccess()
	password, made := v.readPassword(name)
	roles := slices.Clone(f.SelectedRoles)
	if f.Role.Value != "" {
		roles = append(roles, f.Role.Value)
	}
	err := v.admin.AddUser(v.Ctx.UserContext(), v.admin.By, name, password, roles...)
	if err == nil {
		_, err = v.saveAccess(name, access)
		switch {
		case err != nil: // the user exists, so continue on its page
			v.Ctx.Status(page.StatusOf(err))
			return v.showUser(v.admin.User(name), v.ErrorText(err), views.User{Secret: made})
		case made != nil:
			return v.showUser(v.admin.User(name), "", views.User{Secret: made})
		}
		return v.Done(page.UserURL(name), i18n.Fill(w.Added, name), "")
	}
	problem := ""
	switch code := fault.CodeOf(err); {
	case code == auth.CodeName:
		f.Name.Error = login.TextsIn(v.Words).UserRule
	case code == auth.CodeExists:
		f.Name.Error = w.NameTaken
	case code == auth.CodePassword:
		f.Password.Error = page.PasswordProblem(v.Request, password)
	case fault.KindOf(err) == fault.Invalid:
		f.Role.Error = login.TextsIn(v.Words).UserRule // role names follow the same rule as user names
	case fault.KindOf(err) == fault.Internal:
		return err
	default:
		problem = v.ErrorText(err)
	}
	if made == nil {
		f.Password.Error = cmp.Or(f.Password.Error, w.PasswordAgain)
	}
	v.Ctx.Status(page.StatusOf(err))
	return v.showNew(f, access, problem)
}

// showNew shows the form for a new user. f contains the submitted values and errors, and `access` contains the
// chosen namespace access.
func (v *view) showNew(f views.Form, access map[string]string, problem string) error {
	w := views.TextsIn(v.Words)
	m := views.New{Head: v.detailHead(w.New, components.Crumb{Href: page.PathUsers, Text: w.Title}), Form: v.userForm(f)}
	m.Problem, m.Notice, m.Form.Access = problem, v.authNotice(), v.accessForm(access, nil)
	return v.Render(views.NewPage(m))
}
