package audit

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// checkTimeLimit is the time limit of one check. The next check continues with the remaining files.
	checkTimeLimit = time.Second
	// recheckInterval is how long an unchanged file is trusted before it is verified again.
	recheckInterval = 10 * time.Minute
)

// Checked is the result of checking a log that is in use.
type Checked struct {
	Report
	// Left is the number of files that have not been checked yet, or 0 if all have.
	Left int `json:"left,omitempty"`
	// AtMs is the time of the result, in ms since 1970.
	AtMs int64 `json:"atMs"`
}

// lastLine identifies the last line that this process wrote. Check compares it with the files to detect whether the
// end of the log was removed or replaced.
type lastLine struct {
	seq uint64
	own link
}

// checker remembers which files were verified, so that unchanged files are not verified each time.
type checker struct {
	mu    sync.Mutex // held during a check, so that only one runs at a time
	files map[string]checkedFile
}

type checkedFile struct {
	size     int64
	modified time.Time
	at       time.Time
	// `from` and `to` are the states of the hash chain check at the start and at the end of the file.
	from, to chainCheck
}

// Check verifies the log. It takes at most a second; the next call continues with the remaining files. An error
// means that the files can't be read.
func (l *Log) Check(ctx context.Context) (Checked, error) {
	l.Written(ctx)
	c := &l.checker
	c.mu.Lock()
	defer c.mu.Unlock()
	known, now := l.end.Load(), l.opts.Clock.Now()
	found, err := segments(l.opts.Dir)
	if err != nil {
		return Checked{}, err
	}
	began, at, files := clock.Mono(), chainCheck{}, make(map[string]checkedFile, len(found))
	out := Checked{AtMs: now.UnixMilli()}
	for i, f := range found {
		if clock.Mono().Sub(began) > checkTimeLimit || ctx.Err() != nil {
			out.Left = len(found) - i
			for _, f := range found[i:] {
				if held, ok := c.files[f.path]; ok {
					files[f.path] = held
				}
			}
			break
		}
		info, err := os.Stat(f.path)
		if err == nil {
			held := c.files[f.path]
			if held.from != at || held.size != info.Size() || !held.modified.Equal(info.ModTime()) || now.Sub(held.at).Abs() > recheckInterval {
				held = checkedFile{size: info.Size(), modified: info.ModTime(), at: now, from: at, to: at}
				err = held.to.file(f.path)
			}
			files[f.path], at = held, held.to
		}
		// The retention may have deleted the oldest files in the meantime. This is not an error.
		if err != nil && !(errors.Is(err, fs.ErrNotExist) && at.Lines == 0) {
			return Checked{}, err
		}
		if at.Wrong != nil {
			break
		}
	}
	c.files = files
	out.Report = at.Report
	if out.Left == 0 && out.Wrong == nil && known != nil {
		out.Wrong = at.endsBefore(known, found)
	}
	return out, nil
}

// endsBefore returns a problem if the last line that this process wrote is missing from the log or was replaced.
// Otherwise, it returns nil.
func (c *chainCheck) endsBefore(known *lastLine, files []segment) *Wrong {
	w := &Wrong{}
	if len(files) > 0 {
		w.File = filepath.Base(files[len(files)-1].path)
	}
	switch {
	case c.Last < known.seq:
		w.What = fmt.Sprintf("the log ends with line %d, but line %d was written: the end is missing", c.Last, known.seq)
	case c.Last == known.seq && c.Chain != hex.EncodeToString(known.own[:]):
		w.What = fmt.Sprintf("line %d differs from the line that was written: the log was replaced", c.Last)
	default:
		return nil
	}
	return w
}
