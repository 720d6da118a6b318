// Package users implements the console pages that manage users, roles and permissions.
package users

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/login"
	views "github.com/nacre-server/nacre/views/users"
	"github.com/nacre-server/nacre/web/console/page"
)

// Section is the console section for users. It also has the forms of roles and permissions.
var Section = page.Section{
	Path: page.PathUsers, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "users", In: page.PathSettings, Access: page.Admins, Routes: routes,
}

// Roles is the list of roles.
var Roles = page.Section{
	Path: pathRoles, Title: func(w *i18n.Words) string { return views.TextsIn(w).Roles },
	Icon: "users", In: page.PathSettings, Access: page.Admins,
	Routes: func(r *page.Router) {
		r.Get(pathRoles, on(func(v *view) error { return v.showRoles(components.Field{}, components.Field{}) }))
	},
}

// Check is the page that explains what a user may do.
var Check = page.Section{
	Path: pathRights, Title: func(w *i18n.Words) string { return views.TextsIn(w).Check },
	Icon: "key", In: page.PathSettings, Access: page.Admins,
	Routes: func(r *page.Router) {
		r.Get(pathRights, on((*view).check))
	},
}

func on(serve func(*view) error) page.Handler {
	return page.WithChecked(func(r *page.Request) (*view, error) {
		admin, err := r.Ops.Accounts.Manage(r.Caller())
		return &view{Request: r, admin: admin}, err
	})(serve)
}

func routes(r *page.Router) {
	r.Get(page.PathUsers, on((*view).showUsers))
	r.Get(pathNew, on(func(v *view) error { return v.showNew(views.Form{}, nil, "") }))
	r.Post(page.PathUsers, on((*view).addUser))
	r.Get(pathUser, on(withUser(func(v *view, u *auth.User) error { return v.showUser(u, "", views.User{}) })))
	r.Post(pathUser, on(withUser((*view).changeRoles)))
	r.Post(pathAccess, on(withUser((*view).changeAccess)))
	r.Post(pathUserPassword, on(withUser((*view).resetPassword)))
	r.Post(pathUserEnd, on(withUser((*view).signOut)))
	r.Post(pathUserRemove, on(withUser((*view).removeUser)))
	r.Post(pathTwoFactorPolicy, on((*view).setTwoFactorPolicy))
	r.Post(pathTwoFactor, on(withUser((*view).disableTwoFactor)))
	r.Post(pathRoles, on((*view).addRole))
	r.Get(pathRole, on(func(v *view) error { return v.showRole(v.Ctx.Query("role"), roleErrors{}) }))
	r.Post(pathRoleAccess, on((*view).changeRoleAccess))
	r.Post(pathRole, on((*view).changeUsers))
	r.Post(pathRoleRemove, on((*view).removeRole))
	r.Post(pathPermit, on((*view).permit))
}

type view struct {
	*page.Request
	admin *ops.Administration
	// generated is filled by the first call of isGenerated.
	generated map[string]bool
	// labels is filled by the first call of namespaceLabel.
	labels map[string]string
}

const (
	pathNew          = page.PathUsers + "/new"
	pathUser         = page.PathUsers + "/user"
	pathUserPassword = page.PathUsers + "/password"
	pathUserRemove   = page.PathUsers + "/remove"
	pathUserEnd      = page.PathUsers + "/end"
	maxRoleChoices   = 30  // maximum number of roles listed in the form for a new user
	maxSuggested     = 500 // maximum number of names suggested by a field
)

// withUser calls serve with the user named in the request. If the user doesn't exist, it responds with status
// 404.
func withUser(serve func(*view, *auth.User) error) func(*view) error {
	return func(v *view) error {
		u := v.admin.User(v.Value("user"))
		if u == nil {
			return v.ErrorPage(fiber.StatusNotFound, views.TextsIn(v.Words).Unknown)
		}
		return serve(v, u)
	}
}

func userLink(name string) views.Link { return views.Link{Text: name, Href: page.UserURL(name)} }

// head returns the header of the section at path.
func (v *view) head(path, title string) views.Head {
	h := views.Head{Page: v.Frame(title, path), Texts: views.TextsIn(v.Words), Heading: title}
	if !v.Settings.Auth {
		h.LoginsHref = v.ManualLink(page.HelpLoginsOn).Href
	}
	return h
}

