package client

// This file recognizes servers that are older than the command line.

import (
	"net/http"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
)

// LacksParameter reports whether err is the response of an older server to a parameter that it doesn't know, such as dryRun.
// Such a server has changed nothing.
func LacksParameter(err error) bool { return CodeOf(err) == fault.CodeUnknownParameter }

// IsTooOld reports whether the server refused a request because it doesn't know a parameter or a field of the body.
func IsTooOld(err error) bool { return LacksParameter(err) || CodeOf(err) == fault.CodeUnknownField }

// releasedMessages are the errors that commands must recognize from releases that send no codes. Their wording can't
// change any more. Errors that only get advice aren't listed.
var releasedMessages = []struct {
	status int
	start  string
	code   fault.Code
}{
	{http.StatusNotFound, "unknown path ", fault.CodeUnknownPath},
	{http.StatusNotFound, "there is no operation at ", fault.CodeUnknownPath},
	{http.StatusNotFound, "this address serves only the console", fault.CodeConsoleOnly},
	{http.StatusBadRequest, "unknown parameter ", fault.CodeUnknownParameter},
	{http.StatusBadRequest, "there is no parameter ", fault.CodeUnknownParameter},
	{http.StatusBadRequest, "invalid request body: unknown field ", fault.CodeUnknownField},
}

// releasedCode returns the code for an error response that has none, or "".
func releasedCode(status int, message string) fault.Code {
	saysUnconfirmed := strings.Contains(message, "before retrying") || strings.Contains(message, "before trying again")
	if status == http.StatusServiceUnavailable && saysUnconfirmed {
		return fault.CodeUnconfirmed
	}
	for _, m := range releasedMessages {
		if status == m.status && strings.HasPrefix(message, m.start) {
			return m.code
		}
	}
	return ""
}
