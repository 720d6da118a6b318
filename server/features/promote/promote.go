package promote

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// Decision is what a user chooses to do about a difference between two stages.
type Decision string

// The decisions about a difference. Take includes the difference in the promotion.
const (
	Take Decision = "take"
	// Skip leaves the difference out of this promotion only.
	Skip Decision = "skip"
	// Keep leaves the difference out of all promotions until the source changes the key again.
	Keep Decision = "keep"
)

// Choice is a user's decision about a key, a section or a file. The most specific choice wins: key, then the innermost section,
// then file. Among equally specific choices, the last wins. A key with a risky value, such as a password or a host, must be
// chosen individually to be promoted; choosing Take for its section or file isn't enough.
type Choice struct {
	// File is the file of the source.
	File config.Key
	// ID selects one key. Section selects all keys in a section. If both are set, only the key with that ID is selected,
	// but the choice counts as one for the section. It is then not enough to promote a risky value, such as a password.
	ID, Section string
	Decision    Decision
	// Value, if not nil, is written to the target instead of the proposed value. In a choice without an ID, Value is the file's whole
	// content.
	Value *string
	// IfRevision, if not 0, makes Service.Keep fail unless File still has this revision.
	IfRevision uint64

	// settlesKey makes a choice for a section count as an individual decision about the key with this ID.
	settlesKey bool
}

// pathOf parses a key or section name that a user typed, such as db.url, so that it can be matched against the file's
// keys.
func (f *FileDifferences) pathOf(name string) format.KeyPath {
	keys := make([]string, len(f.Keys))
	for i := range f.Keys {
		keys[i] = f.Keys[i].Key
	}
	return f.keyType.Path(name).Among(keys)
}

// fileChoices are the choices for one file.
type fileChoices struct {
	// own has the choices for single keys, by the key's ID. The choice for the whole file is stored under "".
	own map[string]Choice
	// sections has the choices whose Section is set, by Choice.ID. A choice stored under "" applies to every key in its
	// section. A choice that has both a section and an ID applies only to the key with that ID.
	sections map[string][]Choice
	paths    map[string]format.KeyPath // the parsed path of each chosen section, by its name
}

func (f *FileDifferences) choicesOf(all []Choice) fileChoices {
	c := fileChoices{make(map[string]Choice), make(map[string][]Choice), make(map[string]format.KeyPath)}
	for _, choice := range all {
		switch {
		case choice.File != f.Source.Key:
		case choice.Section == "":
			c.own[choice.ID] = choice
		default:
			c.sections[choice.ID] = append(c.sections[choice.ID], choice)
			if _, ok := c.paths[choice.Section]; !ok {
				c.paths[choice.Section] = f.pathOf(choice.Section)
			}
		}
	}
	return c
}

// choiceOf returns the choice that applies to a key, or the zero value. isOwn means that the choice names the key itself, rather than its
// section or file.
func (f *FileDifferences) choiceOf(k *KeyDifference, c fileChoices) (_ Choice, isOwn bool) {
	if choice, ok := c.own[k.ID]; ok {
		return choice, true
	}
	best := c.own[""]
	for _, choice := range slices.Concat(c.sections[""], c.sections[k.ID]) {
		section := c.paths[choice.Section]
		isAsSpecific := best.Section == "" || section.Depth() >= c.paths[best.Section].Depth()
		if isAsSpecific && f.keyType.Path(k.Key).IsIn(section) {
			best = choice
		}
	}
	return best, best.settlesKey
}

// PromotedFile is the plan for one file.
type PromotedFile struct {
	FileDifferences
	// Change is the publish request for the target file. It fails if the file was changed after the plan was made. Change is valid only if
	// Carries is set, which means that the plan publishes this file.
	Change  ops.Change
	Carries bool
	// Waits means that nothing of the file is published, because a key needs a decision.
	Waits bool
	// WaitsFor names a few keys in other files that hold this file back: they belong together with its keys, and their own files wait for a
	// decision.
	WaitsFor []string
	// Problem says why the selected keys can't be promoted, or is "" if they can.
	Problem string
	// Slips has the warnings of the content check that the target doesn't have yet.
	Slips []format.Problem

	picks []promotion.Pick
	// keeps has the Keep decisions to store for this file, by the SourceMark of each key.
	keeps map[string]Decision
}

