package rollout

import (
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

// manyStrangers is the number of addresses with one visit each that suggests restarts under ever new addresses.
const manyStrangers = 3

// isJob reports whether a visitor comes and goes with the published version, too.
func (w *Watch) isJob(v health.Visitor) bool {
	return v.Published.PreviousMs != 0 && v.Published.FirstMs < w.contentMs
}

// visitPeriod returns the time in which visits are attempts to start with this rollout's content.
func (w *Watch) visitPeriod(c *Census) health.Period {
	if w.plan.AwaitStart { // a start that has failed is its result, even if nothing tries again
		return health.Period{SinceMs: w.contentMs}
	}
	backoff := max(w.plan.scaled(health.Backoff), restartTime)
	return health.Period{SinceMs: w.contentMs, RecentMs: c.AtMs - backoff.Milliseconds()}
}

// failsToStart reports whether a process keeps exiting with the canary, or with the published version.
func (w *Watch) failsToStart(c *Census, id process.ID, canary bool) bool {
	v := c.Visitors[id]
	visits := v.Published
	if canary {
		visits = v.Canary
	}
	return !w.isJob(v) && visits.FailsToStart(w.visitPeriod(c), c.Instances[id.IP])
}

// starts compares the new processes that received the canary with those that didn't.
type starts struct {
	Tallies
	failed []Member
	// strangers have exited once with the canary. usual means that this happens with the published version, too.
	strangers []Member
	usual     bool
}

func (w *Watch) countStarts(c *Census) (s starts) {
	for id, v := range c.Visitors {
		m := Member{IP: id.IP, App: id.App}
		s.usual = s.usual || v.Published.LastMs != 0 && !v.Published.Subscribed
		switch {
		case slices.ContainsFunc(w.byClient[id], func(t *track) bool { return w.isEstablished(t, c) }):
		case w.isJob(v), !v.All().MayRetry(w.visitPeriod(c), c.Instances[id.IP]):
		case v.Published.LastMs >= w.contentMs && v.All().RepeatedSince(w.contentMs):
			s.Control.add(true)
		case v.Published.LastMs != 0: // it did the same before the rollout
		case v.Canary.RepeatedSince(w.contentMs):
			s.Canary.add(true)
			s.failed = append(s.failed, m)
		case !v.Canary.Subscribed:
			s.strangers = append(s.strangers, m)
		}
	}
	// With a shared file, that another application starts proves nothing. Unnamed ones can't be told apart.
	apps := make(map[string]bool)
	for _, m := range slices.Concat(s.failed, s.strangers) {
		apps[m.App] = true
	}
	for _, t := range w.tracks {
		started := t.state == health.Healthy && w.isNewProcess(t) && w.isEstablished(t, c)
		switch {
		case !started, !apps[t.App]:
		case t.canary && !t.joined.IsZero():
			s.Canary.add(false)
		case !t.Proven:
			s.Control.add(false)
		}
	}
	// One visit is enough if it is known to be a start: that of a member, or the one that the rollout waits for.
	isMember := func(m Member) bool { return len(w.byClient[m.id()]) > 0 }
	areStarts := !s.usual && (len(s.strangers) >= manyStrangers || w.plan.AwaitStart)
	if (areStarts || slices.ContainsFunc(s.strangers, isMember)) && s.Canary.Of == 0 {
		s.failed = s.strangers
	}
	slices.SortFunc(s.failed, func(a, b Member) int { return strings.Compare(a.Name(), b.Name()) })
	return s
}

// isEstablished reports whether a member is judged on its own, and not by the visits from its address.
func (w *Watch) isEstablished(t *track, c *Census) bool {
	if t.state == health.Left {
		return false
	}
	return t.joined.IsZero() || t.Instances > 0 || c.AtMs-t.client.NewestMs > health.FailAfter.Milliseconds()
}

// judgeStarts returns the event that failed starts call for, or nil. `pending` means that there may be one soon.
func (w *Watch) judgeStarts(c *Census, now time.Time) (e *Event, pending bool) {
	s := w.countStarts(c)
	onlyStrangers := len(s.failed) > s.Canary.Failed
	if onlyStrangers {
		s.Canary = Tally{len(s.failed), len(s.failed)}
	}
	worse := s.Worse() && (s.Control.Failed == 0 || Decide(s.Tallies) == RolledBack)
	if !lasts(&w.startsFailSince, worse, now, w.plan.scaled(health.FailAfter)) { // the others may be about to fail, too
		mayRetry := len(s.strangers) > 0 && now.Before(w.end().Add(w.plan.scaled(health.StartupTime)))
		return nil, worse || mayRetry
	}
	e = &Event{State: Paused, Cause: FailedStarts, Tallies: s.Tallies, Failed: firstNamed(s.failed)}
	if Decide(s.Tallies) == RolledBack && !onlyStrangers {
		e.State = RolledBack
	}
	return e, true
}
