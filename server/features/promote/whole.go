package promote

import (
	"context"
	"iter"
	"slices"

	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// This file prevents promoting only a part of a change by accident. Keys that belong together, such as the keys of one edit, are called
// partners. If a key wouldn't be promoted, its partners need a decision.

// keysIn yields all keys of some files.
func keysIn(files []FileDifferences) iter.Seq2[*FileDifferences, *KeyDifference] {
	return func(yield func(*FileDifferences, *KeyDifference) bool) {
		for i := range files {
			for j := range files[i].Keys {
				if !yield(&files[i], &files[i].Keys[j]) {
					return
				}
			}
		}
	}
}

// nameOf returns the name of a difference for messages: FILE:KEY, or just FILE if the file is compared as a whole.
func (f *FileDifferences) nameOf(k *KeyDifference) string {
	return (&NamedChoice{File: f.Source.Key.DataID, Key: k.Key}).String()
}

// setAside adds the differing keys of a file that are in `all` but not in `selected` to s.unselected. It may overwrite `all`.
func (s *stageComparison) setAside(p ops.FilePair, all, selected []KeyDifference) {
	if len(selected) == len(all) {
		return
	}
	isSelected := make(map[string]bool)
	for i := range selected {
		isSelected[selected[i].ID] = true
	}
	rest := slices.DeleteFunc(all, func(k KeyDifference) bool { return isSelected[k.ID] })
	s.unselected = append(s.unselected, FileDifferences{FilePair: p, Keys: rest})
}

// addLastSet handles a file whose keys can't be compared, for example because its whole content is secret. It records the
// change set of the file's last change, so that the other files of that set count as belonging together with it. A quick query
// skips this step.
func (s *stageComparison) addLastSet(ctx context.Context, p ops.FilePair, k *KeyDifference) error {
	if s.Quick {
		return nil
	}
	row, err := s.ops.Stages.Reader(s.c).LastRow(ctx, p.Source.Key)
	if row != nil && setOf(row) != "" {
		k.AddSet(setOf(row))
	}
	return err
}

// findPartners makes a key need a decision if it belongs together with a key that wouldn't be promoted. `pairs` are the files that the
// query selects. A quick query skips this step, because the step doesn't change the number of pending keys.
func (s *stageComparison) findPartners(ctx context.Context, d *Differences, pairs []ops.FilePair) error {
	if s.Quick {
		return nil
	}
	d.unselected = s.unselected
	spansFiles := d.count(func(k *KeyDifference) bool { return k.IsOpen() && k.SpansFiles() }) > 0
	if spansFiles && !s.isWholeStage() {
		others, err := s.otherFiles(ctx, pairs)
		if err != nil {
			return err
		}
		d.unselected = append(d.unselected, others.Files...)
	}
	if err := s.findHiddenPartners(ctx, d); err != nil {
		return err
	}
	d.askAboutParts()
	return nil
}

// otherFiles compares all files of the two stages, except the given pairs.
func (s *stageComparison) otherFiles(ctx context.Context, except []ops.FilePair) (*Differences, error) {
	isExcepted := make(map[config.Key]bool)
	for _, p := range except {
		isExcepted[p.Source.Key] = true
	}
	pairs := slices.DeleteFunc(s.differingPairs(s.c, s.From, s.To), func(p ops.FilePair) bool { return isExcepted[p.Source.Key] })
	whole := &stageComparison{Service: s.Service, PendingQuery: PendingQuery{From: s.From, To: s.To}, c: s.c}
	return whole.differences(ctx, pairs)
}

// findHiddenPartners marks each key that is offered for promotion and was changed in a change set that includes a file which the caller may
// not view.
func (s *stageComparison) findHiddenPartners(ctx context.Context, d *Differences) (err error) {
	if s.c.ViewsAllIn(s.From.Namespace) && s.c.ViewsAllIn(s.To.Namespace) {
		return nil
	}
	hides := make(map[string]bool) // for each change set, whether it has a file that the caller may not view
	for f, k := range keysIn(d.Files) {
		if !k.IsOpen() || !f.IsReadable() || k.Caution == promotion.Failed {
			continue
		}
		for _, set := range k.Sets() {
			if _, known := hides[set]; !known {
				hides[set], err = s.ops.Stages.HidesPartOf(ctx, s.c, f.sets[set], s.From, s.To)
			}
			if err != nil {
				return err
			}
			k.hasHiddenPartner = k.hasHiddenPartner || hides[set]
		}
	}
	return nil
}

// askAboutParts keeps a change from being promoted in part by accident. If promoting key A would leave a related key B
// behind, and the user hasn't decided about B, then A gets the warning promotion.Partial and needs a decision. A later
// call removes the warning once the user has decided about B.
func (d *Differences) askAboutParts() {
	behind := d.partnersBehind()
	for _, k := range keysIn(d.Files) {
		if !k.IsOpen() {
			continue
		}
		k.Partners = behind.PartnersOf(&k.Difference)
		switch {
		case k.Partners != nil || k.hasHiddenPartner:
			k.Ask(promotion.Partial)
			k.Selected = false
		case k.Caution == promotion.Partial:
			k.Answer, k.Caution = promotion.Carry, ""
		}
	}
}

// partnersBehind returns the keys that a promotion might leave behind by accident. These are the keys that the query has
// filtered out, and the partners that the user hasn't decided about. A partner is a key that isn't offered for promotion,
// but belongs together with an offered key; partnersBehind sets IsPartner on each. The result is empty if no offered key
// can have partners.
func (d *Differences) partnersBehind() promotion.Behind {
	needs := make(promotion.Needs)
	for _, k := range keysIn(d.Files) {
		if k.IsOpen() {
			needs.Add(&k.Difference)
		}
	}
	behind := make(promotion.Behind)
	if len(needs) == 0 {
		return behind
	}
	for f, k := range keysIn(d.Files) {
		k.IsPartner = !k.IsOpen() && needs.Include(&k.Difference)
		if k.IsPartner && k.Decision == "" {
			behind.Add(f.nameOf(k), &k.Difference)
		}
	}
	for f, k := range keysIn(d.unselected) {
		behind.Add(f.nameOf(k), &k.Difference)
	}
	return behind
}

// waitTogether holds back each file whose keys belong together with the keys of a file that waits for a decision.
func (t *ReleaseTarget) waitTogether() {
	waiting := make(promotion.Behind)
	for i := range t.Planned {
		if f := &t.Planned[i]; f.Waits {
			f.addOpenKeys(waiting)
		}
	}
	for hasGrown := len(waiting) > 0; hasGrown; {
		hasGrown = false
		for i := range t.Planned {
			f := &t.Planned[i]
			if f.Carries && f.waitFor(waiting) {
				f.addOpenKeys(waiting)
				hasGrown = true
			}
		}
	}
}

// addOpenKeys is called for a file that is held back. It adds to `waiting` each key of the file that is selected for
// promotion or still needs a decision.
func (f *PromotedFile) addOpenKeys(waiting promotion.Behind) {
	for i := range f.Keys {
		if k := &f.Keys[i]; k.Selected || k.Waits() {
			waiting.Add(f.nameOf(k), &k.Difference)
		}
	}
}

// waitFor holds the file back if one of its selected keys belongs together with a key in `waiting`. It reports whether the file now waits.
func (f *PromotedFile) waitFor(waiting promotion.Behind) bool {
	for i := 0; i < len(f.Keys) && f.WaitsFor == nil; i++ {
		if k := &f.Keys[i]; k.Selected {
			f.WaitsFor = waiting.PartnersOf(&k.Difference)
		}
	}
	f.Waits = f.WaitsFor != nil
	f.Carries = !f.Waits
	return f.Waits
}
