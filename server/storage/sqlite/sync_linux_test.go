package sqlite

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// lockCheckpoints takes SQLite's checkpoint lock, as another process would, and returns a function that
// releases it.
func lockCheckpoints(t *testing.T, path string) (unlock func()) {
	t.Helper()
	f, err := os.OpenFile(path+"-shm", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	set := func(kind int16) {
		// Byte 121 of the WAL index is the checkpoint lock, as documented by SQLite. An open file description
		// (OFD) lock also conflicts with the locks of this process.
		if err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: kind, Start: 121, Len: 1}); err != nil {
			t.Fatal(err)
		}
	}
	set(unix.F_WRLCK)
	return func() { set(unix.F_UNLCK) }
}

func TestSyncFailsWhileCheckpointIsBlocked(t *testing.T) {
	t.Parallel()
	cfg := Config{Path: filepath.Join(t.TempDir(), "nacre.db")}
	i := openDB(t, cfg)
	index, changes := newMachine().apply(t, []journal.Command{command(config.KindPublish, publish(nthKey(1), "x", 1))})
	if err := i.Write(index, changes); err != nil {
		t.Fatal(err)
	}
	if err := i.WaitFor(testCtx(t), index); err != nil {
		t.Fatal(err)
	}
	unlock := lockCheckpoints(t, cfg.Path)
	short, cancel := context.WithTimeout(testCtx(t), 100*time.Millisecond)
	defer cancel()
	if durable, err := i.Sync(short, index); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("Sync says %d, %v while nothing can be moved into the file", durable, err)
	}
	unlock()
	if durable, err := i.Sync(testCtx(t), index); err != nil || durable != index {
		t.Errorf("Sync says %d, %v", durable, err)
	}
}

func TestSyncFailsAfterClose(t *testing.T) {
	t.Parallel()
	i := openDB(t, Config{})
	if err := i.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := i.Sync(testCtx(t), 0); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("Sync says %v", err)
	}
}
