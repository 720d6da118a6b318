package rpc

import (
	"encoding/binary"
	"errors"
	"sync"

	"golang.org/x/net/http2"
)

// Limits for incomplete messages. gRPC itself limits only the size of one message and the number of calls,
// which together allow 10 GiB per connection.
const (
	// maxUnfinished limits the total size in bytes of incomplete and in-progress messages across all connections.
	// Above this limit, a connection that sends more data is closed if its own incomplete messages exceed
	// maxUnfinishedPerConn.
	maxUnfinished        = 256 << 20
	maxUnfinishedPerConn = 1 << 20
	// largeMessage is a size threshold in bytes. Messages of at least this size keep counting towards maxUnfinished
	// while they are handled.
	largeMessage = 64 << 10
	// maxUnreadResponses limits, per client, the bytes of large responses that are queued in gRPC because the
	// client hasn't read them.
	maxUnreadResponses = 64 << 20
)

var (
	errTooMuchIncomplete = errors.New("too much incomplete data")
	errInvalidFrames     = errors.New("invalid frames")
)

// frameCounter parses the HTTP/2 frames that a client sends and counts the bytes of incomplete messages. For a
// message in a single frame, which is the usual case, this costs only parsing the frame header.
type frameCounter struct {
	preface   int // remaining bytes of the HTTP/2 client preface
	head      [frameHead]byte
	headBytes int // bytes of the frame header received so far
	left      int // remaining bytes of the frame's payload
	part      int // current stream's index in `parts`; -1 if not counted
	parts     []partialMessage

	mu         sync.Mutex // guards the fields below, which are also read outside the reading goroutine
	unfinished int64
	lastGrowth int64 // when `unfinished` last grew, in ns of Server.mono
	closed     bool
}

const frameHead = 9

// partialMessage is the incomplete message that an open stream is receiving.
type partialMessage struct {
	stream   uint32
	prefix   uint8  // bytes of the message's prefix received
	size     uint32 // message size according to its prefix
	received uint32 // bytes of the message received
	counted  uint32 // equals `received`, or 0 if the message is too large
}

// prefixSize is the size of the flag and the length that precede each gRPC message.
const prefixSize = 5

// received counts bytes that were read from the client. After an error, the connection must be closed.
func (l *link) received(p []byte) error {
	in := &l.frames
	delta := int64(0)
	for len(p) > 0 {
		switch {
		case in.preface > 0:
			n := min(in.preface, len(p))
			in.preface, p = in.preface-n, p[n:]
		case in.left > 0:
			n := min(in.left, len(p))
			if in.part >= 0 {
				delta += in.parts[in.part].receive(p[:n], l.srv.cfg.Limits.Message)
			}
			in.left, p = in.left-n, p[n:]
		default:
			n := copy(in.head[in.headBytes:], p)
			if in.headBytes, p = in.headBytes+n, p[n:]; in.headBytes == frameHead {
				in.headBytes = 0
				ended, err := in.frame()
				if err != nil {
					return err
				}
				delta -= ended
			}
		}
	}
	if delta == 0 {
		return nil
	}
	return l.addUnfinished(delta)
}

// frame parses a frame header. If the frame ends a stream, it returns how many bytes of that stream were
// counted as unfinished.
func (in *frameCounter) frame() (ended int64, err error) {
	h := in.head[:]
	in.left = int(h[0])<<16 | int(h[1])<<8 | int(h[2])
	kind, flags, stream := http2.FrameType(h[3]), http2.Flags(h[4]), binary.BigEndian.Uint32(h[5:])&(1<<31-1)
	in.part = -1
	switch kind {
	case http2.FrameData:
		if flags.Has(http2.FlagDataPadded) {
			return 0, errInvalidFrames
		}
		i := in.find(stream)
		switch {
		case flags.Has(http2.FlagDataEndStream):
			return in.end(i), nil // message complete: gRPC handles it now
		case i < 0:
			if len(in.parts) >= 2*maxStreams {
				return 0, errInvalidFrames
			}
			in.parts = append(in.parts, partialMessage{stream: stream})
			i = len(in.parts) - 1
		}
		in.part = i
	case http2.FrameRSTStream:
		return in.end(in.find(stream)), nil
	}
	return 0, nil
}

func (in *frameCounter) find(stream uint32) int {
	for i := range in.parts {
		if in.parts[i].stream == stream {
			return i
		}
	}
	return -1
}

// end removes the stream at index i and returns how many of its bytes were counted as unfinished.
func (in *frameCounter) end(i int) int64 {
	if i < 0 {
		return 0
	}
	counted := in.parts[i].counted
	last := len(in.parts) - 1
	in.parts[i] = in.parts[last]
	in.parts = in.parts[:last]
	return int64(counted)
}

// receive processes received bytes of a stream. It returns the change in the number of counted bytes.
func (m *partialMessage) receive(p []byte, limit int) int64 {
	before := m.counted
	for len(p) > 0 {
		if m.prefix < prefixSize {
			if m.prefix > 0 { // the first byte is the compression flag
				m.size = m.size<<8 | uint32(p[0])
			}
			m.prefix++
			p = p[1:]
		} else {
			n := min(int(m.size-m.received), len(p))
			m.received += uint32(n)
			if int64(m.size) <= int64(limit) { // gRPC rejects larger messages without buffering them
				m.counted += uint32(n)
			}
			p = p[n:]
		}
		if m.prefix == prefixSize && m.received == m.size {
			m.prefix, m.size, m.received, m.counted = 0, 0, 0, 0 // message complete: gRPC handles it now
		}
	}
	return int64(m.counted) - int64(before)
}

// addUnfinished adds delta to the connection's bytes of incomplete messages. It returns errTooMuchIncomplete when the
// connection must be closed.
func (l *link) addUnfinished(delta int64) error {
	in := &l.frames
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.closed {
		return nil
	}
	in.unfinished += delta
	total := l.srv.unfinished.Add(delta)
	if delta <= 0 {
		return nil
	}
	in.lastGrowth = l.srv.mono()
	if total > maxUnfinished && in.unfinished > maxUnfinishedPerConn {
		l.srv.refused.Add(1)
		l.srv.cfg.Log.Warn("gRPC connection closed, too many bytes of incomplete messages", "client", l.remote, "its", in.unfinished, "all", total)
		return errTooMuchIncomplete
	}
	return nil
}

// releaseUnfinished removes a closed connection's bytes from the total.
func (l *link) releaseUnfinished() {
	in := &l.frames
	in.mu.Lock()
	defer in.mu.Unlock()
	in.closed = true
	l.srv.unfinished.Add(-in.unfinished)
	in.unfinished = 0
}

// isStalled reports whether the connection has a large incomplete message that hasn't grown since the given
// time, in ns of Server.mono.
func (l *link) isStalled(since int64) bool {
	in := &l.frames
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.unfinished >= largeMessage && in.lastGrowth < since
}
