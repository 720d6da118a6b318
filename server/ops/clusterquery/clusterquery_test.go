package clusterquery

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// network connects nodes in memory.
type network struct {
	mu    sync.Mutex
	nodes map[string]*node
	// `cut` contains the IDs of unreachable nodes. `hung` contains the IDs of nodes that never respond.
	cut, hung map[string]bool
	calls     map[string]int
	// events and latencies are those of all ledgers.
	events    []delivery.Event
	latencies []time.Duration
}

type node struct {
	*Nodes
	ledger *delivery.Ledger
	naming *naming.Registry
	feed   *feed.Feed
	audit  *audit.Log
	item   *config.Item
	sums   config.Sums
	state  Node
	load   Load
	kept   []string
	// revision is the last revision that the node has applied.
	revision atomic.Uint64
}

func (w *network) set(in map[string]bool, id string, on bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	in[id] = on
}

// Call implements Peers.
func (w *network) Call(ctx context.Context, to, method string, body []byte) ([]byte, error) {
	w.mu.Lock()
	w.calls[method]++
	n, cut, hung := w.nodes[to], w.cut[to], w.hung[to]
	w.mu.Unlock()
	switch {
	case n == nil || cut:
		return nil, fault.New(fault.Unavailable, "%s can't be reached", to)
	case hung:
		<-ctx.Done()
		return nil, ctx.Err()
	}
	h := n.Handlers()[method]
	if h == nil {
		return nil, fault.New(fault.NotFound, "no method %s", method)
	}
	return h(ctx, "test", body)
}

var aKey = config.Key{Namespace: "public", Group: "g", DataID: "a"}

func newNodes(t *testing.T, count int) (*network, []*node) {
	t.Helper()
	w := &network{nodes: map[string]*node{}, cut: map[string]bool{}, hung: map[string]bool{}, calls: map[string]int{}}
	var list []*node
	for i := range count {
		n := &node{item: &config.Item{Formal: &config.Entry{Key: aKey, MD5: "new", Revision: 5}}}
		n.ledger = delivery.New(delivery.Config{
			Clock: clock.System{}, Revision: func() uint64 { return 5 },
			Item:         func(k config.Key) *config.Item { return map[config.Key]*config.Item{aKey: n.item}[k] },
			ComparePolls: func(ctx context.Context) { n.ComparePolls(ctx) },
			Events:       func(e delivery.Event) { w.mu.Lock(); defer w.mu.Unlock(); w.events = append(w.events, e) },
			Acked:        func(d time.Duration) { w.mu.Lock(); defer w.mu.Unlock(); w.latencies = append(w.latencies, d) },
		})
		n.revision.Store(5)
		n.naming, _ = naming.New(naming.Config{Clock: clock.System{}})
		n.naming.UseNode(fmt.Sprint("id", i), 0)
		n.feed = feed.New(clock.System{}, 0)
		n.feed.Open()
		n.audit = auditLog(t)
		n.Nodes = New(Config{
			Audit:  n.audit,
			Ledger: n.ledger, Naming: n.naming, Feed: n.feed, Clock: clock.System{}, Revision: n.revision.Load,
			Sums: func() config.Sums { w.mu.Lock(); defer w.mu.Unlock(); return n.sums }, Node: func() Node { return n.state },
			Load: func() Load { return n.load }, KeepClients: func(keep int, ip, port string) { n.kept = append(n.kept, fmt.Sprint(keep, " ", ip, ":", port)) },
		})
		self := Member{ID: fmt.Sprint("id", i), Name: fmt.Sprint("node", i)}
		n.Self = func() Member { return self }
		n.load.Address = fmt.Sprintf("10.0.0.%d:8848", i)
		n.state.ID = self.ID
		n.Peers = w
		if count > 1 {
			n.Others = func() (others []Member) {
				for j := range count {
					if j != i {
						others = append(others, Member{ID: fmt.Sprint("id", j), Name: fmt.Sprint("node", j)})
					}
				}
				return others
			}
		}
		w.nodes[self.ID] = n
		list = append(list, n)
	}
	return w, list
}

