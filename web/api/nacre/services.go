package nacre

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// servicesAPI are the operations on services, instances, overrides and their clients.
type servicesAPI struct{ *api }

// serviceIn are the parameters that identify a service.
type serviceIn struct {
	Namespace string `query:"namespace" empty:"allowed" doc:"namespace ID or name (default: public)" example:"dev"`
	Group     string `query:"group" default:"DEFAULT_GROUP" doc:"group name" example:"DEFAULT_GROUP"`
	Service   string `query:"service" required:"true" doc:"service name" example:"orders"`
}

func (in *serviceIn) serviceKey() naming.Key {
	return naming.Key{Namespace: nacos.Namespace(in.Namespace), Group: in.Group, Name: in.Service}
}

// instanceIn are the parameters that identify an instance of a service.
type instanceIn struct {
	serviceIn
	IP      string `query:"ip" required:"true" doc:"IP address or host name" example:"10.0.0.7"`
	Port    int    `query:"port" required:"true" min:"0" max:"65535" doc:"port" example:"8080"`
	Cluster string `query:"cluster" doc:"cluster name (default: any cluster)" example:"DEFAULT"`
}

func (in *instanceIn) instanceID() naming.InstanceID {
	return naming.InstanceID{IP: in.IP, Port: in.Port, Cluster: in.Cluster}
}

func noService(k naming.Key) error {
	return fault.New(fault.NotFound, "service %s not found", k).WithCode(naming.CodeServiceAbsent)
}

func noInstance(k naming.Key, id naming.InstanceID) error {
	return fault.New(fault.NotFound, "instance %s of service %s not found", id, k)
}

type servicesIn struct {
	Namespace    string `query:"namespace" empty:"allowed" doc:"namespace ID or name (default: public)" example:"dev"`
	Group        string `query:"group" doc:"part of the group name, ignoring case"`
	Name         string `query:"name" doc:"part of the service name, ignoring case" example:"order"`
	Owner        string `query:"owner" doc:"part of the value of owner in the service's metadata, ignoring case" example:"payments"`
	Address      string `query:"address" doc:"only services with an instance at this address or address:port" example:"10.0.0.7"`
	HasInstances bool   `query:"hasInstances" doc:"only services with instances"`
	Unhealthy    bool   `query:"unhealthy" doc:"only services with unhealthy instances"`
	LastKnown    bool   `query:"lastKnown" doc:"also count the instances from before a restart of the server that haven't registered again, and list their services"`
	pageIn
}

// serviceRow is a service in a list.
type serviceRow struct {
	Namespace   string `json:"namespace"`
	Group       string `json:"group"`
	Service     string `json:"service"`
	Ephemeral   bool   `json:"ephemeral" doc:"true: instances live as long as their clients; false: instances are kept until they are deregistered"`
	Clusters    int    `json:"clusters" doc:"number of clusters"`
	Instances   int    `json:"instances"`
	Healthy     int    `json:"healthy"`
	Disabled    int    `json:"disabled" doc:"instances hidden from applications"`
	Absent      int    `json:"absent" doc:"instances that stay listed although no node is in contact with their clients"`
	Overridden  int    `json:"overridden" doc:"instances with an override"`
	Subscribers int    `json:"subscribers" doc:"subscribed clients"`
	Protected   bool   `json:"protected" doc:"protection is active: too few instances are healthy, so applications receive all of them as healthy"`
	Revision    uint64 `json:"revision" doc:"increases with each change of the service; unrelated to configuration revisions"`
	ChangedMs   int64  `json:"changedMs"`

	States map[string]int `json:"states,omitempty" doc:"only with lastKnown: number of instances by their instanceState"`

	Unreached []apitypes.UnreachedNode `json:"unreached,omitempty" doc:"nodes that did not respond; their subscribers are not counted"`
}

type servicePage struct {
	Total    int          `json:"total"`
	Page     int          `json:"page"`
	Pages    int          `json:"pages"`
	Services []serviceRow `json:"services"`
}

