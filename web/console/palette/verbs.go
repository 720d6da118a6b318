package palette

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/palette"
	"github.com/nacre-server/nacre/views/undo"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
)

// verbs returns the actions for a text that starts with a verb, in any language. They link to the page or dialog that
// confirms them, and are limited to what the user may change.
func (v *view) verbs(ctx context.Context, text string) ([]entry, error) {
	for _, words := range i18n.All {
		w := views.TextsIn(words)
		for verb, find := range map[string]func(context.Context, string) ([]entry, error){
			w.Edit: v.edit, w.Undo: v.undo, w.Restore: v.restore, w.RollBack: v.rollBack, "rollback": v.rollBack, w.StopCanary: v.stopCanary, w.Drain: v.drain,
		} {
			// Chinese needs no space after the verb.
			if rest, ok := strings.CutPrefix(strings.ToLower(text), strings.ToLower(verb)); ok && (rest == "" || rest[0] == ' ' || verb[0] > 'z') {
				list, err := find(ctx, strings.TrimSpace(rest))
				return list[:min(len(list), maxEntries)], err
			}
		}
	}
	return nil, nil
}

// writable returns the configurations that match a name and that the user may change.
func (v *view) writable(ctx context.Context, name string) ([]config.Key, error) {
	if name == "" {
		return nil, nil
	}
	keys, err := v.named(ctx, name)
	keys = slices.DeleteFunc(keys, func(k config.Key) bool { return !v.CanWrite(auth.OfConfig(k)) })
	if slices.ContainsFunc(keys, func(k config.Key) bool { return contains(k.DataID, name) }) { // then distant matches only mislead
		keys = slices.DeleteFunc(keys, func(k config.Key) bool { return !contains(k.DataID, name) })
	}
	return keys, err
}

func (v *view) edit(ctx context.Context, name string) (list []entry, _ error) {
	keys, err := v.writable(ctx, name)
	for _, k := range keys {
		list = append(list, entry{Text: views.TextsIn(v.Words).Edit + " " + k.DataID, Where: v.where(k.Namespace, k.Group), Href: page.PathEdit + page.KeyQuery(k)})
	}
	return list, err
}

