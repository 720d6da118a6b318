package audit

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
)

// ageFile stores the clock.Age of the lines.
const ageFile = "age.json"

// ageInterval is how much running time is accumulated before it is stored. A restart may lose up to this much.
const ageInterval = time.Hour

// retention tracks how long lines have been in the log while the server was running.
type retention struct {
	age        *clock.Age    // nil before the first trim
	last       time.Time     // when unsavedAge was last updated, by the monotonic clock
	unsavedAge time.Duration // running time not yet added to `age`
	newest     uint64        // last line when unsavedAge was last updated
}

// trim deletes expired files, and then the oldest files while the total size exceeds the limit. A file is expired
// when the server has run for Options.Keep since its last line was written, so a wrong clock can't cause deletions.
func (w *writer) trim() {
	total := w.fileSize() // assume that the last file will reach its maximum size
	for i := range len(w.files) - 1 {
		total += w.files[i].size
	}
	expired := w.expired()
	files, first := len(w.files), uint64(0)
	for len(w.files) > 1 {
		if w.files[1].first > expired+1 && (w.opts.MaxSize <= 0 || total <= w.opts.MaxSize) {
			break
		}
		if err := os.Remove(w.files[0].path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			w.opts.Log.Warn("delete old audit log file failed", "file", filepath.Base(w.files[0].path), "error", err)
			break
		}
		total -= w.files[0].size
		first = w.files[1].first
		w.files = w.files[1:]
	}
	if n := files - len(w.files); n > 0 {
		w.opts.Log.Info("trimmed audit log", "files", n, "first_line", first)
	}
}

// expired returns the newest line that has been in the log for Options.Keep, or 0 if there is none.
func (w *writer) expired() uint64 {
	if w.opts.Keep <= 0 {
		return 0
	}
	r, now, path := &w.retention, w.opts.mono(), filepath.Join(w.opts.Dir, ageFile)
	if r.age == nil {
		if r.age = readAge(path); r.age == nil {
			// Ignore the error, because lastLineBefore never fails.
			r.age, _ = clock.Estimate(w.opts.Clock.Now(), w.opts.Keep, w.lastLineBefore)
		}
	}
	if r.unsavedAge += now.Sub(r.last); r.unsavedAge >= min(ageInterval, w.opts.Keep/clock.AgeMarks) {
		r.age.Pass(r.unsavedAge, w.opts.Keep, int64(r.newest))
		r.unsavedAge = 0
		w.writeAge(path)
	}
	r.last, r.newest = now, w.next-1
	return uint64(r.age.Expired())
}

// lastLineBefore finds the latest file that was started at or before the time `ms`. It returns the number of the
// line just before that file, and the file's start time.
func (w *writer) lastLineBefore(ms int64) (line, beganMs int64, err error) {
	for i := range w.files {
		if began := startTimeOf(w.files[i].path); began > beganMs && began <= ms {
			line, beganMs = int64(w.files[i].first)-1, began
		}
	}
	return line, beganMs, nil
}

// readAge returns the stored age, or nil if it is missing or unreadable.
func readAge(path string) *clock.Age {
	b, err := os.ReadFile(path)
	a := &clock.Age{}
	if err != nil || json.Unmarshal(b, a) != nil {
		return nil
	}
	return a
}

func (w *writer) writeAge(path string) {
	b, err := json.Marshal(w.retention.age)
	if err == nil {
		err = atomicfile.Write(path, b)
	}
	if err != nil {
		w.opts.Log.Warn("writing the age of the audit log failed", "error", err)
	}
}
