package transport

import (
	"math"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http/httpguts"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// headerBlock is a HEADERS frame with its CONTINUATION frames.
type headerBlock struct {
	stream    uint32
	endStream bool
	encoded   []byte
}

func (c *Conn) onHeaders(f frame) *connError {
	encoded, err := unpad(f)
	if err != nil {
		return err
	}
	if f.stream%2 == 0 {
		return protocolError("invalid stream ID")
	}
	if f.flags.Has(http2.FlagHeadersPriority) {
		n := min(prioritySize, len(encoded))
		if err := checkPriority(frame{stream: f.stream, payload: encoded[:n]}); err != nil {
			return err
		}
		encoded = encoded[n:]
	}
	endStream := f.flags.Has(http2.FlagHeadersEndStream)
	if !f.flags.Has(http2.FlagHeadersEndHeaders) {
		c.continued = &headerBlock{f.stream, endStream, append([]byte(nil), encoded...)}
		return nil
	}
	return c.onHeaderBlock(headerBlock{f.stream, endStream, encoded})
}

func (c *Conn) onContinuation(f frame) *connError {
	b := c.continued
	switch {
	case b == nil || f.kind != http2.FrameContinuation || f.stream != b.stream:
		return protocolError("interrupted header block")
	case len(b.encoded)+len(f.payload) > maxHeaderSize:
		return calmDown("headers too large")
	}
	b.encoded = append(b.encoded, f.payload...)
	if !f.flags.Has(http2.FlagContinuationEndHeaders) {
		return c.guard.countOverhead()
	}
	c.continued = nil
	return c.onHeaderBlock(*b)
}

// onHeaderBlock opens a stream, or ends a request with trailers.
func (c *Conn) onHeaderBlock(b headerBlock) *connError {
	// Every block must be decoded, even an unwanted one, because it changes the HPACK table.
	h := headerPool.Get().(*headerReader)
	defer headerPool.Put(h)
	if err := h.decode(c.decoder, b.encoded); err != nil {
		return &connError{http2.ErrCodeCompression, err.Error()}
	}
	if b.stream > c.lastStream {
		c.lastStream = b.stream
		return c.openStream(b, &h.headers)
	}
	switch s := c.find(b.stream); {
	case s == nil && b.stream <= c.lastReset:
		return c.guard.countOverhead()
	case s == nil:
		return &connError{http2.ErrCodeStreamClosed, "HEADERS on a closed stream"}
	case s.requestEnded:
		return s.reset(http2.ErrCodeStreamClosed)
	case !b.endStream || h.malformed || h.pseudo != 0:
		return s.reset(http2.ErrCodeProtocol)
	default:
		return s.receive(nil, true)
	}
}

func (c *Conn) openStream(b headerBlock, h *headers) *connError {
	s := c.newStream(b.stream)
	switch {
	case len(c.streams) > maxStreams:
		return s.reset(http2.ErrCodeRefusedStream)
	case h.size > maxHeaderSize:
		return s.reset(http2.ErrCodeFrameSize)
	case h.malformed || h.method == "" || h.scheme == "" || h.path == "":
		return s.reset(http2.ErrCodeProtocol)
	}
	if h.timeout != "" && !c.tableLimited {
		c.tableLimited = true
		c.writeFrame(http2.FrameSettings, 0, 0, []byte{0, byte(http2.SettingHeaderTableSize)}, bigEndian(smallTableSize))
	}
	if err := s.configure(h); err != nil {
		s.requestEnded = b.endStream
		s.finish(err)
		return c.guard.countOverhead()
	}
	if b.endStream {
		return s.receive(nil, true)
	}
	return nil
}

// configure sets up a stream from its headers. An error is the status of the call.
func (s *Stream) configure(h *headers) error {
	s.contentLeft = h.contentLength
	subtype, isGRPC := strings.CutPrefix(h.contentType, "application/grpc")
	if !isGRPC || subtype != "" && subtype[0] != '+' && subtype[0] != ';' || h.method != http.MethodPost {
		s.kind = plainRequest
		if h.method == http.MethodHead {
			s.kind = headRequest
		}
		return nil
	}
	switch h.path {
	case s.conn.srv.cfg.UnaryPath:
		s.kind = unaryCall
	case s.conn.srv.cfg.StreamPath:
		s.kind = bidiCall
	default:
		return Errorf(Unimplemented, "unknown method %s", h.path)
	}
	if s.gzip = h.encoding == "gzip"; !s.gzip && h.encoding != "" && h.encoding != "identity" {
		return Errorf(Unimplemented, "unsupported grpc-encoding %q: use gzip or identity", h.encoding)
	}
	if h.timeout == "" {
		return nil
	}
	var valid bool
	if s.timeout, valid = parseTimeout(h.timeout); !valid {
		return Errorf(Internal, "malformed grpc-timeout %q", h.timeout)
	}
	if s.timeout == 0 {
		return errDeadline
	}
	return nil
}

// parseTimeout parses the value of grpc-timeout: up to eight digits and a unit.
func parseTimeout(text string) (time.Duration, bool) {
	if len(text) < 2 || len(text) > 9 {
		return 0, false
	}
	i := strings.IndexByte("numSMH", text[len(text)-1])
	n, err := strconv.ParseUint(text[:len(text)-1], 10, 32)
	if i < 0 || err != nil {
		return 0, false
	}
	unit := [...]time.Duration{time.Nanosecond, time.Microsecond, time.Millisecond, time.Second, time.Minute, time.Hour}[i]
	return min(time.Duration(n), math.MaxInt64/unit) * unit, true
}

// headers are the fields of a header block that the server uses.
type headers struct {
	method, scheme, path           string
	contentType, encoding, timeout string
	contentLength                  int64 // -1 if missing

	size       uint32 // as defined for SETTINGS_MAX_HEADER_LIST_SIZE
	pseudo     uint8  // one bit for each pseudo-header seen
	sawRegular bool
	malformed  bool
}

// headerReader decodes header blocks. It is pooled, so that its callback is allocated only once.
type headerReader struct {
	headers
	emit func(hpack.HeaderField)
}

var headerPool = sync.Pool{New: func() any {
	h := &headerReader{}
	h.emit = h.add
	return h
}}

var staticField = []byte{0x82} // a header block that doesn't change the HPACK table

func (h *headerReader) decode(d *hpack.Decoder, encoded []byte) error {
	h.headers = headers{contentLength: -1}
	d.SetEmitFunc(h.emit)
	d.SetEmitEnabled(true)
	if _, err := d.Write(encoded); err != nil {
		return err
	}
	if err := d.Close(); err != nil {
		return err
	}
	// The decoder refers to its last input. Replace it, or idle connections would keep read buffers alive.
	d.SetEmitEnabled(false)
	_, _ = d.Write(staticField)
	return d.Close()
}

// add validates a field by RFC 9113, section 8, and keeps its value if it is used.
func (h *headers) add(f hpack.HeaderField) {
	if h.size > maxHeaderSize { // a small block can refer to a large table entry many times
		return
	}
	h.size += f.Size()
	valid := f.IsPseudo() && h.addPseudo(f) || !f.IsPseudo() && h.addRegular(f)
	h.malformed = h.malformed || !valid || !httpguts.ValidHeaderFieldValue(f.Value)
}

func (h *headers) addPseudo(f hpack.HeaderField) (valid bool) {
	var bit uint8
	switch f.Name {
	case ":method":
		h.method, bit = f.Value, 1
	case ":scheme":
		h.scheme, bit = f.Value, 2
	case ":path":
		h.path, bit = f.Value, 4
	case ":authority":
		bit = 8
	}
	valid = bit != 0 && h.pseudo&bit == 0 && !h.sawRegular
	h.pseudo |= bit
	return valid
}

func (h *headers) addRegular(f hpack.HeaderField) (valid bool) {
	h.sawRegular = true
	switch f.Name {
	case "content-type":
		h.contentType = f.Value
	case "grpc-encoding":
		h.encoding = f.Value
	case "grpc-timeout":
		h.timeout = f.Value
	case "content-length":
		n, err := strconv.ParseUint(f.Value, 10, 63)
		h.contentLength = int64(n)
		return err == nil
	case "te":
		return f.Value == "trailers"
	case "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade":
		return false
	default:
		return httpguts.ValidHeaderFieldName(f.Name) && f.Name == strings.ToLower(f.Name)
	}
	return true
}
