package auth

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindAddFirst && kind <= KindMarkPassword }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) {
	switch c := c.(type) {
	case UserChange:
		s.LoadUser(c.After)
	case SessionChange:
		s.LoadSession(c.After)
	case PermissionChange:
		s.LoadPermission(c.Permission)
	}
}

// ApplyExternal implements journal.Domain.
func (s *State) ApplyExternal(changes ...journal.Change) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range changes {
		switch c := c.(type) {
		case UserChange:
			if c.After != nil {
				s.notice(s.users[c.After.Name], c.After)
				s.users[c.After.Name] = c.After
			} else {
				s.remove(c.Before)
				s.wake()
			}
		case PermissionChange:
			s.grant(c.Permission, c.Gone)
		case SessionChange:
			if c.After != nil {
				s.put(c.After)
			} else {
				delete(s.sessions, c.Before.ID)
			}
		}
	}
}
