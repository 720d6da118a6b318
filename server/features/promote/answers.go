package promote

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// targetBegan returns the time at which the first file of the target stage was created.
func (s *stageComparison) targetBegan() int64 {
	if s.targetBeganMs == 0 {
		s.targetBeganMs = s.ops.Stages.BeganMs(s.c, s.To)
	}
	return s.targetBeganMs
}

// stateOfNew returns the state of a file that the target lacks, and the indexes of the changes that led to this state. The file
// is pending if it was added to the source while both stages existed, and hasn't been deleted in the target.
func (s *stageComparison) stateOfNew(p ops.FilePair, compared *comparedPair) (promotion.State, []int) {
	first, last := compared.source[0], len(compared.source)-1
	isDeleted := len(compared.target) > 0 && compared.target[0].Op == config.OpDelete && compared.target[0].GrayName == ""
	wasAdded := first.Op == config.OpInsert && !isBaseline(first)
	switch {
	case isDeleted && compared.target[0].AtMs >= compared.source[last].AtMs:
		return promotion.Undone, []int{0}
	case isDeleted, !wasAdded, p.Source.CreatedMs < s.targetBegan():
		return promotion.Missing, nil
	}
	changes := make([]int, last+1)
	for i := range changes {
		changes[i] = i
	}
	return promotion.Pending, changes
}

// newFileMark is stored when a user chooses Keep for a whole file that the target lacks, so that the file is no longer offered for
// promotion.
const newFileMark = "file"

// keysOf turns the cached differences between two files into the result for one query. It applies the users' Keep
// decisions and the query's filters. It also attaches to each key its last changes, without the details that the caller
// may not see.
func (s *stageComparison) keysOf(ctx context.Context, p ops.FilePair, compared *comparedPair) (keys []KeyDifference, _ error) {
	if len(compared.differences) == 0 {
		return nil, nil
	}
	differences := s.withNamedLists(p, compared.differences)
	keys = make([]KeyDifference, len(differences))
	for i := range keys {
		keys[i].Difference = differences[i]
	}
	if compared.hasFailed { // The file's keys are unknown, so the query's filters can't rule the file out.
		s.leaveKept(p, keys)
		s.addChanges(keys, compared)
		return keys, s.addLastSet(ctx, p, &keys[0])
	}
	if p.Target == nil && p.Source.IsReadable() {
		s.answerNew(p, compared, keys)
		if err := s.askAboutLaterEdits(ctx, p, keys, compared); err != nil {
			return nil, err
		}
		s.askIfAbsent(p, compared, keys)
	}
	if !p.IsReadable() {
		if err := s.addLastSet(ctx, p, &keys[0]); err != nil {
			return nil, err
		}
	}
	s.leaveKept(p, keys)
	s.addChanges(keys, compared)
	all := keys
	keys = s.selectChanged(p, s.filter(p, all), compared)
	s.setAside(p, all, keys)
	if err := s.narrow(ctx, p, keys, compared); err != nil {
		return nil, err
	}
	middleMs := (s.ops.Configs.HistoryStartMs() + s.clock.Now().UnixMilli()) / 2
	for i := range keys {
		keys[i].AskIfOlder(middleMs)
		keys[i].Selected = keys[i].Answer == promotion.Carry
	}
	return keys, nil
}

// answerNew handles a file that the target lacks: each of its keys gets the state of the whole file, such as pending.
func (s *stageComparison) answerNew(p ops.FilePair, compared *comparedPair, keys []KeyDifference) {
	state, changes := s.stateOfNew(p, compared)
	for i := range keys {
		k := &keys[i]
		k.State, k.Changes = state, changes
		k.Changed = state != promotion.Missing || len(compared.source) > 1
		switch state {
		case promotion.Pending:
			k.Offer()
		case promotion.Undone:
			k.Changes, k.TargetChanges = []int{len(compared.source) - 1}, changes
		}
	}
}

