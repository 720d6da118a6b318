package auth

import (
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// CodeRoleTaken is the code of the Conflict fault for a new role whose name is taken.
const CodeRoleTaken fault.Code = "roleTaken"

// Grants changes what one user may do, without affecting others.
type Grants struct {
	// Permissions replace the user's actions on their resources. An empty action revokes them. The field Role is ignored.
	// A permission is refused if a role with further permissions would leave the user more actions on its resource.
	Permissions []Permission
	// Levels are like Permissions, but add to what such roles allow.
	Levels []Level
	// AddRoles and RemoveRoles must exist, or the fault has CodeRole. NewRoles are created for the user, and must not exist under any
	// spelling, or the fault has CodeRoleTaken.
	AddRoles, RemoveRoles, NewRoles []string

	// anyRoles are assigned whether or not they exist, as in Nacos.
	anyRoles []string
}

// Level is the own setting for a namespace: the actions of a user's NamespaceRoles, or of a role's permissions for all of it.
type Level struct {
	// Namespace is an ID, or "" for all namespaces.
	Namespace string
	// Action is a set of letters, "" for none.
	Action string
	// Shown is the setting that the caller saw. If it is now neither that nor Action, the change is refused. Nil accepts any.
	Shown *string
}

// Replacement says which roles of a user gave way to which others on one resource. The lists are sorted.
type Replacement struct {
	Resource      string
	Before, After []string
	// Left are the roles that the user has lost, unless they were generated.
	Left []string
}

// Grant changes the roles and permissions of a user, all or none. Each permission gets a role of its own, such as dev-editor, which
// replaces the user's other roles that have only a permission for that resource. A role that wasn't generated stays unless it allows
// more. Undo takes the result. Grant returns a Conflict fault with CodeAccessChanged if a Level is no longer as it was shown.
func (a *Accounts) Grant(ctx context.Context, by Actor, user string, g Grants) (replaced []Replacement, err error) {
	err = a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		u := a.state.users[user]
		if u == nil {
			return unknownUser(user)
		}
		replaced, err = a.state.planGrants(m, u, g)
		return err
	})
	return replaced, err
}

// AddUserWith creates a user together with its roles and permissions. It returns the faults of AddUser and Grant.
func (a *Accounts) AddUserWith(ctx context.Context, by Actor, name, password string, g Grants) error {
	if err := checkName(name); err != nil {
		return err
	}
	if err := passwords.Check(name, password); err != nil {
		return err
	}
	if !a.isAdmin(by) { // check this before the slow password hash
		return a.log.denyNonAdmin(ctx, by, "user.create", name)
	}
	hash, err := a.hasher.Hash(ctx, password)
	if err != nil {
		return err
	}
	if err := a.dropLeftovers(ctx, name); err != nil {
		return err
	}
	createdMs := a.state.creationMs(name, clock.Millis(a.clock))
	return a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		if a.state.users[name] != nil {
			return userExists(name)
		}
		if _, err := a.state.planGrants(m, &User{Name: name}, g); err != nil {
			return err
		}
		m.Users[0].Hash, m.AtMs = hash, createdMs
		return nil
	})
}

// Undo returns to a user exactly the roles that Grant replaced. It returns a Conflict fault with CodeAccessChanged if the user's roles
// for one of the resources have changed again, or if a role to return has been deleted.
func (a *Accounts) Undo(ctx context.Context, by Actor, user string, replaced []Replacement) error {
	return a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		s, u := a.state, a.state.users[user]
		if u == nil {
			return unknownUser(user)
		}
		change := &authpb.ChangeAccess_User{Name: user}
		current := s.permissionsByResource(u.Roles)
		for _, r := range replaced {
			own, _ := s.splitOwn(current[r.Resource], nil)
			isDeleted := func(role string) bool { return len(s.grants[role]) == 0 }
			switch roles := rolesOf(own); {
			case slices.Equal(roles, r.Before):
			case !slices.Equal(roles, r.After), slices.ContainsFunc(r.Before, isDeleted):
				return accessChanged(user, r.Resource)
			default:
				change.AddRoles = append(change.AddRoles, r.Before...)
				change.RemoveRoles = append(change.RemoveRoles, without(r.After, r.Before)...)
			}
		}
		change.AddRoles = without(change.AddRoles, u.Roles)
		m.Users = append(m.Users, change)
		return nil
	})
}

