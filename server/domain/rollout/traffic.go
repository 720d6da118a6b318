package rollout

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// The numbers of instances whose counters are read in each group, besides as many new processes.
const (
	maxCountedCanary  = 20
	maxCountedControl = 10
)

const (
	// judgedRequests is the size of the window in which a member's responses are judged.
	judgedRequests = 50
	// minBadReadings keeps a single burst of errors from counting as a failure.
	minBadReadings = 3
	// logGap is longer than the time between two readings that show the errors of a failed refresh.
	logGap = 15 * time.Second
)

// Traffic is what a member had counted when its group was formed.
type Traffic struct {
	Known bool          `json:"known,omitzero"`
	Total health.Counts `json:"total,omitzero"`
	// Usual is the latest part of what it counted without the canary.
	Usual health.Counts `json:"usual,omitzero"`
	// Failing means that it has failed by its shares, and Logging by checkLog.
	Failing bool `json:"failing,omitzero"`
	Logging bool `json:"logging,omitzero"`
}

// meter follows the counters of a member during a step.
type meter struct {
	// startedMs is 0 unless the process started during the step.
	startedMs int64
	// cached is what the first census had, which may be older than the step: another node can have taken the baseline.
	cached, reading *health.Reading
	began           bool
	total           health.Counts
	// step is counted since the step began, and recent is its latest part.
	step, recent health.Counts
	window       health.Window
	// badReadings had failures or errors, and clean is the number of requests since the last of them.
	badReadings int
	clean       int64

	// answer is Unusable while the comparison is undecided. suspect means that it may yet be Down.
	answer           health.Answer
	suspect, wasFine bool
	// loggedReadings had errors, from loggedSince to loggedAt. logPaused means that there were none for logGap.
	loggedReadings          int
	loggedSince, loggedAt   time.Time
	logPaused, keepsLogging bool
}

// read adds a reading, which may be nil or the same as before.
func (t *track) read(r *health.Reading, now time.Time) {
	m := &t.meter
	if !m.began {
		m.began = true
		m.cached = r
	}
	if r == nil || r == m.reading || r == m.cached {
		return
	}
	switch {
	case m.reading != nil:
	case t.Traffic.Known:
		m.total = t.Traffic.Total
	case t.canary:
		m.total = r.Total
	default:
		m.total = r.Total
		t.Traffic.Usual = r.Recent
	}
	added := r.Total.Since(m.total)
	m.reading = r
	m.total = r.Total
	m.step = m.step.Plus(added)
	m.recent = m.window.Add(added, judgedRequests)
	m.clean += added.Requests
	if added.Failed > 0 || added.Errors > 0 {
		m.badReadings++
		m.clean = 0
	} else if m.clean >= health.MinRequests {
		m.badReadings = 0
	}
	if added.Errors > 0 {
		m.loggedReadings++
		m.loggedSince = cmp.Or(m.loggedSince, now)
		m.loggedAt = now
	}
}

// references are the counts with which the members of one application are compared.
type references struct {
	// usual is from before the canary, and others from the control group at the moment.
	usual, others health.Counts
	// unchanged counts the members whose content is as in the last step, and mostErrors is the most that one has logged.
	unchanged  int
	mostErrors int64
}

// compareTraffic reads the counters of the members, and compares each with its own before and with the others.
func (w *Watch) compareTraffic(c *Census, now time.Time) {
	apps := make(map[string]references)
	var counted []*track
	for _, t := range w.tracks {
		if t.counted {
			w.noteStart(t, c)
			t.read(c.instanceOf(&t.Member).Reading, now)
		}
		t.meter.answer = health.NotAsked
		t.meter.suspect = false
		t.meter.keepsLogging = false
		if !t.Traffic.Known && t.meter.reading == nil {
			continue
		}
		r := apps[t.application()]
		r.usual = r.usual.Plus(t.Traffic.Usual)
		if !t.canary {
			r.others = r.others.Plus(t.meter.recent)
		}
		if (!t.canary || t.Proven) && t.meter.reading != nil {
			r.unchanged++
			r.mostErrors = max(r.mostErrors, t.meter.step.Errors)
		}
		apps[t.application()] = r
		counted = append(counted, t)
	}
	for _, t := range counted {
		if t.counted && c.instanceOf(&t.Member).Reading != nil {
			t.compare(apps[t.application()])
			// The first readings have requests from before the client applied the canary.
			hasApplied := now.Sub(latest(w.start, t.pendingAt)) > w.plan.scaled(soonAfter)
			t.meter.wasFine = t.meter.wasFine || hasApplied && t.meter.answer == health.Up
			w.checkLog(t, apps[t.application()], now)
		}
	}
}

// noteStart keeps the counts of a process that has started during the step apart from those of its predecessor.
func (w *Watch) noteStart(t *track, c *Census) {
	client := c.Clients[t.id()]
	if client.Started && client.NewestMs > max(w.groups.AtMs, t.meter.startedMs) {
		t.meter = meter{startedMs: client.NewestMs, logPaused: true}
		t.Traffic.Known = false
	}
}

// usual returns what the member's counts should look like. A new or idle process has no past of its own.
func (t *track) usual(r references) health.Counts {
	switch {
	case t.Traffic.Usual.IsEnough():
		return t.Traffic.Usual
	case r.usual.IsEnough(), !t.canary:
		return r.usual
	}
	return r.others
}

func (t *track) compare(r references) {
	m := &t.meter
	usual := t.usual(r)
	m.answer = m.recent.Compare(usual)
	if !m.recent.IsEnough() || !usual.IsEnough() {
		return
	}
	if t.canary && m.answer != health.Up && r.others.IsEnough() {
		m.answer = m.recent.Compare(r.others) // they confirm a rise, or show that it has another cause
	}
	switch {
	case m.clean >= health.MinRequests:
		m.answer = health.Up
	case m.answer == health.Down && m.badReadings < minBadReadings:
		m.answer = health.Unusable
	}
	m.suspect = m.answer == health.Unusable
	t.comparedWith = usual
}

// checkLog fails a new canary client that has logged errors ever since it received the canary, unlike its replicas. After
// a refresh that throws, the Java SDK tries again every 5 seconds and logs an error each time, even without traffic.
func (w *Watch) checkLog(t *track, r references, now time.Time) {
	m := &t.meter
	if !t.canary || t.Proven || !t.joined.IsZero() || m.logPaused {
		return
	}
	if now.Sub(latest(w.start, t.pendingAt, m.loggedAt)) > logGap {
		m.logPaused = true
		return
	}
	usual := t.Traffic.Usual
	isUnusual := 4*r.mostErrors < m.step.Errors
	if r.unchanged == 0 {
		isUnusual = usual.Errors < minBadReadings || usual.IsEnough() && 4*usual.ErrorShare() < m.step.ErrorShare()
	}
	// The SDK tries again no faster in short steps, and a burst is no retry.
	hasLasted := m.loggedAt.Sub(m.loggedSince) >= max(w.plan.scaled(health.FailAfter), logGap/2)
	switch {
	case !isUnusual, m.loggedReadings < 2:
	case m.loggedReadings >= minBadReadings && hasLasted:
		m.keepsLogging = m.answer != health.Down
		m.answer = health.Down
	default:
		m.suspect = true
	}
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
