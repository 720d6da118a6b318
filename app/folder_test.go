package app

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/ops/backup"
)

func TestServerKnowsItsDataFolder(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	set, o := testSettings(t), Options{Log: slog.New(slog.DiscardHandler), WriteTimeout: await.Limit}
	set.DataDir = filepath.Join(set.DataDir, "data")
	s, err := New(t.Context(), set, o)
	must(err)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	await.Until(t, s.Ready)
	create := func(id string) error { return s.namespaces.Create(ctx, journal.Actor{}, id, id, "") }
	must(create("before"))

	must(os.Rename(set.DataDir, set.DataDir+".moved"))
	if err := create("meanwhile"); !strings.Contains(fault.TextOf(err), "nothing was written: the data folder") {
		t.Errorf("a write without the folder: %v", err)
	}
	await.True(t, "the server is not ready", func() bool { return s.Ready() != nil })
	must(s.readiness.readyForReads())
	archive, _, err := s.backups.Create(ctx, backup.CreateOptions{})
	must(err)
	if n, err := io.Copy(io.Discard, archive); n == 0 || err != nil {
		t.Errorf("the backup has %d bytes: %v", n, err)
	}
	must(archive.Close())
	must(os.Rename(set.DataDir+".moved", set.DataDir))
	must(create("after"))
	stop()
	must(await.Receive(t, "the end of Run", ended))

	refused := func(set settings.Settings, want string) {
		t.Helper()
		s, err := New(t.Context(), set, o)
		if err == nil {
			_ = s.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	other := set
	other.Storage = settings.StorageMySQL
	refused(other, "was used with storage sqlite")
	must(os.Remove(filepath.Join(set.DataDir, "raft.db")))
	must(os.Remove(filepath.Join(set.DataDir, databaseFile)))
	refused(set, "raft.db is missing")
}

// unreadyBackend is the backend of a node that has data, but refuses writes.
type unreadyBackend struct {
	backend
	hasLeader bool
}

func (unreadyBackend) Ready() error                    { return fault.New(fault.Unavailable, "not ready") }
func (unreadyBackend) Removed() bool                   { return false }
func (unreadyBackend) Partitioned() bool               { return true }
func (b unreadyBackend) Outdated() bool                { return b.hasLeader }
func (b unreadyBackend) CanServe() (can, settled bool) { return !b.hasLeader, false }

func TestReadyForReads(t *testing.T) {
	for _, c := range []struct {
		name                                             string
		hasLeader, othersWork, wasReady, unchanged, want bool
	}{
		{name: "lost its quorum", wasReady: true, want: true},
		{name: "restarted without a quorum", unchanged: true, want: true},
		{name: "updated, and finds no leader"},
		{name: "restarted, and catches up", hasLeader: true, unchanged: true},
		{name: "fell behind the leader", hasLeader: true, wasReady: true},
		{name: "is cut off from the others", othersWork: true, wasReady: true},
	} {
		r := &readiness{backend: unreadyBackend{hasLeader: c.hasLeader}, admin: new(adminsetup.Setup), unchanged: c.unchanged}
		r.othersWork = func() bool { return c.othersWork }
		r.loaded.Store(c.wasReady)
		if err := r.readyForReads(); (err == nil) != c.want {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
