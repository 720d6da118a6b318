package ops

// This file compares the services of an AppInstance with each other.

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
)

// IsLeaving reports whether the registration is offline or draining, whatever its health.
func (r *Registration) IsLeaving() bool { return !r.Enabled || r.IsDraining() }

// SinceMs returns when the first of the instance's services was registered, or 0 if that is unknown.
func (i *AppInstance) SinceMs() (first int64) {
	for n := range i.Services {
		if ms := i.Services[n].SinceMs; ms != 0 && (first == 0 || ms < first) {
			first = ms
		}
	}
	return first
}

// MayWork reports whether the instance has a service that is neither offline nor known to fail.
func (i *AppInstance) MayWork() bool {
	return i.CountIn(InstanceOffline, InstanceFailing) < len(i.Services)
}

// Exceptions returns the services that differ from the rest of the instance, those with the most serious state first. If the services
// have different states, these are the ones that aren't online. An online service is an exception if it lacks the usual weight.
func (i *AppInstance) Exceptions() (list []*Registration) {
	isUniform := i.CountIn(i.State) == len(i.Services)
	// If no service is online and none is failing, the services that have the instance's state are not exceptions.
	describesItself := i.CountIn(InstanceOnline) == 0 && i.State != InstanceFailing
	weight := i.usualWeight()
	for n := range i.Services {
		r := &i.Services[n]
		isUsual := r.State == i.State && (isUniform || describesItself)
		if r.State == InstanceOnline {
			isUsual = r.Weight == weight
		}
		if !isUsual {
			list = append(list, r)
		}
	}
	slices.SortStableFunc(list, func(a, b *Registration) int { return int(b.State) - int(a.State) })
	return list
}

// usualWeight returns the weight that most of the online services have.
func (i *AppInstance) usualWeight() (usual float64) {
	counts := make(map[float64]int)
	for n := range i.Services {
		if r := &i.Services[n]; r.State == InstanceOnline {
			if counts[r.Weight]++; counts[r.Weight] > counts[usual] {
				usual = r.Weight
			}
		}
	}
	return usual
}

// CountByService counts instances by the state that they have in each of their services.
func CountByService(list []*AppInstance) map[naming.Key]InstanceCounts {
	states := make(map[naming.Key]*stateCounts)
	for _, i := range list {
		for n := 0; n < len(i.Services); {
			k, worst := i.Services[n].Key, InstanceOffline
			for ; n < len(i.Services) && i.Services[n].Key == k; n++ { // an instance can be in several clusters of a service
				worst = max(worst, i.Services[n].State)
			}
			in := states[k]
			if in == nil {
				in = new(stateCounts)
				states[k] = in
			}
			in[worst]++
		}
	}
	counts := make(map[naming.Key]InstanceCounts, len(states))
	for k, in := range states {
		counts[k] = in.sum()
	}
	return counts
}
