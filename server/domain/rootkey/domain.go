package rootkey

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/rootkey/rootkeypb"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindCreate && kind <= KindProgress }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain. The new state uses the same keyring, because a root key never changes.
func (s *State) Empty() journal.Domain { return NewState(s.keyring) }

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) { s.ApplyExternal(c) }

// Replace implements journal.Domain.
func (s *State) Replace(loaded journal.Domain) {
	from := loaded.(*State)
	if all := from.All(); len(all) > 0 && s.keyring != nil {
		s.keyring.Use(all[len(all)-1].Root()) // a database that was restored from a dump lacks later keys
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rows = from.rows
}

// ApplyExternal implements journal.Domain.
func (s *State) ApplyExternal(changes ...journal.Change) {
	for _, c := range changes {
		if c, ok := c.(Change); ok && c.After != nil {
			s.put(c.After)
		}
	}
}

// AuditRecords implements journal.Domain. Only a rotation has an author.
func (*State) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	r, ok := m.(*rootkeypb.Rotate)
	if !ok {
		return nil
	}
	name := ""
	if len(r.Roots) > 0 {
		name = r.Roots[0].Master
	}
	return []journal.AuditRecord{{Action: "secrets.rotate", User: r.Actor.GetUser(), IP: r.Actor.GetIp(), Name: name}}
}
