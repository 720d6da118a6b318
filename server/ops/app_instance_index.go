package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// InstanceIndex has the instances of a namespace at one moment. It needs no other node, because each node has all registrations.
type InstanceIndex struct {
	list      ServiceList
	byService map[naming.Key][]*AppInstance
}

// Instances returns the instances of a namespace. `problems` is the result of Health.
func (l ServiceList) Instances(namespace string, problems map[naming.Key]ServiceHealth) InstanceIndex {
	return l.indexOf(l.registrations(namespace, "", problems))
}

func (l ServiceList) indexOf(registrations []Registration) InstanceIndex {
	x := InstanceIndex{l, make(map[naming.Key][]*AppInstance)}
	for _, i := range l.combine(registrations) {
		for n := range i.Services {
			if k := i.Services[n].Key; n == 0 || k != i.Services[n-1].Key {
				x.byService[k] = append(x.byService[k], i)
			}
		}
	}
	return x
}

// In returns the instances that are registered in a service, in no particular order. The list must not be changed.
func (x InstanceIndex) In(k naming.Key) []*AppInstance { return x.byService[k] }

// At returns the instance that is registered as `id` in a service. The cluster "" stands for any. If nothing is registered so, the
// result is the instance that has left the address: it has that service and those with an override there, which are all Gone.
// At returns nil if the caller may not read the service.
func (x InstanceIndex) At(k naming.Key, id naming.InstanceID) *AppInstance {
	for _, i := range x.In(k) {
		if i.IP == id.IP && i.Port == id.Port && i.In(k, id.Cluster) != nil {
			return i
		}
	}
	service, isReadable := x.list.Service(k)
	if !isReadable {
		return nil
	}
	gone := x.list.gone(id.IP, func(o *naming.Override) bool { return o.Key.Namespace == k.Namespace && o.Of.Port == id.Port })
	id = service.Resolve(id)
	if !slices.ContainsFunc(gone, func(r Registration) bool { return r.Key == k && r.Of() == id }) {
		gone = append(gone, goneRegistration(k, id, service.Override(id)))
	}
	slices.SortFunc(gone, compareRegistrations)
	return x.list.visible(gone)
}

// InstanceAt is InstanceIndex.At for a single instance, and reads only the registrations of its host. `problems` is the result of Health.
func (l ServiceList) InstanceAt(k naming.Key, id naming.InstanceID, problems map[naming.Key]ServiceHealth) *AppInstance {
	return l.indexOf(l.registrations(k.Namespace, id.IP, problems)).At(k, id)
}

// InstancesOn returns the instances of a host in all namespaces, sorted by namespace and port. It includes those that were drained
// with the host, and are Gone.
func (l ServiceList) InstancesOn(ctx context.Context, ip string) []*AppInstance {
	return l.instancesOn(ip, l.Health(ctx))
}

func (l ServiceList) instancesOn(ip string, problems map[naming.Key]ServiceHealth) []*AppInstance {
	if ip == "" {
		return nil
	}
	list := append(l.combine(l.registrations("", ip, problems)), l.combine(l.gone(ip, hasHostDrain))...)
	slices.SortStableFunc(list, func(a, b *AppInstance) int { return cmp.Or(strings.Compare(a.Namespace, b.Namespace), a.Port-b.Port) })
	return list
}

// registrations returns the registrations in a namespace and with an IP address, sorted by service. "" stands for all. It includes
// the services that the caller may not read.
func (l ServiceList) registrations(namespace, ip string, problems map[naming.Key]ServiceHealth) []Registration {
	type service struct {
		key    naming.Key
		listed []naming.Listing
	}
	var services []service
	total := 0 // counted first, because growing a list of this size costs more than filling it
	l.d.Naming.Queries.Each(func(k naming.Key) bool {
		if namespace != "" && k.Namespace != namespace {
			return true
		}
		if listed := l.d.Naming.Queries.AppendListings(nil, k, ip); len(listed) > 0 {
			services = append(services, service{k, listed})
			total += len(listed)
		}
		return true
	})
	all := make([]Registration, 0, total)
	for _, s := range services {
		verdictOf := verdictsOf(problems[s.key].Instances)
		for n := range s.listed {
			x := &s.listed[n]
			all = append(all, Registration{Key: s.key, Listing: *x, State: registrationState(x, verdictOf(x.Instance))})
		}
	}
	return all
}

// verdictsOf returns a function that looks up the health of an instance. An instance without a verdict is healthy.
func verdictsOf(verdicts []health.Verdict) func(*naming.Instance) health.State {
	if len(verdicts) == 0 {
		return func(*naming.Instance) health.State { return health.Healthy }
	}
	byAddress := make(map[string]health.State, len(verdicts))
	for _, v := range verdicts {
		byAddress[v.Address] = v.State
	}
	return func(i *naming.Instance) health.State {
		if state, isJudged := byAddress[i.Of().Address()]; isJudged {
			return state
		}
		return health.Healthy
	}
}

// gone returns the wanted overrides at an IP address whose instances aren't registered, sorted by service.
func (l ServiceList) gone(ip string, wanted func(*naming.Override) bool) (list []Registration) {
	for _, o := range l.d.Naming.State().OverridesAt(ip) {
		if wanted(o) && !(Service{d: l.d, key: o.Key}).hasInstance(o.Of) {
			list = append(list, goneRegistration(o.Key, o.Of, o))
		}
	}
	slices.SortFunc(list, compareRegistrations)
	return list
}

