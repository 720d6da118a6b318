package services

import (
	"math"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/outcome"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// problems asks only once per request, so that all parts of a page agree.
func (v *view) problems() serviceview.Health {
	if v.health == nil {
		v.health = v.Ops.Services.Visible(v.Caller()).Health(v.Ctx.UserContext())
	}
	return v.health
}

// appendOthers appends the services that f selects and that are not in the list yet.
func appendOthers(list []naming.Summary, services ops.ServiceList, f naming.Filter) []naming.Summary {
	listed := make(map[naming.Key]bool, len(list))
	for i := range list {
		listed[list[i].Key] = true
	}
	f.Keep = func(k naming.Key) bool { return !listed[k] }
	others, _ := services.Catalog(f, 1, math.MaxInt)
	return append(list, others...)
}

// judged returns the state of an instance that the registry lists as healthy.
func (v *view) judged(i *naming.Instance) health.State {
	address := i.Of().Address()
	for _, verdict := range v.problems()[v.key].Instances {
		if verdict.Address == address {
			return verdict.State
		}
	}
	return health.Healthy
}

func (v *view) inState(i *naming.Instance, state string, o *naming.Override) bool {
	switch state {
	case onlyHealthy:
		return i.Enabled && i.Healthy && v.judged(i) == health.Healthy
	case onlyUnhealthy:
		return i.Enabled && (!i.Healthy || v.judged(i) != health.Healthy)
	case onlyOffline:
		return !i.Enabled
	case onlyOverridden:
		return o != nil
	}
	return true
}

// withCheckEvents adds the failures and recoveries of an instance to its events, which are sorted newest first.
func (v *view) withCheckEvents(events []views.Event, address string) []views.Event {
	ctx, cancel := outcomeview.WithTimeout(v.Request)
	defer cancel()
	checks, _ := v.Ops.Activity.CheckEvents(ctx, v.Caller(), v.key, address) // the rest of the page needs no database
	for _, verdict := range v.problems()[v.key].Instances {
		if verdict.Address != address || verdict.SinceMs == 0 {
			continue
		}
		if n := len(checks); n > 0 && checks[n-1].Failed { // the same failure, with its exact time
			checks = checks[:n-1]
		}
		checks = append(checks, ops.CheckEvent{AtMs: verdict.SinceMs, Failed: true})
	}
	w := outcome.TextsIn(v.Words)
	for _, c := range checks {
		e := views.Event{At: v.RecentMoment(c.AtMs), State: components.State{Kind: "good", Text: w.CheckPassed}}
		if c.Failed {
			e.State = components.State{Kind: "bad", Text: w.CheckFailed}
		}
		events = slices.Insert(events, 0, e)
	}
	slices.SortStableFunc(events, func(a, b views.Event) int { return strings.Compare(b.At.Absolute, a.At.Absolute) })
	return events
}
