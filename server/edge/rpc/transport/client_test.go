package transport

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/tlsconf"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	unaryPath      = "/Test/unary"
	streamPath     = "/Test/stream"
	testMaxMessage = 4 << 20
)

// echo is a handler that returns what it receives, except for the commands below.
type echo struct {
	conn      *Conn
	stream    atomic.Pointer[Stream] // the stream of the latest message
	blocking  atomic.Int64
	ended     atomic.Int64 // calls of StreamEnded
	release   chan struct{}
	closed    chan struct{}
	violation error
}

var (
	pong  = []byte("pong")
	large = bytes.Repeat([]byte("0123456789abcdef"), 1<<16)
)

func (e *echo) Call(request []byte) ([]byte, error) {
	switch {
	case string(request) == "ping":
		return pong, nil
	case string(request) == "large":
		return large, nil
	case string(request) == "panic":
		panic("on purpose")
	case string(request) == "fail":
		return nil, Errorf(Unavailable, "100%% nicht möglich\n%s", large[:2*maxStatusMessage])
	case bytes.HasPrefix(request, []byte("buffered")):
		return fmt.Append(nil, e.conn.srv.Buffered()), nil
	case bytes.HasPrefix(request, []byte("block")):
		return nil, ErrWouldBlock
	}
	return bytes.Clone(request), nil
}

func (e *echo) CallBlocking(ctx context.Context, request []byte) ([]byte, error) {
	e.blocking.Add(1)
	defer e.blocking.Add(-1)
	switch string(request) {
	case "block until canceled":
		<-ctx.Done()
		return nil, ctx.Err()
	case "block until released":
		<-e.release
	}
	return request, nil
}

func (e *echo) Receive(s *Stream, message []byte) {
	e.stream.Store(s)
	if string(message) == "end" {
		s.End(Errorf(FailedPrecondition, "ended"))
	} else {
		_ = s.Send(bytes.Clone(message))
	}
}

func (e *echo) StreamEnded(*Stream) { e.ended.Add(1) }

func (e *echo) Closed(violation error) {
	e.violation = violation
	close(e.closed)
}

// testServer serves connections on a loopback port.
type testServer struct {
	*Server
	t         testing.TB
	ln        net.Listener
	serverTLS *tls.Config
	clientTLS *tls.Config
	secure    func(net.Conn, *tls.Config) *tls.Conn
	accepting sync.Mutex
}

func newTestServer() *Server {
	return NewServer(Config{UnaryPath: unaryPath, StreamPath: streamPath, MaxMessage: testMaxMessage})
}

func startServer(t testing.TB, encrypted bool) *testServer {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &testServer{Server: newTestServer(), t: t, ln: ln, secure: TLS}
	s.linger = 2 * await.Limit // a busy machine must not lose a GOAWAY
	if encrypted {
		files := securetest.Files(t, time.Hour)
		certificate, err := tlsconf.Load(files.Cert, files.Key)
		if err != nil {
			t.Fatal(err)
		}
		s.serverTLS, s.clientTLS = certificate.Config(), files.Client(t)
		s.clientTLS.ServerName = "127.0.0.1"
	}
	t.Cleanup(func() {
		ln.Close()
		s.Wait()
		if n := s.Buffered(); n != 0 {
			t.Errorf("%d bytes are buffered after all connections have ended", n)
		}
	})
	return s
}

// withAndWithoutTLS runs a test for all ways to read and write a socket.
func withAndWithoutTLS(t *testing.T, test func(*testing.T, *testServer)) {
	for name, secure := range map[string]func(net.Conn, *tls.Config) *tls.Conn{"plain": nil, "TLS": TLS, "blocking TLS": tls.Server} {
		t.Run(name, func(t *testing.T) {
			s := startServer(t, secure != nil)
			s.secure = secure
			test(t, s)
		})
	}
}

// connect returns the client's end of a new connection and its handler.
func (s *testServer) connect() (net.Conn, *echo) {
	s.t.Helper()
	s.accepting.Lock()
	defer s.accepting.Unlock()
	client, err := net.Dial("tcp", s.ln.Addr().String())
	if err != nil {
		s.t.Fatal(err)
	}
	socket := client
	s.t.Cleanup(func() { socket.Close() })
	server, err := s.ln.Accept()
	if err != nil {
		s.t.Fatal(err)
	}
	if s.serverTLS != nil {
		c, srv := tls.Client(client, s.clientTLS), s.secure(server, s.serverTLS)
		go func() { _ = srv.Handshake() }()
		if err := c.Handshake(); err != nil {
			s.t.Fatal(err)
		}
		if err := srv.Handshake(); err != nil {
			s.t.Fatal(err)
		}
		client, server = c, srv
	}
	h := &echo{release: make(chan struct{}), closed: make(chan struct{})}
	h.conn = s.NewConn(server, h)
	h.conn.Start(nil)
	return client, h
}

// client writes and reads single frames. It ignores write errors, because the server may have closed the
// connection; tests check what it has read.
type client struct {
	*http2.Framer
	t       testing.TB
	socket  net.Conn
	server  *echo
	encoder *hpack.Encoder
	block   bytes.Buffer
	next    uint32
}

