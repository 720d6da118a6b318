package naming

import (
	"context"
	"fmt"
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

// startNode returns a running node of a cluster.
func startNode(t *testing.T, c Config) *testRegistry {
	c.Node = "n2"
	w := newTestRegistry(t, c)
	w.Copies()
	t.Cleanup(w.run())
	return w
}

const (
	javaSDK   = "Nacos-Java-Client:v3.1.1"
	pythonSDK = "Nacos-Python-Client:v3.2.0"
)

// silentUntil returns a Config.IsMemberSilent for a member that is silent from now on, for some time.
func silentUntil(d time.Duration) func() bool {
	end := time.Now().Add(d)
	return func() bool { return time.Now().Before(end) }
}

// copyFromPeer lets a client register port 1 in each service on another node, n1.
func (w *testRegistry) copyFromPeer(services ...Key) { w.copyWithSDK(javaSDK, services...) }

func (w *testRegistry) copyWithSDK(sdk string, services ...Key) {
	peer := newTestRegistry(w.t, Config{Node: "n1"})
	peer.Copies()
	c := peer.Open(Client{ID: "before", SDK: sdk}, nil)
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
	"Python's node loss": func(w *testRegistry, services ...Key) {
		w.copyWithSDK(pythonSDK, services...)
		w.Copies().MarkDown("n1")
	},
	"move":        func(w *testRegistry, services ...Key) { w.moveAway(javaSDK, services...) },
	"Python move": func(w *testRegistry, services ...Key) { w.moveAway(pythonSDK, services...) },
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
		// silence is how long a member is silent.
		hold, silence, want time.Duration
	}{
		{"node loss", "accepts", absenceHold, 0, 65 * s},
		{"node loss", "accepts", absenceHold, 30 * s, 94 * s}, // it is last seen silent after 29 s
		{"node loss", "accepts", absenceHold, time.Hour, absenceHold},
		{"node loss", "accepts", 40 * s, 40 * s, 65 * s},
		{"node loss", "accepts", 0, 0, 65 * s},
		{"node loss", "refuses", absenceHold, time.Hour, 10 * s},
		{"node loss", "is silent", absenceHold, time.Hour, 15 * s},
		{"node loss", "is unprobeable", absenceHold, time.Hour, 65 * s},
		{"Python's node loss", "is silent", absenceHold, 0, 65 * s},
		{"move", "accepts", absenceHold, 0, 65 * s},
		{"move", "accepts", absenceHold, time.Hour, absenceHold},
		{"move", "refuses", absenceHold, 0, 10 * s},
		{"move", "is silent", absenceHold, 0, 15 * s},
		{"move", "is unprobeable", absenceHold, 0, 65 * s},
		{"Python move", "is silent", absenceHold, 0, 65 * s},
		{"restart", "accepts", absenceHold, 0, 65 * s},
		{"restart", "accepts", absenceHold, time.Hour, absenceHold},
		{"restart", "refuses", absenceHold, 0, 10 * s},
		{"restart", "is silent", absenceHold, 0, 65 * s},
		{"restart", "is unprobeable", absenceHold, 0, 65 * s},
	} {
		answer := map[string]Answer{"accepts": Accepts, "refuses": Refuses, "is silent": NoAnswer, "is unprobeable": Unprobeable}[c.port]
		t.Run(fmt.Sprintf("%s, the port %s, hold %s, silence %s", c.absence, c.port, c.hold, c.silence), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startNode(t, Config{Hold: c.hold, Probe: always(answer), IsMemberSilent: silentUntil(c.silence)})
				waysToLoseSight[c.absence](w, key("orders"))
				w.expectListedFor(key("orders"), c.want)
			})
		})
	}
}

// forEachAbsence runs a test on a node whose instances accept connections until `dead` is set, while a member is silent.
func forEachAbsence(t *testing.T, test func(w *testRegistry, dead *atomic.Bool), services ...Key) {
	for name, makeAbsent := range waysToLoseSight {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var dead atomic.Bool
				w := startNode(t, Config{Hold: absenceHold, IsMemberSilent: silentUntil(time.Hour), Probe: func(context.Context, string) Answer {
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

func TestNewServiceBehindTheSameBalancerEndsNoAbsence(t *testing.T) {
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		c := w.Open(Client{ID: "elsewhere", IP: "10.0.9.9"}, nil)
		w.must(c.Register(key("billing"), at(1)))
		w.must(w.HTTP.Register(Actor{IP: "10.0.9.8"}, key("stock"), at(1)))
		time.Sleep(time.Minute)
		w.expect(key("orders"), Query{}, "1 ")
	}, key("orders"))
}

func TestNewServiceWithHeartbeatsOnAnotherNodeEndsAnAbsence(t *testing.T) {
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		other := newTestRegistry(w.t, Config{Node: "n3"})
		other.Copies()
		w.must(other.HTTP.Register(Actor{IP: at(1).IP}, key("billing"), at(1)))
		w.merge(other.pendingMessages()...)
		w.expectListedFor(key("orders"), 0)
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
		w.expectListedFor(key("orders"), ReturnTime)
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
		time.Sleep(3 * time.Second) // Java's interval
		w.expect(k, Query{}, "1 ")

		last, _ := w.connect("last")
		w.must(last.Register(k, at(1)))
		time.Sleep(settleTime + time.Second)
		last.Disconnect()
		w.expect(k, Query{}, "")
	}, k)
}

func TestCrashRightAfterAReturnIsNoticedSoonBehindAnOpenPort(t *testing.T) {
	k := key("orders")
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		c, _ := w.connect("after")
		w.must(c.Register(k, at(1)))
		time.Sleep(absenceInterval / 3)
		c.Disconnect()
		time.Sleep(3900 * time.Millisecond)
		w.expect(k, Query{}, "1 ")
		time.Sleep(400 * time.Millisecond)
		w.expect(k, Query{}, "")
	}, k)
}

// Python registers again only every 30 s.
func TestOnlyASlowSDKThatAbandonsItsNewConnectionGetsMoreTime(t *testing.T) {
	k := key("orders")
	for _, c := range []struct {
		name, sdk string
		leave     func(*Session)
		want      time.Duration
	}{
		{"Python reconnects", pythonSDK, (*Session).Abandon, ReturnTime},
		{"Python crashes", pythonSDK, (*Session).Disconnect, reconnectTime},
		{"Java reconnects", javaSDK, (*Session).Abandon, reconnectTime},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts)})
				w.remember(k, 1)
				client := w.Open(Client{ID: "after", SDK: c.sdk}, nil)
				w.must(client.Register(k, at(1)))
				c.leave(client)
				w.expectListedFor(k, c.want)
			})
		})
	}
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
	for name, want := range map[string]time.Duration{"restart": ReturnTime, "move": Grace, "node loss": Grace} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var admits atomic.Bool
				w := startNode(t, Config{Hold: absenceHold, Probe: always(NoAnswer), AdmitsClients: admits.Load})
				waysToLoseSight[name](w, key("orders"))
				time.Sleep(2*absenceHold + time.Millisecond)
				admits.Store(true)
				w.expectListedFor(key("orders"), want)
			})
		})
	}
}
