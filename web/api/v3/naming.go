package v3

import (
	"encoding/json"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/viewjson"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// register adds the routes for services and instances.
func (a *servicesAPI) register(router nacos.Router) {
	on := func(method string, h nacos.Handler) nacos.Method {
		return nacos.Method{Name: method, Handler: a.serve(a.Checked(h))}
	}
	n := nacos.NamingHandlers{Services: a.Services, Service: (*nacos.Params).ServiceField}
	const client, adm, cons = "/nacos/v3/client/ns", "/nacos/v3/admin/ns", "/nacos/v3/console/ns"
	router.Add(client+"/instance", on("POST", a.registerOrBeat), on("DELETE", n.ForInstance(a.Deregister)))
	router.Add(client+"/instance/list", on("GET", a.hosts))

	for prefix, s := range map[string]side{adm: admin, cons: console} {
		router.Add(prefix+"/service",
			on("POST", n.ForService(a.CreateService)), on("PUT", n.ForService(a.UpdateService)),
			on("DELETE", n.RemoveService), on("GET", s.of(a.service)))
		router.Add(prefix+"/service/list", on("GET", a.services))
		router.Add(prefix+"/service/subscribers", on("GET", a.subscribers))
		router.Add(prefix+"/service/selector/types", on("GET", selectorTypes))
	}
	router.Add(adm+"/cluster", on("PUT", nacos.OKAfter(a.setCluster)))
	router.Add(cons+"/service/cluster", on("PUT", nacos.OKAfter(a.setCluster)))

	router.Add(adm+"/instance",
		on("POST", n.ForInstance(a.Register)), on("PUT", n.ForInstance(a.UpdateInstance)), on("DELETE", n.ForInstance(a.Deregister)), on("GET", a.instance))
	router.Add(adm+"/instance/partial", on("PUT", nacos.OKAfter(a.patchInstance)))
	router.Add(adm+"/instance/metadata/batch", on("PUT", n.ChangeMetadata(false)), on("DELETE", n.ChangeMetadata(true)))
	router.Add(adm+"/instance/list", on("GET", a.listInstances))
	router.Add(cons+"/instance", on("PUT", nacos.OKAfter(a.updateAsConsole)))
	router.Add(cons+"/instance/list", nacos.EveryMethod(on("", a.pageInstances).Handler)...)

	router.Add(adm+"/health/instance", on("PUT", nacos.OKAfter(a.UpdateHealth)))
	router.Add(adm+"/health/checkers", on("GET", checkers))
	router.Add(adm+"/ops/switches", on("GET", n.Switches), on("PUT", nacos.OKAfter(a.UpdateSwitch)))
	router.Add(adm+"/ops/metrics", on("GET", n.Metrics(false)))
	router.Add(adm+"/ops/log", on("PUT", nacos.OKAfter(a.logLevel)))
	for path, h := range map[string]nacos.Handler{
		"": n.Client, "/list": n.Clients, "/distro": a.responsible,
		"/publish/list": n.PublishedBy(publishedOf), "/subscribe/list": n.SubscribedBy(subscriptionOf),
		"/service/publisher/list": n.PublishersOf(publisherOf), "/service/subscriber/list": n.SubscribersOf(subscriberOf),
	} {
		router.Add(adm+"/client"+path, on("GET", h))
	}
}

// updateAsConsole updates an instance. If the form doesn't specify whether the instance is ephemeral, the
// instance counts as persistent.
func (a *servicesAPI) updateAsConsole(c *fiber.Ctx, p *nacos.Params) error {
	var f nacos.InstanceForm
	if err := a.InstanceForm(c, p, &f, false); err != nil {
		return err
	}
	return a.UpdateInstance(c, p, &f)
}

// registerOrBeat registers an instance or, with heartBeat=true, records a heartbeat. If the instance is
// unknown, the response code tells the client to register it again.
func (a *servicesAPI) registerOrBeat(c *fiber.Ctx, p *nacos.Params) error {
	beats, err := p.BoolField("heartBeat", false)
	if err != nil {
		return err
	}
	var f nacos.InstanceForm
	if err := a.InstanceForm(c, p, &f, a.Ops.Services.Switches().DefaultInstanceEphemeral); err != nil {
		return err
	}
	if !beats {
		if err := a.Register(c, p, &f); err != nil {
			return err
		}
		return nacos.OK(c, "ok")
	}
	beaten, err := f.Service.Beat(f.Instance, false)
	switch {
	case err != nil:
		return err
	case !beaten.Known:
		return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Result{Code: nacos.InstanceNotFound, Message: nacos.InstanceNotFound.Text()})
	}
	return nacos.OK(c, "ok")
}

