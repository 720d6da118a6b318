package watch

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Answers of a scripted node, other than the texts of streams.
const (
	refusal = `{"error":{"kind":"unavailable","code":"unavailable","message":"the database is down"}}`
	change  = "id: 8.0-00000002\nevent: config.published\ndata: {\"dataId\":\"a\"}\n\n"
)

// scriptedNode gives one answer to each request, and then empty streams. It returns the flags that select it, and a function
// that returns the parameters `after` so far.
func scriptedNode(t *testing.T, answers ...string) (client.ServerFlags, func() []string) {
	var mu sync.Mutex
	var positions []string
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if len(positions) >= len(answers) {
			return
		}
		answer := answers[len(positions)]
		positions = append(positions, r.FormValue("after"))
		if answer == refusal {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(node.Close)
	return client.ServerFlags{Server: node.URL}, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(positions)
	}
}

func TestHelloIsPrintedOnceWithTheFirstPosition(t *testing.T) {
	t.Parallel()
	for isJSON, want := range map[bool]string{true: `{"kind":"hello","position":"7.0-00000001"}`, false: "hello             position 7.0-00000001"} {
		flags, positions := scriptedNode(t, "id: 7.0-00000001\n\n", "id: 7.0-00000001\n\n"+change)
		out, _ := runWatch(t, 2, Cmd{Hello: true, JSON: isJSON, ServerFlags: flags}, nil)
		first, rest, _ := strings.Cut(out, "\n")
		if !strings.HasSuffix(first, want) || strings.Contains(rest, "hello") {
			t.Errorf("printed %q, want %q and then the change", out, want)
		}
		if got := positions(); !slices.Equal(got, []string{"now", "7.0-00000001"}) {
			t.Errorf("the streams started after %q, want now and the printed position", got)
		}
	}
}

func TestHelloNeedsPositions(t *testing.T) {
	t.Parallel()
	for _, c := range []Cmd{{Hello: true, Since: "0"}, {Hello: true, Kind: "server"}} {
		filter, _ := feed.ParseFilter("", c.Kind, "")
		if err := c.checkStart(&filter); command.ExitCode(err) != command.ExitUsage {
			t.Errorf("--hello with --since %q and --kind %q returned %v, want a usage error", c.Since, c.Kind, err)
		}
	}
}

func TestWatchPrintsWhyAStreamFails(t *testing.T) {
	t.Parallel()
	flags, _ := scriptedNode(t, "id: 7.0-00000001\n\n: closing: this node is disconnected\n", refusal, refusal, change)
	_, stderr := runWatch(t, 1, Cmd{ServerFlags: flags}, nil)
	for _, reason := range []string{"reconnecting: this node is disconnected\n", "the database is down"} {
		if strings.Count(stderr, reason) != 1 {
			t.Errorf("standard error is %q, want %q once", stderr, reason)
		}
	}
}

func TestBackoffGrowsUntilAStreamWorks(t *testing.T) {
	t.Parallel()
	delays := timing{minBackoff: time.Second, maxBackoff: 5 * time.Second}
	for _, tt := range []struct {
		name       string
		last, want time.Duration
		attempt    attempt
	}{
		{name: "first failure", want: time.Second},
		{name: "refused", last: time.Second, want: 2 * time.Second},
		{name: "refused after a long wait", last: time.Second, attempt: attempt{took: time.Minute}, want: 2 * time.Second},
		{name: "empty stream", last: 2 * time.Second, attempt: attempt{wasOpen: true}, want: 4 * time.Second},
		{name: "limit", last: 4 * time.Second, attempt: attempt{wasOpen: true}, want: 5 * time.Second},
		{name: "stream with events", last: 4 * time.Second, attempt: attempt{wasOpen: true, events: 1}, want: time.Second},
		{name: "quiet stream that lasted", last: 4 * time.Second, attempt: attempt{wasOpen: true, took: time.Minute}, want: time.Second},
	} {
		if got := delays.nextPause(tt.last, tt.attempt); got != tt.want {
			t.Errorf("%s: the pause after %v is %v, want %v", tt.name, tt.last, got, tt.want)
		}
	}
}
