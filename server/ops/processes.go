package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Process is a client: the connections that process.Group counts as one, with what they use. It must not be changed.
type Process struct {
	process.ID
	// Connections has at least one entry. Those with the most configurations come first.
	Connections []*clusterquery.Connection
	clusterquery.Usage
	// Repeated has the subscriptions that Configs leaves out, because another connection subscribes to the same configuration. That
	// happens if several copies of an application run on one host.
	Repeated []clusterquery.ConfigUse
	// Copies is the number of clients that share this address and application, if there are several. Otherwise it is 0.
	Copies int
}

// Clients returns how many clients the process counts as; see clusterquery.SeparatePrograms.
func (p *Process) Clients() int { return max(p.Copies, 1) }

// roleOf returns what a connection with this usage is used for.
func roleOf(u clusterquery.Usage) (r clusterquery.Role) {
	for _, s := range u.Services {
		if !s.Subscribed && (r.Service == "" || s.Key.Name < r.Service) {
			r.Service = s.Key.Name
		}
	}
	if len(u.Configs) > 0 {
		r.Files = func(yield func(config.Key) bool) {
			for _, file := range u.Configs {
				if !yield(file.Key) {
					return
				}
			}
		}
	}
	return r
}

// CountClients returns the number of clients in a list of processes.
func CountClients(list []Process) (n int) {
	for i := range list {
		n += list[i].Clients()
	}
	return n
}

// ClientCounts counts the configurations and services that clients use. Behind is the number of subscriptions that are out of date. Unknown
// is the number of clients on nodes that didn't respond.
type ClientCounts struct{ Configs, Subscribed, Behind, Looping, Unknown int }

// Add counts a process.
func (n *ClientCounts) Add(p *Process) {
	count := func(counter *int, counts bool) {
		if counts {
			*counter++
		}
	}
	n.Configs += len(p.Configs)
	count(&n.Unknown, slices.ContainsFunc(p.Connections, func(c *clusterquery.Connection) bool { return c.Unknown }))
	for _, u := range p.Configs {
		count(&n.Behind, u.State != delivery.InSync)
		count(&n.Looping, u.State == delivery.Looping)
	}
	for _, u := range p.Services {
		count(&n.Subscribed, u.Subscribed)
		count(&n.Behind, u.Behind)
	}
}

// Counts counts what the process uses.
func (p *Process) Counts() (n ClientCounts) {
	n.Add(p)
	return n
}

func (p *Process) add(c *clusterquery.Connection, u clusterquery.Usage) {
	if len(p.Services) == 0 {
		p.Services = slices.Clip(u.Services)
	} else {
		for _, x := range u.Services {
			if !x.Subscribed || !slices.Contains(p.Services, x) {
				p.Services = append(p.Services, x)
			}
		}
	}
	p.Connections = append(p.Connections, c)
	if len(p.Configs) == 0 {
		p.Configs = u.Configs
		return
	}
	for _, x := range u.Configs {
		if i := slices.IndexFunc(p.Configs, func(y clusterquery.ConfigUse) bool { return y.Key == x.Key }); i < 0 {
			p.Configs = append(slices.Clip(p.Configs), x)
		} else if x.State != delivery.InSync {
			p.Repeated, p.Configs = append(p.Repeated, p.Configs[i]), slices.Clone(p.Configs)
			p.Configs[i] = x
		} else {
			p.Repeated = append(p.Repeated, x)
		}
	}
}

// narrow returns the part of a usage that the filters keep. A nil filter keeps everything.
func narrow(u clusterquery.Usage, config func(config.Key) bool, service func(naming.Key) bool) clusterquery.Usage {
	return clusterquery.Usage{
		Configs:  withoutAny(u.Configs, func(x clusterquery.ConfigUse) bool { return config != nil && !config(x.Key) }),
		Services: withoutAny(u.Services, func(x naming.ServiceUse) bool { return service != nil && !service(x.Key) }),
	}
}

// withoutAny is like slices.DeleteFunc for a shared list, which it copies only if it must.
func withoutAny[T any](list []T, unwanted func(T) bool) []T {
	if !slices.ContainsFunc(list, unwanted) {
		return list
	}
	return slices.DeleteFunc(slices.Clone(list), unwanted)
}

func isIdle(u clusterquery.Usage) bool { return len(u.Configs)+len(u.Services) == 0 }

// Processes returns the clients of all nodes in a namespace ("" for all), in no particular order, and the nodes that
// didn't respond. See clusterquery.View for what the caller sees. Names come only from that part.
func (o Clients) Processes(ctx context.Context, c Caller, namespace string) (list []Process, missing []clusterquery.MissingNode) {
	all := o.d.Nodes.Connections(ctx)
	if all.KeptMs == 0 || !o.SeesAll(c, "") {
		return o.group(c, namespace, all), all.Missing
	}
	group := func() []Process { return slices.Clone(o.group(c, namespace, all)) } // Cloning drops the spare capacity before the list is cached.
	return slices.Clone(cached(o.d.processes, uint64(all.KeptMs), group, namespace)), all.Missing
}