func (a servicesAPI) services(c *fiber.Ctx, in *servicesIn) (*servicePage, error) {
	list, err := a.Ops.Services.List(a.Caller(c), nacos.Namespace(in.Namespace))
	if err != nil {
		return nil, err
	}
	found, total := list.Catalog(naming.Filter{
		Namespace: nacos.Namespace(in.Namespace), Group: in.Group, Name: in.Name, Owner: in.Owner, Address: in.Address, HasInstances: in.HasInstances, Unhealthy: in.Unhealthy,
		Remembered: in.LastKnown,
	}, in.Page, in.Size)
	out := &servicePage{Total: total, Page: in.Page, Pages: in.pageCount(total), Services: make([]serviceRow, len(found))}
	missing := list.CountSubscribers(nacos.Context(c), found)
	nacos.WarnOfMissing(c, missing)
	for i := range found {
		out.Services[i] = serviceRowOf(&found[i], missing)
	}
	if in.LastKnown && len(found) > 0 {
		index := list.Instances(found[0].Key.Namespace, list.Health(nacos.Context(c)))
		for i := range found {
			out.Services[i].States = countByState(index.In(found[i].Key))
		}
	}
	return out, nil
}

func serviceRowOf(s *naming.Summary, missing []clusterquery.MissingNode) serviceRow {
	return serviceRow{
		Namespace: s.Key.Namespace, Group: s.Key.Group, Service: s.Key.Name, Ephemeral: s.Ephemeral, Clusters: s.Clusters, Instances: s.Instances,
		Healthy: s.Healthy, Disabled: s.Disabled, Overridden: s.Overridden, Subscribers: s.Subscribers, Protected: s.Protected,
		Absent: s.Absent, Revision: s.Revision, ChangedMs: s.ChangedMs, Unreached: unreached(missing),
	}
}

// clusterBody is a cluster with the health check of its persistent instances.
type clusterBody struct {
	Name      string            `json:"name"`
	Check     string            `json:"check" doc:"health check of persistent instances: TCP, HTTP, MYSQL, GRPC or NONE"`
	CheckPort int               `json:"checkPort" doc:"health check port; 0 for the port of the instance"`
	Metadata  map[string]string `json:"metadata"`
}

type serviceDetail struct {
	serviceRow
	Described        bool              `json:"described" doc:"whether the service was created explicitly; such a service is kept without instances"`
	ProtectThreshold float64           `json:"protectThreshold" doc:"protection threshold: share of healthy instances at or below which all instances are returned as healthy"`
	Selector         string            `json:"selector" doc:"label expression that selects instances per client, empty for none"`
	Metadata         map[string]string `json:"metadata"`
	ModifiedBy       string            `json:"modifiedBy" doc:"user of the last change"`
	ModifiedMs       int64             `json:"modifiedMs" doc:"time of the last change, 0 for never"`
	ClusterList      []clusterBody     `json:"clusterList"`
}

func (a servicesAPI) service(c *fiber.Ctx, in *serviceIn) (*serviceDetail, error) {
	service, err := a.Ops.Services.Read(a.Caller(c), in.serviceKey())
	if err != nil {
		return nil, err
	}
	s, ok := service.Summary()
	if !ok {
		return nil, noService(service.Key())
	}
	missing := service.CountSubscribers(nacos.Context(c), &s)
	nacos.WarnOfMissing(c, missing)
	out := &serviceDetail{serviceRow: serviceRowOf(&s, missing), Metadata: map[string]string{}, ClusterList: []clusterBody{}}
	if d := s.Settings; d != nil {
		out.Described, out.ProtectThreshold, out.Metadata = true, d.ProtectThreshold, service.Show(d.Metadata).Map()
		out.Selector, out.ModifiedBy, out.ModifiedMs = d.Selector.Expression, d.User, d.ModifiedMs
	}
	for _, c := range service.Clusters() {
		b := clusterBody{Name: c.Name, Check: c.Checker.Type, CheckPort: c.CheckPort, Metadata: service.Show(c.Metadata).Map()}
		if c.UseInstancePort {
			b.CheckPort = 0
		}
		out.ClusterList = append(out.ClusterList, b)
	}
	return out, nil
}

