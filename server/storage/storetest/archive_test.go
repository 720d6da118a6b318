package storetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// sampleRows returns sample rows of many kinds, as exported by another server.
func sampleRows() []journal.Change {
	desc, blank := "of the shop", ""
	key := func(i int) config.Key {
		return config.Key{Namespace: []string{"public", "dev"}[i%2], Group: "g", DataID: fmt.Sprintf("app%d", i)}
	}
	var rows, past []journal.Change
	for i := range 700 {
		content := fmt.Appendf(nil, "a: %d # ä 🦪\r\n", i)
		e := &config.Entry{
			Key: key(i), Content: content, MD5: config.MD5(content), Attributes: config.Attributes{Type: "yaml", AppName: "shop"}, SrcUser: "alice", SrcIP: "10.0.0.7",
			CreatedMs: 1_700_000_000_123, ModifiedMs: 1_700_000_000_987 + int64(i), Revision: uint64(1000 + i),
		}
		if i%3 == 0 {
			e.Tags, e.Desc, e.Use = []string{"z", "a"}, &desc, &blank
		}
		rows = append(rows, config.EntryChange{After: e})
		past = append(past, config.HistoryAdded{Row: &config.History{
			Key: e.Key, Content: content, MD5: e.MD5, Op: config.OpInsert, PublishType: config.PublishFormal, ExtInfo: `{"type":"yaml"}`, SrcUser: "alice",
			CreatedMs: e.ModifiedMs, ModifiedMs: e.ModifiedMs, Revision: e.Revision,
		}})
	}
	// Two identical rows that another program wrote within one second, and a row of a deleted canary.
	again := &config.History{Key: key(1), Content: []byte("x"), MD5: config.MD5([]byte("x")), Op: config.OpUpdate, PublishType: config.PublishFormal, ConfigID: 1, CreatedMs: 1_700_000_001_000, ModifiedMs: 1_700_000_001_000}
	gone := &config.History{Key: key(1), Content: []byte("y"), MD5: config.MD5([]byte("y")), Op: config.OpUpdate, PublishType: config.PublishGray, GrayName: "tag_gone", ModifiedMs: 1_700_000_001_000, CreatedMs: 1_700_000_001_000, Revision: 1900}
	past = append(past, config.HistoryAdded{Row: again}, config.HistoryAdded{Row: again}, config.HistoryAdded{Row: gone})
	k := naming.Key{Namespace: "dev", Group: "g", Name: "orders"}
	weight := 0.5
	rows = append(rows,
		config.GrayChange{After: &config.Gray{Key: key(0), Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.9"), Content: []byte("g"), MD5: config.MD5([]byte("g")), SrcUser: "bob", CreatedMs: 1_700_000_000_123, ModifiedMs: 1_700_000_000_456, Revision: 2000}},
		config.CapacityChange{After: &config.Capacity{Namespace: "dev", Quota: 77, CreatedMs: 1_700_000_000_123, ModifiedMs: 1_700_000_000_456}},
		config.CapacityChange{After: &config.Capacity{Group: "g", MaxSize: 99, CreatedMs: 1_700_000_000_123, ModifiedMs: 1_700_000_000_456}},
		namespace.Change{After: &namespace.Namespace{ID: "dev", Name: "development", Desc: "<d>", CreatedMs: 1_700_000_000_123, ModifiedMs: 1_700_000_000_456}},
		naming.ServiceChange{After: &naming.Service{Key: k, ProtectThreshold: 0.3, Metadata: naming.Metadata{{Key: "a", Value: "b"}}, User: "bob", CreatedMs: 1, ModifiedMs: 2}},
		naming.ClusterChange{After: &naming.Cluster{Key: k, Name: "DEFAULT", CheckPort: 80, Checker: naming.Checker{Type: naming.CheckNone}, ModifiedMs: 3}},
		naming.InstanceChange{After: &naming.Persistent{Key: k, User: "bob", CreatedMs: 4, ModifiedMs: 5, Instance: naming.Instance{IP: "10.1.1.1", Port: 80, Cluster: "DEFAULT", Weight: 2.5, Enabled: true, Metadata: naming.Metadata{{Key: "zone", Value: "a"}}}}},
		naming.OverrideChange{After: &naming.Override{Key: k, Of: naming.InstanceID{IP: "10.1.1.1", Port: 80, Cluster: "DEFAULT"}, Weight: &weight, User: "bob", AtMs: 6}},
		naming.SwitchChange{After: &naming.Switch{Entry: "lightBeatEnabled", Value: "false", User: "bob", AtMs: 7}},
	)
	for _, resource := range []string{"dev:*:*", ":g:config/app*"} {
		rows = append(rows, backup.PermissionRow{Permission: auth.Permission{Role: "dev", Resource: resource, Action: auth.ReadWrite}})
	}
	rows = append(rows, past...)
	return append(rows, backup.UserRow{After: &auth.User{Name: "nacos", Hash: "$2a$10$hash", Roles: []string{auth.RoleAdmin, "dev"}, CreatedMs: 8, ModifiedMs: 9}})
}

// linesOf returns the archive lines for rows, and their counts.
func linesOf(t *testing.T, rows []journal.Change) (lines []backup.Line, counts backup.Counts) {
	t.Helper()
	var file bytes.Buffer
	w, err := backup.NewWriter(&file, backup.Header{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range rows {
		if err := w.Add(c); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return linesIn(t, &file)
}

func linesIn(t *testing.T, file io.Reader) (lines []backup.Line, counts backup.Counts) {
	t.Helper()
	r, err := backup.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	counts = backup.Counts{}
	for {
		line, c, err := r.Next()
		if errors.Is(err, io.EOF) {
			return lines, counts
		}
		if err != nil {
			t.Fatal(err)
		}
		line.Row = bytes.Clone(line.Row)
		lines = append(lines, line)
		counts.Add(line.Kind, backup.DigestOf(c, backup.Seconds))
	}
}

// TestMySQLImportExportRoundTrip imports an archive twice, exports the result and compares it with
// the original.
func TestMySQLImportExportRoundTrip(t *testing.T) {
	t.Parallel()
	configs, cs := config.New(clock.System{}, config.Options{})
	spaces, ns := namespace.New(clock.System{}, namespace.Options{})
	users, us := auth.New(clock.System{}, auth.Options{})
	registry, rs := naming.New(naming.Config{Clock: clock.System{}})
	m := open(t, dbtest.Shared(t).Database(t), sqldb.Options{Committed: func(_, after sqldb.Place, changes []journal.Change) {
		journal.Domains{cs, ns, us, rs}.ApplyExternal(changes...)
		cs.Reach(after.Revision)
	}})
	group := journal.NewGroup(m, journal.GroupConfig{})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- group.Run(ctx) }()
	defer func() { stop(); <-done }()
	configs.Use(group, m.Queries())
	spaces.Use(group)
	users.Use(group)
	registry.Use(group)
	requests, _ := review.New(clock.System{}, review.Options{})
	notifications, _ := notify.New(clock.System{})
	s := backup.New(backup.Config{
		Notify: notifications, ID: func() string { return "id" },
		Configs: configs, Namespaces: spaces, Users: users, Naming: registry, Requests: requests, Clock: clock.System{}, Dir: t.TempDir(),
		Read: func(ctx context.Context, visit func(journal.Change)) (uint64, error) {
			loaded, err := m.LoadAll(ctx, visit)
			return loaded.Counters.Revision, err
		},
	})
	lines, want := linesOf(t, sampleRows())
	for round, state := range []string{backup.StateNew, backup.StateSame} {
		taken, err := s.Import(t.Context(), backup.ImportOptions{Write: true, By: journal.Actor{User: "op"}}, lines)
		if err != nil {
			t.Fatal(err)
		}
		for i, r := range taken.Rows {
			if r.State != state {
				t.Fatalf("round %d: %s is %+v, not %s", round, lines[i], r, state)
			}
		}
		if diff := cmp.Diff(want, taken.Existing); diff != "" {
			t.Fatalf("round %d: %s", round, diff)
		}
	}
	file, _, err := s.Create(t.Context(), backup.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, got := linesIn(t, file); !cmp.Equal(want, got) {
		t.Error(cmp.Diff(want, got))
	}
	if at, err := m.Place(t.Context()); err != nil || at.Revision < 2000 {
		t.Errorf("the counter is at %d, %v, below revisions that were taken over", at.Revision, err)
	}
}

// configsOn returns a configuration service backed by the MySQL database at dsn.
func configsOn(t *testing.T, dsn string) (*config.Service, *sqldb.DB) {
	t.Helper()
	configs, cs := config.New(clock.System{}, config.Options{})
	m := open(t, dsn, sqldb.Options{Committed: func(_, after sqldb.Place, changes []journal.Change) {
		cs.ApplyExternal(changes...)
		cs.Reach(after.Revision)
	}})
	group := journal.NewGroup(m, journal.GroupConfig{})
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- group.Run(ctx) }()
	t.Cleanup(func() { stop(); <-done })
	configs.Use(group, m.Queries())
	return configs, m
}

func TestReplacedQuotaKeepsImportedCreationTime(t *testing.T) {
	t.Parallel()
	configs, m := configsOn(t, dbtest.Shared(t).Database(t))
	for _, created := range []int64{1_600_000_000_000, 1_700_000_000_000} {
		for _, c := range []config.Capacity{{Namespace: "dev", Quota: 7}, {Group: "g", Quota: 7}} {
			c.CreatedMs, c.ModifiedMs = created, 1_700_000_000_000
			if _, err := configs.Adopt(t.Context(), journal.Actor{}, []journal.Change{config.CapacityChange{After: &c}}, true); err != nil {
				t.Fatal(err)
			}
			loaded, _ := load(t, m)
			if got := loaded.Capacity(c.Namespace, c.Group); got == nil || got.CreatedMs != created {
				t.Errorf("the database has %+v, not one that was made at %d", got, created)
			}
		}
	}
}
