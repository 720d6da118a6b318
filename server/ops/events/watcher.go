package events

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// WatcherConfig has the sources of events and conditions.
type WatcherConfig struct {
	Service *notify.Service
	// Reader has the stored events, and Feed the transient ones.
	Reader *Reader
	Feed   *feed.Feed
	Clock  clock.Clock
	Log    *slog.Logger
	// Strong waits until this node has all changes that other nodes have committed.
	Strong func(context.Context) error
	// Items returns the ways to notify of an event, none if it needs no notification. Each target receives the first
	// one that it selects.
	Items func(*Event) []Item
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
	// maxDelay is how long events are collected at most, in multiples of WatcherConfig.Pause.
	maxDelay = 10
	// maxEvents is the batch limit: once this many events are collected, they are sent immediately.
	maxEvents = 5000
	// takeOver is how far back the history is read if neither a cursor nor the start of each target is stored.
	takeOver = time.Hour
	// overlap is how far back a new leader looks for transient events.
	overlap = time.Minute
)

// Watcher turns events and conditions into notifications. Only the leader runs it, in one goroutine.
//
// Events that happen together are combined into one message per target. The same applies to conditions that begin
// or end together. Each step stores the messages along with the progress, so that a new leader neither repeats nor
// skips any.
type Watcher struct {
	cfg WatcherConfig

	progress notify.Progress  // as stored
	targets  []*notify.Target // the enabled targets at the last read
	at       Cursor           // after the collected events
	next     uint64           // number of the last event read from the feed
	began    uint64           // number of the last event before this node became the leader
	nextMs   int64            // time up to which the feed was read
	// hasAdvanced means that the position of `at` is that of a change which this watcher has read.
	hasAdvanced bool

	events      []event
	first, last time.Time // when the first and last collected events were read, zero for none
	// marks belong to the collected events, and are stored with them. The obsolete ones are deleted then.
	marks    map[notify.Mark]bool
	obsolete []notify.Mark

	conditions
}

type event struct {
	items []Item
	at    Place
	atMs  int64
	// marked means that the target's own filter decides whether the event is too old for it.
	marked bool
}

// selected returns the first item that a target selects, nil if there is none.
func (e *event) selected(t *notify.Target) *Item {
	switch s := t.Start; {
	case e.marked:
	case s == nil && e.atMs < t.CreatedMs:
		return nil
	case s == nil:
	case e.at == Place{}:
		if e.atMs <= s.AtMs {
			return nil
		}
	case !e.at.follows(s, e.atMs):
		return nil
	}
	for i := range e.items {
		if x := &e.items[i]; t.Selects(x.Type, &x.Item, 0) {
			return x
		}
	}
	return nil
}

// NewWatcher returns a watcher.
func NewWatcher(c WatcherConfig) *Watcher {
	if c.Pause <= 0 {
		c.Pause = time.Second
	}
	if c.Interval <= 0 {
		c.Interval = 5 * time.Second
	}
	return &Watcher{cfg: c}
}

// Run creates notifications until ctx ends. It can be called again.
func (w *Watcher) Run(ctx context.Context) error {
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
			wasReplaced := fault.CodeOf(err) == notify.CodeOutdated // this node was not the leader for a while
			if wasReplaced || errors.Is(err, errChangeLost) {
				ready = false
			} else {
				w.cfg.Log.Warn("creating notifications failed, retrying", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(w.cfg.Pause):
		}
	}
}

// start continues where the last leader stopped.
func (w *Watcher) start(ctx context.Context) (err error) {
	*w = Watcher{
		cfg: w.cfg, progress: w.cfg.Service.Progress(), began: w.cfg.Feed.Last(), next: w.cfg.Feed.Before(overlap.Milliseconds()),
		marks: make(map[notify.Mark]bool), conditions: conditions{seen: make(map[string]int)},
	}
	w.nextMs = w.progress.FeedMs
	switch {
	case w.progress.Cursor != nil:
		w.at = *w.progress.Cursor
	case slices.ContainsFunc(w.enabled(), func(t *notify.Target) bool { return t.Start == nil }):
		w.at, err = w.cfg.Reader.Since(ctx, clock.Millis(w.cfg.Clock)-takeOver.Milliseconds())
		w.first = clock.Mono() // store a cursor even if nothing happens
	}
	return err
}

