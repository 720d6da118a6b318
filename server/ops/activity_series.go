package ops

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// HealthSeries shows a period in equal steps.
type HealthSeries struct {
	FromMs, StepMs int64
	// Healthy is the lowest number of healthy instances in each step, -1 if it is unknown.
	Healthy []int
	// Latest is their last recorded number if the period ends now, and otherwise -1.
	Latest int
	// Incidents overlap the period.
	Incidents []*timeline.Incident
	// Changes has the times of the newest changes. If there are more, it is complete only from ChangesFromMs.
	Changes       []int64
	ChangesFromMs int64
}

const (
	maxSteps   = 60
	maxMarkers = 200
)

// Series returns the healthy instances of the query's namespace, application or service. The period must have a start.
func (o Activity) Series(ctx context.Context, c Caller, q ActivityQuery) (out HealthSeries, err error) {
	if err := o.check(c, &q); err != nil {
		return out, err
	}
	q.Before = config.ChangePosition{}
	q.Kinds = nil
	now := clock.Millis(o.d.Clock)
	s := o.scope(c, q)
	toMs := cmp.Or(q.ToMs, now)
	out.StepMs = max(((toMs-q.FromMs)/timeline.MinuteMs+maxSteps-1)/maxSteps, 1) * timeline.MinuteMs
	out.FromMs = q.FromMs - q.FromMs%out.StepMs
	steps := int(max(toMs-out.FromMs+out.StepMs-1, 0) / out.StepMs)
	out.Healthy = slices.Repeat([]int{-1}, steps+1) // the step after now has the latest number
	if s.uses == nil {
		err = o.namespaceLevels(ctx, s, &out)
	} else {
		err = o.serviceLevels(ctx, s, &out)
	}
	if err != nil {
		return out, err
	}
	out.Healthy, out.Latest = out.Healthy[:steps], out.Healthy[steps]
	var gaps []timeline.Event
	out.Incidents, gaps, _, err = o.spans(ctx, s, q.FromMs, toMs)
	if err != nil {
		return out, err
	}
	known := now
	if head := o.d.Timeline.Head(); !head.Idle {
		known = min(now, head.AtMs+timeline.MinuteMs)
	}
	first := cmp.Or(cmp.Or(o.d.Timeline.Pages(0, math.MaxInt64)...), &timeline.Page{AtMs: math.MaxInt64})
	for i := range out.Healthy {
		from := out.FromMs + int64(i)*out.StepMs
		to := from + out.StepMs
		recorded := from <= known && to > first.AtMs
		inGap := slices.ContainsFunc(gaps, func(g timeline.Event) bool { return g.SinceMs <= from && to <= g.AtMs })
		if !recorded || inGap {
			out.Healthy[i] = -1
		}
	}
	if q.ToMs != 0 || steps == 0 || out.Healthy[steps-1] < 0 {
		out.Latest = -1
	}
	s.onlyTimes = true
	changes, horizon, err := o.changeRows(ctx, s, maxMarkers)
	for i := range changes {
		out.Changes = append(out.Changes, changes[i].Ms)
	}
	out.ChangesFromMs = horizon.Ms
	return out, err
}

