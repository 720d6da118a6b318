package audit

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// reopen opens the newest file of the audit log by its path, and makes the writer append to it.
func (w *writer) reopen() error {
	f, err := os.OpenFile(w.last().path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return errors.Join(err, f.Close())
	}
	w.file = f
	w.opened = info
	return nil
}

// checkPath closes the current audit file if another program has deleted, moved, replaced or truncated it, because further
// lines could be lost without an error. If the path now has a copy of the same size, the log continues there. Otherwise it
// continues in a new file, whose first line records the gap.
func (w *writer) checkPath() {
	if w.file == nil {
		return
	}
	current := *w.last()
	info, err := os.Stat(current.path)
	isGone := errors.Is(err, fs.ErrNotExist)
	switch {
	case err != nil && !isGone:
		return
	case isGone && !exists(filepath.Dir(w.opts.Dir)):
		// The whole data folder has been moved, and the open file with it, so the writer keeps using the file.
		return
	case !isGone && os.SameFile(info, w.opened) && info.Size() >= current.size:
		return
	}
	w.sync()
	// An error of Close is ignored, because sync has already flushed the file or logged its failure.
	_ = w.file.Close()
	w.file = nil
	w.unclean = false
	if isGone {
		w.files = w.files[:len(w.files)-1]
	} else if info.Size() == current.size && w.reopen() == nil {
		return
	}
	w.lostFile = filepath.Base(current.path)
	w.health.setLostFile(w.lostFile, w.opts.mono())
	w.opts.Log.Error("audit log file was deleted, moved or cut off, continuing in a new file", "file", current.path)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
