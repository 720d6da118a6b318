//nacre:test norace

package watch

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/nacre"
)

// testFeed serves the real feed through the real API on its own port.
type testFeed struct {
	*feed.Feed
	Addr string
	// stop ends the server before the test ends.
	stop func()
}

func NewTestFeed(t *testing.T, size int) *testFeed {
	t.Helper()
	h := &testFeed{Feed: feed.New(clock.System{}, size)}
	h.NumberFor(rand.Text()) // feeds that start in the same millisecond would have the same numbers
	h.Open()
	h.serve(t)
	return h
}

// serve opens a port for the feed, until the test ends.
func (h *testFeed) serve(t *testing.T) {
	t.Helper()
	draining, drain := context.WithCancel(context.Background())
	app := fiber.New(fiber.Config{Immutable: true, DisableStartupMessage: true})
	namespaces, _ := namespace.New(clock.System{}, namespace.Options{Used: func() []string { return []string{"dev"} }})
	configs, _ := config.New(clock.System{}, config.Options{})
	nacre.Register(app, nacre.Deps{Deps: nacos.Deps{
		Ops: ops.New(ops.Deps{Feed: h.Feed, Namespaces: namespaces, Configs: configs}), ClientIP: (*fiber.Ctx).IP,
		Clock: clock.System{}, Log: slog.New(slog.DiscardHandler),
	}, Draining: draining})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- app.Listener(l) }()
	h.Addr = l.Addr().String()
	h.stop = sync.OnceFunc(func() {
		drain()
		if err := app.ShutdownWithTimeout(await.Limit); err != nil {
			t.Error(err)
		}
		_ = l.Close() // Shutdown does nothing if the server has not started yet
		<-done
	})
	t.Cleanup(h.stop)
}

// cuttingProxy proxies connections to addr and cuts each one mid-line after the given number of response bytes.
func cuttingProxy(t *testing.T, addr string, after int64) (string, func() int) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var group sync.WaitGroup
	var mu sync.Mutex
	cuts := 0
	group.Go(func() {
		for {
			from, err := l.Accept()
			if err != nil {
				return
			}
			group.Go(func() {
				defer from.Close()
				to, err := net.Dial("tcp", addr)
				if err != nil {
					t.Error(err)
					return
				}
				defer to.Close()
				group.Go(func() { _, _ = io.Copy(to, from); to.Close() })
				if n, _ := io.CopyN(from, to, after); n == after {
					mu.Lock()
					cuts++
					mu.Unlock()
				}
			})
		}
	})
	t.Cleanup(func() { l.Close(); group.Wait() })
	return l.Addr().String(), func() int {
		mu.Lock()
		defer mu.Unlock()
		return cuts
	}
}

// lineCounter is a writer that closes the channel `full` once it has received `want` lines.
type lineCounter struct {
	mu   sync.Mutex
	b    bytes.Buffer
	n    int
	want int
	full chan struct{}
}

func newLineCounter(want int) *lineCounter {
	return &lineCounter{want: want, full: make(chan struct{})}
}

func (l *lineCounter) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.n += bytes.Count(p, []byte("\n"))
	if l.want > 0 && l.n >= l.want {
		close(l.full)
		l.want = 0
	}
	return l.b.Write(p)
}

func (l *lineCounter) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// runWatch runs the command until it has printed `want` lines, and returns its stdout and stderr.
func runWatch(t *testing.T, want int, c Cmd, begun func()) (stdout, stderr string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out, errOut := newLineCounter(want), newLineCounter(0)
	if c.timing == (timing{}) {
		c.timing = timing{minBackoff: time.Millisecond, maxBackoff: 10 * time.Millisecond, idleTimeout: await.Limit}
	}
	done := make(chan error, 1)
	env := &command.Env{Stdout: out, Stderr: errOut}
	env.Start(ctx)
	defer env.Close()
	go func() { done <- c.Run(env) }()
	if begun != nil {
		begun()
	}
	select {
	case <-out.full:
	case err := <-done:
		t.Fatalf("it ended with %v; stderr:\n%s", err, errOut)
	case <-time.After(await.Limit):
		t.Fatalf("%d of %d lines after %v; stderr:\n%s", strings.Count(out.String(), "\n"), want, await.Limit, errOut)
	}
	cancel()
	if err := <-done; err != nil {
		t.Errorf("interrupted, it ended with %v", err)
	}
	return out.String(), errOut.String()
}

func TestWatchPrintsEventsExactlyOnceAcrossReconnects(t *testing.T) {
	t.Parallel()
	const n = 10_000
	h := NewTestFeed(t, 0)
	addr, cuts := cuttingProxy(t, h.Addr, 150_001)
	start := h.Last()
	out, _ := runWatch(t, n, Cmd{Since: strconv.FormatUint(start, 10), JSON: true, ServerFlags: client.ServerFlags{Server: "http://" + addr}}, func() {
		for i := range n {
			h.Append(feed.Event{Kind: feed.ConfigPublished, Namespace: "public", Group: "DEFAULT_GROUP", DataID: fmt.Sprint(i)})
		}
	})
	i := 0
	for line := range strings.Lines(out) {
		var e feed.Event
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		if e.DataID != fmt.Sprint(i) || e.Seq != start+1+uint64(i) {
			t.Fatalf("event %d is %s, number %d", i, e.DataID, e.Seq-start)
		}
		i++
	}
	if i != n || cuts() < 5 {
		t.Errorf("%d events across %d cuts", i, cuts())
	}
}

