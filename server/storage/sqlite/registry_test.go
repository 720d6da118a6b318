package sqlite

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// syncJournal is a journal that applies each command immediately and writes its changes to a database.
type syncJournal struct {
	t     *testing.T
	state *naming.State
	image *DB
	index uint64
}

func (d *syncJournal) Submit(_ context.Context, cmd journal.Command) (journal.Result, error) {
	out, changes, err := d.state.Decide(cmd)
	if err != nil {
		return journal.Result{}, err
	}
	d.index++
	return journal.Result{Index: d.index, Outcome: out}, d.image.Write(d.index, changes)
}

// registryIn loads the naming state from a database.
func registryIn(t *testing.T, i *DB) *naming.State {
	t.Helper()
	s := naming.NewState()
	if _, err := i.Load(testCtx(t), s.Load); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRegistryRoundTrip(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	i := openDB(t, Config{Path: dir + "/nacre.db"})
	r, state := naming.New(naming.Config{Clock: clock.NewFixed(time.UnixMilli(1_700_000_000_000))})
	j := &syncJournal{t: t, state: state, image: i}
	r.Use(j)
	ctx, by := t.Context(), naming.Actor{User: "alice", IP: "10.0.0.1"}
	k := naming.Key{Namespace: "public", Group: "g", Name: "shop"}
	disabled, weight := false, 2.5
	id := naming.InstanceID{IP: "10.0.0.7", Port: 80, Cluster: "DEFAULT"}
	do := func(errs ...error) {
		t.Helper()
		for _, err := range errs {
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	do(
		r.Commands.CreateService(ctx, by, naming.Service{Key: k, ProtectThreshold: .5, Metadata: naming.MetadataOf(map[string]string{"a": "世界", "b": "<&>"}), Selector: naming.Selector{Type: naming.SelectorLabel, Expression: "CONSUMER.label.A = PROVIDER.label.A"}}),
		r.Commands.SetCluster(ctx, by, naming.Cluster{Key: k, Name: "DEFAULT", CheckPort: 81, Checker: naming.Checker{Type: naming.CheckHTTP, Path: "/h", Headers: "a:b", Expected: 204}}),
		r.RegisterPersistent(ctx, by, k, naming.Instance{IP: "10.0.0.7", Port: 80, Weight: 1, Enabled: true, Healthy: true, Metadata: naming.MetadataOf(map[string]string{"zone": "z1"})}),
		r.RegisterPersistent(ctx, by, k, naming.Instance{IP: "::1", Port: 0, Cluster: "c2", Weight: 10_000, Enabled: true}),
		r.Overrides.Set(ctx, by, k, id, naming.Patch{Enabled: &disabled, Weight: &weight}),
		r.SetSwitch(ctx, by, "pushEnabled", "false", false),
	)
	compare := func(step string, rows int) {
		t.Helper()
		if err := i.WaitFor(testCtx(t), j.index); err != nil {
			t.Fatal(err)
		}
		want, got := state.Rows(), registryIn(t, i).Rows()
		if d := cmp.Diff(want, got); d != "" || len(got) != rows {
			t.Errorf("%s: %d rows, want %d; %s", step, len(got), rows, d)
		}
	}
	compare("all of it", 6)
	if err := i.VerifyHistory(testCtx(t)); err != nil {
		t.Error(err)
	}
	_, err := r.Overrides.Clear(ctx, by, k, id)
	do(err, r.Commands.UpdateService(ctx, by, naming.Service{Key: k, ProtectThreshold: 1}), r.SetSwitch(ctx, by, "pushEnabled", "true", false))
	if _, err := r.DeregisterPersistent(ctx, by, k, "::1", 0); err != nil {
		t.Fatal(err)
	}
	left := state.Rows()
	compare("after some went", len(left))
	if slices.ContainsFunc(left, func(c journal.Change) bool { _, is := c.(naming.OverrideChange); return is }) {
		t.Error("the override is still there")
	}
}
