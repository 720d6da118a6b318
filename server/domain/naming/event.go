package naming

import (
	"sync"

	"github.com/nacre-server/nacre/server/base/fuzzy"
)

// EventKind is the kind of an Event.
type EventKind uint8

// The kinds of events.
const (
	// ServiceAppeared means that a service got its first instance. ServiceGone means that it lost its last one.
	ServiceAppeared EventKind = iota
	ServiceGone
	// InstanceUp means that an instance was registered or became healthy. InstanceDown means that it was
	// registered as unhealthy or became unhealthy.
	InstanceUp
	InstanceDown
	InstanceChanged
	InstanceRemoved
	// InstanceOverridden means that the effective values of an instance changed, because its override changed or a
	// drain took effect.
	InstanceOverridden
	// ServiceDescribed means that the settings of a service changed. ServiceRemoved means that the service was
	// removed.
	ServiceDescribed
	ServiceRemoved
)

// Event is a change in the registry, for display and notification.
type Event struct {
	AtMs int64
	Kind EventKind
	Key  Key
	// The field `Of` and the fields after it describe the instance, with its override applied.
	Of               InstanceID
	Healthy, Enabled bool
	Weight           float64
	// Node is the node that owns the instance's client; "" for persistent instances.
	Node string
	// Detail describes the change in words. By is the actor.
	Detail, By string
}

// maxEvents is the maximum number of events in the queue while Config.Events is busy. Further events are
// dropped, except ServiceAppeared and ServiceGone, because fuzzy watches need them.
const maxEvents = 65_536

// maxSpareCapacity is the largest capacity of a list that is reused.
const maxSpareCapacity = 256

// eventQueue accepts events while locks are held, and delivers them later, in order and without locks.
type eventQueue struct {
	mu    sync.Mutex
	list  []Event
	spare []Event // empty, reused as the next list
	busy  bool    // a goroutine is delivering events
}

func (q *eventQueue) add(r *Registry, e Event) {
	ofService := e.Kind <= ServiceGone
	if (r.cfg.Events == nil || r.loading.Load() != 0) && !ofService {
		return
	}
	e.AtMs = r.wall()
	q.mu.Lock()
	if len(q.list) < maxEvents || ofService {
		q.list = append(q.list, e)
	}
	q.mu.Unlock()
}

// flush delivers all queued events, including those that are added in the meantime. It does nothing if
// another goroutine is delivering.
func (q *eventQueue) flush(r *Registry) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.busy || len(q.list) == 0 {
		return
	}
	q.busy = true
	for len(q.list) > 0 {
		list := q.list
		q.list, q.spare = q.spare, nil
		q.mu.Unlock()
		for _, e := range list {
			if e.Kind <= ServiceGone {
				r.fuzzy.Changed(e.Key, e.Kind == ServiceAppeared)
			}
			if r.cfg.Events != nil && !(e.Kind == ServiceAppeared && r.loading.Load() != 0) {
				r.cfg.Events(e)
			}
		}
		q.mu.Lock()
		if cap(list) <= maxSpareCapacity {
			clear(list)
			q.spare = list[:0]
		}
	}
	q.busy = false
}

// Watch starts a watch of the services that have instances and match a pattern; see fuzzy.Index.
func (r *Registry) Watch(p fuzzy.Pattern, known []Key, initial bool, notify func()) (w fuzzy.Watch[Key], over bool, err error) {
	return r.fuzzy.Watch(p, known, initial, r.Queries.Each, notify)
}
