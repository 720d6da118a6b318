package ops

import (
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// Histories returns the time series of all nodes to a caller with any permission. They contain no names.
func (o Nodes) Histories(c Caller) ([]clusterquery.NodeHistory, error) {
	if !c.IsMember() {
		return nil, c.allow(auth.Read, auth.Resource{})
	}
	return o.d.Nodes.Histories(), nil
}

// ClusterEvents are the stored events that explain the charts of the cluster.
type ClusterEvents struct {
	// Events are those of the nodes, such as elections, and the outages. Incidents are those of the services that the caller may view.
	Events    []timeline.Event
	Incidents []*timeline.Incident
	// Partial means that there were too many to read the oldest.
	Partial bool
}

// ClusterEvents returns the events since a time to a caller with any permission.
func (o Activity) ClusterEvents(ctx context.Context, c Caller, sinceMs int64) (out ClusterEvents, _ error) {
	if !c.IsMember() {
		return out, c.allow(auth.Read, auth.Resource{})
	}
	incidents, completeMs, err := o.spans(ctx, o.scope(c, ActivityQuery{}), sinceMs, math.MaxInt64)
	out.Incidents = incidents
	if err != nil {
		return out, err
	}
	pages := slices.DeleteFunc(o.d.Timeline.Pages(sinceMs-timeline.MinuteMs, math.MaxInt64), func(p *timeline.Page) bool {
		return !p.MayHave(timeline.Leader.Group()) && !p.MayHaveOutage()
	})
	skipped := len(pages) - pagesWithinLimit(pages)
	out.Partial = skipped > 0 || completeMs > sinceMs
	minutes, err := o.d.Timeline.Minutes(ctx, pages[skipped:], false)
	for _, m := range minutes {
		for _, e := range m.Events {
			if e.AtMs >= sinceMs && (e.Kind.Group() == timeline.Leader.Group() || e.Kind.IsOutage()) {
				out.Events = append(out.Events, e)
			}
		}
	}
	return out, err
}
