package services

import (
	"cmp"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// Values of the query parameter "state".
const (
	onlyOnline     = "healthy"
	onlyUnhealthy  = "unhealthy"
	onlyOffline    = "offline"
	onlyOverridden = "overridden"
)

// manyInstances is the number of instances above which an application's page shows a filter. It is also the maximum
// number of clients that the page lists.
const manyInstances = 12

// sortedInstance is an instance with the values by which the table is sorted.
type sortedInstance struct {
	*ops.AppInstance
	ip      netip.Addr
	urgency int
}

// byInstance compares instances for each sortable column.
var byInstance = map[string]func(a, b sortedInstance) int{
	"name": func(a, b sortedInstance) int {
		return cmp.Or(a.ip.Compare(b.ip), strings.Compare(a.IP, b.IP), a.Port-b.Port, a.Services[0].Key.Compare(b.Services[0].Key))
	},
	"state":  func(a, b sortedInstance) int { return b.urgency - a.urgency },
	"weight": func(a, b sortedInstance) int { return cmp.Compare(a.Services[0].Weight, b.Services[0].Weight) },
}

// parseIP returns the value by which addresses are sorted, so that 10.0.0.2 precedes 10.0.0.10. Host names come first.
func parseIP(ip string) netip.Addr {
	parsed, _ := netip.ParseAddr(strings.Trim(ip, "[]"))
	return parsed
}

// instanceTable builds the tables of an application's instances and clients.
type instanceTable struct {
	*view
	entry
	deliveries
	// names has the short names of the services; see shortNames.
	names map[naming.Key]string
}

// addInstances adds two tables to the page of an application or service: its instances, and its clients that have
// registered no instance.
func (v *view) addInstances(m *views.Application, e entry, names map[naming.Key]string) {
	t := instanceTable{v, e, newDeliveries(v.Request, e.Application), names}
	if len(e.Fleet) > 0 {
		t.addInstances(m)
	}
	t.addClients(&m.Clients)
}

// urgency is the higher, the more an instance needs attention. It is 0 if the instance's row has nothing to report.
func (t *instanceTable) urgency(i *ops.AppInstance) int {
	const offline, lacksChange = 1, 2
	switch p := t.processOf(i); {
	case i.State > ops.InstanceOnline:
		return lacksChange + int(i.State)
	case i.State == ops.InstanceOffline:
		return offline
	case p != nil && p.LacksChange():
		return lacksChange
	}
	return 0
}

func (t *instanceTable) addInstances(m *views.Application) {
	w, table, all := &t.Words.Services, &m.Instances, t.Fleet
	table.Count, table.Has.Namespace = t.Count(len(all)), t.Scope() == ""
	firstCluster := all[0].Services[0].Cluster
	table.Has.Cluster = slices.ContainsFunc(all, func(i *ops.AppInstance) bool { return i.Services[0].Cluster != firstCluster })
	if t.isService && len(t.names) > 1 {
		table.Note = m.Texts.WholeInstances
	}

	text, state, cluster := strings.TrimSpace(t.Ctx.Query("text")), t.Ctx.Query("state"), t.Ctx.Query("cluster")
	path, q := page.PathApplication, t.ScopeQuery("name", t.Name)
	if t.key.Name != "" {
		path, q = page.PathService, url.Values{"ns": {t.key.Namespace}, "group": {t.key.Group}, "name": {t.key.Name}}
	}
	order := paging.OrderOf(t.Ctx, path, q, slices.Collect(maps.Keys(byInstance))...)
	if len(all) > manyInstances || text+state != "" {
		states := options(state, "", w.AnyState, onlyOnline, w.Online, onlyUnhealthy, w.Unhealthy, onlyOffline, w.Offline, onlyOverridden, w.Overridden)
		m.Filter = views.Filter{Action: path, Label: w.FilterInstances, Text: text, Choices: []views.Select{{Name: "state", Label: w.State, Options: states}}}
		for _, name := range slices.Sorted(maps.Keys(q)) {
			m.Filter.Hidden = append(m.Filter.Hidden, [2]string{name, q.Get(name)})
		}
	}
	q["text"], q["state"], q["cluster"] = []string{text}, []string{state}, []string{cluster}
	found := make([]sortedInstance, 0, len(all))
	for _, i := range all {
		if isInCluster(i, cluster) && isInState(i, state) && t.instanceContains(i, text) {
			found = append(found, sortedInstance{i, parseIP(i.IP), t.urgency(i)})
		}
	}
	if len(found) == 0 {
		table.None = w.NoInstanceFound
		return
	}
	slices.SortFunc(found, byInstance["name"])
	if order.By == "" {
		slices.SortStableFunc(found, byInstance["state"])
	}
	paging.SortBy(order, found, byInstance)
	number := paging.Number(t.Ctx, "page")
	table.Pager = paging.ShortLinks(t.Request, path, q, number, len(found))

	var shown []*ops.AppInstance
	for _, i := range paging.Rows(found, number) {
		shown = append(shown, i.AppInstance)
	}
	table.Rows = t.rows(shown)
	m.Bulk = t.bulk()
	table.Has.Actions = m.Bulk != nil
	table.Columns = slices.DeleteFunc([]components.Column{
		order.Column("name", w.Address, ""), order.Column("state", w.State, ""),
		{Text: t.Words.Parts.Namespace, Class: "place", Omitted: !table.Has.Namespace},
		{Text: w.Cluster, Class: "place", Omitted: !table.Has.Cluster},
		{Text: w.Since, Class: "moment"}, order.Column("weight", w.Weight, "number"),
		{Text: t.Words.Clients.Actions, Class: "act silent", Omitted: !table.Has.Actions},
	}, func(c components.Column) bool { return c.Omitted })
}

// bulk returns the form for the ticked instances, or nil if the user may change none of the services.
func (t *instanceTable) bulk() *views.Bulk {
	at := slices.IndexFunc(t.Provides, t.canWrite)
	if at < 0 {
		return nil
	}
	hidden := keyFields(t.Provides[at], [2]string{"back", t.Here()})
	return &views.Bulk{Form: views.Form{Action: pathInstances, CSRF: t.CSRF(), Hidden: hidden}, DrainAction: pathInstancesDrain}
}

func isInCluster(i *ops.AppInstance, cluster string) bool {
	return cluster == "" || slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return r.Cluster == cluster })
}

