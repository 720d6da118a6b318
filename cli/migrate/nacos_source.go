package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
)

// nacosSource calls the API of a running Nacos server. It uses the v3 API if the server has one, because Nacos 3
// disables most of the v1 API by default, and otherwise v1.
type nacosSource struct {
	base           string // with the context path
	http           *http.Client
	user, password string
	v3             bool
	// nacre is set if the server is the Nacre that data is moved to. It has the credentials.
	nacre *client.Client

	loggingIn sync.Mutex // taken before mu

	mu      sync.Mutex
	token   string
	expires time.Time // when to log in again, as clock.Mono
	// validUntil is when Nacos stops accepting the token, as clock.Mono.
	validUntil time.Time
	// notServer is the ID of Nacre, which refuses requests that carry it.
	notServer string
	failedAt  time.Time // when the server was last unavailable, as clock.Mono
}

// sourceNamespace is a namespace of the source. The default namespace has the ID public.
type sourceNamespace struct{ ID, Name, Desc string }

// sourceStamp is a fingerprint for detecting changes at the source. Its time is only as precise as the source's
// database, which may store whole seconds. Nacos lists times only on Derby, from 2.3; without one, changes of
// attributes leave the stamp unchanged. The zero stamp proves nothing.
type sourceStamp struct {
	ModifiedMs int64
	MD5        string
}

// sourceConfig is a configuration of the source.
type sourceConfig struct {
	Content, MD5, EncryptedDataKey string
	Type, AppName, Desc            string
	Use, Effect, Schema            string
	ConfigTags                     string
	Group, GroupName, DataID       string
	Tenant, NamespaceID            string
	LastModified, ModifyTime       int64
	ID                             json.RawMessage // a number or a text
	CreateTime                     int64
}

// hasMD5 reports whether the configuration has the MD5 from a list, which may be that of the encrypted text.
func (s *sourceConfig) hasMD5(md5 string) bool {
	return md5 != "" && (strings.EqualFold(md5, s.MD5) || strings.EqualFold(md5, source.MD5([]byte(s.Content))))
}

func (s *sourceConfig) tags() []string {
	return append([]string{}, resource.SplitList(s.ConfigTags)...) // not nil, which would keep the tags of the copy
}

// sourceError is a response of the source that is not a success.
type sourceError struct {
	Status int
	Text   string
}

// Error implements error.
func (e *sourceError) Error() string { return e.Text }

// refusalOf returns the text of err if the source refused or failed one request, so that others may still work. It
// returns false for a missing login and for an unavailable server.
func refusalOf(err error) (text string, ok bool) {
	e, ok := errors.AsType[*sourceError](err)
	if !ok || e.Status > http.StatusInternalServerError || slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests}, e.Status) {
		return "", false
	}
	return e.Text, true
}

// hasStatus reports whether err is a response of the source with this status.
func hasStatus(err error, status int) bool {
	e, ok := errors.AsType[*sourceError](err)
	return ok && e.Status == status
}

// openNacos connects to a Nacos server and detects which API it has.
func openNacos(ctx context.Context, address, user, password string, t http.RoundTripper) (*nacosSource, error) {
	s, err := parseNacos(address, user, password)
	if err != nil {
		return nil, err
	}
	s.http = &http.Client{Transport: t, Timeout: time.Minute}
	status, _, err := s.send(ctx, http.MethodGet, "/v3/admin/core/state/liveness", nil, nil)
	if err != nil {
		return nil, err
	}
	if status > http.StatusNotImplemented {
		return nil, &sourceError{status, fmt.Sprintf("cannot reach Nacos at %s: status %d", s.base, status)}
	}
	s.v3 = status == http.StatusOK
	return s, nil
}

// parseNacos returns a source that is not connected. address can be the server address from an application's settings,
// with or without http:// and the context path, or the address of the console.
func parseNacos(address, user, password string) (*nacosSource, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(address)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Hostname() == "" || strings.Contains(u.Host, ",") {
		return nil, command.Usage("%q is not the address of a Nacos server, such as http://nacos.example.com:8848", client.WithoutLogin(address))
	}
	if u.Port() == "" && u.Scheme == "http" {
		u.Host = net.JoinHostPort(u.Hostname(), "8848")
	}
	if u.User != nil {
		user = u.User.Username()
		if p, ok := u.User.Password(); ok {
			password = p
		}
	}
	path := strings.TrimSuffix(strings.TrimRight(u.Path, "/"), "/index.html")
	return &nacosSource{base: u.Scheme + "://" + u.Host + cmp.Or(path, "/nacos"), user: user, password: password}, nil
}

// product returns the name of the server in messages.
func (s *nacosSource) product() string {
	if s.nacre != nil {
		return "Nacre"
	}
	return "Nacos"
}

// send sends a request and returns the status and the body.
func (s *nacosSource) send(ctx context.Context, method, path string, query, form url.Values) (int, []byte, error) {
	resp, body, err := s.exchange(ctx, method, path, query, form, nil)
	if err != nil {
		return 0, nil, err
	}
	return resp.StatusCode, body, nil
}

