// Package applications groups clients and instances into applications, counts their healthy instances, and finds the services that they
// subscribe to but that have no usable provider. It reaches data only through the exported operations of package ops, which decide what a
// caller may view.
package applications

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Application groups the clients that have the same application name. If a client reports no name, process.Group infers
// one, for example from the service that the client registers. Clients whose name can't be inferred form the
// application "".
type Application struct {
	Name    string
	Clients []*ops.Process
	ops.ClientCounts
	// Fleet has the instances, in no particular order, and Tally counts them.
	Fleet []*ops.AppInstance
	Tally
	// Files has the configurations that the application uses, Provides the services in which it registers instances, and Uses the services
	// that it subscribes to. All three are sorted.
	Files          []config.Key
	Provides, Uses []naming.Key
	// shared marks the services in Provides that other applications provide, too. Provides also includes the services in which the
	// application has lost its instances.
	shared map[naming.Key]bool
	// GoneMs is when the application lost its last client. It is 0 if the application has clients, or if the time isn't known yet.
	GoneMs int64
	// Vanished is the number of clients that the application has lost since its peak in the last hour. It is 0 if a node did not respond.
	// It is also 0 for an application that registers instances, because the instances show more reliably whether it failed or was scaled
	// down.
	Vanished int
	// Changed is the application's most recently changed configuration, and ChangedMs is the time of that change, or 0 if there is none.
	Changed   config.Key
	ChangedMs int64
}

// OnlyService returns the application's service, if the application provides exactly one service and no other application provides it. The
// same group and name in several namespaces count as one service.
func (a *Application) OnlyService() (k naming.Key, ok bool) {
	if len(a.Provides) == 0 || len(a.shared) > 0 {
		return k, false
	}
	k = a.Provides[0]
	return k, !slices.ContainsFunc(a.Provides, func(other naming.Key) bool { return other.Name != k.Name || other.Group != k.Group })
}

// ByConnection returns the application's clients by the IDs of their connections.
func (a *Application) ByConnection() map[string]*ops.Process {
	all := make(map[string]*ops.Process, len(a.Clients))
	for _, p := range a.Clients {
		for _, c := range p.Connections {
			all[c.ID] = p
		}
	}
	return all
}

// withKey adds a key to a sorted list, unless the list already contains the key.
func withKey[K any](list []K, k K, compare func(a, b K) int) []K {
	if at, found := slices.BinarySearchFunc(list, k, compare); !found {
		return slices.Insert(list, at, k)
	}
	return list
}

// ClientCount returns the number of its clients. Several copies on one host are one entry of Clients, but each counts.
func (a *Application) ClientCount() (n int) {
	for _, p := range a.Clients {
		n += p.Clients()
	}
	return n
}

func (a *Application) add(p *ops.Process) {
	a.Clients = append(a.Clients, p)
	a.Add(p)
	if len(a.Clients) > 1 && p.UsesSame(a.Clients[len(a.Clients)-2]) {
		return
	}
	for _, u := range p.Configs {
		a.Files = withKey(a.Files, u.Key, compareNames)
	}
	for _, u := range p.Services {
		if u.Subscribed {
			a.Uses = withKey(a.Uses, u.Key, naming.Key.Compare)
		} else {
			a.Provides = withKey(a.Provides, u.Key, naming.Key.Compare)
		}
	}
}

// severity orders applications: the lowest value needs attention most.
func (a *Application) severity() int {
	switch {
	case a.Incident:
		return 0
	case a.Healthy < a.Instances:
		return 1
	case a.Vanished+a.FailedStarts > 0:
		return 2
	case len(a.Clients) == 0:
		return 3
	case a.Behind > 0:
		return 4
	case a.Unknown > 0:
		return 5
	}
	return 6
}

