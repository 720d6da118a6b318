package transport

import (
	"bytes"
	"io"
	"slices"
	"testing"
	"testing/synctest"

	"golang.org/x/net/http2"
)

// The steps of FuzzCalls. Each is followed by one byte, which selects a call, a message or a size.
const (
	stepUnary = iota
	stepStream
	stepSendPart
	stepSendRest
	stepCancel
	stepStreamWindow
	stepConnWindow
	stepInitialWindow
	stepRelease
	stepPush
	stepEndStream
	stepToggleReading
	stepCount
)

// sample is a message that echo returns unchanged, with its prefix.
type sample struct{ plain, compressed []byte }

// modelCall is a call as its client sees it.
type modelCall struct {
	id        uint32
	requests  [][]byte // not sent yet; the first may be partly sent
	responses [][]byte // one for each of requests
	want, got []byte
	credit    int64 // window updates minus the received bytes
	status    string

	requestEnded, canceled, endedByServer bool
}

// model is a client that follows the protocol and predicts the responses.
type model struct {
	*memoryClient
	samples  []sample
	calls    []*modelCall
	order    responseOrder
	window   int64
	initial  []int64 // the acknowledged initial window, followed by those that are not acknowledged yet
	sleeping bool    // doesn't read
}

// FuzzCalls interleaves valid calls, cancellations, pushes and window changes. Each call must get exactly its own
// responses, within the windows.
func FuzzCalls(f *testing.F) {
	var samples []sample
	for _, m := range [][]byte{nil, pong, []byte("block"), []byte("block until released"), large[:300], large[:maxFrameSize], large[:memoryMaxMessage]} {
		samples = append(samples, sample{framed(0, m), gzipped(m)})
	}
	for arg := range byte(2 * len(samples)) {
		var all []byte
		for step := range byte(stepCount) {
			f.Add([]byte{stepUnary, arg, stepStream, arg, stepSendPart, 0xf1, step, arg, stepSendRest, 0, step, arg})
			all = append(all, step, arg)
		}
		f.Add(all)
	}
	// A canceled call returns from its handler while the next call is open.
	f.Add([]byte{stepUnary, 6, stepSendRest, 0, stepCancel, 0, stepUnary, 2, stepRelease, 0})
	f.Fuzz(func(t *testing.T, script []byte) {
		inMemory(t, func(t *testing.T, c *memoryClient) {
			c.handshake()
			m := &model{memoryClient: c, samples: samples, order: responseOrder{}, window: defaultWindow, initial: []int64{defaultWindow}}
			const maxSteps = 64
			for i := 0; i+1 < min(len(script), 2*maxSteps); i += 2 {
				m.step(script[i]%stepCount, int(script[i+1]))
				synctest.Wait()
				if m.checkCounters(); !m.sleeping {
					m.read()
				}
			}
			m.finish()
		})
	})
}

func (m *model) step(step byte, arg int) {
	size := 1 << (arg >> 4) // 1 byte to 32 KiB; the low bits select a call
	switch step {
	case stepUnary:
		m.start(unaryPath, 1, arg)
	case stepStream:
		m.start(streamPath, 3, arg)
	case stepConnWindow:
		m.window += int64(size)
		_ = m.WriteWindowUpdate(0, uint32(size))
	case stepInitialWindow:
		m.setInitialWindow(size - 1)
	case stepRelease:
		m.release()
	case stepToggleReading:
		m.sleeping = !m.sleeping
	case stepPush, stepEndStream:
		m.useStream(step, m.samples[arg%len(m.samples)].plain)
	default:
		if len(m.calls) > 0 {
			m.continueCall(m.calls[arg&15%len(m.calls)], step, size)
		}
	}
}

func (m *model) start(path string, messages, arg int) {
	encoding, compress := "identity", arg%2 == 1
	if compress {
		encoding = "gzip"
	}
	call := &modelCall{id: m.open(path, "grpc-encoding", encoding)}
	for i := range messages {
		s := m.samples[(arg/2+i*(arg/16))%len(m.samples)]
		request := s.plain
		if compress && i != 1 { // compression is optional for each message
			request = s.compressed
		}
		call.requests, call.responses = append(call.requests, request), append(call.responses, s.plain)
	}
	m.calls = append(m.calls, call)
}

