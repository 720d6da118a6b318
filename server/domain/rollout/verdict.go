package rollout

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// cohort counts members that are compared with each other: all of them, or those of one application.
type cohort struct {
	// failed counts all failures that have lasted, and unresolved those that are a reason to wait.
	failed     Tallies
	unresolved int
	// These count the canary's failures by kind. fresh is the number of members that received the canary in this step.
	certain, freshCertain, early, long, carried, fresh int
	// lateSick of the certain ones run, and began to fail their checks later. A dependency can do that, too.
	lateSick, freshLateSick int
	// prompt means that a member went down right after it received the canary.
	prompt bool
	// others counts the control group's members that are down at the moment, and unchanged also the proven ones.
	others, unchanged Tally
}

// cohortKey separates checked members from the rest, which can't show the same failures.
type cohortKey struct {
	application string
	checked     bool
}

func (c *cohort) add(t *track, f failure, resolved bool) {
	troubled := f != none || t.strikes > 0 // checks that flap don't do so in step
	if !t.canary || t.Proven && !t.Carried {
		c.unchanged.add(troubled)
	}
	if !t.canary {
		c.failed.Control.add(f >= down)
		c.others.add(troubled)
		return
	}
	c.failed.Canary.add(f >= down)
	c.unresolved += count(f >= down && !resolved)
	c.fresh += count(!t.Proven)
	c.certain += count(f == certain)
	c.freshCertain += count(f == certain && !t.Proven)
	lateSick := f == certain && t.strikes > 0 && !t.prompt && t.exits.count() < 2
	c.lateSick += count(lateSick)
	c.freshLateSick += count(lateSick && !t.Proven)
	c.early += count(f == early)
	c.long += count(f == long && !t.Carried)
	c.carried += count(f == long && t.Carried)
}

// isQuiet reports whether so few members are down that neither a deployment nor an outage is under way.
func (t Tally) isQuiet() bool { return t.Failed == 0 || 10*t.Failed < t.Of }

// decide returns the state that a cohort calls for. It rolls back only for failures that a restart doesn't explain.
// Without a control group of its own, the cohort is compared with that of `all`.
func (c *cohort) decide(all *cohort) State {
	others := cmp.Or(c.others, all.others)
	unchanged := cmp.Or(c.unchanged, all.unchanged)
	sure := Tally{c.certain + c.long, c.failed.Canary.Of}
	fresh := Tally{c.freshCertain, c.fresh}
	if others.Of == 0 {
		sure.Failed -= c.lateSick
	}
	if unchanged.Of == 0 {
		fresh.Failed -= c.freshLateSick
	}
	if unchanged.isQuiet() {
		sure.Failed += c.early
		fresh.Failed += c.early
	}
	if sure.Failed > 0 {
		sure.Failed += c.carried
	}
	// One or two replicas leave only one client for the canary, which is compared with its own state before.
	onlyOne := sure == Tally{1, 1} && (fresh.Failed == 1 || c == all && c.certain == 1)
	switch {
	case Decide(Tallies{sure, others}) == RolledBack, Decide(Tallies{fresh, unchanged}) == RolledBack:
		return RolledBack
	case onlyOne && others.isQuiet() && (c.prompt || c.failed.Control.Of <= 1 && c.lateSick == 0):
		return RolledBack
	case Decide(Tallies{Tally{c.unresolved, sure.Of}, cmp.Or(c.failed.Control, all.failed.Control)}) != Running:
		return Paused
	}
	return Running
}

// survey summarizes the tracks at one moment.
type survey struct {
	all  cohort
	apps map[cohortKey]*cohort
	// The following describe the canary's group. carried are the failures that count in the next step, too.
	failed, carried, silent, leftEarly []Member
	healthy, checked                   int
	// unsettled means that a member may be about to fail, and mayRollBack that it would then count as early.
	unsettled, mayRollBack bool
	// turnover means that a process has joined, or left the control group.
	turnover bool
}

