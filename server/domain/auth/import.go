package auth

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// ImportUsers imports users from another server unchanged, with their password hashes. It overwrites existing users
// only if `replace` is true. Those who get another password lose their sessions and access tokens. Call CheckUserRow
// for each user first. The results are in input order.
func (a *Accounts) ImportUsers(ctx context.Context, by Actor, users []*User, replace bool) ([]journal.Adopted, error) {
	m := &authpb.Adopt{Replace: replace, Actor: actorPB(by)}
	var replaced []string
	for _, u := range users {
		if now := a.state.User(u.Name); replace && now != nil && now.Hash != u.Hash {
			replaced = append(replaced, u.Name)
			_ = a.storeMark(ctx, u.markID(), clock.Millis(a.clock), true) // without it, the new hash is noticed like any other
			if _, err := a.submit(ctx, KindEndAll, &authpb.EndAll{User: u.Name, Actor: actorPB(by)}); err != nil {
				return nil, err
			}
		}
		if err := a.dropLeftovers(ctx, u.Name); err != nil {
			return nil, err
		}
		m.Users = append(m.Users, &authpb.Adopt_User{Name: u.Name, Hash: u.Hash, Roles: u.Roles, CreatedMs: u.CreatedMs, ModifiedMs: u.ModifiedMs})
	}
	out, err := a.submit(ctx, KindAdopt, m)
	for _, name := range replaced {
		if err == nil && len(a.state.Sessions(name)) > 0 { // opened in the meantime
			_, err = a.submit(ctx, KindEndAll, &authpb.EndAll{User: name, Actor: actorPB(by)})
		}
	}
	return out.Adopted, err
}

// CheckUserRow returns a fault if a user of another server can't be imported.
func (a *Accounts) CheckUserRow(u *User) error {
	switch {
	case len(u.Name) > 256 || len(u.Hash) > 2048 || len(u.Roles) > 100_000:
		return fault.New(fault.Invalid, "the name, password hash or role list of the user is too long: at most 256 bytes, 2048 bytes and 100000 roles are allowed")
	case slices.ContainsFunc(u.Roles, func(r string) bool { return strings.Contains(r, "\x00") }):
		return fault.New(fault.Invalid, "role names must not contain a zero byte")
	}
	return nil
}

// ImportPermissions imports permissions from another server unchanged, even for roles without users. Call
// CheckPermissionRow for each permission first. The results are in input order.
func (a *Accounts) ImportPermissions(ctx context.Context, by Actor, permissions []Permission) ([]journal.Adopted, error) {
	m := &authpb.AdoptPermissions{Actor: actorPB(by)}
	for _, p := range permissions {
		m.Permissions = append(m.Permissions, p.pb())
	}
	out, err := a.submit(ctx, KindAdoptPermissions, m)
	return out.Adopted, err
}

// CheckPermissionRow returns a fault if a permission of another server can't be imported.
func (a *Accounts) CheckPermissionRow(p Permission) error {
	tooLong := len(p.Role) > 256 || len(p.Resource) > 2048 || len(p.Action) > 32
	if tooLong || strings.Contains(p.Role+p.Resource+p.Action, "\x00") {
		return fault.New(fault.Invalid, "the role, resource or action of the permission is too long or contains a zero byte: at most 256, 2048 and 32 bytes are allowed")
	}
	return nil
}

func (s *State) importUsers(m *authpb.Adopt) (out Outcome, changes []journal.Change) {
	for _, a := range m.Users {
		u := &User{Name: a.Name, Hash: a.Hash, Roles: a.Roles, CreatedMs: a.CreatedMs, ModifiedMs: a.ModifiedMs}
		before := s.users[u.Name]
		result := journal.DecideAdoption(before != nil, before != nil && before.sameCredentials(u), m.Replace)
		out.Adopted = append(out.Adopted, result)
		if result == journal.AdoptedNew || result == journal.AdoptedReplaced {
			s.users[u.Name] = u
			changes = append(changes, UserChange{Before: before, After: u})
		}
	}
	return out, changes
}

func (s *State) importPermissions(m *authpb.AdoptPermissions) (out Outcome, changes []journal.Change) {
	for _, p := range permissionsOf(m.Permissions) {
		fresh := s.grant(p, false)
		out.Adopted = append(out.Adopted, journal.DecideAdoption(!fresh, true, false))
		if fresh {
			changes = append(changes, PermissionChange{Permission: p})
		}
	}
	return out, changes
}

// sameCredentials reports whether both users have the same password hash and roles.
func (u *User) sameCredentials(o *User) bool {
	return u.Hash == o.Hash && slices.Equal(slices.Sorted(slices.Values(u.Roles)), slices.Sorted(slices.Values(o.Roles)))
}
