package rpc

import (
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/viewjson"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
)

func registerNaming(s *Server) {
	s.handlers["InstanceRequest"] = s.instance
	s.handlers["BatchInstanceRequest"] = s.batch
	s.handlers["PersistentInstanceRequest"] = s.persistent
	s.handlers["ServiceQueryRequest"] = s.queryService
	s.handlers["SubscribeServiceRequest"] = s.subscribe
	s.handlers["ServiceListRequest"] = s.listServices
}

// Types of instance requests.
const (
	typeRegister      = "registerInstance"
	typeDeregister    = "deregisterInstance"
	typeBatchRegister = "batchRegisterInstance"
)

// codeDisconnected is the error code for a request that requires the label module=naming on a connection without
// that label.
const codeDisconnected = -401

// moduleNaming is the value of the label "module" on connections that register services and subscribe to
// them.
const moduleNaming = "naming"

// serviceName identifies a service in a request.
type serviceName struct{ namespace, group, service string }

func (n *serviceName) field(field string, v fastjson.Value) (bool, error) {
	switch field {
	case "namespace":
		return true, v.TextLike(&n.namespace, nil, resource.DefaultNamespace)
	case "groupName":
		return true, v.TextLike(&n.group, nil, resource.DefaultGroup)
	case "serviceName":
		return true, v.Text(&n.service, nil)
	}
	return false, nil
}

// key returns the service's key. A blank namespace or group is the default one.
func (n *serviceName) key() naming.Key {
	k := naming.Key{Namespace: n.namespace, Group: n.group, Name: n.service}
	if strings.TrimSpace(k.Namespace) == "" {
		k.Namespace = resource.DefaultNamespace
	}
	if strings.TrimSpace(k.Group) == "" {
		k.Group = resource.DefaultGroup
	}
	return k
}

// check returns the failure response and false if the sender was `denied`, or if Nacos would reject the names.
func (n *serviceName) check(s *Server, typ string, denied error) (reply, bool) {
	if denied != nil {
		return s.fault(typ, denied), false
	}
	k := n.key()
	// Nacos' parameter check allows a blank name, but its handler then fails.
	if strings.TrimSpace(k.Name) == "" {
		return s.fail(handlerFailure(codeFail, "Param 'serviceName' is illegal, serviceName is blank")), false
	}
	if text, bad := resource.Refusal(resource.CheckServiceKey(k)); bad {
		return s.fail(invalid(typ, text)), false
	}
	return reply{}, true
}

// writer checks the service name and the permission for a request that registers or deregisters instances. If both are
// fine, it returns the ServiceWriter and true. Otherwise, it returns the failure response and false.
func (n *serviceName) writer(ctx context.Context, c *Conn, m *payload.Message, typ, kind string) (ops.ServiceWriter, reply, bool) {
	s, by := c.srv, c.sender(ctx, m, typ)
	w, denied := s.cfg.Ops.Services.Change(by, n.key())
	refused, ok := n.check(s, typ, denied)
	if !ok && denied == nil && kind != typeDeregister {
		s.cfg.Ops.Clients.NoteInvalidRegistration(by, n.key(), "invalid name")
	}
	return w, refused, ok
}

// Reader implements ops.Recipient.
func (c *Conn) Reader() ops.Caller { return c.latestCaller() }

// invalid returns the response for names that Nacos' parameter check rejects.
func invalid(typ, text string) reply {
	return typedFailure(typ, codeInvalid, "Param check invalid:"+text)
}

// instanceOf decodes an instance.
func instanceOf(v fastjson.Value) (naming.Instance, error) {
	i := naming.Instance{Weight: 1, Healthy: true, Enabled: true, IDForm: naming.IDNull}
	var cluster string
	var named bool
	var metadata map[string]string
	err := v.Fields(func(field string, v fastjson.Value) error {
		switch field {
		case "instanceId":
			return v.Text(&i.ID, nil)
		case "ip":
			return v.Text(&i.IP, nil)
		case "port":
			var port int64
			err := v.Int(&port)
			i.Port = int(port)
			return err
		case "weight":
			return v.Float(&i.Weight)
		case "healthy":
			return v.Bool(&i.Healthy)
		case "enabled":
			return v.Bool(&i.Enabled)
		case "clusterName":
			return v.Text(&cluster, &named)
		case "metadata":
			metadata = make(map[string]string)
			return v.Map(func(name, value string) { metadata[strings.Clone(name)] = value })
		}
		return nil
	})
	i.Cluster, i.Metadata = cluster, naming.MetadataOf(metadata)
	switch { // how the instance id contains the cluster name
	case i.ID != "":
		i.IDForm = naming.IDGiven
	case named && cluster == "":
		i.IDForm = naming.IDBlank
	case named:
		i.IDForm = naming.IDSimple
	}
	return i, err
}