// List returns the applications of a namespace, by grouping the clients of ops.Clients.Processes. Applications with problems come first.
// `problems` is the result of ops.ServiceList.Health for the same caller.
func List(ctx context.Context, o *ops.Ops, c ops.Caller, namespace string, problems map[naming.Key]ops.ServiceHealth) ([]*Application, []clusterquery.MissingNode) {
	apps, _, missing := ListWithTallies(ctx, o, c, namespace, problems)
	return apps, missing
}

// ListWithTallies is like List. It also returns the Tallies that have counted the applications, so that a caller can count single
// services without reading all instances again.
func ListWithTallies(
	ctx context.Context, o *ops.Ops, c ops.Caller, namespace string, problems map[naming.Key]ops.ServiceHealth,
) ([]*Application, Tallies, []clusterquery.MissingNode) {
	list, missing := o.Clients.Processes(ctx, c, namespace)
	apps := groupByName(list)
	addVanished(o, c, namespace, apps, problems)
	services, all := o.Services.Visible(c), slices.Collect(maps.Values(apps))
	if len(missing) == 0 {
		countVanished(ctx, o, c, namespace, apps)
	}
	// markShared must run after countVanished, because it can remove all services from a stopped application.
	// countVanished would then mistake that application for one that never registers instances, and report its clients as
	// lost.
	markShared(apps)
	joinNamesakes(apps, Unprovided(services, namespace, all, problems))
	tallies := NewTallies(ctx, services, problems, all)
	for _, a := range apps {
		tallies.fill(a)
		for _, k := range a.Files {
			if ms := o.Configs.ChangedMs(c, k); ms > a.ChangedMs {
				a.Changed, a.ChangedMs = k, ms
			}
		}
	}
	return slices.SortedFunc(maps.Values(apps), func(a, b *Application) int {
		return cmp.Or(cmp.Compare(a.severity(), b.severity()), strings.Compare(a.Name, b.Name))
	}), tallies, missing
}

func groupByName(list []ops.Process) map[string]*Application {
	apps := make(map[string]*Application, len(list)/4)
	for i := range list {
		p := &list[i]
		if apps[p.App] == nil {
			apps[p.App] = &Application{Name: p.App}
		}
		apps[p.App].add(p)
	}
	return apps
}

// Unprovided returns the sorted services of a namespace ("" for all) that none of `apps` provides. It includes services that no
// longer exist, if `problems` reports lost instances or failed starts for them.
func Unprovided(l ops.ServiceList, namespace string, apps []*Application, problems map[naming.Key]ops.ServiceHealth) (keys []naming.Key) {
	provided := make(map[naming.Key]bool, len(apps))
	for _, a := range apps {
		for _, k := range a.Provides {
			provided[k] = true
		}
	}
	filter := naming.Filter{Namespace: namespace, AllNamespaces: namespace == "", Remembered: true, Keep: func(k naming.Key) bool { return !provided[k] }}
	found, _ := l.Catalog(filter, 1, math.MaxInt)
	for i := range found {
		keys = append(keys, found[i].Key)
	}
	for k, h := range problems {
		if h.Lost+h.FailedStarts > 0 && !provided[k] && k.Namespace == cmp.Or(namespace, k.Namespace) {
			keys = append(keys, k)
		}
	}
	slices.SortFunc(keys, naming.Key.Compare)
	return slices.Compact(keys)
}

// joinNamesakes treats an application that registers no instances as the provider of the first service in `unprovided`
// with the same name. For example, a sidecar probably registers the service "orders" for the application "orders". If the
// application uses any configurations or services, one of them must be in that service's namespace.
func joinNamesakes(apps map[string]*Application, unprovided []naming.Key) {
	for _, k := range unprovided {
		a := apps[k.Name]
		if a == nil || len(a.Provides) > 0 {
			continue
		}
		hasFile := slices.ContainsFunc(a.Files, func(file config.Key) bool { return file.Namespace == k.Namespace })
		calls := slices.ContainsFunc(a.Uses, func(used naming.Key) bool { return used.Namespace == k.Namespace })
		if hasFile || calls || len(a.Files)+len(a.Uses) == 0 {
			a.Provides = []naming.Key{k}
		}
	}
}

