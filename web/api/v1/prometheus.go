package v1

import (
	"net/url"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// registerPrometheus adds the routes of Nacos 2 and 3 for Prometheus' service discovery.
func (a *servicesAPI) registerPrometheus(rt nacos.Router) {
	get := nacos.Get(a.serveNaming(a.targets))
	const at = "/nacos/prometheus"
	rt.Add(at, get)
	rt.Add(at+"/namespaceId/:namespace", get)
	rt.Add(at+"/namespaceId/:namespace/service/:service", get)
}

// target is an instance in the format of Prometheus' service discovery.
type target struct {
	Targets [1]string         `json:"targets"`
	Labels  map[string]string `json:"labels"`
}

// labelsOf returns the labels of an instance. Prometheus drops all targets if a label name is invalid, so
// metadata keys are converted to valid names. If several keys result in the same name, the key that needed no
// conversion wins, otherwise the first one.
func labelsOf(i *naming.Instance) map[string]string {
	labels := map[string]string{"__meta_clusterName": i.Cluster}
	for _, p := range i.Metadata {
		name := nacos.LabelPart(p.Key)
		if name == "" || name[0] >= '0' && name[0] <= '9' {
			name = "_" + name
		}
		if _, exists := labels[name]; !exists || name == p.Key {
			labels[name] = p.Value
		}
	}
	return labels
}

// targets responds with all instances. The path can restrict them to a namespace, and to the services with a
// given name. A name without a group (group@@name) matches services of all groups.
func (a *servicesAPI) targets(c *fiber.Ctx, _ *nacos.Params) error {
	services, err := a.Ops.Services.List(a.Caller(c), "")
	if err != nil {
		return err
	}
	list, namespace, service := []target{}, pathPart(c, "namespace"), pathPart(c, "service")
	for s := range services.All() {
		if k := s.Key(); (namespace == "" || k.Namespace == nacos.Namespace(namespace)) && (service == "" || k.Name == service || k.Grouped() == service) {
			for _, i := range s.Deliver(s.KnownInstances()) {
				list = append(list, target{[1]string{i.Of().Address()}, labelsOf(i)})
			}
		}
	}
	return nacos.SendJSON(c, fiber.StatusOK, nacos.JSON, list)
}

// pathPart returns a decoded path parameter.
func pathPart(c *fiber.Ctx, name string) string {
	if text, err := url.PathUnescape(c.Params(name)); err == nil {
		return text
	}
	return c.Params(name)
}
