// Package events turns the records of the stores into events, for the activity, the live feed and notifications.
//
// History, requests, rollouts and the timeline are stored and replicated, so a Reader misses no event, whichever node it
// runs on. A Publisher adds events to the feed of its node, and the leader's Watcher turns them into notifications.
package events

import (
	"context"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Cursor is a position in the history and in the steps of requests.
type Cursor = notify.Cursor

// Event is an event with its position. Only one field of At is set, and none for a transient or marked event.
type Event struct {
	feed.Event
	At Cursor
	// Implied means that this is the end of a canary that was promoted, which has an event of its own.
	Implied bool
	// Record and Step are set for a rollout, and Incident for an incident.
	Record   *rollout.Record
	Step     *rollout.Event
	Incident *timeline.Incident

	// stillFailing means that this event reports clients that have not recovered after a rollback. Step is that rollback.
	stillFailing bool
}

// History has the methods of config.Queries that a Reader needs.
type History interface {
	HistoryAfter(ctx context.Context, nid int64, most int) ([]*config.History, error)
	HistoryAge(ctx context.Context) (age *clock.Age, newest int64, err error)
	HistoryExpiry(ctx context.Context) (config.Expiry, error)
	HistoryUntil(ctx context.Context, ms int64) (nid, modifiedMs int64, err error)
}

// gapTimeout is how long a missing step is awaited before it counts as deleted. With MySQL, a node can receive the
// rows of requests in another order than that of their steps.
const gapTimeout = 10 * time.Second

// Stores has the records that events come from.
type Stores struct {
	History  History
	Requests *review.State
	Rollouts *rollout.Store
	Timeline *timeline.State
	Clock    clock.Clock
}

// Reader reads events. It is safe for concurrent use.
type Reader struct {
	stores Stores

	mu       sync.Mutex
	gapsUpTo uint64 // steps up to this one are awaited since gapsSeen
	gapsSeen time.Time
}

// NewReader returns a reader of these stores.
func NewReader(s Stores) *Reader { return &Reader{stores: s} }

// End returns the position after the newest event.
func (a *Reader) End(ctx context.Context) (Cursor, error) {
	_, newest, err := a.stores.History.HistoryAge(ctx)
	return Cursor{HistoryNID: newest, RequestStep: a.stores.Requests.LastStep()}, err
}

// Since returns a position before the changes that were made after a time, and before all steps.
func (a *Reader) Since(ctx context.Context, ms int64) (Cursor, error) {
	nid, _, err := a.stores.History.HistoryUntil(ctx, ms)
	return Cursor{HistoryNID: nid}, err
}

// After returns the events of up to `limit` history rows and `limit` steps after a position, and the position after
// them. Imported history has no events, so the end is reached only when the position stays the same.
func (a *Reader) After(ctx context.Context, at Cursor, limit int) ([]Event, Cursor, error) {
	events, nid, err := a.changes(ctx, at.HistoryNID, limit)
	if err != nil {
		return nil, at, err
	}
	at.HistoryNID = nid
	steps := a.stores.Requests.StepsAfter(at.RequestStep)
	for _, s := range steps[:min(len(steps), limit)] {
		if s.Step > at.RequestStep+1 && a.awaits(s.Step, steps[len(steps)-1].Step) {
			break
		}
		at.RequestStep = s.Step
		events = append(events, Event{Event: OfRequest(s), At: Cursor{RequestStep: s.Step}})
	}
	return events, at, nil
}

// awaits reports whether the missing steps before `step` can still arrive. `last` is the newest step.
func (a *Reader) awaits(step, last uint64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if step > a.gapsUpTo {
		a.gapsUpTo, a.gapsSeen = last, clock.Mono()
	}
	return clock.Mono().Sub(a.gapsSeen) < gapTimeout
}

func (a *Reader) changes(ctx context.Context, nid int64, limit int) (events []Event, last int64, err error) {
	rows, err := a.stores.History.HistoryAfter(ctx, nid, limit)
	for _, h := range rows {
		if nid = h.NID; !h.IsImported() {
			events = append(events, OfHistory(h.Event(), config.ChangePosition{Ms: h.ModifiedMs, NID: nid}))
		}
	}
	return events, nid, err
}

// OfHistory returns the event of a change at a position of the history.
func OfHistory(c config.Event, at config.ChangePosition) Event {
	e := Event{Event: OfConfig(c), At: Cursor{HistoryNID: at.NID}}
	e.AtMs = at.Ms
	e.Implied = e.Kind == feed.GrayEnded && c.Note.Kind == config.NotePromote
	return e
}

// Overtaken reports whether history rows after a position were deleted before they were read.
func (a *Reader) Overtaken(ctx context.Context, at Cursor) (bool, error) {
	rows, err := a.stores.History.HistoryAfter(ctx, at.HistoryNID-1, 2)
	if err != nil || at.HistoryNID == 0 || len(rows) == 0 {
		return false, err
	}
	if rows[0].NID > at.HistoryNID+1 {
		return true, nil
	}
	// The first rows may remain only because they are among the last versions of their files.
	expiry, err := a.stores.History.HistoryExpiry(ctx)
	next := rows[len(rows)-1]
	return at.HistoryNID < expiry.NID && !next.IsImported() && expiry.Covers(rows[0].NID, rows[0].ModifiedMs), err
}

// latest returns the newest events of history and requests, up to `most` of each.
func (a *Reader) latest(ctx context.Context, most int) (list []feed.Event, err error) {
	end, err := a.End(ctx)
	if err != nil {
		return nil, err
	}
	changes, _, err := a.changes(ctx, end.HistoryNID-int64(most), most)
	for i := range changes {
		list = append(list, changes[i].Event)
	}
	for _, s := range a.stores.Requests.StepsAfter(end.RequestStep - min(end.RequestStep, uint64(most))) {
		list = append(list, OfRequest(s))
	}
	return list, err
}
