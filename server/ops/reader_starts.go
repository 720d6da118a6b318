package ops

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// startupMs is the time in which a process that starts reads its files and opens its connections. An SDK also needs no longer to
// reconnect, or to fetch a change.
const startupMs = int64(5 * time.Minute / time.Millisecond)

func isForConfigs(c *clusterquery.Connection) bool {
	return c.Transport == delivery.GRPC && c.Labels["module"] == "config"
}

func tenantOf(c *clusterquery.Connection) string {
	return cmp.Or(strings.TrimSpace(c.Tenant), resource.DefaultNamespace)
}

// oldestStartMs returns the time before which none of the programs in p has started. It is 0 if one of them may have reconnected.
// The result isExact if p has a gRPC connection for configurations, because only that shows the difference.
func (p *Process) oldestStartMs() (ms int64, isExact bool) {
	ms, isExact = math.MaxInt64, slices.ContainsFunc(p.Connections, isForConfigs)
	for _, c := range p.Connections {
		if isExact && !isForConfigs(c) {
			continue
		}
		// A program may open further connections while it starts, on which it only subscribes or publishes.
		startedBefore := func(other *clusterquery.Connection) bool {
			return other.HasStarted && other.ConnectedMs <= c.ConnectedMs && c.ConnectedMs-other.ConnectedMs <= startupMs
		}
		if isExact && !c.HasStarted && !slices.ContainsFunc(p.Connections, startedBefore) {
			return 0, true
		}
		ms = min(ms, c.ConnectedMs)
	}
	return ms, isExact
}

// connectedMs returns when the oldest connection of p was opened.
func (p *Process) connectedMs() int64 {
	byAge := func(a, b *clusterquery.Connection) int { return cmp.Compare(a.ConnectedMs, b.ConnectedMs) }
	return slices.MinFunc(p.Connections, byAge).ConnectedMs
}

// mustRestart reports whether an application may have read files that the record lacks.
func mustRestart(s readers.Start) bool { return s.Sight == readers.Early || s.Sight == readers.Unseen }

// mayBeNeeded reports whether a running application that wasn't seen starting may have read a file. It can't have read one that
// is newer than its connections.
func (x *readRecord) mayBeNeeded(k config.Key) bool {
	e := Configs{x.d}.formal(k)
	if e == nil || x.d.Reads == nil || x.d.Timeline.WatchedMs() == 0 {
		return false
	}
	return slices.ContainsFunc(x.starts()[k.Namespace], func(s readers.Start) bool { return mustRestart(s) && e.CreatedMs < s.ConnectedMs })
}

// OldestStartMs implements readers.Fleet.
func (f readerFleet) OldestStartMs(r *timeline.Reader) int64 {
	var starts []int64
	if a := f.byApp()[r.App]; a != nil && r.App != "" {
		starts = slices.Collect(maps.Values(a.oldestStartMs))
		if ms, isHere := a.oldestStartMs[r.Namespace]; isHere {
			starts = []int64{ms}
		}
	}
	if len(starts) == 0 {
		return math.MaxInt64
	}
	return max(slices.Min(starts), r.OldestStartMs)
}

// namespaces returns those in which the process uses something, or has a connection for configurations.
func (p *Process) namespaces() (all []string) {
	add := func(namespace string) {
		if !slices.Contains(all, namespace) {
			all = append(all, namespace)
		}
	}
	for _, u := range p.Configs {
		add(u.Key.Namespace)
	}
	for _, u := range p.Services {
		add(u.Key.Namespace)
	}
	for _, c := range p.Connections {
		if isForConfigs(c) {
			add(tenantOf(c))
		}
	}
	return all
}

// Starts implements readers.Fleet.
func (f readerFleet) Starts(record []*timeline.Reader) []readers.Start {
	// A program is an application in a namespace or, without a name, an address.
	type program struct{ namespace, app, ip string }
	reads, isStored := make(map[program][]*timeline.Reader), make(map[program]bool)
	programOf := func(namespace, app, ip string) program {
		if app != "" {
			return program{namespace: namespace, app: readers.StoredName(app)}
		}
		return program{namespace: namespace, ip: ip}
	}
	for _, r := range record {
		for _, ip := range r.Starts {
			isStored[programOf(r.Namespace, r.App, ip)] = true
		}
		hosts := r.Hosts
		if r.App != "" {
			hosts = []string{""}
		}
		for _, ip := range hosts {
			id := programOf(r.Namespace, r.App, ip)
			reads[id] = append(reads[id], r)
		}
	}
	all, list := make(map[program]readers.Start), f.processes()
	for i := range list {
		p := &list[i]
		for _, namespace := range p.namespaces() {
			id := programOf(namespace, p.App, p.IP)
			if isStored[id] || all[id].Sight == readers.Seen {
				continue
			}
			if sight := f.sightOf(p, namespace, reads[id]); sight != 0 {
				all[id] = readers.Start{
					ReaderID: timeline.ReaderID{Namespace: namespace, App: id.app}, IP: p.IP,
					Sight: max(sight, all[id].Sight), ConnectedMs: max(p.connectedMs(), all[id].ConnectedMs),
				}
			}
		}
	}
	return slices.Collect(maps.Values(all))
}

