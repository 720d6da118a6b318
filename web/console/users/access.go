package users

import (
	"cmp"
	"maps"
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

// fieldOf returns the name of the field that selects the access to a namespace, or to all for the ID "".
func fieldOf(id string) string { return accessField + cmp.Or(id, allNamespaces) }

// isNamespaceID reports whether the namespace of a permission is one ID, and no pattern.
func isNamespaceID(id string) bool { return id != "" && resource.CheckNamespace(id) == nil }

// ownAccess maps namespace IDs to the actions of the user's roles that cover exactly that namespace. The ID "" stands for
// all namespaces.
func (v *view) ownAccess(u *auth.User) map[string]string {
	access := map[string]string{}
	for _, r := range v.admin.NamespaceRoles(u) {
		access[r.Namespace] = auth.AddActions(access[r.Namespace], r.Action)
	}
	return access
}

// readAccess reads the edited selections from the form, by namespace ID. The ID "" stands for all namespaces. It returns an
// Invalid fault for an unknown action or an impossible ID.
func (v *view) readAccess() (map[string]string, error) {
	access := map[string]string{}
	fields := v.Form()
	for name := range fields {
		id, isAccess := strings.CutPrefix(name, accessField)
		// The page sends the level that it has shown, and then the selected one.
		levels := fields[name]
		actions := levels[len(levels)-1]
		if !isAccess || len(levels) > 1 && levels[0] == actions {
			continue
		}
		id = strings.TrimPrefix(id, allNamespaces)
		if err := resource.CheckNamespace(id); err != nil {
			return nil, fault.Wrap(fault.Invalid, err, "%s", err.Error())
		}
		if _, err := auth.Actions(actions); err != nil && actions != "" {
			return nil, err
		}
		access[id] = auth.AddActions(actions)
	}
	return access, nil
}

// saveAccess changes the user's access to the namespaces in `chosen`. It returns the fields of the undo form, which
// restores the previous access.
func (v *view) saveAccess(name string, chosen map[string]string) (undo []layout.Field, err error) {
	u := v.admin.User(name)
	if u == nil {
		return nil, fault.New(fault.NotFound, "%s", views.TextsIn(v.Words).Unknown)
	}
	before := v.ownAccess(u)
	// Grants come first, so that access which moves between rows is never interrupted.
	ids := slices.SortedFunc(maps.Keys(chosen), func(a, b string) int {
		return cmp.Or(len(chosen[b])-len(chosen[a]), strings.Compare(b, a))
	})
	for _, id := range ids {
		if before[id] == chosen[id] {
			continue
		}
		if err := v.admin.SetNamespaceAccess(v.Ctx.UserContext(), v.admin.By, name, id, chosen[id]); err != nil {
			return undo, err
		}
		undo = append(undo, layout.Field{Name: fieldOf(id), Value: before[id]})
	}
	return undo, nil
}

// changeAccess saves the access that was chosen on the user's page.
func (v *view) changeAccess(u *auth.User) error {
	var undo []layout.Field
	chosen, err := v.readAccess()
	if err == nil {
		undo, err = v.saveAccess(u.Name, chosen)
	}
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

// addUser creates a user with the chosen access.
func (v *view) addUser() error {
	w := views.TextsIn(v.Words)
	f := views.Form{Name: components.Field{Value: strings.TrimSpace(v.Ctx.FormValue("name"))},
		Role: components.Field{Value: strings.TrimSpace(v.Ctx.FormValue("role"))}, SelectedRoles: v.Values("roles")}
	access, err := v.readAccess()
	if err != nil {
		return err
	}
	if v.Ctx.Query("refresh") != "" { // the user has selected other roles
		return v.Render(views.AccessTable(v.accessOfNew(f.AllRoles(), access)))
	}
	name := f.Name.Value
	password, made := v.readPassword(name)
	err = v.admin.AddUser(v.Ctx.UserContext(), v.admin.By, name, password, f.AllRoles()...)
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
	m.Problem, m.Notice, m.Form.Access = problem, v.authNotice(), v.accessOfNew(f.AllRoles(), access)
	return v.Render(views.NewPage(m))
}