func (w *Watcher) enabled() []*notify.Target {
	return slices.DeleteFunc(w.cfg.Service.Targets(), func(t *notify.Target) bool { return t.Disabled })
}

// step reads new events, checks conditions if that is due, and stores messages.
func (w *Watcher) step(ctx context.Context) error {
	for more := true; more; {
		if err := w.read(ctx); err != nil {
			return err
		}
		now := clock.Mono()
		more = len(w.events) >= maxEvents
		if more || !w.first.IsZero() && (now.Sub(w.last) >= w.cfg.Pause || now.Sub(w.first) >= maxDelay*w.cfg.Pause) {
			if err := w.send(ctx); err != nil {
				return err
			}
		}
	}
	if err := w.catchUp(ctx); err != nil {
		return err
	}
	now := clock.Mono()
	if now.Sub(w.checked) < w.cfg.Interval {
		return nil
	}
	w.checked = now
	if err := w.cfg.Service.SealAll(ctx); err != nil {
		return err
	}
	return w.check(ctx)
}

// read collects new events until there are no more, or maxEvents. Without targets, it reads nothing.
func (w *Watcher) read(ctx context.Context) error {
	last, lastMs := w.cfg.Feed.Last(), clock.Millis(w.cfg.Clock) // first, so that a new target misses no event
	if w.targets = w.enabled(); len(w.targets) == 0 {
		w.next = last
		return nil
	}
	w.at = skipTo(w.at, earliest(w.targets))
	if err := w.readStored(ctx); err != nil {
		return err
	}
	w.readTransient(last)
	if w.next == last {
		w.nextMs = lastMs
	}
	w.readMarked()
	return nil
}

// scan passes the stored events between two cursors to `take`, in pages, until that has enough. `end` is nil for no limit.
// It returns the cursor after the last page that was taken.
func (w *Watcher) scan(ctx context.Context, at Cursor, end *Cursor, size int, take func(*page) (enough bool, _ error)) (Cursor, error) {
	at, err := w.cfg.Reader.withPosition(ctx, at, w.progress.Revision)
	if err != nil {
		return at, err
	}
	for {
		p, err := w.cfg.Reader.after(ctx, at, end, size)
		if err != nil {
			return at, err
		}
		enough, err := take(&p)
		if err != nil {
			return at, err
		}
		at = p.next
		if enough || !p.isFull { // under load, there are always a few more rows, which can wait for the next step
			return at, nil
		}
	}
}

// errChangeLost makes a watcher start again from the stored progress. After a failover of the database, other changes get
// the revisions of the lost ones, and would be skipped.
var errChangeLost = errors.New("the last change that was read has left the history")

// readStored collects the events of history and requests.
func (w *Watcher) readStored(ctx context.Context) error {
	if len(w.events) >= maxEvents {
		return nil
	}
	next, err := w.scan(ctx, w.at, nil, maxEvents, func(p *page) (bool, error) {
		if p.isUnknown && w.hasAdvanced {
			return false, errChangeLost
		}
		if len(p.events) > 0 { // a target may have been saved just before these events
			if err := w.cfg.Strong(ctx); err != nil {
				return false, err
			}
			w.targets = w.enabled()
		}
		w.logGap(p)
		for i := range p.events {
			w.addStored(&p.events[i])
		}
		return len(w.events) >= maxEvents, nil
	})
	if next != w.at {
		w.at = next
		w.touch()
	}
	return err
}

// logGap logs a warning with these attributes if changes may be missing before a page.
func (w *Watcher) logGap(p *page, attributes ...any) {
	if p.followsGap {
		w.cfg.Log.Warn("history was deleted, so notifications may lack earlier changes", attributes...)
	}
}

func (w *Watcher) addStored(e *Event) {
	w.hasAdvanced = w.hasAdvanced || e.Position != ""
	// Stored progress without a cursor has only the revision of the last change that was sent.
	wasSent := w.progress.Cursor == nil && e.Revision != 0 && e.Revision <= w.progress.Revision
	if !wasSent {
		w.add(e)
	}
}

