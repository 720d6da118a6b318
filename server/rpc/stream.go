package rpc

import (
	"errors"
	"strings"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/nacre-server/nacre/server/clock"
	"github.com/nacre-server/nacre/server/config/delivery"
	"github.com/nacre-server/nacre/server/fastjson"
	"github.com/nacre-server/nacre/server/fault"
	"github.com/nacre-server/nacre/server/naming"
	"github.com/nacre-server/nacre/server/rpc/payload"
)

// setup is a ConnectionSetupRequest.
type setup struct {
	clientVersion, tenant string
	labels                map[string]string
	abilities             bool // whether abilityTable was present, even if empty
}

func readSetup(body []byte) (set setup, err error) {
	err = fastjson.Fields(body, func(field string, v fastjson.Value) error {
		switch field {
		case "clientVersion":
			return v.Text(&set.clientVersion, nil)
		case "tenant":
			return v.Text(&set.tenant, nil)
		case "labels":
			return v.Map(func(name, value string) {
				if set.labels == nil {
					set.labels = make(map[string]string)
				}
				if len(set.labels) < maxLabels && len(name) <= maxLabel {
					set.labels[strings.Clone(name)] = truncateLabel(value)
				}
			})
		case "abilityTable":
			set.abilities = !v.IsNull()
		}
		return nil
	})
	return set, err
}

const (
	maxLabels = 64   // maximum number of labels per client
	maxLabel  = 1024 // maximum size of a label's name or value in bytes
)

// rejectLinger is the delay before a rejected client's connection is closed, so that the client first
// receives the end of the stream.
const rejectLinger = 200 * time.Millisecond

// stream serves a client's stream: first the client's setup, then its answers to the server's requests. It
// returns nil (gRPC status 0) even if the server ends the stream.
func (s *Server) stream(_ any, stream grpc.ServerStream) error {
	l, err := linkOf(stream.Context())
	if err != nil {
		return err
	}
	var c *Conn
	defer func() {
		if c != nil {
			c.end()
		}
	}()
	for {
		var in incoming
		if stream.RecvMsg(&in) != nil {
			return nil
		}
		m, err := payload.Decode(in.bytes())
		if err == nil {
			if c != nil {
				l.recordActivity()
			}
			switch {
			case string(m.Type) == "ConnectionSetupRequest":
				c, err = s.setUpClient(l, c, stream, &m)
				if errors.Is(err, errSharedConnection) {
					s.refused.Add(1)
					s.cfg.Log.Warn("gRPC client rejected: a proxy sends several clients over one connection", "client", l.remote, "fix", sharedConnectionFix)
					in.free()
					return status.Error(codes.FailedPrecondition, errSharedConnection.Error()+"; "+sharedConnectionFix)
				}
				if err != nil {
					s.cfg.Log.Warn("gRPC client rejected", "client", l.remote, "why", err)
					in.free()
					time.AfterFunc(rejectLinger, l.hangUp)
					return nil
				}
			case c != nil:
				c.handleAnswer(&m)
			}
		}
		in.free() // invalid and unknown messages are ignored, as in Nacos
	}
}

// setUpClient registers the client of a connection. If the client is already registered, it only acknowledges
// the setup again. It ignores an invalid ConnectionSetupRequest. An error means that the client is rejected.
func (s *Server) setUpClient(l *link, c *Conn, stream grpc.ServerStream, m *payload.Message) (*Conn, error) {
	set, err := readSetup(m.Body)
	if err != nil {
		s.cfg.Log.Debug("invalid ConnectionSetupRequest", "client", l.remote, "error", err)
		return c, nil
	}
	if c == nil {
		if before := l.registered.Load(); before != nil {
			if before.responds(takeoverWait) {
				return nil, errSharedConnection
			}
			before.end() // the previous client no longer responds, so the new stream replaces it
		}
		conn := s.newConn(l, stream, m, &set)
		if conn.sdk {
			if err := s.acceptsClients(); err != nil {
				return nil, err
			}
		}
		if reason := s.admit(conn); reason != "" {
			s.refused.Add(1)
			return nil, fault.New(fault.Limited, "%s", reason)
		}
		conn.Session = s.cfg.Ledger.Open(conn.Client, conn)
		if conn.Client.Labels["module"] == moduleNaming {
			conn.naming = s.cfg.Naming.Open(conn.namingClient(), conn)
		}
		conn.restrictPushes()
		if !s.register(l, conn) {
			conn.end()
			return nil, fault.New(fault.Unavailable, "connection closed")
		}
		c = conn
	}
	if !set.abilities {
		return c, nil // the C# SDK stops reading if it receives an unrequested SetupAckRequest
	}
	// Include abilities that this server lacks. SDKs treat a missing ability as unknown: they send the
	// request anyway, and reconnect after each failure.
	ack := []byte(`{"headers":{},"abilityTable":{"fuzzyWatch":true,"lock":true,"supportPersistentInstanceByGrpc":true,"mcp":false,"agent":false},"module":"internal"}`)
	c.notify(payload.Encode("SetupAckRequest", "", ack))
	return c, nil
}

