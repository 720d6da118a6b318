package rpc

import (
	"errors"

	_ "google.golang.org/grpc/encoding/gzip" // clients may compress
	"google.golang.org/grpc/mem"
)

// incoming is a received message. Its data stays in gRPC's pooled buffers until free is called.
type incoming struct{ data mem.BufferSlice }

// outgoing is a message ready to be sent. Its bytes must not change any more.
type outgoing struct {
	b       []byte
	link    *link  // counts the bytes of a large response until gRPC has sent them; nil for other messages
	request string // type of the request that this message responds to
}

// sentPool is passed to gRPC as the buffer pool of a large response. gRPC calls Put after it has sent the
// response. Put then subtracts the size of the response from link.unsentResponses.
type sentPool struct {
	link *link
	size int64
}

// Get implements mem.BufferPool. It is never called.
func (sentPool) Get(n int) *[]byte { b := make([]byte, n); return &b }

// Put implements mem.BufferPool. It doesn't reuse the bytes, because other connections may share them.
func (p sentPool) Put(*[]byte) { p.link.unsentResponses.Add(-p.size) }

// codec passes bytes through, because package payload encodes and decodes the messages. It must be named
// "proto", because clients request the codec by this name.
type codec struct{}

// Name implements encoding.CodecV2.
func (codec) Name() string { return "proto" }

// Marshal implements encoding.CodecV2.
func (codec) Marshal(v any) (mem.BufferSlice, error) {
	o, ok := v.(*outgoing)
	if !ok {
		return nil, errors.New("not an outgoing message")
	}
	if n := int64(len(o.b)); o.link != nil {
		if o.link.unsentResponses.Add(n) <= maxUnreadResponses+n {
			return mem.BufferSlice{mem.NewBuffer(&o.b, sentPool{o.link, n})}, nil
		}
		o.link.unsentResponses.Add(-n)
		return mem.BufferSlice{mem.SliceBuffer(tooManyAnswers(o.request).b)}, nil
	}
	return mem.BufferSlice{mem.SliceBuffer(o.b)}, nil
}

// Unmarshal implements encoding.CodecV2.
func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	in, ok := v.(*incoming)
	if !ok {
		return errors.New("not an incoming message")
	}
	data.Ref()
	in.data = data
	return nil
}

// bytes returns the message as one slice, which is valid until free.
func (in *incoming) bytes() []byte {
	if len(in.data) == 0 {
		return nil
	}
	if len(in.data) > 1 {
		one := in.data.MaterializeToBuffer(mem.DefaultBufferPool())
		in.data.Free()
		in.data = mem.BufferSlice{one}
	}
	return in.data[0].ReadOnlyData()
}

func (in *incoming) free() {
	in.data.Free()
	in.data = nil
}

// tooManyAnswers returns the failure response for a client that sends requests but doesn't read the
// responses.
func tooManyAnswers(typ string) reply {
	return typedFailure(typ, codeRateLimited, "too many unread responses on this connection, retry later")
}
