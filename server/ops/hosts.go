package ops

import (
	"cmp"
	"context"
	"slices"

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
	// Last means that it is serving, and that its service has no serving instance on another host; see Service.Serves.
	Last bool
	// WithHost means that DrainHost has drained it.
	WithHost bool
}

// Host lists the registrations of the instances at an address one by one, in all namespaces; see ServiceList.InstancesOn.
func (s Services) Host(c Caller, ip string) (list []HostInstance) {
	for _, i := range s.Visible(c).instancesOn(ip, nil) {
		for n := range i.Services {
			r := &i.Services[n]
			list = append(list, HostInstance{
				Key: r.Key, ID: r.Of(), State: stateOnHost(r), Unhealthy: !r.Healthy, Last: s.IsLastOnHost(r), WithHost: r.WithHost(),
			})
		}
	}
	slices.SortFunc(list, func(a, b HostInstance) int { return cmp.Or(a.Key.Compare(b.Key), a.ID.Compare(b.ID)) })
	return list
}

// IsLastOnHost reports whether a registration is serving, and its service has no serving instance on another host.
func (s Services) IsLastOnHost(r *Registration) bool {
	service := Service{d: s.d, key: r.Key}
	servesElsewhere := func(i *naming.Instance) bool { return i.IP != r.IP && service.Serves(i) }
	return !r.Gone && service.Serves(r.Instance) && !slices.ContainsFunc(service.KnownInstances(), servesElsewhere)
}

// WithHost reports whether DrainHost has drained the registration.
func (r *Registration) WithHost() bool { return hasHostDrain(r.Override) }

// drainOf returns the drain of an override, which may be nil.
func drainOf(o *naming.Override) naming.Drain { return cmp.Or(o, &naming.Override{}).Drain }

func hasDrain(o *naming.Override) bool { return drainOf(o) != naming.Drain{} }

func hasHostDrain(o *naming.Override) bool { return hasDrain(o) && o.HostDrain }

func stateOnHost(r *Registration) string {
	switch {
	case r.IsDraining():
		return HostDraining
	case r.IsDrained():
		return HostDrained
	case r.Enabled:
		return HostOnline
	}
	return HostOffline
}

// HostDrain says how to drain a host.
type HostDrain struct {
	naming.Ramp
	// Force also drains the last instances of a service. If Only isn't nil, it selects the services to which Force applies.
	Force bool
	Only  func(naming.Key) bool
}

func (h HostDrain) forces(k naming.Key) bool { return h.Force && (h.Only == nil || h.Only(k)) }

// DrainHost drains all instances at an address in one step, and returns them. It changes nothing if the caller may not change
// one of them, or if a service would be left without a serving instance. Repeating it doesn't restart the drain.
func (s Services) DrainHost(ctx context.Context, c Caller, ip string, how HostDrain) ([]HostInstance, error) {
	done, err := s.editHost(ctx, c, ip, timeline.Drained, func(x HostInstance) (InstanceGoal, bool) {
		goal := naming.Goal{Ramp: &how.Ramp, ForHost: true}
		// An instance that its own application has disabled is drained, too, because it would come back online after the host reboots.
		return InstanceGoal{Goal: goal, Force: how.forces(x.Key)}, Service{d: s.d, key: x.Key}.hasInstance(x.ID)
	})
	if fault.CodeOf(err) == CodeLastInstance {
		const refusal = "nothing was drained: %s has the last serving instances of %.500s"
		err = fault.New(fault.Conflict, refusal, ip, joinKeys(done.Emptied)).WithCode(CodeLastInstance)
	}
	if err != nil {
		return nil, err
	}
	return s.Host(c, ip), nil
}

// UndrainHost ends the drains of DrainHost, also of instances that haven't registered again, and returns the instances.
// Those that were drained separately, or are offline for another reason, stay so.
func (s Services) UndrainHost(ctx context.Context, c Caller, ip string) ([]HostInstance, error) {
	_, err := s.editHost(ctx, c, ip, timeline.BroughtOnline, func(x HostInstance) (InstanceGoal, bool) {
		return InstanceGoal{Goal: StopDrain()}, x.WithHost
	})
	if err != nil {
		return nil, err
	}
	return s.Host(c, ip), nil
}

// editHost takes the instances of a host to their goals, except those for which goalOf returns false. It records this in the
// timeline as one action.
func (s Services) editHost(
	ctx context.Context, c Caller, ip string, kind timeline.ActionKind, goalOf func(HostInstance) (InstanceGoal, bool),
) (InstanceResult, error) {
	if err := c.allowSome(auth.Write, auth.All(auth.Services)); err != nil {
		return InstanceResult{}, err
	}
	done, err := s.edit(ctx, c, InstanceOptions{unrecorded: true}, func() (goals []InstanceGoal, _ error) {
		list, err := s.changeableHost(c, ip)
		for _, x := range list {
			if goal, applies := goalOf(x); applies {
				goal.Key, goal.ID = x.Key, x.ID
				goals = append(goals, goal)
			}
		}
		return goals, err
	})
	if err != nil {
		return done, err
	}
	var actions []timeline.Action
	for _, e := range done.Edits {
		w := Service{d: s.d, key: e.Key}.writerFor(c)
		if drainOf(e.Before) == drainOf(e.After) || !w.hasInstance(e.ID) {
			continue
		}
		// Always record a drain. Record the end of a drain only if the instance is online afterwards, because it may also
		// be offline for another reason.
		if state, offlineMs := w.stateOf(e.ID); kind == timeline.Drained || state == kind {
			a := w.action(kind, e.ID)
			a.OfHost, a.OfflineMs = true, offlineMs
			actions = append(actions, a)
		}
	}
	Activity(s).storeActions(ctx, actions...)
	return done, nil
}

// changeableHost returns the instances at an address, unless there are none or the caller may not change all of them.
func (s Services) changeableHost(c Caller, ip string) ([]HostInstance, error) {
	list := s.Host(c, ip)
	if len(list) == 0 {
		where := ""
		if !c.May(auth.Read, auth.All(auth.Services)) {
			where = " in the services that you may read; others may have some"
		}
		return nil, fault.New(fault.NotFound, "no instance is registered at %.100s%s", ip, where)
	}
	for _, x := range list {
		if err := c.allow(auth.Write, auth.OfService(x.Key)); err != nil {
			return nil, err
		}
	}
	isHidden := func(k naming.Key) bool { return !c.May(auth.Read, auth.OfService(k)) }
	if _, hidden := s.d.Naming.Queries.Catalog(naming.Filter{AllNamespaces: true, Address: ip, Keep: isHidden}, 1, 0); hidden > 0 {
		return nil, c.refusedForHidden(ip)
	}
	return list, nil
}
