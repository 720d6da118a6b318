package v1

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// maxServices and maxInstances are the maximum page sizes for detailed service lists and for instance lists. Lists
// of service names are not limited, because Dubbo and Spring Cloud request all names at once and would otherwise
// miss providers.
const (
	maxServices  = 10_000
	maxInstances = 10_000
)

// boundService is like serviceKey, but has a different error message for a missing service name. It is for handlers
// where Nacos uses Spring's parameter binding.
func boundService(p *nacos.Params) (naming.Key, error) {
	if !p.Has("serviceName") {
		return naming.Key{}, unbound("serviceName")
	}
	return serviceKey(p)
}

// describe parses the description of a service.
func (a *servicesAPI) describe(p *nacos.Params, threshold string) (d naming.Service, err error) {
	if d.ProtectThreshold, err = strconv.ParseFloat(threshold, 32); err != nil {
		return d, notNumber("protectThreshold", threshold)
	}
	if d.Metadata, err = a.Metadata(optional(p, "metadata", "")); err != nil {
		return d, err
	}
	d.Selector, err = nacos.SelectorOf(optional(p, "selector", ""))
	return d, err
}

func (a *servicesAPI) createService(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, boundService)
	if err != nil {
		return err
	}
	d, err := a.describe(p, optional(p, "protectThreshold", "0"))
	if err != nil {
		return err
	}
	return sendOK(c, w.Create(nacos.Context(c), d))
}

func (a *servicesAPI) updateService(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, serviceKey)
	if err != nil {
		return err
	}
	threshold, err := requiredParam(p, "protectThreshold")
	if err != nil {
		return err
	}
	d, err := a.describe(p, threshold)
	if err != nil {
		return err
	}
	return sendOK(c, a.UpdateService(c, p, w, d))
}

func (a *servicesAPI) removeService(c *fiber.Ctx, p *nacos.Params) error {
	w, err := a.Change(c, p, boundService)
	if err != nil {
		return err
	}
	return sendOK(c, w.Remove(nacos.Context(c)))
}

// clusterInfo is a cluster in the response to a query for a service.
type clusterInfo struct {
	Name          string            `json:"name"`
	HealthChecker map[string]any    `json:"healthChecker"`
	Metadata      map[string]string `json:"metadata"`
}

// serviceInfo is the response to a query for a service.
type serviceInfo struct {
	NamespaceID      string            `json:"namespaceId,omitempty"`
	GroupName        string            `json:"groupName"`
	Name             string            `json:"name"`
	ProtectThreshold json.Number       `json:"protectThreshold"`
	Metadata         map[string]string `json:"metadata"`
	Selector         nacos.Selector    `json:"selector"`
}

func serviceInfoOf(d *naming.Service) serviceInfo {
	return serviceInfo{
		GroupName: d.Key.Group, Name: d.Key.Name, ProtectThreshold: nacos.Threshold(d.ProtectThreshold),
		Metadata: d.Metadata.Map(), Selector: nacos.SelectorBody(d.Selector),
	}
}

func (a *servicesAPI) service(c *fiber.Ctx, p *nacos.Params) error {
	service, err := a.Read(c, p, boundService)
	if err != nil {
		return err
	}
	k := service.Key()
	s, ok := service.Summary()
	if !ok {
		return badRequest("service not found, namespace: " + k.Namespace + ", serviceName: " + k.Grouped())
	}
	d := a.SettingsOf(service, &s)
	out := struct {
		serviceInfo
		Clusters []clusterInfo `json:"clusters"`
	}{serviceInfoOf(&d), []clusterInfo{}}
	out.NamespaceID = k.Namespace
	for _, one := range service.Clusters() {
		out.Clusters = append(out.Clusters, clusterInfo{one.Name, nacos.CheckerBody(one.Checker), service.Show(one.Metadata).Map()})
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, out)
}

// serviceNameList is a page of service names.
type serviceNameList struct {
	Count int      `json:"count"`
	Doms  []string `json:"doms"`
}

func (a *servicesAPI) services(c *fiber.Ctx, p *nacos.Params) error {
	var numbers [2]int
	for i, name := range []string{"pageNo", "pageSize"} {
		text, err := requiredParam(p, name)
		if err != nil {
			return err
		}
		numbers[i] = lenientNumber(text)
	}
	namespace := nacos.Namespace(optional(p, "namespaceId", ""))
	found, total, err := a.Ops.Services.Names(a.Caller(c), namespace, optional(p, "groupName", resource.DefaultGroup), false, numbers[0], numbers[1])
	if err != nil {
		return err
	}
	if found == nil {
		found = []string{}
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, serviceNameList{total, found})
}

