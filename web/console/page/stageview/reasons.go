package stageview

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// Reason returns the note for a key in a promotion: why the key needs a decision or isn't promoted, and which side effects
// promoting it has. The note is "" for an ordinary change.
func Reason(r *page.Request, file *promote.FileDifferences, k *promote.KeyDifference, to stages.Stage) (text string, warns bool) {
	w := &views.TextsIn(r.Words).Notes
	if k.Caution == promotion.Failed {
		return w.Failed, true
	}
	if k.State == promotion.Unknown {
		return w.Unknown, true
	}
	var notes []string
	add := func(applies bool, note string, isWarning bool) {
		if applies && note != "" {
			notes = append(notes, note)
			warns = warns || isWarning
		}
	}
	exists := file.Target != nil
	isUndone := k.State == promotion.Undone
	add(exists && (isUndone || !k.IsOpen()), whyLeft(w, k), isUndone)
	add(true, whyAsked(r, file, k, to), true)
	add(k.IsOpen() && len(k.Partners) > 0, i18n.Fill(w.Partners, strings.Join(k.Partners, ", ")), true)
	add(k.IsOpen() && k.Removed != nil, i18n.Fill(w.RemovesItems, textview.Short(strings.Join(k.Removed, ", "))), true)
	add(k.Overwrites, w.Overwrites, true)
	add(exists && k.ID == "" && k.Answer == promotion.Carry, w.MergesLines, false)
	add(k.MovedFrom != "" && k.Target.Exists, i18n.Fill(w.Respelled, textview.Short(k.MovedFrom)), false)
	add(k.MovedFrom != "" && !k.Target.Exists, i18n.Fill(w.Moved, textview.Short(k.MovedFrom)), false)
	add(k.IsOpen() && k.SourceChange != nil && k.SourceChange.Incident != "", w.Incident, true)
	return strings.Join(notes, " "), warns
}

func whyLeft(w *views.ChoiceTexts, k *promote.KeyDifference) string {
	if k.SecretChanged && k.State != promotion.Kept {
		return w.SecretChanged
	}
	return map[promotion.State]string{
		promotion.Undone:   w.Undone,
		promotion.OwnValue: w.OwnValue,
		promotion.Kept:     w.Kept,
		promotion.Missing:  w.Missing,
		promotion.HotFix:   w.HotFix,
		promotion.Lasting:  w.Lasting,
	}[k.State]
}

func whyAsked(r *page.Request, file *promote.FileDifferences, k *promote.KeyDifference, to stages.Stage) string {
	w := &views.TextsIn(r.Words).Notes
	switch c := k.TargetChange; {
	case k.Caution == promotion.Conflict && c != nil:
		return i18n.Fill(w.ConflictBy, r.Ops.Stages.Name(to), r.Subject(c.User, c.IP), r.Moment(c.AtMs).Relative)
	case k.Caution == promotion.Removal && k.Removed != nil:
		// The promotion removes items from a list. The caller, Reason, adds a note that names them, so no text is needed
		// here.
		return ""
	case k.Caution == promotion.Partial && len(k.Partners) > 0:
		// The key belongs together with other keys that aren't promoted. The caller, Reason, adds a note that names them,
		// so no text is needed here.
		return ""
	case k.Caution == promotion.Blocked && k.InTheWay != "":
		return i18n.Fill(w.InTheWay, textview.Short(k.InTheWay))
	case k.Caution == promotion.Secret && !k.Source.Hidden:
		return w.ReplacesSecret
	case k.Caution == promotion.Secret && !k.NeedsValue && file.Target != nil:
		return w.KeepsSecret
	}
	return map[promotion.Caution]string{
		promotion.Secret:       w.Secret,
		promotion.NamesStage:   i18n.Fill(w.NamesStage, k.StageWord),
		promotion.Address:      w.Address,
		promotion.Removal:      w.Removal,
		promotion.Blocked:      w.Blocked,
		promotion.Invalid:      w.Invalid,
		promotion.ChangedAgain: w.ChangedAgain,
		promotion.Conflict:     w.Conflict,
		promote.NotImported:    w.NotImported,
		promotion.List:         w.List,
		promotion.Order:        w.Order,
		promotion.Ambiguous:    w.Ambiguous,
		promotion.NoBase:       w.NoBase,
		promotion.Reversal:     w.Reversal,
		promotion.Partial:      w.Partial,
		promotion.Old:          w.Old,
	}[k.Caution]
}

// Value describes what a promotion does to the value of a key in the target.
func Value(words *i18n.Words, room textview.Room, k *promote.KeyDifference) components.Value {
	switch {
	case k.ID == "":
		return components.Value{}
	case k.Added != nil:
		return room.Added("", i18n.Fill(views.TextsIn(words).AddedItems, strings.Join(k.Added, ", ")))
	}
	return changeOf(words, room, k.Target, cmp.Or(k.Proposed, k.Source))
}
