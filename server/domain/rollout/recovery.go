package rollout

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/health"
)

// Recheck returns the clients that failed in a rollout, and have neither recovered nor been replaced since it went back.
// `known` is false if the health of one of them is unknown.
func (w *Watch) Recheck(c *Census, r *Record) (broken []Member, known bool) {
	e := r.Last()
	suspects := e.Failed
	if e.Rechecked {
		suspects = e.Broken
	}
	c.await(c.toAsk(suspects, maxAskedCanary, 2*maxCountedCanary), previewTime)
	successors := make(map[string]int)
	for id, client := range c.Clients {
		isFailed := func(m Member) bool { return m.id() == id }
		if client.NewestMs > r.Events[0].AtMs && !slices.ContainsFunc(e.Failed, isFailed) {
			successors[id.App]++
		}
	}
	known = true
	for _, m := range suspects {
		s := c.signals(&m, e.AtMs)
		s.Lingers = !s.Disconnected
		responses := health.NotAsked
		if i := c.askable(&m); i != nil {
			s.Baseline = m.Baseline
			s.Checks = i.Checks
			s.Hangs = true
			responses = w.persists(&m, e.Facts().Results, i.Reading)
		}
		switch state := health.Judge(s); {
		case state == health.Left:
		case responses == health.Down:
			broken = append(broken, m)
		case state == health.Unknown, state == health.Healthy && responses == health.Unusable:
			known = false
		case state == health.Healthy:
		case s.Disconnected && successors[m.App] > 0:
			successors[m.App]--
		default:
			broken = append(broken, m)
		}
	}
	return broken, known
}

// persists judges a member that a comparison has named, from the first reading after the last verdict.
func (w *Watch) persists(m *Member, results []Result, now *health.Reading) health.Answer {
	if !m.Traffic.Failing && !m.Traffic.Logging {
		return health.NotAsked
	}
	at := slices.IndexFunc(results, func(r Result) bool { return r.Application == m.application() })
	if now == nil || at < 0 {
		return health.Unusable
	}
	answer := health.Unusable
	from, ok := w.rechecked[m.key()]
	if ok {
		answer = results[at].Persists(now.Total.Since(from))
	}
	if !ok || answer == health.Down {
		w.rechecked[m.key()] = now.Total
	}
	return answer
}
