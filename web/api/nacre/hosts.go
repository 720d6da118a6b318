package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/openapi"
)

func (a servicesAPI) hostOperations() []endpoint {
	const path = "/naming/host"
	faults := []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests, http.StatusServiceUnavailable}
	example := hostAnswer{Instances: []hostRow{{Namespace: "public", Group: "DEFAULT_GROUP", Service: "orders", Port: 8080, Cluster: "DEFAULT", State: ops.HostDraining}}}
	return []endpoint{
		jsonEndpoint(openapi.Operation{
			ID: "getHost", Method: http.MethodGet, Path: path, Summary: "List the instances at an address, in all namespaces.", Example: example,
		}, a.host),
		jsonEndpoint(openapi.Operation{
			ID: "drainHost", Method: http.MethodPost, Path: path, Summary: "Drain all instances at an address.",
			Text:   "Changes nothing unless the caller may change all of them. Repeating the request doesn't restart the drain.",
			Faults: faults, Example: example,
		}, a.drainHost),
		jsonEndpoint(openapi.Operation{
			ID: "undrainHost", Method: http.MethodDelete, Path: path, Summary: "End the drain of a host.",
			Text: "Also covers instances that haven't registered again. Those that were drained or taken offline separately stay offline.", Faults: faults, Example: example,
		}, a.undrainHost),
	}
}

type hostIn struct {
	IP string `query:"ip" required:"true" doc:"address that the instances registered" example:"10.0.0.7"`
}

type changeHostIn struct {
	hostIn
	operatorIn
}

type drainHostIn struct {
	changeHostIn
	rampIn
	Force bool `query:"force" empty:"allowed" doc:"also drain if a service has no serving instance on another host"`
}

type hostAnswer struct {
	Instances []hostRow `json:"instances"`
}

type hostRow struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Service   string `json:"service"`
	Port      int    `json:"port"`
	Cluster   string `json:"cluster"`
	State     string `json:"state" enum:"online,draining,drained,offline" doc:"offline: for another reason than a drain"`
	Last      bool   `json:"last" doc:"whether it is serving, and its service has no serving instance on another host"`
}

func hostAnswerOf(list []ops.HostInstance, err error) (*hostAnswer, error) {
	out := &hostAnswer{Instances: []hostRow{}}
	for _, x := range list {
		out.Instances = append(out.Instances, hostRow{x.Key.Namespace, x.Key.Group, x.Key.Name, x.ID.Port, x.ID.Cluster, x.State, x.Last})
	}
	return out, err
}

func (a servicesAPI) host(c *fiber.Ctx, in *hostIn) (*hostAnswer, error) {
	if _, err := a.Ops.Services.List(a.Caller(c), ""); err != nil {
		return nil, err
	}
	return hostAnswerOf(a.Ops.Services.Host(a.Caller(c), in.IP), nil)
}

func (a servicesAPI) drainHost(c *fiber.Ctx, in *drainHostIn) (*hostAnswer, error) {
	ramp, err := in.ramp()
	if err != nil {
		return nil, err
	}
	how := ops.HostDrain{Ramp: ramp, Force: in.Force}
	return hostAnswerOf(a.Ops.Services.DrainHost(c.UserContext(), a.CallerAs(c, in.Operator), in.IP, how))
}

func (a servicesAPI) undrainHost(c *fiber.Ctx, in *changeHostIn) (*hostAnswer, error) {
	return hostAnswerOf(a.Ops.Services.UndrainHost(c.UserContext(), a.CallerAs(c, in.Operator), in.IP))
}
