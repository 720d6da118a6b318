package auth

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// NamespaceRole is a role whose only permission covers a whole namespace.
type NamespaceRole struct {
	Role string
	// Namespace is the id of the namespace, "" for all namespaces.
	Namespace string
	// Action is a set of letters, such as ReadWrite.
	Action string
}

// NamespaceRoles returns those roles of a user whose only permission covers a whole namespace.
func (a *Accounts) NamespaceRoles(u *User) (list []NamespaceRole) {
	s := a.state
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, role := range u.Roles {
		if p, ok := s.onlyPermission(role); ok {
			if on, ok := p.On(); ok && on == (Resource{Namespace: on.Namespace}) {
				list = append(list, NamespaceRole{Role: role, Namespace: on.Namespace, Action: p.Action})
			}
		}
	}
	return list
}

// onlyPermission returns the permission of a role that has exactly one. s.mu must be held.
func (s *State) onlyPermission(role string) (Permission, bool) {
	if len(s.grants[role]) == 1 {
		for p := range s.grants[role] {
			return p, true
		}
	}
	return Permission{}, false
}

// SetNamespaceAccess gives a user access, such as Read or ReadWrite, to a whole namespace, or to all namespaces if
// namespace is "". An empty action revokes the access. It returns the faults of SetRole and Permit.
//
// It assigns a role such as ID-reader or ID-editor, which it creates if needed, and removes the user's other roles
// whose only permission covers this namespace. Roles with additional permissions are kept.
func (a *Accounts) SetNamespaceAccess(ctx context.Context, by Actor, user, namespace, action string) error {
	u := a.state.User(user)
	if u == nil {
		return unknownUser(user)
	}
	var before []NamespaceRole
	if action != "" {
		letters, err := Actions(action)
		if err != nil {
			return err
		}
		action = letters
	}
	keep := ""
	for _, r := range a.NamespaceRoles(u) {
		if r.Namespace != namespace {
			continue
		}
		if before = append(before, r); r.Action == action {
			keep = r.Role
		}
	}
	if action != "" && keep == "" {
		p := Permission{Resource: Resource{Namespace: namespace}.String(), Action: action}
		p.Role = a.state.namespaceRole(namespace, p, user)
		if err := a.checkPermission(p); err != nil && fault.CodeOf(err) != CodeRole {
			return err
		}
		// Assign the role first: a role without users can't be given permissions.
		if _, err := a.SetRole(ctx, by, p.Role, false, user); err != nil {
			return err
		}
		if !a.HasPermission(p) {
			if _, err := a.Permit(ctx, by, false, p); err != nil {
				return err
			}
		}
		keep = p.Role
	}
	for _, r := range before {
		if r.Role != keep {
			if _, err := a.SetRole(ctx, by, r.Role, true, user); err != nil {
				return err
			}
		}
	}
	return nil
}

// roleSuffixes maps an action to the name suffix of its namespace-wide role. All other actions use -editor.
var roleSuffixes = map[string]string{Read: "-reader", View: "-viewer", ViewWrite: "-masked-editor", EmergencyWrite: "-emergency-editor"}

// namespaceRole returns the name of the role for p, which covers a whole namespace. It appends a number to
// the usual name if a role with that name has other permissions, or has no permissions but is assigned to
// other users.
func (s *State) namespaceRole(namespace string, p Permission, user string) string {
	suffix := cmp.Or(roleSuffixes[p.Action], "-editor")
	name := cmp.Or(namespace, "all")
	if !namePattern.MatchString(name + suffix + "-99") { // too long, or starts with a dash or underscore
		sum := sha256.Sum256([]byte(namespace))
		name = "namespace-" + hex.EncodeToString(sum[:8])
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	for i := 1; ; i++ {
		if p.Role = name + suffix; i > 1 {
			p.Role += "-" + strconv.Itoa(i)
		}
		if s.isRoleFor(p, user) {
			return p.Role
		}
	}
}

// isRoleFor reports whether the role has exactly the permission p, or has no permissions and is assigned to
// no user except the given one. s.mu must be held.
func (s *State) isRoleFor(p Permission, user string) bool {
	if len(s.grants[p.Role]) > 0 {
		only, ok := s.onlyPermission(p.Role)
		return ok && only.Action == p.Action && withDefaultNamespace(only.Resource) == p.Resource
	}
	for _, u := range s.users {
		if u.Name != user && u.HasRole(p.Role) {
			return false
		}
	}
	return true
}

// withDefaultNamespace returns a permission's resource with the default namespace id filled in if the namespace is
// omitted.
func withDefaultNamespace(r string) string {
	if strings.HasPrefix(r, ":") {
		return resource.DefaultNamespace + r
	}
	return r
}
