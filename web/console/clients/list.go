package clients

import (
	"cmp"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/ranked"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// client is a process in a list. `first` is the connection that its row shows.
type client struct {
	*ops.Process
	ops.ClientCounts
	first *clusterquery.Connection
	ip    netip.Addr
}

func clientOf(p *ops.Process, first *clusterquery.Connection) client {
	ip, _ := netip.ParseAddr(p.IP) // an invalid address comes first
	return client{p, p.Counts(), first, ip}
}

// byClient compares clients for each sortable column.
var byClient = map[string]func(a, b *client) int{
	"name":       func(a, b *client) int { return strings.Compare(a.App, b.App) },
	"address":    func(a, b *client) int { return a.ip.Compare(b.ip) },
	"sdk":        func(a, b *client) int { return strings.Compare(a.first.SDK, b.first.SDK) },
	"transport":  func(a, b *client) int { return strings.Compare(a.first.Transport, b.first.Transport) },
	"connected":  func(a, b *client) int { return cmp.Compare(a.first.ConnectedMs, b.first.ConnectedMs) },
	"node":       func(a, b *client) int { return strings.Compare(a.first.Node.Name, b.first.Node.Name) },
	"listens":    func(a, b *client) int { return cmp.Compare(len(a.Process.Configs), len(b.Process.Configs)) },
	"registers":  func(a, b *client) int { return cmp.Compare(a.Instances+a.Offline, b.Instances+b.Offline) },
	"subscribes": func(a, b *client) int { return cmp.Compare(a.Subscribed, b.Subscribed) },
	// Clients with problems come first.
	"state": func(a, b *client) int {
		return cmp.Or(cmp.Compare(b.Instances-b.Healthy, a.Instances-a.Healthy), cmp.Compare(b.Behind, a.Behind))
	},
}

// list shows all clients.
func (v *view) list() error {
	w := &v.Words.Clients
	text, transport, state := v.Ctx.Query("text"), v.Ctx.Query("transport"), v.Ctx.Query("state")
	all, missing := v.Ops.Clients.Processes(v.Ctx.UserContext(), v.Caller(), v.Scope())
	want := strings.ToLower(strings.TrimSpace(text))
	var found []client
	var total ops.ClientCounts
	connections := 0
	for i := range all {
		p := &all[i]
		total.Add(p)
		connections += len(p.Connections)
		named := want == "" || strings.Contains(strings.ToLower(p.App), want)
		if j := slices.IndexFunc(p.Connections, func(c *clusterquery.Connection) bool {
			return (transport == "" || transport == c.Transport) && (named || c.Contains(want))
		}); j >= 0 && (state != page.StateBehind || p.Counts().Behind > 0) {
			found = append(found, clientOf(p, p.Connections[j]))
		}
	}
	m := views.List{
		Page: v.Frame(w.Connections, page.PathClients), Texts: w,
		Table: v.table(found, page.PathClients, v.ScopeQuery("text", text, "transport", transport, "state", state)),
		Live:  views.Refresh{URL: v.Here(), IntervalMs: v.pace(), AlsoSelector: "#figures", MissingNodes: v.AbsentNodes(missing)},
		Figures: []components.Figure{
			{Label: w.Title, Value: v.Count(len(all))}, {Label: w.Connections, Value: v.Count(connections)}, {Label: w.FigureKeys, Value: v.Count(total.Configs + total.Subscribed)},
			{Label: w.FigureBehind, Value: v.Count(total.Behind)}, {Label: w.FigureLooping, Value: v.Count(total.Looping), Bad: total.Looping > 0},
		},
		Filter: views.Filter{
			Texts: w, Action: page.PathClients, Text: text, Hidden: [][2]string{{"sort", v.Ctx.Query("sort")}},
			Select: "transport", SelectLabel: w.Transport, Options: page.Select(transport, v.transports()...),
			MoreName: "state", MoreLabel: w.StateLegend,
			More: []components.Option{{Text: w.AllStates}, {Value: page.StateBehind, Text: w.NotInSync, Selected: state == page.StateBehind}},
		},
		Empty: components.Empty{Icon: "clients", Title: w.None, Text: w.NoneText, Href: page.PathConnect, Action: w.NoneAction},
	}
	if text+transport+state != "" {
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.NoneFoundText, Href: page.PathClients, Action: w.ShowAll}
	}
	return v.Render(views.ListPage(m))
}

// pace returns the refresh interval of a page, which grows with the time that the request has taken.
func (v *view) pace() string {
	return strconv.FormatInt(min(max(3000, 20*v.Clock.Now().Sub(v.Now).Milliseconds()), 60_000), 10)
}

