package naming

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// deregisterFromBatch removes the instance at the address of i from the batch that the client registered in a
// service, and reports whether it existed. If the batch has the address in several clusters, the cluster of i
// decides. `batch` is false, and nothing changes, if the client has no batch there or i has no address.
func (c *Session) deregisterFromBatch(k Key, i *Instance) (existed, batch bool) {
	s := c.registry.lock(&k)
	if s == nil {
		return false, false
	}
	defer c.registry.Overrides.dropRemovable()
	defer c.registry.release(s)
	p, exists := c.publication(k)
	if !exists || !p.batch || i.IP == "" {
		return false, false
	}
	cluster := strings.TrimSpace(i.Cluster)
	if cluster == "" {
		cluster = resource.DefaultCluster
	}
	at := -1
	for n, e := range p.entries {
		if x := e.registered; x.IP == i.IP && x.Port == i.Port && (at < 0 || x.Cluster == cluster) {
			at = n
		}
	}
	switch {
	case at < 0:
		return false, true
	case len(p.entries) == 1:
		return s.removeClientLocked(c, reasonDeregistered, c.client.ID), true
	}
	removed := []*entry{p.entries[at]}
	p.entries = slices.Delete(slices.Clone(p.entries), at, at+1)
	s.remove(removed, reasonDeregistered, c.client.ID)
	s.collectRemovable(removed)
	s.changed()
	c.mu.Lock()
	c.bumpRevision("")
	c.mu.Unlock()
	return true, true
}

// CheckDeregistered returns an Invalid fault if the instance at an address is still registered after a
// deregistration over HTTP, because that request can't remove it. `ephemeral` is the kind that the request was
// limited to, or nil.
func (r *Registry) CheckDeregistered(ctx context.Context, k Key, ip string, port int, ephemeral *bool) error {
	r.CatchUp(ctx, k, ip, port)
	s := r.lock(&k)
	if s == nil {
		return nil
	}
	defer s.mu.Unlock()
	a := addr{ip, port}
	for _, e := range s.sorted {
		switch i, c := e.registered, e.pub.session.client; {
		case a != addr{i.IP, i.Port}:
		case c.Kind == GRPCClient:
			return fault.New(fault.Invalid, "instance %s was not deregistered: it belongs to the gRPC connection %s. Stop its application, or take it offline with enabled=false", a, c.ID)
		case ephemeral != nil && *ephemeral != i.Ephemeral:
			return fault.New(fault.Invalid, "instance %s was not deregistered: it was registered with ephemeral=%t. Send that value, or none", a, i.Ephemeral)
		}
	}
	return nil
}
