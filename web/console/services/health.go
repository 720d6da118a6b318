package services

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

// problems asks only once per request, so that all parts of a page agree.
func (v *view) problems() map[naming.Key]ops.ServiceHealth {
	if v.health == nil {
		v.health = v.Ops.Services.Visible(v.Caller()).Health(v.Ctx.UserContext())
	}
	return v.health
}

// withCheckEvents adds the failures and recoveries of an instance to its events, which are sorted newest first.
func (v *view) withCheckEvents(events []clients.Event, address string) []clients.Event {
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
		e := clients.Event{At: v.RecentMoment(c.AtMs), State: components.State{Kind: "good", Text: w.CheckPassed}}
		if c.Failed {
			e.State = components.State{Kind: "bad", Text: w.CheckFailed}
		}
		events = slices.Insert(events, 0, e)
	}
	clientview.SortEvents(events)
	return events
}
