package applications

import (
	"context"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// Tally counts the instances of an application or service.
type Tally struct {
	ops.InstanceCounts
	// Lost is the number of instances that failed and are no longer registered. They count in Instances and in Failing.
	Lost int
	// FailedStarts is the number of processes that can't start.
	FailedStarts int
	// Incident means that one of the services has an open incident.
	Incident bool
	// Unreachable means that one of the services has subscribers, but all its instances are offline, unhealthy or have the weight 0.
	Unreachable bool
	// Checked means that a health check covers at least one of the instances. Otherwise, an instance that counts as Healthy is only
	// known to be running.
	Checked bool
}

// IsFailing reports whether there is an open incident, an unreachable service, a failing instance or a failed start.
func (t *Tally) IsFailing() bool {
	return t.Incident || t.Unreachable || t.Failing()+t.FailedStarts > 0
}

// Tallies lists and counts the instances that a caller may view. It caches results, so create a new one for each request.
type Tallies struct {
	services            ops.ServiceList
	problems            map[naming.Key]ops.ServiceHealth
	passed, unreachable func() map[naming.Key]bool
	indexes             map[string]ops.InstanceIndex // by namespace
}

// NewTallies returns the Tallies for the services in l. `problems` is the result of l.Health. `callers` is the result of
// the function List: the applications whose subscriptions are checked for Tally.Unreachable.
func NewTallies(ctx context.Context, l ops.ServiceList, problems map[naming.Key]ops.ServiceHealth, callers []*Application) Tallies {
	passed := sync.OnceValue(func() map[naming.Key]bool { return l.Passed(ctx) })
	unreachable := sync.OnceValue(func() map[naming.Key]bool { return calledInVain(ctx, l, callers) })
	return Tallies{l, problems, passed, unreachable, make(map[string]ops.InstanceIndex)}
}

// Of wraps a single service in an Application that has no clients, and counts the service's instances.
func (t Tallies) Of(k naming.Key) *Application {
	a := &Application{Name: k.Name, Provides: []naming.Key{k}}
	t.fill(a)
	return a
}

// in returns the instances that are registered in a service.
func (t Tallies) in(k naming.Key) []*ops.AppInstance {
	index, isKnown := t.indexes[k.Namespace]
	if !isKnown {
		index = t.services.Instances(k.Namespace, t.problems)
		t.indexes[k.Namespace] = index
	}
	return index.In(k)
}

// instancesOf returns the instances in the services of an application. In a service that several applications provide, these are only
// the instances that its own clients have registered.
func (t Tallies) instancesOf(a *Application) (list []*ops.AppInstance) {
	if len(a.Provides) == 1 && len(a.shared) == 0 {
		return slices.Clone(t.in(a.Provides[0]))
	}
	connections := sync.OnceValue(a.ByConnection)
	isOwn := func(r ops.Registration) bool { return r.Client != nil && connections()[r.Client.ID] != nil }
	isListed := make(map[*ops.AppInstance]bool)
	for _, k := range a.Provides {
		for _, i := range t.in(k) {
			if !isListed[i] && (!a.shared[k] || slices.ContainsFunc(i.Services, isOwn)) {
				list, isListed[i] = append(list, i), true
			}
		}
	}
	return list
}

// fill sets the instances of an application, and counts them.
func (t Tallies) fill(a *Application) {
	a.Fleet = t.instancesOf(a)
	a.Tally = t.count(a)
}

// count counts the instances of an application by their state. It ignores the lost instances of a service that several
// applications provide, because it is unknown to which application those instances belonged.
func (t Tallies) count(a *Application) Tally {
	n := Tally{InstanceCounts: ops.CountInstances(a.Fleet), Checked: slices.ContainsFunc(a.Fleet, t.isProbed)}
	lost := make(map[string]int) // number of lost instances by namespace
	for _, k := range a.Provides {
		h := t.problems[k]
		n.Incident = n.Incident || h.Incident
		n.Unreachable = n.Unreachable || t.unreachable()[k]
		n.Checked = n.Checked || n.Healthy > 0 && t.passed()[k]
		if h.Lost+h.FailedStarts > 0 && !a.shared[k] {
			lost[k.Namespace] = max(lost[k.Namespace], t.lostIn(k))
			n.FailedStarts = max(n.FailedStarts, h.FailedStarts)
		}
	}
	for _, count := range lost {
		n.Lost += count
	}
	n.Instances += n.Lost
	return n
}

// lostIn counts the lost instances of a service. One may have returned since the service's health was read.
func (t Tallies) lostIn(k naming.Key) int {
	h := t.problems[k]
	return max(0, min(h.Lost, h.Expected-len(t.in(k))))
}

// ByService counts the instances of an application in each service that it provides, by the state that they have there.
func (t Tallies) ByService(a *Application) map[naming.Key]Tally {
	counts, all := ops.CountByService(a.Fleet), make(map[naming.Key]Tally, len(a.Provides))
	for _, k := range a.Provides {
		n := Tally{InstanceCounts: counts[k], Incident: t.problems[k].Incident, Unreachable: t.unreachable()[k]}
		if !a.shared[k] {
			n.Lost = t.lostIn(k)
			n.Instances += n.Lost
		}
		all[k] = n
	}
	return all
}

// isProbed reports whether the server checks an instance's health itself: the instance is persistent and not offline, and its cluster
// within the service has a health check.
func (t Tallies) isProbed(i *ops.AppInstance) bool {
	return slices.ContainsFunc(i.Services, func(r ops.Registration) bool {
		if r.Ephemeral || !r.Enabled {
			return false
		}
		service, _ := t.services.Service(r.Key) // an instance has only the services that the caller may read
		return service.Cluster(r.Cluster).Checker.Type != naming.CheckNone
	})
}
