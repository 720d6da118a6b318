package command

import (
	"errors"
	"fmt"
	"io"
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

// ChildStdout returns standard output for a child process, which needs the file itself.
func (e *Env) ChildStdout() io.Writer {
	if c, ok := e.Stdout.(*checkedOutput); ok {
		return c.to
	}
	return e.Stdout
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
