// Package incidents finds the incidents of services, and stores the timeline.
package incidents

import (
	"cmp"
	"context"
	"log/slog"
	"reflect"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// RecorderConfig has what a Recorder observes.
type RecorderConfig struct {
	Timeline *timeline.Service
	Naming   *naming.Queries
	Clock    clock.Clock
	Log      *slog.Logger
	// Interval is the time between batches. Default 10 s.
	Interval  time.Duration
	Retention time.Duration
	// Delay, if not 0, overrides two waiting times: how long a failure must last to become an incident, and how long clients get to
	// reconnect after a node has started.
	Delay time.Duration
	// Requests makes the recorder take a sample and store it immediately. Each request is a channel that receives the result, and must have
	// a free buffer slot.
	Requests <-chan chan<- error
	// Ready reports whether this node is in touch with the cluster, and Leads whether it stores the batches.
	Ready, Leads func() bool
	// Strong waits until this node has all changes that other nodes have committed.
	Strong func(context.Context) error
	// Nodes returns the members of the cluster. StartedMs is 0 for those that don't respond.
	Nodes func(context.Context) []timeline.Node
	// UnstoredDown returns the members that are down during an outage, although the timeline has them as running. It may be nil.
	UnstoredDown func() []timeline.Node
	// HasLeft reports whether a node is known to be no member. It may be nil.
	HasLeft func(id string) bool
	// Usage returns the clients of all nodes. `partial` means that a node didn't respond although it isn't down.
	Usage func(context.Context) (all []delivery.Usage, partial bool)
	// Item returns a configuration, or nil.
	Item    func(config.Key) *config.Item
	Checker Checker
	// Visitors is clusterquery.Nodes.Visitors, and Report is clusterquery.Nodes.SetHealth.
	Visitors func(context.Context, []config.Key) map[config.Key]map[process.ID]health.Visits
	Report   func(*[]health.Report)
	// Changes returns the changes that reached the instances of each failure, newest first.
	Changes func(context.Context, []Evidence) ([][]Change, error)
	// Served filters a list of changes. It keeps a change if the client at the IP address has been served that change's content
	// continuously since sinceMs.
	Served func(_ context.Context, changes []health.Blame, ip string, sinceMs int64) ([]health.Blame, error)
	// Undone reports whether a change was undone or rolled back, and all clients have received the restored content.
	Undone func(context.Context, health.Blame) (bool, error)
	// Kept reports whether the values of a change are still published, even if other keys have changed since.
	Kept func(context.Context, health.Blame) (bool, error)
	// Crashed gets the current crashes after each sample. It may be nil.
	Crashed func(*[]Crash)
	// Notified reports whether the start or end of an incident needs no further notification.
	Notified func(i *timeline.Incident, ended bool) bool
}

const (
	samplesPerBatch = 5
	// heartbeat is the longest time without a batch while there are clients. It is the precision of the start of a gap.
	heartbeat = 30 * time.Second
	// A node that can't store its samples keeps at most maxPending, with at most maxPendingEvents.
	maxPending       = 300
	maxPendingEvents = 200_000
	// maxRows limits the incidents, subjects and expired rows that one batch changes. The others wait for the next one.
	maxRows = 10_000
)

// Recorder finds incidents and stores the timeline. Every node samples the registry, so that a new leader knows what its
// predecessor hasn't stored. Requests of clients do no work for it. Its methods are called from one goroutine.
type Recorder struct {
	cfg RecorderConfig

	turnover naming.TurnoverTracker
	services map[naming.Key]*tracker
	healthy  map[string]int // by namespace, as the registry counts them
	unwell   map[naming.Key]unwell
	pending  []sample
	crashes  map[naming.Key][]Crash
	// unconfirmed has, for each service, the instances that were still listed in the last sample although no node was in contact with their
	// clients.
	unconfirmed map[naming.Key]unconfirmed
	// sinceMs is the time from which this node has observed without interruption, 0 before the first sample.
	sinceMs int64
	missed  int // consecutive samples
	// joinedLeader means that sinceMs is the first sample of this process, and that another node was the leader then.
	joinedLeader bool

	ranFrom  time.Time // start of the running time that isn't stored yet, zero on a follower
	leaderMs int64     // when this node became the leader
	failing  bool
	apps     appCounts
	asked    int // instances of watched services in the last sample
	// silentMs has the time at which each node stopped responding to this leader. A node is removed when it responds again or is declared
	// down.
	silentMs map[string]int64
	// witnessed has the failures of nodes that this node must store, by node ID.
	witnessed map[string]witnessed
	// staleCopies means that a node may have just stopped, so that the registry may still list that node's clients as alive. The leader
	// updates it with each batch.
	staleCopies bool
	// blameFails means that the last sample couldn't read the configuration history. It prevents logging the error again for every sample.
	blameFails bool
}

// sample has the events that were seen at one time. `healthy` is nil if it hasn't changed.
type sample struct {
	atMs    int64
	events  []timeline.Event
	healthy map[string]int
}

// NewRecorder returns a recorder.
func NewRecorder(c RecorderConfig) *Recorder {
	c.Interval = cmp.Or(c.Interval, 10*time.Second)
	return &Recorder{
		cfg: c, services: make(map[naming.Key]*tracker), healthy: make(map[string]int),
		unwell: make(map[naming.Key]unwell), crashes: make(map[naming.Key][]Crash), silentMs: make(map[string]int64),
		witnessed: make(map[string]witnessed),
	}
}

// Run records until ctx ends.
func (r *Recorder) Run(ctx context.Context) error {
	for n := 1; ; n++ {
		r.Sample()
		if n%samplesPerBatch == 0 {
			err := r.Store(ctx)
			if err != nil && !r.failing && ctx.Err() == nil {
				r.cfg.Log.Info("recording activity failed, retrying", "error", err)
			}
			r.failing = err != nil
		}
		select {
		case <-ctx.Done():
			return nil
		case result := <-r.cfg.Requests:
			r.Sample()
			result <- r.Store(ctx)
		case <-clock.NextTick(r.cfg.Interval / samplesPerBatch):
		}
	}
}

// Sample looks at the registry.
func (r *Recorder) Sample() {
	if !r.cfg.Ready() {
		r.missed++
		r.noteNodesDown()
		r.cfg.Report(nil)
		return
	}
	now, first := clock.Millis(r.cfg.Clock), r.sinceMs == 0
	if first || r.missed > samplesPerBatch {
		r.sinceMs, r.joinedLeader = now, first && !r.cfg.Leads()
	}
	r.missed = 0
	if !r.cfg.Leads() {
		r.ranFrom, r.apps = time.Time{}, appCounts{}
		clear(r.unwell)
		clear(r.silentMs)
		r.staleCopies = false
	} else if r.ranFrom.IsZero() {
		r.ranFrom, r.leaderMs = clock.Mono(), now
		r.inheritUnwell()
	}
	// Find the instances whose clients have no contact with any node before reading the registry's changes. In the opposite
	// order, an instance that expires between the two calls would be in neither result, and the next sample could count its loss
	// although an incident has already counted it.
	unconfirmed := r.findUnconfirmed()
	changes := make(map[naming.Key]*naming.Turnover)
	for _, c := range r.turnover.Changes(r.cfg.Naming) {
		if r.services[c.Key] == nil {
			r.services[c.Key] = &tracker{delay: r.cfg.Delay}
		}
		changes[c.Key] = &c
		if r.healthy[c.Key.Namespace] += c.After - c.Before; r.healthy[c.Key.Namespace] == 0 {
			delete(r.healthy, c.Key.Namespace)
		}
	}
	r.dropStored(now)
	r.track(now, changes)
	r.unconfirmed = unconfirmed
	r.noteCrashes(now, changes)
	s := sample{atMs: now}
	if !first {
		s.events = r.instanceEvents(now, changes)
	}
	if len(s.events) > 0 || (r.sinceMs == now || r.leaderMs == now) && len(r.healthy) > 0 {
		s.healthy = r.levels()
		r.pending = append(r.pending, s)
	}
}

// track updates the trackers. Only the leader asks applications.
func (r *Recorder) track(nowMs int64, changes map[naming.Key]*naming.Turnover) {
	leads := !r.ranFrom.IsZero()
	open := r.openIncidents()
	asked := 0
	for k, t := range r.services {
		c := changes[k]
		t.notePasses(nowMs, r.unconfirmed[k])
		if c != nil {
			t.noteTurnover(nowMs, c)
		}
		if leads {
			r.examine(nowMs, k, t, c, open[k])
			asked += t.asked
		} else {
			c = cmp.Or(c, &naming.Turnover{After: t.serving})
			// This node isn't the leader anymore, so it stops running health checks, and the failing instances will look
			// healthy to it. Forget their failure, so that this isn't mistaken for a recovery.
			if t.failing > 0 {
				t.loss, t.confirmed = nil, false
			}
			t.examination = nil
			t.change(nowMs, c.After, 0, len(c.Withdrawn))
			t.low = t.healthy() // a follower has no batches
		}
		if c != nil {
			t.dropLosses(nowMs, r.unconfirmed[k].countInIncident(c.Lost))
		}
		t.check(nowMs, k)
		if t.isIdle(nowMs) && open[k] == nil {
			delete(r.services, k)
		}
	}
	r.asked = asked
	if leads {
		err := r.blameFailingChecks(nowMs)
		if err != nil && !r.blameFails {
			r.cfg.Log.Warn("finding the cause of failed health checks failed, retrying", "error", err)
		}
		r.blameFails = err != nil
		r.report(nowMs)
	} else {
		r.cfg.Report(nil)
	}
}

// openIncidents returns the latest open incident of each service.
func (r *Recorder) openIncidents() map[naming.Key]*timeline.Incident {
	open := make(map[naming.Key]*timeline.Incident)
	for _, i := range r.cfg.Timeline.Incidents() {
		if i.EndMs == 0 && (open[i.Key] == nil || i.StartMs > open[i.Key].StartMs) {
			open[i.Key] = i
		}
	}
	return open
}

// maxDetailed is how many events of one sample have addresses.
const maxDetailed = 200

func turnoverEvent(nowMs int64, c *naming.Turnover, detailed bool) timeline.Event {
	e := timeline.Event{Kind: timeline.Instances, AtMs: nowMs, Key: c.Key, Before: c.Before, Low: min(c.Before, c.After), After: c.After}
	for n, list := range [][]*naming.Instance{c.Lost, c.Withdrawn, c.Gained} {
		for _, i := range list {
			if detailed {
				e.Note("-~+"[n], func() string { return i.Of().Address() })
			} else {
				e.Note("-~+"[n], nil)
			}
		}
	}
	return e
}

// dropStored forgets what a leader has stored or has decided not to store, and what is too old to be kept.
func (r *Recorder) dropStored(nowMs int64) {
	storedMs := r.cfg.Timeline.Head().AtMs
	if storedMs > nowMs { // a clock is wrong
		storedMs = 0
	}
	r.pending = slices.DeleteFunc(r.pending, func(s sample) bool { return s.atMs <= storedMs })
	events := 0
	for i, s := range slices.Backward(r.pending) {
		if events += len(s.events); events > maxPendingEvents || len(r.pending)-i > maxPending {
			r.sinceMs, r.pending = s.atMs, slices.Delete(r.pending, 0, i+1)
			break
		}
	}
	for _, i := range r.cfg.Timeline.Incidents() {
		if t := r.services[i.Key]; t != nil {
			t.noteStored(nowMs, i)
		}
	}
	for _, t := range r.services {
		if t.confirmed && t.roseMs < storedMs && r.hasConfirmedRecovery(t, t.loss) {
			t.settle(t.roseMs)
		}
	}
}

// Store stores a batch if this node is the leader and there is anything new. Every node stores the failures of nodes that
// it has seen during an outage.
func (r *Recorder) Store(ctx context.Context) error {
	if r.missed > 0 {
		return nil
	}
	if err := r.storeBatch(ctx); err != nil {
		return err
	}
	return r.storeNodesDown(ctx)
}

func (r *Recorder) storeBatch(ctx context.Context) error {
	if r.ranFrom.IsZero() {
		return nil
	}
	if err := r.cfg.Strong(ctx); err != nil {
		return err
	}
	now, ran, stored := clock.Millis(r.cfg.Clock), clock.Mono(), r.cfg.Timeline.Head()
	r.dropStored(now)
	if err := r.dropRepeated(ctx, stored.AtMs); err != nil {
		return err
	}
	b := &batch{Batch: timeline.Batch{Head: stored, Minutes: make(map[int64]*timeline.Minute)}, nowMs: now}
	b.cleared = make(map[*archivedIncident]timeline.Incident)
	b.Head.AtMs, b.Head.RanMs = now, stored.RanMs+ran.Sub(r.ranFrom).Milliseconds()
	if r.followsGap(stored) {
		b.events = append(b.events, timeline.Event{Kind: timeline.Gap, SinceMs: stored.AtMs, AtMs: r.sinceMs})
	}
	r.addNodes(ctx, b)
	r.addApps(ctx, b)
	r.addBaselines(b)
	r.examineDepartures(ctx, now)
	if err := r.updateIncidents(ctx, b); err != nil {
		return err
	}
	if err := r.startIncidents(ctx, b); err != nil {
		return err
	}
	r.addExpired(b)
	if err := r.addMinutes(ctx, b); err != nil {
		return err
	}
	b.Head.Idle = len(r.healthy)+len(r.apps.clients) == 0
	if !b.IsEmpty() || b.Head.Idle != stored.Idle || !b.Head.Idle && max(now-stored.AtMs, stored.AtMs-now) >= heartbeat.Milliseconds() {
		if err := r.cfg.Timeline.Record(ctx, &b.Batch); err != nil {
			return err
		}
		r.ranFrom, r.pending = ran, nil
		r.noteArchived(b)
	}
	for _, t := range r.services {
		t.low = t.healthy()
	}
	r.dropStored(now)
	r.report(now)
	return nil
}

// batch is a timeline.Batch with the events and incidents that are not in its minutes yet.
type batch struct {
	timeline.Batch
	nowMs  int64
	events []timeline.Event
	// cleared has the updated versions of the archived incidents for which a suspected change was ruled out.
	cleared map[*archivedIncident]timeline.Incident
}

// addNodes adds the differences between the members and those of the last batch.
func (r *Recorder) addNodes(ctx context.Context, b *batch) {
	before, nodes := b.Head.Nodes, r.cfg.Nodes(ctx)
	add := func(kind timeline.Kind, n *timeline.Node, atMs int64) {
		b.events = append(b.events, timeline.Event{Kind: kind, AtMs: min(atMs, b.nowMs), Key: naming.Key{Name: n.Name}})
	}
	r.staleCopies = false
	for i := range nodes {
		n, was := &nodes[i], timeline.Node{}
		if at := slices.IndexFunc(before, func(x timeline.Node) bool { return x.ID == n.ID }); at >= 0 {
			was = before[at]
		}
		if len(nodes) > 1 && r.mayHaveEnded(b.nowMs, n, &was) {
			r.staleCopies = true
		}
		if n.StartedMs == 0 {
			n.StartedMs, n.HoldMs = was.StartedMs, was.HoldMs
		}
		switch {
		case n.DownMs != 0 && was.DownMs == 0:
			add(timeline.NodeDown, n, r.downTime(b.nowMs, n))
		case n.StartedMs != was.StartedMs && was.StartedMs == 0 && len(before) > 0 && len(nodes) > 1:
			add(timeline.NodeJoined, n, n.StartedMs)
		case n.StartedMs != was.StartedMs:
			add(timeline.NodeStarted, n, n.StartedMs)
		case n.DownMs == 0 && was.DownMs != 0:
			add(timeline.NodeUp, n, b.nowMs)
		}
		if n.Leader && !was.Leader {
			add(timeline.Leader, n, r.leaderMs)
		}
		if n.Unstable && !was.Unstable {
			add(timeline.NodeUnstable, n, b.nowMs)
		} else if !n.Unstable && was.Unstable && n.DownMs == 0 {
			add(timeline.NodeStable, n, b.nowMs)
		}
		if n.HoldMs != 0 && was.HoldMs == 0 {
			add(timeline.Hold, n, n.HoldMs)
		} else if n.HoldMs == 0 && was.HoldMs != 0 {
			add(timeline.HoldEnded, n, b.nowMs)
		}
	}
	for _, was := range before {
		mayBeUnmet := b.nowMs-r.sinceMs < health.ReconnectTime.Milliseconds() // this node may not know all members yet
		switch {
		case slices.ContainsFunc(nodes, func(n timeline.Node) bool { return n.ID == was.ID }):
		case was.ID == "": // a standalone server has become a node of this cluster
		case mayBeUnmet && (r.cfg.HasLeft == nil || !r.cfg.HasLeft(was.ID)):
			was.Leader = false
			nodes = append(nodes, was)
		case slices.ContainsFunc(nodes, func(n timeline.Node) bool { return n.Name == was.Name }):
			// It was replaced. An event with this name would seem to be about the new node.
		default:
			add(timeline.NodeRemoved, &was, b.nowMs)
		}
	}
	b.Head.Nodes = nodes
}

// updateIncidents revises the suspected causes of the open incidents, and ends the incidents that are over. It archives an ended incident
// once the notification of its end is done.
func (r *Recorder) updateIncidents(ctx context.Context, b *batch) error {
	var before, after []*timeline.Incident
	for _, stored := range r.cfg.Timeline.Incidents() {
		if stored.EndMs == 0 {
			before, after = append(before, stored), append(after, new(*stored))
		} else if r.cfg.Notified(stored, true) {
			b.Archived = append(b.Archived, stored)
		}
	}
	if err := r.blameFailedStarts(ctx, after); err != nil {
		return err
	}
	open := r.openIncidents()
	for n, i := range after {
		stored := before[n]
		t := cmp.Or(r.services[i.Key], &tracker{})
		i.Announced = i.Announced || r.cfg.Notified(stored, false)
		if r.sinceMs < b.nowMs-health.ReconnectTime.Milliseconds() && t.loss == nil && stored == open[i.Key] {
			i.Lost = max(i.Lost, i.Before-t.low)
		}
		if err := r.clearSuspects(ctx, i, t.runs.lastPassed); err != nil {
			return err
		}
		r.withdrawUndoneCause(t, i)
		t.end(b.nowMs, r.sinceMs, i, r.countConfirmed(i.Key))
		if err := r.reviewRecovery(ctx, b.nowMs, t, i); err != nil {
			return err
		}
		if !reflect.DeepEqual(i, stored) && len(b.Incidents) < maxRows {
			b.Incidents = append(b.Incidents, i)
		}
	}
	return r.clearArchived(ctx, b)
}

// startIncidents adds a new incident to the batch for each service whose loss of instances has lasted long enough. It skips a
// loss that is part of an open incident, and delays one while other services are likely to fail for the same cause.
func (r *Recorder) startIncidents(ctx context.Context, b *batch) error {
	clientsReconnect := slices.ContainsFunc(b.Head.Nodes, func(n timeline.Node) bool {
		return n.StartedMs <= b.nowMs && b.nowMs-n.StartedMs < cmp.Or(r.cfg.Delay, health.ReconnectTime).Milliseconds()
	})
	losses, err := r.confirmedLosses(ctx, maxRows-len(b.Incidents), clientsReconnect)
	if err != nil {
		return err
	}
	open := r.openIncidents()
	awaited := r.awaitedStories(b.nowMs, losses)
	for _, i := range losses {
		t := r.services[i.Key]
		if open[i.Key] != nil && !t.isNew(open[i.Key], i) {
			t.settle(b.nowMs)
			continue
		}
		// Delay the incident while more services may fail for the same cause, but not if its service seems to have
		// recovered. dropStored forgets recovered failures, so the incident might never be stored.
		if awaited[i.Story()] && !t.hasRecovered(i) {
			continue
		}
		i.StartMs = t.shownStart(i)
		i.Cause = t.cause()
		if i.Cause == timeline.FailedStarts {
			i.LastStartMs = t.roseMs
		}
		if r.hasConfirmedRecovery(t, i) && !t.isRelapse(i) {
			i.EndMs = max(t.roseMs, i.StartMs)
		}
		if err := r.reviewRecovery(ctx, b.nowMs, t, i); err != nil {
			return err
		}
		b.Incidents = append(b.Incidents, i)
	}
	return nil
}

// addExpired deletes what is older than the retention, both by the clock and by the running time of servers.
func (r *Recorder) addExpired(b *batch) {
	keepMs := r.cfg.Retention.Milliseconds()
	for _, p := range r.cfg.Timeline.Pages(0, b.nowMs-keepMs-timeline.MinuteMs) {
		if b.Head.RanMs-p.RanMs >= keepMs && len(b.Expired) < maxRows {
			b.Expired = append(b.Expired, p)
		}
	}
	oldestMs := b.nowMs - max(keepMs, AppsKept.Milliseconds())
	if pages := r.cfg.Timeline.Pages(0, oldestMs); len(pages) > 0 {
		oldestMs = pages[0].AtMs
	}
	all := r.cfg.Timeline.Subjects()
	excess := len(all) + len(b.Subjects) - timeline.MaxSubjects
	gone := slices.DeleteFunc(all, func(s *timeline.Subject) bool {
		return s.GoneMs == 0 || s.GoneMs >= oldestMs && excess <= 0 || r.apps.present[s.Key]
	})
	slices.SortFunc(gone, func(a, b *timeline.Subject) int { return cmp.Compare(a.GoneMs, b.GoneMs) })
	for n, s := range gone[:min(len(gone), maxRows)] {
		if n < excess || s.GoneMs < oldestMs {
			b.Forgotten = append(b.Forgotten, s)
		}
	}
}

// addMinutes adds the pending samples, and the events and archived incidents of the batch, to their minutes.
func (r *Recorder) addMinutes(ctx context.Context, b *batch) (err error) {
	minute := func(atMs int64) *timeline.Minute {
		atMs -= atMs % timeline.MinuteMs
		if b.Minutes[atMs] == nil {
			stored, failed := r.cfg.Timeline.Minutes(ctx, r.cfg.Timeline.Pages(atMs, atMs+1), false)
			b.Minutes[atMs], err = cmp.Or(stored...).Clone(), cmp.Or(err, failed)
		}
		return b.Minutes[atMs]
	}
	for _, s := range r.pending {
		m := minute(s.atMs)
		if m.Add(s.events); s.healthy != nil {
			m.SetLevels(s.healthy)
		}
	}
	for _, e := range b.events {
		minute(e.AtMs).Add([]timeline.Event{e})
	}
	for _, i := range b.Archived {
		m := minute(max(i.EndMs, b.nowMs))
		m.Ended = append(m.Ended, *i)
	}
	for stored, i := range b.cleared {
		m := minute(stored.atMs)
		if at := slices.IndexFunc(m.Ended, func(x timeline.Incident) bool { return x.Key == i.Key && x.StartMs == i.StartMs }); at >= 0 {
			m.Ended[at] = i
		}
	}
	if m := b.Minutes[b.nowMs-b.nowMs%timeline.MinuteMs]; m != nil {
		m.SetLevels(r.levels())
	}
	return err
}
