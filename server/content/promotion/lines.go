package promotion

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// contents returns the successive contents of a file, as digests. Versions that differ only in their line ends count as equal.
func (f *File) contents() (t timeline) {
	for i := range f.Versions {
		text := strings.ReplaceAll(string(mask.Plain(f.Versions[i].Text)), "\r\n", "\n")
		text = strings.TrimSuffix(strings.TrimPrefix(text, "\ufeff"), "\n")
		t = t.with(step{Version: &f.Versions[i], index: i, value: digest(text)})
	}
	return t
}

// merge applies the changes from version `before` to version `after` to the text `target`. The result is nil if the changes conflict with
// the target, or if the target already contains them all.
func merge(t format.Type, before, after *Version, target []byte) (text []byte, conflicts bool) {
	target = mask.Plain(target)
	m := diff.MergeKeys(t, mask.Plain(before.Text), mask.Plain(after.Text), target, false)
	if len(m.Conflicts) > 0 || diff.SameLines(m.Text, target) {
		return nil, len(m.Conflicts) > 0
	}
	return m.Text, false
}

// lines compares two files line by line, for contents that can't be compared by keys.
type lines struct {
	past
	source, target *File
}

// follows reports whether the target's content p.targetSteps[j] has adopted the source's content p.sourceSteps[i]: it
// contains all changes that the source made from the last common version up to that content. The source's content counts
// only if it was promoted, or was current when the target's content was published. If it was promoted, conflicting lines
// count as adopted, because the user may have edited them in the promotion.
func (l *lines) follows(p *past, i, j int) bool {
	promoted := isPromoted(p, i, j)
	wasCurrent := i == len(p.sourceSteps)-1 || p.sourceSteps[i+1].isAfter(p.targetSteps[j].Version)
	if i == p.base.source || !promoted && !wasCurrent {
		return promoted && j == 0
	}
	lacked, conflicts := merge(l.source.Type, p.sourceSteps[p.base.source].Version, p.sourceSteps[i].Version, p.targetSteps[j].Text)
	return lacked == nil && (promoted || !conflicts)
}

// mergeSince returns the target's current text, merged with all changes that the source made after sourceSteps[since]. The text
// is nil if the changes conflict with the target, or if the target already has them all.
func (l *lines) mergeSince(since int) (text []byte, conflicts bool) {
	return merge(l.source.Type, l.sourceSteps[since].Version, l.sourceSteps.last().Version, l.target.text())
}

func compareLines(source, target *File) []Difference {
	if diff.SameLines(mask.Plain(source.text()), mask.Plain(target.text())) {
		return nil
	}
	l := &lines{source: source, target: target}
	l.past = pastOf(source.contents(), target.contents(), l.follows)
	d := l.answer()
	d.Changed = d.IsOpen() || d.State == Undone
	if !d.IsOpen() && len(l.edits) > 1 {
		d = l.withLastEdit(d)
	}
	d.addContentEdits(source, target)
	return []Difference{d}
}

// addContentEdits records which of the source's edits caused d, the difference of a file that is compared by lines. If d
// is offered for promotion and one of these edits also changed a secret, the user must decide: secrets aren't copied, and
// the promoted lines may need the new secret. The user must also decide if the edits are old; see checkAge.
func (d *Difference) addContentEdits(source, target *File) {
	d.partOf = source.unitsOf(d.Changes)
	d.SecretChanged = source.changesSecret(d.Changes)
	if d.IsOpen() && d.SecretChanged {
		d.Ask(Secret)
	}
	d.checkAge(source, target)
}

func (l *lines) answer() Difference {
	if l.sourceChanged() {
		return l.change()
	}
	undone, _ := l.mergeSince(l.beforeBase())
	if undone != nil && l.targetChanged() {
		d := l.difference(Undone, l.beforeBase(), undone)
		d.TargetChanges = l.targetSteps.after(l.targetSteps[l.base.target])
		return d
	}
	d := l.difference(Lasting, l.base.source, nil)
	if fix, _ := merge(l.source.Type, l.targetSteps[l.base.target].Version, l.targetSteps.last().Version, l.source.text()); fix != nil {
		d.State, d.TargetChanges = HotFix, l.targetSteps.after(l.targetSteps[l.base.target])
	}
	return d
}

// withLastEdit takes a difference that isn't offered for promotion, and sets its field Changed if the source's last edit
// hasn't reached the target. If the target had the same edit in the past, and the edit merges cleanly, the result also
// asks the user whether to promote it, because the source may be retrying a change that was rolled back.
func (l *lines) withLastEdit(d Difference) Difference {
	before, last := l.edits[len(l.edits)-2], l.edits.last()
	hasEdit := func(s step) bool {
		lacked, conflicts := merge(l.source.Type, before.Version, last.Version, s.Text)
		return lacked == nil && !conflicts
	}
	if slices.ContainsFunc(l.targetSteps.since(last.Version), hasEdit) {
		return d
	}
	merged, _ := merge(l.source.Type, before.Version, last.Version, l.target.text())
	if merged != nil && slices.ContainsFunc(l.targetSteps, hasEdit) {
		d = wholeDifference(l.source, l.target, merged)
		d.State = Pending
		d.Ask(Reversal)
	}
	d.Changed, d.Changes = true, []int{last.index}
	return d
}

