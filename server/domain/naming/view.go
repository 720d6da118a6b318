package naming

import (
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/resource"
)

// Query selects instances of a service. The zero value selects all enabled ones.
type Query struct {
	// Clusters is a comma-separated list. An empty list selects all clusters.
	Clusters string
	// HealthyOnly excludes unhealthy instances. Disabled includes disabled ones, as operators see them.
	HealthyOnly, Disabled bool
	// Remembered adds the instances from before a restart to a query with Disabled. Other queries always have them.
	Remembered bool
	// Labels are the client's labels, for services with a label selector; sorted.
	Labels Metadata
}

// Forms is the number of different encodings that a View can cache; see View.Encoded.
const Forms = 7

// View is the result of a query on a service. It is immutable, and shared by all callers with the same query
// until something changes.
type View struct {
	Key Key
	// Clusters is the list as given in the query.
	Clusters    string
	HealthyOnly bool
	// Exists means that the service exists, even if it has no instances.
	Exists bool
	// Hosts are sorted by address, port and cluster, without duplicates.
	Hosts []*Instance
	// Protected means that all hosts are shown as healthy, because too few of them are healthy.
	Protected bool
	// LastRefMs is the approximate time of the change or subscription that led to this view, in ms since 1970. When
	// the content of the view changes, both LastRefMs and Revision increase.
	LastRefMs int64
	Revision  uint64

	// original is nil unless the view comes from WithHosts.
	original *View

	mu      sync.Mutex
	encoded [Forms]encoding
}

// WithHosts returns a view that shows other instances, and stands for v in the acknowledgement of a push.
func (v *View) WithHosts(hosts []*Instance) *View {
	return &View{
		Key: v.Key, Clusters: v.Clusters, HealthyOnly: v.HealthyOnly, Exists: v.Exists, Hosts: hosts, Protected: v.Protected,
		LastRefMs: v.LastRefMs, Revision: v.Revision, original: v,
	}
}

// isFrom reports whether v is `other`, or was made from it.
func (v *View) isFrom(other *View) bool {
	return v == other || v.original != nil && v.original == other
}

type encoding struct {
	data    []byte
	cacheMs int64
}

// Encoded returns an encoding of the view. `form` is a number below Forms that identifies the encoding; all
// packages that encode views must agree on these numbers. The result is cached, so `encode` is called only the
// first time. The bytes must not be changed.
func (v *View) Encoded(form int, encode func(*View) []byte) []byte {
	return v.EncodedFor(0, form, encode)
}

// EncodedFor is like Encoded, for an encoding that contains the clients' poll interval, cacheMs.
func (v *View) EncodedFor(cacheMs int64, form int, encode func(*View) []byte) []byte {
	v.mu.Lock()
	defer v.mu.Unlock()
	e := &v.encoded[form]
	if e.data == nil || e.cacheMs != cacheMs {
		*e = encoding{encode(v), cacheMs}
	}
	return e.data
}

// Healthy returns how many hosts are healthy.
func (v *View) Healthy() (n int) {
	for _, h := range v.Hosts {
		if h.Healthy {
			n++
		}
	}
	return n
}

// cache holds the views of one state of a service. It is immutable.
type cache struct{ views []cachedView }

type cachedView struct {
	query viewKey
	view  *View
}

type viewKey struct {
	clusters              string
	labels                string // the client's values for the labels in the selector, each followed by a NUL
	healthyOnly, disabled bool
	remembered            bool
}

const (
	// maxCachedViews is the maximum number of cached views of a service.
	maxCachedViews = 64
	// maxClusterList is the maximum length of the list of clusters in a subscription, in bytes. Views for
	// longer lists are not cached.
	maxClusterList = 2048
)

func (c *cache) get(q viewKey) *View {
	if c != nil {
		for i := range c.views {
			if c.views[i].query == q {
				return c.views[i].view
			}
		}
	}
	return nil
}

// with returns a cache that also has v. If c already has maxCachedViews, its views are dropped.
func (c *cache) with(q viewKey, v *View) *cache {
	var views []cachedView
	if c != nil && len(c.views) < maxCachedViews {
		views = c.views
	}
	return &cache{views: append(slices.Clip(views), cachedView{q, v})}
}

