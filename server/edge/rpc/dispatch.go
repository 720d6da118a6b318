package rpc

import (
	"context"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/edge/rpc/transport"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
)

// clusterTypes are requests between cluster nodes. Clients may not send them.
var clusterTypes = map[string]bool{
	"ConfigChangeClusterSyncRequest": true, "DistroDataRequest": true, "MemberReportRequest": true,
	"ServerLoaderInfoRequest": true, "ServerReloadRequest": true,
}

// rateLimitDelay is how long the response to a request above the rate limit is delayed, as in Nacos. It slows down
// clients that retry immediately.
const rateLimitDelay = time.Second

// blockingTypes are the requests that wait for the disk or for other nodes, or that may scan all names. All others
// are handled on the connection's goroutine.
var blockingTypes = map[string]bool{
	"ConfigPublishRequest": true, "ConfigRemoveRequest": true, "PersistentInstanceRequest": true,
	"LockOperationRequest": true, "ConfigFuzzyWatchRequest": true, "NamingFuzzyWatchRequest": true,
}

// maxUnreadResponses limits the bytes of responses that wait because one client hasn't read them.
const maxUnreadResponses = 64 << 20

// Call implements transport.Handler.
func (l *link) Call(request []byte) ([]byte, error) {
	s, m := l.srv, &l.request
	defer func() { *m = payload.Message{} }()
	var err error
	if *m, err = payload.Decode(request); err != nil {
		l.count(nil, false)
		s.failed.Add(1)
		return nil, transport.Errorf(transport.Internal, "invalid protobuf: %v", err)
	}
	// The response repeats the type, so an unknown one, which may be huge, is left to handleRequest.
	if len(request) >= transport.LargeMessage && s.transport.Buffered() > transport.MaxBuffered && s.handlers[string(m.Type)] != nil {
		l.count(m.Type, false)
		return s.fail(typedFailure(string(m.Type), codeRateLimited, "too many large requests at once, try again")).b, nil
	}
	if l.mayBlock(m) {
		return nil, transport.ErrWouldBlock
	}
	return l.respond(s.callContext, m)
}

// CallBlocking implements transport.Handler.
func (l *link) CallBlocking(ctx context.Context, request []byte) ([]byte, error) {
	m, err := payload.Decode(request)
	if err != nil {
		return nil, err
	}
	m.Blocking = true
	return l.respond(journal.WithSource(ctx, journal.ByGRPC), &m)
}

// mayBlock reports whether handling a request may have to wait: because of its type, to check a password, or to
// delay the response to a request above the rate limit.
func (l *link) mayBlock(m *payload.Message) bool {
	c := l.registered.Load()
	return blockingTypes[string(m.Type)] || aiHandlers[string(m.Type)] != nil || l.srv.cfg.Ops.Logins.Required && m.Header("password") != "" ||
		c != nil && c.limit != nil && c.limit.Tokens() < 1
}

// respond handles one request. Business errors are responses with gRPC status 0.
func (l *link) respond(ctx context.Context, m *payload.Message) ([]byte, error) {
	s := l.srv
	if s.stopping.Load() {
		// The call fails as if the connection had already ended. An error response would be a second reason to reconnect,
		// and the Go SDK would take one with code 300 for a server that recovers.
		return nil, transport.Errorf(transport.Unavailable, "the server is stopping")
	}
	if string(m.Type) == "ServerCheckRequest" {
		if err := l.admit(); err != nil {
			time.AfterFunc(rejectLinger, l.conn.HangUp)
			// The Java SDK logs a gRPC status here, but not the message of an ErrorResponse.
			return nil, transport.Errorf(transport.ResourceExhausted, "%s", fault.TextOf(err))
		}
	}
	r := s.handleRequest(ctx, l, m)
	if r.b == nil { // mustBlock
		return nil, transport.ErrWouldBlock
	}
	l.count(m.Type, r.serverError)
	if size := len(r.b); size >= transport.LargeMessage {
		if typ := string(m.Type); !s.fitsClients(size, typ, l.remote) {
			r = s.tooLarge(typ, size)
		} else if l.conn.Queued() > maxUnreadResponses { // concurrent requests have filled the queue
			r = s.fail(tooManyUnread(typ))
		}
	}
	return r.b, nil
}

// count counts a request. Unknown types, which clients can make up, count as one.
func (l *link) count(typ []byte, serverError bool) {
	s := l.srv
	s.requests.Add(1)
	call := callers.Call{Route: s.knownTypes[string(typ)]}
	if c := l.registered.Load(); c != nil {
		call.App = process.AppName(c.Client.App)
	}
	s.cfg.Callers.Count(call, serverError)
}

