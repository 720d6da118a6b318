package transport

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http2"
)

// frame is a received frame. Its payload is valid only while it is processed. http2.Framer is not used, because
// it needs a blocking reader and keeps a buffer for each connection.
type frame struct {
	kind    http2.FrameType
	flags   http2.Flags
	stream  uint32
	payload []byte
}

var errFrameSize = &connError{http2.ErrCodeFrameSize, "invalid frame size"}

// uint31 decodes a stream ID or a window increment.
func uint31(b []byte) uint32 { return binary.BigEndian.Uint32(b) & (1<<31 - 1) }

// readFrames processes the complete frames in data and keeps the rest for the next call. Like all functions
// that process frames, it requires c.mu.
func (c *Conn) readFrames(data []byte) *connError {
	for len(data) > 0 && c.phase < hangingUp {
		next := data
		if c.partial != nil {
			n := min(c.sizeOf(c.partial)-len(c.partial), len(data))
			c.partial, data = append(c.partial, data[:n]...), data[n:]
			next = c.partial
		}
		size := c.sizeOf(next)
		switch {
		case c.phase == awaitingPreface && !strings.HasPrefix(http2.ClientPreface, string(next[:min(size, len(next))])):
			return protocolError("invalid preface: this port serves gRPC over HTTP/2")
		case size > frameHeaderSize+maxFrameSize:
			return errFrameSize
		case len(next) < size && c.partial == nil:
			c.partial = append(make([]byte, 0, size), data...)
			return nil
		case len(next) < size:
			continue
		case c.partial == nil:
			data = data[size:]
		}
		c.partial = nil
		if c.phase == awaitingPreface {
			c.phase = awaitingSettings
			continue
		}
		f := frame{http2.FrameType(next[3]), http2.Flags(next[4]), uint31(next[5:]), next[frameHeaderSize:size]}
		if err := c.onFrame(f); err != nil {
			return err
		}
		if c.out.len() > maxUnsentFrames {
			return calmDown("too many unread frames")
		}
	}
	return nil
}

// sizeOf returns the size of the preface or frame that starts with b, or that of a frame header if b is shorter.
func (c *Conn) sizeOf(b []byte) int {
	switch {
	case c.phase == awaitingPreface:
		return len(http2.ClientPreface)
	case len(b) < frameHeaderSize:
		return frameHeaderSize
	}
	return frameHeaderSize + int(binary.BigEndian.Uint32(b)>>8)
}

func (c *Conn) onFrame(f frame) *connError {
	switch {
	case c.phase == awaitingSettings && f.kind != http2.FrameSettings:
		return protocolError("the first frame must be SETTINGS")
	case c.continued != nil || f.kind == http2.FrameContinuation:
		return c.onContinuation(f)
	case f.kind == http2.FrameData:
		return c.onData(f)
	case f.kind == http2.FrameHeaders:
		return c.onHeaders(f)
	}
	if err := c.guard.countOverhead(); err != nil {
		return err
	}
	if f.stream != 0 && (f.kind == http2.FrameSettings || f.kind == http2.FramePing || f.kind == http2.FrameGoAway) {
		return protocolError(f.kind.String() + " on a stream")
	}
	switch f.kind {
	case http2.FrameSettings:
		return c.onSettings(f)
	case http2.FrameWindowUpdate:
		return c.onWindowUpdate(f)
	case http2.FramePing:
		return c.onPing(f)
	case http2.FrameRSTStream:
		return c.onReset(f)
	case http2.FramePriority:
		return checkPriority(f)
	case http2.FramePushPromise:
		return protocolError("PUSH_PROMISE from a client")
	case http2.FrameGoAway: // the client closes the connection when its calls have ended
		if len(f.payload) < 8 {
			return errFrameSize
		}
	}
	return nil
}

// streamOf returns the stream of a frame, or nil if the stream is closed.
func (c *Conn) streamOf(f frame) (*Stream, *connError) {
	if f.stream%2 == 0 || f.stream > c.lastStream {
		return nil, protocolError(f.kind.String() + " without an open stream")
	}
	return c.find(f.stream), nil
}

// unpad returns the payload of a DATA or HEADERS frame without its padding.
func unpad(f frame) ([]byte, *connError) {
	if !f.flags.Has(http2.FlagDataPadded) {
		return f.payload, nil
	}
	if len(f.payload) == 0 || int(f.payload[0]) >= len(f.payload) {
		return nil, protocolError("padding exceeds the frame")
	}
	return f.payload[1 : len(f.payload)-int(f.payload[0])], nil
}