func (w *Watch) survey(now time.Time) *survey {
	s := &survey{apps: make(map[cohortKey]*cohort)}
	running := make(map[string]bool)
	deploying := make(map[string]bool) // applications that replace processes without deregistering them
	for _, t := range w.tracks {
		if t.state == health.Healthy {
			running[t.application()] = true
		}
		if t.replaced {
			deploying[t.application()] = true
		}
	}
	for _, t := range w.tracks {
		f := w.failureOf(t, now)
		left := t.state == health.Left && f == none
		s.turnover = s.turnover || !t.joined.IsZero() || left && !t.canary
		if t.canary {
			w.surveyCanary(s, t, f, now)
		}
		if left {
			continue
		}
		if f == early && deploying[t.application()] {
			f = down
		}
		// A process that stays away was probably removed, unless its application has none left.
		resolved := f == long && t.exited && (t.Instances == 0 || running[t.application()])
		s.all.add(t, f, resolved)
		if t.Instances == 0 && t.exited && !w.wentDownEarly(t) && f != certain {
			continue // all workers of a job finish together
		}
		key := cohortKey{t.application(), t.Baseline.Passed()}
		if s.apps[key] == nil {
			s.apps[key] = new(cohort)
		}
		s.apps[key].add(t, f, resolved)
		if t.canary && f != none && (t.prompt || w.wentDownEarly(t)) {
			s.apps[key].prompt = true
		}
	}
	if !s.all.others.isQuiet() {
		s.carried = nil // the canary is not to blame
	}
	return s
}

func (w *Watch) surveyCanary(s *survey, t *track, f failure, now time.Time) {
	// What begins well after the end of the step doesn't delay it. In a large fleet, something always does.
	cutoff := w.end().Add(w.plan.scaled(health.FailAfter))
	switch {
	case f >= down:
		s.failed = append(s.failed, t.Member)
		if t.Instances > 0 {
			s.carried = append(s.carried, t.Member)
		}
		s.mayRollBack = s.mayRollBack || f == down && w.wentDownEarly(t)
	case f == suspected:
		s.unsettled = s.unsettled || t.downSince.Before(cutoff)
		s.mayRollBack = s.mayRollBack || w.wentDownEarly(t)
	case t.state == health.Left:
		if w.wentDownEarly(t) && t.exited && t.signals.Registration == health.Deregistered {
			s.leftEarly = append(s.leftEarly, t.Member)
		}
		// Failed starts may follow.
		s.unsettled = s.unsettled || t.downSince.Before(w.end()) && w.downFor(t, now) < w.plan.scaled(restartTime)
		return
	case t.state == health.Unknown:
		s.silent = append(s.silent, t.Member)
		return
	case t.starting, t.client.Behind:
		s.unsettled = s.unsettled || t.joined.Before(cutoff)
	case t.client.IdleMs > w.plan.scaled(pollGap).Milliseconds(): // only its next poll shows that it still runs
		s.unsettled = s.unsettled || t.lastUp.Before(w.end())
		s.healthy++
	default:
		s.healthy++
	}
	s.checked += count(t.asked && t.signals.Baseline.Passed())
}

// decide returns the most severe state that a cohort calls for.
func (s *survey) decide() State {
	state := s.all.decide(&s.all)
	for _, c := range s.apps {
		if own := c.decide(&s.all); own == RolledBack || state == Running {
			state = own
		}
	}
	return state
}

// lasts keeps the time since which a condition holds, and reports whether that is at least d.
func lasts(since *time.Time, holds bool, now time.Time, d time.Duration) bool {
	if !holds {
		*since = time.Time{}
		return false
	}
	if since.IsZero() {
		*since = now
	}
	return now.Sub(*since) >= d
}

