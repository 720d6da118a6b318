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
	// IsLong means that there are so many users that the page shows a search field.
	IsLong bool
	Rows   []Row
	Empty  components.Empty
	Pager  *components.Pager
	// TwoFactor sets who must use two-factor login.
	TwoFactor *TwoFactorPolicy
}

// TwoFactorPolicy is the form that sets who must use two-factor login.
type TwoFactorPolicy struct {
	Title, Text, Label, Action string
	Manual                     components.Tab
	Options                    []components.Option
}

// Row is a user in the list. Access summarizes what the user can access. Sessions describes the number of the
// user's sessions, "" for none.
type Row struct {
	Link
	IsSelf   bool
	Access   string
	Roles    []Link
	Sessions string
	LastSeen components.Moment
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
	Role           components.Field
}

// AllRoles returns the selected roles, and the one that was typed.
func (f *Form) AllRoles() []string {
	if f.Role.Value == "" {
		return f.SelectedRoles
	}
	return append(slices.Clone(f.SelectedRoles), f.Role.Value)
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

// Permissions is a table of permissions. Users and Roles report whether the table has a column with the user
// or the role. If Action is set, permissions can be deleted.
type Permissions struct {
	Texts        *Texts
	Rows         []Permission
	None         string
	Users, Roles bool
	Action, CSRF string
}

func (m Permissions) columns() []components.Column {
	w := m.Texts
	return []components.Column{
		{Text: w.User, Omitted: !m.Users}, {Text: w.Resource}, {Text: w.Namespace}, {Text: w.Group}, {Text: w.Access},
		{Text: w.Role, Omitted: !m.Roles}, {Omitted: m.Action == ""},
	}
}

// Permission is a permission of a role. An empty Namespace, Group or Name means all.
type Permission struct {
	User, Role               Link
	Kind, Name               string
	Namespace, Group, Access string
	// Custom means that the resource has no known format, so only Resource is shown. Resource and Action are
	// the stored values.
	Custom           bool
	Resource, Action string
}

// Roles is the page with all roles and the form for a new one.
type Roles struct {
	Head
	Rows       []RoleRow
	Pager      *components.Pager
	Name, User components.Field
}

// RoleRow is a role in the list with its first users and permissions. All reports whether the role has every
// permission.
type RoleRow struct {
	Link
	All             bool
	Permissions     []Permission
	Users           []Link
	More, MoreUsers string
}

// Role is the page of a role.
type Role struct {
	Head
	Permissions Permissions
	Users       Assignments
	// Form is the form for a new permission. It is nil if no permissions can be added to the role.
	Form *PermissionForm
}

// PermissionForm is the form for a new permission. If Resource is filled in, it overrides the other fields.
type PermissionForm struct {
	Namespaces, Kinds, Actions []components.Option
	Group, Name, Resource      components.Field
}

// Check is the page that tests permissions.
type Check struct {
	Head
	User                       components.Field
	Actions, Namespaces, Kinds []components.Option
	Group, Name                components.Field
	Result                     *CheckResult
}

// CheckResult is the result of a test. AddTo links to the roles to which the missing permission could be added.
type CheckResult struct {
	State          components.State
	Resource, Text string
	Permissions    Permissions
	More           string
	AddTo          []Link
}
