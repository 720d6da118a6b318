// Package peer implements calls between cluster nodes. It uses one gRPC connection per node over package
// link, which authenticates the other node. Package peer doesn't interpret message bodies. Faults keep their
// kind, code and text on the way to the caller.
package peer

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math"
	"net"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/keepalive"
	grpcpeer "google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster/link"
)

// NotSent is the code of an Unavailable fault for a call that definitely didn't reach the other node.
const NotSent fault.Code = "notSent"

// NoAnswer is the code of an Unavailable fault for a call that the other node may have received and handled.
const NoAnswer fault.Code = "noAnswer"

// DefaultMaxMessage is the default of Config.MaxMessage.
const DefaultMaxMessage = 64 << 20

// Handler handles a call from another node. `from` is the id of that node. The handler must not retain body. If it
// returns an error that isn't a fault.Error, this node logs the error and the caller receives "internal error".
type Handler func(ctx context.Context, from string, body []byte) ([]byte, error)

// Config holds the dependencies and settings of a Server. Link and AddressOf are required.
type Config struct {
	Link *link.Link
	// AddressOf returns the current peer RPC address of a node.
	AddressOf func(id string) (addr string, ok bool)
	// MaxMessage is the maximum size of a body in bytes. Default DefaultMaxMessage.
	MaxMessage int
	Log        *slog.Logger // default: slog.Default
}

// Server handles calls from other nodes and sends calls to them. Call Handle before Serve; Call may be used
// at any time.
type Server struct {
	cfg      Config
	services map[string]*grpc.ServiceDesc
	grpc     *grpc.Server

	mu          sync.Mutex
	connections map[string]*connection // by node id
	closed      bool
}

type connection struct {
	addr string
	*grpc.ClientConn
}

const (
	window     = 1 << 20
	maxStreams = 4096 // concurrent calls per node
)

// New returns a Server. Call Serve to start it.
func New(cfg Config) *Server {
	if cfg.MaxMessage <= 0 {
		cfg.MaxMessage = DefaultMaxMessage
	}
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	return &Server{
		cfg: cfg, services: make(map[string]*grpc.ServiceDesc), connections: make(map[string]*connection),
		grpc: grpc.NewServer(
			grpc.Creds(serverCredentials{}),
			grpc.ForceServerCodecV2(codec{}),
			grpc.MaxRecvMsgSize(cfg.MaxMessage), grpc.MaxSendMsgSize(math.MaxInt32),
			grpc.StaticStreamWindowSize(window), grpc.StaticConnWindowSize(4*window),
			grpc.MaxConcurrentStreams(maxStreams),
			grpc.ConnectionTimeout(10*time.Second),
			grpc.KeepaliveParams(keepalive.ServerParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
			grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
		),
	}
}

// Handle registers the handler of a method, whose name has the form "area/name". It must be called before
// Serve.
func (s *Server) Handle(method string, h Handler) {
	area, name, ok := strings.Cut(method, "/")
	if !ok {
		panic("peer: method must be area/name, not " + method)
	}
	d := s.services[area]
	if d == nil {
		d = &grpc.ServiceDesc{ServiceName: area, HandlerType: (*any)(nil)}
		s.services[area] = d
	}
	d.Methods = append(d.Methods, grpc.MethodDesc{MethodName: name, Handler: s.handler(method, h)})
}

func (s *Server) handler(method string, h Handler) grpc.MethodHandler {
	return func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		var body []byte
		if err := decode(&body); err != nil {
			return nil, err
		}
		p, _ := grpcpeer.FromContext(ctx)
		from := p.AuthInfo.(caller).id
		out, err := s.callHandler(ctx, method, h, from, body)
		if err != nil {
			return nil, s.encode(method, from, err)
		}
		return &out, nil
	}
}

// callHandler calls h and turns a panic into an error.
func (s *Server) callHandler(ctx context.Context, method string, h Handler, from string, body []byte) (out []byte, err error) {
	defer func() {
		if r := recover(); r != nil {
			s.cfg.Log.Error("request from another node panicked", "method", method, "from", from, "panic", r)
			out, err = nil, fault.New(fault.Internal, "internal error")
		}
	}()
	return h(ctx, from, body)
}

// wireFault is the encoding of a fault: JSON in the message of a status with code Aborted.
type wireFault struct {
	Kind fault.Kind `json:"kind"`
	Code fault.Code `json:"code,omitempty"`
	Text string     `json:"text"`
}

func (s *Server) encode(method, from string, err error) error {
	var f *fault.Error
	switch {
	case errors.As(err, &f):
		b, _ := json.Marshal(wireFault{f.Kind, f.Code, f.Text})
		return status.Error(codes.Aborted, string(b))
	case errors.Is(err, context.Canceled):
		return status.Error(codes.Canceled, err.Error())
	case errors.Is(err, context.DeadlineExceeded):
		return status.Error(codes.DeadlineExceeded, err.Error())
	}
	s.cfg.Log.Warn("responding to another node failed", "method", method, "from", from, "error", err)
	return status.Error(codes.Internal, "internal error")
}