// instanceRequest is a decoded request for one instance.
type instanceRequest struct {
	serviceName
	kind        string
	instance    naming.Instance
	hasInstance bool
}

func readInstance(body []byte) (r instanceRequest, err error) {
	err = fastjson.Fields(body, func(field string, v fastjson.Value) (err error) {
		switch field {
		case "type":
			return v.Text(&r.kind, nil)
		case "instance":
			if r.hasInstance = !v.IsNull(); r.hasInstance {
				r.instance, err = instanceOf(v)
			}
			return err
		}
		_, err = r.field(field, v)
		return err
	})
	return r, err
}

var missingInstance = handlerFailure(codeInvalid, "Instance can not be null.")

// instanceResponse returns the success response to an instance request. It repeats the request's type.
func instanceResponse(response, kind string) reply {
	b := fastjson.AppendString(append(make([]byte, 0, 96), `{"resultCode":200,"errorCode":0,"type":`...), kind)
	return reply{b: payload.Encode(response, "", append(b, `,"success":true}`...))}
}

// noNamingClient returns the failure response for a connection that wasn't set up with the label
// module=naming.
func (s *Server) noNamingClient() reply {
	return s.fail(handlerFailure(codeDisconnected, "Client is disconnected: this connection did not introduce itself with the label module=naming"))
}

// namingFault converts an error of the registry to a failure response.
func (s *Server) namingFault(typ string, err error) reply {
	switch fault.CodeOf(err) {
	case naming.CodeKind, naming.CodeBeats, naming.CodeCluster:
		return s.fail(handlerFailure(codeInvalid, "errCode: 400, errMsg: "+fault.TextOf(err)+" "))
	case naming.CodePort:
		return s.fail(invalid(typ, resource.PortRange))
	case naming.CodeMetadata:
		return s.fail(invalid(typ, resource.TooLong("Metadata", s.cfg.Ops.Services.MaxMetadata())))
	case naming.CodeName:
		if text, ok := resource.Refusal(err); ok {
			return s.fail(invalid(typ, text))
		}
	case naming.CodeGone:
		return s.noNamingClient()
	}
	return s.fault(typ, err)
}

// instance handles InstanceRequest.
func (s *Server) instance(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "InstanceRequest"
	r, err := readInstance(m.Body)
	if err != nil {
		return s.fail(unparsable(err))
	}
	w, refused, ok := r.writer(ctx, c, m, typ, r.kind)
	if !ok {
		return refused
	}
	if c.naming == nil {
		return s.noNamingClient()
	}
	switch r.kind {
	case typeRegister:
		if !r.hasInstance {
			return s.fail(missingInstance)
		}
		if err := w.RegisterIn(c.naming, r.instance); err != nil {
			return s.namingFault(typ, err)
		}
	case typeDeregister:
		w.DeregisterIn(c.naming, r.instance)
	default:
		return s.fail(handlerFailure(codeInvalid, "Unsupported request type "+r.kind))
	}
	return instanceResponse("InstanceResponse", r.kind)
}

// batch handles BatchInstanceRequest.
func (s *Server) batch(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "BatchInstanceRequest"
	var n serviceName
	var kind string
	var hasInstances bool
	var instances []naming.Instance
	if err := fastjson.Fields(m.Body, func(field string, v fastjson.Value) error {
		switch field {
		case "type":
			return v.Text(&kind, nil)
		case "instances":
			hasInstances = !v.IsNull()
			return v.Items(func(v fastjson.Value) error {
				i, err := instanceOf(v)
				instances = append(instances, i)
				return err
			})
		}
		_, err := n.field(field, v)
		return err
	}); err != nil {
		return s.fail(unparsable(err))
	}
	w, refused, ok := n.writer(ctx, c, m, typ, kind)
	switch {
	case !ok:
		return refused
	case c.naming == nil:
		return s.noNamingClient()
	case kind != typeBatchRegister:
		return s.fail(handlerFailure(codeInvalid, "Unsupported request type "+kind))
	case !hasInstances:
		return s.fail(handlerFailure(codeFail, "the request has no instances"))
	}
	if err := w.RegisterBatchIn(c.naming, instances); err != nil {
		return s.namingFault(typ, err)
	}
	return instanceResponse("BatchInstanceResponse", kind)
}

// persistent handles PersistentInstanceRequest on connections of any module.
func (s *Server) persistent(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "PersistentInstanceRequest"
	r, err := readInstance(m.Body)
	if err != nil {
		return s.fail(unparsable(err))
	}
	w, refused, ok := r.writer(ctx, c, m, typ, r.kind)
	switch {
	case !ok:
		return refused
	case !r.hasInstance:
		return s.fail(missingInstance)
	}
	w = w.From(c.Client.ID)
	switch r.kind {
	case typeRegister:
		err = w.Register(ctx, r.instance, false)
	case typeDeregister:
		_, err = w.Deregister(ctx, r.instance.IP, r.instance.Port, false)
	default:
		return s.fail(handlerFailure(codeInvalid, "Unsupported request type "+r.kind))
	}
	if err != nil {
		return s.namingFault(typ, err)
	}
	return instanceResponse("InstanceResponse", r.kind)
}

