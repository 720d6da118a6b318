package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/installation"
)

// apiError is an error response of the API.
type apiError struct {
	Status  int
	Kind    string
	Code    fault.Code
	Message string
}

// Error returns the server's message.
func (e *apiError) Error() string { return e.Message }

// Class implements command.Classified. The response of a proxy has no kind, and neither has a refusal in the format of Nacos.
func (e *apiError) Class() (string, fault.Code) {
	switch {
	case e.Kind != "":
	case e.Status >= http.StatusInternalServerError:
		return fault.Unavailable.String(), e.Code
	case e.Status == http.StatusUnauthorized, e.Status == http.StatusForbidden:
		return fault.Denied.String(), e.Code
	}
	return e.Kind, e.Code
}

// StatusCode returns the HTTP status of an error response of the API, or 0 for any other error.
func StatusCode(err error) int {
	if e, ok := errors.AsType[*apiError](err); ok {
		return e.Status
	}
	return 0
}

// HasKind reports whether err is an error response of the API with this kind. An unknown path has none, because it says
// nothing about the object that the request named.
func HasKind(err error, kind fault.Kind) bool {
	e, ok := errors.AsType[*apiError](err)
	return ok && e.Kind == kind.String() && e.Code != fault.CodeUnknownPath
}

// CodeOf returns the code of an error response of the API, or "" for any other error. Commands decide by codes and kinds,
// and never by messages.
func CodeOf(err error) fault.Code {
	if e, ok := errors.AsType[*apiError](err); ok {
		return e.Code
	}
	return ""
}

// responseError returns the error for a response whose status is not 200. request is its method and path.
func (c *Client) responseError(ctx context.Context, resp *http.Response, request string, write bool) error {
	var body struct {
		Error json.RawMessage
		// A request that Nacre rejects before it reaches the API, for example because TLS is required, gets these.
		Message, Timestamp string
		Code               any // Nacos sends a number
	}
	var api apitypes.ErrorBody
	_ = json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&body) // a proxy may send anything
	_ = json.Unmarshal(body.Error, &api)
	status := resp.StatusCode
	fromNacre := api.Message != "" && api.Kind != "" || body.Message != "" && body.Timestamp != ""
	message := cmp.Or(api.Message, body.Message)
	earlyCode, _ := body.Code.(string)
	code := cmp.Or(api.Code, fault.Code(earlyCode))
	message = output.EscapeControl(advice.Replace(message, append(api.Advice, adviceOf(resp)...), c.Command))
	switch {
	case status >= 500 && !fromNacre:
		message = fmt.Sprintf("%s returned status %d: a proxy got no answer from the server, or the server is not Nacre", c.URL, status)
		if write {
			return unknownResult(errors.New(message))
		}
		code = command.CodeUnreachable
	case write && status == http.StatusServiceUnavailable && (api.Result == "unknown" || code == fault.CodeUnconfirmed):
		return &unknownError{message}
	case write && status >= 500 && status != http.StatusServiceUnavailable:
		return unknownResult(errors.New(message))
	case status >= 300 && status < 400:
		return fmt.Errorf("%s redirects %s to %s; use the address that it redirects to", c.URL, request, output.Printable(resp.Header.Get("Location")))
	case status == http.StatusRequestEntityTooLarge && !fromNacre:
		return fmt.Errorf("a proxy at %s refused %s as too large (status 413); raise its limit for request bodies", c.URL, request)
	case message == "":
		return fmt.Errorf("the server at %s is not Nacre: %s returned status %d%s", c.URL, request, status, c.PathHint())
	case code == fault.CodeUnknownPath:
		message += c.PathHint()
	case code == fault.CodeConsoleOnly:
		message += "\nUse the port that applications connect to, usually 8848."
	case status == http.StatusNotFound && api.Kind == "":
		message = fmt.Sprintf("the server at %s is not Nacre, or has another path: %s%s", c.URL, message, c.PathHint())
	case api.Message != "" && api.Kind != fault.Limited.String():
		// An exceeded quota gets no hint about logging in, because a login wouldn't help.
		message += c.loginHint(resp, code)
	}
	refusal := &apiError{Status: status, Kind: api.Kind, Code: code, Message: message}
	if refusal.suggestsOtherVersion() {
		refusal.Message += c.versionHint(ctx, resp.Header.Get(apitypes.HeaderVersion))
	}
	return refusal
}

// adviceOf returns the commands in the headers of a response.
func adviceOf(resp *http.Response) []advice.Command {
	return advice.FromHeader(resp.Header.Values(advice.Header))
}

// printWarnings prints the warnings of a response.
func (c *Client) printWarnings(resp *http.Response) {
	for _, text := range resp.Header.Values("Nacre-Warning") {
		c.Warn(advice.Replace(text, adviceOf(resp), c.Command))
	}
}

func isUnconfirmed(resp *http.Response) bool {
	return slices.Contains(resp.Header.Values("Nacre-Warning"), apitypes.UnconfirmedRead)
}

// PathHint returns a line with advice for an address at which the API was not found, or "".
func (c *Client) PathHint() string {
	u, err := url.Parse(c.URL)
	if err != nil || u.Path == "" {
		return ""
	}
	return fmt.Sprintf("\nThe address has the path %s. Unless a proxy serves Nacre there, use %s://%s.", u.Path, u.Scheme, u.Host)
}

