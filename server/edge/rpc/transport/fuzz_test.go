package transport

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// checkCounters compares the counters of an idle server with its streams.
func (c *memoryClient) checkCounters() {
	c.conn.mu.Lock()
	defer c.conn.mu.Unlock()
	var unsent, incomplete int
	for _, s := range c.conn.streams {
		if s.closed || s == c.conn.spare {
			c.t.Fatalf("stream %d is both open and closed", s.id)
		}
		unsent, incomplete = unsent+s.unsent(), incomplete+len(s.partial)
	}
	if c.conn.Queued() != int64(unsent) || c.conn.incomplete != incomplete {
		c.t.Fatalf("counted %d queued and %d incomplete bytes, want %d and %d", c.conn.Queued(), c.conn.incomplete, unsent, incomplete)
	}
	if n := c.srv.Buffered(); n < int64(incomplete) || n > int64(incomplete) && c.conn.blocking == 0 {
		c.t.Fatalf("counted %d buffered bytes, but %d are incomplete", n, incomplete)
	}
}

// responseOrder checks the order of the server's frames. It holds the state of each stream that has any.
type responseOrder map[uint32]struct{ started, ended bool }

func (o responseOrder) check(t testing.TB, f http2.Frame) {
	h := f.Header()
	state := o[h.StreamID]
	switch h.Type {
	case http2.FrameRSTStream:
		state.ended = true
	case http2.FrameHeaders, http2.FrameData:
		end := h.Flags.Has(http2.FlagDataEndStream)
		if state.ended || h.StreamID%2 == 0 || h.Type == http2.FrameData && !state.started || h.Type == http2.FrameHeaders && state.started && !end {
			t.Fatalf("unexpected %v in state %+v", h, state)
		}
		state.started, state.ended = true, end
	}
	o[h.StreamID] = state
}

// FuzzFrames checks that any input, in any pieces, gives valid frames and leaves nothing behind. The client reads
// only after piece number readFrom. The server hangs up after piece number hangUpAt, unless that is 0.
func FuzzFrames(f *testing.F) {
	seed := func(send func(*client)) {
		var wire bytes.Buffer
		if send(newClient(f, &wire, nil)); wire.Len() < 1000 {
			f.Add(wire.Bytes(), uint8(0), uint8(0), uint8(0))
			f.Add(wire.Bytes(), uint8(200), uint8(9), uint8(0))
		}
	}
	for _, tt := range connectionErrors {
		seed(tt.send)
	}
	for _, tt := range exchanges {
		seed(tt.send)
	}
	seed(func(c *client) { _ = c.WriteWindowUpdate(c.call("large"), 100); _ = c.WriteSettings(streamWindow(1)) })
	seed(func(c *client) {
		_ = c.WriteRSTStream(c.call("block until released"), http2.ErrCodeCancel)
		c.call("fail")
	})
	seed(withBody(streamPath, bytes.Repeat(gzipped(pong), 2), "grpc-encoding", "gzip"))
	f.Fuzz(func(t *testing.T, input []byte, piece, readFrom, hangUpAt uint8) {
		inMemory(t, func(t *testing.T, c *memoryClient) {
			c.handshake()
			const maxPieces = 32 // each takes several goroutine switches
			var n uint8
			for data := range slices.Chunk(input, max(int(piece), len(input)/maxPieces)+1) {
				_, _ = c.Write(data)
				c.checkCounters()
				if n++; n == hangUpAt {
					c.conn.HangUp()
				}
				if n > readFrom {
					c.receive()
				}
			}
			time.Sleep(hangUpTimeout / 2) // not a wait: simulated time, in which short deadlines of calls expire
			c.receive()
			c.conn.HangUp()
			c.receive()
			err := c.server.waitClosed(t)
			if errors.Is(err, ErrPanic) && !strings.HasPrefix(err.Error(), "panic: on purpose") {
				t.Fatal(err)
			}
			goAways, order := 0, responseOrder{}
			for {
				frame, err := c.ReadFrame()
				if err == io.EOF && goAways == 1 {
					return
				} else if err != nil {
					t.Fatalf("invalid output with %d GOAWAY frames: %v: %v", goAways, err, c.ErrorDetail())
				}
				if order.check(t, frame); frame.Header().Type == http2.FrameGoAway {
					goAways++
				}
			}
		})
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
