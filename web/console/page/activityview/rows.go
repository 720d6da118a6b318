// Package activityview builds the rows of the activity, and the panel with its filters.
package activityview

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/features/activity"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// maxMembers is how many services, applications or configurations an expanded row lists.
const maxMembers = 50

type builder struct {
	*page.Request
	w *views.Texts
	// isSearched, if not nil, selects the keys that a row lists first.
	isSearched func(key string) bool
	// comparesLarge lifts the limit maxSummarized.
	comparesLarge bool
	// comparisons has the changes whose contents have been read, by the ID of their history row.
	comparisons map[int64]*comparison
	parsed      *parsedFile
}

func newBuilder(r *page.Request) builder {
	return builder{Request: r, w: views.TextsIn(r.Words), comparisons: make(map[int64]*comparison), parsed: new(parsedFile)}
}

// Rows returns the rows for views/activity.List, in the same order.
func Rows(r *page.Request, rows []ops.ActivityRow) ([]views.Row, error) {
	out, _, err := newBuilder(r).rows(rows)
	return out, err
}

// rows also returns the outcome of each row that is a change.
func (b builder) rows(rows []ops.ActivityRow) ([]views.Row, []ops.Outcome, error) {
	var summarized []ops.Version
	for i := range rows {
		if showsKeys(&rows[i]) {
			summarized = append(summarized, edits(authored(&rows[i]))...)
		}
	}
	if err := b.loadContents(summarized); err != nil {
		return nil, nil, err
	}
	out := make([]views.Row, len(rows))
	for i := range rows {
		x := &rows[i]
		out[i] = b.outline(x)
		out[i].Day = b.day(x.Ms)
		if x.Changes != nil && x.Burst == nil {
			b.addUndoLinks(&out[i], x)
		}
		if !showsKeys(x) {
			continue
		}
		if err := b.summarize(&out[i], authored(x)); err != nil {
			return nil, nil, err
		}
		if len(out[i].Keys) > 0 && out[i].Text == history.TextsIn(b.Words).Changed { // the keys say so
			out[i].Text = ""
		}
	}
	outcomes, err := b.addOutcomes(out, rows)
	return out, outcomes, err
}

// showsKeys reports whether a row lists the keys that have changed.
func showsKeys(x *ops.ActivityRow) bool {
	isRelease := len(x.Changes) > 1 && x.Changes[0].Origin.DataID != ""
	hasFewFiles := len(x.Changes) > 0 && len(x.Changes) <= maxSummarizedFiles
	return hasFewFiles && !isRelease
}

// outline returns the parts of a row that need no database.
func (b builder) outline(x *ops.ActivityRow) (r views.Row) {
	switch {
	case x.Burst != nil:
		r = b.burst(x)
	case x.Changes != nil:
		r = b.change(x)
	case x.Actions != nil:
		r = b.action(x)
	case x.Operations != nil:
		r = b.operation(x.Operations)
	case x.Deployment:
		r = b.deployment(x)
	case x.Members != nil:
		r = b.combined(x)
	case x.Incident != nil:
		r = b.incident(x.Incident, x.Ended)
	case x.Kind == ops.RowRollout:
		r = b.rollout(x.Step)
	case x.Step != nil:
		r = b.step(x)
	case x.Event.Kind.IsOutage():
		r = b.outage(x.Event)
	case x.Kind == ops.RowNode:
		r = b.node(x.Event)
	default:
		r = b.turnover(x.Event)
	}
	if x.Story != nil {
		b.addStory(&r, x)
	}
	r.AtMs, r.Time = x.Ms, b.clock(x.Ms, x.Ms)
	namespace, _ := x.Place()
	if namespace != "" {
		r.Place = views.Place{Name: b.NamespaceName(namespace)}
	}
	if r.ID == "" {
		r.ID = fmt.Sprint(x.Kind, " ", x.Ms, " ", namespace, " ", r.Name, " ", r.Icon)
	}
	return r
}

// feedRows turns `found` into the rows that the activity feed shows, with the undo of a failed change nested below that
// change. Rows in the namespace of `q` don't name their namespace. `address` is the feed's URL with its filters. The row
// nearest to the time atMs is highlighted, unless atMs is 0.
func (b builder) feedRows(q ops.ActivityQuery, found ops.ActivityPage, address string, atMs int64) ([]views.Row, error) {
	out, outcomes, joined, err := b.flatRows(q, found, address, atMs)
	if err == nil {
		err = b.nestUndos(out, found.Rows, outcomes, joined)
	}
	out = without(out, joined)
	b.sortByNewestStep(out, q)
	return out, err
}