func isInState(i *ops.AppInstance, state string) bool {
	switch state {
	case onlyOnline:
		return i.State == ops.InstanceOnline
	case onlyUnhealthy:
		return i.State >= ops.InstanceUnknown
	case onlyOffline:
		return i.CountIn(ops.InstanceOffline, ops.InstanceDraining) > 0
	case onlyOverridden:
		return slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return r.Override != nil })
	}
	return true
}

// instanceContains searches the address, the cluster and the metadata. On the page of a service, these are the service's own.
func (t *instanceTable) instanceContains(i *ops.AppInstance, text string) bool {
	if text == "" {
		return true
	}
	r := t.shownService(i)
	inMetadata := func(p naming.Pair) bool { return containsFold(text, p.Key+"="+p.Value) }
	return containsFold(text, r.Of().String(), r.IP) || slices.ContainsFunc(t.Ops.Services.Hide(r.Metadata), inMetadata)
}

// shownService returns the registration whose details an instance's row leads to.
func (t *instanceTable) shownService(i *ops.AppInstance) *ops.Registration {
	if t.isService {
		return i.In(t.Provides[0], "")
	}
	return i.Main()
}

// addClients lists up to manyInstances clients of the application that have registered no instance. Clients that haven't
// received a change come first.
func (t *instanceTable) addClients(table *views.Table) {
	var lacking, others []*ops.Process
	var count int
	for _, p := range t.Clients {
		switch {
		case p.HasInstance():
			continue
		case p.LacksChange():
			lacking = append(lacking, p)
		default:
			others = append(others, p)
		}
		count += p.Clients()
	}
	byAddress := func(a, b *ops.Process) int {
		return cmp.Or(parseIP(a.IP).Compare(parseIP(b.IP)), strings.Compare(a.IP, b.IP))
	}
	slices.SortFunc(lacking, byAddress)
	slices.SortFunc(others, byAddress)
	list := append(lacking, others...)
	table.Count = t.Count(count)
	if len(list) > manyInstances {
		list, table.All = list[:manyInstances], t.clientsURL(t.Name)
	}
	for _, p := range list {
		c := p.Connections[0]
		r := views.Instance{Href: clientview.URL(t.Request, c.ID, c.Node), Name: p.IP}
		r.Parts = append([]components.State{{Kind: "good", Text: t.Words.Clients.ConnectedNow}}, t.deliveryOf(p)...)
		if p.Clients() > 1 {
			r.Parts[0].Text += " · " + i18n.Fill(views.TextsIn(t.Words).Clients, t.Count(p.Clients()))
		}
		table.Rows = append(table.Rows, r)
	}
	table.Columns = []components.Column{{Text: t.Words.Services.Address}, {Text: t.Words.Services.State}}
}