// namespaceLevels sums the namespaces whose services the caller may all view. It reads at most two minutes per step: the
// one with the fewest instances in all namespaces, and the last one.
func (o Activity) namespaceLevels(ctx context.Context, s *activityScope, out *HealthSeries) error {
	all := slices.DeleteFunc(o.d.Timeline.Pages(0, out.FromMs+int64(len(out.Healthy))*out.StepMs), func(p *timeline.Page) bool { return !p.HasLevels })
	var pages []*timeline.Page // for each step, the last one before it and its lowest one
	var last *timeline.Page
	for i := range out.Healthy {
		from := out.FromMs + int64(i)*out.StepMs
		for ; len(all) > 0 && all[0].AtMs < from; all = all[1:] {
			last = all[0]
		}
		var lowest *timeline.Page
		for n := 0; n < len(all) && all[n].AtMs < from+out.StepMs; n++ {
			if lowest == nil || all[n].Low < lowest.Low {
				lowest = all[n]
			}
		}
		pages = append(pages, last, lowest)
	}
	distinct := slices.Compact(slices.DeleteFunc(slices.Clone(pages), func(p *timeline.Page) bool { return p == nil }))
	minutes, err := o.d.Timeline.Minutes(ctx, distinct, true)
	if err != nil {
		return err
	}
	for n, p := range pages {
		if p == nil {
			continue
		}
		sum := 0
		for namespace, l := range minutes[slices.Index(distinct, p)].Levels {
			services := auth.Resource{Namespace: namespace, Kind: auth.Services}
			switch {
			case !s.inNamespace(namespace) || !s.c.MaySome(auth.View, services):
			case !s.c.May(auth.View, services): // the caller's part is unknown
				out.Healthy = slices.Repeat([]int{-1}, len(out.Healthy))
				return nil
			case n%2 == 0: // the last page before the step
				sum += l.Last
			default:
				sum += l.Low
			}
		}
		if h := &out.Healthy[n/2]; *h < 0 || sum < *h {
			*h = sum
		}
	}
	return nil
}

// serviceLevels sums the services of the scope, from their events in the period and after it.
func (o Activity) serviceLevels(ctx context.Context, s *activityScope, out *HealthSeries) error {
	level := make(map[naming.Key]int) // at the end of the step, going back in time
	keys := slices.Collect(maps.Keys(s.services))
	if s.Service != "" {
		found, _ := o.d.Naming.Queries.Catalog(naming.Filter{AllNamespaces: true, Keep: s.hasService}, 1, maxMarkers)
		for i := range found {
			keys = append(keys, found[i].Key)
		}
	}
	for _, k := range keys {
		if s.hasService(k) {
			level[k] = o.d.Naming.Queries.Serving(k)
		}
	}
	for _, r := range o.d.Nodes.Health(ctx) {
		if n, ok := level[r.Service]; ok {
			level[r.Service] = max(n-len(r.Instances), 0)
		}
	}
	own := *s
	own.Kinds = []RowKind{RowInstances}
	endMs := out.FromMs + int64(len(out.Healthy))*out.StepMs
	pages := slices.DeleteFunc(o.d.Timeline.Pages(out.FromMs, math.MaxInt64), func(p *timeline.Page) bool { return !own.mayBeIn(p) })
	if after := slices.IndexFunc(pages, func(p *timeline.Page) bool { return p.AtMs >= endMs }); after >= 0 {
		pages = pages[:min(len(pages), after+maxSteps/2)]
	}
	knownMs := int64(0)
	if n := affordable(pages); n < len(pages) {
		pages = pages[len(pages)-n:]
		knownMs = pages[0].AtMs
	}
	minutes, err := o.d.Timeline.Minutes(ctx, pages, false)
	if err != nil {
		return err
	}
	var events []*timeline.Event // oldest first
	for _, m := range minutes {
		for i := range m.Events {
			if e := &m.Events[i]; e.Kind == timeline.Instances && s.hasService(e.Key) {
				events = append(events, e)
				level[e.Key] = e.After
			}
		}
	}
	for i := len(out.Healthy); i >= 0 && len(level) > 0; i-- { // the first round is for the time after the period
		from := out.FromMs + int64(i)*out.StepMs
		low := maps.Clone(level)
		for ; len(events) > 0 && events[len(events)-1].AtMs >= from; events = events[:len(events)-1] {
			e := events[len(events)-1]
			level[e.Key] = e.Before
			low[e.Key] = min(low[e.Key], e.Low)
		}
		if i < len(out.Healthy) && from >= knownMs {
			out.Healthy[i] = 0
			for _, n := range low {
				out.Healthy[i] += n
			}
		}
	}
	return nil
}
