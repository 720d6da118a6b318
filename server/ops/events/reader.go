// Package events turns the records of the stores into events, for the activity, the live feed and notifications.
//
// History, requests, rollouts and the timeline are stored and replicated, so a Reader misses no event, whichever node it
// runs on. A Publisher adds events to the feed of its node, and the leader's Watcher turns them into notifications.
package events

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Event is an event with its place.
type Event struct {
	feed.Event
	At Place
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
	HistoryUntil(ctx context.Context, ms int64) (nid, modifiedMs int64, err error)
}

// gapTimeout is how long a missing step is awaited before it counts as deleted. With MySQL, a node can receive the
// rows of requests in another order than that of their steps.
const gapTimeout = 10 * time.Second

// Stores has the records that events come from.
type Stores struct {
	History  History
	Versions *config.Versions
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

// End returns the cursor after the newest event.
func (a *Reader) End(ctx context.Context) (Cursor, error) {
	position, err := a.stores.Versions.PositionAt(ctx, config.LastRevision)
	if err != nil {
		return Cursor{}, err
	}
	_, newest, err := a.stores.History.HistoryAge(ctx)
	return Cursor{Position: position.String(), HistoryNID: newest, RequestStep: a.stores.Requests.LastStep()}, err
}

// Since returns a cursor before the changes that were made after a time, and before all steps. It has no position.
func (a *Reader) Since(ctx context.Context, ms int64) (Cursor, error) {
	nid, _, err := a.stores.History.HistoryUntil(ctx, ms)
	return Cursor{HistoryNID: nid}, err
}

// page has the stored events after a cursor.
type page struct {
	events []Event
	next   Cursor
	isFull bool
	// isUnknown and followsGap are those of config.LaterChanges.
	isUnknown, followsGap bool
}

// after returns up to `limit` changes and `limit` steps after a cursor. It stops at `end`, unless that is nil.
// Both cursors must have a position.
func (a *Reader) after(ctx context.Context, at Cursor, end *Cursor, limit int) (page, error) {
	p := page{next: at}
	if err := a.addChanges(ctx, &p, end, limit); err != nil {
		return page{}, err
	}
	a.addSteps(&p, end, limit)
	return p, nil
}

func (a *Reader) addChanges(ctx context.Context, p *page, end *Cursor, limit int) error {
	from, _ := positionOf(p.next)
	later, err := a.stores.Versions.ChangesAfter(ctx, from, limit)
	if err != nil {
		return err
	}
	changes := later.Changes
	if end != nil {
		last, _ := positionOf(*end)
		changes = slices.DeleteFunc(changes, func(c config.Event) bool { return c.Position.Follows(last) })
	}
	p.isUnknown = later.IsUnknown
	p.followsGap = later.FollowsGap
	for _, c := range changes {
		p.next.Position = c.Position.String()
		if !p.next.Sent.Includes(c.NID, c.AtMs) {
			p.events = append(p.events, OfHistory(c, config.ChangePosition{Ms: c.AtMs, NID: c.NID}))
		}
	}
	p.isFull = len(changes) == limit
	if end != nil && !p.isFull {
		p.next.Position = end.Position // its row may be gone
	}
	return nil
}

func (a *Reader) addSteps(p *page, end *Cursor, limit int) {
	steps := a.stores.Requests.StepsAfter(p.next.RequestStep)
	for i, s := range steps {
		if i == limit {
			p.isFull = true
			return
		}
		if s.Step > p.next.RequestStep+1 && a.awaits(s.Step, steps[len(steps)-1].Step) {
			return
		}
		if end != nil && s.Step > end.RequestStep {
			p.next.RequestStep = end.RequestStep
			return
		}
		p.next.RequestStep = s.Step
		p.events = append(p.events, Event{Event: OfRequest(s), At: Place{Step: s.Step}})
	}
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

// OfHistory returns the event of a change at a position of the history.
func OfHistory(c config.Event, at config.ChangePosition) Event {
	e := Event{Event: OfConfig(c), At: Place{Position: c.Position, NID: at.NID}}
	e.AtMs = at.Ms
	e.Implied = e.Kind == feed.GrayEnded && c.Note.Kind == config.NotePromote
	return e
}

// latest returns the newest events of history and requests, up to `most` of each.
func (a *Reader) latest(ctx context.Context, most int) (list []feed.Event, err error) {
	_, newest, err := a.stores.History.HistoryAge(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := a.stores.History.HistoryAfter(ctx, newest-int64(most), most)
	for _, h := range rows {
		if !h.IsImported() {
			list = append(list, OfConfig(h.Event()))
		}
	}
	lastStep := a.stores.Requests.LastStep()
	for _, s := range a.stores.Requests.StepsAfter(lastStep - min(lastStep, uint64(most))) {
		list = append(list, OfRequest(s))
	}
	return list, err
}
