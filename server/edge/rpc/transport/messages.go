package transport

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"runtime"
	"sync"

	"golang.org/x/net/http2"
)

// prefixSize is the size of the compression flag and the length that precede each message.
const prefixSize = 5

// notGRPC is the body of the response to a plainRequest.
var notGRPC = []byte("Only gRPC is served over HTTP/2. Use HTTP/1.1 for the console and the HTTP API.\n")

// receive processes a part of the request body. Only the connection's goroutine may call it, with Conn.mu held.
func (s *Stream) receive(data []byte, end bool) *connError {
	if s.contentLeft >= 0 {
		if s.contentLeft -= int64(len(data)); s.contentLeft < 0 || end && s.contentLeft > 0 {
			return s.reset(http2.ErrCodeProtocol)
		}
	}
	s.requestEnded = end
	switch {
	case s.finishing:
		return nil
	case s.kind == unaryCall:
		return s.receiveRequest(data, end)
	case s.kind == bidiCall:
		return s.receiveMessages(data, end)
	case !end:
		return nil
	case s.kind == plainRequest:
		s.enqueue(notGRPC)
		s.offset = prefixSize // the body is not a message
		s.conn.queued.Add(-prefixSize)
	}
	s.finish(nil)
	return nil
}

// receiveRequest collects the message of a unary call, and handles it when the request ends.
func (s *Stream) receiveRequest(data []byte, end bool) *connError {
	message, rest := data, []byte(nil)
	if s.partial != nil || !end {
		var err *connError
		if rest, err = s.collect(data); err != nil {
			return err
		}
		message = s.partial
	}
	switch {
	case s.tooLarge(message):
		return s.rejectTooLarge(message)
	case len(rest) == 0 && !end:
		return nil
	case len(rest) > 0 || int64(len(message)) != announcedSize(message):
		return s.reject(Errorf(Internal, "a unary call must have exactly one message"))
	}
	s.dropPartial()
	request, response, err := s.call(message)
	if errors.Is(err, ErrWouldBlock) {
		return s.callBlocking(bytes.Clone(request))
	}
	s.respond(response, err)
	return nil
}

// call passes a message with its prefix to the handler, without holding the lock.
func (s *Stream) call(message []byte) (request, response []byte, err error) {
	s.conn.mu.Unlock()
	defer s.conn.mu.Lock()
	if request, err = s.unpack(message); err != nil {
		return nil, nil, err
	}
	if n := int64(len(request)); n >= LargeMessage {
		s.conn.srv.buffered.Add(n)
		defer s.conn.srv.buffered.Add(-n)
	}
	response, err = s.conn.handler.Call(request)
	return request, response, err
}

// callBlocking handles a request on a new goroutine.
func (s *Stream) callBlocking(request []byte) *connError {
	c := s.conn
	if s.ended() {
		return nil
	}
	if c.blocking >= maxBlockingCalls || c.blocking > 0 && c.srv.Buffered() > criticalBuffered {
		return s.reset(http2.ErrCodeRefusedStream)
	}
	var ctx context.Context
	if s.timeout > 0 {
		ctx, s.cancel = context.WithTimeout(context.Background(), s.timeout)
	} else {
		ctx, s.cancel = context.WithCancel(context.Background())
	}
	c.blocking++
	c.srv.buffered.Add(int64(len(request)))
	c.goTask(func(c *Conn) {
		response, err := c.handler.CallBlocking(ctx, request)
		c.srv.buffered.Add(-int64(len(request)))
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			err = errDeadline
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.blocking--
		s.respond(response, err)
		if c.blocking > 0 { // calls that waited for the same disk sync can share a write
			c.mu.Unlock()
			runtime.Gosched()
			c.mu.Lock()
		}
		c.flush()
	})
	return nil
}

// goTask runs a task on a new goroutine with a borrowed stack.
func (c *Conn) goTask(task func(*Conn)) { c.srv.goroutines.Go(func() { c.srv.stacks.run(task, c) }) }

