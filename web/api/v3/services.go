package v3

import (
	"encoding/json"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// serviceDetail is a service with its clusters. In lists, some fields are null.
type serviceDetail struct {
	NamespaceID      *string                  `json:"namespaceId"`
	ServiceName      string                   `json:"serviceName"`
	GroupName        string                   `json:"groupName"`
	ClusterMap       map[string]clusterDetail `json:"clusterMap"`
	Metadata         map[string]string        `json:"metadata"`
	ProtectThreshold json.Number              `json:"protectThreshold"`
	Selector         *nacos.Selector          `json:"selector"`
	Ephemeral        *bool                    `json:"ephemeral"`
}

type clusterDetail struct {
	ClusterName     *string           `json:"clusterName"`
	HealthChecker   map[string]any    `json:"healthChecker"`
	CheckPort       int               `json:"healthyCheckPort"`
	UseInstancePort bool              `json:"useInstancePortForCheck"`
	Metadata        map[string]string `json:"metadata"`
	Hosts           *nacos.Instances  `json:"hosts"`
}

func (a *servicesAPI) service(c *fiber.Ctx, p *nacos.Params, s side) error {
	service, err := a.Read(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return err
	}
	k := service.Key()
	found, ok := service.Summary()
	switch {
	case !ok && s == console:
		return nacos.Refuse(fiber.StatusNotFound, nacos.ServerError, "service "+k.Grouped()+" is not found!")
	case !ok:
		return nacos.Refuse(fiber.StatusBadRequest, nacos.ServiceNotExist, "service not found, namespace: "+k.Namespace+", serviceName: "+k.Grouped())
	}
	d := a.SettingsOf(service, &found)
	selector := nacos.SelectorBody(d.Selector)
	out := serviceDetail{
		NamespaceID: &k.Namespace, ServiceName: k.Name, GroupName: k.Group, ClusterMap: map[string]clusterDetail{}, Metadata: d.Metadata.Map(),
		ProtectThreshold: nacos.Threshold(d.ProtectThreshold), Selector: &selector, Ephemeral: &found.Ephemeral,
	}
	for _, one := range service.Clusters() {
		out.ClusterMap[one.Name] = clusterDetail{
			ClusterName: &one.Name, HealthChecker: nacos.CheckerBody(one.Checker), CheckPort: one.CheckPort, UseInstancePort: one.UseInstancePort,
			Metadata: service.Show(one.Metadata).Map(),
		}
	}
	return nacos.OK(c, out)
}

// listedService converts a service with its instances for a list. Nacos leaves out most other fields there.
func (a *servicesAPI) listedService(service ops.Service, s *naming.Summary) serviceDetail {
	d := a.SettingsOf(service, s)
	out := serviceDetail{
		ServiceName: s.Key.Name, GroupName: s.Key.Group, ClusterMap: map[string]clusterDetail{}, Metadata: d.Metadata.Map(), ProtectThreshold: "0.0",
	}
	for _, i := range service.ShowInstances(service.Instances("")) {
		cluster, ok := out.ClusterMap[i.Cluster]
		if !ok {
			cluster = clusterDetail{CheckPort: nacos.DefaultPort, UseInstancePort: true, Hosts: &nacos.Instances{Key: s.Key}}
			out.ClusterMap[i.Cluster] = cluster
		}
		cluster.Hosts.List = append(cluster.Hosts.List, i)
	}
	return out
}

func (a *servicesAPI) services(c *fiber.Ctx, p *nacos.Params) error {
	no, size, err := page(p)
	if err != nil {
		return err
	}
	size = min(size, maxPageSize)
	q := nacos.CatalogQuery{
		Namespace: nacos.Namespace(p.Text("namespaceId")), Group: p.Field("groupNameParam", ""), Name: p.Field("serviceNameParam", ""),
		HideEmpty: boolParam(p, "ignoreEmptyService"),
	}
	services, err := a.Ops.Services.List(a.Caller(c), q.Namespace)
	if err != nil {
		return err
	}
	detailed := boolParam(p, "withInstances")
	if detailed {
		q.HideEmpty = false
	}
	found, total, err := a.Catalog(services, q, no, size)
	if err != nil {
		return err
	}
	if detailed {
		list := make([]serviceDetail, 0, len(found))
		for i := range found {
			if s, ok := services.Service(found[i].Key); ok {
				list = append(list, a.listedService(s, &found[i]))
			}
		}
		return nacos.OK(c, nacos.PageFor(list, total, no, size))
	}
	return nacos.OK(c, nacos.PageFor(nacos.ServiceViews(found), total, no, size))
}

type subscriber struct {
	NamespaceID string `json:"namespaceId"`
	GroupName   string `json:"groupName"`
	ServiceName string `json:"serviceName"`
	IP          string `json:"ip"`
	Port        int    `json:"port"`
	Agent       string `json:"agent"`
	AppName     string `json:"appName"`
}

func (a *servicesAPI) subscribers(c *fiber.Ctx, p *nacos.Params) error {
	service, err := a.Read(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return err
	}
	no, size, err := page(p)
	if err != nil {
		return err
	}
	k := service.Key()
	all, missing := service.Subscribers(nacos.Context(c))
	nacos.WarnOfMissing(c, missing)
	var out []subscriber
	for _, s := range nacos.PageOfList(all, no, size) {
		ip, port, _ := nacos.SubscriberOf(&s.Client)
		out = append(out, subscriber{k.Namespace, k.Group, k.Name, ip, port, s.Client.SDK, s.Client.App})
	}
	return nacos.OK(c, nacos.PageFor(out, len(all), no, size))
}

func selectorTypes(c *fiber.Ctx, _ *nacos.Params) error { return nacos.OK(c, nacos.SelectorTypes) }

// clientService is a service in which a client registered an instance, or to which it subscribes.
type clientService struct {
	NamespaceID string      `json:"namespaceId"`
	GroupName   string      `json:"groupName"`
	ServiceName string      `json:"serviceName"`
	Publisher   *publisher  `json:"publisherInfo"`
	Subscriber  *subscribes `json:"subscriberInfo"`
}

type publisher struct {
	ClientID    *string `json:"clientId"`
	IP          string  `json:"ip"`
	Port        int     `json:"port"`
	ClusterName string  `json:"clusterName"`
}

type subscribes struct {
	ClientID *string `json:"clientId"`
	AppName  string  `json:"appName"`
	Agent    string  `json:"agent"`
	Address  string  `json:"address"`
}

func publishedOf(k naming.Key, i *naming.Instance) any {
	return clientService{k.Namespace, k.Group, k.Name, &publisher{nil, i.IP, i.Port, i.Cluster}, nil}
}

func subscriptionOf(k naming.Key, s nacos.Subscriber) any {
	return clientService{k.Namespace, k.Group, k.Name, nil, &subscribes{nil, s.App, s.SDK, s.Address}}
}

func publisherOf(client string, i *naming.Instance) any {
	return publisher{&client, i.IP, i.Port, i.Cluster}
}

func subscriberOf(s nacos.Subscriber) any { return subscribes{&s.ID, s.App, s.SDK, s.Address} }

// responsible responds with the server that is responsible for an instance. That is always this server, because
// every node accepts all requests.
func (a *servicesAPI) responsible(c *fiber.Ctx, p *nacos.Params) error {
	if err := p.RequireArguments("String", "ip", "port"); err != nil {
		return err
	}
	return nacos.OK(c, map[string]string{"responsibleServer": a.Info.Address})
}