// lastChanges returns the last change of each configuration that matches a name, newest first in the current namespace,
// then in the others. Without a match, it searches the history, which also has deleted configurations.
func (v *view) lastChanges(ctx context.Context, name string) (rows []ops.ActivityRow, _ error) {
	keys, err := v.writable(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, k := range keys[:min(len(keys), 2*maxEntries)] {
		last, err := v.Ops.Configs.Versions(ctx, v.Caller(), k, 0, 2)
		if err != nil {
			return nil, err
		}
		if len(last) == 2 && last[1].Revision == last[0].Revision && last[1].GrayName == "" { // a promotion also ends its canary
			last = last[1:]
		}
		if len(last) > 0 {
			rows = append(rows, ops.ActivityRow{ChangePosition: config.ChangePosition{Ms: last[0].AtMs, NID: last[0].NID}, Changes: last[:1]})
		}
	}
	if len(keys) == 0 && v.Caller().MaySome(auth.View, auth.Resource{}) {
		found, err := v.Ops.Activity.Rows(ctx, v.Caller(), ops.ActivityQuery{Kinds: []ops.RowKind{ops.RowChange}, Text: name}, maxEntries)
		if rows = found.Rows; err != nil {
			return nil, err
		}
	}
	slices.SortFunc(rows, func(a, b ops.ActivityRow) int {
		return cmp.Or(v.distance(a.Changes[0].Key.Namespace)-v.distance(b.Changes[0].Key.Namespace), cmp.Compare(b.NID, a.NID))
	})
	return rows[:min(len(rows), maxEntries)], nil
}

// undo returns an entry for each of the lastChanges that can be undone.
func (v *view) undo(ctx context.Context, name string) (list []entry, _ error) {
	found, err := v.lastChanges(ctx, name)
	if err != nil {
		return nil, err
	}
	rows, err := activityview.Rows(v.Request, found)
	for i := range rows {
		if r := &rows[i]; r.Undo != "" {
			where := []string{v.NamespaceName(found[i].Changes[0].Key.Namespace), r.Brief(), r.Time.Relative}
			list = append(list, entry{Text: activity.TextsIn(v.Words).Undo + " " + r.Name, Where: strings.Join(where, " · "), Href: r.Undo})
		}
	}
	return list, err
}

// restore offers deleted configurations and earlier versions. A deleted one comes first if it has exactly this name.
func (v *view) restore(ctx context.Context, name string) ([]entry, error) {
	versions, err := v.earlierVersions(ctx, name)
	if err != nil || name == "" {
		return versions, err
	}
	deleted, err := v.Ops.Configs.Deleted(ctx, v.Caller(), config.DeletedFilter{Text: name}, 1, 4*maxEntries)
	rows := slices.DeleteFunc(deleted.Items, func(h *ops.HistoryRow) bool { return !v.CanWrite(auth.OfConfig(h.Key)) })
	slices.SortStableFunc(rows, func(a, b *ops.HistoryRow) int { return v.distance(a.Key.Namespace) - v.distance(b.Key.Namespace) })
	var exact, similar []entry
	for _, h := range rows {
		place := v.NamespaceName(h.Key.Namespace) + " / " + h.Key.Group
		e := entry{Text: views.TextsIn(v.Words).Restore + " " + h.Key.DataID, Href: page.UndeleteURL(h.Key, h.Revision)}
		e.Where = strings.Join([]string{place, history.TextsIn(v.Words).Removed, v.Moment(h.ModifiedMs).Relative}, " · ")
		if strings.EqualFold(h.Key.DataID, name) {
			exact = append(exact, e)
		} else {
			similar = append(similar, e)
		}
	}
	room := max(maxEntries-len(rows), maxEntries/2)
	return slices.Concat(exact, versions[:min(len(versions), room)], similar), err
}

// earlierVersions offers the earlier versions of the configuration that matches a name best.
func (v *view) earlierVersions(ctx context.Context, name string) (list []entry, _ error) {
	keys, err := v.writable(ctx, name)
	if len(keys) == 0 {
		return nil, err
	}
	versions, err := v.Ops.Configs.Versions(ctx, v.Caller(), keys[0], 0, maxEntries)
	if err != nil {
		return nil, err
	}
	var found []ops.ActivityRow
	for _, x := range versions {
		found = append(found, ops.ActivityRow{ChangePosition: config.ChangePosition{Ms: x.AtMs, NID: x.NID}, Changes: []ops.Version{x}})
	}
	rows, err := activityview.Rows(v.Request, found)
	for i := range rows {
		if r := &rows[i]; r.Restore != "" {
			revision := i18n.Fill(history.TextsIn(v.Words).Revision, page.RevisionName(versions[i].Revision))
			where := []string{r.Place.Name + " / " + keys[0].Group, revision, r.Brief(), r.Time.Relative}
			list = append(list, entry{Text: views.TextsIn(v.Words).Restore + " " + r.Name, Where: strings.Join(where, " · "), Href: r.Restore})
		}
	}
	return list, err
}

// rollBack offers configurations, and namespaces with an optional time.
func (v *view) rollBack(ctx context.Context, text string) (list []entry, err error) {
	verb := views.TextsIn(v.Words).RollBack
	name, atMs := v.cutTime(text)
	if atMs == 0 {
		list, err = v.undo(ctx, name)
	}
	for _, n := range v.FindNamespaces(name) {
		if (name != "" || n.ID == v.Namespace) && v.CanWrite(auth.Resource{Namespace: n.ID, Kind: auth.Configs}) {
			at, position := v.Moment(atMs), len(list)
			if strings.EqualFold(name, v.NamespaceName(n.ID)) {
				position = 0
			}
			list = slices.Insert(list, position, entry{
				Text: verb + " " + v.NamespaceName(n.ID), Where: strings.TrimSuffix(undo.TextsIn(v.Words).Namespace+" · "+at.Clock, " · "),
				Href: page.PathRollBack + "?" + url.Values{"ns": {n.ID}, "at": {at.Absolute}}.Encode(),
			})
		}
	}
	return list, err
}

func (v *view) stopCanary(_ context.Context, name string) (list []entry, _ error) {
	keys := slices.DeleteFunc(v.Ops.Rollouts.WithCanaries(v.Caller(), ""), func(k config.Key) bool { return !contains(k.DataID, name) || !v.CanWrite(auth.OfConfig(k)) })
	slices.SortStableFunc(keys, func(a, b config.Key) int { return v.distance(a.Namespace) - v.distance(b.Namespace) })
	for _, k := range keys[:min(len(keys), maxEntries)] {
		for _, g := range cmp.Or(v.Item(k), &ops.Item{}).Grays {
			verb, where := views.TextsIn(v.Words).StopCanary, g.Name
			if v.Ops.Rollouts.IsGuarded(g) {
				verb, where = views.TextsIn(v.Words).RollBack, k.Group
			}
			list = append(list, entry{
				Text: verb + " " + k.DataID, Where: v.where(k.Namespace, where),
				Href: page.ConfigURL(k, page.TabContent) + "#stop-" + strconv.FormatInt(g.ID, 10),
			})
		}
	}
	return list, nil
}

// drain returns the command palette's entries for "drain TEXT". If the text is the IP address of a host, and the user may
// change all instances there, it offers to drain that host. Otherwise it links to the writable services that match the text
// by address or name, on whose pages the user selects the instances.
func (v *view) drain(ctx context.Context, text string) (list []entry, _ error) {
	w := views.TextsIn(v.Words)
	isReadOnly := func(i *ops.AppInstance) bool { return !v.Ops.Services.MayChange(v.Caller(), i) }
	onHost := v.Ops.Services.Visible(v.Caller()).InstancesOn(ctx, text)
	if len(onHost) > 0 && !slices.ContainsFunc(onHost, isReadOnly) {
		return []entry{{Text: i18n.Fill(w.DrainHost, text), Where: i18n.Fill(w.Instances, v.Count(len(onHost))), Href: page.HostURL(text)}}, nil
	}
	address, found := text, v.catalog(naming.Filter{Address: text, HasInstances: true})
	if len(found) == 0 {
		address, found = "", v.catalog(naming.Filter{Name: text, HasInstances: true})
	}
	for _, k := range found {
		if v.CanWrite(auth.OfService(k)) {
			list = append(list, entry{Text: w.Drain + " " + k.Name, Where: v.where(k.Namespace, k.Group), Href: page.ServiceURL(page.PathService, k, "text", address)})
		}
	}
	return list, nil
}

// cutTime removes a time such as 14:05 or 2026-12-27 14:05 from the end of a text. atMs is 0 if there is none.
func (v *view) cutTime(text string) (rest string, atMs int64) {
	words := strings.Fields(text)
	for from := max(len(words)-2, 0); from < len(words); from++ {
		at := strings.ToUpper(strings.Join(words[from:], " "))
		if ms, ok := v.ParseTime(at); ok && strings.Contains(at, ":") {
			return strings.Join(words[:from], " "), ms
		}
	}
	return text, 0
}

// around returns links to the activity around a time: of the services with an incident, then of the applications and
// services that match a name, and last of everything that contains the name.
func (v *view) around(ctx context.Context, name string, atMs int64) (list []entry, _ error) {
	within := timeline.RelatedWithin.Milliseconds()
	incidents, _, err := v.Ops.Activity.Incidents(ctx, v.Caller(), "", atMs-within, 4*maxEntries)
	var subjects []naming.Key
	for i := range incidents {
		if incidents[i].StartMs <= atMs+within {
			subjects = append(subjects, incidents[i].Key)
		}
	}
	if name != "" {
		for _, a := range v.Ops.Activity.Apps(v.Caller(), "") {
			subjects = append(subjects, naming.Key{Namespace: a.Namespace, Name: a.Name})
		}
		subjects = append(subjects, v.catalog(naming.Filter{Name: name})...)
	}
	slices.SortStableFunc(subjects, func(a, b naming.Key) int { return v.distance(a.Namespace) - v.distance(b.Namespace) })
	when := i18n.Fill(activity.TextsIn(v.Words).Around, v.Moment(atMs).Clock)
	for _, k := range subjects {
		e := entry{Text: k.Name, Where: v.where(k.Namespace, when), Href: activityview.Investigate(k, atMs)}
		if len(list) < maxEntries && contains(k.Name, name) && !slices.ContainsFunc(list, func(x entry) bool { return x.Text == e.Text && x.Where == e.Where }) {
			list = append(list, e)
		}
	}
	all := entry{Text: cmp.Or(name, activity.TextsIn(v.Words).AllKinds), Where: when + " · " + v.Words.Frame.AllNamespaces, Href: page.ActivityURL("", name, atMs)}
	return append(list, all), err
}
