package backup

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
)

// refusingJournal refuses every command with err.
type refusingJournal struct{ err error }

func (j refusingJournal) Submit(context.Context, journal.Command) (journal.Result, error) {
	return journal.Result{}, j.err
}

// Without the record, a crash would leave half of a backup that no finding reports.
func TestRestoreStopsIfItCannotRecordItsStart(t *testing.T) {
	noLeader := fault.New(fault.Unavailable, "no leader")
	service := New(Config{
		Clock: clock.NewFixed(time.UnixMilli(1_700_000_000_000)),
		Node:  func() string { return "n1" },
		Facts: facts.Store{State: timeline.NewState(), Journal: refusingJournal{noLeader}},
	})
	r := &restore{Service: service, ctx: t.Context()}
	err := r.begin([]*step{{RestoreRow: RestoreRow{Kind: Requests}}})
	if !errors.Is(err, noLeader) {
		t.Errorf("begin without a leader = %v, want %v", err, noLeader)
	}
	if r.started {
		t.Error("the restore counts as started, want it to report that nothing was written")
	}
}
