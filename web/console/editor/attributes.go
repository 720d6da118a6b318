package editor

import (
	"cmp"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// fieldKeep begins the name of the field that says which value of an attribute to keep: keepMine or keepTheirs.
const (
	fieldKeep            = "keep-"
	keepMine, keepTheirs = "mine", "theirs"
)

// mergedAttributes returns the form's attributes merged with those of the published version h, and a question for each
// conflict. `began` is the version that the user started from, or nil. The result is only valid if isDecided is set.
func (v *view) mergedAttributes(wk *form, began *ops.Body, h *published) (_ config.Attributes, _ []edit.Question, isDecided bool) {
	var base config.Attributes
	if began != nil {
		base = began.Attributes
	}
	mine := base
	mine.Copy(configview.Edited, &wk.Attributes)
	merged, conflicts := ops.MergeAttributes(base, mine, h.Attributes)
	if wk.gray != "" { // the editor of a canary has no attributes
		return merged, nil, true
	}
	isDecided = true
	var questions []edit.Question
	kind := configview.Attribute{Field: config.FieldType, Input: "type", Label: v.Words.Parts.Type}
	for _, a := range append(configview.Attributes(v.Words), kind) {
		if conflicts&a.Field == 0 {
			continue
		}
		// With the revision in the name, an answer doesn't count for a later value.
		name := fieldKeep + a.Input + "-" + strconv.FormatUint(h.revision, 10)
		answer := v.Value(name)
		if answer == keepTheirs {
			merged.Copy(a.Field, &h.Attributes)
		}
		isDecided = isDecided && (answer == keepMine || answer == keepTheirs)
		w := edit.TextsIn(v.Words)
		questions = append(questions, edit.Question{Name: name, Label: a.Label, Answers: []components.Option{
			{Value: keepMine, Text: w.AnswerMine + v.attributeText(&mine, a.Field), Selected: answer == keepMine},
			{Value: keepTheirs, Text: w.AnswerTheirs + v.attributeText(&h.Attributes, a.Field), Selected: answer == keepTheirs},
		}})
	}
	return merged, questions, isDecided
}

func (v *view) attributeText(a *config.Attributes, f config.Fields) string {
	if f == config.FieldType {
		return review.TypeName(v.Words, config.KnownType(a.Type))
	}
	return cmp.Or(a.Get(f), edit.TextsIn(v.Words).AnswerEmpty)
}
