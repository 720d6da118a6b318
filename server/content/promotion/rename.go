package promotion

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// This file finds the keys and sections that the source has renamed. A rename is a guess, so it always needs a decision.

// maxRenameCandidates limits the search for the old name of an added key. At most this many removed keys with the same value are
// considered.
const maxRenameCandidates = 100

// section identifies a section of a file, such as spring.redis, by its Spring profile and its name.
type section struct{ profile, name string }

// sectionRename is the old and the new name of a section.
type sectionRename struct{ old, now section }

// renames has the candidates for renamed keys: the keys that the source has added but the target lacks, and the keys that the source has
// removed but the target still has.
type renames struct {
	source, target *format.Fields
	added          []*key
	// removed has the keys that the source has removed, grouped by the last value that they had there.
	removed map[string][]*key
}

// findRenames detects the keys that the source has renamed, and proposes to move the target's own values to the new names. If a renamed
// section has keys that only the target has, they must move, too, so the result is `keys` plus an entry for each of their new names.
func findRenames(keys []*key, source, target *format.Fields) []*key {
	r := renames{source: source, target: target, removed: make(map[string][]*key)}
	for _, k := range keys {
		switch {
		case k.Caution == Ambiguous, k.item.role != editsKey:
		case k.State == Pending && k.targetField == nil:
			r.added = append(r.added, k)
		case k.wasRemoved():
			r.removed[k.formerValue()] = append(r.removed[k.formerValue()], k)
		}
	}
	if len(r.added) == 0 || len(r.removed) == 0 {
		return keys
	}
	keys = append(keys, r.moveSections(keys)...)
	r.moveSingleKeys()
	return keys
}

func (k *key) wasRemoved() bool {
	return k.sourceField == nil && len(k.sourceSteps) > 1 && (k.State == OwnValue || k.State == Pending)
}

// formerValue returns the last value that the source had for a key that it has removed.
func (k *key) formerValue() string { return k.sourceSteps[len(k.sourceSteps)-2].value }

// addition returns the value and the version with which the source last added the key.
func (k *key) addition() step { return k.sourceSteps[k.sourceSteps.lastIndex(absent)+1] }

// candidates returns the possible old names of an added key: the removed keys that had the same value, and weren't removed before the key
// was added. A key stays in its item.
func (r *renames) candidates(k *key) []*key {
	all := r.removed[k.addition().value]
	return slices.DeleteFunc(slices.Clone(all[:min(len(all), maxRenameCandidates)]), func(old *key) bool {
		return old.Profile != k.Profile || !old.item.isSameItem(k.item) || old.sourceSteps.last().index < k.addition().index
	})
}

// votes returns the possible renames of sections that the source no longer has, each with the added keys that support it. For example,
// removing a.host and adding b.host with the same value supports a rename from a to b.
func (r *renames) votes() map[sectionRename][]*key {
	remains := make(map[section]bool)
	for _, f := range r.source.All {
		for _, name := range f.Path().Sections() {
			remains[section{f.Profile, format.Canonical(name)}] = true
		}
	}
	votes := make(map[sectionRename][]*key)
	for _, k := range r.added {
		byRest := make(map[string]string)
		for _, name := range k.sourceField.Path().Sections() {
			if rest, ok := strings.CutPrefix(k.Key, name); ok {
				byRest[format.Canonical(rest)] = name
			}
		}
		for _, old := range r.candidates(k) {
			for _, name := range old.targetField.Path().Sections() {
				now, ok := byRest[format.Canonical(strings.TrimPrefix(old.Key, name))]
				if ok && !remains[section{k.Profile, format.Canonical(name)}] {
					rename := sectionRename{section{k.Profile, name}, section{k.Profile, now}}
					votes[rename] = append(votes[rename], k)
					break
				}
			}
		}
	}
	return votes
}

// renamedSections returns the section renames that are likely enough to propose, keyed by the old section. At least half
// of the keys that the source removed from the old section must reappear in the new one with the same values. Every
// competing rename of either section must have fewer such keys. If only one key reappears, the sections' names must
// differ just by added levels, as redis and data.redis do.
func (r *renames) renamedSections(votes map[sectionRename][]*key) map[section]sectionRename {
	sizes := make(map[section]int)
	for _, keys := range r.removed {
		for _, old := range keys {
			for _, name := range old.targetField.Path().Sections() {
				sizes[section{old.Profile, name}]++
			}
		}
	}
	rivals := make(map[section][]sectionRename)
	for rename := range votes {
		rivals[rename.old] = append(rivals[rename.old], rename)
		rivals[rename.now] = append(rivals[rename.now], rename)
	}
	found := make(map[section]sectionRename)
	for rename, keys := range votes {
		fitsAsWell := func(other sectionRename) bool { return other != rename && len(votes[other]) >= len(keys) }
		hasRival := slices.ContainsFunc(rivals[rename.old], fitsAsWell) || slices.ContainsFunc(rivals[rename.now], fitsAsWell)
		isLikely := len(keys) > 1 || mask.IsRenested(rename.old.name+".", rename.now.name+".")
		if isLikely && !hasRival && 2*len(keys) >= sizes[rename.old] {
			found[rename.old] = rename
		}
	}
	return found
}

