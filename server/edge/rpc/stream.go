package rpc

import (
	"errors"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/edge/rpc/transport"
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
					set.labels[strings.Clone(name)] = excerpt.LimitBytes(value, maxLabel)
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

// Receive implements transport.Handler. A stream carries the client's setup, and then its answers to the server's
// requests. Invalid and unknown messages are ignored, as in Nacos.
func (l *link) Receive(stream *transport.Stream, message []byte) {
	m, err := payload.Decode(message)
	if err != nil {
		return
	}
	c := l.clientOf(stream)
	if c != nil {
		l.recordActivity()
	}
	switch {
	case string(m.Type) == "ConnectionSetupRequest":
		l.setUp(c, stream, &m)
	case c != nil:
		c.handleAnswer(&m)
	}
}

// StreamEnded implements transport.Handler.
func (l *link) StreamEnded(stream *transport.Stream) {
	if c := l.clientOf(stream); c != nil {
		c.hasCancelled.Store(true)
		c.end()
	}
}

// clientOf returns the client that has completed its setup on this stream, or nil.
func (l *link) clientOf(stream *transport.Stream) *Conn {
	if c := l.registered.Load(); c != nil && c.stream == stream {
		return c
	}
	return nil
}

// setUp handles a ConnectionSetupRequest, and ignores an invalid one. If the stream already has the client c, it
// only acknowledges the setup again.
func (l *link) setUp(c *Conn, stream *transport.Stream, m *payload.Message) {
	s := l.srv
	set, err := readSetup(m.Body)
	if err != nil {
		s.cfg.Log.Debug("invalid ConnectionSetupRequest", "client", l.remote, "error", err)
		return
	}
	if c != nil {
		c.acknowledgeSetup(set.abilities)
		return
	}
	c = s.newConn(l, stream, m, &set)
	connect := func() {
		if err := c.register(); err != nil {
			c.reject(err)
		} else if c.acknowledgeSetup(set.abilities); stream.Ended() {
			c.end() // the stream ended during a takeover, before it had a client
		}
	}
	switch previous := l.registered.Load(); {
	case previous == nil:
		connect()
	case l.takingOver.Swap(true):
		c.reject(errSharedConnection)
	default:
		previous.detect(takeoverWait, func(responds bool) {
			defer l.takingOver.Store(false)
			if responds {
				c.reject(errSharedConnection)
				return
			}
			previous.end()
			previous.stream.End(nil)
			connect()
		})
	}
}

// reject ends the stream of a client that can't be registered. Unless the connection belongs to another client, the
// status is 0, as in Nacos, and the connection is closed.
func (c *Conn) reject(err error) {
	s := c.srv
	if errors.Is(err, errSharedConnection) {
		s.refused.Add(1)
		s.cfg.Log.Warn("gRPC client rejected: a proxy sends several clients over one connection", "client", c.link.remote, "fix", sharedConnectionFix)
		c.stream.End(transport.Errorf(transport.FailedPrecondition, "%v; %s", err, sharedConnectionFix))
		return
	}
	s.rejectionLog.Do(func() { s.cfg.Log.Warn("gRPC client rejected", "client", c.link.remote, "why", err) })
	c.stream.End(nil)
	time.AfterFunc(rejectLinger, c.close)
}

// register makes c the client of its connection. An error means that the client is rejected.
func (c *Conn) register() error {
	s := c.srv
	if c.sdk {
		if err := s.acceptsClient(c.Client.IP); err != nil {
			return err
		}
	}
	if err := c.link.admit(); err != nil { // for clients that skip the server check
		return err
	}
	if reason := s.admit(c); reason != "" {
		s.refused.Add(1)
		return fault.New(fault.Limited, "%s", reason)
	}
	c.Session = s.cfg.Ops.Configs.Connect(c.Client, c, c.latestCaller)
	if module := c.Client.Labels["module"]; module == moduleNaming || module == moduleAI {
		if c.naming = s.cfg.Ops.Services.Open(c.namingClient(), c); module == moduleAI {
			c.endpoints = s.cfg.Ops.AI.Endpoints(c.naming)
		}
	}
	if !c.link.registered.CompareAndSwap(nil, c) {
		c.end()
		return errSharedConnection
	}
	c.logEvent("gRPC client connected")
	return nil
}

// acknowledgeSetup sends the server's abilities if the client has sent its own. The C# SDK stops reading if it
// receives them unrequested.
func (c *Conn) acknowledgeSetup(requested bool) {
	if requested {
		c.notify(setupAck)
	}
}

// setupAck includes abilities that this server lacks. SDKs treat a missing ability as unknown: they send the
// request anyway, and reconnect after each failure.
var setupAck = payload.Encode("SetupAckRequest", "", []byte(
	`{"headers":{},"abilityTable":{"fuzzyWatch":true,"lock":true,"supportPersistentInstanceByGrpc":true,`+
		`"mcp":true,"agent":true,"agentCardV1":true,"mcpDraftRelease":false,"radV1":false,"radWatchV1":false},"module":"internal"}`))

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

// detect asks the client for a sign of life, and calls done once with the result.
func (c *Conn) detect(timeout time.Duration, done func(responds bool)) {
	if id := c.srv.nextID(); !c.ask(id, detectionRequest(id), timeout, done) {
		done(false)
	}
}

func detectionRequest(id uint64) []byte {
	return payload.Encode("ClientDetectionRequest", "", append(requestBody(id), `,"module":"internal"}`...))
}

func (s *Server) newConn(l *link, stream pushStream, m *payload.Message, set *setup) *Conn {
	c := &Conn{link: l, srv: s, stream: stream, Client: delivery.Client{
		ID: l.id, Transport: delivery.GRPC, IP: l.clientIP(m), Remote: l.remote,
		SDK: excerpt.LimitBytes(set.clientVersion, maxLabel), Tenant: excerpt.LimitBytes(set.tenant, maxLabel), Labels: set.labels, ConnectedMs: clock.Millis(s.cfg.Clock),
	}}
	c.connectedAt = s.mono()
	labels := c.Client.Labels
	c.sdk = labels["source"] == "sdk"
	python := strings.HasPrefix(c.Client.SDK, "Nacos-Python-Client:")
	c.noTag = python || strings.HasPrefix(c.Client.SDK, "Nacos-Go-Client:")
	c.hyperf = strings.HasPrefix(c.Client.SDK, "Nacos-Hyperf-Client:")
	c.ignoresResets = python
	if python {
		c.reminders = &reminders{until: s.mono() + int64(reminderWindow)}
	}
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
