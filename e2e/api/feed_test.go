package api

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/apitest"
)

type serverEvent struct {
	id   uint64
	name string
	data string
}

// event decodes the data field.
func (s serverEvent) event(t *testing.T) feed.Event {
	t.Helper()
	var e feed.Event
	if err := json.Unmarshal([]byte(s.data), &e); err != nil || e.Seq != s.id || string(e.Kind) != s.name {
		t.Fatalf("%+v: %v", s, err)
	}
	return e
}

// feedReader reads the feed of a server.
type feedReader struct {
	t    *testing.T
	body io.Closer
	in   *bufio.Reader
	// at is the feed position at which the stream started.
	at uint64
}

func follow(t *testing.T, url, query string, header ...string) *feedReader {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	t.Cleanup(cancel)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/nacre/v1/feed"+query, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { res.Body.Close() })
	if res.StatusCode != http.StatusOK || res.Header.Get("Content-Type") != "text/event-stream" {
		t.Fatalf("%d %v", res.StatusCode, res.Header)
	}
	f := &feedReader{t: t, body: res.Body, in: bufio.NewReader(res.Body)}
	f.at = f.next().id
	return f
}

// next returns the next event, even if it has no data.
func (f *feedReader) next() serverEvent {
	f.t.Helper()
	s, err := f.read()
	if err != nil {
		f.t.Fatal(err)
	}
	return s
}

func (f *feedReader) read() (serverEvent, error) {
	var s serverEvent
	for {
		line, err := f.in.ReadString('\n')
		if err != nil {
			return s, err
		}
		line = strings.TrimSuffix(line, "\n")
		field, value, _ := strings.Cut(line, ": ")
		switch {
		case line == "":
			return s, nil
		case field == "id":
			if s.id, err = strconv.ParseUint(value, 10, 64); err != nil {
				return s, err
			}
		case field == "event":
			s.name = value
		case field == "data":
			s.data = value
		}
	}
}

func put(t *testing.T, s *servertest.Server, query, content string) {
	t.Helper()
	if status, body := call(t, "PUT", s.URL+"/nacre/v1/config?"+query, `{"content":`+strconv.Quote(content)+`}`); status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
}

