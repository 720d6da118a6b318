// Package configs implements the console pages that list configurations and change several at once.
package configs

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/transfer"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/snippets"
)

// Section is the console section that lists configurations.
var Section = page.Section{
	Path: page.PathConfigs, Title: func(w *i18n.Words) string { return configs.TextsIn(w).Title },
	Icon: "config", Key: "c", Scoped: true, PerNamespace: true, Access: page.Members, Routes: routes,
}

// Deleted is the console section that lists deleted configurations.
var Deleted = page.Section{
	Path: page.PathDeleted, Title: func(w *i18n.Words) string { return history.TextsIn(w).DeletedTitle },
	Icon: "deleted", In: page.PathConfigs, NoTab: true, Scoped: true, PerNamespace: true, Access: page.Members, Routes: deletedRoutes,
}

func routes(r *page.Router) {
	on := page.With(newView)
	r.Get(page.PathConfigs, on((*view).list))
	for path, serve := range map[string]func(*view) error{
		page.PathDelete: withSelected(auth.Write, (*view).deleteSelected),
		pathTag:         withSelected(auth.Write, (*view).tag),
		pathSetValue:    withMatches((*view).setValue),
		pathReplace:     withMatches((*view).replace),
		pathRemoveKeys:  withMatches((*view).removeKeys),
		page.PathClone:  withSelected(auth.Read, (*view).copySelected),
	} {
		r.Post(path, on(serve))
		r.Get(path, on(serve))
	}
	r.Post(pathExportSome, on(withSelected(auth.Read, (*view).exportSelected)))
	r.Get(pathExportSome, on((*view).backToList))
	r.Get(review.PathResult, review.ShowResult)
	r.Get(page.PathDrafts, on((*view).publishDrafts))
	r.Post(page.PathDrafts, on((*view).publishDrafts))
}

type view struct {
	*page.Request
	// omitted is the number of selected configurations skipped because the user lacks permission for the action.
	omitted int
	// missing lists the nodes whose listeners are missing from the last search.
	missing []clusterquery.MissingNode
	// readGap is set by a search with read:.
	readGap ops.ReadGap
}

func newView(r *page.Request) *view { return &view{Request: r} }

const (
	// paceSearch is the time in ms between refreshes of a search, which may read all contents.
	paceSearch = "15000"
	// maxStale is the number of configurations with outdated clients that the list names.
	maxStale = 3
	// enoughResults limits counting: a search stops after this many results beyond the current page.
	enoughResults = 10_000
	// longName is the length in bytes above which names may be truncated and get a tooltip.
	longName = 40
)

// list shows the configurations that match a search, in one or all namespaces.
func (v *view) list() error {
	if v.Ctx.Query("deleted") != "" {
		return v.deleted()
	}
	w := configs.TextsIn(v.Words)
	f := v.filter()
	if !f.all {
		if err := v.Ops.Configs.AllowBrowse(v.Caller(), v.Namespace); err != nil {
			return err
		}
	}
	m := configs.List{
		Page: v.Frame(w.Title, page.PathConfigs), Texts: w, NamespaceID: v.Namespace, Text: f.text, All: f.all, Address: f.href(v.Namespace), Help: v.searchHelp(f.all),
	}
	m.PaceMs = page.PaceCalm
	if f.text != "" {
		m.PaceMs = paceSearch
	}
	m.Group, m.Owner, m.Sort = f.group, f.owner, f.sort
	m.Groups = v.Ops.Configs.GroupNames(v.Caller(), v.Namespace, maxGroups)
	v.addTypes(&m, f)
	v.addActions(&m, f)
	number := paging.Number(v.Ctx, "page")
	revision := v.Ops.Configs.Revision()
	found, err := v.find(f, number, paging.PerPage)
	if last := max(found.Pages(), 1); err == nil && number > last {
		number = last
		found, err = v.find(f, number, paging.PerPage)
	}
	switch fault.KindOf(err) {
	case fault.Invalid, fault.Limited, fault.Unavailable:
		m.Problem = v.ErrorText(err)
		v.Ctx.Status(page.StatusOf(err))
		return v.showList(m)
	}
	if err != nil {
		return err
	}
	if err := v.addCount(&m, f, found); err != nil {
		return err
	}
	keys := make([]config.Key, len(found.Items))
	for i := range found.Items {
		keys[i] = found.Items[i].Key
	}
	models, outcomes := outcomeview.OfFiles(v.Request, keys)
	for i := range outcomes {
		v.missing = clusterquery.JoinMissing(v.missing, outcomes[i].Missing)
	}
	m.MissingNodes = cmp.Or(v.AbsentNodes(v.missing), configview.DescribeGap(v.Request, v.readGap))
	if f.String() == "" {
		m.Troubles = v.troubles(keys, outcomes)
	}
	for i := range found.Items {
		row := v.row(&found.Items[i], f)
		row.Outcome = models[i]
		x := &outcomes[i]
		hasHealth := x.Health != "" || x.FailedEarlier != nil
		if x.Clients+x.OnCanary+len(x.Readers) > 0 || x.MayHaveReaders || hasHealth || x.Phase != ops.PhasePublished {
			row.OutcomeHref = cmp.Or(models[i].Investigate.Href, page.ConfigURL(keys[i], page.TabClients))
		}
		m.Rows = append(m.Rows, row)
		m.Listed = max(m.Listed, page.RevisionOf(found.Items[i].Item.Formal))
	}
	if f.isByApp() {
		v.addHeadings(m.Rows, keys)
	}
	if found.Pages() > 1 { // a selection can include the other pages
		m.Listed = max(m.Listed, revision)
	}
	v.addMatches(&m, f, found)
	v.addColumns(&m, f)
	if hasAll := f.String() == "" && found.Pages() <= 1; hasAll && !m.Shows.Type {
		m.Types = nil
	}
	for _, r := range m.Rows {
		if r.Owner.Text != "" && !slices.Contains(m.Owners, r.Owner.Text) {
			m.Owners = append(m.Owners, r.Owner.Text)
		}
	}
	m.Pager = paging.OpenLinks(v.Request, page.PathConfigs, f.values(v.Namespace), number, found.Total, found.More)
	return v.showList(m)
}

