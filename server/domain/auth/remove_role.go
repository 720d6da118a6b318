package auth

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// RoleVersion returns a text that changes with the users and the permissions of a role.
func (a *Accounts) RoleVersion(role string) string {
	a.state.mu.RLock()
	defer a.state.mu.RUnlock()
	return roleVersion(a.state.holdersOf(role), a.state.permissionsOfRole(role))
}

func roleVersion(holders []string, permissions []Permission) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", holders, permissions))
	return hex.EncodeToString(sum[:8])
}

// RemoveRole deletes the permissions of a role and revokes it from all users, in one step. `shown` is the RoleVersion that the caller
// saw, or "" for any. If the role still exists and has another version, RemoveRole returns a Conflict fault with CodeAccessChanged.
func (a *Accounts) RemoveRole(ctx context.Context, by Actor, role, shown string) error {
	return a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		holders, permissions := a.state.holdersOf(role), a.state.permissionsOfRole(role)
		if shown != "" && len(holders)+len(permissions) > 0 && shown != roleVersion(holders, permissions) {
			return fault.New(fault.Conflict, "the role %s was changed meanwhile, so it was not deleted", role).WithCode(CodeAccessChanged)
		}
		for _, name := range holders {
			m.Users = append(m.Users, &authpb.ChangeAccess_User{Name: name, RemoveRoles: []string{role}})
		}
		for _, p := range permissions {
			m.RemovePermissions = append(m.RemovePermissions, p.pb())
		}
		return nil
	})
}

// holdersOf returns the names of the users who have a role, sorted. s.mu must be held.
func (s *State) holdersOf(role string) (names []string) {
	for _, u := range s.users {
		if slices.Contains(u.Roles, role) {
			names = append(names, u.Name)
		}
	}
	slices.Sort(names)
	return names
}
