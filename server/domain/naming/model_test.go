package naming

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// modelClient behaves like an SDK: it keeps the last view that it received.
type modelClient struct {
	id       string
	session  *Session
	notified *notificationCounter
	views    map[Key]*View
	clusters map[Key]string
	taken    []Push // neither acknowledged nor refused
}

// modelInstance is one registered instance in the model.
type modelInstance struct {
	seq      int
	client   string
	key      Key
	instance Instance
	beat     time.Time // time of the last heartbeat; zero if the instance needs none
}

// model is the expected state, computed without the registry.
type model struct {
	seq       int
	instances []*modelInstance
	overrides map[instanceName]Patch
	// mayEndOnline has the instances that have not needed their override to stay online, at some time since it was set.
	mayEndOnline map[instanceName]bool
	described    map[Key]*Service
}

func (m *model) drop(lost func(*modelInstance) bool) {
	m.instances = slices.DeleteFunc(m.instances, lost)
}

// replace sets a client's instances in a service. New instances count as registered last, and existing ones
// keep their rank.
func (m *model) replace(client string, k Key, list []Instance, beat time.Time) {
	byID := make(map[InstanceID]Instance)
	for _, i := range list {
		byID[i.Of()] = i
	}
	m.drop(func(f *modelInstance) bool {
		_, stays := byID[f.instance.Of()]
		return f.client == client && f.key == k && !stays
	})
	m.seq++
	for id, i := range byID {
		at := slices.IndexFunc(m.instances, func(f *modelInstance) bool { return f.client == client && f.key == k && f.instance.Of() == id })
		if at >= 0 {
			m.instances[at].instance, m.instances[at].beat = i, beat
			continue
		}
		m.instances = append(m.instances, &modelInstance{m.seq, client, k, i, beat})
	}
}

// registeredByBeat returns the instance that a full heartbeat registers. One without metadata repeats the latest gRPC
// registration with the same name.
func (m *model) registeredByBeat(k Key, i Instance) Instance {
	if len(i.Metadata) > 0 {
		return i
	}
	latest := 0
	for _, f := range m.instances {
		sameName := f.key == k && f.instance.Of() == i.Of()
		if sameName && f.beat.IsZero() && f.seq > latest {
			latest = f.seq
			i.Weight, i.Metadata, i.Enabled = f.instance.Weight, f.instance.Metadata, f.instance.Enabled
		}
	}
	return i
}

// expire applies the heartbeat timeouts. It returns false if an instance is so close to a timeout that the
// timing wheel may not have processed it yet.
func (m *model) expire(now time.Time) (certain bool) {
	certain = true
	m.drop(func(f *modelInstance) bool {
		if f.beat.IsZero() {
			return false
		}
		silent := now.Sub(f.beat)
		for _, edge := range []time.Duration{15 * time.Second, 30 * time.Second} {
			if d := silent - edge; d >= 0 && d <= tick+100*time.Millisecond {
				certain = false
			}
		}
		if silent >= 15*time.Second {
			f.instance.Healthy = false
		}
		return silent >= 30*time.Second+tick
	})
	return certain
}

// outranks reports whether f is listed instead of another registration with the same name. The later registration
// wins, unless it has missed heartbeats.
func (f *modelInstance) outranks(old *modelInstance) bool {
	silent := func(f *modelInstance) bool { return !f.beat.IsZero() && !f.instance.Healthy }
	if silent(f) != silent(old) {
		return silent(old)
	}
	return f.seq > old.seq
}

// followEndOfOnline ends the overrides that keep an instance online, as far as the registry has ended them. That takes up to
// a minute, so the model checks only that they were no longer needed: the instance was gone, or has registered as online.
func (m *model) followEndOfOnline(t *rapid.T, state *State) {
	for name, p := range m.overrides {
		if p.Enabled == nil || !*p.Enabled {
			continue
		}
		var enabled []bool
		for _, f := range m.instances {
			if (instanceName{f.key, f.instance.Of()}) == name {
				enabled = append(enabled, f.instance.Enabled)
			}
		}
		if enabled == nil || slices.Contains(enabled, true) {
			m.mayEndOnline[name] = true
		}
		if state.Override(name.key, name.id).forcesOnline() {
			continue
		}
		if !m.mayEndOnline[name] {
			t.Fatalf("the override of %v no longer keeps it online, want it to last while the instance is registered as offline", name)
		}
		p.Enabled = nil
		m.overrides[name] = p
	}
}