// exchange is like send, but returns the whole response.
func (s *nacosSource) exchange(ctx context.Context, method, path string, query, form url.Values, header http.Header) (*http.Response, []byte, error) {
	resp, body, err := s.roundTrip(ctx, method, path, query, form, header)
	failed := err != nil || resp.StatusCode > http.StatusNotImplemented
	if failed && !errors.Is(ctx.Err(), context.Canceled) {
		s.markFailed()
	}
	if err == nil && resp.StatusCode == http.StatusLoopDetected {
		return nil, nil, fmt.Errorf("%s leads to Nacre itself, not to Nacos; use an address of Nacos that was not switched", s.base)
	}
	return resp, body, err
}

// avoid makes requests fail if they reach the Nacre with this ID.
func (s *nacosSource) avoid(serverID string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notServer = serverID
}

// markFailed records that the server is unavailable, or has restarted.
func (s *nacosSource) markFailed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failedAt = clock.Mono()
}

// isRecovering reports whether instances may be missing only because the server has just started.
func (s *nacosSource) isRecovering() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return clock.Mono().Before(s.failedAt.Add(recoveryTime))
}

func (s *nacosSource) roundTrip(ctx context.Context, method, path string, query, form url.Values, header http.Header) (*http.Response, []byte, error) {
	address := s.base + path
	if s.nacre != nil {
		address = s.nacre.Node() + "/nacos" + path // its reads fail over to another node
	}
	if len(query) > 0 {
		address += "?" + query.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, nil, err
	}
	if form != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	maps.Copy(req.Header, header)
	s.mu.Lock()
	if s.notServer != "" {
		req.Header.Set(apitypes.HeaderNotServer, s.notServer)
	}
	// Nacos answers a login that carries a token by that token alone, and refuses it once the token has expired.
	if s.token != "" && path != s.loginPath() {
		req.Header.Set("Authorization", "Bearer "+s.token)
	}
	s.mu.Unlock()
	if s.nacre != nil {
		s.nacre.Authorize(req)
	}
	resp, err := s.http.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err
		}
		if mistake := client.AddressMistake(s.base, err); mistake != "" {
			return nil, nil, fmt.Errorf("cannot reach %s: %s", s.product(), mistake)
		}
		return nil, nil, fmt.Errorf("cannot reach %s at %s: %w", s.product(), s.base, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, nil, fmt.Errorf("response of %s at %s interrupted: %w", s.product(), s.base, err)
	}
	return resp, body, nil
}

func (s *nacosSource) loginPath() string {
	return s.path("/v1/auth/users/login", "/v3/auth/user/login")
}

// logIn requests a token if there is a password and no valid token.
func (s *nacosSource) logIn(ctx context.Context) error {
	s.loggingIn.Lock()
	defer s.loggingIn.Unlock()
	s.mu.Lock()
	valid := s.password == "" || s.token != "" && clock.Mono().Before(s.expires)
	s.mu.Unlock()
	if valid {
		return nil
	}
	asked := clock.Mono()
	status, body, err := s.send(ctx, http.MethodPost, s.loginPath(), nil, url.Values{"username": {s.user}, "password": {s.password}})
	if err != nil {
		return err
	}
	if status > http.StatusInternalServerError {
		return &sourceError{status, fmt.Sprintf("Nacos at %s is unavailable: the login returned status %d", s.base, status)}
	}
	var granted struct {
		AccessToken string
		TokenTTL    int64
	}
	if status != http.StatusOK || json.Unmarshal(body, &granted) != nil || granted.AccessToken == "" {
		// For some seconds after its start, Nacos refuses logins, but already serves clients that have a token.
		isStarting := s.isNotReady(ctx)
		if (isStarting || s.isRecovering()) && s.postponeLogin() {
			return nil
		}
		if isStarting {
			return &sourceError{http.StatusServiceUnavailable, fmt.Sprintf("Nacos at %s is starting, or can't reach its database", s.base)}
		}
		if s.isRecovering() {
			return &sourceError{http.StatusForbidden, fmt.Sprintf("Nacos at %s may still be starting: it refused the login of %s (status %d)", s.base, s.user, status)}
		}
		// Nacos answers a wrong password with 403 or 500, depending on the version.
		return &sourceError{http.StatusForbidden, fmt.Sprintf("Nacos at %s refused the login of %s (status %d): check the user and NACOS_PASSWORD", s.base, s.user, status)}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token = granted.AccessToken
	lifetime := time.Duration(granted.TokenTTL) * time.Second
	s.expires = asked.Add(lifetime * 3 / 4)
	s.validUntil = asked.Add(lifetime)
	return nil
}

// isNotReady reports whether the server says that it isn't ready. Nacos 3 does so with the status 200.
func (s *nacosSource) isNotReady(ctx context.Context) bool {
	status, body, _ := s.send(ctx, http.MethodGet, s.path("/v1/console/health/readiness", "/v3/admin/core/state/readiness"), nil, nil)
	var result struct{ Code int }
	_ = json.Unmarshal(body, &result) // v1 responds with plain text
	return status == http.StatusInternalServerError || status == http.StatusServiceUnavailable || status == http.StatusOK && result.Code != 0
}

// postponeLogin keeps the token for another second. It returns false if the token isn't valid that long.
func (s *nacosSource) postponeLogin() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := clock.Mono().Add(time.Second)
	if s.token == "" || !next.Before(s.validUntil) {
		return false
	}
	s.expires = next
	return true
}

