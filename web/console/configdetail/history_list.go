package configdetail

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
)

// The parameters with which the history selects one side of a comparison. They have the version of the other side.
const (
	paramCompareFrom = "compareFrom"
	paramCompareTo   = "compareTo"
)

// history shows the versions of the configuration, and what else happened to it.
func (v *view) history() error {
	k, w := v.key, history.TextsIn(v.Words)
	item := v.Item(k) // before the versions, so that the page follows a change between the two
	q := activityview.HistoryQuery{
		Key: k, Filter: strings.TrimSpace(v.Ctx.Query("q")), Before: v.Revision("before"), ToMs: int64(v.Revision("to")),
	}
	found, err := activityview.History(v.Request, q)
	m := history.History{Texts: w, Filter: q.Filter, Searched: found.Searched, Hidden: page.KeyFields(k)}
	if fault.KindOf(err) == fault.Invalid {
		m.Problem = v.ErrorText(err)
	} else if err != nil {
		return err
	}
	m.Head = v.head(k, item, page.TabHistory)
	for i, row := range found.Rows {
		if changes := found.Found[i].Changes; changes == nil {
			m.Entries = append(m.Entries, v.eventEntry(row))
		} else {
			m.Entries = append(m.Entries, v.versionEntry(row, &changes[0]))
		}
	}
	kept := []string{"q", q.Filter}
	for _, name := range []string{paramCompareFrom, paramCompareTo} {
		if id := v.Ctx.Query(name); id != "" {
			kept, m.Hidden = append(kept, name, id), append(m.Hidden, [2]string{name, id})
			m.Selecting = views.Notice{Text: i18n.Fill(w.SelectOther, v.versionName(page.ParseVersionID(id)))}
			m.Selecting.Action = views.Link{Text: v.Words.Parts.Cancel, Href: page.ConfigURL(k, page.TabHistory)}
		}
	}
	m.Follows = true // the filter replaces the same part of the page
	if q.Before != 0 {
		m.Newest = page.ConfigURL(k, page.TabHistory, kept...)
	} else if q.Filter+m.Selecting.Text == "" {
		follow(&m.Head, item)
	}
	if last := found.Last; last != nil {
		kept = append(kept, "before", strconv.FormatUint(last.Revision, 10), "to", strconv.FormatInt(last.AtMs, 10))
		m.Older = page.ConfigURL(k, page.TabHistory, kept...)
	}
	return v.Render(history.HistoryPage(m))
}

// compareLink returns the link that compares a version with the one that the user has selected before, or else with the
// current one. It is empty for that version itself.
func (v *view) compareLink(x *ops.Version) activity.Link {
	w, id := history.TextsIn(v.Words), page.VersionID(x.Revision, x.GrayName)
	from, to, note := id, v.Ctx.Query(paramCompareTo), w.CompareSelected
	if other := v.Ctx.Query(paramCompareFrom); other != "" {
		from, to = other, id
	}
	if from == to || to == "" && x.Live {
		return activity.Link{}
	}
	if to == "" {
		note = w.CompareRevision
	}
	address := pathCompare + page.KeyQuery(v.key, "from", from, "to", to, "before", v.Ctx.Query("before"))
	return activity.Link{Href: address, Text: w.Compare, Note: i18n.Fill(note, page.RevisionName(x.Revision))}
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
		e.Compare = v.compareLink(x)
	}
	switch {
	case e.Restore != "":
		e.Action = activity.Link{Href: e.Restore, Text: w.RestoreShort, Note: i18n.Fill(w.RestoreRevision, revision)}
	case e.Undo != "" && !e.Urgent: // the step of the failure has the button
		e.Action = activity.Link{Href: e.Undo, Text: v.Words.Frame.Undo, Note: i18n.Fill(w.UndoRevision, revision)}
	}
	return e
}