// moveSections pairs the old and new keys of renamed sections. For each key in such a section that only the target has, it returns a new
// entry under the section's new name.
func (r *renames) moveSections(keys []*key) (own []*key) {
	votes := r.votes()
	renamed := r.renamedSections(votes)
	added := make(map[*format.Field]*key)
	for _, k := range r.added {
		added[k.sourceField] = k
	}
	for _, old := range keys {
		if old.sourceField != nil || old.Caution == Ambiguous || old.item.role != editsKey {
			continue
		}
		sections := old.targetField.Path().Sections()
		at := slices.IndexFunc(sections, func(name string) bool {
			_, ok := renamed[section{old.Profile, name}]
			return ok && strings.HasPrefix(old.Key, name)
		})
		if at < 0 {
			continue
		}
		rename := renamed[section{old.Profile, sections[at]}]
		place := old.targetField.MovedTo(rename.old.name, rename.now.name)
		inSource, sourceErr := r.source.Match(place)
		inTarget, targetErr := r.target.Match(place)
		switch {
		case inTarget != nil, sourceErr != nil, targetErr != nil:
		case added[inSource] != nil:
			added[inSource].succeed(old)
		case inSource == nil && !old.wasRemoved():
			own = append(own, old.moveAlong(place, rename, votes[rename][0]))
		}
	}
	return own
}

// succeed records that the added key k is the new name of the key `old` in a renamed section. It does nothing if the
// source has also changed the value and that change is risky, for example because it involves a secret or a new host. The
// user then decides about k separately from the rename.
func (k *key) succeed(old *key) {
	hasOtherValue := old.State == Pending && canonical(k.sourceField) != canonical(old.targetField)
	switch {
	case hasOtherValue && (old.Target.Hidden || k.Caution != ""): // The new value needs a decision of its own.
		return
	case old.State != Pending, old.Target.Hidden:
		k.takeValueOf(old)
	}
	k.Replaces = old.ID
	old.goWith(k)
}

// takeValueOf proposes to give the renamed key k the value that the target has under the old name, instead of the
// source's value. The user must confirm this.
func (k *key) takeValueOf(old *key) {
	k.MovedFrom, k.Proposed, k.movedID = old.Key, old.Target, old.ID
	k.Answer, k.Caution = Decide, Moved
	k.StageWord, k.NeedsValue = "", false
}

// goWith offers k for promotion as a part of the change of `other`, such as the rename of their section, and makes k need
// the user's decision. It does nothing if k is already offered.
func (k *key) goWith(other *key) {
	if !k.IsOpen() {
		k.Answer, k.State, k.Changed = Decide, Pending, true
		k.Changes, k.TargetChanges = other.Changes, nil
		k.partOf = other.partOf
	}
}

// moveAlong handles a key that only the target has, in a section that the source has renamed. It returns a difference that adds the
// target's value under the new name. `partner` is a key that the source added with the same rename.
func (k *key) moveAlong(place *format.Field, rename sectionRename, partner *key) *key {
	moved := &key{Difference: differenceOf(format.Aligned{ID: place.ID, A: place}), sourceField: place}
	moved.item = k.item
	moved.goWith(partner)
	moved.takeValueOf(k)
	moved.Source, moved.Replaces = Value{}, k.ID
	moved.movedWith = &rename
	k.goWith(partner)
	return moved
}

// moveSingleKeys detects renames of single keys, outside of renamed sections. If the target has its own value under a key's old name, it
// proposes that value for the new name.
func (r *renames) moveSingleKeys() {
	isReplaced := make(map[string]bool)
	for _, k := range r.added {
		isReplaced[k.Replaces] = true
	}
	for _, k := range r.added {
		var best *key
		most := 0
		for _, old := range r.candidates(k) {
			isOwn := old.State == OwnValue || k.mayTakeSecretOf(old)
			if n := likeness(k.sourceField, old.targetField); n > most && isOwn && !isReplaced[old.ID] {
				best, most = old, n
			}
		}
		if best == nil || k.Replaces != "" {
			continue
		}
		k.takeValueOf(best)
		k.NeedsValue = best.Target.Hidden && !k.mayTakeSecretOf(best)
		if k.mayTakeSecretOf(best) {
			k.Replaces, isReplaced[best.ID] = best.ID, true
		}
	}
}

// mayTakeSecretOf reports whether the target's secret may move from the key `old` to k. The two names may differ only by additional levels,
// as redis.password and data.redis.password do.
func (k *key) mayTakeSecretOf(old *key) bool {
	return old.Target.Hidden && likeness(k.sourceField, old.targetField) > 1 && mask.IsRenested(k.sourceField.Name(), old.targetField.Name())
}

// likeness rates how likely one key is the new name of another; higher is more likely. It is 0 unless the keys end with the same name or
// are in the same section.
func likeness(a, b *format.Field) (n int) {
	x, y := strings.Split(a.Name(), "."), strings.Split(b.Name(), ".")
	if len(x) > 1 && slices.Equal(x[:len(x)-1], y[:len(y)-1]) {
		return 1
	}
	for n < len(x) && n < len(y) && x[len(x)-1-n] == y[len(y)-1-n] {
		n++
	}
	return 2 * n
}

// MovesSecret reports whether promoting a renamed key moves the target's secret from the old name to the new name.
func (d *Difference) MovesSecret() bool { return d.Replaces != "" && d.Proposed.Hidden }
