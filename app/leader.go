package app

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

// runWhen runs f while condition returns true. It starts f again each time the condition becomes true again,
// until ctx ends.
func (s *store) runWhen(ctx context.Context, condition func() bool, f func(context.Context) error) error {
	if s.backend.WaitReady(ctx) != nil {
		return nil // stopping, or never became ready
	}
	if s.cluster == nil {
		return f(ctx)
	}
	for {
		if condition() {
			if err := runWhile(ctx, condition, f); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(leaderCheckInterval):
		}
	}
}

// leaderCheckInterval is how often runWhen checks its condition.
const leaderCheckInterval = time.Second

// Leads reports whether this node is the leader. A standalone node always is.
func (s *store) Leads() bool { return s.cluster == nil || s.backend.Leader() == s.backend.ID() }

// Sweeps reports whether this node deletes overrides of instances that no longer exist. Only the leader does.
func (s *store) Sweeps() bool { return s.Leads() && s.backend.CanSweep() }

// runWhile runs f until condition, which is checked regularly, returns false.
func runWhile(ctx context.Context, condition func() bool, f func(context.Context) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- f(ctx) }()
	for {
		select {
		case err := <-ended:
			return err
		case <-clock.NextTick(leaderCheckInterval):
			if !condition() {
				stop()
				return <-ended
			}
		}
	}
}

// logRetention returns the callback that logs each trim of history.
func (s *environment) logRetention() func(config.TrimResult, error) {
	logged := false
	return func(t config.TrimResult, err error) {
		if err != nil {
			s.log.Warn("trim history failed, retrying", "error", err)
		}
		days := s.settings.HistoryRetention
		if t.Rows > 0 {
			s.log.Info("trimmed history", "rows", t.Rows, "before", time.UnixMilli(t.BeforeMs).UTC().Format(time.RFC3339), "retention_days", days)
		}
		if t.Kept && !logged {
			s.log.Info("keeping history older than its retention", "retention_days", days,
				"why", "the server has not run for the retention period since then: it was stopped, its clock changed, or history was imported")
		}
		logged = t.Kept
		if s.tuning.Trimmed != nil {
			s.tuning.Trimmed()
		}
	}
}
