package rpc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
)

func registerConfigs(s *Server) {
	s.handlers["ConfigQueryRequest"] = s.query
	s.handlers["ConfigPublishRequest"] = s.publish
	s.handlers["ConfigRemoveRequest"] = s.remove
	s.handlers["ConfigBatchListenRequest"] = s.listen
}

// How a client spelled the namespace. Pushes and responses use the same spelling.
const (
	tenantGiven  uint8 = iota // a non-blank value
	tenantEmpty               // ""
	tenantAbsent              // field missing
)

// configName identifies a configuration in a request.
type configName struct {
	dataID, group, tenant string
	tenantGiven           bool
}

// field decodes a JSON field if it is part of the configuration's name, and reports whether it was.
func (n *configName) field(field string, v fastjson.Value) (bool, error) {
	switch field {
	case "dataId":
		return true, v.Text(&n.dataID, nil)
	case "group":
		return true, v.Text(&n.group, nil)
	case "tenant":
		return true, v.Text(&n.tenant, &n.tenantGiven)
	}
	return false, nil
}

// key returns the configuration's key. A blank namespace is the default one.
func (n *configName) key() config.Key {
	ns := strings.TrimSpace(n.tenant)
	if ns == "" {
		ns = resource.DefaultNamespace
	}
	return config.Key{Namespace: ns, Group: n.group, DataID: n.dataID}
}

func (n *configName) spelling() uint8 {
	switch {
	case !n.tenantGiven:
		return tenantAbsent
	case strings.TrimSpace(n.tenant) == "":
		return tenantEmpty
	}
	return tenantGiven
}

// check validates the names as Nacos does. If they are invalid, it returns the error response and false.
func (n *configName) check(typ string) (reply, bool) {
	if text := resource.CheckNames(n.tenant, n.dataID, n.group); text != "" {
		return typedFailure(typ, codeInvalid, "Param check invalid:"+text), false
	}
	return reply{}, true
}

// checkRead validates the namespace, data ID and group of a request that reads a configuration. It returns the failure
// response and false if clients can't read under these names.
func (n *configName) checkRead(configs ops.Configs, typ string) (reply, bool) {
	if configs.CheckRead(n.tenant, n.dataID, n.group) == "" {
		return reply{}, true
	}
	return n.check(typ)
}

// checkRequired is like check, but also rejects a blank dataId or group.
func (n *configName) checkRequired(typ string) (reply, bool) {
	switch {
	case strings.TrimSpace(n.dataID) == "":
		return typedFailure(typ, codeInvalid, "invalid dataId : "+n.dataID), false
	case strings.TrimSpace(n.group) == "":
		return typedFailure(typ, codeInvalid, "invalid group : "+n.group), false
	}
	return n.check(typ)
}

// readTagged decodes a request that identifies a configuration and optionally a tag.
func readTagged(body []byte) (n configName, tag string, err error) {
	err = fastjson.Fields(body, func(field string, v fastjson.Value) error {
		if field == "tag" {
			return v.Text(&tag, nil)
		}
		_, err := n.field(field, v)
		return err
	})
	return n, tag, err
}

// query handles ConfigQueryRequest.
func (s *Server) query(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "ConfigQueryRequest"
	u, err := s.authenticate(ctx, c, m)
	if err != nil {
		return s.fault(typ, err)
	}
	n, tag, err := readTagged(m.Body)
	if err != nil {
		return s.fail(unparsable(err))
	}
	if r, ok := n.checkRead(s.cfg.Ops.Configs, typ); !ok {
		return s.fail(r)
	}
	if strings.TrimSpace(n.dataID) == "" || strings.TrimSpace(n.group) == "" {
		return s.fail(typedFailure(typ, codeFail, "dataId and group are required"))
	}
	client, k := c.configClient(), n.key()
	if tag = strings.TrimSpace(tag); tag != "" {
		client.Tag = tag
	}
	v, err := s.cfg.Ops.Configs.Serve(c.senderAs(m, u, typ), k, client)
	if err != nil {
		return s.fault(typ, err)
	}
	if s.cfg.Count != nil {
		s.cfg.Count.Inc()
	}
	c.recordRead(k)
	if c.notedReads.Load() < diagnosis.MaxReads { // those of the application's start
		c.notedReads.Add(1)
		s.cfg.Ops.Clients.NoteRead(c.caller(u, nil, ""), k)
	}
	if c.Session != nil {
		c.Session.Fetched(k, v.Rule != nil)
		if tag == "" {
			c.Session.Served(k, v.MD5)
		}
	}
	switch {
	case tag == "" && c.Session != nil && c.Session.Interim(&v):
		return reply{b: encodeQuery(&v, c.noTag)}
	case v.Rule != nil, v.Found && tag == "":
		return s.bodies.response(&v, c.noTag)
	case v.Exists && tag != "" && !c.noTag:
		return s.fail(noVariantForTag(tag))
	}
	return s.fail(configNotFound)
}

var configNotFound = reply{b: payload.Encode("ConfigQueryResponse", "", []byte(
	`{"resultCode":500,"errorCode":300,"message":"config data not exist","lastModified":0,"beta":false,"success":false}`))}

