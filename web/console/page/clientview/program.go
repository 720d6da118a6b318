package clientview

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	// maxLinks limits the lists of a program's instances, and of the other clients at its address.
	maxLinks = 10
	// maxEvents is the maximum number of recent events listed for a connection.
	maxEvents = 30
)

// connection is what the ledger and the registry know of one client. Either part can be empty.
type connection struct {
	views.ClientInfo
	ip, node string
	listener clusterquery.ClientDetails
	registry naming.ClientState
}

// Program is a client, together with the other connections that certainly belong to it.
type Program struct {
	ops.Neighbors
	r *page.Request
	// connections starts with the one that was asked for.
	connections []connection
}

// FindProgram returns the program of a connection. The node may be "". If the connection is unknown or hidden, it returns nil
// and the nodes that didn't respond.
func FindProgram(r *page.Request, node, id string) (*Program, []clusterquery.MissingNode) {
	first, found, missing := findConnection(r, node, id)
	if !found {
		return nil, missing
	}
	p := &Program{r: r, connections: []connection{first}}
	p.Neighbors = r.Ops.Clients.Neighbors(r.Ctx.UserContext(), r.Caller(), first.ip, first.node, id)
	for _, x := range p.Own {
		if c, found, _ := findConnection(r, x.Node.ID, x.ID); found {
			p.connections = append(p.connections, c)
		}
	}
	return p, p.Missing
}

func findConnection(r *page.Request, node, id string) (c connection, found bool, missing []clusterquery.MissingNode) {
	ctx := r.Ctx.UserContext()
	listener, listens, missing := r.Ops.Clients.Visible(r.Caller()).Client(ctx, node, id)
	registry, found, silent := r.Ops.Services.Visible(r.Caller()).Client(ctx, id)
	c.registry, missing = registry, clusterquery.JoinMissing(missing, silent)
	switch {
	case found && (!listens || c.registry.Kind != naming.GRPCClient):
		c.ClientInfo, c.ip, c.node = Registered(r, &c.registry.Client), c.registry.IP, c.registry.Node
		c.Node = r.Ops.Nodes.WithNames(c.registry.Node)
		c.listener.Tenant, c.listener.Remote = c.registry.Tenant, c.registry.Remote
	case listens:
		c.ClientInfo, c.ip, c.node = Listener(r, &listener.Client.Client, listener.Connected, listener.Node), listener.IP, listener.Node.ID
		c.listener = listener
	}
	return c, found || listens, missing
}

// IP returns the address that the program reports.
func (p *Program) IP() string { return p.connections[0].ip }

// Info describes the connection that was asked for, with the name of the program's application.
func (p *Program) Info() views.ClientInfo {
	info := p.connections[0].ClientInfo
	info.Name = cmp.Or(p.App, info.Name)
	return info
}

