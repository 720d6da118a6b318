package lock

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

// simulation models a cluster and its clients with faults: commands reach the journal late and in any order,
// nodes lag and restart, and clocks are offset and drift.
type simulation struct {
	t       *rapid.T
	ms      int64 // true time
	log     []journal.Command
	nodes   []*node
	flights []*pendingCommand
	claims  []*claimedLock
}

type node struct {
	w       *simulation
	state   *State
	leases  *leases
	applied int
	wrong   time.Duration // clock offset
	drift   int64         // clock drift in parts per million
	results map[int]Outcome
}

func (n *node) now() time.Time {
	return time.UnixMilli(0).Add(n.wrong + time.Duration(n.w.ms+n.w.ms*n.drift/1_000_000)*time.Millisecond)
}

// start simulates a restart: the node reloads its locks and forgets their lease timers.
func (n *node) start() {
	before := n.state
	n.state, n.leases = NewState(), newLeases()
	n.leases.now = n.now
	n.state.changed = n.leases.changed
	if before != nil {
		for _, l := range before.rows.All() {
			n.state.Load(Change{After: l})
		}
	}
}

// pendingCommand is a command that a client has sent.
type pendingCommand struct {
	by      *node
	askedMs int64
	lease   int64
	cmd     journal.Command
	at      int // index in the journal, -1 until it is written
	renews  *claimedLock
	dead    bool
}

// claimedLock is a period in which a client believes it holds a lock.
type claimedLock struct {
	key            string
	token          uint64
	fromMs, tillMs int64
	by             *node
}

const simulatedLease = 100_000

func (w *simulation) send(f *pendingCommand, kind journal.Kind, m proto.Message) {
	f.askedMs, f.cmd, f.at = w.ms, command(w.t, kind, m), -1
	w.flights = append(w.flights, f)
}

func (w *simulation) write(f *pendingCommand) {
	f.at = len(w.log)
	w.log = append(w.log, f.cmd)
}

// apply applies up to the given number of journal entries on the node.
func (n *node) apply(entries int) {
	for ; entries > 0 && n.applied < len(n.w.log); entries-- {
		out, _, err := n.state.Decide(n.w.log[n.applied])
		if err != nil {
			n.w.t.Fatal(err)
		}
		n.results[n.applied] = out
		n.applied++
	}
	n.w.deliverResults(n)
}

// deliverResults gives the node's clients the results of the commands it has applied.
func (w *simulation) deliverResults(n *node) {
	for _, f := range w.flights {
		out, ok := n.results[f.at]
		if f.by != n || f.at < 0 || f.dead || !ok {
			continue
		}
		f.dead = true
		switch till := f.askedMs + f.lease; {
		case out.Lock == nil:
		case f.renews != nil:
			if f.renews.tillMs > w.ms { // a renewal only extends a claim that hasn't expired
				f.renews.tillMs = max(f.renews.tillMs, till)
			}
		case till > w.ms:
			w.claims = append(w.claims, &claimedLock{out.Lock.Key, out.Lock.Token, w.ms, till, n})
		}
	}
}

func (w *simulation) check() {
	holding := make(map[string]*claimedLock)
	for _, c := range w.claims {
		if c.tillMs <= w.ms {
			continue
		}
		if other := holding[c.key]; other != nil {
			w.t.Fatalf("at %d ms both %+v and %+v hold %s", w.ms, *other, *c, c.key)
		}
		holding[c.key] = c
	}
}

func (w *simulation) step() {
	n := rapid.SampledFrom(w.nodes).Draw(w.t, "node")
	key := rapid.SampledFrom([]string{"a", "b"}).Draw(w.t, "key")
	switch rapid.SampledFrom([]string{"wait", "wait", "journal", "journal", "apply", "catch up", "catch up", "acquire", "acquire", "acquire", "renew", "release", "expire", "restart"}).Draw(w.t, "step") {
	case "wait":
		w.ms += rapid.SampledFrom([]int64{1, 10, simulatedLease / 2, simulatedLease - 20, simulatedLease + simulatedLease/driftShare + 50}).Draw(w.t, "ms")
	case "journal":
		var waiting []*pendingCommand
		for _, f := range w.flights {
			if f.at < 0 {
				waiting = append(waiting, f)
			}
		}
		if len(waiting) > 0 {
			w.write(rapid.SampledFrom(waiting).Draw(w.t, "flight"))
		}
	case "apply":
		n.apply(rapid.IntRange(1, 5).Draw(w.t, "entries"))
	case "catch up": // the normal case
		for _, f := range w.flights {
			if f.at < 0 {
				w.write(f)
			}
		}
		for _, n := range w.nodes {
			n.apply(len(w.log))
		}
	case "acquire":
		lease := rapid.SampledFrom([]int64{1, simulatedLease / 2, simulatedLease}).Draw(w.t, "lease")
		w.send(&pendingCommand{by: n, lease: lease}, KindAcquire, &lockpb.Acquire{Key: key, LeaseMs: lease, AtMs: clock.Millis(clock.NewFixed(n.now())), Lapsed: n.leases.expiredLease(n.state.Get(key))})
	case "renew":
		for _, c := range w.claims {
			if c.key == key && c.tillMs > w.ms {
				w.send(&pendingCommand{by: c.by, lease: simulatedLease, renews: c}, KindRenew, &lockpb.Renew{Key: key, Token: c.token, LeaseMs: simulatedLease})
			}
		}
	case "release":
		for _, c := range w.claims {
			if c.key == key && c.tillMs > w.ms {
				c.tillMs = w.ms // the claim ends before the request is sent
				w.send(&pendingCommand{by: c.by}, KindRelease, &lockpb.Release{Key: key, Token: c.token})
			}
		}
	case "expire":
		gone, _ := n.leases.expired(n.now(), 10)
		w.send(&pendingCommand{by: n}, KindExpire, &lockpb.Expire{Lapsed: gone})
	case "restart":
		n.start()
	}
	w.check()
}

func TestNoTwoClientsHoldSameLock(t *testing.T) {
	claims := 0
	rapid.Check(t, func(t *rapid.T) {
		w := &simulation{t: t}
		for i := range 3 {
			n := &node{w: w, results: make(map[int]Outcome), drift: rapid.Int64Range(-400, 400).Draw(t, fmt.Sprint("drift ", i))}
			n.wrong = time.Duration(rapid.Int64Range(-3_600_000, 3_600_000).Draw(t, fmt.Sprint("wrong ", i))) * time.Millisecond
			n.start()
			w.nodes = append(w.nodes, n)
		}
		for range 400 {
			w.step()
		}
		claims += len(w.claims)
	})
	if claims < 200 {
		t.Errorf("only %d locks were held in all, too few to say anything", claims)
	}
}
