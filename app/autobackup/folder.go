package autobackup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/ops/backup"
)

const (
	// The newest keepLatest backups are kept, all of that many intervals, and the last one of each of the keepDays latest
	// days that have one.
	keepLatest = 24
	keepDays   = 14
	// Backups leave a fifth of the disk free, or maxReserve bytes if that is less.
	maxReserve = 1 << 30
	// Below nearlyFull free bytes, old backups in the data folder are deleted, so that writes can go on.
	nearlyFull = 64 << 20

	// nameLayout is the start of a file name. Names sort by time.
	nameLayout = "nacre-20060102T150405Z"
)

// file is a backup in the folder.
type file struct {
	path       string
	at         time.Time
	size       int64
	modifiedNs int64
}

// verdict is the result of verifying a file.
type verdict struct {
	intact   bool
	revision uint64
}

// suffixOf returns the suffix that the file names of all backups of one server or cluster share. It contains a hash of the ID.
func suffixOf(id string) string { return fmt.Sprintf("-%.4x.gz", sha256.Sum256([]byte(id))) }

// filesOf returns the backups of a server or cluster, newest first, without those that are dated in the future.
func (s *Schedule) filesOf(id string, now time.Time) (files []file) {
	entries, _ := os.ReadDir(s.cfg.Folder.Dir()) // take reports why a folder can't be used
	suffix := suffixOf(id)
	for _, e := range slices.Backward(entries) {
		stamp, own := strings.CutSuffix(e.Name(), suffix)
		at, err := time.Parse(nameLayout, stamp)
		if !own || err != nil || at.Sub(now) > backup.MaxSkew {
			continue
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
			files = append(files, file{filepath.Join(s.cfg.Folder.Dir(), e.Name()), at, info.Size(), info.ModTime().UnixNano()})
		}
	}
	return files
}

// list returns this server's backups, newest first. It leaves out damaged backups that are newer than the newest intact backup.
func (s *Schedule) list(ctx context.Context, now time.Time) []file {
	files := s.filesOf(s.cfg.ID(), now)
	maps.DeleteFunc(s.verified, func(f file, _ verdict) bool { return !slices.Contains(files, f) })
	for len(files) > 0 && !s.isIntact(ctx, files[0]) {
		files = files[1:]
	}
	return files
}

func (s *Schedule) isIntact(ctx context.Context, f file) bool {
	if v, known := s.verified[f]; known {
		return v.intact
	}
	revision, err := verify(ctx, f.path)
	if err != nil && ctx.Err() == nil {
		s.cfg.Log.Warn("backup is damaged, ignoring it", "file", f.path, "error", err)
	}
	s.verified[f] = verdict{err == nil, revision}
	return err == nil
}

// room returns how many more bytes backups may use. It is negative if less than the reserve is free.
func (s *Schedule) room() (int64, error) {
	d, err := s.cfg.Disk(s.cfg.Folder.Dir())
	if err != nil {
		return 0, err
	}
	const unlimited = math.MaxInt64 / 4
	if d.Total == 0 { // such as a mounted object store
		return unlimited, nil
	}
	return int64(min(d.Free, unlimited)) - int64(min(maxReserve, d.Total/5)), nil
}

// withoutLastResort protects up to two backups from deletion, by returning `files` without them. One is a backup with
// changes that the server has lost. The other is the newest backup that may contain configurations, if all later backups
// contain none. `files` is sorted newest first, and its first entry is never left out.
func (s *Schedule) withoutLastResort(ctx context.Context, files []file) []file {
	if i := slices.IndexFunc(files, s.isNewerBackup); i > 0 {
		files = slices.Concat(files[:i], files[i+1:])
	}
	i := slices.IndexFunc(files, func(f file) bool {
		described := s.cfg.Folder.Describe(ctx, f.path)
		return described.Contents.Configs > 0 || described.State == backup.FileUnknown
	})
	if i <= 0 {
		return files
	}
	return slices.Concat(files[:i], files[i+1:])
}

func sizeOf(files []file) (n int64) {
	for _, f := range files {
		n += f.size
	}
	return n
}

// makeRoom deletes the oldest backups if that lets the next one fit. It never deletes the newest.
func (s *Schedule) makeRoom(ctx context.Context, files []file) {
	room, err := s.room()
	if err != nil || len(files) == 0 {
		return
	}
	needed := files[0].size + files[0].size/4
	files = s.withoutLastResort(ctx, files)
	if room+sizeOf(files[1:]) < needed {
		return
	}
	for i := len(files) - 1; room < needed; i-- {
		s.remove(files[i], "low disk space")
		room += files[i].size
	}
}

// yieldToData deletes the oldest backups while the disk is nearly full, and returns the others. It never deletes the newest two.
func (s *Schedule) yieldToData(ctx context.Context, files []file) []file {
	d, err := s.cfg.Disk(s.cfg.Folder.Dir())
	wanted := min(nearlyFull, d.Total/10)
	if err != nil || d.Free >= wanted {
		return files
	}
	lacking := int64(wanted - d.Free) //nolint:gosec // at most nearlyFull
	spare := s.withoutLastResort(ctx, files)
	for i := len(spare) - 1; i >= 2 && lacking > 0; i-- {
		s.remove(spare[i], "low disk space")
		lacking -= spare[i].size
	}
	return s.list(ctx, s.cfg.Clock.Now())
}

// prune applies the retention. Beyond the newest two, backups use at most half of the space that is available to them, so
// that the data can grow.
func (s *Schedule) prune(ctx context.Context, files []file) {
	room, err := s.room()
	if err != nil {
		return
	}
	files = s.withoutLastResort(ctx, files)
	budget := (room + sizeOf(files)) / 2
	days := make(map[string]bool)
	var daily, others []file
	for i, f := range files {
		day := f.at.Format(time.DateOnly)
		lastOfDay := !days[day] && len(days) < keepDays
		days[day] = true
		switch {
		case i < 2:
			budget -= f.size
		case lastOfDay:
			daily = append(daily, f)
		case i < keepLatest, files[0].at.Sub(f.at) < keepLatest*s.cfg.Interval:
			others = append(others, f)
		default:
			s.remove(f, "retention")
		}
	}
	for _, f := range append(daily, others...) {
		budget -= f.size
		if budget < 0 {
			s.remove(f, "low disk space")
		}
	}
}

func (s *Schedule) remove(f file, why string) {
	switch err := os.Remove(f.path); {
	case err == nil:
		s.cfg.Log.Info("old backup deleted", "file", f.path, "why", why)
	case !errors.Is(err, fs.ErrNotExist):
		s.cfg.Log.Warn("deleting an old backup failed", "error", err)
	}
}