// Namespaces returns the IDs of the namespaces that the program uses, sorted. The namespace that it reports is often missing or
// wrong, so it counts only if the program uses none.
func (p *Program) Namespaces() (ids []string) {
	for i := range p.connections {
		c := &p.connections[i]
		ids = append(ids, c.listener.Namespaces...)
		for _, x := range c.registry.Published {
			ids = append(ids, x.Key.Namespace)
		}
		for _, x := range c.registry.Subscribed {
			ids = append(ids, x.Key.Namespace)
		}
	}
	if tenant := p.connections[0].listener.Tenant; len(ids) == 0 && tenant != "" {
		return []string{tenant}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Instances links to the first instances that the program has registered.
func (p *Program) Instances() (list views.Links) {
	var published []naming.Published
	for i := range p.connections {
		published = append(published, p.connections[i].registry.Published...)
	}
	p.addInstances(&list, published)
	return list
}

// PossibleInstances links to the first instances of the connections that may belong to the program.
func (p *Program) PossibleInstances() (list views.Links) {
	if !p.Unclear {
		return list
	}
	for _, x := range p.Others[:min(len(p.Others), maxLinks)] {
		if p.App == "" || x.Application == p.App {
			c, _, _ := p.r.Ops.Services.Visible(p.r.Caller()).Client(p.r.Ctx.UserContext(), x.ID) // every node knows the instances
			p.addInstances(&list, c.Published)
		}
	}
	return list
}

// addInstances adds one link for each address of a program, however many services it has registered there.
func (p *Program) addInstances(list *views.Links, published []naming.Published) {
	isListed := make(map[[2]string]bool)
	for _, x := range published {
		for _, i := range x.Instances {
			address := [2]string{x.Key.Namespace, i.Of().Address()}
			if isListed[address] {
				continue
			}
			isListed[address] = true
			if len(list.Rows) == maxLinks {
				list.All = views.Link{Href: page.HostURL(i.IP), Name: p.r.Words.Clients.ShowAll}
				return
			}
			list.Rows = append(list.Rows, views.Link{Href: page.InstanceURL(x.Key, i.Of()), Name: i.Of().Address(), Detail: x.Key.Name})
		}
	}
}

// addConnections adds the facts of each connection, and the other clients at the address.
func (p *Program) addConnections(m *views.Program) {
	for i := range p.connections {
		m.Connections = append(m.Connections, p.factsOf(&p.connections[i]))
	}
	m.OtherCount = p.r.Count(len(p.Others))
	for _, x := range p.Others[:min(len(p.Others), maxLinks)] {
		link := views.Link{Href: URL(p.r, x.ID, x.Node), Name: cmp.Or(x.Application, p.r.Words.Clients.NoApp), Detail: x.Remote}
		m.Others.Rows = append(m.Others.Rows, link)
	}
	if len(p.Others) > maxLinks {
		query := url.Values{"ip": {p.IP()}, "all": {"1"}}
		m.Others.All = views.Link{Href: page.PathClients + "?" + query.Encode(), Name: p.r.Words.Clients.ShowAll}
	}
}

func (p *Program) factsOf(c *connection) []components.Fact {
	w := &p.r.Words.Clients
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(c.listener.Labels)) {
		labels = append(labels, name+"="+c.listener.Labels[name])
	}
	purpose := w.Transport
	if len(c.listener.Keys) > 0 {
		purpose = w.Configs
	} else if len(c.registry.Published)+len(c.registry.Subscribed) > 0 {
		purpose = p.r.Words.Services.Title
	}
	var seen components.Moment
	if c.registry.Kind == naming.HeartbeatClient || c.registry.Kind == naming.UDPClient {
		seen = p.r.RecentMoment(c.registry.SeenMs)
	}
	return WithValues([]components.Fact{
		{Name: purpose, Value: c.Transport},
		{Name: w.State, Value: c.PollState},
		{Name: w.Connected, Value: c.Since.Relative, Title: c.Since.Local},
		{Name: w.LastSeen, Value: seen.Relative, Title: seen.Local},
		{Name: w.Node, Value: c.Node},
		{Name: w.Socket, Value: c.listener.Remote},
		{Name: w.App, Value: process.AppName(cmp.Or(c.listener.App, c.registry.App))},
		{Name: w.SDK, Value: c.SDK},
		{Name: w.Tag, Value: c.listener.Tag},
		{Name: w.Labels, Value: strings.Join(labels, ", "), Mono: true},
		{Name: w.ID, Value: c.ID, Mono: true, CopyText: c.ID},
	})
}

// WithValues returns the facts that have a value.
func WithValues(facts []components.Fact) []components.Fact {
	return slices.DeleteFunc(facts, func(f components.Fact) bool { return f.Value == "" })
}

// Events returns the recent events of the program's connections, newest first.
func (p *Program) Events() (list []views.Event) {
	for i := range p.connections {
		list = append(list, Events(p.r, p.connections[i].ID)...)
	}
	SortEvents(list)
	return slices.Compact(list) // a program opens its connections at the same time
}

// SortEvents puts the newest events first. Those of the same second keep their order.
func SortEvents(list []views.Event) {
	slices.SortStableFunc(list, func(a, b views.Event) int { return strings.Compare(b.At.Absolute, a.At.Absolute) })
}

// Events returns the recent events of a connection, newest first. The connection may be gone.
func Events(r *page.Request, id string) (list []views.Event) {
	if id == "" {
		return nil
	}
	w, parts := views.TextsIn(r.Words), &r.Words.Parts
	states := map[feed.Kind]components.State{
		feed.ClientConnected: {Kind: "good", Text: w.EventConnected},
		feed.ClientGone:      {Kind: "off", Text: w.EventGone},
		feed.ClientBehind:    {Kind: "wait", Text: parts.Behind},
		feed.ClientLooping:   {Kind: "bad", Text: parts.Looping},
		feed.ClientInSync:    {Kind: "good", Text: parts.InSync},
	}
	events := r.Ops.Feed.OfClient(r.Caller(), id, feed.Filter{Kinds: []string{"client"}}, maxEvents)
	for i := range events {
		e := &events[i]
		row := views.Event{At: r.RecentMoment(e.AtMs), State: states[e.Kind]}
		if k := (config.Key{Namespace: e.Namespace, Group: e.Group, DataID: e.DataID}); k.DataID != "" {
			row.Href, row.Name = page.ConfigURL(k, page.TabClients), k.DataID
		} else if e.Kind == feed.ClientConnected && r.Ops.Nodes.Clustered() {
			row.Name = i18n.Fill(w.ToNode, r.Ops.Nodes.WithNames(e.Node))
		}
		list = append(list, row)
	}
	return list
}
