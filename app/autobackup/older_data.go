package autobackup

import (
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

// newerBackupFile is in the data folder, and has a newerBackup. The server's revision may pass that of the backup, so
// a later start couldn't tell again.
const newerBackupFile = "newer-backup.json"

// newerBackup is the last backup of this server that had changes which the data folder lacked.
type newerBackup struct {
	Name string    `json:"name"`
	At   time.Time `json:"at"`
	// Revision is that of the backup, and Found that of the data folder.
	Revision uint64 `json:"revision"`
	Found    uint64 `json:"found"`
	// Resolved is set after a restore.
	Resolved bool `json:"resolved,omitempty"`
}

var olderThanBackup = finding.Kind{
	ID: "data-older-than-backup", Check: finding.CheckBackup, Severity: finding.Error,
	EN: finding.Text{
		Problem: "The data folder is an older copy: the server started at revision {1}, but its backup {2} has revision {3}.",
		Fix:     "Put the current data folder back, or run nacre restore {2}. To keep the older data, move that file out of backup-dir.",
	},
	ZH: finding.Text{
		Problem: "数据目录是较旧的副本：服务器启动时的修订号为 {1}，而其备份 {2} 的修订号为 {3}。",
		Fix:     "请换回最新的数据目录，或执行 nacre restore {2}。如要保留较旧的数据，请将该文件移出 backup-dir。",
	},
}

// NoteLoaded records the revision of the data folder. Call it when the data is loaded, before clients can write.
// Otherwise, Run does so when the server is ready.
func (s *Schedule) NoteLoaded() {
	if s != nil {
		s.loaded.Do(func() { s.startRevision, s.isAlone = s.cfg.Revision() })
	}
}

// AcceptData says that an operator decides which data the server has, so that it may be older than its backups.
func (s *Schedule) AcceptData() {
	if s != nil {
		s.accepted.Store(true)
	}
}

// compareWithBackups notices, once, that the server has started with less than its newest backup has. `files` is the
// result of list.
func (s *Schedule) compareWithBackups(files []file) {
	before := s.newer
	if !s.compared {
		s.compared = true
		s.NoteLoaded()
		s.newer = s.readNewer()
		before = s.newer
		if s.isAlone && len(files) > 0 {
			s.compareWith(files[0])
		}
	}
	if s.accepted.Swap(false) && s.newer.Name != "" {
		s.newer.Resolved = true
	}
	if s.newer != before {
		s.saveNewer()
	}
	isOpen := slices.ContainsFunc(files, s.isNewerBackup)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.olderData = nil
	if isOpen {
		s.olderData = append(s.olderData, olderThanBackup.New("", s.newer.Found, filepath.Join(s.cfg.Folder.Dir(), s.newer.Name), s.newer.Revision))
	}
}

func (s *Schedule) compareWith(newest file) {
	revision := s.verified[newest].revision
	if revision > s.startRevision && newest.at.After(s.newer.At) {
		s.newer = newerBackup{Name: filepath.Base(newest.path), At: newest.at, Revision: revision, Found: s.startRevision}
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
	b, _ := json.Marshal(s.newer) // has only numbers, texts and a parsed time
	if err := atomicfile.Write(filepath.Join(s.cfg.DataDir, newerBackupFile), append(b, '\n')); err != nil {
		s.cfg.Log.Warn("saving the record of a newer backup failed", "error", err)
	}
}
