package h2

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// The read buffer starts small, and grows whenever a read fills it.
const (
	minReadBuffer = 512
	maxReadBuffer = 128 << 10
)

// ErrTimeout ends a unary call that exceeds Config.Timeout.
var ErrTimeout = errors.New("call timed out")

// reader is the state that only the reading goroutine uses.
type reader struct {
	at       time.Time // when the last read returned
	consumed int       // bytes of DATA since the last WINDOW_UPDATE of the connection
	pinging  bool

	decoder   *hpack.Decoder
	headers   headers
	continued uint32 // stream whose header block is incomplete, or 0
	endStream bool   // whether that header block ends its stream
}

// headers are the relevant fields of a header block.
type headers struct{ status, contentType, grpcStatus, grpcMessage string }

func (h *headers) set(field hpack.HeaderField) {
	switch field.Name {
	case ":status":
		h.status = field.Value
	case "content-type":
		h.contentType = field.Value
	case "grpc-status":
		h.grpcStatus = field.Value
	case "grpc-message":
		h.grpcMessage = field.Value
	}
}

// read handles frames until the connection fails, and then ends all streams.
func (c *Conn) read() {
	defer close(c.done)
	c.reader.decoder = hpack.NewDecoder(tableSize, c.reader.headers.set)
	c.fail(c.readFrames())
	c.mu.Lock()
	streams, err := slices.Collect(maps.Values(c.streams)), c.err
	c.mu.Unlock()
	for _, s := range streams {
		c.end(s, err)
	}
}

func (c *Conn) readFrames() error {
	buf := make([]byte, 0, minReadBuffer)
	for {
		n, err := c.nc.Read(buf[len(buf):cap(buf)])
		c.reader.at = time.Now()
		if errors.Is(err, os.ErrDeadlineExceeded) {
			c.expireCalls()
		} else if err != nil {
			return err
		}
		buf = buf[:len(buf)+n]
		rest, err := c.handleFrames(buf)
		if err != nil {
			return err
		}
		if len(buf) == cap(buf) && cap(buf) < maxReadBuffer {
			buf = make([]byte, 0, 4*cap(buf))
		}
		buf = append(buf[:0], rest...)
		c.mu.Lock()
		c.flushLocked(false)
		c.mu.Unlock()
	}
}

// expireCalls cancels the calls whose deadline has passed, and sets the read deadline to the next one. This
// replaces a timer per call.
func (c *Conn) expireCalls() {
	var expired []*Stream
	var next time.Time
	c.mu.Lock()
	for _, s := range c.streams {
		switch {
		case !s.unary():
		case !s.deadline.After(c.reader.at):
			expired = append(expired, s)
			c.numberFrameLocked(http2.FrameRSTStream, s.id, uint32(http2.ErrCodeCancel))
			s.unsent = nil
		case next.IsZero() || s.deadline.Before(next):
			next = s.deadline
		}
	}
	c.watching = !next.IsZero()
	_ = c.nc.SetReadDeadline(next)
	c.mu.Unlock()
	for _, s := range expired {
		c.end(s, ErrTimeout)
	}
}

// handleFrames handles the complete frames in b, and returns the rest.
func (c *Conn) handleFrames(b []byte) ([]byte, error) {
	for len(b) >= frameHeaderSize {
		h := http2.FrameHeader{
			Length:   binary.BigEndian.Uint32(b) >> 8,
			Type:     http2.FrameType(b[3]),
			Flags:    http2.Flags(b[4]),
			StreamID: binary.BigEndian.Uint32(b[5:]) & maxStreamID,
		}
		if h.Length > maxFrameSize {
			return nil, fmt.Errorf("frame is too large: %v", h)
		}
		end := frameHeaderSize + int(h.Length)
		if len(b) < end {
			break
		}
		if err := c.handleFrame(h, b[frameHeaderSize:end]); err != nil {
			return nil, fmt.Errorf("%v: %w", h, err)
		}
		b = b[end:]
	}
	return b, nil
}