// flatRows returns one display row and one outcome for each element of found.Rows, in the same order. joined[i] means that
// row i has been merged into another row, and must not be shown. For the parameters, see feedRows.
func (b builder) flatRows(q ops.ActivityQuery, found ops.ActivityPage, address string, atMs int64) (_ []views.Row, _ []ops.Outcome, joined []bool, _ error) {
	out, outcomes, err := b.rows(found.Rows)
	if err != nil {
		return nil, nil, nil, err
	}
	for i := range out {
		if own, _ := found.Rows[i].Place(); own == q.Namespace {
			out[i].Place = views.Place{}
		}
	}
	b.completeBursts(out, found, address)
	markNearest(out, found.Rows, atMs)
	joined = make([]bool, len(out))
	b.joinRecoveries(out, found.Rows, joined)
	b.joinServices(out, found.Rows, joined)
	return out, outcomes, joined, nil
}

func without(rows []views.Row, unwanted []bool) (left []views.Row) {
	for i := range rows {
		if !unwanted[i] {
			left = append(left, rows[i])
		}
	}
	return left
}

// setState gives a row a state as its outcome.
func setState(r *views.Row, s components.State) {
	r.Outcome, r.OutcomeText = components.Badge(s), s.Text
}

// recentRows is the number of rows that Recent returns.
const recentRows = 5

// Recent returns the newest rows for a page about something else, and links to the Activity page with a filter. If they
// can't be read before ctx ends, the result says so, because the rest of the page needs no database.
func Recent(ctx context.Context, r *page.Request, q ops.ActivityQuery, filter string) views.Recent {
	m := views.Recent{Texts: views.TextsIn(r.Words), Href: page.ActivityURL(q.Namespace, filter, 0)}
	if !r.Caller().MaySome(auth.View, auth.Resource{Namespace: q.Namespace}) {
		return m
	}
	// One more row than the list shows is loaded, because two related rows may be merged into one.
	found, err := activity.Feed(ctx, r.Ops, r.Caller(), activity.Query{ActivityQuery: q, Brief: true}, recentRows+1)
	b := newBuilder(r)
	if err == nil && len(found.Rows) > 0 {
		var joined []bool
		// This short list can't show nested steps, so an undo stays a separate row instead of moving below the undone
		// change.
		m.Rows, _, joined, err = b.flatRows(q, found, m.Href, 0)
		m.Rows = without(m.Rows, joined)
	}
	m.Rows = m.Rows[:min(len(m.Rows), recentRows)]
	for i := range m.Rows {
		row := &m.Rows[i]
		row.Time = b.clock(row.AtMs, r.Now.UnixMilli())
		row.Href = cmp.Or(row.Burst, m.Href+"&at="+strconv.FormatInt(row.AtMs, 10))
		row.Icon, row.Comment = "", ""
	}
	m.Failed = err != nil
	return m
}

// Investigate returns the address of the activity of a service or application around a time.
func Investigate(k naming.Key, atMs int64) string {
	filter := "service:"
	if k.Group == "" {
		filter = "app:"
	}
	return page.ActivityURL(k.Namespace, filter+page.QuoteSearch(k.Name), atMs)
}

func (b builder) incident(i *timeline.Incident, ended bool) views.Row {
	w := outcome.TextsIn(b.Words)
	investigate := outcomeview.InvestigateURL(i)
	r := views.Row{
		Icon: "services", Tone: "bad", Name: i.Key.Name, AtMs: i.StartMs, Text: outcomeview.DescribeIncident(b.Request, i),
		Links: []views.Link{{Href: investigate, Text: b.w.Investigate}, {Href: page.ServiceURL(page.PathService, i.Key), Text: b.w.ViewInstances}},
	}
	switch {
	case ended:
		r.Tone, r.Text, r.Author = "", b.endOf(i), i.User
	case i.Dismissed || i.Expired:
		setState(&r, components.State{Kind: "off", Text: b.w.Closed})
		b.addEnd(&r, i)
	case i.EndMs != 0:
		r.Text = i18n.Fill(b.w.For, r.Text, b.duration(i.EndMs-i.StartMs))
		setState(&r, components.State{Kind: "off", Text: w.Recovered})
	default:
		setState(&r, components.State{Kind: "bad", Text: w.Failed})
		r.Failing = true
		r.Dismiss = DismissForm(b.Request, ops.Story{{Incident: *i}})
	}
	return r
}

