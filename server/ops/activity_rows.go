package ops

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// Activity reads changes, incidents and events on one time axis.
type Activity struct{ d *Deps }

// RowKind is the kind of an ActivityRow, by which rows can be selected.
type RowKind string

// The kinds of rows.
const (
	RowChange    RowKind = "change"
	RowIncident  RowKind = "incident"
	RowInstances RowKind = "instances"
	RowClients   RowKind = "clients"
	RowRequest   RowKind = "request"
	RowRollout   RowKind = "rollout"
	RowNode      RowKind = "node"
	// RowSetting is the kind of a row about a changed setting. Only the feed has such rows, and a query can't filter by this kind.
	RowSetting RowKind = "setting"
)

// RowKinds lists the kinds of rows that an ActivityQuery can filter by.
var RowKinds = []RowKind{RowChange, RowIncident, RowInstances, RowClients, RowRequest, RowRollout, RowNode}

// ActivityRow is one thing that happened.
type ActivityRow struct {
	Kind RowKind
	// The position is the time, and for changes the history row.
	config.ChangePosition
	// Changes has one change, or those of a change set. Related means that one of them may be related to an incident.
	Changes []Version
	Related bool
	// Stages are the history rows of a change that went through a canary, oldest first, and Phase is how far it has come.
	Stages []Version
	Phase  Phase
	// Incident has started or, if Ended is set, ended.
	Incident *timeline.Incident
	Ended    bool
	// Story has incidents that share a likely cause. If this row is a change, that change is the cause. Otherwise, the row
	// stands for the incidents themselves, and Incident summarizes them. Activity.Rows never sets Story.
	Story Story
	// Event is about instances, clients or a node, or is a gap.
	Event *timeline.Event
	Step  *ActivityStep
	// Actions are what an operator did to instances at once. Unfinished means that a drain lasts, or was stopped early.
	Actions    []timeline.Action
	Unfinished bool
	// Operations has an operator's action on an object such as a service, a namespace or a user. It has one entry for each affected
	// part of the object, such as each instance whose weight was changed.
	Operations []timeline.Operation
	// Members are what this row combines, because many services or applications were affected at once.
	Members []Occurrence
	// Deployment means that this row combines orderly starts and stops of instances or clients in one namespace. Members
	// lists them.
	Deployment bool
	// BurstKey is the same for changes that Feed can fold together, and "" for all other rows. Burst is set if it has.
	BurstKey string
	Burst    *Burst
}

// ActivityStep is a step in the course of a change, such as the decision on a request.
type ActivityStep struct {
	// Action is the name that the step has in its domain.
	Action     string
	Key        config.Key
	Request    uint64
	User, Text string
	// Rollout is the event of a RowRollout, which Text explains.
	Rollout *rollout.Event
	// Status is the current state of the request. RolledBack means that it was published, and its rollout went back.
	Status     review.Status
	RolledBack bool
}

// ActivityPage is a part of the activity, newest first.
type ActivityPage struct {
	Rows []ActivityRow
	// Next continues with older rows, and is zero if there are none. Searching is limited, so a page can be short.
	Next config.ChangePosition
	// Stopped means that a page of the feed is short because of that limit.
	Stopped bool
	// EventsFromMs is set if a search of the feed has read the events of instances, clients and nodes only back to that time.
	EventsFromMs int64
}

// rowSource returns the rows of a scope that are older than its query's Before, in any order. It may stop after `most`,
// and then returns the position down to which it is complete.
type rowSource func(o Activity, ctx context.Context, s *activityScope, most int) ([]ActivityRow, config.ChangePosition, error)

// rowSources lists the functions that produce all activity rows other than configuration changes. Each function itself
// applies the query's filter by kind and the caller's permissions. eventRows must come last, because it omits the events
// that the rows of incidents and of operators' actions already show.
var rowSources = []rowSource{
	Activity.requestRows, Activity.rolloutRows, Activity.incidentRows, Activity.actionRows, Activity.unstoredRows, Activity.eventRows,
}

// ComparePositions orders the positions of rows, the oldest first.
func ComparePositions(a, b config.ChangePosition) int {
	return cmp.Or(cmp.Compare(a.Ms, b.Ms), cmp.Compare(a.NID, b.NID))
}

func (o Activity) check(c Caller, q *ActivityQuery) error {
	for _, k := range q.Kinds {
		if !slices.Contains(RowKinds, k) {
			return fault.New(fault.Invalid, "unknown kind %.40q, must be one of %v", k, RowKinds)
		}
	}
	isEmpty := q.ToMs != 0 && q.ToMs <= q.FromMs
	if isEmpty || q.FromMs < 0 {
		return fault.New(fault.Invalid, "the start of the period must be before its end, and not before 1970")
	}
	return c.allowSome(auth.View, auth.Resource{Namespace: q.Namespace})
}

// minChanges is how many history rows even a short page reads, because a rollout folds several into one.
const minChanges = 30

// Rows returns about `most` rows that the caller may view.
func (o Activity) Rows(ctx context.Context, c Caller, q ActivityQuery, most int) (ActivityPage, error) {
	if err := o.check(c, &q); err != nil {
		return ActivityPage{}, err
	}
	s := o.scope(c, q)
	rows, horizon, err := o.changeRows(ctx, s, max(most, minChanges))
	if err != nil {
		return ActivityPage{}, err
	}
	rows, err = o.foldStages(ctx, s, rows)
	if err != nil {
		return ActivityPage{}, err
	}
	return o.complete(ctx, s, rows, horizon, most)
}

