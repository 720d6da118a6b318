// Package stageview renders the differences between stages, as package promote computes them, for all console pages that
// show them.
package stageview

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// The fields of the form that keeps the target's value of a key, or stops keeping it.
const (
	FieldKeep   = "keep"
	FieldUnkeep = "unkeep"
)

// Step presents the differences between two stages.
type Step struct {
	*page.Request
	From, To stages.Stage
	// MaxFiles limits the files of a change, and MaxKeys the keys of a file.
	MaxFiles, MaxKeys int
	// Keeps adds the buttons that keep the target's values.
	Keeps bool
	// Requested has the values of open requests, by number. Without them, a file only says that it has a request.
	Requested map[uint64]promote.RequestedValues
}

// Change describes a change whose keys have this state.
func (s *Step) Change(c *promote.PendingChange, state promotion.State) views.Change {
	w := views.TextsIn(s.Words)
	m := views.Change{
		ID: strconv.FormatInt(c.NID, 10), Title: cmp.Or(textview.Short(c.Comment), s.Words.Parts.Revision+" "+page.RevisionName(c.Revision)),
		Href: VersionURL(&c.Version), Author: s.Subject(c.User, c.IP), Time: s.Moment(c.AtMs),
	}
	if c.Incident != "" {
		m.Incident = w.Incident
	}
	for i := range c.Files[:min(len(c.Files), s.MaxFiles)] {
		m.Files = append(m.Files, s.File(&c.Files[i], c.Files[i].Keys))
	}
	if more := len(c.Files) - s.MaxFiles; more > 0 {
		m.More = i18n.Fill(w.More, s.Count(more))
	}
	from, to := s.From, s.To
	changed := c.Files[0].TargetKey
	if state == promotion.HotFix {
		from, to = to, from
		changed = c.Files[0].Source.Key
	}
	switch {
	case !s.CanWrite(auth.OfConfig(changed)):
	case state == promotion.Undone:
		m.Promote = components.Tab{Text: w.PromoteAgain, Href: page.PromoteURL(from, to, "again", "1", "change", m.ID)}
	default:
		m.Promote = components.Tab{Text: i18n.Fill(w.PromoteTo, s.Ops.Stages.Name(to)), Href: page.PromoteURL(from, to, "change", m.ID)}
	}
	return m
}

// VersionURL returns the page of a change: that of its change set, if it has one.
func VersionURL(x *ops.Version) string {
	if x.Set != "" {
		return page.PathChangeSet + "?" + url.Values{"set": {x.Set}}.Encode()
	}
	return page.PathVersion + page.KeyQuery(x.Key, "v", page.VersionID(x.Revision, x.GrayName))
}

// File describes some differences of a file.
func (s *Step) File(f *promote.FileDifferences, keys []promote.KeyDifference) views.File {
	w := views.TextsIn(s.Words)
	source := f.Source.Key
	m := views.File{Name: f.TargetKey.DataID, Href: page.ConfigURL(source, page.TabKeys)}
	if keys[0].ID == "" { // only the review compares lines
		m.Href = page.PromoteURL(s.From, s.To, "file", page.RowID(source))
	}
	if source.DataID != m.Name {
		m.SourceName = source.DataID
	}
	if f.Request != 0 {
		text := w.Request
		if s.Requested[f.Request].Carries(f.TargetKey, keys) {
			text = w.InRequest
		}
		m.Chips = append(m.Chips, components.Tab{Text: i18n.Fill(text, strconv.FormatUint(f.Request, 10)), Href: page.RequestURL(f.Request)})
	}
	if f.Canary {
		m.Chips = append(m.Chips, components.Tab{Text: w.Canary})
	}
	if f.Target == nil {
		chip := components.Tab{Text: w.NewFile}
		if keys[0].State == promotion.Undone {
			chip.Text = i18n.Fill(w.DeletedIn, s.Ops.Stages.Name(s.To))
		}
		m.Chips = append(m.Chips, chip)
		whole := views.Key{Note: i18n.Fill(w.Keys, s.Count(len(keys)))}
		if keys[0].ID == "" {
			whole.Note = w.Content
		}
		s.addKeepButton(&whole, f, "", &keys[0])
		m.Keys = []views.Key{whole}
		return m
	}
	for i := range keys[:min(len(keys), s.MaxKeys)] {
		k := s.key(f, &keys[i])
		s.addKeepButton(&k, f, keys[i].ID, &keys[i])
		m.Keys = append(m.Keys, k)
	}
	if more := len(keys) - s.MaxKeys; more > 0 {
		m.More = i18n.Fill(w.More, s.Count(more))
	}
	return m
}

