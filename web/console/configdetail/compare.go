package configdetail

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const pathCompare = page.PathConfig + "/compare"

// maxOptionComment is the length of a comment in the selection of a version.
const maxOptionComment = 40

// compare shows the difference between two versions, or between a version and the published content.
func (v *view) compare() error {
	k, w := v.key, history.TextsIn(v.Words)
	from, err := v.versionFor(k, v.Ctx.Query("from"))
	if err != nil {
		return err
	}
	offered, isLast, err := activityview.Versions(v.Request, k, v.Revision("before"), activityview.PageSize)
	if err != nil {
		return err
	}
	item := v.Item(k)
	m := history.Comparison{Head: v.head(k, item, page.TabHistory), Texts: w, Action: pathCompare}
	m.Hidden = append(page.KeyFields(k), [][2]string{{"before", v.Ctx.Query("before")}, {"view", v.Ctx.Query("view")}, {"space", v.Ctx.Query("space")}}...)
	m.From = v.side("from", w.From, from, offered)
	left := textview.Side{Name: v.versionName(from.Revision, from.GrayName)}
	right := textview.Side{Name: w.Current}
	body, revision := configview.CurrentBody(item, from.GrayName)
	if id := v.Ctx.Query("to"); id != "" {
		to, err := v.versionFor(k, id)
		if err != nil {
			return err
		}
		right.Name, body = v.versionName(to.Revision, to.GrayName), *to.After
		m.To = v.side("to", w.To, to, offered)
	} else {
		m.To = v.currentSide(revision, from.GrayName, offered)
		v.followComparison(&m.Head, item)
	}
	if !slices.ContainsFunc(m.To.Options, func(o components.Option) bool { return o.Value == "" }) {
		m.To.Options = slices.Insert(m.To.Options, 0, components.Option{Text: w.Current})
	}
	if !isLast || v.Revision("before") != 0 { // the history can page and filter
		m.From.More = page.ConfigURL(k, page.TabHistory, paramCompareTo, v.Ctx.Query("to"))
		m.To.More = page.ConfigURL(k, page.TabHistory, paramCompareFrom, v.Ctx.Query("from"))
	}
	m.Attributes = v.changedAttributes(from.After, &body)
	textview.Fill(v.Request, &left, &right, from.After.Content, body.Content)
	m.Note = v.notCompared(from.After.Content, body.Content)
	m.Reveal = v.revealComparison(ofCompare, from.After.Content, body.Content)
	address := pathCompare + page.KeyQuery(k, "from", v.Ctx.Query("from"), "to", v.Ctx.Query("to"), "before", v.Ctx.Query("before"))
	textview.Compare(v.Request, &m.Difference, left, right, address, textview.TypeOf(body.Type, k, right.Content))
	v.addKeyButtons(&m.Difference, from.After.Content, body.Content)
	return v.Render(history.ComparisonPage(m))
}

// side returns the selection of a version. It offers the versions of a page of the history, and the selected one.
func (v *view) side(name, label string, selected *ops.Version, offered []ops.Version) history.Side {
	id := page.VersionID(selected.Revision, selected.GrayName)
	m := history.Side{Name: name, Label: label, Autofocus: v.Ctx.Query("focus") == name, Options: v.versionOptions(offered, id)}
	if !slices.ContainsFunc(m.Options, func(o components.Option) bool { return o.Selected }) {
		m.Options = append(m.Options, components.Option{Value: id, Text: v.versionLabel(selected), Selected: true})
	}
	m.Version = views.Link{Href: page.PathVersion + page.KeyQuery(v.key, "v", id), Text: v.versionName(selected.Revision, selected.GrayName)}
	_, now := configview.CurrentBody(v.Item(v.key), selected.GrayName)
	if m.IsCurrent = now == selected.Revision; !m.IsCurrent && v.canWrite() {
		m.Restore = page.PathRestore + page.KeyQuery(v.key, "v", id)
	}
	return m
}

// currentSide returns the selection To while it follows the current version, which has no value. The revision is 0 if the
// configuration or its canary was deleted.
func (v *view) currentSide(revision uint64, gray string, offered []ops.Version) history.Side {
	id := page.VersionID(revision, gray)
	m := history.Side{Name: "to", Label: history.TextsIn(v.Words).To, Autofocus: v.Ctx.Query("focus") == "to", Options: v.versionOptions(offered, id)}
	for i := range m.Options {
		if m.Options[i].Selected {
			m.Options[i].Value = ""
		}
	}
	if m.IsCurrent = revision != 0; m.IsCurrent {
		m.Version = views.Link{Href: page.PathVersion + page.KeyQuery(v.key, "v", id), Text: v.versionName(revision, gray)}
	}
	return m
}

func (v *view) versionOptions(versions []ops.Version, selected string) (list []components.Option) {
	for i := range versions {
		if x := &versions[i]; x.Op != config.OpDelete && x.Known {
			id := page.VersionID(x.Revision, x.GrayName)
			list = append(list, components.Option{Value: id, Text: v.versionLabel(x), Selected: id == selected})
		}
	}
	return list
}

// versionLabel names a version by its comment, author and time.
func (v *view) versionLabel(x *ops.Version) string {
	_, kind := activityview.ChangeKind(v.Request, x)
	author, comment := rollout.Signature(v.Request, x)
	if x.GrayName != "" && comment != "" {
		comment = kind + " · " + comment
	}
	return strings.Join([]string{cmp.Or(excerpt.Shorten(comment, maxOptionComment), kind), author, v.Moment(x.AtMs).Clock}, " · ")
}
