package rollout

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/health"
)

// Recovery is the state of the clients that failed in a rollout, after its rollback.
type Recovery struct {
	// Broken have neither recovered nor been replaced.
	Broken []Member
	// Unchanged means that all clients fail as before, although they run and were given the earlier content.
	Unchanged bool
}

// Recheck looks at the clients that failed in a rollout that was rolled back. `known` is false if the health of one of
// them is unknown.
func (w *Watch) Recheck(c *Census, r *Record) (_ Recovery, known bool) {
	e := r.Last()
	suspects := e.Failed
	if e.Rechecked {
		suspects = e.Broken
	}
	c.await(c.toAsk(suspects, maxAskedCanary, maxCountedCanary), previewTime)
	successors := make(map[string]int)
	for id, client := range c.Clients {
		isFailed := func(m Member) bool { return m.id() == id }
		if client.NewestMs > r.Events[0].AtMs && !slices.ContainsFunc(e.Failed, isFailed) {
			successors[id.App]++
		}
	}
	var broken []Member
	known = true
	sick := 0
	for _, m := range suspects {
		s := c.signals(&m, e.AtMs)
		s.Lingers = !s.Disconnected
		if i := c.askable(&m); i != nil {
			s.Baseline = m.Baseline
			s.Checks = i.Checks
			s.Hangs = true
			s.Counts = w.compareSinceRollback(&m, i.Reading)
		}
		client := c.Clients[m.id()]
		w.lagged = w.lagged || client.Behind
		switch state := health.Judge(s); {
		case state == health.Unknown, state == health.Healthy && s.Counts == health.Unusable:
			known = false
		case state == health.Healthy, state == health.Left:
		case s.Disconnected && successors[m.App] > 0:
			successors[m.App]--
		default:
			broken = append(broken, m)
			// A process that started with the canary may have read it only once.
			refreshed := !s.Disconnected && !client.Polling && client.NewestMs < r.Events[0].AtMs
			sick += count(refreshed && s.Registration == health.Serving)
		}
	}
	return Recovery{Broken: broken, Unchanged: sick == len(e.Failed) && !w.lagged}, known
}

// compareSinceRollback judges a member that failed by its counts, from the first reading after the last verdict.
func (w *Watch) compareSinceRollback(m *Member, now *health.Reading) health.Answer {
	if !m.Traffic.Failing && !m.Traffic.Logging {
		return health.NotAsked
	}
	if now == nil {
		return health.Unusable
	}
	from, ok := w.rechecked[m.key()]
	answer := health.Unusable
	switch added := now.Total.Since(from); {
	case !ok:
	case m.Traffic.Failing:
		answer = added.Compare(m.Traffic.Usual)
	case added.Errors == 0:
		answer = health.Up
	case added.Errors >= minBadReadings:
		answer = health.Down
	}
	if !ok || answer == health.Down {
		w.rechecked[m.key()] = now.Total
	}
	return answer
}
