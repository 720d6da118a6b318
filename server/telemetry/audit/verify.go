package audit

import (
	"bufio"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Wrong describes the first invalid line of a log.
type Wrong struct {
	// File is the name of the file, and Line the line number in it, starting at 1.
	File string `json:"file"`
	Line int    `json:"line"`
	// The field What describes the problem.
	What string `json:"what"`
}

// String returns the problem as a readable message.
func (w *Wrong) String() string { return fmt.Sprintf("%s, line %d: %s", w.File, w.Line, w.What) }

// Report is the result of a verification.
type Report struct {
	Files int    `json:"files"`
	Lines uint64 `json:"lines"`
	// First and Last are the numbers of the first and last line that were read, and Chain is the hash of the last
	// line. A copy of Chain that is kept elsewhere can later prove that no earlier line was changed, even if an
	// attacker rewrote the whole log.
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	Chain string `json:"chain"`
	// Wrong is nil if the log is intact.
	Wrong *Wrong `json:"wrong,omitempty"`
}

// VerifyDir verifies the log in a folder, which may be in use by a server. An error means that the files can't
// be read.
func VerifyDir(dir string) (Report, error) {
	found, err := segments(dir)
	if err != nil {
		return Report{}, err
	}
	c := chainCheck{}
	for i, f := range found {
		switch err := c.file(f.path); {
		case errors.Is(err, fs.ErrNotExist) && c.Lines == 0 && i < len(found)-1:
			// The retention has deleted the oldest file in the meantime. This is not an error.
		case err != nil:
			return c.Report, err
		}
		if c.Wrong != nil {
			break
		}
	}
	return c.Report, nil
}

// VerifyFiles verifies consecutive log files, in the given order.
func VerifyFiles(paths ...string) (Report, error) {
	c := chainCheck{}
	for _, path := range paths {
		if err := c.file(path); err != nil || c.Wrong != nil {
			return c.Report, err
		}
	}
	return c.Report, nil
}

// chainCheck verifies a log line by line.
type chainCheck struct {
	Report
	after link
}

func (c *chainCheck) file(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	c.Files++
	return c.read(filepath.Base(path), f)
}

func (c *chainCheck) read(name string, from io.Reader) error {
	r := bufio.NewReaderSize(from, maxLine)
	for n := 1; ; n++ {
		line, err := r.ReadSlice('\n')
		switch {
		case errors.Is(err, io.EOF):
			return nil // ignore an incomplete last line, which is still being written or was cut off by a crash
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return err
		}
		what := ""
		if err != nil {
			what = errLine.Error()
		} else {
			what = c.line(line[:len(line)-1], n == 1)
		}
		if what != "" {
			c.Wrong = &Wrong{File: name, Line: n, What: what}
			return nil
		}
	}
}

// line verifies the next line. `begins` is true for the first line of a file. It returns a description of the
// problem, or "" if the line is valid.
func (c *chainCheck) line(line []byte, begins bool) string {
	seq, body, own, err := split(line)
	if err != nil {
		return "invalid or changed line: " + err.Error()
	}
	if begins {
		e, err := parse(line)
		if err != nil {
			return "line was changed: " + err.Error()
		}
		after, err := hex.DecodeString(e.After)
		switch {
		case err != nil || len(after) != len(c.after):
			return "no reference to a previous file: earlier lines are missing"
		case c.Lines == 0:
			c.after, c.First, c.Last = link(after), seq, seq-1
		case seq == c.Last+1 && link(after) != c.after:
			return fmt.Sprintf("does not continue line %d, the last line of the previous file, which was changed or replaced", c.Last)
		}
	}
	switch want := c.Last + 1; {
	case seq > want+1:
		return fmt.Sprintf("lines %d to %d are missing before this line", want, seq-1)
	case seq > want:
		return fmt.Sprintf("line %d is missing before this line", want)
	case seq < want:
		return fmt.Sprintf("line number %d after %d: the line was moved or inserted", seq, c.Last)
	case linkOf(c.after, body) != own:
		return fmt.Sprintf("line %d or the previous line was changed or replaced", seq)
	}
	c.after, c.Last, c.Chain = own, seq, hex.EncodeToString(own[:])
	c.Lines++
	return ""
}
