package activity

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

// deploymentGapMs is the longest time between two starts or stops that the feed still shows as one deployment.
const deploymentGapMs = 3 * timeline.MinuteMs

// foldDeployments replaces each series of planned starts and stops (see quietRows) by one row at the newest of them. A
// series has one namespace, one kind of row, and no gap longer than deploymentGapMs. Other rows in between don't end it. The
// rows are newest first.
func foldDeployments(rows []ops.ActivityRow) (folded []ops.ActivityRow) {
	type place struct {
		namespace string
		kind      ops.RowKind
	}
	// open has, for each namespace and kind of row, the index in `folded` of the deployment that older rows may still
	// join.
	open := make(map[place]int)
	isQuiet := quietRows(rows)
	for i, r := range rows {
		if !isQuiet[i] {
			folded = append(folded, r)
			continue
		}
		in := place{r.Event.Key.Namespace, r.Kind}
		at, isOpen := open[in]
		if !isOpen || folded[at].Members[len(folded[at].Members)-1].Ms-r.Ms > deploymentGapMs {
			at = len(folded)
			open[in] = at
			folded = append(folded, ops.ActivityRow{Kind: r.Kind, ChangePosition: r.ChangePosition, Deployment: true})
		}
		folded[at].Members = append(folded[at].Members, ops.Occurrence{Ms: r.Ms, Event: r.Event})
	}
	return folded
}

// quietRows reports for each row whether it is a planned start or stop that may be merged into the row of a deployment. A row
// stays separate if it directly follows a loss of instances in its service, or if the last instance stops and no event follows
// within deploymentGapMs.
func quietRows(rows []ops.ActivityRow) []bool {
	isQuiet := make([]bool, len(rows))
	newer := make(map[naming.Key]int)
	for i := range rows {
		e := rows[i].Event
		if e == nil {
			continue
		}
		next, hasNext := newer[e.Key]
		newer[e.Key] = i
		isFollowed := hasNext && rows[next].Ms-rows[i].Ms <= deploymentGapMs
		isQuiet[i] = rows[i].IsPlanned() && (e.After > 0 || isFollowed)
		if hasNext && e.Kind == timeline.Instances && e.Down > 0 {
			isQuiet[next] = false
		}
	}
	return isQuiet
}

// withoutClientsOfInstances removes a row about an application's clients if a row about the instances of the service with the
// same name shows the same starts and stops. It modifies `rows`.
func withoutClientsOfInstances(rows []ops.ActivityRow) []ops.ActivityRow {
	instances := make(map[naming.Key][]*timeline.Event)
	for i := range rows {
		if e := rows[i].Event; e != nil && rows[i].Kind == ops.RowInstances {
			app := naming.Key{Namespace: e.Key.Namespace, Name: e.Key.Name}
			instances[app] = append(instances[app], e)
		}
	}
	return slices.DeleteFunc(rows, func(r ops.ActivityRow) bool {
		clients := r.Event
		return r.Kind == ops.RowClients && clients != nil && slices.ContainsFunc(instances[clients.Key], func(e *timeline.Event) bool {
			// The two events' times may differ, because a change in the number of clients is noticed up to a minute
			// later.
			sameTime := max(clients.AtMs-e.AtMs, e.AtMs-clients.AtMs) < 2*timeline.MinuteMs
			return sameTime && clients.Up <= e.Up && clients.Down <= e.Down+e.Offline
		})
	})
}
