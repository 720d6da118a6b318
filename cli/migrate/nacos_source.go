package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
)

// nacosSource reads configurations from a running Nacos server. It uses the v3 API if the server has one, because
// Nacos 3 disables most of the v1 API by default, and otherwise v1.
type nacosSource struct {
	base           string // with the context path
	http           *http.Client
	user, password string
	v3             bool

	mu      sync.Mutex
	token   string
	expires time.Time // when to log in again, as clock.Mono
}

// sourceNamespace is a namespace of the source. The default namespace has the ID public.
type sourceNamespace struct{ ID, Name, Desc string }

// sourceStamp is a fingerprint for detecting changes at the source. Its time is only as precise as the source's
// database, which may store whole seconds. Nacos 1.x lists no times, so attribute-only changes go unnoticed there.
type sourceStamp struct {
	ModifiedMs int64
	MD5        string
}

// sourceConfig is a configuration of the source.
type sourceConfig struct {
	Content, MD5, EncryptedDataKey      string
	Type, AppName, Desc                 string
	Use, Effect, Schema                 string
	ConfigTags                          string
	Group, GroupName, DataID, Namespace string
	LastModified, ModifyTime            int64
}

func (s *sourceConfig) tags() []string {
	tags := []string{}
	for tag := range strings.SplitSeq(s.ConfigTags, ",") {
		if tag = strings.TrimSpace(tag); tag != "" {
			tags = append(tags, tag)
		}
	}
	return tags
}

// sourceError is a response of the source that is not a success.
type sourceError struct {
	Status int
	Text   string
}

// Error implements error.
func (e *sourceError) Error() string { return e.Text }

// openNacos connects to a Nacos server and detects which API it has. address can be the server address from an
// application's settings, with or without http:// and the context path, or the address of the console.
func openNacos(ctx context.Context, address, user, password string, t http.RoundTripper) (*nacosSource, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.Contains(u.Host, ",") {
		return nil, command.Usage("%q is not the address of a Nacos server, such as http://nacos.example.com:8848", address)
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
	s := &nacosSource{base: u.Scheme + "://" + u.Host + cmp.Or(path, "/nacos"), http: &http.Client{Transport: t, Timeout: time.Minute}, user: user, password: password}
	status, _, err := s.send(ctx, http.MethodGet, "/v3/admin/core/state/liveness", nil, nil)
	if err != nil {
		return nil, err
	}
	s.v3 = status == http.StatusOK
	return s, nil
}

// send sends a request and returns the status and the body.
func (s *nacosSource) send(ctx context.Context, method, path string, query, form url.Values) (int, []byte, error) {
	address := s.base + path
	if len(query) > 0 {
		address += "?" + query.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(form.Encode()))
	if err != nil {
		return 0, nil, err
	}
	if form != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	s.mu.Lock()
	if s.token != "" {
		req.Header.Set("Authorization", "Bearer "+s.token)
	}
	s.mu.Unlock()
	resp, err := s.http.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err
		}
		return 0, nil, fmt.Errorf("cannot reach Nacos at %s: %w", s.base, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, nil, fmt.Errorf("response of Nacos at %s interrupted: %w", s.base, err)
	}
	return resp.StatusCode, body, nil
}

