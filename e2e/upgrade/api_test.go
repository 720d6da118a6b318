package upgrade

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

const adminPassword = "correct horse battery 7"

var httpClient = &http.Client{Timeout: 35 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}

var errUnavailable = errors.New("unavailable")

// request sends a request with an access token and returns the body of the response. It sends url.Values as a form, any
// other body as JSON. The error is errUnavailable if a retry may succeed.
func request(ctx context.Context, token, method, target string, body any) (string, error) {
	var payload []byte
	kind := "application/json"
	switch b := body.(type) {
	case nil:
	case url.Values:
		payload, kind = []byte(b.Encode()), "application/x-www-form-urlencoded"
	default:
		var err error
		if payload, err = json.Marshal(b); err != nil {
			return "", err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(payload))
	if err != nil {
		return "", err
	}
	req.Header.Set("accessToken", token)
	if body != nil {
		req.Header.Set("Content-Type", kind)
	}
	res, err := httpClient.Do(req)
	if err != nil {
		return "", fmt.Errorf("%w: %w", errUnavailable, err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	switch {
	case err != nil:
		return "", fmt.Errorf("%w: %w", errUnavailable, err)
	case res.StatusCode == http.StatusServiceUnavailable:
		return "", fmt.Errorf("%w: %s", errUnavailable, text)
	case res.StatusCode >= 300:
		return "", fmt.Errorf("%s %s: %d %s", method, target, res.StatusCode, text)
	}
	return string(text), nil
}

// must sends a request and fails the test if it doesn't succeed. It retries for 20 s while the node is unavailable, for
// example during an election.
func must(t *testing.T, token, method, target string, body any) string {
	t.Helper()
	var out string
	until(t, 20*time.Second, func() (err error) {
		if out, err = request(t.Context(), token, method, target, body); err != nil && !errors.Is(err, errUnavailable) {
			t.Fatal(err)
		}
		return err
	})
	return out
}

// login returns an access token, which is valid on all nodes.
func login(t *testing.T, base, user, password string) string {
	t.Helper()
	var answer struct{ AccessToken string }
	text := must(t, "", http.MethodPost, base+"/nacos/v1/auth/login", url.Values{"username": {user}, "password": {password}})
	if err := json.Unmarshal([]byte(text), &answer); err != nil || answer.AccessToken == "" {
		t.Fatalf("login as %s: %v %s", user, err, text)
	}
	return answer.AccessToken
}

// values builds a form from alternating names and values.
func values(pairs ...string) url.Values {
	v := make(url.Values, len(pairs)/2)
	for i := 0; i < len(pairs); i += 2 {
		v.Set(pairs[i], pairs[i+1])
	}
	return v
}

// until repeats condition every 20 ms until it returns nil. After limit, the test fails with its last error.
func until(t *testing.T, limit time.Duration, condition func() error) {
	t.Helper()
	for from := time.Now(); ; {
		err := condition()
		if err == nil {
			return
		}
		if time.Since(from) > limit {
			t.Fatalf("after %v: %v", limit, err)
		}
		sleep(t.Context(), 20*time.Millisecond)
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// errorLines returns the lines of a log that contain errors or panics.
func errorLines(log string) (lines []string) {
	for line := range strings.Lines(log) {
		if strings.Contains(line, "level=ERROR") || strings.Contains(line, "panic") {
			lines = append(lines, line)
		}
	}
	return lines
}
