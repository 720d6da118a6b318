package naming

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestDrainTakesInstanceOffline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		ctx, k, id := context.Background(), key("s"), InstanceID{"10.0.0.1", 1, "DEFAULT"}
		c, _ := w.connect("1")
		sub, _ := w.connect("2")
		i := at(1)
		i.Weight = 10
		w.must(c.Register(k, i))
		_, err := sub.Subscribe(k, "")
		w.must(err)
		shown := func(weight float64, enabled bool) {
			t.Helper()
			if got := w.Instance(k, id); got.Weight != weight || got.Enabled != enabled {
				t.Errorf("shown with weight %v, enabled %t; want %v, %t", got.Weight, got.Enabled, weight, enabled)
			}
		}
		w.must(w.drain(ctx, alice, k, id, 20*time.Second, 5*time.Second))
		shown(9.5, true)
		w.must(c.Register(k, i)) // registering again doesn't end the drain
		shown(9.5, true)
		time.Sleep(10500 * time.Millisecond)
		shown(4.5, true)
		// The drain continues after a restart.
		again := newTestRegistry(t, Config{})
		for _, row := range w.state.Rows() {
			again.state.Load(row)
		}
		defer again.run()()
		one, _ := again.connect("1")
		w.must(one.Register(k, i))
		for _, w := range []*testRegistry{w, again} {
			if got := w.Instance(k, id).Weight; got != 4.5 {
				t.Errorf("weight %v in the middle", got)
			}
		}
		time.Sleep(10 * time.Second)
		shown(0, true)
		time.Sleep(5 * time.Second)
		shown(0, false)
		if got := again.Instance(k, id); got.Enabled {
			t.Error("online after the restart")
		}
		if got := sub.TakePending(nil, 9); len(got) != 1 || len(got[0].View.Hosts) != 0 {
			t.Errorf("the subscriber received %+v", got)
		}
		notes := w.Queries.Diagnose(k, id).Notes
		if n := len(notes); n != 3 || notes[1].Detail != "drained within 20 s, offline 5 s later" || notes[2].Detail != "drained: offline" || notes[2].By != "alice (10.9.9.9)" {
			t.Errorf("%+v", notes)
		}
		w.mustRemove(w.Overrides.StopDrain(ctx, alice, k, id))
		shown(10, true)
		if len(w.state.Overrides(k)) != 0 {
			t.Error("an override is left")
		}
		// The drain continues while the instance is deregistered, and is stopped halfway.
		w.must(w.drain(ctx, alice, k, id, time.Minute, 0))
		c.Close("test")
		time.Sleep(30 * time.Second)
		c, _ = w.connect("1")
		w.must(c.Register(k, i))
		if got := w.Instance(k, id).Weight; got > 5 || got < 4 {
			t.Errorf("weight %v", got)
		}
		w.mustRemove(w.Overrides.StopDrain(ctx, alice, k, id))
		time.Sleep(time.Minute)
		shown(10, true)
		if err := w.drain(ctx, alice, k, id, -1, 0); fault.CodeOf(err) != CodeDrain {
			t.Errorf("%v", err)
		}
		w.must(w.drain(ctx, alice, k, id, 0, 0)) // at once
		shown(0, false)
	})
}

func TestDrainNeverRaisesWeight(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		from := rapid.Int64Range(1, 1000).Draw(t, "from")
		until := from + rapid.Int64Range(0, 5000).Draw(t, "over")
		d := Drain{from, until, until + rapid.Int64Range(0, 1000).Draw(t, "wait")}
		now, last, steps := from, 1.0, 0
		for {
			left, offline, next := d.remainingWeight(now)
			if left > last || left < 0 || offline != (now >= d.OfflineMs) || now >= d.UntilMs && left != 0 {
				t.Fatalf("%+v: at %d %v is left, offline %t, after %v", d, now, left, offline, last)
			}
			if last = left; next == 0 {
				break
			}
			if next <= now {
				t.Fatalf("%+v: after %d comes %d", d, now, next)
			}
			if steps++; steps > 3*drainSteps && d.UntilMs-d.FromMs > 10*drainSteps {
				t.Fatalf("%+v takes %d steps", d, steps)
			}
			now = next
		}
		if now != d.OfflineMs {
			t.Fatalf("%+v ends at %d", d, now)
		}
	})
}

