package auth

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// codeOutdatedPlan is the code of the Conflict fault for a ChangeAccess whose users or roles have changed since it was planned.
const codeOutdatedPlan fault.Code = "accessPlanOutdated"

// changeAccess submits the command that `plan` fills in while it holds the state's read lock. If another change of the same users or
// roles comes first, it plans again.
func (a *Accounts) changeAccess(ctx context.Context, by Actor, plan func(*authpb.ChangeAccess) error) error {
	ctx, cancel := context.WithTimeout(ctx, a.submitTimeout)
	defer cancel()
	for refusals := 1; ; refusals++ {
		m, err := a.planAccess(by, plan)
		if err != nil || len(stepsOf(m)) == 0 {
			return err
		}
		if _, err = a.submit(ctx, KindChangeAccess, m); err == nil {
			a.logAccess(by, m)
		}
		if fault.CodeOf(err) != codeOutdatedPlan || refusals == maxPlans {
			return err
		}
		if a.catchUp != nil {
			if err := a.catchUp(ctx, clock.Mono()); err != nil {
				return err
			}
		}
	}
}

// maxPlans limits how often a change is planned. A plan only fails because another change has succeeded, so at least this many
// simultaneous changes of one user get through.
const maxPlans = 100

func (a *Accounts) planAccess(by Actor, plan func(*authpb.ChangeAccess) error) (*authpb.ChangeAccess, error) {
	m := &authpb.ChangeAccess{AtMs: clock.Millis(a.clock), Actor: actorPB(by)}
	a.state.mu.RLock()
	defer a.state.mu.RUnlock()
	if err := plan(m); err != nil {
		return nil, err
	}
	m.IfDigest = a.state.accessDigest(m)
	return m, nil
}

// stepsOf returns the parts of m as the single commands that the audit log shows.
func stepsOf(m *authpb.ChangeAccess) (steps []proto.Message) {
	permit := func(permissions []*authpb.Permit_Permission, take bool) {
		if len(permissions) > 0 {
			steps = append(steps, &authpb.Permit{Permissions: permissions, Take: take, Actor: m.Actor})
		}
	}
	setRoles := func(user string, roles []string, take bool) {
		for _, role := range roles {
			steps = append(steps, &authpb.SetRole{Role: role, Users: []string{user}, Take: take, AtMs: m.AtMs, Actor: m.Actor})
		}
	}
	permit(m.AddPermissions, false)
	permit(m.RemovePermissions, true)
	for _, u := range m.Users {
		if u.Hash != "" {
			steps = append(steps, &authpb.AddUser{Name: u.Name, Hash: u.Hash, Roles: u.AddRoles, AtMs: m.AtMs, Actor: m.Actor})
			continue
		}
		setRoles(u.Name, u.AddRoles, false)
		setRoles(u.Name, u.RemoveRoles, true)
	}
	return steps
}

func (a *Accounts) logAccess(by Actor, m *authpb.ChangeAccess) {
	if len(m.AddPermissions) > 0 {
		a.log.logChange(by, "permissions changed", "permissions", permissionsOf(m.AddPermissions), "taken", false)
	}
	if len(m.RemovePermissions) > 0 {
		a.log.logChange(by, "permissions changed", "permissions", permissionsOf(m.RemovePermissions), "taken", true)
	}
	for _, u := range m.Users {
		if u.Hash != "" {
			a.log.logChange(by, "user created", "user", u.Name, "roles", u.AddRoles)
		} else {
			a.log.logChange(by, "roles changed", "user", u.Name, "assigned", u.AddRoles, "revoked", u.RemoveRoles)
		}
	}
}

// rolesIn returns the roles that m assigns, revokes or changes, sorted.
func rolesIn(m *authpb.ChangeAccess) []string {
	roles := rolesOf(permissionsOf(slices.Concat(m.AddPermissions, m.RemovePermissions)))
	for _, u := range m.Users {
		roles = append(append(roles, u.AddRoles...), u.RemoveRoles...)
	}
	return sortedSet(roles)
}

// accessDigest returns a digest of the roles of m's users and of the permissions of m's roles. Stored commands contain it, so it must
// never be computed differently. s.mu must be held.
func (s *State) accessDigest(m *authpb.ChangeAccess) []byte {
	var data []byte
	add := func(texts ...string) {
		data = binary.AppendUvarint(data, uint64(len(texts)))
		for _, text := range texts {
			data = append(binary.AppendUvarint(data, uint64(len(text))), text...)
		}
	}
	for _, change := range m.Users {
		if u := s.users[change.Name]; u != nil {
			add(sortedSet(u.Roles)...)
		}
	}
	for _, role := range rolesIn(m) {
		for _, p := range s.permissionsOfRole(role) {
			add(p.Role, p.Resource, p.Action)
		}
	}
	sum := sha256.Sum256(data)
	return sum[:]
}

// checkAccess returns why m is refused, apart from its digest. s.mu must be held.
func (s *State) checkAccess(m *authpb.ChangeAccess) *fault.Error {
	if f := s.requireAdmin(m.Actor); f != nil && !m.WithNamespace {
		return f
	}
	for _, u := range m.Users {
		switch exists := s.users[u.Name] != nil; {
		case u.Hash != "" && exists:
			return userExists(u.Name)
		case u.Hash == "" && !exists:
			return unknownUser(u.Name)
		case u.Name == m.Actor.User && slices.Contains(u.RemoveRoles, RoleAdmin):
			return ownAdminRole()
		}
	}
	return nil
}

func (s *State) changeAccess(m *authpb.ChangeAccess) (Outcome, []journal.Change) {
	if f := s.checkAccess(m); f != nil {
		return Outcome{Fault: f}, nil
	}
	if !bytes.Equal(m.IfDigest, s.accessDigest(m)) {
		const text = "the roles or their permissions were changed at the same time, so nothing was saved; try again"
		return Outcome{Fault: fault.New(fault.Conflict, text).WithCode(codeOutdatedPlan)}, nil
	}
	changes := append(s.grantAll(m.RemovePermissions, true), s.grantAll(m.AddPermissions, false)...)
	for _, change := range m.Users {
		before := s.users[change.Name]
		after := User{Name: change.Name, Hash: change.Hash, CreatedMs: m.AtMs}
		if before != nil {
			after = *before
		}
		after.Roles, after.ModifiedMs = without(slices.Concat(after.Roles, change.AddRoles), change.RemoveRoles), m.AtMs
		s.users[after.Name] = &after
		changes = append(changes, UserChange{Before: before, After: &after})
	}
	return Outcome{Changed: len(changes)}, changes
}