// sightOf says whether a process has been seen starting. It returns 0 if the process doesn't read configurations in the namespace.
func (f readerFleet) sightOf(p *Process, namespace string, record []*timeline.Reader) readers.Sight {
	subscribes := slices.ContainsFunc(p.Configs, func(u clusterquery.ConfigUse) bool { return u.Key.Namespace == namespace })
	isHere := func(c *clusterquery.Connection) bool { return isForConfigs(c) && tenantOf(c) == namespace }
	startMs, isExact := p.oldestStartMs()
	if isExact {
		hasStarted := func(c *clusterquery.Connection) bool { return c.HasStarted }
		switch {
		case !subscribes && !slices.ContainsFunc(p.Connections, isHere):
			return 0
		case startMs != 0, p.App != "" && slices.ContainsFunc(p.Connections, hasStarted): // programs without a name may differ
			return readers.Seen
		}
		return readers.Unseen
	}
	for _, r := range record {
		if slices.ContainsFunc(r.Files, func(read timeline.Read) bool { return f.isReadAtStart(r, read, startMs) }) {
			return readers.Seen
		}
	}
	hasFile := func(u clusterquery.ConfigUse) bool {
		return u.Key.Namespace == namespace && (Configs{f.d}).formal(u.Key) != nil
	}
	// An SDK that sends heartbeats reads over HTTP, which leaves no connection. If it never reads, none of its starts is seen.
	sendsHeartbeats := func(c *clusterquery.Connection) bool { return c.Transport == naming.HeartbeatClient.String() }
	switch {
	case slices.ContainsFunc(p.Configs, hasFile):
		return readers.Unseen
	case !subscribes && !slices.ContainsFunc(p.Connections, sendsHeartbeats):
		return 0
	case startMs <= f.d.Timeline.WatchedMs()+startupMs:
		return readers.Early
	}
	return readers.Unknown
}

// isReadAtStart reports whether a read over HTTP can't be that of a subscriber which fetches a change.
func (f readerFleet) isReadAtStart(r *timeline.Reader, read timeline.Read, connectedMs int64) bool {
	e := Configs{f.d}.formal(r.Key(read))
	if read.ReadMs == 0 || e == nil {
		return false
	}
	isSubscribed := read.SubscribedMs != 0 || f.subscribes(r, e.Key)
	cameFirst := read.ReadMs <= connectedMs && connectedMs-read.ReadMs <= startupMs
	return !isSubscribed || cameFirst || read.Revision == e.Revision && read.ReadMs > e.ModifiedMs+startupMs
}

// Watch says how complete the record of reads is.
type Watch struct {
	// SinceMs is the time from which all reads are known. It is 0 if there is none yet, or while a node's part is unknown.
	SinceMs int64
	// MustRestart has the running applications that may have read files before Nacre watched. SinceMs is 0 while there are any.
	// Uncertain has those that use HTTP and have read nothing since. Nacre can't tell whether they ever read, nor when they started.
	// Both are sorted, and name a client without a name by its address. They leave out those that the caller may not see.
	MustRestart, Uncertain []string
}

// watchOf returns the watch of a namespace, with the names of all applications.
func (x *readRecord) watchOf(namespace string) (w Watch) {
	if x.d.Reads == nil || x.d.Timeline.WatchedMs() == 0 {
		return w
	}
	w.SinceMs = max(x.d.Timeline.WatchedMs(), x.lostUntilMs(namespace))
	isSeen := make(map[string]bool)
	for _, s := range x.starts()[namespace] {
		switch {
		case s.Sight == readers.Seen:
			isSeen[s.App] = true
		case mustRestart(s):
			w.MustRestart = append(w.MustRestart, cmp.Or(s.App, s.IP))
		default:
			w.Uncertain = append(w.Uncertain, cmp.Or(s.App, s.IP))
		}
	}
	for _, r := range x.byNamespace[namespace] {
		// An application that has stopped needed its unknown files until then. A start makes them known.
		if isKnown := r.App != "" && (isSeen[r.App] || r.Starts != nil); r.UnseenMs != 0 && !isKnown {
			w.SinceMs = max(w.SinceMs, endOfDay(r.UnseenMs))
		}
	}
	if w.SinceMs > x.nowMs || len(x.missing)+len(w.MustRestart) > 0 {
		w.SinceMs = 0
	}
	return w
}

// shownTo sorts the names, and leaves out those of the clients that the caller may not see.
func (w Watch) shownTo(ctx context.Context, c Caller) Watch {
	f := Clients{c.d}.fleet(ctx, c)
	visible := func(names []string) []string {
		isHidden := func(name string) bool { return f.byApp()[name] == nil && f.byHost()[name] == nil }
		return slices.Compact(slices.Sorted(slices.Values(withoutAny(names, isHidden))))
	}
	return Watch{SinceMs: w.SinceMs, MustRestart: visible(w.MustRestart), Uncertain: visible(w.Uncertain)}
}

// WatchOf says how complete the record of reads is for a configuration. The reads of Dubbo's records aren't watched.
func (o Clients) WatchOf(ctx context.Context, c Caller, k config.Key) Watch {
	if !c.seesDelivery(k) || apprecords.Is(k) || o.d.Timeline.WatchedMs() == 0 {
		return Watch{}
	}
	return o.d.readRecordOf(ctx, readers.Filter{Namespace: k.Namespace}).watchOf(k.Namespace).shownTo(ctx, c)
}
