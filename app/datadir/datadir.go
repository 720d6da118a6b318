// Package datadir keeps a server from running on a data folder that doesn't have its data. It records what the folder
// was used for, compares that at the start, and notices when the folder is lost or its disk is full.
package datadir

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

const (
	// minFree is the free space in bytes below which the disk counts as full. It leaves room for the database to
	// store the writes that were already acknowledged, so that lists and history stay readable.
	minFree = 4 << 20
	// A server needs minInodes free inodes to start. Above that minimum, a warning appears when the free inodes are fewer
	// than lowInodes and also fewer than 5% of all inodes.
	minInodes, lowInodes = 4, 1000
	// reserveFile occupies reserveSize bytes, which a start on a full disk releases to open the databases.
	reserveFile, reserveSize = "reserve", 1 << 20
)

// Databases are the open files of embedded storage.
type Databases interface {
	// Moved returns an error if a file is no longer at its path.
	Moved() error
	// Full reports whether the last write failed for lack of space, for example because of a quota.
	Full() bool
}

// Folder is the data folder of a running server. Lost, Check and Err are safe for concurrent use.
type Folder struct {
	dir, storage string
	log          *slog.Logger
	full         func(dir string) bool

	// anchor is a file that is never replaced. It is kept open, so that no other file can get its inode number.
	anchor     *os.File
	anchorInfo os.FileInfo
	databases  Databases // nil with an external database

	// absent lists files that didn't exist before this start, and that the start creates before it checks the storage. If
	// the start fails, so that Watch is never called, Close deletes these files again.
	absent []string

	problem       atomic.Pointer[fault.Error]
	record, saved record
	saveFailed    bool
}

// Open checks a locked data folder like Verify, before the storage creates files in it. Call Watch when the storage
// is open.
func Open(dir, storage string, log *slog.Logger) (*Folder, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if has(dir, movingFolder) {
		if err := SetAside(dir); err != nil {
			return nil, err
		}
	}
	restrictModes(dir, log)
	if err := Verify(dir, storage); err != nil {
		return nil, err
	}
	r, found, err := readRecord(dir)
	if err != nil {
		return nil, err
	}
	f := &Folder{dir: dir, storage: storage, log: log, full: isFull, record: r, saved: r, absent: absentFiles(dir)}
	if f.full(dir) {
		_ = os.Remove(filepath.Join(dir, reserveFile)) // an earlier start may have used it
	}
	switch {
	case r.Storage == "" && has(dir, logFile) && has(dir, databaseIDFile):
		log.Warn("data folder was used with both storages, serving only the configured one", "storage", storage, "to_choose_again", "delete "+filepath.Join(dir, recordFile))
	case !found && !has(dir, nodeFile):
		// A start that fails leaves a node ID, which without a record would mean that the databases are lost.
		if err := r.write(dir); err != nil {
			return nil, f.Explain(err)
		}
	}
	f.noteFiles()
	return f, nil
}

func absentFiles(dir string) (paths []string) {
	names := []string{tokenKeyFile}
	// A failed start deletes the database file that it has created, unless the snapshot folder exists. In that case, the
	// start may have turned a snapshot from another node into the database file, and this data must be kept.
	if !has(dir, snapshotFolder) {
		names = append(names, databaseFile)
	}
	for _, name := range names {
		path := filepath.Join(dir, name)
		if _, err := os.Lstat(path); errors.Is(err, os.ErrNotExist) {
			paths = append(paths, path)
		}
	}
	return paths
}

// Explain adds the cause to an error of the start if the disk is full, because SQLite's errors don't always name it.
func (f *Folder) Explain(err error) error {
	switch {
	case err == nil:
	case f.full(f.dir):
		return errors.Join(err, f.errFull())
	case lacksInodes(f.dir):
		return errors.Join(err, errors.New("the disk of the data folder has no free inodes; delete other files on it"))
	}
	return err
}

// Watch starts to guard the files of the open storage, and records its use. The databases are nil with an external database.
func (f *Folder) Watch(d Databases) (err error) {
	f.absent = nil
	name := nodeFile
	if f.databases = d; d != nil {
		name = logFile
	}
	if f.anchor, err = os.Open(filepath.Join(f.dir, name)); err != nil {
		return err
	}
	if f.anchorInfo, err = f.anchor.Stat(); err != nil {
		return err
	}
	f.Maintain("")
	return nil
}

// Close releases the data folder. Call it after the storage has been closed.
func (f *Folder) Close() error {
	for _, path := range f.absent {
		_ = os.Remove(path) // the start may have failed before it created the file
	}
	if f.anchor == nil {
		return nil
	}
	return f.anchor.Close()
}