// get sends a GET request and decodes the result into out. If the object doesn't exist, it returns false.
func (s *nacosSource) get(ctx context.Context, path string, query url.Values, out any) (found bool, err error) {
	status, body, err := s.fetch(ctx, path, query)
	if err != nil {
		return false, err
	}
	return s.decode(status, body, path, out)
}

// fetch sends a GET request with a valid login, and returns the status and the body.
func (s *nacosSource) fetch(ctx context.Context, path string, query url.Values) (int, []byte, error) {
	for try := 1; ; try++ {
		if err := s.logIn(ctx); err != nil {
			return 0, nil, err
		}
		status, body, err := s.send(ctx, http.MethodGet, path, query, nil)
		denied := status == http.StatusForbidden || status == http.StatusUnauthorized
		if !denied || s.password == "" || try > 1 {
			return status, body, err
		}
		s.mu.Lock()
		s.token = "" // expired, or signed by a server that was replaced
		s.mu.Unlock()
	}
}

// decode decodes a response. Results are either bare or in an envelope whose code is 0 or 200.
func (s *nacosSource) decode(status int, body []byte, path string, out any) (found bool, err error) {
	var envelope struct {
		Code *int
		Data json.RawMessage
	}
	enveloped := json.Unmarshal(body, &envelope) == nil && envelope.Code != nil
	const notFound = 20004
	switch {
	case enveloped && *envelope.Code == notFound:
		return false, nil
	case status == http.StatusForbidden || status == http.StatusUnauthorized:
		hint := "set the user with --source-user and the password in NACOS_PASSWORD"
		if s.password != "" {
			hint = "the user " + s.user + " must be an administrator there"
		}
		return false, &sourceError{status, fmt.Sprintf("Nacos at %s refused access: %s", s.base, hint)}
	case status != http.StatusOK || enveloped && *envelope.Code != 0 && *envelope.Code != http.StatusOK:
		return false, &sourceError{status, fmt.Sprintf("Nacos at %s: GET %s returned status %d: %s", s.base, path, status, causeIn(body))}
	case enveloped:
		body = envelope.Data
	}
	if len(body) == 0 || string(body) == "null" {
		return false, nil
	}
	if err := json.Unmarshal(body, out); err != nil {
		return false, fmt.Errorf("unexpected response of %s to GET %s, is it a Nacos server? %w", s.base, path, err)
	}
	return true, nil
}

// causeIn returns the cause that an error response names.
func causeIn(body []byte) string {
	var e struct{ Message, Data string } // Nacos 3 has the details in Data
	_ = json.Unmarshal(body, &e)         // v1 responds with plain text
	text := cmp.Or(e.Message, strings.TrimSpace(string(body[:min(len(body), 200)])))
	if e.Data != "" {
		text += ": " + e.Data
	}
	return text
}

// namespaces returns all namespaces, including the default one.
func (s *nacosSource) namespaces(ctx context.Context) ([]sourceNamespace, error) {
	var rows []struct{ Namespace, NamespaceShowName, NamespaceDesc string }
	path := s.path("/v1/console/namespaces", "/v3/admin/core/namespace/list")
	found, err := s.get(ctx, path, nil, &rows)
	if err == nil && !found {
		return nil, fmt.Errorf("empty response of %s to GET %s, is it a Nacos server?", s.base, path)
	}
	if _, refused := refusalOf(err); refused && !s.v3 {
		return nil, fmt.Errorf("%w\nUse the address that applications connect to, usually with port 8848, not that of the console", err)
	}
	if err != nil {
		return nil, err
	}
	all := []sourceNamespace{{ID: resource.DefaultNamespace}}
	for _, r := range rows {
		if r.Namespace != "" && r.Namespace != resource.DefaultNamespace {
			all = append(all, sourceNamespace{r.Namespace, r.NamespaceShowName, r.NamespaceDesc})
		}
	}
	return all, nil
}

// in adds a namespace to the parameters of a request. Nacos up to 2.x calls the default namespace "".
func (s *nacosSource) in(namespace string, query url.Values) url.Values {
	switch {
	case s.v3:
		query.Set("namespaceId", namespace)
	case namespace == resource.DefaultNamespace:
		query.Set("tenant", "")
	default:
		query.Set("tenant", namespace)
	}
	return query
}

// config returns a configuration, or nil if it doesn't exist.
func (s *nacosSource) config(ctx context.Context, k resource.ConfigKey) (*sourceConfig, error) {
	query, c := s.ofConfig(k), &sourceConfig{}
	if !s.v3 {
		query.Set("show", "all")
	}
	found, err := s.get(ctx, s.configPath(), query, c)
	if refused, ok := errors.AsType[*sourceError](err); ok && refused.Status == http.StatusNotFound {
		return nil, nil
	}
	if err != nil || !found {
		return nil, err
	}
	return c, nil
}