var errInvalidFrame = errors.New("invalid frame")

func (c *Conn) handleFrame(h http2.FrameHeader, payload []byte) error {
	continued := c.reader.continued
	if (h.Type == http2.FrameContinuation) != (continued != 0) || continued != 0 && h.StreamID != continued {
		return errInvalidFrame
	}
	switch h.Type {
	case http2.FrameData:
		return c.handleData(h, payload)
	case http2.FrameHeaders, http2.FrameContinuation:
		return c.handleHeaders(h, payload)
	case http2.FrameRSTStream:
		if len(payload) != 4 {
			return errInvalidFrame
		}
		if s := c.stream(h.StreamID); s != nil {
			c.end(s, fmt.Errorf("stream reset: %v", http2.ErrCode(binary.BigEndian.Uint32(payload))))
		}
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.handleControlLocked(h, payload)
}

// handleControlLocked handles the frames that receivers don't see. It ignores unknown types.
func (c *Conn) handleControlLocked(h http2.FrameHeader, payload []byte) error {
	switch h.Type {
	case http2.FrameSettings:
		if len(payload)%6 != 0 {
			return errInvalidFrame
		}
		if !h.Flags.Has(http2.FlagSettingsAck) {
			c.applySettingsLocked(payload)
		}
	case http2.FramePing:
		switch {
		case len(payload) != 8:
			return errInvalidFrame
		case h.Flags.Has(http2.FlagPingAck):
			c.reader.pinging = false
		default:
			c.frameLocked(http2.FramePing, http2.FlagPingAck, 0, payload)
		}
	case http2.FrameWindowUpdate:
		if len(payload) != 4 {
			return errInvalidFrame
		}
		increment := int(binary.BigEndian.Uint32(payload) & maxStreamID)
		if h.StreamID == 0 {
			c.window += increment
		} else if s := c.streams[h.StreamID]; s != nil {
			s.window += increment
		}
		c.unblockLocked()
	case http2.FrameGoAway:
		if len(payload) < 8 {
			return errInvalidFrame
		}
		code := http2.ErrCode(binary.BigEndian.Uint32(payload[4:]))
		c.refuseStreamsLocked(fmt.Errorf("server sent GOAWAY: %v %q", code, payload[8:]))
	case http2.FramePushPromise:
		return errInvalidFrame
	}
	return nil
}

func (c *Conn) applySettingsLocked(payload []byte) {
	for setting := range slices.Chunk(payload, 6) {
		value := binary.BigEndian.Uint32(setting[2:])
		switch http2.SettingID(binary.BigEndian.Uint16(setting)) {
		case http2.SettingHeaderTableSize:
			c.encoder.SetMaxDynamicTableSizeLimit(value)
			c.blockRepeat = false
		case http2.SettingMaxConcurrentStreams:
			c.maxStreams = value
			c.slotFree.Broadcast()
		case http2.SettingInitialWindowSize:
			for _, s := range c.streams {
				s.window += int(value) - c.streamWindow
			}
			c.streamWindow = int(value)
		}
	}
	c.frameLocked(http2.FrameSettings, http2.FlagSettingsAck, 0, nil)
	c.unblockLocked()
}

// content returns the payload of a DATA or HEADERS frame without padding and priority.
func content(h http2.FrameHeader, payload []byte) ([]byte, error) {
	from, to := 0, len(payload)
	if h.Flags.Has(http2.FlagDataPadded) {
		if from = 1; to > 0 {
			to -= int(payload[0])
		}
	}
	if h.Type == http2.FrameHeaders && h.Flags.Has(http2.FlagHeadersPriority) {
		from += 5
	}
	if from > to {
		return nil, errInvalidFrame
	}
	return payload[from:to], nil
}

func (c *Conn) handleHeaders(h http2.FrameHeader, payload []byte) (err error) {
	r := &c.reader
	if h.Type == http2.FrameHeaders {
		if payload, err = content(h, payload); err != nil {
			return err
		}
		r.headers, r.endStream = headers{}, h.Flags.Has(http2.FlagHeadersEndStream)
	}
	if _, err := r.decoder.Write(payload); err != nil {
		return err
	}
	if !h.Flags.Has(http2.FlagHeadersEndHeaders) {
		r.continued = h.StreamID
		return nil
	}
	r.continued = 0
	if err := r.decoder.Close(); err != nil {
		return err
	}
	s := c.stream(h.StreamID)
	if s == nil {
		return nil
	}
	got := &r.headers
	if !s.hasHeaders && (got.status != "200" || !strings.HasPrefix(got.contentType, "application/grpc")) {
		return fmt.Errorf("not a gRPC response: status %q, content type %q", got.status, got.contentType)
	}
	s.hasHeaders = true
	if r.endStream {
		c.end(s, s.result(got))
	}
	return nil
}

// result returns the error of a stream that ends with these trailers.
func (s *Stream) result(trailers *headers) error {
	switch {
	case trailers.grpcStatus != "0":
		return fmt.Errorf("gRPC status %q: %s", trailers.grpcStatus, trailers.grpcMessage)
	case len(s.partial) > 0:
		return errors.New("response ends within a message")
	case s.unary() && s.messages != 1:
		return fmt.Errorf("response has %d messages, expected 1", s.messages)
	}
	return nil
}

func (c *Conn) handleData(h http2.FrameHeader, payload []byte) error {
	data, err := content(h, payload)
	if err != nil {
		return err
	}
	s := c.consume(h)
	if s == nil {
		return nil
	}
	if !s.hasHeaders || h.Flags.Has(http2.FlagDataEndStream) {
		return errors.New("response lacks headers or trailers")
	}
	buffered := len(s.partial) > 0
	if buffered {
		s.partial = append(s.partial, data...)
		data = s.partial
	}
	for len(data) >= prefixSize {
		if data[0] != 0 {
			return errors.New("message is compressed")
		}
		end := prefixSize + int(binary.BigEndian.Uint32(data[1:]))
		if len(data) < end {
			break
		}
		s.messages++
		s.receiver.Message(data[prefixSize:end], c.reader.at)
		data = data[end:]
	}
	if !buffered || len(data) < len(s.partial) {
		s.partial = append(s.partial[:0], data...)
	}
	return nil
}

// consume charges a DATA frame to the flow-control windows, and refills any window that is half empty. It returns
// the frame's stream, or nil if the stream has ended.
func (c *Conn) consume(h http2.FrameHeader) *Stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	refill := func(id uint32, consumed *int) {
		if *consumed += int(h.Length); *consumed >= receiveWindow/2 {
			c.numberFrameLocked(http2.FrameWindowUpdate, id, uint32(*consumed))
			*consumed = 0
		}
	}
	refill(0, &c.reader.consumed)
	s := c.streams[h.StreamID]
	if s != nil {
		refill(s.id, &s.consumed)
	}
	if c.cfg.Ping && !c.reader.pinging {
		c.reader.pinging = true
		c.frameLocked(http2.FramePing, 0, 0, make([]byte, 8))
	}
	return s
}

func (c *Conn) stream(id uint32) *Stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.streams[id]
}

// end removes a stream and notifies its receiver.
func (c *Conn) end(s *Stream, err error) {
	c.mu.Lock()
	delete(c.streams, s.id)
	if i := slices.Index(c.blocked, s); i >= 0 {
		c.blocked = slices.Delete(c.blocked, i, i+1)
	}
	if len(s.unsent) > 0 { // the server responded before the request was complete
		c.numberFrameLocked(http2.FrameRSTStream, s.id, uint32(http2.ErrCodeCancel))
	}
	c.slotFree.Signal()
	c.mu.Unlock()
	s.receiver.End(err)
}
