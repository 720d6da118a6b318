package rollout

import (
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

// hasStarted reports whether a process has started up with the canary's content. The sign is that it read the content before it subscribed.
// A new connection alone isn't enough, because a running process may have reconnected.
func (p *processes) hasStarted(t *track) bool {
	return t.canary && t.client.Started && t.client.NewestMs > p.contentMs
}

// maySeeStarts is false if all clients are known to long-poll.
func (c *Observation) maySeeStarts() bool {
	for _, client := range c.Clients {
		if !client.Polling {
			return true
		}
	}
	return len(c.Missing) > 0
}

// visitsOf returns the visits of the client `id`: the times at which it read the configuration and then exited. It omits
// the visits from before the rollout if the client registered successfully after them. Those visits were failed starts,
// and would make the client look like a short-lived job. If the rollout waits for a start, a single earlier visit is omitted,
// too, because it may have been an interrupted start.
func (p *processes) visitsOf(c *Observation, id process.ID) health.Visitor {
	v := c.Visitors[id]
	cameUpSince := v.Published.LastMs < p.cameUpMs[id]
	mayBeInterrupted := p.plan.AwaitStart && v.Published.PreviousMs == 0
	if v.Published.LastMs < p.contentMs && (cameUpSince || mayBeInterrupted) {
		v.Published = health.Visits{}
	}
	return v
}

// isJob reports whether a visitor comes and goes with the published version, too.
func (p *processes) isJob(v health.Visitor) bool {
	return v.Published.PreviousMs != 0 && v.Published.FirstMs < p.contentMs
}

// visitPeriod returns the time in which visits are attempts to start with this rollout's content.
func (p *processes) visitPeriod(c *Observation) health.Period {
	// The plan requires a process to start with the canary, so even an old failed start that was never retried still
	// counts.
	if p.plan.AwaitStart {
		return health.Period{SinceMs: p.contentMs}
	}
	backoff := max(p.plan.scaled(health.Backoff), restartTime)
	return health.Period{SinceMs: p.contentMs, RecentMs: c.AtMs - backoff.Milliseconds()}
}

// failsToStart reports whether a process keeps reading its configuration and then exiting, as in a crash loop.
func (p *processes) failsToStart(c *Observation, t *track) bool {
	v := p.visitsOf(c, t.id())
	visits := v.Published
	if t.canary {
		visits = v.Canary
	}
	return !p.isJob(v) && visits.FailsToStart(p.visitPeriod(c), c.Instances[t.IP])
}

// starts describes the processes that have tried to start with the canary.
type starts struct {
	// working has the started processes that pass their health checks. `moved` has the processes that registered their service in another
	// group or namespace than usual, where callers won't find them.
	working []*track
	moved   []Member
	// failed has the processes that repeatedly read the canary and then exit. A process that has exited just once, before
	// subscribing, is included only if the rollout expected it to start and no process has started successfully.
	// Otherwise, such a single exit sets mayRetry: the process may be a script that has finished, or may try to start
	// again.
	failed   []Member
	mayRetry bool
	// others counts the processes that have tried to start with the published version instead of the canary, for comparison.
	others Tally
}

func (p *processes) starts(c *Observation) (s starts) {
	registers := slices.ContainsFunc(p.tracks, func(t *track) bool { return t.Instances > 0 })
	// isJudged is true for the processes whose failures processes.survey already counts, so that they aren't counted
	// again below as failed starts. It is false for a process that has left, or is so new that it may still exit during
	// startup.
	isJudged := make(map[process.ID]bool)
	for _, t := range p.tracks {
		isVisit := t.joined && t.Instances == 0 && c.AtMs-t.client.NewestMs <= health.FailAfter.Milliseconds()
		isJudged[t.id()] = isJudged[t.id()] || t.state != health.Left && !isVisit
		isUp := t.state == health.Healthy && !t.starting
		lacksInstance := registers && t.Instances == 0
		if p.hasStarted(t) && isUp && !lacksInstance {
			s.working = append(s.working, t)
		}
		s.others.Of += count(!t.canary && !t.startedAt.IsZero() && isUp)
		if p.hasMoved(t) {
			s.moved = append(s.moved, t.Member)
		}
	}
	for id := range c.Visitors {
		v := p.visitsOf(c, id)
		judged, isMember := isJudged[id]
		// Also expect a start from a process that was healthy earlier in the rollout. It is in neither the canary nor the
		// control group if it was restarting just when these groups were chosen.
		_, wasMember := p.cameUpMs[id]
		isAwaited := (isMember || wasMember || p.plan.AwaitStart) && s.working == nil
		switch {
		case judged, p.isJob(v), !v.All().MayRetry(p.visitPeriod(c), c.Instances[id.IP]):
		case v.Published.LastMs >= p.contentMs && v.All().RepeatedSince(p.contentMs):
			s.others.add(true)
		case v.Published.LastMs != 0: // The process also read and exited without the canary, so the canary isn't the cause.
		case v.Canary.RepeatedSince(p.contentMs), isAwaited && !v.Canary.Subscribed:
			s.failed = append(s.failed, Member{IP: id.IP, App: id.App})
		case !v.Canary.Subscribed:
			s.mayRetry = true
		}
	}
	slices.SortFunc(s.failed, func(a, b Member) int { return strings.Compare(a.Name(), b.Name()) })
	return s
}

// hasMoved reports whether a process has started with the canary, and registered its service in another group or namespace than the other
// processes did. For a process that didn't start with the canary, it records the group and namespace in p.homes.
func (p *processes) hasMoved(t *track) bool {
	if t.instance == nil || t.away {
		return false
	}
	service := t.instance.Service
	homes := p.homes[service.Name]
	if slices.Contains(homes, service) {
		return false
	}
	if !p.hasStarted(t) {
		p.homes[service.Name] = append(homes, service)
	}
	return p.hasStarted(t) && homes != nil
}

// event returns an event that pauses the rollout if processes fail to start with the canary or register in the wrong
// place, and otherwise nil. Failed starts are ignored if processes without the canary fail to start, too. The event never
// rolls back, because a broken build of the application would look the same.
func (s *starts) event() *Event {
	n := len(s.failed)
	switch {
	case n > 0 && s.others.Failed == 0:
		return &Event{State: Paused, Cause: FailedStarts, Tallies: Tallies{Tally{n, n + len(s.working)}, s.others}, Failed: firstNamed(s.failed)}
	case s.moved != nil:
		return &Event{State: Paused, Cause: Moved, Failed: firstNamed(s.moved)}
	}
	return nil
}

// isTest reports whether starting with the canary has been tested: a process started with it no later than `before`, and works. If the
// application has traffic, that process must have served requests, too.
func (s *starts) isTest(results []Result, before time.Time) bool {
	return slices.ContainsFunc(s.working, func(t *track) bool {
		hasTraffic := func(r Result) bool { return r.Application == t.application() && r.Canary.IsEnough() }
		return !t.startedAt.After(before) && (t.isCompared(results) || !slices.ContainsFunc(results, hasTraffic))
	})
}
