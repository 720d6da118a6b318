package app

import (
	"context"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// auditTrail writes the audit log. The zero value writes nothing.
type auditTrail struct{ log *audit.Log }

// openAudit opens the audit log if it is enabled. The domains describe their commands for it.
func openAudit(d *domains) (auditTrail, error) {
	set := d.settings
	if !set.Audit {
		return auditTrail{}, nil
	}
	log, err := audit.Open(audit.Options{
		Dir: filepath.Join(set.DataDir, audit.Folder), Keep: time.Duration(set.AuditRetention) * 24 * time.Hour, MaxSize: set.AuditMaxSize,
		Records: d.states.AuditRecords, Clock: d.clock, Log: d.log,
	})
	if err != nil {
		return auditTrail{}, err
	}
	d.onClose(log.Close)
	return auditTrail{log}, nil
}

func (a auditTrail) isOn() bool { return a.log != nil }

// around returns a journal that records each command that is submitted to j.
func (a auditTrail) around(j journal.Journal) journal.Journal {
	if !a.isOn() {
		return j
	}
	return a.log.Around(j)
}

// run writes the audit log in the background until stop is called. Closing the log then waits until
// everything is written.
func (a auditTrail) run(ctx context.Context) (stop func()) {
	if !a.isOn() {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	go withLabel(ctx, "audit log", a.log.Run)
	return cancel
}

// record writes an audit record for an action that never became a command, for example because it was
// rejected.
func (a auditTrail) record(via string, d journal.AuditRecord, err error) {
	if a.isOn() {
		a.log.Note(via, d, err)
	}
}

// operationJournal wraps the journal, and records the successful commands of operators for the activity feed, whether or
// not the audit log is enabled.
type operationJournal struct {
	journal.Journal
	states *domainStates
	record func(context.Context, []journal.AuditRecord)
}

// Submit passes `cmd` to the wrapped journal. If the command succeeds and came through the console or Nacre's own API,
// Submit also records it for the activity feed.
func (j operationJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	res, err := j.Journal.Submit(ctx, cmd)
	via := journal.SourceOf(ctx)
	hasSucceeded := err == nil && res.Outcome != nil && res.Outcome.Err() == nil
	if hasSucceeded && ops.IsOperatorInterface(via) {
		j.record(ctx, j.states.AuditRecords(via, cmd, res.Outcome))
	}
	return res, err
}
