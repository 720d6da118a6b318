package sqlite

import (
	"context"
	"fmt"
	"os"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Copy implements consensus.Database: it writes a consistent copy of the database to path, durably, and returns
// the index of the copy. The file must not exist yet. Writes continue meanwhile.
func (i *DB) Copy(ctx context.Context, path string) (uint64, error) {
	i.gate.RLock()
	defer i.gate.RUnlock()
	if i.Moved() != nil {
		return 0, errMoved
	}
	// SQLite requires a writable connection for this, although it only reads the database.
	c, err := openConn(connector{i.cfg.Path, i.cfg.VFS, modeWrite})
	if err != nil {
		return 0, err
	}
	if err = createPrivate(path); err == nil {
		err = c.query(ctx, "VACUUM INTO ?", nil, path)
	}
	_ = c.Close()
	if err != nil {
		_ = removeDatabase(path)
		if ctx.Err() != nil {
			return 0, fault.Wrap(fault.Unavailable, ctx.Err(), "copying the database was cancelled or timed out")
		}
		return 0, fmt.Errorf("copy database to %s: %w", path, damage(i.cfg.Path, err))
	}
	if err := syncFile(path); err != nil {
		return 0, err
	}
	c, err = openConn(connector{path, "", modeRead})
	if err != nil {
		return 0, err
	}
	m, err := readMeta(path, c)
	_ = c.Close()
	return m.index, err
}

// Replace implements consensus.Database: it replaces the database with the copy at path, which must have passed
// Verify. The copy is moved, not copied again. Write must not be called meanwhile; queries wait. If Replace
// returns an error before it has moved the copy, the database is unchanged.
func (i *DB) Replace(ctx context.Context, path string) error {
	i.mu.Lock()
	handed := i.handed
	i.mu.Unlock()
	if err := i.WaitFor(ctx, handed); err != nil {
		return err
	}
	i.gate.Lock()
	defer i.gate.Unlock()
	i.checkpoints.Lock()
	defer i.checkpoints.Unlock()
	return i.onWriter(ctx, func(*writer) error {
		err := i.swap(context.WithoutCancel(ctx), path) // can't be interrupted once started
		if err != nil {
			i.fail(err)
			return i.Err()
		}
		return nil
	})
}

// swap replaces the files. It runs on the writing goroutine, with the `gate` and `checkpoints` locks held.
func (i *DB) swap(ctx context.Context, path string) error {
	i.opened.Store(nil)
	// Closing the last connection moves the write-ahead log into the old file and removes the log.
	if err := i.files.close(); err != nil {
		return err
	}
	i.files = &files{}
	if err := moveDatabase(path, i.cfg.Path); err != nil {
		return err
	}
	f, err := openFiles(ctx, i.cfg)
	if err != nil {
		return err
	}
	i.files = f
	i.noteOpened()
	i.mu.Lock()
	defer i.mu.Unlock()
	i.handed, i.written = f.writer.meta.index, f.writer.meta.index
	close(i.advanced)
	i.advanced = make(chan struct{})
	return nil
}

// Verify implements consensus.Database: it verifies all checksums of a closed database, including the history.
// It returns a *CorruptError if the database is damaged, and a *storage.NewerError if a later version wrote
// it.
func (*DB) Verify(ctx context.Context, path string) error {
	cfg := Config{Path: path}
	if err := migrate(ctx, path, "", modeWrite); err != nil {
		return err
	}
	defer func() { // read-only connections leave these files behind
		_ = os.Remove(path + "-wal")
		_ = os.Remove(path + "-shm")
	}()
	if _, err := load(ctx, cfg, forMemory, nothing); err != nil {
		return err
	}
	_, err := load(ctx, cfg, forCheck, nothing)
	return err
}
