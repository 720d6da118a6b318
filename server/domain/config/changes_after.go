package config

// Unlike a Replay, these reads continue after a gap with the rows that remain.

import (
	"context"
	"math"
)

// LastRevision is higher than the revision of any change.
const LastRevision = math.MaxInt64

// PositionAt returns the position of the last change up to a revision that the history has. If it has none, the result is
// the zero Position, which precedes all changes.
func (vs *Versions) PositionAt(ctx context.Context, revision uint64) (last Position, _ error) {
	rows, err := vs.queries.LastChanges(ctx, revision)
	for _, h := range rows {
		last = last.next(h)
	}
	return last, err
}

// LaterChanges has the changes that the history has after a position.
type LaterChanges struct {
	Changes []Event
	// IsUnknown means that the history doesn't have the row of the position.
	IsUnknown bool
	// FollowsGap means that there are changes, and that others may be missing before them.
	FollowsGap bool
}

// ChangesAfter returns up to `most` changes after a position of PositionAt or of a change.
func (vs *Versions) ChangesAfter(ctx context.Context, from Position, most int) (LaterChanges, error) {
	rowsUpToPosition := int(from.index) + 1
	rows, err := vs.queries.ChangesBetween(ctx, from.Revision, LastRevision, rowsUpToPosition+most)
	if err != nil {
		return LaterChanges{}, err
	}
	var later LaterChanges
	var at Position
	var known *History
	for _, h := range rows {
		switch at = at.next(h); {
		case at == from:
			known = h
		case at.Follows(from) && len(later.Changes) < most:
			e := h.Event()
			e.Position = at
			later.Changes = append(later.Changes, e)
		}
	}
	later.IsUnknown = known == nil && from != Position{}
	switch {
	case len(later.Changes) == 0:
	case known == nil:
		later.FollowsGap = later.IsUnknown
	default:
		var expiry Expiry
		expiry, err = vs.queries.HistoryExpiry(ctx)
		later.FollowsGap = expiry.reachesBeyond(known)
	}
	return later, err
}