// addHeadings gives the first row of each application a heading.
func (v *view) addHeadings(rows []configs.Row, keys []config.Key) {
	previous := ""
	for i, k := range keys {
		app, _ := v.Ops.Configs.AppOf(v.Caller(), k)
		switch {
		case i > 0 && app == previous:
		case app == "":
			rows[i].Heading = configs.Link{Text: configs.TextsIn(v.Words).NoApplication}
		default:
			rows[i].Heading = configs.Link{Text: app, Href: v.ApplicationURL(app)}
		}
		previous = app
	}
}

// troubles returns the configurations that need attention: configurations that have lost clients, configurations on this
// page with a change that has failed, and up to maxStale configurations whose clients are out of date.
func (v *view) troubles(keys []config.Key, outcomes []ops.Outcome) (list []configs.Trouble) {
	w, ctx := configs.TextsIn(v.Words), v.Ctx.UserContext()
	named := make(map[config.Key]bool)
	add := func(k config.Key, label string, failed bool) {
		if v.Scope() == "" {
			label += " · " + v.NamespaceName(k.Namespace)
		}
		if !named[k] {
			list = append(list, configs.Trouble{Link: configs.Link{Text: k.DataID, Href: page.ConfigURL(k, page.TabClients), Label: label}, Failed: failed})
		}
		named[k] = true
	}
	for _, s := range v.Ops.Clients.Losses(ctx, v.Caller(), v.Scope()) {
		add(s.Key, configview.DescribeLoss(v.Request, s), true)
	}
	for i := range outcomes {
		if outcomes[i].IsBroken() {
			add(keys[i], w.Broken, true)
		} else if outcomes[i].FailedEarlier != nil {
			add(keys[i], w.BrokenEarlier, true)
		}
	}
	stale := v.Ops.Clients.Stale(ctx, v.Caller(), v.Scope(), time.Minute).Configs
	for _, s := range stale[:min(len(stale), maxStale)] {
		add(s.Key, i18n.Fill(w.Behind, v.Count(s.Clients)), false)
	}
	return list
}

