package rpc

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
	"github.com/nacre-server/nacre/server/edge/rpc/transport"
)

// unfinished opens calls that each announce a message of `size` bytes but send only the first `sent` bytes, as fast
// as flow control allows.
func (r *rawClient) unfinished(calls, size, sent int) error {
	r.t.Helper()
	room := make(map[uint32]int)
	all := 65535
	updates := make(chan http2.WindowUpdateFrame, 10000)
	failed := make(chan error, 1)
	go func() {
		for {
			f, err := r.ReadFrame()
			if err != nil {
				failed <- err
				return
			}
			if u, ok := f.(*http2.WindowUpdateFrame); ok {
				updates <- *u
			}
		}
	}()
	chunk := bytes.Repeat([]byte("x"), 16<<10)
	for range calls {
		id := r.open("/Request/request")
		room[id] = 1 << 20 // the server's initial window
		prefix := make([]byte, 5)
		binary.BigEndian.PutUint32(prefix[1:], uint32(size))
		if err := r.WriteData(id, false, prefix); err != nil {
			return err
		}
		for left := sent; left > 0; {
			n := min(left, len(chunk), room[id]-5, all-5*calls)
			if n > 0 {
				if err := r.WriteData(id, false, chunk[:n]); err != nil {
					return err
				}
				left, room[id], all = left-n, room[id]-n, all-n
				continue
			}
			select {
			case u := <-updates:
				if u.StreamID == 0 {
					all += int(u.Increment)
				} else {
					room[u.StreamID] += int(u.Increment)
				}
			case err := <-failed:
				return err
			case <-time.After(await.Limit):
				return fmt.Errorf("no window update came")
			}
		}
	}
	return nil
}

func TestIncompleteMessagesAreBoundedAcrossConnections(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("reaching the limit takes 256 MiB of messages")
	}
	s, addr := startServer(t)
	good := connectClient(t, addr, false, rpctest.Options{})
	closed := 0
	const conns, calls = 10, 12
	began := s.mono()
	for range conns { // 1.2 GB in total
		if err := dialRaw(t, addr, 65535).unfinished(calls, 10<<20, 10<<20-1); err != nil {
			closed++
		}
		if n := s.transport.Buffered(); n > transport.MaxBuffered+1<<20 {
			t.Fatalf("%d bytes are unfinished", n)
		}
		if m := good.call("ConfigPublishRequest", `{"dataId":"a","group":"g","content":"x"}`); m.Int("resultCode") != 200 {
			t.Error(m)
		}
	}
	if n := s.transport.Buffered(); n < transport.MaxBuffered/2 || closed < 6 {
		t.Errorf("%d bytes are unfinished, %d connections were closed", n, closed)
	}
	for s.transport.Buffered() <= transport.MaxBuffered {
		if err := dialRaw(t, addr, 65535).unfinished(1, 1<<20, 1<<19); err != nil {
			t.Fatal(err)
		}
	}
	padding := strings.Repeat("x", transport.LargeMessage)
	for _, typ := range []string{"ConfigPublishRequest", "ConfigQueryRequest"} {
		if m := good.call(typ, `{"dataId":"a","group":"g","content":"`+padding+`"}`); m.Int("errorCode") != codeRateLimited {
			t.Errorf("a large %s was not refused: %.100s", typ, m)
		}
	}
	if m := good.call(padding+"Request", `{}`); m.Type != "ErrorResponse" {
		t.Errorf("the response repeats an unknown type: %.100s", m)
	}
	monitorAt(s, began+int64(messageStallTimeout/2))
	if n := s.transport.Buffered(); n < transport.MaxBuffered/2 {
		t.Errorf("given up before its time: %d bytes", n)
	}
	good.call("HealthCheckRequest", `{}`)
	monitorAfter(s, messageStallTimeout+time.Second)
	await.Until(t, func() error {
		if n := s.transport.Buffered(); n != 0 {
			return fmt.Errorf("%d bytes are unfinished", n)
		}
		return nil
	})
	if m := good.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
		t.Error(m)
	}
}

