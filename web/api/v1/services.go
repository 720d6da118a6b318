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
func (a *servicesAPI) describe(p *nacos.Params, k naming.Key, threshold string) (naming.Service, error) {
	d := naming.Service{Key: k}
	var err error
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
	k, err := boundService(p)
	if err != nil {
		return err
	}
	d, err := a.describe(p, k, optional(p, "protectThreshold", "0"))
	if err != nil {
		return err
	}
	return sendOK(c, a.Naming.Commands.CreateService(nacos.Context(c), a.NamingActor(c, p), d))
}

func (a *servicesAPI) updateService(c *fiber.Ctx, p *nacos.Params) error {
	k, err := serviceKey(p)
	if err != nil {
		return err
	}
	threshold, err := requiredParam(p, "protectThreshold")
	if err != nil {
		return err
	}
	d, err := a.describe(p, k, threshold)
	if err != nil {
		return err
	}
	return sendOK(c, a.UpdateService(c, p, d))
}

func (a *servicesAPI) removeService(c *fiber.Ctx, p *nacos.Params) error {
	k, err := boundService(p)
	if err != nil {
		return err
	}
	return sendOK(c, a.Naming.Commands.RemoveService(nacos.Context(c), a.NamingActor(c, p), k))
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
	k, err := boundService(p)
	if err != nil {
		return err
	}
	s, ok := a.Naming.Queries.Summary(k)
	if !ok {
		return badRequest("service not found, namespace: " + k.Namespace + ", serviceName: " + k.Grouped())
	}
	d := a.SettingsOf(&s)
	out := struct {
		serviceInfo
		Clusters []clusterInfo `json:"clusters"`
	}{serviceInfoOf(&d), []clusterInfo{}}
	out.NamespaceID = k.Namespace
	for _, one := range a.Naming.Queries.Clusters(k) {
		out.Clusters = append(out.Clusters, clusterInfo{one.Name, nacos.CheckerBody(one.Checker), one.Metadata.Map()})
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
	found, total := a.ServiceNames(c, namespace, optional(p, "groupName", resource.DefaultGroup), numbers[0], numbers[1])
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
	if namespaces[0] == "" {
		namespaces = slices.DeleteFunc(a.namespaceIDs(c), func(id string) bool { return !a.SeesNamespace(c, id) })
	}
	found, count := make(map[string][]string), 0
	for _, ns := range namespaces {
		list, _ := a.Naming.Queries.Catalog(naming.Filter{Namespace: ns, Keep: a.ReadableServices(c, ns)}, 1, math.MaxInt)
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
func (a *servicesAPI) namespaceIDs(c *fiber.Ctx) []string {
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
	a.Naming.Queries.Each(func(k naming.Key) bool { add(k.Namespace); return true })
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
	k, err := serviceKey(p)
	if err != nil {
		return err
	}
	all := a.subscribersOf(c, nil, k)
	similar, _ := a.Naming.Queries.Catalog(naming.Filter{Namespace: k.Namespace, Group: k.Group, Name: k.Name, Keep: a.ReadableServices(c, k.Namespace)}, 1, maxServices)
	counted := make([]*naming.Summary, len(similar))
	for i := range similar {
		counted[i] = &similar[i]
	}
	a.Nodes.CountSubscribers(nacos.Context(c), counted...)
	for _, s := range similar {
		if s.Subscribers > 0 && s.Key != k && strings.Contains(s.Key.Group, k.Group) && strings.Contains(s.Key.Name, k.Name) {
			all = a.subscribersOf(c, all, s.Key)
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

func (a *servicesAPI) subscribersOf(c *fiber.Ctx, list []subscriber, k naming.Key) []subscriber {
	subscribers, _ := a.Nodes.Subscribers(nacos.Context(c), k)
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
	q.Keep = a.ReadableServices(c, q.Namespace)
	detailed := parseBool(optional(p, "withInstances", ""))
	if detailed {
		q.HideEmpty = false
	}
	found, total, err := a.Catalog(q, page, min(size, maxServices))
	if err != nil {
		return err
	}
	if detailed {
		list := make([]nacos.ServiceDetail, 0, len(found))
		for i := range found {
			list = append(list, a.ServiceDetailOf(&found[i], true))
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
	Metadata         map[string]string `json:"metadata"`
}

// notFound returns the failure for a service or cluster that the catalog doesn't contain.
func notFound(text string) error { return &failure{status: fiber.StatusNotFound, text: text} }

func (a *servicesAPI) catalogService(c *fiber.Ctx, p *nacos.Params) error {
	k, err := serviceKey(p)
	if err != nil {
		return err
	}
	s, ok := a.Naming.Queries.Summary(k)
	if !ok {
		return notFound("service " + k.Grouped() + " is not found!")
	}
	d := a.SettingsOf(&s)
	out := struct {
		Service  serviceInfo      `json:"service"`
		Clusters []catalogCluster `json:"clusters"`
	}{serviceInfoOf(&d), []catalogCluster{}}
	for _, one := range a.Naming.Queries.Clusters(k) {
		out.Clusters = append(out.Clusters, catalogCluster{
			k.Grouped(), one.Name, nacos.CheckerBody(one.Checker), nacos.DefaultPort, one.CheckPort, one.UseInstancePort, one.Metadata.Map(),
		})
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, out)
}

func (a *servicesAPI) catalogInstances(c *fiber.Ctx, p *nacos.Params) error {
	k, err := boundService(p)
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
	list, err := a.InstancesOf(k, cluster)
	if err != nil {
		return err
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]any{
		"list": nacos.Instances{Key: k, List: nacos.PageOfList(list, page, min(size, maxInstances))}, "count": len(list),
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
	k, err := serviceKey(p)
	if err != nil {
		return err
	}
	cluster := naming.Cluster{Key: k, Name: texts[0], CheckPort: lenientNumber(texts[1]), UseInstancePort: parseBool(texts[2])}
	return sendOK(c, a.DescribeCluster(c, p, cluster, texts[3], optional(p, "metadata", "")))
}

// setHealth sets the health of a persistent instance that has no health check.
func (a *servicesAPI) setHealth(c *fiber.Ctx, p *nacos.Params) error {
	word := optional(p, "healthy", optional(p, "valid", ""))
	if word == "" {
		return badRequest("Param 'healthy' is required.")
	}
	k, id, err := instanceKey(p)
	if err != nil {
		return err
	}
	return sendOK(c, a.SetHealth(c, p, k, id, parseBool(word)))
}

func (a *servicesAPI) hello(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, map[string]string{
		"msg": fmt.Sprintf("Hello! I am Nacos-Naming and healthy! total services: %d, local port:%d", a.Naming.Stats().Services, a.Info.Port),
	})
}

func checkers(c *fiber.Ctx, _ *nacos.Params) error {
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, nacos.Checkers)
}
