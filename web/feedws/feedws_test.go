package feedws_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/fasthttp/websocket"
	"github.com/gofiber/fiber/v2"
	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/feedws"
)

// The tests use the standard fasthttp server. Its goroutines for worker cleanup and the Date header keep running
// after it stops.
func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"))
}

type rig struct {
	feed *feed.Feed
	addr string
	stop context.CancelFunc
}

// start serves the feed on its own port from a bare Fiber app.
func start(t *testing.T, size int, change ...func(*feedws.Deps)) *rig {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	r := &rig{feed: feed.New(clock.System{}, size), stop: stop}
	r.feed.Open()
	o := ops.New(ops.Deps{Feed: r.feed})
	d := feedws.Deps{Draining: ctx, Subscribe: func(*fiber.Ctx) (*ops.Subscription, error) { return o.Feed.Subscribe(o.System()) }}
	for _, f := range change {
		f(&d)
	}
	app := fiber.New(fiber.Config{DisableStartupMessage: true, Immutable: true})
	feedws.Register(app, d)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r.addr = ln.Addr().String()
	done := make(chan error, 1)
	go func() { done <- app.Listener(ln) }()
	t.Cleanup(func() {
		stop()
		if err := app.ShutdownWithTimeout(await.Limit); err != nil {
			t.Error(err)
		}
		_ = ln.Close() // Shutdown does nothing if the server has not started yet
		<-done
	})
	return r
}

type message struct {
	Type        string
	First, Last uint64
	Events      []feed.Event
	Next        uint64
	Missed      uint64
	Count       int
	More        bool
}

func (r *rig) dial(t *testing.T, query string) *websocket.Conn {
	t.Helper()
	c, res, err := websocket.DefaultDialer.Dial("ws://"+r.addr+feedws.Path+query, nil)
	if err != nil {
		t.Fatalf("%v %+v", err, res)
	}
	t.Cleanup(func() { c.Close() })
	if m := read(t, c); m.Type != "hello" {
		t.Fatalf("%+v", m)
	}
	return c
}

// awaitReaders waits until the feed has n readers.
func (r *rig) awaitReaders(t *testing.T, n int) {
	t.Helper()
	await.True(t, fmt.Sprintf("the feed has %d readers", n), func() bool { now, _ := r.feed.Readers(); return int(now) == n })
}

func read(t *testing.T, c *websocket.Conn) message {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(await.Limit))
	var m message
	if err := c.ReadJSON(&m); err != nil {
		t.Fatal(err)
	}
	return m
}

func wantClosed(t *testing.T, c *websocket.Conn, code int, reason string) {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(await.Limit))
	for {
		_, _, err := c.ReadMessage()
		if err == nil {
			continue
		}
		var bye *websocket.CloseError
		if !errors.As(err, &bye) || bye.Code != code || !strings.Contains(bye.Text, reason) {
			t.Fatalf("the connection ended with %v, want %d and %q", err, code, reason)
		}
		return
	}
}

func TestEventsArriveExactlyOnceAcrossReconnects(t *testing.T) {
	t.Parallel()
	r := start(t, 1<<16)
	const events = 10_000
	first := r.feed.Last() + 1
	go func() {
		for i := range events {
			r.feed.Append(feed.Event{Kind: feed.ConfigPublished, DataID: fmt.Sprint(i)})
			if i%100 == 0 {
				time.Sleep(time.Millisecond) // not a wait: events that arrive while the reader reconnects
			}
		}
	}()
	at := first - 1
	for conns := 0; at < first+events-1; conns++ {
		c := r.dial(t, fmt.Sprintf("?since=%d", at))
		for range 5 { // read five messages, then drop the connection
			m := read(t, c)
			if m.Type != "events" {
				t.Fatalf("%+v", m)
			}
			for _, e := range m.Events {
				if at++; e.Seq != at || e.DataID != fmt.Sprint(at-first) {
					t.Fatalf("got event %d (%s), want %d", e.Seq, e.DataID, at)
				}
			}
			if at == first+events-1 {
				if conns < 3 {
					t.Errorf("only %d connections", conns)
				}
				return
			}
		}
		c.Close()
	}
}

func TestServerFiltersEvents(t *testing.T) {
	t.Parallel()
	r := start(t, 100)
	c := r.dial(t, "?namespace=dev&kind=config&text=shop")
	for _, e := range []feed.Event{
		{Kind: feed.ConfigPublished, Namespace: "public", DataID: "shop"}, {Kind: feed.ClientGone, Namespace: "dev", App: "shop"},
		{Kind: feed.ConfigPublished, Namespace: "dev", DataID: "other"}, {Kind: feed.ConfigPublished, Namespace: "dev", DataID: "Shop.yml"},
	} {
		r.feed.Append(e)
	}
	if m := read(t, c); len(m.Events) != 1 || m.Events[0].DataID != "Shop.yml" || m.Next != r.feed.Last() {
		t.Fatalf("%+v", m)
	}
	if err := c.WriteJSON(map[string]string{"type": "filter", "kinds": "client"}); err != nil {
		t.Fatal(err)
	}
	// The server reads frames in order, so its pong confirms the filter. The handler runs inside read.
	c.SetPongHandler(func(string) error {
		r.feed.Append(feed.Event{Kind: feed.ClientConnected})
		return nil
	})
	if err := c.WriteMessage(websocket.PingMessage, nil); err != nil {
		t.Fatal(err)
	}
	if m := read(t, c); m.Events[0].Kind != feed.ClientConnected {
		t.Fatalf("%+v", m)
	}
}