// expectedView returns the expected result of a query, as text.
func (m *model) expectedView(k Key, q Query) string {
	shown := make(map[InstanceID]*modelInstance)
	for _, f := range m.instances {
		if old := shown[f.instance.Of()]; f.key == k && (old == nil || f.outranks(old)) {
			shown[f.instance.Of()] = f
		}
	}
	var hosts []Instance
	for _, id := range slices.SortedFunc(maps.Keys(shown), InstanceID.Compare) {
		i := shown[id].instance
		p := m.overrides[instanceName{k, id}]
		if p.Enabled != nil {
			i.Enabled = *p.Enabled
		}
		if p.Weight != nil {
			i.Weight = *p.Weight
		}
		i.Metadata = p.Metadata.MergeOver(i.Metadata)
		if (q.Clusters == "" || slices.Contains(strings.Split(q.Clusters, ","), i.Cluster)) && (q.Disabled || i.Enabled) && (!q.HealthyOnly || i.Healthy) {
			hosts = append(hosts, i)
		}
	}
	protected := false
	if d := m.described[k]; d != nil && len(hosts) > 0 && !q.Disabled {
		healthy := 0
		for _, h := range hosts {
			if h.Healthy {
				healthy++
			}
		}
		if protected = float32(healthy)/float32(len(hosts)) <= float32(d.ProtectThreshold); protected {
			for i := range hosts {
				hosts[i].Healthy = true
			}
		}
	}
	text := ""
	for i := range hosts {
		text += describe(&hosts[i])
	}
	return fmt.Sprint(text, protected)
}

func describe(i *Instance) string {
	return fmt.Sprint(i.IP, ":", i.Port, " ", i.Cluster, " ", i.Weight, i.Healthy, i.Enabled, i.Metadata, "\n")
}

func viewText(v *View) string {
	text := ""
	for _, h := range v.Hosts {
		text += describe(h)
	}
	return fmt.Sprint(text, v.Protected)
}

// TestModelSubscribersEndWithLatestView runs random actions of clients and operators, and compares lookups
// with the model. After that, clients only react to notifications. Each must end up with the latest views.
func TestModelSubscribersEndWithLatestView(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var failed any // rapid fails by panicking, so pass the panic out of the bubble
		synctest.Test(t, func(*testing.T) {
			defer func() { failed = recover() }()
			runModel(rt)
		})
		if failed != nil {
			panic(failed)
		}
	})
}

