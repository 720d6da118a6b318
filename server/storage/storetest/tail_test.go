package storetest

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// follower rebuilds the rows from the change log, as another node would. It keeps them as text, by key.
type follower struct {
	at   sqldb.Place
	rows map[string]string
}

// reset empties tables for the next run of a property, and returns the position at which its changes start. Keeping
// the revision saves opening the database again, which costs more than most runs.
func reset(rt *rapid.T, m *sqldb.DB, db *sql.DB, statements string) sqldb.Place {
	if _, err := db.Exec(statements); err != nil {
		rt.Fatal(err)
	}
	at, err := m.Place(rt.Context())
	if err != nil {
		rt.Fatal(err)
	}
	return at
}

// follow reads the change log to its end, in small parts.
func (f *follower) follow(ctx context.Context, m *sqldb.DB) error {
	for {
		part, err := m.Tail(ctx, f.at, 3)
		if err != nil {
			return err
		}
		if is := part.At; is.Revision < f.at.Revision || is == f.at && len(part.Changes) > 0 {
			return fmt.Errorf("after %d there are %d changes up to %d", f.at.Revision, len(part.Changes), is.Revision)
		}
		f.take(part)
		if part.Last {
			return nil
		}
	}
}

func (f *follower) take(part sqldb.Part) {
	for _, c := range part.Changes {
		if key, row := rowOf(c); row == "" {
			delete(f.rows, key)
		} else {
			f.rows[key] = row
		}
	}
	f.at = part.At
}

// compare checks that the followed rows match the database.
func (f *follower) compare(ctx context.Context, m *sqldb.DB) error {
	held := map[string]string{}
	visit := func(c journal.Change) {
		if _, counters := c.(config.Counters); !counters {
			key, row := rowOf(c)
			held[key] = row
		}
	}
	l, err := m.Load(ctx, visit)
	if err != nil {
		return err
	}
	if diff := cmp.Diff(held, f.rows); diff != "" || l.Index != f.at.Revision || l.Change != f.at.Change {
		return fmt.Errorf("at revision %d, followed up to %d (- loaded, + followed):\n%s", l.Index, f.at.Revision, diff)
	}
	return nil
}

// rowOf returns the key and the JSON of a change's row. The JSON is "" if the row was deleted.
func rowOf(c journal.Change) (key, row string) {
	pick := func(name string, gone bool, v any, parts ...any) (string, string) {
		b, err := json.Marshal(v)
		if err != nil {
			panic(err)
		}
		if gone {
			b = nil
		}
		return name + fmt.Sprintf("%q", parts), string(b)
	}
	switch c := c.(type) {
	case config.EntryChange:
		of := or(c.After, c.Before)
		if len(of.Tags) == 0 {
			e := *of
			e.Tags, of = nil, &e
		}
		return pick("entry", c.After == nil, of, of.Key)
	case config.GrayChange:
		return pick("gray", c.After == nil, c.After, or(c.After, c.Before).Key, or(c.After, c.Before).Name)
	case config.CapacityChange:
		return pick("capacity", c.After == nil, c.After, or(c.After, c.Before).Namespace, or(c.After, c.Before).Group)
	case namespace.Change:
		return pick("namespace", c.After == nil, c.After, or(c.After, c.Before).ID)
	case auth.UserChange:
		return pick("user", c.After == nil, c.After, or(c.After, c.Before).Name)
	case auth.SessionChange:
		return pick("session", c.After == nil, c.After, or(c.After, c.Before).ID)
	case auth.PermissionChange:
		return pick("permission", c.Gone, c, c.Permission)
	case draft.Change:
		return pick("draft", c.AfterInfo == nil, c.AfterInfo, or(c.AfterInfo, c.Before).User, or(c.AfterInfo, c.Before).Key)
	case lock.Change:
		return pick("lock", c.After == nil, c.After, or(c.After, c.Before).Key)
	case naming.InstanceChange:
		of := or(c.After, c.Before)
		return pick("instance", c.After == nil, c.After, of.Key, of.Instance.IP, of.Instance.Port)
	case naming.ServiceChange:
		return pick("service", c.After == nil, c.After, or(c.After, c.Before).Key)
	case naming.ClusterChange:
		return pick("cluster", c.After == nil, c.After, or(c.After, c.Before).Key, or(c.After, c.Before).Name)
	case naming.OverrideChange:
		return pick("override", c.After == nil, c.After, or(c.After, c.Before).Key, or(c.After, c.Before).Of)
	case naming.SwitchChange:
		return pick("switch", c.After == nil, c.After, or(c.After, c.Before).Entry)
	}
	panic(fmt.Sprintf("a change of kind %T", c))
}

