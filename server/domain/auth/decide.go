package auth

import (
	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

var messages = journal.Messages{
	KindAddFirst:         &authpb.AddFirst{},
	KindSetPassword:      &authpb.SetPassword{},
	KindOpen:             &authpb.Open{},
	KindExtend:           &authpb.Extend{},
	KindEnd:              &authpb.End{},
	KindEndAll:           &authpb.EndAll{},
	KindSweep:            &authpb.Sweep{},
	KindAdopt:            &authpb.Adopt{},
	KindAddUser:          &authpb.AddUser{},
	KindRemoveUser:       &authpb.RemoveUser{},
	KindSetRole:          &authpb.SetRole{},
	KindPermit:           &authpb.Permit{},
	KindAdoptPermissions: &authpb.AdoptPermissions{},
	KindAdmit:            &authpb.Admit{},
	KindSyncUser:         &authpb.SyncUser{},
	KindChangeAccess:     &authpb.ChangeAccess{},
	KindMarkPassword:     &authpb.MarkPassword{},
}

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	out, changes := s.decide(m)
	for _, c := range changes {
		if c, ok := c.(UserChange); ok {
			s.notice(c.Before, c.After)
		}
	}
	return out, changes, nil
}

func (s *State) decide(m proto.Message) (Outcome, []journal.Change) {
	switch m := m.(type) {
	case *authpb.AddFirst:
		return s.addFirst(m)
	case *authpb.SetPassword:
		return s.setPassword(m)
	case *authpb.MarkPassword:
		return s.markPassword(m)
	case *authpb.Open:
		return s.open(m)
	case *authpb.Extend:
		return Outcome{}, s.extend(m)
	case *authpb.End:
		return s.endIf(1, func(n *Session) bool { return n.ID == m.Id })
	case *authpb.EndAll:
		return s.endIf(0, func(n *Session) bool { return n.User == m.User && n.ID != m.Except })
	case *authpb.Adopt:
		return s.importUsers(m)
	case *authpb.AddUser:
		return s.addUser(m)
	case *authpb.RemoveUser:
		return s.removeUser(m)
	case *authpb.SetRole:
		return s.setRole(m)
	case *authpb.Permit:
		return s.permit(m)
	case *authpb.ChangeAccess:
		return s.changeAccess(m)
	case *authpb.AdoptPermissions:
		return s.importPermissions(m)
	case *authpb.Admit:
		return s.loginExternal(m)
	case *authpb.SyncUser:
		return s.syncUser(m)
	case *authpb.Sweep:
		return s.endIf(int(m.Limit), func(n *Session) bool { return n.ExpiresMs <= m.AtMs })
	}
	return Outcome{}, nil
}

func (s *State) addFirst(m *authpb.AddFirst) (Outcome, []journal.Change) {
	if len(s.users) > 0 {
		return Outcome{Fault: fault.New(fault.Conflict, "the administrator already exists; log in instead").WithCode(CodeSetUp)}, nil
	}
	u := &User{Name: m.Name, Hash: m.Hash, Roles: m.Roles, CreatedMs: m.AtMs, ModifiedMs: m.AtMs}
	s.users[u.Name] = u
	changes := []journal.Change{UserChange{After: u}}
	if m.Session != nil {
		n := sessionOf(m.Session)
		changes = append(changes, s.change(n))
	}
	return Outcome{}, changes
}

func (s *State) setPassword(m *authpb.SetPassword) (Outcome, []journal.Change) {
	before, by := s.users[m.Name], m.Actor.GetUser()
	switch {
	case before == nil:
		return Outcome{Fault: unknownUser(m.Name)}, nil
	case by != "" && by != m.Name && s.requireAdmin(m.Actor) != nil:
		return Outcome{Fault: s.requireAdmin(m.Actor)}, nil
	case before.Foreign():
		return Outcome{Fault: hasNoPassword(m.Name)}, nil
	case before.Hash != m.IfHash:
		return Outcome{Fault: fault.New(fault.Conflict, "the password has been changed; log in with the new one").WithCode(CodeChanged)}, nil
	}
	after := *before
	after.Hash, after.ModifiedMs = m.Hash, m.AtMs
	s.users[m.Name] = &after
	out, ended := s.endIf(0, func(n *Session) bool { return n.User == m.Name && n.ID != m.Keep })
	return out, append([]journal.Change{UserChange{Before: before, After: &after}}, ended...)
}

func (s *State) open(m *authpb.Open) (Outcome, []journal.Change) {
	n := sessionOf(m.Session)
	if u := s.users[n.User]; u == nil || u.Hash != m.IfHash {
		return Outcome{Fault: invalidCredentials()}, nil
	}
	var out Outcome
	var changes []journal.Change
	drop := func(user string, limit int64) {
		if limit <= 0 || int64(len(s.sessions))+s.unloadedSessions < limit {
			return
		}
		oldest := s.sessionsOf(user)
		for _, o := range oldest[:max(0, int64(len(oldest))-limit+1)] {
			delete(s.sessions, o.ID)
			changes = append(changes, SessionChange{Before: o})
			out.Ended++
		}
	}
	drop(n.User, m.MaxUser)
	drop("", m.MaxAll)
	return out, append(changes, s.change(n))
}

func (s *State) extend(m *authpb.Extend) (changes []journal.Change) {
	for _, e := range m.Sessions {
		h := s.sessions[e.Id]
		if h == nil || h.ExpiresMs >= e.ExpiresMs {
			continue // ended, or already extended by another command
		}
		after := *h.Session
		after.ExpiresMs = e.ExpiresMs
		changes = append(changes, s.change(&after))
	}
	return changes
}

// change adds or replaces a session and returns the change of its row.
func (s *State) change(after *Session) SessionChange {
	c := SessionChange{After: after}
	if h := s.sessions[after.ID]; h != nil {
		c.Before = h.Session
	}
	s.put(after)
	return c
}

// endIf ends up to limit sessions for which matches returns true, the oldest first. If limit is 0, it ends
// all of them.
func (s *State) endIf(limit int, matches func(*Session) bool) (out Outcome, changes []journal.Change) {
	for _, n := range s.sessionsOf("") {
		if !matches(n) {
			continue
		}
		delete(s.sessions, n.ID)
		changes = append(changes, SessionChange{Before: n})
		out.Ended++
		if out.Ended == limit {
			break
		}
	}
	return out, changes
}

func sessionOf(m *authpb.Session) *Session {
	return &Session{
		ID: m.GetId(), User: m.GetUser(), IP: m.GetIp(), Agent: m.GetAgent(), CreatedMs: m.GetCreatedMs(), ExpiresMs: m.GetExpiresMs(),
	}
}
