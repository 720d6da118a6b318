// Package fault defines errors with a kind that callers can handle and a text for users.
//
// Only the text of a fault.Error may be returned to clients. Each API maps the Kind to the status codes of
// its protocol. All other errors are internal: they are logged, and clients receive "internal error".
package fault

import (
	"errors"
	"fmt"

	"github.com/nacre-server/nacre/server/base/advice"
)

// Kind classifies an error by what the caller can do about it.
type Kind uint8

// Kinds of faults. The zero value is Internal, so that an error without a kind is never treated as harmless.
const (
	// Internal is a failure of the server. The caller can only report it.
	Internal Kind = iota
	// Invalid is invalid input. Retrying it can't succeed.
	Invalid
	// NotFound is a missing object.
	NotFound
	// Conflict is a failed precondition on the current state, such as in a compare-and-set.
	Conflict
	// Denied is a missing login or permission.
	Denied
	// Limited is an exceeded quota or size limit, or a full queue. The text contains the limit.
	Limited
	// Unavailable is a temporary condition, such as a missing leader. The caller may retry, unless the fault has
	// CodeUnconfirmed.
	Unavailable
)

var kindNames = [...]string{"internal", "invalid", "notFound", "conflict", "denied", "limited", "unavailable"}

// String returns the kind's name as used in logs and in the Nacre API.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Error is an error with a kind, a text for users and an optional code.
type Error struct {
	Kind Kind
	// Text is one sentence that describes the problem and, if possible, the solution.
	Text string
	// Code distinguishes faults of the same kind. It is empty for most.
	Code Code
	// Advice has the commands that Text suggests: the arguments of its format that have the type advice.Command.
	Advice []advice.Command
	err    error
}

// Code identifies a specific fault, for example one that has its own number in the Nacos APIs.
type Code string

// CodeUnconfirmed is the code of an Unavailable fault for a write that may have taken effect, or may still do so.
// Repeating such a write could overwrite what others have written since.
const CodeUnconfirmed Code = "unconfirmed"

// Codes for requests that this server doesn't know, as can happen with a command line of another version.
const (
	CodeUnknownPath      Code = "unknownPath"
	CodeUnknownParameter Code = "unknownParameter"
	CodeUnknownField     Code = "unknownField"
)

// CodeConsoleOnly is the code for a request to an API at the console's own address.
const CodeConsoleOnly Code = "consoleOnly"

// Codes of domains by which the command line decides. It can't import the domains themselves.
const (
	CodeLogin           Code = "login"
	CodeTokenExpired    Code = "tokenExpired"
	CodeCAS             Code = "cas" // a condition of a write has failed
	CodeConfigAbsent    Code = "configAbsent"
	CodeNamespaceHidden Code = "namespaceHidden"
)

// Unconfirmed returns the fault for a write whose result is unknown. It appends a fixed phrase to the formatted text,
// by which the clients of Nacos' APIs recognize such a fault.
func Unconfirmed(err error, format string, args ...any) *Error {
	text := fmt.Sprintf(format, args...) + "; whether it took effect is unknown, check before retrying"
	return &Error{Kind: Unavailable, Text: text, Code: CodeUnconfirmed, err: err}
}

// New returns a fault with a formatted text.
func New(kind Kind, format string, args ...any) *Error {
	return &Error{Kind: kind, Text: fmt.Sprintf(format, args...), Advice: advice.In(args)}
}

// Wrap returns a fault with err as its cause, which errors.Is and errors.As can find. Users see only the
// formatted text.
func Wrap(kind Kind, err error, format string, args ...any) *Error {
	return &Error{Kind: kind, Text: fmt.Sprintf(format, args...), Advice: advice.In(args), err: err}
}

// WithCode returns a copy of e with this code.
func (e *Error) WithCode(code Code) *Error {
	c := *e
	c.Code = code
	return &c
}

// Error returns the text and the cause, for logs.
func (e *Error) Error() string {
	if e.err != nil {
		return e.Text + ": " + e.err.Error()
	}
	return e.Text
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.err }

// KindOf returns the kind of the first fault in err's chain, or Internal if there is none.
func KindOf(err error) Kind {
	var f *Error
	if errors.As(err, &f) {
		return f.Kind
	}
	return Internal
}

// CodeOf returns the code of the first fault in err's chain, or "" if there is none.
func CodeOf(err error) Code {
	if err == nil {
		return ""
	}
	var f *Error
	if errors.As(err, &f) {
		return f.Code
	}
	return ""
}

// AdviceOf returns the commands that the first fault in err's chain suggests.
func AdviceOf(err error) []advice.Command {
	if f, ok := errors.AsType[*Error](err); ok {
		return f.Advice
	}
	return nil
}

// TextOf returns the text of err that clients may see: the text of the first fault in err's chain, or
// "internal error" if there is none.
func TextOf(err error) string {
	var f *Error
	if errors.As(err, &f) {
		return f.Text
	}
	return "internal error"
}
