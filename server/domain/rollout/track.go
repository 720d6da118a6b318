package rollout

import (
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/resource"
)

// track is the recent past of a member.
type track struct {
	Member
	canary bool
	// joined is when it was first seen, zero for a member of the stored groups.
	joined time.Time
	// replaced means that it is gone and a new process has taken its place. succeeds marks that process.
	replaced, succeeds bool

	// What the last census said:
	client         Client
	signals        health.Signals
	state          health.State
	asked, counted bool
	// service is that of its instance, and home the same before the member started with the canary.
	service, home resource.ServiceKey
	// exited means that the process is gone. Others with the same address and application may still be connected.
	exited bool
	// starting means that a new process hasn't passed a check yet that the rest of its application passes.
	starting bool

	meter meter
	exits exitLog
	// pendingAt is when it was last out of date. prompt means that it first failed a check on receiving the canary.
	pendingAt       time.Time
	wasSick, prompt bool
	// worksSince is zero unless it has started with the canary, and works.
	worksSince time.Time

	// lastUp is when it was last healthy, and downSince when it was first seen not to be, zero while it is.
	lastUp, downSince time.Time
	// strikes rise with each failed check, and fall more slowly with each passed one.
	strikes int
}

// A member fails with failStrikes, which takes as long as health.FailAfter if all its checks fail.
const (
	strikesPerFailure = 2
	failStrikes       = 14
	maxStrikes        = 20
)

// update judges a member by a census.
func (w *Watch) update(t *track, c *Census, now time.Time) {
	client := c.Clients[t.id()]
	s := c.signals(&t.Member, w.groups.AtMs)
	instance := c.instanceOf(&t.Member)
	offline := t.Instances > 0 && !s.Registration.IsOnline()
	exited := s.Disconnected || offline && client.Shared < t.Shared
	if !offline {
		t.Shared = client.Shared
	}
	w.noteRestart(t, client, instance, exited, now)
	if client.Behind {
		t.pendingAt = now
	}
	if instance != nil && !offline {
		t.service = instance.Service
		if !w.hasStarted(t) {
			t.home = t.service
		}
	}
	t.exited = exited
	t.replaced = t.replaced && (exited || offline)

	s.Lingers = !exited
	s.Restarts = (exited || offline) && w.failsToStart(c, t.id(), t.canary)
	t.starting = false
	if t.asked {
		w.addChecks(t, &s, instance, now)
	}
	t.signals = s
	t.state = health.Judge(s)
	// Other processes account for all subscriptions, so the instance was a neighbor's, or has moved to another port.
	unrelated := offline && !exited && t.state == health.Failing && len(c.instancesOf(t.id())) > client.Shared
	// A process without an instance can't deregister. Those that come and go are judged by their visits.
	job := t.Instances == 0 && (!t.joined.IsZero() || w.isJob(c.Visitors[t.id()]))
	if job {
		t.exits.crashes = nil
	}
	if unrelated || job && exited || t.replaced && t.state != health.FailedStart {
		t.state = health.Left
	}
	w.noteState(t, now)
}

// addChecks adds the answers of a member's instance to its signals.
func (w *Watch) addChecks(t *track, s *health.Signals, i *health.Instance, now time.Time) {
	if i.Endpoint.Path == "" {
		t.Baseline.Endpoint = health.NotAsked
	}
	t.Baseline.Learn(i.Checks)
	s.Baseline = t.Baseline
	s.Checks = i.Checks
	s.Hangs = w.controlAnswers && w.downFor(t, now) >= health.FailAfter
	hasReported := t.Baseline.Endpoint == health.Up || t.Baseline.Endpoint == health.Down
	fails := i.Checks.Endpoint == health.Down || i.Checks.Endpoint == health.Silent && !t.joined.IsZero()
	shouldPass := i.Endpoint.Named || fails && w.passing[t.application()]
	switch {
	case hasReported, !shouldPass:
	case now.Sub(t.joined) < w.plan.allowed(health.StartupTime):
		t.starting = true
	default:
		s.Baseline.Endpoint = health.Up
	}
}

func (w *Watch) noteState(t *track, now time.Time) {
	if t.state == health.Healthy {
		t.lastUp = now.Add(-time.Duration(t.client.IdleMs) * time.Millisecond)
		t.downSince = time.Time{}
		t.strikes = max(t.strikes-1, 0)
		t.Carried = false
		return
	}
	if t.downSince.IsZero() {
		idle := time.Duration(t.client.IdleMs) * time.Millisecond
		t.downSince = now.Add(-min(idle, now.Sub(w.start)))
	}
	if t.isSick() {
		t.strikes = min(t.strikes+strikesPerFailure, maxStrikes)
		if !t.wasSick && t.canary && !t.Proven && t.joined.IsZero() && !w.interrupted {
			t.prompt = w.justReceived(t, now)
		}
		t.wasSick = true
	}
}

// justReceived reports whether the step has just begun, or the member has just confirmed its change.
func (w *Watch) justReceived(t *track, now time.Time) bool {
	within := max(w.plan.scaled(soonAfter), health.CheckInterval)
	return now.Sub(w.start) <= within || now.Sub(t.pendingAt) <= within
}

// isSick reports whether the process runs, but it or a check says that it doesn't work.
func (t *track) isSick() bool {
	return t.state == health.Failing && !t.exited && t.signals.Registration.IsOnline()
}

func (w *Watch) downFor(t *track, now time.Time) time.Duration {
	if t.downSince.IsZero() {
		return 0
	}
	return now.Sub(t.downSince)
}

// wentDownEarly reports whether a member went down right after it received the canary.
func (w *Watch) wentDownEarly(t *track) bool {
	if t.Proven || !t.joined.IsZero() || t.downSince.IsZero() {
		return false
	}
	if t.lastUp.IsZero() {
		return !w.interrupted
	}
	return t.lastUp.Sub(w.start) < w.plan.scaled(soonAfter)
}

// failure says how sure it is that a member has failed.
type failure int

const (
	none failure = iota
	// suspected is too short to count.
	suspected
	// down may be a slow restart.
	down
	// early went down on receiving the canary, and long has been gone for health.FailureWindow.
	early
	long
	// certain is not explained by a restart.
	certain
)

func (w *Watch) failureOf(t *track, now time.Time) failure {
	downFor := w.downFor(t, now)
	lasted := func(d time.Duration) bool { return downFor >= w.plan.scaled(d) }
	looping := t.exits.isLoop()
	switch {
	case t.state == health.Left && !looping:
		return none
	case t.state == health.FailedStart, looping, t.strikes >= failStrikes:
		return certain
	case !t.exited && w.plan.stale(t.client):
		return certain
	case t.state != health.Failing:
		return none
	case t.isSick() && lasted(health.FailAfter) && t.exits.count() == 0:
		return certain
	case t.Carried, t.exited && lasted(health.FailureWindow) && !w.wentDownEarly(t):
		return long
	case t.isSick(), !lasted(health.FailAfter):
		return suspected
	case !t.exited && downFor < w.plan.allowed(restartTime): // it may be shutting down
		return suspected
	case w.wentDownEarly(t) && lasted(restartTime):
		return early
	}
	return down
}