// judge returns the event that the tracks call for, or nil.
func (w *Watch) judge(c *Census, now time.Time) *Event {
	s := w.survey(now)
	if s.healthy > 0 {
		w.covered += now.Sub(w.last)
	}
	state := s.decide()
	worse := withOutcome(w.results, health.Worse)
	if len(worse) > 0 {
		state = RolledBack
	}
	starts, startsPending := w.judgeStarts(c, now)
	silent := len(s.silent) > 0 || w.queryErr != nil
	silence := max(w.plan.scaled(restartTime), 2*health.CheckInterval) // two requests have timed out
	staysSilent := lasts(&w.silentSince, silent, now, silence)
	troubled := state != Running || startsPending || silent
	staysEmpty := lasts(&w.emptySince, s.healthy == 0 && !troubled && !s.unsettled, now, w.plan.scaled(soonAfter))
	lasts(&w.calmSince, s.healthy > 0 && !troubled, now, 0)

	result := &Event{State: state, Cause: Failures, Tallies: s.all.failed, Checked: s.checked, Failed: firstNamed(s.failed)}
	var settledStarts int
	result.Evidence, settledStarts = w.evidence(now)
	moved := w.movedOnStart()
	doubts, mayDoubt := w.doubts(now)
	switch {
	case len(worse) > 0:
		return w.found(*result, worse)
	case state == RolledBack:
		return result
	case starts != nil:
		return starts
	case moved != nil:
		return moved
	case state == Paused && !s.mayRollBack:
		return result
	case staysSilent && w.queryErr != nil:
		return &Event{State: Paused, Cause: QueryFailed, Detail: w.queryErr.Error()}
	case staysSilent:
		return &Event{State: Paused, Cause: NoAnswer, Detail: Names(s.silent)}
	case troubled, s.unsettled:
		return nil
	case len(doubts) > 0:
		result.State = Paused
		result.Cause = Doubtful
		return w.found(*result, doubts)
	}
	tested := w.covered >= w.plan.Step()/2
	if s.healthy == 0 {
		// An application that was scaled to zero can't say more than it has in earlier steps.
		tested = len(c.Clients) == 0 && len(s.failed) == 0 && (tested || w.step.Step > 0)
	}
	switch {
	case tested && !mayDoubt && !now.Before(w.end()):
		result.Evidence.Results = w.results
		result.Cause = Passed
		result.Failed = firstNamed(s.carried)
		return w.unlessMoreIsNeeded(result, settledStarts)
	case !tested && staysEmpty:
		return w.withoutCanary(c, s)
	}
	return nil
}

// unlessMoreIsNeeded returns the event of a step that has passed, or the pause in which it waits. A required test is
// due while there still is a control group.
func (w *Watch) unlessMoreIsNeeded(passed *Event, starts int) *Event {
	stepsLeft := len(w.plan.Steps) - 1 - w.step.Step
	isTestDue := stepsLeft == 0 || stepsLeft == 1 && len(w.groups.Control) > 0
	needsTest := w.MustTest && !w.wasTested && !passed.isTested()
	switch {
	case w.plan.AwaitStart && starts == 0 && stepsLeft == 0:
		return &Event{State: Paused, Cause: NoStart}
	case needsTest && isTestDue:
		return &Event{State: Paused, Cause: Untested}
	}
	return passed
}

// withoutCanary returns the event for a step whose canary clients have all left.
func (w *Watch) withoutCanary(c *Census, s *survey) *Event {
	if n := len(s.leftEarly); w.step.Cause == Regrouped && n >= 2 && !s.turnover {
		// For the second time, exactly the clients with the canary have shut down.
		return &Event{State: RolledBack, Cause: Failures, Tallies: Tallies{Tally{n, n}, s.all.failed.Control}, Failed: firstNamed(s.leftEarly)}
	}
	if len(c.onlyFit(w.plan).Clients) == 0 {
		return &Event{State: Paused, Cause: NoClients}
	}
	return &Event{State: Running, Cause: Regrouped, Step: w.step.Step, Failed: firstNamed(s.carried)}
}

// maxNamed limits the members that an event stores.
const maxNamed = 50

func firstNamed(list []Member) []Member { return slices.Clip(list[:min(len(list), maxNamed)]) }
