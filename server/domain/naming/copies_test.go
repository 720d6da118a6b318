package naming

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/internal/testutil/race"
)

// newPeers returns n nodes. The test must deliver the messages between them.
func newPeers(t tester, n int) []*testRegistry {
	var list []*testRegistry
	for i := range n {
		w := newTestRegistry(t, Config{Node: fmt.Sprint("n", i+1)})
		w.Copies()
		list = append(list, w)
	}
	return list
}

// pendingMessages returns the replication messages for the node's changed clients.
func (w *testRegistry) pendingMessages() (list [][]byte) {
	c := w.Copies()
	for _, change := range c.Changed() {
		list = append(list, c.Encode(w.cfg.Node, c.Incarnation(), change, 1<<20)...)
	}
	return list
}

func (w *testRegistry) merge(list ...[]byte) {
	w.t.Helper()
	for _, b := range list {
		w.must(w.Copies().Merge(b))
	}
}

// describeCopies returns the node's views of services and its copies of other nodes' clients, as text.
func (w *testRegistry) describeCopies(keys ...Key) string {
	text := ""
	for _, k := range keys {
		text += viewText(w.Lookup(k, Query{Disabled: true})) + "\n"
		if s := w.find(&k); s != nil {
			for _, e := range s.sorted {
				text += fmt.Sprint(e.registered.Of(), " ", e.seq, " of ", e.pub.session.client.ID, "\n")
			}
		}
	}
	var known []string
	w.copies.eachCopy(func(s *Session) {
		known = append(known, fmt.Sprint(s.client.Node, " ", s.client.Incarnation, " ", s.client.ID, " ", s.currentRevision()))
	})
	slices.Sort(known)
	return text + strings.Join(known, "\n")
}

func TestUnconnectedClientsAreListedOnce(t *testing.T) {
	w := newPeers(t, 2)
	a, b, k := w[0], w[1], key("orders")
	c, _ := a.connect("c1")
	a.must(c.RegisterBatch(k, []Instance{at(1)}))
	a.must(a.HTTP.Register(alice, k, at(2)))
	a.must(a.HTTP.Register(alice, k, at(3)))
	b.merge(a.pendingMessages()...)
	b.must(b.HTTP.Register(alice, k, at(2))) // the client has moved to b
	if _, total := b.Queries.Select(ClientFilter{}, 0, 0); total != 4 {
		t.Fatalf("%d sessions and copies, want 4", total)
	}
	list, total := b.Queries.Select(ClientFilter{Unconnected: true}, 0, 10)
	if total != 2 || list[0].Port != 2 || list[0].Copy || list[1].Port != 3 || !list[1].Copy {
		t.Errorf("got %+v, want the session of port 2 and the copy of port 3", list)
	}
}

func TestNodeListsInstancesOfPeers(t *testing.T) {
	w := newPeers(t, 2)
	a, b := w[0], w[1]
	k := key("orders")
	c, _ := a.connect("c1")
	i := at(1)
	i.Metadata = Metadata{{"zone", "a"}}
	a.must(c.RegisterBatch(k, []Instance{i, at(2)}))
	a.must(a.HTTP.Register(alice, k, at(3)))
	b.merge(a.pendingMessages()...)
	b.expect(k, Query{}, "1 2 3 ")
	if got, want := viewText(b.Lookup(k, Query{})), viewText(a.Lookup(k, Query{})); got != want {
		t.Errorf("there %s, here %s", got, want)
	}
	if s := b.Stats(); s.Copies != 2 || s.Instances != 3 || s.Connections != 0 || s.HeartbeatClients != 0 || s.Services != 1 {
		t.Errorf("%+v", s)
	}
	p := b.Queries.Publishers(k)
	if len(p) != 2 || p[1].Client.Node != "n1" || p[1].Client.ID != "c1" || p[1].Client.SDK != "Nacos-Java-Client:v2.3.2" || p[1].Client.Incarnation != a.incarnation {
		t.Errorf("%+v", p)
	}
	if s, ok := b.Queries.ClientOf("c1"); !ok || s.Node != "n1" || len(s.Published) != 1 || len(s.Published[0].Instances) != 2 {
		t.Errorf("%+v", s)
	}
	if list, n := b.Queries.Select(ClientFilter{}, 0, 10); n != 2 || !list[0].Copy || !list[1].Copy || list[1].ID != "c1" {
		t.Errorf("%+v", list)
	}
	if b.session("c1") != nil || b.deregister(k, 3) {
		t.Error("a node removed another node's client")
	}
	a.HTTP.Deregister(alice, k, "10.0.0.1", 3)
	a.must(c.RegisterBatch(k, []Instance{at(1)}))
	b.merge(a.pendingMessages()...)
	b.expect(k, Query{}, "1 ")
	c.Close("test")
	b.merge(a.pendingMessages()...)
	b.expect(k, Query{}, "")
	if reason := b.Queries.Diagnose(k, at(1).withCluster().Of()); reason.GoneMs == 0 || reason.Notes[len(reason.Notes)-1].Detail != "connection closed: test" {
		t.Errorf("%+v", reason)
	}
	if s := b.Stats(); s.Copies != 0 || s.Instances != 0 {
		t.Errorf("%+v", s)
	}
}