// connectListener connects a client to n and subscribes it to aKey with the given MD5.
func (n *node) connectListener(t *testing.T, id, md5 string) *delivery.Session {
	t.Helper()
	s := n.ledger.Open(delivery.Client{ID: id, App: id, Transport: delivery.GRPC, IP: "10.1.1.1", Remote: "10.1.1.1:1"}, noopNotifier{})
	if _, err := s.Listen([]delivery.Watch{{Key: aKey, MD5: md5}}); err != nil {
		t.Fatal(err)
	}
	return s
}

type noopNotifier struct{}

func (noopNotifier) Notify() {}

func rowsOf(x Listeners) (out string) {
	for _, r := range x.Rows {
		out += r.Client.ID + "@" + r.Node.Name + " "
	}
	return strings.TrimSpace(out)
}

func TestListenersMergesAllNodes(t *testing.T) {
	_, nodes := newNodes(t, 3)
	nodes[0].connectListener(t, "c", "new")
	nodes[1].connectListener(t, "b", "old")
	nodes[1].connectListener(t, "a", "new")
	nodes[2].connectListener(t, "d", "new")
	for _, n := range nodes {
		x := n.Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 1, 100)
		if got := rowsOf(x); got != "b@node1 a@node1 c@node0 d@node2" {
			t.Errorf("%s says %s", n.LocalMember().Name, got)
		}
		if x.Total != 4 || x.All.Listeners != 4 || x.All.InSync != 3 || x.All.Behind != 1 || len(x.Missing) != 0 {
			t.Errorf("%+v", x)
		}
	}
	if got := rowsOf(nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 2, 3)); got != "d@node2" {
		t.Error("second page:", got)
	}
	if got := nodes[2].Listeners(t.Context(), aKey, delivery.ListenerFilter{NotInSync: true}, 1, 10); rowsOf(got) != "b@node1" || got.Total != 1 || got.All.Listeners != 4 {
		t.Errorf("%+v", got)
	}
	syncCounts, missing := nodes[0].SyncCounts(t.Context(), []config.Key{aKey, {DataID: "none"}})
	if syncCounts[0].Listeners != 4 || syncCounts[1].Listeners != 0 || missing != nil {
		t.Errorf("%+v %v", syncCounts, missing)
	}
	if all, _ := nodes[0].Summary(t.Context()); all.GRPCClients != 4 || all.Behind != 1 {
		t.Errorf("%+v", all)
	}
	if n, _ := nodes[0].Renotify(t.Context(), aKey, ""); n != 1 {
		t.Error("told again:", n)
	}
	if c, ok, _ := nodes[0].Client(t.Context(), "", "d"); !ok || c.Node.Name != "node2" || len(c.Keys) != 1 {
		t.Errorf("%+v %v", c, ok)
	}
	if _, ok, missing := nodes[0].Client(t.Context(), "id1", "d"); ok || missing != nil {
		t.Error("a client was found on a node that it is not connected to")
	}
	if got, _ := nodes[0].SubscriptionsByIP(t.Context(), "10.1.1.1"); len(got) != 4 {
		t.Error(len(got))
	}
}

func TestPaginationReturnsEachRowOnce(t *testing.T) {
	w, nodes := newNodes(t, 2)
	const each = 2*maxRows + 7
	for i := range each {
		nodes[0].connectListener(t, fmt.Sprintf("%05d", 2*i), "new")
		nodes[1].connectListener(t, fmt.Sprintf("%05d", 2*i+1), "new")
	}
	seen, last := 0, ""
	for page := 1; ; page++ {
		x := nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, page, 300)
		for _, r := range x.Rows {
			if r.Client.ID <= last {
				t.Fatalf("%s comes after %s", r.Client.ID, last)
			}
			last = r.Client.ID
			seen++
		}
		if len(x.Rows) < 300 {
			break
		}
	}
	if seen != 2*each {
		t.Errorf("%d rows of %d", seen, 2*each)
	}
	if x := nodes[1].All(t.Context(), aKey, delivery.ListenerFilter{}); len(x.Rows) != 2*each || x.Total != 2*each {
		t.Errorf("%d rows, total %d", len(x.Rows), x.Total)
	}
	if rows, total, _ := nodes[0].Clients(t.Context(), delivery.ClientFilter{}, 3, 400); len(rows) != 400 || rows[0].ID != "00800" || total != 2*each {
		t.Errorf("%d clients of %d, the first %s", len(rows), total, rows[0].ID)
	}
	before := w.calls["view/listeners"]
	nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 1, 100)
	if n := w.calls["view/listeners"] - before; n != 1 {
		t.Errorf("the first page took %d questions to the other node", n)
	}
}

