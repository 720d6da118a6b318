package rollout

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/health"
)

// Evidence is what an event rests on. It is immutable.
type Evidence struct {
	// Sees is only set for the first event.
	Sees []Coverage `json:"sees,omitzero"`
	// Sizes is only set for events that form groups; see Record.StepSizes.
	Sizes []int `json:"sizes,omitzero"`
	// Missing names the nodes whose clients were not watched.
	Missing string `json:"missing,omitzero"`

	// These count canary clients: those that the query confirmed, those with counters, and those with enough traffic.
	Queried  int `json:"queried,omitzero"`
	Counted  int `json:"counted,omitzero"`
	Compared int `json:"compared,omitzero"`
	// Results has the comparisons of request metrics that caused the event. If the event is a passed step, it has the comparisons of all
	// applications.
	Results []Result `json:"results,omitzero"`
	// Canary, Usual and Logging are never set, but some stored events have them instead of Results, and their texts show them.
	Canary  health.Counts `json:"canary,omitzero"`
	Usual   health.Counts `json:"usual,omitzero"`
	Logging int           `json:"logging,omitzero"`
	// Starts is the number of processes that have started with the canary, and work.
	Starts int `json:"starts,omitzero"`

	// Symptoms counts the failed canary clients by the way in which they failed. It omits clients whose failure shows only in the request
	// metrics in Results.
	Symptoms map[Symptom]int `json:"symptoms,omitempty"`
	// Rivals are other rollouts that had reached the clients that failed.
	Rivals []string `json:"rivals,omitzero"`
	// Digests has the MD5 of each canary, in the order of Record.Files. A rollout that was stopped without failures has none.
	Digests []string `json:"digests,omitzero"`
	// AddedKeys is the number of keys that the change had added, and that an automatic rollback removed again.
	AddedKeys int `json:"addedKeys,omitzero"`
	// Early means that the clients in Event.Broken were checked so soon after the rollback that they may still recover.
	Early bool `json:"early,omitzero"`
	// ChangedAgain means that clients in Event.Broken got a later change before they had time to recover.
	ChangedAgain bool `json:"changedAgain,omitzero"`
	// OnlyStarted and Unrelated are never set, but stored events have them; see Record.
	OnlyStarted bool `json:"onlyStarted,omitzero"`
	Unrelated   bool `json:"unrelated,omitzero"`
}

// Facts returns a copy of the evidence, which is zero if none was stored.
func (e *Event) Facts() Evidence {
	if e.Evidence == nil {
		return Evidence{}
	}
	return *e.Evidence
}

// evidence summarizes how well this step has tested the canary: for example, how many of its clients passed the Prometheus query, and how
// many had their request metrics compared.
func (w *Watch) evidence(starts int) *Evidence {
	e := &Evidence{Missing: w.missing, Starts: max(starts, w.earlierStarts)}
	for _, t := range w.tracks {
		if t.canary {
			e.Queried += count(t.isAsked() && t.instance.Checks.Query == health.Up)
			e.Counted += count(t.meter.last != nil)
			e.Compared += count(t.isCompared(w.responses.results))
		}
	}
	return e
}

// isTested reports whether the step that ended with e has shown that the change works. If e has comparisons of request
// metrics, one of them must have passed. If it has none, a canary client must have passed the Prometheus query, or have
// had enough traffic for a comparison. A passed health check is enough only if no canary client reported request metrics.
func (e *Event) isTested() bool {
	facts := e.Facts()
	if facts.Results != nil {
		return slices.ContainsFunc(facts.Results, Result.ErrorsPassed)
	}
	hasOnlyChecks := e.Checked > 0 && facts.Counted == 0
	return facts.Compared > 0 || facts.Queried > 0 || hasOnlyChecks
}