// noVariantForTag returns the response when a configuration has no variant for the requested tag. The
// response repeats the tag unmodified. Responses with a variant contain the URL-encoded tag.
func noVariantForTag(tag string) reply {
	b := failed(codeFail, codeStarting, "config data not exist")
	b = append(b[:len(b)-1], `,"lastModified":0,"beta":false,"tag":`...)
	b = fastjson.AppendString(b, tag)
	return reply{b: payload.Encode("ConfigQueryResponse", "", append(b, '}'))}
}

// publish handles ConfigPublishRequest.
func (s *Server) publish(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "ConfigPublishRequest"
	if c.Session != nil {
		c.Session.Published()
	}
	var n configName
	var content []byte // nil when missing
	more := additions{PublishRequest: config.PublishRequest{Keep: config.AllFields}}
	if err := fastjson.Fields(m.Body, func(field string, v fastjson.Value) error {
		switch field {
		case "content":
			return v.Content(&content)
		case "casMd5":
			return v.Text(&more.CASMD5, nil)
		case "additionMap":
			return v.Map(more.add)
		}
		_, err := n.field(field, v)
		return err
	}); err != nil {
		return s.fail(unparsable(err))
	}
	if r, ok := n.checkRequired(typ); !ok {
		return s.fail(r)
	}
	switch {
	case content == nil:
		return s.fail(typedFailure(typ, codeInvalid, "content is blank : null"))
	case len(bytes.TrimSpace(content)) == 0:
		return s.fail(typedFailure(typ, codeInvalid, "content is blank : "+string(content)))
	}
	more.target()
	more.Key, more.Content, more.CASMD5 = n.key(), content, strings.TrimSpace(more.CASMD5)
	r := &change{requestType: typ}
	if _, err := s.cfg.Ops.Configs.Write(ctx, c.caller(auth.UserOf(ctx), r, more.srcUser).Because(reasonOf(c, m)), ops.Change{PublishRequest: more.PublishRequest}); err != nil {
		return s.fault(typ, err)
	}
	return r.done(published)
}

// reasonOf returns the reason for skipping an approval. SDKs can't add headers, but they can label their connection.
func reasonOf(c *Conn, m *payload.Message) string {
	return cmp.Or(m.Header(ops.HeaderReason), c.Client.Labels["app_nacre_reason"])
}

var (
	published    = reply{b: payload.Encode("ConfigPublishResponse", "", []byte(okBody))}
	removed      = reply{b: payload.Encode("ConfigRemoveResponse", "", []byte(okBody))}
	unknownWatch = reply{b: payload.Encode("ConfigChangeBatchListenResponse", "", []byte(`{"resultCode":200,"errorCode":0,"changedConfigs":[],"success":true}`))}
)

// additions is the additionMap of a publish request. Blank values are ignored, because the Go SDK always
// sends all fields.
type additions struct {
	config.PublishRequest
	tag, betaIPs, srcUser string
}

func (a *additions) add(name, value string) {
	if strings.TrimSpace(value) == "" {
		return
	}
	switch name {
	case "tag":
		a.tag = strings.TrimSpace(value)
	case "betaIps":
		a.betaIPs = value
	case "src_user":
		a.srcUser = value
	case "config_tags":
		a.Give(config.FieldTags, value)
	default:
		if f := config.FieldNamed(name); f != nil && f.ID != config.FieldTags {
			a.Give(f.ID, value)
		}
	}
}

// target sets the canary variant to publish if the request contains betaIps or tag.
func (a *additions) target() {
	switch {
	case a.betaIPs != "":
		a.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule(a.betaIPs)}
	case a.tag != "":
		a.Gray = &config.GrayTarget{Name: canary.GrayTagPrefix + a.tag, Rule: canary.TagRule(a.tag)}
	}
}

// remove handles ConfigRemoveRequest. As in Nacos 3, the tag field contains the full name of
// the variant: tag_x or beta, not x.
func (s *Server) remove(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "ConfigRemoveRequest"
	n, tag, err := readTagged(m.Body)
	if err != nil {
		return s.fail(unparsable(err))
	}
	if r, ok := n.checkRequired(typ); !ok {
		return s.fail(r)
	}
	gray, r := strings.TrimSpace(tag), &change{requestType: typ}
	out, err := s.cfg.Ops.Configs.Write(ctx, c.caller(auth.UserOf(ctx), r, "").Because(reasonOf(c, m)), ops.Removal(n.key(), gray, config.Note{}))
	switch {
	case err != nil:
		return s.fault(typ, err)
	// Removing a missing configuration succeeds, but a wrong variant name is an error.
	case gray != "" && !out.Existed:
		return s.fail(typedFailure(typ, codeNotFound, "there is no gray version "+gray+" of "+n.dataID))
	}
	return r.done(removed)
}

// maxContexts is the maximum number of configurations in one listen request. The Java SDK sends at most
// 3,000.
const maxContexts = 100_000

