package rollout

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// exitLog has the recent crashes and restarts of a member.
type exitLog struct {
	// crashes and restarts are when it exited without and after deregistering, within health.FailureWindow.
	crashes, restarts []time.Time
	seen              bool
	pollOff           bool // it broke off a poll and hasn't started another
	// deregisteredMs is its last known deregistration. Registering again counts as a restart.
	deregisteredMs int64
}

func (e *exitLog) count() int { return len(e.crashes) + len(e.restarts) }

func (e *exitLog) isLoop() bool { return len(e.crashes) >= 2 || e.count() >= 3 }

// noteRestart records that a process has exited, even if no census saw it gone.
func (w *Watch) noteRestart(t *track, client Client, i *health.Instance, exited bool, now time.Time) {
	e := &t.exits
	// If processes share an ID, each may break off a poll once.
	brokeOff := e.seen && client.LeftMs > t.client.LeftMs && client.Shared == 0 && w.groups.Shared == 0
	reconnected := e.seen && !client.Polling && client.OldestMs > t.client.NewestMs
	wasAway := t.exited || e.pollOff
	if brokeOff || !wasAway && (exited || reconnected) {
		if i != nil && i.DeregisteredMs > max(t.client.NewestMs, w.groups.AtMs) {
			e.restarts = append(e.restarts, now)
		} else {
			e.crashes = append(e.crashes, now)
		}
	}
	if reconnected && e.count() == 1 && t.strikes == 0 && t.Baseline.Endpoint == health.Up {
		t.Baseline.Endpoint = health.NotAsked // it needs time to warm up, like a new process
		t.joined = now
	}
	if i != nil && i.Registration.IsOnline() {
		// Dubbo shuts down one service after the other, so only a service that is back counts.
		reregistered := i.OwnDeregisteredMs > max(e.deregisteredMs, client.NewestMs, w.groups.AtMs)
		if reregistered && !exited && !wasAway && t.joined.IsZero() {
			e.restarts = append(e.restarts, now)
		}
		e.deregisteredMs = max(e.deregisteredMs, i.DeregisteredMs)
	}
	isOld := func(at time.Time) bool { return now.Sub(at) > w.plan.scaled(health.FailureWindow) }
	e.crashes = slices.DeleteFunc(e.crashes, isOld)
	e.restarts = slices.DeleteFunc(e.restarts, isOld)
	e.pollOff = (brokeOff || wasAway) && client.IdleMs > 0
	client.LeftMs = max(client.LeftMs, t.client.LeftMs)
	t.client = client
	e.seen = true
}
