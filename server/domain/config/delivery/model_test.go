package delivery

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// modelClient behaves like an SDK: when it is notified, it fetches the content and listens again.
type modelClient struct {
	session  *Session
	ip       string
	has      map[config.Key]string // MD5 of its content, for each subscribed key
	notified map[config.Key]bool   // notified, but not fetched yet
	taken    []Push                // not acknowledged yet
}

// modelPoller is a long-polling client: when it is notified, it fetches the content and polls again.
type modelPoller struct {
	Poller
	pollClient    *PollClient
	notifications chanWaiter // nil unless a poll is waiting
	has           map[config.Key]string
}

// poll starts a poll for all keys, unless one is waiting already.
func (p *modelPoller) poll(t *rapid.T, w *testLedger) {
	if p.notifications != nil {
		return
	}
	ws := make([]Watch, 0, len(p.has))
	differ := 0
	for k, md5 := range p.has {
		ws = append(ws, Watch{Key: k, MD5: md5})
		if md5 != expectedMD5(w, k, p.IP) {
			differ++
		}
	}
	pollClient, changed, err := w.Poll(p.Poller, ws)
	if err != nil || len(changed) != differ {
		t.Fatalf("the poll was answered with %d changes, %v; there are %d", len(changed), err, differ)
	}
	notifications := make(chanWaiter, 1)
	if len(changed) > 0 {
		pollClient.EndPoll(false)
		return
	}
	if changed := pollClient.Wait(notifications); len(changed) > 0 {
		t.Fatalf("nothing changed, but %v did", changed)
	}
	p.pollClient, p.notifications = pollClient, notifications
}

// end ends the waiting poll, if there is one.
func (p *modelPoller) end(left bool) {
	if p.notifications != nil {
		p.pollClient.EndPoll(left)
		p.notifications = nil
	}
}

// fetch reads the current content of all keys.
func (p *modelPoller) fetch(w *testLedger) {
	for k := range p.has {
		p.has[k] = expectedMD5(w, k, p.IP)
	}
}

// expectedMD5 returns the MD5 that the client should have.
func (c *modelClient) expectedMD5(w *testLedger, k config.Key) string { return expectedMD5(w, k, c.ip) }

// expectedMD5 computes the MD5 that a client with this address should have, without using the ledger.
func expectedMD5(w *testLedger, k config.Key, ip string) string {
	it := w.item(k)
	switch {
	case it == nil:
		return ""
	case len(it.Grays) > 0 && it.Grays[0].Rule.Expr == ip:
		return it.Grays[0].MD5
	case it.Formal == nil:
		return ""
	}
	return it.Formal.MD5
}