func TestClientServicesAreVisibleFromAllNodes(t *testing.T) {
	w, nodes := newNodes(t, 3)
	k := naming.Key{Namespace: "public", Group: "g", Name: "s"}
	nodes[1].connectListener(t, "shop", "new")
	shop := nodes[1].naming.Open(naming.Client{ID: "shop"}, nil)
	if err := shop.Register(k, naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b"} {
		if _, err := shop.Subscribe(naming.Key{Namespace: "public", Group: "g", Name: name}, ""); err != nil {
			t.Fatal(err)
		}
	}
	id := naming.InstanceID{IP: "10.0.0.1", Port: 80, Cluster: "DEFAULT"}
	nodes[2].naming.RecordProbe(naming.ProbeResult{Key: k, Instance: id, Detail: "TCP: connection refused"})
	for i, n := range nodes {
		rows, _, _ := n.Clients(t.Context(), delivery.ClientFilter{}, 1, 10)
		if len(rows) != 1 || rows[0].Services.Published != 1 || rows[0].Services.Subscribed != 2 {
			t.Errorf("node %d lists %+v", i, rows)
		}
		if s := (naming.Summary{Key: naming.Key{Namespace: "public", Group: "g", Name: "a"}}); i != 1 {
			if n.CountSubscribers(t.Context(), &s); s.Subscribers != 1 {
				t.Errorf("node %d counts %d subscribers", i, s.Subscribers)
			}
		}
		c, ok, _ := n.ServicesOf(t.Context(), "shop")
		if !ok || len(c.Published) != 1 || c.Published[0].Instances[0].Port != 80 || len(c.Subscribed) != 2 || c.Subscribed[1].Key.Name != "b" {
			t.Errorf("node %d knows %+v, %v", i, c, ok)
		}
		if _, ok, _ := n.ServicesOf(t.Context(), "nobody"); ok {
			t.Errorf("node %d knows nobody", i)
		}
		notes := n.DiagnoseInstances(t.Context(), k, id)[0].Notes
		if last := len(notes) - 1; last < 0 || notes[last].Detail != "TCP: connection refused" {
			t.Errorf("node %d says of the instance %+v", i, notes)
		}
	}
	w.set(w.cut, "id1", true)
	if _, ok, _ := nodes[0].ServicesOf(t.Context(), "shop"); ok {
		t.Error("a client of a node that can't be reached is known")
	}
	if _, ok, missing := nodes[0].Client(t.Context(), "", "shop"); ok || len(missing) != 1 || missing[0].Name != "node1" {
		t.Errorf("of a client of a node that can't be reached is said: %v, %+v", ok, missing)
	}
	if missing := nodes[0].CountSubscribers(t.Context(), &naming.Summary{Key: k}); len(missing) != 1 || missing[0].Name != "node1" {
		t.Errorf("subscribers are counted without %+v", missing)
	}
}

func TestClientWithPendingServicePushIsStaleOnAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 2)
		k := naming.Key{Namespace: "public", Group: "g", Name: "s"}
		nodes[1].connectListener(t, "shop", "new")
		nodes[1].connectListener(t, "well", "new")
		shop := nodes[1].naming.Open(naming.Client{ID: "shop"}, noopNotifier{})
		if _, err := shop.Subscribe(k, ""); err != nil {
			t.Fatal(err)
		}
		if err := shop.Register(k, naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1}); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		var ended sync.WaitGroup
		ended.Go(func() { _ = nodes[1].naming.Run(ctx) })
		time.Sleep(time.Second) // the client is notified, but doesn't acknowledge it
		for i, n := range nodes {
			rows, total, _ := n.Clients(t.Context(), delivery.ClientFilter{Behind: true, Services: true}, 1, 10)
			if total != 1 || len(rows) != 1 || rows[0].ID != "shop" || rows[0].Services.Behind != 1 {
				t.Errorf("node %d lists %+v", i, rows)
			}
			if _, total, _ := n.Clients(t.Context(), delivery.ClientFilter{Behind: true}, 1, 10); total != 0 {
				t.Errorf("node %d says that %d are behind with configurations", i, total)
			}
			if all, _ := n.Summary(t.Context()); all.Owing != 1 {
				t.Errorf("node %d counts %d that are owed services", i, all.Owing)
			}
		}
		stop()
		ended.Wait()
	})
}

