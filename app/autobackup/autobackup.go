// Package autobackup writes verified backups to a folder on a schedule, and deletes old ones.
//
// The folder is the only state of the schedule. File names have the ID of the cluster, so nodes can share a folder, and a server that
// starts again after a loss never deletes the backups of the lost one. An empty server writes none.
package autobackup

import (
	"context"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/ops/backup"
)

const (
	// lookInterval is how often the folder is read, and the shortest wait after a failure.
	lookInterval = 10 * time.Second
	// maxRetryWait limits the wait after repeated failures.
	maxRetryWait = 5 * time.Minute
	// Backups are old after missedLimit intervals, but not within startGrace after a start.
	missedLimit = 3
	startGrace  = 5 * time.Minute
	// A burst, such as an import, gets a backup of its own, at most once per burstSpacing. It changes a tenth of the
	// configurations, but at least minBurst and at most maxBurst.
	minBurst, maxBurst = 10, 100
	burstSpacing       = 5 * time.Minute
)

// Config configures a Schedule. All fields are required.
type Config struct {
	Folder   *backup.Folder
	DataDir  string
	Interval time.Duration
	Clock    clock.Clock
	Log      *slog.Logger
	// InDataDir is set for the default folder, which must never be in the way of the data.
	InDataDir bool
	// ID identifies the data: it is the same on all nodes of a cluster.
	ID func() string
	// FormerID is the ID that the cluster had before it was recovered on this node, or "".
	FormerID string
	// MasterKey returns the ID of the key that a backup needs. A change makes one due, because the former key may be lost.
	MasterKey func() string
	// Ready reports whether the current data can be read.
	Ready func() bool
	// IsEmpty reports whether a backup would be empty. Changes counts the changes of configurations.
	IsEmpty func() bool
	Changes func() int64
	// Revision returns the revision of the last change that any node has acknowledged. It waits until this node has
	// caught up, or fails.
	Revision func(context.Context) (uint64, error)
	// PeerRestores asks the other nodes when a backup was last restored through them. It returns one time for each node
	// that responds.
	PeerRestores func(context.Context) []time.Time
	// Write writes an archive.
	Write func(context.Context, io.Writer) error
	// Disk is platform.DiskOf.
	Disk func(dir string) (platform.Disk, error)
}

// Schedule takes the backups of one node. Without a folder, it takes none.
type Schedule struct {
	cfg       Config
	requested atomic.Bool
	wake      chan struct{}

	accepted atomic.Bool // set by AcceptData: data that is older than the backups is no longer a problem

	onDataVolume atomic.Bool // set by Run, because a network file system can block

	// filesAtStart has the names of the files that were in the backup folder when the server started. Only these backups
	// are compared with the data at the start, because other nodes may add backups with later revisions afterwards.
	filesAtStart  []string
	startRevision atomic.Pointer[uint64] // revision of the data at the start; nil until NoteLoaded has succeeded

	// Only Run uses these fields.
	verified  map[file]verdict
	compared  bool
	newer     newerBackup
	last      *baseline // as of the last backup or the start; nil until the node is ready
	lookedAt  int64     // Config.Changes at the previous look
	burstAt   time.Time // when the last burst got its backup
	retryAt   time.Time
	retryWait time.Duration

	mu         sync.Mutex
	newest     time.Time // time of the newest backup; zero if there is none
	failure    error
	restoredAt time.Time
	lost       newerBackup // the backup that has changes which the data lacks; zero if there is none
	empty      bool
	started    time.Time // when the schedule started, or when the server was last seen without data
}

// New creates a Schedule.
func New(c Config) *Schedule {
	s := &Schedule{cfg: c, started: c.Clock.Now(), verified: make(map[file]verdict), wake: make(chan struct{}, 1)}
	if !s.IsEnabled() {
		return s
	}
	s.onDataVolume.Store(c.InDataDir)
	s.newer = s.readNewer()
	s.restoredAt = s.newer.RestoredAt
	// An unreadable folder is ignored here, because the next attempt to take a backup reports it.
	entries, _ := os.ReadDir(c.Folder.Dir())
	for _, e := range entries {
		s.filesAtStart = append(s.filesAtStart, e.Name())
	}
	return s
}

// IsEnabled reports whether the schedule has a folder.
func (s *Schedule) IsEnabled() bool { return s.cfg.Folder.Dir() != "" }

// Run takes backups until ctx ends.
func (s *Schedule) Run(ctx context.Context) error {
	if !s.IsEnabled() {
		return nil
	}
	for {
		wait := min(lookInterval, s.cfg.Interval)
		ready := s.cfg.Ready()
		if !ready {
			wait = time.Second
		}
		s.step(ctx, ready)
		s.noteVolume()
		select {
		case <-ctx.Done():
			return nil
		case <-s.wake:
		case <-time.After(wait):
		}
	}
}

// noteVolume updates the result of OnDataVolume. The folder doesn't exist before the first backup.
func (s *Schedule) noteVolume() {
	if _, err := os.Stat(s.cfg.Folder.Dir()); err == nil {
		s.onDataVolume.Store(platform.SameVolume(s.cfg.Folder.Dir(), s.cfg.DataDir))
	}
}

