package backup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// The states of a File.
const (
	FileOK         = "ok"
	FileEmpty      = "empty"
	FileDamaged    = "damaged"
	FileUnreadable = "unreadable"
	FileUnknown    = "unknown"
)

// File describes a backup.
type File struct {
	Path      string   `json:"path"`
	State     string   `json:"state" enum:"ok,empty,damaged,unreadable,unknown" doc:"empty: it has no data besides the first administrator; unknown: not read yet, ask again"`
	Problem   string   `json:"problem,omitempty" doc:"why it is damaged or unreadable"`
	MadeMs    int64    `json:"madeMs" doc:"time of the backup, or of the file if that is unknown"`
	Size      int64    `json:"size" doc:"in bytes"`
	Encrypted bool     `json:"encrypted" doc:"whether a restore needs a master key"`
	Stale     bool     `json:"stale" doc:"whether it was taken during an outage, and may be out of date"`
	Future    bool     `json:"future,omitempty" doc:"whether it is dated in the future, by a wrong clock; such backups are listed last"`
	Contents  Contents `json:"contents" doc:"zero unless the state is ok or empty"`
	// Source is Header.Source.
	Source string `json:"-"`
}

// IsIntact reports whether the file was read and its checksum is right.
func (f File) IsIntact() bool { return f.State == FileOK || f.State == FileEmpty }

// Listing has the backups in a folder.
type Listing struct {
	Dir   string `json:"dir" doc:"backup-dir of the node that answered, empty if it has none"`
	Files []File `json:"files" doc:"newest first"`
}

// Folder describes the backups in a folder, whichever server wrote them. It reads each file once, and is safe for
// concurrent use.
type Folder struct {
	// Clock decides which backups are dated in the future. Set it before the first use.
	Clock clock.Clock

	dir   string
	mu    sync.Mutex
	known map[string]knownFile // by path
}

type knownFile struct {
	File
	modified time.Time
}

// NewFolder returns the folder dir, which need not exist. "" stands for none.
func NewFolder(dir string) *Folder {
	return &Folder{Clock: clock.System{}, dir: dir, known: make(map[string]knownFile)}
}

// Dir returns the path of the folder.
func (f *Folder) Dir() string { return f.dir }

// Files returns the backups, newest first. It reads only their first lines, so the state of new ones is unknown.
func (f *Folder) Files() ([]File, error) {
	files := []File{}
	entries, err := os.ReadDir(f.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	present := make(map[string]bool)
	for _, e := range entries {
		name := strings.ToLower(e.Name())
		path := filepath.Join(f.dir, e.Name())
		if !strings.HasSuffix(name, ".gz") {
			continue
		}
		// Other errors make the file unreadable, as in a folder that may be listed but not entered.
		if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			continue
		}
		present[path] = true
		file := f.describe(context.Background(), path, false)
		isOtherFormat := file.State == FileDamaged && !strings.HasPrefix(name, "nacre") && !hasHeader(path)
		if !isOtherFormat {
			files = append(files, file)
		}
	}
	f.mu.Lock()
	maps.DeleteFunc(f.known, func(path string, _ knownFile) bool { return !present[path] })
	f.mu.Unlock()
	SortFiles(files)
	return files, nil
}

// SortFiles sorts backups by time, newest first. Backups that are dated in the future come last, because their age is unknown.
func SortFiles(files []File) {
	slices.SortFunc(files, func(a, b File) int {
		switch {
		case a.Future == b.Future:
			return cmp.Or(cmp.Compare(b.MadeMs, a.MadeMs), cmp.Compare(b.Path, a.Path))
		case a.Future:
			return 1
		}
		return -1
	})
}

// List is like Files, but reads the files to their end. It starts no further file after the time limit.
func (f *Folder) List(ctx context.Context, limit time.Duration) (*Listing, error) {
	files, err := f.Files()
	start := clock.Mono()
	for i := range files {
		if clock.Mono().Sub(start) < limit {
			files[i] = f.Describe(ctx, files[i].Path)
		}
	}
	return &Listing{f.dir, files}, cmp.Or(err, ctx.Err())
}