// detailHead returns the header of a user's or role's page. The given breadcrumb links back to the list of
// users or roles.
func (v *view) detailHead(name string, list components.Crumb) views.Head {
	h := v.head(page.PathUsers, name)
	h.Crumbs = []components.Crumb{list, {Text: name}}
	return h
}

// sessions describes how many sessions a user has, "" for none. seen is the time when the user was last
// active.
func (v *view) sessions(user string) (open string, seen components.Moment) {
	sessions, last := v.admin.Sessions.List(user), int64(0)
	if len(sessions) == 0 {
		return "", seen
	}
	for _, s := range sessions {
		last = max(last, v.admin.Sessions.LastSeen(s.ID))
	}
	return i18n.Fill(views.TextsIn(v.Words).ActiveSessions, v.Count(len(sessions))), v.Moment(last)
}

// userForm adds the labels, hints and selectable roles to the form for a new user. f contains the submitted
// values and errors.
func (v *view) userForm(f views.Form) views.Form {
	w := views.TextsIn(v.Words)
	f.Name.Name, f.Name.Label, f.Name.Required, f.Name.Autocomplete, f.Name.Hint = "name", login.TextsIn(v.Words).User,
		true, "off", login.TextsIn(v.Words).UserRule
	f.Name.Autofocus = true
	f.Password = v.otherPassword(f.Password.Error)
	f.Role.Name, f.Role.Label, f.Role.Hint, f.Role.Autocomplete = "role", w.RoleNew, w.RoleHint, "off"
	all := v.namedRoles(v.admin.Roles())
	if len(all) > maxRoleChoices || f.OtherRole.Value != "" {
		f.OtherRole.Name, f.OtherRole.Label, f.OtherRole.Autocomplete = "other", w.RoleOther, "off"
		f.OtherRole.Suggestions = suggestions(all)
	}
	for _, r := range all[:min(len(all), maxRoleChoices)] {
		f.Roles = append(f.Roles, components.Option{Value: r, Text: r, Selected: slices.Contains(f.SelectedRoles, r)})
	}
	return f
}

// otherPassword returns the field in which an administrator sets another user's password.
func (v *view) otherPassword(problem string) components.Field {
	f := page.PasswordField(v.Request, "password", login.TextsIn(v.Words).Password, problem)
	f.Required, f.Hint = false, views.TextsIn(v.Words).PasswordHint
	return f
}

// readPassword returns the password from the form, or generates one if the field is empty.
func (v *view) readPassword(user string) (password string, made *views.Secret) {
	if password = v.Ctx.FormValue("password"); password != "" {
		return password, nil
	}
	password = passwords.Generate()
	w := login.TextsIn(v.Words)
	return password, &views.Secret{Title: i18n.Fill(views.TextsIn(v.Words).SecretTitle, user), Facts: []components.Fact{
		{Name: w.User, Value: user, Mono: true, CopyText: user}, {Name: w.Password, Value: password, Mono: true, CopyText: password},
	}}
}

func suggestions(names []string) []string { return names[:min(len(names), maxSuggested)] }

