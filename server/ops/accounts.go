package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

// Administration is an administrator's access to all accounts, for one request.
type Administration struct {
	accountList
	userLookup
	Sessions  *auth.Sessions
	TwoFactor interface {
		Enabled(user string) bool
		Disable(ctx context.Context, by auth.Actor, user, code string) error
		Policy() (who, minimum string)
		SetPolicy(ctx context.Context, by auth.Actor, who string) error
	}
	Directory interface{ Problem() error }
	// By is the actor for the changes.
	By     auth.Actor
	d      *Deps
	caller Caller
}

// ReadsAll reports whether a user may read everything without a permission, because authentication is off.
func (a *Administration) ReadsAll(u *auth.User) bool {
	access, ok := Caller{d: a.d, mode: signedIn, user: u}.access(auth.Read)
	return ok && access == auth.Access{}
}

type accountList interface {
	Users() []*auth.User
	Roles() []string
	Permissions() []auth.Permission
	NamespaceRoles(u *auth.User) []auth.NamespaceRole
	AddUser(ctx context.Context, by auth.Actor, name, password string, roles ...string) error
	RemoveUser(ctx context.Context, by auth.Actor, name string) error
	SetRole(ctx context.Context, by auth.Actor, role string, revoke bool, users ...string) (int, error)
	Permit(ctx context.Context, by auth.Actor, revoke bool, permissions ...auth.Permission) (int, error)
	Undo(ctx context.Context, by auth.Actor, user string, replaced []auth.Replacement) error
	GeneratedRoles() map[string]bool
	SetRoleLevels(ctx context.Context, by auth.Actor, role, members string, levels []auth.Level) ([]auth.LevelChange, error)
	UndoRoleLevels(ctx context.Context, by auth.Actor, role string, changes []auth.LevelChange) error
	RoleVersion(role string) string
	RemoveRole(ctx context.Context, by auth.Actor, role, shown string) error
}

// RemoveShownUser is like RemoveUser, but returns a Conflict fault with auth.CodeAccessChanged if the name now belongs to another
// user than the one with this creation time.
func (a *Administration) RemoveShownUser(ctx context.Context, name string, createdMs int64) error {
	if u := a.User(name); u != nil && u.CreatedMs != createdMs {
		return fault.New(fault.Conflict, "user %q was deleted and created again meanwhile", name).WithCode(auth.CodeAccessChanged)
	}
	return a.RemoveUser(ctx, a.By, name)
}

type userLookup interface {
	User(name string) *auth.User
	May(u *auth.User, action string, r auth.Resource) bool
	MaySome(u *auth.User, action string, r auth.Resource) bool
	GrantingPermissions(u *auth.User, action string, r auth.Resource) []auth.Permission
	PermissionsOf(u *auth.User) []auth.Permission
}

func (c Caller) authActor() auth.Actor {
	return auth.Actor{User: c.Name(), IP: c.from.IP, Session: c.from.Session}
}

// Manage returns the access to all accounts. It needs an administrator, even if authentication is off.
func (o Accounts) Manage(c Caller) (*Administration, error) {
	if err := c.allowAdmin(); err != nil {
		return nil, err
	}
	_ = c.catchUp() // The request may name a user or role just created on another node. Ignore errors, so that reads work in an outage.
	s := o.d.Users
	return &Administration{s.Accounts, s, s.Sessions, s.TwoFactor, s.Directory, c.authActor(), o.d, c}, nil
}

// Exists reports whether the caller is an administrator and there is a user with this name.
func (o Accounts) Exists(c Caller, name string) bool {
	return c.IsAdmin() && o.d.Users.User(name) != nil
}

// CheckDirectory connects to the LDAP directory as a login would. The caller must be allowed to view everything.
func (o Accounts) CheckDirectory(ctx context.Context, c Caller) ([]ldap.Finding, error) {
	for _, kind := range []auth.Kind{auth.Configs, auth.Services} {
		if err := c.allow(auth.View, auth.All(kind)); err != nil {
			return nil, err
		}
	}
	return o.d.Users.Directory.Check(ctx), nil
}

// allowOwner returns a Denied fault unless the caller may change its own account.
func (c Caller) allowOwner() error {
	if c.mode != signedIn || c.d.Users.Current(c.user) == nil {
		return errLogin
	}
	return c.refused(auth.Resource{}, c.d.Users.RequireLogin(c.user))
}

// SetPassword sets the caller's own password or, for administrators, that of any user. `proven` means that the request
// contained the caller's current password. Without that, a stolen token could be used to take over the account.
func (o Accounts) SetPassword(ctx context.Context, c Caller, name, password string, proven bool) error {
	if err := c.allowOwner(); err != nil {
		return err
	}
	if name == c.user.Name && !proven {
		return fault.New(fault.Denied, "to change your own password, send the present one along: as curl -u does, or as the parameters username and password")
	}
	_ = c.catchUp() // The user may have just been created on another node. In an outage, the write below reports the error.
	return o.d.Users.Accounts.ResetPassword(ctx, c.authActor(), name, password)
}

// HeldTokens returns the API tokens that end when a user leaves, and those that the user created for others and that
// stay; see apitoken.HeldBy.
func (a *Administration) HeldTokens(name string) (ending, staying []*apitoken.Token) {
	return apitoken.HeldBy(Accounts{a.d}.Tokens(a.caller, ""), name)
}