// replacing returns a cache that has v instead of old.
func (c *cache) replacing(old, v *View) *cache {
	views := slices.Clone(c.views)
	for i := range views {
		if views[i].view == old {
			views[i].view = v
		}
	}
	return &cache{views: views}
}

// Lookup returns the view of a service, never nil. If the service does not exist, the view has no hosts. The
// view includes all earlier changes. Lookup is fast, because views are usually cached.
func (r *Registry) Lookup(k Key, q Query) *View {
	if len(q.Clusters) > maxClusterList {
		return r.lookupClusters(k, q)
	}
	a := viewKey{clusters: q.Clusters, healthyOnly: q.HealthyOnly, disabled: q.Disabled, remembered: q.Remembered}
	s := r.find(&k)
	if s != nil && len(q.Labels) == 0 {
		if v := s.cache.Load().get(a); v != nil {
			return v
		}
	}
	if s == nil {
		return r.emptyView(k, a)
	}
	if s = r.lock(&k); s == nil {
		return r.emptyView(k, a)
	}
	defer s.mu.Unlock()
	a.labels = s.labels(q.Labels)
	return s.view(a)
}

// lookupClusters is Lookup for a long list of clusters. It filters without holding the service's lock.
func (r *Registry) lookupClusters(k Key, q Query) *View {
	list := q.Clusters
	q.Clusters = ""
	all := r.Lookup(k, q)
	clusters := map[string]struct{}{}
	for _, c := range clustersOf(list) {
		clusters[c] = struct{}{}
	}
	v := &View{Key: k, Clusters: list, HealthyOnly: all.HealthyOnly, Exists: all.Exists, Protected: all.Protected, LastRefMs: all.LastRefMs, Revision: all.Revision}
	for _, i := range all.Hosts {
		if _, wanted := clusters[i.Cluster]; wanted {
			v.Hosts = append(v.Hosts, i)
		}
	}
	return v
}

// emptyView returns the view of a service that does not exist.
func (r *Registry) emptyView(k Key, a viewKey) *View {
	now := max(r.wall(), r.localRefMs.Load(), r.remoteRefMs.Load())
	raiseTo(&r.localRefMs, now) // so that later views are newer, even if the clock is set back
	return &View{Key: k, Clusters: a.clusters, HealthyOnly: a.healthyOnly, LastRefMs: now}
}

// setSettings sets the settings of the service, nil for none.
func (s *service) setSettings(d *Service) {
	s.settings, s.selector = d, nil
	if d != nil {
		s.selector, _ = d.Selector.Labels() // can't fail: the selector was checked when it was set
	}
}

// labels returns the client's values for the labels in the service's selector. It returns "" if there is no
// selector, or if the client lacks one of the labels.
func (s *service) labels(clientLabels Metadata) string {
	if len(s.selector) == 0 || len(clientLabels) == 0 {
		return ""
	}
	var b strings.Builder
	for _, name := range s.selector {
		value, ok := clientLabels.Get(name)
		if !ok {
			return ""
		}
		b.WriteString(value)
		b.WriteByte(0)
	}
	return b.String()
}

// view returns the view for a query. The caller holds s.mu.
func (s *service) view(a viewKey) *View {
	cached := s.cache.Load()
	if v := cached.get(a); v != nil {
		return v
	}
	v := s.compute(a)
	if was := s.previous.get(a); was != nil && was.sameContent(v) {
		v = was
	}
	a.clusters = v.Clusters // a copy, so that the cache doesn't keep the caller's string in memory
	s.cache.Store(cached.with(a, v))
	return v
}

// viewNewerThan returns the view for a query, with a LastRefMs above ms, because SDKs discard a view that isn't newer
// than their cached one. Its Revision stays, so other subscribers aren't notified. The caller holds s.mu.
func (s *service) viewNewerThan(ms int64, a viewKey) *View {
	old := s.view(a)
	if old.LastRefMs > ms {
		return old
	}
	s.lastRefMs = max(s.lastRefMs, ms+1, s.registry.wall())
	raiseTo(&s.registry.localRefMs, s.lastRefMs)
	v := &View{
		Key: old.Key, Clusters: old.Clusters, HealthyOnly: old.HealthyOnly, Exists: old.Exists, Hosts: old.Hosts,
		Protected: old.Protected, LastRefMs: s.lastRefMs, Revision: old.Revision,
	}
	s.cache.Store(s.cache.Load().replacing(old, v))
	return v
}

