package autobackup

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/ops/backup"
)

const (
	partialPrefix = ".nacre-partial-"
	// partialLife is how long an unchanged partial file may still belong to another node.
	partialLife = time.Hour
	// chunkSize is the number of bytes between two checks of the free space.
	chunkSize = 256 << 10
)

var errNoRoom = errors.New("too little free disk space")

// take writes a backup, which gets its name only after it was read back. `earlier` is the result of list.
func (s *Schedule) take(ctx context.Context, now time.Time, earlier []file) (file, error) {
	if err := s.createFolder(); err != nil {
		return file{}, err
	}
	s.removePartials()
	s.makeRoom(ctx, earlier)
	f, err := os.CreateTemp(s.cfg.Folder.Dir(), partialPrefix)
	if err != nil {
		return file{}, err
	}
	defer os.Remove(f.Name())
	if err := errors.Join(s.write(ctx, f), f.Close()); err != nil {
		return file{}, err
	}
	revision, err := verify(ctx, f.Name())
	if err != nil {
		return file{}, fmt.Errorf("verify backup: %w", err)
	}
	info, err := os.Stat(f.Name())
	if err != nil {
		return file{}, err
	}
	at := now.UTC().Truncate(time.Second)
	made := file{filepath.Join(s.cfg.Folder.Dir(), at.Format(nameLayout)+suffixOf(s.cfg.ID())), at, info.Size(), info.ModTime().UnixNano()}
	if err := os.Rename(f.Name(), made.path); err != nil {
		return file{}, err
	}
	s.verified[made] = verdict{true, revision}
	return made, platform.SyncDir(s.cfg.Folder.Dir())
}

// createFolder never recreates a missing data folder, which would be in the way when the operator moves the original back.
func (s *Schedule) createFolder() error {
	if _, err := os.Stat(s.cfg.DataDir); err != nil && s.cfg.InDataDir {
		return err
	}
	return os.MkdirAll(s.cfg.Folder.Dir(), 0o700)
}

func (s *Schedule) write(ctx context.Context, f *os.File) error {
	w := bufio.NewWriterSize(reserveKeeper{f, s.room}, chunkSize)
	err := s.cfg.Write(ctx, w)
	if err := w.Flush(); err != nil { // also repeats the error of an earlier write
		return err
	}
	if err != nil {
		return err
	}
	return f.Sync()
}

// reserveKeeper refuses writes that don't fit into the room for backups.
type reserveKeeper struct {
	to   io.Writer
	room func() (int64, error)
}

// Write implements io.Writer.
func (k reserveKeeper) Write(b []byte) (int, error) {
	room, err := k.room()
	if err != nil {
		return 0, err
	}
	if room < int64(len(b)) {
		return 0, errNoRoom
	}
	return k.to.Write(b)
}

// removePartials deletes the files of backups that a crash interrupted.
func (s *Schedule) removePartials() {
	entries, _ := os.ReadDir(s.cfg.Folder.Dir())
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), partialPrefix) {
			continue
		}
		if info, err := e.Info(); err == nil && clock.Since(clock.System{}, info.ModTime()) > partialLife {
			s.remove(file{path: filepath.Join(s.cfg.Folder.Dir(), e.Name())}, "incomplete")
		}
	}
}

// verify decodes every row of a backup, checks its counts and checksum, and returns its revision.
func verify(ctx context.Context, path string) (revision uint64, _ error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	r, err := backup.NewReader(f)
	if err != nil {
		return 0, err
	}
	for ctx.Err() == nil {
		_, _, err := r.Next()
		if err == io.EOF { // not errors.Is: the error for a truncated file wraps it
			return r.Revision, nil
		}
		if err != nil {
			return 0, err
		}
	}
	return 0, ctx.Err()
}