// Draining twice, for example in a bulk action, must not bring an offline instance back.
func TestSecondDrainDoesNotRestoreInstance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		ctx, k, id := context.Background(), key("s"), InstanceID{"10.0.0.1", 1, "DEFAULT"}
		c, _ := w.connect("1")
		i := at(1)
		i.Weight = 10
		w.must(c.Register(k, i))
		weight, enabled := 10.0, true
		// checkDraining fails if the instance's weight rises or it comes back online.
		checkDraining := func(during time.Duration) {
			t.Helper()
			for end := time.Now().Add(during); ; time.Sleep(100 * time.Millisecond) {
				now := w.Instance(k, id)
				if now.Weight > weight || now.Enabled && !enabled {
					t.Fatalf("it had weight %v, enabled %t; now %v, %t", weight, enabled, now.Weight, now.Enabled)
				}
				if weight, enabled = now.Weight, now.Enabled; !time.Now().Before(end) {
					return
				}
			}
		}
		w.must(w.drain(ctx, alice, k, id, 20*time.Second, 5*time.Second))
		checkDraining(10 * time.Second)
		w.must(w.drain(ctx, alice, k, id, 40*time.Second, 5*time.Second)) // halfway, at a slower rate
		checkDraining(20 * time.Second)
		if weight < 2 || weight > 3 {
			t.Errorf("weight %v, want about a quarter of 10", weight)
		}
		checkDraining(21 * time.Second)
		if weight != 0 || !enabled {
			t.Fatalf("weight %v, enabled %t before it goes offline", weight, enabled)
		}
		w.must(w.drain(ctx, alice, k, id, 10*time.Second, 10*time.Second)) // postpones going offline
		checkDraining(19 * time.Second)
		if !enabled {
			t.Error("offline before the new time")
		}
		checkDraining(2 * time.Second)
		if enabled {
			t.Error("not offline at the new time")
		}
		w.must(w.drain(ctx, alice, k, id, time.Minute, time.Minute))
		checkDraining(time.Hour)
	})
}

func TestContinuedDrainNeverRaisesWeight(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		drain := func(now int64) Drain {
			from := now + rapid.Int64Range(-50, 0).Draw(t, "from")
			until := from + rapid.Int64Range(0, 5000).Draw(t, "over")
			return Drain{from, until, until + rapid.Int64Range(0, 1000).Draw(t, "wait")}
		}
		exists, now := drain(1000), rapid.Int64Range(900, 8000).Draw(t, "now")
		left, offline, _ := exists.remainingWeight(now)
		asked := drain(now)
		asked.FromMs, asked.UntilMs, asked.OfflineMs = now, max(asked.UntilMs, now), max(asked.OfflineMs, now)
		d := asked.continueFrom(exists, now)
		if d.FromMs > d.UntilMs || d.UntilMs > d.OfflineMs || !offline && d.OfflineMs != asked.OfflineMs {
			t.Fatalf("%+v after %+v at %d is %+v", asked, exists, now, d)
		}
		for at := now; at < now+7000; at += 7 {
			if l, off, _ := d.remainingWeight(at); l > left || offline && !off {
				t.Fatalf("%+v after %+v at %d is %+v: of %v it has %v at %d", asked, exists, now, d, left, l, at)
			}
		}
	})
}

// skewedClock is a clock that is ahead of the machine's.
type skewedClock struct{ ahead atomic.Int64 }

func (c *skewedClock) Now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

