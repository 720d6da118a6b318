package services

import (
	"cmp"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// Values of the query parameter "state".
const (
	onlyOnline     = "healthy"
	onlyUnhealthy  = "unhealthy"
	onlyOffline    = "offline"
	onlyOverridden = "overridden"
)

const (
	// manyInstances is the number of instances above which an application's page shows a filter. It is also the maximum
	// number of clients that the page lists.
	manyInstances = 12
)

// byInstance compares instances for each sortable column.
var byInstance = map[string]func(a, b *ops.AppInstance) int{
	"name": func(a, b *ops.AppInstance) int { return compareAddresses(a.Main().Instance, b.Main().Instance) },
	"state": func(a, b *ops.AppInstance) int {
		return cmp.Compare(b.State, a.State)
	},
	"weight": func(a, b *ops.AppInstance) int { return cmp.Compare(a.Main().Weight, b.Main().Weight) },
}

// compareAddresses sorts IP addresses by their value, so that 10.0.0.2 precedes 10.0.0.10. Host names come first.
func compareAddresses(a, b *naming.Instance) int {
	x, _ := netip.ParseAddr(strings.Trim(a.IP, "[]"))
	y, _ := netip.ParseAddr(strings.Trim(b.IP, "[]"))
	return cmp.Or(x.Compare(y), strings.Compare(a.IP, b.IP), cmp.Compare(a.Port, b.Port))
}

// instanceTable builds the tables of an application's instances and clients.
type instanceTable struct {
	*view
	entry
	// ownFiles has the application's main configuration in each namespace; see ownFile.
	ownFiles map[string]config.Key
	// revisions caches which revision of a main configuration each outdated client has, by configuration and connection ID.
	revisions map[config.Key]map[string]uint64
}

// addInstances adds two tables to the page of an application or service: its instances, and its clients that have
// registered no instance.
func (v *view) addInstances(m *views.Application, e entry, f *fleet) {
	t := instanceTable{v, e, make(map[string]config.Key), make(map[config.Key]map[string]uint64)}
	for _, k := range e.Files {
		if _, known := t.ownFiles[k.Namespace]; !known {
			t.ownFiles[k.Namespace] = v.ownFile(e.Name, k.Namespace, e.Files)
		}
	}
	maps.DeleteFunc(t.ownFiles, func(_ string, k config.Key) bool { return k.DataID == "" })
	if all := slices.Clone(e.Fleet); len(all) > 0 {
		t.addInstances(m, all)
	}
	t.addClients(&m.Clients)
}

func (t *instanceTable) addInstances(m *views.Application, all []*ops.AppInstance) {
	w, table := &t.Words.Services, &m.Instances
	table.Has.Port = true
	table.Has.Namespace = t.Scope() == ""
	table.Has.Cluster = slices.ContainsFunc(all, func(i *ops.AppInstance) bool { return i.Main().Cluster != all[0].Main().Cluster })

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
	found := slices.DeleteFunc(all, func(i *ops.AppInstance) bool {
		main := i.Main()
		return main.Cluster != cmp.Or(cluster, main.Cluster) || !t.isInState(i, state) || !t.instanceContains(main.Instance, text)
	})
	if len(found) == 0 {
		table.None = w.NoInstanceFound
	}
	slices.SortStableFunc(found, byInstance["name"])
	// If the table has several pages, it is sorted by state, so that failing instances come first.
	if len(found) > paging.PerPage {
		slices.SortStableFunc(found, byInstance["state"])
	}
	paging.SortBy(order, found, byInstance)
	number := paging.Number(t.Ctx, "page")
	table.Pager = paging.ShortLinks(t.Request, path, q, number, len(found))

	changeable := t.addForm(m)
	t.addRows(table, paging.Rows(found, number), changeable)
	table.Columns = []components.Column{order.Column("name", w.Address, ""), {Text: w.Port}, order.Column("weight", w.Weight, "")}
	table.Columns = appendColumn(table.Columns, table.Has.Namespace, t.Words.Parts.Namespace)
	table.Columns = appendColumn(table.Columns, table.Has.Cluster, w.Cluster)
	table.Columns = appendColumn(table.Columns, table.Has.File, t.fileHeading())
	table.Columns = append(table.Columns, order.Column("state", w.State, ""))
	if table.Has.Actions = m.Form != nil; table.Has.Actions {
		table.Columns = append(table.Columns, clients.ActionsColumn(t.Words))
	}
}

// addForm adds the form for actions on instances, and returns the namespaces in which the user may change all services.
func (t *instanceTable) addForm(m *views.Application) (changeable map[string]bool) {
	changeable = make(map[string]bool)
	for _, k := range t.Provides {
		others, isSeen := changeable[k.Namespace]
		changeable[k.Namespace] = (others || !isSeen) && t.canWrite(k)
	}
	at := slices.IndexFunc(t.Provides, func(k naming.Key) bool { return changeable[k.Namespace] })
	if at < 0 {
		return nil
	}
	hidden := keyFields(t.Provides[at], [2]string{"back", t.Here()})
	m.Form = &views.Form{Action: pathInstances, CSRF: t.CSRF(), Hidden: hidden, Fields: t.rampFields()}
	return changeable
}

func (v *view) readerOf(i *ops.AppInstance) ops.Service {
	// The second result, which says whether the user may read the service, is ignored. The listed instances come only
	// from services that the user may read.
	service, _ := v.Ops.Services.Visible(v.Caller()).Service(i.Main().Key)
	return service
}

func (v *view) isInState(i *ops.AppInstance, state string) bool {
	switch state {
	case onlyOnline:
		return i.State == ops.InstanceOnline
	case onlyUnhealthy:
		return i.State >= ops.InstanceUnknown
	case onlyOffline:
		return i.CountIn(ops.InstanceOffline) > 0
	case onlyOverridden:
		return slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return r.Override != nil })
	}
	return true
}

