package services

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/stageview"
)

// maxFiles limits the rows in the table of an application's configurations.
const maxFiles = 100

// ownFile returns an application's main configuration in a namespace. If the application uses only one published file,
// that file is returned. Otherwise it is the longest data ID that is named after the application, so orders-prod.yml wins
// over orders.yml. The key is zero if no file qualifies.
func (v *view) ownFile(app, namespace string, files []config.Key) (own config.Key) {
	files = slices.DeleteFunc(slices.Clone(files), func(k config.Key) bool {
		return k.Namespace != namespace || apprecords.Is(k) || v.Published(k) == nil
	})
	if len(files) == 1 {
		return files[0]
	}
	for _, k := range files {
		if len(k.DataID) > len(own.DataID) && process.HasFileOf([]string{k.DataID}, app) {
			own = k
		}
	}
	return own
}

func firstKey(row []*ops.Config) config.Key {
	if at := slices.IndexFunc(row, func(e *ops.Config) bool { return e != nil }); at >= 0 {
		return row[at].Key
	}
	return config.Key{} // the configuration has meanwhile been deleted in all stages
}

// keyIn returns the name that a file has in a namespace, such as orders-prod.yml in Production, or else in its first stage.
func keyIn(row []*ops.Config, namespace string) config.Key {
	if at := slices.IndexFunc(row, func(e *ops.Config) bool { return e != nil && e.Key.Namespace == namespace }); at >= 0 {
		return row[at].Key
	}
	return firstKey(row)
}

func trimExtension(dataID string) string {
	name, _, _ := strings.Cut(dataID, ".")
	return name
}

// addFiles adds the application's configurations in the selected namespaces, and the table of all stages. Files that are named after
// the application come first.
func (v *view) addFiles(ctx context.Context, m *views.Application, a *applications.Application, reads map[config.Key]ops.Reader, f *fleet) {
	used := slices.AppendSeq(slices.Clone(a.Files), maps.Keys(reads))
	w, files := m.Texts, applications.FilesOf(v.Ops, v.Caller(), a.Name, v.Namespace, used)
	rank := func(k config.Key) int { return len(strings.TrimPrefix(k.DataID, a.Name)) - len(k.DataID) }
	slices.SortStableFunc(files.Rows, func(x, y []*ops.Config) int {
		p, q := firstKey(x), firstKey(y)
		return cmp.Or(rank(p)-rank(q), strings.Compare(trimExtension(p.DataID), trimExtension(q.DataID)))
	})
	var notes []string
	if more := len(files.Rows) - maxFiles; more > 0 {
		files.Rows = files.Rows[:maxFiles]
		notes = append(notes, i18n.Fill(w.MoreFiles, v.Count(more)))
	}
	if files.OmittedStages > 0 {
		notes = append(notes, i18n.Fill(w.MoreStages, v.Count(files.OmittedStages)))
	}
	pending := stageview.OfApplication(ctx, v.Request, a.Name, files)
	if pending.IsIncomplete {
		notes = append(notes, w.PendingUnknown)
	}
	m.Files.Promotions = pending.Steps

	var inScope []*ops.Config
	var keys []config.Key
	var isElsewhere bool
	for _, e := range slices.Concat(files.Rows...) {
		if e == nil {
			continue
		}
		if e.Key.Namespace == cmp.Or(v.Scope(), e.Key.Namespace) {
			inScope, keys = append(inScope, e), append(keys, e.Key)
		} else {
			isElsewhere = true
		}
		// Only the application's own files contribute owners, because the owner of a shared file doesn't own the application.
		if app, _ := v.Ops.Configs.AppOf(v.Caller(), e.Key); app == a.Name && app != "" {
			owner := e.Get(config.FieldOwner)
			m.Owners = withOwner(m.Owners, clients.Link{Href: page.ListURL(e.Key.Namespace, "owner:"+page.QuoteSearch(owner), false), Name: owner})
		}
	}
	receipts := a.Receipts()
	outcomes := outcomeview.OfFilesIn(v.Request, keys, receipts, reads, f.missing)
	for n, e := range inScope {
		row := v.fileRow(e, receipts[e.Key], outcomes[n], pending.ByFile[e.Key])
		if read, isRead := reads[e.Key]; isRead && receipts[e.Key].Clients == 0 && !read.Subscribes {
			row.Use = configview.DescribeRead(v.Request, read)
		}
		m.Files.Rows = append(m.Files.Rows, row)
	}
	m.Files.Count, m.Files.Note = v.Count(len(inScope)), strings.Join(append(notes, v.unknownNotes(keys, outcomes)...), " ")
	if isElsewhere || len(files.Stages) > 1 {
		m.Files.Stages = v.stageTable(a.Name, files, pending)
	}
	v.addUnpublished(&m.Files, a)

	own := v.ownFile(a.Name, v.Scope(), used)
	if own.DataID == "" {
		own = v.ownFile(a.Name, v.Scope(), keys)
	}
	if own.DataID != "" && v.CanWrite(auth.OfConfig(own)) {
		m.Buttons = append(m.Buttons, views.Button{Href: page.PathEdit + page.KeyQuery(own), Text: i18n.Fill(w.Edit, own.DataID), Icon: "edit", Key: "e"})
	}
}