func TestWatchPrintsOneLinePerEvent(t *testing.T) {
	t.Parallel()
	h := NewTestFeed(t, 0)
	for _, e := range []feed.Event{
		{Kind: feed.ConfigPublished, Namespace: "dev", Group: "g", DataID: "app.yaml", Revision: 42, User: "alice", IP: "10.0.0.7", Gray: ""},
		{Kind: feed.GrayStarted, Namespace: "dev", Group: "g", DataID: "app.yaml", Gray: "beta", Revision: 43},
		{Kind: feed.ConfigInSync, Namespace: "dev", Group: "g", DataID: "app.yaml", InSync: 14, Listeners: 14},
		{Kind: feed.ClientBehind, ClientID: "17_10.0.0.9_5", App: "shop\x1b[31m", Namespace: "dev", Group: "g", DataID: "app.yaml"},
		{Kind: feed.ServerState, Text: "ready"},
	} {
		h.Append(e)
	}
	out, stderr := runWatch(t, 5, Cmd{Since: "0", ServerFlags: client.ServerFlags{Server: "http://" + h.Addr}}, nil)
	got := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	for i, want := range []string{
		"config.published  dev/g/app.yaml  revision 42  by alice  from 10.0.0.7",
		"gray.started      dev/g/app.yaml  canary beta  revision 43",
		"config.inSync     dev/g/app.yaml  14 of 14 in sync",
		"client.behind     dev/g/app.yaml  client 17_10.0.0.9_5  of shop\uFFFD[31m",
		"server.state      ready",
	} {
		if !strings.HasSuffix(got[i], "  "+want) {
			t.Errorf("line %d is %q, want %q", i, got[i], want)
		}
	}
	if want := fmt.Sprintf("to continue from here: --since %d\n", h.Last()); stderr != want {
		t.Errorf("stderr is %q, want %q", stderr, want)
	}
}

func TestWatchFiltersAndReportsGaps(t *testing.T) {
	t.Parallel()
	h := NewTestFeed(t, 10)
	begin := h.Last()
	for i := range 30 {
		h.Append(feed.Event{Kind: feed.ConfigPublished, Namespace: []string{"dev", "prod"}[i%2], Group: "g", DataID: fmt.Sprint("App", i)})
		h.Append(feed.Event{Kind: feed.ClientConnected, Namespace: "dev", ClientID: "app"})
	}
	since := strconv.FormatUint(begin, 10)
	server := client.ServerFlags{Server: "http://" + h.Addr}
	out, stderr := runWatch(t, 1, Cmd{Since: since, Namespace: "dev", Kind: "config", Text: "aPP28", ServerFlags: server}, nil)
	if !strings.Contains(out, "dev/g/App28") || strings.Count(out, "\n") != 1 {
		t.Errorf("stdout:\n%s", out)
	}
	if !strings.Contains(stderr, "the node has dropped 50 events") {
		t.Errorf("stderr:\n%s", stderr)
	}
	out, _ = runWatch(t, 2, Cmd{Since: since, Text: "aPP28", JSON: true, ServerFlags: server}, nil)
	if !strings.HasPrefix(out, `{"kind":"gap","missed":50}`) {
		t.Errorf("stdout with --json:\n%s", out)
	}
}

// A script that reads its files again after each line must get a line for what happened between two nodes.
func TestWatchWithNumbersReportsGapWhenItChangesNodes(t *testing.T) {
	t.Parallel()
	first, second := NewTestFeed(t, 0), NewTestFeed(t, 0)
	first.Append(feed.Event{Kind: feed.ConfigPublished, DataID: "received"})
	second.Append(feed.Event{Kind: feed.ConfigPublished, DataID: "missed"})
	ctx, cancel := context.WithCancel(t.Context())
	out := newLineCounter(0)
	env := &command.Env{Stdout: out, Stderr: io.Discard}
	env.Start(ctx)
	defer env.Close()
	c := Cmd{Since: "0", JSON: true, ServerFlags: client.ServerFlags{Server: "http://" + first.Addr + "," + second.Addr}}
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() {
		if err := c.Run(env); err != nil {
			t.Error(err)
		}
	})
	awaitOutput := func(text string) {
		t.Helper()
		await.True(t, "the output has "+text, func() bool { return strings.Contains(out.String(), text) })
	}

	awaitOutput(`"received"`)
	first.stop()
	awaitOutput(`{"kind":"gap","missed":1}`)
	second.Append(feed.Event{Kind: feed.ConfigPublished, DataID: "after"})
	awaitOutput(`"after"`)

	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 4 || !strings.Contains(lines[1], `"gap"`) || !strings.Contains(lines[2], `"dataId":"missed"`) {
		t.Errorf("want the first node's event, a gap, and the second node's two events, got:\n%s", out)
	}
}

