package configdetail

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// paramPart asks for only the difference of a version, for an opened row of the history.
const paramPart = "part"

func (v *view) versionName(revision uint64, gray string) string {
	w := history.TextsIn(v.Words)
	name := i18n.Fill(w.Revision, page.RevisionName(revision))
	if gray != "" {
		name = i18n.Fill(w.OfCanary, name, rollout.Name(v.Words, gray))
	}
	return name
}

// versionFor returns a version with its content. It returns a NotFound fault if the content is no longer
// stored.
func (v *view) versionFor(k config.Key, id string) (*ops.Version, error) {
	if err := nacos.AllotForQuery(v.Ctx, v.Ops.Configs); err != nil {
		return nil, err
	}
	revision, gray := page.ParseVersionID(id)
	x, err := v.Ops.Configs.Version(v.Ctx.UserContext(), v.Caller(), k, gray, revision)
	if err != nil {
		return nil, err
	}
	if x == nil || x.After == nil {
		return nil, fault.New(fault.NotFound, "%s", i18n.Fill(history.TextsIn(v.Words).Missing, page.RevisionName(revision)))
	}
	return x, nil
}

// version shows the changes and attributes of a version.
func (v *view) version() error {
	k := v.key
	x, err := v.versionFor(k, v.Ctx.Query("v"))
	if err != nil {
		return err
	}
	w := history.TextsIn(v.Words)
	item := v.Item(k)
	m := history.Version{Texts: w, Title: v.versionName(x.Revision, x.GrayName)}
	_, what := activityview.ChangeKind(v.Request, x)
	author, comment := rollout.Signature(v.Request, x)
	m.Text, m.Time = what+" · "+author, v.Moment(x.AtMs)
	if comment != "" {
		m.Text += " · " + comment
	}
	left, right, was := textview.Side{Name: w.Nothing}, textview.Side{Name: m.Title}, ops.Content{}
	var older *ops.Version
	if x.Op != config.OpInsert {
		if older, err = v.Ops.Configs.Replaced(v.Ctx.UserContext(), v.Caller(), k, x.GrayName, x.Revision); err != nil {
			return err
		}
		if older != nil && older.After != nil {
			left.Name, was = v.versionName(older.Revision, older.GrayName), older.After.Content
		}
	}
	if x.Op == config.OpInsert && x.GrayName != "" && x.NID != 0 { // a new canary differs from the published content
		published, _, _, err := v.Ops.Activity.Contents(v.Ctx.UserContext(), v.Caller(), x.NID)
		if err != nil {
			return err
		}
		if published != nil {
			left.Name, was = w.Published, published.Content
		}
	}
	textview.Fill(v.Request, &left, &right, was, x.After.Content)
	if note := v.notCompared(was, x.After.Content); note != "" {
		m.Text += " · " + note
	}
	shown := *x.After
	if x.GrayName != "" && item != nil && item.Formal != nil {
		shown.Type = item.Formal.Type // a canary has no type of its own
	}
	textview.Compare(v.Request, &m.Difference, left, right, page.PathVersion+page.KeyQuery(k, "v", v.Ctx.Query("v")), textview.TypeOf(shown.Type, k, right.Content))
	m.Reveal = v.revealComparison(ofVersion, was, x.After.Content)
	isPart := v.Ctx.Query(paramPart) != ""
	if isPart && m.Reveal != nil { // several rows can be open
		m.Reveal.FormID = components.RevealForm + "-" + v.Ctx.Query("v")
	}
	v.addKeyButtons(&m.Difference, was, x.After.Content)
	if isPart {
		return v.Render(history.OpenedDifference(v.Words, m.Difference))
	}
	m.Head = v.head(k, item, page.TabHistory)
	v.followComparison(&m.Head, item)
	if err := v.addVersionLinks(&m, x, older); err != nil {
		return err
	}
	m.Facts = v.attributeFacts(&shown, x.MD5)
	origin, err := stageview.Origin(v.Request, x.Origin)
	if err != nil {
		return err
	}
	m.Origin = environments.OriginView(origin)
	return v.Render(history.VersionPage(m))
}

// notCompared returns a note if the user may not compare the secrets of two contents, otherwise "".
func (v *view) notCompared(a, b ops.Content) string {
	if v.Caller().MayCompare(a, b) {
		return ""
	}
	return components.SecretTextsIn(v.Words).NotCompared
}

// addVersionLinks adds links to the previous and next version, and to the pages that undo the change or restore the
// version. `older` is the previous version, nil if there is none.
func (v *view) addVersionLinks(m *history.Version, x, older *ops.Version) error {
	w := history.TextsIn(v.Words)
	at := func(path string, revision uint64) string {
		return path + page.KeyQuery(v.key, "v", page.VersionID(revision, x.GrayName))
	}
	newer, err := v.Ops.Configs.NextRevision(v.Ctx.UserContext(), v.Caller(), v.key, x.GrayName, x.Revision)
	if err != nil {
		return err
	}
	if older != nil {
		m.Steps = append(m.Steps, views.Link{Href: at(page.PathVersion, older.Revision), Text: i18n.Fill(w.Previous, page.RevisionName(older.Revision))})
	}
	if newer != 0 {
		m.Steps = append(m.Steps, views.Link{Href: at(page.PathVersion, newer), Text: i18n.Fill(w.Next, page.RevisionName(newer))})
	}
	if link := v.PromoteLink(v.key, x.Revision); link.Text != "" && x.NID != 0 && x.GrayName == "" {
		m.Actions = append(m.Actions, views.Link{Href: link.Href, Text: environments.TextsIn(v.Words).PromoteChange})
	}
	if !v.canWrite() {
		return nil
	}
	if x.NID != 0 {
		m.Actions = append(m.Actions, views.Link{Href: page.UndoURL(x.NID), Text: w.Undo})
	}
	if _, now := configview.CurrentBody(v.Item(v.key), x.GrayName); now != x.Revision {
		m.Actions = append(m.Actions, views.Link{Href: at(page.PathRestore, x.Revision), Text: w.Restore})
	}
	return nil
}

func (v *view) attributeFacts(b *ops.Body, md5 string) []components.Fact {
	w := &v.Words.Parts
	facts := []components.Fact{{Name: w.MD5, Value: md5, Mono: true, CopyText: md5}, {Name: w.Size, Value: v.Words.Size(int64(b.Content.Size()))}}
	for _, p := range append([][3]string{{w.Type, "", b.Type}}, configview.AttributePairs(v.Words, &config.Attributes{}, &b.Attributes)...) {
		if p[2] != "" {
			facts = append(facts, components.Fact{Name: p[0], Value: p[2]})
		}
	}
	return facts
}

// changedAttributes returns the attributes that differ between two versions, nil if there are none.
func (v *view) changedAttributes(a, b *ops.Body) *components.Keys {
	w := &v.Words.Parts
	rule := func(r canary.Rule) string {
		if r == (canary.Rule{}) {
			return ""
		}
		return rollout.Describe(v.Words, r)
	}
	pairs := append([][3]string{{w.Type, a.Type, b.Type}}, configview.AttributePairs(v.Words, &a.Attributes, &b.Attributes)...)
	return textview.Pairs(v.Request, append(pairs, [3]string{history.TextsIn(v.Words).Rule, rule(a.Rule), rule(b.Rule)}))
}