// errSharedConnection means that the connection already has another client, which still responds. Calls don't
// identify their client, so the server couldn't tell the registrations and subscriptions of the two clients
// apart.
var errSharedConnection = errors.New("another client already uses this HTTP/2 connection")

const (
	// sharedConnectionFix tells the operator how to give each client its own connection.
	sharedConnectionFix = "configure the proxy to forward the gRPC port as TCP (in Istio: exclude it from the sidecar or name the port tcp-*)"
	// takeoverWait is how long a connection's current client has to respond before a new stream replaces it.
	takeoverWait = time.Second
)

// responds reports whether the client answers a detection request within limit.
func (c *Conn) responds(limit time.Duration) bool {
	answer := make(chan bool, 1)
	id := c.srv.nextID()
	request := payload.Encode("ClientDetectionRequest", "", append(requestBody(id), `,"module":"internal"}`...))
	if !c.ask(id, request, limit, func(ok bool) { answer <- ok }) {
		return false
	}
	expired := time.NewTimer(limit)
	defer expired.Stop()
	select {
	case ok := <-answer:
		return ok
	case <-expired.C:
		return false
	}
}

// register sets the client of a connection. It returns false if the connection is closed.
func (s *Server) register(l *link, c *Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, open := s.links[l]; !open {
		return false
	}
	l.registered.Store(c)
	return true
}

func (s *Server) newConn(l *link, stream grpc.ServerStream, m *payload.Message, set *setup) *Conn {
	c := &Conn{link: l, srv: s, stream: stream, Client: delivery.Client{
		ID: l.id, Transport: delivery.GRPC, IP: string(m.ClientIP), Remote: l.remote,
		SDK: truncateLabel(set.clientVersion), Tenant: truncateLabel(set.tenant), Labels: set.labels, ConnectedMs: clock.Millis(s.cfg.Clock),
	}}
	if c.Client.IP == "" || len(c.Client.IP) > 64 {
		c.Client.IP = l.ip
	}
	labels := c.Client.Labels
	c.sdk = labels["source"] == "sdk"
	c.ignoresReset = strings.HasPrefix(c.Client.SDK, "Nacos-Python-Client:")
	c.noTag = c.ignoresReset || strings.HasPrefix(c.Client.SDK, "Nacos-Go-Client:")
	// Labels that were set by the application have the prefix app_.
	c.Client.App, c.Client.Tag = labels["AppName"], labels["app_Vipserver-Tag"]
	if c.Client.Tag == "" {
		c.Client.Tag = labels["Vipserver-Tag"]
	}
	if n := s.cfg.Limits.Rate; n > 0 {
		c.limit = rate.NewLimiter(rate.Limit(n), n)
	}
	return c
}

// namingClient converts the client to a naming.Client. It also sets c.labels.
func (c *Conn) namingClient() naming.Client {
	c.labels = naming.MetadataOf(c.Client.Labels)
	return naming.Client{
		ID: c.Client.ID, Kind: naming.GRPCClient, IP: c.Client.IP, Remote: c.Client.Remote, App: c.Client.App, SDK: c.Client.SDK,
		Tenant: c.Client.Tenant, Labels: c.labels, ConnectedMs: c.Client.ConnectedMs,
	}
}

func truncateLabel(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), maxLabel)], "")
}

// handleAnswer processes a client's answer. It ignores the message type, because SDKs may send the type of a
// different response.
func (c *Conn) handleAnswer(m *payload.Message) {
	var id uint64
	hasID, ok := false, false
	if fastjson.Fields(m.Body, func(field string, v fastjson.Value) (err error) {
		switch field {
		case "requestId":
			id, hasID = parseNumber(v.Bytes())
		case "resultCode":
			var code int64
			err = v.Int(&code)
			ok = code == 200
		}
		return err
	}) == nil && hasID {
		c.completeQuestion(id, ok, m.Body)
	}
}

func parseNumber(text []byte) (uint64, bool) {
	if len(text) == 0 || len(text) > 19 {
		return 0, false
	}
	var n uint64
	for i := range len(text) {
		d := text[i] - '0'
		if d > 9 {
			return 0, false
		}
		n = n*10 + uint64(d)
	}
	return n, true
}
