// Package overview implements the home page, which shows the health of the server and what needs attention.
package overview

import (
	"context"
	"net/url"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// Section is the home page. It is public because it shows the login form to users who are not signed in.
var Section = page.Section{
	Path: page.PathHome, Title: func(w *i18n.Words) string { return home.TextsIn(w).Title },
	Icon: "home", Key: "o", Scoped: true, Access: page.Public, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{Request: r} })
	for _, path := range page.HomePaths {
		r.Get(path, on((*view).front))
	}
}

type view struct {
	*page.Request
	// These are read once for all namespaces, so that all parts of the page agree.
	services services
	losses   []ops.Standing
}

// front shows the overview if the user can view the console, otherwise the login page.
func (v *view) front() error {
	if v.User == nil || !v.IsMember(v.User) {
		return v.SignIn(v.Request)
	}
	if v.NeedsTwoFactor() {
		return v.Redirect(page.PathTwoFactor)
	}
	return v.show()
}

func (v *view) show() error {
	w := home.TextsIn(v.Words)
	state, err := clusterview.Query(v.Request)
	if err != nil {
		return err
	}
	v.services = v.readServices()
	v.losses = v.Ops.Clients.Losses(v.Ctx.UserContext(), v.Caller(), "")
	m := home.Model{Page: v.Frame(w.Title, page.PathHome), Texts: w, Health: v.health(state), Welcome: v.welcome(), Nodes: clusterview.Members(v.Request, state)}
	stored, cancel := v.readContext(state)
	defer cancel()
	if v.Ctx.Get(components.HeaderAutoRefresh) == "" { // a refresh doesn't replace them
		m.Edited = v.Edited(stored)
	}
	m.Recent = activityview.Recent(stored, v.Request, ops.ActivityQuery{Namespace: v.Scope()}, "")
	m.Attention = v.attention(stored, state, m.Health)
	if m.Recent.Failed && !slices.Contains(m.Attention.Unknown, w.NoIncidents) { // those in memory may be out of date
		m.Attention.Unknown = append(m.Attention.Unknown, w.NoIncidents)
	}
	m.Health.Problems = nil // they are among the items
	m.Page.ShowsHealth = true
	if m.Health.Kind == cluster.Healthy {
		m.Health.State = w.Server + m.Health.State // applications can be down all the same
	}
	if m.Welcome == nil {
		m.Chart = activityview.LastHour(stored, v.Request, v.Scope())
		ctx, cancel := v.readContext(state) // it asks other nodes, and a hanging database uses up `stored`
		defer cancel()
		m.Namespaces = v.namespaces(ctx, state)
		m.Pending = stageview.Overview(ctx, v.Request, v.Scope())
	}
	return v.Render(home.Page(m))
}

// lostDatabaseTimeout keeps a database that is known to be down from holding up the page.
const lostDatabaseTimeout = 500 * time.Millisecond

// readContext limits the wait for a part of the page that reads the database.
func (v *view) readContext(s *clusterview.State) (context.Context, context.CancelFunc) {
	if s.Here.DatabaseDown != "" {
		return context.WithTimeout(v.Ctx.UserContext(), lostDatabaseTimeout)
	}
	return context.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
}

// health returns the health of the server. For users with limited permissions, it omits the list of problems,
// which contains addresses of nodes.
func (v *view) health(s *clusterview.State) cluster.Health {
	h := clusterview.Health(v.Request, s)
	if v.Caller().ViewsAll() {
		return h
	}
	if h.Problems = nil; h.Kind == cluster.Degraded && h.Cause == "" {
		h.Text = home.TextsIn(v.Words).Working
	}
	return h
}

// welcome returns the first steps if the server has no configuration and no service. For users who can't know that, only
// the default namespace counts.
func (v *view) welcome() *home.Welcome {
	total, known := v.Ops.Configs.Total(v.Caller(), "")
	if !known {
		total, known = v.Ops.Configs.Total(v.Caller(), resource.DefaultNamespace)
	}
	if !known || total > 0 || !v.CanWriteSome(auth.Resource{Namespace: v.Namespace, Kind: auth.Configs}) {
		return nil
	}
	if len(v.services.list) > 0 {
		return nil
	}
	in := "?" + url.Values{"ns": {v.Namespace}}.Encode()
	return &home.Welcome{New: page.PathNew + in, Connect: page.PathConnect + in, Import: page.PathImportExport + in, Move: v.ManualLink(page.HelpMove).Href}
}
