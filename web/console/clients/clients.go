// Package clients implements the console pages for connected clients.
package clients

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/views/activity"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/paging"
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

// detail shows a client with its subscriptions and recent events.
func (v *view) detail() error {
	w, id := &v.Words.Clients, v.Ctx.Query("id")
	c, listens, gone := v.Ops.Clients.Visible(v.Caller()).Client(v.Ctx.UserContext(), v.Ctx.Query("node"), id)
	known, usesServices := v.Ops.Services.Visible(v.Caller()).Client(v.Ctx.UserContext(), id)
	m := views.Client{
		Crumbs: append(v.crumbs(), components.Crumb{Href: page.PathClients, Text: w.Title}), Events: v.events(id),
		Live: views.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm, AlsoSelector: views.AnswerSelector},
	}
	var who views.ClientInfo
	var ip string
	switch {
	case usesServices && (!listens || known.Kind != naming.GRPCClient):
		c = clusterquery.ClientDetails{}
		who, ip = clientview.Registered(v.Request, &known.Client), known.IP
		who.Node = v.Ops.Nodes.WithNames(known.Node)
		c.Tenant, c.Remote = known.Tenant, known.Remote
		// Only the node that the client is connected to knows the client's subscriptions. The page therefore warns if
		// that node didn't respond, and ignores all other unresponsive nodes.
		gone = slices.DeleteFunc(gone, func(n clusterquery.MissingNode) bool { return n.ID != known.Node })
		m.Live.MissingNodes = v.AbsentNodes(gone)
	case listens:
		who, ip = clientview.Listener(v.Request, &c.Client.Client, c.Connected, c.Node), c.IP
	default:
		title, text := w.NotConnected, w.NotConnectedText
		if len(gone) > 0 {
			title, text = w.NotFound, w.NotFoundText
		}
		m.Page, m.Answer, m.Live.MissingNodes = v.Frame(title, page.PathClients), []components.State{{Text: text}}, v.AbsentNodes(gone)
		return v.RenderStatus(fiber.StatusNotFound, views.ClientPage(m))
	}
	m.Page = v.Frame(who.Name, page.PathClients)
	m.Facts = v.facts(who, ip, &c, &known)
	m.Files = v.files(&c, id)
	m.Others = v.sameAddress(ip, id)
	v.addServices(&m, &known)

	consumer := ops.Process{ID: process.ID{App: who.Name}}
	for _, x := range known.Subscribed {
		consumer.Services = append(consumer.Services, naming.ServiceUse{Key: x.Key, Subscribed: true, Behind: !x.InSync, Clusters: x.Clusters})
	}
	counts := consumer.Counts()
	counts.Configs = c.Listenings
	counts.Behind += c.Behind
	m.Answer = []components.State{v.state(counts, len(v.checkProviders().Matches(&consumer)) > 0)}
	if m.Answer[0].Kind == "good" {
		m.Answer[0].Text = w.HasAll
	}
	return v.Render(views.ClientPage(m))
}

func (v *view) facts(who views.ClientInfo, ip string, c *clusterquery.ClientDetails, known *naming.ClientState) []components.Fact {
	w := &v.Words.Clients
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(c.Labels)) {
		labels = append(labels, name+"="+c.Labels[name])
	}
	lastSeen := ""
	if known.Kind == naming.HeartbeatClient || known.Kind == naming.UDPClient {
		lastSeen = v.RecentMoment(known.SeenMs).Relative
	}
	return slices.DeleteFunc([]components.Fact{
		{Name: w.App, Value: who.App},
		{Name: w.SDK, Value: who.SDK},
		{Name: w.Transport, Value: who.Transport},
		{Name: w.State, Value: who.PollState},
		{Name: w.Connected, Value: who.Since.Relative},
		{Name: w.LastSeen, Value: lastSeen},
		{Name: w.Node, Value: who.Node},
		{Name: w.Address, Value: ip},
		{Name: w.Socket, Value: c.Remote},
		{Name: v.Words.Parts.Namespace, Value: v.namespacesOf(c.Tenant, c.Namespaces, namespacesOfServices(known))},
		{Name: w.Tag, Value: c.Tag},
		{Name: w.Labels, Value: strings.Join(labels, ", ")},
		{Name: w.ID, Value: who.ID, Mono: true, CopyText: who.ID},
	}, func(f components.Fact) bool { return f.Value == "" })
}

func (v *view) files(c *clusterquery.ClientDetails, id string) (list views.Subscriptions) {
	number := paging.Number(v.Ctx, "page")
	list.Pager = paging.ShortLinks(v.Request, page.PathClient, url.Values{"id": {id}, "node": {v.Ctx.Query("node")}}, number, len(c.Keys))
	for _, l := range paging.Rows(c.Keys, number) {
		link := views.Link{Href: page.ConfigURL(l.Key, page.TabClients), Name: l.Key.DataID, Detail: v.NamespaceName(l.Key.Namespace) + " / " + l.Key.Group}
		list.Rows = append(list.Rows, views.Subscription{Link: link, Delivery: clientview.Delivery(v.Request, &l)})
	}
	return list
}

