package transport

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"

	"golang.org/x/net/http2"
)

// The functions of this file append frames to Conn.out. They require Conn.mu.

// Header blocks of responses. They don't use the HPACK table, so connections need no encoder.
var (
	grpcHeaders  = encodeFields(":status", "200", "content-type", "application/grpc")
	plainHeaders = encodeFields(":status", "415", "content-type", "text/plain")
	okTrailers   = encodeFields("grpc-status", "0")
)

// maxStatusMessage limits the bytes of a status message, so that the trailers fit into one frame.
const maxStatusMessage = 1024

// encodeFields encodes pairs of name and value as HPACK literals without indexing.
func encodeFields(pairs ...string) (b []byte) {
	const maxShortLength = 127
	for i, text := range pairs {
		if i%2 == 0 {
			b = append(b, 0)
		}
		if len(text) < maxShortLength {
			b = append(b, byte(len(text)))
		} else {
			b = binary.AppendUvarint(append(b, maxShortLength), uint64(len(text)-maxShortLength))
		}
		b = append(b, text...)
	}
	return b
}

func encodeTrailers(err error) []byte {
	if err == nil {
		return okTrailers
	}
	status := &Status{Internal, err.Error()}
	errors.As(err, &status)
	var message []byte
	for _, b := range []byte(status.Message[:min(len(status.Message), maxStatusMessage)]) {
		if b < ' ' || b > '~' || b == '%' {
			message = fmt.Appendf(message, "%%%02X", b)
		} else {
			message = append(message, b)
		}
	}
	message = bytes.TrimSpace(message) // a field value must not start or end with a space
	return encodeFields("grpc-status", strconv.Itoa(int(status.Code)), "grpc-message", string(message), "grpc-accept-encoding", "gzip")
}

// writeFrame appends a frame whose payload consists of parts.
func (c *Conn) writeFrame(kind http2.FrameType, flags http2.Flags, stream uint32, parts ...[]byte) {
	if c.out == nil {
		c.out = writeBuffers.Get().(*buffer)
	}
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	b := append(c.out.data, byte(size>>16), byte(size>>8), byte(size), byte(kind), byte(flags))
	b = binary.BigEndian.AppendUint32(b, stream)
	for _, p := range parts {
		b = append(b, p...)
	}
	c.out.data = b
}

func bigEndian(n uint32) []byte { return []byte{byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)} }

func (c *Conn) writePreface() {
	c.writeFrame(http2.FrameSettings, 0, 0,
		[]byte{0, byte(http2.SettingMaxConcurrentStreams)}, bigEndian(maxStreams),
		[]byte{0, byte(http2.SettingInitialWindowSize)}, bigEndian(receiveWindow),
		[]byte{0, byte(http2.SettingMaxHeaderListSize)}, bigEndian(maxHeaderSize))
	c.writeFrame(http2.FrameWindowUpdate, 0, 0, bigEndian(receiveWindow-defaultWindow))
}

// writeReset appends RST_STREAM. Later frames of the stream are ignored, because the client may have sent them
// before it saw the reset.
func (c *Conn) writeReset(stream uint32, code http2.ErrCode) {
	c.writeFrame(http2.FrameRSTStream, 0, stream, bigEndian(uint32(code)))
	c.lastReset = max(c.lastReset, stream)
}

// writeHeaders appends a HEADERS frame with the response headers, unless they were sent, and then trailers.
func (s *Stream) writeHeaders(flags http2.Flags, trailers []byte) {
	c := s.conn
	var tableSize, fields []byte
	if c.shrinkTable { // required after the client has lowered its limit, even if the table is never used
		tableSize, c.shrinkTable = []byte{0x20}, false
	}
	switch {
	case s.headersSent:
	case s.kind >= plainRequest:
		fields = plainHeaders
	default:
		fields = grpcHeaders
	}
	s.headersSent, c.guard.sentData = true, true
	c.writeFrame(http2.FrameHeaders, flags|http2.FlagHeadersEndHeaders, s.id, tableSize, fields, trailers)
}

// writeData appends one DATA frame, and the end of the response if that frame was the last. It returns false if
// nothing is queued, or if a window or the write batch is full.
func (s *Stream) writeData() bool {
	c := s.conn
	if len(s.queue) == 0 || c.out.len() >= writeBatch {
		return false
	}
	if !s.headersSent {
		s.writeHeaders(0, nil)
	}
	message := s.queue[0].data
	n := int(min(int64(prefixSize+len(message)-s.offset), maxFrameSize, c.window, s.window()))
	if n <= 0 {
		return false
	}
	var prefix [prefixSize]byte
	binary.BigEndian.PutUint32(prefix[1:], uint32(len(message)))
	from, to := s.offset, s.offset+n
	c.writeFrame(http2.FrameData, 0, s.id,
		prefix[min(from, prefixSize):min(to, prefixSize)], message[max(from-prefixSize, 0):max(to-prefixSize, 0)])
	c.window -= int64(n)
	s.credit -= int64(n)
	c.queued.Add(int64(-n))
	endsMessage := to == prefixSize+len(message)
	c.guard.countSent(n, endsMessage)
	c.srv.cfg.Capacity.Sent(s.queue[0].unread, n)
	if s.offset = to; endsMessage {
		s.dequeue(1)
	}
	if len(s.queue) == 0 && s.finishing {
		s.writeEnd()
	}
	return true
}

// writeEnd appends the end of the response and closes the stream.
func (s *Stream) writeEnd() {
	c := s.conn
	switch s.kind {
	case plainRequest:
		c.writeFrame(http2.FrameData, http2.FlagDataEndStream, s.id)
	case headRequest:
		s.writeHeaders(http2.FlagHeadersEndStream, nil)
	default:
		s.writeHeaders(http2.FlagHeadersEndStream, encodeTrailers(s.status))
	}
	if !s.requestEnded {
		c.writeReset(s.id, http2.ErrCodeNo)
	}
	s.close()
}

// encodeQueued appends frames of queued messages until the windows or the write batch are full. Streams take
// turns, so that a large response doesn't delay heartbeats and pushes.
func (c *Conn) encodeQueued() {
	for blocked := 0; blocked < len(c.streams) && c.queued.Load() > 0 && c.out.len() < writeBatch; {
		c.turn = (c.turn + 1) % int32(len(c.streams))
		if blocked++; c.streams[c.turn].writeData() {
			blocked = 0
		}
	}
}
