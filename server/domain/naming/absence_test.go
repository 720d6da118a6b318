package naming

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const absenceHold = 5 * time.Minute

// always returns a Config.Probe with a fixed answer.
func always(a Answer) func(context.Context, string) Answer {
	return func(context.Context, string) Answer { return a }
}

// remember lets the registry remember instances with the given ports.
func (w *testRegistry) remember(k Key, ports ...int) {
	known := ServiceInstances{Key: k}
	for _, port := range ports {
		i := *at(port).withCluster()
		i.Ephemeral = true
		known.Instances = append(known.Instances, &i)
	}
	w.Remember([]ServiceInstances{known})
}

// startNode returns a running node of a cluster, which also expires copies, as package distro makes it do.
func startNode(t *testing.T, c Config) *testRegistry {
	c.Node = "n2"
	w := newTestRegistry(t, c)
	w.Copies()
	t.Cleanup(w.run())
	go func() {
		for {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(time.Second):
				w.Copies().Expire()
			}
		}
	}()
	return w
}

// copyFromPeer lets a client register port 1 in each service on another node, n1.
func (w *testRegistry) copyFromPeer(services ...Key) {
	peer := newTestRegistry(w.t, Config{Node: "n1"})
	peer.Copies()
	c, _ := peer.connect("before")
	for _, k := range services {
		w.must(c.Register(k, at(1)))
	}
	w.merge(peer.pendingMessages()...)
}

// moveAway lets a client register port 1 in each service, and then move.
func (w *testRegistry) moveAway(sdk string, services ...Key) {
	c := w.Open(Client{ID: "before", SDK: sdk}, nil)
	for _, k := range services {
		w.must(c.Register(k, at(1)))
	}
	c.MarkMoving()
}

// waysToLoseSight has the ways in which the instances with port 1 of some services become absent.
var waysToLoseSight = map[string]func(w *testRegistry, services ...Key){
	"node loss": func(w *testRegistry, services ...Key) {
		w.copyFromPeer(services...)
		w.Copies().MarkDown("n1")
	},
	"move":        func(w *testRegistry, services ...Key) { w.moveAway("Nacos-Java-Client:v3.1.1", services...) },
	"Python move": func(w *testRegistry, services ...Key) { w.moveAway("Nacos-Python-Client:v3.2.0", services...) },
	"restart": func(w *testRegistry, services ...Key) {
		var all []ServiceInstances
		for _, k := range services {
			all = append(all, ServiceInstances{Key: k, Instances: []*Instance{at(1).withCluster()}})
		}
		w.Remember(all)
	},
}

// expectListedFor waits until a service is empty, and fails if that isn't within two seconds after `want`.
func (w *testRegistry) expectListedFor(k Key, want time.Duration) {
	w.t.Helper()
	var got time.Duration
	for len(w.Lookup(k, Query{}).Hosts) > 0 && got < time.Hour {
		time.Sleep(time.Second)
		got += time.Second
	}
	if got < want || got > want+2*time.Second {
		w.t.Errorf("the instance was listed for %s, want %s", got, want)
	}
}

func TestAbsentInstanceStaysByItsAnswer(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		absence, port string
		hold, want    time.Duration
	}{
		{"node loss", "accepts", absenceHold, absenceHold},
		{"node loss", "accepts", 40 * s, 40 * s},
		{"node loss", "accepts", 0, 65 * s},
		{"node loss", "refuses", absenceHold, 15 * s},
		{"node loss", "is silent", absenceHold, 15 * s},
		{"node loss", "is unprobeable", absenceHold, 65 * s},
		{"move", "accepts", absenceHold, absenceHold},
		{"move", "refuses", absenceHold, 5 * s},
		{"move", "is silent", absenceHold, 15 * s},
		{"Python move", "is silent", absenceHold, 65 * s},
		{"move", "is unprobeable", absenceHold, 15 * s},
		{"Python move", "is unprobeable", absenceHold, 65 * s},
		{"restart", "accepts", absenceHold, absenceHold},
		{"restart", "accepts", 0, 30 * s},
		{"restart", "refuses", absenceHold, 10 * s},
		{"restart", "is silent", absenceHold, 30 * s},
		{"restart", "is unprobeable", absenceHold, 30 * s},
	} {
		answer := map[string]Answer{"accepts": Accepts, "refuses": Refuses, "is silent": NoAnswer, "is unprobeable": Unprobeable}[c.port]
		t.Run(c.absence+", the port "+c.port+", hold "+c.hold.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startNode(t, Config{Hold: c.hold, Probe: always(answer)})
				waysToLoseSight[c.absence](w, key("orders"))
				w.expectListedFor(key("orders"), c.want)
			})
		})
	}
}

