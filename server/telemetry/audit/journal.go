package audit

import (
	"context"

	"github.com/nacre-server/nacre/server/base/journal"
)

// Around returns a journal that logs every command submitted to j with its result.
func (l *Log) Around(j journal.Journal) journal.Journal {
	return auditedJournal{j, l}
}

type auditedJournal struct {
	journal.Journal
	log *Log
}

// Submit implements journal.Journal.
func (a auditedJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	res, err := a.Journal.Submit(ctx, cmd)
	a.log.enqueue(event{via: journal.SourceOf(ctx), token: journal.TokenOf(ctx), cmd: cmd, out: res.Outcome, err: err})
	return res, err
}
