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
	// Canary was compared with Usual. After failures, they are the counts of the clients that failed.
	Canary health.Counts `json:"canary,omitzero"`
	Usual  health.Counts `json:"usual,omitzero"`
	// Logging is the number of canary clients that have logged errors ever since they received it.
	Logging int `json:"logging,omitzero"`
	// Starts is the number of processes that have started with the canary, and work.
	Starts int `json:"starts,omitzero"`
	// OnlyStarted means that all clients that fail have started with the canary, while others that refreshed work.
	OnlyStarted bool `json:"onlyStarted,omitzero"`

	// Rivals are other rollouts that had reached the clients that failed.
	Rivals []string `json:"rivals,omitzero"`
	// Digests has the MD5 of each canary, in the order of Record.Files. A rollout that was stopped without failures has none.
	Digests []string `json:"digests,omitzero"`
	// Unrelated means that the clients fail just the same after the rollback.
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
	var failing Evidence
	registers := slices.ContainsFunc(w.tracks, func(t *track) bool { return t.Instances > 0 })
	started := make(map[process.ID]bool)
	for _, t := range w.tracks {
		if !t.canary {
			continue
		}
		m := &t.meter
		e.Queried += count(t.asked && t.signals.Checks.Query == health.Up)
		e.Counted += count(m.reading != nil && (m.wasFine || t.state != health.Left))
		if m.wasFine {
			e.Compared++
			e.Canary = e.Canary.Plus(m.step)
			e.Usual = e.Usual.Plus(t.comparedWith)
		}
		e.Logging += count(m.keepsLogging)
		if m.answer == health.Down && !m.keepsLogging {
			failing.Compared++
			failing.Canary = failing.Canary.Plus(m.recent)
			failing.Usual = failing.Usual.Plus(t.comparedWith)
		}
		answers := t.Baseline.Passed() || !t.asked || !w.passing[t.application()]
		works := t.state == health.Healthy && !t.starting && answers && (t.Instances > 0 || !registers)
		lasted := lasts(&t.worksSince, works && w.hasStarted(t), now, w.plan.Step()/2)
		if !t.worksSince.IsZero() {
			started[t.id()] = true
		}
		hasTraffic := func(other *track) bool { return other.application() == t.application() && other.meter.wasFine }
		settled += count(lasted && (m.answer == health.Up || !slices.ContainsFunc(w.tracks, hasTraffic)))
	}
	if failing.Compared > 0 {
		e.Compared, e.Canary, e.Usual = failing.Compared, failing.Canary, failing.Usual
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

// isTested reports whether a check has confirmed the canary, and whether applications that count requests had enough.
func (e *Event) isTested() bool {
	facts := e.Facts()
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
