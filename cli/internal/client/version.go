package client

// This file compares the server's version with that of the command line.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/version"
)

// versionTimeout limits a request that only finds out the server's version.
const versionTimeout = 5 * time.Second

// suggestsOtherVersion reports whether the API has refused a request that the server of this version would understand. That
// server also has a code for every error.
func (e *apiError) suggestsOtherVersion() bool {
	switch e.Code {
	case fault.CodeUnknownPath, fault.CodeUnknownParameter, fault.CodeUnknownField:
		return true
	case "":
		isFromAPI := e.Kind != ""
		isNotUnderstood := e.Status == http.StatusBadRequest || e.Status == http.StatusNotFound || e.Status == http.StatusMethodNotAllowed
		return isFromAPI && isNotUnderstood
	}
	return false
}

// IsNotUnderstood reports whether err is the refusal of a server that lacks a route, a parameter or a field of the request.
func IsNotUnderstood(err error) bool {
	e, ok := errors.AsType[*apiError](err)
	return ok && e.suggestsOtherVersion()
}

// versionHint returns a line that names both versions, or "" if they are the same. `label` is the server's
// apitypes.HeaderVersion, "" if it sent none.
func (c *Client) versionHint(ctx context.Context, label string) string {
	own := version.Get().Label()
	if label == own {
		return ""
	}
	if label == "" {
		label = c.documentedVersion(ctx)
	}
	runs := "an unknown version"
	if label != "" {
		runs = "Nacre " + output.Printable(label)
	}
	return fmt.Sprintf("\nThe server runs %s, and this command is Nacre %s. Use the same version.", runs, own)
}

// documentedVersion returns the version in the server's OpenAPI document, which needs no login, or "".
func (c *Client) documentedVersion(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.hintTimeout, versionTimeout))
	defer cancel()
	var document struct{ Info struct{ Version string } }
	_, text, err := c.Anonymous().Probe(ctx, "/nacre/openapi.json")
	if err != nil || json.Unmarshal([]byte(text), &document) != nil {
		return ""
	}
	if document.Info.Version == version.String() { // all builds between two tags have the same number
		return document.Info.Version + " (another build)"
	}
	return document.Info.Version
}

// TooOld returns the error for a server that can't do what a command promises. `text` says what that is.
func (c *Client) TooOld(ctx context.Context, text string) error {
	return errors.New(text + c.versionHint(ctx, ""))
}

// requireSupported returns an error if the server is older than the previous release. Such a server accepts some requests
// and does something else, and its answers lack fields. Requests for archives are exempt, so that any server can be backed up.
//
// A server that sends apitypes.HeaderVersion is supported, and usually has done so before the first write. The previous release
// doesn't send it, but is the first that knows the parameter below. Its invalid value needs no permission, and runs nothing.
func (c *Client) requireSupported(ctx context.Context, path string) error {
	if c.isSupported == nil || c.isSupported.Load() || strings.HasPrefix(path, "/archive") {
		return nil
	}
	probe, cancel := context.WithTimeout(ctx, cmp.Or(c.hintTimeout, versionTimeout))
	defer cancel()
	body, err := c.Open(probe, "/naming/services", url.Values{"lastKnown": {"probe"}})
	refusal, isRefused := errors.AsType[*apiError](err)
	switch {
	case err == nil:
		body.Close()
	case c.isSupported.Load(): // the refusal had the header
	case !isRefused, refusal.Status >= http.StatusInternalServerError: // the commands for an outage must still work
		return nil
	case refusal.Status == http.StatusUnauthorized: // another request would count as a second failed login
		return err
	case refusal.suggestsOtherVersion():
		return c.TooOld(ctx, fmt.Sprintf("the server at %s is too old for this command line", c.URL))
	}
	c.isSupported.Store(true)
	return nil
}
