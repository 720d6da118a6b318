package services

import (
	"cmp"
	"maps"
	"math"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// Applications is the menu item for applications and their services.
var Applications = page.Section{
	Path: page.PathApplications, Title: func(w *i18n.Words) string { return w.Clients.AppsAndServices },
	Icon: "clients", Key: "p", Scoped: true, Access: page.Members,
	Routes: func(r *page.Router) {
		on := page.With(func(r *page.Request) *view { return &view{Request: r} })
		r.Get(page.PathApplications, on((*view).list))
		r.Get(page.PathApplication, on((*view).application))
	},
}

// fleet has the applications that run in the selected namespaces, the counts of their instances, and the nodes that didn't
// respond.
type fleet struct {
	apps    []*applications.Application
	tallies applications.Tallies
	missing []clusterquery.MissingNode
}

func (v *view) fleet() *fleet {
	apps, tallies, missing := applications.ListWithTallies(v.Ctx.UserContext(), v.Ops, v.Caller(), v.Scope(), v.problems())
	return &fleet{apps, tallies, missing}
}

// named returns the application called `name`. If no such application is running, the result has only the name set.
func (f *fleet) named(name string) *applications.Application {
	if at := slices.IndexFunc(f.apps, func(a *applications.Application) bool { return a.Name == name }); at >= 0 {
		return f.apps[at]
	}
	return &applications.Application{Name: name}
}

// entry is an item in the list of applications and services. If isService is set, it stands for a single service, which is
// the only element of Provides.
type entry struct {
	*applications.Application
	isService bool
	// provider is the name of the application that provides this service, or "" if none is known.
	provider string
	problems []ops.Problem
}

func (f *fleet) service(k naming.Key, provider string) entry {
	return entry{Application: f.tallies.Of(k), isService: true, provider: provider}
}

// These ranks sort the lists of applications and services, with failing entries first.
const (
	rankFailing = iota
	rankWaiting
	rankRunning
	rankIdle
)

func (e *entry) rank() int {
	switch {
	case e.IsFailing(), serviceview.IsRefused(e.problems):
		return rankFailing
	case serviceview.NeedsAttention(e.problems), e.Unclear+e.Absent+e.Vanished > 0, e.lackingChange() > 0:
		return rankWaiting
	case e.Instances+e.Offline+len(e.Clients) > 0:
		return rankRunning
	}
	return rankIdle
}

// lackingChange counts the clients that have not received a change.
func (e *entry) lackingChange() (n int) {
	if e.Behind == 0 {
		return 0
	}
	for _, p := range e.Clients {
		if p.LacksChange() {
			n++
		}
	}
	return n
}

func sortEntries(list []entry) {
	slices.SortStableFunc(list, func(a, b entry) int { return cmp.Or(a.rank()-b.rank(), strings.Compare(a.Name, b.Name)) })
}

// byEntry compares entries for each sortable column.
var byEntry = map[string]func(a, b entry) int{
	"name":      func(a, b entry) int { return strings.Compare(a.Name, b.Name) },
	"instances": func(a, b entry) int { return cmp.Compare(a.Instances, b.Instances) },
}

// entries returns the items of the list of applications: running applications, applications that are only known from a
// problem or a configuration, and services that belong to no application.
func (v *view) entries(f *fleet) (list []entry) {
	problems := applications.Diagnose(v.Ctx.UserContext(), v.Ops, v.Caller(), v.Scope(), f.apps, func(string) bool { return true })
	others := v.Ops.Configs.Apps(v.Caller(), v.Scope())
	for name := range problems {
		if serviceview.NeedsAttention(problems[name]) {
			others[name] = true
		}
	}
	for _, a := range f.apps {
		list = append(list, entry{Application: a, problems: problems[a.Name]})
		delete(others, a.Name)
	}
	for _, k := range applications.Unprovided(v.Ops.Services.Visible(v.Caller()), v.Scope(), f.apps, v.problems()) {
		list = append(list, f.service(k, ""))
		// An application that is only known from a configuration, and has the same name as this service, gets no row of
		// its own unless it has a problem. That row would wrongly say that nothing is running.
		if !serviceview.NeedsAttention(problems[k.Name]) {
			delete(others, k.Name)
		}
	}
	for name := range others {
		list = append(list, entry{Application: &applications.Application{Name: name}, problems: problems[name]})
	}
	return list
}

// matching returns the services in the selected namespaces that a filter selects.
func (v *view) matching(f naming.Filter) map[naming.Key]bool {
	f.Namespace, f.AllNamespaces = v.Namespace, v.Scope() == ""
	list, _ := v.Ops.Services.Visible(v.Caller()).Catalog(f, 1, math.MaxInt)
	keys := make(map[naming.Key]bool, len(list))
	for i := range list {
		keys[list[i].Key] = true
	}
	return keys
}

// search returns the entries of `all` that match `filter`. An application is listed as a whole if it matches the filter
// itself, or if its only service does. Otherwise, each of its matching services gets an entry of its own. If the filter has
// an address, any matching service is enough to list the whole application.
func (v *view) search(f *fleet, all []entry, filter naming.Filter) (found []entry) {
	services, listed := v.matching(filter), make(map[naming.Key]bool)
	isMatch := func(k naming.Key) bool { return services[k] }
	isAtAddress := func(p *ops.Process) bool { return p.IP == filter.Address }
	isOwned := func(app string) bool {
		return filter.Owner == "" || containsFold(filter.Owner, v.Ops.Configs.OwnersOf(v.Caller(), app)...)
	}
	for _, e := range all {
		isNamed := containsFold(filter.Name, cmp.Or(e.Name, v.Words.Clients.NoApp))
		_, isWhole := e.OnlyService()
		if filter.Address != "" {
			isNamed, isWhole = slices.ContainsFunc(e.Clients, isAtAddress), true
		}
		matchesItself := isNamed && filter.Group == "" && isOwned(e.Name)
		if matchesItself || isWhole && slices.ContainsFunc(e.Provides, isMatch) {
			found = append(found, e)
			continue
		}
		for _, k := range e.Provides {
			if services[k] && !listed[k] {
				listed[k] = true
				found = append(found, f.service(k, e.Name))
			}
		}
	}
	return found
}

// list shows the applications and services of a namespace or of all namespaces.
func (v *view) list() error {
	// This handler serves both PathServices and PathApplications. Setting the path makes the links on the page always use
	// PathApplications.
	v.Ctx.Path(page.PathApplications)
	w, f := views.TextsIn(v.Words), v.fleet()
	text, show, app := strings.TrimSpace(v.Ctx.Query("text")), v.Ctx.Query("show"), v.Ctx.Query("app")
	owner, group := strings.TrimSpace(v.Ctx.Query("owner")), strings.TrimSpace(v.Ctx.Query("group"))
	q := v.ScopeQuery("text", text, "show", show, "app", app, "owner", owner, "group", group)
	order := paging.OrderOf(v.Ctx, page.PathApplications, q, slices.Collect(maps.Keys(byEntry))...)

	var m views.List
	var found []entry
	if app == "" {
		found = v.entries(f)
		m.Head = v.head(v.Words.Clients.AppsAndServices, f)
		m.Answer, m.Crumbs = append(v.listAnswer(found, f), v.ClientsCounted()...), nil
		v.addListActions(&m.Head)
	} else {
		for _, k := range f.named(app).Provides {
			found = append(found, f.service(k, ""))
		}
		m.Head = v.head(i18n.Fill(w.ServicesOf, app), f)
		m.Crumbs = append(m.Crumbs, components.Crumb{Href: v.ApplicationURL(app), Text: app})
	}
	m.Filter = views.Filter{
		Action: page.PathApplications, Label: w.Search, Text: text, Hidden: [][2]string{{"sort", order.Value()}, {"app", app}, {"group", group}},
		Choices: []views.Select{{Name: "show", Label: v.Words.Services.State, Options: options(show, "", w.ShowAll, page.ShowUnhealthy, w.ShowTroubled)}},
	}
	m.Filter.Choices = append(m.Filter.Choices, v.ownerChoice(owner)...)

	filter := parseSearch(text)
	filter.Group, filter.Owner = group, cmp.Or(owner, filter.Owner)
	if text+owner+group != "" {
		found = v.search(f, found, filter)
	}
	found = slices.DeleteFunc(found, func(e entry) bool {
		if show == page.ShowUnhealthy {
			return e.rank() > rankWaiting
		}
		return show == showFilled && e.Instances+e.Offline == 0
	})
	sortEntries(found)
	paging.SortBy(order, found, byEntry)
	if _, err := netip.ParseAddr(filter.Address); err == nil && v.Caller().MaySome(auth.View, auth.All(auth.Services)) {
		m.Host = v.hostLink(filter.Address)
	}

	number := paging.Number(v.Ctx, "page")
	v.addRows(&m, f, paging.Rows(found, number), order)
	m.Pager = paging.ShortLinks(v.Request, page.PathApplications, q, number, len(found))
	if len(found) == 0 {
		m.Empty = &components.Empty{Icon: "clients", Title: w.NoApplications, Text: v.Words.Clients.NoneText, Href: v.connectURL(), Action: v.Words.Clients.NoneAction}
		if text+show+app+owner+group != "" {
			m.Empty = &components.Empty{Icon: "search", Title: w.NoneFound, Href: v.listURL(), Action: v.Words.Clients.ShowAll}
		}
	}
	m.Live.IntervalMs = v.PaceByCost()
	return v.Render(views.ListPage(m))
}

// head returns the common top part of the pages about applications, with a breadcrumb that leads back to the list of applications.
func (v *view) head(title string, f *fleet) views.Head {
	return views.Head{
		Page: v.Frame(title, page.PathApplications), Texts: views.TextsIn(v.Words), Hold: v.hold(), Crumbs: v.listCrumb(),
		Live: clients.Refresh{URL: v.Here(), AlsoSelector: clients.AnswerSelector, MissingNodes: v.AbsentNodes(f.missing)},
	}
}

func (v *view) connectURL() string {
	return page.PathConnect + "?" + url.Values{"ns": {v.Namespace}}.Encode()
}

func (v *view) addListActions(h *views.Head) {
	h.Buttons = []views.Button{{Href: v.connectURL(), Text: v.Words.Clients.NoneAction, Icon: "connect", Key: "c"}}
	h.Menu = []clients.Link{{Href: page.PathClients + "?" + v.ScopeQuery().Encode(), Name: v.Words.Clients.ViewClients}}
	if v.CanWriteSome(auth.Resource{Namespace: v.Namespace, Kind: auth.Services}) {
		h.Menu = append(h.Menu, clients.Link{Href: pathServiceNew + "?" + url.Values{"ns": {v.Namespace}}.Encode(), Name: v.Words.Services.New})
	}
}

func (v *view) listAnswer(all []entry, f *fleet) (answer []components.State) {
	w := views.TextsIn(v.Words)
	var ranks [rankIdle + 1]int
	var fleets [][]*ops.AppInstance
	for i := range all {
		e := &all[i]
		ranks[e.rank()]++
		fleets = append(fleets, e.Fleet)
	}
	if n := ranks[rankFailing]; n > 0 {
		answer = append(answer, components.State{Kind: "bad", Text: i18n.Fill(w.FailingApps, v.Count(n))})
	} else if ranks[rankIdle] < len(all) && len(f.missing) == 0 {
		answer = append(answer, components.State{Kind: "good", Text: w.NoFailures})
	}
	if total := ops.CountInstances(fleets...); ranks[rankFailing] == 0 {
		answer = append(answer, serviceview.Counts(v.Request, &total)...)
	}
	if n := ranks[rankWaiting]; n > 0 {
		answer = append(answer, components.State{Kind: "wait", Text: i18n.Fill(w.WaitingApps, v.Count(n))})
	}
	return answer
}

// addRows adds a page of entries, and the columns that have something to show.
func (v *view) addRows(m *views.List, f *fleet, list []entry, order paging.Order) {
	for _, e := range list {
		r := v.summary(e)
		r.States = v.states(e, f)
		if !e.isService {
			v.addServicesAndChange(&r, e.Application)
		}
		if owners := v.owners(e.Application); len(owners) > 0 {
			r.Owner = owners[0]
		}
		m.Rows = append(m.Rows, r)
		m.Has.Services = m.Has.Services || r.Services.Href != ""
		m.Has.Owner = m.Has.Owner || r.Owner.Href != ""
		m.Has.Changed = m.Has.Changed || r.Changed.Href != ""
	}
	w := &v.Words.Services
	m.Columns = []components.Column{order.Column("name", w.Name, ""), order.Column("instances", w.Instances, ""), {Text: w.State}}
	m.Columns = appendColumn(m.Columns, m.Has.Services, w.Title)
	m.Columns = appendColumn(m.Columns, m.Has.Owner, v.Words.Parts.Owner)
	m.Columns = appendColumn(m.Columns, m.Has.Changed, m.Texts.LastChange)
}

func appendColumn(list []components.Column, isShown bool, text string) []components.Column {
	if !isShown {
		return list
	}
	return append(list, components.Column{Text: text})
}

func (v *view) addServicesAndChange(r *views.Summary, a *applications.Application) {
	changed, changedMs := v.Ops.Configs.LastChanged(v.Caller(), v.Scope(), a.Name)
	if a.ChangedMs > changedMs {
		changed, changedMs = a.Changed, a.ChangedMs
	}
	if changedMs > 0 {
		r.Changed, r.ChangedAt = clients.Link{Href: page.ConfigURL(changed, page.TabHistory), Name: changed.DataID}, v.Moment(changedMs)
	}
	k, isOnly := a.OnlyService()
	if isOnly && k.Name != a.Name {
		r.Services = clients.Link{Href: r.Href, Name: k.Name}
	} else if !isOnly && len(a.Provides) > 0 {
		r.Services = clients.Link{Href: v.listURL("app", a.Name), Name: i18n.Fill(v.Words.Services.Count, v.Count(len(a.Provides)))}
	}
}

// owners returns the owners of an application's services, each as a link to the list filtered by that owner.
func (v *view) owners(a *applications.Application) (list []clients.Link) {
	services := v.Ops.Services.Visible(v.Caller())
	for _, k := range a.Provides {
		service, isReadable := services.Service(k)
		if !isReadable {
			continue
		}
		if owner := service.Settings().Owner(); owner != "" {
			list = withOwner(list, clients.Link{Href: v.listURL("owner", owner), Name: owner})
		}
	}
	return list
}

func withOwner(list []clients.Link, owner clients.Link) []clients.Link {
	if owner.Name == "" || slices.ContainsFunc(list, func(l clients.Link) bool { return l.Name == owner.Name }) {
		return list
	}
	return append(list, owner)
}

// ownerChoice returns the filter by owner. It returns nil if no service in the list has an owner.
func (v *view) ownerChoice(chosen string) []views.Select {
	owners := v.Ops.Services.Visible(v.Caller()).Owners(v.Scope())
	if chosen != "" && !slices.Contains(owners, chosen) {
		owners = append(owners, chosen)
	}
	if len(owners) == 0 {
		return nil
	}
	list := []string{"", v.Words.Services.AllOwners}
	for _, o := range owners {
		list = append(list, o, o)
	}
	return []views.Select{{Name: "owner", Label: v.Words.Parts.Owner, Options: options(chosen, list...)}}
}

// ownerTerm matches the search term owner:TEAM. While the user types, a closing quotation mark may be missing.
var ownerTerm = regexp.MustCompile(`(?i)(?:^|\s)owner:("(?:\\"|[^"])*"?|\S*)`)

// parseSearch reads a name or an IP address with an optional port, and the term owner:TEAM.
func parseSearch(search string) (f naming.Filter) {
	if at := ownerTerm.FindStringSubmatchIndex(search); at != nil {
		f.Owner = search[at[2]:at[3]]
		if quoted, ok := strings.CutPrefix(f.Owner, `"`); ok {
			f.Owner = strings.ReplaceAll(strings.TrimSuffix(quoted, `"`), `\"`, `"`)
		}
		search = strings.TrimSpace(search[:at[0]] + search[at[1]:])
	}
	_, notAddress := netip.ParseAddr(search)
	_, notAddressWithPort := netip.ParseAddrPort(search)
	if notAddress == nil || notAddressWithPort == nil {
		f.Address = search
	} else {
		f.Name = search
	}
	return f
}

// place returns the namespace and the group of a service for display. It omits the currently selected namespace and the
// default group.
func (v *view) place(k naming.Key) (parts []string) {
	if v.Scope() != k.Namespace {
		parts = append(parts, v.NamespaceName(k.Namespace))
	}
	if k.Group != resource.DefaultGroup {
		parts = append(parts, k.Group)
	}
	return parts
}