// addActions adds the links and form targets that the user may use.
func (v *view) addActions(m *configs.List, f filter) {
	w, here := m.Texts, "?"+url.Values{"ns": {v.Namespace}}.Encode()
	grouping, toggled := w.ByApp, f
	toggled.sort = "app"
	if f.isByApp() {
		grouping, toggled.sort = w.Ungroup, ""
	}
	m.Menu = []configs.Link{
		{Text: grouping, Href: toggled.href(v.Namespace)},
		{Text: transfer.TextsIn(v.Words).Title, Href: page.PathImportExport + here},
		{Text: history.TextsIn(v.Words).DeletedTitle, Href: page.AddQuery(page.PathDeleted, v.ScopeQuery().Encode())},
	}
	stages := v.Ops.Stages.In(v.Caller(), v.Namespace)
	// A namespace that isn't a stage has no pending promotions, so the page offers a comparison with another namespace instead.
	if len(stages) == 0 {
		m.ItemTabs = nil
		m.Menu = append(m.Menu, configs.Link{Text: w.Compare, Href: page.PathCompare + here})
	}
	in := auth.Resource{Namespace: v.Namespace, Kind: auth.Configs}
	if v.CanWriteSome(in) {
		m.NewHref = page.PathNew + here
	}
	if n := len(v.ownDrafts()); n > 0 {
		m.Drafts, m.DraftsHref = i18n.Fill(w.Drafts, v.Count(n)), v.draftsURL()
	}
	if m.All {
		in.Namespace = ""
	}
	m.ExportAction = pathExportSome
	if v.CanWriteSome(in) {
		m.DeleteAction = page.PathDelete
		m.Actions = []configs.Link{{Text: w.Tag, Href: pathTag}}
		m.MatchActions = v.matchActions()
	}
	if !v.CanWriteSome(auth.All(auth.Configs)) {
		return
	}
	m.Actions = append(m.Actions, configs.Link{Text: w.Clone, Href: page.PathClone})
	if !m.All && slices.ContainsFunc(stages, func(s ops.StageInfo) bool { return len(s.Next) > 0 }) {
		m.Promote = configs.Link{Text: environments.TextsIn(v.Words).PromoteMore, Href: page.PathPromote}
	}
}

// showList renders the whole page, or only the results while the user is typing. In the latter case, the status is
// always 200, because an incomplete query isn't an error.
func (v *view) showList(m configs.List) error {
	if v.Ctx.Get("HX-Request") == "" {
		return v.Render(configs.Page(m))
	}
	v.Ctx.Status(fiber.StatusOK)
	if v.Ctx.Get(components.HeaderAutoRefresh) == "" {
		v.Ctx.Set("HX-Replace-Url", m.Address)
	}
	return v.Render(configs.Results(m))
}

// query returns the search of the current namespace or of every namespace.
func (v *view) query(f filter) (search.Query, error) {
	q, err := f.query(v.Now.UnixMilli())
	if err != nil {
		return q, err
	}
	q.NameNamespaces(func(name string) []string { return v.Ops.Namespaces.Named(v.Caller(), name) })
	if !f.all {
		q.Within = v.Namespace
	}
	if q.Listener != "" {
		q.HasListener, v.missing = v.Ops.Clients.Listened(v.Ctx.UserContext(), v.Caller(), q.Listener == search.ListenerBehind)
	}
	v.readGap = v.Ops.Configs.SelectByReads(v.Ctx.UserContext(), v.Caller(), &q)
	v.missing = clusterquery.JoinMissing(v.missing, v.readGap.Missing)
	return q, nil
}

// find returns a page of the list.
func (v *view) find(f filter, pageNo, size int) (ops.Found, error) {
	q, err := v.query(f)
	if err != nil {
		return ops.Found{}, err
	}
	q.Enough, q.Least = enoughResults, ops.MaxChangedTogether+1
	q.CountsMatches, q.MaxHits = true, maxFolded
	if f.only != "" {
		q.MaxHits = maxOfOneRow
	}
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	unsearched, err := v.Ops.Configs.Unsearched(ctx, v.Caller(), q)
	if err != nil {
		return ops.Found{}, err
	}
	found, err := v.Ops.Configs.Search(ctx, v.Caller(), q, pageNo, size)
	found.Unsearched = unsearched
	return found, err
}

// countReadable returns the number of configurations that the user may read, in one or all namespaces.
func (v *view) countReadable(all bool) (string, error) {
	ns := v.Namespace
	if all {
		ns = ""
	}
	if n, ok := v.Ops.Configs.Total(v.Caller(), ns); ok {
		return v.Words.Number(n), nil
	}
	found, err := v.find(filter{all: all}, 1, 1)
	return v.total(found), err
}

// total formats the number of results, with a "+" if the search stopped counting. Without a filter, counting stops
// early only if the user's permissions are patterns such as *.yml, which must be checked name by name.
func (v *view) total(r ops.Found) string {
	if r.More {
		return v.Count(r.Total) + "+"
	}
	return v.Count(r.Total)
}

