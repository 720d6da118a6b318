package auth

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// anyNamespace is the key of a permissionIndex for patterns that can match several namespaces.
const anyNamespace = "*"

// permissionIndex has all permissions by the namespace that they name. It keeps checks fast for a user who has a role in each of
// hundreds of namespaces.
type permissionIndex map[string]map[Permission]struct{}

// namespaceOf returns the only namespace that a permission's pattern can match, or else anyNamespace.
func namespaceOf(pattern string) string {
	namespace, rest, _ := strings.Cut(pattern, ":")
	if strings.Contains(namespace, "*") || !strings.Contains(rest, ":") {
		return anyNamespace
	}
	return cmp.Or(namespace, resource.DefaultNamespace)
}

func (x permissionIndex) add(p Permission) {
	namespace := namespaceOf(p.Resource)
	if x[namespace] == nil {
		x[namespace] = make(map[Permission]struct{})
	}
	x[namespace][p] = struct{}{}
}

func (x permissionIndex) remove(p Permission) {
	namespace := namespaceOf(p.Resource)
	if delete(x[namespace], p); len(x[namespace]) == 0 {
		delete(x, namespace)
	}
}

// fewerThanRoles returns the permissions of all roles that can apply to a namespace. ok is false if checking the user's roles is less
// work, or if `some` of several namespaces would do. s.mu must be held.
func (s *State) fewerThanRoles(roles []string, namespace string, some bool) (candidates [2]map[Permission]struct{}, ok bool) {
	const fewRoles = 4
	if len(roles) <= fewRoles || some && (namespace == "" || strings.Contains(namespace, "*")) {
		return candidates, false
	}
	candidates = [2]map[Permission]struct{}{s.byNamespace[namespace], s.byNamespace[anyNamespace]}
	return candidates, len(candidates[0])+len(candidates[1]) < len(roles)
}

// patternSet has the patterns of one user's permissions by the namespace that they name.
type patternSet map[string][]string

// covers reports whether one of the patterns covers everything that r covers.
func (s patternSet) covers(r Resource) bool {
	return r.matchesAny(s[anyNamespace]) || r.matchesAny(s[r.Namespace])
}
