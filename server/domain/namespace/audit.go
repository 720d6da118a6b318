package namespace

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
)

// AuditRecords implements journal.Domain.
func (*State) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	d := journal.AuditRecord{}
	var all []journal.AuditRecord
	switch m := m.(type) {
	case *namespacepb.Create:
		d = journal.AuditRecord{Action: "namespace.create", Namespace: m.Id, Name: m.Name}
	case *namespacepb.Update:
		d = journal.AuditRecord{Action: "namespace.update", Namespace: m.Id, Name: m.Name}
	case *namespacepb.Remove:
		d = journal.AuditRecord{Action: "namespace.remove", Namespace: m.Id}
	case *namespacepb.Adopt:
		for _, one := range m.Ones {
			all = append(all, journal.AuditRecord{Action: "namespace.adopt", Namespace: one.GetCreate().GetId(), Name: one.GetCreate().GetName()})
		}
	}
	if all == nil {
		all = []journal.AuditRecord{d}
	}
	by, _ := m.(interface{ GetActor() *namespacepb.Actor })
	for i := range all {
		all[i].User, all[i].IP = by.GetActor().GetUser(), by.GetActor().GetIp()
	}
	return all
}
