package rollout

import (
	"cmp"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (t *Tally) add(failed bool) {
	t.Of++
	t.Failed += count(failed)
}

func (t Tally) isMost() bool { return 2*t.Failed > t.Of }

// isQuiet reports whether less than a tenth of the processes have trouble, which suggests that neither a deployment nor an outage is under
// way.
func (t Tally) isQuiet() bool { return t.Failed == 0 || 10*t.Failed < t.Of }

// Worse reports whether the share of failed clients is at least 10 points higher in the canary's group.
func (t Tallies) Worse() bool {
	canary := t.Canary
	others := max(t.Control.Of, 1)
	return canary.Failed > 0 && 10*(canary.Failed*others-t.Control.Failed*canary.Of) >= canary.Of*others
}

// isAlarming reports whether at least half of the canary's processes have failed, or their share of failures is at least
// 10 percentage points higher than the control group's.
func (t Tallies) isAlarming() bool {
	return t.Worse() || t.Canary.Failed > 0 && 2*t.Canary.Failed >= t.Canary.Of
}

// cohort counts the processes of one application and their failures, to decide whether a rollout must wait, pause or roll back.
type cohort struct {
	// failed counts the processes that have been failing long enough to matter. `unsettled` also counts the canary processes whose outcome
	// is still open, for example because they are starting.
	failed, unsettled Tallies
	// certain counts the canary processes that have definitely failed. `crashed` counts those of them that have exited,
	// gone offline or keep restarting. Crashes are stronger evidence against the change than failed health checks, which
	// the outage of a database could also cause.
	certain, crashed Tally
	// prompt counts the processes that failed right after they received the canary, out of all processes that received it in this step.
	prompt Tally
	// control counts the processes without the canary, and how many of them were recently unhealthy or restarted. `unchanged`
	// is the same tally for these processes plus those that received the canary in an earlier step.
	control, unchanged Tally
}

func (c *cohort) add(t *track, f failure, unsettled bool) {
	if t.state == health.Left {
		// A process that received the canary in this step and shut down cleanly counts as one that didn't fail. This
		// makes a rollback less likely during a deployment, which may also be why other processes have stopped.
		c.prompt.Of += count(t.canary && !t.Proven)
		return
	}
	if !t.canary || t.Proven {
		c.unchanged.add(!t.isCalm())
	}
	if !t.canary {
		c.control.add(!t.isCalm())
		c.failed.Control.add(f >= down)
		c.unsettled.Control.add(f >= down)
		return
	}
	// A process without an instance can't deregister, so its exit may just mean that its work is done. Such an exit delays the step only
	// for a limited time.
	exitedWithoutInstance := t.exited && t.Instances == 0
	mayHaveFinished := f == certain && exitedWithoutInstance && !t.prompt
	c.failed.Canary.add(f >= down && !mayHaveFinished)
	c.unsettled.Canary.add(unsettled && !mayHaveFinished)
	c.certain.add(f == certain)
	hasCrashed := t.away || t.restarts >= crashLoop
	c.crashed.add(f == certain && hasCrashed && !mayHaveFinished)
	if !t.Proven {
		c.prompt.add(f == certain && t.prompt && t.state != health.Unknown)
	}
}

// mustRollBack reports whether the canary is the only plausible cause of an application's failures. If the application has no processes to
// compare with, the counts of all applications, `all`, are used instead.
func (c *cohort) mustRollBack(all *cohort) bool {
	failed := c.certain
	if c.control.Of == 0 {
		failed = c.crashed
	}
	onlyCanaryFails := failed.Failed >= 2 && failed.isMost() && cmp.Or(c.control, all.control).isQuiet()
	isEnough := c.prompt.Failed >= 2 || c.certain.Of == 1
	cameWithCanary := isEnough && c.prompt.isMost() && cmp.Or(c.unchanged, all.unchanged).isQuiet()
	return onlyCanaryFails || cameWithCanary
}

// survey summarizes the health of all processes in a rollout step at one moment.
type survey struct {
	all cohort
	// rollBack, pause and wait are each true if the failures of at least one application require that reaction.
	rollBack, pause, wait bool
	// turnover means that a new process has appeared during the step.
	turnover bool
	// The following fields describe only the processes that have the canary.
	failed, silent, left []Member
	healthy, checked     int
	symptoms             map[Symptom]int
}

// survey counts the failures of each application, and decides whether they require a wait, a pause or a rollback. `end` is the planned end
// of the step.
func (p *processes) survey(now, end time.Time) *survey {
	// Processes with and without a health check are counted separately, because a process without a check can't show the same failures.
	type key struct {
		application string
		checked     bool
	}
	s := &survey{symptoms: make(map[Symptom]int)}
	cohorts := make(map[key]*cohort)
	for _, t := range p.tracks {
		s.turnover = s.turnover || t.joined
		f := p.failureOf(t)
		if t.canary {
			s.addCanary(t, f)
		}
		k := key{t.application(), t.Baseline.Passed() || t.starting}
		cohorts[k] = cmp.Or(cohorts[k], new(cohort))
		// A polling client has no permanent connection, so only its next poll shows that it is still running.
		awaitsPoll := t.client.IdleMs > max(now.Sub(end), p.plan.scaled(pollGap)).Milliseconds()
		isCatchingUp := t.starting || t.client.Behind
		unsettled := f != none || isCatchingUp || awaitsPoll
		cohorts[k].add(t, f, unsettled)
		s.all.add(t, f, unsettled)
	}
	for _, c := range cohorts {
		s.rollBack = s.rollBack || c.mustRollBack(&s.all)
		s.pause = s.pause || c.failed.isAlarming()
		s.wait = s.wait || c.unsettled.isAlarming()
	}
	return s
}

func (s *survey) addCanary(t *track, f failure) {
	switch {
	case t.state == health.Left:
		s.left = append(s.left, t.Member)
		return
	case f >= down:
		s.failed = append(s.failed, t.Member)
		s.symptoms[t.symptom()]++
	case t.state == health.Healthy:
		s.healthy++
	}
	if t.state == health.Unknown {
		s.silent = append(s.silent, t.Member)
	}
	s.checked += count(t.isAsked() && t.Baseline.Passed() && t.state != health.Unknown)
}