// ApplicationsOf returns the application of each connection whose process subscribes to one of `keys`, by the connection's ID. As
// with Readers, a caller who may view or change a file sees these names, even if they are inferred from a service.
func (o Clients) ApplicationsOf(ctx context.Context, c Caller, keys []config.Key) map[string]string {
	names, wanted := make(map[string]string), make(map[config.Key]bool)
	for _, k := range keys {
		wanted[k] = c.seesDelivery(k)
	}
	list, _ := o.Processes(ctx, Caller{d: o.d, mode: system}, "") // a missing node has no listeners either
	for i := range list {
		if p := &list[i]; slices.ContainsFunc(p.Configs, func(u clusterquery.ConfigUse) bool { return wanted[u.Key] }) {
			for _, connection := range p.Connections {
				names[connection.ID] = p.App
			}
		}
	}
	return names
}

// SeesAll reports whether the caller may see all instances and clients of a namespace ("" for all).
func (o Clients) SeesAll(c Caller, namespace string) bool {
	return c.ViewsAllIn(namespace) && ServiceList{o.d, c}.readable(namespace, nil) == nil
}

// CountedMs returns when the latest result of Processes was collected, if there are so many clients that the result is cached for some
// seconds. Otherwise it returns 0.
func (o Clients) CountedMs() int64 { return o.d.Nodes.ConnectionsKeptMs() }

// group combines connections into client processes, and returns the processes that the caller may see in a namespace.
func (o Clients) group(c Caller, namespace string, all clusterquery.Connections) (list []Process) {
	configs := c.configs(auth.View, "")
	services := ServiceList{o.d, c}.readable("", nil)
	type usage struct {
		inScope       clusterquery.Usage
		idle, visible bool
		service       string
		role          clusterquery.Role // of inScope
		// dataIDs is only needed for unnamed connections.
		dataIDs []string
	}
	usages := make([]usage, len(all.Usages))
	for i, u := range all.Usages {
		seen := narrow(u, configs, services)
		x := usage{inScope: seen, idle: isIdle(u), visible: !isIdle(seen)}
		x.service = roleOf(seen).Service
		if namespace != "" {
			x.inScope = narrow(seen, func(k config.Key) bool { return k.Namespace == namespace }, func(k naming.Key) bool { return k.Namespace == namespace })
		}
		x.role = roleOf(x.inScope)
		usages[i] = x
	}
	seesIdle := func(x *clusterquery.Connection) bool {
		if configs == nil {
			return true
		}
		return x.Transport == delivery.GRPC && c.May(auth.View, auth.Resource{Namespace: tenantOf(x), Kind: auth.Configs})
	}
	visible := make([]*clusterquery.Connection, 0, len(all.List))
	reported := make([]process.Connection, 0, len(all.List))
	for i := range all.List {
		x := &all.List[i]
		u := &usages[x.Uses]
		if !u.visible && (!u.idle || !seesIdle(x)) {
			continue
		}
		if u.dataIDs == nil && process.AppName(x.App) == "" {
			for _, file := range narrow(all.Usages[x.Uses], configs, nil).Configs {
				u.dataIDs = append(u.dataIDs, file.Key.DataID)
			}
		}
		visible = append(visible, x)
		reported = append(reported, process.Connection{IP: x.IP, App: x.App, Service: u.service, DataIDs: u.dataIDs, Language: process.LanguageOf(x.SDK)})
	}
	at := make(map[process.ID]int, len(visible))
	list = make([]Process, 0, len(visible))
	for i, id := range process.Group(reported) {
		x := visible[i]
		u := &usages[x.Uses]
		idleInScope := u.idle && (namespace == "" || namespace == tenantOf(x))
		if isIdle(u.inScope) && !idleInScope {
			continue
		}
		j, known := at[id]
		if !known {
			j = len(list)
			at[id] = j
			list = append(list, Process{ID: id})
		}
		list[j].add(x, u.inScope)
	}
	var roles []clusterquery.Role
	for i := range list {
		roles = roles[:0]
		for _, x := range list[i].Connections {
			if !x.Unknown { // the client of a node that doesn't respond may have connected to another node since
				roles = append(roles, usages[x.Uses].role)
			}
		}
		list[i].Copies = len(clusterquery.SeparatePrograms(roles))
		slices.SortFunc(list[i].Connections, func(a, b *clusterquery.Connection) int {
			return cmp.Or(len(usages[b.Uses].inScope.Configs)-len(usages[a.Uses].inScope.Configs), strings.Compare(a.ID, b.ID))
		})
	}
	return list
}

