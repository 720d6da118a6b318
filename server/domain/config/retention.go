package config

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// ExpiredHistory describes the rows that a trim can delete.
type ExpiredHistory struct {
	// BeforeMs is the time before which rows can be deleted.
	BeforeMs int64
	// Rows is the number of these rows, at most MaxTrim.
	Rows int64
	// Kept reports whether some rows must be kept although their date is past the retention period; see
	// TrimResult.Kept.
	Kept bool
}

// TrimResult is the result of a trim.
type TrimResult struct {
	Rows int64
	// BeforeMs is the time before which rows were deleted, 0 if there were none.
	BeforeMs int64
	// Kept reports whether some rows were kept although their date is past the retention period. This happens if
	// the server has not been running for the whole period since they were written: for example, the server was
	// stopped, its clock is wrong, or the rows were imported.
	Kept bool
}

// historyAgeInterval is how often the age of the history is recorded while the server runs. A restart loses at most
// the running time since the age was last recorded.
const historyAgeInterval = time.Hour

// RunRetention trims the history immediately and then at regular intervals until ctx ends. Only the leader
// calls it.
func (s *Service) RunRetention(ctx context.Context, every time.Duration, report func(TrimResult, error)) error {
	tick := time.NewTicker(every)
	defer tick.Stop()
	r := s.Retention()
	for last := clock.Mono(); ; {
		now := clock.Mono()
		trimmed, err := r.Trim(ctx, now.Sub(last))
		last = now
		if ctx.Err() == nil {
			report(trimmed, err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// Retention trims the history and remembers its age between calls of Trim. It is not safe for concurrent use.
type Retention struct {
	service      *Service
	age          clock.Age     // last known recorded age
	unrecorded   time.Duration // running time not yet recorded
	newest       int64         // NID of the newest row at the last trim
	pruned       Expiry        // the limit of the last prune
	prunedNewest int64         // NID of the newest row at the last prune, 0 before the first
}

// HistoryStartMs returns the time since which the history is complete.
func (s *Service) HistoryStartMs() int64 { return s.clock.Now().Add(-s.opts.Retention).UnixMilli() }

// HoldHistory keeps this node from starting trims until release is called.
func (s *Service) HoldHistory() (release func()) {
	s.historyHolds.Add(1)
	return func() { s.historyHolds.Add(-1) }
}

// Retention returns a Retention for the history of s.
func (s *Service) Retention() *Retention { return &Retention{service: s} }

// Trim deletes a history row if its date is older than the retention and a server has been running for at
// least that long since the row was written. Because of the second condition, neither a wrong clock nor a
// long downtime deletes history too early. elapsed is the time since the last call, 0 for the first
// one. Measure it with a monotonic clock. The last Options.KeptVersions versions of each file stay.
func (r *Retention) Trim(ctx context.Context, elapsed time.Duration) (t TrimResult, err error) {
	s := r.service
	if s.historyHolds.Load() > 0 {
		return t, nil
	}
	if err := r.recordAge(ctx, elapsed); err != nil {
		return t, err
	}
	before := s.HistoryStartMs()
	if s.opts.KeptVersions > 0 {
		return r.prune(ctx, Expiry{BeforeMs: before, NID: r.age.Expired()})
	}
	for {
		found, err := s.Queries.HistoryExpired(ctx, before, r.age.Expired())
		t.Kept = found.Kept
		if err != nil || found.Rows == 0 {
			return t, err
		}
		if _, err := s.submit(ctx, KindTrimHistory, &configpb.TrimHistory{BeforeMs: found.BeforeMs, Limit: MaxTrim}); err != nil {
			return t, err
		}
		t.Rows, t.BeforeMs = t.Rows+found.Rows, found.BeforeMs
	}
}

// MaxTrim is the maximum number of rows that one command deletes.
const MaxTrim = 1000

// recordAge reads the age of the history and records a new one when enough running time has passed.
func (r *Retention) recordAge(ctx context.Context, elapsed time.Duration) error {
	s := r.service
	age, newest, err := s.Queries.HistoryAge(ctx)
	if err != nil {
		return err
	}
	before := r.newest
	r.newest = newest
	switch {
	case age == nil && newest == 0:
		return nil
	case age == nil:
		age, err = clock.Estimate(s.clock.Now(), s.opts.Retention, func(ms int64) (nid, modifiedMs int64, err error) {
			return s.Queries.HistoryUntil(ctx, ms)
		})
		if err != nil {
			return err
		}
	case *age != r.age:
		r.age, r.unrecorded = *age, 0 // another node recorded the age
		return nil
	default:
		if r.unrecorded += elapsed; r.unrecorded < min(historyAgeInterval, s.opts.Retention/clock.AgeMarks) {
			return nil
		}
		age.Pass(r.unrecorded, s.opts.Retention, before)
	}
	if _, err := s.submit(ctx, KindTrimHistory, &configpb.TrimHistory{RanMs: age.RanMs, Marks: age.Marks[:]}); err != nil {
		return err
	}
	r.age, r.unrecorded = *age, 0
	return nil
}
