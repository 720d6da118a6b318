package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// instanceState is the field for the state of an instance over all its services, as the console shows it.
type instanceState struct {
	InstanceState string `json:"instanceState,omitempty" enum:"online,partlyOffline,draining,offline,unknown,noContact,failing" doc:"state over all services at the address and port; only for a host, and with lastKnown"`
}

// countByState counts instances by the names of their states.
func countByState(list []*ops.AppInstance) map[string]int {
	counts := make(map[string]int)
	for _, i := range list {
		counts[i.State.String()]++
	}
	return counts
}

// otherServicesBody has the services of an instance that differ from the one that a request was given.
type otherServicesBody struct {
	Services []otherServiceRow `json:"services" doc:"those that are still online, are still offline, or keep another weight"`
	Hidden   bool              `json:"hidden" doc:"whether the instance also has services that you may not read"`
	Advice   []advice.Command  `json:"advice" doc:"commands that take the services offline or online, too"`
	Ports    []int             `json:"ports,omitempty" doc:"other ports at which the process of a drained or offline instance still gets calls"`
}

type otherServiceRow struct {
	Group    string  `json:"group"`
	Service  string  `json:"service"`
	Cluster  string  `json:"cluster"`
	Enabled  bool    `json:"enabled" doc:"false if hidden from applications"`
	Draining bool    `json:"draining"`
	Weight   float64 `json:"weight"`
}

// withOtherServices completes the answer about one service of an instance with what concerns all its services.
func (a servicesAPI) withOtherServices(c *fiber.Ctx, k naming.Key, row *overrideRow, what ops.Compared) *overrideRow {
	id := naming.InstanceID{IP: row.IP, Port: row.Port, Cluster: row.Cluster}
	if row.Shown != nil && !row.Shown.Enabled {
		row.OfflineForMs = a.Ops.Services.OfflineFor(id.IP, id.Port).Milliseconds()
	}
	others := a.Ops.Services.OtherServices(a.Caller(c), k, id, what)
	if others == nil {
		return row
	}
	body := &otherServicesBody{
		Services: []otherServiceRow{}, Hidden: others.HasHidden, Advice: append([]advice.Command{}, others.Commands...), Ports: others.OpenPorts,
	}
	for _, r := range others.Services {
		body.Services = append(body.Services, otherServiceRow{r.Key.Group, r.Key.Name, r.Cluster, r.Enabled, r.IsDraining(), r.Weight})
	}
	row.OtherServices = body
	return row
}
