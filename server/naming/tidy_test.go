package naming

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/fault"
)

func TestADescribedClusterGoesAfterItsService(t *testing.T) {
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
		come := func() {
			w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
			w.must(w.Commands.SetCluster(ctx, alice, Cluster{Key: k, Checker: checker}))
		}
		leave := func() { w.mustRemove(w.DeregisterPersistent(ctx, alice, k, "10.0.0.1", 1)) }
		come()
		if c := w.state.Cluster(k, "DEFAULT"); !c.UseInstancePort {
			t.Error("nobody said at which port it is asked, and that is not the instance's")
		}
		time.Sleep(30 * 24 * time.Hour)
		leave()
		time.Sleep(24 * time.Hour)
		w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
		if w.state.Cluster(k, "DEFAULT").Checker != checker {
			t.Error("it is forgotten while the service is away for a day")
		}
		leave()
		time.Sleep(8 * 24 * time.Hour)
		if rows := w.state.Rows(); len(rows) != 0 {
			t.Errorf("%+v are left", rows)
		}
		// Who does not want to wait removes the service, though it is gone.
		come()
		leave()
		time.Sleep(time.Hour)
		if w.Exists(k) {
			t.Error("it is there")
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

// Spring Cloud says over the API of Nacos that an instance is down, and goes; a pod that gets its address later is
// another one.
func TestWhatIsBriefGoesSoonAfterTheInstance(t *testing.T) {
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
		// away lets the instance go for a time, and returns whether it is enabled when it is there again.
		away := func(d time.Duration) bool {
			c, _ := w.connect("1")
			w.must(c.Register(k, at(1)))
			time.Sleep(time.Hour) // it stays as long as the instance
			if i := w.Instance(k, id); i.Enabled {
				t.Error("it is forgotten while the instance is there")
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
		if away(30 * time.Second) {
			t.Error("it is forgotten at once")
		}
		if !away(70 * time.Second) {
			t.Error("the next instance at the address is disabled")
		}
		if n := len(w.state.Rows()); n != 0 {
			t.Errorf("%d rows are left", n)
		}
		c, _ = w.connect("1")
		w.must(c.Register(k, at(1)))
		w.must(w.Overrides.Set(ctx, alice, k, id, Patch{Enabled: &off}))
		w.must(w.Overrides.Set(ctx, alice, k, id, Patch{Metadata: Metadata{{"a", "b"}}, Temporary: true}))
		if away(24 * time.Hour) {
			t.Error("what an operator said is forgotten")
		}
		w.must(w.Overrides.Set(ctx, alice, k, id, down))
		if away(24 * time.Hour) {
			t.Error("what an operator took offline is back after the application said so itself")
		}
		w.mustRemove(w.Overrides.Clear(ctx, alice, k, id))
		w.must(w.Overrides.Set(ctx, alice, k, id, Patch{Weight: &weight}))
		w.must(w.Overrides.Set(ctx, alice, k, id, down))
		w.mustRemove(w.Overrides.StopDrain(ctx, alice, k, id))
		if !away(70 * time.Second) {
			t.Error("what replaced it stays")
		}
		cancel()
		<-done
	})
}
