package auth

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

const (
	// maxRole and maxResource are the column sizes of Nacos' tables in characters.
	maxRole     = 50
	maxResource = 128
	// replayedMaxRoles is the maximum number of roles per user for a SetRole without Unlimited, which raft logs can still contain.
	replayedMaxRoles = 100
)

// Accounts manages users, their roles and the permissions of roles. Methods that take an Actor return a Denied
// fault with code CodeMayNot if the actor isn't an administrator when the change is applied.
type Accounts struct {
	*store
	log          *SecurityLog
	hasher       *passwords.Hasher
	apiTokens    *APITokens
	twoFactor    *TwoFactor
	deleteDrafts func(ctx context.Context, user string) error // see Options.DropDrafts
	markLife     time.Duration
}

// AddUser creates a user. It returns an Invalid fault if the name, the password or a role is invalid, and a
// Conflict fault with code CodeExists if the user already exists.
func (a *Accounts) AddUser(ctx context.Context, by Actor, name, password string, roles ...string) error {
	return a.AddUserWith(ctx, by, name, password, Grants{anyRoles: roles})
}

// dropLeftovers deletes the remaining data of a deleted user before the name is reused: drafts, API tokens, the
// second factor and, if another program deleted the user from a shared database, sessions. It does nothing if the
// user exists.
func (a *Accounts) dropLeftovers(ctx context.Context, name string) error {
	if a.state.User(name) != nil {
		return nil
	}
	if len(a.state.Sessions(name)) > 0 {
		if _, err := a.submit(ctx, KindEndAll, &authpb.EndAll{User: name}); err != nil {
			return err
		}
	}
	if err := a.dropCredentials(ctx, Actor{}, name); err != nil {
		return err
	}
	return a.dropDrafts(ctx, name)
}

// dropCredentials deletes the API tokens and the second factor of a deleted user.
func (a *Accounts) dropCredentials(ctx context.Context, by Actor, user string) error {
	if err := a.apiTokens.revokeHeld(ctx, by, user); err != nil {
		return err
	}
	return a.twoFactor.disable(ctx, Actor{}, user)
}

func (a *Accounts) dropDrafts(ctx context.Context, name string) error {
	if a.deleteDrafts == nil {
		return nil
	}
	return a.deleteDrafts(ctx, name)
}

// RemoveUser deletes a user with its sessions, its drafts and the API tokens that end with it; see apitoken.HeldBy.
// It returns a NotFound fault for an unknown user. It returns a Conflict fault with code CodeAdmin for an administrator, whose administrator role must be removed
// first.
func (a *Accounts) RemoveUser(ctx context.Context, by Actor, name string) error {
	_, err := a.submit(ctx, KindRemoveUser, &authpb.RemoveUser{Name: strings.ToValidUTF8(name, ""), Actor: actorPB(by)})
	if err == nil {
		a.log.logChange(by, "user deleted", "user", name)
		if err := a.dropCredentials(ctx, by, name); err != nil { // they no longer work, and AddUser retries this
			a.log.logger.Warn("delete API tokens of removed user failed", "user", name, "error", err)
		}
		if err := a.dropDrafts(ctx, name); err != nil { // AddUser retries this for a new user of that name
			a.log.logger.Warn("delete drafts of removed user failed", "user", name, "error", err)
		}
	}
	return err
}

// ResetPassword sets a password without requiring the old one. That ends the user's access tokens, and the sessions
// except by.Session. The current password changes nothing.
// Users may also reset their own password. It returns an Invalid fault with code CodePassword for an
// unacceptable password, and a NotFound fault for an unknown user. It returns a Conflict fault if the
// password was changed concurrently (CodeChanged) or the user signs in through single sign-on (CodeForeign).
func (a *Accounts) ResetPassword(ctx context.Context, by Actor, name, password string) error {
	if by.User != name && !a.isAdmin(by) {
		return a.log.denyNonAdmin(ctx, by, "user.password", name)
	}
	u := a.state.User(name)
	if u == nil {
		return unknownUser(name)
	}
	if u.Foreign() {
		return hasNoPassword(name)
	}
	if err := passwords.Check(name, password); err != nil {
		return err
	}
	same, err := a.hasher.Matches(ctx, u.Hash, password)
	if err != nil {
		return err
	}
	if same && !a.state.hasPlaceholder(u, password) {
		if a.log.audit != nil {
			r := journal.AuditRecord{Action: "user.password", User: by.User, IP: by.IP, Token: journal.TokenOf(ctx), Name: name, Part: "unchanged"}
			a.log.audit(journal.SourceOf(ctx), r, nil)
		}
		return nil
	}
	if err = a.setPassword(ctx, by, u, password); err == nil {
		a.log.logChange(by, "password changed", "user", name)
	}
	return err
}