// logIn requests a token if there is a password and no valid token.
func (s *nacosSource) logIn(ctx context.Context) error {
	s.mu.Lock()
	valid := s.password == "" || s.token != "" && clock.Mono().Before(s.expires)
	s.mu.Unlock()
	if valid {
		return nil
	}
	path := s.path("/v1/auth/users/login", "/v3/auth/user/login")
	status, body, err := s.send(ctx, http.MethodPost, path, nil, url.Values{"username": {s.user}, "password": {s.password}})
	if err != nil {
		return err
	}
	var granted struct {
		AccessToken string
		TokenTTL    int64
	}
	if status != http.StatusOK || json.Unmarshal(body, &granted) != nil || granted.AccessToken == "" {
		// Nacos answers a wrong password with 403 or 500, depending on the version.
		return &sourceError{http.StatusForbidden, fmt.Sprintf("Nacos at %s refused the login of %s (status %d): check the user and NACOS_PASSWORD", s.base, s.user, status)}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token, s.expires = granted.AccessToken, clock.Mono().Add(time.Duration(granted.TokenTTL)*time.Second*9/10)
	return nil
}

// get sends a GET request and decodes the result into out. If the object doesn't exist, it returns false.
func (s *nacosSource) get(ctx context.Context, path string, query url.Values, out any) (found bool, err error) {
	for try := 1; ; try++ {
		if err := s.logIn(ctx); err != nil {
			return false, err
		}
		status, body, err := s.send(ctx, http.MethodGet, path, query, nil)
		if err != nil {
			return false, err
		}
		if status == http.StatusForbidden && s.password != "" && try == 1 {
			s.mu.Lock()
			s.token = "" // expired, or signed by a server that was replaced
			s.mu.Unlock()
			continue
		}
		return s.decode(status, body, path, out)
	}
}

// decode decodes a response. Results are either bare or in an envelope whose code is 0 or 200.
func (s *nacosSource) decode(status int, body []byte, path string, out any) (found bool, err error) {
	var envelope struct {
		Code    *int
		Message string
		Data    json.RawMessage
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
		text := cmp.Or(envelope.Message, strings.TrimSpace(string(body[:min(len(body), 200)])))
		return false, &sourceError{status, fmt.Sprintf("Nacos at %s: GET %s returned status %d: %s", s.base, path, status, text)}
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

// namespaces returns all namespaces, including the default one.
func (s *nacosSource) namespaces(ctx context.Context) ([]sourceNamespace, error) {
	var rows []struct{ Namespace, NamespaceShowName, NamespaceDesc string }
	path := s.path("/v1/console/namespaces", "/v3/admin/core/namespace/list")
	_, err := s.get(ctx, path, nil, &rows)
	if refused, ok := errors.AsType[*sourceError](err); ok && !s.v3 && refused.Status != http.StatusForbidden && refused.Status != http.StatusUnauthorized {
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

// list returns the configurations of a namespace. One request returns all of them, without their contents.
func (s *nacosSource) list(ctx context.Context, namespace string) (map[resource.ConfigKey]sourceStamp, error) {
	path := s.path("/v1/cs/history/configs", "/v3/admin/cs/history/configs")
	var rows []sourceConfig
	_, err := s.get(ctx, path, s.in(namespace, url.Values{}), &rows)
	if refused, ok := errors.AsType[*sourceError](err); ok && !s.v3 && refused.Status != http.StatusForbidden && refused.Status < http.StatusInternalServerError {
		return s.search(ctx, namespace) // Nacos 1.x
	}
	if err != nil {
		return nil, err
	}
	all := make(map[resource.ConfigKey]sourceStamp, len(rows))
	for _, r := range rows {
		all[r.key(namespace)] = sourceStamp{max(r.LastModified, r.ModifyTime), r.MD5}
	}
	return all, nil
}

func (s *sourceConfig) key(namespace string) resource.ConfigKey {
	return resource.ConfigKey{Namespace: namespace, Group: cmp.Or(s.GroupName, s.Group), DataID: s.DataID}
}

// search is like list, for servers whose list responses always include the contents.
func (s *nacosSource) search(ctx context.Context, namespace string) (map[resource.ConfigKey]sourceStamp, error) {
	found, err := s.digests(ctx, namespace)
	all := make(map[resource.ConfigKey]sourceStamp, len(found))
	for k, r := range found {
		all[k] = sourceStamp{MD5: r.MD5}
	}
	return all, err
}

// digests returns the configurations of a namespace with MD5, type and application, but without contents. It is
// expensive with the v1 API, whose responses contain all contents.
func (s *nacosSource) digests(ctx context.Context, namespace string) (map[resource.ConfigKey]*sourceConfig, error) {
	path, query := "/v1/cs/configs", url.Values{"search": {"accurate"}, "dataId": {""}, "group": {""}, "pageSize": {"200"}}
	if s.v3 {
		path, query = "/v3/admin/cs/config/list", url.Values{"search": {"accurate"}, "dataId": {""}, "groupName": {""}, "pageSize": {"500"}}
	}
	all := make(map[resource.ConfigKey]*sourceConfig)
	for number, pages := 1, 1; number <= pages; number++ {
		var page struct {
			PagesAvailable int
			PageItems      []*sourceConfig
		}
		query.Set("pageNo", strconv.Itoa(number))
		if _, err := s.get(ctx, path, s.in(namespace, query), &page); err != nil {
			return nil, err
		}
		for _, r := range page.PageItems {
			if r.MD5 == "" {
				r.MD5 = source.MD5([]byte(r.Content))
			}
			r.Content = ""
			all[r.key(namespace)] = r
		}
		pages = page.PagesAvailable
	}
	return all, nil
}

// config returns a configuration, or nil if it doesn't exist.
func (s *nacosSource) config(ctx context.Context, k resource.ConfigKey) (*sourceConfig, error) {
	query, c := s.ofConfig(k), &sourceConfig{}
	if !s.v3 {
		query.Set("show", "all")
	}
	found, err := s.get(ctx, s.path("/v1/cs/configs", "/v3/admin/cs/config"), query, c)
	if refused, ok := errors.AsType[*sourceError](err); ok && refused.Status == http.StatusNotFound {
		return nil, nil
	}
	if err != nil || !found {
		return nil, err
	}
	return c, nil
}