// dial connects and exchanges settings.
func (s *testServer) dial(settings ...http2.Setting) *client {
	socket, h := s.connect()
	_ = socket.SetDeadline(time.Now().Add(await.Limit))
	c := newClient(s.t, socket, renewingReader{socket})
	c.socket, c.server = socket, h
	_, _ = io.WriteString(socket, http2.ClientPreface)
	_ = c.WriteSettings(settings...)
	c.expect("SETTINGS ack")
	return c
}

// renewingReader renews the deadline of a socket before each read, so that it limits a wait and not the whole test.
type renewingReader struct{ socket net.Conn }

func (r renewingReader) Read(p []byte) (int, error) {
	_ = r.socket.SetDeadline(time.Now().Add(await.Limit))
	return r.socket.Read(p)
}

func newClient(t testing.TB, w io.Writer, r io.Reader) *client {
	c := &client{Framer: http2.NewFramer(w, r), t: t, next: 1}
	c.AllowIllegalWrites = true
	c.ReadMetaHeaders = hpack.NewDecoder(defaultTableSize, nil)
	c.SetMaxReadFrameSize(maxFrameSize)
	c.encoder = hpack.NewEncoder(&c.block)
	return c
}

func streamWindow(n uint32) http2.Setting {
	return http2.Setting{ID: http2.SettingInitialWindowSize, Val: n}
}

// request returns the header fields of a call, followed by more.
func request(path string, more ...string) []string {
	return append([]string{
		":method", "POST", ":scheme", "http", ":path", path, ":authority", "test",
		"content-type", "application/grpc", "te", "trailers",
	}, more...)
}

func (c *client) encode(fields []string) []byte {
	c.block.Reset()
	for i := 0; i < len(fields); i += 2 {
		_ = c.encoder.WriteField(hpack.HeaderField{Name: fields[i], Value: fields[i+1]})
	}
	return bytes.Clone(c.block.Bytes())
}

func (c *client) headers(stream uint32, end bool, fields ...string) {
	_ = c.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: c.encode(fields), EndHeaders: true, EndStream: end})
}

// open starts a call and returns its stream.
func (c *client) open(path string, more ...string) uint32 {
	stream := c.next
	c.next += 2
	c.headers(stream, false, request(path, more...)...)
	return stream
}

// call sends a unary request and returns its stream.
func (c *client) call(message string, more ...string) uint32 {
	stream := c.open(unaryPath, more...)
	_ = c.WriteData(stream, true, framed(0, []byte(message)))
	return stream
}

// framed returns a message with its prefix.
func framed(flag byte, message []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{flag}, uint32(len(message))), message...)
}

// event reads frames until one that tests check, and describes it.
func (c *client) event() string {
	for {
		f, err := c.ReadFrame()
		switch f := f.(type) {
		case nil:
			if err == io.EOF {
				return "EOF"
			}
			return err.Error()
		case *http2.SettingsFrame:
			if f.IsAck() {
				return "SETTINGS ack"
			}
		case *http2.PingFrame:
			return "PING ack"
		case *http2.GoAwayFrame:
			return "GOAWAY " + f.ErrCode.String()
		case *http2.RSTStreamFrame:
			return fmt.Sprintf("%d reset %s", f.StreamID, f.ErrCode)
		case *http2.DataFrame:
			return fmt.Sprintf("%d data %s", f.StreamID, f.Data()[min(prefixSize, len(f.Data())):])
		case *http2.MetaHeadersFrame:
			if status := field(f, "grpc-status"); status != "" {
				return fmt.Sprintf("%d status %s", f.StreamID, status)
			} else if status := field(f, ":status"); status != "200" {
				return fmt.Sprintf("%d HTTP %s", f.StreamID, status)
			}
		}
	}
}

func field(f *http2.MetaHeadersFrame, name string) string {
	for _, h := range f.Fields {
		if h.Name == name {
			return h.Value
		}
	}
	return ""
}

// expect checks the next events.
func (c *client) expect(events ...string) {
	c.t.Helper()
	for _, want := range events {
		if got := c.event(); got != want {
			c.t.Fatalf("got %.100q, want %q", got, want)
		}
	}
}

// expectAlive checks that the next frames are the response to a new call.
func (c *client) expectAlive() {
	c.t.Helper()
	stream := c.call("ping")
	c.expect(fmt.Sprint(stream, " data pong"), fmt.Sprint(stream, " status 0"))
}

// waitClosed waits until the server has closed the connection and returns the violation.
func (e *echo) waitClosed(t testing.TB) error {
	t.Helper()
	await.Receive(t, "the end of the connection", e.closed)
	return e.violation
}

// waitForCount waits until count returns want.
func waitForCount(t testing.TB, name string, count func() int64, want int64) {
	t.Helper()
	await.Until(t, func() error {
		if got := count(); got != want {
			return fmt.Errorf("%s: %d, want %d", name, got, want)
		}
		return nil
	})
}
