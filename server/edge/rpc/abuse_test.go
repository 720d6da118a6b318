package rpc

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// rawClient is a client that writes HTTP/2 frames directly and reads only on request.
type rawClient struct {
	net.Conn
	*http2.Framer
	t    testing.TB
	next uint32
}

// dialRaw connects with the given per-stream receive window in bytes.
func dialRaw(t testing.TB, addr string, window uint32) *rawClient {
	t.Helper()
	nc, err := net.DialTimeout("tcp", addr, await.Limit)
	if err != nil {
		t.Fatal(err)
	}
	return newRawClient(t, nc, window)
}

func newRawClient(t testing.TB, nc net.Conn, window uint32) *rawClient {
	t.Helper()
	t.Cleanup(func() { nc.Close() })
	r := &rawClient{Conn: nc, Framer: http2.NewFramer(nc, nc), t: t, next: 1}
	_, err := io.WriteString(nc, http2.ClientPreface)
	r.must(err)
	r.must(r.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: window}))
	return r
}

func (r *rawClient) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// open starts a call and returns its stream ID.
func (r *rawClient) open(path string) uint32 {
	r.t.Helper()
	var head bytes.Buffer
	enc := hpack.NewEncoder(&head)
	for _, h := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":path", path}, {":authority", "nacre"}, {"te", "trailers"}, {"content-type", "application/grpc"}} {
		r.must(enc.WriteField(hpack.HeaderField{Name: h[0], Value: h[1]}))
	}
	id := r.next
	r.next += 2
	r.must(r.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: head.Bytes(), EndHeaders: true}))
	return id
}

// framed returns a message with gRPC's prefix.
func framed(message []byte) []byte {
	b := make([]byte, 5, 5+len(message))
	binary.BigEndian.PutUint32(b[1:], uint32(len(message)))
	return append(b, message...)
}

func (r *rawClient) send(stream uint32, typ, body string, end bool) {
	r.t.Helper()
	r.must(r.WriteData(stream, end, framed(rpctest.Message{Type: typ, ClientIP: "10.9.9.9", Body: []byte(body)}.Marshal())))
}

// until reads frames until f returns true.
func (r *rawClient) until(f func(http2.Frame) bool) {
	r.t.Helper()
	r.must(r.SetReadDeadline(clock.Mono().Add(await.Limit)))
	for {
		frame, err := r.ReadFrame()
		if err != nil {
			r.t.Fatal(err)
		}
		if f(frame) {
			return
		}
	}
}

const setupBody = `{"clientVersion":"Nacos-Java-Client:v3.1.1","labels":{"source":"sdk","module":"config"},"abilityTable":{}}`

func TestGarbageClosesOnlyItsOwnConnection(t *testing.T) {
	t.Parallel()
	Simulate(t, func(t *testing.T, s Simulated) {
		good := connectClient(t, "pipe", false, rpctest.Options{Dial: s.Dial})
		settings := "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
		for name, text := range map[string]string{
			"HTTP/1.1":                    "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
			"TLS":                         "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03" + strings.Repeat("r", 200),
			"zeros":                       strings.Repeat("\x00", 4096),
			"half a preface and rubbish":  http2.ClientPreface[:12] + strings.Repeat("x", 100),
			"a preface and rubbish":       http2.ClientPreface + strings.Repeat("\xff", 100),
			"no settings":                 http2.ClientPreface + "\x00\x00\x08\x06\x00\x00\x00\x00\x0012345678",
			"a frame of 16 MiB":           http2.ClientPreface + settings + "\xff\xff\xff\x00\x00\x00\x00\x00\x01",
			"data of no stream":           http2.ClientPreface + settings + "\x00\x00\x04\x00\x01\x00\x00\x00\x00abcd",
			"headers that are no headers": http2.ClientPreface + settings + "\x00\x00\x04\x01\x04\x00\x00\x00\x01\xff\xff\xff\xff",
		} {
			nc := s.connect()
			_, _ = io.WriteString(nc, text)
			_ = nc.SetReadDeadline(clock.Mono().Add(9 * time.Second)) // the server closes silent connections after 10 s
			if _, err := io.Copy(io.Discard, nc); err != nil && strings.Contains(err.Error(), "timeout") {
				t.Errorf("%s: the connection stays open", name)
			}
			nc.Close()
		}
		if m := good.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
			t.Error(m)
		}
		waitOpen(t, s.Server, 1)
	})
}

