package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync/atomic"

	"github.com/nacre-server/nacre/cli/internal/output"
)

// checkedOutput remembers the first failed write.
type checkedOutput struct {
	to     io.Writer
	failed atomic.Pointer[error]
}

// Write implements io.Writer.
func (c *checkedOutput) Write(b []byte) (int, error) {
	n, err := c.to.Write(b)
	if err != nil {
		first := err
		c.failed.CompareAndSwap(nil, &first)
	}
	return n, err
}

// CheckStdout makes Report fail if a write to standard output has failed, even if the command ignored the error.
func (e *Env) CheckStdout() {
	if !output.IsTerminal(e.Stdout) {
		e.Stdout = &checkedOutput{to: e.Stdout}
	}
}

// GuardTerminal escapes the control characters in everything that the command prints to a terminal.
func (e *Env) GuardTerminal() { e.Stdout, e.Stderr = output.Guard(e.Stdout), output.Guard(e.Stderr) }

// ChildStdout returns standard output for a child process, which needs the file itself.
func (e *Env) ChildStdout() io.Writer {
	if c, ok := e.Stdout.(*checkedOutput); ok {
		return c.to
	}
	return output.Unguarded(e.Stdout)
}

// PrintSecret prints a line after protectStdout.
func (e *Env) PrintSecret(text string) error {
	e.protectStdout()
	_, err := fmt.Fprintln(e.Stdout, text)
	return err
}

// protectStdout restricts standard output to its owner, if it is a new file that all users can read.
func (e *Env) protectStdout() {
	if f, ok := e.ChildStdout().(*os.File); ok && isNewPublicFile(f) {
		if err := f.Chmod(0o600); err != nil {
			fmt.Fprintf(e.Stderr, "warning: all users can read the output file: %v\n", Cause(err))
		}
	}
}

func isNewPublicFile(f *os.File) bool {
	info, err := f.Stat()
	if err != nil || runtime.GOOS == "windows" { // there, modes don't control access
		return false
	}
	return info.Mode().IsRegular() && info.Size() == 0 && info.Mode()&0o004 != 0
}

// withOutputError adds a failed write to standard output to the result of a command. The exit code is then ExitFail,
// because the others promise a complete output.
func (e *Env) withOutputError(err error) error {
	c, ok := e.Stdout.(*checkedOutput)
	if !ok || c.failed.Load() == nil {
		return err
	}
	failed := *c.failed.Load()
	if !errors.Is(err, failed) {
		err = errors.Join(fmt.Errorf("write standard output: %w", Cause(failed)), err)
	}
	return Exit(ExitFail, err)
}