// The periods in which clients count as vanished, and that a rise must last. A shorter one is the surge of a deployment.
const vanishedWithin, surgeWithin = time.Hour, 5 * time.Minute

// peaks returns the highest number of clients that each wanted application had within vanishedWithin, if that has changed.
func (o Clients) peaks(ctx context.Context, wanted func(naming.Key) bool) (map[naming.Key]int, error) {
	pages := slices.DeleteFunc(o.d.Timeline.Pages(clock.Millis(o.d.Clock)-vanishedWithin.Milliseconds(), endOfTime), func(p *timeline.Page) bool {
		return !p.MayHave(string(timeline.Clients))
	})
	ctx, cancel := context.WithTimeout(ctx, max(5*time.Second, o.d.MinTimeout)) // the rest of the page needs no database
	defer cancel()
	minutes, err := o.d.Timeline.Minutes(ctx, pages[len(pages)-pagesWithinLimit(pages):], false)
	peaks := map[naming.Key]int{}
	lastMs := map[naming.Key]int64{}
	isNew := map[naming.Key]bool{}
	// The list of current clients may be cached. Ignore events after it was collected, or the peak would include new
	// clients that the list lacks, and these would seem to have disconnected.
	countedMs := cmp.Or(o.CountedMs(), endOfTime)
	for _, m := range minutes {
		for i := range m.Events {
			e := &m.Events[i]
			if e.Kind != timeline.Clients || e.AtMs > countedMs || !wanted(e.Key) {
				continue
			}
			if lastMs[e.Key] == 0 && e.Before == 0 { // its first clients may have come and gone within this minute
				arrived := slices.DeleteFunc(slices.Sorted(slices.Values(e.Addresses)), func(a string) bool { return a[0] != '+' })
				isNew[e.Key] = true
				peaks[e.Key] = len(slices.Compact(arrived))
			}
			if isNew[e.Key] {
				peaks[e.Key] = max(peaks[e.Key], e.After)
			} else if e.AtMs-lastMs[e.Key] >= surgeWithin.Milliseconds() {
				peaks[e.Key] = max(peaks[e.Key], e.Before)
			}
			lastMs[e.Key] = e.AtMs
		}
	}
	return peaks, err
}

// Peak is the highest number of clients that an application had in one namespace within the last hour.
type Peak struct {
	Clients int
	// WasIdle means that the application's clients were connected, but used no configuration or service in this namespace.
	// That happens, for example, before they first subscribe in another namespace.
	WasIdle bool
}

// Peaks returns the highest number of clients in the last hour for each wanted application whose number of clients has changed. An
// application is included only if the caller may view everything that it uses, and can therefore see all its clients.
func (o Clients) Peaks(ctx context.Context, c Caller, wanted func(naming.Key) bool) (map[naming.Key]Peak, error) {
	all, err := o.peaks(ctx, wanted)
	peaks := make(map[naming.Key]Peak, len(all))
	for k, n := range all {
		if s := o.d.Timeline.Subject(k); c.seesWholeApp(s) {
			peaks[k] = Peak{Clients: n, WasIdle: len(s.Uses)+len(s.Services) == 0}
		}
	}
	return peaks, err
}

// seesWholeApp reports whether the caller may view all services and current configurations of an application.
func (c Caller) seesWholeApp(s *timeline.Subject) bool {
	seen, visible := c.seenApp(s)
	if !visible || len(seen.Services) < len(s.Services) {
		return false
	}
	isHidden := func(u timeline.Use) bool { return u.UntilMs == 0 && !slices.Contains(seen.Configs, u.Key) }
	return !slices.ContainsFunc(s.Uses, isHidden)
}

// IsIn reports whether the process uses a configuration or service of a namespace.
func (p *Process) IsIn(namespace string) bool {
	return slices.ContainsFunc(p.Configs, func(u clusterquery.ConfigUse) bool { return u.Key.Namespace == namespace }) ||
		slices.ContainsFunc(p.Services, func(u naming.ServiceUse) bool { return u.Key.Namespace == namespace })
}

// UsesSame reports whether two processes list the same configurations and services, as most processes of one application do.
func (p *Process) UsesSame(other *Process) bool {
	return slices.Equal(p.Configs, other.Configs) && slices.Equal(p.Services, other.Services)
}

// HasInstance reports whether the process has registered a service instance.
func (p *Process) HasInstance() bool {
	return slices.ContainsFunc(p.Services, func(u naming.ServiceUse) bool { return !u.Subscribed })
}

// LacksChange reports whether the process has not received the current version of a configuration.
func (p *Process) LacksChange() bool {
	return slices.ContainsFunc(p.Configs, func(u clusterquery.ConfigUse) bool { return u.State != delivery.InSync })
}
