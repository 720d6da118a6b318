package users

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/excerpt"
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
	// shownField has the state that a page has shown, so that its form doesn't act on a newer one.
	shownField = "shown"
	// undoField marks the form of an undo. For an access table, it names the stash of what the save has replaced.
	undoField = "undo"
	undoLife  = 8 * time.Hour
	// maxLeftRoles limits the list of roles in the message after a save, in bytes, because the message must fit into a cookie.
	maxLeftRoles = 400
)

// fieldOf returns the name of the field that selects the access to a namespace, or to all for the ID "".
func fieldOf(id string) string { return accessField + cmp.Or(id, allNamespaces) }

// isNamespaceID reports whether the namespace of a permission is one ID, and no pattern.
func isNamespaceID(id string) bool { return id != "" && resource.CheckNamespace(id) == nil }

// readAccess reads the edited selections from the form, sorted by namespace. It returns an Invalid fault for an unknown action or an
// impossible ID.
func (v *view) readAccess() (edited []auth.Level, _ error) {
	fields := v.Form()
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		id, isAccess := strings.CutPrefix(name, accessField)
		// The page sends the level that it has shown, and then the selected one.
		levels := fields[name]
		actions := levels[len(levels)-1]
		if !isAccess || len(levels) > 1 && levels[0] == actions {
			continue
		}
		level := auth.Level{Namespace: strings.TrimPrefix(id, allNamespaces), Action: auth.AddActions(actions)}
		if err := resource.CheckNamespace(level.Namespace); err != nil {
			return nil, fault.Wrap(fault.Invalid, err, "%s", err.Error())
		}
		if _, err := auth.Actions(actions); err != nil && actions != "" {
			return nil, err
		}
		edited = append(edited, level)
	}
	return edited, nil
}

// readShownAccess is like readAccess for a user or role that exists. Each selection has the level that the page showed as its condition.
func (v *view) readShownAccess() ([]auth.Level, error) {
	shown, err := v.FieldsCondition(shownField)
	if err != nil {
		return nil, err
	}
	edited, err := v.readAccess()
	for i := range edited {
		edited[i].Shown = new(shown.Get(cmp.Or(edited[i].Namespace, allNamespaces)))
	}
	return edited, err
}

// encodeShown returns the value of shownField for a table's own settings.
func encodeShown(own map[string]string) string {
	shown := url.Values{}
	for id, actions := range own {
		shown.Set(cmp.Or(id, allNamespaces), actions)
	}
	return shown.Encode()
}

// changeAccess saves the access that was chosen on the user's page.
func (v *view) changeAccess(u *auth.User) error {
	if id := v.Ctx.FormValue(undoField); id != "" {
		return v.undoAccess(u, id)
	}
	edited, err := v.readShownAccess()
	if err != nil {
		return v.showRefusedAccess(u, err)
	}
	replaced, err := v.admin.Grant(v.Ctx.UserContext(), u.Name, auth.Grants{Levels: edited})
	switch {
	case err != nil:
		return v.showRefusedAccess(u, err)
	case len(replaced) == 0:
		return v.Redirect(page.UserURL(u.Name))
	}
	var left []string
	for _, r := range replaced {
		left = append(left, r.Left...)
	}
	note, w := "", views.TextsIn(v.Words)
	if len(left) > 0 {
		note = " " + i18n.Fill(w.RoleRevoked, u.Name, excerpt.LimitBytes(strings.Join(left, w.Separator), maxLeftRoles))
	}
	return v.savedAccess(page.UserURL(u.Name), pathAccess, note, layout.Field{Name: "user", Value: u.Name}, replaced)
}

// savedAccess returns to the page of a user or role, and offers to undo the save there. `owner` is the field that names the user or role.
// The note follows the message.
func (v *view) savedAccess(back, undoPath, note string, owner layout.Field, replaced any) error {
	// The changes in hundreds of namespaces don't fit into the cookie that carries the undo form.
	id := page.NewSecret()
	encoded, _ := json.Marshal(replaced) // strings can always be encoded
	if err := v.Stash(undoName(owner, id), encoded, undoLife); err != nil {
		return err
	}
	saved := i18n.Fill(views.TextsIn(v.Words).AccessSaved, owner.Value) + note
	return v.Done(back, saved, undoPath, owner, layout.Field{Name: undoField, Value: id})
}