func or[T any](a, b *T) *T {
	if a != nil {
		return a
	}
	return b
}

// drawNaming generates a random naming command. It uses few names so that commands collide.
func drawNaming(rt *rapid.T) journal.Command {
	key := &namingpb.Key{Namespace: rapid.SampledFrom([]string{"public", "n"}).Draw(rt, "namespace"), Group: "g", Name: rapid.SampledFrom([]string{"s", "S", "dienst ä"}).Draw(rt, "service")}
	of := func() *namingpb.Of {
		return &namingpb.Of{Ip: rapid.SampledFrom([]string{"10.0.0.1", "::1"}).Draw(rt, "ip"), Port: rapid.SampledFrom([]int32{0, 80}).Draw(rt, "port"),
			Cluster: rapid.SampledFrom([]string{"DEFAULT", "c"}).Draw(rt, "cluster")}
	}
	at := func() int64 { return rapid.Int64Range(1, 5).Draw(rt, "at") }
	some := func(label string, n int64) int64 { return rapid.SampledFrom([]int64{0, n, n + 1, 100}).Draw(rt, label) }
	by := &namingpb.Actor{User: "alice", Ip: "10.0.0.9"}
	var kind journal.Kind
	var m proto.Message
	switch rapid.IntRange(0, 13).Draw(rt, "kind") {
	case 0, 1, 2, 3:
		kind, m = naming.KindRegister, &namingpb.Register{Key: key, Actor: by, AtMs: at(), MaxService: some("most of a service", 2), MaxAll: some("most", 5),
			Instance: &namingpb.Instance{Of: of(), Weight: 1, Enabled: true, Healthy: rapid.Bool().Draw(rt, "healthy"), Metadata: []*namingpb.Pair{{Key: "k", Value: "<ä>"}}}}
	case 4, 5:
		kind, m = naming.KindDeregister, &namingpb.Deregister{Key: key, Of: of(), Actor: by}
	case 6:
		kind, m = naming.KindHealth, &namingpb.Health{Ones: []*namingpb.Health_One{{Key: key, Of: of(), Healthy: rapid.Bool().Draw(rt, "well")}, {Key: key, Of: of(), Healthy: true}}}
	case 7, 8:
		kind, m = naming.KindDescribe, &namingpb.Describe{Key: key, Mode: namingpb.Describe_Mode(rapid.IntRange(0, 2).Draw(rt, "mode")), Ephemeral: rapid.Bool().Draw(rt, "ephemeral"),
			ProtectThreshold: .5, Actor: by, AtMs: at(), MaxAll: some("most", 2)}
	case 9:
		kind, m = naming.KindRemove, &namingpb.Remove{Key: key, Actor: by}
	case 10:
		kind, m = naming.KindSetCluster, &namingpb.SetCluster{Key: key, Cluster: rapid.SampledFrom([]string{"DEFAULT", "c"}).Draw(rt, "name"), CheckPort: 81, AtMs: at(),
			Checker: &namingpb.Checker{Type: rapid.SampledFrom([]string{naming.CheckTCP, naming.CheckNone}).Draw(rt, "checker")}, Actor: by, MaxClusters: some("most", 1)}
	case 11:
		kind, m = naming.KindOverride, &namingpb.Override{Key: key, Of: of(), Weight: proto.Float64(2), Clear: rapid.Bool().Draw(rt, "clear"), Brief: rapid.Bool().Draw(rt, "brief"), Actor: by,
			AtMs: at(), MaxAll: some("most", 2)}
	case 12:
		kind, m = naming.KindSweep, &namingpb.Sweep{Ones: []*namingpb.Sweep_One{{Key: key, Of: of(), AtMs: at()}, {Key: key, Of: of(), AtMs: at()}}}
	default:
		kind, m = naming.KindSwitch, &namingpb.Switch{Entry: rapid.SampledFrom([]string{"a", "b"}).Draw(rt, "entry"), Value: rapid.SampledFrom([]string{"", "x"}).Draw(rt, "value"), Actor: by, AtMs: at()}
	}
	body, err := proto.Marshal(m)
	if err != nil {
		rt.Fatal(err)
	}
	return journal.Command{Kind: kind, Body: body}
}

