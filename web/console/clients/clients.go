// Package clients implements the console pages for connected clients.
package clients

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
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

// Section is the tab that lists the clients of all applications.
var Section = page.Section{
	Path: page.PathClients, Title: func(w *i18n.Words) string { return w.Clients.Connections },
	Icon: "clients", In: page.PathApplications, Scoped: true, Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathClients, on((*view).list))
	r.Get(page.PathClient, on((*view).detail))
}

type view struct{ *page.Request }

// number formats n, and returns "" for 0.
func (v *view) number(n int) string {
	if n == 0 {
		return ""
	}
	return v.Count(n)
}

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

// state summarizes a client's pending deliveries of configurations and services.
func (v *view) state(n ops.ClientCounts) components.State {
	switch w := &v.Words.Clients; {
	case n.Behind > 0:
		return components.State{Kind: "wait", Text: i18n.Fill(w.BehindCount, v.Count(n.Behind))}
	case n.Unknown > 0:
		return components.State{Kind: "off", Text: w.Unknown}
	case n.Configs+n.Subscribed > 0:
		return components.State{Kind: "good", Text: v.Words.Parts.InSync}
	case n.Instances+n.Offline > 0:
		return components.State{Kind: "good", Text: w.Registered}
	}
	return components.State{Kind: "off", Text: v.Words.Clients.ConnectedNow}
}

// detail shows a client with its subscriptions and recent events.
func (v *view) detail() error {
	w := &v.Words.Clients
	id := v.Ctx.Query("id")
	c, ok, gone := v.Ops.Clients.Visible(v.Caller()).Client(v.Ctx.UserContext(), v.Ctx.Query("node"), id)
	keys := c.Keys
	known, registers := v.Ops.Services.Visible(v.Caller()).Client(v.Ctx.UserContext(), id)
	if registers && (!ok || known.Kind != naming.GRPCClient) { // the client only uses services
		return v.registryDetail(&known, gone)
	}
	if !ok {
		title, text := w.NotConnected, w.NotConnectedText
		if len(gone) > 0 {
			title, text = w.NotFound, w.NotFoundText
		}
		return v.RenderStatus(fiber.StatusNotFound, views.NotConnectedPage(views.NotConnected{
			Page: v.Frame(title, page.PathClients), Texts: w, Text: text,
			Crumbs: []components.Crumb{{Href: page.PathClients, Text: w.Connections}, {Text: id}}, Events: v.events(id),
			Live: views.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm, MissingNodes: v.AbsentNodes(gone)},
		}))
	}
	who := clientview.Listener(v.Request, &c.Client.Client, c.Connected, c.Node)
	pageNo := paging.Number(v.Ctx, "page")
	m := views.Client{
		Page: v.Frame(who.Name, page.PathClients), Texts: w, ServiceTexts: &v.Words.Services, Name: who.Name,
		State: v.state(ops.ClientCounts{Configs: c.Listenings, Behind: c.Behind}), Live: views.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm},
		Crumbs: []components.Crumb{{Href: page.PathClients, Text: w.Connections}, {Text: who.Name}},
		Title:  i18n.Fill(w.ListensFor, v.Count(len(keys))),
		Pager:  paging.ShortLinks(v.Request, page.PathClient, url.Values{"id": {id}, "node": {v.Ctx.Query("node")}}, pageNo, len(keys)), Events: v.events(id),
		Facts: []components.Fact{{Name: w.App, Value: who.App}, {Name: w.SDK, Value: who.SDK}, {Name: w.Transport, Value: who.Transport}},
	}
	fact := func(name, value string) {
		if value != "" {
			m.Facts = append(m.Facts, components.Fact{Name: name, Value: value})
		}
	}
	fact(w.State, who.PollState)
	fact(w.Connected, who.Since.Relative)
	fact(w.Node, who.Node)
	fact(w.Address, c.IP)
	fact(w.Socket, c.Remote)
	fact(w.NamespaceOf, v.namespacesOf(c.Tenant, c.Namespaces, namespacesOfServices(&known)))
	fact(w.Tag, c.Tag)
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(c.Labels)) {
		labels = append(labels, name+"="+c.Labels[name])
	}
	fact(w.Labels, strings.Join(labels, ", "))
	m.Facts = append(m.Facts, components.Fact{Name: w.ID, Value: id, Mono: true, CopyText: id})
	shown := paging.Rows(keys, pageNo)
	for i := range shown {
		r := &shown[i]
		m.Keys = append(m.Keys, views.Key{
			Href: page.ConfigURL(r.Key, page.TabClients), DataID: r.Key.DataID, Group: r.Key.Group,
			Namespace: v.NamespaceName(r.Key.Namespace), Delivery: clientview.Delivery(v.Request, r),
		})
	}
	if registers && len(known.Published)+len(known.Subscribed) > 0 {
		m.Registry = v.registry(&known)
		m.State = v.withProviders(m.State, v.checkProviders(), consumerOf(&known))
		if len(keys) == 0 { // a connection that only uses services
			m.Title = ""
		}
	}
	m.Others, m.MoreOthers = v.sameAddress(c.IP, id)
	return v.Render(views.ClientPage(m))
}

