package v2

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxServices and maxInstances are the maximum page sizes for service names and for instances.
const (
	maxServices  = 500
	maxInstances = 10_000
)

func (a *servicesAPI) service(c *fiber.Ctx, p *nacos.Params) error {
	service, err := a.Read(c, p, (*nacos.Params).ServiceArgument)
	if err != nil {
		return err
	}
	k := service.Key()
	s, ok := service.Summary()
	if !ok {
		return nacos.Refuse(fiber.StatusBadRequest, nacos.ServiceNotExist, "service not found, namespace: "+k.Namespace+", serviceName: "+k.Grouped())
	}
	return nacos.OK(c, a.ServiceDetailOf(service, &s, false))
}

type serviceNames struct {
	Count    int      `json:"count"`
	Services []string `json:"services"`
}

func (a *servicesAPI) services(c *fiber.Ctx, p *nacos.Params) error {
	page, err := p.NumberField("pageNo", 1)
	if err != nil {
		return err
	}
	size, err := p.NumberField("pageSize", 20)
	if err != nil {
		return err
	}
	found, total, err := a.Ops.Services.Names(a.Caller(c), nacos.Namespace(p.Field("namespaceId", "")), p.Field("groupName", resource.DefaultGroup), false, page, min(size, maxServices))
	if err != nil {
		return err
	}
	if found == nil {
		found = []string{}
	}
	return nacos.OK(c, serviceNames{total, found})
}

// catalogInstances responds with the instances of a service, optionally filtered by health and by whether
// they are enabled.
func (a *servicesAPI) catalogInstances(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, (*nacos.Params).ServiceArgument)
	if err != nil {
		return err
	}
	var numbers [2]int
	for i, name := range [...]string{"pageNo", "pageSize"} {
		if !p.Has(name) {
			return nacos.MissingArgument(name, "int")
		}
		if numbers[i], err = p.NumberField(name, 1); err != nil {
			return err
		}
	}
	list := s.ShowInstances(s.Instances(""))
	for _, one := range [...]struct {
		name string
		of   func(*naming.Instance) bool
	}{
		{"healthyOnly", func(i *naming.Instance) bool { return i.Healthy }}, {"enabledOnly", func(i *naming.Instance) bool { return i.Enabled }},
	} {
		if p.Field(one.name, "") == "" {
			continue
		}
		want, err := p.BoolField(one.name, false)
		if err != nil {
			return err
		}
		var chosen []*naming.Instance
		for _, i := range list {
			if one.of(i) == want {
				chosen = append(chosen, i)
			}
		}
		list = chosen
	}
	out := struct {
		Instances *nacos.Instances `json:"instances,omitempty"`
		Count     int              `json:"count"`
	}{Count: len(list)}
	if page := nacos.PageOfList(list, numbers[0], min(numbers[1], maxInstances)); len(page) > 0 {
		out.Instances = &nacos.Instances{Key: s.Key(), List: page}
	}
	return nacos.OK(c, out)
}

// published is an instance that a client registered.
type published struct {
	Namespace   string      `json:"namespace"`
	Group       string      `json:"group"`
	ServiceName string      `json:"serviceName"`
	Instance    publication `json:"registeredInstance"`
}

type publication struct {
	ClientID string `json:"clientId,omitempty"`
	IP       string `json:"ip"`
	Port     int    `json:"port"`
	Cluster  string `json:"cluster"`
}

func publishedOf(k naming.Key, i *naming.Instance) any {
	return published{k.Namespace, k.Group, k.Name, publication{IP: i.IP, Port: i.Port, Cluster: i.Cluster}}
}

func publicationOf(client string, i *naming.Instance) any {
	return publication{client, i.IP, i.Port, i.Cluster}
}

// subscription is a service that a client subscribes to.
type subscription struct {
	Namespace   string         `json:"namespace"`
	Group       string         `json:"group"`
	ServiceName string         `json:"serviceName"`
	Subscriber  subscriberInfo `json:"subscriberInfo"`
}

type subscriberInfo struct {
	App   string `json:"app"`
	Agent string `json:"agent"`
	Addr  string `json:"addr"`
}

func subscriptionOf(k naming.Key, s nacos.Subscriber) any {
	return subscription{k.Namespace, k.Group, k.Name, subscriberInfo{s.App, s.SDK, s.Address}}
}

// listener is a client that subscribes to a service.
type listener struct {
	ClientID string `json:"clientId"`
	IP       string `json:"ip"`
	Port     int    `json:"port"`
}

func listenerOf(s nacos.Subscriber) any { return listener{s.ID, s.IP, s.Port} }