func accessChanged(name, resource string) *fault.Error {
	return fault.New(fault.Conflict, "the access of %s to %.300s was changed meanwhile, so nothing was saved", name, resource).
		WithCode(CodeAccessChanged)
}

// grantPlan turns the Grants for one user into a command. The state's lock must be held while it is used.
type grantPlan struct {
	state *State
	user  *User
	// assigned and unassigned are the roles that the Grants name.
	assigned, unassigned []string
	// before has the user's permissions by resource. after has them as they are once these roles are assigned and unassigned.
	before, after map[string][]Permission
	// isTaken has the names that a new role can't get. wanted has the actions of the resources that are already planned.
	isTaken map[string]bool
	wanted  map[string]string

	replaced       []Replacement
	newPermissions []*authpb.Permit_Permission
}

// planGrants adds the change of one user to m. s.mu must be held.
func (s *State) planGrants(m *authpb.ChangeAccess, u *User, g Grants) ([]Replacement, error) {
	p := &grantPlan{state: s, user: u, assigned: slices.Concat(g.AddRoles, g.NewRoles, g.anyRoles), unassigned: g.RemoveRoles}
	p.isTaken, p.wanted = s.assignedRoles(u.Name), make(map[string]string)
	if err := p.checkRoles(g); err != nil {
		return nil, err
	}
	roles := without(slices.Concat(u.Roles, p.assigned), p.unassigned)
	p.before, p.after = s.permissionsByResource(u.Roles), s.permissionsByResource(roles)
	for _, role := range p.assigned {
		p.isTaken[role] = true
	}
	for _, permission := range g.Permissions {
		if err := p.setPermission(normalResource(permission.Resource), permission.Action); err != nil {
			return nil, err
		}
	}
	for _, level := range g.Levels {
		if err := p.setLevel(level); err != nil {
			return nil, err
		}
	}
	var gone, added []string
	for _, r := range p.replaced {
		gone, added = append(gone, r.Before...), append(added, r.After...)
	}
	roles = append(without(roles, gone), added...)
	change := &authpb.ChangeAccess_User{Name: u.Name, AddRoles: without(roles, u.Roles), RemoveRoles: without(u.Roles, roles)}
	m.Users, m.AddPermissions = append(m.Users, change), p.newPermissions
	return p.replaced, nil
}

// assignedRoles returns the roles of all users except one. s.mu must be held.
func (s *State) assignedRoles(except string) map[string]bool {
	roles := make(map[string]bool)
	for _, u := range s.users {
		for _, role := range u.Roles {
			roles[role] = roles[role] || u.Name != except
		}
	}
	return roles
}

func (p *grantPlan) checkRoles(g Grants) error {
	for _, role := range slices.Concat(g.NewRoles, g.anyRoles) {
		if err := checkRole(role); err != nil {
			return err
		}
	}
	for _, role := range g.NewRoles {
		if taken := p.state.roleLike(role); taken != "" {
			return fault.New(fault.Conflict, "the role %s already exists; choose another name", taken).WithCode(CodeRoleTaken)
		}
	}
	for _, role := range slices.Concat(g.AddRoles, g.RemoveRoles) {
		if role != RoleAdmin && !p.isTaken[role] && len(p.state.grants[role]) == 0 && !slices.Contains(p.user.Roles, role) {
			return fault.New(fault.NotFound, "role %.60q not found", role).WithCode(CodeRole)
		}
	}
	for _, role := range g.RemoveRoles {
		if slices.Contains(p.assigned, role) {
			return fault.New(fault.Invalid, "the role %s can't be both assigned and revoked; name it only once", role)
		}
	}
	return nil
}

// roleLike returns an existing role with this name, ignoring letter case and accents, or "". s.mu must be held.
func (s *State) roleLike(name string) string {
	roles := append(slices.Collect(maps.Keys(s.grants)), RoleAdmin)
	roles = sortedSet(slices.AppendSeq(roles, maps.Keys(s.assignedRoles(""))))
	if slices.Contains(roles, name) {
		return name
	}
	name = looseName(name)
	for _, role := range roles {
		if looseName(role) == name {
			return role
		}
	}
	return ""
}

