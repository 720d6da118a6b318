package applications

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// Tally counts the instances of an application or service. An address counts once, however many services it has.
type Tally struct {
	// Instances is the number of instances that should be serving requests. It includes the Healthy instances, the Unclear instances, whose
	// health is unknown, and the Lost instances, which failed and are no longer registered.
	Instances, Healthy, Unclear, Lost int
	Offline                           int
	// Absent counts the instances that should be serving, but with whose clients no node is in contact.
	Absent int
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

// Failing counts the instances that are lost or known to be unhealthy.
func (t *Tally) Failing() int { return t.Instances - t.Healthy - t.Unclear }

// IsFailing reports whether there is an open incident, an unreachable service, a failing instance or a failed start.
func (t *Tally) IsFailing() bool {
	return t.Incident || t.Unreachable || t.Failing()+t.FailedStarts > 0
}

// Instance is one IP address and port of an application in one namespace. It may be registered in several services.
type Instance struct {
	// Instance and State describe how the address is registered in one service, and Key names that service. If the address
	// has several services, the one where its state is worst is used; in a tie, the one with the application's name. State
	// is health.Left if the instance is offline in all services.
	*naming.Instance
	Key   naming.Key
	State health.State
	// Services is the number of services in which the instance is registered, and Offline the number of services in which it is offline.
	Services, Offline int
	// NoContact is how long no node has been in contact with the client, 0 if one is.
	NoContact time.Duration
}

// worseStates lists the states of an instance from the least to the most serious.
var worseStates = []health.State{health.Left, health.Healthy, health.Unknown, health.Failing}

// add merges the registration of the same address in another service.
func (i *Instance) add(other Instance, app string) {
	i.Services++
	i.Offline += other.Offline
	i.NoContact = max(i.NoContact, other.NoContact)
	worse := slices.Index(worseStates, other.State) - slices.Index(worseStates, i.State)
	if worse > 0 || worse == 0 && other.Key.Name == app {
		i.Instance, i.Key, i.State = other.Instance, other.Key, other.State
	}
}

// Tallies lists and counts the instances that a caller may view. It caches results, so create a new one for each request.
type Tallies struct {
	services            ops.ServiceList
	problems            map[naming.Key]ops.ServiceHealth
	passed, unreachable func() map[naming.Key]bool
}

// NewTallies returns the Tallies for the services in l. `problems` is the result of l.Health. `callers` is the result of
// the function List: the applications whose subscriptions are checked for Tally.Unreachable.
func NewTallies(ctx context.Context, l ops.ServiceList, problems map[naming.Key]ops.ServiceHealth, callers []*Application) Tallies {
	passed := sync.OnceValue(func() map[naming.Key]bool { return l.Passed(ctx) })
	unreachable := sync.OnceValue(func() map[naming.Key]bool { return calledInVain(ctx, l, callers) })
	return Tallies{l, problems, passed, unreachable}
}

// Of wraps a single service in an Application that has no clients, and counts the service's instances.
func (t Tallies) Of(k naming.Key) *Application {
	a := &Application{Name: k.Name, Provides: []naming.Key{k}}
	a.Tally = t.count(a)
	return a
}

// Instances returns the instances of an application, in no particular order.
func (t Tallies) Instances(a *Application) []Instance {
	list, _ := t.instances(a)
	return list
}

// instances is like Instances, and also returns the number of instances in each service of a.Provides.
func (t Tallies) instances(a *Application) (list []Instance, counts []int) {
	type address struct {
		namespace string
		id        naming.InstanceID
	}
	at := make(map[address]int)
	for _, k := range a.Provides {
		registered, absent := t.registered(a, k)
		counts = append(counts, len(registered))
		list = slices.Grow(list, max(len(registered)-len(list), 0))
		verdicts := make(map[string]health.State)
		for _, v := range t.problems[k].Instances {
			verdicts[v.Address] = v.State
		}
		for _, i := range registered {
			x := Instance{Instance: i, Key: k, State: stateOf(i, verdicts), Services: 1, NoContact: absent[i.Of()]}
			if !i.Enabled {
				x.Offline = 1
			}
			if len(a.Provides) > 1 {
				key := address{k.Namespace, i.Of()}
				if n, known := at[key]; known {
					list[n].add(x, a.Name)
					continue
				}
				at[key] = len(list)
			}
			list = append(list, x)
		}
	}
	return list, counts
}

func stateOf(i *naming.Instance, verdicts map[string]health.State) health.State {
	switch {
	case !i.Enabled:
		return health.Left
	case !i.Healthy:
		return health.Failing
	case len(verdicts) == 0:
		return health.Healthy
	}
	if state, isJudged := verdicts[i.Of().Address()]; isJudged {
		return state
	}
	return health.Healthy
}

// registered returns the instances that an application has in one of its services, and the result of ops.Service.Absent.
func (t Tallies) registered(a *Application, k naming.Key) ([]*naming.Instance, map[naming.InstanceID]time.Duration) {
	service, isReadable := t.services.Service(k)
	if !isReadable {
		return nil, nil
	}
	all, absent := service.Instances(""), service.Absent()
	if len(absent) > 0 {
		all = service.KnownInstances() // some may be from before a restart
	}
	if !a.shared[k] {
		return all, absent
	}
	connections := a.ByConnection()
	own := make(map[naming.InstanceID]bool)
	for _, p := range service.Publishers() {
		for _, i := range p.Instances {
			own[i.Of()] = own[i.Of()] || connections[p.Client.ID] != nil
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(i *naming.Instance) bool { return !own[i.Of()] }), absent
}

// count counts the instances of an application by their state. It ignores the lost instances of a service that several
// applications provide, because it is unknown to which application those instances belonged.
func (t Tallies) count(a *Application) (n Tally) {
	list, counts := t.instances(a)
	for _, i := range list {
		switch i.State {
		case health.Left:
			n.Offline++
			continue
		case health.Healthy:
			n.Healthy++
		case health.Unknown:
			n.Unclear++
		}
		if i.NoContact > 0 {
			n.Absent++
		}
		n.Instances++
		n.Checked = n.Checked || t.isProbed(&i)
	}
	lost := make(map[string]int) // number of lost instances by namespace
	for at, k := range a.Provides {
		h := t.problems[k]
		n.Incident = n.Incident || h.Incident
		n.Unreachable = n.Unreachable || t.unreachable()[k]
		n.Checked = n.Checked || n.Healthy > 0 && t.passed()[k]
		if h.Lost+h.FailedStarts > 0 && !a.shared[k] {
			stillLost := min(h.Lost, h.Expected-counts[at]) // An instance may have returned since the service's health was read.
			lost[k.Namespace] = max(lost[k.Namespace], stillLost)
			n.FailedStarts = max(n.FailedStarts, h.FailedStarts)
		}
	}
	for _, count := range lost {
		n.Lost += count
	}
	n.Instances += n.Lost
	return n
}

// isProbed reports whether the server checks an instance's health itself: the instance is persistent, and its cluster within the service
// has a health check.
func (t Tallies) isProbed(i *Instance) bool {
	if i.Ephemeral {
		return false
	}
	service, isReadable := t.services.Service(i.Key)
	return isReadable && service.Cluster(i.Cluster).Checker.Type != naming.CheckNone
}
