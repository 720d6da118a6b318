package configdetail

import (
	"cmp"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
)

// history shows the versions of the configuration, and what else happened to it.
func (v *view) history() error {
	k, ctx, before := v.key, v.Ctx.UserContext(), v.Revision("before")
	item := v.Item(k) // before the versions, so that the page follows a change between the two
	versions, isLast, err := v.pageOfVersions()
	if err != nil {
		return err
	}
	found, err := v.Ops.Activity.History(ctx, v.Caller(), k, versions, int64(v.Revision("to")), isLast)
	if err != nil {
		return err
	}
	rows, err := activityview.Rows(v.Request, found)
	if err != nil {
		return err
	}
	m := history.History{Head: v.head(k, item, page.TabHistory), Texts: history.TextsIn(v.Words)}
	for i := range found {
		if found[i].Changes == nil {
			m.Entries = append(m.Entries, v.eventEntry(rows[i]))
		} else {
			m.Entries = append(m.Entries, v.versionEntry(rows[i], &found[i].Changes[0]))
		}
	}
	if before != 0 {
		m.Newest = page.ConfigURL(k, page.TabHistory)
	} else {
		follow(&m.Head, item)
	}
	if !isLast {
		last := &versions[len(versions)-1]
		m.Older = page.ConfigURL(k, page.TabHistory, "before", strconv.FormatUint(last.Revision, 10), "to", strconv.FormatInt(last.AtMs, 10))
	}
	return v.Render(history.HistoryPage(m))
}

// pageOfVersions returns the versions of the page that the parameter "before" selects, newest first.
func (v *view) pageOfVersions() (_ []ops.Version, isLast bool, _ error) {
	list, err := v.Ops.Configs.Versions(v.Ctx.UserContext(), v.Caller(), v.key, v.Revision("before"), activityview.PageSize+1)
	shown := wholeChanges(list, activityview.PageSize)
	return list[:shown], shown == len(list), err
}

// eventEntry returns the entry of something that made no version, such as a request or an incident.
func (v *view) eventEntry(r activity.Row) history.Entry {
	e := history.Entry{Row: r, Title: r.Text, IsUncommented: true}
	if r.Name != v.key.DataID { // the page's heading has the data ID
		e.Title = r.Name + " " + r.Text
	}
	if e.Title == "" {
		e.Title, e.Summary = r.Summary, ""
	}
	if r.Comment != "" {
		e.Facts = []string{e.Title}
		e.Title, e.IsUncommented = r.Comment, false
	}
	if r.Details != "" {
		e.Notes = []string{r.Details}
	}
	return e
}

// versionEntry returns the entry of a version. It leads with the comment or, without one, with the kind of change.
func (v *view) versionEntry(r activity.Row, x *ops.Version) history.Entry {
	w := history.TextsIn(v.Words)
	kind := cmp.Or(r.Text, w.Changed)
	if x.From != 0 {
		_, kind = activityview.ChangeKind(v.Request, x)
	}
	e := history.Entry{Row: r, Title: cmp.Or(r.Comment, kind), IsUncommented: r.Comment == "", IsCurrent: x.Live}
	if r.Comment != "" && kind != w.Changed {
		e.Facts = []string{kind}
	}
	revision := page.RevisionName(x.Revision)
	e.Facts = append(e.Facts, i18n.Fill(w.Revision, revision))
	if x.User != "" && x.IP != "" {
		e.Notes = []string{i18n.Fill(w.PublishedFrom, x.IP)}
	}
	if r.Details != "" {
		e.Notes = append(e.Notes, i18n.Fill(w.Status, r.Details))
	}
	id := page.VersionID(x.Revision, x.GrayName)
	switch {
	case x.Op == config.OpDelete:
		e.Links = nil
	case !x.Known:
		e.Links, e.Restore, e.Summary = nil, "", w.ContentUnavailable
	default:
		e.Diff = page.PathVersion + page.KeyQuery(v.key, "v", id, paramPart, "1")
		if !x.Live {
			address := pathCompare + page.KeyQuery(v.key, "from", id, "before", v.Ctx.Query("before"))
			e.Compare = activity.Link{Href: address, Text: w.Compare, Note: i18n.Fill(w.CompareRevision, revision)}
		}
	}
	switch {
	case e.Restore != "":
		e.Action = activity.Link{Href: e.Restore, Text: w.RestoreShort, Note: i18n.Fill(w.RestoreRevision, revision)}
	case e.Undo != "" && !e.Urgent: // the step of the failure has the button
		e.Action = activity.Link{Href: e.Undo, Text: v.Words.Frame.Undo, Note: i18n.Fill(w.UndoRevision, revision)}
	}
	return e
}

// wholeChanges returns the number of versions to show on a page. It returns `size`, unless that would split
// versions with the same revision across two pages.
func wholeChanges(list []ops.Version, size int) int {
	parts := func(n int) bool { return n < len(list) && list[n-1].Revision == list[n].Revision }
	n := min(size, len(list))
	for n > 1 && parts(n) {
		n--
	}
	for n > 0 && parts(n) {
		n++
	}
	return n
}
