package promotion

import (
	"fmt"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file finds the keys whose spelling the source has changed. Spring binds max-retries and maxRetries to one property, but placeholders
// and the keys of maps depend on the spelling.

// otherSpellings returns the parts of a key that the two stages spell differently, in the source's spelling.
func otherSpellings(a format.Aligned) format.Spellings {
	if a.A == nil || a.B == nil {
		return nil
	}
	if a.A.Key == a.B.Key && (a.A.Kind != format.List || a.A.Text == a.B.Text) {
		return nil
	}
	return a.A.Spellings().Unlike(a.B.Spellings())
}

// newSpellings returns the parts of a key that the stages spell differently because the source has changed their spelling. It also returns
// the index of the source's last version that made such a change.
func newSpellings(a format.Aligned, versions []*format.Fields) (names format.Spellings, version int) {
	differing := otherSpellings(a)
	names = make(format.Spellings)
	for i, fields := range versions {
		if fields == nil {
			continue
		}
		if earlier, _ := fields.Match(a.A); earlier != nil {
			if changed := differing.Unlike(earlier.Spellings()); len(changed) > 0 {
				maps.Copy(names, changed)
				version = i + 1
			}
		}
	}
	return names, version
}

// findSpellings finds the keys among `candidates` whose spelling the source has changed, such as from maxSize to
// max-size, and marks them as needing the user's decision. `keys` has only keys whose values differ, so the result is
// `keys` plus the respelled keys whose values are equal.
func findSpellings(keys []*key, candidates []format.Aligned, source *File, versions []*format.Fields) []*key {
	if len(candidates) == 0 {
		return keys
	}
	byField := make(map[*format.Field]*key)
	for _, k := range keys {
		byField[k.sourceField] = k
	}
	inSection := make(map[section]*key) // for each section whose spelling changes, one of the keys in it
	for _, a := range candidates {
		names, version := newSpellings(a, versions)
		if len(names) == 0 {
			continue
		}
		k := byField[a.A]
		if k == nil {
			k = &key{Difference: differenceOf(a), sourceField: a.A, targetField: a.B}
			keys = append(keys, k)
		}
		k.respell(names, source, version)
		for _, name := range a.B.Path().Sections() {
			if names.Of(name) != name {
				inSection[section{k.Profile, name}] = k
			}
		}
	}
	for _, k := range keys {
		if k.sourceField == nil && !k.IsOpen() {
			k.followSection(inSection, source)
		}
	}
	return keys
}

// followSection changes the spelling of a key that only the target has, if the source has changed the spelling of the key's section.
func (k *key) followSection(inSection map[section]*key, source *File) {
	for _, name := range slices.Backward(k.targetField.Path().Sections()) {
		if other := inSection[section{k.Profile, name}]; other != nil {
			k.respell(other.spellings, source, slices.Max(other.Changes))
			k.Key = k.spellings.Of(k.Key)
			return
		}
	}
}

// respell proposes to give a key the spelling that a version of the source introduced, and makes the key need a decision. The target keeps
// its value, unless the source has a pending change of the value, too.
func (k *key) respell(names format.Spellings, source *File, version int) {
	if !k.IsOpen() {
		k.takeValueOf(k)
		k.State = Pending
		k.Changes, k.TargetChanges = nil, nil
		k.Added, k.insertions = nil, nil
	}
	k.Ask(Moved)
	k.MovedFrom, k.spellings, k.Changed = k.targetField.Key, names, true
	k.Changes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(k.Changes, []int{version}))))
	k.SourceMark = digest(k.SourceMark, fmt.Sprint(names))
	k.partOf = slices.Concat(k.partOf, source.unitsOf([]int{version}))
	k.provides = append(k.provides, unit{referenceUnit, source.Name, format.Canonical(k.Key)})
}

// IsRename reports whether a difference gives a key another name or spelling. If the user makes a decision for a whole
// section, that decision also covers the renamed keys in it.
func (d *Difference) IsRename() bool {
	return d.Replaces != "" && d.Caution != Blocked || d.spellings != nil && d.Caution == Moved
}
