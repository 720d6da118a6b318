package naming

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// reach takes an instance to a goal.
func (w *testRegistry) reach(ctx context.Context, by Actor, k Key, id InstanceID, g Goal) error {
	e, err := w.Overrides.Plan(ctx, by, k, id, g)
	if err != nil {
		return err
	}
	return w.Overrides.Commit(ctx, []Edit{e})
}

func (w *testRegistry) drain(ctx context.Context, by Actor, k Key, id InstanceID, over, wait time.Duration) error {
	return w.reach(ctx, by, k, id, Goal{Ramp: &Ramp{Over: over, Wait: wait}})
}

func TestRepeatedDrainChangesNothing(t *testing.T) {
	short := Ramp{Over: time.Minute, Wait: 10 * time.Second}
	for _, c := range []struct {
		name    string
		earlier *Ramp
	}{
		{name: "first drain"},
		{name: "after a slower drain", earlier: &Ramp{Over: 5 * time.Minute}},
		{name: "after the weight has reached 0", earlier: &Ramp{Wait: time.Hour}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, ctx, k, id := newTestRegistry(t, Config{}), t.Context(), key("s"), at(1).withCluster().Of()
				client, _ := w.connect("c")
				w.must(client.Register(k, at(1)))
				if c.earlier != nil {
					w.must(w.reach(ctx, alice, k, id, Goal{Ramp: c.earlier}))
					time.Sleep(2 * time.Minute)
				}
				w.must(w.reach(ctx, alice, k, id, Goal{Ramp: &short}))
				first := w.state.Override(k, id)
				for range 3 { // during the ramp, in the grace period, and afterwards
					time.Sleep(32 * time.Second)
					w.must(w.reach(ctx, alice, k, id, Goal{Ramp: &short}))
					if got := w.state.Override(k, id); got != first {
						t.Fatalf("the repeat changed the override from %+v to %+v", first, got)
					}
				}
			})
		})
	}
}

func TestCommitIsAllOrNothing(t *testing.T) {
	ctx, k := t.Context(), key("s")
	w := newTestRegistry(t, Config{MaxOverrides: 2})
	client, _ := w.connect("c")
	w.must(client.RegisterBatch(k, []Instance{at(1), at(2), at(3)}))
	plan := func(ports ...int) (edits []Edit) {
		for _, port := range ports {
			e, err := w.Overrides.Plan(ctx, alice, k, at(port).withCluster().Of(), Goal{Patch: Patch{Enabled: new(false)}})
			w.must(err)
			edits = append(edits, e)
		}
		return edits
	}
	if err := w.Overrides.Commit(ctx, plan(1, 2, 3)); fault.CodeOf(err) != CodeLimit || w.state.Totals().Overrides != 0 {
		t.Errorf("three overrides with a limit of two: %v and the rows %+v, want a refusal and no rows", err, w.state.Rows())
	}
	w.expect(k, Query{}, "1 2 3 ")

	outdated := plan(1, 2)
	w.must(w.Overrides.Set(ctx, alice, k, at(2).withCluster().Of(), Patch{Weight: new(1.0)}))
	if err := w.Overrides.Commit(ctx, outdated); fault.CodeOf(err) != CodeOutdated {
		t.Errorf("a plan from before another write: %v, want the code %s", err, CodeOutdated)
	}
	w.expect(k, Query{}, "1 2 3 ")
}

func TestEnabledOverrideEndsWhenItIsNotNeeded(t *testing.T) {
	k, id := key("s"), at(1).withCluster().Of()
	register := func(w *testRegistry, c *Session, enabled bool) {
		i := at(1)
		i.Enabled = enabled
		w.must(c.Register(k, i))
	}
	for _, c := range []struct {
		name string
		then func(w *testRegistry, c *Session)
		ends bool
	}{
		{name: "still registered as offline", then: func(*testRegistry, *Session) { time.Sleep(time.Hour) }},
		{name: "reconnects", then: func(_ *testRegistry, c *Session) { c.Close("test"); time.Sleep(30 * time.Second) }},
		{name: "registers as online", ends: true, then: func(w *testRegistry, c *Session) {
			register(w, c, true)
			time.Sleep(tidyInterval + time.Second)
		}},
		{name: "deregisters", ends: true, then: func(_ *testRegistry, c *Session) { c.Deregister(k) }},
		{name: "is gone for a minute", ends: true, then: func(_ *testRegistry, c *Session) {
			c.Close("test")
			time.Sleep(75 * time.Second)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTestRegistry(t, Config{})
				go func() { _ = w.Overrides.Tidy(t.Context()) }()
				client, _ := w.connect("c")
				register(w, client, false)
				// Stored data can have such a permanent override for every instance that was brought online.
				w.must(w.Overrides.Set(t.Context(), alice, k, id, Patch{Enabled: new(true), Weight: new(5.0)}))
				c.then(w, client)
				next, _ := w.connect("next")
				register(w, next, false)
				if got := w.Instance(k, id); got.Enabled == c.ends || got.Weight != 5 {
					t.Errorf("registered as offline again: enabled %t with the weight %v, want %t and 5", got.Enabled, got.Weight, !c.ends)
				}
			})
		})
	}
}