func TestFeedStreamsEvents(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	f := follow(t, s.URL, "?kind=config,gray,client")
	put(t, s, "dataId=a&operator=alice", "x")
	key := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a"}
	client := s.Delivery().Open(delivery.Client{ID: "c1", Transport: delivery.GRPC, IP: "10.0.0.9", App: "shop"}, apitest.SilentClient{})
	if _, err := client.Listen([]delivery.Watch{{Key: key, MD5: s.Configs().Item(key).MD5For(canary.Client{})}}); err != nil {
		t.Fatal(err)
	}
	client.Close()
	if status, body := call(t, "PUT", s.URL+"/nacre/v1/config?dataId=a", `{"content":"y","gray":{"ips":"1.1.1.1"}}`); status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
	if status, body := call(t, "PUT", s.URL+"/nacre/v1/config?dataId=a", `{"content":"z","gray":{"ips":"1.1.1.1"}}`); status != http.StatusOK {
		t.Fatalf("%d %s", status, body)
	}
	call(t, "DELETE", s.URL+"/nacre/v1/config?dataId=a&gray=beta", "")
	call(t, "DELETE", s.URL+"/nacre/v1/config?dataId=a", "")
	for i, want := range []feed.Event{
		{Kind: feed.ConfigPublished, Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a", MD5: "set", User: "alice", IP: "127.0.0.1"},
		{Kind: feed.ClientConnected, ClientID: "c1", ClientIP: "10.0.0.9", App: "shop"},
		{Kind: feed.ClientGone, ClientID: "c1", ClientIP: "10.0.0.9", App: "shop"},
		{Kind: feed.GrayStarted, Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a", Gray: "beta", MD5: "set", IP: "127.0.0.1"},
		{Kind: feed.GrayChanged, Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a", Gray: "beta", MD5: "set", IP: "127.0.0.1"},
		{Kind: feed.GrayEnded, Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a", Gray: "beta", IP: "127.0.0.1"},
		{Kind: feed.ConfigRemoved, Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a", IP: "127.0.0.1"},
	} {
		got := f.next().event(t)
		if got.AtMs == 0 || strings.HasPrefix(string(got.Kind), "config") && got.Revision == 0 {
			t.Errorf("%+v", got)
		}
		if hasPosition := got.Position != ""; hasPosition != got.Kind.IsChange() {
			t.Errorf("%s has the position %q, want one for changes only", got.Kind, got.Position)
		}
		want.Seq, want.AtMs, want.Revision, want.Position = got.Seq, got.AtMs, got.Revision, got.Position
		if want.MD5 != "" {
			want.MD5 = fmt.Sprintf("%032x", got.Revision)
		}
		if got != want {
			t.Errorf("event %d is\n%+v, want\n%+v", i, got, want)
		}
	}
}

func TestFeedDeliversEventsExactlyOnceAcrossReconnects(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	const n = 10_000
	f := follow(t, s.URL, "?kind=config")
	at := f.at
	done := make(chan error, 1)
	go func() {
		for i := 0; i < n; i += 100 {
			drafts := make([]config.PublishRequest, 100)
			for j := range drafts {
				drafts[j] = config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprint(i + j)}, Content: []byte("x")}
			}
			if _, err := s.Configs().PublishMany(t.Context(), journal.Actor{}, drafts, config.Overwrite); err != nil {
				done <- err
				return
			}
		}
		done <- nil
	}()
	seen := make(map[string]bool, n)
	for conns := 0; len(seen) < n; conns++ {
		for range 700 {
			e, err := f.read()
			if err != nil {
				t.Fatal(err)
			}
			if e.data == "" {
				continue
			}
			ev := e.event(t)
			if seen[ev.DataID] || ev.Seq <= at {
				t.Fatalf("%+v after %d came twice", ev, at)
			}
			seen[ev.DataID], at = true, ev.Seq
			if len(seen) == n {
				break
			}
		}
		f.body.Close()
		switch from := strconv.FormatUint(at, 10); conns % 2 { // resume like a script or like a reconnecting browser
		case 0:
			f = follow(t, s.URL, "?kind=config&since="+from)
		default:
			f = follow(t, s.URL, "?kind=config&since=0", "Last-Event-ID", from)
		}
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestFeedReportsGapAfterRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := servertest.Start(t, servertest.InDir(dir))
	for i := range 20 {
		put(t, s, "dataId=a"+strconv.Itoa(i), "x")
	}
	f := follow(t, s.URL, "?since=0")
	if e := f.next().event(t); e.Kind != feed.ServerState || e.Text != "ready" {
		t.Errorf("the first event is %+v", e)
	}
	last := uint64(0)
	for range 20 {
		last = f.next().id
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	if e := f.next().event(t); e.Kind != feed.ServerState || e.Text != "stopping" {
		t.Errorf("in the end came %+v", e)
	}
	if rest, err := f.read(); err != io.EOF {
		t.Errorf("a server that stops ends the stream with %v after %+v", err, rest)
	}

	s = servertest.Start(t, servertest.InDir(dir))
	f = follow(t, s.URL, "?since="+strconv.FormatUint(last, 10))
	if e := f.next(); e.name != "gap" || e.data != `{"missed":1}` {
		t.Errorf("after a start a reader is told %+v", e)
	}
	if e := f.next().event(t); e.Kind != feed.ServerState || e.Text != "ready" || e.Seq <= last+1 {
		t.Errorf("the first event after a start is %+v, the last before was %d", e, last)
	}
	put(t, s, "dataId=b", "x")
	if e := f.next().event(t); e.DataID != "b" {
		t.Errorf("then came %+v", e)
	}
}

// A load balancer can send a reader to a node that started in the same millisecond as its previous one.
func TestFeedReportsGapOnAnotherNode(t *testing.T) {
	t.Parallel()
	together := servertest.OnClock(clock.NewFixed(time.Now()))
	previous, other := servertest.Start(t, together), servertest.Start(t, together)
	put(t, previous, "dataId=a", "x")
	last := follow(t, previous.URL, "?kind=config&since=0").next().id
	put(t, other, "dataId=b", "x")
	put(t, other, "dataId=c", "x")

	gap := follow(t, other.URL, "?kind=config&since="+strconv.FormatUint(last, 10)).next()
	if gap.name != "gap" {
		t.Fatalf("the first event is %+v, want a gap", gap)
	}
	if gap.id >= 1<<53 {
		t.Errorf("JavaScript would round the number %d", gap.id)
	}
}

func TestFeedResumesAfterGap(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	put(t, s, "dataId=before", "x")
	gap := follow(t, s.URL, "?kind=config&since=1").next()
	put(t, s, "dataId=after", "x")

	resumed := follow(t, s.URL, "?kind=config&since="+strconv.FormatUint(gap.id, 10))
	if e := resumed.next().event(t); e.DataID != "before" {
		t.Errorf("the event after %+v is %+v, want that of the file before", gap, e)
	}
}

func TestFeedRejectsInvalidParameters(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	for query, part := range map[string]string{
		"?after=": "position", "?after=x": "position", "?after=12": "position", "?after=1.0-ABCDEF00": "position", "?after=now&since=1": "combined", "?since=1.0-abcdef00": "parameter after",
		"?since=x": "since", "?since=-1": "since", "?kind=confg": "confg", "?kinds=config": "kinds", "?text=" + strings.Repeat("x", 300): "text",
	} {
		if status, body := call(t, "GET", s.URL+"/nacre/v1/feed"+query, ""); status != http.StatusBadRequest || !strings.Contains(string(body), part) {
			t.Errorf("%s: %d %s", query, status, body)
		}
	}
}

func TestFeedReportsStaleAndRecoveredClient(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	put(t, s, "dataId=a", "x")
	key := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: "a"}
	md5 := func() string { return s.Configs().Item(key).MD5For(canary.Client{}) }
	client := s.Delivery().Open(delivery.Client{ID: "c1", Transport: delivery.GRPC, IP: "10.0.0.9", App: "shop"}, apitest.SilentClient{})
	defer client.Close()
	listen := func() {
		if _, err := client.Listen([]delivery.Watch{{Key: key, MD5: md5()}}); err != nil {
			t.Fatal(err)
		}
	}
	listen()
	f := follow(t, s.URL, "?kind=client.behind,client.inSync,config.inSync&text=a")
	put(t, s, "dataId=a", "y")
	pushes := client.TakePending(nil, 10)
	if len(pushes) != 1 {
		t.Fatalf("%+v", pushes)
	}
	if e := f.next().event(t); e.Kind != feed.ClientBehind || e.ClientID != "c1" || e.DataID != "a" || e.App != "shop" {
		t.Fatalf("%+v", e)
	}
	client.Acked(key, pushes[0].Revision)
	listen()
	told := map[feed.Kind]feed.Event{}
	for range 2 {
		e := f.next().event(t)
		told[e.Kind] = e
	}
	if e := told[feed.ClientInSync]; e.ClientID != "c1" || e.MD5 != fmt.Sprintf("%032x", pushes[0].Revision) {
		t.Errorf("%+v", told)
	}
	if e := told[feed.ConfigInSync]; e.InSync != 1 || e.Listeners != 1 || e.MD5 != fmt.Sprintf("%032x", pushes[0].Revision) {
		t.Errorf("%+v", told)
	}
}

func TestStuckFeedReaderDoesNotBlockShutdown(t *testing.T) {
	t.Parallel()
	// A shutdown that waits for the reader fails: the drain timeout is shorter than the 30 s that a write may stall.
	s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.DrainTimeout = 20 * time.Second }))
	c, err := net.Dial("tcp", strings.TrimPrefix(s.URL, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_ = c.(*net.TCPConn).SetReadBuffer(4 << 10)
	if _, err := io.WriteString(c, "GET /nacre/v1/feed HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Read(make([]byte, 16)); err != nil {
		t.Fatal(err)
	}
	for i := range 200 { // enough to fill the socket buffers
		drafts := make([]config.PublishRequest, 100)
		for j := range drafts {
			drafts[j] = config.PublishRequest{Key: config.Key{Namespace: "public", Group: strings.Repeat("g", 100), DataID: fmt.Sprintf("%s.%d.%d", strings.Repeat("d", 200), i, j)}, Content: []byte("x")}
		}
		if _, err := s.Configs().PublishMany(t.Context(), journal.Actor{}, drafts, config.Overwrite); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Stop(); err != nil {
		t.Errorf("the server ended with %v", err)
	}
}