// serviceNames responds with the service names that match an expression, by namespace. The result is sent
// under both field names that Nacos has used.
func (a *servicesAPI) serviceNames(c *fiber.Ctx, p *nacos.Params) error {
	expr, err := nacos.Pattern(p.Text("expr"))
	if err != nil {
		return err
	}
	namespaces := []string{optional(p, "namespaceId", "")}
	services, err := a.Ops.Services.List(a.Caller(c), namespaces[0])
	if err != nil {
		return err
	}
	if namespaces[0] == "" {
		namespaces = slices.DeleteFunc(a.namespaceIDs(c, services), func(id string) bool { return !a.Caller(c).SeesNamespace(id) })
	}
	found, count := make(map[string][]string), 0
	for _, ns := range namespaces {
		list, _ := services.Catalog(naming.Filter{Namespace: ns, Remembered: true}, 1, math.MaxInt)
		names := []string{}
		for _, s := range list {
			if name := s.Key.Grouped(); expr.MatchString(name) {
				names = append(names, name)
			}
		}
		found[strings.Clone(ns)] = names
		count += len(names)
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]any{"META-INF/services": found, "services": found, "count": count})
}

// namespaceIDs returns the default namespace, all created namespaces, and those that exist only because
// services use them.
func (a *servicesAPI) namespaceIDs(c *fiber.Ctx, services ops.ServiceList) []string {
	seen := map[string]bool{resource.DefaultNamespace: true}
	ids := []string{resource.DefaultNamespace}
	add := func(id string) {
		if !seen[id] {
			seen[id] = true
			ids = append(ids, id)
		}
	}
	for _, n := range a.Ops.Namespaces.List(a.Caller(c)) {
		add(n.ID)
	}
	for s := range services.All() {
		add(s.Key().Namespace)
	}
	return ids
}

type subscriber struct {
	AddrStr     string `json:"addrStr"`
	Agent       string `json:"agent"`
	App         string `json:"app"`
	IP          string `json:"ip"`
	Port        int    `json:"port"`
	NamespaceID string `json:"namespaceId"`
	ServiceName string `json:"serviceName"`
	Cluster     string `json:"cluster"`
}

// subscribers responds with the subscribers of a service. It also includes the subscribers of services whose group
// and name contain the requested group and name as substrings.
func (a *servicesAPI) subscribers(c *fiber.Ctx, p *nacos.Params) error {
	named, err := a.Read(c, p, serviceKey)
	if err != nil {
		return err
	}
	k, all, services := named.Key(), subscribersOf(c, nil, named), a.Ops.Services.Visible(a.Caller(c))
	similar, _ := services.Catalog(naming.Filter{Namespace: k.Namespace, Group: k.Group, Name: k.Name}, 1, maxServices)
	nacos.WarnOfMissing(c, services.CountSubscribers(nacos.Context(c), similar))
	for _, s := range similar {
		if other, ok := services.Service(s.Key); ok && s.Subscribers > 0 && s.Key != k && strings.Contains(s.Key.Group, k.Group) && strings.Contains(s.Key.Name, k.Name) {
			all = subscribersOf(c, all, other)
		}
	}
	page, size := lenientNumber(optional(p, "pageNo", "1")), lenientNumber(optional(p, "pageSize", "1000"))
	out := struct {
		Subscribers []subscriber `json:"subscribers"`
		Count       int          `json:"count"`
	}{nacos.PageOfList(all, page, size), len(all)}
	if out.Subscribers == nil {
		out.Subscribers = []subscriber{}
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, out)
}

func subscribersOf(c *fiber.Ctx, list []subscriber, service ops.Service) []subscriber {
	k := service.Key()
	subscribers, silent := service.Subscribers(nacos.Context(c))
	nacos.WarnOfMissing(c, silent)
	for _, s := range subscribers {
		ip, port, address := nacos.SubscriberOf(&s.Client)
		list = append(list, subscriber{address, s.Client.SDK, s.Client.App, ip, port, k.Namespace, k.Grouped(), s.Clusters})
	}
	return list
}

func selectorTypes(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Rest("", nacos.SelectorTypes))
}

// pageNumbers returns the required parameters pageNo and pageSize.
func pageNumbers(p *nacos.Params) (page, size int, err error) {
	for _, one := range [...]struct {
		name string
		to   *int
	}{{"pageNo", &page}, {"pageSize", &size}} {
		text := optional(p, one.name, "")
		if text == "" {
			return 0, 0, unbound(one.name)
		}
		if *one.to, err = wholeNumber(text); err != nil {
			return 0, 0, err
		}
	}
	return page, size, nil
}