// Lost returns an Unavailable fault if the next start would not find the files that the server has open. It looks
// at the disk.
func (f *Folder) Lost() error {
	if lost := f.lost(); lost != nil {
		return lost
	}
	return nil
}

func (f *Folder) lost() *fault.Error {
	info, err := os.Stat(f.anchor.Name())
	if err == nil && !os.SameFile(info, f.anchorInfo) {
		err = errors.New(f.anchor.Name() + " is another file")
	}
	if err == nil && f.databases != nil {
		err = f.databases.Moved()
	}
	if err == nil {
		return nil
	}
	wayOut := "Put it back, or run `nacre backup` before you restart the server"
	if settings.IsExternal(f.storage) {
		wayOut = "Put it back, or restart the server; the data in " + settings.DatabaseOf(f.storage).Product + " is kept"
	}
	return fault.Wrap(fault.Unavailable, err, "%s. %s", lostText, wayOut)
}

const lostText = "the data folder or one of its databases was deleted, replaced or unmounted"

func (f *Folder) errFull() *fault.Error {
	return fault.New(fault.Unavailable, "%s; free up space", finding.DiskFull)
}

// Check returns an Unavailable fault if writes must be refused, because the folder is lost or the disk of embedded
// storage is full. It looks at the disk, and logs changes.
func (f *Folder) Check() error {
	problem := f.lost()
	if problem == nil && f.databases != nil && (f.databases.Full() || f.full(f.dir)) {
		problem = f.errFull()
	}
	before := f.problem.Swap(problem)
	if problem == nil {
		if before != nil {
			f.log.Info("data folder usable again, accepting writes", "data-dir", f.dir)
		}
		return nil
	}
	if before == nil || before.Text != problem.Text {
		f.log.Error("data folder unusable, refusing writes", "data-dir", f.dir, "error", problem)
	}
	return problem
}

// Err returns the last result of Check. It does not block.
func (f *Folder) Err() error {
	if problem := f.problem.Load(); problem != nil {
		return problem
	}
	return nil
}

// LastReady returns the value that was last passed to Maintain, also in an earlier run. It must not be called during
// Maintain.
func (f *Folder) LastReady() string { return f.record.Ready }

// Maintain calls Check, and brings the record and the reserve up to date. Call it regularly, from one goroutine.
// `ready` identifies the version and settings of a node that is ready, and is "" otherwise.
func (f *Folder) Maintain(ready string) {
	if f.Check() != nil {
		return
	}
	if has(f.dir, proofs[f.storage]) { // the database may not have been reached yet
		f.record.Storage = f.storage
	}
	if ready != "" {
		f.record.Ready = ready
	}
	f.noteFiles()
	var err error
	if !f.record.equal(f.saved) {
		if err = f.record.write(f.dir); err == nil {
			f.saved = f.record
		}
	}
	if err == nil && f.databases != nil && !has(f.dir, reserveFile) {
		err = os.WriteFile(filepath.Join(f.dir, reserveFile), make([]byte, reserveSize), 0o600)
	}
	if err != nil && !f.saveFailed {
		f.log.Warn("write to the data folder failed, retrying", "error", err)
	}
	f.saveFailed = err != nil
}

// noteFiles updates the record's list of files, and warns of those that are gone.
func (f *Folder) noteFiles() {
	var files []string
	for _, file := range replaceable {
		if has(f.dir, file.name) {
			files = append(files, file.name)
		} else if slices.Contains(f.record.Files, file.name) {
			f.log.Warn("file of the data folder is missing or empty", "file", filepath.Join(f.dir, file.name), "effect", file.effect)
		}
	}
	f.record.Files = files
}

// isFull reports whether the disk of dir has less than minFree bytes left. If the file system doesn't say, writes
// show it by failing.
func isFull(dir string) bool {
	d, err := platform.DiskOf(dir)
	return err == nil && d.Total > 0 && d.Usable < minFree
}

// lacksInodes reports whether the disk of dir has too few inodes for the files that a start creates. SQLite deletes
// its files again if it fails, so a few may be free.
func lacksInodes(dir string) bool {
	d, err := platform.DiskOf(dir)
	return err == nil && d.Inodes > 0 && d.FreeInodes < minInodes
}

// CheckInodes returns a finding if a disk is running out of inodes. File systems that don't limit the number of files
// report a total of zero inodes, and get no finding.
func CheckInodes(d platform.Disk) []finding.Finding {
	if d.Inodes == 0 || d.FreeInodes >= max(minInodes, min(lowInodes, d.Inodes/20)) {
		return nil
	}
	f := finding.InodesLow.New("", d.FreeInodes)
	if d.FreeInodes < minInodes {
		f.Severity = finding.Error
	}
	return []finding.Finding{f}
}
