package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
)

// unknownError is the error of a write that may have taken effect, or may still do so. It wraps nothing, so that no
// caller takes it for a refusal because of its status.
type unknownError struct{ text string }

// Error implements error.
func (e *unknownError) Error() string { return e.text }

// IsUnknown reports whether err is the error of a write that may have taken effect: the server could not confirm it or
// failed, a proxy answered instead, or the answer was lost. After any other error of a request, nothing was written.
func IsUnknown(err error) bool {
	_, ok := errors.AsType[*unknownError](err)
	return ok
}

// unknownResult returns the error for a write without a usable answer.
func unknownResult(cause error) error {
	return &unknownError{cause.Error() + "\nThe result is unknown: the change may have taken effect. Check before you run the command again."}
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
