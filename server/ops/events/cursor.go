package events

// A stored cursor or start can lack a position, and have only the ID of a history row. Such a cursor is converted when it is read.
// Such a start stays as it is, so every start also has a row ID, by which the two kinds are compared.

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// Cursor is a place in the changes of configurations and in the steps of requests.
type Cursor = notify.Cursor

// positionOf returns false if a cursor has no position.
func positionOf(c Cursor) (config.Position, bool) {
	if c.Position == "" {
		return config.Position{}, false
	}
	p, err := config.ParsePosition(c.Position)
	return p, err == nil
}

// Place says where a stored event is. It is zero for a transient or marked event.
type Place struct {
	// Position and NID are those of a change.
	Position config.Position
	NID      int64
	// Step is that of a request.
	Step uint64
}

// follows reports whether a stored event, which happened at atMs, is later than the start of a target.
func (p Place) follows(s *notify.Start, atMs int64) bool {
	if p.Step != 0 {
		return p.Step > s.RequestStep
	}
	if start, ok := positionOf(s.Cursor); ok {
		return p.Position.Follows(start)
	}
	return !notify.LastRow{NID: s.HistoryNID, AtMs: s.AtMs}.Includes(p.NID, atMs)
}

// earliest returns a cursor that is not after the start of any target. There must be a target.
func earliest(targets []*notify.Target) (at Cursor) {
	for i, t := range targets {
		if t.Start == nil {
			return Cursor{}
		}
		if i == 0 {
			at = t.Start.Cursor
		}
		at.HistoryNID = min(at.HistoryNID, t.Start.HistoryNID)
		at.RequestStep = min(at.RequestStep, t.Start.RequestStep)
		start, isKnown := positionOf(t.Start.Cursor)
		if lowest, ok := positionOf(at); !isKnown || ok && lowest.Follows(start) {
			at.Position = t.Start.Position
		}
	}
	return at
}

// skipTo moves a cursor forward to `start`, as far as it is known to be behind that.
func skipTo(at, start Cursor) Cursor {
	start.RequestStep = max(at.RequestStep, start.RequestStep)
	at.RequestStep = start.RequestStep
	isBehind := at.HistoryNID <= start.HistoryNID
	if position, ok := positionOf(at); ok {
		first, isKnown := positionOf(start)
		isBehind = isKnown && first.Follows(position)
	}
	if isBehind {
		return start
	}
	return at
}

// conversionRows is how many history rows a conversion reads at once.
const conversionRows = 1000

// withPosition returns a cursor that has a position, and selects the same events as `at`. `revision` is the highest one
// that was read before `at`, or 0. It counts only if the history no longer reaches the cursor's row ID.
func (a *Reader) withPosition(ctx context.Context, at Cursor, revision uint64) (Cursor, error) {
	if _, ok := positionOf(at); ok {
		return at, nil
	}
	end, err := a.End(ctx)
	if err != nil {
		return at, err
	}
	converted := at
	if at.HistoryNID <= end.HistoryNID {
		// Rows of Nacos get their revisions late, so some that were read can follow one that wasn't.
		converted.Sent = notify.LastRow{NID: at.HistoryNID, AtMs: clock.Millis(a.stores.Clock)}
		newest, _ := positionOf(end)
		if revision, err = a.revisionBeforeRows(ctx, at.HistoryNID, newest.Revision); err != nil {
			return at, err
		}
	}
	position, err := a.stores.Versions.PositionAt(ctx, revision)
	if err != nil {
		return at, err
	}
	converted.Position = position.String()
	return converted, nil
}

// revisionBeforeRows returns the highest revision, up to `revision`, that precedes all changes with a row ID above nid.
func (a *Reader) revisionBeforeRows(ctx context.Context, nid int64, revision uint64) (uint64, error) {
	for {
		rows, err := a.stores.History.HistoryAfter(ctx, nid, conversionRows)
		for _, h := range rows {
			nid = h.NID
			if h.Revision != 0 && !h.IsImported() {
				revision = min(revision, h.Revision-1)
			}
		}
		if len(rows) < conversionRows {
			return revision, err
		}
	}
}
