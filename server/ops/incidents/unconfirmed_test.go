package incidents

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// setting is what differs between the failovers that play the same events.
type setting struct {
	// heartbeats means that the application registers over HTTP, and not over gRPC.
	heartbeats bool
	// thirdNode means that its clients belong to n3 after the failover, and not to the new leader.
	thirdNode bool
	// restarted means that the new leader hasn't watched as a follower.
	restarted bool
}

// failover is a cluster in a synctest bubble. Its leader n1 has stored an incident for the crash of an application with two
// instances, and has died before it sent their removal. The shop is n2, the new leader.
type failover struct {
	*shop
	setting
	members []timeline.Node
	// nodes are the registries that run, and home is the one that gets the application's clients.
	nodes map[string]*naming.Registry
	home  *naming.Registry
	first timeline.Incident

	// These fields say what was played. `running` has the addresses of the processes, and startedMs their first start.
	running   []string
	sessions  []*naming.Session
	startedMs int64
	crashes   int
	// seen has the last state of each incident, by its start.
	seen map[int64]timeline.Incident
}

// soleOwner gives all heartbeat clients to one node.
type soleOwner string

func (o soleOwner) Owner(string) string { return string(o) }
func (soleOwner) Others() []string      { return nil }

func (soleOwner) Forward(context.Context, string, *namingpb.Asked) (*namingpb.Answered, error) {
	return nil, errors.New("not reachable")
}

func newFailover(t *testing.T, x setting) *failover {
	f := &failover{shop: newShop(t), setting: x, seen: make(map[int64]timeline.Incident)}
	f.registry.UseNode("n2", 0)
	f.nodes = map[string]*naming.Registry{"n2": f.registry}
	f.members = []timeline.Node{{ID: "n1", StartedMs: 1}, {ID: "n2", StartedMs: 1}, {ID: "n3", StartedMs: 1}}
	cfg := &f.recorder.cfg
	cfg.Nodes = func(context.Context) []timeline.Node { return slices.Clone(f.members) }
	f.home = f.addNode("n1")
	if x.thirdNode {
		f.addNode("n3")
	}
	leader := NewRecorder(*cfg)
	leader.cfg.Naming = &f.home.Queries
	cfg.Leads = func() bool { return false }
	pass := func(d time.Duration) {
		leader.Sample()
		f.recorder.Sample()
		f.clock.Add(d)
		leader.Sample()
		f.recorder.Sample()
		f.must(leader.Store(t.Context()))
	}
	f.startAt("127.0.1.")
	f.replicate()
	pass(3 * time.Minute)
	f.publish()
	f.crash()
	if x.heartbeats {
		stop := f.runTimers()
		time.Sleep(time.Minute)
		stop()
	}
	pass(time.Minute)
	f.first = *cfg.Timeline.Incidents()[0]
	if f.first.EndMs != 0 || f.first.Blame == nil {
		t.Fatalf("the first incident is %+v", f.first)
	}
	f.publish() // the fix, so that a start doesn't clear the cause
	pass(health.FailureWindow)

	f.startedMs, f.crashes = 0, 0
	delete(f.nodes, "n1")
	f.members[0].StartedMs = 0
	owner := soleOwner("n2")
	if x.thirdNode {
		owner = "n3"
	}
	f.home = f.nodes[string(owner)]
	f.home.HTTP.UseOwners(owner)
	cfg.Leads = leader.cfg.Leads
	if x.restarted {
		f.recorder = NewRecorder(*cfg)
	}
	return f
}

func (f *failover) addNode(id string) *naming.Registry {
	unprobeable := func(context.Context, string) naming.Answer { return naming.Unprobeable }
	r, _ := naming.New(naming.Config{Node: id, Clock: f.clock, Probe: unprobeable})
	r.Copies()
	f.nodes[id] = r
	return r
}