func TestWatchGivesNoCountForAnotherNodesNumber(t *testing.T) {
	t.Parallel()
	h := NewTestFeed(t, 0)
	h.Append(feed.Event{Kind: feed.ServerState, Text: "ready"})

	_, stderr := runWatch(t, 1, Cmd{Since: "1", ServerFlags: client.ServerFlags{Server: "http://" + h.Addr}}, nil)

	if !strings.Contains(stderr, "events may be missing or repeated") || strings.Contains(stderr, "1 event") {
		t.Errorf("stderr:\n%s", stderr)
	}
}

// The first connection delivers the starting sequence number, so no event is missed before the reconnect. A filter that
// selects no changes uses numbers, because positions wouldn't resume its events.
func TestWatchReconnectsAfterIdleTimeout(t *testing.T) {
	t.Parallel()
	h := NewTestFeed(t, 0)
	stuck, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var group sync.WaitGroup
	defer group.Wait()
	defer stuck.Close()
	group.Go(func() { // the first connection stalls after the headers; later ones get the feed
		first, err := stuck.Accept()
		if err != nil {
			return
		}
		defer first.Close()
		if _, err := http.ReadRequest(bufio.NewReader(first)); err != nil {
			t.Error(err)
			return
		}
		_, _ = io.WriteString(first, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\nid: "+strconv.FormatUint(h.Last(), 10)+"\n\n")
		h.Append(feed.Event{Kind: feed.ServerState, Text: "there"})
		for {
			from, err := stuck.Accept()
			if err != nil {
				return
			}
			group.Go(func() {
				defer from.Close()
				to, err := net.Dial("tcp", h.Addr)
				if err != nil {
					return
				}
				defer to.Close()
				group.Go(func() { _, _ = io.Copy(to, from); to.Close() })
				_, _ = io.Copy(from, to)
			})
		}
	})
	c := Cmd{Kind: "server", ServerFlags: client.ServerFlags{Server: "http://" + stuck.Addr().String()}, timing: timing{minBackoff: time.Millisecond, maxBackoff: time.Millisecond, idleTimeout: 200 * time.Millisecond}}
	out, stderr := runWatch(t, 1, c, nil)
	if !strings.Contains(out, "there") || !strings.Contains(stderr, "reconnecting") {
		t.Errorf("stdout:\n%s\nstderr:\n%s", out, stderr)
	}
}

func FuzzServerSentEvents(f *testing.F) {
	f.Add([]byte("retry: 1000\n\nid: 5\nevent: a\ndata: x\ndata:y\r\n\n: z\n\nid:6\n\n"))
	f.Add([]byte("data\n\nid: \x00\n\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := newSSEReader(bytes.NewReader(b), func() {})
		for {
			e, err := r.next()
			if err != nil {
				return
			}
			if strings.ContainsAny(e.ID, "\n\x00") || strings.Contains(e.Name, "\n") {
				t.Fatalf("%q", e)
			}
		}
	})
}

func TestServerSentEventsAreParsed(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	r := newSSEReader(strings.NewReader("retry: 1\n\n: c\nid: 5\nevent: a\ndata: x\ndata:y\r\n\nid: 6\n\ndata: z\n\ndata: cut"), func() {})
	for _, want := range []sseEvent{{"5", "a", "x\ny"}, {"6", "", ""}, {"6", "", "z"}} {
		if got, err := r.next(); err != nil || got != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
	if _, err := r.next(); err != io.EOF {
		t.Errorf("an event that is cut off ended with %v", err)
	}
	r = newSSEReader(strings.NewReader("data: "+strings.Repeat("x", 2*maxSSE)), func() {})
	if _, err := r.next(); err == nil || !strings.Contains(err.Error(), "bytes") {
		t.Errorf("a long line ended with %v", err)
	}
}

func TestEventsNameTheirSubject(t *testing.T) {
	for want, e := range map[string]feed.Event{
		"dev/g/orders":                       {Kind: feed.ServiceAppeared, Namespace: "dev", Group: "g", Service: "orders"},
		"dev/g/orders  instance 10.0.0.1:80": {Kind: feed.InstanceUp, Namespace: "dev", Group: "g", Service: "orders", Instance: "10.0.0.1:80"},
		"namespace dev":                      {Kind: feed.NamespaceCreated, Namespace: "dev"},
		"lock nightly":                       {Kind: feed.LockAcquired, Lock: "nightly"},
		"request 7":                          {Kind: feed.RequestOpened, Request: 7},
	} {
		if got := describeEvent(&e); !strings.HasSuffix(got, want) {
			t.Errorf("%q does not end with %q", got, want)
		}
	}
}
