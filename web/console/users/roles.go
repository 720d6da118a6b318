package users

import (
	"net/url"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

const (
	pathRoles      = page.PathUsers + "/roles"
	pathRole       = page.PathUsers + "/role"
	pathRoleRemove = pathRole + "/remove"
	pathPermit     = page.PathUsers + "/permit"
	maxInRow       = 5   // maximum number of users, and of permissions, shown per role in the list
	maxHolders     = 100 // maximum number of users shown on a role's page
)

func roleLink(name string) views.Link { return views.Link{Text: name, Href: page.RoleURL(name)} }

func roleLinks(names []string) (list []views.Link) {
	for _, r := range names {
		list = append(list, roleLink(r))
	}
	return list
}

// holders maps each role to the names of its users.
func (v *view) holders() map[string][]string {
	of := map[string][]string{}
	for _, u := range v.admin.Users() {
		for _, r := range u.Roles {
			of[r] = append(of[r], u.Name)
		}
	}
	return of
}

func (v *view) userNames() (names []string) {
	for _, u := range v.admin.Users() {
		names = append(names, u.Name)
	}
	return names
}

// showRoles shows all roles and the form for a new one.
func (v *view) showRoles(name, user components.Field) error {
	w := views.TextsIn(v.Words)
	m := views.Roles{Head: v.head(pathRoles, w.Roles), Name: name, User: user}
	m.Notice = v.authNotice()
	m.Name.Name, m.Name.Label, m.Name.Required, m.Name.Autocomplete = "role", w.Role, true, "off"
	m.User.Name, m.User.Label, m.User.Required, m.User.Autocomplete, m.User.Suggestions = "user", w.User, true, "off", suggestions(v.userNames())
	permissions, holders := map[string][]views.Permission{}, v.holders()
	for _, p := range v.admin.Permissions() {
		permissions[p.Role] = append(permissions[p.Role], v.permission(p))
	}
	all := v.admin.Roles()
	pageNo := paging.Number(v.Ctx, "page")
	m.Pager = paging.ShortLinks(v.Request, pathRoles, url.Values{}, pageNo, len(all))
	for _, r := range paging.Rows(all, pageNo) {
		row := views.RoleRow{Link: roleLink(r), All: r == auth.RoleAdmin}
		row.Permissions, row.More = limit(v, permissions[r])
		var users []string
		users, row.MoreUsers = limit(v, holders[r])
		for _, u := range users {
			row.Users = append(row.Users, userLink(u))
		}
		m.Rows = append(m.Rows, row)
	}
	return v.Render(views.RolesPage(m))
}

// limit returns the items that fit into a row, and a text with the number of items left out.
func limit[T any](v *view, list []T) (first []T, more string) {
	if len(list) <= maxInRow {
		return list, ""
	}
	return list[:maxInRow], i18n.Fill(v.Words.Parts.MoreKeys, v.Count(len(list)-maxInRow))
}

// addRole creates a role by assigning it to its first user.
func (v *view) addRole() error {
	role, user := strings.TrimSpace(v.Ctx.FormValue("role")), strings.TrimSpace(v.Ctx.FormValue("user"))
	problem, err := v.setRole(user, role, roleLink(role).Href, pathRole)
	if problem == "" {
		return err
	}
	name, holder := components.Field{Value: role}, components.Field{Value: user}
	if v.admin.User(user) == nil {
		holder.Error = problem
	} else {
		name.Error = problem
	}
	return v.showRoles(name, holder)
}

// showRole shows a role, even if no user has it. `problem` is a general error, shown at the top of the page.
// `wrong` is an error in a new permission, shown in the permission form.
func (v *view) showRole(role, problem string, user components.Field, wrong string) error {
	w := views.TextsIn(v.Words)
	version := v.admin.RoleVersion(role) // first, so that it is never newer than the page
	m := views.Role{Head: v.detailHead(role, components.Crumb{Href: pathRoles, Text: w.Roles})}
	m.Problem, m.Notice = problem, v.authNotice()
	m.Permissions = v.permissions(w.RoleNone, func(p auth.Permission) bool { return p.Role == role })
	m.Permissions.Action, m.Permissions.CSRF = pathPermit, v.CSRF()
	holders := v.holders()[role]
	m.Users = views.Assignments{Title: w.RoleUsers, Empty: w.NoUsers, Button: w.AssignRole, Action: pathRole, Owner: layout.Field{Name: "role", Value: role}, Field: user}
	m.Users.Field.Name, m.Users.Field.Label, m.Users.Field.Autocomplete, m.Users.Field.Suggestions = "user", w.User, "off", suggestions(v.userNames())
	for _, u := range holders[:min(len(holders), maxHolders)] {
		h := views.Assignment{Link: userLink(u)}
		if role == auth.RoleAdmin && u == v.User.Name {
			h.NotRevocable = w.OwnAdminRole
		}
		m.Users.Rows = append(m.Users.Rows, h)
	}
	if more := len(holders) - maxHolders; more > 0 {
		m.Users.More = views.Link{Text: i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more)), Href: page.PathUsers + "?" + url.Values{"q": {role}}.Encode()}
	}
	switch {
	case role == auth.RoleAdmin:
		m.Permissions.None = w.Everything
	case len(holders) == 0:
		m.Permissions.None = w.RoleUnknown
	default:
		f := v.permitForm(wrong)
		m.Form = &f
	}
	if role != auth.RoleAdmin && len(holders)+len(m.Permissions.Rows) > 0 {
		m.Remove = &components.Confirm{
			ID: "remove", Title: i18n.Fill(w.RoleRemoveTitle, role), Text: w.RoleRemoveText, Unaffected: w.RoleRemoveStays, Action: pathRoleRemove, Button: w.Remove,
			Hidden: [][2]string{{"role", role}, {shownField, version}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
	}
	return v.Render(views.RolePage(m))
}

// changeUsers assigns a role to a user or revokes it.
func (v *view) changeUsers() error {
	role, user := v.Ctx.FormValue("role"), strings.TrimSpace(v.Ctx.FormValue("user"))
	problem, err := v.setRole(user, role, roleLink(role).Href, pathRole)
	if problem == "" {
		return err
	}
	if v.Ctx.FormValue("take") != "" {
		return v.showRole(role, problem, components.Field{}, "")
	}
	return v.showRole(role, "", components.Field{Value: user, Error: problem}, "")
}

// removeRole deletes a role, unless it has changed since its page was shown.
func (v *view) removeRole() error {
	role := v.Ctx.FormValue("role")
	err := v.admin.RemoveRole(v.Ctx.UserContext(), v.admin.By, role, v.Ctx.FormValue(shownField))
	if fault.CodeOf(err) == auth.CodeAccessChanged {
		v.Ctx.Status(page.StatusOf(err))
		return v.showRole(role, i18n.Fill(views.TextsIn(v.Words).RoleChanged, role), components.Field{}, "")
	}
	if err != nil {
		return err
	}
	return v.Done(pathRoles, i18n.Fill(views.TextsIn(v.Words).RoleRemoved, role), "")
}

// permit adds or deletes a permission of a role.
func (v *view) permit() error {
	w, role, take := views.TextsIn(v.Words), v.Ctx.FormValue("role"), v.Ctx.FormValue("take") != ""
	if v.hasUnusedGroup() {
		v.Ctx.Status(fiber.StatusBadRequest)
		return v.showRole(role, "", components.Field{}, w.GroupUnused)
	}
	list := v.readPermissions(role)
	var err error
	if take || v.Ctx.FormValue(undoField) != "" { // these name a permission exactly as it was stored
		_, err = v.admin.Permit(v.Ctx.UserContext(), v.admin.By, take, list...)
	} else {
		list, err = v.admin.AddPermissions(v.Ctx.UserContext(), list)
	}
	if err != nil {
		wrong := v.ErrorText(err)
		switch kind := fault.KindOf(err); {
		case kind == fault.Internal:
			return err
		case kind == fault.Invalid && fault.CodeOf(err) == "": // errors about a namespace have a code
			wrong = w.TextBad
		case kind == fault.NotFound:
			wrong = w.RoleUnknown
		}
		v.Ctx.Status(page.StatusOf(err))
		return v.showRole(role, "", components.Field{}, wrong)
	}
	p := list[0]
	if !take {
		return v.Done(roleLink(role).Href, i18n.Fill(w.PermissionAdded, role, p.Resource), "")
	}
	return v.Done(roleLink(role).Href, i18n.Fill(w.PermissionRemoved, role, p.Resource), pathPermit, layout.Field{Name: undoField, Value: "1"},
		layout.Field{Name: "role", Value: role}, layout.Field{Name: "resource", Value: p.Resource}, layout.Field{Name: "action", Value: p.Action})
}