func (m *model) continueCall(call *modelCall, step byte, size int) {
	switch {
	case call.canceled:
	case step == stepCancel:
		call.canceled = true
		_ = m.WriteRSTStream(call.id, http2.ErrCodeCancel)
	case step == stepStreamWindow:
		call.credit += int64(size)
		_ = m.WriteWindowUpdate(call.id, uint32(size))
	case step == stepSendPart && !call.requestEnded:
		m.send(call, min(size, maxFrameSize), false)
	default:
		for !call.requestEnded {
			m.send(call, maxFrameSize, true)
		}
	}
}

// send sends one DATA frame with up to size bytes, which may belong to several messages.
func (m *model) send(call *modelCall, size int, mayEnd bool) {
	var data []byte
	for len(call.requests) > 0 && len(data) < size {
		n := min(size-len(data), len(call.requests[0]))
		data, call.requests[0] = append(data, call.requests[0][:n]...), call.requests[0][n:]
		if len(call.requests[0]) == 0 {
			if !call.endedByServer {
				call.want = append(call.want, call.responses[0]...)
			}
			call.requests, call.responses = call.requests[1:], call.responses[1:]
		}
	}
	call.requestEnded = mayEnd && len(call.requests) == 0
	_ = m.WriteData(call.id, call.requestEnded, data)
}

// useStream pushes a message on the stream of the latest message, or ends it, from outside the handler.
func (m *model) useStream(step byte, message []byte) {
	stream := m.server.stream.Load()
	if stream == nil {
		return
	}
	call := m.calls[stream.id/2]
	ended := call.canceled || call.requestEnded || call.endedByServer
	switch {
	case stream.Ended() != ended:
		m.t.Fatalf("stream %d: Ended returned %v", call.id, !ended)
	case step == stepEndStream:
		stream.End(nil)
		call.endedByServer = true
	case len(call.want) > maxUnsentMessages/2:
	case (stream.Send(message[prefixSize:]) != nil) != ended:
		m.t.Fatalf("stream %d: Send disagrees with Ended", call.id)
	case !ended:
		call.want = append(call.want, message...)
	}
}

func (m *model) setInitialWindow(size int) {
	m.initial = append(m.initial, int64(size))
	_ = m.WriteSettings(streamWindow(uint32(size)))
}

// release lets one blocked call return, and reports whether there was one.
func (m *model) release() bool {
	select {
	case m.server.release <- struct{}{}:
		synctest.Wait()
		return true
	default:
		return false
	}
}

// read checks the frames that the server has sent.
func (m *model) read() {
	m.receive()
	for {
		f, err := m.ReadFrame()
		if err == io.EOF {
			return
		} else if err != nil {
			m.t.Fatalf("invalid output: %v: %v", err, m.ErrorDetail())
		}
		m.order.check(m.t, f)
		switch f := f.(type) {
		case *http2.SettingsFrame:
			m.initial = m.initial[1:]
		case *http2.MetaHeadersFrame:
			m.calls[f.StreamID/2].status = field(f, "grpc-status")
		case *http2.DataFrame:
			call := m.calls[f.StreamID/2]
			call.got = append(call.got, f.Data()...)
			m.window, call.credit = m.window-int64(f.Length), call.credit-int64(f.Length)
			if m.window < 0 || m.initial[0]+call.credit < 0 {
				m.t.Fatalf("stream %d exceeded a window", call.id)
			}
		case *http2.RSTStreamFrame:
			if f.ErrCode != http2.ErrCodeNo {
				m.t.Fatalf("stream %d was reset with %v", f.StreamID, f.ErrCode)
			}
		case *http2.GoAwayFrame:
			m.t.Fatalf("GOAWAY %v: %s", f.ErrCode, f.DebugData())
		}
	}
}

// finish completes all calls and checks their responses.
func (m *model) finish() {
	for _, call := range slices.Backward(m.calls) {
		m.continueCall(call, stepSendRest, 0)
	}
	for m.release() {
	}
	const plenty = 1 << 30
	m.window += plenty
	_ = m.WriteWindowUpdate(0, plenty)
	m.setInitialWindow(plenty)
	m.read()
	for _, call := range m.calls {
		if !bytes.HasPrefix(call.want, call.got) || !call.canceled && (len(call.got) < len(call.want) || call.status != "0") {
			m.t.Fatalf("stream %d got %d bytes and status %q, want %d bytes", call.id, len(call.got), call.status, len(call.want))
		}
	}
	if m.checkCounters(); m.srv.Buffered() != 0 || m.conn.Queued() != 0 || len(m.conn.streams) != 0 {
		m.t.Fatalf("%d streams are open after all calls have ended", len(m.conn.streams))
	}
}
