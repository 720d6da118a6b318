package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// replay is a socket that records the output.
type replay struct {
	net.Conn
	output bytes.Buffer
}

func (r *replay) Write(p []byte) (int, error) { return r.output.Write(p) }
func (*replay) Close() error                  { return nil }
func (*replay) SetDeadline(time.Time) error   { return nil }

// replayFrames passes input to a connection in pieces, checks that it releases everything, and returns its output.
func replayFrames(t *testing.T, input []byte, piece int) []byte {
	s, socket := newTestServer(), &replay{}
	h := &nonBlocking{echo{closed: make(chan struct{})}}
	c := s.NewConn(socket, h)
	input = append([]byte(http2.ClientPreface+"\x00\x00\x00\x04\x00\x00\x00\x00\x00"), input...)
	for data := range slices.Chunk(input, piece) {
		c.input = data
		c.processInput()
		s.goroutines.Wait()
	}
	c.close()
	s.Wait()
	if errors.Is(h.violation, ErrPanic) && !strings.HasPrefix(h.violation.Error(), "panic: on purpose") {
		t.Fatal(h.violation)
	}
	if s.Buffered() != 0 || c.Queued() != 0 || c.incomplete != 0 {
		t.Fatalf("%d bytes are buffered and %d queued after the end", s.Buffered(), c.Queued())
	}
	return socket.output.Bytes()
}

// nonBlocking is an echo whose blocking calls return at once.
type nonBlocking struct{ echo }

func (*nonBlocking) CallBlocking(_ context.Context, request []byte) ([]byte, error) {
	return request, nil
}

// FuzzFrames checks that any input, in any pieces, gives valid frames and leaves nothing behind.
func FuzzFrames(f *testing.F) {
	seed := func(send func(*client)) {
		var wire bytes.Buffer
		if send(newClient(f, &wire, nil)); wire.Len() < 1000 {
			f.Add(wire.Bytes(), uint8(0))
			f.Add(wire.Bytes(), uint8(200))
		}
	}
	for _, tt := range connectionErrors {
		seed(tt.send)
	}
	for _, tt := range exchanges {
		seed(tt.send)
	}
	seed(func(c *client) { _ = c.WriteWindowUpdate(c.call("large"), 100); _ = c.WriteSettings(streamWindow(1)) })
	f.Fuzz(func(t *testing.T, input []byte, piece uint8) {
		c := newClient(t, nil, bytes.NewReader(replayFrames(t, input, int(piece)+1)))
		for {
			if _, err := c.ReadFrame(); err == io.EOF {
				return
			} else if err != nil {
				t.Fatalf("invalid output: %v: %v", err, c.ErrorDetail())
			}
		}
	})
}

// FuzzHeaders compares the header reader with http2.Framer: it must reject what Framer rejects, and read the
// same values.
func FuzzHeaders(f *testing.F) {
	for _, fields := range [][]string{
		request(unaryPath), request(streamPath, "grpc-timeout", "3S", "grpc-encoding", "gzip", "content-length", "9"),
		request("/", "Name", "a\x00", ":status", "200"), {":path", "/", ":path", "/"},
	} {
		f.Add(newClient(f, nil, nil).encode(fields))
	}
	f.Fuzz(func(t *testing.T, block []byte) {
		block = block[:min(len(block), maxFrameSize)]
		h := headerPool.Get().(*headerReader)
		if h.decode(hpack.NewDecoder(defaultTableSize, nil), block) != nil || h.malformed || h.size > maxHeaderSize {
			return
		}
		var wire bytes.Buffer
		c := newClient(t, &wire, &wire)
		_ = c.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: block, EndHeaders: true})
		frame, err := c.ReadFrame()
		if err != nil {
			t.Fatalf("accepted a block that Framer rejects: %v", c.ErrorDetail())
		}
		want := frame.(*http2.MetaHeadersFrame)
		if h.method != want.PseudoValue("method") || h.scheme != want.PseudoValue("scheme") || h.path != want.PseudoValue("path") {
			t.Fatalf("read %+v from %v", h.headers, want.Fields)
		}
		if d, ok := parseTimeout(h.timeout); ok && d < 0 {
			t.Fatalf("timeout %q is %v", h.timeout, d)
		}
	})
}
