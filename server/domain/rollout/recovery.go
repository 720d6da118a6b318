package rollout

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/health"
)

// Recheck checks whether the failed clients have recovered after a rollback. It returns a copy of the rollout's last event, in which Broken
// lists the clients that have neither recovered nor been replaced. It returns nil if nothing has changed, or if it is too early to tell the
// health of a client.
func (w *Watch) Recheck(c *Observation, r *Record) *Event {
	last := r.Last()
	suspects := last.Failed
	if last.Rechecked {
		suspects = last.Broken
	}
	isPending, hadTime := w.followRollback(c, suspects, last.AtMs)
	if isPending && !hadTime {
		return nil
	}
	c.await(c.toAsk(suspects, maxAskedCanary, 2*maxCountedCanary), previewTime)
	successors := make(map[string]int)
	for id, client := range c.Clients {
		isFailed := func(m Member) bool { return m.id() == id }
		if client.NewestMs > r.Events[0].AtMs && !slices.ContainsFunc(last.Failed, isFailed) {
			successors[id.App]++
		}
	}
	e := *last
	e.Rechecked = true
	e.Broken = nil
	known := true
	for _, m := range suspects {
		s := c.signals(&m, e.AtMs)
		s.Lingers = !s.Disconnected
		var reading *health.Reading
		if i := c.askable(&m); i != nil {
			s.Baseline = m.Baseline
			s.Checks = i.Checks
			s.Hangs = true
			reading = i.Reading
		}
		switch state, responses := health.Judge(s), w.persists(&m, e.Facts().Results, reading); {
		case state == health.Left:
		case state == health.Unknown, state == health.Healthy && responses == health.Unusable:
			known = false
		case state == health.Healthy && responses != health.Down:
		case s.Disconnected && successors[m.App] > 0:
			successors[m.App]--
		default:
			e.Broken = append(e.Broken, m)
		}
	}
	facts := e.Facts()
	isUndecided := facts.Early || !last.Rechecked
	isEarly := e.Broken != nil && !hadTime && isUndecided
	hasLaterChange := func(m Member) bool { return w.ChangedAgain != nil && w.ChangedAgain(c.instanceOf(&m)) }
	changedAgain := facts.ChangedAgain || isUndecided && slices.ContainsFunc(e.Broken, hasLaterChange)
	hasNewFacts := isEarly != facts.Early || changedAgain != facts.ChangedAgain
	if hasNewFacts {
		facts.Early, facts.ChangedAgain = isEarly, changedAgain
		e.Evidence = &facts
	}
	mayOnlySeemBroken := e.Broken != nil && len(c.Missing) > 0
	isUnchanged := last.Rechecked && slices.Equal(e.Broken, last.Broken) && !hasNewFacts
	if !known || mayOnlySeemBroken || isUnchanged {
		return nil
	}
	return &e
}

// followRollback checks whether the given processes have received the rollback that was made at rollbackMs. isPending
// means that a connected process hasn't received it yet. hadTime means that the caller has waited long enough to judge
// their health. That wait is health.ReconnectTime from the rollback while delivery is pending, and otherwise
// health.FailAfter from when they had all received it.
func (w *Watch) followRollback(c *Observation, members []Member, rollbackMs int64) (isPending, hadTime bool) {
	isBehind := func(m Member) bool {
		client := c.Clients[m.id()]
		return client.Behind && client.isPresent()
	}
	if slices.ContainsFunc(members, isBehind) {
		w.restoredMs = 0
		return true, c.AtMs-rollbackMs >= health.ReconnectTime.Milliseconds()
	}
	w.restoredMs = cmp.Or(w.restoredMs, c.AtMs)
	return false, c.AtMs-w.restoredMs >= health.FailAfter.Milliseconds()
}

// persists checks whether a process whose request metrics showed a failure still fails after the rollback. It considers only the requests
// since its first call for that process, or since it last found the process failing.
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