func namespacesOfServices(c *naming.ClientState) (ids []string) {
	for _, x := range c.Published {
		ids = append(ids, x.Key.Namespace)
	}
	for _, x := range c.Subscribed {
		ids = append(ids, x.Key.Namespace)
	}
	return ids
}

// maxOthers limits two lists on a client's page: the instances that the client has registered, and the other clients at
// the same IP address.
const maxOthers = 10

// sameAddress returns the other clients with the same IP address. An application that uses HTTP can appear as
// several clients: for polling, for heartbeats and for UDP pushes.
func (v *view) sameAddress(ip, but string) (others views.Links) {
	if ip == "" {
		return others
	}
	add := func(who views.ClientInfo) {
		if len(others.Rows) < maxOthers {
			others.Rows = append(others.Rows, views.Link{Href: who.Href, Name: who.Address, Detail: who.Transport})
			return
		}
		others.All = views.Link{Href: page.PathClients + "?" + url.Values{"ip": {ip}, "all": {"1"}}.Encode(), Name: v.Words.Clients.ShowAll}
	}
	listening, _, _ := v.Ops.Clients.Visible(v.Caller()).Clients(v.Ctx.UserContext(), delivery.ClientFilter{Text: ip}, 1, paging.PerPage)
	for i := range listening {
		if c := &listening[i]; c.IP == ip && c.ID != but {
			add(clientview.Listener(v.Request, &c.Client, c.Connected, c.Node))
		}
	}
	registering, _ := v.Ops.Services.Visible(v.Caller()).Clients(naming.ClientFilter{Text: ip, Unconnected: true,
		Keep: func(c *naming.Client) bool { return c.IP == ip && c.ID != but }}, 0, maxOthers+1)
	for i := range registering {
		add(clientview.Registered(v.Request, &registering[i].Client))
	}
	return others
}

// addServices adds the first instances that a client has registered, and the services that it subscribes to.
func (v *view) addServices(m *views.Client, c *naming.ClientState) {
	for _, p := range c.Published {
		for _, i := range p.Instances {
			if len(m.Instances.Rows) == maxOthers {
				m.Instances.All = views.Link{Href: page.HostURL(i.IP), Name: v.Words.Clients.ShowAll}
				break
			}
			m.Instances.Rows = append(m.Instances.Rows, views.Link{Href: page.InstanceURL(p.Key, i.Of()), Name: i.Of().Address(), Detail: p.Key.Name})
		}
	}
	number := paging.Number(v.Ctx, "services")
	m.Calls.Pager = paging.ShortLinksOf(v.Request, "services", page.PathClient, url.Values{"id": {c.ID}}, number, len(c.Subscribed))
	for _, x := range paging.Rows(c.Subscribed, number) {
		link := views.Link{Href: page.ServiceURL(page.PathService, x.Key), Name: x.Key.Name, Detail: v.NamespaceName(x.Key.Namespace) + " / " + x.Key.Group}
		d := views.Delivery{State: clientview.SubscriberState(v.Request, x.Key, &x.Subscriber), Push: v.RecentMoment(x.PushedMs), Ack: v.RecentMoment(x.AckedMs)}
		if x.Clusters != "" {
			d.Notes = append(d.Notes, i18n.Fill(v.Words.Services.ClusterOf, x.Clusters))
		}
		if !x.InSync && x.Attempts > 1 {
			d.Notes = append(d.Notes, i18n.Fill(v.Words.Clients.Attempts, v.Count(x.Attempts)))
		}
		m.Calls.Rows = append(m.Calls.Rows, views.Subscription{Link: link, Delivery: d})
	}
}

// maxEvents is the maximum number of recent events listed for a client.
const maxEvents = 30

// events returns a client's recent events, newest first.
func (v *view) events(id string) []views.Event {
	if id == "" {
		return nil
	}
	w := activity.TextsIn(v.Words)
	states := map[feed.Kind]components.State{
		feed.ClientConnected: {Kind: "good", Text: w.ClientConnected}, feed.ClientGone: {Kind: "off", Text: w.ClientGone}, feed.ClientBehind: {Kind: "wait", Text: w.ClientBehind},
		feed.ClientLooping: {Kind: "bad", Text: w.ClientLooping}, feed.ClientInSync: {Kind: "good", Text: w.ClientInSync},
	}
	var out []views.Event
	events := v.Ops.Feed.OfClient(v.Caller(), id, feed.Filter{Kinds: []string{"client"}}, maxEvents)
	for i := range events {
		e := &events[i]
		h := views.Event{At: v.RecentMoment(e.AtMs), State: states[e.Kind]}
		if k := (config.Key{Namespace: e.Namespace, Group: e.Group, DataID: e.DataID}); k.DataID != "" {
			h.Href, h.Name = page.ConfigURL(k, page.TabClients), k.DataID
		}
		out = append(out, h)
	}
	return out
}
