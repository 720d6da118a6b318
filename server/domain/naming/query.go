package naming

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming/switches"
)

// Queries lists and describes services, instances and clients for operators.
type Queries struct {
	r        *Registry
	keyCache keyCache
}

// keyCache caches the sorted keys of all existing services. The list is rebuilt on the first read after a
// change.
type keyCache struct {
	stale atomic.Bool
	mu    sync.Mutex
	list  []Key // immutable
}

func (n *keyCache) invalidate() { n.stale.Store(true) }

// keys returns the keys of all services that exist, sorted. The list is shared and must not be changed.
func (q *Queries) keys() []Key {
	q.keyCache.mu.Lock()
	defer q.keyCache.mu.Unlock()
	if !q.keyCache.stale.Swap(false) {
		return q.keyCache.list
	}
	keys := make([]Key, 0, len(q.keyCache.list)+64)
	var batch []*service
	for i := range q.r.services {
		sh := &q.r.services[i]
		sh.mu.RLock()
		for _, s := range sh.m {
			batch = append(batch, s)
		}
		sh.mu.RUnlock()
		for n, s := range batch {
			s.mu.Lock()
			if s.exists && !s.dropped {
				keys = append(keys, s.key)
			}
			s.mu.Unlock()
			batch[n] = nil
		}
		batch = batch[:0]
	}
	slices.SortFunc(keys, Key.Compare)
	q.keyCache.list = keys
	return keys
}

// Namespaces returns the ids of the namespaces that have instances, in order.
func (q *Queries) Namespaces() (ids []string) {
	for keys := q.keys(); len(keys) > 0; {
		next, _ := slices.BinarySearchFunc(keys, keys[0].Namespace, func(k Key, ns string) int {
			return cmp.Or(cmp.Compare(k.Namespace, ns), -1)
		})
		// Console pages call this for each namespace that they list. The check is fast, because usually the
		// first service has instances.
		if slices.ContainsFunc(keys[:next], q.hasInstances) {
			ids = append(ids, keys[0].Namespace)
		}
		keys = keys[next:]
	}
	return ids
}

// HasGroup reports whether the group of a service matches a pattern.
func (q *Queries) HasGroup(pattern string) bool {
	return slices.ContainsFunc(q.keys(), func(k Key) bool { return resource.MatchPattern(pattern, []byte(k.Group)) })
}

func (q *Queries) hasInstances(k Key) bool {
	s := q.r.lock(&k)
	if s == nil {
		return false
	}
	defer s.mu.Unlock()
	return len(s.sorted) > 0
}

// consumerKeys is like keys, but includes the services whose only instances are remembered from before a restart of the server. Every list
// of services that consumers get is built from these keys.
func (q *Queries) consumerKeys() []Key {
	// Read the remembered services before the registered ones. In the opposite order, a service whose instance registers between the two
	// reads would be missing from both lists.
	keys := q.r.rememberedKeys()
	if len(keys) == 0 {
		return q.keys()
	}
	keys = append(keys, q.keys()...)
	slices.SortFunc(keys, Key.Compare)
	return slices.Compact(keys)
}

// keysIn returns the part of the sorted keys that is in a namespace. If group is not "", it returns only those in that
// group.
func keysIn(keys []Key, namespace, group string) []Key {
	from, _ := slices.BinarySearchFunc(keys, Key{Namespace: namespace, Group: group}, Key.Compare)
	keys = keys[from:]
	to, _ := slices.BinarySearchFunc(keys, struct{}{}, func(k Key, _ struct{}) int {
		if k.Namespace != namespace || group != "" && k.Group != group {
			return 1
		}
		return -1
	})
	return keys[:to]
}

// CountIn returns the number of services in a namespace, and the number of their instances.
func (q *Queries) CountIn(namespace string) (services, instances int) {
	for _, k := range keysIn(q.keys(), namespace, "") {
		if s := q.r.lock(&k); s != nil {
			services++
			instances += len(s.sorted)
			s.mu.Unlock()
		}
	}
	return services, instances
}

