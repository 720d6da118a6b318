package auth

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

// Access checks what one user may do. It always uses the current permissions, so it can be kept for the
// lifetime of a connection. It reads memory only. The zero value permits everything and is meant for servers
// without authentication.
type Access struct {
	service *Service
	user    *User
}

// AccessOf returns the access of u. A nil user has no permissions.
func (s *Service) AccessOf(u *User) Access { return Access{service: s, user: u} }

// User returns the user's name, or "" if there is no user.
func (a Access) User() string {
	if a.user == nil {
		return ""
	}
	return a.user.Name
}

// TokenID returns the ID of the API token that limits the access, "" for none.
func (a Access) TokenID() string {
	if a.user == nil || a.user.Token == nil {
		return ""
	}
	return a.user.Token.ID
}

// currentUser returns the user with its current roles, or nil if the user was deleted.
func (a Access) currentUser() *User {
	if a.user == nil {
		return nil
	}
	return a.service.Current(a.user)
}

// Current returns u with its current roles. It returns nil if u was deleted or disabled, even if a newer user has the same name,
// and if the password, the login of the command line or the API token that u authenticated with has ended. If the
// request had no login and was admitted as u because of its IP address, Current also returns nil if u has become an administrator.
func (s *Service) Current(u *User) *User {
	if u.network != nil {
		return s.Networks.currentUser(u)
	}
	if u.Token != nil {
		return s.APITokens.currentUser(u)
	}
	return s.currentLogin(u)
}

// currentLogin implements Service.Current for a user who has authenticated with a password, or with what a password gave.
func (s *store) currentLogin(u *User) *User {
	now := s.state.User(u.Name)
	if now == nil || now.CreatedMs != u.CreatedMs || now.Disabled() || !now.samePassword(u) {
		return nil
	}
	if u.session != nil && !s.hasSession(u.session, false) {
		return nil
	}
	return now
}

// May reports whether the user may read or write everything that r covers.
func (a Access) May(action string, r Resource) bool {
	return a.service == nil || a.service.May(a.currentUser(), action, r)
}

// MaySome reports whether the user may read or write at least a part of what r covers. The caller must then
// filter the results with May.
func (a Access) MaySome(action string, r Resource) bool {
	return a.service == nil || a.service.MaySome(a.currentUser(), action, r)
}

// SeesNamespace reports whether the user may read or write any configuration, service or AI resource of a namespace.
// Permissions for locks don't count, because locks belong to no namespace.
func (a Access) SeesNamespace(id string) bool {
	for _, kind := range []Kind{Configs, Services, AI} {
		if all := (Resource{Namespace: id, Kind: kind}); a.MaySome(View, all) || a.MaySome(Write, all) {
			return true
		}
	}
	return false
}

// ReadableConfigs returns a function that reports whether the user may view or read a configuration, as `action` says. It
// returns nil if that holds for all configurations of the namespace or, for "", of all namespaces. The returned
// function doesn't notice later changes of permissions. It is fast enough to filter hundreds of thousands of
// names.
func (a Access) ReadableConfigs(action, namespace string) func(resource.ConfigKey) bool {
	if a.May(action, Resource{Namespace: namespace, Kind: Configs}) {
		return nil
	}
	covers, patterns := a.readablePatterns(action, Configs)
	return func(k resource.ConfigKey) bool { return covers(k.Namespace) && patterns.covers(OfConfig(k)) }
}

// ReadablePrefixes returns Data ID prefixes that together cover all configurations in a group that the user may view.
// They are sorted, and no prefix starts with another. If any prefix is allowed, the result contains only "".
func (a Access) ReadablePrefixes(namespace, group string) (prefixes []string) {
	if a.service == nil {
		return []string{""}
	}
	_, patterns := a.readablePatterns(View, Configs)
	inGroup := Resource{Namespace: namespace, Group: group, Kind: Configs}.matchTarget(nil)
	for _, ofNamespace := range patterns {
		for _, p := range ofNamespace {
			if inGroup.matchedBy(p, true) {
				prefixes = append(prefixes, dataIDPrefix(p))
			}
		}
	}
	slices.Sort(prefixes)
	var shortest []string
	for _, p := range prefixes {
		if len(shortest) == 0 || !strings.HasPrefix(p, shortest[len(shortest)-1]) {
			shortest = append(shortest, p)
		}
	}
	return shortest
}