// decide sets each key's Decision from the user's choices. If `only` is set, a key that is offered for promotion but has
// no choice gets the decision Skip. The exception is a file that the promotion creates: its risky keys, such as hosts and
// secrets, stay undecided, so that the user is asked about them.
func (f *PromotedFile) decide(all []Choice, only bool) {
	choices := f.choicesOf(all)
	whole := choices.own[""]
	takesSome := slices.ContainsFunc(all, func(c Choice) bool { return c.File == f.Source.Key && c.Decision == Take })
	creates := f.Target == nil && takesSome
	for i := range f.Keys {
		k := &f.Keys[i]
		if creates && (k.State != promotion.Kept || whole.Decision == Take) {
			k.Offer()
		}
		choice, isOwn := f.choiceOf(k, choices)
		switch {
		case isOwn, choice.Section != "" && k.IsOpen() && k.IsRename():
			k.Decision = choice.Decision
		case !k.IsOpen() && choice.Decision != Take && k.IsPartner:
			k.Decision = choice.Decision
		case !k.IsOpen() || choice.Decision == Take && k.needsOwnChoice():
		case choice.Decision != "":
			k.Decision = choice.Decision
		case only && (!creates || !k.needsOwnChoice()): // Don't silently skip the hosts and secrets of a new file.
			k.Decision = Skip
		}
		if whole.Decision == Take && whole.Value != nil { // The user typed the whole content, so no key needs a decision.
			k.Decision = Take
		}
	}
	f.removeOldNames(choices)
}

// removeOldNames makes the promotion of a renamed key also remove the key's old name from the target. It does so in two
// cases: the user chose Take for a renamed section, or for a key to which one of the target's secrets moves. The old key
// stays if the user chose Skip or Keep for it.
func (f *PromotedFile) removeOldNames(choices fileChoices) {
	isReplaced := make(map[string]bool)
	for i := range f.Keys {
		if k := &f.Keys[i]; k.Replaces != "" && k.Decision == Take {
			choice, _ := f.choiceOf(k, choices)
			isReplaced[k.Replaces] = choice.Section != "" || k.MovesSecret() && choice.Value == nil
		}
	}
	for i := range f.Keys {
		if k := &f.Keys[i]; isReplaced[k.ID] && k.IsOpen() {
			choice, _ := f.choiceOf(k, choices)
			k.Decision = cmp.Or(choice.Decision, Take)
		}
	}
}

// needsOwnChoice reports whether the user must decide about this key individually, as for a secret. Including its whole section or file
// isn't enough then.
func (k *KeyDifference) needsOwnChoice() bool {
	return k.Answer == promotion.Decide && k.Caution != promotion.Partial && k.Caution != promotion.Old && k.Caution != NotImported
}

// pick collects the keys to promote and the Keep decisions to store. Call it after `decide`.
func (f *PromotedFile) pick(all []Choice) {
	choices := f.choicesOf(all)
	whole := choices.own[""]
	for i := range f.Keys {
		k := &f.Keys[i]
		choice, _ := f.choiceOf(k, choices)
		isWanted := k.Decision == Take || k.Decision == "" && k.Answer == promotion.Carry
		k.Selected = isWanted && !k.isSettledAs(choice.Value)
		f.Waits = f.Waits || k.Waits()
		if k.Selected {
			f.picks = append(f.picks, pickOf(k, choice.Value))
		}
	}
	if whole.Decision == Take && whole.Value != nil {
		f.picks = []promotion.Pick{{Difference: &promotion.Difference{}, Value: whole.Value}}
	}
	f.keeps = f.marksOf(all, Keep)
	if f.picks != nil && !f.IsReadable() {
		f.Problem = "its whole content is secret or encrypted, so it can't be promoted; edit it in the target"
	}
	if f.picks != nil && f.Keys[0].Caution == promotion.Failed {
		f.Problem = "an internal error has stopped its comparison; edit it in the target, and report the error in the server's log"
	}
	f.Carries = f.picks != nil && !f.Waits && f.Problem == ""
}

// isSettledAs reports whether the key isn't pending and already has a typed value in the target, as after an earlier run of the same
// command. A pending key is published even with its old value, because that records the decision.
func (k *KeyDifference) isSettledAs(typed *string) bool {
	isKnown := k.Target.Exists && !k.Target.Hidden
	hasValue := typed != nil && isKnown && *typed == k.Target.Text
	return hasValue && !k.IsOpen()
}

// pickOf returns the instruction to promote a key, with the value that the user typed, if any. A typed value that equals the proposed value
// is ignored, so that the value keeps the source's formatting.
func pickOf(k *KeyDifference, typed *string) promotion.Pick {
	if typed != nil && k.ID != "" && k.Proposed.Exists && *typed == k.Proposed.Text {
		typed = nil
	}
	return promotion.Pick{Difference: &k.Difference, Value: typed}
}