func (c *Conn) onData(f frame) *connError {
	data, err := unpad(f)
	if err != nil {
		return err
	}
	s, err := c.streamOf(f)
	if err != nil {
		return err
	}
	c.returnWindow(0, &c.unreturned, len(f.payload))
	end := f.flags.Has(http2.FlagDataEndStream)
	switch {
	case s == nil:
		if f.stream > c.lastReset {
			c.writeReset(f.stream, http2.ErrCodeStreamClosed)
		}
		return c.guard.countOverhead()
	case s.requestEnded:
		return s.reset(http2.ErrCodeStreamClosed)
	case len(data) == 0 && !end:
		if err := c.guard.countOverhead(); err != nil {
			return err
		}
	}
	if !end {
		c.returnWindow(s.id, &s.unreturned, len(f.payload))
	}
	return s.receive(data, end)
}

// returnWindow adds n to the unreturned bytes of a window, and returns them to the client in large steps. A
// window is never used up, because the limits of incomplete messages bound the memory instead.
func (c *Conn) returnWindow(stream uint32, unreturned *int32, n int) {
	if *unreturned += int32(n); *unreturned >= receiveWindow/4 {
		c.writeFrame(http2.FrameWindowUpdate, 0, stream, bigEndian(uint32(*unreturned)))
		*unreturned = 0
	}
}

func (c *Conn) onSettings(f frame) *connError {
	const entrySize = 6
	isAck := f.flags.Has(http2.FlagSettingsAck)
	if len(f.payload)%entrySize != 0 || isAck && len(f.payload) > 0 {
		return errFrameSize
	}
	if isAck {
		return nil
	}
	for p := f.payload; len(p) > 0; p = p[entrySize:] {
		s := http2.Setting{ID: http2.SettingID(binary.BigEndian.Uint16(p)), Val: binary.BigEndian.Uint32(p[2:])}
		if code, invalid := s.Valid().(http2.ConnectionError); invalid {
			return &connError{http2.ErrCode(code), "invalid " + s.ID.String()}
		}
		if s.ID == http2.SettingInitialWindowSize {
			c.initialWindow = int64(s.Val)
		}
		c.shrinkTable = c.shrinkTable || s.ID == http2.SettingHeaderTableSize && s.Val < defaultTableSize
	}
	if slices.ContainsFunc(c.streams, func(s *Stream) bool { return s.window() > maxWindow }) {
		return errWindowOverflow
	}
	if c.phase == awaitingSettings {
		c.phase = open
		_ = c.socket.SetDeadline(time.Time{})
	}
	c.writeFrame(http2.FrameSettings, http2.FlagSettingsAck, 0, nil)
	return nil
}

var errWindowOverflow = &connError{http2.ErrCodeFlowControl, "window too large"}

func (c *Conn) onWindowUpdate(f frame) *connError {
	if len(f.payload) != 4 {
		return errFrameSize
	}
	n := int64(uint31(f.payload))
	if f.stream == 0 {
		if n == 0 {
			return protocolError("empty window update")
		}
		if c.window += n; c.window > maxWindow {
			return errWindowOverflow
		}
		return nil
	}
	s, err := c.streamOf(f)
	switch {
	case s == nil:
		return err
	case n == 0:
		return s.reset(http2.ErrCodeProtocol)
	case s.window()+n > maxWindow:
		return s.reset(http2.ErrCodeFlowControl)
	}
	s.credit += n
	return nil
}

func (c *Conn) onPing(f frame) *connError {
	if len(f.payload) != 8 {
		return errFrameSize
	}
	if f.flags.Has(http2.FlagPingAck) {
		return nil
	}
	c.writeFrame(http2.FramePing, http2.FlagPingAck, 0, f.payload)
	return c.guard.countPing()
}

func (c *Conn) onReset(f frame) *connError {
	if len(f.payload) != 4 {
		return errFrameSize
	}
	s, err := c.streamOf(f)
	if s != nil {
		s.abort()
	}
	return err
}

const prioritySize = 5 // bytes of a stream dependency with its weight

// checkPriority validates a PRIORITY frame. Priorities have no effect.
func checkPriority(f frame) *connError {
	if len(f.payload) != prioritySize {
		return errFrameSize
	}
	if f.stream == 0 || uint31(f.payload) == f.stream {
		return protocolError("invalid priority")
	}
	return nil
}