// endOf says how an incident has ended.
func (b builder) endOf(i *timeline.Incident) string {
	switch {
	case i.Dismissed:
		return b.w.Dismissed
	case i.Expired:
		return b.w.Expired
	}
	return i18n.Fill(b.w.Recovered, b.duration(i.EndMs-i.StartMs))
}

// combined describes a row about many services or applications. It lists those that lost the most.
func (b builder) combined(x *ops.ActivityRow) views.Row {
	sums, total := sumMembers(x.Members)
	counts := func(s *memberSum) string {
		return b.counts(&timeline.Event{Kind: timeline.Kind(x.Kind), Up: s.up, Down: s.down, Offline: s.offline})
	}
	r := views.Row{Icon: "services", Name: i18n.Fill(b.w.Services, b.Count(len(sums))), Text: counts(&total)}
	switch {
	case x.Kind == ops.RowClients:
		r.Icon, r.Name = "clients", i18n.Fill(b.w.Apps, b.Count(len(sums)))
	case x.Kind == ops.RowIncident && x.Ended:
		r.Text = b.w.ManyEnded
	case x.Kind == ops.RowIncident:
		r.Tone, r.Text = "bad", b.w.ManyLost
		r.Failing = slices.ContainsFunc(x.Members, func(m ops.Occurrence) bool { return m.Incident.EndMs == 0 })
		if !r.Failing {
			r.Summary = b.w.ManyEnded
		}
	}
	r.Quiet = x.Kind != ops.RowIncident && !slices.ContainsFunc(x.Members, func(m ops.Occurrence) bool { return m.Event.Down > 0 || m.Event.After == 0 })
	if r.Failing {
		setState(&r, components.State{Kind: "bad", Text: outcome.TextsIn(b.Words).Failed})
	}
	r.ID = fmt.Sprint(x.Kind, " ", x.Ended, " ", x.Members[0].Ms)
	for _, sum := range worst(sums, maxMembers) {
		k := sum.key
		l := views.Link{Href: Investigate(k, x.Ms), Text: k.Name, Note: counts(sum)}
		if i := sum.incident; i != nil {
			l.Href, l.Note = Investigate(k, i.StartMs), b.incident(i, x.Ended).Text
		}
		r.Members = append(r.Members, l)
	}
	if more := len(sums) - maxMembers; more > 0 {
		r.More = i18n.Fill(b.w.More, b.Count(more))
	}
	return r
}

func (b builder) rollout(s *ops.ActivityStep) views.Row {
	r := views.Row{
		Icon: "canary", Name: s.Key.DataID, Summary: rollout.ShortReason(b.Request, s.Rollout), Details: rollout.Reason(b.Request, s.Rollout), Author: s.User,
		Links: []views.Link{{Href: page.ConfigURL(s.Key, page.TabHistory), Text: b.w.ViewHistory}},
	}
	if s.Rollout.Cause.IsFailure() {
		r.Tone = "bad"
	}
	if r.Text = b.steeringText(s.Rollout); r.Text != "" {
		r.Summary, r.Comment = "", s.Rollout.Detail
	} else {
		setState(&r, components.State{Kind: "off", Text: rollout.StateText(b.Words, s.Rollout.State)})
	}
	return r
}

// steeringText returns the feed's text for an event in which a user paused, resumed or finished a rollout, and "" for other
// events. The row of such an event shows no outcome, because readers would mistake it for the rollout's present state.
func (b builder) steeringText(e *guarded.Event) string {
	if e.Cause != guarded.ByUser {
		return ""
	}
	return map[guarded.State]string{guarded.Paused: b.w.PausedRollout, guarded.Running: b.w.ResumedRollout, guarded.Completed: b.w.FinishedEarly}[e.State]
}