func TestUnreadResponsesAreBounded(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	good := connectClient(t, addr, false, rpctest.Options{})
	size := 5 << 20
	if race.Enabled(t) || testing.Short() {
		size = 1 << 19
	}
	good.call("ConfigPublishRequest", `{"dataId":"a","group":"g","content":"`+strings.Repeat("x", size)+`"}`)
	r := dialRaw(t, addr, 0)
	r.send(r.open("/BiRequestStream/requestBiStream"), "ConnectionSetupRequest", strings.ReplaceAll(setupBody, `,"abilityTable":{}`, ""), false)
	waitRegistered(t, s, 2)
	var l *link
	for _, c := range s.Conns() {
		if c.Client.IP == "10.9.9.9" {
			l = c.link
		}
	}
	for range 200 { // more than maxUnreadResponses
		r.send(r.open("/Request/request"), "ConfigQueryRequest", `{"dataId":"a","group":"g"}`, true)
	}
	await.Until(t, func() error {
		if n, asked := l.conn.Queued(), s.requests.Load(); n < maxUnreadResponses || asked < 202 {
			return fmt.Errorf("%d bytes wait, after %d requests", n, asked)
		}
		return nil
	})
	if n := l.conn.Queued(); n > int64(maxUnreadResponses+size+1<<20) {
		t.Errorf("%d bytes wait", n)
	}
	for range 3 {
		if m := good.call("ConfigQueryRequest", `{"dataId":"a","group":"g"}`); m.Int("resultCode") != 200 {
			t.Fatal(m)
		}
	}
	// The count returns to zero once the client reads or cancels.
	r.must(r.WriteRSTStream(3, http2.ErrCodeCancel))
	r.must(r.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1<<31 - 1}))
	r.must(r.WriteWindowUpdate(0, 1<<31-1-65535))
	go func() { _, _ = io.Copy(io.Discard, r.Conn) }()
	await.Until(t, func() error {
		if n := l.conn.Queued(); n != 0 {
			return fmt.Errorf("%d bytes wait", n)
		}
		return nil
	})
	for _, c := range s.Conns() {
		if n := c.link.conn.Queued(); n != 0 {
			t.Errorf("%d bytes wait for %s", n, c.Client.IP)
		}
	}
}

func TestSilentClientWithFullSocketIsDisconnected(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	good := connectClient(t, addr, false, rpctest.Options{})
	good.call("ConfigPublishRequest", `{"dataId":"a","group":"g","content":"`+strings.Repeat("x", 9<<20)+`"}`)
	for range 3 { // clients with huge flow-control windows and full sockets
		r := dialRaw(t, addr, 1<<31-1)
		r.must(r.WriteWindowUpdate(0, 1<<31-1-65535))
		r.send(r.open("/BiRequestStream/requestBiStream"), "ConnectionSetupRequest", setupBody, false)
		await.Until(t, func() error {
			for _, c := range s.Conns() {
				if c.Client.Remote == r.LocalAddr().String() {
					return nil
				}
			}
			return fmt.Errorf("it is not registered")
		})
		for range 5 {
			r.send(r.open("/Request/request"), "ConfigQueryRequest", `{"dataId":"a","group":"g"}`, true)
		}
	}
	waitRegistered(t, s, 4)
	await.Until(t, func() error { // so that no late request counts as activity
		if n := s.requests.Load(); n < 2+3*5 {
			return fmt.Errorf("%d requests came", n)
		}
		return nil
	})
	monitorAfter(s, silenceTimeout+time.Second) // sends the detection requests
	await.Until(t, func() error {
		if c := s.Conn(good.ConnectionID); c.detecting.Load() {
			return fmt.Errorf("no sign of life came")
		}
		return nil
	})
	monitorAfter(s, detectTimeout+time.Second)
	await.Until(t, func() error {
		if st := s.Stats(); st.Open != 1 || st.Registered != 1 {
			return fmt.Errorf("%+v", st)
		}
		return nil
	})
}