// registryDetail shows a client that only uses services. `gone` lists the nodes that didn't respond. The page warns
// only about the client's own node, because no other node knows the client's subscriptions.
func (v *view) registryDetail(c *naming.ClientState, gone []clusterquery.MissingNode) error {
	gone = slices.DeleteFunc(gone, func(a clusterquery.MissingNode) bool { return a.ID != c.Node })
	w, s := &v.Words.Clients, &v.Words.Services
	who := clientview.Registered(v.Request, &c.Client)
	m := views.Client{
		Page: v.Frame(who.Name, page.PathClients), Texts: w, ServiceTexts: s, Name: who.Name,
		Live: views.Refresh{URL: v.Here(), IntervalMs: page.PaceWarm, MissingNodes: v.AbsentNodes(gone)}, Registry: v.registry(c), Events: v.events(c.ID),
		Crumbs: []components.Crumb{{Href: page.PathClients, Text: w.Connections}, {Text: who.Name}},
		Facts: []components.Fact{{Name: w.App, Value: who.App}, {Name: w.SDK, Value: who.SDK},
			{Name: w.Transport, Value: who.Transport}, {Name: w.Connected, Value: who.Since.Relative}, {Name: w.Address, Value: c.IP}},
	}
	if c.Kind == naming.HeartbeatClient || c.Kind == naming.UDPClient {
		m.Facts = append(m.Facts, components.Fact{Name: w.LastSeen, Value: v.RecentMoment(c.SeenMs).Relative})
	}
	m.Facts = append(m.Facts, components.Fact{Name: w.NamespaceOf, Value: v.namespacesOf(c.Tenant, namespacesOfServices(c))})
	m.Facts = append(m.Facts, components.Fact{Name: s.NodeOf, Value: v.Ops.Nodes.WithNames(c.Node), Title: c.Node}, components.Fact{Name: w.ID, Value: c.ID, Mono: true, CopyText: c.ID})
	m.Others, m.MoreOthers = v.sameAddress(c.IP, c.ID)
	m.Facts = slices.DeleteFunc(m.Facts, func(f components.Fact) bool { return f.Value == "" })
	return v.Render(views.ClientPage(m))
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

// maxOthers is the maximum number of other clients with the same address listed on a page.
const maxOthers = 10

// sameAddress returns the other clients with the same IP address. An application that uses HTTP can appear as
// several clients: for polling, for heartbeats and for UDP pushes. If their number exceeds maxOthers, `more` is a
// link to the complete list.
func (v *view) sameAddress(ip, but string) (others []views.Link, more *views.Link) {
	if ip == "" {
		return nil, nil
	}
	add := func(who views.ClientInfo) {
		if len(others) < maxOthers {
			others = append(others, views.Link{Href: who.Href, Name: who.Address, Detail: who.Transport})
			return
		}
		more = &views.Link{Href: page.PathClients + "?" + url.Values{"text": {ip}, "all": {"1"}}.Encode(), Name: v.Words.Clients.ShowAll}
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
	return others, more
}

// maxInstances is the maximum number of instances listed per service.
const maxInstances = 10

// registry returns the services that a client registers and subscribes to. Both lists share the page number.
func (v *view) registry(c *naming.ClientState) *views.Registry {
	s, q := &v.Words.Services, url.Values{"id": {c.ID}}
	pageNo := paging.Number(v.Ctx, "services")
	r := &views.Registry{
		RegistersTitle: i18n.Fill(s.Registers, v.Count(len(c.Published))), SubscribesTitle: i18n.Fill(s.Subscribes, v.Count(len(c.Subscribed))),
		RegistersPager:  paging.ShortLinksOf(v.Request, "services", page.PathClient, q, pageNo, len(c.Published)),
		SubscribesPager: paging.ShortLinksOf(v.Request, "services", page.PathClient, q, pageNo, len(c.Subscribed)),
	}
	service := func(k naming.Key, path string) views.Service {
		return views.Service{Href: page.ServiceURL(path, k), Name: k.Name, Group: k.Group, Namespace: v.NamespaceName(k.Namespace)}
	}
	for _, p := range paging.Rows(c.Published, pageNo) {
		x := views.RegisteredService{Service: service(p.Key, page.PathService)}
		for _, i := range p.Instances[:min(len(p.Instances), maxInstances)] {
			x.Instances = append(x.Instances, views.Link{Href: page.InstanceURL(p.Key, i.Of()), Name: i.Of().Address()})
		}
		if n := len(p.Instances) - maxInstances; n > 0 {
			x.More = i18n.Fill(s.MetadataMore, v.Count(n))
		}
		r.Registers = append(r.Registers, x)
	}
	for _, x := range paging.Rows(c.Subscribed, pageNo) {
		r.Subscribes = append(r.Subscribes, views.SubscribedService{
			Service: service(x.Key, page.PathSubscribers), State: clientview.SubscriberState(v.Request, x.Key, &x.Subscriber),
			Push: v.RecentMoment(x.PushedMs), Ack: v.RecentMoment(x.AckedMs),
		})
	}
	return r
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
			h.Href, h.Object = page.ConfigURL(k, page.TabClients), k.DataID
		}
		out = append(out, h)
	}
	return out
}
