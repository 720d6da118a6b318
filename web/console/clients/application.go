package clients

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// maxFiles limits the rows in the table of an application's configurations.
const maxFiles = 100

// application shows the files of an application in all stages, and what runs in the selected namespace.
func (v *view) application() error {
	w, name := &v.Words.Clients, v.Ctx.Query("name")
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	health := v.Ops.Services.Visible(v.Caller()).Health(v.Ctx.UserContext())
	apps, missing := v.Ops.Clients.Applications(v.Ctx.UserContext(), v.Caller(), v.Scope(), health)
	apps, problems := v.diagnose(apps, func(app string) bool { return app == name })
	a := &ops.Application{Name: name}
	at := slices.IndexFunc(apps, func(other *ops.Application) bool { return other.Name == name })
	if at >= 0 {
		a = apps[at]
	}
	files := v.Ops.Stages.FilesOf(v.Caller(), name, v.Namespace, a.Files)
	m := views.Application{Page: v.Frame(cmp.Or(name, w.NoApp), page.PathApplications), Texts: w}
	m.Crumbs = []components.Crumb{{Href: page.PathApplications + "?" + v.ScopeQuery().Encode(), Text: w.AppsAndServices}}
	m.Live = views.Refresh{URL: v.Here(), IntervalMs: v.pace(), MissingNodes: v.AbsentNodes(missing)}
	v.keepApplication(&m, name)
	if name != "" {
		m.Shortcut = page.ApplicationShortcut(name)
	}
	if at < 0 && len(files.Rows) == 0 { // the page shows the application once it connects
		m.Empty = &components.Empty{Icon: "clients", Title: w.None, Text: w.NoneText}
		return v.Render(views.ApplicationPage(m))
	}
	m.Problems = v.problems(problems[name])
	m.Summary = v.withProblems(v.summary(a, len(missing) > 0), problems[name])
	v.addFiles(&m, a, files)
	v.addCalls(&m, a, apps, health, len(missing) > 0)
	v.addClients(&m, a)
	if name != "" {
		m.Pending = stageview.OfApplication(ctx, v.Request, name, files)
		m.Recent = activityview.Recent(ctx, v.Request, ops.ActivityQuery{Namespace: v.Scope(), App: name}, "app:"+page.QuoteSearch(name))
	}
	slices.Sort(m.Owners)
	m.Owners = slices.DeleteFunc(slices.Compact(m.Owners), func(owner string) bool { return owner == "" })
	m.Live.IntervalMs = v.pace()
	return v.Render(views.ApplicationPage(m))
}

// keepApplication makes the namespace switcher stay with the application.
func (v *view) keepApplication(m *views.Application, name string) {
	for i := range m.Namespaces {
		n := &m.Namespaces[i]
		n.Href = page.ApplicationIn(n.ID, name)
	}
}

// addFiles adds the table of configurations. Files that are named after the application come first.
func (v *view) addFiles(m *views.Application, a *ops.Application, files ops.FileTable) {
	w := views.AppTextsIn(v.Words)
	first := func(row []*ops.Config) config.Key {
		if at := slices.IndexFunc(row, func(e *ops.Config) bool { return e != nil }); at >= 0 {
			return row[at].Key
		}
		return config.Key{} // deleted meanwhile
	}
	rank := func(k config.Key) int { return len(strings.TrimPrefix(k.DataID, a.Name)) - len(k.DataID) }
	rows := slices.SortedStableFunc(slices.Values(files.Rows), func(x, y []*ops.Config) int {
		p, q := first(x), first(y)
		return cmp.Or(rank(p)-rank(q), strings.Compare(trimExtension(p.DataID), trimExtension(q.DataID)))
	})
	var notes []string
	if more := len(rows) - maxFiles; more > 0 {
		rows = rows[:maxFiles]
		notes = append(notes, i18n.Fill(w.MoreFiles, v.Count(more)))
	}
	if files.OmittedStages > 0 {
		notes = append(notes, i18n.Fill(w.MoreStages, v.Count(files.OmittedStages)))
	}
	m.Files.Note = strings.Join(notes, " ")
	for _, s := range files.Stages {
		stage := v.NamespaceItem(s.Namespace, s.Name, page.PathApplications)
		stage.Href = page.ApplicationIn(s.Namespace, a.Name)
		stage.Current = s.Namespace == v.Scope() && s.Word == ""
		m.Files.Stages = append(m.Files.Stages, stage)
	}
	outcomes := v.outcomes(rows)
	for _, row := range rows {
		k := first(row)
		r := views.FileRow{Name: k.DataID, KeysHref: page.ConfigURL(k, page.TabKeys), Cells: make([]views.FileCell, len(row))}
		if k.Group != resource.DefaultGroup {
			r.Group = k.Group
		}
		for i, e := range row {
			if e != nil {
				r.Cells[i] = v.fileCell(e, k, outcomes[e.Key])
				m.Owners = append(m.Owners, e.Get(config.FieldOwner))
			}
		}
		m.Files.Rows = append(m.Files.Rows, r)
	}
	for _, k := range a.Files {
		if v.Published(k) == nil && !apprecords.Is(k) && len(m.Files.Unpublished) < maxFiles {
			m.Files.Unpublished = append(m.Files.Unpublished, views.Link{Href: page.ConfigURL(k, page.TabClients), Name: k.DataID, Detail: v.NamespaceName(k.Namespace) + " / " + k.Group})
		}
	}
	slices.SortFunc(m.Files.Unpublished, func(x, y views.Link) int { return strings.Compare(x.Href, y.Href) })
}

func trimExtension(dataID string) string {
	name, _, _ := strings.Cut(dataID, ".")
	return name
}

// outcomes returns what became of the last change of each file.
func (v *view) outcomes(rows [][]*ops.Config) map[config.Key]outcome.Model {
	var keys []config.Key
	for _, e := range slices.Concat(rows...) {
		if e != nil {
			keys = append(keys, e.Key)
		}
	}
	models, _ := outcomeview.OfChanges(v.Request, v.Ops.Outcomes.Current(v.Caller(), keys))
	all := make(map[config.Key]outcome.Model, len(keys))
	for i, k := range keys {
		all[k] = models[i]
	}
	return all
}

// fileCell describes a file in one stage. `row` is the key after which its row is named.
func (v *view) fileCell(e *ops.Config, row config.Key, result outcome.Model) views.FileCell {
	cell := views.FileCell{Href: page.ConfigURL(e.Key, page.TabContent), Changed: v.Moment(e.ModifiedMs), Author: e.SrcUser, Outcome: result}
	if e.Key.DataID != row.DataID {
		cell.Name = e.Key.DataID
	}
	return cell
}

// addClients adds the table of processes, which are named by their addresses.
func (v *view) addClients(m *views.Application, a *ops.Application) {
	list := make([]client, len(a.Clients))
	for i, p := range a.Clients {
		list[i] = clientOf(p, p.Connections[0])
	}
	m.Table = v.table(list, page.PathApplication, v.ScopeQuery("name", a.Name))
	for i := range m.Table.Rows {
		r := &m.Table.Rows[i]
		r.Name, r.Address, r.ReportedIP = cmp.Or(r.ReportedIP, r.Address), cmp.Or(r.ReportedIP, r.Address), ""
	}
	m.Table.Columns = slices.DeleteFunc(m.Table.Columns, func(c components.Column) bool { return c.Text == m.Texts.Address })
}
