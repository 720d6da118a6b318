package auth

import "slices"

// This file describes what a user may do, for people. Every answer comes from May, or from the matching that May uses.

// namespaceKinds are the kinds of resources that belong to a namespace.
var namespaceKinds = []Kind{Configs, Services, AI}

// AddActions returns the union of several sets of action letters, in the usual order.
func AddActions(sets ...string) string {
	letters := ""
	for _, set := range sets {
		letters += set
	}
	return joinActions(letters)
}

// EffectiveActions returns the letters of the actions that u may do on everything that r covers, through any permission.
// Without a kind, r stands for configurations, services and AI resources.
func (s *Service) EffectiveActions(u *User, r Resource) string {
	kinds := namespaceKinds
	if r.Kind != "" {
		kinds = []Kind{r.Kind}
	}
	letters := ""
	for _, action := range []string{Read, View, Write, Emergency} {
		isDenied := func(kind Kind) bool {
			r.Kind = kind
			return !s.May(u, action, r)
		}
		if !slices.ContainsFunc(kinds, isDenied) {
			letters += action
		}
	}
	return joinActions(letters)
}

// ActionsThrough returns what u may do on the resources that one of u's permissions covers in a namespace. That can be more
// than p grants, because permissions add up. An empty namespace stands for the namespaces that p names.
func (s *Service) ActionsThrough(u *User, p Permission, namespace string) string {
	on, _ := p.On() // all resources for a custom pattern
	if namespace != "" {
		on.Namespace = namespace
	}
	return AddActions(p.Action, s.EffectiveActions(u, on))
}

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

// Covers reports whether p applies to some, and to all, of the configurations, services and AI resources of a namespace.
// The namespace "" stands for all namespaces.
func (p Permission) Covers(namespace string) (some, all bool) {
	all = true
	for _, kind := range namespaceKinds {
		t := Resource{Namespace: namespace, Kind: kind}.matchTarget(nil)
		some = some || t.matchedBy(p.Resource, true)
		all = all && t.matchedBy(p.Resource, false)
	}
	return some, all
}