// leaveKept excludes a key from the promotion if a user has rejected the source's current value by choosing Keep. A key
// needs a new decision if promoting it would bring along part of an earlier rejected value. For example, the user rejected
// the list [a, b], and the source then changed it to [a, b, c].
func (s *stageComparison) leaveKept(p ops.FilePair, keys []KeyDifference) {
	there := s.ops.Stages.Kept(s.c, p.Source.Key, p.TargetKey)
	here := s.ops.Stages.Kept(s.c, p.TargetKey, p.Source.Key)
	isKeptOut := p.Target == nil && there.Has(newFileMark)
	for i := range keys {
		k := &keys[i]
		keepsFix := k.State == promotion.HotFix && (here.Has(k.TargetMark) || k.List != nil && here.Has(k.List.TargetMark))
		switch {
		case isKeptOut || keepsFix || there.Has(k.SourceMark), slices.ContainsFunc(k.FormerMarks, there.Has):
			k.State, k.Answer = promotion.Kept, promotion.Leave
		case k.IsOpen() && slices.ContainsFunc(k.MergedMarks, there.Has):
			k.Ask(promotion.ChangedAgain)
		}
	}
}

// addChanges attaches to each key its last change in the source (SourceChange) and in the target (TargetChange). It sets
// Change to the target's change for a hot fix or an undone value, and otherwise to the source's change.
func (s *stageComparison) addChanges(keys []KeyDifference, compared *comparedPair) {
	shown := make(map[*ops.Version]*ops.StageChange)
	lastOf := func(changes []*ops.Version, indexes []int) *ops.StageChange {
		if len(indexes) == 0 {
			return nil
		}
		v := changes[indexes[len(indexes)-1]]
		if shown[v] == nil {
			shown[v] = &ops.StageChange{Version: s.c.Shown(v)}
		}
		return shown[v]
	}
	for i := range keys {
		k := &keys[i]
		k.SourceChange, k.TargetChange = lastOf(compared.source, k.Changes), lastOf(compared.target, k.TargetChanges)
		k.Change = k.SourceChange
		if k.State == promotion.HotFix || k.State == promotion.Undone {
			k.Change = k.TargetChange
		}
	}
}

// filter returns the keys that the query's Filter selects.
func (s *stageComparison) filter(p ops.FilePair, keys []KeyDifference) []KeyDifference {
	contains := func(text string) bool { return strings.Contains(strings.ToLower(text), strings.ToLower(s.Filter)) }
	if s.Filter == "" || contains(p.Source.Key.Group) || contains(p.Source.Key.DataID) || contains(p.TargetKey.DataID) {
		return keys
	}
	if p.Target == nil && slices.ContainsFunc(keys, func(k KeyDifference) bool { return contains(k.Key) }) {
		return keys
	}
	return slices.DeleteFunc(slices.Clone(keys), func(k KeyDifference) bool { return !contains(k.Key) })
}

// chosen returns those of `versions` that were created by a change that the query names in PendingQuery.Changes. Each
// version is an index into the file's history, and nids[i] is the history row ID of version i.
func (s *stageComparison) chosen(versions []int, nids []int64) []int {
	return slices.DeleteFunc(slices.Clone(versions), func(i int) bool { return !s.rows[nids[i]] })
}

// selectChanged returns the keys that PendingQuery.Changes and PendingQuery.Again select. A key needs a decision if promoting it would also
// promote a change that wasn't selected, such as a later edit of the same key.
func (s *stageComparison) selectChanged(p ops.FilePair, keys []KeyDifference, compared *comparedPair) (selected []KeyDifference) {
	if s.rows == nil && !s.Again {
		return keys
	}
	for _, k := range keys {
		if s.Again {
			if k.State == promotion.Undone && (s.rows == nil || len(s.chosen(k.TargetChanges, compared.nids[1])) > 0) {
				k.Offer()
				selected = append(selected, k)
			}
			continue
		}
		if p.Target == nil || !p.IsReadable() {
			return keys
		}
		chosen := s.chosen(k.Changes, compared.nids[0])
		if len(chosen) == 0 {
			continue
		}
		isLatest := chosen[len(chosen)-1] == k.Changes[len(k.Changes)-1]
		bringsItems := k.Source.List && len(chosen) < len(k.Changes)
		if k.IsOpen() && k.ID != "" && (!isLatest || bringsItems) {
			k.Ask(promotion.ChangedAgain)
		}
		selected = append(selected, k)
	}
	return selected
}

