package schema

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/schema/schemapb"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind == KindSave || kind == KindDelete }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// AuditRecords implements journal.Domain.
func (*State) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	switch m := m.(type) {
	case *schemapb.Save:
		return []journal.AuditRecord{{Action: "rule.save", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: m.Rule.GetName()}}
	case *schemapb.Delete:
		return []journal.AuditRecord{{Action: "rule.delete", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: m.Name}}
	}
	return nil
}
