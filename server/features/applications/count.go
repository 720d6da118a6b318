package applications

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/ops"
)

// Count returns the number of applications in each of the given namespaces. It counts the applications that List returns, the services that
// belong to no application, and the applications that are known only from a configuration. Unlike calling List for each namespace, it reads
// the clients only once.
func Count(ctx context.Context, o *ops.Ops, c ops.Caller, namespaces []string) map[string]int {
	// Nodes that don't respond can be ignored, because addVanished adds their applications from the recorded activity.
	clients, _ := o.Clients.Processes(ctx, c, "")
	parts := splitByNamespace(clients)
	services := o.Services.Visible(c)
	problems := services.Health(ctx)
	counts := make(map[string]int, len(namespaces))
	for _, id := range namespaces {
		apps := groupByName(parts[id])
		addVanished(o, c, id, apps, problems)
		markShared(apps)
		all := slices.Collect(maps.Values(apps))
		joinNamesakes(apps, Unprovided(services, id, all, problems))
		unprovided := Unprovided(services, id, all, problems)
		onlyNamed := o.Configs.Apps(c, id)
		maps.DeleteFunc(onlyNamed, func(name string, _ bool) bool { return apps[name] != nil })
		for _, k := range unprovided {
			delete(onlyNamed, k.Name)
		}
		counts[id] = len(apps) + len(unprovided) + len(onlyNamed)
	}
	return counts
}

// splitByNamespace groups clients by namespace. A client appears in each namespace that it uses, with only the configurations and services
// of that namespace. A client that uses none belongs to the namespace that its connection names.
func splitByNamespace(clients []ops.Process) map[string][]ops.Process {
	parts := make(map[string][]ops.Process)
	for i := range clients {
		p := &clients[i]
		partIn := func(namespace string) *ops.Process {
			list := parts[namespace]
			if len(list) == 0 || list[len(list)-1].ID != p.ID {
				list = append(list, ops.Process{ID: p.ID, Connections: p.Connections})
				parts[namespace] = list
			}
			return &list[len(list)-1]
		}
		for _, u := range p.Configs {
			part := partIn(u.Key.Namespace)
			part.Configs = append(part.Configs, u)
		}
		for _, u := range p.Services {
			part := partIn(u.Key.Namespace)
			part.Services = append(part.Services, u)
		}
		if len(p.Configs)+len(p.Services) == 0 {
			for _, x := range p.Connections {
				partIn(cmp.Or(strings.TrimSpace(x.Tenant), resource.DefaultNamespace))
			}
		}
	}
	return parts
}
