// Package client calls the API of a server, with the address and credentials of flags or a saved context.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// Client calls the API of one server under /nacre/v1.
type Client struct {
	Target
	// URL is the address of the server, without a trailing slash.
	URL string
	// Nodes has all addresses that the user listed, of which URL is the chosen one.
	Nodes     []string
	Transport *http.Transport
	// User and Password are sent with every request, unless Password is empty.
	User, Password string
	// Token is an access token, which is sent if Password is empty.
	Token string
	// Namespace is the default of --namespace.
	Namespace string
	// ServerID is the ID that all members of a cluster share. OpenTicket sets it.
	ServerID string
	// AllowStale accepts an export of all data that may be out of date.
	AllowStale bool
	// NeedsLatest makes a read fail, instead of warn, if the server can't confirm that it is up to date. It is set for commands that
	// write or compare, whose result would otherwise be a wrong "unchanged".
	NeedsLatest bool

	// With several nodes, `chosen` is the original URL, and `current` the node that gets the requests for it. A copy with
	// another URL doesn't fail over.
	chosen  string
	current *atomic.Pointer[string]
	// context is the name of the saved context that Token comes from, or "" if it comes from NACRE_TOKEN.
	context string
	// savedAs is the name of the server's context, even if the credentials come from elsewhere, or "".
	savedAs string
	// savedAPIToken means that the user has logged in to that context with an API token.
	savedAPIToken bool
	// loginFromAddress means that User and Password were part of the server's address.
	loginFromAddress bool
	// ticket authorizes exporting and importing all data. It is empty until OpenTicket requests one.
	ticket string
	// typedLink is the setup link that the user has given to AskForTicket.
	typedLink string
	// warnings receives warnings for the user, and `warned` has those that it has received.
	warnings io.Writer
	warned   *sync.Map
	// collected, if not nil, receives the warnings instead; see CollectWarnings.
	collected *[]string
	// reason is set by SendReason.
	reason string
	// isReader is set by AsReader.
	isReader bool
	// prechecks is set by Precheck.
	prechecks bool
	// isSupported is set once the server has passed requireSupported. If it is nil, the server is not checked.
	isSupported *atomic.Bool
	// maxContent caches the result of MaxContent.
	maxContent int
	// hintTimeout is command.Env.HintTimeout.
	hintTimeout time.Duration

	// namespaceIDs caches the results of FindNamespace, and `unknown` has the errors for those that it didn't find.
	namespaceIDs map[string]string
	unknown      map[string]error
}

// Warn prints a warning, unless it was already printed.
func (c *Client) Warn(text string) {
	if c.collected != nil {
		*c.collected = append(*c.collected, text)
		return
	}
	if c.warned == nil {
		return
	}
	if _, again := c.warned.LoadOrStore(text, true); !again {
		// Line breaks are preserved, because an error message can have advice on further lines.
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			lines[i] = output.Printable(line)
		}
		fmt.Fprintf(c.warnings, "nacre: warning: %s\n", strings.Join(lines, "\nnacre: "))
	}
}

// CollectWarnings returns a copy of c that appends warnings to a list instead of printing them. The copy is not safe for
// concurrent use.
func (c *Client) CollectWarnings(list *[]string) *Client {
	collector := *c
	collector.collected = list
	return &collector
}

// AsReader returns a copy of c whose requests make the user of an API token a reader of the configurations that they fetch.
func (c *Client) AsReader() *Client {
	reader := *c
	reader.isReader = true
	return &reader
}

// Precheck returns a copy of c for the dry run with which a command checks its changes. Unless the user has asked only for
// a dry run, the server audits a refusal of that check, because the write will never be sent.
func (c *Client) Precheck(onlyDryRun bool) *Client {
	checker := *c
	checker.prechecks = !onlyDryRun
	return &checker
}

// Mute keeps Warn from printing a text that the command has shown in another way.
func (c *Client) Mute(text string) {
	if c.warned != nil {
		c.warned.Store(text, true)
	}
}

// HasWarned reports whether a text was passed to Warn or Mute.
func (c *Client) HasWarned(text string) bool {
	if c.warned == nil {
		return false
	}
	_, found := c.warned.Load(text)
	return found
}

// Anonymous returns a copy of c without credentials.
func (c *Client) Anonymous() *Client {
	other := *c
	other.Password, other.Token = "", ""
	return &other
}

func (c *Client) roundTrip(req *http.Request) (*http.Response, error) {
	return (&http.Client{Transport: c.Transport, CheckRedirect: checkRedirect}).Do(req)
}

// checkRedirect follows only redirects that keep the method. Others would turn a write into a read that succeeds.
// None may lead from HTTPS to HTTP, because the credentials are sent again.
func checkRedirect(next *http.Request, via []*http.Request) error {
	leavesTLS := via[0].URL.Scheme == "https" && next.URL.Scheme != "https"
	if next.Method != via[0].Method || len(via) >= 10 || leavesTLS {
		return http.ErrUseLastResponse
	}
	return nil
}

// Authorize adds the credentials to a request.
func (c *Client) Authorize(req *http.Request) {
	switch {
	case c.Password != "":
		req.SetBasicAuth(c.User, c.Password)
	case c.Token != "":
		req.Header.Set("Authorization", "Bearer "+c.Token)
	}
}

