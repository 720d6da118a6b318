package charset

import (
	"errors"
	"fmt"
	"strings"
)

// Error says where a file can't be decoded. It never quotes the file.
type Error struct {
	// Line counts from 1. It is 0 if the file's name can't be decoded.
	Line int
	// As is the encoding in which the file was read. HasMark means that a byte order mark has named it.
	As      Encoding
	HasMark bool
	// IsNUL means that the line has a NUL, rather than invalid bytes.
	IsNUL bool
}

// Error implements error.
func (e *Error) Error() string {
	switch {
	case e.Line == 0:
		return "the name is not valid " + e.Encoding()
	case e.IsNUL:
		return fmt.Sprintf("line %d has a NUL byte", e.Line)
	}
	return fmt.Sprintf("line %d is not valid %s", e.Line, e.Encoding())
}

// Encoding returns As for messages.
func (e *Error) Encoding() string { return strings.ToUpper(string(e.As)) }

// Advice says what to do. `option` is how the user names an encoding, such as --encoding.
func (e *Error) Advice(option string) string {
	switch {
	case e.IsNUL && e.HasMark && e.As == UTF8:
		return fmt.Sprintf("remove it, or keep it with %s utf-8", option)
	case e.HasMark:
		return "the file has the byte order mark of " + e.Encoding() + ", so correct that line, and save the file as UTF-8"
	case e.IsNUL:
		return fmt.Sprintf("if the file is UTF-16, save it as UTF-8, or use %s utf-16le (as on Windows) or utf-16be; "+
			"%[1]s utf-8 keeps NUL bytes", option)
	case e.Line == 0:
		return fmt.Sprintf("rename the file, or name the encoding with %s, such as %s", option, Examples)
	}
	return fmt.Sprintf("save the file as UTF-8, or name the encoding with %s, such as %s", option, Examples)
}

// ErrorOf returns the *Error that err wraps, or nil.
func ErrorOf(err error) *Error {
	e, _ := errors.AsType[*Error](err)
	return e
}