func goneRegistration(k naming.Key, id naming.InstanceID, o *naming.Override) Registration {
	address := &naming.Instance{IP: id.IP, Port: id.Port, Cluster: id.Cluster, Healthy: true}
	return Registration{Key: k, Listing: naming.Listing{Instance: address, Override: o}, State: InstanceOffline, Gone: true}
}

func compareRegistrations(a, b Registration) int {
	return cmp.Or(a.Key.Compare(b.Key), a.Of().Compare(b.Of()))
}

// combine turns registrations that are sorted by service into the instances of which the caller may read a service.
func (l ServiceList) combine(all []Registration) (list []*AppInstance) {
	keep := l.readable("", nil)
	for _, group := range groupByAddress(all) {
		for _, services := range splitByApplication(group) {
			if i := newAppInstance(services, keep); i != nil {
				list = append(list, i)
			}
		}
	}
	return list
}

// groupByAddress returns the registrations of each address, in the order of `all`.
func groupByAddress(all []Registration) [][]Registration {
	type address struct {
		namespace, ip string
		port          int
	}
	var sizes []int
	groupAt, groupOf := make(map[address]int), make([]int, len(all))
	for n := range all {
		a := address{all[n].Key.Namespace, all[n].IP, all[n].Port}
		at, isKnown := groupAt[a]
		if !isKnown {
			at, groupAt[a] = len(sizes), len(sizes)
			sizes = append(sizes, 0)
		}
		groupOf[n] = at
		sizes[at]++
	}
	groups := make([][]Registration, len(sizes))
	for n, at := range groupOf {
		if sizes[at] == 1 { // most addresses have one service, and need no copy
			groups[at] = all[n : n+1 : n+1]
			continue
		}
		if groups[at] == nil {
			groups[at] = make([]Registration, 0, sizes[at])
		}
		groups[at] = append(groups[at], all[n])
	}
	return groups
}

func (l ServiceList) visible(services []Registration) *AppInstance {
	return newAppInstance(services, l.readable("", nil))
}

// newAppInstance returns the instance with those services that `keep` accepts, or nil if there are none. A nil filter accepts all.
func newAppInstance(services []Registration, keep func(naming.Key) bool) *AppInstance {
	shown := withoutAny(services, func(r Registration) bool { return keep != nil && !keep(r.Key) })
	if len(shown) == 0 {
		return nil
	}
	first := &shown[0]
	return &AppInstance{
		Namespace: first.Key.Namespace, IP: first.IP, Port: first.Port,
		Services: shown, HasHidden: len(shown) < len(services), State: stateOf(shown),
	}
}

// splitByApplication divides the registrations at one address into instances. They stay together unless their clients report different
// names. The port 0 identifies no process: all Dubbo consumers of a host register with it. There, each client is an instance.
func splitByApplication(services []Registration) [][]Registration {
	ownerOf := (*Registration).app
	if services[0].Port == 0 {
		ownerOf = func(r *Registration) string { return cmp.Or(r.Client, &naming.Client{}).ID }
	}
	var owners []string
	for n := range services {
		if owner := ownerOf(&services[n]); owner != "" && !slices.Contains(owners, owner) {
			owners = append(owners, owner)
		}
	}
	if len(owners) < 2 {
		return [][]Registration{services}
	}
	parts := make([][]Registration, len(owners)+1) // the first part has no owner
	for n := range services {
		at := slices.Index(owners, ownerOf(&services[n])) + 1
		parts[at] = append(parts[at], services[n])
	}
	return parts
}

// GoalsFor returns the goals that change all services of an instance alike, in the order of its Services. It returns a Denied fault
// if the instance has services that the caller may not read, because they would keep getting calls.
func (s Services) GoalsFor(c Caller, i *AppInstance, goal naming.Goal, force bool) ([]InstanceGoal, error) {
	if i.HasHidden {
		return nil, c.refusedForHidden(i.Address())
	}
	goals := make([]InstanceGoal, len(i.Services))
	for n := range i.Services {
		goals[n] = InstanceGoal{Key: i.Services[n].Key, ID: i.Services[n].Of(), Goal: goal, Force: force}
	}
	return goals, nil
}

// KeepServing returns how many instances other than `leaving` serve requests, in the one of their services that has the fewest. Unlike
// the guard of the last instance, it doesn't count those that fail their health checks or have no contact. `problems` is the result
// of Health.
func (l ServiceList) KeepServing(leaving []InstanceGoal, problems map[naming.Key]ServiceHealth) int {
	byService := make(map[naming.Key][]naming.InstanceID)
	for n := range leaving {
		byService[leaving[n].Key] = append(byService[leaving[n].Key], leaving[n].ID)
	}
	var counts []int
	var listed []naming.Listing
	for k, ids := range byService {
		count, verdictOf := 0, verdictsOf(problems[k].Instances)
		listed = l.d.Naming.Queries.AppendListings(listed[:0], k, "")
		for _, x := range listed {
			isOnline := registrationState(&x, verdictOf(x.Instance)) == InstanceOnline
			if isOnline && x.Weight > 0 && !slices.Contains(ids, x.Of()) {
				count++
			}
		}
		counts = append(counts, count)
	}
	if counts == nil {
		return 0
	}
	return slices.Min(counts)
}

// MayChange reports whether the caller may change all services of an instance.
func (s Services) MayChange(c Caller, i *AppInstance) bool {
	return !i.HasHidden && !slices.ContainsFunc(i.Services, func(r Registration) bool { return !c.May(auth.Write, auth.OfService(r.Key)) })
}

func (c Caller) refusedForHidden(address string) error {
	denial := fault.New(fault.Denied, "permission denied: %s also has instances of services that you may not read", address)
	return c.refused(auth.All(auth.Services), denial.WithCode(auth.CodeMayNot))
}