// Exists reports whether a service exists: it has instances, had some recently, or was created explicitly.
func (r *Registry) Exists(k Key) bool {
	s := r.lock(&k)
	if s == nil {
		return false
	}
	defer s.mu.Unlock()
	return s.exists
}

// Services returns a page of the service names in a namespace and group, sorted, and their total number. It includes the services that are
// only remembered from before a restart of the server. Pages are numbered from 1.
func (r *Registry) Services(namespace, group string, page, size int) (found []string, total int) {
	keys := keysIn(r.Queries.consumerKeys(), namespace, group)
	for _, k := range pageOf(keys, page, size) {
		found = append(found, k.Name)
	}
	return found, len(keys)
}

func pageOf[T any](all []T, page, size int) []T {
	if size <= 0 {
		return nil
	}
	page = max(page, 1) - 1
	if page > len(all)/size {
		return nil
	}
	from := page * size
	return all[min(from, len(all)):min(from+size, len(all))]
}

// Each calls f for the key of each service that has instances, also remembered ones, in order, until f returns false.
func (q *Queries) Each(f func(Key) bool) {
	for _, k := range q.consumerKeys() {
		s := q.r.lock(&k)
		if s == nil {
			continue
		}
		has := len(s.sorted)+len(s.remembered) > 0
		s.mu.Unlock()
		if has && !f(k) {
			return
		}
	}
}

// Summary describes a service in a list.
type Summary struct {
	Key       Key
	Ephemeral bool
	// Settings has the settings of a service that was created explicitly. It is nil for other services.
	Settings *Service
	// Clusters, Instances and Subscribers are total numbers. Healthy and Disabled are numbers of instances.
	Clusters, Instances, Healthy, Disabled, Subscribers int
	// Serving is the number of instances that are healthy and not disabled.
	Serving int
	// Absent counts the instances with whose clients no node is in contact.
	Absent int
	// Overridden counts the instances with an operator override.
	Overridden int
	// Protected means that clients see all instances as healthy, because too few of them are healthy.
	Protected bool
	// Revision grows with each change. ChangedMs is the approximate time of the last change, in ms since
	// 1970.
	Revision  uint64
	ChangedMs int64
}

// Summary returns the summary of a service, and false if it doesn't exist.
func (q *Queries) Summary(k Key) (Summary, bool) { return q.summary(k, false) }

// summary is Summary, and can include the instances that are remembered from before a restart.
func (q *Queries) summary(k Key, remembered bool) (Summary, bool) {
	s := q.r.lock(&k)
	if s == nil {
		return Summary{}, false
	}
	defer s.mu.Unlock()
	remembered = remembered && len(s.remembered) > 0
	out := Summary{
		Key: s.key, Ephemeral: s.shownKind() != persistentKind, Settings: s.settings, Subscribers: len(s.subs), Revision: s.revision, ChangedMs: s.changedMs,
	}
	clusters, absent := map[string]struct{}{}, s.absent()
	for _, i := range s.view(viewKey{disabled: true, remembered: remembered}).Hosts {
		out.Instances++
		if i.Healthy {
			out.Healthy++
		}
		if !i.Enabled {
			out.Disabled++
		} else if i.Healthy {
			out.Serving++
		}
		if len(s.overrides) > 0 && s.overrides[i.Of()] != nil {
			out.Overridden++
		}
		if _, isAbsent := absent[i.Of()]; isAbsent {
			out.Absent++
		}
		clusters[i.Cluster] = struct{}{}
	}
	out.Clusters = len(clusters)
	if s.settings != nil && out.Instances > 0 {
		out.Protected = float32(out.Healthy)/float32(out.Instances) <= float32(max(s.settings.ProtectThreshold, 0))
	}
	return out, s.exists || remembered
}

// Filter selects services of a namespace. Zero values select all.
type Filter struct {
	Namespace string
	// AllNamespaces selects the services of all namespaces.
	AllNamespaces bool
	// Group and Name are case-insensitive substrings of the names.
	Group, Name string
	// Owner is a case-insensitive substring of the owner.
	Owner string
	// HasInstances selects services with instances. Unhealthy selects services with an unhealthy instance that is
	// not disabled.
	HasInstances, Unhealthy bool
	// Remembered also selects the services whose only instances are remembered from before a restart of the server. Such instances
	// count in the summaries, but not for the filter's other conditions.
	Remembered bool
	// Address selects services that have an instance at this ip or ip:port.
	Address string
	// Keep, when not nil, reports whether a service may be selected. It must not call the registry.
	Keep func(Key) bool
}

