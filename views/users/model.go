// Package users contains the views for users, roles and permissions.
package users

import (
	"slices"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Head contains the common parts of the pages for users, roles and permissions.
type Head struct {
	layout.Page
	Texts   *Texts
	Heading string
	// Crumbs are the breadcrumbs of a user's or role's page.
	Crumbs []components.Crumb
	// Answer sums up what a user may do.
	Answer []components.State
	// Remove is the dialog that deletes the user or role. It is nil if there is nothing to delete or if the
	// user or role can't be deleted. In the latter case, NotRemovable explains why.
	Remove       *components.Confirm
	NotRemovable string
	// Notice warns that permissions have no effect because authentication is off. Problem is the reason why
	// an action failed.
	Notice, Problem string
	// LoginsHref is the URL of the steps that turn authentication on, "" if it is on.
	LoginsHref string
}

// Link is a user or role with the URL of its page.
type Link struct{ Text, Href string }

// Secret is a generated password that is shown once.
type Secret struct {
	Title string
	Facts []components.Fact
}

// List is the page with all users.
type List struct {
	Head
	// Filter is the search text. Empty is shown if no user matches.
	Filter string
	// Lead sums up all users, whatever the filter.
	Lead          []components.State
	HasProduction bool
	Rows          []Row
	Empty         components.Empty
	Pager         *components.Pager
	// TwoFactor sets who must use two-factor login.
	TwoFactor *TwoFactorPolicy
}

func (m *List) columns() []components.Column {
	return []components.Column{{Text: m.Texts.Roles}, {Text: m.Texts.TwoFactor}, {Text: m.Texts.LastActive, Class: "number"}}
}

// TwoFactorPolicy is the form that sets who must use two-factor login.
type TwoFactorPolicy struct {
	// Current states the requirement as a sentence.
	Current                    string
	Title, Text, Label, Action string
	Manual                     components.Tab
	Options                    []components.Option
}

// Summary describes the access of a user or role in a list.
type Summary struct {
	Access string
	// Production is nil if no namespace is production.
	Production *Level
}

// Level is the highest access in any production namespace. Secrets continues Name, and is "" without access.
type Level struct {
	Name, Secrets string
	Edits         bool
}

// Row is a user in the list. Sessions describes the number of the user's sessions, "" for none.
type Row struct {
	Link
	Summary
	IsSelf, HasTwoFactor bool
	Roles                []Link
	TwoFactor, Sessions  string
	LastSeen             components.Moment
}

// New is the page with the form for a new user.
type New struct {
	Head
	Form
}

// Form is the form for a new user. Roles contains the roles that can be selected, SelectedRoles the names of
// the selected roles.
type Form struct {
	SelectedRoles  []string
	Name, Password components.Field
	Access         Access
	Roles          []components.Option
	// Role names a role to create. OtherRole names one that exists, and has no Name if Roles lists them all.
	Role, OtherRole components.Field
}

// ExistingRoles returns the selected roles, and the other one that was typed.
func (f *Form) ExistingRoles() []string {
	if f.OtherRole.Value == "" {
		return f.SelectedRoles
	}
	return append(slices.Clone(f.SelectedRoles), f.OtherRole.Value)
}

// User is the page of a user.
type User struct {
	Head
	Facts  []components.Fact
	Secret *Secret
	// Address is that of the page.
	Address string
	// Access is nil for administrators, who can access everything.
	Access *Access
	// Roles are folded unless ShowsRoles is set.
	Roles      Assignments
	ShowsRoles bool
	// Generated shows or hides the generated roles. It is empty if the user has none.
	Generated Link
	// Password is the dialog for a new password. It is nil on the user's own page and for SSO users, and NoPassword says why.
	Password   *components.Confirm
	NoPassword string
	IsSelf     bool
	// EndSessionsURL ends all sessions of the user. It is "" if there are no sessions, and on the user's own page.
	EndSessionsURL string
	// RemoveTwoFactor is the dialog that disables the user's two-factor login. It is nil if two-factor login is
	// already off, and on the user's own page.
	RemoveTwoFactor *components.Confirm
}

// Assignments is a list of assignments with a form to add one: the roles of a user, or the users of a role.
type Assignments struct {
	Title, Empty, Button string
	Rows                 []Assignment
	// More links to the assignments that aren't listed.
	More Link
	// Action is the target of the forms. Owner is a hidden field that names the page's user or role. Field is the
	// input for the role or user to assign.
	Action string
	Owner  layout.Field
	Field  components.Field
}

// Assignment is a role of a user, or a user of a role. NotRevocable explains why the assignment can't be
// revoked, "" if it can.
type Assignment struct {
	Link
	NotRevocable string
	// Permissions describes those of a role.
	Permissions []string
}

// Roles is the list of roles. Name and User are the fields for a new one.
type Roles struct {
	Head
	Lead          []components.State
	HasProduction bool
	Rows          []RoleRow
	Pager         *components.Pager
	Name, User    components.Field
	// Generated shows or hides the generated roles. It is empty if there are none.
	Generated Link
}

// RoleRow is a role in the list, with its first members.
type RoleRow struct {
	Link
	Summary
	IsGenerated bool
	Members     []Link
}

// Role is the page of a role.
type Role struct {
	Head
	// Address is that of the page.
	Address string
	// Access and Form are nil for the role of administrators, and for one that doesn't exist.
	Access  *Access
	Form    *PermissionForm
	Members Assignments
	// MembersVersion lets a save notice other members than those that WillChange names.
	MemberCount, MembersVersion, WillChange string
}

// PermissionForm is the form for a new permission. If Resource is filled in, it hides and overrides the other fields.
type PermissionForm struct {
	IsOpen                     bool
	Namespaces, Kinds, Actions []components.Option
	Group, Name, Resource      components.Field
}

// Check is the page that tests permissions.
type Check struct {
	Head
	// Lead is the answer.
	Lead                       []components.State
	User                       components.Field
	Actions, Namespaces, Kinds []components.Option
	Group, Name                components.Field
	// Grants are the permissions behind the answer, and More counts those that aren't listed.
	Grants []Grant
	More   string
	// After a denial, EditUser links to the user's access, and AddTo to the roles that could get the missing permission.
	EditUser Link
	AddTo    []Link
}

func (m *Check) columns() []components.Column {
	w, access := m.Texts, AccessTextsIn(m.Words)
	return []components.Column{{Text: w.User}, {Text: w.Namespace}, {Text: w.Resource}, {Text: w.Access}, {Text: access.GrantedBy}}
}

// Grant is a permission of a user. Namespace is "" for locks and custom patterns.
type Grant struct {
	AccessPart
	User      Link
	Namespace string
}