// withCluster returns i with the default cluster, unless it has one.
func (i Instance) withCluster() *Instance {
	if i.Cluster == "" {
		i.Cluster = "DEFAULT"
	}
	return &i
}

func TestSubscribersAreNotifiedOfChangesOnPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 2)
		a, b := w[0], w[1]
		defer b.run()()
		k := key("orders")
		sub, _ := b.connect("sub")
		if _, err := sub.Subscribe(k, ""); err != nil {
			t.Fatal(err)
		}
		pub, _ := a.connect("pub")
		a.must(pub.Register(k, at(1)))
		b.merge(a.pendingMessages()...)
		time.Sleep(time.Second)
		if p := sub.TakePending(nil, 9); len(p) != 1 || portsText(p[0].View) != "1 " {
			t.Errorf("%+v", p)
		}
	})
}

// TestCopiesConvergeInAnyOrder records the messages of random clients on two nodes, one of which restarts.
// Merging them in order, shuffled or with duplicates must give the same state.
func TestCopiesConvergeInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		keys := []Key{key("a"), key("b")}
		var messages [][]byte
		for _, node := range []string{"n1", "n1", "n2"} {
			w := newTestRegistry(t, Config{Node: node})
			w.incarnation = uint64(len(messages)) + 1 // grows
			w.Copies()
			sessions := make(map[string]*Session)
			for range rapid.IntRange(1, 25).Draw(t, "steps") {
				id := rapid.SampledFrom([]string{"c1", "c2", "10.0.0.1:1#true"}).Draw(t, "client")
				k := rapid.SampledFrom(keys).Draw(t, "key")
				i := at(rapid.IntRange(1, 2).Draw(t, "port"))
				i.Weight = float64(rapid.IntRange(1, 3).Draw(t, "weight"))
				beats := strings.HasSuffix(id, "#true")
				if sessions[id] == nil && !beats {
					sessions[id], _ = w.connect(id)
				}
				switch rapid.IntRange(0, 4).Draw(t, "what") {
				case 0:
					if beats {
						w.HTTP.Deregister(alice, k, i.IP, 1)
					} else {
						sessions[id].Close("test")
						delete(sessions, id)
					}
				case 1:
					if !beats {
						sessions[id].Deregister(k)
					}
				case 2:
					if !beats {
						w.must(sessions[id].RegisterBatch(k, []Instance{i, at(3), at(4)}))
					}
				default:
					if i.Port = max(i.Port, 1); beats {
						i.Port = 1
						w.must(w.HTTP.Register(alice, k, i))
					} else {
						w.must(sessions[id].Register(k, i))
					}
				}
				for _, c := range w.Copies().Changed() {
					messages = append(messages, w.Copies().Encode(node, w.incarnation, c, partOverhead+rapid.SampledFrom([]int{1, 1 << 20}).Draw(t, "most"))...)
				}
			}
		}
		one, two, three := newTestRegistry(t, Config{Node: "n3"}), newTestRegistry(t, Config{Node: "n3"}), newTestRegistry(t, Config{Node: "n3"})
		one.merge(messages...)
		order := rapid.Permutation(messages).Draw(t, "order")
		two.merge(order...)
		two.merge(order[:len(order)/2]...)
		for _, b := range messages {
			three.merge(b, b)
		}
		for _, w := range []*testRegistry{one, two, three} {
			once := make(map[string]bool)
			w.copies.eachCopy(func(s *Session) {
				if name := s.client.Node + s.client.ID; once[name] {
					t.Fatalf("%s of %s has copies from two runs", s.client.ID, s.client.Node)
				} else {
					once[name] = true
				}
			})
			// Until it expires, the state of an ended run depends on the order of messages.
			for _, t := range w.copies.runs {
				if t.orphaned.Load() {
					w.Copies().MarkRunDown(t.node, t.incarnation, time.Hour)
				}
			}
			w.expireCopies()
		}
		want := one.describeCopies(keys...)
		if got := two.describeCopies(keys...); got != want {
			t.Fatalf("in another order\n%s\n, not\n%s", got, want)
		}
		if got := three.describeCopies(keys...); got != want {
			t.Fatalf("each twice\n%s\n, not\n%s", got, want)
		}
		one.checkCounters(t)
		two.checkCounters(t)
	})
}