func TestMalformedMessageIsIgnoredOnStreamAndRejectedInCall(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{})
	p.next("SetupAckRequest")
	for _, b := range [][]byte{nil, {0xff}, []byte("rubbish"), rpctest.Message{Type: "NoSuchResponse", Body: []byte("{")}.Marshal(), rpctest.Message{}.Marshal(),
		rpctest.Message{Type: "ConnectionSetupRequest", Body: []byte(`{"labels":7}`)}.Marshal(),
		rpctest.Message{Type: "ConfigChangeNotifyResponse", Body: []byte(`{"requestId":"999999","resultCode":200}`)}.Marshal(),
		rpctest.Message{Type: "ClientDetectionResponse", Body: []byte(`{"requestId":{},"resultCode":"x"}`)}.Marshal(),
	} {
		if err := p.SendRaw(b); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	if _, err := p.CallRaw(ctx, []byte{0xff, 0xff}); err == nil {
		t.Error("a call that is no message was answered")
	}
	// The server must still be reading the stream.
	agreed := make(chan bool, 1)
	s.Conn(p.ConnectionID).Reset("", "", func(ok bool) { agreed <- ok })
	if !await.Receive(t, "the answer", agreed) {
		t.Error("the stream is not read any more")
	}
	if m := p.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 {
		t.Error(m)
	}
}

func TestOversizedMessageIsRejectedWithoutClosingConnection(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{})
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	largest := `{"dataId":"a","group":"g","content":"` + strings.Repeat("x", 10<<20-300) + `"}`
	if m, err := p.Call(ctx, "ConfigPublishRequest", []byte(largest)); err != nil || m.Int("errorCode") == 502 {
		t.Errorf("the largest: %v %s", err, m)
	}
	if _, err := p.Call(ctx, "ConfigPublishRequest", []byte(largest+strings.Repeat(" ", 1000))); !rpctest.TooLarge(err) {
		t.Errorf("one that is larger: %v", err)
	}
	if m := p.call("HealthCheckRequest", `{}`); m.Int("resultCode") != 200 || s.Conn(p.ConnectionID) == nil {
		t.Error(m)
	}
}

// Without timeouts and retries, a push that waited for the other clients would never arrive.
func TestUnreadStreamDoesNotBlockOtherClients(t *testing.T) {
	t.Parallel()
	domains := memoryDomains()
	s := serverOn(domains)
	addr := serve(t, s)
	good := connectClient(t, addr, false, rpctest.Options{})
	const n = 4
	for range n { // more than there are workers
		r := dialRaw(t, addr, 0)
		stream := r.open("/BiRequestStream/requestBiStream")
		for range 900 { // each is acknowledged: 150 KiB that the client never reads
			r.send(stream, "ConnectionSetupRequest", setupBody, false)
		}
		await.Until(t, func() error {
			for _, c := range s.Conns() {
				if c.Client.IP == "10.9.9.9" && c.Client.Remote == r.LocalAddr().String() {
					return nil
				}
			}
			return fmt.Errorf("it is not registered")
		})
		r.send(r.open("/Request/request"), "ConfigBatchListenRequest", `{"configListenContexts":[{"dataId":"a","group":"g","md5":""}]}`, true)
	}
	key := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	await.Until(t, func() error {
		if got := len(domains.Delivery.ListeningsOfConfig(key)); got != n {
			return fmt.Errorf("%d of %d listen", got, n)
		}
		return nil
	})
	good.call("ConfigBatchListenRequest", `{"configListenContexts":[{"dataId":"a","group":"g","md5":""}]}`)
	for i := range 300 {
		content := fmt.Sprint("value ", i)
		good.call("ConfigPublishRequest", `{"dataId":"a","group":"g","content":"`+content+`"}`)
		good.next("ConfigChangeNotifyRequest")
		good.call("ConfigBatchListenRequest", `{"configListenContexts":[{"dataId":"a","group":"g","md5":"`+config.MD5([]byte(content))+`"}]}`)
	}
	for _, c := range s.Conns() {
		c.mu.Lock()
		if under := c.sent - c.read; under > maxUnread {
			t.Errorf("%d bytes are under way to one client", under)
		}
		c.mu.Unlock()
	}
	monitorAfterActivity(s, silenceTimeout-time.Second)
	waitRegistered(t, s, n+1)
	good.call("HealthCheckRequest", `{}`)
	for _, c := range s.Conns() { // active clients that don't read are closed only after unreadTimeout
		c.link.active.Add(int64(unreadTimeout))
	}
	monitorAfter(s, unreadTimeout+time.Second)
	waitRegistered(t, s, 1)
}

