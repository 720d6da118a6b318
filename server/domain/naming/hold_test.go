package naming

import (
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

const testHold = 5 * time.Minute

// holdFleet is a cluster whose instances of one service are spread over its nodes and over several hosts. It
// simulates their heartbeats, the monitor of gRPC connections, and replication.
type holdFleet struct {
	*testing.T
	nodes    []*testRegistry
	hosts    int
	sessions []*Session    // nil for an instance with heartbeats
	silent   map[int]int   // for how many seconds each silent instance has been silent
	down     []atomic.Bool // by node
}

var heldKey = key("orders")

// simulateFleet runs a test with gRPC clients, and again with heartbeats.
func simulateFleet(t *testing.T, hold time.Duration, nodes, instances, hosts int, test func(*holdFleet)) {
	for _, kind := range []ClientKind{GRPCClient, HeartbeatClient} {
		t.Run(kind.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(newHoldFleet(t, kind, hold, nodes, instances, hosts)) })
		})
	}
}

func newHoldFleet(t *testing.T, kind ClientKind, hold time.Duration, nodes, instances, hosts int) *holdFleet {
	f := &holdFleet{T: t, hosts: hosts, sessions: make([]*Session, instances), silent: map[int]int{}, down: make([]atomic.Bool, nodes)}
	for n := range nodes {
		w := newTestRegistry(t, Config{Node: fmt.Sprint("n", n), Hold: hold, OtherNodes: func(context.Context) (list []Silence) {
			for o, other := range f.nodes {
				if o != n && !f.down[o].Load() {
					list = append(list, other.Hold.Silence())
				}
			}
			return list
		}})
		if f.nodes = append(f.nodes, w); nodes > 1 {
			w.Copies()
			w.HTTP.UseOwners(fleetOwners{f})
		}
	}
	for _, w := range f.nodes {
		t.Cleanup(w.run())
	}
	for i := range instances {
		f.register(i, kind)
	}
	f.pass(1)
	return f
}

// node returns the node of an instance, or the next one if that is down.
func (f *holdFleet) node(i int) *testRegistry {
	for f.down[i%len(f.nodes)].Load() {
		i++
	}
	return f.nodes[i%len(f.nodes)]
}

// fleetOwners assigns each instance with heartbeats to the node to which the fleet sends them.
type fleetOwners struct{ *holdFleet }

func (f fleetOwners) Owner(address string) string {
	return f.node(int(netip.MustParseAddrPort(address).Port()) - 1).cfg.Node
}

func (fleetOwners) Others() []string { return nil }

func (fleetOwners) Forward(context.Context, string, *namingpb.Asked) (*namingpb.Answered, error) {
	return &namingpb.Answered{}, nil
}

func (f *holdFleet) instance(i int) Instance {
	x := at(i + 1)
	x.IP = fmt.Sprint("127.0.1.", 1+i%f.hosts)
	return x
}

func (f *holdFleet) register(i int, kind ClientKind) {
	w := f.node(i)
	if kind == HeartbeatClient {
		w.must(w.HTTP.Register(alice, heldKey, f.instance(i)))
		return
	}
	f.sessions[i] = w.Open(Client{ID: fmt.Sprint(i, "@", w.mono()), SDK: javaSDK}, nil)
	w.must(f.sessions[i].Register(heldKey, f.instance(i)))
}

// cut silences the instances from `from` to before `to`. Their last messages are up to 4 s old.
func (f *holdFleet) cut(from, to int) {
	for i := from; i < to; i++ {
		f.silent[i] = i % 5
	}
}

func (f *holdFleet) heal(from, to int) {
	for i := from; i < to; i++ {
		if delete(f.silent, i); f.sessions[i] != nil {
			f.register(i, GRPCClient)
		}
	}
}

func (f *holdFleet) pass(seconds int) {
	for range seconds {
		time.Sleep(time.Second)
		for i, c := range f.sessions {
			switch quiet, silent := f.silent[i]; {
			case c == nil && !silent:
				_, err := f.node(i).HTTP.Beat(alice, heldKey, f.instance(i), true)
				f.node(i).must(err)
			case c != nil && silent:
				f.silent[i]++
				if c.SetSilent(quiet >= 7); quiet == 14 {
					c.CloseSilent()
				}
			}
		}
		synctest.Wait()
		if len(f.nodes) == 1 {
			continue
		}
		for n, from := range f.nodes {
			messages := from.pendingMessages()
			for _, to := range f.nodes {
				if !f.down[n].Load() {
					to.merge(messages...)
				}
			}
			from.Copies().Expire()
			from.Copies().RebalanceClients(func(string) int { return 0 })
		}
		synctest.Wait()
	}
}

// expect checks the number of healthy instances on each node that is up, and the number of held ones.
func (f *holdFleet) expect(when string, healthy, held int) {
	f.Helper()
	var all HoldState
	for n, w := range f.nodes {
		if got := len(w.Lookup(heldKey, Query{HealthyOnly: true}).Hosts); !f.down[n].Load() && got != healthy {
			f.Errorf("%s: node %d lists %d healthy instances, want %d", when, n, got, healthy)
		}
		if !f.down[n].Load() {
			all = all.Merge(w.Hold.State())
		}
	}
	if all.Instances != held {
		f.Errorf("%s: %d instances are held, want %d", when, all.Instances, held)
	}
}