func (v *view) instanceContains(i *naming.Instance, text string) bool {
	inMetadata := func(p naming.Pair) bool { return containsFold(text, p.Key+"="+p.Value) }
	return text == "" || containsFold(text, i.Of().String(), i.IP) || slices.ContainsFunc(v.Ops.Services.Hide(i.Metadata), inMetadata)
}

// diagnose returns the diagnosis of each instance in the list. It queries the nodes once per service, and not once per instance.
func (v *view) diagnose(list []*ops.AppInstance) []naming.Diagnosis {
	rows := make(map[naming.Key][]int)
	for n := range list {
		rows[list[n].Main().Key] = append(rows[list[n].Main().Key], n)
	}
	all := make([]naming.Diagnosis, len(list))
	for _, numbers := range rows {
		var ids []naming.InstanceID
		for _, n := range numbers {
			ids = append(ids, list[n].Main().Of())
		}
		for at, why := range v.readerOf(list[numbers[0]]).Diagnose(v.Ctx.UserContext(), ids...) {
			all[numbers[at]] = why
		}
	}
	return all
}

func (t *instanceTable) addRows(table *views.Table, list []*ops.AppInstance, changeable map[string]bool) {
	w, processes := &t.Words.Services, t.ByConnection()
	for n, why := range t.diagnose(list) {
		instance, i := list[n], list[n].Main()
		id := i.Of()
		r := views.Instance{
			ID: registrationRowID(i), Href: page.InstanceURL(i.Key, id), Name: id.Address(), IP: strings.Trim(id.IP, "[]"), Port: strconv.Itoa(id.Port),
			Cluster: id.Cluster, Pearl: serviceview.Pearl(instance.State), Weight: formatFloat(i.Weight),
		}
		if table.Has.Namespace {
			r.Namespace = t.NamespaceName(i.Key.Namespace)
		}
		if why.Registered != nil && why.Registered.Weight != i.Weight {
			r.WeightHint = i18n.Fill(w.RegisteredWeight, formatFloat(why.Registered.Weight))
		}
		r.State, r.Note = t.instanceState(instance, &why, t.Checked)
		if left := t.Ops.Services.CallsLeft(why.Override); left > 0 && instance.State == ops.InstanceOffline {
			r.Note = t.callsLeftText(left)
		}
		if p := processes[why.ClientID]; p != nil {
			t.addDelivery(table, &r, p, i.Key.Namespace)
		}
		switch {
		case !changeable[i.Key.Namespace]:
		case instance.CountIn(ops.InstanceOffline) > 0:
			r.Action, r.Button, r.Label = doOnline, w.TakeOnline, i18n.Fill(w.TakeOnlineOf, r.Name)
		default:
			r.Action, r.Button, r.Label = doOffline, w.TakeOffline, i18n.Fill(w.TakeOfflineOf, r.Name)
		}
		table.Rows = append(table.Rows, r)
	}
}

