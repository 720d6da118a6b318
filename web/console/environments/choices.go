package environments

import (
	"bytes"
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

const (
	// maxChoices limits the keys that a review shows in each part of a file. The others keep their default.
	maxChoices = 200
	// maxEditedBytes is the size up to which a value can be edited.
	maxEditedBytes = 64 << 10
)

// The values of the select that decides about a key of a new file.
const (
	take     = "take"
	leaveOut = "skip"
)

// choiceForm reads which keys the user has selected, and builds the fields that ask for that. Targets share a field if
// the key has the same values and state in them.
type choiceForm struct {
	*view
	sent            url.Values
	offered, ticked map[string]bool
	targets         int

	files    []*choiceFile
	bySource map[config.Key]*choiceFile
	byID     map[string]*choice
}

type choiceFile struct {
	source       config.Key
	isNew        bool
	keys, folded []*choice
	// change is the last change of a new file, and deletedIn names the targets that had this file.
	change    views.Authorship
	deletedIn []string
}

// choice is the fields of one key, with the names of the targets that share them.
type choice struct {
	views.Choice
	targets []string
}

func newChoiceForm(v *view, targets int) *choiceForm {
	f := &choiceForm{view: v, sent: v.Form(), targets: targets, bySource: make(map[config.Key]*choiceFile), byID: make(map[string]*choice)}
	f.offered = setOf(f.sent["offered"])
	f.ticked = setOf(f.sent["key"])
	return f
}

func setOf(list []string) map[string]bool {
	set := make(map[string]bool, len(list))
	for _, s := range list {
		set[s] = true
	}
	return set
}

// read adds the keys of a file to the form. It returns the user's choices, and the keys that still need one.
func (f *choiceForm) read(file *ops.FileDifferences, to stages.Stage) (choices []ops.Choice, undecided []string) {
	source := file.Source.Key
	part := f.bySource[source]
	if part == nil {
		part = &choiceFile{source: source, isNew: true}
		f.bySource[source] = part
		f.files = append(f.files, part)
	}
	part.isNew = part.isNew && file.Target == nil
	name := f.Ops.Stages.Name(to)
	if first := &file.Keys[0]; file.Target == nil {
		part.change = cmp.Or(part.change, f.authorship(first.SourceChange))
		if first.State == promotion.Undone {
			part.deletedIn = append(part.deletedIn, name)
		}
	}
	for i := range file.Keys {
		d := &file.Keys[i]
		c, chosen, isDecided := f.readKey(file, d, to)
		if f.byID[c.ID] == nil {
			f.byID[c.ID] = &choice{Choice: c}
			part.add(f.byID[c.ID], isFolded(file, d))
		}
		f.byID[c.ID].targets = append(f.byID[c.ID].targets, name)
		switch {
		case !isDecided:
			undecided = append(undecided, c.Name)
		case d.State != promotion.Unknown && (chosen.Decision == ops.Take || file.Target == nil):
			choices = append(choices, chosen)
		}
	}
	return choices, undecided
}

func (f *choiceForm) authorship(c *ops.StageChange) views.Authorship {
	if c == nil {
		return views.Authorship{}
	}
	return views.Authorship{Comment: textview.Short(c.Comment), Author: f.Subject(c.User, c.IP)}
}

func (p *choiceFile) add(c *choice, folded bool) {
	if folded {
		p.folded = append(p.folded, c)
	} else {
		p.keys = append(p.keys, c)
	}
}

// isFolded reports whether a key rarely needs a look: it differs on purpose, or is an ordinary key of a new file.
func isFolded(file *ops.FileDifferences, d *ops.KeyDifference) bool {
	if file.Target == nil {
		return d.Caution == "" && d.ID != ""
	}
	return d.State == promotion.OwnValue || d.State == promotion.Kept || d.State == promotion.Lasting || d.State == promotion.HotFix
}

func (f *choiceForm) readKey(file *ops.FileDifferences, d *ops.KeyDifference, to stages.Stage) (c views.Choice, chosen ops.Choice, isDecided bool) {
	isNew := file.Target == nil
	isOwn := d.NeedsValue || d.Caution == promotion.NamesStage || d.Caution == promotion.Address // each target gets its own value
	owner := ""
	if isOwn {
		owner = to.String()
	}
	proposed, editable := proposal(file, d)
	c = views.Choice{
		ID:   review.Token(file.Source.Key, d.ID, d.State, d.Caution, proposed, d.Target, isNew, owner),
		Name: cmp.Or(textview.Short(d.Key), f.w.Content), Profile: d.Profile, Value: proposed, Lines: strings.Contains(proposed, "\n"),
		Selected: d.Selected || isNew && d.Caution == "",
	}
	c.Note, c.Warns = f.noteOn(file, d)
	if d.ID != "" {
		c.Before, _ = stageview.Shown(d.Target, d.Source)
	}
	if !isNew {
		c.Change = f.authorship(d.SourceChange)
	}
	if f.offered[c.ID] {
		c.Selected = f.ticked[c.ID]
	}
	chosen = ops.Choice{File: file.Source.Key, ID: d.ID, Decision: ops.Take}
	if editable {
		c.ValueLabel = i18n.Fill(f.w.ValueOf, c.Name)
		c.Placeholder = i18n.Fill(f.w.EnterValue, f.Ops.Stages.Name(to))
		chosen.Value = f.typed(c.ID, proposed)
	}
	if chosen.Value != nil {
		c.Value = *chosen.Value
	}
	isDecided = true
	if isNew && d.Caution != "" { // leaving it out must be a decision, too
		decision := f.sent.Get("decision " + c.ID)
		if decision == "" && chosen.Value != nil {
			decision = take
		}
		c.Decision = page.Select(decision,
			components.Option{Text: f.w.Choose}, components.Option{Value: take, Text: f.w.Take}, components.Option{Value: leaveOut, Text: f.w.LeaveOut})
		c.Selected = decision == take
		isDecided = decision == take || decision == leaveOut
	}
	if !c.Selected {
		chosen.Decision, chosen.Value = ops.Skip, nil
	}
	return c, chosen, isDecided
}

// proposal returns the value that a promotion would write, and whether the user can edit it.
func proposal(file *ops.FileDifferences, d *ops.KeyDifference) (text string, editable bool) {
	value := d.Proposed
	switch {
	case d.State == promotion.Unknown, d.ID == "" && file.Target != nil:
		return "", false
	case d.ID == "":
		masked := file.Source.Content.Masked()
		return string(masked), len(masked) <= maxEditedBytes && bytes.Equal(bytes.ToValidUTF8(masked, nil), masked)
	case d.NeedsValue && !value.List && ops.IsPlaceholder([]byte(value.Text)):
		return "", true
	}
	return value.Text, value.Exists && len(value.Text) <= maxEditedBytes
}

// typed returns the value that the user has entered instead of the proposed one, nil for none.
func (f *choiceForm) typed(id, proposed string) *string {
	if !f.sent.Has("value " + id) {
		return nil
	}
	was, crlf := ops.UnixLines([]byte(proposed))
	now, _ := ops.UnixLines([]byte(f.sent.Get("value " + id)))
	if bytes.Equal(was, now) {
		return nil
	}
	if crlf {
		now = bytes.ReplaceAll(now, []byte("\n"), []byte("\r\n"))
	}
	return new(string(now))
}

// noteOn says why a key isn't selected, or what selecting it does.
func (f *choiceForm) noteOn(file *ops.FileDifferences, d *ops.KeyDifference) (text string, warns bool) {
	w := &f.w.Notes
	if d.State == promotion.Unknown {
		return w.Unknown, true
	}
	cautions := map[promotion.Caution]string{
		promotion.Secret: w.Secret, promotion.NamesStage: i18n.Fill(w.NamesStage, d.StageWord), promotion.Address: w.Address,
		promotion.Removal: w.Removal, promotion.Blocked: w.Blocked, promotion.ChangedAgain: w.ChangedAgain,
	}
	states := map[promotion.State]string{
		promotion.Undone: w.Undone, promotion.OwnValue: w.OwnValue, promotion.Kept: w.Kept, promotion.Missing: w.Missing,
		promotion.HotFix: w.HotFix, promotion.Lasting: w.Lasting,
	}
	if !d.NeedsValue && file.Target != nil {
		cautions[promotion.Secret] = w.KeepsSecret
	}
	var notes []string
	add := func(applies bool, note string, isWarning bool) {
		if applies && note != "" {
			notes = append(notes, note)
			warns = warns || isWarning
		}
	}
	exists := file.Target != nil
	add(exists, states[d.State], d.State == promotion.Undone)
	add(true, cautions[d.Caution], d.Caution != promotion.Removal)
	add(d.Overwrites, w.Overwrites, true)
	add(exists && d.ID == "" && !d.Overwrites && d.State == promotion.Pending, w.MergesLines, false)
	add(d.MovedFrom != "", i18n.Fill(w.Moved, textview.Short(d.MovedFrom)), false)
	add(d.State == promotion.Pending && d.Change != nil && d.Change.Incident != "", w.Incident, true)
	return strings.Join(notes, " "), warns
}

func (f *choiceForm) model() views.Choices {
	m := views.Choices{Texts: f.w}
	for _, p := range f.files {
		file := views.ChoiceFile{Name: p.source.DataID, Group: p.source.Group, Keys: f.shown(p.keys), Folded: f.shown(p.folded)}
		file.FoldTitle = i18n.Fill(f.w.OtherDifferences, f.Count(len(p.folded)))
		if p.isNew {
			file.Chip = f.w.NewFile
			file.FoldTitle = i18n.Fill(f.w.OtherKeys, f.Count(len(p.folded)))
		}
		file.Change = cmp.Or(p.change, takeSharedChange(file.Keys))
		if p.deletedIn != nil {
			file.Chip = ""
			file.Warning = i18n.Fill(f.w.Notes.Deleted, strings.Join(p.deletedIn, ", "))
		}
		if more := len(p.keys) + len(p.folded) - len(file.Keys) - len(file.Folded); more > 0 {
			file.More = i18n.Fill(f.w.MoreChoices, f.Count(more))
		}
		m.Files = append(m.Files, file)
	}
	return m
}

// takeSharedChange returns the change that several keys all come from, and removes it from them. It is zero if they differ.
func takeSharedChange(keys []views.Choice) views.Authorship {
	if len(keys) < 2 || slices.ContainsFunc(keys, func(c views.Choice) bool { return c.Change != keys[0].Change }) {
		return views.Authorship{}
	}
	shared := keys[0].Change
	for i := range keys {
		keys[i].Change = views.Authorship{}
	}
	return shared
}

func (f *choiceForm) shown(all []*choice) (list []views.Choice) {
	const mostNames = 3
	for _, c := range all[:min(len(all), maxChoices)] {
		if len(c.targets) < f.targets {
			c.Targets = strings.Join(c.targets[:min(len(c.targets), mostNames)], ", ")
		}
		if more := len(c.targets) - mostNames; more > 0 && c.Targets != "" {
			c.Targets += ", " + i18n.Fill(f.w.More, f.Count(more))
		}
		list = append(list, c.Choice)
	}
	return list
}