// setPassword stores a validated password, which ends the user's access tokens, and the sessions except by.Session.
func (a *Accounts) setPassword(ctx context.Context, by Actor, u *User, new string) error {
	hash, err := a.hasher.Hash(ctx, new)
	if err != nil {
		return err
	}
	atMs := clock.Millis(a.clock)
	if atMs == u.ModifiedMs {
		atMs++ // see passwordChange.external
	}
	_, err = a.submit(ctx, KindSetPassword, &authpb.SetPassword{
		Name: u.Name, Hash: hash, IfHash: u.Hash, Keep: strings.ToValidUTF8(by.Session, ""), AtMs: atMs, Actor: actorPB(by),
	})
	if err == nil {
		_ = a.storePasswordChanges(ctx) // Service.Run retries it, and reports a failure
	}
	return err
}

// SetRole assigns a role to users, or removes the role if revoke is set. It returns how many users changed.
// It returns an Invalid fault for an invalid role name, and a NotFound fault for an unknown user. It returns
// a Conflict fault with code CodeAdmin if administrators try to remove their own administrator role.
func (a *Accounts) SetRole(ctx context.Context, by Actor, role string, revoke bool, users ...string) (changed int, err error) {
	if !revoke {
		if err := checkRole(role); err != nil {
			return 0, err
		}
	}
	names := make([]string, len(users))
	for i, name := range users {
		names[i] = strings.ToValidUTF8(name, "")
	}
	out, err := a.submit(ctx, KindSetRole, &authpb.SetRole{
		Role: strings.ToValidUTF8(role, ""), Users: names, Take: revoke, AtMs: clock.Millis(a.clock), Actor: actorPB(by), Unlimited: true,
	})
	if err == nil && out.Changed > 0 {
		a.log.logChange(by, "roles changed", "role", role, "users", users, "taken", revoke)
	}
	return out.Changed, err
}

// Permit adds permissions, or removes them if revoke is set. It returns how many permissions changed. It
// returns an Invalid fault for an invalid permission, and a NotFound fault with code CodeRole for an unknown
// role.
func (a *Accounts) Permit(ctx context.Context, by Actor, revoke bool, permissions ...Permission) (changed int, err error) {
	m := &authpb.Permit{Take: revoke, Actor: actorPB(by)}
	for _, p := range permissions {
		if letters, err := Actions(p.Action); err == nil && !(revoke && a.HasPermission(p)) {
			p.Action = letters
		}
		if !revoke {
			if err := a.checkPermission(p); err != nil {
				return 0, err
			}
		}
		m.Permissions = append(m.Permissions, p.pb())
	}
	out, err := a.submit(ctx, KindPermit, m)
	if err == nil && out.Changed > 0 {
		a.log.logChange(by, "permissions changed", "permissions", permissions, "taken", revoke)
	}
	return out.Changed, err
}

func (a *Accounts) checkPermission(p Permission) error {
	if err := checkRole(p.Role); err != nil {
		return err
	}
	if p.Role == RoleAdmin {
		return adminHasAll()
	}
	if err := checkGrant(p.Resource, p.Action); err != nil {
		return err
	}
	if !slices.Contains(a.Roles(), p.Role) {
		return roleWithoutUsers(p.Role)
	}
	return nil
}

// checkGrant returns an Invalid fault unless a permission can have this resource and these actions.
func checkGrant(resource, action string) error {
	if _, err := Actions(action); err != nil {
		return err
	}
	hasControls := strings.ContainsFunc(resource, func(r rune) bool { return r < ' ' })
	switch {
	case resource == "" || !utf8.ValidString(resource) || utf8.RuneCountInString(resource) > maxResource || hasControls:
		return fault.New(fault.Invalid, "a resource must have 1 to %d characters, such as dev:*:* for all of the namespace dev, "+
			"or dev:shop:config/app-*", maxResource)
	case strings.Count(resource, ":") < 2 && !strings.Contains(resource, "*"):
		return fault.New(fault.Invalid, "invalid resource %q, must be namespace:group:config/dataId, namespace:group:naming/service "+
			"or *:*:lock/key, with * as a wildcard", resource)
	}
	return nil
}

var namePattern = regexp.MustCompile(`^[\pL\pN][\pL\pN._@-]{0,49}$`)

func checkName(name string) error {
	if !namePattern.MatchString(name) {
		return fault.New(fault.Invalid, "a user name must have 1 to 50 letters, digits, dots, dashes, underscores or @, and start with a letter or digit").WithCode(CodeName)
	}
	return nil
}

func checkRole(role string) error {
	if !namePattern.MatchString(role) {
		return fault.New(fault.Invalid, "a role must have 1 to %d letters, digits, dots, dashes, underscores or @, and start with a letter or digit", maxRole)
	}
	return nil
}

// Users returns all users, sorted by name.
func (a *Accounts) Users() []*User { return a.state.Users() }

// Permissions returns all permissions, sorted by role, resource and action.
func (a *Accounts) Permissions() []Permission { return a.state.Permissions() }

// HasPermission reports whether exactly this permission exists.
func (a *Accounts) HasPermission(p Permission) bool { return a.state.HasPermission(p) }

