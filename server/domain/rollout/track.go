package rollout

import (
	"slices"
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

	meter        meter
	comparedWith health.Counts
	// pendingAt is when it was last out of date. prompt means that it first failed a check on receiving the canary.
	pendingAt       time.Time
	wasSick, prompt bool
	// worksSince is zero unless it has started with the canary, and works.
	worksSince time.Time

	seen    bool
	pollOff bool // it broke off a poll and hasn't started another
	// lastUp is when it was last healthy, and downSince when it was first seen not to be, zero while it is.
	lastUp, downSince time.Time
	// strikes rise with each failed check, and fall more slowly with each passed one.
	strikes int
	// crashes and restarts are when it exited without and after deregistering, within health.FailureWindow.
	crashes, restarts []time.Time
	// deregisteredMs is its last known deregistration. Registering again counts as a restart.
	deregisteredMs int64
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
		t.crashes = nil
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
	s.Counts = t.meter.answer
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

// noteRestart records that a process has exited, even if no census saw it gone.
func (w *Watch) noteRestart(t *track, client Client, i *health.Instance, exited bool, now time.Time) {
	// If processes share an ID, each may break off a poll once.
	brokeOff := t.seen && client.LeftMs > t.client.LeftMs && client.Shared == 0 && w.groups.Shared == 0
	reconnected := t.seen && !client.Polling && client.OldestMs > t.client.NewestMs
	wasAway := t.exited || t.pollOff
	if brokeOff || !wasAway && (exited || reconnected) {
		if i != nil && i.DeregisteredMs > max(t.client.NewestMs, w.groups.AtMs) {
			t.restarts = append(t.restarts, now)
		} else {
			t.crashes = append(t.crashes, now)
		}
	}
	if reconnected && len(t.crashes)+len(t.restarts) == 1 && t.strikes == 0 && t.Baseline.Endpoint == health.Up {
		t.Baseline.Endpoint = health.NotAsked // it needs time to warm up, like a new process
		t.joined = now
	}
	if i != nil && i.Registration.IsOnline() {
		// Dubbo shuts down one service after the other, so only a service that is back counts.
		reregistered := i.OwnDeregisteredMs > max(t.deregisteredMs, client.NewestMs, w.groups.AtMs)
		if reregistered && !exited && !wasAway && t.joined.IsZero() {
			t.restarts = append(t.restarts, now)
		}
		t.deregisteredMs = max(t.deregisteredMs, i.DeregisteredMs)
	}
	isOld := func(at time.Time) bool { return now.Sub(at) > w.plan.scaled(health.FailureWindow) }
	t.crashes = slices.DeleteFunc(t.crashes, isOld)
	t.restarts = slices.DeleteFunc(t.restarts, isOld)
	t.pollOff = (brokeOff || wasAway) && client.IdleMs > 0
	client.LeftMs = max(client.LeftMs, t.client.LeftMs)
	t.client = client
	t.seen = true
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
		t.Traffic.Logging = t.meter.keepsLogging
		t.Traffic.Failing = t.meter.answer == health.Down && !t.Traffic.Logging && t.comparedWith.IsEnough()
		if t.Traffic.Failing {
			t.Traffic.Usual = t.comparedWith
		}
		if !t.wasSick && t.canary && !t.Proven && t.joined.IsZero() && !w.interrupted {
			// With little traffic, the first verdict on the counts comes late.
			t.prompt = w.justReceived(t, now) || t.Traffic.Logging || t.Traffic.Failing && !t.meter.wasFine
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
	looping := len(t.crashes) >= 2 || len(t.crashes)+len(t.restarts) >= 3
	switch {
	case t.state == health.Left && !looping:
		return none
	case t.state == health.FailedStart, looping, t.strikes >= failStrikes:
		return certain
	case !t.exited && w.plan.stale(t.client):
		return certain
	case t.state != health.Failing:
		return none
	case t.isSick() && lasted(health.FailAfter) && len(t.crashes)+len(t.restarts) == 0:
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
