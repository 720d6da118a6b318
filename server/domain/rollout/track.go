package rollout

import (
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// These durations are specific to rollouts; package health has the shared ones. The values apply to a step of the length DefaultStep, and
// Plan.scaled reduces them for shorter steps.
const (
	// A failure that begins within soonAfter after a process received the canary counts as an immediate reaction to the canary.
	soonAfter = 15 * time.Second
	// restartTime is how long a process may take to stop and start again.
	restartTime = 45 * time.Second
)

// crashLoop is the number of consecutive restarts at which a process counts as failed.
const crashLoop = 3

// track is the recent past of a member.
type track struct {
	Member
	// canary means that the process is in the canary's group. `joined` means that it appeared during the step, and so isn't in the stored
	// groups.
	canary, joined bool

	// client, instance and state describe the process as of the last observation. instance may be nil.
	client   Client
	instance *health.Instance
	state    health.State
	// exited means that the process has ended. away means that it has ended or its instance is offline.
	exited, away bool
	// starting means that the process is new, and hasn't yet passed the health check that it is expected to pass.
	starting bool

	// receivedAt is when the process received the canary, or zero if that wasn't in this step. `prompt` means that the process's trouble
	// began right after that time.
	receivedAt time.Time
	prompt     bool
	// downFor accumulates the time for which the process has been unhealthy. While the process is healthy, downFor shrinks half as fast as
	// it grew, so that repeated short failures add up.
	downFor time.Duration

	// startedAt is when the process started, or zero if the rollout didn't see it start. seenMs is the latest known connection time of the
	// process, or 0; a later connection indicates a restart.
	startedAt time.Time
	seenMs    int64
	restarts  int
	// replaced means that this process is gone, and a new process has taken its place. `succeeds` is set on the new process, so that it
	// replaces only one.
	replaced, succeeds bool

	meter meter
}

// isCalm reports whether a process has neither been unhealthy nor restarted recently.
func (t *track) isCalm() bool { return t.downFor == 0 && t.restarts == 0 }

func (t *track) isAsked() bool { return t.instance != nil && t.instance.Asked }

// update derives the health state of a tracked process from a new observation.
func (p *processes) update(t *track, c *Observation, now time.Time) {
	t.client = c.Clients[t.id()]
	t.instance = c.instanceOf(&t.Member)
	s := c.signals(&t.Member, p.groups.AtMs)
	offline := t.Instances > 0 && !s.Registration.IsOnline()
	t.exited = s.Disconnected || offline && t.client.Shared < t.Shared
	t.away = t.exited || offline
	if t.client.Behind && !t.receivedAt.IsZero() {
		t.receivedAt = now
	}
	idle := time.Duration(t.client.IdleMs) * time.Millisecond
	if t.isCalm() {
		t.prompt = now.Add(-idle).Sub(t.receivedAt) <= max(p.plan.scaled(soonAfter), health.CheckInterval)
	}
	// A process without an instance can't deregister, so its exit looks like a crash. If it may be a short-lived job, its exit
	// isn't counted here; processes.starts decides whether it was a failed start.
	isJob := t.Instances == 0 && (t.joined || p.isJob(c.Visitors[t.id()]))
	if !t.away && !isJob {
		t.Shared = t.client.Shared
		t.replaced = false
		p.countRestarts(t, now)
	}

	s.Lingers = !t.exited
	s.Restarts = t.away && p.failsToStart(c, t)
	t.starting = t.isAsked() && p.learnBaseline(t, now)
	if t.isAsked() {
		s.Baseline = t.Baseline
		s.Checks = t.instance.Checks
	}
	t.state = health.Judge(s)
	if t.state == health.Healthy && t.Instances > 0 && !t.starting {
		p.cameUpMs[t.id()] = t.client.OldestMs
	}
	// The instance is offline, but the host still has an instance for each subscribed process. So the offline instance belonged to another
	// process on the host, or the process has moved to another port.
	isNeighbor := offline && !t.exited && len(c.instancesOf(t.id())) > t.client.Shared
	onlySeemsToFail := t.state == health.Failing && (isNeighbor || t.replaced)
	if onlySeemsToFail || isJob && t.exited {
		t.state = health.Left
	}

	switch elapsed := now.Sub(p.last); {
	case t.state == health.Left:
		t.downFor = 0
	case t.state == health.Healthy:
		t.downFor = max(min(t.downFor, p.plan.scaled(health.FailAfter))-elapsed/2, 0)
	case t.downFor == 0:
		t.downFor = idle + p.plan.Interval()
	default:
		t.downFor += elapsed
	}
}

// countRestarts detects from connection and deregistration times that a running process has restarted, even if the restart fell between two
// observations.
func (p *processes) countRestarts(t *track, now time.Time) {
	var sinceMs, newestMs int64
	switch {
	case !t.client.Polling:
		sinceMs, newestMs = t.client.OldestMs, t.client.NewestMs
	case t.client.Shared+p.groups.Shared == 0:
		// A polling client's aborted poll indicates a restart, but only if no processes share an address. Otherwise, the
		// poll may have been that of another process.
		sinceMs = t.client.LeftMs
	}
	if t.instance != nil {
		sinceMs = max(sinceMs, t.instance.OwnDeregisteredMs)
	}
	if t.seenMs != 0 && sinceMs > t.seenMs {
		t.restarts++
		t.startedAt = now
		t.downFor = 0
		t.Baseline.Endpoint = health.NotAsked // The restarted process needs time before it must pass its health check.
	} else if now.Sub(t.startedAt) > p.plan.scaled(health.FailureWindow) {
		t.restarts = 0
	}
	t.seenMs = max(t.seenMs, sinceMs, newestMs, 1)
}

// learnBaseline updates which health checks a process is expected to pass. It returns true while a new process hasn't passed them yet, but
// is still within its startup time.
func (p *processes) learnBaseline(t *track, now time.Time) (starting bool) {
	t.Baseline.Learn(t.instance.Checks)
	if t.instance.Endpoint.Path == "" {
		t.Baseline.Endpoint = health.NotAsked
		return false
	}
	hasReported := t.Baseline.Endpoint == health.Up || t.Baseline.Endpoint == health.Down
	shouldPass := t.instance.Endpoint.Named || !t.startedAt.IsZero() && p.passing[t.application()]
	if hasReported || !shouldPass {
		return false
	}
	if now.Sub(t.startedAt) < p.plan.allowed(health.StartupTime) {
		return true
	}
	t.Baseline.Endpoint = health.Up
	return false
}

// failure says how sure it is that a member has failed.
type failure int

const (
	none failure = iota
	// pending is a failure that has not lasted long enough to count.
	pending
	// down may be a slow restart.
	down
	certain
)

func (p *processes) failureOf(t *track) failure {
	lasted := func(d time.Duration) bool { return t.downFor > p.plan.scaled(d) }
	isSilent := t.state == health.Unknown && t.isAsked() && t.instance.Checks.Endpoint == health.Silent
	hangs := isSilent && t.instance.Registration == health.Serving && t.downFor > health.FailAfter
	// Allow time for a restart before the failure counts as certain. Plan.allowed keeps this time above a minimum,
	// because short steps don't make a process restart faster.
	needsTime := (!t.exited || p.interrupted) && t.downFor <= p.plan.allowed(restartTime)
	switch {
	case t.state == health.FailedStart, t.restarts >= crashLoop, hangs, !t.away && p.plan.stale(t.client):
		return certain
	case t.state == health.Healthy && t.downFor == 0 && t.restarts < crashLoop-1:
		return none
	case t.state != health.Failing, !lasted(health.FailAfter):
		return pending
	case !t.away:
		return certain
	case needsTime, t.prompt && !lasted(restartTime):
		return pending
	case t.prompt, lasted(health.FailureWindow):
		return certain
	}
	return down
}