// Call sends a request and decodes the JSON response into out. If the server is temporarily unavailable and has not
// written anything, Call retries up to three times. It never repeats a write that may have taken effect: see IsUnknown.
func (c *Client) Call(ctx context.Context, method, path string, query url.Values, in, out any) error {
	return c.CallWith(ctx, nil, method, path, query, in, out)
}

// CallWith is like Call, with additional headers.
func (c *Client) CallWith(ctx context.Context, header http.Header, method, path string, query url.Values, in, out any) error {
	for try := 1; ; try++ {
		err := c.CallOnce(ctx, header, method, path, query, in, out)
		if try > 3 || StatusCode(err) != http.StatusServiceUnavailable {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(time.Duration(try) * 500 * time.Millisecond):
		}
	}
}

// Get is Call for a GET request.
func (c *Client) Get(ctx context.Context, path string, query url.Values, out any) error {
	return c.Call(ctx, http.MethodGet, path, query, nil, out)
}

// CallOnce is like CallWith, but never repeats the request. header may be nil.
func (c *Client) CallOnce(ctx context.Context, header http.Header, method, path string, query url.Values, in, out any) error {
	var body []byte
	if in != nil {
		var b bytes.Buffer
		enc := json.NewEncoder(&b)
		enc.SetEscapeHTML(false)
		if err := enc.Encode(in); err != nil {
			return err
		}
		body = b.Bytes()
	}
	if method != http.MethodGet {
		if err := c.requireSupported(ctx, path); err != nil {
			return err
		}
	}
	resp, err := c.send(ctx, header, method, path, query, body)
	if err != nil {
		return err
	}
	defer resp.Close()
	if err := json.NewDecoder(resp).Decode(out); err != nil {
		err = fmt.Errorf("unexpected response from %s to %s %s: %w%s", c.URL, method, path, err, c.PathHint())
		if isWrite(method, path, query) {
			return unknownResult(err)
		}
		return err
	}
	return c.requireSupported(ctx, path) // a read is checked afterwards, because its response usually settles the question
}

// Open sends a GET request and returns the body of the response, which the caller must close.
func (c *Client) Open(ctx context.Context, path string, query url.Values) (io.ReadCloser, error) {
	return c.send(ctx, nil, http.MethodGet, path, query, nil)
}

// Download writes the response to a GET request to w.
func (c *Client) Download(ctx context.Context, path string, query url.Values, w io.Writer) error {
	body, err := c.Open(ctx, path, query)
	if err != nil {
		return err
	}
	defer body.Close()
	if _, err := io.Copy(w, body); err != nil {
		return fmt.Errorf("export from %s interrupted: %w", c.URL, err)
	}
	return nil
}

// Probe requests a path outside the API, such as /readyz, and returns the status and the body.
func (c *Client) Probe(ctx context.Context, path string) (status int, text string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.URL+path, nil)
	if err != nil {
		return 0, "", err
	}
	c.Authorize(req)
	resp, err := c.do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, 4<<20))
	return resp.StatusCode, advice.Replace(string(b), adviceOf(resp), c.Command), err
}

// send sends a request and returns the body of the response. Any status other than 200 is an error.
func (c *Client) send(
	ctx context.Context, header http.Header, method, path string, query url.Values, body []byte,
) (io.ReadCloser, error) {
	address := c.URL + "/nacre/v1" + path
	if len(query) > 0 {
		address += "?" + query.Encode()
	}
	var connected atomic.Bool // until then, the server has received nothing
	traced := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(false) }, // another attempt means that the previous one had no effect
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	req, err := http.NewRequestWithContext(traced, method, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, header)
	req.Header.Set("Nacre-Namespace", "id") // see FindNamespace
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	c.Authorize(req)
	if c.ticket != "" {
		req.Header.Set("Nacre-Ticket", c.ticket)
	}
	if c.reason != "" {
		req.Header.Set("Nacre-Reason", c.reason)
	}
	if !c.isReader {
		req.Header.Set("Nacre-Inspect", "true")
	}
	if c.prechecks {
		req.Header.Set("Nacre-Precheck", "true")
	}
	write := isWrite(method, path, query)
	resp, err := c.doUnlessFrozen(req)
	if err == nil && c.isSupported != nil && resp.Header.Get(apitypes.HeaderVersion) != "" {
		c.isSupported.Store(true)
	}
	switch {
	case err != nil && write && connected.Load() && AddressMistake(c.URL, err) == "":
		return nil, unknownResult(c.noAnswer(ctx, err))
	case err != nil:
		return nil, c.ConnectionError(ctx, err)
	case resp.StatusCode == http.StatusOK && c.NeedsLatest && isUnconfirmed(resp) && !query.Has("consistency"):
		resp.Body.Close()
		strong := url.Values{"consistency": {"strong"}} // this waits longer, so a busy cluster isn't taken for an outage
		maps.Copy(strong, query)
		return c.send(ctx, header, method, path, strong, body)
	case resp.StatusCode == http.StatusOK:
		c.printWarnings(resp)
		return resp.Body, nil
	}
	defer resp.Body.Close()
	return nil, c.responseError(ctx, resp, method+" "+path, write)
}
