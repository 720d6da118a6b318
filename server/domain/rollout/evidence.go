package rollout

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Evidence is what an event rests on. It is immutable.
type Evidence struct {
	// Sees is only set for the first event.
	Sees []Sight `json:"sees,omitzero"`
	// Sizes is only set for events that form groups; see Record.StepSizes.
	Sizes []int `json:"sizes,omitzero"`
	// Missing names the nodes whose clients were not watched.
	Missing string `json:"missing,omitzero"`

	// These count canary clients: those that the query confirmed, those with counters, and those with enough traffic.
	Queried  int `json:"queried,omitzero"`
	Counted  int `json:"counted,omitzero"`
	Compared int `json:"compared,omitzero"`
	// Results has the comparisons that caused the event. For a step that has passed, it has all of them.
	Results []Result `json:"results,omitzero"`
	// Canary, Usual and Logging stand in for Results in the events of earlier versions.
	Canary  health.Counts `json:"canary,omitzero"`
	Usual   health.Counts `json:"usual,omitzero"`
	Logging int           `json:"logging,omitzero"`
	// Starts is the number of processes that have started with the canary, and work.
	Starts int `json:"starts,omitzero"`
	// OnlyStarted means that all clients that fail have started with the canary, while others that refreshed work.
	OnlyStarted bool `json:"onlyStarted,omitzero"`

	// Rivals are other rollouts that had reached the clients that failed.
	Rivals []string `json:"rivals,omitzero"`
	// Digests has the MD5 of each canary, in the order of Record.Files. A rollout that was stopped without failures has none.
	Digests []string `json:"digests,omitzero"`
	// AddedKeys is the number of keys that the canary had, and that an automatic rollback removed.
	AddedKeys int `json:"addedKeys,omitzero"`
	// Unrelated is unused, like Groups.Previous.
	Unrelated bool `json:"unrelated,omitzero"`
}

// Facts returns a copy of the evidence, which is zero if none was stored.
func (e *Event) Facts() Evidence {
	if e.Evidence == nil {
		return Evidence{}
	}
	return *e.Evidence
}

// evidence sums up what the canary's clients have shown in this step. `settled` is the number of starts that have
// worked for half a step and, if their replicas have traffic, with traffic.
func (w *Watch) evidence(now time.Time) (e *Evidence, settled int) {
	e = &Evidence{Missing: w.missing}
	registers := slices.ContainsFunc(w.tracks, func(t *track) bool { return t.Instances > 0 })
	started := make(map[process.ID]bool)
	for _, t := range w.tracks {
		if !t.canary {
			continue
		}
		own := slices.IndexFunc(w.results, func(r Result) bool { return r.Subject == t.subject() })
		isCompared := own >= 0 && w.results[own].Outcome != health.Untested && t.meter.step.Requests > 0
		e.Queried += count(t.asked && t.signals.Checks.Query == health.Up)
		e.Counted += count(t.meter.last != nil && (isCompared || t.state != health.Left))
		e.Compared += count(isCompared)
		answers := t.Baseline.Passed() || !t.asked || !w.passing[t.application()]
		works := t.state == health.Healthy && !t.starting && answers && (t.Instances > 0 || !registers)
		lasted := lasts(&t.worksSince, works && w.hasStarted(t), now, w.plan.Step()/2)
		if !t.worksSince.IsZero() {
			started[t.id()] = true
		}
		hasTraffic := func(r Result) bool { return r.Application == t.application() && r.Canary.IsEnough() }
		settled += count(lasted && (isCompared || !slices.ContainsFunc(w.results, hasTraffic)))
	}
	e.OnlyStarted = w.onlyStartedFail()
	e.Starts = max(len(started), w.earlierStarts)
	return e, settled
}

func (w *Watch) onlyStartedFail() bool {
	var startedFails, refreshedWorks bool
	for _, t := range w.tracks {
		switch {
		case !t.canary:
		case w.hasStarted(t):
			startedFails = startedFails || t.isSick()
		case t.isSick():
			return false
		default:
			refreshedWorks = refreshedWorks || t.state == health.Healthy
		}
	}
	return startedFails && refreshedWorks
}

// hasStarted reports whether a member read the canary before it subscribed. A new connection alone proves nothing.
func (w *Watch) hasStarted(t *track) bool {
	return t.client.Started && t.client.NewestMs > w.contentMs
}

// isTested reports whether a comparison has passed or, if no application counts requests, a check has confirmed the canary.
func (e *Event) isTested() bool {
	facts := e.Facts()
	if facts.Results != nil {
		return len(withOutcome(facts.Results, health.Passed)) > 0
	}
	return facts.Compared > 0 || facts.Queried > 0 || e.Checked > 0 && facts.Counted == 0
}

// movedOnStart returns the pause for processes that started with the canary, and registered their service in another
// group or namespace than all others. They work, but no caller finds them.
func (w *Watch) movedOnStart() *Event {
	homes := make(map[resource.ServiceKey]bool)
	names := make(map[string]bool)
	for _, t := range w.tracks {
		if t.home.Name != "" {
			homes[t.home] = true
			names[t.home.Name] = true
		}
	}
	var moved []Member
	for _, t := range w.tracks {
		if t.canary && w.hasStarted(t) && names[t.service.Name] && !homes[t.service] {
			moved = append(moved, t.Member)
		}
	}
	if moved == nil {
		return nil
	}
	return &Event{State: Paused, Cause: Moved, Failed: firstNamed(moved)}
}
