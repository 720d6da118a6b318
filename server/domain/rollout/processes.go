package rollout

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
)

// maxTracks is the maximum number of processes that a rollout follows in one step, including the processes that start during the step.
const maxTracks = 3 * maxMembers

// processes tracks the client processes of one rollout step as they start, exit and fail their health checks.
type processes struct {
	plan   *Plan
	groups Groups
	// contentMs is when the canary got its content, or when a user last resumed the rollout.
	contentMs int64
	// interrupted means that the observation of the step was restarted, because this node took over the rollout, or
	// because another node stopped or resumed responding.
	interrupted bool

	// last is the time of the last observation.
	last time.Time
	// tracks has the state of each process. The processes of groups.Canary come first, in the same order.
	tracks []*track
	// passing has the applications whose health endpoint is known to work.
	passing map[string]bool
	// cameUpMs has the connection time of each process that was seen registered and healthy, in this step or an earlier one.
	cameUpMs map[process.ID]int64
	// homes maps a service name to the namespaces and groups in which it is normally registered, that is, by processes that didn't start
	// with the canary's content.
	homes    map[string][]resource.ServiceKey
	queryErr error
}

// reset discards all observations of the step, and starts tracking the stored groups again from the time `start`.
func (p *processes) reset(start time.Time, interrupted bool) {
	p.interrupted = interrupted
	p.last = start
	p.passing = make(map[string]bool)
	p.homes = make(map[string][]resource.ServiceKey)
	p.tracks = nil
	for i, m := range slices.Concat(p.groups.Canary, p.groups.Control) {
		t := &track{Member: m, canary: i < len(p.groups.Canary)}
		p.tracks = append(p.tracks, t)
		if interrupted {
			continue
		}
		t.seenMs = p.groups.AtMs
		if t.canary && !t.Proven {
			t.receivedAt = start
		}
		if t.Reading.Total != (health.Counts{}) {
			t.meter.last = new(t.Reading)
		}
	}
}

// follow updates the state of all tracked processes from a new observation, and starts tracking new processes.
func (p *processes) follow(c *Observation, now time.Time) {
	if len(p.tracks) >= maxTracks {
		p.tracks = slices.DeleteFunc(p.tracks, func(t *track) bool { return t.state == health.Left })
	}
	known := make(map[process.ID][]*track, len(p.tracks))
	for _, t := range p.tracks {
		known[t.id()] = append(known[t.id()], t)
		if t.Baseline.Endpoint == health.Up {
			p.passing[t.application()] = true
		}
	}
	for id, client := range c.Clients {
		maybeNew := client.NewestMs > p.groups.AtMs || len(c.Clients) <= maxMembers
		if maybeNew && len(p.tracks) < maxTracks && c.isFit(id, p.plan) {
			p.admit(c, id, known[id], now)
		}
	}
	p.ask(c)
	for _, t := range p.tracks {
		p.update(t, c, now)
	}
	p.replace()
	p.last = now
}

// admit starts tracking the processes of a client that have appeared during the step, in the canary or the control group.
func (p *processes) admit(c *Observation, id process.ID, known []*track, now time.Time) {
	for _, m := range c.appendMembers(nil, id) {
		switch {
		case len(known) > 0 && m.Instances == 0:
		case slices.ContainsFunc(known, func(t *track) bool { return t.Port == m.Port }):
		case len(known) > 0 && known[0].Service == "": // A known process has now registered an instance, after it had only subscribed.
			m.Proven = known[0].Proven
			known[0].Member = m
			known[0].startedAt = now
		default:
			p.tracks = append(p.tracks, &track{Member: m, canary: c.Clients[id].Selected, joined: true, startedAt: now})
		}
	}
}

// ask gets the latest health check results for a sample of the canary and the control group, and for the processes that have started with
// the canary's content.
func (p *processes) ask(c *Observation) {
	var g Groups
	var started []Member
	for _, t := range p.tracks {
		switch {
		case p.hasStarted(t):
			started = append(started, t.Member)
		case t.canary:
			g.Canary = append(g.Canary, t.Member)
		default:
			g.Control = append(g.Control, t.Member)
		}
	}
	p.queryErr = nil
	if list := append(c.askedOf(&g), c.toAsk(started, maxCountedCanary, maxCountedCanary)...); len(list) > 0 {
		p.queryErr = c.Checker.Check(list, p.plan.Interval())
	}
}

// replace treats a process that exited without deregistering as replaced rather than failed, if a new healthy process of
// the same application is running, as in a deployment. The new process may have started shortly before the step, unless
// the old one exited right after it received the canary.
func (p *processes) replace() {
	recentMs := max(p.contentMs, p.groups.AtMs-health.StartupTime.Milliseconds())
	for _, gone := range p.tracks {
		if !gone.away || gone.state != health.Failing {
			continue
		}
		at := slices.IndexFunc(p.tracks, func(t *track) bool {
			isRecent := !t.client.Polling && t.client.NewestMs > recentMs && !gone.prompt
			isFree := t.state == health.Healthy && !t.succeeds && t.restarts == 0
			isNew := t.joined || isRecent
			return isNew && isFree && t.application() == gone.application()
		})
		if at >= 0 {
			p.tracks[at].succeeds = true
			gone.replaced = true
			gone.state = health.Left
		}
	}
}