// TestModelNoClientMissesLastChange runs random actions of clients and publishers. After that, clients only
// react to notifications. Each must end up with the latest content, and the ledger must report it as in sync.
func TestModelNoClientMissesLastChange(t *testing.T) {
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
	w := newTestLedger(0)
	stop := run(w)
	defer stop()
	keys := []config.Key{key("a"), key("b"), key("c")}
	ips := []string{"10.0.0.1", "10.0.0.2"}
	var clients []*modelClient
	anyKey := func() config.Key { return rapid.SampledFrom(keys).Draw(t, "key") }
	client := func() *modelClient {
		if len(clients) == 0 {
			return nil
		}
		return rapid.SampledFrom(clients).Draw(t, "client")
	}
	pollers := []*modelPoller{
		{Poller: Poller{IP: ips[0], Port: 1}, has: map[config.Key]string{keys[0]: ""}},
		{Poller: Poller{IP: ips[0], Port: 2}, has: map[config.Key]string{keys[0]: "", keys[1]: "A"}},
		{Poller: Poller{IP: ips[1], Port: 1, App: "shop"}, has: map[config.Key]string{keys[2]: "x"}},
	}
	listen := func(c *modelClient, k config.Key) {
		changed, err := c.session.Listen([]Watch{{Key: k, MD5: c.has[k]}})
		if err != nil {
			t.Fatal(err)
		}
		if differs := c.has[k] != c.expectedMD5(w, k); differs != (len(changed) > 0) {
			t.Fatalf("client with %q of %s was answered changed=%v", c.has[k], k, len(changed) > 0)
		}
		if len(changed) > 0 {
			c.notified[k] = true
		}
	}
	take := func(c *modelClient) {
		for _, p := range c.session.TakePending(nil, 2) {
			if _, ok := c.has[p.Key]; !ok {
				t.Fatalf("pushed %s, for which the client does not listen", p.Key)
			}
			c.taken = append(c.taken, p)
			c.notified[p.Key] = true
		}
	}
	check := func(*rapid.T) {
		n, stale := 0, 0
		for _, k := range keys {
			for _, x := range w.ListeningsOfConfig(k) {
				if want := expectedMD5(w, k, x.Client.IP); x.WantMD5 != want {
					t.Fatalf("%s should have %q of %s, the ledger expects %q", x.Client.ID, want, k, x.WantMD5)
				}
				if x.State == InSync && x.MD5 != x.WantMD5 {
					t.Fatalf("in sync with the wrong md5: %+v", x)
				}
				if n++; x.State != InSync {
					stale++
				}
			}
		}
		total, waiting := 0, int64(0)
		for _, c := range clients {
			total += len(c.has)
		}
		polled, _ := w.Clients(ClientFilter{Transport: HTTP}, nil, 1, 100)
		for _, c := range polled {
			total += c.Listenings
		}
		for _, p := range pollers {
			if p.notifications == nil {
				continue
			}
			differ := 0
			for k, md5 := range p.has {
				if md5 != expectedMD5(w, k, p.IP) {
					differ++
				}
			}
			if len(p.notifications) == 0 {
				if waiting++; differ > 0 {
					t.Fatalf("a poll waits though %d of its keys changed", differ)
				}
			}
		}
		if polls, _ := w.WaitingPolls(); polls != waiting {
			t.Fatalf("%d polls wait, the ledger says %d", waiting, polls)
		}
		if sum := w.Summary(); n != total || sum.HTTPClients > len(pollers) || sum.Listenings != n || sum.Behind != stale || sum.GRPCClients != len(clients) {
			t.Fatalf("the ledger counts %+v; %d listen, %d are behind, %d clients", sum, total, stale, len(clients))
		}
	}
	next := 0
	t.Repeat(map[string]func(*rapid.T){
		"": check,
		"publish": func(t *rapid.T) {
			w.set(anyKey(), rapid.SampledFrom([]string{"A", "B", "C"}).Draw(t, "md5"))
		},
		"gray": func(t *rapid.T) {
			k := anyKey()
			w.set(k, "F", &config.Gray{Key: k, Name: "beta", Rule: canary.BetaRule(rapid.SampledFrom(ips).Draw(t, "ip")), MD5: "G", Revision: w.revision.Load() + 1})
		},
		"remove": func(t *rapid.T) { w.set(anyKey(), "") },
		"connect": func(t *rapid.T) {
			if len(clients) >= 4 {
				return
			}
			next++
			ip := rapid.SampledFrom(ips).Draw(t, "ip")
			s, _ := open(w, fmt.Sprint(next), ip)
			clients = append(clients, &modelClient{session: s, ip: ip, has: map[config.Key]string{}, notified: map[config.Key]bool{}})
		},
		"disconnect": func(*rapid.T) {
			if c := client(); c != nil {
				c.session.Close()
				clients = slices.DeleteFunc(clients, func(x *modelClient) bool { return x == c })
			}
		},
		"listen": func(*rapid.T) {
			if c := client(); c != nil {
				k := anyKey()
				if _, ok := c.has[k]; !ok {
					c.has[k] = rapid.SampledFrom([]string{"", "A", "x"}).Draw(t, "md5")
				}
				listen(c, k)
			}
		},
		"unlisten": func(*rapid.T) {
			if c := client(); c != nil {
				k := anyKey()
				c.session.Unlisten([]config.Key{k})
				delete(c.has, k)
				delete(c.notified, k)
			}
		},
		"take": func(*rapid.T) {
			if c := client(); c != nil {
				take(c)
			}
		},
		"answer": func(t *rapid.T) {
			if c := client(); c != nil && len(c.taken) > 0 {
				p := c.taken[0]
				c.taken = c.taken[1:]
				if rapid.Bool().Draw(t, "ok") {
					c.session.Acked(p.Key, p.Revision)
				} else {
					c.session.PushFailed(p.Key, p.Revision)
				}
			}
		},
		"fetch": func(*rapid.T) { // without listening again
			if c := client(); c != nil {
				if k := anyKey(); c.notified[k] {
					c.has[k] = c.expectedMD5(w, k)
					delete(c.notified, k)
				}
			}
		},
		"poll": func(t *rapid.T) { rapid.SampledFrom(pollers).Draw(t, "poller").poll(t, w) },
		"a poll ends": func(t *rapid.T) {
			p := rapid.SampledFrom(pollers).Draw(t, "poller")
			p.end(rapid.Bool().Draw(t, "left"))
			if rapid.Bool().Draw(t, "fetches") {
				p.fetch(w)
			}
		},
		"poll for another key": func(t *rapid.T) {
			p := rapid.SampledFrom(pollers).Draw(t, "poller")
			p.end(false)
			k := anyKey()
			if _, ok := p.has[k]; ok && len(p.has) > 1 {
				delete(p.has, k)
			} else {
				p.has[k] = ""
			}
		},
		"time": func(t *rapid.T) { time.Sleep(time.Duration(rapid.IntRange(1, 5000).Draw(t, "ms")) * time.Millisecond) },
	})
	// From now on, clients only react to notifications.
	for range 100 {
		for _, c := range clients {
			take(c)
			for _, p := range c.taken {
				c.session.Acked(p.Key, p.Revision)
			}
			c.taken = nil
			for _, k := range keys {
				if c.notified[k] {
					c.has[k] = c.expectedMD5(w, k)
					delete(c.notified, k)
					listen(c, k)
				}
			}
		}
		for _, p := range pollers {
			if p.notifications == nil || len(p.notifications) > 0 {
				p.end(false)
				p.fetch(w)
				p.poll(t, w)
			}
		}
		time.Sleep(time.Second)
	}
	for _, p := range pollers {
		if p.notifications == nil || len(p.notifications) > 0 {
			t.Fatal("polls keep returning changes")
		}
		for k, md5 := range p.has {
			if md5 != expectedMD5(w, k, p.IP) {
				t.Fatalf("a client that polls has %q of %s in the end", md5, k)
			}
		}
	}
	for _, c := range clients {
		for k, md5 := range c.has {
			if md5 != c.expectedMD5(w, k) {
				t.Fatalf("a client has %q of %s in the end, want %q", md5, k, c.expectedMD5(w, k))
			}
		}
	}
	if sum := w.Summary(); sum.Behind != 0 {
		for _, k := range keys {
			t.Logf("%s: %+v", k, w.ListeningsOfConfig(k))
		}
		t.Fatalf("%d are behind in the end", sum.Behind)
	}
	for _, c := range clients {
		c.session.Close()
	}
	for _, p := range pollers {
		p.end(false)
	}
	time.Sleep(pollClientTimeout + time.Second)
	if len(w.sessions.snapshot()) != 0 || w.listenings.Load() != 0 || w.pending.Len() > 0 {
		t.Fatalf("state is left after all clients disconnected")
	}
}
