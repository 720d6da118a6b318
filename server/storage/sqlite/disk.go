package sqlite

// This file has what keeps the database usable while its disk is full or its files are gone.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/storage"
)

const (
	// roomEvery is how often a full disk is checked for free space. After maxRoomChecks checks at the latest, the failed
	// write is retried even if the free space hasn't grown.
	roomEvery     = 250 * time.Millisecond
	maxRoomChecks = 120
	// fullBacklog is how many times Config.MaxBehindBytes may be unwritten while the disk is full. Until then,
	// memory keeps following the log.
	fullBacklog = 4
)

var (
	errFull  = fault.New(fault.Unavailable, "the disk of the data folder is full, so lists and history lack the latest changes; free up space")
	errMoved = fault.New(fault.Unavailable, "the database in the data folder was deleted, replaced or unmounted")
)

// writeWhenRoom writes groups in one transaction. While the disk is full, it retries until there is space or the
// database is closed, and runs jobs in between. Unwritten changes are still in the log.
func (i *DB) writeWhenRoom(groups []group) error {
	defer i.setStalled(nil)
	var retry roomRetry
	for full := false; ; full = true {
		err := i.files.writer.write(groups)
		if !IsFull(err) {
			if full && err == nil {
				i.cfg.Log.Info("database disk has space again, writing resumed")
			}
			return err
		}
		if !full {
			i.cfg.Log.Error("database disk full, writing paused until there is space", "file", i.cfg.Path)
			i.setStalled(groups)
		}
		if !i.awaitRetry(&retry, i.jobs) {
			return err
		}
	}
}

// awaitRetry waits until a write that failed on a full disk should be retried. Meanwhile, it runs the jobs from the
// channel `jobs`, which may be nil. It returns false if the database is closed first.
func (i *DB) awaitRetry(retry *roomRetry, jobs <-chan job) bool {
	for {
		select {
		case j := <-jobs:
			j.done <- j.do(i.files.writer)
		case <-time.After(roomEvery):
		case <-i.stop:
			return false
		}
		// If the free space can't be read, the write is still retried after the backoff.
		disk, _ := platform.DiskOf(filepath.Dir(i.cfg.Path))
		if retry.isDue(disk.Usable) {
			return true
		}
	}
}

// roomRetry spaces out the retries on a full disk, because each may write megabytes before it fails.
type roomRetry struct {
	free            uint64 // free bytes on the disk before the last retry
	checks, backoff int
}

// isDue is called after each check of the free disk space, and reports whether to retry the write. A retry is due as soon as the
// free space has grown. It is also due after a backoff, because raising a disk quota doesn't change the reported free space.
func (r *roomRetry) isDue(free uint64) bool {
	r.checks++
	if free <= r.free && r.checks < r.backoff {
		return false
	}
	*r = roomRetry{free: free, backoff: min(2*r.checks, maxRoomChecks)}
	return true
}

// setStalled records the groups that don't fit on the disk, and wakes those who wait for them.
func (i *DB) setStalled(groups []group) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.stalled = groups; groups != nil {
		close(i.advanced)
		i.advanced = make(chan struct{})
		i.space.Broadcast()
	}
}

// Full reports whether changes wait for disk space.
func (i *DB) Full() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.stalled != nil
}

// Moved returns an error if the open files are no longer at their paths. New connections would then read other
// data, or none.
func (i *DB) Moved() error {
	opened := i.opened.Load()
	if opened == nil {
		return nil
	}
	for path, want := range *opened {
		info, err := os.Stat(path)
		if err == nil && !os.SameFile(info, want) {
			err = fmt.Errorf("%s is another file", path)
		}
		if err != nil && i.opened.Load() == opened { // otherwise, Replace has begun meanwhile
			return err
		}
	}
	return nil
}

// noteOpened remembers the files that were just opened, for Moved.
func (i *DB) noteOpened() {
	opened := make(map[string]os.FileInfo)
	for _, path := range []string{i.cfg.Path, i.cfg.Path + "-wal"} {
		if info, err := os.Stat(path); err == nil {
			opened[path] = info
		}
	}
	i.opened.Store(&opened)
}

// loadOnWriter is LoadAll without new connections or disk space. It applies the unwritten changes in a transaction
// that stays in memory and is rolled back. Nothing is written meanwhile.
func (i *DB) loadOnWriter(ctx context.Context, visit func(journal.Change)) (loaded storage.Loaded, err error) {
	err = i.onWriter(ctx, func(w *writer) (err error) {
		i.mu.Lock()
		groups := slices.Concat(i.stalled, i.queue)
		i.mu.Unlock()
		if _, err := w.db.Exec("PRAGMA cache_spill=OFF", nil); err != nil {
			return err
		}
		defer func() {
			_, spill := w.db.Exec("PRAGMA cache_spill=ON", nil)
			err = errors.Join(err, spill)
		}()
		if err = w.stage(groups); err == nil {
			loaded, err = readTables(ctx, w.conn, i.cfg.Path, forBackup, visit)
		}
		return w.rollback(err)
	})
	return loaded, err
}
