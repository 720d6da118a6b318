package auth

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// Recovery is a password reset that is authorized by access to the server's files or database, not by a login.
type Recovery struct {
	Name string `json:"name"`
	Hash string `json:"hash"`
	// Admin makes the user an administrator, and creates the user if it doesn't exist.
	Admin bool `json:"admin,omitempty"`
	// RemoveTwoFactor turns the user's two-factor login off.
	RemoveTwoFactor bool `json:"removeTwoFactor,omitempty"`
}

// firstAdmin is the default name for a new administrator, as in Nacos.
const firstAdmin = "nacos"

// PlanRecovery validates a password reset and returns it, to be passed to Recover. created reports whether the user
// is new. An empty name selects the only administrator, or a new user if there is no administrator. If there is no
// administrator, the user always becomes one.
//
// password must return the new password for the given user. It is called after all other checks have passed,
// because it may prompt the operator.
func (a *Accounts) PlanRecovery(ctx context.Context, name string, admin bool, password func(name string) (string, error)) (r Recovery, created bool, err error) {
	var admins []string
	for _, u := range a.state.Users() {
		if u.HasRole(RoleAdmin) {
			admins = append(admins, u.Name)
		}
	}
	admin = admin || len(admins) == 0
	switch {
	case name != "":
	case len(admins) > 1:
		return r, false, fault.New(fault.Invalid, "there are %d administrators, choose one: %s", len(admins), strings.Join(admins, ", "))
	case len(admins) == 1:
		name = admins[0]
	default:
		name = firstAdmin
	}
	u := a.state.User(name)
	switch {
	case u == nil && !admin:
		return r, false, fault.New(fault.NotFound, "user %q not found; the administrators are: %s. Add --admin to create a new one", name, strings.Join(admins, ", "))
	case u == nil:
		err = checkName(name)
	case u.Foreign():
		err = hasNoPassword(name)
	}
	if err != nil {
		return r, false, err
	}
	text, err := password(name)
	if err != nil {
		return r, false, err
	}
	if err := passwords.Check(name, text); err != nil {
		return r, false, err
	}
	hash, err := a.hasher.Hash(ctx, text)
	return Recovery{Name: name, Hash: hash, Admin: admin}, u == nil, err
}

// Recover sets the password, ends all sessions of the user and invalidates the user's access tokens. It can be
// repeated. It returns a NotFound fault if the user doesn't exist and r.Admin is not set.
func (a *Accounts) Recover(ctx context.Context, r Recovery) error {
	now := a.state.creationMs(r.Name, clock.Millis(a.clock))
	after := &authpb.Adopt_User{Name: r.Name, Hash: r.Hash, CreatedMs: now, ModifiedMs: now} // the new CreatedMs invalidates the user's access tokens
	switch u := a.state.User(r.Name); {
	case u != nil:
		after.Roles = slices.Clone(u.Roles)
	case !r.Admin:
		return unknownUser(r.Name)
	default:
		if err := a.dropLeftovers(ctx, r.Name); err != nil {
			return err
		}
	}
	if r.Admin && !slices.Contains(after.Roles, RoleAdmin) {
		after.Roles = append(after.Roles, RoleAdmin)
		slices.Sort(after.Roles)
	}
	if _, err := a.submit(ctx, KindAdopt, &authpb.Adopt{Users: []*authpb.Adopt_User{after}, Replace: true, Recovery: true}); err != nil {
		return err
	}
	if _, err := a.submit(ctx, KindEndAll, &authpb.EndAll{User: r.Name}); err != nil {
		return err
	}
	if err := a.apiTokens.revokeHeld(ctx, Actor{}, r.Name); err != nil || !r.RemoveTwoFactor {
		return err
	}
	return a.twoFactor.disable(ctx, Actor{}, r.Name)
}

// HasPassword reports whether a user exists and has this password. A wrong password doesn't count as a failed
// login, so use it only for the server's own settings, not for passwords from clients.
func (a *Accounts) HasPassword(ctx context.Context, name, password string) bool {
	u := a.state.User(name)
	if u == nil || u.Foreign() {
		return false
	}
	same, err := a.hasher.Matches(ctx, u.Hash, password)
	return err == nil && same
}
