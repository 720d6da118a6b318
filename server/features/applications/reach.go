package applications

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// IsReachable reports whether consumers of a service get at least one serving instance in the given clusters ("" for all);
// see ops.Service.Serves. Unhealthy instances count, too, while the share of healthy ones is at or below the service's
// protection threshold, because the server then presents all online instances to consumers as healthy.
func IsReachable(s ops.Service, clusters string) bool {
	return slices.ContainsFunc(s.Lookup(naming.Query{Clusters: clusters}).Hosts, s.Serves)
}

// hasOnlyUnusable reports whether a service has instances, but none of them serves.
func hasOnlyUnusable(s ops.Service) bool {
	return !IsReachable(s, "") && len(s.Instances("")) > 0
}

// calledInVain returns the services that some of the applications call, and that have only unusable instances.
func calledInVain(ctx context.Context, l ops.ServiceList, apps []*Application) map[naming.Key]bool {
	isUnusable := func(k naming.Key) bool {
		s, isReadable := l.Service(k)
		return isReadable && hasOnlyUnusable(s)
	}
	found, providers := make(map[naming.Key]bool), CheckProviders(ctx, l)
	for _, a := range apps {
		if !slices.ContainsFunc(a.Uses, isUnusable) {
			continue
		}
		for _, m := range providers.Matches(a.Clients...) {
			if m.Unusable && isUnusable(m.Wanted) {
				found[m.Wanted] = true
			}
		}
	}
	return found
}

// Unreachable returns the sorted services of a namespace ("" for all) that have subscribers, but none of whose instances
// serves. To save work, it asks the nodes for their clients only if some service has no usable instance.
func Unreachable(ctx context.Context, o *ops.Ops, c ops.Caller, namespace string) []naming.Key {
	services := o.Services.Visible(c)
	mayBeUnreachable := func(s ops.Service) bool {
		return s.Key().Namespace == cmp.Or(namespace, s.Key().Namespace) && hasOnlyUnusable(s)
	}
	if !slices.ContainsFunc(slices.Collect(services.All()), mayBeUnreachable) {
		return nil
	}
	apps, _ := List(ctx, o, c, namespace, nil) // Nodes that don't respond are ignored, because one known subscriber is enough.
	return slices.SortedFunc(maps.Keys(calledInVain(ctx, services, apps)), naming.Key.Compare)
}
