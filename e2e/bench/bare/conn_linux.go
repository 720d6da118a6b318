package main

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"

	"golang.org/x/net/http2"

	"github.com/nacre-server/nacre/server/base/rawio"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

const (
	prefaceSize = len(http2.ClientPreface)
	headerSize  = 9 // of a frame
	prefixSize  = 5 // of a message
)

// The same header blocks as Nacre's.
var (
	headers  = []byte("\x00\x07:status\x03200\x00\x0ccontent-type\x10application/grpc")
	trailers = []byte("\x00\x0bgrpc-status\x010")
)

// greeting has the settings, and a window that no run uses up.
var greeting = appendFrame(appendFrame(nil, http2.FrameSettings, 0, 0, nil), http2.FrameWindowUpdate, 0, 0, []byte{0x70, 0, 0, 0})

var success = payload.Encode("Response", "", []byte(`{"resultCode":200,"errorCode":0,"connectionId":"1","success":true}`))

// server has the only configuration.
type server struct {
	loops   []*loop
	content atomic.Pointer[[]byte] // the response to a query
}

type conn struct {
	fd         int
	skip       int    // bytes of the preface that are still to come
	rest       []byte // an incomplete frame
	pushStream uint32
	listens    bool
}

// read returns nil at the end of the connection.
func (c *conn) read(buf []byte) []byte {
	n, _ := rawio.Read(uintptr(c.fd), buf)
	if n <= 0 {
		return nil
	}
	skipped := min(c.skip, n)
	c.skip -= skipped
	return buf[skipped:n]
}

// write ignores errors, which the client reports.
func (c *conn) write(data []byte) {
	if len(data) > 0 {
		_, _ = rawio.Write(uintptr(c.fd), data)
	}
}

// respond appends the responses to the frames in data. Each message must be in one frame.
func (c *conn) respond(out, data []byte, s *server) []byte {
	if c.rest != nil {
		data = append(c.rest, data...)
	}
	for len(data) >= headerSize {
		end := headerSize + int(binary.BigEndian.Uint32(data)>>8)
		if len(data) < end {
			break
		}
		kind, flags, stream := http2.FrameType(data[3]), http2.Flags(data[4]), binary.BigEndian.Uint32(data[5:])
		body := data[headerSize:end]
		data = data[end:]
		switch {
		case kind == http2.FrameSettings && !flags.Has(http2.FlagSettingsAck):
			out = appendFrame(out, kind, http2.FlagSettingsAck, 0, nil)
		case kind == http2.FramePing && !flags.Has(http2.FlagPingAck):
			out = appendFrame(out, kind, http2.FlagPingAck, 0, body)
		case kind != http2.FrameData || stream == c.pushStream || len(body) < prefixSize:
		case flags.Has(http2.FlagDataEndStream):
			out = appendFrame(out, http2.FrameHeaders, http2.FlagHeadersEndHeaders, stream, headers)
			out = appendMessage(out, stream, s.call(c, body[prefixSize:]))
			out = appendFrame(out, http2.FrameHeaders, http2.FlagHeadersEndHeaders|http2.FlagHeadersEndStream, stream, trailers)
		default:
			c.pushStream = stream
			out = appendFrame(out, http2.FrameHeaders, http2.FlagHeadersEndHeaders, stream, headers)
		}
	}
	c.rest = nil
	if len(data) > 0 {
		c.rest = slices.Clone(data)
	}
	return out
}

// call returns the response to a request.
func (s *server) call(c *conn, request []byte) []byte {
	m, err := payload.Decode(request)
	check(err)
	switch string(m.Type) {
	case "ConfigQueryRequest":
		return *s.content.Load()
	case "ConfigBatchListenRequest":
		c.listens = true
	case "ConfigPublishRequest":
		var r struct{ DataID, Group, Content string }
		check(json.Unmarshal(m.Body, &r))
		const response = `{"resultCode":200,"errorCode":0,"content":%q,"md5":"%032d","lastModified":%d,` +
			`"encryptedDataKey":"","contentType":"text","beta":false,"success":true}`
		s.content.Store(new(payload.Encode("ConfigQueryResponse", "", fmt.Appendf(nil, response, r.Content, 0, int64(1e12)))))
		const push = `{"headers":{},"requestId":"1","dataId":%q,"group":%q,"module":"config"}`
		message := payload.Encode("ConfigChangeNotifyRequest", "", fmt.Appendf(nil, push, r.DataID, r.Group))
		for _, l := range s.loops {
			go l.notify(message)
		}
	}
	return success
}

func appendHeader(b []byte, size int, kind http2.FrameType, flags http2.Flags, stream uint32) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(size)<<8|uint32(kind))
	return binary.BigEndian.AppendUint32(append(b, byte(flags)), stream)
}

func appendFrame(b []byte, kind http2.FrameType, flags http2.Flags, stream uint32, body []byte) []byte {
	return append(appendHeader(b, len(body), kind, flags, stream), body...)
}

func appendMessage(b []byte, stream uint32, message []byte) []byte {
	b = appendHeader(b, prefixSize+len(message), http2.FrameData, 0, stream)
	return append(binary.BigEndian.AppendUint32(append(b, 0), uint32(len(message))), message...)
}
