package clusterquery

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// poller is a process that long-polls aKey, and possibly other keys that don't exist. The tests use fake time.
type poller struct {
	delivery.Poller
	t      *testing.T
	others []config.Key
	client *delivery.PollClient // nil between two polls
}

func newPoller(t *testing.T) *poller {
	return &poller{Poller: delivery.Poller{IP: "10.1.1.1", App: "orders"}, t: t}
}

// Fire implements delivery.Waiter.
func (p *poller) Fire(config.Key) { p.end(false) }

func (p *poller) end(left bool) {
	if p.client != nil {
		p.client.EndPoll(left)
		p.client = nil
	}
}

// poll ends the waiting poll, and sends the next one 10 ms later. It returns after a second.
func (p *poller) poll(n *node, md5 string) {
	p.end(false)
	time.Sleep(10 * time.Millisecond)
	watches := []delivery.Watch{{Key: aKey, MD5: md5}}
	for _, k := range p.others {
		watches = append(watches, delivery.Watch{Key: k})
	}
	client, changed, err := n.ledger.Poll(p.Poller, watches)
	if err != nil {
		p.t.Error(err) // a poll may run in a goroutine of its own
		return
	}
	if p.client = client; len(changed) > 0 || len(client.Wait(p)) > 0 {
		p.end(false)
	}
	time.Sleep(time.Second)
}

// visit polls each node in turn.
func (p *poller) visit(nodes []*node, md5 string) {
	for _, n := range nodes {
		p.poll(n, md5)
	}
}

func publish(nodes []*node, md5 string) {
	synctest.Wait()
	for _, n := range nodes {
		before := n.item
		n.item = &config.Item{Formal: &config.Entry{Key: aKey, MD5: md5, Revision: before.Formal.Revision + 1}}
		n.ledger.Changed(aKey, before, n.item)
	}
}

// runLedgers runs the ledgers until the returned function is called.
func runLedgers(t *testing.T, nodes []*node) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	for _, n := range nodes {
		go func() { _ = n.ledger.Run(ctx) }()
	}
	return cancel
}

func wantReceived(t *testing.T, n *node, received, listeners int) {
	t.Helper()
	if x := n.WaitSync(t.Context(), aKey, 5, 0); x.InSync != received || x.Listeners != listeners || x.Missing != nil {
		t.Errorf("%d of %d received, missing %v; want %d of %d", x.InSync, x.Listeners, x.Missing, received, listeners)
	}
}

func TestPollerCountsOnceInEveryQuery(t *testing.T) {
	type counts struct{ listeners, behind int }
	ofSync := func(x delivery.SyncCounts) counts { return counts{x.Listeners, x.Behind} }
	for name, query := range map[string]func(context.Context, *node) counts{
		"Listeners": func(ctx context.Context, n *node) counts {
			x := n.All(ctx, aKey, delivery.ListenerFilter{})
			return counts{len(x.Rows), x.All.Behind}
		},
		"SyncCounts": func(ctx context.Context, n *node) counts {
			x, _ := n.SyncCounts(ctx, []config.Key{aKey})
			return ofSync(x[0])
		},
		"WaitSync": func(ctx context.Context, n *node) counts {
			x := n.WaitSync(ctx, aKey, 5, time.Minute)
			return counts{x.Listeners, x.Listeners - x.InSync}
		},
		"Delivery": func(ctx context.Context, n *node) counts {
			x := n.Delivery(ctx, aKey)
			return counts{x.Total().Listeners + x.Lost, x.Total().Behind}
		},
		"Effects": func(ctx context.Context, n *node) counts {
			return ofSync(n.Effects(ctx, []config.Key{aKey}).Deliveries[aKey].Total())
		},
		"Audiences": func(ctx context.Context, n *node) counts {
			x := n.Audiences(ctx, [][]delivery.FileVersion{{{Key: aKey}}})[0]
			return counts{x.Clients, x.Clients - x.Received}
		},
		"Clients": func(ctx context.Context, n *node) counts {
			rows, total, _ := n.Clients(ctx, delivery.ClientFilter{}, 1, 10)
			return counts{total, rows[0].Behind}
		},
		"Connections": func(ctx context.Context, n *node) counts { return counts{len(n.Connections(ctx).List), 0} },
		"SubscriptionsByIP": func(ctx context.Context, n *node) counts {
			list, _ := n.SubscriptionsByIP(ctx, "10.1.1.1")
			return counts{len(list), 0}
		},
		"Summary": func(ctx context.Context, n *node) counts {
			x, _ := n.Summary(ctx)
			return counts{max(x.HTTPClients, x.Listenings), x.Behind}
		},
		"Stale": func(ctx context.Context, n *node) counts {
			x := counts{listeners: 1}
			for _, a := range n.Stale(ctx, 0) {
				x.behind += len(a.Value)
			}
			return x
		},
		"Listened": func(ctx context.Context, n *node) counts {
			if isBehind, _ := n.Listened(ctx, true); isBehind(aKey) {
				return counts{1, 1}
			}
			return counts{1, 0}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				_, nodes := newNodes(t, 3)
				p := newPoller(t)
				p.visit(nodes, "new")
				for i, md5 := range []string{"a", "b", "c", "d"} {
					publish(nodes, md5)
					p.poll(nodes[i%3], md5)
					if got := query(t.Context(), nodes[1]); got != (counts{1, 0}) {
						t.Errorf("after change %s: %+v, want one listener that has received it", md5, got)
					}
				}
			})
		})
	}
}

