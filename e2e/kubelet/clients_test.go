//go:build kubelet

package kubelet

import (
	"context"
	"crypto/md5"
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
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

const configs = "/nacos/v1/cs/configs"

var dialer = &net.Dialer{Timeout: 5 * time.Second}

// direct opens a connection for each request, so that the requests reach all pods of the Service.
var direct = &http.Client{
	Timeout:   await.Limit,
	Transport: &http.Transport{DisableKeepAlives: true, DialContext: dialer.DialContext},
}

// statusError is a response other than 200.
type statusError struct {
	status int
	body   string
}

func (e *statusError) Error() string { return fmt.Sprintf("status %d: %.300s", e.status, e.body) }

func hasStatus(err error, status int) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && e.status == status
}

// send sends a GET request, or a POST request if there is a form. The token may be empty.
func send(ctx context.Context, client *http.Client, address, token string, form url.Values) (string, error) {
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Long-Pulling-Timeout", "10000")
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if res.StatusCode != http.StatusOK {
		return "", &statusError{res.StatusCode, string(body)}
	}
	return string(body), err
}

// clients are a writer that publishes rising numbers through the Service, and a listener that follows them. Neither hides a
// failure by retrying.
type clients struct {
	c              *cluster
	url, password  string
	token          atomic.Value // a string
	sent, received atomic.Int64

	mu        sync.Mutex
	requests  int
	failures  []string
	backwards []string
}

func (c *cluster) startClients() *clients {
	c.t.Helper()
	l := &clients{c: c, url: c.serviceURL(), password: c.password}
	ctx := c.t.Context()
	// The clients have their own user, because a password reset revokes the administrator's tokens.
	c.awaitOutput("nacre put g/kept --content kept --server "+l.url, "")
	c.must("nacre user add app public=rw --server " + l.url)
	c.until(func() error { return errors.Join(l.login(ctx), l.write(ctx)) })
	var running sync.WaitGroup
	running.Go(func() { l.repeat(ctx, "writer", l.write) })
	running.Go(func() { l.repeat(ctx, "listener", l.listen) })
	c.t.Cleanup(running.Wait)
	return l
}

func (l *clients) repeat(ctx context.Context, name string, step func(context.Context) error) {
	for range time.Tick(400 * time.Millisecond) {
		err := step(ctx)
		if ctx.Err() != nil {
			return
		}
		if hasStatus(err, http.StatusForbidden) { // a new cluster key invalidates the token
			err = errors.Join(err, l.login(ctx))
		}
		l.mu.Lock()
		l.requests++
		if err != nil {
			l.failures = append(l.failures, fmt.Sprintf("%s %s: %v", time.Now().Format(time.TimeOnly), name, err))
		}
		l.mu.Unlock()
	}
}

func (l *clients) login(ctx context.Context) error {
	var answer struct{ AccessToken string }
	text, err := send(ctx, direct, l.url+"/nacos/v1/auth/login", "", url.Values{"username": {"app"}, "password": {l.password}})
	if err != nil {
		return err
	}
	err = json.Unmarshal([]byte(text), &answer)
	l.token.Store(answer.AccessToken)
	return err
}

func (l *clients) call(ctx context.Context, client *http.Client, path string, form url.Values) (string, error) {
	token, _ := l.token.Load().(string)
	return send(ctx, client, l.url+path, token, form)
}

func (l *clients) write(ctx context.Context) error {
	_, err := l.call(ctx, direct, configs, url.Values{"dataId": {"counter"}, "group": {"g"}, "content": {fmt.Sprint(l.sent.Add(1))}})
	return err
}

// listen polls any pod, and reads the change over the same connection. A read at another pod may lag: see
// docs/reference/clusters.md#applications-that-change-nodes.
func (l *clients) listen(ctx context.Context) error {
	onePod := &http.Client{Timeout: await.Limit, Transport: &http.Transport{DialContext: dialer.DialContext}}
	defer onePod.CloseIdleConnections()
	before := l.received.Load()
	entry := fmt.Sprintf("counter\x02g\x02%x\x01", md5.Sum(fmt.Append(nil, before)))
	changed, err := l.call(ctx, onePod, configs+"/listener", url.Values{"Listening-Configs": {entry}})
	if err != nil || strings.TrimSpace(changed) == "" {
		return err
	}
	text, err := l.call(ctx, onePod, configs+"?group=g&dataId=counter", nil)
	if err != nil && !hasStatus(err, http.StatusNotFound) {
		return err
	}
	now, _ := strconv.ParseInt(text, 10, 64) // a deleted file counts as 0
	l.mu.Lock()
	defer l.mu.Unlock()
	l.received.Store(now)
	if now < before {
		l.backwards = append(l.backwards, fmt.Sprintf("%s from %d to %d", time.Now().Format(time.TimeOnly), before, now))
	}
	return err
}

// cost is what a procedure may cost the clients.
type cost struct {
	mayFail   bool
	stepsBack int
}

var (
	free    = cost{}
	outage  = cost{mayFail: true}
	restore = cost{mayFail: true, stepsBack: 1}
)

// verify waits until n pods work, and calls judge.
func (l *clients) verify(n int, allowed cost) {
	l.c.t.Helper()
	l.c.awaitMembers(n)
	l.judge(allowed)
}

// judge waits until the clients work, and checks what they have seen since the last call.
func (l *clients) judge(allowed cost) {
	t := l.c.t
	t.Helper()
	marker := l.sent.Load()
	await.True(t, "the listener receives a new write", func() bool { return l.received.Load() > marker })
	l.c.awaitOutput("nacre get g/kept --server "+l.url, "kept")

	l.mu.Lock()
	defer l.mu.Unlock()
	t.Logf("%d of %d requests failed, %d steps backwards", len(l.failures), l.requests, len(l.backwards))
	if len(l.failures) > 0 && !allowed.mayFail {
		t.Errorf("failures:\n%s", strings.Join(l.failures, "\n"))
	}
	if len(l.backwards) > allowed.stepsBack {
		t.Errorf("steps backwards: %q", l.backwards)
	}
	l.requests = 0
	l.failures = nil
	l.backwards = nil
}
