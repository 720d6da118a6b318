package rpc

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
)

type requiredPermission struct {
	action string
	// resource decodes the resource from the body in the same way as the handler. It is nil if any user may send
	// the request, or if the handler checks the permission.
	resource func(body []byte) (auth.Resource, error)
}

// requiredPermissions maps request types to the required permission. Types that are missing here require an
// administrator.
var requiredPermissions = map[string]requiredPermission{
	"ConfigPublishRequest":      {},
	"ConfigRemoveRequest":       {},
	"ConfigBatchListenRequest":  {},
	"ConfigFuzzyWatchRequest":   {},
	"NamingFuzzyWatchRequest":   {auth.Read, watchResource(auth.Services)},
	"InstanceRequest":           {auth.Write, serviceResource},
	"BatchInstanceRequest":      {auth.Write, serviceResource},
	"PersistentInstanceRequest": {auth.Write, serviceResource},
	"ServiceQueryRequest":       {auth.Read, serviceResource},
	"SubscribeServiceRequest":   {auth.Read, serviceResource},
	"ServiceListRequest":        {auth.Read, groupResource},
	"LockOperationRequest":      {auth.Write, nil}, // release checks the permission
}

func serviceResource(body []byte) (auth.Resource, error) {
	var n serviceName
	err := fastjson.Fields(body, func(field string, v fastjson.Value) error {
		_, err := n.field(field, v)
		return err
	})
	return auth.OfService(n.key()), err
}

// groupResource returns the resource for all services of a group.
func groupResource(body []byte) (auth.Resource, error) {
	r, err := serviceResource(body)
	r.Name = ""
	return r, err
}

// watchResource returns a function that decodes the resource of a fuzzy watch request.
func watchResource(kind auth.Kind) func([]byte) (auth.Resource, error) {
	return func(body []byte) (auth.Resource, error) {
		pattern := ""
		err := fastjson.Fields(body, func(field string, v fastjson.Value) error {
			if field == "groupKeyPattern" {
				return v.Text(&pattern, nil)
			}
			return nil
		})
		return auth.OfPattern(kind, pattern), err
	}
}

// endsSubscription reports whether a request only ends a subscription of its own connection. Clients may do
// that even after their permission was revoked. The function decodes the body in the same way as the
// handlers.
func endsSubscription(m *payload.Message) bool {
	var field, word string
	on := false
	switch string(m.Type) {
	case "SubscribeServiceRequest":
		field = "subscribe"
	case "NamingFuzzyWatchRequest":
		field, word = "watchType", watchCancel
	default:
		return false
	}
	text := ""
	err := fastjson.Fields(m.Body, func(name string, v fastjson.Value) error {
		switch {
		case name != field:
			return nil
		case word != "":
			return v.Text(&text, nil)
		}
		return v.Bool(&on)
	})
	return err == nil && !on && text == word
}

// access returns the current permissions of the client's user.
func (c *Conn) access() auth.Access {
	if c.srv.cfg.Users == nil {
		return auth.Access{}
	}
	return c.srv.cfg.Users.AccessOf(c.user.Load())
}

// restrictPushes limits pushes to resources that the client's user may read when the push is sent.
func (c *Conn) restrictPushes() {
	if c.srv.cfg.Users == nil {
		return
	}
	if c.naming != nil {
		c.naming.SetReadPermission(func(k naming.Key) bool { return c.access().May(auth.Read, auth.OfService(k)) })
	}
}

// authenticate returns the user who sent a request, nil if authentication is off.
func (s *Server) authenticate(ctx context.Context, c *Conn, m *payload.Message) (*auth.User, error) {
	if s.cfg.Users == nil {
		return nil, nil
	}
	token := m.Header("accessToken")
	if scheme, rest, _ := strings.Cut(m.Header("Authorization"), " "); token == "" && strings.EqualFold(scheme, "Bearer") {
		token = strings.TrimSpace(rest)
	}
	u, err := s.cfg.Users.Identify(ctx, auth.Credentials{Token: token, Name: m.Header("username"), Password: m.Header("password"), IP: c.link.ip})
	if err == nil && c.user.Load() != u {
		c.user.Store(u)
	}
	return u, err
}

// authorize authenticates and authorizes a request. It returns the context for the handler, which contains
// the user, or the error response and false.
func (s *Server) authorize(ctx context.Context, c *Conn, m *payload.Message) (context.Context, reply, bool) {
	// The handler of queries authenticates them itself, which saves the context.
	if s.cfg.Users == nil || string(m.Type) == "HealthCheckRequest" || string(m.Type) == "ConfigQueryRequest" {
		return ctx, reply{}, true
	}
	typ := string(m.Type)
	u, err := s.authenticate(ctx, c, m)
	if err != nil {
		return nil, s.fault(typ, err), false
	}
	if u.Token != nil {
		ctx = journal.WithToken(ctx, u.Token.Name)
	}
	a, known := requiredPermissions[typ]
	on := auth.Resource{}
	switch {
	case !known:
		err = s.cfg.Users.RequireAdmin(u)
	case a.resource != nil:
		r, bad := a.resource(m.Body)
		if bad != nil {
			return nil, s.fail(unparsable(bad)), false
		}
		on, err = r, s.cfg.Users.Allow(u, a.action, r)
	case a.action == auth.Write:
		err = s.cfg.Users.RequireWriteScope(u)
	}
	if err != nil && !endsSubscription(m) {
		return nil, s.fault(typ, s.cfg.Users.RecordRejection(ctx, auth.Attempt{Name: u.Name, IP: c.link.ip, Request: typ, Resource: on}, err)), false
	}
	return auth.WithUser(ctx, u), reply{}, true
}

// userDeleted reports whether the client's user was deleted. Changed permissions are checked with the client's
// next request.
func (s *Server) userDeleted(c *Conn) bool {
	u := c.user.Load()
	return u != nil && s.cfg.Users.Current(u) == nil
}

// caller returns the sender of a request, which may be nil. `claimed` is the unverified name in the request, which
// counts only if authentication is off.
func (c *Conn) caller(u *auth.User, r ops.Request, claimed string) ops.Caller {
	return c.srv.cfg.Ops.CallerOf(u, ops.Origin{IP: c.Client.IP, Peer: c.link.ip, Via: journal.ByGRPC, Operator: claimed, Request: r})
}

// latestCaller returns the sender of the latest request.
func (c *Conn) latestCaller() ops.Caller { return c.caller(c.user.Load(), nil, "") }

// requestType is the ops.Request for a type whose responses have no warnings.
type requestType string

func (t requestType) Describe() string { return string(t) }
func (requestType) Warn(string)        {}

// change is the ops.Request for a publish or removal.
type change struct {
	requestType
	warnings []string
}

func (r *change) Warn(text string) { r.warnings = append(r.warnings, text) }

// done returns `plain`, or a success response with the warnings as its message.
func (r *change) done(plain reply) reply {
	if len(r.warnings) == 0 {
		return plain
	}
	b := fastjson.AppendString([]byte(`{"resultCode":200,"errorCode":0,"message":`), strings.Join(slices.Compact(r.warnings), "; "))
	return reply{payload.Encode(responseType(r.Describe()), "", append(b, `,"success":true}`...))}
}

// operatorName returns the name of the authenticated user who sent a request. If authentication is off, it returns
// `claimed`, the unverified name from the request.
func operatorName(ctx context.Context, claimed string) string {
	if u := auth.UserOf(ctx); u != nil {
		return u.Name
	}
	return claimed
}
