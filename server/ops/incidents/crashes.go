package incidents

import (
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Crash is an instance that stopped serving without a clean shutdown, and that nothing replaced within health.FailAfter.
type Crash struct {
	Key      naming.Key
	Instance *naming.Instance
	AtMs     int64

	confirmed bool
}

// maxCrashes limits the crashes that a service remembers.
const maxCrashes = 10_000

// noteCrashes reports the crashes of the last window. Call it after the trackers have seen the changes. Followers do
// the same, so that a new leader misses none.
func (r *Recorder) noteCrashes(nowMs int64, changes map[naming.Key]*naming.Turnover) {
	for k, c := range changes {
		list := withoutReplaced(r.crashes[k], c.Gained)
		// A deployment that starts the new instances first leaves none missing, even if the old ones don't deregister.
		missing := 0
		if t := r.services[k]; t != nil {
			missing = max(t.expected(nowMs)-t.serving, 0)
		}
		for _, i := range c.Lost[:min(len(c.Lost), missing, maxCrashes-len(list))] {
			list = append(list, Crash{Key: k, Instance: i, AtMs: nowMs})
		}
		r.crashes[k] = list
	}
	var confirmed []Crash
	for _, k := range slices.SortedFunc(maps.Keys(r.crashes), naming.Key.Compare) { // in order, because notifications cut the list
		list := r.crashes[k]
		kept := list[:0]
		for _, x := range list {
			ageMs := nowMs - x.AtMs
			isDue := !x.confirmed && ageMs >= health.FailAfter.Milliseconds()
			if ageMs > health.FailureWindow.Milliseconds() || isDue && r.cfg.Naming.HasLeft(k, x.Instance) {
				continue
			}
			x.confirmed = x.confirmed || isDue
			kept = append(kept, x)
			if x.confirmed {
				confirmed = append(confirmed, x)
			}
		}
		r.crashes[k] = kept
		if len(kept) == 0 {
			delete(r.crashes, k)
		}
	}
	if r.cfg.Crashed != nil {
		r.cfg.Crashed(&confirmed)
	}
}

// withoutReplaced removes the instances that are back. Each other new instance replaces the oldest unconfirmed crash.
func withoutReplaced(list []Crash, gained []*naming.Instance) []Crash {
	if len(list) == 0 {
		return list
	}
	isNew := make(map[naming.InstanceID]bool, len(gained))
	for _, i := range gained {
		isNew[i.Of()] = true
	}
	before := len(list)
	list = slices.DeleteFunc(list, func(x Crash) bool { return isNew[x.Instance.Of()] })
	spare := len(gained) - (before - len(list))
	return slices.DeleteFunc(list, func(x Crash) bool {
		if x.confirmed || spare <= 0 {
			return false
		}
		spare--
		return true
	})
}
