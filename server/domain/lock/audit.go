package lock

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

// AuditRecords implements journal.Domain. It records only locks that an operator released in the console.
// Applications change locks all the time, so those changes are only in the change feed.
func (*State) AuditRecords(by string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	if by != journal.ByConsole {
		return nil
	}
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // State reports this error, which stops the node
	}
	if m, ok := m.(*lockpb.Release); ok {
		return []journal.AuditRecord{{Action: "lock.release", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: m.Key}}
	}
	return nil
}