// change builds the difference for a file that the source has changed since the last version that both stages had in common.
func (l *lines) change() Difference {
	since := l.base.source
	merged, conflicts := l.mergeSince(since)
	if merged == nil && !conflicts {
		return l.difference(Lasting, len(l.sourceSteps)-1, nil)
	}
	for merged == nil && since < len(l.sourceSteps)-2 { // The merge failed, so retry without the source's oldest change.
		since++
		merged, _ = l.mergeSince(since)
	}
	if merged == nil {
		return l.conflict()
	}
	d := l.difference(Pending, since, merged)
	switch {
	case conflicts || !l.isBaseCertain(merged):
		d.Ask(NoBase)
	case l.isReversal():
		d.Ask(Reversal)
	default:
		d.Offer()
	}
	return d
}

func (l *lines) conflict() Difference {
	d := l.difference(OwnValue, l.base.source, nil)
	d.Answer = Decide
	switch {
	case l.source.isValid() != l.target.isValid():
		d.State, d.Caution = Unknown, Invalid
	case l.targetChanged():
		d.Caution, d.TargetChanges = Conflict, l.targetSteps.after(l.targetSteps[l.base.target])
	default:
		d.Caution = NoBase
	}
	return d
}

// isBaseCertain reports whether the common version on which a merge is based is reliable, so that the merge can't bring in lines that were
// deliberately left out of the target.
func (l *lines) isBaseCertain(merged []byte) bool {
	later := l.targetSteps[l.base.target+1:]
	first := l.sourceSteps[l.base.source+1].Version
	switch {
	case slices.ContainsFunc(later, func(s step) bool { return s.includes(first) }): // An earlier promotion took only some of the changes.
		return false
	case len(l.bases) == 0:
		return len(later) == 0 || first.isAfter(later.last().Version)
	case l.base.source > 0 && l.sourceSteps[l.base.source].isAfter(l.targetSteps[l.base.target].Version): // The source may have copied the target's lines only for a test.
		other, _ := l.mergeSince(l.base.source - 1)
		return bytes.Equal(other, merged)
	}
	return true
}

func (l *lines) difference(state State, since int, merged []byte) Difference {
	d := wholeDifference(l.source, l.target, merged)
	d.State, d.Changes = state, l.edits.after(l.sourceSteps[since])
	for i := since + 1; i < len(l.sourceSteps)-1; i++ {
		d.MergedMarks = append(d.MergedMarks, contentMark(l.sourceSteps[i].Version))
	}
	return d
}

// Narrow recomputes `whole`, the difference of two files that are compared by lines, so that only some of the source's
// edits are promoted. `changes` selects these edits as indexes into source.Versions, and is a subset of whole.Changes.
func Narrow(source, target *File, whole *Difference, changes []int) Difference {
	merged := target.text()
	var doubt Caution
	for _, i := range changes {
		before, after := &source.Versions[i-1], &source.Versions[i]
		text, conflicts := merge(source.Type, before, after, merged)
		if conflicts {
			merged, doubt = nil, NoBase
			break
		}
		if text != nil {
			merged = text
		}
		if lost, conflicts := merge(source.Type, before, after, source.text()); lost != nil || conflicts {
			doubt = ChangedAgain
		}
	}
	d := wholeDifference(source, target, merged)
	d.State, d.Changes, d.TargetChanges = whole.State, changes, whole.TargetChanges
	if whole.Caution == Reversal || whole.Caution == Invalid || whole.Caution == Old {
		doubt = whole.Caution
	}
	d.Caution = cmp.Or(d.Caution, doubt)
	switch {
	case bytes.Equal(merged, target.text()):
		d.State = Lasting
	case whole.IsOpen():
		d.Offer()
	}
	d.Changed = d.State != Lasting
	d.addContentEdits(source, target)
	return d
}

// wholeDifference returns the difference of two contents, without its state. `merged` is nil if there is no merge.
func wholeDifference(source, target *File, merged []byte) Difference {
	sourceText, targetText := string(mask.Plain(source.text())), string(mask.Plain(target.text()))
	d := Difference{
		Answer: Leave, Source: Value{Exists: true}, Target: Value{Exists: true}, Proposed: Value{Exists: true},
		SourceMark: digest(sourceText), TargetMark: digest(targetText), Overwrites: merged == nil, merged: merged,
	}
	result := sourceText
	if merged != nil {
		result = string(mask.Plain(merged))
	}
	j := judge{words: source.Words}
	word := j.stageWord(result, targetText)
	switch {
	case !slices.Equal(hiddenLines(result), hiddenLines(targetText)):
		d.Caution, d.NeedsValue = Secret, needsValue(result, targetText)
	case word != "":
		d.Caution, d.StageWord = NamesStage, word
	case addsAddress(result, targetText):
		d.Caution = Address
	}
	return d
}

func addsAddress(text, replaced string) bool {
	known := hostsOf("", replaced)
	for host := range hostsOf("", text) {
		if !known[host] {
			return true
		}
	}
	return false
}

func hiddenLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if isHidden(line) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// withPlaceholdersOf gives the lines with secrets the numbered placeholders of a target that has the same such lines.
func withPlaceholdersOf(target, text []byte) []byte {
	if !slices.Equal(hiddenLines(string(mask.Plain(target))), hiddenLines(string(text))) {
		return text
	}
	numbered := hiddenLines(string(target))
	var out []byte
	for line := range bytes.Lines(text) {
		if mask.Has(line) {
			line = bytes.Replace(line, bytes.TrimSpace(line), []byte(numbered[0]), 1)
			numbered = numbered[1:]
		}
		out = append(out, line...)
	}
	return out
}
