package ops

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// InstanceState is the state of an AppInstance, or of one of its registrations.
type InstanceState uint8

// The states, from the least to the most serious.
const (
	// InstanceOffline means that an operator or the application has taken the instance out of the lists that callers get.
	InstanceOffline InstanceState = iota
	InstanceOnline
	// InstancePartlyOffline means that some services of an instance are online, and the others are offline or draining.
	// A registration never has this state.
	InstancePartlyOffline
	// InstanceDraining means that all services that are not offline yet will be when their drain ends.
	InstanceDraining
	// InstanceUnknown means that the instance's health check has no result.
	InstanceUnknown
	// InstanceNoContact means that callers still get the instance, but no node is in contact with its client.
	InstanceNoContact
	InstanceFailing
)

// String returns the name of the state.
func (s InstanceState) String() string {
	return [...]string{"offline", "online", "partlyOffline", "draining", "unknown", "noContact", "failing"}[s]
}

// Registration is an AppInstance in one of its services.
type Registration struct {
	Key naming.Key
	naming.Listing
	State InstanceState
	// Gone means that the instance isn't registered in the service, so only its address and its Override are known.
	Gone bool
}

// IsDraining reports whether a drain is still running, which it can also be while the state is a more serious one.
func (r *Registration) IsDraining() bool { return r.Enabled && hasDrain(r.Override) }

// IsDrained reports whether the registration is offline because a drain has ended.
func (r *Registration) IsDrained() bool { return !r.Enabled && hasDrain(r.Override) }

// IsKeptOffline reports whether an operator has drained the registration, or has taken it offline. That lasts beyond a restart.
func (r *Registration) IsKeptOffline() bool { return hasDrain(r.Override) || setsOffline(r.Override) }

// app returns the name of the application that the client has reported, or "".
func (r *Registration) app() string {
	if r.Client == nil {
		return ""
	}
	return process.AppName(r.Client.App)
}

// registrationState returns the state of a listed instance. `verdict` is the result of its health checks.
func registrationState(x *naming.Listing, verdict health.State) InstanceState {
	switch {
	case !x.Enabled:
		return InstanceOffline
	case !x.Healthy, verdict == health.Failing:
		return InstanceFailing
	case x.NoContact > 0:
		return InstanceNoContact
	case verdict == health.Unknown:
		return InstanceUnknown
	case hasDrain(x.Override):
		return InstanceDraining
	}
	return InstanceOnline
}

// AppInstance is an instance of an application: one IP address and port in a namespace, with all services that are registered there.
// A Dubbo provider, for example, registers one service for each interface. Every page, count and action takes this value.
//
// Two instances share an address only if their clients report different application names, as applications behind one gateway do.
type AppInstance struct {
	Namespace, IP string
	Port          int
	// Services has the registrations that the caller may read, sorted by service and cluster. There is at least one.
	Services []Registration
	// HasHidden means that the instance also has services that the caller may not read. They don't affect State.
	HasHidden bool
	State     InstanceState
}

// stateOf returns the state of an instance with these registrations.
func stateOf(services []Registration) InstanceState {
	var worst InstanceState
	var hasOnline, hasLeaving bool
	for n := range services {
		state := services[n].State
		worst = max(worst, state)
		hasOnline = hasOnline || state == InstanceOnline
		hasLeaving = hasLeaving || state == InstanceOffline || state == InstanceDraining
	}
	if hasOnline && hasLeaving && worst <= InstanceDraining {
		return InstancePartlyOffline
	}
	return worst
}

// Address returns ip:port.
func (i *AppInstance) Address() string { return i.Services[0].Of().Address() }

// Main returns the registration that stands for the instance where only one can be shown: the one with the most serious state. Among
// equals, it prefers the service of a whole application to that of a Dubbo interface.
func (i *AppInstance) Main() *Registration {
	main := &i.Services[0]
	for n := range i.Services {
		r := &i.Services[n]
		isBroader := process.IsDubboInterface(main.Key.Name) && !process.IsDubboInterface(r.Key.Name)
		if r.State > main.State || r.State == main.State && isBroader {
			main = r
		}
	}
	return main
}