type instanceBody struct {
	IP          string            `json:"ip"`
	Port        int               `json:"port"`
	Cluster     string            `json:"cluster"`
	Weight      float64           `json:"weight" doc:"0 to 10000; instances are chosen in proportion to their weight, and never with weight 0"`
	Healthy     bool              `json:"healthy"`
	Enabled     bool              `json:"enabled" doc:"false if hidden from applications"`
	Ephemeral   bool              `json:"ephemeral" doc:"whether the instance lives as long as its client"`
	Metadata    map[string]string `json:"metadata"`
	Override    *overrideBody     `json:"override,omitempty" doc:"override by an operator, already applied to the other fields"`
	NoContactMs int64             `json:"noContactMs,omitempty" doc:"only in the list of a service's instances: how long no node has been in contact with the client"`
	instanceState
}

func (a servicesAPI) instanceOf(s ops.Service, i *naming.Instance, o *naming.Override) instanceBody {
	b := instanceBody{
		IP: i.IP, Port: i.Port, Cluster: i.Cluster, Weight: i.Weight, Healthy: i.Healthy, Enabled: i.Enabled, Ephemeral: i.Ephemeral,
		Metadata: s.Show(i.Metadata).Map(),
	}
	if o != nil {
		over := a.overrideOf(s, o)
		b.Override = &over
	}
	return b
}

type instancesIn struct {
	serviceIn
	Clusters  []string `query:"clusters" max:"100" doc:"only instances of these clusters" example:"DEFAULT"`
	Healthy   bool     `query:"healthy" doc:"only healthy instances"`
	Enabled   bool     `query:"enabled" doc:"only enabled instances, with the protection threshold applied as for applications"`
	LastKnown bool     `query:"lastKnown" doc:"also instances from before a restart of the server that haven't registered again; enabled implies this"`
	pageIn
}

type instancePage struct {
	Namespace string         `json:"namespace"`
	Group     string         `json:"group"`
	Service   string         `json:"service"`
	Protected bool           `json:"protected" doc:"protection is active: all instances are returned as healthy; only with enabled alone"`
	Total     int            `json:"total"`
	Page      int            `json:"page"`
	Pages     int            `json:"pages"`
	Instances []instanceBody `json:"instances" doc:"by address, port and cluster"`
}

func (a servicesAPI) instances(c *fiber.Ctx, in *instancesIn) (*instancePage, error) {
	service, err := a.Ops.Services.Read(a.Caller(c), in.serviceKey())
	if err != nil {
		return nil, err
	}
	k := service.Key()
	for _, name := range in.Clusters {
		if err := resource.CheckCluster(name); err != nil {
			return nil, fault.Wrap(fault.Invalid, err, "%s", err.Error())
		}
	}
	v := service.Lookup(naming.Query{Clusters: strings.Join(in.Clusters, ","), HealthyOnly: in.Healthy, Disabled: !in.Enabled, Remembered: in.LastKnown})
	if !v.Exists {
		return nil, noService(k)
	}
	total := len(v.Hosts)
	out := &instancePage{
		Namespace: k.Namespace, Group: k.Group, Service: k.Name, Protected: v.Protected,
		Total: total, Page: in.Page, Pages: in.pageCount(total), Instances: []instanceBody{},
	}
	absent, states := service.Absent(), make(map[naming.InstanceID]string)
	if in.LastKnown { // programs that look for instances to call don't need the states, which cost a pass over the namespace
		list := a.Ops.Services.Visible(a.Caller(c))
		for _, i := range list.Instances(k.Namespace, list.Health(nacos.Context(c))).In(k) {
			for n := range i.Services {
				if r := &i.Services[n]; r.Key == k {
					states[r.Of()] = i.State.String()
				}
			}
		}
	}
	for _, i := range nacos.PageOfList(v.Hosts, in.Page, in.Size) {
		body := a.instanceOf(service, i, service.Override(i.Of()))
		body.InstanceState = states[i.Of()]
		if d, isAbsent := absent[i.Of()]; isAbsent {
			body.NoContactMs = max(d.Milliseconds(), 1)
		}
		out.Instances = append(out.Instances, body)
	}
	return out, nil
}

