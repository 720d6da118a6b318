package review

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// maxOpen is the number of diffs that are expanded at first.
const maxOpen = 20

// addFiles adds the files with their diffs, and what they disturb.
func (r *Review) addFiles(m *publish.Model) error {
	keys := make([]config.Key, len(r.Files))
	plans := make([]ops.Row, len(r.Files))
	for i := range r.Files {
		keys[i] = r.Files[i].Change.Key
		plans[i] = r.Files[i].Plan
	}
	m.Disturbs = configview.Disturbances(r.Request, plans...)
	m.SetValues = r.setValueLinks()
	r.CountClients()
	left := textview.MaxDiffRows
	diffs := 0
	overlaps := r.Ops.Configs.Overlaps(r.Ctx.UserContext(), r.Caller(), keys)
	firstWith := make(map[string]int) // by edit, the position in m.Files
	for i := range r.Files {
		f := &r.Files[i]
		f.DataID = cmp.Or(f.DataID, keys[i].DataID)
		f.Group, f.Label = r.groupAndLabel(f, len(m.Targets) > 1)
		if f.Omitted {
			continue
		}
		f.State = cmp.Or(f.State, r.stateOf(f))
		if !f.NoDiff && r.Caller().May(auth.View, auth.OfConfig(keys[i])) {
			downloads := textview.Files{Address: m.Refresh, Name: f.DataID, Number: i, Posts: true}
			rest := left
			if err := r.addDiff(f, overlaps, downloads, &rest); err != nil {
				return err
			}
			edit := editOf(&f.File)
			if at, isShown := firstWith[edit]; isShown && edit != "" {
				m.Files[at].Same = append(m.Files[at].Same, f.File)
				continue
			}
			firstWith[edit] = len(m.Files)
			left = rest
			diffs++
			f.Open = diffs <= maxOpen
		}
		m.Files = append(m.Files, f.File)
	}
	for i := range m.Files {
		m.Files[i].FoldsLines = diffs > maxFullDiffs && isDescribedByKeys(&m.Files[i])
	}
	if diffs > 0 {
		m.Views = r.diffViews(m.Refresh)
	}
	return nil
}

// groupAndLabel returns the group of a file, with its namespace if the review has several, and the whole name of the file.
func (r *Review) groupAndLabel(f *File, withNamespace bool) (group, label string) {
	k := f.Change.Key
	group = k.Group
	if withNamespace {
		group += " · " + r.NamespaceName(k.Namespace)
	}
	return group, cmp.Or(f.DataID, k.DataID) + " · " + group
}

func (r *Review) stateOf(f *File) components.State {
	w := publish.TextsIn(r.Words)
	switch {
	case f.Change.Gray != nil:
	case f.Plan.State == ops.Created:
		return components.State{Kind: "good", Text: w.New}
	case f.Plan.State == ops.Deleted:
		return components.State{Kind: "warn", Text: w.Deletes}
	case f.Plan.State == ops.Same:
		return components.State{Kind: "off", Text: w.Same}
	}
	return components.State{}
}

