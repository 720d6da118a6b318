package rpc

import (
	"context"
	"fmt"
	"runtime/debug"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/nacre-server/nacre/server/fastjson"
	"github.com/nacre-server/nacre/server/fault"
	"github.com/nacre-server/nacre/server/journal"
	"github.com/nacre-server/nacre/server/rpc/payload"
)

// clusterTypes are requests between cluster nodes. Clients may not send them.
var clusterTypes = map[string]bool{
	"ConfigChangeClusterSyncRequest": true, "DistroDataRequest": true, "MemberReportRequest": true,
	"ServerLoaderInfoRequest": true, "ServerReloadRequest": true,
}

// rateLimitDelay is how long the response to a request above the rate limit is delayed, as in Nacos. It slows down
// clients that retry immediately.
const rateLimitDelay = time.Second

// linkOf returns the connection of a call.
func linkOf(ctx context.Context) (*link, error) {
	if p, ok := peer.FromContext(ctx); ok {
		if l, ok := p.AuthInfo.(*link); ok {
			return l, nil
		}
	}
	return nil, status.Error(codes.Internal, "request without a connection")
}

// unary handles one request. Business errors are responses with gRPC status 0.
func (s *Server) unary(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	l, err := linkOf(ctx)
	if err != nil {
		return nil, err
	}
	var in incoming
	if err := decode(&in); err != nil {
		return nil, err // too large, or an unknown compression
	}
	defer in.free()
	s.requests.Add(1)
	m, err := payload.Decode(in.bytes())
	if err != nil {
		s.failed.Add(1)
		return nil, status.Error(codes.Internal, "invalid protobuf: "+err.Error())
	}
	if n := int64(len(m.Body)); n >= largeMessage {
		defer s.unfinished.Add(-n)
		if s.unfinished.Add(n) > maxUnfinished {
			s.failed.Add(1)
			return &outgoing{b: typedFailure(string(m.Type), codeRateLimited, "too many large requests at once, try again").b}, nil
		}
	}
	out := &outgoing{b: s.handleRequest(ctx, l, &m).b}
	if c := l.registered.Load(); c != nil && c.ignoresReset && s.stopping.Load() {
		// Return a gRPC error instead of an error response. After an error response, nacos-sdk-python
		// reconnects twice: once because of the error, and once because the connection ended. The first new
		// connection is then closed, which can stop the client's listeners for good.
		return nil, status.Error(codes.Unavailable, "the server is stopping")
	}
	if size := len(out.b); !s.fitsClients(size, string(m.Type), l.remote) {
		out.b = s.tooLarge(string(m.Type), size).b
	}
	if len(out.b) >= largeMessage {
		out.link, out.request = l, string(m.Type)
	}
	return out, nil
}

// handlePanic recovers from a panic in a request handler. It logs the panic and sets r to an error
// response.
func (s *Server) handlePanic(l *link, m *payload.Message, r *reply) {
	p := recover()
	if p == nil {
		return
	}
	s.failed.Add(1)
	s.cfg.Log.Error("gRPC request panicked", "type", string(m.Type), "client", l.remote, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	*r = handlerFailure(codeFail, "internal error")
}

// handleRequest runs the same checks in the same order as Nacos and then calls the handler.
func (s *Server) handleRequest(ctx context.Context, l *link, m *payload.Message) (r reply) {
	defer s.handlePanic(l, m, &r)
	if clusterTypes[string(m.Type)] {
		return s.refuse(codeBadGateway, "the type "+string(m.Type)+" is taken from other servers only, not on this port")
	}
	if s.stopping.Load() && string(m.Type) == "HealthCheckRequest" {
		// Don't return code 300, which tells SDKs that the server becomes healthy soon. The Go SDK sends a
		// health check before it follows a reset. After code 300, the Go SDK would keep this connection,
		// repeat its registrations on it and deadlock when the connection ends.
		return s.refuse(codeFail, "the server is stopping")
	}
	if string(m.Type) == "ServerCheckRequest" && l.registered.Load() == nil {
		if s.acceptsClients() != nil {
			return s.refuse(codeStarting, "Server is starting,please try later.")
		}
		return serverCheck(l)
	}
	if err := s.checkReady(); err != nil {
		return s.refuse(codeStarting, "Server is starting,please try later.")
	}
	if string(m.Type) == "ServerCheckRequest" {
		return serverCheck(l)
	}
	h := s.handlers[string(m.Type)]
	if h == nil {
		return s.refuse(codeNoHandler, "RequestHandler Not Found")
	}
	c := l.registered.Load()
	if c == nil {
		return s.unregistered(l)
	}
	l.recordActivity()
	if c.limit != nil && !c.limit.Allow() {
		s.failed.Add(1)
		sleep(ctx, rateLimitDelay)
		return typedFailure(string(m.Type), codeRateLimited, "more than "+strconv.Itoa(s.cfg.Limits.Rate)+" requests a second on one connection (setting grpc-max-rate)")
	}
	if l.unsentResponses.Load() > maxUnreadResponses {
		s.failed.Add(1)
		return tooManyAnswers(string(m.Type))
	}
	ctx, refusal, ok := s.authorize(journal.WithSource(ctx, journal.ByGRPC), c, m)
	if !ok {
		return refusal
	}
	return h(ctx, c, m)
}

func sleep(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

func (s *Server) refuse(code int, message string) reply {
	s.failed.Add(1)
	return errorResponse(code, message)
}

// checkReady returns nil when requests can be handled.
func (s *Server) checkReady() error { return s.open(s.cfg.Ready) }

// acceptsClients returns nil when new clients are accepted.
func (s *Server) acceptsClients() error {
	if s.cfg.AcceptsClients == nil {
		return s.checkReady()
	}
	return s.open(s.cfg.AcceptsClients)
}

func (s *Server) open(ready func() error) error {
	if s.stopping.Load() {
		return fault.New(fault.Unavailable, "the server is stopping")
	}
	return ready()
}

func serverCheck(l *link) reply {
	b := append(make([]byte, 0, 160), `{"resultCode":200,"errorCode":0,"connectionId":`...)
	b = fastjson.AppendString(b, l.id)
	return reply{payload.Encode("ServerCheckResponse", "", append(b, `,"supportAbilityNegotiation":true,"success":true}`...))}
}

// okBody is a success response without further fields.
const okBody = `{"resultCode":200,"errorCode":0,"success":true}`

var healthy = reply{payload.Encode("HealthCheckResponse", "", []byte(okBody))}

func healthCheck(context.Context, *Conn, *payload.Message) reply { return healthy }

// requestBody returns the start of the body of a request to a client. The caller must append the closing
// brace.
func requestBody(id uint64) []byte {
	b := append(make([]byte, 0, 256), `{"headers":{},"requestId":"`...)
	b = strconv.AppendUint(b, id, 10)
	return append(b, '"')
}
