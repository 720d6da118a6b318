package autobackup

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/finding"
)

// newerBackupFile is the file in the data folder that records that a backup was newer than the data. A later start
// couldn't detect this again, because new writes may raise the server's revision above the backup's revision.
const newerBackupFile = "newer-backup.json"

// newerBackup is the last backup of this server that had changes which the data folder lacked.
type newerBackup struct {
	Name string    `json:"name"`
	At   time.Time `json:"at"`
	// Revision is the revision of the backup. Found is the lower revision that the data folder had at the start.
	Revision uint64 `json:"revision"`
	Found    uint64 `json:"found"`
	// Resolved is set after a restore. The server then no longer reports that the backup is newer than its data.
	Resolved bool `json:"resolved,omitempty"`
	// RestoredAt is the time of the last restore through this node. It is stored even if the server has never found a backup
	// that is newer than its data.
	RestoredAt time.Time `json:"restoredAt,omitzero"`
}

var olderThanBackup = finding.Kind{
	ID: "data-older-than-backup", Check: finding.CheckBackup, Severity: finding.Error,
	EN: finding.Text{
		Problem: "The data is an older copy: the server started at revision {1}, but its backup {2} has revision {3}.",
		Fix:     "Put the current data back, or restore the backup with the highest revision; see Data older than its backup in the runbooks. To keep the older data, move that file out of backup-dir.",
	},
	ZH: finding.Text{
		Problem: "数据是较旧的副本：服务器启动时的修订号为 {1}，而其备份 {2} 的修订号为 {3}。",
		Fix:     "请换回最新的数据，或恢复修订号最高的备份；参见应急手册的“数据比备份旧”。如要保留较旧的数据，请将该文件移出 backup-dir。",
	},
}

// NoteLoaded records the revision at which the server or cluster starts. Call it when the data is loaded, before clients
// can write. If NoteLoaded isn't called or fails, Run records the revision when the server is ready.
func (s *Schedule) NoteLoaded(ctx context.Context) {
	if !s.IsEnabled() || s.startRevision.Load() != nil {
		return
	}
	if revision, err := s.cfg.Revision(ctx); err == nil {
		s.startRevision.CompareAndSwap(nil, &revision)
	}
}

// LastRestore returns the time of the last restore through this node, or the zero time.
func (s *Schedule) LastRestore() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.restoredAt
}

// AcceptData stops the server from reporting that its data is older than a backup. It is called when an operator decides
// which data the server has: after a restore, and when an empty server waits for a restore.
func (s *Schedule) AcceptData() {
	s.accepted.Store(true)
}

// compareWithBackups raises or clears the finding that the server started with older data than its newest backup contains.
// The revisions are compared only once per start. `files` has the server's backups, newest first.
func (s *Schedule) compareWithBackups(ctx context.Context, files []file) {
	s.NoteLoaded(ctx)
	started := s.startRevision.Load()
	if started == nil {
		return
	}
	if s.cfg.FormerID != "" {
		files = slices.Concat(files, s.filesOf(s.cfg.FormerID, s.cfg.Clock.Now()))
	}
	before := s.newer
	if !s.compared {
		s.compared = true
		s.compareWithNewest(ctx, files, *started)
	}
	s.newer.RestoredAt = s.LastRestore()
	if s.accepted.Swap(false) && s.newer.Name != "" {
		s.newer.Resolved = true
	}
	// An operator restores a cluster through only one of its nodes, so ask whether another node has restored since the
	// backup was taken.
	if slices.ContainsFunc(files, s.isNewerBackup) {
		s.newer.Resolved = slices.ContainsFunc(s.cfg.PeerRestores(ctx), s.newer.At.Before)
	}
	if s.newer != before {
		s.saveNewer()
	}
	isOpen := slices.ContainsFunc(files, s.isNewerBackup)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lost = newerBackup{}
	if isOpen {
		s.lost = s.newer
	}
}

// HasLost reports whether the server is reported to be older than the backup with this time and revision.
func (s *Schedule) HasLost(made time.Time, revision uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	// A file is named after the second in which the backup became due.
	return s.lost.Name != "" && s.lost.Revision == revision && made.Sub(s.lost.At).Abs() < time.Minute
}

// compareWithNewest remembers the newest intact backup from before the server's start, if that backup has a higher
// revision than the data with which the server started.
func (s *Schedule) compareWithNewest(ctx context.Context, files []file, started uint64) {
	for _, f := range files {
		name := filepath.Base(f.path)
		if !slices.Contains(s.filesAtStart, name) || !s.isIntact(ctx, f) {
			continue
		}
		if revision := s.verified[f].revision; revision > started && f.at.After(s.newer.At) {
			s.newer = newerBackup{Name: name, At: f.at, Revision: revision, Found: started}
		}
		return
	}
}

// isNewerBackup reports whether f has changes that the server has lost.
func (s *Schedule) isNewerBackup(f file) bool {
	return !s.newer.Resolved && filepath.Base(f.path) == s.newer.Name
}

func (s *Schedule) readNewer() (n newerBackup) {
	b, err := os.ReadFile(filepath.Join(s.cfg.DataDir, newerBackupFile))
	if err == nil {
		err = json.Unmarshal(b, &n)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.cfg.Log.Warn("reading the record of a newer backup failed", "error", err)
	}
	return n
}

func (s *Schedule) saveNewer() {
	// Encoding can't fail, because the record has only plain values and valid times.
	b, _ := json.Marshal(s.newer)
	if err := atomicfile.Write(filepath.Join(s.cfg.DataDir, newerBackupFile), append(b, '\n')); err != nil {
		s.cfg.Log.Warn("saving the record of a newer backup failed", "error", err)
	}
}
