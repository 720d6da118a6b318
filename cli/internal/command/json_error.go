package command

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Codes that only the command line reports. Like those of the API, they are a released interface.
const (
	CodeUsage       fault.Code = "usage"       // the arguments or settings are invalid
	CodeUnreachable fault.Code = "unreachable" // a request got no answer from the server, and has written nothing
)

// Classified is an error that knows its kind and code for programs. An empty kind follows from the exit code, and an empty
// code from the kind.
type Classified interface {
	error
	Class() (kind string, code fault.Code)
}

// Classify returns err with a kind and a code, which replace those of the errors that it wraps.
func Classify(kind fault.Kind, code fault.Code, err error) error {
	return &classifiedError{err, kind.String(), code}
}

// Reword returns `replacement` with the kind and code of err. It doesn't wrap err, so it doesn't have its exit code.
func Reword(err, replacement error) error {
	kind, code := classOf(err)
	return &classifiedError{replacement, kind, code}
}

// Changed returns the error for data that has changed since the command showed it. It has the exit code and the code of a
// condition that fails on the server.
func Changed(err error) error {
	return Exit(ExitConflict, Classify(fault.Conflict, fault.CodeCAS, err))
}

type classifiedError struct {
	error
	kind string
	code fault.Code
}

// Class implements Classified.
func (e *classifiedError) Class() (string, fault.Code) { return e.kind, e.code }

// Unwrap returns the wrapped error.
func (e *classifiedError) Unwrap() error { return e.error }

func classOf(err error) (kind string, code fault.Code) {
	if c, ok := errors.AsType[Classified](err); ok {
		return c.Class()
	}
	return "", ""
}

// classOfExit returns the kind and code of an error that has none of its own.
func classOfExit(exit int) (kind string, code fault.Code) {
	switch exit {
	case ExitUsage:
		return fault.Invalid.String(), CodeUsage
	case ExitNotFound:
		return fault.NotFound.String(), ""
	case ExitDiffers:
		return "differs", ""
	case ExitConflict:
		return fault.Conflict.String(), ""
	}
	return "failed", ""
}

// writeJSONError prints an error as one line, in the format of the API's errors.
func writeJSONError(w io.Writer, err error, message string) {
	kind, code := classOf(err)
	if kind == "" {
		exitKind, exitCode := classOfExit(ExitCode(err))
		kind, code = exitKind, cmp.Or(code, exitCode)
	}
	body := apitypes.ErrorBody{Kind: kind, Message: message, Code: cmp.Or(code, fault.Code(kind))}
	if code == fault.CodeUnconfirmed {
		body.Result = "unknown"
	}
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(apitypes.ErrorAnswer{Error: body}) // there is no other place to report to
}