// History is like Rows for one configuration and all times. It has the given page of Configs.Versions, which also knows
// versions without a history row. Other rows are added from before toMs (0 for now) back to the oldest version or, on the
// last page, to the start.
func (o Activity) History(ctx context.Context, c Caller, k config.Key, versions []Version, toMs int64, last bool) ([]ActivityRow, error) {
	if err := c.allow(auth.View, auth.OfConfig(k)); err != nil {
		return nil, err
	}
	q := ActivityQuery{Config: k, ToMs: toMs}
	if !last && len(versions) > 0 {
		q.FromMs = versions[len(versions)-1].AtMs
	}
	s := o.scope(c, q)
	s.stories = &storyIndex{}
	others, err := o.complete(ctx, s, nil, config.ChangePosition{}, maxOtherRows)
	if err != nil {
		return nil, err
	}
	var rows []ActivityRow
	for _, v := range withoutImplied(slices.Clone(versions)) { // their order stays, as imported ones can have any time
		for ; len(others.Rows) > 0 && others.Rows[0].Ms > v.AtMs; others.Rows = others.Rows[1:] {
			rows = append(rows, others.Rows[0])
		}
		rows = append(rows, ActivityRow{Kind: RowChange, ChangePosition: config.ChangePosition{Ms: v.AtMs, NID: v.NID}, Changes: []Version{v}})
	}
	rows = s.foldStories(append(rows, others.Rows...))
	return rows, o.markRelated(ctx, s, rows)
}

// maxOtherRows limits the rows of History that are not versions.
const maxOtherRows = 100

// complete adds the other kinds of rows to the changes in `rows`, as gather does, and cuts the result to a page of about
// `most` rows.
func (o Activity) complete(ctx context.Context, s *activityScope, rows []ActivityRow, horizon config.ChangePosition, most int) (ActivityPage, error) {
	rows, horizon, err := o.gather(ctx, s, rows, horizon, most)
	if err != nil {
		return ActivityPage{}, err
	}
	n := WholeRows(rows, most)
	p := ActivityPage{Rows: rows[:n]}
	if n < len(rows) {
		p.Next = rows[n-1].ChangePosition
	} else if horizon.Ms >= s.FromMs {
		p.Next = horizon
	}
	return p, o.markRelated(ctx, s, p.Rows)
}

// gather adds the rows of all rowSources, such as incidents, to the configuration changes in `rows`. The caller must have
// read all changes back to the position `horizon`. If a source can't read that far back, gather moves the horizon forward
// and drops all older rows, so that the result has no gaps. It returns the rows, newest first, and the final horizon.
func (o Activity) gather(ctx context.Context, s *activityScope, rows []ActivityRow, horizon config.ChangePosition, most int) ([]ActivityRow, config.ChangePosition, error) {
	for _, source := range rowSources {
		s.floorMs = max(s.FromMs, horizon.Ms)
		more, end, err := source(o, ctx, s, most)
		if err != nil {
			return nil, horizon, err
		}
		rows = append(rows, more...)
		if ComparePositions(end, horizon) > 0 {
			horizon = end
		}
	}
	rows = slices.DeleteFunc(rows, func(r ActivityRow) bool {
		if o.isPartOfChange(s, &r) {
			return true
		}
		onEarlierPage := ComparePositions(r.ChangePosition, s.Before) >= 0
		onLaterPage := ComparePositions(r.ChangePosition, horizon) < 0
		return r.Ms < s.FromMs || onEarlierPage || onLaterPage
	})
	slices.SortStableFunc(rows, newestRowFirst)
	return rows, horizon, nil
}

// WholeRows returns how many of `rows` go on a page: up to `most`, plus any further rows with the same position (time and
// history row ID) as the last one. The next page has only older positions, so those rows would otherwise be skipped.
func WholeRows(rows []ActivityRow, most int) int {
	n := min(most, len(rows))
	for n > 0 && n < len(rows) && rows[n].ChangePosition == rows[n-1].ChangePosition {
		n++
	}
	return n
}

// markRelated marks the changes that may be related to an incident that the caller may view.
func (o Activity) markRelated(ctx context.Context, s *activityScope, rows []ActivityRow) error {
	fromMs := int64(math.MaxInt64)
	toMs := int64(0)
	within := timeline.RelatedWithin.Milliseconds()
	changes := make(map[config.Key][]*ActivityRow)
	for i := range rows {
		if stages := rows[i].Stages; stages != nil {
			fromMs = min(fromMs, stages[0].AtMs)
		}
		for _, v := range rows[i].Changes {
			changes[v.Key] = append(changes[v.Key], &rows[i])
			fromMs = min(fromMs, v.AtMs)
			toMs = max(toMs, v.AtMs+within+1)
		}
	}
	if len(changes) == 0 {
		return nil
	}
	incidents, _, err := o.spans(ctx, o.scope(s.c, ActivityQuery{App: s.App, Service: s.Service, Group: s.Group}), fromMs, toMs)
	for _, i := range incidents {
		for _, k := range o.filesOf(i) {
			for _, r := range changes[k] {
				r.Related = r.Related || r.happenedWithin(i.StartMs-within, i.StartMs)
			}
		}
	}
	return err
}
