package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// The numbers of instances whose counters are read in each group, besides as many new processes.
const (
	maxCountedCanary  = 20
	maxCountedControl = 10
)

const (
	// minSlotTime is the time between two readings of an instance, however short the step is.
	minSlotTime = time.Second
	// maxSlots limits the past of a step that waits or is paused.
	maxSlots = 2000
)

// Subject is what one comparison is about: the canary clients of an application.
type Subject struct {
	// Application may be the name of a service, which is not for users; see Member.Name.
	Application string `json:"application,omitzero"`
	// Started marks the processes that started during the step. They have read values that a refresh doesn't.
	Started bool `json:"started,omitzero"`
}

// Result is the comparison of one application in one step.
type Result struct {
	Subject
	health.Comparison
	// Clients and More name the application; see Sight.
	Clients string `json:"clients"`
	More    int    `json:"more,omitzero"`
}

// meter follows the counters of a member during a step.
type meter struct {
	// startedMs is 0 unless the process started during the step.
	startedMs int64
	// seen is the reading of the last census, and last the one up to which step is counted. Both may be nil.
	seen, last *health.Reading
	step       health.Counts
}

func (t *track) subject() Subject { return Subject{t.application(), t.meter.startedMs != 0} }

// read returns what a member has counted since the last call.
func (t *track) read(c *Census, sinceMs int64) (added health.Counts) {
	m := &t.meter
	if t.client.Started && t.client.NewestMs > max(sinceMs, m.startedMs) {
		*m = meter{startedMs: t.client.NewestMs, seen: m.seen}
	}
	r := c.instanceOf(&t.Member).Reading
	if r == nil || r == m.seen {
		return added
	}
	if m.last != nil && !t.client.Behind {
		added = r.Total.Since(m.last.Total)
	}
	m.seen = r
	m.last = r
	m.step = m.step.Plus(added)
	return added
}

// compare adds a slot to the sample of each application, and compares it again.
func (w *Watch) compare(c *Census, now time.Time) {
	if now.Sub(w.comparedAt) < minSlotTime {
		return
	}
	canary := make(map[Subject]health.Counts)
	for subject := range w.slots {
		canary[subject] = health.Counts{}
	}
	control := make(map[string]health.Counts)
	for _, t := range w.tracks {
		if !t.counted {
			continue
		}
		if w.comparedAt.IsZero() { // it may be older than the step: another node can have formed the groups
			t.meter.seen = c.instanceOf(&t.Member).Reading
		}
		added := t.read(c, w.groups.AtMs)
		switch {
		case t.meter.last == nil && t.meter.seen == nil:
		case !t.canary:
			control[t.application()] = control[t.application()].Plus(added)
		case !t.client.Behind:
			canary[t.subject()] = canary[t.subject()].Plus(added)
		}
	}
	w.comparedAt = now
	for subject, added := range canary {
		slots := append(w.slots[subject], health.Slot{At: now, Canary: added, Control: control[subject.Application]})
		w.slots[subject] = slots[max(len(slots)-maxSlots, 0):]
	}
	w.results = nil
	for subject := range w.slots {
		_, hasControl := control[subject.Application]
		if r := w.resultOf(subject, hasControl, now); r.Clients != "" {
			w.results = append(w.results, r)
		}
	}
	slices.SortFunc(w.results, func(a, b Result) int {
		return cmp.Or(strings.Compare(a.Clients, b.Clients), count(a.Started)-count(b.Started))
	})
}

func (w *Watch) resultOf(subject Subject, hasControl bool, now time.Time) Result {
	r := Result{Subject: subject}
	s := health.Sample{Slots: w.slots[subject], NoControl: !hasControl, Cold: subject.Started}
	for _, t := range w.tracks {
		switch {
		case t.application() != subject.Application:
		case t.canary:
			s.CanaryBefore = s.CanaryBefore.Plus(t.Reading.Recent)
			s.Late = s.Late || t.Proven
		default:
			s.ControlBefore = s.ControlBefore.Plus(t.Reading.Recent)
		}
		if t.canary && t.subject() == subject {
			r.More += count(r.Clients != "" && t.App == "")
			r.Clients = cmp.Or(r.Clients, fmt.Sprintf("%.80s", cmp.Or(t.App, t.Name())))
		}
	}
	for _, shown := range w.accepted {
		if shown.Application == subject.Application {
			s.Accepted = append(s.Accepted, shown.Comparison)
		}
	}
	r.Comparison = health.Compare(s)
	controlWasIdle := r.Canary.IsEnough() && !r.Control.IsEnough() && !now.Before(w.end())
	if r.Outcome == health.Untested && controlWasIdle {
		s.NoControl = true
		r.Comparison = health.Compare(s)
	}
	return r
}

// isImplicated reports whether a member is part of what a comparison has found.
func (t *track) isImplicated(results []Result) bool {
	return t.canary && slices.ContainsFunc(results, func(r Result) bool { return r.Subject == t.subject() && r.Implicates(t.meter.step) })
}

func withOutcome(results []Result, o health.Outcome) []Result {
	return slices.DeleteFunc(slices.Clone(results), func(r Result) bool { return r.Outcome != o })
}

// doubts returns the doubtful results that a user must decide on now. `waits` means that there are others.
func (w *Watch) doubts(now time.Time) (due []Result, waits bool) {
	overtime := max(w.plan.Step(), health.FailAfter)
	for _, r := range withOutcome(w.results, health.Doubtful) {
		if r.Urgent || !r.Open && !now.Before(w.end()) || now.Sub(w.end()) >= overtime {
			due = append(due, r)
		} else {
			waits = true
		}
	}
	return due, waits
}

// found returns an event about some results, which names the clients behind them.
func (w *Watch) found(e Event, results []Result) *Event {
	facts := e.Facts()
	facts.Results = results
	e.Evidence = &facts
	e.Failed = slices.Clone(e.Failed)
	for _, t := range w.tracks {
		isNamed := func(m Member) bool { return m.key() == t.key() }
		if t.isImplicated(results) && !slices.ContainsFunc(e.Failed, isNamed) {
			m := t.Member
			m.Traffic.Failing = true
			e.Failed = append(e.Failed, m)
			e.Tallies.Canary.Failed += count(e.Cause == Failures && t.state != health.Left)
		}
	}
	e.Failed = firstNamed(e.Failed)
	return &e
}
