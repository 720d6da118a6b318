package config

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// Expiry describes the part of the history that is past its retention. Only the last versions of each file remain of it.
// The history of one file has no gaps, but whatever relates several files, such as a change set or a promotion, must
// ignore expired rows. The zero value covers no row.
type Expiry struct {
	// A row has expired if it was modified before BeforeMs, and its ID is at most NID.
	BeforeMs, NID int64
	// PrunedTo is the number of versions to which all expired rows have been pruned, 0 if that is unfinished.
	PrunedTo int64
}

// Covers reports whether a history row has expired. It is false for the ID 0, which means no row.
func (e Expiry) Covers(nid, modifiedMs int64) bool {
	return nid != 0 && nid <= e.NID && modifiedMs < e.BeforeMs
}

// HasExpired reports whether a change is past the retention, and remains only as one of the last versions of its file.
func (vs *Versions) HasExpired(ctx context.Context, v *Version) (bool, error) {
	expiry, err := vs.queries.HistoryExpiry(ctx)
	return expiry.Covers(v.NID, v.AtMs), err
}

// AdoptExpiry records that the history is incomplete before a time, because it was restored from a server on which that
// part had expired.
func (s *Service) AdoptExpiry(ctx context.Context, beforeMs int64) error {
	if beforeMs == 0 {
		return nil
	}
	_, newest, err := s.Queries.HistoryAge(ctx)
	if err != nil {
		return err
	}
	return s.expire(ctx, Expiry{BeforeMs: beforeMs, NID: newest}, nil)
}

// expire extends the recorded Expiry to e and deletes rows, in one command.
func (s *Service) expire(ctx context.Context, e Expiry, nids []int64) error {
	recorded, err := s.Queries.HistoryExpiry(ctx)
	if err != nil {
		return err
	}
	e.NID = max(e.NID, recorded.NID)
	// A time in the future was recorded while the clock was wrong, and would hide new changes.
	e.BeforeMs = min(max(e.BeforeMs, recorded.BeforeMs), clock.Millis(s.clock))
	if e == recorded && len(nids) == 0 {
		return nil
	}
	expiry := &configpb.TrimHistory_Expiry{BeforeMs: e.BeforeMs, Nid: e.NID, PrunedTo: e.PrunedTo, DeletedNids: nids}
	_, err = s.submit(ctx, KindTrimHistory, &configpb.TrimHistory{Expiry: expiry})
	return err
}