// forEachAbsence runs a test on a node whose instances accept connections until `dead` is set.
func forEachAbsence(t *testing.T, test func(w *testRegistry, dead *atomic.Bool), services ...Key) {
	for name, makeAbsent := range waysToLoseSight {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var dead atomic.Bool
				w := startNode(t, Config{Hold: absenceHold, Probe: func(context.Context, string) Answer {
					if dead.Load() {
						return Refuses
					}
					return Accepts
				}})
				makeAbsent(w, services...)
				time.Sleep(time.Minute + time.Second)
				for _, k := range services {
					w.expect(k, Query{}, "1 ")
				}
				test(w, &dead)
			})
		})
	}
}

func TestAbsentInstanceLeavesWhenItDies(t *testing.T) {
	forEachAbsence(t, func(w *testRegistry, dead *atomic.Bool) {
		dead.Store(true)
		time.Sleep(probeInterval + absenceInterval)
		synctest.Wait()
		w.expect(key("orders"), Query{}, "")
	}, key("orders"))
}

func TestDeregistrationEndsAnAbsence(t *testing.T) {
	orders, stock := key("orders"), key("stock")
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		c, _ := w.connect("after")
		c.DeregisterInstance(orders, at(1))
		w.expect(orders, Query{}, "")
		w.expect(stock, Query{}, "1 ")
		if existed, err := w.HTTP.Deregister(alice, stock, "10.0.0.1", 1); !existed || err != nil {
			w.t.Errorf("deregistration over HTTP = %t, %v; want true", existed, err)
		}
		w.expect(stock, Query{}, "")
	}, orders, stock)
}

func TestNewServiceAtTheAddressEndsAnAbsence(t *testing.T) {
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		c, _ := w.connect("new pod")
		w.must(c.Register(key("billing"), at(1)))
		w.expectListedFor(key("orders"), 0)
		w.expect(key("billing"), Query{}, "1 ")
	}, key("orders"))
}

func TestReturningClientKeepsItsOtherServices(t *testing.T) {
	orders, stock := key("orders"), key("stock")
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		c, _ := w.connect("after")
		w.must(c.Register(orders, at(1)))
		w.must(c.Register(key("added-later"), at(1)))
		time.Sleep(time.Minute)
		w.expect(stock, Query{}, "1 ")
	}, orders, stock)
}

func TestOlderConnectionOfTheSameProcessIsNoNewService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts)})
		time.Sleep(time.Second)
		c, _ := w.connect("second connection")
		w.must(c.Register(key("stock"), at(1)))
		time.Sleep(time.Second)
		waysToLoseSight["node loss"](w, key("orders"))
		w.expectListedFor(key("orders"), absenceHold)
	})
}

func TestNewServiceBeforeTheNodeLossIsNoticedEndsTheAbsence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts)})
		w.copyFromPeer(key("orders"))
		time.Sleep(time.Second)
		c, _ := w.connect("new pod")
		w.must(c.Register(key("billing"), at(1)))
		time.Sleep(3 * time.Second)
		w.Copies().MarkDown("n1")
		w.expectListedFor(key("orders"), 0)
	})
}

func TestSecondReconnectionLeavesNoGap(t *testing.T) {
	k := key("orders")
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		abandoned, _ := w.connect("abandoned")
		w.must(abandoned.Register(k, at(1)))
		time.Sleep(time.Second)
		abandoned.Disconnect()
		time.Sleep(time.Minute)
		w.expect(k, Query{}, "1 ")

		last, _ := w.connect("last")
		w.must(last.Register(k, at(1)))
		time.Sleep(settleTime + time.Second)
		last.Disconnect()
		w.expect(k, Query{}, "")
	}, k)
}

