package rpc

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
)

// authenticate returns the user who sent a request, nil if authentication is off.
func (s *Server) authenticate(ctx context.Context, c *Conn, m *payload.Message) (*auth.User, error) {
	if !s.cfg.Ops.Logins.Required {
		return nil, nil
	}
	token := m.Header("accessToken")
	if scheme, rest, _ := strings.Cut(m.Header("Authorization"), " "); token == "" && strings.EqualFold(scheme, "Bearer") {
		token = strings.TrimSpace(rest)
	}
	u, err := s.cfg.Ops.Logins.Identify(ctx, auth.Credentials{
		Token: token, Name: m.Header("username"), Password: m.Header("password"), IP: c.link.ip, Inline: !m.Blocking,
		AllowNetwork: true, FromProxy: c.link.fromProxy,
	})
	if err != nil {
		client := diagnosis.Client{IP: c.Client.IP, App: c.Client.App, User: m.Header("username"), SDK: true}
		s.cfg.Ops.Clients.NoteLogin(client, c.Client.Tenant, err)
	}
	if err == nil && c.user.Load() != u {
		c.user.Store(u)
	}
	return u, err
}

// authorize authenticates a request; the operations check its permissions. It returns the context for the handler, which contains
// the user, or the error response and false.
func (s *Server) authorize(ctx context.Context, c *Conn, m *payload.Message) (context.Context, reply, bool) {
	// The handler of queries authenticates them itself, which saves the context.
	if !s.cfg.Ops.Logins.Required || string(m.Type) == "HealthCheckRequest" || string(m.Type) == "ConfigQueryRequest" {
		return ctx, reply{}, true
	}
	typ := string(m.Type)
	u, err := s.authenticate(ctx, c, m)
	if err != nil {
		return nil, s.fault(typ, err), false
	}
	if name := u.CredentialName(); name != "" {
		ctx = journal.WithToken(ctx, name)
	}
	return auth.WithUser(ctx, u), reply{}, true
}

// loginEnded reports whether the client's user, password or API token is gone. Changed permissions are checked with the
// client's next request.
func (s *Server) loginEnded(c *Conn) bool {
	u := c.user.Load()
	return u != nil && s.cfg.Ops.Logins.Current(u) == nil
}

// caller returns the sender of a request, which may be nil. `claimed` is the unverified name in the request, which
// counts only if authentication is off.
func (c *Conn) caller(u *auth.User, r ops.Request, claimed string) ops.Caller {
	return c.srv.cfg.Ops.CallerOf(u, c.origin(r, claimed))
}

func (c *Conn) origin(r ops.Request, claimed string) ops.Origin {
	return ops.Origin{
		IP: c.Client.IP, Peer: c.link.ip, Via: journal.ByGRPC, App: c.Client.App, SDK: true, Connection: c.Client.ID,
		Operator: claimed, Request: r,
	}
}

// sender returns the caller for the handler of a request of this type, whose response has no warnings.
func (c *Conn) sender(ctx context.Context, m *payload.Message, typ string) ops.Caller {
	return c.senderAs(m, auth.UserOf(ctx), typ)
}

// senderAs returns the Caller of a request whose handler has already authenticated the user `u`.
func (c *Conn) senderAs(m *payload.Message, u *auth.User, typ string) ops.Caller {
	from := c.origin(requestType(typ), "")
	from.Inline = !m.Blocking
	return c.srv.cfg.Ops.CallerOf(u, from)
}

// latestCaller returns the sender of the latest request.
func (c *Conn) latestCaller() ops.Caller { return c.caller(c.user.Load(), nil, "") }

// requestType is the ops.Request for a type whose responses have no warnings.
type requestType string

func (t requestType) Describe() string             { return string(t) }
func (requestType) Warn(string, ...advice.Command) {}

// change is the ops.Request for a publish or removal.
type change struct {
	requestType
	warnings []string
}

func (r *change) Warn(text string, _ ...advice.Command) { r.warnings = append(r.warnings, text) }

// done returns `plain`, or a success response with the warnings as its message.
func (r *change) done(plain reply) reply {
	if len(r.warnings) == 0 {
		return plain
	}
	b := fastjson.AppendString([]byte(`{"resultCode":200,"errorCode":0,"message":`), strings.Join(slices.Compact(r.warnings), "; "))
	return reply{b: payload.Encode(responseType(r.Describe()), "", append(b, `,"success":true}`...))}
}