// Roles returns the names of all roles that are assigned to a user or have permissions.
func (a *Accounts) Roles() []string {
	all := a.state.rolesWithPermissions()
	for _, u := range a.state.Users() {
		all = append(all, u.Roles...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func adminRequired(user string) *fault.Error {
	if user == "" {
		return fault.New(fault.Denied, "permission denied: log in as an administrator").WithCode(CodeMayNot)
	}
	return fault.New(fault.Denied, "permission denied for user %q: the role %s is required", user, RoleAdmin).WithCode(CodeMayNot)
}

func adminHasAll() *fault.Error {
	return fault.New(fault.Invalid, "%s already has all permissions", RoleAdmin)
}

func roleWithoutUsers(role string) *fault.Error {
	return fault.New(fault.NotFound, "no user has the role %q; assign it to a user first", role).WithCode(CodeRole)
}

func unknownUser(name string) *fault.Error {
	return fault.New(fault.NotFound, "user %q not found", name)
}

func userExists(name string) *fault.Error {
	return fault.New(fault.Conflict, "user %q already exists", name).WithCode(CodeExists)
}

func ownAdminRole() *fault.Error {
	return fault.New(fault.Conflict, "only another administrator can remove this role from you").WithCode(CodeAdmin)
}

func hasNoPassword(name string) *fault.Error {
	return fault.New(fault.Conflict, "%q signs in through single sign-on or LDAP and has no password here", name).WithCode(CodeForeign)
}

// requireAdmin returns nil if the actor of a command is an administrator, otherwise a Denied fault.
func (s *State) requireAdmin(by *authpb.Actor) *fault.Error {
	if u := s.users[by.GetUser()]; u == nil || !u.HasRole(RoleAdmin) {
		return adminRequired(by.GetUser())
	}
	return nil
}

func (s *State) addUser(m *authpb.AddUser) (Outcome, []journal.Change) {
	if f := s.requireAdmin(m.Actor); f != nil {
		return Outcome{Fault: f}, nil
	}
	if s.users[m.Name] != nil {
		return Outcome{Fault: userExists(m.Name)}, nil
	}
	u := &User{Name: m.Name, Hash: m.Hash, Roles: m.Roles, CreatedMs: m.AtMs, ModifiedMs: m.AtMs}
	s.users[u.Name] = u
	return Outcome{Changed: 1}, []journal.Change{UserChange{After: u}}
}

func (s *State) removeUser(m *authpb.RemoveUser) (Outcome, []journal.Change) {
	before := s.users[m.Name]
	switch f := s.requireAdmin(m.Actor); {
	case f != nil:
		return Outcome{Fault: f}, nil
	case before == nil:
		return Outcome{Fault: unknownUser(m.Name)}, nil
	case before.HasRole(RoleAdmin):
		return Outcome{Fault: fault.New(fault.Conflict, "%q is an administrator; remove the role %s first", m.Name, RoleAdmin).WithCode(CodeAdmin)}, nil
	}
	s.remove(before)
	out, ended := s.endIf(0, func(n *Session) bool { return n.User == m.Name })
	out.Changed = 1
	return out, append([]journal.Change{UserChange{Before: before}}, ended...)
}

// setRole never leaves the server without an administrator, because administrators can't remove their own
// role.
func (s *State) setRole(m *authpb.SetRole) (out Outcome, changes []journal.Change) {
	if f := s.requireAdmin(m.Actor); f != nil {
		return Outcome{Fault: f}, nil
	}
	isLimited := !m.Take && !m.Unlimited
	for _, name := range m.Users {
		switch {
		case s.users[name] == nil:
			return Outcome{Fault: unknownUser(name)}, nil
		case isLimited && !s.users[name].HasRole(m.Role) && len(s.users[name].Roles) >= replayedMaxRoles:
			return Outcome{Fault: fault.New(fault.Invalid, "%q already has the maximum of %d roles", name, replayedMaxRoles)}, nil
		case m.Take && m.Role == RoleAdmin && name == m.Actor.User:
			return Outcome{Fault: ownAdminRole()}, nil
		}
	}
	for _, name := range m.Users {
		before := s.users[name]
		if before.HasRole(m.Role) != m.Take {
			continue
		}
		after := *before
		after.ModifiedMs = m.AtMs
		if after.Roles = slices.Clone(before.Roles); m.Take {
			after.Roles = slices.DeleteFunc(after.Roles, func(r string) bool { return r == m.Role })
		} else {
			after.Roles = append(after.Roles, m.Role)
			slices.Sort(after.Roles)
		}
		s.users[name] = &after
		changes = append(changes, UserChange{Before: before, After: &after})
		out.Changed++
	}
	return out, changes
}

func (s *State) permit(m *authpb.Permit) (out Outcome, changes []journal.Change) {
	if f := s.requireAdmin(m.Actor); f != nil {
		return Outcome{Fault: f}, nil
	}
	changes = s.grantAll(m.Permissions, m.Take)
	return Outcome{Changed: len(changes)}, changes
}

// grantAll adds permissions, or removes them if revoke is set, and returns those that changed. s.mu must be held.
func (s *State) grantAll(permissions []*authpb.Permit_Permission, revoke bool) (changes []journal.Change) {
	for _, p := range permissionsOf(permissions) {
		if s.grant(p, revoke) {
			changes = append(changes, PermissionChange{Permission: p, Gone: revoke})
		}
	}
	return changes
}