func TestPollerIsPendingUntilItConfirms(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 3)
		p := newPoller(t)
		p.visit(nodes, "new")
		publish(nodes, "a")
		wantReceived(t, nodes[0], 0, 1)
		for range 2 {
			for _, n := range nodes {
				p.poll(n, "new")
				wantReceived(t, nodes[0], 0, 1)
			}
		}
		var stale []StaleListener
		for _, a := range nodes[0].Stale(t.Context(), 6000) {
			stale = append(stale, a.Value...)
		}
		if len(stale) != 1 {
			t.Errorf("stale for 6 s: %+v, want the process once, although it has changed nodes", stale)
		}
		go p.poll(nodes[0], "a")
		if x := nodes[1].WaitSync(t.Context(), aKey, 5, time.Minute); x.InSync != 1 || x.Listeners != 1 {
			t.Errorf("%+v, want 1 of 1 after a confirmation on another node", x)
		}
		time.Sleep(time.Second)
	})
}

func TestDifferentPollersAreNotMerged(t *testing.T) {
	other := config.Key{Namespace: "public", Group: "g", DataID: "other"}
	for name, differ := range map[string]func(*poller){
		"address":     func(p *poller) { p.IP = "10.1.1.2" },
		"application": func(p *poller) { p.App = "billing" },
		"library":     func(p *poller) { p.SDK = "go" },
		"tag":         func(p *poller) { p.Tag = "blue" },
		"files":       func(p *poller) { p.others = []config.Key{other} },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				_, nodes := newNodes(t, 3)
				hanging := newPoller(t)
				differ(hanging)
				hanging.poll(nodes[0], "new")
				publish(nodes, "a")
				newPoller(t).poll(nodes[1], "a")
				wantReceived(t, nodes[2], 1, 2)
			})
		})
	}
}

func TestPollerThatAddsAFileCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 2)
		p := newPoller(t)
		p.poll(nodes[0], "new")
		p.others = []config.Key{{Namespace: "public", Group: "g", DataID: "other"}}
		p.poll(nodes[1], "new")
		wantReceived(t, nodes[0], 1, 1)
	})
}

func TestSimultaneousPollsAreDifferentProcesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 3)
		fast, slow := newPoller(t), newPoller(t)
		fast.visit(nodes, "new")
		slow.visit(nodes[:2], "new")
		wantReceived(t, nodes[0], 2, 2)
		publish(nodes, "a")
		for range 3 {
			for _, n := range []*node{nodes[0], nodes[2]} {
				fast.poll(n, "a")
				wantReceived(t, nodes[0], 1, 2)
			}
		}
		slow.poll(nodes[0], "a")
		wantReceived(t, nodes[0], 2, 2)
	})
}

func TestSlowPollerCountsIfAnotherTakesTheNextNode(t *testing.T) {
	for next := range 3 {
		synctest.Test(t, func(t *testing.T) {
			_, nodes := newNodes(t, 3)
			fast, slow := newPoller(t), newPoller(t)
			fast.poll(nodes[0], "new")
			slow.poll(nodes[1], "new")
			publish(nodes[:1], "a")
			time.Sleep(20 * time.Millisecond) // followers learn of a change later
			publish(nodes[1:], "a")
			fast.poll(nodes[next], "a")
			wantReceived(t, nodes[0], 1, 2)
		})
	}
}

func TestMovedPollerIsNotReportedAsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 3)
		defer runLedgers(t, nodes)()
		reports := func() int {
			time.Sleep(3 * time.Second)
			w.mu.Lock()
			defer w.mu.Unlock()
			return len(slices.DeleteFunc(slices.Clone(w.events), func(e delivery.Event) bool { return e.Kind != delivery.ClientBehind }))
		}
		p := newPoller(t)
		p.visit(nodes, "new")
		if reports(); len(w.calls) > 0 {
			t.Errorf("requests between the nodes: %v, want none without a count or a change", w.calls)
		}
		publish(nodes, "a")
		p.poll(nodes[0], "a")
		if n := reports(); n != 0 {
			t.Errorf("%d reports of a process that has received the change, want none", n)
		}
		p.visit(nodes, "a")
		publish(nodes, "b")
		if n := reports(); n != 1 {
			t.Errorf("%d reports of a process that hangs, want 1", n)
		}
	})
}

func TestDeadPollerIsLostOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 3)
		defer runLedgers(t, nodes)()
		p := newPoller(t)
		p.visit(nodes, "new")
		publish(nodes, "a")
		time.Sleep(2 * time.Minute)
		if d := nodes[0].Delivery(t.Context(), aKey); d.Lost != 1 {
			t.Errorf("%d clients are lost, want 1", d.Lost)
		}
		if x, _ := nodes[0].Summary(t.Context()); x != (Summary{}) {
			t.Errorf("%+v is left, want nothing", x)
		}
	})
}

func TestDeliveryLatencyOfPolls(t *testing.T) {
	for name, next := range map[string]int{"same node": 2, "another node": 0} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, nodes := newNodes(t, 3)
				defer runLedgers(t, nodes)()
				p := newPoller(t)
				p.visit(nodes, "new")
				publish(nodes, "a")
				time.Sleep(40 * time.Millisecond)
				p.poll(nodes[next], "a")
				time.Sleep(time.Second)
				p.visit(nodes, "a")
				w.mu.Lock()
				defer w.mu.Unlock()
				if len(w.latencies) != 1 || (w.latencies[0]-50*time.Millisecond).Abs() > time.Millisecond {
					t.Errorf("latencies %v, want one of 50 ms", w.latencies)
				}
			})
		})
	}
}