// The test changes the filter at the end of the pause. Events that were not withheld would have been sent
// under the old filter.
func TestPauseDelaysEventsWithoutLoss(t *testing.T) {
	t.Parallel()
	r := start(t, 100)
	c := r.dial(t, "")
	send := func(request string) {
		if err := c.WriteMessage(websocket.TextMessage, []byte(request)); err != nil {
			t.Fatal(err)
		}
	}
	send(`{"type":"pause"}`)
	// The server reads frames in order, so its pong confirms the pause. The handler runs inside read.
	c.SetPongHandler(func(string) error {
		for i := range 10 {
			r.feed.Append(feed.Event{Kind: feed.ServerState})
			r.feed.Append(feed.Event{Kind: feed.ConfigPublished, DataID: fmt.Sprint(i)})
		}
		send(`{"type":"pause"}`) // after any request, a reader that is not paused receives all new events
		send(`{"type":"filter","kinds":"config"}`)
		send(`{"type":"resume"}`)
		return nil
	})
	if err := c.WriteMessage(websocket.PingMessage, nil); err != nil {
		t.Fatal(err)
	}
	for got := 0; got < 10; {
		for _, e := range read(t, c).Events {
			if e.Kind != feed.ConfigPublished {
				t.Fatalf("event %+v was sent during the pause", e)
			}
			if e.DataID != fmt.Sprint(got) {
				t.Fatalf("got event %s, want %d", e.DataID, got)
			}
			got++
		}
	}
}

func TestLateReaderReceivesMissedCount(t *testing.T) {
	t.Parallel()
	r := start(t, 10)
	at := r.feed.Last()
	for range 25 {
		r.feed.Append(feed.Event{Kind: feed.ServerState})
	}
	c := r.dial(t, fmt.Sprintf("?since=%d", at))
	if m := read(t, c); m.Type != "gap" || m.Missed != 15 || m.Next != at+15 {
		t.Fatalf("%+v", m)
	}
	if m := read(t, c); len(m.Events) != 10 || m.Events[0].Seq != at+16 {
		t.Fatalf("%+v", m)
	}
}

func TestReaderWithoutMatchesReceivesPosition(t *testing.T) {
	t.Parallel()
	r := start(t, 10, func(d *feedws.Deps) { d.Config = feedws.Config{PingEvery: 2 * time.Second} })
	c := r.dial(t, "?kind=config")
	at := uint64(0)
	for range 3 { // more events in total than the feed retains
		for range 5 {
			r.feed.Append(feed.Event{Kind: feed.ServerState})
		}
		for at < r.feed.Last() { // intermediate positions may be reported too
			m := read(t, c)
			if m.Type != "at" || m.Next <= at {
				t.Fatalf("%+v after %d", m, at)
			}
			at = m.Next
		}
	}
	c.Close()
	c = r.dial(t, fmt.Sprintf("?kind=config&since=%d", at))
	r.feed.Append(feed.Event{Kind: feed.ConfigPublished})
	if m := read(t, c); m.Type != "events" || m.Events[0].Seq != at+1 {
		t.Errorf("back with %d, the reader got %+v", at, m)
	}
}

func TestSlowReaderIsClosedWithStatusCode(t *testing.T) {
	t.Parallel()
	r := start(t, 1<<16, func(d *feedws.Deps) {
		d.Config = feedws.Config{Unread: 64 << 10, UnreadTimeout: 300 * time.Millisecond}
	})
	c := r.dial(t, "")
	c.SetPingHandler(func(string) error { return nil }) // a late pong would fail, as the server closes the socket after a second
	other := r.dial(t, "?text=last")
	for range 5000 {
		r.feed.Append(feed.Event{Kind: feed.ConfigPublished, DataID: strings.Repeat("x", 200)})
	}
	await.True(t, "the slow reader is cut off", func() bool { _, cut := r.feed.Readers(); return cut == 1 })
	wantClosed(t, c, feedws.CloseSlow, "too slow")
	r.awaitReaders(t, 1)
	r.feed.Append(feed.Event{Kind: feed.ServerState, Text: "last"})
	if m := read(t, other); m.Events[0].Text != "last" {
		t.Errorf("the other reader got %+v", m)
	}
}

func TestShutdownIsAnnouncedToReaders(t *testing.T) {
	t.Parallel()
	r := start(t, 10)
	c := r.dial(t, "")
	r.stop()
	wantClosed(t, c, websocket.CloseGoingAway, "stopping")
	r.awaitReaders(t, 0)
}

