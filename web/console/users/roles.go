package users

import (
	"cmp"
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
)

const (
	pathRoles      = page.PathUsers + "/roles"
	pathRole       = page.PathUsers + "/role"
	pathRoleRemove = pathRole + "/remove"
	pathPermit     = page.PathUsers + "/permit"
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

// addRole creates a role by assigning it to its first user.
func (v *view) addRole() error {
	role, user := strings.TrimSpace(v.Ctx.FormValue("role")), strings.TrimSpace(v.Ctx.FormValue("user"))
	_, err := v.admin.Grant(v.Ctx.UserContext(), user, auth.Grants{NewRoles: []string{role}})
	if err == nil {
		return v.Done(roleLink(role).Href, i18n.Fill(views.TextsIn(v.Words).RoleAdded, role, user), "")
	}
	problem, err := v.roleProblem(err)
	if err != nil {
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

// roleErrors are the errors on a role's page: at its top, in the field for a new member, and in the form for a new permission.
type roleErrors struct {
	page       string
	member     components.Field
	permission string
}

// showRole shows a role, even if no user has it.
func (v *view) showRole(role string, errs roleErrors) error {
	w := views.TextsIn(v.Words)
	version := v.admin.RoleVersion(role) // first, so that it is never newer than the page
	members := v.holders()[role]
	m := views.Role{Head: v.detailHead(role, components.Crumb{Href: pathRoles, Text: w.Roles}), Address: page.RoleURL(role)}
	m.Problem, m.Notice, m.Answer = errs.page, v.authNotice(), v.roleSentence(role, len(members))
	m.Members, m.MemberCount = v.memberList(role, members, errs.member), v.Count(len(members))
	switch {
	case role == auth.RoleAdmin:
		m.Problem = cmp.Or(m.Problem, errs.permission)
	case len(members) == 0 && len(v.admin.PermissionsOf(withRole(role))) == 0:
		m.Answer, m.Problem = []components.State{{Text: w.RoleUnknown}}, cmp.Or(m.Problem, errs.permission)
		m.Members.Button = ""
	default:
		m.MembersVersion, m.WillChange = auth.MembersVersion(members), v.willChangeFor(members)
		m.Access, m.Form = new(v.accessOfRole(role, m.MembersVersion)), v.permitForm(errs.permission)
		m.Remove = &components.Confirm{
			ID: "remove", Title: i18n.Fill(w.RoleRemoveTitle, role), Text: w.RoleRemoveText, Unaffected: w.RoleRemoveStays,
			Action: pathRoleRemove, Button: w.RoleRemove, Hidden: [][2]string{{"role", role}, {shownField, version}},
			CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
	}
	return v.Render(views.RolePage(m))
}

// memberList returns the first members of a role. `user` has the value and error of the field that adds one.
func (v *view) memberList(role string, members []string, user components.Field) views.Assignments {
	w := views.TextsIn(v.Words)
	user.Name, user.Label, user.Placeholder, user.Required = "user", w.User, w.User, true
	user.Autocomplete, user.Suggestions = "off", suggestions(v.userNames())
	m := views.Assignments{Title: w.Members, Empty: w.NoUsers, Button: w.AddMember, Action: pathRole, Field: user}
	m.Owner = layout.Field{Name: "role", Value: role}
	for _, name := range members[:min(len(members), maxHolders)] {
		row := views.Assignment{Link: userLink(name)}
		if role == auth.RoleAdmin && name == v.User.Name {
			row.NotRevocable = w.OwnAdminRole
		}
		m.Rows = append(m.Rows, row)
	}
	if more := len(members) - maxHolders; more > 0 {
		m.More = views.Link{Text: i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more)), Href: page.PathUsers + "?" + url.Values{"q": {role}}.Encode()}
	}
	return m
}

// changeUsers assigns a role to a user or revokes it.
func (v *view) changeUsers() error {
	role, user := v.Ctx.FormValue("role"), strings.TrimSpace(v.Ctx.FormValue("user"))
	problem, err := v.setRole(user, role, roleLink(role).Href, pathRole)
	if problem == "" {
		return err
	}
	if v.Ctx.FormValue("take") != "" {
		return v.showRole(role, roleErrors{page: problem})
	}
	return v.showRole(role, roleErrors{member: components.Field{Value: user, Error: problem}})
}

// removeRole deletes a role, unless it has changed since its page was shown.
func (v *view) removeRole() error {
	role := v.Ctx.FormValue("role")
	shown, err := v.Condition(shownField)
	if err != nil {
		return err
	}
	err = v.admin.RemoveRole(v.Ctx.UserContext(), v.admin.By, role, shown)
	if fault.CodeOf(err) == auth.CodeAccessChanged {
		v.Ctx.Status(page.StatusOf(err))
		return v.showRole(role, roleErrors{page: i18n.Fill(views.TextsIn(v.Words).RoleChanged, role)})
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
		return v.showRole(role, roleErrors{permission: w.GroupUnused})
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
		return v.showRole(role, roleErrors{permission: wrong})
	}
	p := list[0]
	if !take {
		return v.Done(roleLink(role).Href, i18n.Fill(w.PermissionAdded, role, p.Resource), "")
	}
	return v.Done(roleLink(role).Href, i18n.Fill(w.PermissionRemoved, role, p.Resource), pathPermit, layout.Field{Name: undoField, Value: "1"},
		layout.Field{Name: "role", Value: role}, layout.Field{Name: "resource", Value: p.Resource}, layout.Field{Name: "action", Value: p.Action})
}