func (p *grantPlan) setPermission(resource, action string) error {
	if action == "" && len(p.before[resource]) == 0 {
		return fault.New(fault.NotFound, "%s has no permission for exactly %.300s, so nothing was revoked", p.user.Name, resource)
	}
	if err := p.replace(resource, action); err != nil {
		return err
	}
	_, others := p.state.splitOwn(p.after[resource], p.assigned)
	for _, other := range others {
		switch {
		case Permission{Action: action}.Allows(other.Action, ""):
		case slices.Contains(p.assigned, other.Role):
			return fault.New(fault.Conflict, "%s would get %s on %s through the role %s; leave out that role or the permission",
				p.user.Name, other.Action, resource, other.Role)
		default:
			return fault.New(fault.Conflict, "%s would keep %s on %s through the role %s, which has other permissions, too; revoke that role",
				p.user.Name, other.Action, resource, other.Role)
		}
	}
	return nil
}

func (p *grantPlan) setLevel(l Level) error {
	resource := InNamespace(l.Namespace).String()
	own, _ := p.state.splitOwn(p.before[resource], nil)
	if now := actionsOf(own); l.Shown != nil && now != joinActions(*l.Shown) && now != joinActions(l.Action) {
		return accessChanged(p.user.Name, resource)
	}
	return p.replace(resource, l.Action)
}

// replace makes the user's own roles for a resource allow exactly these actions.
func (p *grantPlan) replace(resource, action string) error {
	if action != "" {
		if err := checkGrant(resource, action); err != nil {
			return err
		}
		action = joinActions(action)
	}
	if earlier, isPlanned := p.wanted[resource]; isPlanned {
		if earlier != action {
			return fault.New(fault.Invalid, "%s is listed twice, with the actions %q and %q; list it once", resource, earlier, action)
		}
		return nil
	}
	p.wanted[resource] = action
	own, others := p.state.splitOwn(p.after[resource], p.assigned)
	isEnough := func(other Permission) bool { return other.Action == action && len(p.state.grants[other.Role]) == 1 }
	if slices.ContainsFunc(others, isEnough) {
		action = "" // one of the assigned roles serves as the user's own
	}
	if actionsOf(own) == action {
		return nil
	}
	r := Replacement{Resource: resource, Before: rolesOf(own)}
	var kept []Permission
	for _, held := range own {
		switch {
		case hasGeneratedName(held):
		case AddActions(held.Action, p.wanted[resource]) == p.wanted[resource]:
			kept = append(kept, held)
		default:
			r.Left = append(r.Left, held.Role)
		}
	}
	r.After = rolesOf(kept)
	if action != "" && actionsOf(kept) != action {
		role, exists := p.state.roleFor(Permission{Resource: resource, Action: action}, p.isTaken)
		if !exists {
			p.isTaken[role] = true
			p.newPermissions = append(p.newPermissions, Permission{Role: role, Resource: resource, Action: action}.pb())
		}
		r.After = sortedSet(append(r.After, role))
	}
	p.replaced = append(p.replaced, r)
	return nil
}

// splitOwn separates the permissions that a grant may replace from the others. These are the permissions of roles that have no
// further ones and aren't listed in `kept`. s.mu must be held.
func (s *State) splitOwn(all []Permission, kept []string) (own, others []Permission) {
	for _, p := range all {
		if len(s.grants[p.Role]) == 1 && !slices.Contains(kept, p.Role) {
			own = append(own, p)
		} else {
			others = append(others, p)
		}
	}
	return own, others
}

func rolesOf(permissions []Permission) (roles []string) {
	for _, p := range permissions {
		roles = append(roles, p.Role)
	}
	return roles
}

func actionsOf(permissions []Permission) (actions string) {
	for _, p := range permissions {
		actions = AddActions(actions, p.Action)
	}
	return actions
}

// without returns the names that aren't among `removed`, sorted and without duplicates.
func without(names, removed []string) []string {
	removed = sortedSet(removed)
	return slices.DeleteFunc(sortedSet(names), func(name string) bool {
		_, found := slices.BinarySearch(removed, name)
		return found
	})
}
