package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/fault"
)

// apiError is an error response of the API.
type apiError struct {
	Status  int
	Kind    string
	Message string
}

// Error returns the server's message.
func (e *apiError) Error() string { return e.Message }

// StatusCode returns the HTTP status of an error response of the API, or 0 for any other error.
func StatusCode(err error) int {
	if e, ok := errors.AsType[*apiError](err); ok {
		return e.Status
	}
	return 0
}

// HasKind reports whether err is an error response of the API with this kind.
func HasKind(err error, kind fault.Kind) bool {
	e, ok := errors.AsType[*apiError](err)
	return ok && e.Kind == kind.String()
}

// loginHint returns a line with advice when the server rejected the login.
func (c *Client) loginHint(status int) string {
	switch {
	case status != http.StatusUnauthorized && status != http.StatusForbidden || c.ticket != "":
		return ""
	case c.Password != "":
		return fmt.Sprintf("\nTried to log in as --user %s with the password in NACRE_PASSWORD.", c.User)
	case c.Token == "":
		return fmt.Sprintf("\nLog in with `nacre login %s`. Scripts: Set the user with --user and the password in NACRE_PASSWORD.", c.URL)
	case c.context == "":
		return "\nThe access token in NACRE_TOKEN was used."
	case status == http.StatusForbidden:
		return fmt.Sprintf("\nYou are logged in to %s as %s.", c.context, c.User)
	}
	return fmt.Sprintf("\nYour login to %s has expired. Log in again with `nacre login %s`.", c.context, c.context)
}

// ConnectionError converts a connection error to a message with advice for the user.
func (c *Client) ConnectionError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return c.certificateError(untrusted.Err)
	}
	if strings.Contains(err.Error(), "malformed HTTP response") {
		return fmt.Errorf("%s is not an HTTP address; the ports for gRPC are 1000 and 1001 above that for HTTP, usually 8848", c.URL)
	}
	return fmt.Errorf("cannot connect to the server at %s: %w\nStart a server with `nacre serve`, or set another address with --server or NACRE_SERVER.", c.URL, err)
}

// certificateError converts a certificate error to a message with advice for the user.
func (c *Client) certificateError(err error) error {
	hint := "pass the certificate of its CA with --ca-cert FILE or the environment variable SSL_CERT_FILE"
	var name x509.HostnameError
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &name):
		hint = "use a --server address that matches the certificate"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		hint = "renew the certificate, or correct the clock of this machine"
	}
	return fmt.Errorf("invalid certificate of %s: %w; %s", c.URL, err, hint)
}

// AsNotFound makes the command exit with ExitNotFound if err is the server's response for a missing object.
func AsNotFound(err error) error {
	if HasKind(err, fault.NotFound) {
		return command.Exit(command.ExitNotFound, err)
	}
	return err
}

// AsConflict makes the command exit with ExitConflict if err is the server's response for a conflict.
func AsConflict(err error) error {
	if HasKind(err, fault.Conflict) {
		return command.Exit(command.ExitConflict, err)
	}
	return err
}