// dataIDPrefix returns the Data ID prefix that a permission's pattern requires. It returns "" unless the pattern
// has the usual three parts.
func dataIDPrefix(pattern string) string {
	if parts := strings.Split(pattern, ":"); len(parts) == 3 {
		if name, ok := strings.CutPrefix(parts[2], string(Configs)+"/"); ok {
			prefix, _, _ := strings.Cut(name, "*")
			return prefix
		}
	}
	return ""
}

// ReadableServices is like ReadableConfigs, for services.
func (a Access) ReadableServices(namespace string) func(resource.ServiceKey) bool {
	if a.May(Read, Resource{Namespace: namespace, Kind: Services}) {
		return nil
	}
	covers, patterns := a.readablePatterns(Read, Services)
	return func(k resource.ServiceKey) bool { return covers(k.Namespace) && patterns.covers(OfService(k)) }
}

// readablePatterns looks up the user's permissions for an action on a resource kind and returns their patterns. The
// result `covers` reports whether the user's API token covers a namespace.
func (a Access) readablePatterns(action string, kind Kind) (covers func(namespace string) bool, patterns patternSet) {
	u := a.currentUser()
	if u == nil {
		return func(string) bool { return false }, nil
	}
	if covers = func(string) bool { return true }; u.Token != nil {
		covers = u.Token.Covers
	}
	if u.administers() {
		return covers, patternSet{anyNamespace: {Resource{}.String()}}
	}
	patterns = make(patternSet)
	s := a.service.state
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, role := range u.Roles {
		for p := range s.grants[role] {
			if p.Allows(action, kind) {
				namespace := namespaceOf(p.Resource)
				patterns[namespace] = append(patterns[namespace], p.Resource)
			}
		}
	}
	return covers, patterns
}

// Allow returns nil if May returns true, otherwise a Denied fault with code CodeMayNot.
func (a Access) Allow(action string, r Resource) error {
	if a.May(action, r) {
		return nil
	}
	return a.service.permissionDenied(a.user, action, r)
}

// Owns reports whether the user is the holder of a resource such as a lock. Without authentication, it always
// returns true.
func (a Access) Owns(holder string) bool {
	return a.service == nil || a.user != nil && a.user.Name == holder
}

// SeesLock reports whether the user may see a lock acquired by holder. Users may see their own locks and
// those that they have read permission for.
func (a Access) SeesLock(key, holder string) bool { return a.Owns(holder) || a.May(Read, OfLock(key)) }

// AllowLock returns nil if the user may renew or release a lock that holder acquired. Users may do so with
// their own locks, with locks acquired without authentication, and with locks that they have write permission
// for. Otherwise it returns a Denied fault with code CodeMayNot.
func (a Access) AllowLock(key, holder string) error {
	if holder == "" || a.Owns(holder) {
		return nil
	}
	return a.Allow(Write, OfLock(key))
}

func (s *Service) permissionDenied(u *User, action string, r Resource) error {
	name := ""
	if u != nil {
		if name = u.Name; !u.tokenCovers(action, r.Namespace) {
			return fault.New(fault.Denied, "permission denied: the API token %q of user %q may not %s %s; its scope is %s", u.Token.Name, name, verbs[action], r, scopeText(u.Token)).WithCode(CodeMayNot)
		}
	}
	hint := ""
	if action == Read && s.May(u, View, r) {
		hint = viewOnly
	}
	return fault.New(fault.Denied, "permission denied: user %q may not %s %s%s", name, verbs[action], r, hint).WithCode(CodeMayNot)
}