// Catalog returns a page of the services that f selects, sorted by group and name, and their total number.
// Pages are numbered from 1.
func (q *Queries) Catalog(f Filter, page, size int) (found []Summary, total int) {
	f.Group, f.Name, f.Owner = strings.ToLower(f.Group), strings.ToLower(f.Name), strings.ToLower(f.Owner)
	deep := f.Owner != "" || f.HasInstances || f.Unhealthy || f.Address != ""
	var keys []Key
	within := q.keys()
	if f.Remembered {
		within = q.consumerKeys()
	}
	if !f.AllNamespaces {
		within = keysIn(within, f.Namespace, "")
	}
	for _, k := range within {
		if strings.Contains(strings.ToLower(k.Group), f.Group) && strings.Contains(strings.ToLower(k.Name), f.Name) && (f.Keep == nil || f.Keep(k)) && (!deep || q.selects(&f, k)) {
			keys = append(keys, k)
		}
	}
	shown := pageOf(keys, page, size)
	found = slices.Grow(found, len(shown))
	for _, k := range shown {
		if s, exists := q.summary(k, f.Remembered); exists {
			found = append(found, s)
		}
	}
	return found, len(keys)
}

// selects reports whether a service matches the owner and instance conditions of f. f.Owner must be lower case.
func (q *Queries) selects(f *Filter, k Key) bool {
	s := q.r.lock(&k)
	if s == nil {
		return false
	}
	defer s.mu.Unlock()
	if !strings.Contains(strings.ToLower(s.settings.Owner()), f.Owner) || f.HasInstances && len(s.sorted) == 0 {
		return false
	}
	healthMatches, addressMatches := !f.Unhealthy, f.Address == ""
	for _, e := range s.sorted {
		if healthMatches && addressMatches {
			break
		}
		healthMatches = healthMatches || e.shown.Enabled && !e.shown.Healthy
		addressMatches = addressMatches || e.registered.IP == f.Address || addr{e.registered.IP, e.registered.Port}.String() == f.Address
	}
	return healthMatches && addressMatches
}

// Clusters returns the clusters of a service, sorted by name. Clusters that have instances but are not
// configured have the default settings.
func (q *Queries) Clusters(k Key) []*Cluster {
	found, seen := q.r.state.Clusters(k), map[string]bool{}
	for _, c := range found {
		seen[c.Name] = true
	}
	for _, i := range q.r.Lookup(k, Query{Disabled: true}).Hosts {
		if !seen[i.Cluster] {
			seen[i.Cluster] = true
			found = append(found, DefaultClusterOf(k, i.Cluster))
		}
	}
	slices.SortFunc(found, func(a, b *Cluster) int { return strings.Compare(a.Name, b.Name) })
	return found
}

// Subscriber is a client's subscription to a service.
type Subscriber struct {
	Client   Client
	Clusters string
	// SinceMs is when the client subscribed. PushedMs and AckedMs are the times of the last push and
	// acknowledgement. All are in ms since 1970.
	SinceMs, PushedMs, AckedMs int64
	// InSync means that no push is pending. Attempts is how often the latest view was sent.
	InSync   bool
	Attempts int
}

// Subscribers returns the subscribers of a service, sorted by client id.
func (q *Queries) Subscribers(k Key) []Subscriber {
	s := q.r.lock(&k)
	if s == nil {
		return nil
	}
	found := make([]Subscriber, 0, len(s.subs))
	for _, x := range s.subs {
		x.session.mu.Lock()
		found = append(found, x.describe())
		x.session.mu.Unlock()
	}
	s.mu.Unlock()
	slices.SortFunc(found, func(a, b Subscriber) int { return strings.Compare(a.Client.ID, b.Client.ID) })
	return found
}

