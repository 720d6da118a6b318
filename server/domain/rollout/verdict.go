package rollout

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// judge decides from the latest observation whether the rollout must roll back, pause, resume or advance. It returns
// that event, or nil if nothing needs to happen. `last` is the rollout's latest event.
func (w *Watch) judge(c *Observation, last *Event, now time.Time) *Event {
	s := w.survey(now, w.end())
	starts := w.starts(c)
	e := Event{State: RolledBack, Cause: Failures, Tallies: s.all.failed, Checked: s.checked, Failed: firstNamed(s.failed)}
	e.Tallies.Canary.Failed = len(s.failed)
	e.Evidence = w.evidence(len(starts.working))
	e.Evidence.Symptoms = s.symptoms
	w.waitsFor = delayClients
	if worse := withOutcome(w.responses.results, health.Worse); len(worse) > 0 {
		return w.found(e, worse)
	}
	if s.rollBack {
		return &e
	}

	e.State = Paused
	isStepRunning := last.State == Running || last.Cause.isWait() || last.Cause == Refused
	// Don't pause for lack of clients if the application was scaled to zero after the first step, because waiting would bring
	// no further evidence.
	isRetired := len(c.Clients) == 0 && s.failed == nil && w.step.Step > 0
	needsClients := !isRetired || !isStepRunning
	isEmpty := s.healthy == 0 && !s.wait && needsClients
	// silence is how long health results may be missing before the rollout pauses. It is at least long enough for two
	// health checks to time out.
	silence := max(w.plan.scaled(restartTime), 2*health.CheckInterval)
	switch start := starts.event(); {
	case start != nil && start.Cause == Moved:
		return start
	case start != nil: // Wait before pausing, because processes without the canary may be about to fail their starts, too.
		return w.after(w.plan.scaled(health.FailAfter), start, now)
	case w.queryErr != nil:
		return w.after(silence, &Event{State: Paused, Cause: QueryFailed, Detail: w.queryErr.Error()}, now)
	case s.silent != nil:
		return w.after(silence, &Event{State: Paused, Cause: NoAnswer, Detail: Names(s.silent)}, now)
	case s.pause:
		return w.after(0, &e, now)
	case isEmpty && last.Cause == NoClients:
		return w.after(0, w.withoutCanary(c, s), now)
	case isEmpty:
		return w.after(w.plan.scaled(health.ReconnectTime), w.withoutCanary(c, s), now)
	case s.healthy > 0 && !isStepRunning:
		return w.after(w.plan.scaled(health.FailAfter), &Event{State: Running, Cause: Recovered, Step: last.Step}, now)
	}
	w.finding = ""
	if s.wait {
		return nil
	}
	return w.conclude(e, &starts, now)
}

// after delays an event until its cause has persisted. It returns e once every observation during `wait` has found the same cause, and nil
// until then.
func (w *Watch) after(wait time.Duration, e *Event, now time.Time) *Event {
	if e.Cause != w.finding {
		w.finding = e.Cause
		w.foundAt = now
	}
	if now.Sub(w.foundAt) < wait {
		return nil
	}
	return e
}

// conclude decides how a step continues when its processes are running and pass their health checks. It returns nil to keep waiting, or an
// event that pauses the rollout or starts the next step.
func (w *Watch) conclude(e Event, starts *starts, now time.Time) *Event {
	overtime := now.Sub(w.end())
	doubts := withOutcome(w.responses.results, health.Doubtful)
	due := slices.DeleteFunc(slices.Clone(doubts), func(r Result) bool {
		mayPass := overtime < 0 || r.Open && overtime < max(w.plan.Step(), health.FailAfter)
		return mayPass && !r.Urgent
	})
	if len(due) > 0 {
		e.Cause = Doubtful
		return w.found(e, due)
	}
	awaitsRetry := starts.mayRetry && overtime < w.plan.scaled(health.StartupTime)
	switch {
	case len(doubts) > 0:
		w.waitsFor = delayComparison
		return nil
	case awaitsRetry:
		return nil
	}
	w.waitsFor = ""
	if overtime < 0 {
		return nil
	}
	late := w.lateMembers()
	if w.awaitsMetrics(late, now) {
		w.waitsFor = delayMetrics
		return nil
	}
	if pause := w.pauseForMetrics(late); pause != nil {
		return pause
	}
	w.responses.results = withLate(w.responses.results, late)

	e.State = Running
	e.Cause = Passed
	e.Evidence = w.evidence(len(starts.working))
	e.Evidence.Results = w.responses.results
	stepsLeft := len(w.plan.Steps) - 1 - w.step.Step
	needsStart := w.plan.AwaitStart && !starts.isTest(w.responses.results, now.Add(-w.plan.Step()/2))
	needsTest := w.MustTest && !w.wasTested && !e.isTested()
	// If the rollout must show that the change works (MustTest) and hasn't yet, it pauses at the end of the
	// second-to-last step, while clients without the change remain to compare with. If there are no such clients, it
	// pauses at the end of the last step.
	isTestDue := stepsLeft == 0 || stepsLeft == 1 && len(w.groups.Control) > 0
	switch {
	case needsStart && stepsLeft == 0:
		return &Event{State: Paused, Cause: NoStart}
	case needsTest && isTestDue:
		pause := &Event{State: Paused, Cause: Untested}
		// No comparison counts as a test, so those with the outcome Passed have inconclusive errors.
		inconclusive := withOutcome(w.responses.results, health.Passed)
		if untested := slices.Concat(withOutcome(w.responses.results, health.Untested), inconclusive); len(untested) > 0 {
			pause.Evidence = &Evidence{Results: untested}
		}
		return pause
	}
	return &e
}

// withoutCanary returns the event for a step whose canary clients have all left.
func (w *Watch) withoutCanary(c *Observation, s *survey) *Event {
	gone := slices.Concat(s.left, s.failed)
	switch n := len(gone); {
	case len(c.onlyFit(w.plan).Clients) == 0:
		return &Event{State: Paused, Cause: NoClients}
	case w.step.Cause == Regrouped && !s.turnover:
		// This step has already chosen new canary clients, because the previous ones had all shut down. The new ones have
		// shut down too, and no process has started as it would in a deployment, so suspect the change.
		return &Event{State: Paused, Cause: Failures, Tallies: Tallies{Tally{n, n}, s.all.failed.Control}, Failed: firstNamed(gone)}
	}
	return &Event{State: Running, Cause: Regrouped, Step: w.step.Step}
}

// maxNamed limits the members that an event stores.
const maxNamed = 50

func firstNamed(list []Member) []Member { return slices.Clip(list[:min(len(list), maxNamed)]) }