// Serve handles calls on connections from ln until Close.
func (s *Server) Serve(ln *link.Listener) error {
	for _, d := range s.services {
		s.grpc.RegisterService(d, nil)
	}
	err := s.grpc.Serve(ln)
	if errors.Is(err, grpc.ErrServerStopped) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// Call sends a request to the node whose id is `to`. It returns an Unavailable fault if that node is unreachable or
// doesn't respond before ctx ends. If the node definitely didn't receive the request, the fault has the code
// NotSent, otherwise NoAnswer. Faults of the remote handler are returned unchanged.
func (s *Server) Call(ctx context.Context, to, method string, body []byte) ([]byte, error) {
	c, err := s.connection(to)
	if err != nil {
		return nil, err
	}
	if c.GetState() == connectivity.TransientFailure {
		return nil, fault.New(fault.Unavailable, "node at %s is unreachable", c.addr).WithCode(NotSent)
	}
	return s.invoke(ctx, c.ClientConn, c.addr, method, body)
}

func (s *Server) invoke(ctx context.Context, c *grpc.ClientConn, addr, method string, body []byte) (out []byte, err error) {
	var reached grpcpeer.Peer // set once the request is on a connection
	if err = c.Invoke(ctx, "/"+method, &body, &out, grpc.Peer(&reached)); err == nil {
		return out, nil
	}
	if status.Code(err) == codes.Unavailable && reached.Addr == nil {
		return nil, fault.Wrap(fault.Unavailable, err, "node at %s is unreachable", addr).WithCode(NotSent)
	}
	return nil, decode(err, addr)
}

// decode converts a gRPC error to the fault of the remote handler, or to a fault that describes why the call
// failed.
func decode(err error, addr string) error {
	st := status.Convert(err)
	switch st.Code() {
	case codes.Aborted:
		var w wireFault
		if json.Unmarshal([]byte(st.Message()), &w) == nil {
			return fault.New(w.Kind, "%s", w.Text).WithCode(w.Code)
		}
	case codes.Canceled:
		return fault.Wrap(fault.Unavailable, context.Canceled, "request to node at %s canceled", addr).WithCode(NoAnswer)
	case codes.DeadlineExceeded:
		return fault.Wrap(fault.Unavailable, context.DeadlineExceeded, "request to node at %s timed out", addr).WithCode(NoAnswer)
	case codes.Unavailable:
		return fault.Wrap(fault.Unavailable, err, "node at %s is unreachable", addr).WithCode(NoAnswer)
	case codes.ResourceExhausted:
		return fault.Wrap(fault.Limited, err, "message too large for node at %s", addr)
	}
	return fault.Wrap(fault.Internal, err, "internal error on node at %s", addr)
}

// CallAddr calls the node at addr over a new connection, which it closes afterwards. Unlike Call, it works for
// nodes with an unknown id. It returns the id of the node that responded.
func (s *Server) CallAddr(ctx context.Context, addr, method string, body []byte) (from string, out []byte, err error) {
	nc, err := s.cfg.Link.Dial(ctx, addr)
	if err != nil {
		return "", nil, err
	}
	from = nc.Peer()
	conns := make(chan net.Conn, 1)
	conns <- nc
	c, err := s.client("", func(context.Context, string) (net.Conn, error) {
		select {
		case nc := <-conns:
			return nc, nil
		default:
			return nil, errors.New("connection lost")
		}
	})
	if err != nil {
		_ = nc.Close()
		return "", nil, err
	}
	defer func() {
		_ = c.Close()
		_ = nc.Close()
	}()
	out, err = s.invoke(ctx, c, addr, method, body)
	return from, out, err
}

// connection returns the connection to a node. It opens a new one if the node's address has changed.
func (s *Server) connection(to string) (*connection, error) {
	addr, ok := s.cfg.AddressOf(to)
	if !ok {
		return nil, fault.New(fault.Unavailable, "unknown node %s", to).WithCode(NotSent)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, fault.New(fault.Unavailable, "the server is stopping").WithCode(NotSent)
	}
	old := s.connections[to]
	if old != nil && old.addr == addr {
		return old, nil
	}
	c, err := s.client(to, func(ctx context.Context, _ string) (net.Conn, error) {
		nc, err := s.cfg.Link.Dial(ctx, addr)
		if err != nil {
			return nil, err
		}
		if nc.Peer() != to {
			_ = nc.Close()
			return nil, errors.New("node " + nc.Peer() + " is there")
		}
		return nc, nil
	})
	if err != nil {
		return nil, err
	}
	fresh := &connection{addr, c}
	s.connections[to] = fresh
	if old != nil {
		_ = old.Close()
	}
	return fresh, nil
}

func (s *Server) client(to string, dial func(context.Context, string) (net.Conn, error)) (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///"+to,
		grpc.WithContextDialer(dial),
		grpc.WithTransportCredentials(clientCredentials{}),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(codec{}), grpc.MaxCallRecvMsgSize(s.cfg.MaxMessage), grpc.MaxCallSendMsgSize(math.MaxInt32)),
		grpc.WithStaticStreamWindowSize(window), grpc.WithStaticConnWindowSize(4*window),
		grpc.WithDisableServiceConfig(), grpc.WithNoProxy(),
		// Reconnect quickly when a node returns. Only cluster nodes use these ports, so short delays are
		// safe.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.5, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: 2 * time.Second,
		}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second, PermitWithoutStream: true}),
		grpc.WithIdleTimeout(0),
	)
}

// Forget closes the connection to a node that has left the cluster.
func (s *Server) Forget(id string) {
	s.mu.Lock()
	c := s.connections[id]
	delete(s.connections, id)
	s.mu.Unlock()
	if c != nil {
		_ = c.Close()
	}
}

// Close closes all connections and ends Serve. Pending calls fail with fault.Unavailable.
func (s *Server) Close() {
	s.mu.Lock()
	s.closed = true
	pool := s.connections
	s.connections = nil
	s.mu.Unlock()
	for _, c := range pool {
		_ = c.Close()
	}
	s.grpc.Stop()
}
