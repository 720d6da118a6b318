package promotion

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/mask"
)

// compareLines compares two files without keys.
func compareLines(source, target *File) []Difference {
	if diff.SameLines(mask.Plain(source.text()), mask.Plain(target.text())) {
		return nil
	}
	merged, changes := mergeChanges(source, target)
	d := wholeDifference(source, target, merged)
	sourceChange := &source.Versions[len(source.Versions)-1]
	last := len(target.Versions) - 1
	targetIsLater := last > 0 && target.Versions[last].isAfter(sourceChange)
	wasMerged := func(v Version) bool { return v.includes(sourceChange) || diff.SameLines(mask.Plain(v.Text), merged) }
	_, fixes := mergeChanges(target, source)
	oneIsInvalid := (syntaxError(source.Type, source.text()) == nil) != (syntaxError(target.Type, target.text()) == nil)
	switch {
	case target.Versions[last].includes(sourceChange):
		d.State = Lasting
	case merged != nil && targetIsLater && slices.ContainsFunc(target.Versions, wasMerged):
		d.State, d.Changes, d.Reverted = Undone, []int{last}, changes
	case merged != nil:
		d.State, d.Changes = Pending, changes
		d.Selected = d.Caution == ""
	case oneIsInvalid && len(source.Versions) > 1:
		d.State, d.Caution, d.Changes = Unknown, Invalid, []int{len(source.Versions) - 1}
	case fixes != nil:
		d.State, d.Changes = HotFix, fixes
	case len(source.Versions) > 1 && !targetIsLater:
		d.State, d.Changes = OwnValue, []int{len(source.Versions) - 1}
	default:
		d.State = Lasting
	}
	return []Difference{d}
}

// mergeChanges returns the target with as many of the source's latest changes as merge without a conflict, and their
// versions. Both are nil if that changes nothing.
func mergeChanges(source, target *File) (merged []byte, changes []int) {
	mine, theirs := mask.Plain(source.text()), mask.Plain(target.text())
	for base, v := range source.Versions[:len(source.Versions)-1] {
		m := diff.MergeKeys(source.Type, mask.Plain(v.Text), mine, theirs, false)
		if len(m.Conflicts) > 0 || diff.SameLines(m.Text, theirs) {
			continue
		}
		for version := base + 1; version < len(source.Versions); version++ {
			changes = append(changes, version)
		}
		return m.Text, changes
	}
	return nil, nil
}

// wholeDifference returns the difference of two contents, without its state. `merged` is nil if there is no merge.
func wholeDifference(source, target *File, merged []byte) Difference {
	mine, theirs := string(mask.Plain(source.text())), string(mask.Plain(target.text()))
	d := Difference{
		Source: Value{Exists: true}, Target: Value{Exists: true}, SourceMark: digest(mine), TargetMark: digest(theirs),
		Overwrites: merged == nil, merged: merged,
	}
	result := mine
	if merged != nil {
		result = string(mask.Plain(merged))
	}
	j := judge{words: source.Words}
	word := j.stageWord(result, theirs)
	known := hostsOf("", theirs)
	switch {
	case !slices.Equal(hiddenLines(result), hiddenLines(theirs)):
		d.Caution, d.NeedsValue = Secret, strings.Count(result, mask.Placeholder) > strings.Count(theirs, mask.Placeholder)
	case word != "":
		d.Caution, d.StageWord = NamesStage, word
	case slices.ContainsFunc(hostsOf("", result), func(h string) bool { return isInternal(h) && !slices.Contains(known, h) }):
		d.Caution = Address
	}
	return d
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
