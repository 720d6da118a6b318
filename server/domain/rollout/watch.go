package rollout

import (
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

// pollGap is how long a polling client may pause between two polls, however short the step is.
const pollGap = 10 * time.Second

// The waits that only rollouts have, besides those of package health. All are given for DefaultStep; see Plan.scaled.
const (
	// A client that is gone may only be restarting. It counts towards a rollback if it went down within soonAfter of
	// receiving the canary and is still down after restartTime, or if it is gone for health.FailureWindow.
	soonAfter   = 15 * time.Second
	restartTime = 45 * time.Second
)

// maxTracks limits the members of a Watch, including those that join.
const maxTracks = 3 * maxMembers

func (c Client) isPresent() bool { return c.IdleMs <= pollGap.Milliseconds() }

func (p *Plan) stale(c Client) bool {
	return c.Behind && c.BehindMs >= p.allowed(health.ReconnectTime).Milliseconds()
}

// Watch follows the groups of one step. It lives in the leader's memory, so a new leader starts the step's timer again.
type Watch struct {
	// MustTest keeps the canary from reaching all clients until a check has confirmed it.
	MustTest bool

	plan   *Plan
	groups Groups
	// step is the event that started the step. contentMs is when the canary got its content, or a user resumed it.
	step      Event
	contentMs int64
	// earlierStarts is Evidence.Starts of earlier steps, and wasTested means that one of them was a test.
	earlierStarts int
	wasTested     bool
	// accepted has the doubts after which a user resumed the rollout.
	accepted []Result

	// start is when the step's timer starts. Nothing is observed before it. interrupted means that the step began earlier.
	start, last time.Time
	interrupted bool
	// patience is until when the start is put off for members that are not back, zero once they are.
	patience time.Time
	tracks   []*track
	byClient map[process.ID][]*track
	// covered is how long the canary has had a healthy client.
	covered time.Duration
	// passing has the applications whose health endpoint is known to work.
	passing        map[string]bool
	controlAnswers bool
	queryErr       error
	// These are zero unless their condition holds.
	startsFailSince, silentSince, emptySince, calmSince time.Time

	slots      map[Subject][]health.Slot
	results    []Result
	comparedAt time.Time

	missing, lastMissing string // names of the nodes that are accepted as missing, and of those missing in the last census

	// rechecked has the counts from which Recheck judges a member.
	rechecked map[memberKey]health.Counts
}

// NewWatch starts to watch the current step of r. `takenOver` gives clients time to reconnect first.
func NewWatch(r *Record, now time.Time, takenOver bool) *Watch {
	w := &Watch{plan: r.Plan, groups: r.Groups, passing: make(map[string]bool), rechecked: make(map[memberKey]health.Counts)}
	for i, e := range r.Events {
		if e.Cause == Edited {
			w.earlierStarts = 0
			w.wasTested = false
			w.accepted = nil
		}
		if e.State != Running {
			continue
		}
		if e.Cause == ByUser && i > 0 && r.Events[i-1].Cause == Doubtful {
			w.accepted = append(w.accepted, r.Events[i-1].shown(r.Groups.Canary)...)
		}
		w.step = e
		w.wasTested = w.wasTested || e.Cause == Passed && e.isTested()
		w.earlierStarts = max(w.earlierStarts, e.Facts().Starts)
		w.missing = e.Facts().Missing
		if e.Cause == Started || e.Cause == ByUser {
			w.contentMs = e.AtMs
		}
	}
	w.restart(now)
	if !takenOver {
		w.start = now
		w.last = now
		w.interrupted = false
		w.patience = time.Time{}
		for _, t := range w.tracks {
			if t.Reading.Total != (health.Counts{}) {
				t.meter.last = new(t.Reading)
			}
		}
	}
	return w
}

// Continue takes over the recent crashes and restarts from the watch of a pause that has ended by itself. A crash loop
// would otherwise keep pausing and resuming the step. `before` may be nil.
func (w *Watch) Continue(before *Watch) {
	if before == nil || w.step.Cause != Recovered {
		return
	}
	for _, t := range w.tracks {
		for _, old := range before.byClient[t.id()] {
			if old.Port == t.Port && old.canary == t.canary && old.state == health.Healthy {
				t.exits.crashes = old.exits.crashes
				t.exits.restarts = old.exits.restarts
			}
		}
	}
}

func (w *Watch) restart(now time.Time) {
	w.start = now.Add(w.plan.scaled(health.ReconnectTime))
	w.last = w.start
	w.interrupted = true
	w.patience = now.Add(health.FailAfter)
	w.covered = 0
	w.calmSince = time.Time{}
	w.slots = make(map[Subject][]health.Slot)
	w.results = nil
	w.comparedAt = time.Time{}
	w.tracks = nil
	w.byClient = make(map[process.ID][]*track)
	for _, m := range w.groups.Canary {
		w.add(&track{Member: m, canary: true})
	}
	for _, m := range w.groups.Control {
		w.add(&track{Member: m})
	}
}

func (w *Watch) add(t *track) {
	w.tracks = append(w.tracks, t)
	w.byClient[t.id()] = append(w.byClient[t.id()], t)
}

func (w *Watch) end() time.Time { return w.start.Add(w.plan.Step()) }

// Observe takes a census, about once per Plan.Interval, and returns what must happen after `last`, the latest event of the
// rollout: nil, a rollback, a pause, the next step (Passed), or the same step with new groups.
func (w *Watch) Observe(c *Census, last *Event, now time.Time) *Event {
	e := w.observe(c, now)
	needsWholeStep := e != nil && (e.Cause.isWait() || e.Cause == Doubtful)
	if needsWholeStep && last.State == Paused && !last.Cause.isWait() {
		e = nil // the step must be repeated first
	}
	switch {
	case last.State == Running, e != nil && e.State == RolledBack:
		return e
	case last.Cause.isWait() && (e == nil || e.State == Running):
		return e
	case e != nil && e.State == Paused:
		// Failures replace a hot fix as the cause of a pause, because merging the fix would otherwise resume the rollout.
		replaces := last.EndsByItself() || last.Cause == Published && e.Cause.IsFailure()
		if replaces && e.Cause != last.Cause {
			return e
		}
	case last.Cause == Refused, last.EndsByItself() && e != nil && e.Cause == Regrouped:
		return e
	case last.EndsByItself() && !w.calmSince.IsZero() && now.Sub(w.calmSince) >= w.plan.scaled(health.FailAfter):
		return &Event{State: Running, Cause: Recovered, Step: last.Step, Failed: firstNamed(w.survey(now).carried)}
	}
	return nil
}

func (w *Watch) observe(c *Census, now time.Time) *Event {
	missing := strings.Join(c.Missing, ", ")
	confirmed := missing == w.lastMissing // one slow response is no failure of a node
	w.lastMissing = missing
	if missing != w.missing {
		w.calmSince = time.Time{}
		if !confirmed {
			return nil
		}
		w.missing = missing
		w.restart(now)
	}
	if now.Before(w.start) || w.awaitsReturn(c, now) {
		return nil
	}
	w.follow(c, now)
	e := w.judge(c, now)
	w.last = now
	if missing != "" && e != nil && e.State == Paused && (e.Cause == Failures || e.Cause == NoClients) {
		return &Event{State: Paused, Cause: Unreachable, Detail: missing} // the clients may only seem to be gone
	}
	return e
}

// awaitsReturn puts off the start of an interrupted step while members are missing. Clients reconnect no faster in
// short steps.
func (w *Watch) awaitsReturn(c *Census, now time.Time) bool {
	isAway := func(t *track) bool {
		s := c.signals(&t.Member, w.groups.AtMs)
		return s.Disconnected || s.Registration == health.Lost
	}
	if now.Before(w.patience) && slices.ContainsFunc(w.tracks, isAway) {
		w.start = now
		w.last = now
		return true
	}
	w.patience = time.Time{}
	return false
}

// follow brings the tracks up to date.
func (w *Watch) follow(c *Census, now time.Time) {
	if len(w.tracks) >= maxTracks {
		all := w.tracks
		w.tracks = nil
		clear(w.byClient)
		for _, t := range all {
			if t.state != health.Left {
				w.add(t)
			}
		}
	}
	for id, client := range c.Clients {
		maybeNew := client.NewestMs > w.groups.AtMs || len(c.Clients) <= maxMembers
		if maybeNew && len(w.tracks) < maxTracks && c.isFit(id, w.plan) {
			w.admit(c, id, now)
		}
	}
	w.ask(c)
	for _, t := range w.tracks {
		w.update(t, c, now)
	}
	w.compare(c, now)
	w.matchSuccessors()
}

// admit adds the new processes of a client to their group.
func (w *Watch) admit(c *Census, id process.ID, now time.Time) {
	for _, m := range c.appendMembers(nil, id) {
		known := w.byClient[id]
		switch {
		case len(known) > 0 && m.Instances == 0:
		case slices.ContainsFunc(known, func(t *track) bool { return t.Port == m.Port }):
		case len(known) > 0 && known[0].Service == "": // it has registered after subscribing
			t := known[0]
			if t.Instances == 0 {
				t.joined = now
			}
			m.Proven = t.Proven
			m.Reading = t.Reading
			t.Member = m
		default:
			w.add(&track{Member: m, canary: c.Clients[id].Selected, joined: now})
		}
	}
}

// ask gets the latest answers of the first members of each group.
func (w *Watch) ask(c *Census) {
	var canary, control []*health.Instance
	var expected []*health.Instance // of the control group
	joined := 0
	for _, t := range w.tracks {
		if t.Baseline.Endpoint == health.Up {
			w.passing[t.application()] = true
		}
		list, most, counted := &control, maxAskedControl, maxCountedControl
		if t.canary {
			list, most, counted = &canary, maxAskedCanary, maxCountedCanary
		}
		i := c.askable(&t.Member)
		isNew := i != nil && t.canary && w.hasStarted(t) && joined < maxCountedCanary
		joined += count(isNew)
		t.asked = i != nil && len(*list) < most || isNew
		t.counted = t.asked && len(*list) < counted || isNew
		if !t.asked {
			continue
		}
		i.Counting = t.counted
		*list = append(*list, i)
		if !t.canary && t.Baseline.Endpoint == health.Up {
			expected = append(expected, i)
		}
	}
	w.queryErr = nil
	if len(canary)+len(control) > 0 {
		w.queryErr = c.Checker.Check(slices.Concat(canary, control), w.plan.Interval())
	}
	isSilent := func(i *health.Instance) bool { return i.Checks.Endpoint != health.Up }
	w.controlAnswers = len(expected) > 0 && !slices.ContainsFunc(expected, isSilent)
}

// isNewProcess reports whether a member started after the canary got its content. A polling client looks new to each node
// that it turns to, so for a member of the stored groups, a connection that began during the step proves nothing.
func (w *Watch) isNewProcess(t *track) bool {
	if t.client.Polling && t.joined.IsZero() {
		return t.client.OldestMs > w.contentMs && t.client.OldestMs <= w.groups.AtMs
	}
	return t.client.NewestMs > w.contentMs
}

// matchSuccessors lets members leave that exited without deregistering, if a new process of their application runs.
func (w *Watch) matchSuccessors() {
	free := make(map[string][]*track)
	for _, t := range w.tracks {
		restarted := t.exits.count() > 0
		t.succeeds = t.succeeds || restarted // in its own place
		if t.state == health.Healthy && !t.succeeds && w.isNewProcess(t) {
			free[t.application()] = append(free[t.application()], t)
		}
	}
	for _, t := range w.tracks {
		list := free[t.application()]
		if t.state != health.Failing || t.isSick() || len(list) == 0 {
			continue
		}
		newest := list[len(list)-1]
		if newest.joined.IsZero() && t.canary && w.wentDownEarly(t) {
			continue
		}
		free[t.application()] = list[:len(list)-1]
		newest.succeeds = true
		t.replaced = true
		t.state = health.Left
	}
}
