package rpc

import (
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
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
	"ConfigQueryRequest":        {auth.Read, configResource},
	"ConfigPublishRequest":      {auth.Write, configResource},
	"ConfigRemoveRequest":       {auth.Write, configResource},
	"ConfigBatchListenRequest":  {auth.Read, nil}, // readableConfigs checks each configuration
	"ConfigFuzzyWatchRequest":   {auth.Read, watchResource(auth.Configs)},
	"NamingFuzzyWatchRequest":   {auth.Read, watchResource(auth.Services)},
	"InstanceRequest":           {auth.Write, serviceResource},
	"BatchInstanceRequest":      {auth.Write, serviceResource},
	"PersistentInstanceRequest": {auth.Write, serviceResource},
	"ServiceQueryRequest":       {auth.Read, serviceResource},
	"SubscribeServiceRequest":   {auth.Read, serviceResource},
	"ServiceListRequest":        {auth.Read, groupResource},
	"LockOperationRequest":      {auth.Write, nil}, // release checks the permission
}

func configResource(body []byte) (auth.Resource, error) {
	n, _, err := readTagged(body)
	return auth.OfConfig(n.key()), err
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

// patternResource returns the resource to authorize for a fuzzy watch. The text of the watch pattern, such as
// app-*, is used as the resource name. If a permission's pattern matches this text, it also covers every name that
// the watch can match.
func patternResource(kind auth.Kind, pattern string) auth.Resource {
	r := auth.Resource{Kind: kind}
	if parts := strings.Split(pattern, ">>"); len(parts) == 3 { // the handler rejects other formats
		r.Namespace, r.Group, r.Name = strings.TrimSpace(parts[0]), parts[1], parts[2]
	}
	if r.Namespace == "" {
		r.Namespace = resource.DefaultNamespace
	}
	return r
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
		return patternResource(kind, pattern), err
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
	case "ConfigBatchListenRequest":
		field, on = "listen", true
	case "ConfigFuzzyWatchRequest", "NamingFuzzyWatchRequest":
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
	c.Session.SetReadCheck(func(k config.Key) bool { return c.access().May(auth.Read, auth.OfConfig(k)) })
	if c.naming != nil {
		c.naming.SetReadPermission(func(k naming.Key) bool { return c.access().May(auth.Read, auth.OfService(k)) })
	}
}

// authorize authenticates and authorizes a request. It returns the context for the handler, which contains
// the user, or the error response and false.
func (s *Server) authorize(ctx context.Context, c *Conn, m *payload.Message) (context.Context, reply, bool) {
	if s.cfg.Users == nil || string(m.Type) == "HealthCheckRequest" {
		return ctx, reply{}, true
	}
	typ := string(m.Type)
	token := m.Header("accessToken")
	if scheme, rest, _ := strings.Cut(m.Header("Authorization"), " "); token == "" && strings.EqualFold(scheme, "Bearer") {
		token = strings.TrimSpace(rest)
	}
	u, err := s.cfg.Users.Identify(ctx, auth.Credentials{Token: token, Name: m.Header("username"), Password: m.Header("password"), IP: c.link.ip})
	if err != nil {
		return nil, s.authFailure(typ, err), false
	}
	if c.user.Load() != u {
		c.user.Store(u)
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
		return nil, s.authFailure(typ, s.cfg.Users.RecordRejection(ctx, auth.Attempt{Name: u.Name, IP: c.link.ip, Request: typ, Resource: on}, err)), false
	}
	return auth.WithUser(ctx, u), reply{}, true
}

// userDeleted reports whether the client's user was deleted. Changed permissions are checked with the client's
// next request.
func (s *Server) userDeleted(c *Conn) bool {
	u := c.user.Load()
	return u != nil && s.cfg.Users.Current(u) == nil
}

func (s *Server) authFailure(typ string, err error) reply {
	if text := auth.Refusal(err); text != "" {
		return s.fail(typedFailure(typ, codeDenied, text))
	}
	return s.fault(typ, err)
}

// caller returns the sender of a request. `claimed` is the unverified name in the request, which counts only if
// authentication is off.
func (s *Server) caller(ctx context.Context, c *Conn, claimed string) ops.Caller {
	return s.cfg.Ops.CallerOf(auth.UserOf(ctx), ops.Origin{IP: c.Client.IP, Via: journal.ByGRPC, Operator: claimed})
}

// operatorName returns the name of the authenticated user who sent a request. If authentication is off, it returns
// `claimed`, the unverified name from the request.
func operatorName(ctx context.Context, claimed string) string {
	if u := auth.UserOf(ctx); u != nil {
		return u.Name
	}
	return claimed
}

// readableConfigs returns the names and watches whose configurations the sender may read. It omits the others
// instead of failing, so that one unreadable configuration doesn't prevent notifications for the rest of the
// request.
func (s *Server) readableConfigs(ctx context.Context, names []configName, watches []delivery.Watch) ([]configName, []delivery.Watch) {
	u := auth.UserOf(ctx)
	if u == nil {
		return names, watches
	}
	n := 0
	for i := range watches {
		if s.cfg.Users.May(u, auth.Read, auth.OfConfig(watches[i].Key)) {
			names[n], watches[n] = names[i], watches[i]
			n++
		}
	}
	return names[:n], watches[:n]
}
