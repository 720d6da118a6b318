package audit

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// reopen makes the file at the last path the current one.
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

// checkPath leaves the current file if another program has deleted, moved, replaced or cut it. Writes to it would still
// succeed, but be lost. The log continues in a complete copy, or else in a new file that starts with a gap.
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
		return // the data folder has moved, with the open file
	case !isGone && os.SameFile(info, w.opened) && info.Size() >= current.size:
		return
	}
	w.sync()
	_ = w.file.Close() // its lines are synced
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