func TestInvalidRequestsAreRejectedBeforeUpgrade(t *testing.T) {
	t.Parallel()
	r := start(t, 10, func(d *feedws.Deps) {
		subscribe := d.Subscribe
		d.Subscribe = func(c *fiber.Ctx) (*ops.Subscription, error) {
			if c.Get("X-Token") == "bad" {
				return nil, errors.New("no")
			}
			return subscribe(c)
		}
	})
	for _, tc := range []struct {
		name, query string
		header      http.Header
		status      int
	}{
		{"a page of another host", "", http.Header{"Origin": {"http://evil.example"}}, 403},
		{"an origin that is none", "", http.Header{"Origin": {"null"}}, 403},
		{"a reader without permission", "", http.Header{"X-Token": {"bad"}}, 403},
		{"an unknown kind", "?kind=confg", nil, 400},
		{"a number that is none", "?since=x", nil, 400},
	} {
		t.Run(tc.name, func(t *testing.T) {
			_, res, err := websocket.DefaultDialer.Dial("ws://"+r.addr+feedws.Path+tc.query, tc.header)
			if err == nil || res == nil || res.StatusCode != tc.status {
				t.Fatalf("%v %+v", err, res)
			}
		})
	}
	c, _, err := websocket.DefaultDialer.Dial("ws://"+r.addr+feedws.Path, http.Header{"Origin": {"http://" + r.addr}})
	if err != nil {
		t.Fatalf("a page of this host: %v", err)
	}
	c.Close()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	if res, err := client.Get("http://" + r.addr + feedws.Path); err != nil || res.StatusCode != http.StatusUpgradeRequired {
		t.Errorf("%v %v", res, err)
	} else {
		res.Body.Close()
	}
	r.awaitReaders(t, 0)
}

func TestReaderCountIsLimited(t *testing.T) {
	t.Parallel()
	r := start(t, 10)
	var leave []func()
	for !r.feed.Full() {
		l, err := r.feed.Enter()
		if err != nil {
			t.Fatal(err)
		}
		leave = append(leave, l)
	}
	if _, res, err := websocket.DefaultDialer.Dial("ws://"+r.addr+feedws.Path, nil); err == nil || res == nil || res.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("one too many: %v %+v", err, res)
	}
	leave[0]()
	r.dial(t, "").Close()
	for _, l := range leave {
		l()
	}
	r.awaitReaders(t, 0)
}

func TestBadMessagesEndTheConnectionWithAReason(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"not JSON": "{", "an unknown type": `{"type":"x"}`, "an unknown kind": `{"type":"filter","kinds":"x"}`, "a list": `[]`,
		"an unknown kind in other letters": `{"type":"filter","kinds":"` + strings.Repeat("ж", 90) + `"}`,
	} {
		t.Run(name, func(t *testing.T) {
			c := start(t, 10).dial(t, "")
			if err := c.WriteMessage(websocket.TextMessage, []byte(text)); err != nil {
				t.Fatal(err)
			}
			wantClosed(t, c, feedws.CloseInvalid, "")
		})
	}
	t.Run("too many", func(t *testing.T) {
		c := start(t, 10).dial(t, "")
		for range 50 {
			if c.WriteMessage(websocket.TextMessage, []byte(`{"type":"pause"}`)) != nil {
				break
			}
		}
		wantClosed(t, c, feedws.CloseInvalid, "too many")
	})
	t.Run("a huge one", func(t *testing.T) {
		c := start(t, 10).dial(t, "")
		_ = c.WriteMessage(websocket.TextMessage, []byte(strings.Repeat("x", 1<<20)))
		_ = c.SetReadDeadline(time.Now().Add(await.Limit))
		if _, _, err := c.ReadMessage(); err == nil || os.IsTimeout(err) {
			t.Error("it was taken")
		}
	})
}

func FuzzMessages(f *testing.F) {
	f.Add([]byte(`{"type":"filter","namespace":"dev","kinds":"config","text":"x"}`))
	f.Add([]byte(`{"type":"pause"}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := feedws.CheckMessage(b); err == nil && !json.Valid(b) {
			t.Errorf("%q is taken", b)
		}
	})
}

// FuzzBytes sends arbitrary bytes over an upgraded WebSocket connection.
func FuzzBytes(f *testing.F) {
	f.Add([]byte("\x81\x85\x00\x00\x00\x00{\"a\":"))
	f.Add([]byte("\x88\x80\x00\x00\x00\x00"))
	f.Add([]byte("\x8a\x83\x00\x00\x00\x00999"))
	f.Add([]byte("\x09\xff\xff"))
	f.Add([]byte("\xff\xff\xff\xff\xff\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := start(t, 10)
		c := r.dial(t, "")
		if _, err := c.UnderlyingConn().Write(b); err != nil {
			t.Fatal(err)
		}
		c.Close()
		r.awaitReaders(t, 0)
	})
}
