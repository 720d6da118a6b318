package naming

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
)

func TestClusterSettingsExpireAfterService(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("weeks of timer ticks are slow with the race detector")
	}
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		ctx, cancel := context.WithCancel(context.Background())
		done := make(chan struct{})
		go func() {
			defer close(done)
			_ = w.Overrides.Tidy(ctx)
		}()
		k, checker := key("s"), Checker{Type: CheckHTTP, Path: "/health"}
		register := func() {
			w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
			w.must(w.Commands.SetCluster(ctx, alice, Cluster{Key: k, Checker: checker}))
		}
		deregister := func() { w.mustRemove(w.DeregisterPersistent(ctx, alice, k, "10.0.0.1", 1)) }
		register()
		if c := w.state.Cluster(k, "DEFAULT"); !c.UseInstancePort {
			t.Error("without a check port, the instance's port must be used")
		}
		time.Sleep(8 * 24 * time.Hour) // longer than settings are kept without their service
		deregister()
		time.Sleep(24 * time.Hour)
		w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
		if w.state.Cluster(k, "DEFAULT").Checker != checker {
			t.Error("the settings were deleted after one day without the service")
		}
		deregister()
		time.Sleep(8 * 24 * time.Hour)
		if rows := w.state.Rows(); len(rows) != 0 {
			t.Errorf("%+v are left", rows)
		}
		// Removing the service deletes the settings at once, even if it has no instances left.
		register()
		deregister()
		time.Sleep(time.Hour)
		if w.Exists(k) {
			t.Error("the empty service still exists")
		}
		w.must(w.Commands.RemoveService(ctx, alice, k))
		if rows := w.state.Rows(); len(rows) != 0 {
			t.Errorf("%+v are left", rows)
		}
		if err := w.Commands.RemoveService(ctx, alice, k); fault.CodeOf(err) != CodeServiceAbsent {
			t.Errorf("removed again: %v", err)
		}
		cancel()
		<-done
	})
}

// Spring Cloud marks an instance as down through the Nacos API before it stops. A later pod with the same
// address must not inherit this.
func TestTemporaryOverrideExpiresSoonAfterInstance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		ctx, cancel := context.WithCancel(context.Background())
		done := make(chan struct{})
		go func() {
			defer close(done)
			_ = w.Overrides.Tidy(ctx)
		}()
		k, id, off, weight := key("s"), InstanceID{IP: "10.0.0.1", Port: 1, Cluster: "DEFAULT"}, false, 3.0
		down := Patch{Enabled: &off, Weight: &weight, Metadata: MetadataOf(map[string]string{"pod": "old"}), ReplaceMetadata: true, Temporary: true}
		// enabledAfter removes the instance for d, and reports whether it is enabled after it registers again.
		enabledAfter := func(d time.Duration) bool {
			c, _ := w.connect("1")
			w.must(c.Register(k, at(1)))
			time.Sleep(time.Hour) // the override lasts as long as the instance
			if i := w.Instance(k, id); i.Enabled {
				t.Error("the override was deleted while the instance is registered")
			}
			c.Close("test")
			time.Sleep(d)
			c, _ = w.connect("1")
			defer c.Close("test")
			w.must(c.Register(k, at(1)))
			return w.Instance(k, id).Enabled
		}
		c, _ := w.connect("1")
		w.must(c.Register(k, at(1)))
		w.must(w.Overrides.Set(ctx, alice, k, id, down))
		if enabledAfter(30 * time.Second) {
			t.Error("the override was deleted too early")
		}
		if !enabledAfter(70 * time.Second) {
			t.Error("the next instance at the address is disabled")
		}
		if n := len(w.state.Rows()); n != 0 {
			t.Errorf("%d rows are left", n)
		}
		c, _ = w.connect("1")
		w.must(c.Register(k, at(1)))
		w.must(w.Overrides.Set(ctx, alice, k, id, Patch{Enabled: &off}))
		w.must(w.Overrides.Set(ctx, alice, k, id, Patch{Metadata: Metadata{{"a", "b"}}, Temporary: true}))
		if enabledAfter(24 * time.Hour) {
			t.Error("the operator's override was deleted")
		}
		w.must(w.Overrides.Set(ctx, alice, k, id, down))
		if enabledAfter(24 * time.Hour) {
			t.Error("a temporary override removed the operator's offline override")
		}
		w.mustRemove(w.Overrides.Clear(ctx, alice, k, id))
		w.must(w.Overrides.Set(ctx, alice, k, id, Patch{Weight: &weight}))
		w.must(w.Overrides.Set(ctx, alice, k, id, down))
		w.mustRemove(w.Overrides.StopDrain(ctx, alice, k, id))
		if !enabledAfter(70 * time.Second) {
			t.Error("the temporary override that replaced a permanent one did not expire")
		}
		cancel()
		<-done
	})
}
