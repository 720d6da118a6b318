package rollout

import (
	"slices"
	"time"
)

// Selector returns the records for which `keep` is true; see Store.Select.
type Selector func(keep func(*Record) bool) []*Record

// Check is Observe for a rollout whose clients others may have reached, too. Of those that share clients that fail, the
// one that changed them last is rolled back first. The others pause, and then watch whether the clients recover.
func (w *Watch) Check(c *Census, r *Record, records Selector, now time.Time) *Event {
	e := w.Observe(c, r.Last(), now)
	if e == nil || !e.Cause.IsFailure() {
		return e
	}
	ownMs, _ := r.reached(e.Failed)
	recentMs := max(c.AtMs-r.Plan.RecoveryTime().Milliseconds(), r.Groups.AtMs)
	mayInterfere := func(other *Record) bool {
		if other.ID == r.ID || other.Plan == nil {
			return false
		}
		return other.IsActive() || other.Last().State == RolledBack && other.Last().AtMs > recentMs
	}
	facts := e.Facts()
	for _, other := range records(mayInterfere) {
		atMs, shares := other.reached(e.Failed)
		if !shares {
			continue
		}
		if !other.IsActive() {
			w.forgive(now)
			return nil
		}
		facts.Rivals = append(facts.Rivals, other.ID)
		// One that waits for a user won't be rolled back in time.
		isWaiting := other.Last().State == Paused && c.AtMs-other.Last().AtMs > other.Plan.StepMs
		if atMs > ownMs && !isWaiting && e.State == RolledBack {
			e.State = Paused
		}
	}
	if facts.Rivals == nil {
		return e
	}
	last := r.Last()
	if e.State == Paused && last.State == Paused && (last.Cause == e.Cause || !last.EndsByItself()) {
		return nil
	}
	slices.Sort(facts.Rivals)
	e.Evidence = &facts
	return e
}

// reached returns when r gave its content to the last of some clients that still worked. ok is false if it reached none of them.
func (r *Record) reached(clients []Member) (atMs int64, ok bool) {
	members := r.Groups.Canary
	if !r.IsActive() {
		members = r.Last().Failed
	}
	for i := range members {
		m := &members[i]
		at := slices.IndexFunc(clients, func(other Member) bool { return other.key() == m.key() })
		if at < 0 {
			continue
		}
		ok = true
		if m.Baseline.IsDown() && !clients[at].Baseline.IsDown() {
			continue // it was failing by then
		}
		atMs = max(atMs, r.Events[0].AtMs)
		if !m.Proven {
			atMs = max(atMs, r.Groups.AtMs)
		}
	}
	return atMs, ok
}

// forgive forgets the failures so far, and starts the step's timer again when the clients have had time to recover.
func (w *Watch) forgive(now time.Time) {
	before := w.byClient
	w.restart(now)
	for _, t := range w.tracks {
		// One that doesn't recover has still failed on receiving this canary.
		t.prompt = slices.ContainsFunc(before[t.id()], func(old *track) bool { return old.Port == t.Port && old.prompt })
	}
	w.start = now.Add(2 * w.plan.RecoveryTime())
	w.last = w.start
}
