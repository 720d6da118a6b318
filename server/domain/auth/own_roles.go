package auth

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// A user's access to one resource is stored as a role that has only this permission. This file finds and names such roles.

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
		p, isOnly := s.onlyPermission(role)
		if namespace, isWhole := p.WholeNamespace(); isOnly && isWhole {
			list = append(list, NamespaceRole{Role: role, Namespace: namespace, Action: p.Action})
		}
	}
	return list
}

// GeneratedRoles returns the roles that have the name and the single permission that Grant gives them, such as dev-editor.
func (a *Accounts) GeneratedRoles() map[string]bool {
	s := a.state
	s.mu.RLock()
	defer s.mu.RUnlock()
	generated := make(map[string]bool)
	for role := range s.grants {
		if s.isGenerated(role) {
			generated[role] = true
		}
	}
	return generated
}

// isGenerated reports whether a role is one of the GeneratedRoles. s.mu must be held.
func (s *State) isGenerated(role string) bool {
	p, isOnly := s.onlyPermission(role)
	return isOnly && hasGeneratedName(p)
}

// WholeNamespace returns the namespace of a permission that covers all of it. The namespace "" stands for all namespaces.
func (p Permission) WholeNamespace() (namespace string, ok bool) {
	on, ok := p.On()
	return on.Namespace, ok && on == InNamespace(on.Namespace)
}

// normalResource returns the same text for all spellings of a resource, such as ":*:*" and "public:*:*".
func normalResource(text string) string {
	if namespace, ok := (Permission{Resource: text}).WholeNamespace(); ok {
		return InNamespace(namespace).String()
	}
	if strings.HasPrefix(text, ":") {
		return resource.DefaultNamespace + text
	}
	return text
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

// permissionsByResource returns the permissions of some roles, sorted, by their normalResource. s.mu must be held.
func (s *State) permissionsByResource(roles []string) map[string][]Permission {
	byResource := make(map[string][]Permission)
	for _, role := range sortedSet(roles) {
		for _, p := range s.permissionsOfRole(role) {
			key := normalResource(p.Resource)
			byResource[key] = append(byResource[key], p)
		}
	}
	return byResource
}

// roleSuffixes maps an action to the name suffix of its generated role. All other actions use -editor.
var roleSuffixes = map[string]string{Read: "-reader", View: "-viewer", ViewWrite: "-masked-editor", EmergencyWrite: "-emergency-editor"}

// generatedName returns the usual name of the role that has only the permission p, such as dev-editor.
func generatedName(p Permission) string {
	subject, isWhole := p.WholeNamespace()
	if !isWhole {
		subject = normalResource(p.Resource)
	}
	name, suffix := cmp.Or(subject, "all"), cmp.Or(roleSuffixes[p.Action], "-editor")
	if !namePattern.MatchString(name + suffix + "-99") { // too long, or has characters that no role may have
		sum := sha256.Sum256([]byte(subject))
		name = "namespace-" + hex.EncodeToString(sum[:8])
	}
	return name + suffix
}

// roleNumber matches what roleFor appends to a name that is taken.
var roleNumber = regexp.MustCompile(`^-[1-9][0-9]?$`)

func hasGeneratedName(p Permission) bool {
	number, ok := strings.CutPrefix(p.Role, generatedName(p))
	return ok && (number == "" || roleNumber.MatchString(number))
}

// roleFor returns the role that has only the permission p, or else a free name for such a role. It appends a number to the
// usual name if that role has other permissions, or has none and is taken. s.mu must be held.
func (s *State) roleFor(p Permission, isTaken map[string]bool) (role string, exists bool) {
	usual := generatedName(p)
	for i := 1; ; i++ {
		if role = usual; i > 1 {
			role += "-" + strconv.Itoa(i)
		}
		if only, ok := s.onlyPermission(role); ok && only.Action == p.Action && normalResource(only.Resource) == p.Resource {
			return role, true
		}
		if len(s.grants[role]) == 0 && !isTaken[role] {
			return role, false
		}
	}
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