func runModel(t *rapid.T) {
	ctx := context.Background()
	w := newTestRegistry(t, Config{})
	defer w.run()()
	m := &model{overrides: make(map[instanceName]Patch), described: make(map[Key]*Service), mayEndOnline: make(map[instanceName]bool)}
	keys := []Key{key("a"), key("b"), key("c")}
	persistent := key("persistent")
	var clients []*modelClient
	born := 0
	anyKey := func() Key { return rapid.SampledFrom(keys).Draw(t, "key") }
	anyClient := func() *modelClient {
		if len(clients) == 0 {
			t.Skip("no client")
		}
		return rapid.SampledFrom(clients).Draw(t, "client")
	}
	anyInstance := func() Instance {
		i := at(rapid.IntRange(1, 4).Draw(t, "port"))
		i.Cluster = rapid.SampledFrom([]string{"DEFAULT", "b"}).Draw(t, "cluster")
		i.Weight = rapid.SampledFrom([]float64{0, 1, 2.5}).Draw(t, "weight")
		i.Healthy, i.Enabled = rapid.Bool().Draw(t, "healthy"), rapid.Bool().Draw(t, "enabled")
		if rapid.Bool().Draw(t, "tagged") {
			i.Metadata = Metadata{{"version", rapid.SampledFrom([]string{"1", "2"}).Draw(t, "version")}, {"zone", "a"}}
		}
		return i
	}
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	take := func(c *modelClient) {
		for _, p := range c.session.TakePending(nil, 100) {
			if old := c.views[p.View.Key]; old != nil && (p.View.LastRefMs < old.LastRefMs || p.View.Revision < old.Revision) {
				t.Fatalf("%s received %d (%d) after %d (%d)", c.id, p.View.Revision, p.View.LastRefMs, old.Revision, old.LastRefMs)
			}
			if _, subscribed := c.clusters[p.View.Key]; subscribed {
				c.views[p.View.Key] = p.View
			}
			c.taken = append(c.taken, p)
		}
	}
	connect := func() *modelClient {
		born++
		c := &modelClient{id: fmt.Sprint("c", born), views: make(map[Key]*View), clusters: make(map[Key]string)}
		c.session, c.notified = w.connect(c.id)
		clients = append(clients, c)
		return c
	}
	subscribe := func(c *modelClient, k Key, clusters string) {
		v, err := c.session.Subscribe(k, clusters)
		must(err)
		c.views[k], c.clusters[k] = v, clusters
	}
	for range 2 { // start with subscribers
		c := connect()
		for _, k := range keys {
			subscribe(c, k, "")
		}
	}
	actions := map[string]func(*rapid.T){
		"connect": func(*rapid.T) { connect() },
		"close": func(*rapid.T) {
			c := anyClient()
			c.session.Close("model")
			m.drop(func(f *modelInstance) bool { return f.client == c.id })
			clients = slices.DeleteFunc(clients, func(x *modelClient) bool { return x == c })
		},
		"register": func(*rapid.T) {
			c, k, i := anyClient(), anyKey(), anyInstance()
			must(c.session.Register(k, i))
			m.replace(c.id, k, []Instance{i}, time.Time{})
		},
		"batch": func(*rapid.T) {
			c, k := anyClient(), anyKey()
			var list []Instance
			for range rapid.SampledFrom([]int{0, 1, 3, 40}).Draw(t, "size") {
				list = append(list, anyInstance())
			}
			must(c.session.RegisterBatch(k, list))
			m.replace(c.id, k, list, time.Time{})
		},
		"deregister": func(*rapid.T) {
			c, k := anyClient(), anyKey()
			had := slices.ContainsFunc(m.instances, func(f *modelInstance) bool { return f.client == c.id && f.key == k })
			if c.session.Deregister(k) != had {
				t.Fatalf("deregistered, there was something: %t", had)
			}
			m.replace(c.id, k, nil, time.Time{})
		},
		"subscribe": func(*rapid.T) {
			c, k, clusters := anyClient(), anyKey(), rapid.SampledFrom([]string{"", "b", "b,DEFAULT", "none"}).Draw(t, "clusters")
			subscribe(c, k, clusters)
		},
		"unsubscribe": func(*rapid.T) {
			c, k := anyClient(), anyKey()
			if _, had := c.clusters[k]; c.session.Unsubscribe(k) != had {
				t.Fatalf("unsubscribed, it was subscribed: %t", had)
			}
			delete(c.views, k)
			delete(c.clusters, k)
		},
		"take": func(*rapid.T) { take(anyClient()) },
		"confirm": func(*rapid.T) {
			c := anyClient()
			for _, p := range c.taken {
				if rapid.Bool().Draw(t, "ok") {
					c.session.Acked(p.View)
				} else {
					c.session.PushFailed(p.View)
				}
			}
			c.taken = nil
		},
		"heartbeat": func(*rapid.T) {
			k, i := anyKey(), anyInstance()
			id := fmt.Sprint(i.IP, ":", i.Port, "#true")
			at := slices.IndexFunc(m.instances, func(f *modelInstance) bool { return f.client == id && f.key == k })
			full := rapid.Bool().Draw(t, "full")
			if !m.expire(time.Now()) {
				return // the instance may have expired already
			}
			b, err := w.HTTP.Beat(alice, k, i, full)
			must(err)
			if b.Known != (full || at >= 0) {
				t.Fatalf("a heartbeat of %s, full %t: %+v", id, full, b)
			}
			switch {
			case at >= 0:
				m.instances[at].beat, m.instances[at].instance.Healthy = time.Now(), true
			case full:
				m.replace(id, k, []Instance{m.registeredByBeat(k, i)}, time.Now())
			}
		},
		"register over HTTP": func(*rapid.T) {
			k, i := anyKey(), anyInstance()
			if m.expire(time.Now()) {
				must(w.HTTP.Register(alice, k, i))
				m.replace(fmt.Sprint(i.IP, ":", i.Port, "#true"), k, []Instance{i}, time.Now())
			}
		},
		"deregister over HTTP": func(*rapid.T) {
			k, i := anyKey(), anyInstance()
			w.HTTP.Deregister(alice, k, i.IP, i.Port)
			m.replace(fmt.Sprint(i.IP, ":", i.Port, "#true"), k, nil, time.Time{})
		},
		"override": func(*rapid.T) {
			k, i := anyKey(), anyInstance()
			if !w.Exists(k) {
				return
			}
			p := Patch{Enabled: &i.Enabled, Weight: &i.Weight, Metadata: i.Metadata, ReplaceMetadata: true}
			must(w.Overrides.Set(ctx, alice, k, i.Of(), p))
			m.overrides[instanceName{k, i.Of()}] = p
			delete(m.mayEndOnline, instanceName{k, i.Of()})
		},
		"clear": func(*rapid.T) {
			k, i := anyKey(), anyInstance()
			_, exists := m.overrides[instanceName{k, i.Of()}]
			if existed, err := w.Overrides.Clear(ctx, alice, k, i.Of()); err != nil || existed != exists {
				t.Fatalf("existed %t, %v; want %t", existed, err, exists)
			}
			delete(m.overrides, instanceName{k, i.Of()})
		},
		"describe": func(*rapid.T) {
			k := anyKey()
			if !w.Exists(k) {
				return
			}
			d := Service{Key: k, ProtectThreshold: rapid.SampledFrom([]float64{0, 0.5, 1}).Draw(t, "threshold")}
			must(w.Commands.UpdateService(ctx, alice, d))
			m.described[k] = &d
		},
		"register persistently": func(*rapid.T) {
			i := anyInstance()
			before := w.state.Persistent(persistent, i.IP, i.Port)
			must(w.RegisterPersistent(ctx, alice, persistent, i))
			if before != nil && before.Instance.Cluster == i.Cluster {
				i.Healthy = before.Instance.Healthy // the probe result takes precedence
			}
			m.replace(fmt.Sprint(i.IP, ":", i.Port, "#false"), persistent, []Instance{i}, time.Time{})
		},
		"deregister persistently": func(*rapid.T) {
			i := anyInstance()
			_, err := w.DeregisterPersistent(ctx, alice, persistent, i.IP, i.Port)
			must(err)
			m.replace(fmt.Sprint(i.IP, ":", i.Port, "#false"), persistent, nil, time.Time{})
		},
		"wait": func(*rapid.T) {
			time.Sleep(time.Duration(rapid.SampledFrom([]int{1, 90, 4_000, 11_000, 25_000, 61_000}).Draw(t, "ms")) * time.Millisecond)
		},
		"": func(*rapid.T) {
			if !m.expire(time.Now()) {
				for name := range m.overrides { // the instance may have expired already
					m.mayEndOnline[name] = true
				}
				return
			}
			m.followEndOfOnline(t, w.state)
			for _, k := range append(keys, persistent) {
				for _, q := range []Query{{}, {Clusters: "b"}, {HealthyOnly: true}, {Disabled: true}} {
					if got, want := viewText(w.Lookup(k, q)), m.expectedView(k, q); got != want {
						t.Fatalf("%s, %+v shows\n%s, not\n%s", k, q, got, want)
					}
				}
			}
		},
	}
	for range 3 { // one run has about 30 steps
		t.Repeat(actions)
	}
	for range 200 { // 40 s, so that all heartbeat clients expire
		time.Sleep(200 * time.Millisecond)
		for _, c := range clients {
			if c.notified.n.Swap(0) > 0 {
				take(c)
				for _, p := range c.taken {
					c.session.Acked(p.View)
				}
				c.taken = nil
			}
		}
	}
	m.expire(time.Now())
	m.followEndOfOnline(t, w.state)
	if s := w.Stats(); s.PendingClients != 0 || s.Dirty != 0 {
		t.Errorf("pushes are still pending: %+v", s)
	}
	for _, c := range clients {
		for k, v := range c.views {
			if got, want := viewText(v), m.expectedView(k, Query{Clusters: c.clusters[k]}); got != want {
				t.Errorf("%s has for %s, clusters %q,\n%s, not\n%s", c.id, k, c.clusters[k], got, want)
			}
		}
	}
	w.checkCounters(t)
}

