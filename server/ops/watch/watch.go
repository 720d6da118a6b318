// Package watch turns events and conditions into notifications. Only the leader runs it.
//
// Events that happen together are combined into one message per target. The same applies to conditions that begin
// or end together. Each step stores the messages along with the progress, so that a new leader neither repeats nor
// skips any.
package watch

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Config has the sources of events and conditions.
type Config struct {
	Service *notify.Service
	Feed    *feed.Feed
	Clock   clock.Clock
	Log     *slog.Logger
	// Kinds are the kinds of events in the feed that can become notifications.
	Kinds []string
	// Items returns the notification type and items of an event, or no items if the event needs no notification.
	// Each target receives the first item that matches its filters.
	Items func(feed.Event) (notify.Type, []notify.Item)
	// Revision returns the revision of the last change of a configuration.
	Revision func() uint64
	// Changes returns the changes of configurations after a revision and since a time, in any order.
	Changes func(ctx context.Context, revision uint64, sinceMs int64) ([]feed.Event, error)
	// Conditions returns the current conditions of the wanted types.
	Conditions func(ctx context.Context, wanted Wanted) Found
	// Pause is the quiet period after the last event before the collected events are sent. Default 1 s.
	Pause time.Duration
	// Interval is the interval between checks of conditions. Default 5 s.
	Interval time.Duration
}

// Wanted maps the condition types that targets select to their thresholds in ms. Only ClientStale uses thresholds;
// for other types, the threshold is 0.
type Wanted map[notify.Type][]int64

// Found has the current conditions.
type Found struct {
	Conditions []*notify.Condition
	// Unknown reports whether the state of a condition can't be determined, for example because a node doesn't
	// respond.
	Unknown func(*notify.Condition) bool
}

const (
	// maxDelay is how long events are collected at most, in multiples of Config.Pause.
	maxDelay = 10
	// maxEvents is the batch limit: once this many events are collected, they are sent immediately.
	maxEvents = 5000
	// maxSeen is the length of Progress.Seen.
	maxSeen = 200
	// catchUp is how far back a new leader looks for changes that the previous one didn't send.
	catchUp = time.Hour
	// overlap is how far back a new leader looks for events that have no revision.
	overlap = time.Minute
)

// Watcher creates notifications. Its methods are called from one goroutine.
type Watcher struct {
	cfg    Config
	filter feed.Filter

	progress notify.Progress
	next     uint64 // number of the last event read from the feed
	began    uint64 // number of the last event before this node became the leader
	caughtUp uint64 // changes up to this revision were read from the history
	targets  []*notify.Target

	events      []event
	first, last time.Time // when the first and last collected events were read

	conditions
}

type event struct {
	of    notify.Type
	items []notify.Item
	atMs  int64
	past  bool // happened before this node became the leader
}

// selected returns the first item that a target selects, nil if there is none.
func (e *event) selected(t *notify.Target) *notify.Item {
	for i := range e.items {
		if t.Selects(e.of, &e.items[i], 0) {
			return &e.items[i]
		}
	}
	return nil
}

// New returns a watcher.
func New(c Config) *Watcher {
	if c.Pause <= 0 {
		c.Pause = time.Second
	}
	if c.Interval <= 0 {
		c.Interval = 5 * time.Second
	}
	return &Watcher{cfg: c, filter: feed.Filter{Kinds: c.Kinds}}
}