// listen handles ConfigBatchListenRequest.
func (s *Server) listen(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "ConfigBatchListenRequest"
	listening := true
	names, watches := make([]configName, 0, 16), make([]delivery.Watch, 0, 16)
	if err := fastjson.Fields(m.Body, func(field string, v fastjson.Value) error {
		switch field {
		case "listen":
			return v.Bool(&listening)
		case "configListenContexts":
			return v.Items(func(v fastjson.Value) error {
				if len(names) == maxContexts {
					return fastjson.ErrBody
				}
				defaults := configName{group: "DEFAULT_GROUP", tenant: resource.DefaultNamespace}
				if len(names) > 0 {
					defaults = names[len(names)-1]
				}
				n, w, err := readWatch(v, defaults)
				names, watches = append(names, n), append(watches, w)
				return err
			})
		}
		return nil
	}); err != nil {
		return s.fail(unparsable(err))
	}
	c.logListen(listening, names)
	if !listening {
		keys := make([]config.Key, len(watches))
		for i := range watches {
			keys[i] = watches[i].Key
		}
		c.Session.Unlisten(keys)
		return unknownWatch
	}
	changed, err := c.Session.Listen(ctx, c.sender(ctx, m, typ), c.configClient(), watches)
	switch {
	case err != nil:
		return s.fault(typ, err)
	case len(changed) == 0:
		return unknownWatch
	}
	b := append(make([]byte, 0, 128+128*len(changed)), `{"resultCode":200,"errorCode":0,"changedConfigs":[`...)
	for i, at := range changed {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, `{"group":`...)
		b = fastjson.AppendString(b, names[at].group)
		b = append(b, `,"dataId":`...)
		b = fastjson.AppendString(b, names[at].dataID)
		if names[at].tenantGiven { // repeat the tenant, because the Java SDK uses it to find the entry
			b = append(b, `,"tenant":`...)
			b = fastjson.AppendString(b, names[at].tenant)
		}
		b = append(b, '}')
	}
	return reply{b: payload.Encode("ConfigChangeBatchListenResponse", "", append(b, `],"success":true}`...))}
}

// readWatch decodes one entry of a listen request. Consecutive entries usually share their group and
// namespace, so it reuses the strings of the previous entry (defaults) if they are equal.
func readWatch(v fastjson.Value, defaults configName) (n configName, w delivery.Watch, err error) {
	hasMD5 := false
	err = v.Fields(func(field string, v fastjson.Value) error {
		switch field {
		case "dataId":
			return v.Text(&n.dataID, nil)
		case "group":
			return v.TextLike(&n.group, nil, defaults.group)
		case "tenant":
			return v.TextLike(&n.tenant, &n.tenantGiven, defaults.tenant)
		case "md5":
			return v.Text(&w.MD5, &hasMD5)
		}
		return nil
	})
	w.Key, w.NoMD5, w.Spelling = n.key(), !hasMD5, n.spelling()
	return n, w, err
}

// fail counts a failure response and returns it.
func (s *Server) fail(r reply) reply {
	s.failed.Add(1)
	return r
}

// fault converts a domain error to a failure response of the request's type.
func (s *Server) fault(typ string, err error) reply {
	if errors.Is(err, auth.ErrMustWait) {
		return mustBlock
	}
	s.failed.Add(1)
	if text := auth.Refusal(err); text != "" {
		return typedFailure(typ, codeDenied, text)
	}
	var f *fault.Error
	if !errors.As(err, &f) || f.Kind == fault.Internal {
		s.cfg.Log.Error("gRPC request failed", "type", typ, "error", err)
		return s.serverError(typedFailure(typ, codeFail, "internal error"))
	}
	if f.Kind == fault.Unavailable {
		return s.serverError(typedFailure(typ, codeOf(f), f.Text))
	}
	return typedFailure(typ, codeOf(f), f.Text)
}

// serverError counts a failure for which the server is to blame, and returns its response.
func (s *Server) serverError(r reply) reply {
	s.serverErrors.Add(1)
	r.serverError = true
	return r
}

func codeOf(f *fault.Error) int {
	switch f.Code {
	case config.CodeCAS:
		return codeFail
	case config.CodeQuotaCluster:
		return 5031
	case config.CodeQuotaGroup:
		return 5032
	case config.CodeQuotaNamespace:
		return 5033
	case config.CodeMaxSize:
		return 5034
	case config.CodeTooLarge:
		return codeInvalid
	}
	switch f.Kind {
	case fault.Invalid:
		return codeInvalid
	case fault.NotFound:
		return codeNotFound
	case fault.Conflict:
		return 409
	case fault.Denied:
		return codeDenied
	}
	return codeFail
}

// appendQuery appends the fields that all query responses begin with, up to lastModified.
func appendQuery(b []byte, content []byte, md5 string, modifiedMs int64) []byte {
	b = append(b, `{"resultCode":200,"errorCode":0,"content":`...)
	b = fastjson.AppendUTF8(b, content)
	b = append(b, `,"md5":"`...)
	b = append(b, md5...)
	b = append(b, `","lastModified":`...)
	return strconv.AppendInt(b, modifiedMs, 10)
}
