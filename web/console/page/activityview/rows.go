// Package activityview builds the rows of the activity, and the panel with its filters and chart.
package activityview

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// maxMembers is how many services, applications or configurations an expanded row lists.
const maxMembers = 50

type builder struct {
	*page.Request
	w *views.Texts
}

// Rows returns the rows for views/activity.List, in the same order.
func Rows(r *page.Request, rows []ops.ActivityRow) ([]views.Row, error) {
	b, out := builder{r, views.TextsIn(r.Words)}, make([]views.Row, len(rows))
	for i := range rows {
		x := &rows[i]
		out[i] = b.outline(x)
		if x.Changes == nil || x.Burst != nil || len(x.Changes) > maxSummarizedFiles {
			continue
		}
		if err := b.summarize(&out[i], authored(x)); err != nil {
			return nil, err
		}
		if len(out[i].Keys) > 0 && out[i].Text == history.TextsIn(r.Words).Changed { // the keys say so
			out[i].Text = ""
		}
	}
	return out, b.addOutcomes(out, rows)
}

// outline returns the parts of a row that need no database.
func (b builder) outline(x *ops.ActivityRow) (r views.Row) {
	switch {
	case x.Burst != nil:
		r = b.burst(x)
	case x.Changes != nil:
		r = b.change(x)
	case x.Members != nil:
		r = b.combined(x)
	case x.Incident != nil:
		r = b.incident(x.Incident, x.Ended)
	case x.Kind == ops.RowRollout:
		r = b.rollout(x.Step)
	case x.Step != nil:
		r = b.step(x)
	case x.Event.Kind.IsOutage():
		r = Outage(b.Request, x.Event)
	case x.Kind == ops.RowNode:
		r = b.node(x.Event)
	default:
		r = b.turnover(x.Event)
	}
	if x.Story != nil {
		b.addStory(&r, x)
	}
	r.Time = b.Moment(x.Ms)
	namespace, _ := x.Place()
	if namespace != "" {
		r.Place = views.Place{Name: b.NamespaceName(namespace), Hue: b.NamespaceHue(namespace)}
	}
	if r.ID == "" {
		r.ID = fmt.Sprint(x.Kind, " ", x.Ms, " ", namespace, " ", r.Name, " ", r.Icon)
	}
	return r
}

// rowsWithin is like Rows for a page about one namespace, which the rows needn't repeat. "" stands for all.
func rowsWithin(r *page.Request, namespace string, rows []ops.ActivityRow) ([]views.Row, error) {
	out, err := Rows(r, rows)
	for i := range out {
		if own, _ := rows[i].Place(); own == namespace {
			out[i].Place = views.Place{}
		}
	}
	return out, err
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
	found, err := r.Ops.Activity.Feed(ctx, r.Caller(), ops.FeedQuery{ActivityQuery: q, Brief: true}, 2*recentRows)
	found.Rows = slices.DeleteFunc(withoutEchoes(found.Rows), func(x ops.ActivityRow) bool { return q.App != "" && x.Kind == ops.RowNode })
	if rows := found.Rows[:min(len(found.Rows), recentRows)]; err == nil && len(rows) > 0 {
		if age := r.Now.Sub(time.UnixMilli(rows[len(rows)-1].Ms)); age > time.Hour {
			m.Href += "&last=720h"
		}
		m.Rows, err = rowsWithin(r, q.Namespace, rows)
		builder{r, m.Texts}.completeBursts(m.Rows, found, page.ActivityURL(q.Namespace, filter, 0))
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
	r := views.Row{
		Icon: "warning", Tone: "bad", Name: i.Key.Name, Text: outcomeview.DescribeIncident(b.Request, i),
		Links: []views.Link{{Href: outcomeview.InvestigateURL(i), Text: b.w.Investigate}, {Href: page.ServiceURL(page.PathService, i.Key), Text: b.w.ViewService}},
	}
	r.Links = append(r.Links, views.Link{Href: r.Links[0].Href + "&kind=" + string(ops.RowInstances), Text: b.w.Instances})
	if i.EndMs != 0 { // red is for what lasts
		r.Tone = "wait"
	}
	switch {
	case ended && i.Dismissed:
		r.Icon, r.Tone, r.Text, r.Author = "off", "", b.w.Dismissed, i.User
	case ended && i.Expired:
		r.Icon, r.Tone, r.Text = "off", "", b.w.Expired
	case ended:
		r.Icon, r.Tone, r.Text = "good", "good", i18n.Fill(b.w.Recovered, b.Words.Time.For(time.Duration(i.EndMs-i.StartMs)*time.Millisecond))
	case i.Dismissed:
		setState(&r, components.State{Kind: "off", Text: b.w.Closed})
		r.Summary = page.WithToken(b.w.Dismissed, i.User)
	case i.Expired:
		setState(&r, components.State{Kind: "off", Text: b.w.Closed})
		r.Summary = b.w.Expired
	case i.EndMs != 0:
		setState(&r, components.State{Kind: "good", Text: i18n.Fill(b.w.Resolved, b.Moment(i.EndMs).Clock)})
	default:
		setState(&r, components.State{Kind: "bad", Text: b.w.OpenIncident})
		r.Dismiss = DismissForm(b.Request, ops.Story{{Incident: *i}})
	}
	return r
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
		r.Icon, r.Tone, r.Text = "good", "good", b.w.ManyEnded
	case x.Kind == ops.RowIncident:
		r.Icon, r.Tone, r.Text = "warning", "wait", b.w.ManyLost
		if slices.ContainsFunc(x.Members, func(m ops.Occurrence) bool { return m.Incident.EndMs == 0 }) {
			r.Tone = "bad"
		}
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
		Icon: "canary", Name: s.Key.DataID, Summary: rollout.Reason(b.Request, s.Rollout), Author: s.User,
		Links: []views.Link{{Href: page.ConfigURL(s.Key, page.TabHistory), Text: b.w.ViewHistory}},
	}
	state := components.State{Kind: "off", Text: rollout.StateText(b.Words, s.Rollout.State)}
	if s.Rollout.Cause.IsFailure() {
		r.Tone, state.Kind = "wait", "warn"
	}
	setState(&r, state)
	return r
}