// Describe reads a file to its end, unless it is unchanged. The state is unknown if ctx ends first.
func (f *Folder) Describe(ctx context.Context, path string) File { return f.describe(ctx, path, true) }

// MaxSkew is how far the clock of another node that shares the folder may be ahead.
const MaxSkew = time.Minute

func (f *Folder) describe(ctx context.Context, path string, whole bool) File {
	file := f.readOnce(ctx, path, whole)
	file.Future = file.MadeMs > f.Clock.Now().Add(MaxSkew).UnixMilli()
	return file
}

func (f *Folder) readOnce(ctx context.Context, path string, whole bool) File {
	file := File{Path: path, State: FileUnknown}
	info, err := os.Stat(path)
	if err != nil {
		return file.failed(err)
	}
	f.mu.Lock()
	known, found := f.known[path]
	f.mu.Unlock()
	if found && known.Size == info.Size() && known.modified.Equal(info.ModTime()) {
		return known.File
	}
	file.Size = info.Size()
	file.MadeMs = info.ModTime().UnixMilli()
	if err := file.read(ctx, whole); err != nil && ctx.Err() == nil {
		file = file.failed(err)
	}
	if file.IsIntact() || file.State == FileDamaged {
		f.mu.Lock()
		f.known[path] = knownFile{file, info.ModTime()}
		f.mu.Unlock()
	}
	return file
}

func (f File) failed(err error) File {
	f.State, f.Problem = FileDamaged, reasonOf(err)
	if ofFile, ok := errors.AsType[*fs.PathError](err); ok {
		f.State, f.Problem = FileUnreadable, ofFile.Err.Error()
	} else if isNewer(err) {
		f.State = FileUnreadable
	}
	return f
}

func (f *File) read(ctx context.Context, whole bool) error {
	in, err := os.Open(f.Path)
	if err != nil {
		return err
	}
	defer in.Close()
	r, err := NewReader(in)
	if err != nil {
		return err
	}
	f.MadeMs = r.Header.MadeMs
	f.Stale = r.Header.Stale
	f.Source = r.Header.Source
	if !whole {
		return nil
	}
	namespaces := make(map[string]bool)
	end, err := r.skim(ctx, namespaces)
	if err != nil {
		return err
	}
	f.Contents = end.Counts.Contents()
	f.Contents.Namespaces = int64(len(namespaces)) // also those that exist only through their configurations
	f.Encrypted = end.Counts[RootKeys].Rows > 0
	f.State = FileOK
	if f.Contents.IsEmpty() {
		f.State = FileEmpty
	}
	return nil
}

// HasConfigBesides reports whether the file has a configuration for which isKnown returns false.
func (f File) HasConfigBesides(ctx context.Context, isKnown func(config.Key) bool) (bool, error) {
	in, err := os.Open(f.Path)
	if err != nil {
		return false, err
	}
	defer in.Close()
	r, err := NewReader(in)
	if err != nil {
		return false, err
	}
	for r.Counts()[Configs].Rows < f.Contents.Configs && ctx.Err() == nil {
		_, c, err := r.Next()
		if err == io.EOF { // not errors.Is: the error for a truncated file wraps it
			break
		}
		if err != nil {
			return false, err
		}
		// The name of a row that is encrypted as a whole can't be read, so it counts as unknown.
		if e, ok := c.(config.EntryChange); ok && !isKnown(e.After.Key) || isSealedConfig(c) {
			return true, nil
		}
	}
	return false, ctx.Err()
}

func isSealedConfig(c journal.Change) bool {
	r, ok := c.(sealedRow)
	return ok && r.kind == Configs
}

// hasHeader reports whether a file begins like an archive.
func hasHeader(path string) bool {
	return (&File{Path: path}).read(context.Background(), false) == nil
}
