package health

import (
	"cmp"
	"slices"
)

// Visits describes the connections from one address that read a configuration and ended soon. A failed start looks like
// that, but so do scripts and jobs.
type Visits struct {
	// FirstMs, PreviousMs and LastMs are when the first and the last two connections were opened, 0 for none.
	FirstMs    int64 `json:"f,omitzero"`
	PreviousMs int64 `json:"p,omitzero"`
	LastMs     int64 `json:"l,omitzero"`
	// Subscribed means that the last one got as far as subscribing.
	Subscribed bool `json:"s,omitzero"`
}

// Merge returns the visits of both. One connection that is in both counts once.
func (v Visits) Merge(other Visits) Visits {
	if other.LastMs > v.LastMs {
		v, other = other, v
	}
	v.FirstMs = min(v.FirstMs, cmp.Or(other.FirstMs, v.FirstMs))
	v.PreviousMs = max(v.PreviousMs, other.PreviousMs)
	if other.LastMs < v.LastMs {
		v.PreviousMs = max(v.PreviousMs, other.LastMs)
	}
	return v
}

// RepeatedSince reports whether there were at least two visits since a time.
func (v Visits) RepeatedSince(ms int64) bool { return v.PreviousMs != 0 && v.PreviousMs >= ms }

// Visitor has the visits of an address by the version that they received.
type Visitor struct {
	Published Visits `json:"p,omitzero"`
	Canary    Visits `json:"c,omitzero"`
}

// Merge returns the visits of both.
func (v Visitor) Merge(other Visitor) Visitor {
	return Visitor{v.Published.Merge(other.Published), v.Canary.Merge(other.Canary)}
}

// All returns the visits regardless of the version.
func (v Visitor) All() Visits { return v.Published.Merge(v.Canary) }

// Period is the time in which visits count. A process whose last visit is older than RecentMs has given up, or started.
type Period struct{ SinceMs, RecentMs int64 }

// MayRetry reports whether the last visit may be that of a process that is still trying to start. One that subscribed,
// and deregistered one of the instances at its address, was a complete run.
func (v Visits) MayRetry(p Period, instances []*Instance) bool {
	wasComplete := v.Subscribed && slices.ContainsFunc(instances, func(i *Instance) bool { return i.DeregisteredMs >= v.LastMs })
	return v.LastMs != 0 && v.LastMs >= max(p.SinceMs, p.RecentMs) && !wasComplete
}

// FailsToStart reports whether a process keeps reading its configuration and exiting.
func (v Visits) FailsToStart(p Period, instances []*Instance) bool {
	return v.RepeatedSince(p.SinceMs) && v.MayRetry(p, instances)
}
