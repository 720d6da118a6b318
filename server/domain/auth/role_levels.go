package auth

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// LevelChange says which permissions of a role for a whole namespace gave way to which others. Both lists are sorted.
type LevelChange struct {
	Namespace     string
	Before, After []Permission
}

// MembersVersion returns a text that changes with the sorted names of a role's members.
func MembersVersion(members []string) string { return roleVersion(members, nil) }

// SetRoleLevels replaces a role's permissions for whole namespaces, all or none, and leaves its other permissions alone. UndoRoleLevels
// takes the result. `members` is the MembersVersion that the caller saw, or "" for any. If the members or a Level are no longer as they
// were shown, it returns a Conflict fault with CodeAccessChanged.
func (a *Accounts) SetRoleLevels(ctx context.Context, by Actor, role, members string, levels []Level) (changes []LevelChange, err error) {
	err = a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		current, err := a.state.levelsOf(role)
		if err != nil {
			return err
		}
		changes = nil
		for _, l := range levels {
			change, err := planLevel(role, current[l.Namespace], l)
			if err != nil {
				return err
			}
			if change != nil {
				changes = append(changes, *change)
				replacePermissions(m, change.Before, change.After)
			}
		}
		if len(changes) > 0 && members != "" && members != MembersVersion(a.state.holdersOf(role)) {
			return fault.New(fault.Conflict, "the members of %s were changed meanwhile, so nothing was saved", role).WithCode(CodeAccessChanged)
		}
		return nil
	})
	return changes, err
}

// planLevel returns the change that gives a role the level l in place of its current permissions there, or nil if it has that level.
func planLevel(role string, current []Permission, l Level) (*LevelChange, error) {
	resource := InNamespace(l.Namespace).String()
	if l.Action != "" {
		if err := checkGrant(resource, l.Action); err != nil {
			return nil, err
		}
	}
	now, wanted := actionsOf(current), joinActions(l.Action)
	switch {
	case now == wanted:
		return nil, nil
	case l.Shown != nil && now != joinActions(*l.Shown):
		return nil, accessChanged(role, resource)
	case wanted == "":
		return &LevelChange{Namespace: l.Namespace, Before: current}, nil
	case len(current) > 0:
		resource = current[0].Resource // Nacos on the same database may know only this spelling, such as ":*:*"
	}
	return &LevelChange{Namespace: l.Namespace, Before: current, After: []Permission{{role, resource, wanted}}}, nil
}

// UndoRoleLevels returns to a role exactly the permissions that SetRoleLevels replaced. It returns a Conflict fault with
// CodeAccessChanged if the role's permissions for one of the namespaces have changed again.
func (a *Accounts) UndoRoleLevels(ctx context.Context, by Actor, role string, changes []LevelChange) error {
	return a.changeAccess(ctx, by, func(m *authpb.ChangeAccess) error {
		current, err := a.state.levelsOf(role)
		if err != nil {
			return err
		}
		for _, c := range changes {
			switch now := current[c.Namespace]; {
			case slices.Equal(now, c.Before):
			case slices.Equal(now, c.After):
				replacePermissions(m, c.After, c.Before)
			default:
				return accessChanged(role, InNamespace(c.Namespace).String())
			}
		}
		return nil
	})
}

// levelsOf returns a role's permissions for whole namespaces by their ID, or a fault if the role can't be edited. s.mu must be held.
func (s *State) levelsOf(role string) (map[string][]Permission, error) {
	if role == RoleAdmin {
		return nil, adminHasAll()
	}
	if len(s.grants[role]) == 0 && len(s.holdersOf(role)) == 0 {
		return nil, roleWithoutUsers(role)
	}
	levels := make(map[string][]Permission)
	for _, p := range s.permissionsOfRole(role) {
		if namespace, isWhole := p.WholeNamespace(); isWhole {
			levels[namespace] = append(levels[namespace], p)
		}
	}
	return levels, nil
}

func replacePermissions(m *authpb.ChangeAccess, before, after []Permission) {
	for _, p := range before {
		if !slices.Contains(after, p) {
			m.RemovePermissions = append(m.RemovePermissions, p.pb())
		}
	}
	for _, p := range after {
		if !slices.Contains(before, p) {
			m.AddPermissions = append(m.AddPermissions, p.pb())
		}
	}
}
