// Package requests implements the console pages for approval requests.
package requests

import (
	"net/url"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// Section is the console section for approval requests. It covers all namespaces, whatever the switcher selects.
var Section = page.Section{
	Path: page.PathRequests, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "check", Key: "r", Access: page.Members, Routes: routes,
	Shown:   func(r *page.Request) bool { return r.Ops.Requests.IsUsed(r.Caller()) },
	Waiting: func(r *page.Request, _ string) int { return len(r.Ops.Requests.Waiting(r.Caller())) },
}

const pathRequest = page.PathRequests + "/request"

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{Request: r} })
	r.Get(page.PathRequests, on((*view).list))
	r.Get(pathRequest, on((*view).show))
	r.Post(pathRequest, on((*view).act))
}

type view struct {
	*page.Request
	// reveals means that the form asks for secrets.
	reveals bool
	// unsent has the names of the form's fields with a comment on a line that isn't saved yet.
	unsent []string
}

// Values of the query parameter "show". By default, the list shows the requests that the user can approve or, if
// there are none, all open ones.
const (
	showWaiting = "waiting"
	showMine    = "mine"
	showOpen    = "open"
	showClosed  = "closed"
)

func (v *view) list() error {
	w := views.TextsIn(v.Words)
	lists := map[string][]*review.Request{showWaiting: v.Ops.Requests.Waiting(v.Caller()), showMine: nil, showOpen: nil, showClosed: nil}
	for _, r := range v.Ops.Requests.List(v.Caller(), "", false) {
		if r.Status.IsClosed() {
			lists[showClosed] = append(lists[showClosed], r)
		} else if lists[showOpen] = append(lists[showOpen], r); r.IsAuthor(v.User.Name) {
			lists[showMine] = append(lists[showMine], r)
		}
	}
	show := v.Ctx.Query("show")
	if _, known := lists[show]; !known {
		if show = showWaiting; len(lists[showWaiting]) == 0 {
			show = showOpen
		}
	}
	m := views.List{Page: v.Frame(w.Title, page.PathRequests), Texts: w, Answer: []components.State{{Text: w.NoneWaiting}}}
	if n := len(lists[showWaiting]); n > 0 {
		m.Answer[0] = components.State{Kind: "wait", Text: i18n.Fill(w.SomeWaiting, v.Count(n))}
	}
	for _, t := range [][2]string{{showWaiting, w.Waiting}, {showMine, w.Mine}, {showOpen, w.Open}, {showClosed, w.Closed}} {
		repeats := t[0] == showOpen && len(lists[showOpen]) == len(lists[showWaiting])
		if t[0] != show && (len(lists[t[0]]) == 0 || repeats) {
			continue
		}
		href := page.PathRequests + "?show=" + t[0]
		m.Tabs = append(m.Tabs, components.Tab{Href: href, Text: t[1], Count: v.Count(len(lists[t[0]])), Current: t[0] == show})
	}
	found, number := lists[show], paging.Number(v.Ctx, "page")
	for _, r := range paging.Rows(found, number) {
		row := views.Row{
			Href: page.RequestURL(r.ID), Number: strconv.FormatUint(r.ID, 10), Title: configview.RequestTitle(v.Request, r), Changes: i18n.Fill(w.Several, v.Count(len(r.Items))),
			Author: r.Author, State: v.stateOf(r), Created: v.Moment(r.CreatedMs),
		}
		if len(r.Items) == 1 {
			row.Changes = r.Items[0].DataID
		}
		if r.PublishMs != 0 && (!r.Status.IsClosed() || r.IsDropped()) {
			row.Time = v.Appointment(r.PublishMs)
		}
		row.Changes += " · " + v.NamespaceName(r.Namespace)
		m.Rows = append(m.Rows, row)
	}
	m.Pager = paging.Links(v.Request, page.PathRequests, url.Values{"show": {show}}, number, len(found))
	if len(found) == 0 {
		m.Empty = &components.Empty{Icon: "check", Title: w.None, Text: w.NoneText}
	}
	return v.Render(views.ListPage(m))
}

// stateOf returns the badge of a request's state.
func (v *view) stateOf(r *review.Request) components.State {
	n := &views.TextsIn(v.Words).States
	if v.Ops.Requests.IsStale(r) {
		return components.State{Kind: "warn", Text: n.Stale}
	}
	if v.Ops.Requests.RolledBack(v.Caller(), r) != nil {
		return configview.PhaseState(v.Request, ops.PhaseRolledBack)
	}
	if r.Status == review.Published {
		return configview.PhaseState(v.Request, v.Ops.Requests.Phase(v.Ctx.UserContext(), v.Caller(), r.ID))
	}
	return activityview.RequestState(v.Words, r.Status)
}
