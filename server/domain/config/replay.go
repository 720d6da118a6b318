package config

import (
	"context"
	"errors"
	"slices"
)

// ErrGap means that the history doesn't have all changes after a position.
var ErrGap = errors.New("the changes after this position are not available")

// replayRows is how many rows a Replay reads at once. It is far more than one revision has.
const replayRows = 256

// Newest returns the position after all changes that are in memory. serverID identifies the cluster. `unrecorded` is the
// last revision that Options.OnUnrecorded has reported, or 0.
func (vs *Versions) Newest(ctx context.Context, serverID string, unrecorded uint64) (Position, error) {
	revision := vs.state.Revision()
	bare := Position{Revision: unrecorded, digest: serverDigest(serverID), isBare: true}
	vs.state.eachRevision(revision, func(r uint64) {
		bare.Revision = max(bare.Revision, r)
		bare.contents++
	})
	rows, err := vs.queries.LastChanges(ctx, revision)
	if err != nil {
		return Position{}, err
	}
	var last Position
	for _, h := range rows {
		last = last.next(h)
	}
	if last.Revision >= bare.Revision && last.Revision > unrecorded {
		expiry, err := vs.queries.HistoryExpiry(ctx)
		if err != nil || !expiry.reachesBeyond(rows[len(rows)-1]) {
			return last, err
		}
	}
	expired, highest, err := vs.nidRange(ctx)
	bare.Revision, bare.index = max(bare.Revision, last.Revision), max(expired, highest)
	return bare, err
}

// reachesBeyond reports whether rows after h may have been deleted.
func (e Expiry) reachesBeyond(h *History) bool { return e.Covers(h.NID, h.ModifiedMs) && e.NID > h.NID }

// nidRange returns the highest NID that is old enough to be deleted, and the highest one in the history.
func (vs *Versions) nidRange(ctx context.Context) (expired, highest uint64, _ error) {
	age, newest, err := vs.queries.HistoryAge(ctx)
	if age != nil {
		expired = uint64(age.Expired())
	}
	return expired, uint64(newest), err
}

// eachRevision calls f for the revisions of the current contents that are at most upTo.
func (s *State) eachRevision(upTo uint64, f func(uint64)) {
	visit := func(revision uint64) {
		if revision != 0 && revision <= upTo {
			f(revision)
		}
	}
	s.Each(func(_ Key, it *Item) bool {
		visit(it.Formal.revision())
		for _, g := range it.Grays {
			visit(g.Revision)
		}
		return true
	})
}

// Replay reads the changes between two positions from the history. A copy continues independently.
type Replay struct {
	vs       *Versions
	serverID string
	at, end  Position
	// expected has the revisions of current contents that are still to come, in order. If one of them has no row, its
	// change was not recorded.
	expected []uint64
	// hasGap is set if memory already shows such a change.
	hasGap bool
}

// Replay starts after the position `from`, which is not trusted, and ends with this node's `newest` one. The other
// parameters are those of Newest.
func (vs *Versions) Replay(serverID string, from, newest Position, unrecorded uint64) Replay {
	r := Replay{vs: vs, serverID: serverID, at: from, end: newest}
	var older uint64
	vs.state.eachRevision(newest.Revision, func(revision uint64) {
		if revision > from.Revision {
			r.expected = append(r.expected, revision)
		} else {
			older++
		}
	})
	slices.Sort(r.expected)
	// A restore on a new server adds contents without rows, and keeps their revisions, which may be low.
	wasRestored := from.isBare && older > from.contents
	r.hasGap = wasRestored || unrecorded > 0 && Position{Revision: unrecorded, isBare: true}.Follows(from)
	return r
}

// Position returns the position after the changes that Next has returned.
func (r *Replay) Position() Position { return r.at }

// Next returns the next changes, and whether they are the last ones. It returns ErrGap if some may be missing, or if the
// position is not from this history. It may return no changes for a moment, because memory has them before the database.
func (r *Replay) Next(ctx context.Context) (changes []Event, isLast bool, _ error) {
	if r.hasGap {
		return nil, false, ErrGap
	}
	first := r.at.Revision // the row of the position proves that this is the same history
	if r.at.isBare {
		first++
	}
	rows, err := r.vs.queries.ChangesBetween(ctx, first, r.end.Revision, replayRows)
	if err != nil {
		return nil, false, err
	}
	var at Position
	var known *History
	for _, h := range rows {
		switch at = at.next(h); {
		case at == r.at:
			known = h
		case at.Follows(r.at) && !at.Follows(r.end):
			changes = append(changes, h.change(at))
		}
	}
	if err := r.checkPosition(ctx, known); err != nil {
		return nil, false, err
	}
	for _, c := range changes {
		for len(r.expected) > 0 && r.expected[0] == c.Revision {
			r.expected = r.expected[1:]
		}
		r.at = c.Position
	}
	isLast = !r.end.Follows(r.at) || r.end.isBare && len(rows) < replayRows
	if len(r.expected) > 0 && (isLast || r.expected[0] < r.at.Revision) {
		return nil, false, ErrGap
	}
	if isLast && !r.at.Follows(r.end) {
		r.at = r.end
	}
	return changes, isLast, nil
}

// checkPosition returns ErrGap unless the current position belongs to this history, and no later row has been deleted.
// `row` is its row, or nil. Call it after reading the rows that follow, so that it accounts for every one that was missing.
func (r *Replay) checkPosition(ctx context.Context, row *History) error {
	if !r.at.isBare {
		if row == nil {
			return ErrGap
		}
		expiry, err := r.vs.queries.HistoryExpiry(ctx)
		if err == nil && expiry.reachesBeyond(row) {
			return ErrGap
		}
		return err
	}
	expired, highest, err := r.vs.nidRange(ctx)
	if err != nil {
		return err
	}
	isOwn := r.at.digest == serverDigest(r.serverID)
	wasReached := r.at.Revision <= r.vs.state.Revision() && r.at.index <= max(expired, highest)
	if !isOwn || !wasReached || expired > r.at.index {
		return ErrGap
	}
	return nil
}