func TestPeerMessagesDoNotChangeLocalClients(t *testing.T) {
	w := newPeers(t, 2)
	a, b := w[0], w[1]
	k := key("orders")
	c, _ := a.connect("c1")
	a.must(c.Register(k, at(1)))
	messages := a.pendingMessages()
	b.merge(messages...)
	a.must(c.Register(k, at(2)))
	a.merge(messages...)
	a.Copies().RemoveMissing("n1", a.incarnation, 1<<60, func(string) bool { return true }, nil)
	a.Copies().MarkRunDown("n1", a.incarnation, time.Hour)
	a.expireCopies()
	a.expect(k, Query{}, "2 ")
	// A client with the same ID on another node is a different client.
	d, _ := b.connect("c1")
	b.must(d.Register(k, at(3)))
	a.merge(b.pendingMessages()...)
	a.expect(k, Query{}, "2 3 ")
	d.Close("test")
	a.merge(b.pendingMessages()...)
	a.expect(k, Query{}, "2 ")
}

func TestLaterRegistrationWinsOnAllNodes(t *testing.T) {
	w := newPeers(t, 3)
	k := key("orders")
	heavy, light := at(1), at(1)
	heavy.Weight, light.Weight = 2, 1
	c, _ := w[0].connect("c1")
	for range 9 {
		w[0].must(c.Register(k, at(2)))
		w[0].must(c.Register(k, heavy))
	}
	first := w[0].pendingMessages()
	w[1].merge(first...)
	d, _ := w[1].connect("c2")
	w[1].must(d.Register(k, light)) // the client reconnected before the first node noticed
	second := w[1].pendingMessages()
	w[0].merge(second...)
	w[2].merge(second...)
	w[2].merge(first...) // late
	for _, n := range w {
		if v := n.Lookup(k, Query{}); len(v.Hosts) != 1 || v.Hosts[0].Weight != 1 {
			t.Errorf("node %s shows %v", n.cfg.Node, viewText(v))
		}
		n.checkCounters(t)
	}
	c.Close("test")
	w[2].merge(w[0].pendingMessages()...)
	if v := w[2].Lookup(k, Query{}); len(v.Hosts) != 1 || v.Hosts[0].Weight != 1 {
		t.Errorf("shows %v", viewText(v))
	}
}

func TestClientsOfDownNodeStayUntilGraceEndsOrTheyReconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 3)
		a, b, c := w[0], w[1], w[2]
		k := key("orders")
		for n := range 3 {
			s, _ := a.connect(fmt.Sprint("c", n))
			a.must(s.Register(k, at(n)))
		}
		messages := a.pendingMessages()
		b.merge(messages...)
		c.merge(messages...)
		for _, n := range []*testRegistry{b, c} {
			n.Copies().MarkDown("n1")
			n.expect(k, Query{}, "0 1 2 ")
		}
		again, _ := b.connect("again")
		b.must(again.Register(k, at(1)))
		c.merge(b.pendingMessages()...)
		for _, n := range []*testRegistry{b, c} {
			n.expect(k, Query{}, "0 1 2 ")
			if p := n.Queries.Publishers(k); len(p) != 3 || p[0].Client.ID != "again" {
				t.Errorf("%+v", p)
			}
			n.checkCounters(t)
		}
		again.Deregister(k) // the copy must not restore it
		c.merge(b.pendingMessages()...)
		for _, n := range []*testRegistry{b, c} {
			n.expect(k, Query{}, "0 2 ")
			time.Sleep(Grace / 4)
			n.expireCopies()
			n.expect(k, Query{}, "0 2 ")
		}
		// The node was only unreachable from b.
		b.Copies().MarkAlive("n1", a.incarnation, 0)
		time.Sleep(Grace)
		for _, n := range []*testRegistry{b, c} {
			n.expireCopies()
			n.checkCounters(t)
		}
		c.expect(k, Query{}, "")
		b.expect(k, Query{}, "0 2 ")
		known, _ := b.Copies().ClientsOfRun("n1", 0)
		mine, _ := a.Copies().ClientsOfRun("n1", 0)
		if fmt.Sprint(known.Versions) == fmt.Sprint(mine.Versions) || len(known.Versions) != 3 {
			t.Errorf("the versions don't show the missing instance: %v, %v", known, mine)
		}
		b.merge(messages...)
		b.expect(k, Query{}, "0 1 2 ")
	})
}

