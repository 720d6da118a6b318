package auth

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
)

// Dependencies describes the data that must be in memory to decide a command.
type Dependencies struct {
	// Users are user names. AnyUser means that the decision depends on whether any user exists.
	Users   []string
	AnyUser bool
	// Sessions are session ids. SessionsOf are user names: all sessions of these users are needed.
	Sessions, SessionsOf []string
	// AllSessions means that all sessions are needed. If MaxSessions isn't 0, all sessions are needed only if
	// there are at least that many.
	AllSessions bool
	MaxSessions int64
	// Roles are the roles whose permissions are needed.
	Roles []string
}

// DependenciesOf returns the data needed to decide cmd. Storage backends that load data on demand use it.
func DependenciesOf(cmd journal.Command) (t Dependencies, err error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return t, err
	}
	switch m := m.(type) {
	case *authpb.AddFirst:
		t.Users, t.AnyUser = []string{m.Name}, true
		if m.Session != nil {
			t.Sessions = []string{m.Session.Id}
		}
	case *authpb.SetPassword:
		t.Users, t.SessionsOf = []string{m.Name, m.GetActor().GetUser()}, []string{m.Name}
	case *authpb.Open:
		t.Users, t.SessionsOf = []string{m.Session.GetUser()}, []string{m.Session.GetUser()}
		t.Sessions, t.MaxSessions = []string{m.Session.GetId()}, m.MaxAll
	case *authpb.Admit:
		t.Users, t.SessionsOf = []string{m.Session.GetUser()}, []string{m.Session.GetUser()}
		t.Sessions, t.MaxSessions = []string{m.Session.GetId()}, m.MaxAll
	case *authpb.SyncUser:
		t.Users, t.SessionsOf = []string{m.Name}, []string{m.Name}
	case *authpb.Extend:
		for _, n := range m.Sessions {
			t.Sessions = append(t.Sessions, n.Id)
		}
	case *authpb.End:
		t.Sessions = []string{m.Id}
	case *authpb.MarkPassword:
		t.Sessions = []string{m.Id}
	case *authpb.EndAll:
		t.SessionsOf = []string{m.User}
	case *authpb.Adopt:
		for _, u := range m.Users {
			t.Users = append(t.Users, u.Name)
		}
	case *authpb.AddUser:
		t.Users = []string{m.Name, m.GetActor().GetUser()}
	case *authpb.RemoveUser:
		t.Users, t.SessionsOf = []string{m.Name, m.GetActor().GetUser()}, []string{m.Name}
	case *authpb.SetRole:
		t.Users = append([]string{m.GetActor().GetUser()}, m.Users...)
	case *authpb.Permit:
		t.Users, t.Roles = []string{m.GetActor().GetUser()}, rolesOf(permissionsOf(m.Permissions))
	case *authpb.ChangeAccess:
		t.Users = []string{m.GetActor().GetUser()}
		for _, u := range m.Users {
			t.Users = append(t.Users, u.Name)
		}
		t.Roles = rolesIn(m)
	case *authpb.AdoptPermissions:
		t.Roles = rolesOf(permissionsOf(m.Permissions))
	case *authpb.Sweep:
		t.AllSessions = true
	}
	return t, nil
}

// SetOtherSessions sets the number of sessions that exist but aren't loaded. It is used for a state that
// contains only the data needed by one group of commands.
func (s *State) SetOtherSessions(n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unloadedSessions = n
}
