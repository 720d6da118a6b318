package naming

import "testing"

// put returns the patch for a PUT of an instance through the Nacos API.
func put(i Instance, enabled bool) Patch {
	return Patch{Enabled: &enabled, Weight: &i.Weight, Metadata: i.Metadata, ReplaceMetadata: true, Temporary: true}
}

func TestRestoringRegisteredValuesRemovesOverride(t *testing.T) {
	ctx, k := t.Context(), key("s")
	i := at(1)
	i.Metadata = Metadata{{"zone", "a"}}
	w := newTestRegistry(t, Config{})
	c, _ := w.connect("c")
	w.must(c.Register(k, i))
	w.must(w.Overrides.Set(ctx, alice, k, i.Of(), put(i, false)))
	w.expect(k, Query{Disabled: true}, "1x ")
	w.must(w.Overrides.Set(ctx, alice, k, i.Of(), put(i, true)))
	w.expect(k, Query{}, "1 ")
	if rows := w.state.Rows(); len(rows) != 0 {
		t.Errorf("left: %+v", rows)
	}
	heavier := i
	heavier.Weight = 5
	w.must(w.Overrides.Set(ctx, alice, k, i.Of(), put(heavier, true)))
	if o := w.state.Override(k, i.withCluster().Of()); o == nil || *o.Weight != 5 {
		t.Errorf("another weight is not kept: %+v", o)
	}
	off := false
	w.must(w.Overrides.Set(ctx, alice, k, i.Of(), Patch{Enabled: &off})) // set by an operator
	w.must(w.Overrides.Set(ctx, alice, k, i.Of(), Patch{Metadata: i.Metadata, Temporary: true}))
	w.expect(k, Query{Disabled: true}, "1x ")
}

func TestNextInstanceDoesNotInheritTemporaryOverride(t *testing.T) {
	ctx, k := t.Context(), key("s")
	i := at(1)
	register := func(w *testRegistry, c *Session) { w.must(c.Register(k, i)) }
	for _, x := range []struct {
		name               string
		register, withdraw func(w *testRegistry, c *Session)
	}{
		{"gRPC", register, func(_ *testRegistry, c *Session) { c.Deregister(k) }},
		{"gRPC, another in its place", register, func(w *testRegistry, c *Session) { w.must(c.Register(k, at(2))) }},
		{"gRPC, left out of a batch", register, func(w *testRegistry, c *Session) { w.must(c.RegisterBatch(k, []Instance{at(2), at(3)})) }},
		{"HTTP", func(w *testRegistry, _ *Session) { w.must(w.HTTP.Register(alice, k, i)) }, func(w *testRegistry, _ *Session) { w.mustRemove(w.HTTP.Deregister(alice, k, i.IP, i.Port)) }},
		{"persistent", func(w *testRegistry, _ *Session) { w.must(w.RegisterPersistent(ctx, alice, k, i)) }, func(w *testRegistry, _ *Session) { w.mustRemove(w.DeregisterPersistent(ctx, alice, k, i.IP, i.Port)) }},
	} {
		t.Run(x.name, func(t *testing.T) {
			w := newTestRegistry(t, Config{})
			c, _ := w.connect("c")
			x.register(w, c)
			none := i
			none.Weight = 0
			w.must(w.Overrides.Set(ctx, alice, k, i.Of(), put(none, true)))
			if got := w.Instance(k, i.Of()); got.Weight != 0 {
				t.Fatalf("%+v", got)
			}
			x.register(w, c) // the same instance keeps the override
			if got := w.Instance(k, i.Of()); got.Weight != 0 {
				t.Errorf("registered again: %+v", got)
			}
			x.withdraw(w, c)
			next, _ := w.connect("next")
			x.register(w, next)
			if got := w.Instance(k, i.Of()); got.Weight != 1 {
				t.Errorf("the next instance has the weight %v", got.Weight)
			}
		})
	}
}