func TestRegistryInDatabaseMatchesMemory(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	var told []journal.Change
	m := open(t, dsn, sqldb.Options{Committed: func(_, _ sqldb.Place, changes []journal.Change) { told = append(told, changes...) }})
	rapid.Check(t, func(rt *rapid.T) {
		start := reset(rt, m, db, "DELETE FROM nacre_registry; UPDATE nacre_revision SET instances = 0, services = 0, overrides = 0")
		memory, tail := naming.NewState(), follower{at: start, rows: map[string]string{}}
		for range rapid.IntRange(1, 8).Draw(rt, "groups") {
			var group []journal.Command
			for range rapid.IntRange(1, 12).Draw(rt, "size") {
				group = append(group, drawNaming(rt))
			}
			var want []journal.Change
			told = nil
			results, err := m.Commit(t.Context(), group)
			if err != nil {
				rt.Fatal(err)
			}
			for i, cmd := range group {
				out, changes, err := memory.Decide(cmd)
				if err != nil {
					rt.Fatal(err)
				}
				want = append(want, changes...)
				if diff := cmp.Diff(namingText(out), namingText(results[i].Outcome)); diff != "" {
					rt.Fatalf("command %d of %d (- in memory, + in the database):\n%s", i+1, len(group), diff)
				}
			}
			if diff := cmp.Diff(want, told); diff != "" {
				rt.Fatalf("changes (- in memory, + in the database):\n%s", diff)
			}
			if rapid.Bool().Draw(rt, "follow") {
				if err := tail.follow(t.Context(), m); err != nil {
					rt.Fatal(err)
				}
			}
		}
		loaded := naming.NewState()
		if _, err := m.Load(t.Context(), loaded.Load); err != nil {
			rt.Fatal(err)
		}
		if diff := cmp.Diff(memory.Rows(), loaded.Rows()) + cmp.Diff(memory.Totals(), loaded.Totals()); diff != "" {
			rt.Fatalf("loaded was (- in memory, + loaded):\n%s", diff)
		}
		var counted naming.Totals
		if err := db.QueryRow("SELECT instances, services, overrides FROM nacre_revision").Scan(&counted.Instances, &counted.Services, &counted.Overrides); err != nil || counted != memory.Totals() {
			rt.Fatalf("counted are %+v, there are %+v (%v)", counted, memory.Totals(), err)
		}
		if err := errors.Join(tail.follow(t.Context(), m), tail.compareRegistry(loaded)); err != nil {
			rt.Fatal(err)
		}
	})
}

func namingText(o journal.Outcome) string {
	out := o.(naming.Outcome)
	return fmt.Sprintf("changed %t, existed %t, %v", out.Changed, out.Existed, out.Err())
}