// readTransient collects the events of the feed, up to a number, that the cursor doesn't find.
func (w *Watcher) readTransient(last uint64) {
	for w.next < last && len(w.events) < maxEvents {
		b := w.cfg.Feed.Since(w.next, &feed.Filter{Kinds: kinds}, maxEvents)
		if b.Missed > 0 {
			w.cfg.Log.Warn("events without history may be missing in notifications", "events", b.Missed)
		}
		if b.Unrecorded && b.Next > w.began {
			w.cfg.Log.Warn("configuration changed without a history entry, and is missing in notifications")
		}
		for _, e := range b.Events {
			if e.Seq > last {
				break
			}
			isNew := e.Seq > w.began || e.AtMs > w.progress.FeedMs
			if isNew && e.Transient {
				w.add(&Event{Event: e})
			}
		}
		w.next = min(b.Next, last)
	}
}

// kinds has the events that can be transient, and one kind of change, so that the feed reports changes without a row.
var kinds = []string{"request", string(feed.ConfigPublished)}

func (w *Watcher) describe(e *Event) event {
	found := event{at: e.At, atMs: e.AtMs, marked: e.Step != nil || e.Incident != nil}
	if !e.Implied {
		found.items = w.cfg.Items(e)
	}
	return found
}

// touch makes the watcher store its progress soon, even if no target selects an event.
func (w *Watcher) touch() {
	if w.first.IsZero() {
		w.first = clock.Mono()
		w.last = w.first
	}
}

// add collects an event if a target selects it.
func (w *Watcher) add(e *Event) {
	found := w.describe(e)
	if !slices.ContainsFunc(w.targets, func(t *notify.Target) bool { return found.selected(t) != nil }) {
		return
	}
	if w.last = clock.Mono(); w.first.IsZero() {
		w.first = w.last
	}
	w.events = append(w.events, found)
}

// send stores the collected events as messages, along with the cursor after them.
func (w *Watcher) send(ctx context.Context) error {
	var u notify.Update
	at, next := w.at, w.progress
	next.Deferred = make(map[string]Cursor)
	for _, t := range w.targets {
		events := w.events
		from, deferred := w.progress.Deferred[t.Name]
		if !deferred && w.progress.Cursor != nil && w.pending(t) >= notify.MaxPending {
			from, deferred = *w.progress.Cursor, true
			w.cfg.Log.Warn("notification queue is full, deferring messages", "target", t.Name)
		}
		// Each webhook gets all of a burst, which for many webhooks is too much for one command. catchUp sends the rest.
		isTooLarge := t.Kind == notify.Webhook && len(events) > notify.MaxItems && len(u.Deliveries) >= notify.MaxPending/2
		if !deferred && w.progress.Cursor != nil && isTooLarge {
			from, deferred = *w.progress.Cursor, true
		}
		if deferred {
			next.Deferred[t.Name] = from
			events = slices.DeleteFunc(slices.Clone(events), func(e event) bool { return e.at != Place{} })
		}
		if err := w.queueEvents(ctx, &u, t, events); err != nil {
			return err
		}
	}
	for m := range w.marks {
		u.AddMark(m)
	}
	for _, m := range w.obsolete {
		u.DeleteMark(m)
	}
	next.Cursor, next.FeedMs = &at, w.nextMs
	if err := w.store(ctx, &u, next); err != nil {
		return err
	}
	w.events, w.first = nil, time.Time{}
	w.obsolete = nil
	clear(w.marks)
	return nil
}

// catchUp queues deferred events for the targets whose queues have room again. It reads them in small batches, so that
// no message omits items.
func (w *Watcher) catchUp(ctx context.Context) error {
	const maxReads = 100 // per target and step
	for _, t := range w.targets {
		at, deferred := w.progress.Deferred[t.Name]
		if !deferred || w.pending(t) > notify.MaxPending/2 {
			continue
		}
		if _, isConverted := positionOf(*w.progress.Cursor); !isConverted {
			return nil // `send` stores it soon
		}
		var u notify.Update
		end, next := *w.progress.Cursor, w.progress
		reads := 0
		at, err := w.scan(ctx, at, &end, notify.MaxItems, func(p *page) (bool, error) {
			w.logGap(p, "target", t.Name)
			var events []event
			for i := range p.events {
				events = append(events, w.describe(&p.events[i]))
			}
			err := w.queueEvents(ctx, &u, t, events)
			reads++
			return reads == maxReads || len(u.Deliveries) >= notify.MaxPending/2, err
		})
		if err != nil {
			return err
		}
		isDone := at.Position == end.Position && at.RequestStep == end.RequestStep
		if at == next.Deferred[t.Name] && !isDone {
			continue
		}
		next.Deferred = maps.Clone(next.Deferred)
		if next.Deferred[t.Name] = at; isDone {
			delete(next.Deferred, t.Name)
		}
		if err := w.store(ctx, &u, next); err != nil {
			return err
		}
	}
	return nil
}

