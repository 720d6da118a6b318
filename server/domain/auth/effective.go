package auth

import (
	"slices"
	"strings"
)

// This file describes what a user or a role may do, for people. Every answer comes from the matching that May uses.

// namespaceKinds are the kinds of resources that belong to a namespace.
var namespaceKinds = []Kind{Configs, Services, AI}

// AddActions returns the union of several sets of action letters, in the usual order.
func AddActions(sets ...string) string { return joinActions(strings.Join(sets, "")) }

// PermissionsOf returns the permissions of a user's roles, sorted. An administrator has only that role's implicit one.
func (s *Service) PermissionsOf(u *User) (list []Permission) {
	if u.HasRole(RoleAdmin) {
		return s.GrantingPermissions(u, Read, Resource{})
	}
	s.state.mu.RLock()
	defer s.state.mu.RUnlock()
	for _, role := range u.Roles {
		for p := range s.state.grants[role] {
			list = append(list, p)
		}
	}
	slices.SortFunc(list, Permission.compare)
	return list
}

// PermissionSet says what some permissions allow together. A question about one namespace doesn't read the permissions for others.
type PermissionSet struct{ byNamespace map[string][]Permission }

// NewPermissionSet returns the set of these permissions.
func NewPermissionSet(list []Permission) PermissionSet {
	s := PermissionSet{make(map[string][]Permission, len(list))}
	for _, p := range list {
		namespace := namespaceOf(p.Resource)
		s.byNamespace[namespace] = append(s.byNamespace[namespace], p)
	}
	return s
}

// Names reports whether a permission of the set has exactly this ID or pattern as its NamespacePart.
func (s PermissionSet) Names(namespace string) bool {
	isNamed := func(p Permission) bool { return p.NamespacePart() == namespace }
	return slices.ContainsFunc(s.byNamespace[namespace], isNamed) || slices.ContainsFunc(s.byNamespace[anyNamespace], isNamed)
}

// In returns the permissions that name a namespace, or have a wildcard in its place. The caller must not change the result.
func (s PermissionSet) In(namespace string) []Permission {
	wild, named := s.byNamespace[anyNamespace], s.byNamespace[namespace]
	switch {
	case len(named) == 0:
		return wild
	case len(wild) == 0:
		return named
	}
	return slices.Concat(wild, named)
}

// Actions returns the letters of the actions that the set allows on everything that r covers. Without a kind, r stands for
// configurations, services and AI resources.
func (s PermissionSet) Actions(r Resource) string {
	candidates, kinds := s.In(r.Namespace), namespaceKinds
	if len(candidates) == 0 {
		return ""
	}
	if r.Kind != "" {
		kinds = []Kind{r.Kind}
	}
	var buf [256]byte
	letters := allActions
	for _, r.Kind = range kinds {
		target, granted := r.matchTarget(buf[:0]), Permission{}
		for _, p := range candidates {
			if target.matchedBy(p.Resource, false) {
				granted.Action += p.Action
			}
		}
		letters = granted.allowedOf(letters, r.Kind)
	}
	return joinActions(letters)
}

// allowedOf returns those of the letters that p allows on a kind of resource.
func (p Permission) allowedOf(letters string, kind Kind) string {
	return strings.Map(func(letter rune) rune {
		if p.Allows(string(letter), kind) {
			return letter
		}
		return -1
	}, letters)
}

// ActionsThrough returns what the set allows on the resources that one of its permissions covers in a namespace. That can be more
// than p grants, because permissions add up. An empty namespace stands for the namespaces that p names.
func (s PermissionSet) ActionsThrough(p Permission, namespace string) string {
	on, _ := p.On() // all resources for a custom pattern
	if namespace != "" {
		on.Namespace = namespace
	}
	return AddActions(p.Action, s.Actions(on))
}

// Reach is what is allowed in one namespace, as sets of action letters.
type Reach struct {
	// Everywhere has the actions on all of the namespace.
	Everywhere string
	// Somewhere adds those on any part of it. Reading services counts as viewing, because they have no secrets.
	Somewhere string
}

// Reach returns what the set allows in a namespace.
func (s PermissionSet) Reach(namespace string) Reach {
	whole := s.Actions(InNamespace(namespace))
	r := Reach{Everywhere: whole, Somewhere: whole}
	for _, p := range s.In(namespace) {
		if (Permission{Action: r.Somewhere}).Allows(p.Action, "") {
			continue
		}
		switch {
		case p.overlaps(namespace, Configs), p.overlaps(namespace, AI):
			r.Somewhere = AddActions(r.Somewhere, p.Action)
		case p.overlaps(namespace, Services):
			r.Somewhere = AddActions(r.Somewhere, strings.ReplaceAll(p.Action, Read, View))
		}
	}
	return r
}

// EditsConfigs reports whether the set allows changing any configuration of a namespace. An application that only registers its
// instances there doesn't.
func (s PermissionSet) EditsConfigs(namespace string) bool {
	return slices.ContainsFunc(s.In(namespace), func(p Permission) bool { return p.Allows(Write, Configs) && p.overlaps(namespace, Configs) })
}

func (p Permission) overlaps(namespace string, kind Kind) bool {
	var buf [256]byte
	t := Resource{Namespace: namespace, Kind: kind}.matchTarget(buf[:0])
	return t.matchedBy(p.Resource, true)
}

// Covers reports whether p applies to some, and to all, of the configurations, services and AI resources of a namespace.
// The namespace "" stands for all namespaces.
func (p Permission) Covers(namespace string) (some, all bool) {
	all = true
	for _, kind := range namespaceKinds {
		some = some || p.overlaps(namespace, kind)
		all = all && Resource{Namespace: namespace, Kind: kind}.matchesAny([]string{p.Resource})
	}
	return some, all
}
