package demo

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/platform"
)

const (
	folderPrefix = "nacre-demo-"
	// lockFile is locked while the demo runs. It is empty until then.
	lockFile = "demo.lock"
)

// folder contains all files of a demo.
type folder struct {
	path string
	lock *os.File
}

func newFolder() (*folder, error) {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return nil, err
	}
	removeAbandoned(parent)
	path, err := os.MkdirTemp(parent, folderPrefix)
	if err != nil {
		return nil, err
	}
	f := &folder{path: path}
	if err := f.claim(); err != nil {
		return nil, errors.Join(err, f.remove())
	}
	return f, nil
}

func (f *folder) claim() (err error) {
	f.lock, err = os.Create(filepath.Join(f.path, lockFile))
	if err != nil {
		return err
	}
	if err := platform.TryLock(f.lock); err != nil {
		return err
	}
	_, err = fmt.Fprintln(f.lock, os.Getpid())
	return err
}

func (f *folder) remove() error {
	_ = f.lock.Close()
	return removeFolder(f.path)
}

// removeFolder retries for a moment, because Windows doesn't delete files that another process still has open.
func removeFolder(path string) (err error) {
	for range 20 {
		if err = os.RemoveAll(path); err == nil {
			break
		}
		time.Sleep(retryInterval)
	}
	return err
}

func isDemoFolder(path string) bool {
	if !strings.HasPrefix(filepath.Base(path), folderPrefix) {
		return false
	}
	info, err := os.Lstat(filepath.Join(path, lockFile))
	return err == nil && info.Mode().IsRegular() && info.Size() > 0
}

// removeAbandoned deletes the folders of demos whose processes all ended at once, as in a power failure.
func removeAbandoned(parent string) {
	entries, _ := os.ReadDir(parent) // creating the new folder reports what matters
	for _, entry := range entries {
		path := filepath.Join(parent, entry.Name())
		if !entry.IsDir() || !isDemoFolder(path) {
			continue
		}
		lock, err := os.OpenFile(filepath.Join(path, lockFile), os.O_RDWR, 0)
		if err != nil {
			continue
		}
		abandoned := platform.TryLock(lock) == nil
		_ = lock.Close()
		if abandoned {
			_ = os.RemoveAll(path)
		}
	}
}
