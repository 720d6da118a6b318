package naming

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
)

// ackingClient acknowledges each push at once, and records its revision and its delay.
type ackingClient struct {
	session   *Session
	delays    *delays
	revisions map[Key]uint64 // guarded by delays.mu
}

type delays struct {
	mu sync.Mutex
	ms []int64
}

func (p *ackingClient) Notify() {
	var pushes [8]Push
	now := p.session.registry.wall()
	for _, x := range p.session.TakePending(pushes[:0], len(pushes)) {
		p.delays.mu.Lock()
		p.delays.ms = append(p.delays.ms, now-x.View.LastRefMs)
		p.revisions[x.View.Key] = max(p.revisions[x.View.Key], x.View.Revision)
		p.delays.mu.Unlock()
		p.session.Acked(x.View)
	}
}

// inSync returns an error if the client lacks the latest view of a service.
func (p *ackingClient) inSync(latest map[Key]uint64) error {
	p.delays.mu.Lock()
	defer p.delays.mu.Unlock()
	for k, revision := range p.revisions {
		if revision != latest[k] {
			return fmt.Errorf("a subscriber of %v has revision %d, want %d", k, revision, latest[k])
		}
	}
	return nil
}

// TestSubscribersOfChangingFleetGetLastChange changes 1 % of all instances each second, between heartbeats. It
// logs the delay of the pushes and the CPU time.
func TestSubscribersOfChangingFleetGetLastChange(t *testing.T) {
	const steps, pause = 100, 10 * time.Millisecond
	clients := 10_000
	if race.Enabled(t) || testing.Short() {
		clients = 1_000
	}
	// With the default timeouts, instances would become unhealthy while a slow machine runs the test.
	timeouts := MetadataOf(map[string]string{BeatTimeoutKey: "3600000", DeleteAfterKey: "7200000"})
	instance := func(client, service int) Instance {
		i := typicalInstance(client, service)
		i.Metadata = timeouts.MergeOver(i.Metadata)
		return i
	}
	r, keys := populatedRegistry(t, clients, "http", instance)
	w := &testRegistry{Registry: r, t: t}
	defer w.run()()
	all := &delays{}
	var subscribers []*ackingClient
	for c := range clients / 2 {
		p := &ackingClient{delays: all, revisions: map[Key]uint64{}}
		p.session = r.Open(Client{ID: fmt.Sprint(c)}, p)
		subscribers = append(subscribers, p)
		for n := range 10 {
			v, err := p.session.Subscribe(keys[(c*7+n*31)%len(keys)], "")
			if err != nil {
				t.Fatal(err)
			}
			all.mu.Lock()
			p.revisions[v.Key] = max(p.revisions[v.Key], v.Revision)
			all.mu.Unlock()
		}
	}
	instances := clients * 10
	tick := time.NewTicker(pause)
	defer tick.Stop()
	var busy time.Duration
	random := rand.New(rand.NewPCG(1, 2))
	for step := range steps {
		<-tick.C
		from := time.Now()
		for range instances / 100 / 100 {
			c, n := random.IntN(clients), random.IntN(10)
			i := instance(c, n)
			i.Port, i.Weight = 8080, float64(random.IntN(100))
			if err := r.HTTP.Register(alice, keys[(c*10+n*499)%len(keys)], i); err != nil {
				t.Fatal(err)
			}
		}
		for n := range instances / 5 / 100 { // one heartbeat per instance every 5 s
			c := (step*instances/5/100 + n) / 10 % clients
			if b, err := r.HTTP.Beat(alice, keys[(c*10+n%10*499)%len(keys)], Instance{IP: typicalInstance(c, 0).IP, Port: 8080}, false); err != nil || !b.Known {
				t.Fatalf("%+v, %v", b, err)
			}
		}
		busy += time.Since(from)
	}
	// Checking the counters is not enough: they can be zero while a change has left the list of changed services
	// but has not reached the sessions yet.
	await.Until(t, func() error {
		latest := map[Key]uint64{}
		for _, k := range keys {
			latest[k] = r.Lookup(k, Query{}).Revision
		}
		for _, p := range subscribers {
			if err := p.inSync(latest); err != nil {
				return err
			}
		}
		if s := r.Stats(); s.PendingClients != 0 || s.Dirty != 0 || int(s.Instances) != instances || s.Unhealthy != 0 {
			return fmt.Errorf("pushes are pending or instances are missing: %+v", s)
		}
		return nil
	})
	all.mu.Lock()
	defer all.mu.Unlock()
	slices.Sort(all.ms)
	n := len(all.ms)
	if n == 0 {
		t.Fatal("no subscriber was notified")
	}
	const duration = steps * pause
	t.Logf("%d pushes in %v; delay p50 %d ms, p99 %d ms, maximum %d ms; %.1f %% of a core for changes and heartbeats",
		n, duration, all.ms[n/2], all.ms[n*99/100], all.ms[n-1], 100*busy.Seconds()/duration.Seconds())
}