// addDiff compares a file with its current version. `left` is the number of lines that still fit on the page.
func (r *Review) addDiff(f *File, overlaps *ops.OverlapFinder, downloads textview.Files, left *int) (err error) {
	w := publish.TextsIn(r.Words)
	ch := &f.Change
	item := r.Item(ch.Key)
	now, revision := configview.CurrentBody(item, canaryOf(ch))
	before := textview.Side{Name: w.Nothing}
	after := textview.Side{Name: w.Yours}
	if revision != 0 {
		before.Name = i18n.Fill(w.Before, strconv.FormatUint(revision, 10))
		f.Attributes = ChangedAttributes(r.Request, ch)
	}
	if *left <= 0 && !downloads.Requested(r.Request) {
		f.Diff = components.Diff{Left: before.Name, Right: after.Name, Message: r.Words.Parts.DiffCut}
		downloads.Offer(r.Request, &f.Diff, true)
		return nil
	}
	parsed := ch.ParsedForStep()
	now.Content = now.Content.Using(parsed)
	switch {
	case ch.StopsCanary():
		published, _ := configview.CurrentBody(item, "")
		textview.Fill(r.Request, &before, &after, now.Content, published.Content)
	case ch.Remove, ch.From != (ops.Content{}):
		textview.Fill(r.Request, &before, &after, now.Content, ch.From)
	default:
		own := *ch
		own.Parsed = parsed
		before.Content, after.Content, err = r.Ops.Configs.Preview(r.Caller(), now.Content, own)
		if err != nil {
			return err
		}
	}
	f.Diff, _ = textview.DifferenceOf(r.Request, before, after, textview.Options{Files: downloads})
	if len(r.Files) > 1 {
		textview.Limit(&f.Diff, left)
	}
	kind := format.Type(textview.TypeOf(cmp.Or(ch.Type, now.Type), ch.Key, after.Content))
	was, becomes := parsed.Of(kind, before.Content), parsed.Of(kind, after.Content)
	f.Overlaps = configview.Overlaps(r.Request, overlaps, ch.Key, was, becomes)
	keys := textview.KeyDifferenceOf(r.Request, was, becomes)
	if keys == nil || len(keys.Rows) == 0 {
		return nil
	}
	f.Keys = keys
	if revision == 0 || ch.Remove && ch.Gray == nil { // the diff already lists them all
		f.Keys = &components.Keys{Summary: keys.Summary}
	} else if len(r.Files) == 1 && r.Tally == nil {
		f.Overlaps.MoveBelow(publish.OverlapTextsIn(r.Words), keys.Rows)
	}
	return nil
}

func canaryOf(ch *ops.Change) string {
	if ch.Gray == nil {
		return ""
	}
	return ch.Gray.Name
}

// ChangedAttributes returns the attributes of the published version that a change replaces, nil for none.
func ChangedAttributes(r *page.Request, ch *ops.Change) *components.Keys {
	now := r.Published(ch.Key)
	if now == nil || ch.Remove || ch.Gray != nil {
		return nil
	}
	after := ch.Attributes
	after.Copy(ch.Keep, &now.Attributes)
	after.Tags = ch.TagsOver(now.Tags)
	return AttributeChanges(r, &now.Attributes, &after)
}

// AttributeChanges returns the attributes that differ between two versions, nil for none.
func AttributeChanges(r *page.Request, before, after *config.Attributes) *components.Keys {
	kind := [3]string{r.Words.Parts.Type, TypeName(r.Words, config.KnownType(before.Type)), TypeName(r.Words, config.KnownType(after.Type))}
	return textview.Pairs(r, append([][3]string{kind}, configview.AttributePairs(r.Words, before, after)...))
}

// TypeName returns the name of a format for users.
func TypeName(words *i18n.Words, t string) string {
	switch format.Type(t) {
	case format.Text:
		return edit.TextsIn(words).TypeText
	case format.Properties:
		return "Properties"
	}
	return strings.ToUpper(t)
}

// diffViews returns the buttons for the other views of the diffs.
func (r *Review) diffViews(address string) []publish.View {
	split := r.Value("view") == "split"
	ignore := r.Value("space") == "ignore"
	at := func(split, ignore bool) string {
		to := address
		if split {
			to += "&view=split"
		}
		if ignore {
			to += "&space=ignore"
		}
		return to
	}
	return []publish.View{
		{ID: "view-unified", Text: r.Words.Parts.Unified, URL: at(false, ignore), Current: !split},
		{ID: "view-split", Text: r.Words.Parts.SideBySide, URL: at(true, ignore), Current: split},
		{ID: "view-space", Text: r.Words.Parts.IgnoreSpace, URL: at(split, !ignore), Current: ignore, Option: true},
	}
}

// setValueLinks returns up to five links to the editor for removed keys whose old values running Java clients may keep, so
// that the user can set a value instead. A review that was opened from the editor gets no links, because it already has a
// button that returns there.
func (r *Review) setValueLinks() (links []components.Tab) {
	const most = 5
	if r.Content != "" {
		return nil
	}
	for i := range r.Files {
		for _, d := range r.Files[i].Plan.Disturbs {
			if d.Kind != ops.OfClients || len(links) == most {
				continue
			}
			text := publish.ProgressTextsIn(r.Words).SetValue + ": " + d.Keys[0]
			links = append(links, components.Tab{Text: text, Href: page.PathEdit + page.KeyQuery(d.Key, "key", d.Keys[0])})
		}
	}
	return links
}