func TestUnreachableNodeIsReportedAsMissing(t *testing.T) {
	w, nodes := newNodes(t, 3)
	nodes[0].connectListener(t, "a", "new")
	nodes[2].connectListener(t, "b", "new")
	w.set(w.cut, "id2", true)
	x := nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 1, 10)
	if rowsOf(x) != "a@node0" || len(x.Missing) != 1 || x.Missing[0].Name != "node2" || !strings.Contains(x.Missing[0].Why, "can't be reached") {
		t.Errorf("%+v", x)
	}
}

func TestUnresponsiveNodeGetsShorterTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 3)
		w.set(w.hung, "id1", true)
		took := func() time.Duration {
			start := time.Now()
			if _, missing := nodes[0].Summary(t.Context()); len(missing) != 1 || missing[0].Name != "node1" || missing[0].Why != "request timed out" {
				t.Error(missing)
			}
			return time.Since(start)
		}
		if d := took(); d != responseTimeout {
			t.Error("at first:", d)
		}
		if d := took(); d != silentNodeTimeout {
			t.Error("then:", d)
		}
		w.set(w.hung, "id1", false)
		if _, missing := nodes[0].Summary(t.Context()); missing != nil {
			t.Error(missing)
		}
		w.set(w.hung, "id1", true)
		if d := took(); d != responseTimeout {
			t.Error("once it had answered:", d)
		}
	})
}

func TestSingleNodeMakesNoPeerCalls(t *testing.T) {
	w, nodes := newNodes(t, 1)
	nodes[0].connectListener(t, "a", "old")
	if x := nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 1, 10); rowsOf(x) != "a@node0" || x.All.Behind != 1 {
		t.Errorf("%+v", x)
	}
	if rows, total, _ := nodes[0].Clients(t.Context(), delivery.ClientFilter{}, 1, 10); len(rows) != 1 || total != 1 {
		t.Error(rows, total)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := nodes[0].Run(ctx); err != nil || len(w.calls) > 0 {
		t.Error(err, w.calls)
	}
}

func TestLocalNodeReportsPeerReachability(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 3)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- nodes[0].Run(ctx) }()
		time.Sleep(1500 * time.Millisecond)
		w.set(w.hung, "id2", true)
		time.Sleep(3 * time.Second)
		got := nodes[0].LocalNode().Reaches
		if len(got) != 2 || !got[0].OK || got[1].OK || got[1].ID != "id2" || got[1].SinceMs <= got[0].SinceMs {
			t.Errorf("%+v", got)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

func TestFeedReceivesPeerEventsOnceAndInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 2)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- nodes[0].Run(ctx) }()
		go func() { ended <- nodes[1].Run(ctx) }()
		happen := func(from, to int) {
			for i := from; i < to; i++ {
				nodes[1].feed.Append(feed.Event{Kind: feed.ClientConnected, ClientID: fmt.Sprint("c", i), Node: "node1"})
				nodes[1].feed.Append(feed.Event{Kind: feed.ConfigPublished, DataID: "everybody sees it"})
			}
		}
		time.Sleep(100 * time.Millisecond)
		happen(0, 500)
		at := time.Now().UnixMilli()
		time.Sleep(10 * time.Second)
		w.set(w.cut, "id1", true)
		happen(500, 700)
		time.Sleep(10 * time.Second)
		w.set(w.cut, "id1", false)
		time.Sleep(10 * time.Second)
		b := nodes[0].feed.Since(nodes[0].feed.First()-1, &feed.Filter{}, 10_000)
		if len(b.Events) != 700 {
			t.Fatalf("%d events were taken over", len(b.Events))
		}
		for i, e := range b.Events {
			if e.ClientID != fmt.Sprint("c", i) || e.Node != "node1" || i < 500 && e.AtMs != at {
				t.Fatalf("event %d is %+v", i, e)
			}
		}
		if n := nodes[1].feed.Count(); n != 1400 {
			t.Errorf("the node that it happened on has %d events", n)
		}
		cancel()
		if err := errors.Join(<-ended, <-ended); err != nil {
			t.Error(err)
		}
	})
}