// RevokeHeldTokens revokes the API tokens that end when a user leaves. Set the password first, or the user could create more.
func (a *Administration) RevokeHeldTokens(ctx context.Context, name string) error {
	return a.d.Users.APITokens.RevokeHeld(ctx, a.By, name)
}

// Logout ends the login of the command line that the caller came with. It returns a Denied fault for other credentials.
func (o Accounts) Logout(ctx context.Context, c Caller) error {
	if c.mode != signedIn {
		return errLogin
	}
	err := o.d.Users.Sessions.LogoutCommand(ctx, c.user)
	if fault.CodeOf(err) == auth.CodeMayNot {
		return c.refused(auth.Resource{}, err)
	}
	return err
}

// Tokens returns the API tokens of an owner, or of all for "", that the caller may see: administrators all, other users
// their own, and a limited token only itself. They have the time of their last use, and no hash.
func (o Accounts) Tokens(c Caller, owner string) (list []*apitoken.Token) {
	if c.mode != signedIn || o.d.Users.Current(c.user) == nil {
		return nil
	}
	admin := c.IsAdmin()
	limited := o.d.Users.RequireLogin(c.user) != nil
	sent := o.d.Users.AccessOf(c.user).TokenID()
	isOwn := func(t *apitoken.Token) bool { return t.Owner == c.user.Name && (!limited || t.ID == sent) }
	for _, t := range o.d.Users.APITokens.List(owner) {
		if admin || isOwn(t) {
			shown := *t
			shown.Hash = ""
			shown.UsedMs = o.d.Users.APITokens.LastUse(t.ID)
			list = append(list, &shown)
		}
	}
	return list
}

// CreateToken creates an API token within the limits of the caller's own token or login; see auth.APITokens.Create.
// The request may name namespaces by their names.
func (o Accounts) CreateToken(ctx context.Context, c Caller, r auth.TokenRequest) (secret string, _ *apitoken.Token, err error) {
	if err := c.allowOwner(); err != nil {
		return "", nil, err
	}
	if err := r.CheckSize(); err != nil { // before the namespaces are looked up
		return "", nil, err
	}
	r.Creator, r.Namespaces = c.user, slices.Clone(r.Namespaces)
	names := scopeResolver{d: o.d, caller: c, subject: "token"}
	for i, text := range r.Namespaces {
		if r.Namespaces[i], err = names.resolve(ctx, text); err != nil {
			return "", nil, err
		}
	}
	if o.d.Users.User(r.Owner) == nil {
		if err := c.catchUp(); err != nil {
			return "", nil, err
		}
	}
	return o.d.Users.APITokens.Create(ctx, c.authActor(), r)
}

// DerivedTokens returns the labels of the API tokens that end with a token because it created them, as far as the
// caller may see them.
func (o Accounts) DerivedTokens(c Caller, id string) []string {
	return apitoken.Labels(slices.DeleteFunc(o.Tokens(c, ""), func(t *apitoken.Token) bool { return !slices.Contains(t.Parents, id) }))
}

// RevokeToken revokes an API token. It returns false if the token is unknown or the caller may not revoke it.
func (o Accounts) RevokeToken(ctx context.Context, c Caller, id string) (bool, error) {
	if err := c.allowOwner(); err != nil {
		return false, err
	}
	if o.d.Users.APITokens.Get(id) == nil {
		if err := c.catchUp(); err != nil {
			return false, err
		}
	}
	return o.d.Users.APITokens.Revoke(ctx, c.authActor(), id)
}

// Account is a user's access to the own account, for one request.
type Account struct {
	s  *auth.Service
	by auth.Actor
}

// Own returns the caller's account. It needs a login, or an API token that permits administration.
func (o Accounts) Own(c Caller) (*Account, error) {
	if err := c.allowOwner(); err != nil {
		return nil, err
	}
	return &Account{o.d.Users, c.authActor()}, nil
}

// Sessions returns the active sessions, the newest first, and a function that returns when one was last used.
func (a *Account) Sessions() (_ []auth.Session, lastSeen func(id string) int64) {
	return a.s.Sessions.List(a.by.User), a.s.Sessions.LastSeen
}

// EndSession ends a session. It returns false if the session is unknown or the user may not end it.
func (a *Account) EndSession(ctx context.Context, id string) (bool, error) {
	return a.s.Sessions.End(ctx, a.by, id)
}

// EndOtherSessions ends all sessions but the caller's, and returns their number.
func (a *Account) EndOtherSessions(ctx context.Context) (int, error) {
	return a.s.Sessions.EndAll(ctx, a.by, a.by.User, a.by.Session)
}

// ChangePassword replaces the password if `old` is correct.
func (a *Account) ChangePassword(ctx context.Context, old, password string) error {
	return a.s.Logins.ChangePassword(ctx, a.by, a.by.User, old, password)
}

// TwoFactor reports whether two-factor login is on, and how many recovery codes are left.
func (a *Account) TwoFactor() (on bool, codesLeft int) {
	return a.s.TwoFactor.Enabled(a.by.User), a.s.TwoFactor.RecoveryCodesLeft(a.by.User)
}

// EnableTwoFactor turns two-factor login on and returns the recovery codes.
func (a *Account) EnableTwoFactor(ctx context.Context, password, secret, code string) ([]string, error) {
	return a.s.Logins.EnableTwoFactor(ctx, a.by, password, secret, code)
}

// DisableTwoFactor turns two-factor login off if the code is correct.
func (a *Account) DisableTwoFactor(ctx context.Context, code string) error {
	return a.s.TwoFactor.Disable(ctx, a.by, a.by.User, code)
}