// Request makes a backup due, after a restore. It doesn't block.
func (s *Schedule) Request() {
	if !s.IsEnabled() {
		return
	}
	s.mu.Lock()
	s.restoredAt = s.cfg.Clock.Now()
	s.mu.Unlock()
	s.AcceptData()
	s.requested.Store(true)
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// baseline is the state of the server at its last backup.
type baseline struct {
	masterKey string
	changes   int64
}

// isAfterBurst reports whether much has changed since the newest backup, and nothing since the previous look.
func (s *Schedule) isAfterBurst(ctx context.Context, now time.Time, current baseline, newest file) bool {
	configs := s.cfg.Folder.Describe(ctx, newest.path).Contents.Configs
	isLarge := current.changes-s.last.changes >= min(max(configs/10, minBurst), maxBurst)
	return isLarge && current.changes == s.lookedAt && now.Sub(s.burstAt) >= burstSpacing
}

// step takes a backup if one is due.
func (s *Schedule) step(ctx context.Context, ready bool) {
	now := s.cfg.Clock.Now()
	files := s.list(ctx, now)
	if ready {
		s.compareWithBackups(ctx, files)
	}
	if s.cfg.InDataDir {
		files = s.yieldToData(ctx, files)
	}
	var newest time.Time
	if len(files) > 0 {
		newest = files[0].at
	}
	current := baseline{s.cfg.MasterKey(), s.cfg.Changes()}
	if s.last == nil && ready {
		s.last = &current
	}
	if s.last != nil && !newest.Equal(s.newest) { // another node has written to the same folder
		s.last.changes = max(s.last.changes, s.lookedAt)
	}
	empty := s.cfg.IsEmpty()
	due := now.Sub(newest) >= s.cfg.Interval || s.requested.Load() || ready && current.masterKey != s.last.masterKey
	burst := !due && ready && s.isAfterBurst(ctx, now, current, files[0])
	due = (due || burst) && !empty
	s.lookedAt = current.changes
	s.mu.Lock()
	s.newest = newest
	s.empty = empty
	if empty {
		s.started = now
	}
	if !due {
		s.failure = nil // another node may have written to the same folder
	}
	s.mu.Unlock()
	if !due || !ready || clock.Mono().Before(s.retryAt) {
		return
	}
	requested := s.requested.Swap(false)
	made, err := s.take(ctx, now, files)
	if err != nil && requested {
		s.requested.Store(true)
	}
	if err != nil && (ctx.Err() != nil || !s.cfg.Ready()) {
		return // a shutdown or an outage, not a fault of the backups
	}
	if err == nil {
		s.cfg.Log.Info("backup written", "file", made.path, "bytes", made.size)
		newest = made.at
		s.last = &current
		if burst {
			s.burstAt = now
		}
		s.retryWait = 0
		s.prune(ctx, s.list(ctx, now))
	} else {
		s.retryWait = min(max(2*s.retryWait, lookInterval), maxRetryWait, s.cfg.Interval)
		s.retryAt = clock.Mono().Add(s.retryWait)
		s.cfg.Log.Warn("backup failed, retrying", "error", err, "retry_in", s.retryWait)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newest = newest
	s.failure = err
}

// AgeSeconds returns the age of the newest verified backup, or infinity if there is none.
func (s *Schedule) AgeSeconds() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newest.IsZero() {
		return math.Inf(1)
	}
	return max(clock.Since(s.cfg.Clock, s.newest).Seconds(), 0)
}

// Findings reports three problems: the last backup failed, the newest backup is too old, or a backup has changes that the
// server's data lacks.
func (s *Schedule) Findings() (list []finding.Finding) {
	if !s.IsEnabled() {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lost.Name != "" {
		list = append(list, olderThanBackup.New("", s.lost.Found, filepath.Join(s.cfg.Folder.Dir(), s.lost.Name), s.lost.Revision))
	}
	since, failure := s.newest, s.failure
	if failure != nil {
		list = append(list, finding.BackupFailed.New("", failure, s.cfg.Folder.Dir()))
	}
	if since.IsZero() {
		since = s.started
	}
	hadChance := failure != nil || clock.Since(s.cfg.Clock, s.started) > startGrace
	if hadChance && clock.Since(s.cfg.Clock, since) > max(missedLimit*s.cfg.Interval, startGrace) {
		list = append(list, finding.BackupOld.New("", since))
	}
	return list
}

// OnDataVolume reports whether the backups are on the volume of the data folder. It doesn't block.
func (s *Schedule) OnDataVolume() bool { return s.onDataVolume.Load() }

// Summary describes the backups while there are no findings.
func (s *Schedule) Summary() string {
	if !s.IsEnabled() {
		return "not checked: the server takes none; set backup-dir to a folder"
	}
	s.mu.Lock()
	wasEmpty, newest := s.empty, s.newest
	s.mu.Unlock()
	switch {
	case wasEmpty && s.cfg.IsEmpty():
		// IsEmpty is called again, because the server may have received data since the schedule last found it empty.
		return "not checked: the server takes none while it is empty"
	case newest.IsZero():
		return "the first backup in " + s.cfg.Folder.Dir() + " is pending"
	}
	return "the newest in " + s.cfg.Folder.Dir() + " is from " + newest.Format("2006-01-02 15:04 UTC")
}