// loginHint returns a line with advice when the server rejected the login (401) or the request (403).
func (c *Client) loginHint(resp *http.Response, code fault.Code) string {
	if resp.Header.Get(apitypes.HeaderLogin) == apitypes.LoginIgnored {
		return "\nThe server did not accept your login, so the command had only the rights that need none."
	}
	status := resp.StatusCode
	if code == fault.CodeTokenExpired { // a request for a ticket carries its login in the body, and gets 403
		status = http.StatusUnauthorized
	}
	switch {
	case status != http.StatusUnauthorized && status != http.StatusForbidden || c.ticket != "":
		return ""
	case c.Password != "" && status == http.StatusForbidden:
		return fmt.Sprintf("\nThe command ran as --user %s.", c.User)
	case c.loginFromAddress:
		return fmt.Sprintf("\nTried to log in as %s with the password in the server's address.", c.User)
	case c.Password != "" && c.savedAs != "":
		return fmt.Sprintf("\nTried to log in as --user %s with the password in NACRE_PASSWORD. Unset it to use your login to %s.", c.User, c.savedAs)
	case c.Password != "":
		return fmt.Sprintf("\nTried to log in as --user %s with the password in NACRE_PASSWORD.", c.User)
	case c.Token == "" && status == http.StatusForbidden:
		// A 403 for a request without credentials gets no hint about logging in, because a server that requires a login
		// answers with 401.
		return ""
	case c.Token == "":
		return fmt.Sprintf("\nLog in with `%s`. Scripts: Set the user with --user and the password in NACRE_PASSWORD. Or set NACRE_TOKEN to an API token.", c.LoginCommand())
	case c.context == "":
		return "\nThe token in NACRE_TOKEN was used."
	case status == http.StatusForbidden:
		return fmt.Sprintf("\nYou are logged in to %s as %s.", c.context, c.User)
	case c.savedAPIToken:
		return fmt.Sprintf("\nYour API token for %s is no longer valid. Log in with a new one: `%s`.", c.context, c.LoginCommand())
	}
	return fmt.Sprintf("\nYour login to %s has expired. Log in again with `%s`.", c.context, c.LoginCommand())
}

// ConnectionError converts a connection error to a message with advice for the user.
func (c *Client) ConnectionError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return errors.New("interrupted")
	}
	return command.Classify(fault.Unavailable, command.CodeUnreachable, c.explainConnectionError(err))
}

func (c *Client) explainConnectionError(err error) error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err
	}
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return c.certificateError(untrusted.Err)
	}
	if mistake := AddressMistake(c.URL, err); mistake != "" {
		return errors.New(mistake)
	}
	if errors.Is(err, errFrozen) {
		return fmt.Errorf("no answer from %s: %w\nIn a cluster, list several nodes in --server, so that the command can use another.", c.URL, err)
	}
	fix := "Check that the server is running and that this machine can reach it"
	switch {
	case c.URL == DefaultServer && installation.HasService():
		fix = "Start the service with `systemctl start nacre` (`journalctl -u nacre` says why it has stopped)"
	case c.savedAs == "" && IsLoopback(c.URL):
		fix = "Start your server again, or a new one with `nacre serve`"
	}
	return fmt.Errorf("cannot connect to the server at %s: %w%s\n%s, or set another address with --server or NACRE_SERVER.", c.URL, err, portHint(c.URL), fix)
}

// IsLoopback reports whether a server's address is on this machine.
func IsLoopback(address string) bool {
	u, err := url.Parse(address)
	return err == nil && (u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback())
}

// AddressMistake describes the mistake in a server's address that caused a connection error, or returns "".
func AddressMistake(address string, err error) string {
	const grpcPorts = "the ports for gRPC are 1000 and 1001 above that for HTTP, usually 8848"
	switch text := err.Error(); {
	case errors.Is(err, http.ErrSchemeMismatch):
		return fmt.Sprintf("%s does not use TLS: use %s", address, strings.Replace(address, "https://", "http://", 1))
	case strings.Contains(text, "does not look like a TLS handshake"):
		return fmt.Sprintf("%s answers with neither HTTPS nor HTTP: check the port and the scheme; %s", address, grpcPorts)
	case strings.Contains(text, `malformed HTTP response "\x15\x03`): // a TLS alert
		return fmt.Sprintf("%s requires TLS: use %s", address, strings.Replace(address, "http://", "https://", 1))
	// The gRPC server speaks first. The error of net/http depends on whether that happens before the request is sent.
	case strings.Contains(text, "malformed HTTP"), strings.Contains(text, "readLoopPeekFailLocked") && strings.Contains(text, "<nil>"):
		return fmt.Sprintf("%s is not an HTTP address; %s", address, grpcPorts)
	}
	return ""
}

// portHint returns advice if an unreachable address has no port, or one that a server uses for something else.
func portHint(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	switch u.Port() {
	case "":
		return "; the address has no port, and the default port of Nacre is 8848"
	case "7848", "7849", "9848", "9849":
		return "; port " + u.Port() + " is for gRPC or other nodes, and the default port for HTTP is 8848"
	}
	return ""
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
