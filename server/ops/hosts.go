package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// The states of a HostInstance.
const (
	HostOnline   = "online"
	HostDraining = "draining"
	HostDrained  = "drained"
	// HostOffline means that the instance is offline for another reason than a drain.
	HostOffline = "offline"
)

// HostInstance is an instance at an address, or the drain of one that isn't registered now.
type HostInstance struct {
	Key   naming.Key
	ID    naming.InstanceID
	State string
	// Unhealthy means that the service registry lists the instance as unhealthy.
	Unhealthy bool
	// Last means that it is online, and that its service has no healthy, online instance on another host.
	Last bool
	// WithHost means that DrainHost has drained it.
	WithHost bool
}

// Host lists the instances at an address in the services that the caller may read, in all namespaces.
func (s Services) Host(c Caller, ip string) (list []HostInstance) {
	for service := range s.Visible(c).All() {
		instances := service.KnownInstances()
		servesElsewhere := func(i *naming.Instance) bool { return i.IP != ip && i.Healthy && stateOnHost(service, i) == HostOnline }
		for _, i := range instances {
			if i.IP != ip {
				continue
			}
			x := HostInstance{Key: service.key, ID: i.Of(), State: stateOnHost(service, i), WithHost: hasHostDrain(service.Override(i.Of()))}
			x.Unhealthy = !i.Healthy
			x.Last = x.State == HostOnline && !slices.ContainsFunc(instances, servesElsewhere)
			list = append(list, x)
		}
	}
	for _, o := range s.d.Naming.State().OverridesAt(ip) {
		if hasHostDrain(o) && c.May(auth.Read, auth.OfService(o.Key)) && !(Service{s.d, o.Key}).hasInstance(o.Of) {
			list = append(list, HostInstance{Key: o.Key, ID: o.Of, State: HostDrained, WithHost: true})
		}
	}
	slices.SortFunc(list, func(a, b HostInstance) int { return cmp.Or(a.Key.Compare(b.Key), a.ID.Compare(b.ID)) })
	return list
}

func hasDrain(o *naming.Override) bool { return o != nil && o.Drain != (naming.Drain{}) }

func hasHostDrain(o *naming.Override) bool { return hasDrain(o) && o.HostDrain }

func stateOnHost(service Service, i *naming.Instance) string {
	o := service.Override(i.Of())
	switch {
	case hasDrain(o) && i.Enabled:
		return HostDraining
	case hasDrain(o):
		return HostDrained
	case i.Enabled:
		return HostOnline
	}
	return HostOffline
}

// HostDrain says how to drain a host; see ServiceWriter.Drain.
type HostDrain struct {
	Over, Wait time.Duration
	// Force also drains the last instances of a service.
	Force bool
}

// DrainHost drains all instances at an address, and returns them. It changes nothing if the caller may not change one of
// them, or if a service would be left without an instance. It can be repeated after an error.
func (s Services) DrainHost(ctx context.Context, c Caller, ip string, how HostDrain) ([]HostInstance, error) {
	list, err := s.changeableHost(ctx, c, ip)
	if err != nil {
		return nil, err
	}
	var last []string
	for _, x := range list {
		if x.Last && !how.Force {
			last = append(last, x.Key.String())
		}
	}
	if len(last) > 0 {
		return nil, fault.New(fault.Conflict, "nothing was drained: %s has the last online instances of %.500s", ip, strings.Join(slices.Compact(last), ", "))
	}
	// An instance that its own application has disabled is drained, too, because it would come back online after the host reboots.
	list = slices.DeleteFunc(list, func(x HostInstance) bool { return x.State == HostDrained })
	return s.changeHost(ctx, c, ip, list, timeline.Drained, func(by naming.Actor, x HostInstance) error {
		return s.d.Naming.Overrides.DrainWithHost(ctx, by, x.Key, x.ID, how.Over, how.Wait)
	})
}

// UndrainHost ends the drains of DrainHost, also of instances that haven't registered again, and returns the instances.
// Those that were drained separately, or are offline for another reason, stay so.
func (s Services) UndrainHost(ctx context.Context, c Caller, ip string) ([]HostInstance, error) {
	list, err := s.changeableHost(ctx, c, ip)
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(x HostInstance) bool { return !x.WithHost })
	return s.changeHost(ctx, c, ip, list, timeline.BroughtOnline, func(by naming.Actor, x HostInstance) error {
		_, err := s.d.Naming.Overrides.StopDrain(ctx, by, x.Key, x.ID)
		return err
	})
}

// changeHost applies `change` to the listed instances of a host, and records this in the timeline as one action. It returns all instances
// of the host.
func (s Services) changeHost(ctx context.Context, c Caller, ip string, list []HostInstance, kind timeline.ActionKind, change func(naming.Actor, HostInstance) error) ([]HostInstance, error) {
	var done []timeline.Action
	defer func() { Activity(s).storeActions(ctx, done...) }()
	for _, x := range list {
		w := Service{s.d, x.Key}.writerFor(c)
		a := w.action(kind, x.ID)
		if err := change(w.by, x); err != nil {
			return nil, err
		}
		if !w.hasInstance(x.ID) {
			continue
		}
		state, offlineMs := w.stateOf(x.ID)
		// Always record a drain. Record the end of a drain only if the instance is online afterwards, because it may also
		// be offline for another reason.
		if kind == timeline.Drained || state == kind {
			a.OfHost, a.OfflineMs = true, offlineMs
			done = append(done, a)
		}
	}
	return s.Host(c, ip), nil
}

// changeableHost returns the instances at an address, unless there are none or the caller may not change all of them.
func (s Services) changeableHost(ctx context.Context, c Caller, ip string) ([]HostInstance, error) {
	if err := c.allowSome(auth.Write, auth.All(auth.Services)); err != nil {
		return nil, err
	}
	if err := s.d.Strong(ctx); err != nil {
		return nil, err
	}
	list := s.Host(c, ip)
	if len(list) == 0 {
		return nil, fault.New(fault.NotFound, "no instance is registered at %.100s", ip)
	}
	for _, x := range list {
		if err := c.allow(auth.Write, auth.OfService(x.Key)); err != nil {
			return nil, err
		}
	}
	isHidden := func(k naming.Key) bool { return !c.May(auth.Read, auth.OfService(k)) }
	if _, hidden := s.d.Naming.Queries.Catalog(naming.Filter{AllNamespaces: true, Address: ip, Keep: isHidden}, 1, 0); hidden > 0 {
		denial := fault.New(fault.Denied, "permission denied: %s also has instances of services that you may not read", ip)
		return nil, c.refused(auth.All(auth.Services), denial.WithCode(auth.CodeMayNot))
	}
	return list, nil
}