// checkCounters compares the counters with the registry's contents.
func (w *testRegistry) checkCounters(t interface{ Errorf(string, ...any) }) {
	instances, subscriptions, services, exist := 0, 0, 0, 0
	for i := range w.services {
		for k, s := range w.services[i].m {
			services++
			instances += len(s.sorted)
			subscriptions += len(s.subs)
			if s.exists {
				exist++
			}
			if s.key != k || s.dropped || !slices.IsSortedFunc(s.sorted, compareEntries) {
				t.Errorf("service %s is not in order", k)
			}
			for _, e := range s.sorted {
				if e.pub.removed || e.pub.service != s || !slices.Contains(e.pub.entries, e) {
					t.Errorf("an instance of %s has no publication", k)
				}
			}
			if w.announced(k) != (len(s.sorted) > 0) {
				t.Errorf("service %s with %d instances has the wrong last event", k, len(s.sorted))
			}
		}
	}
	s := w.Stats()
	if int(s.Instances) != instances || int(s.Subscriptions) != subscriptions || int(s.Services) != exist || int(w.counts.services.Load()) != services {
		t.Errorf("counted %+v (%d services), found %d instances, %d subscriptions, %d services of which %d exist",
			s, w.counts.services.Load(), instances, subscriptions, services, exist)
	}
	_, clients := w.Queries.Select(ClientFilter{}, 0, 1)
	if n := s.Connections + s.HeartbeatClients + s.PersistentClients + s.UDPClients + s.Copies; int(n) != clients {
		t.Errorf("counted %d clients, found %d", n, clients)
	}
}

func (w *testRegistry) announced(k Key) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.appeared[k]
}
