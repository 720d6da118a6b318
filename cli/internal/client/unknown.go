package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/fault"
)

// unknownError is the error of a write that may have taken effect, or may still do so. It wraps nothing, so that no
// caller takes it for a refusal because of its status.
type unknownError struct{ text string }

// Error implements error.
func (e *unknownError) Error() string { return e.text }

// Class implements command.Classified.
func (*unknownError) Class() (string, fault.Code) {
	return fault.Unavailable.String(), fault.CodeUnconfirmed
}

// IsUnknown reports whether err is the error of a write that may have taken effect: the server could not confirm it or
// failed, a proxy answered instead, or the answer was lost. After any other error of a request, nothing was written.
func IsUnknown(err error) bool {
	_, ok := errors.AsType[*unknownError](err)
	return ok
}

// IsUnanswered is like IsUnknown, but false if the server itself has explained why the result is unknown.
func IsUnanswered(err error) bool {
	return IsUnknown(err) && strings.HasSuffix(err.Error(), checkFirst)
}

// unknownResult returns the error for a write without a usable answer.
func unknownResult(cause error) error {
	return &unknownError{cause.Error() + checkFirst}
}

// checkFirst is the advice after a write without a usable answer.
const checkFirst = "\nThe result is unknown: the change may have taken effect. Check before you run the command again."

// Unfinished returns the error that ends a command of several steps, which is safe to repeat. `progress` says how far the
// command got, and `rest` what repeating it does.
func Unfinished(err error, progress, rest string) error {
	cause := err.Error()
	if before, isUnknown := strings.CutSuffix(cause, checkFirst); isUnknown {
		cause = before + "\nThe result of the last step is unknown."
	}
	return command.Reword(err, fmt.Errorf("%s\n%s. Run the command again to %s.", cause, progress, rest))
}

// noAnswer describes why a request that was sent got no response.
func (c *Client) noAnswer(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	return fmt.Errorf("no answer from %s: %w%s", c.URL, err, portHint(c.URL))
}

// isWrite reports whether a request can change stored data.
func isWrite(method, path string, query url.Values) bool {
	switch path {
	case "/imports/plan", "/validate", "/archive/tickets", "/archive/parts":
		return false
	}
	return method != http.MethodGet && query.Get("dryRun") != "true"
}
