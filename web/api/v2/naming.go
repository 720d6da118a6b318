package v2

import (
	"net/url"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/api/nacos"
)

func (a *servicesAPI) register(rt nacos.Router) {
	on := func(method, use string, h nacos.Handler) nacos.Method {
		class := nacos.ForAdmins
		if strings.Contains(use, "/v3/console/") {
			class = nacos.ForConsole
		}
		return nacos.Method{Name: method, Handler: rt.Gate(class, use, a.serve(a.Checked(h)))}
	}
	every := func(use string, h nacos.Handler) []nacos.Method { return nacos.EveryMethod(on("", use, h).Handler) }

	const ns, admin = "/nacos/v2/ns", " /v3/admin/ns"
	n := nacos.NamingHandlers{Services: a.Services, Service: (*nacos.Params).ServiceArgument}
	rt.Add(ns+"/instance",
		on("POST", "POST"+admin+"/instance", n.ForInstance(a.Register)), on("PUT", "PUT"+admin+"/instance", n.ForInstance(a.UpdateInstance)),
		on("DELETE", "DELETE"+admin+"/instance", n.ForInstance(a.Deregister)), on("PATCH", "PUT"+admin+"/instance/partial", a.patchInstance),
		on("GET", "GET"+admin+"/instance", a.instance))
	rt.Add(ns+"/instance/list", on("GET", "GET"+admin+"/instance/list", a.instances))
	rt.Add(ns+"/instance/beat", on("PUT", "", a.beat))
	rt.Add(ns+"/instance/metadata/batch",
		on("PUT", "PUT"+admin+"/instance/metadata/batch", n.ChangeMetadata(false)),
		on("DELETE", "DELETE"+admin+"/instance/metadata/batch", n.ChangeMetadata(true)))
	rt.Add(ns+"/instance/statuses/:key", every("", a.statuses)...)
	rt.Add(ns+"/service",
		on("POST", "POST"+admin+"/service", n.ForService(a.CreateService)), on("PUT", "PUT"+admin+"/service", n.ForService(a.UpdateService)),
		on("DELETE", "DELETE"+admin+"/service", n.RemoveService), on("GET", "GET"+admin+"/service", a.service))
	rt.Add(ns+"/service/list", on("GET", "GET"+admin+"/service/list", a.services))
	for _, path := range []string{"/health", "/health/instance"} {
		rt.Add(ns+path, on("PUT", "PUT"+admin+"/health/instance", nacos.OKAfter(a.UpdateHealth)))
	}
	for _, ops := range []string{ns + "/operator", ns + "/ops"} {
		rt.Add(ops+"/metrics", on("GET", "GET"+admin+"/ops/metrics", n.Metrics(true)))
		rt.Add(ops+"/switches", on("GET", "GET"+admin+"/ops/switches", n.Switches), on("PUT", "PUT"+admin+"/ops/switches", nacos.OKAfter(a.UpdateSwitch)))
	}
	rt.Add(ns+"/catalog/instances", every("GET /v3/console/ns/instance/list", a.catalogInstances)...)
	for path, h := range map[string]nacos.Handler{
		"/list": n.Clients, "": n.Client,
		"/publish/list": n.PublishedBy(publishedOf), "/subscribe/list": n.SubscribedBy(subscriptionOf),
		"/service/publisher/list": n.PublishersOf(publicationOf), "/service/subscriber/list": n.SubscribersOf(listenerOf),
	} {
		rt.Add(ns+"/client"+path, on("GET", "GET"+admin+"/client"+path, h))
	}
}

// groupedKey returns the service key of a request. The serviceName parameter must include the group, as in
// group@@name.
func groupedKey(p *nacos.Params) (naming.Key, error) {
	name, ok := p.View("serviceName")
	if !ok {
		return naming.Key{}, nacos.MissingArgument("serviceName", "String")
	}
	if !strings.Contains(name, resource.GroupSeparator) {
		return naming.Key{}, invalid(nacos.NotGrouped)
	}
	return p.KeyOf(name)
}

// patchInstance changes single attributes of an instance. Its response has no envelope, as in Nacos.
func (a *servicesAPI) patchInstance(c *fiber.Ctx, p *nacos.Params) error {
	for _, one := range [...]struct{ name, kind string }{
		{"serviceName", "String"}, {"ip", "String"}, {"port", "Integer"}, {"weight", "Double"}, {"enabled", "Boolean"}, {"metadata", "String"},
	} {
		if !p.Has(one.name) {
			return nacos.MissingArgument(one.name, one.kind)
		}
	}
	w, err := a.Change(c, p, groupedKey)
	if err != nil {
		return err
	}
	id := naming.InstanceID{IP: p.Field("ip", ""), Cluster: p.Field("cluster", "")}
	if id.Port, err = p.NumberField("port", 0); err != nil {
		return err
	}
	patch, err := a.PatchForm(p)
	if err != nil {
		return err
	}
	if err := a.PatchInstance(c, w, id, patch); err != nil {
		return err
	}
	return nacos.SendText(c, fiber.StatusOK, nacos.Text, "ok")
}

// instanceDetail is the response to a query for a single instance.
type instanceDetail struct {
	ServiceName string `json:"serviceName"`
	nacos.InstanceDetail
}

func (a *servicesAPI) instance(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, (*nacos.Params).ServiceArgument)
	if err != nil {
		return err
	}
	for _, one := range [...]struct{ name, kind string }{{"ip", "String"}, {"port", "Integer"}} {
		if !p.Has(one.name) {
			return nacos.MissingArgument(one.name, one.kind)
		}
	}
	id, err := p.IDField()
	if err != nil {
		return err
	}
	i, err := a.FindInstance(s, id)
	if err != nil {
		return err
	}
	return nacos.OK(c, instanceDetail{s.Key().Grouped(), nacos.InstanceDetailOf(s.Key(), i)})
}

func (a *servicesAPI) instances(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, (*nacos.Params).ServiceArgument)
	if err != nil {
		return err
	}
	healthyOnly, err := p.BoolField("healthyOnly", false)
	if err != nil {
		return err
	}
	port, err := p.NumberField("port", 0)
	if err != nil {
		return err
	}
	clusters := p.Field("clusterName", "")
	a.Subscribe(c, p.Field("ip", ""), port, s.Key(), clusters)
	return a.SendView(c, s.DeliverView(s.Lookup(naming.Query{Clusters: clusters, HealthyOnly: healthyOnly})), true)
}

// beat records a heartbeat. Its response has no envelope, as in Nacos.
func (a *servicesAPI) beat(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, groupedKey)
	if err != nil {
		return err
	}
	h := nacos.Heartbeat{Service: w, IP: p.Field("ip", ""), Cluster: p.Field("clusterName", resource.DefaultCluster), Full: p.Field("beat", "")}
	if h.Port, err = p.NumberField("port", 0); err != nil {
		return err
	}
	beaten, err := a.Beat(c, h)
	if err != nil {
		return err
	}
	return a.SendBeatResponse(c, beaten)
}

// statuses lists the instances of a service with their health. Its response has no envelope, as in Nacos.
func (a *servicesAPI) statuses(c *fiber.Ctx, _ *nacos.Params) error {
	key, err := url.PathUnescape(c.Params("key"))
	if err != nil {
		key = c.Params("key")
	}
	return a.SendStatuses(c, key)
}