// addVanished adds what the current clients don't show: the applications that had clients in the last days but have none now, and the
// services in which an application has lost its instances.
func addVanished(o *ops.Ops, c ops.Caller, namespace string, apps map[string]*Application, problems map[naming.Key]ops.ServiceHealth) {
	hasLost := func(k naming.Key) bool { return problems[k].Lost > 0 }
	lacksClients := func(name string) bool { return apps[name] == nil || len(apps[name].Clients) == 0 }
	for _, seen := range o.Activity.AppsMatching(c, namespace, lacksClients, hasLost) {
		a := apps[seen.Name]
		if a == nil {
			a = &Application{Name: seen.Name}
			apps[seen.Name] = a
		}
		for _, k := range seen.Services {
			if len(a.Clients) == 0 || hasLost(k) {
				a.Provides = withKey(a.Provides, k, naming.Key.Compare)
			}
		}
		if len(a.Clients) > 0 {
			continue
		}
		a.GoneMs = max(a.GoneMs, seen.GoneMs)
		for _, k := range seen.Configs {
			a.Files = withKey(a.Files, k, compareNames)
		}
	}
}

// markShared marks the services that several applications provide. An application without clients no longer counts as the provider of a
// service that a running application provides.
func markShared(apps map[string]*Application) {
	running, gone := make(map[naming.Key]int, len(apps)), make(map[naming.Key]int)
	for _, a := range apps {
		for _, k := range a.Provides {
			if len(a.Clients) > 0 {
				running[k]++
			} else {
				gone[k]++
			}
		}
	}
	for _, a := range apps {
		if len(a.Clients) == 0 {
			a.Provides = slices.DeleteFunc(a.Provides, func(k naming.Key) bool { return running[k] > 0 })
		}
		for _, k := range a.Provides {
			if cmp.Or(running[k], gone[k]) == 1 {
				continue
			}
			if a.shared == nil {
				a.shared = make(map[naming.Key]bool)
			}
			a.shared[k] = true
		}
	}
}

// countVanished sets Application.Vanished, the number of recently lost clients, for the applications that register no instances.
func countVanished(ctx context.Context, o *ops.Ops, c ops.Caller, namespace string, apps map[string]*Application) {
	peaks, err := o.Clients.Peaks(ctx, c, func(k naming.Key) bool {
		a := apps[k.Name]
		return a != nil && len(a.Provides) == 0 && k.Namespace == cmp.Or(namespace, k.Namespace)
	})
	if err != nil {
		for _, a := range apps {
			a.Unknown = len(a.Clients)
		}
	}
	for k, peak := range peaks {
		a, missing := apps[k.Name], peak.Clients
		for _, p := range a.Clients {
			if peak.WasIdle || p.IsIn(k.Namespace) || len(p.Configs)+len(p.Services) == 0 {
				missing--
			}
		}
		// Take the largest loss in any namespace. A sum would count a client twice if it uses two namespaces.
		a.Vanished = max(a.Vanished, missing)
	}
}

// Diagnose returns the problems that ops.Clients.Diagnose finds in the applications from List. It also reports their subscriptions to
// services that have no provider.
func Diagnose(ctx context.Context, o *ops.Ops, c ops.Caller, namespace string, apps []*Application, wanted func(string) bool) map[string][]ops.Problem {
	providers := CheckProviders(ctx, o.Services.Visible(c))
	list := make([]ops.AppUsage, len(apps))
	for i, a := range apps {
		list[i] = ops.AppUsage{Name: a.Name, Clients: a.Clients, Files: a.Files}
		if wanted(a.Name) {
			list[i].WithoutProvider = providers.Matches(a.Clients...)
		}
	}
	return o.Clients.Diagnose(ctx, c, namespace, list, wanted)
}

func compareNames(a, b config.Key) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.DataID, b.DataID))
}