// In returns the registration in a service and cluster, or nil. The cluster "" stands for any.
func (i *AppInstance) In(k naming.Key, cluster string) *Registration {
	at := slices.IndexFunc(i.Services, func(r Registration) bool { return r.Key == k && (cluster == "" || r.Cluster == cluster) })
	if at < 0 {
		return nil
	}
	return &i.Services[at]
}

// Only returns the instance as if it had only this registration, for a change of what each service has for itself.
func (i *AppInstance) Only(r *Registration) *AppInstance {
	return newAppInstance([]Registration{*r}, nil)
}

// Keys returns the instance's services. A service in which it has several clusters is listed once.
func (i *AppInstance) Keys() []naming.Key {
	keys := make([]naming.Key, len(i.Services))
	for n := range i.Services {
		keys[n] = i.Services[n].Key
	}
	return slices.Compact(keys)
}

// CountIn returns the number of the registrations that have one of these states.
func (i *AppInstance) CountIn(states ...InstanceState) (count int) {
	for n := range i.Services {
		if slices.Contains(states, i.Services[n].State) {
			count++
		}
	}
	return count
}

// NoContact returns the longest time for which no node has been in contact with a client of the instance, or 0.
func (i *AppInstance) NoContact() (longest time.Duration) {
	for n := range i.Services {
		longest = max(longest, i.Services[n].NoContact)
	}
	return longest
}

// IsLeaving reports whether all services of the instance are offline or draining, whatever their health.
func (i *AppInstance) IsLeaving() bool {
	return !slices.ContainsFunc(i.Services, func(r Registration) bool { return !r.IsLeaving() })
}

// Version is the InstanceOptions.Shown for a change of all services of the instance.
func (i *AppInstance) Version() string {
	overrides := make([]*naming.Override, len(i.Services))
	for n := range i.Services {
		overrides[n] = i.Services[n].Override
	}
	return OverridesVersion(overrides...)
}

// InstanceCounts counts instances by their state. An instance counts once, however many services it has.
type InstanceCounts struct {
	// Instances is the number of those that should be serving requests, so it excludes Offline.
	Instances, Offline int
	// Healthy includes Draining and PartlyOffline. Unclear counts InstanceUnknown, and Absent counts InstanceNoContact.
	Healthy, Draining, PartlyOffline, Unclear, Absent int
}

// CountInstances counts the instances in some lists. One that is in several lists counts once.
func CountInstances(lists ...[]*AppInstance) InstanceCounts {
	var in stateCounts
	type name struct {
		key naming.Key
		id  naming.InstanceID
	}
	isCounted := make(map[name]bool)
	for _, list := range lists {
		for _, i := range list {
			if len(lists) > 1 && len(i.Services) > 1 { // an instance with one service is in only one list
				first := name{i.Services[0].Key, i.Services[0].Of()}
				if isCounted[first] {
					continue
				}
				isCounted[first] = true
			}
			in[i.State]++
		}
	}
	return in.sum()
}

// stateCounts has the number of instances in each InstanceState.
type stateCounts [InstanceFailing + 1]int

func (in *stateCounts) sum() InstanceCounts {
	var total int
	for _, n := range in {
		total += n
	}
	return InstanceCounts{
		Instances: total - in[InstanceOffline], Offline: in[InstanceOffline],
		Healthy:  in[InstanceOnline] + in[InstanceDraining] + in[InstancePartlyOffline],
		Draining: in[InstanceDraining], PartlyOffline: in[InstancePartlyOffline], Unclear: in[InstanceUnknown], Absent: in[InstanceNoContact],
	}
}

// Online counts the instances with the state InstanceOnline.
func (n *InstanceCounts) Online() int { return n.Healthy - n.Draining - n.PartlyOffline }

// Failing counts the instances that should be serving, and are known not to.
func (n *InstanceCounts) Failing() int { return n.Instances - n.Healthy - n.Unclear - n.Absent }
