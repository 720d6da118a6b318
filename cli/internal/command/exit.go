package command

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/settings"
)

// Exit codes of the process.
const (
	ExitOK    = 0 // done, or stopped by a signal
	ExitFail  = 1 // failed while running
	ExitUsage = 2 // invalid settings or arguments

	// Commands for configurations also use these, so that scripts can react to them.
	ExitNotFound = 3 // the configuration, service or match does not exist
	ExitDiffers  = 4 // differences were found, or a dry run would change something
	ExitConflict = 5 // the current state of the server rules the change out; nothing was written
)

// Usage returns an error about an invalid argument or setting. The process exits with ExitUsage.
func Usage(format string, args ...any) error { return Exit(ExitUsage, fmt.Errorf(format, args...)) }

// Exit returns an error that makes the process exit with code. If err is nil, nothing is printed.
func Exit(code int, err error) error { return &exitError{code, err} }

// exitError is an error with an exit code.
type exitError struct {
	Code int
	Err  error
}

// Error implements error.
func (e *exitError) Error() string {
	if e.Err == nil {
		return ""
	}
	return e.Err.Error()
}

// Unwrap returns the wrapped error.
func (e *exitError) Unwrap() error { return e.Err }

// Report prints the error that ends the process and returns the exit code.
func (e *Env) Report(err error) int {
	if err = e.withOutputError(err); err == nil {
		return ExitOK
	}
	text := strings.TrimRight(err.Error(), "\n")
	if text == "" {
		return ExitCode(err)
	}
	switch {
	case e.LogJSON:
		NewLogger(settings.LogJSON, nil, e.Stderr).Error("server failed", "error", text)
	case e.ErrorsAsJSON:
		writeJSONError(e.Stderr, err, text)
	default:
		for line := range strings.SplitSeq(text, "\n") {
			fmt.Fprintf(e.Stderr, "nacre: %s\n", output.EscapeControl(line))
		}
	}
	return ExitCode(err)
}

// ExitCode returns the exit code for an error that is not nil.
func ExitCode(err error) int {
	if coded, ok := errors.AsType[*exitError](err); ok {
		return coded.Code
	}
	if _, ok := errors.AsType[*settings.Error](err); ok {
		return ExitUsage
	}
	return ExitFail
}

// Cause returns the underlying cause of a file error. It strips the operation and path, which the caller's message
// already contains.
func Cause(err error) error {
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		return p.Err
	}
	return err
}
