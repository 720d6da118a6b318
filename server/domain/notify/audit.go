package notify

import (
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify/notifypb"
)

// AuditRecords implements journal.Domain. It records user actions only. Messages that the leader sends are recorded
// in the delivery log instead.
func (*State) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	var by *notifypb.Actor
	var d journal.AuditRecord
	switch m := m.(type) {
	case *notifypb.Save:
		by, d.Action, d.Name = m.Actor, "notify.save", strings.TrimPrefix(m.GetTarget().GetName(), targetPrefix)
	case *notifypb.Remove:
		by, d.Action, d.Name = m.Actor, "notify.remove", strings.TrimPrefix(m.Target, targetPrefix)
	case *notifypb.Send:
		by, d.Action = m.Actor, "notify.test"
		if m.Retry {
			d.Action = "notify.retry"
		}
		d.Name = strings.TrimPrefix(targetOf(m.GetDelivery().GetName()), targetPrefix)
	default:
		return nil
	}
	d.User, d.IP = by.GetUser(), by.GetIp()
	return []journal.AuditRecord{d}
}