// May reports whether u may read or write everything that r covers. It reads memory only.
func (s *Service) May(u *User, action string, r Resource) bool {
	return u != nil && u.tokenCovers(action, r.Namespace) && (u.administers() || s.state.hasPermissionFor(u.Roles, action, r, false))
}

// MaySome reports whether u may read or write at least a part of what r covers. It reads memory only.
func (s *Service) MaySome(u *User, action string, r Resource) bool {
	if u != nil && u.Token != nil && r.Namespace == "" && !u.Token.Covers("") {
		return slices.ContainsFunc(u.Token.Namespaces, func(id string) bool {
			r.Namespace = id
			return s.MaySome(u, action, r)
		})
	}
	return u != nil && u.tokenCovers(action, r.Namespace) && (u.administers() || s.state.hasPermissionFor(u.Roles, action, r, true))
}

// GrantingPermissions returns the permissions that make May return true, sorted. For an administrator it
// returns the implicit permission of that role.
func (s *Service) GrantingPermissions(u *User, action string, r Resource) []Permission {
	switch {
	case u == nil:
		return nil
	case u.HasRole(RoleAdmin):
		return []Permission{{RoleAdmin, Resource{}.String(), EmergencyWrite}}
	}
	return s.state.matchingPermissions(u.Roles, action, r)
}

// RequireAdmin returns nil if u is an administrator, otherwise a Denied fault with code CodeMayNot.
func (s *Service) RequireAdmin(u *User) error {
	if u.HasRole(RoleAdmin) {
		return nil
	}
	if u.administers() {
		return fault.New(fault.Denied, "permission denied: the API token %q of user %q does not permit administration; its scope is %s", u.Token.Name, u.Name, scopeText(u.Token)).WithCode(CodeMayNot)
	}
	return adminRequired(u.Name)
}

// RequireWriteScope returns a Denied fault if the request was sent with an API token that only permits
// reading. It is for changes that require no other permission.
func (s *Service) RequireWriteScope(u *User) error {
	if u.Token == nil || u.Token.Writes() {
		return nil
	}
	return fault.New(fault.Denied, "permission denied: the API token %q of user %q only permits reading", u.Token.Name, u.Name).WithCode(CodeMayNot)
}

// RequireLogin returns nil if u may manage its own account. That requires a login or an API token with admin
// access.
func (s *Service) RequireLogin(u *User) error {
	if u.network != nil {
		return fault.New(fault.Denied, "permission denied: passwords and tokens can't be changed without a login").WithCode(CodeMayNot)
	}
	if u.Token == nil || u.Token.Access == apitoken.AccessAdmin {
		return nil
	}
	return fault.New(fault.Denied, "permission denied: the API token %q can't change passwords or other tokens; log in instead", u.Token.Name).WithCode(CodeMayNot)
}

// hasPermissionFor reports whether the roles have a permission for the action on everything that r covers. If
// `some` is true, a permission for a part of it is enough.
func (s *State) hasPermissionFor(roles []string, action string, r Resource, some bool) bool {
	var buf [256]byte
	t := r.matchTarget(buf[:0])
	s.mu.RLock()
	defer s.mu.RUnlock()
	if candidates, ok := s.fewerThanRoles(roles, r.Namespace, some); ok {
		for _, permissions := range candidates {
			for p := range permissions {
				if p.Allows(action, r.Kind) && t.matchedBy(p.Resource, some) && slices.Contains(roles, p.Role) {
					return true
				}
			}
		}
		return false
	}
	for _, role := range roles {
		for p := range s.grants[role] {
			if p.Allows(action, r.Kind) && t.matchedBy(p.Resource, some) {
				return true
			}
		}
	}
	return false
}

// matchingPermissions returns the permissions of the roles for the action on r, sorted.
func (s *State) matchingPermissions(roles []string, action string, r Resource) (found []Permission) {
	t := r.matchTarget(nil)
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, role := range roles {
		for p := range s.grants[role] {
			if p.Allows(action, r.Kind) && t.matchedBy(p.Resource, false) {
				found = append(found, p)
			}
		}
	}
	slices.SortFunc(found, Permission.compare)
	return found
}