// narrow handles a file that is compared by lines rather than keys, when the query selects only some of its changes. The
// cached result would promote the lines of all changes, so narrow recomputes it with only the selected changes.
func (s *stageComparison) narrow(ctx context.Context, p ops.FilePair, keys []KeyDifference, compared *comparedPair) error {
	hasLines := len(keys) == 1 && keys[0].ID == "" && p.Target != nil && p.IsReadable()
	if !hasLines || s.rows == nil || s.Again {
		return nil
	}
	k := &keys[0]
	chosen := s.chosen(k.Changes, compared.nids[0])
	if len(chosen) == len(k.Changes) {
		return nil
	}
	source, err := s.rereadSource(ctx, p, compared)
	if err != nil {
		return err
	}
	target := &promotion.File{Type: stageType(p.Target), Versions: []promotion.Version{{Text: p.Target.Content.Masked()}}}
	k.Difference = promotion.Narrow(&source.File, target, &k.Difference, chosen)
	k.SourceChange = &ops.StageChange{Version: s.c.Shown(&source.changes[chosen[len(chosen)-1]])}
	if k.IsOpen() {
		k.Change = k.SourceChange
	}
	return nil
}

// rereadSource returns the versions of the source from which a cached comparison was made.
func (s *stageComparison) rereadSource(ctx context.Context, p ops.FilePair, compared *comparedPair) (*fileHistory, error) {
	source, err := readHistory(ctx, s.ops.Stages.Reader(s.c), p.Source, p.TargetKey, s.wordsOf(s.From, s.To).source)
	if err != nil {
		return nil, err
	}
	sameRow := func(v ops.Version, nid int64) bool { return v.NID == nid }
	if !slices.EqualFunc(source.changes, compared.nids[0], sameRow) {
		return nil, conflict("the history of %s has just changed; try again", p.Source.Key.DataID)
	}
	source.useTexts()
	return source, nil
}

// askAboutLaterEdits handles a file that the target lacks, when the query selects changes. The file would be created from
// its current version, so each key that was edited after the selected changes needs a decision.
func (s *stageComparison) askAboutLaterEdits(ctx context.Context, p ops.FilePair, keys []KeyDifference, compared *comparedPair) error {
	if s.rows == nil || s.Again {
		return nil
	}
	chosen := -1
	for i, nid := range compared.nids[0] {
		if s.rows[nid] {
			chosen = i
		}
	}
	if chosen == len(compared.nids[0])-1 {
		return nil
	}
	source, err := s.rereadSource(ctx, p, compared)
	if err != nil {
		return err
	}
	isUnchanged := source.unchangedSince(chosen)
	for i := range keys {
		k := &keys[i]
		if isUnchanged[k.ID] {
			continue
		}
		// A key that is left gets the caution, too, because including its file offers it.
		k.Caution = cmp.Or(k.Caution, promotion.ChangedAgain)
		if k.IsOpen() {
			k.Offer()
		}
	}
	return nil
}

// HasOpenKeys implements ops.Promotions. It reports whether a change has keys that are still offered for promotion from the
// stage of `source` to the stage of `counterpart`. `change` maps the IDs of the change's history rows to their files.
func (o *Service) HasOpenKeys(ctx context.Context, c ops.Caller, change map[int64]config.Key, source, counterpart config.Key) (bool, error) {
	if err := o.compared.refresh(ctx, o.ops.Stages); err != nil {
		return false, err
	}
	s := &stageComparison{Service: o, c: c}
	s.From, s.To = stages.Stage{Namespace: source.Namespace}, stages.Stage{Namespace: counterpart.Namespace}
	if s.From == s.To {
		s.From.Word, s.To.Word = stages.WordOf(source), stages.WordOf(counterpart)
	}
	var files []config.Key
	for nid, file := range change {
		if file.Namespace == source.Namespace {
			s.addRow(file, nid)
			files = append(files, file)
		}
	}
	d, err := s.differences(ctx, o.ops.Stages.Pairs(c, s.From, s.To, files))
	return err == nil && d.Pending() > 0, err
}
