package users

import (
	"strings"
	"unicode"
	"unicode/utf8"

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
	pathRoleAccess = pathRole + "/access"
	// membersField has the auth.MembersVersion of the members that a role's page has shown.
	membersField = "members"
	// maxNamedMembers is the number of members up to which the bar of unsaved changes names them.
	maxNamedMembers = 3
)

// roleSentence sums up what the members of a role may do through it.
func (v *view) roleSentence(role string, members int) []components.State {
	w := views.TextsIn(v.Words)
	if role == auth.RoleAdmin {
		return []components.State{{Kind: "good", Text: views.AccessTextsIn(v.Words).Admin}}
	}
	s := v.newSummarizer()
	sentence := s.sentence(v.permissionsOf(withRole(role)), false)
	switch {
	case members == 0:
		return append(sentence, components.State{Kind: "wait", Text: w.NoMembers})
	case sentence[0].Text == i18n.Fill(s.w.End, s.w.NoNamespace):
		return sentence
	}
	first, size := utf8.DecodeRuneInString(sentence[0].Text)
	sentence[0].Text = string(unicode.ToLower(first)) + sentence[0].Text[size:]
	return append([]components.State{{Text: i18n.Fill(w.ItsMembers, v.Count(members))}}, sentence...)
}

// willChangeFor says whose access a save changes.
func (v *view) willChangeFor(members []string) string {
	w, last := views.TextsIn(v.Words), len(members)-1
	switch {
	case len(members) == 0 || len(members) > maxNamedMembers:
		return i18n.Fill(w.WillChangeForMany, v.Count(len(members)))
	case len(members) == 1:
		return i18n.Fill(w.WillChangeFor, members[0])
	}
	return i18n.Fill(w.WillChangeFor, i18n.Fill(w.And, strings.Join(members[:last], w.Separator), members[last]))
}

// changeRoleAccess saves the levels that were chosen on a role's page.
func (v *view) changeRoleAccess() error {
	role := v.Ctx.FormValue("role")
	if id := v.Ctx.FormValue(undoField); id != "" {
		return v.undoRoleAccess(role, id)
	}
	members, err := v.Condition(membersField)
	if err != nil {
		return v.showRefusedRoleAccess(role, err)
	}
	edited, err := v.readShownAccess()
	if err != nil {
		return v.showRefusedRoleAccess(role, err)
	}
	changes, err := v.admin.SetRoleLevels(v.Ctx.UserContext(), v.admin.By, role, members, edited)
	switch {
	case err != nil:
		return v.showRefusedRoleAccess(role, err)
	case len(changes) == 0:
		return v.Redirect(page.RoleURL(role))
	}
	return v.savedAccess(page.RoleURL(role), pathRoleAccess, "", layout.Field{Name: "role", Value: role}, changes)
}

// undoRoleAccess returns the permissions that a save has replaced.
func (v *view) undoRoleAccess(role, id string) error {
	w := views.TextsIn(v.Words)
	var changes []auth.LevelChange
	found, err := v.readUndo(layout.Field{Name: "role", Value: role}, id, &changes)
	if err != nil {
		return err
	}
	if !found {
		v.Ctx.Status(fiber.StatusGone)
		return v.showRole(role, roleErrors{page: w.UndoExpired})
	}
	if err := v.admin.UndoRoleLevels(v.Ctx.UserContext(), v.admin.By, role, changes); err != nil {
		return v.showRefusedRoleAccess(role, err)
	}
	return v.Done(page.RoleURL(role), i18n.Fill(w.AccessRestored, role), "")
}

// showRefusedRoleAccess shows the role as it is now, and why it was not changed.
func (v *view) showRefusedRoleAccess(role string, reason error) error {
	w, problem := views.TextsIn(v.Words), v.ErrorText(reason)
	switch {
	case fault.KindOf(reason) == fault.Internal:
		return reason
	case fault.CodeOf(reason) == auth.CodeAccessChanged:
		problem = i18n.Fill(w.RoleAccessChanged, role)
	case fault.CodeOf(reason) == auth.CodeRole:
		problem = w.RoleUnknown
	}
	v.Ctx.Status(page.StatusOf(reason))
	return v.showRole(role, roleErrors{page: problem})
}