// queueEvents groups the events that the target t has selected into messages, and queues these. Events of the same type
// and phase share a message, with three exceptions. Change requests that failed are grouped separately. So are changes
// that skipped an approval, which get as many messages as are needed to show each user and reason. An event with advice
// for the operator gets its own message, because a chat service would cut the advice off in a long one.
//
// A webhook gets as many messages as are needed to list every event. Other targets get a summary.
func (w *Watcher) queueEvents(ctx context.Context, u *notify.Update, t *notify.Target, events []event) error {
	var all []*notify.Message
	type class struct {
		of                notify.Type
		phase             string
		emergency, failed bool
	}
	hasRoom := func(m *notify.Message, x *Item) bool {
		if t.Kind == notify.Webhook {
			return m.Total < notify.MaxItems
		}
		if !x.Emergency || m.Total < format.MaxLines {
			return true
		}
		return slices.ContainsFunc(m.Items[:format.MaxLines], func(y notify.Item) bool { return y.User == x.User && y.Comment == x.Comment })
	}
	open := make(map[class]*notify.Message)
	for i := range events {
		x := events[i].selected(t)
		if x == nil {
			continue
		}
		if x.Advice != "" {
			all = append(all, &notify.Message{Type: x.Type, AtMs: clock.Millis(w.cfg.Clock), Total: 1, Items: []notify.Item{x.Item}})
			continue
		}
		of := class{x.Type, x.Phase, x.Emergency, x.Action == notify.ActionFailed}
		m := open[of]
		if m == nil || !hasRoom(m, x) {
			m = &notify.Message{Type: x.Type, Phase: x.Phase, AtMs: clock.Millis(w.cfg.Clock)}
			open[of], all = m, append(all, m)
		}
		if len(m.Items) < notify.MaxItems {
			if err := x.complete(ctx); err != nil {
				return err
			}
		}
		addItem(m, x.Item)
	}
	for _, m := range all {
		w.queue(u, t, *m)
	}
	return nil
}

// pending returns the number of a target's pending deliveries.
func (w *Watcher) pending(t *notify.Target) int {
	return len(slices.DeleteFunc(w.cfg.Service.Deliveries(t.Name), func(d *notify.Delivery) bool { return d.Status != notify.Pending }))
}

func addItem(m *notify.Message, x notify.Item) {
	if m.Total++; len(m.Items) < notify.MaxItems {
		m.Items = append(m.Items, x)
	}
}

// queue adds a message for a target, and removes old deliveries from its log.
func (w *Watcher) queue(u *notify.Update, t *notify.Target, m notify.Message) {
	d := notify.NewDelivery(t.Name, m)
	finished := slices.DeleteFunc(w.cfg.Service.Deliveries(t.Name), func(x *notify.Delivery) bool { return x.Status == notify.Pending || slices.Contains(u.Dropped, x) })
	if w.pending(t) >= 5*notify.MaxPending {
		d.Status, d.Reason = notify.Failed, notify.ReasonFull
	}
	u.Deliveries = append(u.Deliveries, d)
	u.Dropped = append(u.Dropped, finished[:max(len(finished)-notify.MaxFinished, 0)]...)
}

// store writes an update together with the progress `next`.
func (w *Watcher) store(ctx context.Context, u *notify.Update, next notify.Progress) error {
	next.Version++
	u.Progress = &next
	if err := w.cfg.Service.Record(ctx, *u); err != nil {
		return err
	}
	for _, d := range u.Deliveries {
		if d.Status == notify.Failed {
			w.cfg.Log.Warn("notification failed", "target", d.Target, "id", d.ID, "status", d.Status, "error", d.Reason)
		}
	}
	w.progress = next
	return nil
}