// tooManyUnread returns the failure response for a client that sends requests but doesn't read the responses.
func tooManyUnread(typ string) reply {
	return typedFailure(typ, codeRateLimited, "too many unread responses on this connection, retry later")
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
	*r = s.serverError(handlerFailure(codeFail, "internal error"))
}

// handleRequest runs the same checks in the same order as Nacos and then calls the handler.
func (s *Server) handleRequest(ctx context.Context, l *link, m *payload.Message) (r reply) {
	defer s.handlePanic(l, m, &r)
	if clusterTypes[string(m.Type)] {
		return s.refuse(codeBadGateway, "the type "+string(m.Type)+" is taken from other servers only, not on this port")
	}
	if string(m.Type) == "ServerCheckRequest" && l.registered.Load() == nil {
		if s.acceptsClient(l.clientIP(m)) != nil {
			return s.refuseClient(ctx, l, m)
		}
		return serverCheck(l)
	}
	if err := s.cfg.Ready(); err != nil {
		return s.refuseUnready()
	}
	if string(m.Type) == "ServerCheckRequest" {
		return serverCheck(l)
	}
	h := s.handlers[string(m.Type)]
	if h == nil {
		if response := radResponses[string(m.Type)]; response != "" {
			return s.fail(reply{b: payload.Encode(response, "", failed(codeFail, codeNotImplemented, ai.LeftOut))})
		}
		return s.refuse(codeNoHandler, "RequestHandler Not Found")
	}
	c := l.registered.Load()
	if c == nil {
		return s.unregistered(l)
	}
	l.recordActivity()
	if c.limit != nil && !c.limit.Allow() {
		s.failed.Add(1)
		// Delay the refusal to slow the client down, but only if the request has its own goroutine. A request on the
		// connection's goroutine must not sleep. It gets here if a concurrent request used up the rate limit after
		// mayBlock had checked it.
		if m.Blocking {
			sleep(ctx, rateLimitDelay)
		}
		return typedFailure(string(m.Type), codeRateLimited, "more than "+strconv.Itoa(s.cfg.Limits.Rate)+" requests a second on one connection (setting grpc-max-rate)")
	}
	if l.conn.Queued() > maxUnreadResponses {
		return s.fail(tooManyUnread(string(m.Type)))
	}
	ctx, refusal, ok := s.authorize(ctx, c, m)
	if !ok {
		return refusal
	}
	return h(ctx, c, m)
}

// refuseUnready answers a request that this node can't serve now. SDKs act on the code, and only log the text.
func (s *Server) refuseUnready() reply {
	return s.refuse(codeStarting, "Server is starting,please try later.")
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
	if code == codeStarting {
		return s.serverError(errorResponse(code, message))
	}
	return errorResponse(code, message)
}

// acceptsClient returns nil if a new client is accepted. It is asked for the server check, and again for the setup.
func (s *Server) acceptsClient(address string) error {
	if s.cfg.AcceptsClients == nil {
		return s.cfg.Ready()
	}
	return s.cfg.AcceptsClients(address)
}

// refusalDelay slows down the Java SDK, which otherwise opens connections without a pause while no node accepts it.
const refusalDelay = 250 * time.Millisecond

// refuseClient answers the first request of a client that isn't accepted.
func (s *Server) refuseClient(ctx context.Context, l *link, m *payload.Message) reply {
	if !m.Blocking {
		return mustBlock
	}
	sleep(ctx, refusalDelay)
	// The Go SDK repeats its check on the same connection, so behind a proxy it would never reach another node.
	if s.cfg.AcceptsClients != nil {
		time.AfterFunc(rejectLinger, l.conn.HangUp)
	}
	return s.refuseUnready()
}

func serverCheck(l *link) reply {
	b := append(make([]byte, 0, 160), `{"resultCode":200,"errorCode":0,"connectionId":`...)
	b = fastjson.AppendString(b, l.id)
	return reply{b: payload.Encode("ServerCheckResponse", "", append(b, `,"supportAbilityNegotiation":true,"success":true}`...))}
}

// okBody is a success response without further fields.
const okBody = `{"resultCode":200,"errorCode":0,"success":true}`

var healthy = reply{b: payload.Encode("HealthCheckResponse", "", []byte(okBody))}

func healthCheck(context.Context, *Conn, *payload.Message) reply { return healthy }

// requestBody returns the start of the body of a request to a client. The caller must append the closing
// brace.
func requestBody(id uint64) []byte {
	b := append(make([]byte, 0, 256), `{"headers":{},"requestId":"`...)
	b = strconv.AppendUint(b, id, 10)
	return append(b, '"')
}

// RequestTypes returns the sorted types of the requests that the server handles.
func (s *Server) RequestTypes() []string { return slices.Sorted(maps.Keys(s.handlers)) }