func TestHoldNeedsMassFailure(t *testing.T) {
	for name, c := range map[string]struct {
		hold                                  time.Duration
		nodes, instances, hosts, silent, held int
	}{
		"all":                        {testHold, 1, 12, 12, 12, 12},
		"most":                       {testHold, 1, 30, 30, 16, 16},
		"the pods of one machine":    {testHold, 3, 36, 36, 12, 0},
		"a few on each of the nodes": {testHold, 3, 12, 12, 12, 12},
		"a small share":              {testHold, 1, 40, 40, 11, 0},
		"a small installation":       {testHold, 1, 9, 9, 9, 0},
		"one machine":                {testHold, 1, 12, 1, 12, 0},
		"turned off":                 {0, 1, 12, 12, 12, 0},
	} {
		t.Run(name, func(t *testing.T) {
			simulateFleet(t, c.hold, c.nodes, c.instances, c.hosts, func(f *holdFleet) {
				f.cut(0, c.silent)
				f.pass(17)
				f.expect("after the timeout", c.instances-c.silent+c.held, c.held)
			})
		})
	}
}

func TestHoldIsLimitedAndSparesNoOtherFailure(t *testing.T) {
	simulateFleet(t, time.Minute, 3, 18, 18, func(f *holdFleet) {
		f.cut(0, 12)
		f.pass(20)
		if c := f.sessions[17]; c != nil {
			c.Close("test")
		} else {
			f.silent[17] = 0
			f.node(17).mustRemove(f.node(17).HTTP.Deregister(alice, heldKey, f.instance(17).IP, 18))
		}
		f.pass(1)
		f.expect("after a client left", 17, 12)
		f.cut(16, 17)
		f.pass(17)
		f.expect("after a later single failure", 16, 12)
		f.pass(30)
		f.expect("before the limit", 16, 12)
		f.pass(10)
		f.expect("after the limit", 4, 0)
	})
}

func TestHoldEndsWhenMostClientsAreBack(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		simulateFleet(t, testHold, nodes, 12, 12, func(f *holdFleet) {
			f.cut(0, 12)
			f.pass(40)
			f.heal(0, 10)
			f.pass(10)
			f.expect("while clients reconnect", 12, 2)
			f.pass(10)
			f.expect("after that", 10, 0)
			for _, w := range f.nodes {
				if n := w.Stats().Instances; n != 10 {
					f.Errorf("%d registrations are left, want 10", n)
				}
				w.checkCounters(f.T)
			}
			f.cut(0, 10)
			f.pass(17)
			f.expect("in the next fault", 10, 10)
		})
	}
}

func TestEndOfHoldIncludesClientsThatTimeOutLater(t *testing.T) {
	simulateFleet(t, testHold, 1, 24, 24, func(f *holdFleet) {
		f.cut(0, 12)
		f.pass(5)
		f.cut(12, 24)
		f.pass(11)
		if expired := f.nodes[0].Hold.End(); expired.Instances < 12 {
			f.Errorf("%d instances expired, want at least 12", expired.Instances)
		}
		f.pass(6)
		f.expect("after the end", 0, 0)
	})
}

func TestHoldContinuesWhenNodeIsLost(t *testing.T) {
	for name, end := range map[string]func(*holdFleet){
		"time limit": func(f *holdFleet) {
			f.pass(28)
			f.expect("before the limit", 32, 31)
			f.pass(10)
			f.expect("after the limit", 1, 0)
		},
		"operator": func(f *holdFleet) {
			f.nodes[1].Hold.End()
			f.nodes[2].Hold.End()
			f.pass(2)
			f.expect("after the end", 1, 0)
		},
		"recovery": func(f *holdFleet) {
			f.heal(1, 31)
			f.pass(20)
			f.expect("after the recovery", 31, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulateFleet(t, time.Minute+20*time.Second, 3, 33, 33, func(f *holdFleet) {
				f.cut(0, 31)
				f.pass(40)
				f.down[0].Store(true)
				for _, w := range f.nodes[1:] {
					w.Copies().MarkDown("n0")
				}
				f.cut(32, 33)
				f.pass(20)
				f.expect("after the loss and a single failure", 32, 31)
				end(f)
			})
		})
	}
}

func TestClientsThatAreCutOffWithTheirNodeAreHeld(t *testing.T) {
	for _, refuses := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			f := newHoldFleet(t, GRPCClient, time.Minute, 3, 30, 30)
			f.down[0].Store(true)
			for _, w := range f.nodes[1:] {
				w.Copies().MarkDown("n0")
				for _, a := range w.absences.all() {
					if refuses {
						a.answer.Store(uint32(Refuses))
					}
				}
			}
			f.pass(20)
			if !refuses {
				f.expect("without an answer", 30, 10)
				f.pass(60)
			}
			f.expect("in the end", 20, 0)
		})
	}
}
