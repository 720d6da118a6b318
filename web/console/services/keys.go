package services

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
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
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// paramTab selects the tab of an application's page.
const paramTab, tabKeys = "tab", "keys"

// maxKeyValues limits the values that the tab Keys lists for one key.
const maxKeyValues = 20

func (v *view) showsKeys(e entry) bool {
	return v.Ctx.Query(paramTab) == tabKeys && !e.isService && e.Name != ""
}

func (v *view) applicationTabs(e entry) []components.Tab {
	w, href := views.KeyTextsIn(v.Words), v.ApplicationURL(e.Name)
	return []components.Tab{
		{Text: w.OverviewTab, Href: href, Current: !v.showsKeys(e)},
		{Text: w.KeysTab, Href: href + "&" + paramTab + "=" + tabKeys, Current: v.showsKeys(e)},
	}
}

// addKeys adds the keys of the files that an application subscribes to or reads in the selected namespaces. Those that several
// files set come first.
func (v *view) addKeys(m *views.Application, a *applications.Application, reads map[config.Key]ops.Reader) {
	w, text := views.KeyTextsIn(v.Words), strings.TrimSpace(v.Ctx.Query("text"))
	files := slices.Concat(a.Files, v.Ops.Configs.LastUsedBy(v.Caller(), a.Name), slices.Collect(maps.Keys(reads)))
	files = slices.DeleteFunc(files, func(k config.Key) bool { return k.Namespace != cmp.Or(v.Scope(), k.Namespace) })
	all := v.Ops.Configs.KeysOf(v.Caller(), files)
	var twice, once []ops.UsedKey
	for _, k := range all.Keys {
		switch {
		case text != "" && !hasText(k, text):
		case k.IsSetTwice():
			twice = append(twice, k)
		default:
			once = append(once, k)
		}
	}
	notYet := v.filesNotYet(a, reads)
	behind := slices.DeleteFunc(slices.Clone(all.Files), func(k config.Key) bool { return notYet[k] == "" })
	notes := slices.Concat(
		v.fileNote(w.FilesNotYet, behind), v.fileNote(w.FilesWithoutKeys, all.WithoutKeys), v.fileNote(w.FilesTooLarge, all.TooLarge),
	)
	keys := &views.Keys{
		Texts: w, Notes: notes,
		Twice: views.KeySection{ID: "twice", Title: w.SetTwice, Count: v.Count(len(twice)), Hint: w.LoadOrder},
		Once:  views.KeySection{ID: "once", Title: w.SetOnce, Count: v.Count(len(once))},
	}
	number, query := paging.Number(v.Ctx, "page"), v.ScopeQuery("name", a.Name, paramTab, tabKeys)
	for _, k := range paging.Rows(slices.Concat(twice, once), number) {
		section := &keys.Once
		if k.IsSetTwice() {
			section = &keys.Twice
		}
		section.Rows = append(section.Rows, v.keyRow(k, notYet))
	}
	m.Keys, m.Filter = keys, views.Filter{Action: page.PathApplication, Label: w.FilterKeys, Text: text}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		m.Filter.Hidden = append(m.Filter.Hidden, [2]string{name, query.Get(name)})
	}
	query.Set("text", text)
	keys.Pager = paging.ShortLinks(v.Request, page.PathApplication, query, number, len(twice)+len(once))
	switch {
	case len(all.Keys) == 0:
		keys.Empty = &components.Empty{Icon: "key", Title: w.NoUsedKeys, Text: w.NoUsedKeysText}
	case len(twice)+len(once) == 0:
		keys.Empty = &components.Empty{Icon: "search", Title: w.NoKeyMatches, Text: text}
	}
}

// filesNotYet returns a label for each file whose published version some clients of an application lack, or may lack.
func (v *view) filesNotYet(a *applications.Application, reads map[config.Key]ops.Reader) map[config.Key]string {
	labels, w := make(map[config.Key]string), outcome.TextsIn(v.Words)
	for k, read := range reads {
		labels[k] = configview.RestartLabel(v.Request, read)
	}
	for k, own := range a.Receipts() {
		if own.Received < own.Clients {
			labels[k] = i18n.Fill(w.Received, v.Count(own.Received)+"/"+v.Count(own.Clients))
		} else if own.OnCanary > 0 {
			labels[k] = i18n.Fill(w.OnCanary, v.Count(own.OnCanary))
		}
	}
	return labels
}

// hasText reports whether the name of a key, or one of its files or values, contains a text.
func hasText(k ops.UsedKey, text string) bool {
	canonical, lower := format.Canonical(text), strings.ToLower(text)
	return slices.ContainsFunc(k.Values, func(x ops.KeyValue) bool {
		inName := canonical != "" && strings.Contains(format.Canonical(x.Key), canonical)
		return inName || strings.Contains(strings.ToLower(x.File.Key.DataID+"\n"+x.Value), lower)
	})
}

// fileNote returns a text with the names of some files, or nothing if there are none.
func (v *view) fileNote(text string, files []config.Key) []string {
	if len(files) == 0 {
		return nil
	}
	names := make([]string, len(files))
	for i, k := range files {
		names[i] = k.DataID
	}
	return []string{i18n.Fill(text, outcomeview.ListNames(v.Request, names))}
}

func (v *view) keyRow(k ops.UsedKey, notYet map[config.Key]string) (row views.KeyRow) {
	name := textview.Short(k.Values[0].Key)
	row.Path = name[:strings.LastIndex(name, ".")+1]
	row.Name = name[len(row.Path):]
	for _, x := range k.Values[:min(len(k.Values), maxKeyValues)] {
		file := x.File.Key
		place := v.place(naming.Key{Namespace: file.Namespace, Group: file.Group})
		value := views.KeyValue{
			File:  clients.Link{Href: page.ConfigURL(file, page.TabKeys, "q", x.Key), Name: file.DataID, Detail: strings.Join(place, " · ")},
			Value: textview.Short(x.Value), Profile: x.Profile, IsRepeat: x.IsRepeat, NotYet: notYet[file],
			Changed: v.Moment(x.File.ModifiedMs), Author: cmp.Or(x.File.SrcUser, x.File.SrcIP), HistoryHref: page.ConfigURL(file, page.TabHistory),
		}
		if len(k.Values) == 1 && v.CanWrite(auth.OfConfig(file)) { // with several files, the user must choose one
			row.EditHref = page.PathEdit + page.KeyQuery(file, "key", x.Key)
		}
		row.Values = append(row.Values, value)
	}
	if more := len(k.Values) - maxKeyValues; more > 0 {
		row.More = i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more))
	}
	return row
}
