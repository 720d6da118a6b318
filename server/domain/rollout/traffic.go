package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

const (
	// minSlotTime is the minimum time between two readings of an instance's request counters, however short the step is.
	minSlotTime = time.Second
	// maxSlots is the maximum number of metric readings that are kept for one comparison. It bounds the memory of a step that waits or is
	// paused for long.
	maxSlots = 2000
)

// Subject identifies the processes whose request metrics one comparison examines: the canary clients of one application.
type Subject struct {
	// Application identifies the application internally. It may be the name of a service, so don't show it to users; see Member.Name.
	Application string `json:"application,omitzero"`
	// Started selects the processes that started during the step. They are compared separately, because a start also applies values that a
	// running process ignores on a refresh.
	Started bool `json:"started,omitzero"`
}

// Result is the outcome of comparing one application's request metrics with and without the change, in one step.
type Result struct {
	Subject
	health.Comparison
	// Earlier has the request counts of the canary's processes from just before the change. It is set only if the comparison is doubtful
	// because of errors that these processes already had then.
	Earlier health.Counts `json:"earlier,omitzero"`
	// Clients is the application's name or, if it has none, the name of one of its clients. More is the number of its other clients in that
	// case.
	Clients string `json:"clients"`
	More    int    `json:"more,omitzero"`
}

func (r *Result) addName(m *Member) {
	r.More += count(r.Clients != "" && m.App == "")
	r.Clients = cmp.Or(r.Clients, fmt.Sprintf("%.80s", cmp.Or(m.App, m.Name())))
}

// responses has the request metrics that each application has reported during a step, and the results of comparing them.
type responses struct {
	slots   map[Subject][]health.Slot
	results []Result
	// readAt is when the metrics were last collected, or zero before the first time.
	readAt time.Time
}

// meter follows the counters of a member during a step.
type meter struct {
	// startedMs is 0 unless the process started during the step.
	startedMs int64
	// seen is the latest reading of the process's request counters, kept to recognize a new one. `last` is the reading
	// from which the next increase is measured. Both may be nil. `step` is the sum of the increases in this step.
	seen, last *health.Reading
	step       health.Counts
}

func (t *track) subject() Subject { return Subject{t.application(), t.meter.startedMs != 0} }