// addClients lists up to manyInstances clients of the application that have registered no instance. Clients that haven't
// received a change come first.
func (t *instanceTable) addClients(table *views.Table) {
	var lacking, others []*ops.Process
	for _, p := range t.Clients {
		switch {
		case p.HasInstance():
		case p.LacksChange():
			lacking = append(lacking, p)
		default:
			others = append(others, p)
		}
	}
	byAddress := func(a, b *ops.Process) int {
		return compareAddresses(&naming.Instance{IP: a.IP}, &naming.Instance{IP: b.IP})
	}
	slices.SortFunc(lacking, byAddress)
	slices.SortFunc(others, byAddress)
	list := append(lacking, others...)
	if len(list) > manyInstances {
		list, table.All = list[:manyInstances], t.clientsURL(t.Name)
	}
	for _, p := range list {
		c := p.Connections[0]
		r := views.Instance{ID: "client-" + p.IP, Href: clientview.URL(t.Request, c.ID, c.Node), Name: p.IP, IP: p.IP}
		r.State = components.State{Kind: "good", Text: t.Words.Clients.ConnectedNow}
		t.addDelivery(table, &r, p, t.Scope())
		table.Rows = append(table.Rows, r)
	}
	w := &t.Words.Services
	table.Columns = appendColumn([]components.Column{{Text: w.Address}}, table.Has.File, t.fileHeading())
	table.Columns = append(table.Columns, components.Column{Text: w.State})
}

// fileHeading returns the heading of the column that shows which revision each client has. It is the data ID of the
// application's main configuration, or "Revision" if that data ID differs between namespaces.
func (t *instanceTable) fileHeading() (name string) {
	for _, k := range t.ownFiles {
		if name != "" && name != k.DataID {
			return t.Words.Parts.Revision
		}
		name = k.DataID
	}
	return name
}

// addDelivery adds to a client's row which revision of the application's main configuration the client has, and marks the
// row if the client hasn't received a change. An empty `namespace` matches any namespace.
func (t *instanceTable) addDelivery(table *views.Table, r *views.Instance, p *ops.Process, namespace string) {
	w := views.TextsIn(t.Words)
	if r.State.Kind == "good" && p.LacksChange() {
		r.State = components.State{Kind: "wait", Text: w.NotReceived}
	}
	at := slices.IndexFunc(p.Configs, func(u clusterquery.ConfigUse) bool { return u.Key == t.ownFiles[cmp.Or(namespace, u.Key.Namespace)] })
	if at < 0 {
		return
	}
	table.Has.File = true
	use := p.Configs[at]
	switch published := t.Published(use.Key); {
	case use.State != delivery.InSync:
		r.Revision = components.State{Kind: "wait", Text: clients.TextsIn(t.Words).EarlierRevision}
		for _, c := range p.Connections {
			if revision := t.staleRevisions(use.Key)[c.ID]; revision != 0 {
				r.Revision.Text = i18n.Fill(clients.TextsIn(t.Words).Revision, page.RevisionName(revision))
			}
		}
	case use.Canary:
		r.Revision.Text = w.Canary
	case published != nil:
		r.Revision.Text = i18n.Fill(clients.TextsIn(t.Words).Revision, page.RevisionName(published.Revision))
	}
}

// staleRevisions returns which revision of a configuration each outdated client has, by connection ID. It covers at most one
// page of clients, and has 0 for those whose revision can't be determined. Errors are ignored.
func (t *instanceTable) staleRevisions(k config.Key) map[string]uint64 {
	if known, ok := t.revisions[k]; ok {
		return known
	}
	ctx, cancel := outcomeview.WithTimeout(t.Request)
	defer cancel()
	stale, _ := t.Ops.Clients.Listeners(ctx, t.Caller(), k, delivery.ListenerFilter{NotInSync: true}, 1, paging.PerPage)
	versions, _ := t.Ops.Configs.Versions(ctx, t.Caller(), k, 0, clientview.MaxRevisions)
	t.revisions[k] = make(map[string]uint64)
	for i := range stale.Rows {
		l := &stale.Rows[i]
		t.revisions[k][l.Client.ID] = clientview.RevisionOf(versions, l.MD5)
	}
	return t.revisions[k]
}

// instanceState returns the state of an instance, and what explains it.
func (v *view) instanceState(i *ops.AppInstance, why *naming.Diagnosis, isChecked bool) (state components.State, note string) {
	state, note = serviceview.InstanceState(v.Request, i)
	switch {
	case i.State == ops.InstanceFailing && !i.Main().Healthy:
		note = v.unhealthyReason(why.Notes)
	case i.State == ops.InstanceOnline && isChecked:
		state.Text = v.Words.Services.Healthy
	}
	return state, note
}

// unhealthyReason returns the latest probe result or the reason why the instance became unhealthy, followed
// by the time. It returns "" if the reason is unknown.
func (v *view) unhealthyReason(notes []naming.HistoryEntry) string {
	for _, n := range slices.Backward(notes) {
		isAboutHealth := n.What == naming.Unhealthy || n.What == naming.Probed || n.What == naming.Registered
		if isAboutHealth && n.Detail != "" {
			return translateDetail(v.Words, n.Detail) + ", " + v.RecentMoment(n.AtMs).Relative
		}
	}
	return ""
}