func (a *servicesAPI) catalogServices(c *fiber.Ctx, p *nacos.Params) error {
	page, size, err := pageNumbers(p)
	if err != nil {
		return err
	}
	q := nacos.CatalogQuery{
		Namespace: nacos.Namespace(optional(p, "namespaceId", "")), Group: optional(p, "groupNameParam", ""), Name: optional(p, "serviceNameParam", ""),
		HideEmpty: parseBool(optional(p, "hasIpCount", "")),
	}
	services, err := a.Ops.Services.List(a.Caller(c), q.Namespace)
	if err != nil {
		return err
	}
	detailed := parseBool(optional(p, "withInstances", ""))
	if detailed {
		q.HideEmpty = false
	}
	found, total, err := a.Catalog(services, q, page, min(size, maxServices))
	if err != nil {
		return err
	}
	if detailed {
		list := make([]nacos.ServiceDetail, 0, len(found))
		for i := range found {
			if s, ok := services.Service(found[i].Key); ok {
				list = append(list, a.ServiceDetailOf(s, &found[i], true))
			}
		}
		return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, list)
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]any{"count": total, "serviceList": nacos.ServiceViews(found)})
}

type catalogCluster struct {
	ServiceName      string            `json:"serviceName"`
	Name             string            `json:"name"`
	HealthChecker    map[string]any    `json:"healthChecker"`
	DefaultPort      int               `json:"defaultPort"`
	DefaultCheckPort int               `json:"defaultCheckPort"`
	UseIPPort4Check  bool              `json:"useIpPort4Check"`
	OldUseIPPort     bool              `json:"useIPPort4Check"` // the spelling of Nacos 2.5
	Metadata         map[string]string `json:"metadata"`
}

// notFound returns the failure for a service or cluster that the catalog doesn't contain.
func notFound(text string) error { return &failure{status: fiber.StatusNotFound, text: text} }

func (a *servicesAPI) catalogService(c *fiber.Ctx, p *nacos.Params) error {
	service, err := a.Read(c, p, serviceKey)
	if err != nil {
		return err
	}
	k := service.Key()
	s, ok := service.Summary()
	if !ok {
		return notFound("service " + k.Grouped() + " is not found!")
	}
	d := a.SettingsOf(service, &s)
	out := struct {
		Service  serviceInfo      `json:"service"`
		Clusters []catalogCluster `json:"clusters"`
	}{serviceInfoOf(&d), []catalogCluster{}}
	for _, one := range service.Clusters() {
		out.Clusters = append(out.Clusters, catalogCluster{
			k.Grouped(), one.Name, nacos.CheckerBody(one.Checker), nacos.DefaultPort, one.CheckPort, one.UseInstancePort, one.UseInstancePort, service.Show(one.Metadata).Map(),
		})
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, out)
}

func (a *servicesAPI) catalogInstances(c *fiber.Ctx, p *nacos.Params) error {
	s, err := a.Read(c, p, boundService)
	if err != nil {
		return err
	}
	cluster := optional(p, "clusterName", "")
	if cluster == "" {
		return unbound("clusterName")
	}
	page, size, err := pageNumbers(p)
	if err != nil {
		return err
	}
	list, err := a.InstancesOf(s, cluster)
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]any{
		"list": nacos.Instances{Key: s.Key(), List: nacos.PageOfList(list, page, min(size, maxInstances))}, "count": len(list),
	})
}

func (a *servicesAPI) setCluster(c *fiber.Ctx, p *nacos.Params) error {
	var texts [4]string
	for i, name := range []string{"clusterName", "checkPort", "useInstancePort4Check", "healthChecker"} {
		var err error
		if texts[i], err = requiredParam(p, name); err != nil {
			return err
		}
	}
	w, err := a.Change(c, p, serviceKey)
	if err != nil {
		return err
	}
	cluster := naming.Cluster{Name: texts[0], CheckPort: lenientNumber(texts[1]), UseInstancePort: parseBool(texts[2])}
	return sendOK(c, a.DescribeCluster(c, p, w, cluster, texts[3], optional(p, "metadata", "")))
}

// setHealth sets the health of a persistent instance that has no health check.
func (a *servicesAPI) setHealth(c *fiber.Ctx, p *nacos.Params) error {
	word := optional(p, "healthy", optional(p, "valid", ""))
	if word == "" {
		return badRequest("Param 'healthy' is required.")
	}
	w, err := a.Change(c, p, serviceKey)
	if err != nil {
		return err
	}
	id, err := instanceID(p)
	if err != nil {
		return err
	}
	return sendOK(c, a.SetHealth(c, w, id, parseBool(word)))
}

func (a *servicesAPI) hello(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]string{
		"msg": fmt.Sprintf("Hello! I am Nacos-Naming and healthy! total services: %d, local port:%d", a.Ops.Services.Stats().Services, a.Info.Port),
	})
}

func checkers(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Checkers)
}