func undoName(owner layout.Field, id string) string {
	return "access/" + owner.Name + "/" + owner.Value + "/" + id
}

// readUndo decodes what savedAccess has kept into `replaced`. It returns false if that has expired.
func (v *view) readUndo(owner layout.Field, id string, replaced any) (found bool, _ error) {
	encoded, err := v.Stashed(undoName(owner, id))
	if err != nil || encoded == nil {
		return false, err
	}
	return true, json.Unmarshal(encoded, replaced)
}

// undoAccess returns the roles that a save has replaced.
func (v *view) undoAccess(u *auth.User, id string) error {
	w := views.TextsIn(v.Words)
	var replaced []auth.Replacement
	found, err := v.readUndo(layout.Field{Name: "user", Value: u.Name}, id, &replaced)
	if err != nil {
		return err
	}
	if !found {
		v.Ctx.Status(fiber.StatusGone)
		return v.showUser(u, w.UndoExpired, views.User{})
	}
	if err := v.admin.Undo(v.Ctx.UserContext(), v.admin.By, u.Name, replaced); err != nil {
		return v.showRefusedAccess(u, err)
	}
	return v.Done(page.UserURL(u.Name), i18n.Fill(w.AccessRestored, u.Name), "")
}

// showRefusedAccess shows the user's current access, and why it was not changed.
func (v *view) showRefusedAccess(u *auth.User, reason error) error {
	if u = v.admin.User(u.Name); u == nil || fault.KindOf(reason) == fault.Internal {
		return reason
	}
	problem := v.ErrorText(reason)
	if fault.CodeOf(reason) == auth.CodeAccessChanged {
		problem = i18n.Fill(views.TextsIn(v.Words).AccessChanged, u.Name)
	}
	v.Ctx.Status(page.StatusOf(reason))
	return v.showUser(u, problem, views.User{})
}

// addUser creates a user with the chosen access.
func (v *view) addUser() error {
	w := views.TextsIn(v.Words)
	f := views.Form{Name: components.Field{Value: strings.TrimSpace(v.Ctx.FormValue("name"))},
		Role: components.Field{Value: strings.TrimSpace(v.Ctx.FormValue("role"))}, SelectedRoles: v.Values("roles")}
	f.OtherRole.Value = strings.TrimSpace(v.Ctx.FormValue("other"))
	levels, err := v.readAccess()
	if err != nil {
		return err
	}
	access := make(map[string]string)
	for _, level := range levels {
		access[level.Namespace] = level.Action
	}
	if v.Ctx.Query("refresh") != "" { // the user has selected other roles
		return v.Render(views.AccessTable(v.accessOfNew(f.ExistingRoles(), access)))
	}
	name := f.Name.Value
	password, made := v.readPassword(name)
	g := auth.Grants{AddRoles: f.ExistingRoles(), Levels: levels}
	if f.Role.Value != "" {
		g.NewRoles = []string{f.Role.Value}
	}
	err = v.admin.CreateUser(v.Ctx.UserContext(), name, password, g)
	if err == nil {
		if u := v.admin.User(name); u != nil && made != nil {
			return v.showUser(u, "", views.User{Secret: made})
		}
		return v.Done(page.UserURL(name), i18n.Fill(w.Added, name), "")
	}
	problem := ""
	switch code := fault.CodeOf(err); {
	case code == auth.CodeName:
		f.Name.Error = login.TextsIn(v.Words).UserRule
	case code == auth.CodeExists:
		f.Name.Error = w.NameTaken
	case code == auth.CodeRoleTaken:
		f.Role.Error = w.RoleTaken
	case code == auth.CodeRole && f.OtherRole.Value != "" && !slices.Contains(v.admin.Roles(), f.OtherRole.Value):
		f.OtherRole.Error = w.RoleUnknown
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
	m.Problem, m.Notice, m.Form.Access = problem, v.authNotice(), v.accessOfNew(f.ExistingRoles(), access)
	return v.Render(views.NewPage(m))
}