// queryService handles ServiceQueryRequest on connections of any module.
func (s *Server) queryService(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "ServiceQueryRequest"
	var n serviceName
	q := naming.Query{Labels: c.labels}
	if err := fastjson.Fields(m.Body, func(field string, v fastjson.Value) error {
		switch field {
		case "cluster":
			return v.Text(&q.Clusters, nil)
		case "healthyOnly":
			return v.Bool(&q.HealthyOnly)
		}
		_, err := n.field(field, v)
		return err
	}); err != nil {
		return s.fail(unparsable(err))
	}
	service, err := s.cfg.Ops.Services.Read(c.sender(ctx, m, typ), n.key())
	if refused, ok := n.check(s, typ, err); !ok {
		return refused
	}
	return reply{b: s.serviceMessage(service.DeliverView(service.Lookup(q)), formQuery, queried)}
}

// subscribe handles SubscribeServiceRequest.
func (s *Server) subscribe(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "SubscribeServiceRequest"
	var n serviceName
	var clusters string
	var subscribe bool
	if err := fastjson.Fields(m.Body, func(field string, v fastjson.Value) error {
		switch field {
		case "subscribe":
			return v.Bool(&subscribe)
		case "clusters":
			return v.Text(&clusters, nil)
		}
		_, err := n.field(field, v)
		return err
	}); err != nil {
		return s.fail(unparsable(err))
	}
	k, by := n.key(), c.sender(ctx, m, typ)
	service, readable := s.cfg.Ops.Services.Visible(by).Service(k)
	var denied error
	if subscribe && !readable { // unsubscribing needs no permission
		service, denied = s.cfg.Ops.Services.Read(by, k)
	}
	refused, ok := n.check(s, typ, denied)
	switch {
	case !ok:
		return refused
	case c.naming == nil:
		return s.noNamingClient()
	}
	if !subscribe {
		c.naming.Unsubscribe(k)
		view := &naming.View{Key: k, Clusters: clusters}
		if readable {
			view = service.DeliverView(service.Lookup(naming.Query{Clusters: clusters, Labels: c.labels}))
		}
		return s.subscribeResponse(c, view)
	}
	view, err := service.Subscribe(c.naming, clusters)
	if err != nil {
		return s.namingFault(typ, err)
	}
	c.naming.PushCurrent(k)
	return s.subscribeResponse(c, view)
}

func (s *Server) subscribeResponse(c *Conn, v *naming.View) reply {
	if c.hyperf {
		info := serviceInfo(v, s.cfg.Ops.Services.Switches().DefaultPushCacheMs)
		return reply{b: subscribed(viewjson.AsNacos2(info))}
	}
	return reply{b: s.serviceMessage(v, formSubscribe, subscribed)}
}

func queried(info []byte) []byte { return serviceResponse("QueryServiceResponse", "", info) }

func subscribed(info []byte) []byte {
	return serviceResponse("SubscribeServiceResponse", `,"message":"success"`, info)
}

// serviceResponse returns a success response with a service view. `more` contains additional JSON fields.
func serviceResponse(response, more string, info []byte) []byte {
	start, end := `{"resultCode":200,"errorCode":0`+more+`,"serviceInfo":`, `,"success":true}`
	size := len(start) + len(info) + len(end)
	b := append(payload.Head(response, "", size, size), start...)
	return append(append(b, info...), end...)
}

// listServices handles ServiceListRequest on connections of any module. The page size is unlimited, because
// clients request all names at once.
func (s *Server) listServices(ctx context.Context, c *Conn, m *payload.Message) reply {
	const typ = "ServiceListRequest"
	var n serviceName
	var page, size int64
	if err := fastjson.Fields(m.Body, func(field string, v fastjson.Value) error {
		switch field {
		case "pageNo":
			return v.Int(&page)
		case "pageSize":
			return v.Int(&size)
		}
		_, err := n.field(field, v)
		return err
	}); err != nil {
		return s.fail(unparsable(err))
	}
	k := n.key()
	names, total, err := s.cfg.Ops.Services.Names(c.sender(ctx, m, typ), k.Namespace, k.Group, true, int(max(page, 1)), int(size))
	if err != nil {
		return s.fault(typ, err)
	}
	b := append(make([]byte, 0, 128+32*len(names)), `{"resultCode":200,"errorCode":0,"count":`...)
	b = appendNumber(b, int64(total))
	b = append(b, `,"serviceNames":[`...)
	for i, name := range names {
		if i > 0 {
			b = append(b, ',')
		}
		b = fastjson.AppendString(b, name)
	}
	return reply{b: payload.Encode("ServiceListResponse", "", append(b, `],"success":true}`...))}
}