func TestSlowReaderReceivesAllPushes(t *testing.T) {
	t.Parallel()
	s, addr := startServer(t)
	reads := make(chan struct{})
	told := make(map[string]bool)
	all := make(chan struct{})
	const n = 1000
	p := connectClient(t, addr, false, rpctest.Options{Push: func(m rpctest.Message) bool {
		if m.Type != "ConfigChangeNotifyRequest" {
			return true
		}
		<-reads
		if told[m.Text("dataId")] = true; len(told) == n {
			select {
			case <-all:
			default:
				close(all)
			}
		}
		return true
	}})
	var contexts []string
	for i := range n {
		contexts = append(contexts, fmt.Sprintf(`{"dataId":"%s-%d","group":"g","md5":""}`, strings.Repeat("n", 80), i))
	}
	p.call("ConfigBatchListenRequest", `{"configListenContexts":[`+strings.Join(contexts, ",")+`]}`)
	other := connectClient(t, addr, false, rpctest.Options{})
	for i := range n {
		other.call("ConfigPublishRequest", fmt.Sprintf(`{"dataId":"%s-%d","group":"g","content":"x"}`, strings.Repeat("n", 80), i))
	}
	if err := await.Poll(func() error {
		if s.Conn(p.ConnectionID).unreadSince() == 0 {
			return errors.New("all of it was sent, so the test shows nothing")
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	close(reads)
	await.Receive(t, "all pushes", all)
}

func TestOneClientReceivesThousandsOfPushes(t *testing.T) {
	t.Parallel()
	_, addr := startServer(t)
	n := 3000 // the Java SDK's maximum per connection
	if race.Enabled(t) || testing.Short() {
		n = 600
	}
	told := make(map[string]bool)
	all := make(chan struct{})
	p := connectClient(t, addr, false, rpctest.Options{Push: func(m rpctest.Message) bool {
		if m.Type == "ConfigChangeNotifyRequest" && !told[m.Text("dataId")] {
			if told[m.Text("dataId")] = true; len(told) == n {
				close(all)
			}
		}
		return true
	}})
	var contexts []string
	for i := range n {
		contexts = append(contexts, fmt.Sprintf(`{"dataId":"%d","group":"g","md5":""}`, i))
	}
	p.call("ConfigBatchListenRequest", `{"configListenContexts":[`+strings.Join(contexts, ",")+`]}`)
	var publishers sync.WaitGroup
	for w := range 8 {
		publishers.Go(func() {
			other := connectClient(t, addr, false, rpctest.Options{})
			for i := w; i < n; i += 8 {
				other.call("ConfigPublishRequest", fmt.Sprintf(`{"dataId":"%d","group":"g","content":"x"}`, i))
			}
		})
	}
	publishers.Wait()
	await.Receive(t, "all pushes", all)
}

func TestThousandsOfNewConnectionsDoNotBlockCalls(t *testing.T) {
	s, addr := startServer(t)
	good := connectClient(t, addr, false, rpctest.Options{})
	n, reduced := 5000, race.Enabled(t)
	if reduced {
		n = 500
	}
	conns := make([]net.Conn, n)
	hello := []byte(http2.ClientPreface + "\x00\x00\x00\x04\x00\x00\x00\x00\x00")
	before := memoryInUse()
	var all sync.WaitGroup
	for w := range 4 {
		all.Go(func() {
			for i := w; i < n; i += 4 {
				nc, err := net.DialTimeout("tcp", addr, await.Limit)
				if err != nil {
					t.Error(err)
					return
				}
				conns[i] = nc
				if _, err := nc.Write(hello); err != nil {
					t.Error(err)
				}
				if i%25 == 0 {
					ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
					if m, err := good.Call(ctx, "HealthCheckRequest", []byte(`{}`)); err != nil || m.Int("resultCode") != 200 {
						t.Errorf("a call after %d connections: %v %s", i, err, m)
					}
					cancel()
				}
			}
		})
	}
	all.Wait()
	waitOpen(t, s, int64(n)+1)
	each := (memoryInUse() - before) / int64(n)
	t.Logf("%d connections hold %d bytes each", n, each)
	if each > 12<<10 && !reduced {
		t.Errorf("each holds %d bytes", each)
	}
	for _, nc := range conns {
		if nc != nil {
			nc.Close()
		}
	}
	waitOpen(t, s, 1)
}

func TestIdleClientMemoryIsBounded(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("the race detector increases memory use")
	}
	s, addr := startServer(t)
	connectClient(t, addr, false, rpctest.Options{})
	const n = 1000
	var contexts []string
	for i := range 10 {
		contexts = append(contexts, fmt.Sprintf(`{"dataId":"application-%d.yaml","group":"DEFAULT_GROUP","tenant":"public","md5":""}`, i))
	}
	listen := `{"listen":true,"configListenContexts":[` + strings.Join(contexts, ",") + `]}`
	before := memoryInUse()
	for i := range n {
		r := dialRaw(t, addr, 65535)
		r.send(r.open("/BiRequestStream/requestBiStream"), "ConnectionSetupRequest", setupBody, false)
		data := func(f http2.Frame) bool { return f.Header().Type == http2.FrameData }
		r.until(data)
		r.send(r.open("/Request/request"), "ConfigBatchListenRequest", listen, true)
		r.until(data)
		if i%3 == 0 { // some clients have needed larger buffers once
			r.send(r.open("/Request/request"), "ConfigQueryRequest", `{"dataId":"a","group":"`+strings.Repeat("g", 9000)+`"}`, true)
			r.until(data)
		}
		r.Framer = nil // exclude the client's own memory
	}
	waitRegistered(t, s, n+1)
	each := (memoryInUse() - before) / n
	t.Logf("a client that listens for 10 configurations costs %d bytes of heap and stacks", each)
	if limit := int64(10 << 10); each > limit {
		t.Errorf("a client that listens for 10 configurations costs %d bytes, at most %d are right", each, limit)
	}
}

// memoryInUse returns the bytes of heap and stacks in use.
func memoryInUse() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}

func TestPingsAreAnsweredAndFloodClosesConnection(t *testing.T) {
	t.Parallel()
	Simulate(t, func(t *testing.T, s Simulated) {
		r := newRawClient(t, s.connect(), 65535)
		acked := func(f http2.Frame) bool { p, ok := f.(*http2.PingFrame); return ok && p.IsAck() }
		for range 4 { // like the Go SDK, which pings even without an active call
			r.must(r.WritePing(false, [8]byte{1}))
			r.until(acked)
			time.Sleep(5100 * time.Millisecond) // not a wait: simulated time, as pings must be 5 s apart
		}
		for range 10 {
			_ = r.WritePing(false, [8]byte{2})
		}
		r.until(func(f http2.Frame) bool {
			g, ok := f.(*http2.GoAwayFrame)
			return ok && g.ErrCode == http2.ErrCodeEnhanceYourCalm
		})
	})
}

func TestCompressedMessagesAreRead(t *testing.T) {
	t.Parallel()
	_, addr := startServer(t)
	p := connectClient(t, addr, false, rpctest.Options{Gzip: true})
	content := strings.Repeat("the same again ", 1000)
	if m := p.call("ConfigPublishRequest", `{"dataId":"a","group":"g","content":"`+content+`"}`); m.Int("resultCode") != 200 {
		t.Fatal(m)
	}
	if m := p.call("ConfigQueryRequest", `{"dataId":"a","group":"g"}`); m.Text("content") != content {
		t.Error(m)
	}
}
