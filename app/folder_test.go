package app

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
	set, o := testSettings(t), Options{Log: slog.New(slog.DiscardHandler), Tuning: patient}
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
	must(s.readyForReads())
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
