package draft

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindSave && kind <= KindSweep }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// AuditRecords implements journal.Domain. Changes of drafts are not audited: the editor saves drafts every
// second, and they don't affect other users.
func (*State) AuditRecords(string, journal.Command, journal.Outcome) []journal.AuditRecord {
	return nil
}

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) { s.ApplyExternal(c) }

// ApplyExternal implements journal.Domain. For a saved draft it reads only AfterInfo.
func (s *State) ApplyExternal(changes ...journal.Change) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range changes {
		if c, ok := c.(Change); !ok {
			continue
		} else if c.AfterInfo != nil {
			s.put(c.AfterInfo)
		} else if current := s.byUser[c.Before.User][c.Before.Key]; current != nil {
			s.drop(current)
		}
	}
}

// Replace implements journal.Domain.
func (s *State) Replace(loaded journal.Domain) {
	from := loaded.(*State)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.byUser, s.byKey, s.bytes = from.byUser, from.byKey, from.bytes
}
