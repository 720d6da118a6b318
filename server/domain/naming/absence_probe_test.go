package naming

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// itself is the actor of the client that runs at the address of the test's instances.
var itself = Actor{IP: at(2).IP}

func TestProbesReplaceHeartbeatsWhileAMemberIsSilent(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name     string
		silence  time.Duration
		answer   Answer
		reusedAt time.Duration // when another service registers at the address; 0 for never
		// The instance is healthy for at least `least`, and at most `most`.
		least, most time.Duration
	}{
		{"it accepts connections", time.Hour, Accepts, 0, absenceHold, absenceHold + 2*s},
		{"it refuses them", time.Hour, Refuses, 0, 15 * s, 17 * s},
		{"it can't be probed", time.Hour, Unprobeable, 0, 15 * s, 17 * s},
		{"another service has its address", time.Hour, Accepts, 5100 * time.Millisecond, 15 * s, 17 * s},
		{"it gets the address later", time.Hour, Accepts, 19 * s, 19 * s, 21 * s},
		{"the member returns", 40 * s, Accepts, 0, 54 * s, 56 * s},
		{"the member returns before the timeout", 10 * s, Accepts, 0, 24 * s, 26 * s},
		{"the lost node is gone", 0, Accepts, 0, 15 * s, 17 * s},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := startNode(t, Config{Hold: absenceHold, Probe: always(c.answer), IsMemberSilent: silentUntil(c.silence)})
				k := key("orders")
				w.copyFromPeer(key("others"))
				w.must(w.HTTP.Register(itself, k, at(2)))
				w.Copies().MarkDown("n1")
				if c.reusedAt > 0 {
					time.AfterFunc(c.reusedAt, func() { w.must(w.HTTP.Register(itself, key("billing"), at(2))) })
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
// A heartbeat is overdue only after the interval that the instance has set for itself.
func TestSecondServiceOfAProcessDoesNotEndTheProbes(t *testing.T) {
	for pause, intervalMs := range map[time.Duration]string{10 * time.Millisecond: "", 4 * time.Second: "", 8 * time.Second: "9000"} {
		synctest.Test(t, func(t *testing.T) {
			w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts), IsMemberSilent: silentUntil(time.Hour)})
			i := at(2)
			if intervalMs != "" {
				i.Metadata = Metadata{{BeatIntervalKey, intervalMs}}
			}
			w.must(w.HTTP.Register(itself, key("orders"), i))
			time.Sleep(pause)
			w.must(w.HTTP.Register(itself, key("billing"), i))
			time.Sleep(35 * time.Second)
			for _, service := range []string{"orders", "billing"} {
				if w.Lookup(key(service), Query{}).Healthy() != 1 {
					t.Errorf("%s must stay healthy if the two services register %s apart", service, pause)
				}
			}
		})
	}
}

// The heartbeats may have stopped long before the nodes notice that one of them is cut off.
func TestProbesReplaceHeartbeatsIfTheSilenceIsNoticedBeforeTheTimeout(t *testing.T) {
	const step = 700 * time.Millisecond
	for _, timeout := range []time.Duration{3 * time.Second, 6 * time.Second, 15 * time.Second} {
		for noticedAfter := step; noticedAfter < timeout-absenceInterval; noticedAfter += step {
			synctest.Test(t, func(t *testing.T) {
				var isSilent atomic.Bool
				w := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts), IsMemberSilent: isSilent.Load})
				k, i, timeoutMs := key("orders"), at(2), fmt.Sprint(timeout.Milliseconds())
				i.Metadata = Metadata{{BeatIntervalKey, "1000"}, {BeatTimeoutKey, timeoutMs}, {DeleteAfterKey, timeoutMs}}.normal()
				w.must(w.HTTP.Register(alice, k, i))
				time.Sleep(noticedAfter)
				isSilent.Store(true)
				time.Sleep(time.Minute)
				if w.Lookup(k, Query{}).Healthy() != 1 {
					t.Errorf("with a timeout of %s, the instance must stay healthy if the silence is noticed after %s", timeout, noticedAfter)
				}
			})
		}
	}
}

func TestProbesKeepTheirInterval(t *testing.T) {
	for name, makeAbsent := range waysToLoseSight {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				var times []time.Time
				w := startNode(t, Config{Probe: func(context.Context, string) Answer {
					mu.Lock()
					times = append(times, time.Now())
					mu.Unlock()
					time.Sleep(30 * time.Millisecond)
					return Accepts
				}})
				makeAbsent(w, key("orders"))
				time.Sleep(42 * time.Second)
				mu.Lock()
				defer mu.Unlock()
				var gaps []time.Duration
				for n := range times[1:] {
					gaps = append(gaps, times[n+1].Sub(times[n]))
				}
				if want := slices.Repeat([]time.Duration{5 * time.Second}, 8); !slices.Equal(gaps, want) {
					t.Errorf("the times between probes are %v, want %v", gaps, want)
				}
			})
		})
	}
}

func TestSilentAddressesCostNoReachableInstanceItsPlace(t *testing.T) {
	const silent, reachable = 5000, 200
	synctest.Test(t, func(t *testing.T) {
		w := startNode(t, Config{Hold: absenceHold, IsMemberSilent: silentUntil(time.Hour), Probe: func(_ context.Context, address string) Answer {
			if strings.HasPrefix(address, "10.0.0.2:") {
				return Accepts
			}
			time.Sleep(500 * time.Millisecond)
			return NoAnswer
		}})
		for n := range silent + reachable { // two hosts are too few for a hold
			k, i := key("silent"), at(1+n)
			if n >= silent {
				k, i.IP = key("reachable"), "10.0.0.2"
			}
			w.must(w.HTTP.Register(alice, k, i))
		}
		time.Sleep(time.Minute)
		for name, want := range map[string]int{"silent": 0, "reachable": reachable} {
			if got := w.Lookup(key(name), Query{}).Healthy(); got != want {
				t.Errorf("%d %s instances are healthy, want %d", got, name, want)
			}
		}
	})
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