// askForValues handles secrets, whose values are hidden and can't be copied from the source. If the user chose Take for
// such a key without typing a value, it drops that choice and marks the key as needing a decision. It returns the
// remaining choices.
func (f *FileDifferences) askForValues(all []Choice) []Choice {
	lacksValue := make(map[string]bool)
	choices := f.choicesOf(all)
	for i := range f.Keys {
		k := &f.Keys[i]
		if choice := choices.own[k.ID]; choice.Decision == Take && choice.Value == nil && k.NeedsValue {
			k.Answer, lacksValue[k.ID] = promotion.Decide, true
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(c Choice) bool { return c.Section == "" && lacksValue[c.ID] })
}

// someOf joins up to five names with commas, and adds "and N more" if there are others.
func someOf(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// carry builds f.Change, which writes the selected keys to the target file. The new content has placeholders in place of the target's
// secrets, which are restored on publishing, as after an edit in the console.
func (f *PromotedFile) carry(parsed *format.Contents) (err error) {
	source, picks := f.Source, f.picks
	ch := ops.Change{PublishRequest: config.PublishRequest{Key: f.TargetKey}}
	if f.Target == nil {
		ch.IfAbsent = true
		ch.Attributes = source.Attributes
		ch.EncryptedDataKey = ""
		ch.Content, err = promotion.Create(stageType(source), source.Content.Masked(), picks)
	} else {
		ch = editOf(f.Target)
		target := parsed.Of(stageType(f.Target), f.Target.Content.Using(parsed).Masked())
		ch.Content, err = promotion.Update(source.Content.Masked(), target, picks)
	}
	if err != nil {
		return err
	}
	k := source.Key
	ch.Note.Origin = config.Origin{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Revision: source.Revision}
	var names []string
	for _, key := range f.Keys {
		if key.Selected && key.SourceChange != nil {
			ch.Note.Origin.Change = max(ch.Note.Origin.Change, key.SourceChange.NID)
		}
		if key.Selected && key.Key != "" && f.Target != nil {
			names = append(names, key.Key)
		}
	}
	// The change's summary doesn't name the source stage, because readers of the target's history may not be allowed to view that stage.
	summary := strings.TrimSuffix("Promoted: "+someOf(names), ": ")
	ch.Summary = excerpt.Shorten(strings.Map(withoutControl, summary), config.MaxComment)
	f.Change = ch
	return nil
}

// summarizeTogether gives the changes of one request a summary that is true of all, because it becomes the request's title. It names
// no files, because the history of each shows it to users who may not be allowed to view the others.
func summarizeTogether(changes []ops.Change) {
	created := 0
	for i := range changes {
		if changes[i].IfAbsent {
			created++
		}
	}
	summary := fmt.Sprintf("Promoted: %d configurations", len(changes))
	if created > 0 {
		summary += fmt.Sprintf(", %d of them new", created)
	}
	for i := range changes {
		changes[i].Summary = summary
	}
}

func withoutControl(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}

// editOf returns a change that replaces a file's content and keeps its attributes, provided that the file still has the same revision. The
// caller must fill in the content.
func editOf(file *ops.Config) ops.Change {
	return ops.Change{PublishRequest: config.PublishRequest{Key: file.Key, IfRevision: file.Revision, Keep: config.AllFields &^ config.FieldDataKey}}
}

// RequestedValues has the keys and values that an approval request would set in each file. Each is stored as a digest, in the form of
// promotion.Difference.SourceMark.
type RequestedValues map[config.Key]map[string]bool

// Carries reports whether the approval request would set all the given keys of a file to their values in the source stage.
func (r RequestedValues) Carries(file config.Key, keys []KeyDifference) bool {
	return !slices.ContainsFunc(keys, func(k KeyDifference) bool { return !r[file][k.SourceMark] })
}

// Requested returns the values that an approval request would set.
func (o *Service) Requested(ctx context.Context, c ops.Caller, request uint64) (RequestedValues, error) {
	r, err := o.ops.Requests.Get(c, request)
	if err != nil {
		return nil, err
	}
	proposals, err := o.ops.Requests.Proposals(ctx, c, request, 0, false)
	values := make(RequestedValues)
	for i, p := range proposals[:min(len(proposals), len(r.Items))] {
		k := r.Key(&r.Items[i])
		values[k] = make(map[string]bool)
		for _, d := range changedKeys(format.TypeOf(p.Type, k.DataID, p.New), p.Old, p.New, r.Items[i].Base == 0) {
			values[k][d.SourceMark] = true
		}
	}
	return values, err
}

// changedKeys returns the keys that one change of a file sets or removes, with their new values as Difference.Source. `before` is
// ignored if the change creates the file.
func changedKeys(typ format.Type, before, after []byte, creates bool) []promotion.Difference {
	fileOf := func(text []byte) *promotion.File {
		return &promotion.File{Type: typ, Versions: []promotion.Version{{Text: text}}}
	}
	if creates {
		return promotion.New(fileOf(after))
	}
	return promotion.Compare(fileOf(after), fileOf(before))
}