// runTimers lets the heartbeats on the application's node time out.
func (f *failover) runTimers() (stop func()) {
	ctx, cancel := context.WithCancel(f.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = f.home.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

func (f *failover) replicate() {
	for id, from := range f.nodes {
		for _, change := range from.Copies().Changed() {
			for _, message := range from.Copies().Encode(id, from.Copies().Incarnation(), change, 1<<20) {
				for _, to := range f.nodes {
					f.must(to.Copies().Merge(message))
				}
			}
		}
	}
}

func instanceAt(ip string) naming.Instance {
	return naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true}
}

// startAt starts the application in a network.
func (f *failover) startAt(network string) {
	if f.startedMs == 0 {
		f.startedMs = clock.Millis(f.clock)
	}
	f.running = []string{network + "1", network + "2"}
	for _, ip := range f.running {
		if f.heartbeats {
			f.must(f.home.HTTP.Register(naming.Actor{IP: ip}, ordersService, instanceAt(ip)))
			continue
		}
		f.started++
		session := f.home.Open(naming.Client{ID: fmt.Sprint(f.started), IP: ip}, nil)
		f.must(session.Register(ordersService, instanceAt(ip)))
		f.sessions = append(f.sessions, session)
	}
}

func (f *failover) crash() {
	f.crashes++
	for _, session := range f.sessions {
		session.Close("killed")
	}
	f.running, f.sessions = nil, nil
}

// detect lets the nodes notice that n1 has ended, unless they have.
func (f *failover) detect() {
	if f.members[0].StartedMs+f.members[0].DownMs == 0 {
		f.members[0].DownMs = clock.Millis(f.clock)
	}
	for _, r := range f.nodes {
		r.Copies().MarkDown("n1")
	}
}

// restart lets n1 respond again one batch before the registries learn of its new run.
func (f *failover) restart() {
	f.members[0] = timeline.Node{ID: "n1", StartedMs: clock.Millis(f.clock)}
	f.batch()
	f.detect()
}

// advance lets ten seconds pass, and stores a batch.
func (f *failover) advance() {
	for range 2 {
		f.home.Copies().RebalanceClients(func(string) int { return 0 })
		f.beat()
		f.replicate()
		f.recorder.Sample()
		f.clock.Add(5 * time.Second)
		time.Sleep(5 * time.Second)
		synctest.Wait()
		for _, r := range f.nodes {
			r.Copies().Expire()
		}
	}
	f.replicate()
	f.recorder.Sample()
	f.store()
	for _, i := range f.recorder.cfg.Timeline.Incidents() {
		f.seen[i.StartMs] = *i
	}
}

// batch advances, and checks what must hold at all times.
func (f *failover) batch() {
	f.advance()
	first := f.seen[f.first.StartMs]
	if first.EndMs != 0 && (f.startedMs == 0 || first.EndMs < f.startedMs) {
		f.t.Fatalf("the incident ended before the application started: %+v", first)
	}
	if first.Blame == nil || *first.Blame != *f.first.Blame {
		f.t.Fatalf("the incident has lost its cause: %+v", first)
	}
	if len(f.seen) > 1+f.crashes {
		f.t.Fatalf("%d incidents for %d crashes: %+v", len(f.seen), 1+f.crashes, f.seen)
	}
}

func (f *failover) beat() {
	if !f.heartbeats {
		return
	}
	for _, ip := range f.running {
		_, err := f.home.HTTP.Beat(naming.Actor{IP: ip}, ordersService, instanceAt(ip), true)
		f.must(err)
	}
}

// settle waits until the copies have expired, and checks the result.
func (f *failover) settle() {
	f.detect()
	for range 11 {
		f.batch()
	}
	if f.running != nil && f.seen[f.first.StartMs].EndMs == 0 {
		f.t.Fatalf("the application runs, but the incident is open: %+v", f.seen)
	}
	if f.running == nil && len(f.recorder.openIncidents()) == 0 {
		f.t.Fatalf("the application is down without an open incident: %+v", f.seen)
	}
}

// playFailover calls play while the timers of the registry run.
func playFailover(t *testing.T, x setting, play func(*failover)) {
	synctest.Test(t, func(t *testing.T) {
		f := newFailover(t, x)
		stop := f.runTimers()
		defer stop()
		play(f)
	})
}

// failoverEvents can follow the death of the leader.
var failoverEvents = map[string]func(*failover){
	"detect":  (*failover).detect,
	"restart": (*failover).restart,
	"return":  func(f *failover) { f.startAt("127.0.1.") },
	"replace": func(f *failover) { f.startAt("127.0.2.") },
	"crash":   (*failover).crash,
	"publish": func(f *failover) { f.publish() },
}

// sequencesAfter returns `played` and its continuations of up to three events in all. Each event occurs at most once, and
// only if it has an effect.
func sequencesAfter(played []string, runs bool) [][]string {
	all := [][]string{played}
	if len(played) == 3 {
		return all
	}
	for _, name := range slices.Sorted(maps.Keys(failoverEvents)) {
		starts := name == "return" || name == "replace"
		crashes := name == "crash"
		isDetected := name == "detect" && slices.Contains(played, "restart")
		if slices.Contains(played, name) || starts && runs || crashes && !runs || isDetected {
			continue
		}
		next := append(slices.Clone(played), name)
		all = append(all, sequencesAfter(next, starts || runs && !crashes)...)
	}
	return all
}

func TestCopiesOfDeadNodeNeitherEndNorStartIncidents(t *testing.T) {
	for name, x := range map[string]setting{
		"gRPC":                 {},
		"HTTP":                 {heartbeats: true, restarted: true},
		"HTTP on a third node": {heartbeats: true, thirdNode: true},
	} {
		for _, sequence := range sequencesAfter(nil, false) {
			t.Run(fmt.Sprint(name, sequence), func(t *testing.T) {
				t.Parallel()
				playFailover(t, x, func(f *failover) {
					for _, event := range sequence {
						failoverEvents[event](f)
						f.batch()
					}
					f.settle()
				})
			})
		}
	}
}

func TestNodeThatStaysSilentDelaysRecoveryForOneMinute(t *testing.T) {
	playFailover(t, setting{}, func(f *failover) {
		f.startAt("127.0.1.")
		for range 7 {
			f.batch()
		}
		if open := f.recorder.openIncidents(); len(open) > 0 {
			f.t.Errorf("the incident is open: %+v", open[ordersService])
		}
	})
}

// newDelayedLoss returns a cluster in which the application on n1 has just crashed. The leader n2 stores no incident for
// six batches, because n3 has just started.
func newDelayedLoss(t *testing.T) *failover {
	f := &failover{shop: newShop(t), seen: make(map[int64]timeline.Incident)}
	f.registry.UseNode("n2", 0)
	f.nodes = map[string]*naming.Registry{"n2": f.registry}
	f.members = []timeline.Node{{ID: "n1", StartedMs: 1}, {ID: "n2", StartedMs: 1}, {ID: "n3", StartedMs: 1}}
	f.recorder.cfg.Nodes = func(context.Context) []timeline.Node { return slices.Clone(f.members) }
	f.home = f.addNode("n1")
	f.startAt("127.0.1.")
	f.advanceBy(12)
	f.members[2].StartedMs = clock.Millis(f.clock)
	f.crash()
	return f
}

func (f *failover) advanceBy(batches int) {
	for range batches {
		f.advance()
	}
}

func TestOnlyConfirmedInstancesEndLossThatIsNotStored(t *testing.T) {
	die := func(f *failover) {
		delete(f.nodes, "n1")
		f.members[0].StartedMs = 0
		f.home = f.registry
	}
	for name, x := range map[string]struct {
		play   func(*failover)
		isDown bool
	}{
		"node dies":                 {func(f *failover) { die(f); f.advance(); f.detect() }, true},
		"node is found down":        {func(f *failover) { die(f); f.detect() }, true},
		"application moves":         {func(f *failover) { die(f); f.detect(); f.advanceBy(2); f.startAt("127.0.1.") }, false},
		"application is replaced":   {func(f *failover) { die(f); f.detect(); f.advanceBy(2); f.startAt("127.0.2.") }, false},
		"node is silent for a time": {func(f *failover) { f.members[0].StartedMs = 0; f.advance(); f.members[0].StartedMs = 1 }, false},
		"node stays silent":         {func(f *failover) { f.members[0].StartedMs = 0 }, false},
		"node stays up":             {func(*failover) {}, false},
	} {
		// The application registers again before the last batch that can't store the incident, or before the first that can.
		for _, batches := range []int{4, 5} {
			t.Run(fmt.Sprint(name, " after ", batches), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					f := newDelayedLoss(t)
					crashedMs := clock.Millis(f.clock)
					f.advanceBy(batches)
					f.startAt("127.0.1.")
					f.replicate()
					x.play(f)
					f.advanceBy(16)
					i, isStored := f.seen[crashedMs]
					isOpen := isStored && i.EndMs == 0
					if isOpen != x.isDown || len(f.seen) > 1 || len(f.seen) == 1 && !isStored {
						t.Errorf("the crash at %d has these incidents: %+v", crashedMs, f.seen)
					}
				})
			})
		}
	}
}

func TestUnconfirmedInstanceDoesNotPassItsStart(t *testing.T) {
	s := newShop(t).start(4).wait(180)
	goodStartMs := s.recorder.services[ordersService].runs.goodStartMs
	s.publish().start(1).wait(10)
	s.pods[4].provider.MarkMoving()
	s.wait(40)
	if got := s.recorder.services[ordersService].runs.goodStartMs; got != goodStartMs {
		t.Errorf("a start passed %d ms after the last confirmed one", got-goodStartMs)
	}
}
