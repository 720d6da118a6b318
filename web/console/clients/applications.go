package clients

import (
	"cmp"
	"maps"
	"math"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	serviceviews "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// Applications is the menu item for applications and their services.
var Applications = page.Section{
	Path: page.PathApplications, Title: func(w *i18n.Words) string { return w.Clients.AppsAndServices },
	Icon: "clients", Key: "p", Scoped: true, Access: page.Members,
	Urgent: true,
	Waiting: func(r *page.Request, scope string) int {
		_, open, _ := r.Ops.Activity.OpenIncidents(r.Ctx.UserContext(), r.Caller(), scope, 0) // counting can't fail
		return open
	},
	Routes: func(r *page.Router) {
		on := page.With(func(r *page.Request) *view { return &view{r} })
		r.Get(page.PathApplications, on((*view).applications))
		r.Get(page.PathApplication, on((*view).application))
	},
}

// applications lists the applications with their services, and then the services that belong to none.
func (v *view) applications() error {
	w, text, number := &v.Words.Clients, strings.TrimSpace(v.Ctx.Query("text")), paging.Number(v.Ctx, "page")
	health := v.Ops.Services.Visible(v.Caller()).Health(v.Ctx.UserContext())
	apps, missing := v.Ops.Clients.Applications(v.Ctx.UserContext(), v.Caller(), v.Scope(), health)
	apps, problems := v.diagnose(apps, func(string) bool { return true })
	apps = v.withConfigured(apps)
	want := strings.ToLower(text)
	services := v.servicesWithoutApplication(apps, want)
	apps = slices.DeleteFunc(apps, func(a *ops.Application) bool { return !v.matches(a, want) })
	total := len(apps) + len(services)
	m := views.Applications{
		Page: v.Frame(w.AppsAndServices, page.PathApplications), Texts: w,
		Filter:  views.Filter{Texts: w, Action: page.PathApplications, Text: text, Hint: views.AppTextsIn(v.Words).Search},
		Live:    views.Refresh{URL: v.Here(), IntervalMs: v.pace(), MissingNodes: v.AbsentNodes(missing)},
		Pager:   paging.ShortLinks(v.Request, page.PathApplications, v.ScopeQuery("text", text), number, total),
		Connect: page.PathConnect + "?" + url.Values{"ns": {v.Namespace}}.Encode(),
	}
	if v.Caller().MaySome(auth.View, auth.Resource{Namespace: v.Scope(), Kind: auth.Services}) {
		m.Services = page.PathServices + "?" + v.ScopeQuery().Encode()
		if _, err := netip.ParseAddr(text); err == nil {
			m.Host = views.Link{Href: page.HostURL(text), Name: serviceviews.HostTextsIn(v.Words).Open}
		}
	}
	if m.Empty = (components.Empty{Icon: "clients", Title: w.NoApplications, Text: w.NoneText, Href: m.Connect, Action: w.NoneAction}); text != "" {
		m.Empty = components.Empty{Icon: "search", Title: w.NoApplications, Text: w.NoneFoundText, Href: page.PathApplications, Action: w.ShowAll}
	}
	first := (paging.LastPage(number, total) - 1) * paging.PerPage
	end := min(first+paging.PerPage, total)
	for _, a := range apps[min(first, len(apps)):min(end, len(apps))] {
		r := v.withProblems(v.summary(a, len(missing) > 0), problems[a.Name])
		v.addServicesAndFiles(&r, a, want)
		m.Rows = append(m.Rows, r)
	}
	m.Rows = append(m.Rows, v.serviceRows(health, services[max(first-len(apps), 0):max(end-len(apps), 0)])...)
	return v.Render(views.ApplicationsPage(m))
}

// withConfigured appends the applications that only the attributes of configurations name.
func (v *view) withConfigured(apps []*ops.Application) []*ops.Application {
	names := v.Ops.Configs.Apps(v.Caller(), v.Scope())
	for _, a := range apps {
		delete(names, a.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		apps = append(apps, &ops.Application{Name: name})
	}
	return apps
}

func contains(text, lowerPart string) bool { return strings.Contains(strings.ToLower(text), lowerPart) }

// matches reports whether a text in lower case is part of the name of an application or of one of its services, or is the
// address of a client.
func (v *view) matches(a *ops.Application, want string) bool {
	if contains(cmp.Or(a.Name, v.Words.Clients.NoApp), want) {
		return true
	}
	for _, k := range a.Provides {
		if contains(k.Name, want) {
			return true
		}
	}
	return slices.ContainsFunc(a.Clients, func(p *ops.Process) bool { return p.IP == want })
}

func (v *view) servicesWithoutApplication(apps []*ops.Application, want string) []naming.Summary {
	provided := make(map[naming.Key]bool, len(apps))
	for _, a := range apps {
		for _, k := range a.Provides {
			provided[k] = true
		}
	}
	f := naming.Filter{Namespace: v.Namespace, AllNamespaces: v.Scope() == "", Name: want, Keep: func(k naming.Key) bool { return !provided[k] }}
	list, _ := v.Ops.Services.Visible(v.Caller()).Catalog(f, 1, math.MaxInt)
	return list
}

func (v *view) serviceRows(health serviceview.Health, services []naming.Summary) (rows []views.AppRow) {
	for _, s := range services {
		u := v.serviceUse(health, s)
		rows = append(rows, views.AppRow{Link: u.Link, States: u.States, Services: views.Link{Detail: views.AppTextsIn(v.Words).NoApplication}})
	}
	return rows
}

// maxMatches limits the services that a row names as the result of a search.
const maxMatches = 5

// addServicesAndFiles adds the services of an application to its row, and the last change of the files that name it.
func (v *view) addServicesAndFiles(r *views.AppRow, a *ops.Application, want string) {
	if k, atMs := v.Ops.Configs.LastChanged(v.Caller(), v.Scope(), a.Name); atMs > a.ChangedMs {
		r.Changed, r.ChangedAt = views.Link{Href: page.ConfigURL(k, page.TabHistory), Name: k.DataID}, v.Moment(atMs)
	}
	keys := a.Provides
	if len(keys) == 0 {
		return
	}
	r.Services = views.Link{Href: v.servicesURL(a.Name), Name: i18n.Fill(v.Words.Services.Count, v.Count(len(keys)))}
	if len(keys) == 1 {
		r.Services.Href = page.ServiceURL(page.PathService, keys[0])
		if keys[0].Name != a.Name {
			r.Services.Name = keys[0].Name
		}
		return
	}
	for _, k := range keys {
		if want != "" && k.Name != a.Name && contains(k.Name, want) && len(r.Matches) < maxMatches {
			r.Matches = append(r.Matches, views.Link{Href: page.ServiceURL(page.PathService, k), Name: k.Name})
		}
	}
}

// servicesURL returns the URL of the list of an application's services.
func (v *view) servicesURL(app string) string {
	return page.PathServices + "?" + v.ScopeQuery("app", app).Encode()
}

// summary describes an application. If `incomplete` is set, it isn't shown as healthy.
func (v *view) summary(a *ops.Application, incomplete bool) views.AppRow {
	w := &v.Words.Clients
	r := views.AppRow{
		Link: views.Link{Href: v.ApplicationURL(a.Name), Name: cmp.Or(a.Name, w.NoApp)}, Clients: v.Count(len(a.Clients)),
		Changed: views.Link{Href: page.ConfigURL(a.Changed, page.TabHistory), Name: a.Changed.DataID}, ChangedAt: v.Moment(a.ChangedMs),
	}
	if health := v.health(a.Instances, a.Healthy, a.Offline); health.Kind != "" {
		r.States = append(r.States, health)
	}
	if len(a.Clients) > 0 && (a.Behind > 0 || len(r.States) == 0) {
		r.States = append(r.States, v.state(a.ClientCounts))
	}
	if a.FailedStarts > 0 {
		r.States = append(r.States, components.State{Kind: "bad", Text: i18n.Fill(activity.TextsIn(v.Words).FailedStartCount, v.Count(a.FailedStarts))})
	}
	if a.Vanished > 0 && len(a.Clients) > 0 {
		connected := i18n.Fill(activity.TextsIn(v.Words).OfClients, r.Clients, v.Count(len(a.Clients)+a.Vanished))
		r.States = slices.Insert(r.States, 0, components.State{Kind: "warn", Text: connected})
	}
	if lost := max(a.Lost, a.Vanished); lost > 0 {
		r.Clients = i18n.Fill(w.LostCount, r.Clients, v.Count(lost))
	}
	if len(a.Clients) == 0 && a.GoneMs > 0 {
		r.States = append(r.States, components.State{Kind: "off", Text: i18n.Fill(w.NoClientsSince, v.Moment(a.GoneMs).Clock)})
	} else if len(a.Clients) == 0 && !incomplete {
		r.States = append(r.States, components.State{Kind: "off", Text: w.None})
	}
	if a.Incident {
		r.States = slices.DeleteFunc(r.States, func(s components.State) bool { return s.Kind == "good" })
		r.States = append(r.States, components.State{Kind: "bad", Text: activity.TextsIn(v.Words).OpenIncident})
	}
	if incomplete {
		r.States = slices.DeleteFunc(r.States, func(s components.State) bool { return s.Kind == "good" || s.Text == w.Unknown })
		r.States = append(r.States, components.State{Kind: "off", Text: w.Incomplete})
	}
	return r
}