// read returns the increase of a process's request counters since the last call. It returns zero counts if there is no new
// reading or no earlier one to compare with, or if the process hasn't received its current configuration yet.
func (t *track) read(sinceMs int64) (added health.Counts) {
	m := &t.meter
	if t.client.Started && t.client.NewestMs > max(sinceMs, m.startedMs) {
		*m = meter{startedMs: t.client.NewestMs, seen: m.seen}
	}
	r := t.instance.Reading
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

// compare collects the request counts that each application has added since the last call, and then compares its canary with its control
// group again.
func (w *Watch) compare(now time.Time) {
	all := &w.responses
	if now.Sub(all.readAt) < minSlotTime {
		return
	}
	canary := make(map[Subject]health.Counts)
	for subject := range all.slots {
		canary[subject] = health.Counts{}
	}
	control := make(map[string]health.Counts)
	for _, t := range w.tracks {
		if t.instance == nil || !t.instance.Counting {
			continue
		}
		if t.instance.NoMetrics != nil { // The metrics have turned out to be unusable, so discard the earlier readings, too.
			t.meter = meter{}
			continue
		}
		if all.readAt.IsZero() { // Skip the first cached reading: if another node started the step, it may predate the step.
			t.meter.seen = t.instance.Reading
		}
		previous := t.meter.last
		added := t.read(w.groups.AtMs)
		if t.meter.last != nil && t.meter.last != previous && !t.client.Behind {
			w.noteReading(t, now)
		}
		switch {
		case t.meter.last == nil && t.meter.seen == nil:
		case !t.canary:
			control[t.application()] = control[t.application()].Plus(added)
		case !t.client.Behind:
			canary[t.subject()] = canary[t.subject()].Plus(added)
		}
	}
	earlier := all.slots
	*all = responses{slots: make(map[Subject][]health.Slot), readAt: now}
	for subject, added := range canary {
		others, hasControl := control[subject.Application]
		slots := append(earlier[subject], health.Slot{At: now, Canary: added, Control: others})
		all.slots[subject] = slots[max(len(slots)-maxSlots, 0):]
		if r := w.resultOf(subject, hasControl, now); r.Clients != "" {
			all.results = append(all.results, r)
		}
	}
	slices.SortFunc(all.results, func(a, b Result) int {
		return cmp.Or(strings.Compare(a.Clients, b.Clients), count(a.Started)-count(b.Started))
	})
}

func (w *Watch) resultOf(subject Subject, hasControl bool, now time.Time) Result {
	r := Result{Subject: subject}
	s := health.Sample{Slots: w.responses.slots[subject], NoControl: !hasControl, Cold: subject.Started}
	for _, t := range w.tracks {
		hasNoCounters := t.instance != nil && t.instance.NoMetrics != nil
		if t.application() != subject.Application || hasNoCounters {
			continue
		}
		t.addTo(&s, subject)
		if !t.canary && t.expectsReading() {
			s.ControlUnread = w.readings[t.group()].span() == 0
		}
		if t.canary && t.subject() == subject {
			r.addName(&t.Member)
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
	r.Earlier = earlierErrors(r.Comparison, s.Canary)
	return r
}

// earlierErrors returns the canary's request counts from just before the change, if they already show the errors that make
// the comparison doubtful. Otherwise it returns zero counts. The errors count as already present if their rate was at
// least a third of the rate after the change, because the earlier period is too short for a precise rate.
func earlierErrors(c health.Comparison, canary []health.Process) (before health.Counts) {
	for i := range canary {
		before = before.Plus(canary[i].Before.Recent)
	}
	predates := func(s health.Signal) bool {
		isError := s == health.ServerErrors || s == health.LoggedErrors
		return isError && 3*before.Rate(s) >= c.Canary.Rate(s)
	}
	if c.Outcome != health.Doubtful || c.Before || !slices.ContainsFunc(c.Signals, predates) {
		return health.Counts{}
	}
	return before
}

// addTo adds a process's request counts to the input of a comparison, on the canary's or the control group's side. `subject` must belong to
// the process's application.
func (t *track) addTo(s *health.Sample, subject Subject) {
	s.Late = s.Late || t.canary && t.Proven
	p := health.Process{Before: t.Reading, Step: t.meter.step}
	latest := t.meter.seen
	switch {
	case latest == nil:
	case !t.canary:
		s.Control = append(s.Control, p)
	case t.subject() == subject:
		s.Canary = append(s.Canary, p)
		s.Capped = s.Capped || latest.Capped
		s.LacksOpen = s.LacksOpen || !latest.HasOpen
	default:
		// Canary processes that started during the step are compared separately from those that kept running. This
		// process isn't of the kind that `subject` selects, so it contributes only its counts from before the change.
		s.Canary = append(s.Canary, health.Process{Before: t.Reading})
	}
}

// isCompared reports whether a process has served requests in this step that went into a comparison with enough traffic for a result.
func (t *track) isCompared(results []Result) bool {
	isOwn := func(r Result) bool {
		lacksTraffic := r.Outcome == health.Untested && (r.Gaps == nil || !r.Canary.IsEnough())
		return r.Subject == t.subject() && !lacksTraffic
	}
	return t.meter.step.Requests > 0 && slices.ContainsFunc(results, isOwn)
}

func withOutcome(results []Result, o health.Outcome) []Result {
	return slices.DeleteFunc(slices.Clone(results), func(r Result) bool { return r.Outcome != o })
}

// found returns e with the given comparisons of request metrics as its evidence. It adds to e.Failed the canary clients
// whose own metrics show the problem that a comparison has found.
func (w *Watch) found(e Event, results []Result) *Event {
	e.Evidence.Results = results
	for _, t := range w.tracks {
		implicates := func(r Result) bool { return r.Subject == t.subject() && r.Implicates(t.meter.step) }
		if t.canary && slices.ContainsFunc(results, implicates) && indexOf(e.Failed, &t.Member) < 0 {
			m := t.Member
			m.Traffic.Failing = true
			e.Failed = append(e.Failed, m)
			e.Tallies.Canary.Failed += count(e.Cause == Failures && t.state != health.Left)
		}
	}
	e.Failed = firstNamed(e.Failed)
	return &e
}