func TestCrashRightAfterAReturnIsNoticedSoon(t *testing.T) {
	k := key("orders")
	forEachAbsence(t, func(w *testRegistry, dead *atomic.Bool) {
		c, _ := w.connect("after")
		w.must(c.Register(k, at(1)))
		time.Sleep(absenceInterval / 2)
		dead.Store(true)
		c.Disconnect()
		w.expectListedFor(k, 0)
	}, k)
}

func TestDisconnectRemovesInstancesThatDidNotMove(t *testing.T) {
	k := key("orders")
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		fresh, _ := w.connect("fresh")
		w.must(fresh.Register(k, at(2)))
		fresh.Disconnect()
		w.expect(k, Query{}, "1 ")

		stopping, _ := w.connect("stopping")
		w.must(stopping.Register(k, at(1)))
		stopping.DeregisterInstance(k, at(1))
		stopping.Disconnect()
		w.expect(k, Query{}, "")
	}, k)
}

// The old registration must not outlast the new one, wherever the detection of the node's loss falls.
func TestCrashAfterAMoveRemovesTheOldRegistration(t *testing.T) {
	for _, order := range [][]string{{"node down", "crash", "wait"}, {"crash", "node down", "wait"}, {"crash", "wait", "node down"}} {
		t.Run(strings.Join(order, ", "), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startNode(t, Config{Hold: absenceHold, Probe: always(Refuses)})
				k := key("orders")
				w.copyFromPeer(k)
				moved, _ := w.connect("moved")
				w.must(moved.Register(k, at(1)))
				steps := map[string]func(){
					"node down": func() { w.Copies().MarkDown("n1") },
					"crash":     moved.Disconnect,
					"wait":      func() { time.Sleep(settleTime) },
				}
				for _, step := range order {
					steps[step]()
				}
				synctest.Wait()
				w.expect(k, Query{}, "")
			})
		})
	}
}

// Each of the two nodes could take the other's registration for the live one, and remove its own.
func TestClientThatMovesTwiceStaysOnOneNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 2)
		a, b := w[0], w[1]
		k := key("orders")
		first, _ := a.connect("first")
		a.must(first.Register(k, at(1)))
		b.merge(a.pendingMessages()...)
		first.MarkMoving()
		second, _ := b.connect("second")
		b.must(second.Register(k, at(1)))
		a.merge(b.pendingMessages()...)
		second.Disconnect()
		b.merge(a.pendingMessages()...)
		a.merge(b.pendingMessages()...)
		a.expect(k, Query{}, "1 ")
		b.expect(k, Query{}, "1 ")
	})
}

func TestAbsenceCountsOnlyWhileClientsAreAdmitted(t *testing.T) {
	for name, want := range map[string]time.Duration{"restart": 30 * time.Second, "move": 15 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var admits atomic.Bool
				w := startNode(t, Config{Hold: absenceHold, Probe: always(Unprobeable), AdmitsClients: admits.Load})
				waysToLoseSight[name](w, key("orders"))
				time.Sleep(2*absenceHold + time.Millisecond)
				admits.Store(true)
				w.expectListedFor(key("orders"), want)
			})
		})
	}
}