// hosts responds with a service as its clients see it. Without the parameter clusterName, it responds with
// the instances of the cluster DEFAULT.
func (a *servicesAPI) hosts(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return err
	}
	return nacos.SendHosts(c, s.DeliverView(s.Lookup(naming.Query{Clusters: p.Field("clusterName", resource.DefaultCluster)})))
}

func (a *servicesAPI) instance(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return err
	}
	id, err := p.IDField()
	if err != nil {
		return err
	}
	i, err := a.FindInstance(s, id)
	if err != nil {
		return err
	}
	return nacos.OK(c, json.RawMessage(viewjson.AppendInstance(nil, s.Key(), s.ShowInstances([]*naming.Instance{i})[0])))
}

func (a *servicesAPI) patchInstance(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return err
	}
	id, err := p.IDField()
	if err != nil {
		return err
	}
	patch, err := a.PatchForm(p)
	if err != nil {
		return err
	}
	return a.PatchInstance(c, w, id, patch)
}

// clusterInstances returns all instances in the service and cluster that a form names.
func (a *servicesAPI) clusterInstances(c *fiber.Ctx, p *nacos.Params) (naming.Key, []*naming.Instance, error) {
	s, err := a.Read(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return s.Key(), nil, err
	}
	list, err := a.InstancesOf(s, p.Field("clusterName", resource.DefaultCluster))
	return s.Key(), list, err
}

func (a *servicesAPI) listInstances(c *fiber.Ctx, p *nacos.Params) error {
	healthyOnly, err := p.BoolField("healthyOnly", false)
	if err != nil {
		return err
	}
	k, list, err := a.clusterInstances(c, p)
	if err != nil {
		return err
	}
	if healthyOnly {
		list = slices.DeleteFunc(slices.Clone(list), func(i *naming.Instance) bool { return !i.Healthy })
	}
	return nacos.OK(c, nacos.Instances{Key: k, List: list})
}

func (a *servicesAPI) pageInstances(c *fiber.Ctx, p *nacos.Params) error {
	no, size, err := page(p)
	if err != nil {
		return err
	}
	k, list, err := a.clusterInstances(c, p)
	if err != nil {
		return err
	}
	size = min(size, maxPageSize)
	return nacos.OK(c, instancePage{len(list), no, (len(list) + size - 1) / size, nacos.Instances{Key: k, List: nacos.PageOfList(list, no, size)}})
}

type instancePage struct {
	TotalCount     int             `json:"totalCount"`
	PageNumber     int             `json:"pageNumber"`
	PagesAvailable int             `json:"pagesAvailable"`
	PageItems      nacos.Instances `json:"pageItems"`
}

func (a *servicesAPI) setCluster(c *fiber.Ctx, p *nacos.Params) error {
	for _, one := range [...]struct{ name, kind string }{
		{"serviceName", "String"}, {"clusterName", "String"}, {"checkPort", "Integer"}, {"useInstancePort4Check", "Boolean"}, {"healthChecker", "String"},
	} {
		if p.Field(one.name, "") == "" {
			return nacos.MissingField(one.name, one.kind)
		}
	}
	w, err := a.Change(c, p, (*nacos.Params).ServiceField)
	if err != nil {
		return err
	}
	x := naming.Cluster{Name: p.Field("clusterName", "")}
	if x.CheckPort, err = p.NumberField("checkPort", 0); err != nil {
		return err
	}
	if x.UseInstancePort, err = p.BoolField("useInstancePort4Check", true); err != nil {
		return err
	}
	return a.DescribeCluster(c, p, w, x, p.Field("healthChecker", ""), p.Field("metadata", ""))
}

func checkers(c *fiber.Ctx, _ *nacos.Params) error { return nacos.OK(c, nacos.Checkers) }

// logLevel sets the global log level. There are no levels per module.
func (a *servicesAPI) logLevel(c *fiber.Ctx, p *nacos.Params) error {
	if _, err := p.Argument("logName", "String"); err != nil {
		return err
	}
	level, err := p.Argument("logLevel", "String")
	if err != nil {
		return err
	}
	return a.SetLogLevel(c, level)
}
