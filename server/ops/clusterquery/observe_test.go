package clusterquery

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// listening is three nodes whose clients listen to one configuration. The first node asks the others.
type listening struct {
	nodes [3]*Nodes
	item  *config.Item
	key   config.Key
}

func (l *listening) Call(ctx context.Context, to, _ string, body []byte) ([]byte, error) {
	node := l.nodes[to[0]-'0']
	return node.Handlers()[node.rollCall.Method](ctx, "", body)
}

func (*listening) Notify() {}

func newListening() *listening {
	l := &listening{item: &config.Item{Formal: &config.Entry{MD5: "1"}}, key: config.Key{Namespace: "public", Group: "g", DataID: "a"}}
	l.item.Formal.Key = l.key
	registry, _ := naming.New(naming.Config{Clock: clock.System{}})
	for i := range l.nodes {
		ledger := delivery.New(delivery.Config{Clock: clock.System{}, Item: func(config.Key) *config.Item { return l.item }, Revision: func() uint64 { return 1 }})
		l.nodes[i] = New(Config{Ledger: ledger, Naming: registry, Clock: clock.System{}})
	}
	l.nodes[0].Peers, l.nodes[0].MinTimeout, l.nodes[0].Others = l, time.Minute, func() []Member { return []Member{{ID: "1"}, {ID: "2"}} }
	return l
}

func (l *listening) connect(tb testing.TB, node, client int) *delivery.Session {
	s := l.nodes[node].cfg.Ledger.Open(delivery.Client{IP: clientIP(client), App: "order-service", ConnectedMs: 1_800_000_000_000}, l)
	if _, err := s.Listen([]delivery.Watch{{Key: l.key, MD5: "1"}}); err != nil {
		tb.Fatal(err)
	}
	return s
}

func TestLostClientsStayInTheTotal(t *testing.T) {
	l := newListening()
	sessions := []*delivery.Session{l.connect(t, 1, 1), l.connect(t, 1, 1), l.connect(t, 1, 2)}
	want := func(lost, connected int) {
		t.Helper()
		if d := l.nodes[0].Delivery(t.Context(), l.key); d.Lost != lost || d.Total().Listeners != connected {
			t.Errorf("%+v, want %d lost and %d connected", d, lost, connected)
		}
	}
	l.nodes[1].cfg.Ledger.Changed(l.key, nil, l.item)
	l.connect(t, 1, 3).Close() // came after the change
	for _, s := range sessions {
		s.Close()
	}
	want(3, 0)
	l.connect(t, 2, 1)
	want(2, 1)
	l.nodes[1].cfg.Ledger.Changed(l.key, nil, l.item)
	want(0, 1)
}

func TestClientsThatDeregisterAreNotLost(t *testing.T) {
	l := newListening()
	session, provider := l.connect(t, 1, 1), l.register(t, 1, 80)
	l.nodes[1].cfg.Ledger.Changed(l.key, nil, l.item)
	provider.Deregister(orders)
	session.Close()
	if d := l.nodes[0].Delivery(t.Context(), l.key); d.Lost != 0 {
		t.Errorf("%+v", d)
	}
}

func TestObservationHasDeregistrationThatOnlyAnotherNodeSaw(t *testing.T) {
	l := newListening()
	l.connect(t, 1, 1)
	l.register(t, 1, 80) // stands in for the first node's copy, which never changes
	ip := clientIP(1)
	l.nodes[1].cfg.Naming, _ = naming.New(naming.Config{Clock: clock.NewFixed(time.UnixMilli(1_800_000_005_000))})
	provider := l.nodes[1].cfg.Naming.Open(naming.Client{ID: ip, IP: ip}, nil)
	for _, wantMs := range []int64{0, 1_800_000_005_000} {
		provider.Deregister(orders)
		if err := provider.Register(orders, naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true}); err != nil {
			t.Fatal(err)
		}
		got := l.nodes[0].Observe(t.Context(), []config.Key{l.key}, nil).Instances[ip][0]
		if got.Registration != health.Serving || got.OwnDeregisteredMs != wantMs {
			t.Errorf("%+v, want it to serve with a deregistration at %d", got, wantMs)
		}
	}
}

// orders is in another namespace than the configuration.
var orders = naming.Key{Namespace: "other", Group: "g", Name: "orders"}

func clientIP(client int) string { return fmt.Sprintf("127.1.%d.%d", client/250, client%250) }

func (l *listening) register(tb testing.TB, client, port int) *naming.Session {
	ip := clientIP(client)
	s := l.nodes[0].cfg.Naming.Open(naming.Client{ID: ip, IP: ip}, nil)
	spring := naming.MetadataOf(map[string]string{"preserved.register.source": "SPRING_CLOUD"})
	if err := s.Register(orders, naming.Instance{IP: ip, Port: port, Weight: 1, Healthy: true, Enabled: true, Metadata: spring}); err != nil {
		tb.Fatal(err)
	}
	return s
}

// BenchmarkWatch measures one check of 10,000 Spring clients on three nodes, with its health requests and their handling.
// With -cpu 1, it reports the share of a core that all nodes together need for a rollout.
func BenchmarkWatch(b *testing.B) {
	listener, err := net.Listen("tcp", ":0") // for all loopback addresses
	if err != nil {
		b.Fatal(err)
	}
	defer listener.Close()
	go func() { _ = http.Serve(listener, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})) }()
	l := newListening()
	for i := range 10_000 {
		l.connect(b, i%3, i)
		l.register(b, i, listener.Addr().(*net.TCPAddr).Port)
	}
	keys := []config.Key{l.key}
	started := rollout.Event{AtMs: 1_800_000_000_001, Cause: rollout.Started}
	r, err := (&rollout.Record{Plan: rollout.DefaultPlan()}).Begin(started, l.nodes[0].Observe(b.Context(), keys, &config.GrayTarget{Name: "percent"}), 0)
	if err != nil {
		b.Fatal(err)
	}
	w := rollout.NewWatch(r, clock.Mono(), false)
	for b.Loop() {
		apps := probe.NewApps(probe.AppsConfig{Endpoints: true}) // has no answers to reuse
		go func() { _ = apps.Run(b.Context()) }()
		c := l.nodes[0].Observe(b.Context(), keys, nil)
		c.Checker = waitingChecker{checker{apps, b.Context()}}
		w.Check(c, r, rollout.NewStore().Select, clock.Mono())
	}
	b.ReportMetric(100*b.Elapsed().Seconds()/float64(b.N)/r.Plan.Interval().Seconds(), "%core")
}

type waitingChecker struct{ checker }

func (c waitingChecker) Check(list []*health.Instance, _ time.Duration) error {
	c.Await(list, time.Minute)
	return nil
}

func TestObservationWaitsForTheClientsOfAnotherNode(t *testing.T) {
	l := newListening()
	l.nodes[1].cfg.ReconnectWait = func() time.Duration { return 20 * time.Second }
	if got := l.nodes[0].Observe(t.Context(), []config.Key{l.key}, nil).ReconnectWait; got != 20*time.Second {
		t.Errorf("clients may reconnect for %v, want the 20s of the node that has started", got)
	}
}