// fileRow describes a configuration in the selected namespaces. `pending` has its links from stageview.Promotions.
func (v *view) fileRow(e *ops.Config, own applications.Receipt, received outcome.Model, pending []components.Tab) views.FileRow {
	w, k := views.TextsIn(v.Words), e.Key
	place := v.place(naming.Key{Namespace: k.Namespace, Group: k.Group})
	r := views.FileRow{
		Link: clients.Link{Href: page.ConfigURL(k, page.TabContent), Name: k.DataID, Detail: strings.Join(place, " · ")},
		Use:  w.NotSubscribed, Changed: v.Moment(e.ModifiedMs), Author: cmp.Or(e.SrcUser, e.SrcIP),
		Received: received, ClientsHref: page.ConfigURL(k, page.TabClients),
	}
	if own.Clients > 0 {
		r.Use = w.Subscribed
	}
	if own.OnCanary > 0 {
		r.Use += " · " + i18n.Fill(outcome.TextsIn(v.Words).OnCanary, v.Count(own.OnCanary))
	}
	if at := slices.IndexFunc(pending, func(l components.Tab) bool { return l.Text == w.HotFix }); at >= 0 {
		r.HotFix = pending[at]
	}
	return r
}

// stageTable puts the stages of an application's files side by side.
func (v *view) stageTable(app string, files applications.FileTable, pending stageview.Promotions) (table views.StageTable) {
	for _, s := range files.Stages {
		stage := v.NamespaceItem(s.Namespace, s.Name, page.PathApplications)
		stage.Href = page.ApplicationIn(s.Namespace, app)
		stage.Current = s.Namespace == v.Scope() && s.Word == ""
		table.Stages = append(table.Stages, stage)
	}
	for _, row := range files.Rows {
		k := keyIn(row, v.Scope())
		r := views.StageRow{Link: clients.Link{Name: k.DataID, Href: page.ConfigURL(k, page.TabKeys)}}
		r.Cells = make([]views.StageCell, len(row))
		if k.Group != resource.DefaultGroup {
			r.Detail = k.Group
		}
		for i, e := range row {
			if e == nil {
				continue
			}
			r.Cells[i] = views.StageCell{Changed: v.Moment(e.ModifiedMs), Pending: pending.ByFile[e.Key]}
			r.Cells[i].Href = page.ConfigURL(e.Key, page.TabContent)
			if e.Key.DataID != k.DataID {
				r.Cells[i].Name = e.Key.DataID
			}
		}
		table.Rows = append(table.Rows, r)
	}
	return table
}

func (v *view) addUnpublished(m *views.Files, a *applications.Application) {
	for _, k := range a.Files {
		if v.Published(k) == nil && !apprecords.Is(k) && len(m.Unpublished) < maxFiles {
			place := v.NamespaceName(k.Namespace) + " / " + k.Group
			m.Unpublished = append(m.Unpublished, clients.Link{Href: page.ConfigURL(k, page.TabClients), Name: k.DataID, Detail: place})
		}
	}
}

// unknownNotes explains why the outcomes of some changes are unknown, with one note per reason. The notes are shown below
// the whole table, so each note names the files that it applies to.
func (v *view) unknownNotes(keys []config.Key, outcomes []outcome.Model) (notes []string) {
	unknown := outcome.TextsIn(v.Words).Unknown
	files := make(map[string][]string) // data IDs, by the reason why their outcome is unknown
	for n, m := range outcomes {
		for _, p := range m.Parts {
			if p.Text == unknown && !p.Minor {
				files[p.Title] = append(files[p.Title], keys[n].DataID)
			}
		}
	}
	for reason, names := range files {
		slices.Sort(names)
		notes = append(notes, i18n.Fill(views.TextsIn(v.Words).WhyUnknown, strings.Join(slices.Compact(names), ", "), reason))
	}
	slices.Sort(notes)
	return notes
}