func (s *Step) key(f *promote.FileDifferences, d *promote.KeyDifference) views.Key {
	w := views.TextsIn(s.Words)
	k := views.Key{Name: textview.Short(d.Key), Profile: d.Profile}
	switch {
	case d.IsOpen():
		k.Changed = Value(s.Words, textview.ThreeLines, d)
	case d.State == promotion.HotFix, d.State == promotion.Undone:
		// A hot fix or an undo was made in the target stage, so the source's value is shown as the old value, and the
		// target's value as the new one.
		k.Changed = changeOf(s.Words, textview.ThreeLines, d.Source, d.Target)
	default:
		source, target := shown(d.Source, d.Target)
		k.Sides = s.appendSide(k.Sides, s.From, source)
		k.Sides = s.appendSide(k.Sides, s.To, target)
		k.Note = whyLeft(&w.Notes, d)
	}
	if d.ID == "" {
		k = views.Key{Note: w.Content}
	}
	if isAsked(*d) {
		k.Reason, _ = Reason(s.Request, f, d, s.To)
	}
	return k
}

func changeOf(words *i18n.Words, room textview.Room, before, after promotion.Value) components.Value {
	w := &words.Parts
	switch {
	case !before.Exists && !after.Exists:
		return components.Value{}
	case !after.Exists:
		return room.Removed(w.KeyRemoved, before.Text)
	case !before.Exists:
		return room.Added(w.KeyAdded, after.Text)
	}
	return room.Changed(w, before.Text, after.Text)
}

func (s *Step) appendSide(list []views.Side, in stages.Stage, value string) []views.Side {
	if value == "" {
		return list
	}
	return append(list, views.Side{Stage: s.Ops.Stages.Name(in), Value: textview.Short(value)})
}

// shown returns two values of a key for display, with a long common prefix or suffix shortened. An empty value is shown as
// two quotes, so a result is empty only if the key isn't set.
func shown(a, b promotion.Value) (first, second string) {
	const width = 80
	first, second = excerpt.Pair(a.Text, b.Text, width)
	if a.Exists {
		first = cmp.Or(first, `""`)
	}
	if b.Exists {
		second = cmp.Or(second, `""`)
	}
	return first, second
}

func (s *Step) addKeepButton(k *views.Key, f *promote.FileDifferences, id string, d *promote.KeyDifference) {
	if !s.Keeps || !s.CanWrite(auth.OfConfig(f.TargetKey)) {
		return
	}
	w := views.TextsIn(s.Words)
	k.Value = page.RowID(f.Source.Key) + "&" + url.Values{"id": {id}, "revision": {strconv.FormatUint(f.Source.Revision, 10)}}.Encode()
	switch {
	case d.IsOpen(), d.State == promotion.HotFix, d.State == promotion.Undone:
		k.Field = FieldKeep
		k.Button, k.ButtonLabel = w.KeepValue, i18n.Fill(w.Keep, s.Ops.Stages.Name(s.To))
		if f.Target == nil {
			k.ButtonLabel = i18n.Fill(w.KeepOut, s.Ops.Stages.Name(s.To), f.TargetKey.DataID)
		}
	case d.State == promotion.Kept:
		k.Field = FieldUnkeep
		k.Button, k.ButtonLabel = w.Unkeep, w.Unkeep
	}
	if k.Name != "" {
		k.ButtonLabel += ": " + k.Name
	}
}

func isAsked(k promote.KeyDifference) bool { return k.Answer == promotion.Decide }

// NeedsDecision reports whether a file has a key for which the user must decide whether to promote it.
func NeedsDecision(f promote.FileDifferences) bool { return slices.ContainsFunc(f.Keys, isAsked) }

// DecisionsFirst moves the changes, files and keys that need a decision to the front.
func DecisionsFirst(changes []promote.PendingChange) {
	for _, c := range changes {
		for _, f := range c.Files {
			moveToFront(f.Keys, isAsked)
		}
		moveToFront(c.Files, NeedsDecision)
	}
	moveToFront(changes, func(c promote.PendingChange) bool { return NeedsDecision(c.Files[0]) })
}

func moveToFront[T any](list []T, isFirst func(T) bool) {
	var first, others []T
	for _, item := range list {
		if isFirst(item) {
			first = append(first, item)
		} else {
			others = append(others, item)
		}
	}
	copy(list, append(first, others...))
}