// showUser shows a user. The page shows the problem at the top. The model m may already contain field errors
// or a generated password.
func (v *view) showUser(u *auth.User, problem string, m views.User) error {
	w, own := views.TextsIn(v.Words), u.Name == v.User.Name
	m.Head = v.detailHead(u.Name, components.Crumb{Href: page.PathUsers, Text: w.Title})
	m.Problem, m.Notice = problem, v.authNotice()
	if u.HasRole(auth.RoleAdmin) {
		m.NotRemovable = i18n.Fill(w.AdminNotRemovable, auth.RoleAdmin)
	} else {
		m.Remove = &components.Confirm{
			ID: "remove", Title: i18n.Fill(w.RemoveTitle, u.Name), Text: w.RemoveText, Unaffected: w.RemoveStays, Action: pathUserRemove, Button: w.Remove,
			Hidden: [][2]string{{"user", u.Name}, {shownField, strconv.FormatInt(u.CreatedMs, 10)}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
	}
	open, seen := v.sessions(u.Name)
	if seen.Absolute != "" {
		m.Facts = append(m.Facts, components.Fact{Name: login.TextsIn(v.Words).SessionSeen, Value: seen.Relative, Title: seen.Local})
	}
	m.Facts = append(m.Facts, components.Fact{Name: w.Sessions, Value: cmp.Or(open, v.Words.Parts.None)})
	v.addCredentials(&m, u)
	m.Facts = append(m.Facts, components.Fact{Name: w.Created, Value: v.Moment(u.CreatedMs).Relative, Title: v.Moment(u.CreatedMs).Local})
	if !own && open != "" {
		m.EndSessionsURL = pathUserEnd
	}
	m.IsSelf = own
	switch {
	case u.Disabled():
		m.NoPassword = w.Disabled
	case u.InDirectory():
		m.NoPassword = w.PasswordDirectory
	case u.Foreign():
		m.NoPassword = w.PasswordSSO
	case own:
		m.NoPassword = w.PasswordOwn
	default:
		m.Password = &components.Confirm{
			ID: "set-password", NonDestructive: true, Title: i18n.Fill(w.SecretTitle, u.Name), Text: w.PasswordText, Reason: new(v.otherPassword("")),
			Action: pathUserPassword, Button: w.PasswordSet, Hidden: [][2]string{{"user", u.Name}}, CSRF: v.CSRF(), Words: &v.Words.Parts,
		}
	}
	v.nameTokens(&m, u)
	m.Address = page.UserURL(u.Name)
	if u.HasRole(auth.RoleAdmin) {
		m.Answer = []components.State{{Kind: "good", Text: views.AccessTextsIn(v.Words).Admin}}
	} else {
		m.Access = new(v.accessOf(u))
		m.Answer = v.newSummarizer().sentence(v.permissionsOf(u), m.Access.ReadsAll)
	}
	if u.Disabled() {
		m.Answer = []components.State{{Kind: "wait", Text: w.Disabled}}
	}
	v.addRoles(&m, u)
	return v.Render(views.UserPage(m))
}

// addRoles adds the user's roles, and the form that assigns one, to the user's page.
func (v *view) addRoles(m *views.User, u *auth.User) {
	w := views.TextsIn(v.Words)
	m.ShowsRoles = m.Access == nil || m.Roles.Field.Error != "" || v.Ctx.Query("roles") != ""
	listed, toggle := v.listedRoles(u.Roles, page.UserURL(u.Name)+"&roles=1")
	m.Generated = toggle
	granted := make(map[string][]string)
	for _, p := range v.admin.PermissionsOf(&auth.User{Roles: slices.DeleteFunc(slices.Clone(listed), isAdminRole)}) {
		granted[p.Role] = append(granted[p.Role], p.Resource+" · "+v.actionsName(p.Action, v.describe(p).HasNoSecrets))
	}
	m.Roles.Title, m.Roles.Empty, m.Roles.Button, m.Roles.Action, m.Roles.Owner = w.Roles, w.NoRole, w.AssignRole, pathUser, layout.Field{Name: "user", Value: u.Name}
	for _, r := range listed {
		h := views.Assignment{Link: roleLink(r), Permissions: granted[r]}
		if m.IsSelf && r == auth.RoleAdmin {
			h.NotRevocable = w.OwnAdminRole
		}
		m.Roles.Rows = append(m.Roles.Rows, h)
	}
	m.Roles.Field.Name, m.Roles.Field.Label, m.Roles.Field.Required = "role", w.Role, true
	m.Roles.Field.Suggestions = suggestions(v.namedRoles(v.admin.Roles()))
}

func isAdminRole(role string) bool { return role == auth.RoleAdmin }

// changeRoles assigns a role to a user or revokes it.
func (v *view) changeRoles(u *auth.User) error {
	role := strings.TrimSpace(v.Ctx.FormValue("role"))
	problem, err := v.setRole(u.Name, role, page.UserURL(u.Name)+"&roles=1", pathUser)
	if problem == "" {
		return err
	}
	if v.Ctx.FormValue("take") != "" {
		return v.showUser(u, problem, views.User{})
	}
	return v.showUser(u, "", views.User{Roles: views.Assignments{Field: components.Field{Value: role, Error: problem}}})
}

// setRole assigns an existing role to a user, or revokes it if the form field "take" is set. On success it redirects to
// the given page, where the user can undo a revocation. Otherwise it returns the problem to show to the user.
func (v *view) setRole(user, role, back, to string) (problem string, err error) {
	w, take := views.TextsIn(v.Words), v.Ctx.FormValue("take") != ""
	if take || v.Ctx.FormValue(undoField) != "" { // a role without permissions ends with its last member, so an undo may create it
		_, err = v.admin.SetRole(v.Ctx.UserContext(), v.admin.By, role, take, user)
	} else {
		_, err = v.admin.Grant(v.Ctx.UserContext(), user, auth.Grants{AddRoles: []string{role}})
	}
	switch {
	case err != nil:
		return v.roleProblem(err)
	case take:
		undo := []layout.Field{{Name: "user", Value: user}, {Name: "role", Value: role}, {Name: undoField, Value: "1"}}
		return "", v.Done(back, i18n.Fill(w.RoleRevoked, user, role), to, undo...)
	}
	return "", v.Done(back, i18n.Fill(w.RoleAssigned, user, role), "")
}

// roleProblem sets the status for a refused change of a user's roles, and returns its text. It returns an internal error as it is.
func (v *view) roleProblem(err error) (string, error) {
	if fault.KindOf(err) == fault.Internal {
		return "", err
	}
	v.Ctx.Status(page.StatusOf(err))
	switch w, code := views.TextsIn(v.Words), fault.CodeOf(err); {
	case code == auth.CodeAdmin:
		return w.OwnAdminRole, nil
	case code == auth.CodeRole:
		return w.RoleUnknown, nil
	case code == auth.CodeRoleTaken:
		return w.RoleTaken, nil
	case fault.KindOf(err) == fault.NotFound:
		return w.Unknown, nil
	case fault.KindOf(err) == fault.Invalid:
		return login.TextsIn(v.Words).UserRule, nil // role names follow the same rule as user names
	}
	return v.ErrorText(err), nil
}

func (v *view) signOut(u *auth.User) error {
	n, err := v.admin.Sessions.EndAll(v.Ctx.UserContext(), v.admin.By, u.Name, "")
	if err != nil {
		return err
	}
	return v.Done(userLink(u.Name).Href, i18n.Fill(views.TextsIn(v.Words).SignedOut, u.Name, v.Count(n)), "")
}

func (v *view) resetPassword(u *auth.User) error {
	if u.Name == v.User.Name { // users must enter their old password to change their own
		return v.Redirect(page.PathAccount)
	}
	password, made := v.readPassword(u.Name)
	err := v.Ops.Accounts.SetPassword(v.Ctx.UserContext(), v.Caller(), u.Name, password, false)
	if err == nil && v.Ctx.FormValue(revokeField) != "" {
		err = v.admin.RevokeHeldTokens(v.Ctx.UserContext(), u.Name)
	}
	switch {
	case err == nil && made != nil:
		return v.showUser(u, "", views.User{Secret: made})
	case err == nil:
		return v.Done(userLink(u.Name).Href, i18n.Fill(views.TextsIn(v.Words).PasswordDone, u.Name), "")
	case fault.CodeOf(err) == auth.CodePassword:
		v.Ctx.Status(fiber.StatusBadRequest)
		return v.showUser(u, i18n.Fill(views.TextsIn(v.Words).PasswordRefused, page.PasswordProblem(v.Request, password)), views.User{})
	}
	return err
}

func (v *view) removeUser(u *auth.User) error {
	w := views.TextsIn(v.Words)
	createdMs, err := v.NumberCondition(shownField)
	if err != nil {
		return err
	}
	err = v.admin.RemoveShownUser(v.Ctx.UserContext(), u.Name, int64(createdMs))
	if fault.CodeOf(err) == auth.CodeAccessChanged {
		v.Ctx.Status(fiber.StatusConflict)
		return v.showUser(u, i18n.Fill(w.UserReplaced, u.Name), views.User{})
	}
	if fault.CodeOf(err) == auth.CodeAdmin {
		v.Ctx.Status(fiber.StatusConflict)
		return v.showUser(u, i18n.Fill(w.AdminNotRemovable, auth.RoleAdmin), views.User{})
	}
	if err != nil {
		return err
	}
	return v.Done(page.PathUsers, i18n.Fill(w.Removed, u.Name), "")
}