func (f *follower) compareRegistry(s *naming.State) error {
	held := map[string]string{}
	for _, c := range s.Rows() {
		key, row := rowOf(c)
		held[key] = row
	}
	if !maps.Equal(held, f.rows) {
		return errors.New("followed was something else: " + cmp.Diff(held, f.rows))
	}
	return nil
}

//nacre:test nomysqld
func TestTailReturnsLargeGroupAtomically(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	m := open(t, dsn, sqldb.Options{})
	var group []journal.Command
	for i := range 5000 {
		group = append(group, publish(t, public(fmt.Sprint("id", i)), "x", ""))
	}
	mustCommit(t, m, group...)
	mustCommit(t, m, group[0])
	for _, max := range []int{1, 4097, 1 << 20} {
		part, err := m.Tail(t.Context(), sqldb.Place{}, max)
		at := part.At.Revision
		if whole := max > 5000; err != nil || len(part.Changes) != 5000 || at != 5000 && !whole || at != 5001 && whole || part.Last != whole {
			t.Errorf("of at most %d there are %d up to %d, %v", max, len(part.Changes), at, err)
		}
		if uint64(len(part.History)) != at {
			t.Errorf("a part of at most %d rows has %d history rows, want one for each of its %d revisions", max, len(part.History), at)
		}
	}
	mustExec(t, openSQL(t, dsn), "DELETE FROM nacre_change WHERE revision = 5000 AND part = 0")
	if _, err := m.Tail(t.Context(), sqldb.Place{}, 10); !errors.Is(err, sqldb.ErrTrimmed) {
		t.Errorf("without its first part: %v", err)
	}
}

// Each part must advance the position, or a reader on a slow link would read the same changes forever.
//
//nacre:test nomysqld
func TestTailSplitsLargeContentsIntoParts(t *testing.T) {
	t.Parallel()
	m := open(t, dbtest.Shared(t).Database(t), sqldb.Options{})
	const groups, inGroup = 6, 64
	for i := range groups {
		var group []journal.Command
		for j := range inGroup {
			group = append(group, publish(t, public(fmt.Sprint(i, "-", j)), strings.Repeat("x", 100_000), ""))
		}
		mustCommit(t, m, group...)
	}
	mustCommit(t, m, publish(t, public("0-0"), "changed again", ""))
	tail, parts := follower{rows: map[string]string{}}, 0
	for last := false; !last; parts++ {
		part, err := m.Tail(t.Context(), tail.at, 1<<20)
		if err != nil || part.At.Revision <= tail.at.Revision {
			t.Fatalf("part %d leads from %d to %d, %v", parts, tail.at.Revision, part.At.Revision, err)
		}
		tail.take(part)
		last = part.Last
	}
	if parts < 2 {
		t.Errorf("%d MB came in %d part", groups*inGroup/10, parts)
	}
	if err := tail.compare(t.Context(), m); err != nil {
		t.Error(err)
	}
}

func TestTailReportsTrimmedChangeLog(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	m := open(t, dsn, sqldb.Options{})
	for range 5 {
		mustCommit(t, m, publish(t, public("a"), "1", ""), publish(t, public("b"), "1", ""))
	}
	mustExec(t, db, "UPDATE nacre_change SET changed_at = changed_at - 3700 WHERE revision <= 6")
	m = open(t, dsn, sqldb.Options{}) // a new process trims on its first commit
	mustCommit(t, m, publish(t, public("a"), "2", ""))
	for after, trimmed := range map[uint64]bool{0: true, 2: true, 4: false, 6: false, 10: false, 11: false} {
		part, err := m.Tail(t.Context(), sqldb.Place{Revision: after}, 100)
		if errors.Is(err, sqldb.ErrTrimmed) != trimmed || !trimmed && (err != nil || part.At.Revision != 11 || (len(part.Changes) > 0) != (after < 11)) {
			t.Errorf("after %d: %d changes up to %d, %v", after, len(part.Changes), part.At.Revision, err)
		}
	}
}