// addCount adds the number of results. If there are none, it suggests what to do.
func (v *view) addCount(m *configs.List, f filter, result ops.Found) error {
	w, found := m.Texts, result.Total
	searched := f.String()
	var among string
	if searched != "" && result.Count.Matches == 0 {
		var err error
		if among, err = v.countReadable(f.all); err != nil {
			return err
		}
	}
	switch {
	case searched == "" && found == 0 && m.NewHref == "":
		m.NoResults = &configs.NoResults{Empty: components.Empty{Icon: "config", Title: i18n.Fill(w.EmptyTitle, m.Namespace.Name), Text: w.EmptyReadable}}
	case searched == "" && found == 0:
		m.FirstSteps = v.firstSteps(m.NewHref)
	case searched == "":
		m.Count = i18n.Fill(w.Total, v.total(result))
	case result.Count.Matches > 0:
		m.Count = v.countMatches(result)
	case result.More:
		m.Count = i18n.Fill(w.FoundMore, v.Count(found), among)
	default:
		m.Count = i18n.Fill(w.Found, v.Count(found), among)
	}
	if searched == "" || found > 0 {
		return nil
	}
	name := v.NamespaceName(v.Namespace)
	none := configs.NoResults{Empty: components.Empty{Icon: "search", Title: w.NoneTitle, Text: i18n.Fill(w.NoneInAll, searched)}}
	none.Links = v.linksToDeleted(f.text)
	if !f.all {
		f.all = true
		none.Text = i18n.Fill(w.NoneIn, searched, name)
		none.Links = append(none.Links, configs.Link{Text: w.WidenAll, Href: f.href(v.Namespace)})
	}
	if f.text != "" {
		none.Text += " " + components.SecretTextsIn(v.Words).NotSearched
	}
	none.Links = append(none.Links, configs.Link{Text: i18n.Fill(w.WidenClear, name), Href: page.ListURL(v.Namespace, "", false)})
	m.NoResults = &none
	return nil
}

// firstSteps explains how to create the first configuration of a namespace.
func (v *view) firstSteps(newHref string) *configs.FirstSteps {
	w := configs.TextsIn(v.Words)
	in := "?" + url.Values{"ns": {v.Namespace}}.Encode()
	return &configs.FirstSteps{
		Empty: components.Empty{Icon: "config", Title: i18n.Fill(w.EmptyTitle, v.NamespaceName(v.Namespace)),
			Text: w.EmptyText, Href: newHref, Action: w.New},
		Command: snippets.PublishCommand(v.Request,
			config.Key{Namespace: v.Namespace, Group: resource.DefaultGroup, DataID: "hello.properties"}, "greeting=hello"),
		Links: []configs.Link{{Text: w.EmptyConnect, Href: page.PathConnect + in}, {Text: w.EmptyImport, Href: page.PathImportExport + in}},
	}
}

func (v *view) row(r *ops.Match, f filter) configs.Row {
	w := configs.TextsIn(v.Words)
	k := r.Key
	row := configs.Row{
		ID: page.RowID(k), Label: i18n.Fill(v.Words.Parts.SelectRow, k.DataID), Href: page.ConfigURL(k, page.TabContent),
		Name:  []configs.TextPart{{Text: k.DataID}},
		Group: v.filterLink(f, "group", k.Group), Waiting: configview.WaitingMark(v.Request, k),
	}
	if len(k.DataID) > longName {
		row.Title = k.DataID
	}
	if f.all {
		row.Namespace = v.NamespaceName(k.Namespace)
	}
	changed := ops.Config{}
	if e := r.Item.Formal; e != nil {
		changed = *e
		row.Type = v.filterLink(f, "type", e.Type)
		row.Owner = v.filterLink(f, "owner", e.Get(config.FieldOwner))
		if e.Desc != nil {
			row.Desc = *e.Desc
		}
		for _, t := range e.Tags {
			row.Tags = append(row.Tags, v.filterLink(f, "tag", t))
		}
	} else {
		row.Variants = w.VariantsOnly
	}
	for _, g := range r.Item.Grays {
		if g.ModifiedMs > changed.ModifiedMs {
			changed.ModifiedMs, changed.SrcUser, changed.SrcIP = g.ModifiedMs, g.SrcUser, g.SrcIP
		}
	}
	if n := len(r.Item.Grays); n > 0 && r.Item.Formal != nil {
		row.Variants = i18n.Fill(w.Variants, v.Count(n))
	}
	row.Changed, row.ChangedBy = v.Moment(changed.ModifiedMs), v.Subject(changed.SrcUser, changed.SrcIP)
	for i := range r.Hits {
		v.addHit(&row, &r.Hits[i], k)
	}
	return row
}

// filterLink returns a link that narrows the list to configurations with the same value.
func (v *view) filterLink(f filter, operator, value string) configs.Link {
	if value == "" {
		return configs.Link{}
	}
	term := operator + ":" + page.QuoteSearch(value)
	switch operator {
	case "group":
		f.group = value
	case "type":
		f.kind = value
	case "owner":
		f.owner = value
	default:
		if !strings.Contains(f.text, term) {
			f.text = strings.TrimSpace(f.text + " " + term)
		}
	}
	return configs.Link{Text: value, Href: f.href(v.Namespace), Label: i18n.Fill(configs.TextsIn(v.Words).FilterBy, term)}
}

