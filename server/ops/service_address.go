package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// matchesID reports whether `id`, whose cluster may be "" for any cluster, names an instance.
func matchesID(id, instance naming.InstanceID) bool {
	if id.Cluster == "" {
		id.Cluster = instance.Cluster
	}
	return id == instance
}

// InstancesAt returns the known instances at the address of `id`: in its cluster or, for "", in any cluster.
func (s Service) InstancesAt(id naming.InstanceID) (list []*naming.Instance) {
	if i := s.Instance(id); i != nil && id.Cluster != "" {
		return []*naming.Instance{i}
	}
	for _, i := range s.KnownInstances() {
		if matchesID(id, i.Of()) {
			list = append(list, i)
		}
	}
	return list
}

func (s Service) hasInstance(id naming.InstanceID) bool { return len(s.InstancesAt(id)) > 0 }

// OverridesAt returns the overrides at the address of `id`: in its cluster or, for "", in any cluster.
func (s Service) OverridesAt(id naming.InstanceID) (list []*naming.Override) {
	for _, o := range s.Overrides() {
		if matchesID(id, o.Of) {
			list = append(list, o)
		}
	}
	return list
}

// Resolve returns `id` with a cluster. If it has none, that is the cluster of the first instance at its address, or else of
// the first override, or else the default cluster.
func (s Service) Resolve(id naming.InstanceID) naming.InstanceID {
	if list := s.InstancesAt(id); len(list) > 0 {
		return list[0].Of()
	}
	if list := s.OverridesAt(id); len(list) > 0 {
		return list[0].Of
	}
	id.Cluster = cmp.Or(id.Cluster, resource.DefaultCluster)
	return id
}

// Find is like InstancesAt, but also finds an instance that has just registered on another node.
func (w ServiceWriter) Find(ctx context.Context, id naming.InstanceID) []*naming.Instance {
	if list := w.InstancesAt(id); len(list) > 0 {
		return list
	}
	w.CatchUp(ctx, id.IP, id.Port)
	return w.InstancesAt(id)
}

// overrideTargets returns the IDs whose overrides a change of `id` must write. Without a cluster, these are all instances
// and overrides at the address, so that a later call undoes an earlier one even if the instance has come or gone since.
// An instance that hasn't registered yet is expected in the default cluster, or in one that the service already has.
func (w ServiceWriter) overrideTargets(ctx context.Context, id naming.InstanceID) (targets []naming.InstanceID) {
	instances := w.Find(ctx, id)
	if id.Cluster != "" {
		return []naming.InstanceID{id}
	}
	add := func(cluster string) {
		target := naming.InstanceID{IP: id.IP, Port: id.Port, Cluster: cluster}
		if !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	for _, i := range instances {
		add(i.Cluster)
	}
	if len(instances) == 0 {
		add(resource.DefaultCluster)
		for _, c := range w.Clusters() {
			add(c.Name)
		}
	}
	for _, o := range w.OverridesAt(id) {
		add(o.Of.Cluster)
	}
	return targets
}
