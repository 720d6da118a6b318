package protocols

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/fasthttp/websocket"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/feedws"
)

// feedMessage is a message of the WebSocket feed.
type feedMessage struct {
	Type     string
	Events   []feed.Event
	Next     uint64
	Position string
}

// dialFeed connects to the feed of a server and reads its greeting.
func dialFeed(t *testing.T, s *servertest.Server, query string) *websocket.Conn {
	t.Helper()
	c, res, err := websocket.DefaultDialer.Dial("ws://"+strings.TrimPrefix(s.URL, "http://")+feedws.Path+query, nil)
	if err != nil {
		t.Fatalf("%v %+v", err, res)
	}
	t.Cleanup(func() { c.Close() })
	if m := readFeed(t, c); m.Type != "hello" {
		t.Fatalf("%+v", m)
	}
	return c
}

func readFeed(t *testing.T, c *websocket.Conn) feedMessage {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(await.Limit))
	var m feedMessage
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

func publish(t *testing.T, s *servertest.Server, dataID string) {
	t.Helper()
	key := config.Key{Namespace: "public", Group: "DEFAULT_GROUP", DataID: dataID}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{User: "alice", IP: "10.0.0.7"}, config.PublishRequest{Key: key, Content: []byte("x")}); err != nil {
		t.Fatal(err)
	}
}

func TestServerSendsPublishAndShutdownEvents(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	all, configs := dialFeed(t, s, "?since=0"), dialFeed(t, s, "?kind=config")
	if m := readFeed(t, all); len(m.Events) != 1 || m.Events[0].Kind != feed.ServerState || m.Events[0].Text != "ready" {
		t.Fatalf("%+v", m)
	}
	for i := range 3 {
		publish(t, s, fmt.Sprint(i))
		for _, c := range []*websocket.Conn{all, configs} {
			m := readFeed(t, c)
			if len(m.Events) != 1 || m.Events[0].DataID != fmt.Sprint(i) || m.Events[0].User != "alice" || m.Next != m.Events[0].Seq {
				t.Fatalf("%+v", m)
			}
		}
	}
	stopped := make(chan error, 1)
	go func() { stopped <- s.Stop() }()
	if m := readFeed(t, all); len(m.Events) != 1 || m.Events[0].Text != "stopping" {
		t.Fatalf("in the end came %+v", m)
	}
	wantClosed(t, all, websocket.CloseGoingAway, "stopping")
	wantClosed(t, configs, websocket.CloseGoingAway, "stopping")
	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

func TestStuckReaderDoesNotBlockShutdown(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	for range 20 {
		c := dialFeed(t, s, "?since=0")
		if err := c.UnderlyingConn().Close(); err != nil {
			t.Fatal(err)
		}
	}
	stuck := dialFeed(t, s, "") // never reads again
	for i := range 500 {
		publish(t, s, strings.Repeat("x", 200)+fmt.Sprint(i))
	}
	if err := s.Stop(); err != nil {
		t.Error(err)
	}
	stuck.Close()
}

func TestServerValidatesHandshake(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	host := strings.TrimPrefix(s.URL, "http://")
	_, res, err := websocket.DefaultDialer.Dial("ws://"+host+feedws.Path, http.Header{"Origin": {"https://evil.example"}})
	if err == nil || res == nil || res.StatusCode != http.StatusForbidden {
		t.Errorf("a page of another host: %v %+v", err, res)
	}
	c, _, err := websocket.DefaultDialer.Dial("ws://"+host+feedws.Path, http.Header{"Origin": {s.URL}})
	if err != nil {
		t.Fatalf("a page of this host: %v", err)
	}
	c.Close()
	for name, header := range map[string]string{
		"no key":            "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n",
		"an old version":    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 8\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n",
		"no upgrade at all": "",
	} {
		if line := rawStatusLine(t, host, "GET "+feedws.Path+" HTTP/1.1\r\nHost: localhost\r\n"+header+"\r\n"); !strings.HasPrefix(line, "HTTP/1.1 4") {
			t.Errorf("%s: %q", name, line)
		}
	}
}

// rawStatusLine sends a raw request and returns the status line.
func rawStatusLine(t *testing.T, host, request string) string {
	t.Helper()
	c, err := net.Dial("tcp", host)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(await.Limit))
	if _, err := io.WriteString(c, request); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(c).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	return line
}

func TestWebSocketResumesByPositionAfterRestart(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t)
	publish := func(dataID string) {
		t.Helper()
		r := config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: dataID}, Content: []byte("x")}
		if _, err := s.Configs().Publish(t.Context(), journal.Actor{}, r); err != nil {
			t.Fatal(err)
		}
	}
	wantOnly := func(c *websocket.Conn, dataID string) (position string) {
		t.Helper()
		m := readFeed(t, c)
		if len(m.Events) != 1 || m.Events[0].DataID != dataID || m.Position != m.Events[0].Position || m.Next != 0 {
			t.Fatalf("got %+v, want only the change of %s, with its position and no number", m, dataID)
		}
		return m.Position
	}
	c := dialFeed(t, s, "?kind=config&after=now")
	publish("received")
	position := wantOnly(c, "received")
	c.Close()
	publish("missed")
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}

	s = servertest.Start(t, servertest.InDir(s.Dir))
	newest := wantOnly(dialFeed(t, s, "?kind=config&after="+position), "missed")
	if m := readFeed(t, dialFeed(t, s, "?kind=config&after=1.0-00000000")); m.Type != "gap" || m.Position != newest {
		t.Errorf("another server's position got %+v, want a gap with the position %s", m, newest)
	}
}