// noteBody is an event in the history of an instance.
type noteBody struct {
	AtMs   int64  `json:"atMs"`
	What   string `json:"what" enum:"registered,reregistered,unhealthy,healthy,removed,probed,overridden,uncovered" doc:"probed: health check result; overridden: override set by an operator; uncovered: override removed"`
	Detail string `json:"detail" doc:"additional details"`
	By     string `json:"by" doc:"client, user or address"`
}

// whyBody explains the current state of an instance.
type whyBody struct {
	Shown      *instanceBody `json:"shown" doc:"values that applications receive, null if not registered"`
	Registered *instanceBody `json:"registered" doc:"registered values"`
	ClientID   string        `json:"clientId" doc:"client that registered the instance, empty if not registered"`
	SinceMs    int64         `json:"sinceMs" doc:"time of the registration"`
	LastBeatMs int64         `json:"lastBeatMs" doc:"time of the last heartbeat, 0 for instances without heartbeats"`
	GoneMs     int64         `json:"goneMs" doc:"time of the removal, 0 while registered"`
	Override   *overrideBody `json:"override"`
	Others     []string      `json:"others" doc:"other clients that registered the same address, port and cluster"`
	Events     []noteBody    `json:"events" doc:"latest events, oldest first"`
}

type eventsIn struct{ instanceIn }

func (a servicesAPI) events(c *fiber.Ctx, in *eventsIn) (*whyBody, error) {
	service, err := a.Ops.Services.Read(a.Caller(c), in.serviceKey())
	if err != nil {
		return nil, err
	}
	id := service.Resolve(in.instanceID())
	w := service.Diagnose(nacos.Context(c), id)[0]
	if w.Shown == nil && w.Override == nil && len(w.Notes) == 0 {
		return nil, noInstance(service.Key(), id)
	}
	out := &whyBody{
		ClientID: w.ClientID, SinceMs: w.SinceMs, LastBeatMs: w.LastBeatMs, GoneMs: w.GoneMs, Others: notNil(w.Others), Events: make([]noteBody, len(w.Notes)),
	}
	if w.Shown != nil {
		shown, own := a.instanceOf(service, w.Shown, nil), a.instanceOf(service, w.Registered, nil)
		out.Shown, out.Registered = &shown, &own
	}
	if w.Override != nil {
		o := a.overrideOf(service, w.Override)
		out.Override = &o
	}
	for i, n := range w.Notes {
		out.Events[i] = noteBody{AtMs: n.AtMs, What: n.What.String(), Detail: n.Detail, By: n.By}
	}
	return out, nil
}

type namingClientsIn struct {
	Text string `query:"text" doc:"part of the ID, address, application or SDK, ignoring case" example:"shop"`
	pageIn
}

// namingClient is a client of the registry.
type namingClient struct {
	ID          string `json:"id"`
	Kind        string `json:"kind" enum:"connection,beat,persistent,udp" doc:"connection: gRPC; beat: HTTP heartbeats (ip:port); persistent: persistent instances; udp: UDP push"`
	IP          string `json:"ip" doc:"IP address reported by the client"`
	Remote      string `json:"remote" doc:"remote address (host:port)"`
	AppName     string `json:"appName"`
	SDK         string `json:"sdk" doc:"SDK name and version"`
	ConnectedMs int64  `json:"connectedMs"`
	SeenMs      int64  `json:"seenMs" doc:"time of the last request"`
	Revision    uint64 `json:"revision" doc:"increases with each change of its registrations"`
	Published   int    `json:"published" doc:"number of services with registered instances"`
	Subscribed  int    `json:"subscribed" doc:"number of subscribed services"`
	Behind      int    `json:"behind" doc:"subscribed services with unacknowledged changes"`
}

type namingClientPage struct {
	Total   int            `json:"total"`
	Page    int            `json:"page"`
	Pages   int            `json:"pages"`
	Clients []namingClient `json:"clients" doc:"by ID"`
}