func TestDrainIgnoresClockSkew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, k, id := context.Background(), key("s"), InstanceID{"10.0.0.1", 1, "DEFAULT"}
		var nodes []*testRegistry
		var clocks []*skewedClock
		current := true
		for _, ahead := range []time.Duration{0, 5 * time.Minute, -5 * time.Minute} {
			c := new(skewedClock)
			c.ahead.Store(int64(ahead))
			w := newTestRegistry(t, Config{Clock: c, IsCurrent: func() bool { return current }})
			defer w.run()()
			s, _ := w.connect("1")
			i := at(1)
			i.Weight = 10
			w.must(s.Register(k, i))
			nodes, clocks = append(nodes, w), append(clocks, c)
		}
		// replicate applies a node's last command on the other nodes.
		replicate := func(node int, err error) {
			t.Helper()
			nodes[0].must(err)
			log := nodes[node].commands
			for i, w := range nodes {
				if i != node {
					_, _, err := w.state.Decide(log[len(log)-1])
					w.must(err)
				}
			}
		}
		shown := func(weight float64, enabled bool) {
			t.Helper()
			for i, w := range nodes {
				if got := w.Instance(k, id); got.Weight != weight || got.Enabled != enabled {
					t.Errorf("node %d shows weight %v, enabled %t; want %v, %t", i, got.Weight, got.Enabled, weight, enabled)
				}
			}
		}
		replicate(0, nodes[0].drain(ctx, alice, k, id, 20*time.Second, 5*time.Second))
		shown(9.5, true)
		time.Sleep(5500 * time.Millisecond)
		shown(7, true)
		clocks[1].ahead.Store(0) // the clock is corrected
		weight := 20.0
		replicate(2, nodes[2].Overrides.Set(ctx, alice, k, id, Patch{Weight: &weight}))
		shown(14, true)
		replicate(2, nodes[2].drain(ctx, alice, k, id, 14*time.Second, 5*time.Second)) // drain again, on a node with a different clock
		shown(13, true)
		time.Sleep(15 * time.Second)
		shown(0, true)
		time.Sleep(5 * time.Second)
		shown(0, false)
		nodes[1].must(nodes[1].drain(ctx, alice, k, id, time.Minute, 0)) // the drain is complete, so there is no command
		shown(0, false)

		// A node that applies the command late must time the drain from the request, not from when it applies the
		// command.
		w := newTestRegistry(t, Config{Clock: clocks[1], IsCurrent: func() bool { return false }})
		defer w.run()()
		s, _ := w.connect("1")
		i := at(1)
		i.Weight = 10
		w.must(s.Register(k, i))
		nodes[0].mustRemove(nodes[0].Overrides.Clear(ctx, alice, k, id))
		w.must(nodes[0].drain(ctx, alice, k, id, time.Hour, time.Hour))
		time.Sleep(31 * time.Minute)
		for _, cmd := range nodes[0].commands {
			_, _, err := w.state.Decide(cmd)
			w.must(err)
		}
		if a, b := w.Instance(k, id), nodes[0].Instance(k, id); a.Weight == 0 || a.Weight != b.Weight {
			t.Errorf("weight %v, of the others %v", a.Weight, b.Weight)
		}
		// The same applies to drains adopted from another server.
		third := newTestRegistry(t, Config{})
		defer third.run()()
		_, err := third.Commands.Adopt(ctx, alice, nodes[0].state.Rows(), true)
		third.must(err)
		if o := third.state.Override(k, id); third.Overrides.DrainTime(o) != time.Now().UnixMilli() {
			t.Error("the drain restarted on the server that adopted it")
		}
		clocks[1].ahead.Store(int64(2 * time.Hour)) // this node can only use its wall clock
		time.Sleep(drainCheckInterval + time.Second)
		if w.Instance(k, id).Enabled {
			t.Error("the node missed the change of its clock")
		}
		if len(nodes[0].Overrides.drains.m) != 1 || len(w.Overrides.drains.m) != 0 {
			t.Errorf("%d and %d drains are known", len(nodes[0].Overrides.drains.m), len(w.Overrides.drains.m))
		}
	})
}
