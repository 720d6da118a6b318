package ops

import (
	"context"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// readerFleet implements readers.Fleet with the result of Clients.Processes.
type readerFleet struct {
	d      *Deps
	answer func() ([]Process, []clusterquery.MissingNode)
	byApp  func() map[string]*runningApp
	byHost func() map[string][]*Process
}

// runningApp is what the clients of an application use.
type runningApp struct {
	files      map[config.Key]bool
	namespaces map[string]bool
	last       *Process
	// oldestStartMs has the lowest Process.oldestStartMs in each namespace. The key is "" for processes that are in none.
	oldestStartMs map[string]int64
}

// Fleet returns the clients that the caller may see, for the record of readers. It asks the nodes when it is first used.
func (o Clients) Fleet(ctx context.Context, c Caller) readers.Fleet { return o.fleet(ctx, c) }

func (o Clients) fleet(ctx context.Context, c Caller) readerFleet {
	f := readerFleet{d: o.d, answer: sync.OnceValues(func() ([]Process, []clusterquery.MissingNode) { return o.Processes(ctx, c, "") })}
	f.byApp = sync.OnceValue(func() map[string]*runningApp { return runningApps(f.processes()) })
	f.byHost = sync.OnceValue(func() map[string][]*Process { return processesByHost(f.processes()) })
	return f
}

func (f readerFleet) processes() []Process {
	list, _ := f.answer()
	return list
}

// IsComplete implements readers.Fleet.
func (f readerFleet) IsComplete() bool {
	_, missing := f.answer()
	return len(missing) == 0
}

func runningApps(list []Process) map[string]*runningApp {
	apps := make(map[string]*runningApp)
	for i := range list {
		p := &list[i]
		a := apps[p.App]
		if a == nil {
			a = &runningApp{files: make(map[config.Key]bool), namespaces: make(map[string]bool), oldestStartMs: make(map[string]int64)}
			apps[p.App] = a
		}
		a.addStart(p)
		if a.last != nil && p.UsesSame(a.last) {
			continue
		}
		a.last = p
		for _, u := range p.Configs {
			a.files[u.Key], a.namespaces[u.Key.Namespace] = true, true
		}
		for _, u := range p.Services {
			a.namespaces[u.Key.Namespace] = true
		}
	}
	return apps
}

func (a *runningApp) addStart(p *Process) {
	startMs, _ := p.oldestStartMs()
	namespaces := p.namespaces()
	if namespaces == nil {
		namespaces = []string{""}
	}
	for _, namespace := range namespaces {
		if ms, isKnown := a.oldestStartMs[namespace]; !isKnown || startMs < ms {
			a.oldestStartMs[namespace] = startMs
		}
	}
}

func processesByHost(list []Process) map[string][]*Process {
	hosts := make(map[string][]*Process, len(list))
	for i := range list {
		hosts[list[i].IP] = append(hosts[list[i].IP], &list[i])
	}
	return hosts
}

// NameOf implements readers.Fleet. The reader belongs to the process that has its connection or, over HTTP, to the only process
// at its address. Otherwise, it belongs to the application at its address whose own file it has read, such as orders.yml.
func (f readerFleet) NameOf(u *readers.Unsaved) (app string, isConnected bool) {
	neighbors := f.byHost()[u.Hosts[0]]
	if u.Connection == "" && len(neighbors) == 1 {
		return neighbors[0].App, true
	}
	dataIDs := make([]string, len(u.Files))
	for i, file := range u.Files {
		dataIDs[i] = file.DataID
	}
	isConnected = u.Connection == "" // there is no connection that could end
	isAmbiguous := false
	for _, p := range neighbors {
		if slices.ContainsFunc(p.Connections, func(c *clusterquery.Connection) bool { return c.ID == u.Connection }) {
			if isConnected = true; p.App != "" {
				return p.App, true
			}
		}
		if process.HasFileOf(dataIDs, p.App) {
			// Over HTTP, the reads of all programs at an address arrive as one reader.
			isAmbiguous = app != "" && u.Connection == ""
			if len(p.App) > len(app) { // order-service.yml also looks like a profile of "order"
				app = p.App
			}
		}
	}
	if isAmbiguous {
		return "", isConnected
	}
	return app, isConnected
}

// Runs implements readers.Fleet.
func (f readerFleet) Runs(r *timeline.Reader) (runs, isResident bool) {
	if r.App == "" {
		return slices.ContainsFunc(r.Hosts, func(ip string) bool { return f.byHost()[ip] != nil }), false
	}
	a := f.byApp()[r.App]
	if a == nil {
		return false, false
	}
	isResident = a.namespaces[r.Namespace]
	return isResident || !r.IsResident || len(a.namespaces) == 0, isResident
}

// Subscriptions implements readers.Fleet.
func (f readerFleet) Subscriptions() map[string]map[config.Key]bool {
	all := make(map[string]map[config.Key]bool)
	for name, a := range f.byApp() {
		all[name] = a.files
	}
	return all
}

// subscribes reports whether a reader has a client that subscribes to k. A script that is known by its user has none.
func (f readerFleet) subscribes(r *timeline.Reader, k config.Key) bool {
	if isScript := r.User != "" && len(r.Hosts) == 0; isScript {
		return false
	}
	a := f.byApp()[r.App]
	return a != nil && a.files[k]
}