func (x *subscription) describe() Subscriber {
	return Subscriber{
		Client: *x.session.client, Clusters: x.clusters, SinceMs: x.sinceMs, PushedMs: x.PushedMs, AckedMs: x.AckedMs,
		InSync: x.view == nil, Attempts: int(x.Attempts),
	}
}

// Publisher is a client that registered instances of a service.
type Publisher struct {
	Client    Client
	SinceMs   int64
	Instances []*Instance // as registered
}

// Publishers returns the clients that registered instances of a service, sorted by id.
func (q *Queries) Publishers(k Key) []Publisher {
	s := q.r.lock(&k)
	if s == nil {
		return nil
	}
	at := make(map[*publication]int)
	var found []Publisher
	for _, e := range s.sorted {
		i, ok := at[e.pub]
		if !ok {
			i, at[e.pub] = len(found), len(found)
			found = append(found, Publisher{Client: *e.pub.session.Client(), SinceMs: e.pub.sinceMs})
		}
		found[i].Instances = append(found[i].Instances, e.registered)
	}
	s.mu.Unlock()
	slices.SortFunc(found, func(a, b Publisher) int { return strings.Compare(a.Client.ID, b.Client.ID) })
	return found
}

// Stats are the metrics of a registry: current values, and counters since the start.
type Stats struct {
	Services, Instances, Subscriptions                           int64
	Connections, HeartbeatClients, PersistentClients, UDPClients int64 // of this node
	Copies                                                       int64 // of other nodes' clients
	Pushes, Acks, Resent                                         uint64
	Registered, Deregistered, Beats, Unhealthy, Expired          uint64
	// MeanAckMs and SlowestAckMs are the mean and the longest time from a push to its acknowledgement, in ms.
	// They are -1 until the first acknowledgement.
	MeanAckMs, SlowestAckMs int64
	// Dirty is the number of services whose latest changes have not been pushed yet. PendingClients is the number of
	// clients with pending pushes.
	Dirty, PendingClients int
}

// Stats returns the metrics of the registry.
func (r *Registry) Stats() Stats {
	c := &r.counts
	out := Stats{
		Services: int64(len(r.Queries.keys())), Instances: c.instances.Load(), Subscriptions: c.subscriptions.Load(),
		Connections: c.clients[GRPCClient].Load(), HeartbeatClients: c.clients[HeartbeatClient].Load(), PersistentClients: c.clients[PersistentClient].Load(), UDPClients: c.clients[UDPClient].Load(), Copies: c.copies.Load(),
		Pushes: c.Pushes.Load(), Acks: c.Acks.Load(), Resent: c.Resent.Load(),
		Registered: c.registered.Load(), Deregistered: c.deregistered.Load(), Beats: c.heartbeats.Load(), Unhealthy: c.unhealthy.Load(), Expired: c.expired.Load(),
	}
	out.MeanAckMs, out.SlowestAckMs = -1, -1
	if n := c.ackCount.Load(); n > 0 {
		out.MeanAckMs, out.SlowestAckMs = int64(c.ackMs.Load()/n), c.slowestMs.Load()
	}
	r.dirty.mu.Lock()
	out.Dirty = len(r.dirty.list)
	r.dirty.mu.Unlock()
	out.PendingClients = r.pendingSessions.Len()
	return out
}

// String returns the address with the port.
func (a addr) String() string { return InstanceID{a.ip, a.port, resource.DefaultCluster}.String() }

// UnhealthyInstance is an instance that is neither healthy nor disabled.
type UnhealthyInstance struct {
	Key Key
	Of  InstanceID
}

// Unhealthy returns up to `limit` unhealthy instances that are not disabled, in order.
func (q *Queries) Unhealthy(limit int) (found []UnhealthyInstance) {
	for _, k := range q.keys() {
		s := q.r.lock(&k)
		if s == nil {
			continue
		}
		for e := range s.shownEntries {
			if e.shown.Enabled && !e.shown.Healthy {
				found = append(found, UnhealthyInstance{k, e.shown.Of()})
			}
		}
		s.mu.Unlock()
		if len(found) >= limit {
			return found[:limit]
		}
	}
	return found
}

// Switches returns the current switches.
func (r *Registry) Switches() *switches.Values { return r.switches.Get() }
