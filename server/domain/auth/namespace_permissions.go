package auth

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// NamespacePart returns the ID or the pattern that stands for the namespace in p.Resource.
func (p Permission) NamespacePart() string {
	namespace, _, _ := strings.Cut(p.Resource, ":")
	return cmp.Or(namespace, resource.DefaultNamespace)
}

// isFor reports whether p is for exactly this namespace, or for a part of it.
func (p Permission) isFor(id string) bool { return strings.HasPrefix(p.Resource, id+":") }

// PermissionsFor returns the permissions for exactly one namespace, sorted, and the users who have one of them. Patterns don't count.
func (a *Accounts) PermissionsFor(id string) (permissions []Permission, users []string) {
	a.state.mu.RLock()
	permissions = a.state.permissionsFor(id)
	a.state.mu.RUnlock()
	roles := rolesOf(permissions)
	for _, u := range a.Users() {
		if !u.administers() && slices.ContainsFunc(u.Roles, func(role string) bool { return slices.Contains(roles, role) }) {
			users = append(users, u.Name)
		}
	}
	return permissions, users
}

// permissionsFor returns the permissions for exactly one namespace, sorted. s.mu must be held.
func (s *State) permissionsFor(id string) (list []Permission) {
	for _, key := range []string{id, anyNamespace} { // the index has a short form such as dev:* under anyNamespace
		for p := range s.byNamespace[key] {
			if p.isFor(id) {
				list = append(list, p)
			}
		}
	}
	slices.SortFunc(list, Permission.compare)
	return list
}

// CanEndPermissions reports whether EndPermissions works for an actor. While nodes of the previous release are members, it needs
// an administrator.
func (a *Accounts) CanEndPermissions(by Actor) bool {
	return journal.CanUse(a.journal, "nacre.auth.ChangeAccess.with_namespace") || a.isAdmin(by)
}

// EndPermissions deletes the PermissionsFor a namespace that is being deleted, and revokes the generated roles that had them. The caller
// has checked that the actor may delete the namespace, which needs no administrator while logins are off.
func (a *Accounts) EndPermissions(ctx context.Context, by Actor, id string) error {
	return a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		m.WithNamespace = a.state.requireAdmin(m.Actor) != nil // an administrator's command also suits the previous release
		revoked := make(map[string][]string)
		for _, p := range a.state.permissionsFor(id) {
			m.RemovePermissions = append(m.RemovePermissions, p.pb())
			if a.state.isGenerated(p.Role) {
				for _, name := range a.state.holdersOf(p.Role) {
					revoked[name] = append(revoked[name], p.Role)
				}
			}
		}
		for name, roles := range revoked {
			m.Users = append(m.Users, &authpb.ChangeAccess_User{Name: name, RemoveRoles: roles})
		}
		slices.SortFunc(m.Users, func(a, b *authpb.ChangeAccess_User) int { return strings.Compare(a.Name, b.Name) })
		return nil
	})
}
