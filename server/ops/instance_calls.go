package ops

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Calls says whether an address can still get calls, after an operator has taken instances there offline.
type Calls struct {
	// Ending means that an operator has drained all instances at the address, or has taken them offline.
	Ending bool
	// OpenPorts lists the ports, in ascending order, that have a service which is online and not draining.
	OpenPorts []int
	// Left is the time until the last caller's cache has expired. At 0, the processes can be stopped. It needs Ending.
	Left time.Duration
}

// CallsAt returns the state of the calls to the process at a port of a host or, for the port 0, to the whole host. A process can register
// many services, so those that the caller may not read count, too.
func (s Services) CallsAt(c Caller, ip string, port int) Calls {
	return s.callsTo(c, s.calledAt(ip, port))
}

// CallsOfOffline is CallsAt for each instance of a list that is offline. It reads the services only once.
func (s Services) CallsOfOffline(c Caller, list []*AppInstance) map[*AppInstance]Calls {
	hosts := make(map[string][]Registration)
	for _, i := range list {
		if i.State == InstanceOffline {
			hosts[i.IP] = nil
		}
	}
	if len(hosts) == 0 {
		return nil
	}
	var listed []naming.Listing
	s.d.Naming.Queries.Each(func(k naming.Key) bool {
		listed = s.d.Naming.Queries.AppendListings(listed[:0], k, "")
		for n := range listed {
			if others, isWanted := hosts[listed[n].IP]; isWanted {
				hosts[listed[n].IP] = append(others, Registration{Key: k, Listing: listed[n]})
			}
		}
		return true
	})
	all, calls := s.Visible(Caller{d: s.d, mode: system}), make(map[*AppInstance]Calls)
	for _, i := range list {
		if i.State == InstanceOffline && i.Port != 0 { // nothing can call the port 0
			calls[i] = s.callsTo(c, ofProcessAt(all.combine(hosts[i.IP]), i.Port))
		}
	}
	return calls
}

// callsTo is CallsAt for the instances of a process or a host.
func (s Services) callsTo(c Caller, instances []*AppInstance) Calls {
	var calls Calls
	var isVisible, lacksOverride bool
	for _, i := range instances {
		if !i.IsLeaving() {
			calls.OpenPorts = append(calls.OpenPorts, i.Port)
		}
		for n := range i.Services {
			r := &i.Services[n]
			isVisible = isVisible || c.May(auth.Read, auth.OfService(r.Key))
			lacksOverride = lacksOverride || !r.IsKeptOffline()
			calls.Left = max(calls.Left, s.CallsLeft(r.Override))
		}
	}
	switch {
	case !isVisible:
		return Calls{}
	case lacksOverride:
		return Calls{OpenPorts: slices.Compact(slices.Sorted(slices.Values(calls.OpenPorts)))}
	}
	return Calls{Ending: true, Left: calls.Left}
}

// calledAt returns the instances of the process at a port or, for the port 0, of the whole host, regardless of permissions.
func (s Services) calledAt(ip string, port int) []*AppInstance {
	instances := s.Visible(Caller{d: s.d, mode: system}).instancesOn(ip, nil)
	if port == 0 {
		return instances
	}
	return ofProcessAt(instances, port)
}

// ofProcessAt returns those instances of a host that have a port, and those that the same connections have registered with other ports.
// Dubbo 3.3 does that for a provider with two protocols. The port 0, with which its consumers register, gets no calls.
func ofProcessAt(instances []*AppInstance, port int) []*AppInstance {
	clients := make(map[*naming.Client]bool)
	for _, i := range instances {
		for n := range i.Services {
			if client := i.Services[n].Client; client != nil && i.Port == port {
				clients[client] = true
			}
		}
	}
	return slices.DeleteFunc(instances, func(i *AppInstance) bool {
		sharesClient := slices.ContainsFunc(i.Services, func(r Registration) bool { return clients[r.Client] })
		return i.Port != port && (i.Port == 0 || !sharesClient)
	})
}

// CallsLeft returns how long callers may still call an instance that an override drains or takes offline. It returns 0 for any other
// override, and for nil.
func (s Services) CallsLeft(o *naming.Override) time.Duration {
	if !setsOffline(o) && !hasDrain(o) {
		return 0
	}
	return max(0, apitypes.CallerCache-s.offlineFor(o))
}

// OfflineFor returns the time since an operator last took a service offline in the process at a port of a host or, for the port 0, on the
// whole host. It returns 0 if none is offline. Commands need it instead of CallsLeft, because their users can give another cache time.
func (s Services) OfflineFor(ip string, port int) time.Duration {
	var times []time.Duration
	for _, i := range s.calledAt(ip, port) {
		for n := range i.Services {
			if r := &i.Services[n]; !r.Enabled && r.IsKeptOffline() {
				times = append(times, s.offlineFor(r.Override))
			}
		}
	}
	if times == nil {
		return 0
	}
	return max(0, slices.Min(times))
}

// offlineFor returns how long an override has kept its instance offline, at least. The result is negative during a drain.
func (s Services) offlineFor(o *naming.Override) time.Duration {
	sinceChange := s.d.Clock.Now().Sub(time.UnixMilli(o.AtMs)) // the override's last change may be later, but not earlier
	if !hasDrain(o) {
		return sinceChange
	}
	sinceDrain := time.Duration(s.DrainTime(o)-o.Drain.OfflineMs) * time.Millisecond
	if setsOffline(o) {
		return max(sinceChange, sinceDrain)
	}
	return sinceDrain
}

func setsOffline(o *naming.Override) bool { return o != nil && o.Enabled != nil && !*o.Enabled }