func TestProbesReplaceHeartbeatsWhileANodeIsDown(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name       string
		isNodeDown bool
		answer     Answer
		reusedAt   time.Duration // when another service registers at the address; 0 for never
		// The instance is healthy for at least `least`, and at most `most`.
		least, most time.Duration
	}{
		{"it accepts connections", true, Accepts, 0, absenceHold, absenceHold + 17*s},
		{"it refuses them", true, Refuses, 0, 15 * s, 17 * s},
		{"it can't be probed", true, Unprobeable, 0, 15 * s, 17 * s},
		{"another service has its address", true, Accepts, 5100 * time.Millisecond, 15 * s, 17 * s},
		{"it gets the address between two probes", true, Accepts, 19 * s, 30 * s, 33 * s},
		{"all nodes are up", false, Accepts, 0, 15 * s, 17 * s},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startNode(t, Config{Hold: absenceHold, Probe: always(c.answer)})
				k := key("orders")
				w.copyFromPeer(key("others"))
				w.must(w.HTTP.Register(alice, k, at(2)))
				if c.isNodeDown {
					w.Copies().MarkDown("n1")
				}
				if c.reusedAt > 0 {
					time.AfterFunc(c.reusedAt, func() { w.must(w.HTTP.Register(alice, key("billing"), at(2))) })
				}
				var healthyFor time.Duration
				for w.Lookup(k, Query{}).Healthy() == 1 && healthyFor < time.Hour {
					time.Sleep(s)
					healthyFor += s
					if confirmed, _ := w.Queries.Confirmed(k); confirmed > 0 && healthyFor > 17*s {
						t.Fatalf("after %s, the instance counts as confirmed, although it sends no heartbeats", healthyFor)
					}
				}
				if healthyFor < c.least || healthyFor > c.most {
					t.Errorf("the instance was healthy for %s, want %s to %s", healthyFor, c.least, c.most)
				}
			})
		})
	}
}

// A process registers its services one after the other, and its next heartbeats may all go to a node that is cut off.
func TestSecondServiceOfAProcessDoesNotEndTheProbes(t *testing.T) {
	for _, pause := range []time.Duration{10 * time.Millisecond, 4 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts)})
			w.copyFromPeer(key("others"))
			w.must(w.HTTP.Register(alice, key("orders"), at(2)))
			time.Sleep(pause)
			w.must(w.HTTP.Register(alice, key("billing"), at(2)))
			time.Sleep(5 * time.Second)
			w.Copies().MarkDown("n1")
			time.Sleep(30 * time.Second)
			for _, service := range []string{"orders", "billing"} {
				if w.Lookup(key(service), Query{}).Healthy() != 1 {
					t.Errorf("%s must stay healthy if the two services register %s apart", service, pause)
				}
			}
		})
	}
}

// A heartbeat is overdue only after the interval that the instance has set for itself.
func TestSecondServiceWithinACustomIntervalDoesNotEndTheProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts)})
		w.copyFromPeer(key("others"))
		slow := at(2)
		slow.Metadata = Metadata{{BeatIntervalKey, "9000"}}
		w.must(w.HTTP.Register(alice, key("orders"), slow))
		time.Sleep(8 * time.Second)
		w.must(w.HTTP.Register(alice, key("billing"), slow))
		w.Copies().MarkDown("n1")
		time.Sleep(30 * time.Second)
		if w.Lookup(key("orders"), Query{}).Healthy() != 1 {
			t.Error("orders must stay healthy if billing registers 8 s into its heartbeat interval of 9 s")
		}
	})
}

// The heartbeats may have stopped long before the nodes notice that one of them is cut off.
func TestLossOfANodeIsFollowedByProbesAtOnce(t *testing.T) {
	const step = 700 * time.Millisecond
	for noticedAfter := step; noticedAfter < 14*time.Second; noticedAfter += step {
		synctest.Test(t, func(t *testing.T) {
			w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts)})
			k := key("orders")
			w.copyFromPeer(key("others"))
			time.Sleep(3 * time.Second) // the heartbeat times out between two rounds of probes
			w.must(w.HTTP.Register(alice, k, at(2)))
			time.Sleep(noticedAfter)
			w.Copies().MarkDown("n1")
			time.Sleep(20 * time.Second)
			if w.Lookup(k, Query{}).Healthy() != 1 {
				t.Errorf("the instance must stay healthy if the loss is noticed %s after its last heartbeat", noticedAfter)
			}
		})
	}
}

func TestProbeSamplesFewAddressesPerClient(t *testing.T) {
	w := newTestRegistry(t, Config{})
	batch := make([]Instance, 1000)
	for n := range batch {
		batch[n] = at(n) // the first instance has port 0
	}
	c, _ := w.connect("gateway")
	w.must(c.RegisterBatch(key("orders"), batch))
	if got := c.addresses(); len(got) != maxProbedAddresses {
		t.Errorf("addresses = %v, want %d", got, maxProbedAddresses)
	}
}