func (b builder) step(x *ops.ActivityRow) views.Row {
	s := x.Step
	r := views.Row{
		Icon: "config", Name: i18n.Fill(b.w.Request, strconv.FormatUint(s.Request, 10)), Summary: s.Key.DataID, Author: s.User, Comment: s.Text,
		Text: map[string]string{
			review.ActOpen: b.w.Opened, review.ActApprove: b.w.Approved, review.ActReject: b.w.Rejected, review.ActWithdraw: b.w.Withdrawn, review.ActFailed: b.w.Failed,
			review.ActBlocked: publish.ProgressTextsIn(b.Words).CannotRun,
		}[s.Action],
		Links: []views.Link{{Href: page.RequestURL(s.Request), Text: b.w.ViewRequest}},
	}
	if s.RolledBack {
		setState(&r, configview.PhaseState(b.Request, ops.PhaseRolledBack))
	} else if s.Status != review.Published { // addOutcomes finds out how far that has come
		setState(&r, RequestState(b.Words, s.Status))
	}
	return r
}

// RequestState describes the status of a request.
func RequestState(words *i18n.Words, s review.Status) components.State {
	n := &requests.TextsIn(words).States
	return map[review.Status]components.State{
		review.Open: {Kind: "wait", Text: n.Open}, review.Approved: {Kind: "good", Text: n.Approved}, review.Scheduled: {Kind: "wait", Text: n.Scheduled},
		review.Published: {Kind: "good", Text: n.Published}, review.Rejected: {Kind: "bad", Text: n.Rejected}, review.Withdrawn: {Kind: "off", Text: n.Withdrawn},
		review.Stale: {Kind: "off", Text: n.Stale}, review.Failed: {Kind: "bad", Text: n.Failed},
	}[s]
}

func (b builder) node(e *timeline.Event) views.Row {
	if e.Kind == timeline.Gap {
		return views.Row{Icon: "off", Tone: "wait", Text: i18n.Fill(b.w.Gap, b.Moment(e.SinceMs).Clock, b.Moment(e.AtMs).Clock)}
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
			setState(&r, components.State{Kind: "good", Text: b.w.UpAgain})
		}
	}
	if e.Kind == timeline.NodeDown || e.Kind == timeline.NodeUnstable || e.Kind == timeline.Hold {
		r.Tone = "wait"
	}
	return r
}

// Outage describes a period in which writes were refused.
func Outage(r *page.Request, e *timeline.Event) views.Row {
	w := views.TextsIn(r.Words)
	cause := map[timeline.Kind]string{timeline.NoQuorum: w.NoQuorum, timeline.NoDatabase: w.NoDatabase, timeline.NoDisk: w.NoDisk}[e.Kind]
	length := r.Words.Time.For(time.Duration(e.AtMs-e.SinceMs) * time.Millisecond)
	row := views.Row{Icon: "warning", Tone: "bad", Text: i18n.Fill(w.Outage, cause, r.Moment(e.SinceMs).Clock, r.Moment(e.AtMs).Clock, length)}
	if e.Key.Name != "" {
		row.Tone = "wait"
		row.Name = i18n.Fill(w.Node, e.Key.Name)
	}
	return row
}
