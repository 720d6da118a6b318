package app

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

const (
	// auditTrailTimeout limits the search for a user's entries, because a login waits for it.
	auditTrailTimeout = 5 * time.Second
	auditTrailPage    = 1000
)

// auditTrailOf implements auth.Options.AuditTrail with this node's log.
func (c *callbacks) auditTrailOf(ctx context.Context, user string, sinceMs int64) (records []journal.AuditRecord) {
	s := c.server.Load()
	if s == nil || s.Audit() == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, auditTrailTimeout)
	defer cancel()
	filter := audit.Filter{Text: user, Result: audit.Done, FromMs: sinceMs}
	for before := uint64(0); ctx.Err() == nil; {
		page, err := s.Audit().Find(ctx, filter, before, auditTrailPage)
		for _, e := range page.Entries {
			if e.Name == user {
				records = append(records, journal.AuditRecord{Action: e.Action, Name: e.Name, Part: e.Part})
			}
		}
		if before = page.Next; err != nil || before == 0 {
			break
		}
	}
	return records
}
