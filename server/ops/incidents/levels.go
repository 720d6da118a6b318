package incidents

import (
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// The charts count healthy instances as the lists do: those that the registry lists as healthy, less those with a verdict.

// unwell is what the events have recorded of the instances of a service that have a verdict.
type unwell struct {
	count int
	// failed has the addresses of those that began to fail while they were watched. Others, such as instances that are still
	// starting, lower the level without counting as Down.
	failed []string
}

// inheritUnwell makes a new leader continue from the levels that its predecessor has stored.
func (r *Recorder) inheritUnwell() {
	for k, i := range r.openIncidents() {
		if i.Cause == timeline.FailedChecks {
			r.unwell[k] = unwell{count: min(i.Lost, r.cfg.Naming.Serving(k))}
		}
	}
}

// unwellNow returns the instances of a service that have a verdict.
func (r *Recorder) unwellNow(k naming.Key) (u unwell) {
	t := r.services[k]
	if t == nil || t.examination == nil {
		return u
	}
	if was := r.unwell[k]; t.undecided && len(t.verdicts) < was.count { // no answer is no recovery
		was.count = min(was.count, t.serving)
		return was
	}
	u.count = min(len(t.verdicts), t.serving)
	for _, v := range t.verdicts {
		if v.SinceMs != 0 {
			u.failed = append(u.failed, v.Address)
		}
	}
	return u
}

// instanceEvents returns an event for each service whose healthy instances have changed.
func (r *Recorder) instanceEvents(nowMs int64, changes map[naming.Key]*naming.Turnover) (events []timeline.Event) {
	for k, t := range r.services {
		c, was, is := changes[k], r.unwell[k], r.unwellNow(k)
		if c == nil && was.count == is.count && slices.Equal(was.failed, is.failed) {
			continue
		}
		if c == nil {
			c = &naming.Turnover{Key: k, Before: t.serving, After: t.serving}
		}
		detailed := len(events) < maxDetailed
		e := turnoverEvent(nowMs, c, detailed)
		e.Before = max(e.Before-was.count, 0)
		e.After = max(e.After-is.count, 0)
		e.Low = min(e.Before, e.After)
		noteVerdicts(&e, c, was.failed, is.failed, detailed)
		events = append(events, e)
		r.unwell[k] = is
		if is.count == 0 {
			delete(r.unwell, k)
		}
	}
	return events
}

// noteVerdicts counts the instances that have begun or ceased to fail.
func noteVerdicts(e *timeline.Event, c *naming.Turnover, was, is []string, detailed bool) {
	if len(was)+len(is) == 0 {
		return
	}
	note := func(sign byte, address string) {
		if detailed {
			e.Note(sign, func() string { return address })
		} else {
			e.Note(sign, nil)
		}
	}
	recovered := make(map[string]bool, len(was))
	for _, address := range was {
		recovered[address] = true
	}
	for _, address := range is {
		if !recovered[address] {
			note(timeline.SignFailed, address)
		}
		delete(recovered, address)
	}
	for _, i := range slices.Concat(c.Lost, c.Withdrawn) {
		delete(recovered, i.Of().Address())
	}
	for _, address := range slices.Sorted(maps.Keys(recovered)) {
		note('+', address)
	}
}

// levels returns the healthy instances by namespace.
func (r *Recorder) levels() map[string]int {
	levels := maps.Clone(r.healthy)
	for k, u := range r.unwell {
		levels[k.Namespace] = max(levels[k.Namespace]-u.count, 0)
	}
	return levels
}
