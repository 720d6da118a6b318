// Package clients implements the console pages for connected clients.
package clients

import (
	"net/url"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
)

// Section is the console's list of the clients of all applications. It has no item in the main navigation, and is reached
// from other pages.
var Section = page.Section{
	Path: page.PathClients, Title: func(w *i18n.Words) string { return w.Clients.Title },
	Icon: "clients", In: page.PathApplications, NoTab: true, Scoped: true, Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathClients, on((*view).list))
	r.Get(page.PathClient, on((*view).detail))
}

type view struct{ *page.Request }

// namespacesOf returns the names of the namespaces that a client uses. `tenant` is the namespace reported by the
// client. It is often missing or wrong, so it is used only if the client has no configurations or services.
func (v *view) namespacesOf(tenant string, used ...[]string) string {
	ids := slices.Concat(used...)
	if len(ids) == 0 && tenant != "" {
		ids = []string{tenant}
	}
	slices.Sort(ids)
	var names []string
	for _, id := range v.VisibleNamespaces(slices.Compact(ids)) {
		names = append(names, v.NamespaceName(id))
	}
	return strings.Join(names, ", ")
}

func (v *view) checkProviders() *applications.ProviderCheck {
	return applications.CheckProviders(v.Ctx.UserContext(), v.Ops.Services.Visible(v.Caller()))
}

// state returns the status label of a client. If lacksProvider is set, the label says that a service which the client calls
// has no provider. Otherwise it says whether the client has received all changes, or only "connected" if the client has no
// subscriptions.
func (v *view) state(n ops.ClientCounts, lacksProvider bool) components.State {
	switch w := &v.Words.Clients; {
	case lacksProvider:
		return components.State{Kind: "wait", Text: views.DiagnosisIn(v.Words).NoProvider}
	case n.Behind > 0:
		return components.State{Kind: "wait", Text: i18n.Fill(w.BehindCount, v.Count(n.Behind))}
	case n.Unknown > 0:
		return components.State{Kind: "off", Text: w.Unknown}
	case n.Configs+n.Subscribed > 0:
		return components.State{Kind: "good", Text: v.Words.Parts.InSync}
	}
	return components.State{Kind: "off", Text: v.Words.Clients.ConnectedNow}
}

func (v *view) crumbs() []components.Crumb {
	return []components.Crumb{{Href: page.PathApplications + "?" + v.ScopeQuery().Encode(), Text: v.Words.Clients.AppsAndServices}}
}

// detail shows a client with its subscriptions and recent events. A program with exactly one instance has that instance's page.
func (v *view) detail() error {
	w, id := &v.Words.Clients, v.Ctx.Query("id")
	p, missing := clientview.FindProgram(v.Request, v.Ctx.Query("node"), id)
	m := views.Client{
		Crumbs: append(v.crumbs(), components.Crumb{Href: page.PathClients, Text: w.Title}),
		Live:   views.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm, AlsoSelector: views.AnswerSelector, MissingNodes: v.AbsentNodes(missing)},
	}
	if p == nil {
		title, text := w.NotConnected, w.NotConnectedText
		if len(missing) > 0 {
			title, text = w.NotFound, w.NotFoundText
		}
		m.Page, m.Answer, m.Events = v.Frame(title, page.PathClients), []components.State{{Text: text}}, clientview.Events(v.Request, id)
		return v.RenderStatus(fiber.StatusNotFound, views.ClientPage(m))
	}
	m.Instances = p.Instances()
	isRefresh := v.Ctx.Get(components.HeaderAutoRefresh) != "" // an open page stays, and lists the new instance
	if len(m.Instances.Rows) == 1 && len(p.Possible) == 0 && !isRefresh {
		return v.Redirect(page.AddQuery(m.Instances.Rows[0].Href, v.pageNumbers()))
	}
	who := p.Info()
	if who.Name != who.Address {
		m.Address = p.IP()
	}
	m.Page, m.Answer = v.Frame(who.Name, page.PathClients), p.Answer()
	if len(m.Instances.Rows)+len(missing) == 0 && !p.Unclear {
		m.Answer = append(m.Answer, components.State{Text: views.TextsIn(v.Words).NoInstance})
	}
	if len(m.Answer) == 0 {
		m.Answer = []components.State{{Kind: "good", Text: views.TextsIn(v.Words).Connected}}
	}
	m.Program = p.View(v.Here(), func() map[naming.Key]ops.ServiceHealth {
		return v.Ops.Services.Visible(v.Caller()).Health(v.Ctx.UserContext())
	})
	m.Possible, m.Events = p.PossibleInstances(), p.Events()
	m.Facts = clientview.WithValues([]components.Fact{
		{Name: v.Words.Parts.Namespace, Value: v.namespacesOf("", p.Namespaces())},
		{Name: w.Connected, Value: who.Since.Relative, Title: who.Since.Local},
		{Name: w.SDK, Value: views.ShortSDK(who.SDK), Title: who.SDK},
	})
	return v.Render(views.ClientPage(m))
}

// pageNumbers returns the query parameters that select the pages of a client's lists.
func (v *view) pageNumbers() string {
	q := url.Values{}
	for _, name := range []string{clientview.ParamFiles, clientview.ParamCalls} {
		if number := v.Ctx.Query(name); number != "" {
			q.Set(name, number)
		}
	}
	return q.Encode()
}
