package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

func (a servicesAPI) hostOperations() []endpoint {
	const path = "/naming/host"
	faults := []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests, http.StatusServiceUnavailable}
	row := hostRow{Namespace: "public", Group: "DEFAULT_GROUP", Service: "orders", Port: 8080, Cluster: "DEFAULT", State: ops.HostDraining}
	row.InstanceState = ops.InstanceDraining.String()
	example := hostAnswer{Instances: []hostRow{row}, States: map[string]int{row.InstanceState: 1}}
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
	Instances    []hostRow      `json:"instances" doc:"one for each service of each instance"`
	States       map[string]int `json:"states" doc:"number of instances by their instanceState; an instance counts once, however many services it has"`
	OfflineForMs int64          `json:"offlineForMs" doc:"time since the last service at the address was taken offline, 0 if none is offline"`
}

type hostRow struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Service   string `json:"service"`
	Port      int    `json:"port"`
	Cluster   string `json:"cluster"`
	State     string `json:"state" enum:"online,draining,drained,offline" doc:"offline: for another reason than a drain"`
	Last      bool   `json:"last" doc:"whether it is serving, and its service has no serving instance on another host"`
	instanceState
}

func (a servicesAPI) hostAnswerOf(c *fiber.Ctx, ip string, list []ops.HostInstance) *hostAnswer {
	instances := a.Ops.Services.Visible(a.Caller(c)).InstancesOn(nacos.Context(c), ip)
	out := &hostAnswer{Instances: []hostRow{}, States: countByState(instances)}
	for _, x := range list {
		row := hostRow{
			Namespace: x.Key.Namespace, Group: x.Key.Group, Service: x.Key.Name, Port: x.ID.Port, Cluster: x.ID.Cluster,
			State: x.State, Last: x.Last,
		}
		for _, i := range instances {
			if i.Port == x.ID.Port && i.In(x.Key, x.ID.Cluster) != nil {
				row.InstanceState = i.State.String()
			}
		}
		out.Instances = append(out.Instances, row)
	}
	if len(list) > 0 {
		out.OfflineForMs = a.Ops.Services.OfflineFor(ip, 0).Milliseconds()
	}
	return out
}

func (a servicesAPI) host(c *fiber.Ctx, in *hostIn) (*hostAnswer, error) {
	if _, err := a.Ops.Services.List(a.Caller(c), ""); err != nil {
		return nil, err
	}
	return a.hostAnswerOf(c, in.IP, a.Ops.Services.Host(a.Caller(c), in.IP)), nil
}

func (a servicesAPI) drainHost(c *fiber.Ctx, in *drainHostIn) (*hostAnswer, error) {
	ramp, err := in.ramp()
	if err != nil {
		return nil, err
	}
	how := ops.HostDrain{Ramp: ramp, Force: in.Force}
	list, err := a.Ops.Services.DrainHost(c.UserContext(), a.CallerAs(c, in.Operator), in.IP, how)
	if err != nil {
		return nil, err
	}
	return a.hostAnswerOf(c, in.IP, list), nil
}

func (a servicesAPI) undrainHost(c *fiber.Ctx, in *changeHostIn) (*hostAnswer, error) {
	list, err := a.Ops.Services.UndrainHost(c.UserContext(), a.CallerAs(c, in.Operator), in.IP)
	if err != nil {
		return nil, err
	}
	return a.hostAnswerOf(c, in.IP, list), nil
}
