package autobackup

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// rig is a schedule on a disk whose backups can use `space` bytes.
type rig struct {
	*Schedule
	t         *testing.T
	now       *clock.Fixed
	id, key   string
	space     int64
	truncated bool
	// The server has `configs` configurations, and other data unless it is `empty`.
	configs, changes int64
	empty            bool
	revision         uint64
	lagging          error
	peerRestores     []time.Time
}

func newRig(t *testing.T) *rig {
	r := &rig{id: "first", t: t, now: clock.NewFixed(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)), space: 1 << 30}
	r.Schedule = New(Config{
		Folder: backup.NewFolder(filepath.Join(t.TempDir(), "new")), DataDir: t.TempDir(), Interval: time.Hour, Clock: r.now, Log: slog.New(slog.DiscardHandler),
		ID: func() string { return r.id }, MasterKey: func() string { return r.key }, Ready: func() bool { return true },
		IsEmpty: func() bool { return r.empty }, Changes: func() int64 { return r.changes },
		Revision:     func(context.Context) (uint64, error) { return r.revision, r.lagging },
		PeerRestores: func(context.Context) []time.Time { return r.peerRestores },
		Write: func(_ context.Context, to io.Writer) error {
			w, err := backup.NewWriter(to, backup.Header{})
			if err != nil || r.truncated {
				return err
			}
			for i := range r.configs {
				_ = w.Add(config.EntryChange{After: &config.Entry{Key: config.Key{DataID: fmt.Sprint(i)}}}) // Close repeats the error
			}
			w.Revision = r.revision
			return w.Close()
		},
		Disk: func(string) (platform.Disk, error) {
			return platform.Disk{Total: 100 << 30, Free: uint64(maxReserve + r.space - r.used())}, nil
		},
	})
	return r
}

func (r *rig) files() []string {
	list, _ := filepath.Glob(filepath.Join(r.cfg.Folder.Dir(), "*"))
	return list
}

func (r *rig) used() (n int64) {
	for _, path := range r.files() {
		if info, err := os.Stat(path); err == nil {
			n += info.Size()
		}
	}
	return n
}

// pass lets a duration pass several times.
func (r *rig) pass(times int, d time.Duration) {
	for range times {
		r.now.Add(d)
		r.retryAt = time.Time{}
		r.step(r.t.Context(), true)
	}
}

func (r *rig) want(files int, findings ...string) {
	r.t.Helper()
	var found []string
	for _, f := range r.Findings() {
		found = append(found, f.ID)
	}
	if len(r.files()) != files || !slices.Equal(found, findings) {
		r.t.Fatalf("%d files and %v, want %d and %v", len(r.files()), r.Findings(), files, findings)
	}
}

func TestScheduleSurvivesRestartAndFollowsRotation(t *testing.T) {
	r := newRig(t)
	if !math.IsInf(r.AgeSeconds(), 1) {
		t.Errorf("age without a backup: %v", r.AgeSeconds())
	}
	r.pass(1, 0)
	r.Schedule = New(r.cfg)
	r.pass(59, time.Minute)
	r.want(1)
	if r.AgeSeconds() != 59*60 {
		t.Errorf("age: %v", r.AgeSeconds())
	}
	r.pass(1, time.Minute)
	r.want(2)
	r.key = "rotated"
	r.pass(3, time.Minute)
	r.want(3)
}

func TestRetention(t *testing.T) {
	r := newRig(t)
	r.pass(40, 12*time.Hour) // until January 21, 00:00
	r.pass(23, time.Hour)
	r.want(24 + 13)
	if oldest := r.files()[0]; !strings.Contains(oldest, "20260108T12") {
		t.Errorf("the oldest is %s", oldest)
	}
	r.pass(1, 365*24*time.Hour) // a long stop doesn't expire them
	r.want(24 + 12)
	r.id = "a new, empty server"
	r.pass(30, 24*time.Hour)
	r.want(36 + 24)
}

func TestDamagedBackupsDoNotCount(t *testing.T) {
	r := newRig(t)
	r.pass(1, 0)
	r.truncated = true
	r.pass(1, time.Hour)
	r.want(1, "backup-failed")
	r.pass(3, time.Hour)
	r.want(1, "backup-failed", "backup-old")
	r.truncated = false
	r.pass(1, time.Minute)
	r.want(2)
	if err := os.Truncate(r.files()[1], 40); err != nil {
		t.Fatal(err)
	}
	r.pass(2, time.Minute)
	r.want(3)
}

func TestBackupsLeaveSpaceForData(t *testing.T) {
	r := newRig(t)
	r.pass(1, 0)
	size := r.used()
	r.space = 10 * size
	r.pass(12, time.Hour)
	r.want(5)
	r.space = size // deleting wouldn't help
	r.pass(1, time.Hour)
	r.want(5, "backup-failed")
	r.space = 3 * size
	r.pass(1, time.Minute)
	r.want(2)
}

func TestClockSetBackDoesNotStopBackups(t *testing.T) {
	r := newRig(t)
	r.pass(2, -24*time.Hour)
	r.want(2)
}

func TestEmptyServerWritesNone(t *testing.T) {
	r := newRig(t)
	r.empty = true
	r.Request()
	r.pass(5, 24*time.Hour)
	r.want(0)
	r.empty = false
	if got, want := r.Summary(), "the first backup in "+r.cfg.Folder.Dir()+" is pending"; got != want {
		t.Errorf("summary before the next step is %q, want %q", got, want)
	}
	r.pass(1, lookInterval)
	r.want(1)
	r.empty = true
	r.pass(30, 24*time.Hour)
	r.want(1)
}

func TestLastBackupWithConfigurationsStays(t *testing.T) {
	r := newRig(t)
	r.configs = 3
	r.pass(1, 0)
	last := r.files()[0]
	r.configs = 0
	r.pass(30, 24*time.Hour)
	r.space = r.used() / 5
	r.pass(3, time.Hour)
	if files := r.files(); files[0] != last || len(files) > 5 {
		t.Errorf("there are %v, want %s and a few others", files, last)
	}
}

func TestBackupFollowsImportAndRestore(t *testing.T) {
	r := newRig(t)
	r.configs = 300
	r.pass(1, 0)
	r.changes += 29
	r.pass(3, lookInterval)
	r.want(1)
	for range 3 { // the import is running
		r.changes += 500
		r.pass(1, lookInterval)
	}
	r.want(1)
	r.pass(3, lookInterval)
	r.want(2)
	r.Request()
	r.pass(3, lookInterval)
	r.want(3)
	for range 40 { // frequent imports don't push out the backups of the last day
		r.changes += 500
		r.pass(2, burstSpacing/2)
	}
	r.want(43)
}

func TestBackupsInTheDataFolderYieldToTheData(t *testing.T) {
	r := newRig(t)
	r.cfg.InDataDir = true
	r.pass(6, time.Hour)
	r.space = r.used() - maxReserve + nearlyFull
	r.pass(1, time.Minute)
	r.want(6)
	r.space -= nearlyFull
	r.pass(1, time.Minute)
	r.want(2)
}

func TestBackupDoesNotRecreateTheDataFolder(t *testing.T) {
	r := newRig(t)
	r.cfg.InDataDir, r.cfg.DataDir = true, filepath.Join(t.TempDir(), "moved")
	r.cfg.Folder = backup.NewFolder(filepath.Join(r.cfg.DataDir, "backups"))
	r.pass(1, time.Hour)
	if _, err := os.Stat(r.cfg.DataDir); err == nil {
		t.Error("the data folder exists again")
	}
}