func (a servicesAPI) namingClients(c *fiber.Ctx, in *namingClientsIn) (*namingClientPage, error) {
	list, err := a.Ops.Services.List(a.Caller(c), "")
	if err != nil {
		return nil, err
	}
	found, total := list.Clients(naming.ClientFilter{Text: in.Text}, (in.Page-1)*in.Size, in.Size)
	out := &namingClientPage{Total: total, Page: in.Page, Pages: in.pageCount(total), Clients: make([]namingClient, len(found))}
	for i := range found {
		s := &found[i]
		out.Clients[i] = namingClientOf(&s.Client)
		x := &out.Clients[i]
		x.SeenMs, x.Revision, x.Published, x.Subscribed, x.Behind = s.SeenMs, s.Revision, s.Published, s.Subscribed, s.Behind
	}
	return out, nil
}

func namingClientOf(c *naming.Client) namingClient {
	return namingClient{ID: c.ID, Kind: c.Kind.String(), IP: c.IP, Remote: c.Remote, AppName: c.App, SDK: c.SDK, ConnectedMs: c.ConnectedMs}
}

// publishedRow is a service with the instances that a client registered.
type publishedRow struct {
	Namespace string         `json:"namespace"`
	Group     string         `json:"group"`
	Service   string         `json:"service"`
	SinceMs   int64          `json:"sinceMs"`
	Instances []instanceBody `json:"instances" doc:"values as registered by the client"`
}

// subscribedRow is a client's subscription to a service.
type subscribedRow struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Service   string `json:"service"`
	Clusters  string `json:"clusters" doc:"subscribed clusters, separated by commas; empty for all"`
	SinceMs   int64  `json:"sinceMs"`
	PushedMs  int64  `json:"pushedMs" doc:"time of the last push, 0 for never"`
	AckedMs   int64  `json:"ackedMs" doc:"time of the last acknowledgment, 0 for never"`
	InSync    bool   `json:"inSync" doc:"whether the client is in sync"`
}

type namingClientDetail struct {
	namingClient
	Publishes  []publishedRow  `json:"publishes"`
	Subscribes []subscribedRow `json:"subscribes"`
}

type namingClientIn struct {
	ID string `path:"id" doc:"client ID, with # written as %23" example:"10.0.0.7:8080%23true"`
}

func (a servicesAPI) namingClient(c *fiber.Ctx, in *namingClientIn) (*namingClientDetail, error) {
	list, err := a.Ops.Services.List(a.Caller(c), "")
	if err != nil {
		return nil, err
	}
	s, ok, missing := list.Client(nacos.Context(c), in.ID)
	nacos.WarnOfMissing(c, missing)
	if !ok {
		return nil, noClient(in.ID, missing)
	}
	out := &namingClientDetail{
		namingClient: namingClientOf(&s.Client), Publishes: make([]publishedRow, len(s.Published)), Subscribes: make([]subscribedRow, len(s.Subscribed)),
	}
	out.SeenMs, out.Revision, out.Published, out.Subscribed = s.SeenMs, s.Revision, len(s.Published), len(s.Subscribed)
	for i, p := range s.Published {
		row := publishedRow{Namespace: p.Key.Namespace, Group: p.Key.Group, Service: p.Key.Name, SinceMs: p.SinceMs, Instances: make([]instanceBody, len(p.Instances))}
		service, isReadable := list.Service(p.Key)
		if !isReadable { // the permission has just ended
			row.Instances, p.Instances = []instanceBody{}, nil
		}
		for n, x := range p.Instances {
			row.Instances[n] = a.instanceOf(service, x, nil)
		}
		out.Publishes[i] = row
	}
	for i, x := range s.Subscribed {
		if !x.InSync {
			out.Behind++
		}
		out.Subscribes[i] = subscribedRow{
			Namespace: x.Key.Namespace, Group: x.Key.Group, Service: x.Key.Name, Clusters: x.Clusters,
			SinceMs: x.SinceMs, PushedMs: x.PushedMs, AckedMs: x.AckedMs, InSync: x.InSync,
		}
	}
	return out, nil
}
