package ops

import (
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// ServiceHealth is what the registry doesn't show of a service. The zero value is for a service without problems.
type ServiceHealth struct {
	health.Report
	// Lost is the number of instances that failed and are no longer listed.
	Lost int
	// Incident means that the service has an open incident.
	Incident bool
	// Failure is the latest of them or, before one has started, its failing instances. It is nil for none.
	Failure *Failure
}

// Health returns the services with problems that the caller may view. All pages correct the registry's numbers with it.
func (l ServiceList) Health(ctx context.Context) map[naming.Key]ServiceHealth {
	reports, incidents := l.d.Nodes.Health(ctx), l.d.Timeline.Incidents()
	all := make(map[naming.Key]ServiceHealth, max(len(reports), len(incidents)))
	for _, r := range reports {
		all[r.Service] = ServiceHealth{Report: r, Failure: l.d.earlyFailure(&r)}
	}
	for _, i := range incidents {
		if i.EndMs == 0 {
			h := all[i.Key]
			if !h.Incident || i.StartMs > h.Failure.StartMs {
				h.Failure = l.d.failureOf(i)
			}
			h.Incident = true
			h.Expected = max(h.Expected, i.Before)
			all[i.Key] = h
		}
	}
	for _, i := range l.d.Naming.Queries.Held() {
		h := all[i.Service]
		state := health.Judge(health.Signals{Registration: i.Registration})
		h.Instances = append(slices.Clip(h.Instances), health.Verdict{Address: i.Address(), ClientIP: i.ClientIP, State: state})
		all[i.Service] = h
	}
	for k, h := range all {
		if !l.c.May(auth.View, auth.OfService(k)) {
			delete(all, k)
			continue
		}
		listed, _ := l.d.Naming.Queries.Summary(k)
		h.Lost = max(h.Expected-listed.Instances, 0)
		all[k] = h
	}
	return all
}

// Passed returns the services that the caller may read and that have instances that pass their health checks.
func (l ServiceList) Passed(ctx context.Context) map[naming.Key]bool {
	passed := l.d.Nodes.Passed(ctx)
	if keep := l.readable("", nil); keep != nil {
		maps.DeleteFunc(passed, func(k naming.Key, _ bool) bool { return !keep(k) })
	}
	return passed
}

// LastCheck returns the last request to the health endpoint of an instance, nil if there was none. ok is false if the
// instance has no endpoint, or the caller may not view it.
func (l ServiceList) LastCheck(ctx context.Context, k naming.Key, id naming.InstanceID) (last *health.Exchange, ok bool) {
	if !l.c.May(auth.View, auth.OfService(k)) {
		return nil, false
	}
	for _, i := range l.d.Naming.Queries.Signals(k) {
		if i.IP == id.IP && i.Port == id.Port && i.Endpoint.Path != "" {
			return l.d.Nodes.LastExchange(ctx, i), true
		}
	}
	return nil, false
}
