package rollout

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// metricsWait is how long an overdue step waits for an application's next metrics before the rollout pauses. It doesn't depend on the
// step's length.
const metricsWait = time.Minute

// appGroup is the canary or the control group of one application.
type appGroup struct {
	application string
	canary      bool
}

func (t *track) group() appGroup { return appGroup{t.application(), t.canary} }

func (t *track) expectsReading() bool { return t.instance != nil && t.instance.ExpectsReading }

// readingTimes records when the metrics of a canary or control group were first and last read in one step.
type readingTimes struct{ first, latest time.Time }

func (r readingTimes) span() time.Duration { return r.latest.Sub(r.first) }

func (w *Watch) noteReading(t *track, now time.Time) {
	w.readings[t.group()] = readingTimes{cmp.Or(w.readings[t.group()].first, now), now}
}

// lateMembers returns the processes whose request metrics haven't been read for long enough to end the step. An
// application's canary and control group each need readings that span three quarters of the step's length, such as 45 of
// 60 seconds. The span begins at the later of the two groups' first readings.
//
// Only healthy processes that should report metrics and were present when the step began can be late. An application is
// skipped if it has no such process with the canary.
func (w *Watch) lateMembers() []*track {
	var expected []*track
	hasCanary := make(map[string]bool)
	for _, t := range w.tracks {
		if !t.joined && t.state == health.Healthy && t.expectsReading() {
			expected = append(expected, t)
			hasCanary[t.application()] = hasCanary[t.application()] || t.canary
		}
	}
	return slices.DeleteFunc(expected, func(t *track) bool {
		own, other := w.readings[t.group()], w.readings[appGroup{t.application(), !t.canary}]
		if other.first.After(own.first) { // Only the time in which both the canary and the control group were read counts.
			own.first = other.first
		}
		return !hasCanary[t.application()] || own.span() >= w.plan.Step()*3/4
	})
}

// awaitsMetrics reports whether a step should keep waiting for overdue metrics, because they may still arrive.
func (w *Watch) awaitsMetrics(late []*track, now time.Time) bool {
	return slices.ContainsFunc(late, func(t *track) bool {
		return now.Sub(w.end()) < metricsWait || now.Sub(w.readings[t.group()].latest) < metricsWait
	})
}

// pauseForMetrics returns an event that pauses the rollout because the metrics of the `late` processes didn't arrive. It returns nil if a
// user has already agreed to continue without the metrics of all their applications.
func (w *Watch) pauseForMetrics(late []*track) *Event {
	var members []Member
	for _, t := range late {
		accepts := func(r Result) bool { return r.Application == t.application() && r.Outcome == health.Untested }
		if !slices.ContainsFunc(w.accepted, accepts) {
			members = append(members, t.Member)
		}
	}
	if members == nil {
		return nil
	}
	return &Event{State: Paused, Cause: Untested, Detail: Names(members), Evidence: &Evidence{Results: withLate(nil, late)}}
}

// withLate returns a copy of the comparison results, in which each application with overdue metrics is marked as untested.
func withLate(results []Result, late []*track) []Result {
	results = slices.DeleteFunc(slices.Clone(results), func(r Result) bool {
		return slices.ContainsFunc(late, func(t *track) bool { return t.application() == r.Application })
	})
	untested := health.Comparison{Outcome: health.Untested, Gaps: []health.Gap{health.GapLate}}
	for _, t := range late {
		at := slices.IndexFunc(results, func(r Result) bool { return r.Application == t.application() })
		if at < 0 {
			at = len(results)
			results = append(results, Result{Subject: Subject{Application: t.application()}, Comparison: untested})
		}
		results[at].addName(&t.Member)
	}
	return results
}

// LacksMetrics reports whether the event is a pause for metrics that don't arrive. Detail names the clients.
func (e *Event) LacksMetrics() bool { return e.Cause == Untested && e.Detail != "" }