// table returns the requested page of a list of clients. By default, those with problems come first.
func (v *view) table(list []client, path string, q url.Values) (t views.Table) {
	w, order := &v.Words.Clients, paging.OrderOf(v.Ctx, path, q, slices.Collect(maps.Keys(byClient))...)
	column, descending := strings.CutPrefix(cmp.Or(order.Value(), "state"), "-")
	number, compare := paging.LastPage(paging.Number(v.Ctx, "page"), len(list)), byClient[column]
	shown, _ := ranked.Page(slices.Values(list), (number-1)*paging.PerPage, paging.PerPage, func(a, b *client) int {
		if descending {
			a, b = b, a
		}
		return cmp.Or(compare(a, b), strings.Compare(a.App, b.App), a.ip.Compare(b.ip), strings.Compare(a.IP, b.IP))
	})
	providers := v.checkProviders()
	for i := range shown {
		r := v.row(&shown[i])
		r.State = v.withProviders(r.State, providers, shown[i].Process)
		if r.State.Kind == "good" && r.Health.Kind == "bad" { // being in sync is no good news then
			r.State.Kind = "off"
		}
		t.Rows = append(t.Rows, r)
		t.Has.Namespace = t.Has.Namespace || v.Scope() == "" || r.Namespace != v.NamespaceName(v.Scope())
		t.Has.Listens, t.Has.Registers, t.Has.Subscribes = t.Has.Listens || r.Listens != "", t.Has.Registers || r.Registers != "", t.Has.Subscribes || r.Subscribes != ""
	}
	t.Pager = paging.ShortLinks(v.Request, path, q, number, len(list))
	has := views.ColumnsOf(t.Rows)
	for _, c := range []struct {
		shown             bool
		name, text, class string
	}{
		{true, "name", w.Client, ""}, {has.Address, "address", w.Address, ""}, {has.SDK, "sdk", w.SDK, ""},
		{has.Connection, "transport", w.Transport, ""}, {has.Connection, "connected", w.Since, ""}, {has.Node, "node", w.Node, ""},
		{t.Has.Namespace, "", w.NamespaceOf, ""}, {t.Has.Listens, "listens", w.Listens, "number"}, {t.Has.Registers, "registers", w.Registers, "number"},
		{t.Has.Subscribes, "subscribes", w.Subscribes, "number"}, {true, "state", w.State, ""},
	} {
		switch {
		case c.shown && c.name != "":
			t.Columns = append(t.Columns, order.Column(c.name, c.text, c.class))
		case c.shown:
			t.Columns = append(t.Columns, components.Column{Text: c.text})
		}
	}
	return t
}

func (v *view) row(c *client) views.ListRow {
	var used, transports []string
	for _, u := range c.Process.Configs {
		used = append(used, u.Key.Namespace)
	}
	for _, u := range c.Services {
		used = append(used, u.Key.Namespace)
	}
	r := views.ListRow{
		ClientInfo: clientview.Listener(v.Request, &c.first.Client, true, c.first.Node), Namespace: v.namespacesOf(c.first.Tenant, used),
		Listens: v.number(len(c.Process.Configs)), Registers: v.number(c.Instances + c.Offline), Subscribes: v.number(c.Subscribed),
		State: v.state(c.ClientCounts), Health: v.health(c.Instances, c.Healthy, c.Offline),
	}
	for _, t := range v.transports() {
		if slices.ContainsFunc(c.Connections, func(x *clusterquery.Connection) bool { return x.Transport == t.Value }) {
			transports = append(transports, t.Text)
		}
	}
	if r.Name, r.Transport, r.PollState = cmp.Or(c.App, r.Address), strings.Join(transports, ", "), ""; len(c.Connections) > 1 {
		r.Connections = i18n.Fill(v.Words.Clients.ConnectionCount, v.Count(len(c.Connections)))
	}
	for _, x := range c.Connections {
		r.SDK = cmp.Or(r.SDK, x.SDK)
	}
	if c.Unknown > 0 {
		r.Health = components.State{}
	}
	return r
}

// health describes instances. It returns the zero State if there are none.
func (v *view) health(online, healthy, offline int) components.State {
	switch w := &v.Words.Clients; {
	case online+offline == 0:
		return components.State{}
	case online == 0:
		return components.State{Kind: "off", Text: w.Offline}
	case healthy < online:
		return components.State{Kind: "bad", Text: i18n.Fill(w.HealthyOf, v.Count(healthy), v.Count(online))}
	}
	return components.State{Kind: "good", Text: i18n.Fill(v.Words.Clients.HealthyOf, v.Count(healthy), v.Count(online))}
}

// transports returns the options of the transport filter.
func (v *view) transports() []components.Option {
	w := &v.Words.Clients
	options := []components.Option{{Text: w.AllTransports}, {Value: delivery.GRPC, Text: w.GRPC}, {Value: delivery.HTTP, Text: w.HTTP}}
	for _, kind := range []naming.ClientKind{naming.HeartbeatClient, naming.UDPClient, naming.PersistentClient} {
		options = append(options, components.Option{Value: kind.String(), Text: clientview.Transport(v.Request, kind)})
	}
	return options
}