// Run creates notifications until ctx ends. It can be called again.
func (w *Watcher) Run(ctx context.Context) error {
	tick := time.NewTicker(w.cfg.Pause)
	defer tick.Stop()
	for ready := false; ; {
		var err error
		if !ready {
			err = w.start(ctx)
			ready = err == nil
		}
		if ready {
			err = w.step(ctx)
		}
		if err != nil && ctx.Err() == nil {
			if fault.CodeOf(err) == notify.CodeOutdated { // this node was not the leader for a while
				ready = false
			} else {
				w.cfg.Log.Warn("creating notifications failed, retrying", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// start continues where the last leader stopped.
func (w *Watcher) start(ctx context.Context) error {
	w.progress, w.events, w.conditions = w.cfg.Service.Progress(), nil, conditions{seen: make(map[string]int)}
	w.began, w.next = w.cfg.Feed.Last(), w.cfg.Feed.Before(overlap.Milliseconds())
	w.caughtUp, w.targets = w.cfg.Revision(), w.cfg.Service.Targets()
	if w.progress.Revision == 0 || len(w.targets) == 0 {
		w.progress.Revision = w.caughtUp
		return nil
	}
	if w.progress.Revision >= w.caughtUp {
		return nil
	}
	missed, err := w.cfg.Changes(ctx, w.progress.Revision, clock.Millis(w.cfg.Clock)-catchUp.Milliseconds())
	if err != nil {
		return fmt.Errorf("read changes since revision %d: %w", w.progress.Revision, err)
	}
	slices.SortStableFunc(missed, func(a, b feed.Event) int { return int(int64(a.Revision) - int64(b.Revision)) })
	for _, e := range missed {
		w.add(e)
	}
	w.progress.Revision = w.caughtUp
	return nil
}

// step reads new events, checks conditions if that is due, and stores messages.
func (w *Watcher) step(ctx context.Context) error {
	w.read()
	now := clock.Mono()
	if len(w.events) > 0 && (now.Sub(w.last) >= w.cfg.Pause || now.Sub(w.first) >= maxDelay*w.cfg.Pause || len(w.events) >= maxEvents) {
		if err := w.send(ctx); err != nil {
			return err
		}
	}
	if now.Sub(w.checked) < w.cfg.Interval {
		return nil
	}
	w.checked = now
	if err := w.cfg.Service.SealAll(ctx); err != nil {
		return err
	}
	return w.check(ctx)
}

// read collects the new events of the feed. Without targets, it skips them unread.
func (w *Watcher) read() {
	revision, last := w.cfg.Revision(), w.cfg.Feed.Last() // first, so that a new target misses no event
	if w.targets = w.cfg.Service.Targets(); len(w.targets) == 0 {
		w.progress.Revision, w.next = max(w.progress.Revision, revision), last
		return
	}
	for {
		b := w.cfg.Feed.Since(w.next, &w.filter, maxEvents)
		if b.Missed > 0 && w.next > 0 {
			w.cfg.Log.Warn("some events are missing in notifications", "events", b.Missed)
		}
		for _, e := range b.Events {
			if !isNumbered(&e) || e.Revision > w.caughtUp {
				w.add(e)
			}
		}
		if w.next = b.Next; b.Next >= w.cfg.Feed.Last() || len(w.events) >= maxEvents {
			return
		}
	}
}

// isNumbered reports whether an event has a unique revision. Changes that other programs write to the database all
// have revision 1.
func isNumbered(e *feed.Event) bool { return e.Revision > 1 }

// add collects an event if a target selects it and it wasn't sent yet.
func (w *Watcher) add(e feed.Event) {
	if isNumbered(&e) {
		w.progress.Revision = max(w.progress.Revision, e.Revision)
	}
	of, items := w.cfg.Items(e)
	found := event{of, items, e.AtMs, e.Seq <= w.began}
	if !slices.ContainsFunc(w.targets, func(t *notify.Target) bool { return found.selected(t) != nil }) {
		return
	}
	if !isNumbered(&e) {
		id := eventID(&e)
		if slices.Contains(w.progress.Seen, id) {
			return
		}
		w.progress.Seen = append(slices.Clone(w.progress.Seen[max(len(w.progress.Seen)-maxSeen+1, 0):]), id)
	}
	w.last = clock.Mono()
	if len(w.events) == 0 {
		w.first = w.last
	}
	w.events = append(w.events, found)
}

// eventID returns an ID for an event that is the same on all nodes, unlike its sequence number.
func eventID(e *feed.Event) string {
	same := *e
	same.Seq, same.AtMs, same.Node = 0, 0, ""
	if same.Request > 0 { // with MySQL, these fields are not replicated to other nodes
		same.IP, same.Text = "", ""
	}
	b, _ := json.Marshal(same) // can't fail for strings and numbers
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}

// send stores the collected events as messages.
func (w *Watcher) send(ctx context.Context) error {
	var u notify.Update
	for _, t := range w.cfg.Service.Targets() {
		for _, of := range notify.Types {
			m := notify.Message{Type: of, AtMs: clock.Millis(w.cfg.Clock)}
			for i := range w.events {
				// When catching up, skip events that happened before the target was saved.
				if e := &w.events[i]; e.of == of && (!e.past || e.atMs >= t.ModifiedMs) {
					if x := e.selected(t); x != nil {
						addItem(&m, *x)
					}
				}
			}
			if m.Total > 0 {
				w.queue(&u, t, m)
			}
		}
	}
	if err := w.store(ctx, &u); err != nil {
		return err
	}
	w.events = nil
	return nil
}

func addItem(m *notify.Message, x notify.Item) {
	if m.Total++; len(m.Items) < notify.MaxItems {
		m.Items = append(m.Items, x)
	}
}

// queue adds a message for a target, and removes old deliveries from its log.
func (w *Watcher) queue(u *notify.Update, t *notify.Target, m notify.Message) {
	d := notify.NewDelivery(t.Name, m)
	pending := 0
	var finished []*notify.Delivery
	for _, x := range w.cfg.Service.Deliveries(t.Name) {
		if x.Status == notify.Pending {
			pending++
		} else if !slices.Contains(u.Dropped, x) {
			finished = append(finished, x)
		}
	}
	if pending >= notify.MaxPending {
		d.Status, d.Reason = notify.Failed, notify.ReasonFull
	}
	u.Deliveries = append(u.Deliveries, d)
	u.Dropped = append(u.Dropped, finished[:max(len(finished)-notify.MaxFinished, 0)]...)
}

// store writes an update together with the progress. It does nothing if the update is empty.
func (w *Watcher) store(ctx context.Context, u *notify.Update) error {
	if len(u.Deliveries)+len(u.Began)+len(u.Ended) == 0 {
		return nil
	}
	next := w.progress
	next.Version++
	u.Progress = &next
	if err := w.cfg.Service.Record(ctx, *u); err != nil {
		return err
	}
	w.progress = next
	return nil
}
