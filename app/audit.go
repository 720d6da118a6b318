package app

import (
	"context"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// openAudit opens the audit log if it is enabled.
func (s *Server) openAudit() (err error) {
	if !s.settings.Audit {
		return nil
	}
	s.audit, err = audit.Open(audit.Options{
		Dir: filepath.Join(s.settings.DataDir, audit.Folder), Keep: time.Duration(s.settings.AuditRetention) * 24 * time.Hour, MaxSize: s.settings.AuditMaxSize,
		Records: func(by string, cmd journal.Command, out journal.Outcome) []journal.AuditRecord {
			return s.state.AuditRecords(by, cmd, out)
		},
		Clock: s.opts.Clock, Log: s.opts.Log,
	})
	return err
}

// runAudit writes the audit log in the background until stop is called. Closing the log then waits until
// everything is written.
func (s *Server) runAudit(ctx context.Context) (stop func()) {
	if s.audit == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	go withLabel(ctx, "audit log", s.audit.Run)
	return cancel
}

// recordAction writes an audit record for an action that never became a command, for example because it was
// rejected.
func (s *Server) recordAction(via string, d journal.AuditRecord, err error) {
	if s.audit != nil {
		s.audit.Note(via, d, err)
	}
}

// operationJournal wraps the journal, and records the successful commands of operators for the activity feed, whether or
// not the audit log is enabled.
type operationJournal struct {
	journal.Journal
	s *Server
}

// Submit passes `cmd` to the wrapped journal. If the command succeeds and came through the console or Nacre's own API,
// Submit also records it for the activity feed.
func (j operationJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	res, err := j.Journal.Submit(ctx, cmd)
	via := journal.SourceOf(ctx)
	hasSucceeded := err == nil && res.Outcome != nil && res.Outcome.Err() == nil
	if hasSucceeded && ops.IsOperatorInterface(via) {
		j.s.ops.Activity.RecordOperations(ctx, j.s.ops.System(), j.s.state.AuditRecords(via, cmd, res.Outcome))
	}
	return res, err
}