// sameContent reports whether v and o differ at most in LastRefMs and Revision.
func (v *View) sameContent(o *View) bool {
	return v.Protected == o.Protected && v.Exists == o.Exists && slices.EqualFunc(v.Hosts, o.Hosts, (*Instance).same)
}

// compute builds a view. It filters by cluster, enabled and health, then applies the selector and the
// protection threshold.
func (s *service) compute(a viewKey) *View {
	v := &View{
		Key: s.key, Clusters: strings.Clone(a.clusters), HealthyOnly: a.healthyOnly, Exists: s.exists, LastRefMs: s.lastRefMs, Revision: s.revision,
	}
	if s.revision == 0 { // the service has not changed since it was created
		s.lastRefMs = max(s.lastRefMs, s.registry.wall())
		v.LastRefMs = s.lastRefMs
		raiseTo(&s.registry.localRefMs, s.lastRefMs)
	}
	clusters := clustersOf(a.clusters)
	v.Hosts = make([]*Instance, 0, len(s.sorted))
	var last *Instance
	for _, e := range s.sorted {
		i := e.shown
		if last != nil && compareIDs(last, i) == 0 {
			continue // another registration of the same instance, which is not shown
		}
		last = i
		if (i.Enabled || a.disabled) && (i.Healthy || !a.healthyOnly) && (len(clusters) == 0 || slices.Contains(clusters, i.Cluster)) {
			if !a.disabled {
				i = forConsumers(i, e.registered)
			}
			v.Hosts = append(v.Hosts, i)
		}
	}
	if !a.disabled || a.remembered {
		s.addRemembered(v, clusters, a.disabled)
	}
	if s.settings != nil {
		s.selectByLabels(v, a.labels)
		if !a.disabled {
			protect(v, s.settings.ProtectThreshold)
		}
	}
	return v
}

// clustersOf returns the clusters in a comma-separated list. An empty result means all clusters.
func clustersOf(list string) (clusters []string) {
	if list == "" {
		return nil
	}
	for c := range strings.SplitSeq(list, ",") {
		if c = strings.TrimSpace(c); c != "" {
			clusters = append(clusters, c)
		}
	}
	return clusters
}

// selectByLabels keeps only the hosts whose labels match those of the client. If no host matches, it keeps
// all.
func (s *service) selectByLabels(v *View, labels string) {
	if labels == "" {
		return
	}
	values := strings.Split(labels, "\x00")
	var chosen []*Instance
	for _, i := range v.Hosts {
		if matches(i.Metadata, s.selector, values) {
			chosen = append(chosen, i)
		}
	}
	if len(chosen) > 0 {
		v.Hosts = chosen
	}
}

func matches(m Metadata, names, values []string) bool {
	for i, name := range names {
		if value, ok := m.Get(name); !ok || value != values[i] {
			return false
		}
	}
	return true
}

// protect shows all hosts as healthy when the share of healthy ones is at or below threshold. Some failing
// requests are better than overloading the few healthy hosts. With threshold 0, this happens when none is
// healthy.
func protect(v *View, threshold float64) {
	if len(v.Hosts) == 0 || float32(v.Healthy())/float32(len(v.Hosts)) > float32(max(threshold, 0)) {
		return
	}
	v.Protected = true
	for n, i := range v.Hosts {
		if !i.Healthy {
			c := *i
			c.Healthy = true
			v.Hosts[n] = &c
		}
	}
}

// Instances returns all instances of a service, including disabled ones. If cluster is not "", it returns
// only the instances in that cluster.
func (r *Registry) Instances(k Key, cluster string) []*Instance {
	return r.Lookup(k, Query{Clusters: cluster, Disabled: true}).Hosts
}

// Instance returns an instance with its override applied, or nil if it doesn't exist. An empty cluster means
// the default cluster.
func (r *Registry) Instance(k Key, id InstanceID) *Instance {
	if id.Cluster == "" {
		id.Cluster = resource.DefaultCluster
	}
	s := r.lock(&k)
	if s == nil {
		return nil
	}
	defer s.mu.Unlock()
	if e := s.get(id); e != nil {
		return e.shown
	}
	return nil
}
