package clients

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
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
	"name":      func(a, b *client) int { return strings.Compare(a.App, b.App) },
	"address":   func(a, b *client) int { return a.ip.Compare(b.ip) },
	"sdk":       func(a, b *client) int { return strings.Compare(a.first.SDK, b.first.SDK) },
	"transport": func(a, b *client) int { return strings.Compare(a.first.Transport, b.first.Transport) },
	"connected": func(a, b *client) int { return cmp.Compare(a.first.ConnectedMs, b.first.ConnectedMs) },
	"node":      func(a, b *client) int { return strings.Compare(a.first.Node.DisplayName(), b.first.Node.DisplayName()) },
	"state":     func(a, b *client) int { return cmp.Compare(b.Behind, a.Behind) },
}

// list shows the list of clients. The query parameter "app" limits it to one application, and "ip" to one host. "group"
// and "name" limit it to the clients that subscribe to one service.
func (v *view) list() error {
	w := &v.Words.Clients
	text, transport, state := v.Ctx.Query("text"), v.Ctx.Query("transport"), v.Ctx.Query("state")
	called := naming.Key{Group: v.Ctx.Query("group"), Name: v.Ctx.Query("name")}
	all, missing := v.Ops.Clients.Processes(v.Ctx.UserContext(), v.Caller(), v.Scope())
	title := w.Title
	app, ip := v.Ctx.Query("app"), v.Ctx.Query("ip")
	if ip != "" {
		title = i18n.Fill(w.ClientsOf, ip)
		all = slices.DeleteFunc(all, func(p ops.Process) bool { return p.IP != ip })
	}
	if app != "" {
		title = i18n.Fill(w.ClientsOf, app)
		all = slices.DeleteFunc(all, func(p ops.Process) bool { return p.App != app })
	}
	if called.Name != "" {
		title = i18n.Fill(w.CallersOf, called.Name)
		calls := func(u naming.ServiceUse) bool {
			return u.Subscribed && u.Key.Group == called.Group && u.Key.Name == called.Name
		}
		all = slices.DeleteFunc(all, func(p ops.Process) bool { return !slices.ContainsFunc(p.Services, calls) })
	}
	want := strings.ToLower(strings.TrimSpace(text))
	var found []client
	behind := 0
	for i := range all {
		p := &all[i]
		isBehind := p.Counts().Behind > 0
		if isBehind {
			behind++
		}
		named := want == "" || strings.Contains(strings.ToLower(p.App), want)
		at := slices.IndexFunc(p.Connections, func(c *clusterquery.Connection) bool {
			hasTransport := transport == "" || transport == c.Transport
			return hasTransport && (named || c.Contains(want))
		})
		if at >= 0 && (state != page.StateBehind || isBehind) {
			found = append(found, clientOf(p, p.Connections[at]))
		}
	}
	q := v.ScopeQuery("text", text, "transport", transport, "state", state, "app", app, "ip", ip, "group", called.Group, "name", called.Name)
	order := paging.OrderOf(v.Ctx, page.PathClients, q, slices.Collect(maps.Keys(byClient))...)
	m := views.List{
		Page: v.Frame(title, page.PathClients), Texts: w, Crumbs: v.crumbs(), Transports: page.Select(transport, v.transports()...),
		Filter: views.Filter{
			Texts: w, Action: page.PathClients, Text: text,
			Hidden: [][2]string{{"sort", order.Value()}, {"app", app}, {"ip", ip}, {"group", called.Group}, {"name", called.Name}},
			Select: "state", SelectLabel: w.StateLegend,
			Options: []components.Option{{Text: w.AllStates}, {Value: page.StateBehind, Text: w.NotInSync, Selected: state == page.StateBehind}},
		},
		Empty: components.Empty{Icon: "clients", Title: w.None, Text: w.NoneText, Href: page.PathConnect, Action: w.NoneAction},
	}
	if len(missing) > 0 {
		m.Empty = v.UnknownClients()
	}
	if len(all) > 0 {
		m.Answer = []components.State{{Text: i18n.Fill(w.ConnectedCount, v.ClientCount(ops.CountClients(all), missing))}}
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.NoneFoundText, Href: page.PathClients, Action: w.ShowAll}
	}
	if behind > 0 {
		m.Answer = append(m.Answer, components.State{Kind: "wait", Text: i18n.Fill(w.LackChanges, v.Count(behind))})
	}
	m.Answer = append(m.Answer, v.ClientsCounted()...)
	number := paging.LastPage(paging.Number(v.Ctx, "page"), len(found))
	v.addRows(&m, found, order, number)
	m.Pager = paging.ShortLinks(v.Request, page.PathClients, q, number, len(found))
	m.Live = views.Refresh{URL: v.Here(), IntervalMs: v.PaceByCost(), AlsoSelector: views.AnswerSelector, MissingNodes: v.AbsentNodes(missing)}
	return v.Render(views.ListPage(m))
}

// addRows adds one page of clients to the list. By default, clients that haven't received a change come first.
func (v *view) addRows(m *views.List, list []client, order paging.Order, number int) {
	w, compare := &v.Words.Clients, byClient[cmp.Or(order.By, "state")]
	shown, _ := ranked.Page(slices.Values(list), (number-1)*paging.PerPage, paging.PerPage, func(a, b *client) int {
		if order.Descending {
			a, b = b, a
		}
		return cmp.Or(compare(a, b), strings.Compare(a.App, b.App), a.ip.Compare(b.ip), strings.Compare(a.IP, b.IP))
	})
	providers := v.checkProviders()
	for i := range shown {
		c := &shown[i]
		r := v.row(c)
		r.State = v.state(c.ClientCounts, len(providers.Matches(c.Process)) > 0)
		m.Rows = append(m.Rows, r)
	}
	column := func(name, text string) components.Column { return order.Column(name, text, "") }
	m.Has = views.ColumnsOf(m.Rows)
	m.Columns = append(m.Has.Headings(w, column), column("transport", w.Transport), column("connected", w.Connected))
	if m.AllNamespaces {
		m.Columns = append(m.Columns, components.Column{Text: v.Words.Parts.Namespace})
	}
	m.Columns = append(m.Columns, column("state", w.State))
}

func (v *view) row(c *client) views.ListRow {
	var used, transports []string
	for _, u := range c.Process.Configs {
		used = append(used, u.Key.Namespace)
	}
	for _, u := range c.Services {
		used = append(used, u.Key.Namespace)
	}
	r := views.ListRow{ClientInfo: clientview.Listener(v.Request, &c.first.Client, true, c.first.Node), Namespace: v.namespacesOf(c.first.Tenant, used)}
	for _, t := range v.transports() {
		if slices.ContainsFunc(c.Connections, func(x *clusterquery.Connection) bool { return x.Transport == t.Value }) {
			transports = append(transports, t.Text)
		}
	}
	r.Name, r.Transport = cmp.Or(c.App, r.Address), strings.Join(transports, ", ")
	if c.Copies > 0 {
		r.Copies = i18n.Fill(views.TextsIn(v.Words).Copies, v.Count(c.Copies))
	}
	for _, x := range c.Connections {
		r.SDK = cmp.Or(r.SDK, x.SDK)
	}
	return r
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
