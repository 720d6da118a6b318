package activityview

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// servicesName returns the name of a row about these services: the name of the only one, or else their number. It sorts `keys`.
func (b builder) servicesName(keys []naming.Key) string {
	slices.SortFunc(keys, naming.Key.Compare)
	if keys = slices.Compact(keys); len(keys) > 1 {
		return i18n.Fill(b.w.Services, b.Count(len(keys)))
	}
	return keys[0].Name
}

// repeatedInstances counts the arrivals and departures of the events that an earlier event has for the same address. They
// belong to further services of an instance, or to an instance that came or went again.
func repeatedInstances(members []ops.Occurrence) (repeated timeline.Event) {
	seed, seen := maphash.MakeSeed(), make(map[uint64]bool)
	for _, m := range members {
		if m.Event == nil || m.Event.Kind != timeline.Instances {
			continue
		}
		var again timeline.Event
		for _, entry := range m.Event.Addresses {
			hash := maphash.Comparable(seed, [2]string{m.Event.Key.Namespace, entry})
			if seen[hash] {
				again.Note(entry[0], nil)
			}
			seen[hash] = true
		}
		// An event stores only its first addresses. If all of them are repeated, the others presumably are, too.
		if again.Up+again.Down+again.Offline == timeline.MaxAddresses {
			again = *m.Event
		}
		repeated.Up, repeated.Down, repeated.Offline = repeated.Up+again.Up, repeated.Down+again.Down, repeated.Offline+again.Offline
	}
	return repeated
}

// sameInstancesWithinMs is the longest time between the events of two services for which the feed shows them in one row.
const sameInstancesWithinMs = 10_000

// joinServices merges the feed rows that say the same about the same instances, as when a process with several services
// crashes. The newest row then lists the services, and `joined` is set at the indexes of the others.
func (b builder) joinServices(out []views.Row, rows []ops.ActivityRow, joined []bool) {
	newest := make(map[string]int) // by what the row says
	services := make(map[int][]naming.Key)
	for i := range rows {
		e, r := rows[i].Event, &out[i]
		isOfInstances := e != nil && e.Kind == timeline.Instances && len(r.Addresses) > 0
		if joined[i] || !isOfInstances {
			continue
		}
		says := strings.Join(append(slices.Sorted(slices.Values(r.Addresses)), e.Key.Namespace, r.Text, r.Summary, r.More), "\n")
		at, isKnown := newest[says]
		if isKnown && rows[at].Ms-rows[i].Ms <= sameInstancesWithinMs && !slices.Contains(services[at], e.Key) {
			joined[i], out[at].Marked = true, out[at].Marked || r.Marked
		} else {
			at, newest[says] = i, i
		}
		services[at] = append(services[at], e.Key)
	}
	for at, keys := range services {
		if len(keys) == 1 {
			continue
		}
		r := &out[at]
		r.Name, r.Links = b.servicesName(keys), nil
		for _, k := range keys[:min(len(keys), maxMembers)] {
			r.Members = append(r.Members, views.Link{Href: page.ServiceURL(page.PathService, k), Text: k.Name})
		}
	}
}