func (b builder) step(x *ops.ActivityRow) views.Row {
	s := x.Step
	r := views.Row{
		Icon: "wait", Name: s.Key.DataID, Summary: i18n.Fill(b.w.Request, strconv.FormatUint(s.Request, 10)), Author: s.User, Comment: s.Text,
		Text: map[string]string{
			review.ActOpen: b.w.Opened, review.ActApprove: b.w.Approved, review.ActReject: b.w.Rejected, review.ActWithdraw: b.w.Withdrawn, review.ActFailed: b.w.Failed,
			review.ActBlocked: publish.ProgressTextsIn(b.Words).CannotRun, review.ActPublished: history.TextsIn(b.Words).Published,
		}[s.Action],
		Links: []views.Link{{Href: page.RequestURL(s.Request), Text: b.w.ViewRequest}},
	}
	r.Text = cmp.Or(r.Text, audit.TextsIn(b.Words).ActionNames.Of("request."+s.Action))
	if review.IsNotice(s.Action, s.User) {
		r.Comment = b.InZone(s.Text)
	}
	switch {
	case s.RolledBack:
		setState(&r, components.State{Kind: "past", Text: outcome.TextsIn(b.Words).RolledBack})
	case s.Action == review.ActReject || s.Action == review.ActWithdraw: // the text says so
	case s.Status != review.Published: // addOutcomes finds out how far that has come
		setState(&r, RequestState(b.Words, s.Status))
	}
	return r
}

// RequestState describes the status of a request.
func RequestState(words *i18n.Words, s review.Status) components.State {
	n := &requests.TextsIn(words).States
	return map[review.Status]components.State{
		review.Open: {Kind: "wait", Text: n.Open}, review.Approved: {Kind: "good", Text: n.Approved}, review.Scheduled: {Kind: "wait", Text: n.Scheduled},
		review.Published: {Kind: "good", Text: n.Published}, review.Rejected: {Kind: "off", Text: n.Rejected}, review.Withdrawn: {Kind: "off", Text: n.Withdrawn},
		review.Stale: {Kind: "off", Text: n.Stale}, review.Failed: {Kind: "bad", Text: n.Failed},
	}[s]
}

func (b builder) node(e *timeline.Event) views.Row {
	if e.Kind == timeline.Gap {
		return views.Row{Icon: "cluster", Name: b.w.Server, Text: i18n.Fill(b.w.Gap, b.Moment(e.SinceMs).Clock, b.Moment(e.AtMs).Clock)}
	}
	r := views.Row{Icon: "cluster", Name: b.w.Server, Text: map[timeline.Kind]string{
		timeline.Leader: b.w.Leader, timeline.NodeStarted: b.w.Started, timeline.NodeJoined: b.w.Joined, timeline.NodeDown: b.w.NodeDown,
		timeline.NodeUp: b.w.NodeUp, timeline.NodeRemoved: b.w.Removed, timeline.Hold: b.w.Hold, timeline.HoldEnded: b.w.HoldEnded,
		timeline.NodeUnstable: b.w.Unstable, timeline.NodeStable: b.w.Stable,
	}[e.Kind]}
	if e.Key.Name != "" {
		r.Name = i18n.Fill(b.w.Node, e.Key.Name)
	}
	if e.Kind == timeline.NodeDown {
		switch isDown, isMember := b.Ops.Activity.NodeIsDown(b.Caller(), e.Key.Name); {
		case isDown:
			setState(&r, components.State{Kind: "bad", Text: b.w.DownNow})
		case isMember:
			setState(&r, components.State{Kind: "off", Text: outcome.TextsIn(b.Words).Recovered})
		}
		r.Tone = "bad"
	}
	return r
}

// outage describes a period in which writes were refused.
func (b builder) outage(e *timeline.Event) views.Row {
	cause := map[timeline.Kind]string{timeline.NoQuorum: b.w.NoQuorum, timeline.NoDatabase: b.w.NoDatabase, timeline.NoDisk: b.w.NoDisk}[e.Kind]
	text := i18n.Fill(b.w.Outage, cause, b.Moment(e.SinceMs).Clock, b.Moment(e.AtMs).Clock, b.duration(e.AtMs-e.SinceMs))
	r := views.Row{Icon: "cluster", Tone: "bad", Name: b.w.Server, Text: text}
	if e.Key.Name != "" {
		r.Name = i18n.Fill(b.w.Node, e.Key.Name)
	}
	return r
}