// addHit highlights a word in the name of a row, or adds the group or description in which it was found.
func (v *view) addHit(row *configs.Row, h *search.Hit, k config.Key) {
	w := configs.TextsIn(v.Words)
	if h.Field == search.FieldContent {
		return
	}
	out := configs.Hit{Location: w.HitDesc, Text: highlight(h.Text, h.From, h.To)}
	if h.Field == search.FieldDataID {
		if h.Text == k.DataID {
			row.Name = out.Text
		}
		return
	}
	if h.Field == search.FieldGroup {
		out.Location = w.HitGroup
	}
	if !slices.ContainsFunc(row.Hits, func(o configs.Hit) bool { return o.Location == out.Location }) {
		row.Hits = append(row.Hits, out)
	}
}

func highlight(text string, from, to int) (list []configs.TextPart) {
	for _, p := range []configs.TextPart{{Text: text[:from]}, {Text: text[from:to], Highlighted: true}, {Text: text[to:]}} {
		if p.Text != "" {
			list = append(list, p)
		}
	}
	return list
}

func (v *view) searchHelp(all bool) (list []configs.Example) {
	w := configs.TextsIn(v.Words)
	for _, e := range [][2]string{
		{"order-*", w.HelpStar},
		{`"read timeout"`, w.HelpQuotes}, {"-test", w.HelpNot}, {"group:order", w.HelpGroup}, {"ns:dev", w.HelpNamespace}, {"type:yaml", w.HelpType}, {"tag:core", w.HelpTag}, {"app:shop", w.HelpApp},
		{"owner:payments", w.HelpOwner},
		{"by:" + page.QuoteSearch(v.User.Name), w.HelpBy}, {"key:redis.host", w.HelpKey},
		{"key:timeout value:30", w.HelpValue}, {"changed:<7d", w.HelpAge}, {"listener:none", w.HelpListener},
		{"read:>30d", w.HelpRead},
	} {
		list = append(list, configs.Example{Search: e[0], Text: e[1], Href: page.ListURL(v.Namespace, e[0], all || strings.HasPrefix(e[0], "ns:"))})
	}
	return list
}

// addColumns adds the table's headings. It omits empty columns. It also omits the type if all rows on this page have the
// same type, and the group if there is only one group.
func (v *view) addColumns(m *configs.List, f filter) {
	has := func(is func(r configs.Row) bool) bool { return slices.ContainsFunc(m.Rows, is) }
	m.Shows = configs.Shown{
		Group:   len(m.Groups) > 1 || has(func(r configs.Row) bool { return r.Group.Text != m.Rows[0].Group.Text }),
		Type:    has(func(r configs.Row) bool { return r.Type.Text != m.Rows[0].Type.Text }),
		Desc:    has(func(r configs.Row) bool { return r.Desc != "" || len(r.Tags) > 0 }),
		Owner:   has(func(r configs.Row) bool { return r.Owner.Text != "" }),
		Outcome: has(func(r configs.Row) bool { return r.OutcomeHref != "" }),
	}
	add := func(isShown bool, c components.Column) {
		if isShown {
			m.Columns = append(m.Columns, c)
		}
	}
	w := &v.Words.Parts
	add(true, v.sortable(f, "name", w.DataID))
	add(m.Shows.Group, v.sortable(f, "group", w.Group))
	add(m.All, components.Column{Text: w.Namespace})
	add(m.HasMatches, components.Column{Text: configs.MatchTextsIn(v.Words).Column})
	add(m.Shows.Type && !m.HasMatches, components.Column{Text: w.Type})
	add(m.Shows.Desc && !m.HasMatches, components.Column{Text: m.Texts.ColumnDesc})
	add(m.Shows.Owner && !m.HasMatches, components.Column{Text: w.Owner})
	add(m.Shows.Outcome, components.Column{Text: m.Texts.ColumnListeners})
	add(true, v.sortable(f, "modified", w.Changed))
}

// rowKey parses an ID created by page.RowID. It returns an Invalid fault if the ID is malformed.
func rowKey(id string) (config.Key, error) {
	q, err := url.ParseQuery(id)
	k := config.Key{Namespace: q.Get("ns"), Group: q.Get("group"), DataID: q.Get("dataId")}
	if err == nil {
		err = resource.CheckKey(k)
	}
	if err != nil {
		return k, fault.Wrap(fault.Invalid, fmt.Errorf("row %.100q: %w", id, err), "invalid form data: not a configuration")
	}
	return k, nil
}