// receiveMessages passes the complete messages of a bidirectional call to the handler.
func (s *Stream) receiveMessages(data []byte, end bool) *connError {
	for len(data) > 0 && !s.ended() {
		message := data
		if size := announcedSize(data); s.partial == nil && size <= int64(len(data)) {
			message, data = data[:size], data[size:]
		} else {
			var err *connError
			if data, err = s.collect(data); err != nil {
				return err
			}
			message = s.partial
		}
		if s.tooLarge(message) {
			return s.rejectTooLarge(message)
		}
		if int64(len(message)) < announcedSize(message) {
			break
		}
		s.dropPartial()
		if err := s.deliver(message); err != nil && !s.ended() {
			return s.reject(err)
		}
	}
	switch {
	case !end || s.ended():
	case s.partial != nil:
		return s.reject(Errorf(Internal, "the stream ended within a message"))
	default:
		s.finish(nil)
		s.notifyEnded()
	}
	return nil
}

// deliver passes a message with its prefix to the handler, without holding the lock.
func (s *Stream) deliver(message []byte) error {
	s.conn.mu.Unlock()
	defer s.conn.mu.Lock()
	message, err := s.unpack(message)
	if err == nil {
		s.conn.handler.Receive(s, message)
	}
	return err
}

// announcedSize returns the size of the message that starts with b, including its prefix. If b is shorter than a
// prefix, it returns prefixSize.
func announcedSize(b []byte) int64 {
	if len(b) < prefixSize {
		return prefixSize
	}
	return prefixSize + int64(binary.BigEndian.Uint32(b[1:]))
}

func (s *Stream) tooLarge(message []byte) bool {
	return announcedSize(message)-prefixSize > int64(s.conn.srv.cfg.MaxMessage)
}

func (s *Stream) rejectTooLarge(message []byte) *connError {
	return s.reject(Errorf(ResourceExhausted, "grpc: received message larger than max (%d vs. %d)",
		announcedSize(message)-prefixSize, s.conn.srv.cfg.MaxMessage))
}

// collect appends data to s.partial until the message is complete or too large, and returns the rest. The buffer
// grows with the data, so announcing a large message reserves nothing.
func (s *Stream) collect(data []byte) (rest []byte, err *connError) {
	before := len(s.partial)
	for len(data) > 0 && !s.tooLarge(s.partial) {
		size := int(announcedSize(s.partial))
		n := min(size-len(s.partial), len(data))
		if n == 0 {
			break
		}
		if need := len(s.partial) + n; need > cap(s.partial) {
			s.partial = append(make([]byte, 0, min(2*need, size)), s.partial...)
		}
		s.partial, data = append(s.partial, data[:n]...), data[n:]
	}
	c := s.conn
	total := c.addIncomplete(len(s.partial) - before)
	if total > MaxBuffered && c.incomplete > maxBufferedPerConn || total > criticalBuffered && c.incomplete > LargeMessage {
		return nil, calmDown("too many bytes of incomplete messages")
	}
	return data, nil
}

func (s *Stream) dropPartial() {
	if s.partial != nil {
		s.conn.addIncomplete(-len(s.partial))
		s.partial = nil
	}
}

// addIncomplete changes the bytes of incomplete messages and returns the new Server.Buffered.
func (c *Conn) addIncomplete(delta int) int64 {
	switch c.incomplete += delta; {
	case c.incomplete < LargeMessage:
		c.stalledSince.Store(0)
	case delta > 0:
		c.stalledSince.Store(int64(now()))
	}
	return c.srv.buffered.Add(int64(delta))
}

// unpack returns a message without its prefix, decompressed.
func (s *Stream) unpack(message []byte) ([]byte, error) {
	switch flag := message[0]; {
	case flag == 0:
		return message[prefixSize:], nil
	case flag == 1 && s.gzip:
		return s.conn.srv.inflate(message[prefixSize:])
	}
	return nil, Errorf(Internal, "compressed message without grpc-encoding")
}

var gzipReaders = sync.Pool{New: func() any { return new(gzip.Reader) }}

func (s *Server) inflate(compressed []byte) (message []byte, err error) {
	s.inflating <- struct{}{}
	defer func() { <-s.inflating }()
	r := gzipReaders.Get().(*gzip.Reader)
	defer gzipReaders.Put(r)
	if err = r.Reset(bytes.NewReader(compressed)); err == nil {
		message, err = io.ReadAll(io.LimitReader(r, int64(s.cfg.MaxMessage)+1))
	}
	switch {
	case err != nil:
		return nil, Errorf(Internal, "decompress message: %v", err)
	case len(message) > s.cfg.MaxMessage:
		return nil, Errorf(ResourceExhausted, "grpc: received message after decompression larger than max %d", s.cfg.MaxMessage)
	}
	return message, nil
}
