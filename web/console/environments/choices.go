package environments

import (
	"bytes"
	"net/url"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// maxEditedBytes is the size up to which a value can be edited.
const maxEditedBytes = 64 << 10

// choiceForm is what the user has entered in the review of a promotion.
type choiceForm struct {
	sent            url.Values
	offered, ticked map[string]bool
	// named means that the user has asked for certain files. Those that the target lacks are then taken.
	named bool
}

func newChoiceForm(sent url.Values, named bool) *choiceForm {
	return &choiceForm{sent: sent, offered: setOf(sent["offered"]), ticked: setOf(sent["key"]), named: named}
}

func setOf(list []string) map[string]bool {
	set := make(map[string]bool, len(list))
	for _, s := range list {
		set[s] = true
	}
	return set
}

// choose implements ops.Release.Choose.
func (f *choiceForm) choose(to stages.Stage, file *ops.FileDifferences) (choices []ops.Choice) {
	source := file.Source.Key
	isQuestion := file.Keys[0].ID == "" && file.Keys[0].Caution != "" // taking the file would answer it
	if f.named && file.Target == nil && !isQuestion {
		choices = append(choices, ops.Choice{File: source, Decision: ops.Take})
	}
	for i := range file.Keys {
		k := &file.Keys[i]
		choice := f.choiceOf(file, k, to)
		_, section := sectionOf(file, k)
		switch {
		case f.overrules(section) && file.Target == nil:
			return []ops.Choice{{File: source, Decision: f.answer(section)}}
		case f.overrules(section):
			choices = append(choices, ops.Choice{File: source, ID: k.ID, Decision: f.answer(section)})
		case choice.Decision != "":
			choices = append(choices, choice)
		}
	}
	return choices
}

// choiceOf returns what the fields of a key say. It has no decision if they say nothing.
func (f *choiceForm) choiceOf(file *ops.FileDifferences, k *ops.KeyDifference, to stages.Stage) ops.Choice {
	id := fieldID(file, k, to)
	choice := ops.Choice{File: file.Source.Key, ID: k.ID, Decision: f.answer(id)}
	typed := f.typed(id, file, k)
	switch {
	case f.offered[id] && !f.ticked[id]:
		choice.Decision = ops.Skip
	case f.offered[id], choice.Decision == "" && typed != nil:
		choice.Decision = ops.Take
	}
	if choice.Decision == ops.Take {
		choice.Value = typed
	}
	return choice
}

func (f *choiceForm) answer(id string) ops.Decision {
	switch d := ops.Decision(f.sent.Get("answer " + id)); d {
	case ops.Take, ops.Skip, ops.Keep:
		return d
	}
	return ""
}

// overrules reports whether the section with this ID is left out as a whole.
func (f *choiceForm) overrules(id string) bool {
	return id != "" && (f.answer(id) == ops.Skip || f.answer(id) == ops.Keep)
}

// typed returns the value that the user has entered instead of the proposed one, nil for none.
func (f *choiceForm) typed(id string, file *ops.FileDifferences, k *ops.KeyDifference) *string {
	proposed, editable := proposal(file, k)
	if !editable || !f.sent.Has("value "+id) {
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

// fieldID identifies a key in the form. Targets share it if the key is the same in them, unless each needs its own value.
func fieldID(file *ops.FileDifferences, k *ops.KeyDifference, to stages.Stage) string {
	owner := ""
	if belongsToStage(k) {
		owner = to.String()
	}
	return review.Token(file.Source.Key, k.ID, k.State, k.Caution, k.Proposed, k.Target, k.Section, file.Target == nil, owner)
}

func belongsToStage(k *ops.KeyDifference) bool {
	return k.NeedsValue || k.Caution == promotion.NamesStage || k.Caution == promotion.Address
}

// sectionOf returns the new section that has a key, and its ID in the form. A new file is one, without a name. The ID is
// "" for none.
func sectionOf(file *ops.FileDifferences, k *ops.KeyDifference) (name, id string) {
	switch {
	case file.Target == nil && k.ID != "":
		return "", review.Token(file.Source.Key)
	case k.Section != "" && k.IsOpen():
		return k.Section, review.Token(file.Source.Key, k.Section)
	}
	return "", ""
}

// proposal returns the value that a promotion would write, and whether the user can edit it.
func proposal(file *ops.FileDifferences, k *ops.KeyDifference) (text string, editable bool) {
	value := k.Proposed
	switch {
	case k.State == promotion.Unknown, k.ID == "" && file.Target != nil:
		return "", false
	case k.ID == "":
		masked := file.Source.Content.Masked()
		return string(masked), len(masked) <= maxEditedBytes && bytes.Equal(bytes.ToValidUTF8(masked, nil), masked)
	case k.NeedsValue && !value.List && ops.IsPlaceholder([]byte(value.Text)):
		return "", true
	}
	return value.Text, value.Exists && len(value.Text) <= maxEditedBytes
}
