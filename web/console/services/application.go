package services

import (
	"cmp"
	"context"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// application shows the page of an application: its instances and clients in the selected namespaces, and its
// configurations in all stages.
func (v *view) application() error {
	f := v.fleet()
	return v.showApplication(entry{Application: f.named(v.Ctx.Query("name"))}, f)
}

// servicePage shows the page of a service. If the service is the only service of an application, it shows the
// application's page instead.
func (v *view) servicePage() error {
	if err := v.read(); err != nil {
		return err
	}
	f, provider := v.fleet(), ""
	for _, a := range f.apps {
		if !hasKey(a.Provides, v.key) {
			continue
		}
		if _, isOnly := a.OnlyService(); isOnly && (v.reader.Exists() || a.Instances+a.Offline > 0) {
			return v.showApplication(entry{Application: a}, f)
		}
		provider = cmp.Or(provider, a.Name)
	}
	e := f.service(v.key, provider)
	if !v.reader.Exists() && e.Instances+e.Offline == 0 {
		return v.missing()
	}
	return v.showApplication(e, f)
}

// missing responds with status 404 and offers to create the service.
func (v *view) missing() error {
	k, w := v.key, &v.Words.Services
	m := views.Application{Head: v.head(k.Name, &fleet{})}
	m.Live.IntervalMs = page.PaceCalm
	if v.Ctx.Path() != page.PathService {
		m.Live.URL = page.ServiceURL(page.PathService, k)
	}
	m.Buttons = []views.Button{{Href: activityURL(k), Text: m.Texts.Activity, Icon: "feed"}}
	m.Empty = &components.Empty{Icon: "services", Title: w.NotFound, Text: w.NotFoundText}
	if near, found := applications.Nearest(v.Ops.Services.Visible(v.Caller()), k); found {
		m.Empty.Text += " " + i18n.Fill(w.NotFoundNear, near.Name, v.NamespaceName(near.Namespace)+" / "+near.Group)
	}
	if v.canWrite(k) {
		m.Empty.Href, m.Empty.Action = page.ServiceURL(pathServiceNew, k), w.Create
	}
	return v.RenderStatus(fiber.StatusNotFound, views.ApplicationPage(m))
}

func activityURL(k naming.Key) string {
	return page.ActivityURL(k.Namespace, "service:"+page.QuoteSearch(k.Name), 0)
}

func (v *view) showApplication(e entry, f *fleet) error {
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	m := views.Application{Head: v.head(cmp.Or(e.Name, v.Words.Clients.NoApp), f), Owners: v.owners(e.Application)}
	if e.isService {
		v.addServiceParts(ctx, &m, e)
	} else {
		e.problems = applications.Diagnose(ctx, v.Ops, v.Caller(), v.Scope(), f.apps, func(app string) bool { return app == e.Name })[e.Name]
		v.addApplicationParts(ctx, &m, e, f)
	}
	names := shortNames(e)
	shortenServices(m.Recent.Rows, names)
	m.Answer = append(v.answer(e, f, names), v.ClientsCounted()...)
	var failure *ops.Failure
	for _, k := range e.Provides {
		// If several of the application's services are failing, show the failure that began first.
		if other := v.problems()[k].Failure; other != nil && (failure == nil || other.ID() < failure.ID()) {
			failure = other
		}
	}
	m.Incident = activityview.IncidentNotice(v.Request, failure)
	if m.Keys == nil {
		v.addInstances(&m, e, names)
		v.addProvided(&m, e, f, names)
	}
	v.addCalls(&m, e, f)
	if k, isOnly := e.OnlyService(); isOnly && len(e.Provides) == 1 {
		v.addOnlyService(&m, e, k)
	}
	isUnknown := len(e.Provides)+len(e.Clients)+len(m.Files.Rows)+len(m.Files.Stages.Rows)+len(e.problems) == 0
	// An unknown application gets an empty page that keeps refreshing, so the application appears as soon as it connects.
	if isUnknown {
		m.Answer, m.Menu, m.Tabs, m.Filter = nil, nil, nil, views.Filter{}
		m.Empty = &components.Empty{Icon: "clients", Title: v.idleText(e, f), Text: v.Words.Clients.NoneText}
	}
	m.Live.IntervalMs = v.PaceByCost()
	return v.Render(views.ApplicationPage(m))
}

func (v *view) addServiceParts(ctx context.Context, m *views.Application, e entry) {
	k := e.Provides[0]
	if e.provider != "" {
		m.Crumbs = append(m.Crumbs, components.Crumb{Href: v.ApplicationURL(e.provider), Text: e.provider})
	}
	m.Recent = activityview.Recent(ctx, v.Request, ops.ActivityQuery{Namespace: k.Namespace, Group: k.Group, Service: k.Name}, "service:"+page.QuoteSearch(k.Name))
}

func (v *view) addApplicationParts(ctx context.Context, m *views.Application, e entry, f *fleet) {
	// The links of the namespace switcher lead to the same application in the other namespaces.
	for i := range m.Namespaces {
		n := &m.Namespaces[i]
		n.Href = page.ApplicationIn(n.ID, e.Name)
	}
	for _, p := range e.problems {
		m.Problems = append(m.Problems, serviceview.Problem(v.Request, p))
	}
	reads := v.Ops.Configs.ReadBy(v.Ctx.UserContext(), v.Caller(), v.Scope(), e.Name)
	v.addFiles(ctx, m, e.Application, reads, f)
	if len(e.Clients) > 0 {
		m.Menu = append(m.Menu, clients.Link{Href: v.clientsURL(e.Name), Name: v.Words.Clients.ViewClients})
	}
	m.Menu = append(m.Menu, clients.Link{Href: v.connectURL(), Name: v.Words.Clients.NoListenersAction})
	if e.Name == "" {
		return
	}
	m.Shortcut, m.Tabs = page.ApplicationShortcut(e.Name), v.applicationTabs(e)
	if v.showsKeys(e) {
		v.addKeys(m, e.Application, reads)
	} else {
		m.Recent = activityview.Recent(ctx, v.Request, ops.ActivityQuery{Namespace: v.Scope(), App: e.Name}, "app:"+page.QuoteSearch(e.Name))
	}
}

func (v *view) clientsURL(app string) string {
	return page.PathClients + "?" + v.ScopeQuery("app", app).Encode()
}

// addOnlyService adds the facts and actions of the one service that the page is about.
func (v *view) addOnlyService(m *views.Application, e entry, k naming.Key) {
	w := &v.Words.Services
	service, isReadable := v.Ops.Services.Visible(v.Caller()).Service(k)
	if !isReadable {
		return
	}
	s, exists := service.Summary()
	if !exists {
		return
	}
	if k.Name != e.Name {
		m.Facts = append(m.Facts, i18n.Fill(m.Texts.Service, k.Name))
	}
	if k.Group != resource.DefaultGroup {
		m.Facts = append(m.Facts, i18n.Fill(m.Texts.Group, k.Group))
	}
	if !s.Ephemeral {
		m.Facts = append(m.Facts, w.Persistent)
	}
	if isProtected(&s) {
		m.Answer = append(m.Answer, components.State{Kind: "wait", Text: w.ProtectedText})
	}
	m.Menu = slices.Insert(m.Menu, 0, clients.Link{Href: page.ServiceURL(pathServiceSettings, k), Name: m.Texts.Settings})
	if len(m.Callers.Rows) > 0 {
		m.Menu = append(m.Menu, clients.Link{Href: callersURL(k), Name: v.Words.Clients.ViewCallers})
	}
	if !v.CanWrite(auth.OfService(k)) {
		return
	}
	add := clients.Link{Href: page.ServiceURL(pathInstanceAdd, k), Name: w.Add}
	if s.Instances > 0 {
		if !s.Ephemeral {
			m.Menu = append(m.Menu, add)
		}
		return
	}
	m.Buttons = append(m.Buttons, views.Button{Href: add.Href, Text: add.Name, Icon: "plus"})
	m.Delete = &components.Confirm{
		ID: "delete", Title: w.DeleteTitle, Text: w.DeleteText, Unaffected: w.DeleteStays, Action: pathServiceDelete,
		Button: w.Delete, Hidden: keyFields(k, [2]string{fieldShown, service.Version()}), CSRF: v.CSRF(), Words: &v.Words.Parts,
	}
	if v.IsProtected(k.Namespace) {
		m.Delete.RequiredText = v.NamespaceName(k.Namespace)
	}
}

func callersURL(k naming.Key) string { return page.ServiceURL(page.PathClients, k) }

// isProtected reports whether a service has reached its protection threshold: so few instances are healthy that the server
// reports all instances to clients as healthy.
func isProtected(s *naming.Summary) bool {
	online := s.Instances - s.Disabled
	return s.Settings != nil && online > 0 && float32(s.Serving)/float32(online) <= float32(s.Settings.ProtectThreshold)
}
