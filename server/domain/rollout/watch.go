package rollout

import (
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

// Watch follows the groups of one step. It lives in the leader's memory, so a new leader starts the step's timer again.
type Watch struct {
	// MustTest pauses the rollout near its end unless a step has shown that the change works; see Event.isTested.
	MustTest bool
	// ChangedAgain reports whether the configuration of a client has changed since the rollback. It receives the client's
	// instance, nil for none. The field may be nil.
	ChangedAgain func(*health.Instance) bool

	processes
	responses responses
	readings  map[appGroup]readingTimes

	// step is the event that started the step. `start` is when the step's timer starts; observations before that time are ignored.
	step  Event
	start time.Time
	// restartedFor is the reason why the step's timer was restarted. waitsFor is what the step was still waiting for at the last
	// observation.
	restartedFor, waitsFor Delay
	// earlierStarts is the number of processes that started successfully with the canary in earlier steps. wasTested means that an earlier
	// step has tested the change; see Event.isTested.
	earlierStarts int
	wasTested     bool
	// accepted has the doubtful comparisons and the missing metrics that a user has accepted by resuming the rollout, so that they don't
	// pause it again.
	accepted []Result

	// finding is the reason to pause or resume that every observation since foundAt has found, or "" if there is none; see Watch.after.
	finding Cause
	foundAt time.Time
	// missing names the nodes of Nacre that count as down, because they didn't respond in two observations in a row. The
	// step continues without them. lastMissing names the nodes that didn't respond in the last observation.
	missing, lastMissing string

	// rechecked has the counts from which Recheck judges a member.
	rechecked map[memberKey]health.Counts
	// restoredMs is when Recheck first saw that the failed clients had received the rollback. It is 0 until then.
	restoredMs int64
}

// NewWatch starts to watch the current step of r. `takenOver` gives clients time to reconnect first.
func NewWatch(r *Record, now time.Time, takenOver bool) *Watch {
	w := &Watch{processes: processes{plan: r.Plan, groups: r.Groups}, rechecked: make(map[memberKey]health.Counts)}
	w.cameUpMs = make(map[process.ID]int64)
	for i, e := range r.Events {
		if e.Cause == Edited {
			w.earlierStarts = 0
			w.wasTested = false
			w.accepted = nil
		}
		if e.State != Running {
			continue
		}
		if e.Cause == ByUser && i > 0 && (r.Events[i-1].Cause == Doubtful || r.Events[i-1].LacksMetrics()) {
			w.accepted = append(w.accepted, r.Events[i-1].Facts().Results...)
		}
		w.step = e
		w.wasTested = w.wasTested || e.Cause == Passed && e.isTested()
		w.earlierStarts = max(w.earlierStarts, e.Facts().Starts)
		w.missing = e.Facts().Missing
		if e.Cause == Started || e.Cause == ByUser {
			w.contentMs = e.AtMs
		}
	}
	w.restart(now, takenOver)
	return w
}

// Continue copies what must be remembered from the rollout's previous Watch, which may be nil. If a pause has ended because the clients
// recovered, it also copies their restart counts. Otherwise a slow crash loop would keep pausing and resuming the step.
func (w *Watch) Continue(before *Watch) {
	if before == nil {
		return
	}
	w.cameUpMs = before.cameUpMs
	if w.step.Cause != Recovered {
		return
	}
	for _, old := range before.tracks {
		if at := indexOf(w.groups.Canary, &old.Member); at >= 0 {
			w.tracks[at].restarts = old.restarts
			w.tracks[at].startedAt = old.startedAt
		}
	}
}

func (w *Watch) restart(now time.Time, interrupted bool) {
	w.start = now
	if interrupted {
		w.restartedFor = delayNodes
		w.start = now.Add(w.plan.scaled(health.ReconnectTime))
	}
	w.reset(w.start, interrupted)
	w.responses = responses{}
	w.readings = make(map[appGroup]readingTimes)
}

func (w *Watch) end() time.Time { return w.start.Add(w.plan.Step()) }

// Check evaluates an observation; call it about once per Plan.Interval. It returns the next event of the rollout r, or nil
// if nothing must happen. The event rolls back, pauses, starts the next step (cause Passed), or repeats the current step
// with new groups.
func (w *Watch) Check(c *Observation, r *Record, records Selector, now time.Time) *Event {
	last := r.Last()
	e := w.observe(c, last, now)
	if e != nil && e.Cause.IsFailure() {
		e = w.amongRivals(e, c, r, records, now)
	}
	switch {
	case e == nil, last.State == Running, e.State == RolledBack:
		return e
	case e.State == Running && (last.EndsByItself() || last.Cause == Refused):
		return e
	case e.State == Running, e.Cause == last.Cause && e.LacksMetrics() == last.LacksMetrics():
		return nil
	case last.EndsByItself(), last.Cause == Published && e.Cause.IsFailure():
		// Replace the reason for the pause. For example, if the rollout paused because a user published a hot fix, a
		// later failure of clients must be recorded. Otherwise, merging the fix into the canary would resume the rollout
		// despite the failure.
		return e
	}
	return nil
}

func (w *Watch) observe(c *Observation, last *Event, now time.Time) *Event {
	missing := strings.Join(c.Missing, ", ")
	confirmed := missing == w.lastMissing // one slow response is no failure of a node
	w.lastMissing = missing
	if missing != w.missing {
		w.finding = ""
		if !confirmed {
			return nil
		}
		w.missing = missing
		w.restart(now, true)
	}
	if now.Before(w.start) {
		return nil
	}
	w.follow(c, now)
	w.compare(now)
	e := w.judge(c, last, now)
	pauses := e != nil && e.State == Paused
	seemsGone := pauses && (e.Cause == Failures || e.Cause == NoClients)
	if missing != "" && seemsGone {
		return &Event{State: Paused, Cause: Unreachable, Detail: missing}
	}
	return e
}