// In this test, a node that is considered down sends an update for a client that another node has taken over.
func TestSupersededCopyFromDownNodeIsRequestedAgain(t *testing.T) {
	w := newPeers(t, 3)
	a, b, c := w[0], w[1], w[2]
	k := key("orders")
	a.must(a.HTTP.Register(alice, k, at(1)))
	b.merge(a.pendingMessages()...)
	b.Copies().MarkDown("n1")
	c.must(c.HTTP.Register(alice, k, at(1)))
	b.merge(c.pendingMessages()...)
	again := at(1)
	again.Weight = 2
	a.must(a.HTTP.Register(alice, k, again))
	messages := a.pendingMessages()
	b.merge(messages...)
	b.Copies().MarkAlive("n1", a.incarnation, 0)
	c.HTTP.Deregister(alice, k, "10.0.0.1", 1)
	b.merge(c.pendingMessages()...)
	b.expect(k, Query{}, "")
	if known, _ := b.Copies().ClientsOfRun("n1", 0); len(known.Versions) != 1 || known.Versions[0].Revision != 0 {
		t.Errorf("the versions don't show the missing instance: %+v", known)
	}
	b.merge(messages...)
	b.expect(k, Query{}, "1 ")
	b.checkCounters(t)
}

func TestReconnectedClientIsRemovedOnClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, late := range []bool{false, true} {
			w := newPeers(t, 3)
			a, b, c := w[0], w[1], w[2]
			k := key("orders")
			s, _ := a.connect("c1")
			a.must(s.Register(k, at(1)))
			messages := a.pendingMessages()
			again, _ := b.connect("again")
			b.must(again.Register(k, at(1)))
			if !late { // c learns of the first registration before or after the node is marked down
				c.merge(messages...)
			}
			c.merge(b.pendingMessages()...)
			c.Copies().MarkAlive("n1", a.incarnation, 0)
			c.Copies().MarkDown("n1")
			c.merge(messages...)
			c.expect(k, Query{}, "1 ")
			again.Close("test")
			c.merge(b.pendingMessages()...)
			if c.expect(k, Query{}, ""); t.Failed() {
				t.Errorf("merged late: %t", late)
			}
			c.checkCounters(t)
		}
	})
}

func TestReconnectedClientLeavesBeforeNodeFailureIsDetected(t *testing.T) {
	for _, tt := range []struct {
		name  string
		leave func(*Session, Key)
		wait  time.Duration
		want  string
	}{
		{"deregistered", func(c *Session, k Key) { c.Deregister(k) }, time.Second, "2 "},
		{"closed", func(c *Session, _ Key) { c.Close("test") }, time.Second, "2 "},
		{"its first node died long after", func(c *Session, _ Key) { c.Close("test") }, Grace, "1 2 "},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newPeers(t, 3)
				a, b, c := w[0], w[1], w[2]
				k := key("orders")
				for n := 1; n < 3; n++ {
					s, _ := a.connect(fmt.Sprint("c", n))
					a.must(s.Register(k, at(n)))
				}
				messages := a.pendingMessages()
				b.merge(messages...)
				c.merge(messages...)
				again, _ := b.connect("again")
				b.must(again.Register(k, at(1)))
				c.merge(b.pendingMessages()...)
				tt.leave(again, k)
				c.merge(b.pendingMessages()...)
				for _, n := range []*testRegistry{b, c} {
					n.expect(k, Query{}, "1 2 ") // the first registration still seems to be alive
				}
				time.Sleep(tt.wait)
				for _, n := range []*testRegistry{b, c} {
					n.expireCopies()
					n.Copies().MarkDown("n1")
					n.expect(k, Query{}, tt.want)
					n.checkCounters(t)
				}
				time.Sleep(Grace)
				for _, n := range []*testRegistry{b, c} {
					n.expireCopies()
					n.expect(k, Query{}, "")
					n.checkCounters(t)
				}
			})
		})
	}
}

func TestRestartedNodeReplacesItsPreviousRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newPeers(t, 2)[1]
		k := key("orders")
		old := newTestRegistry(t, Config{Node: "n1"})
		old.Copies()
		s, _ := old.connect("c1")
		old.must(s.Register(k, at(1)))
		s, _ = old.connect("c2")
		old.must(s.Register(k, at(2)))
		b.merge(old.pendingMessages()...)
		time.Sleep(time.Second)
		next := newTestRegistry(t, Config{Node: "n1"})
		next.Copies()
		s, _ = next.connect("c3")
		next.must(s.Register(k, at(1)))
		b.merge(next.pendingMessages()...)
		b.expect(k, Query{}, "1 2 ")
		if h := b.Copies().CopiedRuns(); len(h) != 2 {
			t.Errorf("%+v", h)
		}
		b.Copies().MarkAlive("n1", old.incarnation, 0) // late
		time.Sleep(Grace)
		b.expireCopies()
		b.expect(k, Query{}, "1 ")
		b.checkCounters(t)
		if h := b.Copies().CopiedRuns(); len(h) != 1 || h[0].Incarnation != next.incarnation || h[0].DownFor != 0 {
			t.Errorf("%+v", h)
		}
	})
}

func TestRemoveMissingStopsAtComparedRevision(t *testing.T) {
	w := newPeers(t, 2)
	a, b := w[0], w[1]
	k := key("orders")
	c, _ := a.connect("c1")
	a.must(c.Register(k, at(1)))
	b.merge(a.pendingMessages()...)
	known, _ := a.Copies().ClientsOfRun("n1", 0)
	d, _ := a.connect("c2")
	a.must(d.Register(k, at(2)))
	b.merge(a.pendingMessages()...)
	c.Close("test")
	a.pendingMessages() // these messages are lost
	all := func(string) bool { return true }
	b.Copies().RemoveMissing("n1", known.Incarnation, known.AsOf, all, nil)
	b.expect(k, Query{}, "2 ")
	known, _ = a.Copies().ClientsOfRun("n1", 0)
	b.Copies().RemoveMissing("n1", known.Incarnation, known.AsOf, all, known.Versions)
	b.Copies().MarkComplete("n1", known.Incarnation, known.AsOf)
	b.expect(k, Query{}, "2 ")
	if there, _ := b.Copies().ClientsOfRun("n1", 0); there.AsOf != known.AsOf || len(there.Versions) != 1 {
		t.Errorf("%+v", there)
	}
}

func TestLargeClientIsReplicatedInParts(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("slow with the race detector, and not concurrent")
	}
	w := newPeers(t, 2)
	a, b := w[0], w[1]
	k := key("orders")
	c, _ := a.connect("c1")
	var list []Instance
	for n := range 3000 {
		list = append(list, typicalInstance(n, n))
	}
	a.must(c.RegisterBatch(k, list))
	a.must(c.Register(key("other"), at(1)))
	parts := a.Copies().Encode("n1", a.incarnation, ClientChange{ID: "c1"}, 64<<10)
	if len(parts) < 4 {
		t.Fatalf("%d parts", len(parts))
	}
	for _, p := range parts {
		if len(p) > 64<<10 {
			t.Errorf("a part has %d bytes", len(p))
		}
	}
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	b.merge(parts[1:]...)
	if n := len(b.Lookup(k, Query{}).Hosts); n != 0 {
		t.Errorf("%d instances listed before all parts arrived", n)
	}
	b.merge(parts[0])
	if got, want := viewText(b.Lookup(k, Query{})), viewText(a.Lookup(k, Query{})); got != want {
		t.Error("not the same")
	}
	b.expect(key("other"), Query{}, "1 ")
	b.checkCounters(t)
}

func TestMergeRejectsMalformedMessages(t *testing.T) {
	w := newPeers(t, 2)
	for _, b := range [][]byte{{1, 2, 3}, nil, {0x0a, 1, 'n'}} {
		if w[0].Copies().Merge(b) == nil {
			t.Errorf("%v was accepted", b)
		}
	}
}
