package transport

import (
	"errors"
	"fmt"

	"golang.org/x/net/http2"
)

var (
	// ErrWouldBlock is returned by Handler.Call for a request that it can't handle without waiting.
	ErrWouldBlock = errors.New("the call would block")
	// ErrStreamEnded is returned by Stream.Send after the end of the stream.
	ErrStreamEnded = errors.New("the stream has ended")
	// ErrPanic is passed to Handler.Closed, with the stack, if a panic ended the connection.
	ErrPanic = errors.New("panic")
)

// Code is a gRPC status code.
type Code uint8

// The status codes in use.
const (
	DeadlineExceeded   Code = 4
	ResourceExhausted  Code = 8
	FailedPrecondition Code = 9
	Unimplemented      Code = 12
	Internal           Code = 13
	Unavailable        Code = 14
)

// Status is an error that ends a call with a gRPC status.
type Status struct {
	Code    Code
	Message string
}

// Errorf returns a *Status.
func Errorf(code Code, format string, args ...any) error {
	return &Status{Code: code, Message: fmt.Sprintf(format, args...)}
}

var errDeadline = Errorf(DeadlineExceeded, "the deadline has passed")

// Error implements error.
func (s *Status) Error() string { return s.Message }

// connError ends a connection with a GOAWAY frame.
type connError struct {
	code   http2.ErrCode
	reason string
}

// Error implements error.
func (e *connError) Error() string { return e.code.String() + ": " + e.reason }

func protocolError(reason string) *connError { return &connError{http2.ErrCodeProtocol, reason} }

func calmDown(reason string) *connError { return &connError{http2.ErrCodeEnhanceYourCalm, reason} }

// IsLimit reports whether the violation passed to Handler.Closed is a flood or too much memory, as opposed to invalid
// HTTP/2.
func IsLimit(violation error) bool {
	e, ok := errors.AsType[*connError](violation)
	return ok && e.code == http2.ErrCodeEnhanceYourCalm
}