func TestFeedBackfillsPeerEventsSinceLocalStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 2)
		tells := func(id string) {
			nodes[1].feed.Append(feed.Event{Kind: feed.ClientConnected, ClientID: id, Node: "an address that it had before"})
		}
		tells("long before")
		time.Sleep(time.Hour)
		nodes[0].feed = feed.New(clock.System{}, 0)
		nodes[0].cfg.Feed = nodes[0].feed
		w.set(w.cut, "id1", true)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- nodes[0].Run(ctx) }()
		time.Sleep(10 * time.Second)
		nodes[0].feed.Open()
		time.Sleep(time.Second)
		tells("a")
		nodes[1].feed.Take(feed.Event{Kind: feed.ClientConnected, ClientID: "of a third node"})
		tells("b")
		time.Sleep(10 * time.Second)
		w.set(w.cut, "id1", false)
		time.Sleep(10 * time.Second)
		tells("c")
		time.Sleep(10 * time.Second)
		got := ""
		for _, e := range nodes[0].feed.Since(nodes[0].feed.First()-1, &feed.Filter{}, 10).Events {
			got += e.ClientID + "@" + e.Node + " "
		}
		if got != "a@node1 b@node1 c@node1 " {
			t.Errorf("it has %s", got)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

func TestFeedResumesAfterPeerLeavesAndRejoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 2)
		others, away := nodes[0].Others, atomic.Bool{}
		nodes[0].Others = func() []Member {
			if away.Load() {
				return nil
			}
			return others()
		}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- nodes[0].Run(ctx) }()
		for i := range 6 {
			away.Store(i%2 == 1)
			nodes[1].feed.Append(feed.Event{Kind: feed.ClientConnected, ClientID: fmt.Sprint("c", i)})
			time.Sleep(10 * time.Second)
		}
		away.Store(false)
		time.Sleep(10 * time.Second)
		got := ""
		for _, e := range nodes[0].feed.Since(nodes[0].feed.First()-1, &feed.Filter{}, 10).Events {
			got += e.ClientID + " "
		}
		if got != "c0 c1 c2 c3 c4 c5 " {
			t.Errorf("it has %s", got)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

func TestBalanceMovesClientsToLeastLoadedNodes(t *testing.T) {
	for _, tc := range []struct {
		name  string
		sdks  []int
		share float64
		want  string
	}{
		{"nobody moves where all have about the same", []int{100, 105, 95}, .1, "[] [] []"},
		{"the surplus goes, to one other in a round", []int{300, 0, 0}, .1, "[200 10.0.0.2:8848] [] []"},
		{"two send to two", []int{200, 200, 0, 0}, .1, "[100 10.0.0.3:8848] [100 10.0.0.2:8848] [] []"},
		{"no more than the other has room for", []int{160, 140, 0}, .1, "[100 10.0.0.2:8848] [] []"},
		{"within the share that is allowed", []int{129, 100, 71}, .3, "[] [] []"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			_, nodes := newNodes(t, len(tc.sdks))
			for i, n := range tc.sdks {
				nodes[i].load.SDKs = n
			}
			if _, err := nodes[len(nodes)-1].Balance(t.Context(), tc.share); err != nil {
				t.Fatal(err)
			}
			got := ""
			for _, n := range nodes {
				got += fmt.Sprint(n.kept) + " "
			}
			if strings.TrimSpace(got) != tc.want {
				t.Errorf("got %s, want %s", got, tc.want)
			}
		})
	}
}
