package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// fileTrace is what the history says about the change of one file.
type fileTrace struct {
	// firstMs is when the change began. first and last are its oldest and newest known rows.
	firstMs int64
	first   *config.Version
	last    config.Version
	// nids has the IDs of the change's history rows that trace has read. A rollout, for example, has one row for each
	// step.
	nids  []int64
	phase Phase
	// undo is the history row that reverted the change or ended its canary, or nil.
	undo *config.Version
	// failed means that the change's rollout has paused or ended because clients failed.
	failed   bool
	promoted []config.Version
}

// trace finds out from a file's history what became of the change v: when it began, which phase it is in, and whether it
// was undone. It queries the database only if v is a step of a canary release, a deletion, or a version that has been
// replaced.
func (b *outcomeBatch) trace(ctx context.Context, v config.Version) (*fileTrace, error) {
	f := &fileTrace{firstMs: v.AtMs, first: &v, last: v, nids: []int64{v.NID}, phase: PhasePublished}
	if r := b.rolloutOfCurrent(&v); r != nil {
		f.firstMs = r.Events[0].AtMs
	}
	if isStaged(&v) {
		whole, err := b.history(v.Key).courseOf(ctx, &v)
		if err != nil {
			return nil, err
		}
		rows := whole.part(v.NID)
		f.firstMs, f.first, f.last = rows[0].AtMs, &rows[0], *rows.last()
		for i := range rows {
			f.nids = append(f.nids, rows[i].NID)
		}
		if f.last.NID != whole.last().NID {
			f.phase = PhaseSuperseded
			return f, nil
		}
	}
	switch {
	case f.last.GrayName != "":
		b.addCanaryStage(f)
	case !Configs(b.Outcomes).isLatest(&f.last) || f.last.Op == config.OpDelete:
		h := b.history(v.Key)
		f.phase, f.undo = h.laterPhase(ctx, &f.last)
		return f, h.err
	}
	return f, nil
}

// rolloutOfCurrent returns the rollout that published v, or nil. It is meant for the versions from Outcomes.Current, which
// have no history row ID, so that only their rollout can say when the change began. It returns nil if v has such an ID, or
// if no service uses the file.
func (b *outcomeBatch) rolloutOfCurrent(v *config.Version) *rollout.Record {
	if v.NID != 0 || len(b.d.Timeline.Users(v.Key)) == 0 {
		return nil
	}
	return Configs(b.Outcomes).rolloutAt(v.Key, v.Revision)
}

func (b *outcomeBatch) addCanaryStage(f *fileTrace) {
	configs := Configs(b.Outcomes)
	p := configs.phaseOf(&wholeChange{rows: []config.Version{f.last}})
	f.phase = p.Phase
	if p.Rollout != "" {
		if f.phase == PhaseStopped { // users roll a rollout back, too
			f.phase = PhaseRolledBack
		}
		r := b.d.Rollouts.Record(p.Rollout)
		f.failed = r != nil && r.Last().State != rollout.Running && r.Last().Cause.IsFailure()
	}
	if f.last.Op == config.OpDelete {
		f.undo = &f.last
	} else if !configs.isLatest(&f.last) {
		f.phase = PhaseSuperseded
	}
}

// laterPhase returns whether later rows have superseded or undone a published version, and the row that undid it.
func (h *historyReader) laterPhase(ctx context.Context, v *config.Version) (Phase, *config.Version) {
	if v.NID == 0 {
		return PhaseSuperseded, nil
	}
	at := h.seek(ctx, v.NID)
	if at < 0 {
		return PhaseUnknown, nil
	}
	before := h.at(ctx, h.previous(ctx, at))
	var later []config.Version
	for i := at - 1; i >= 0 && len(later) < nearbyRows; i-- {
		if h.rows[i].GrayName == "" {
			later = append(later, h.rows[i])
		}
	}
	if len(later) == 0 && v.Op == config.OpDelete {
		return PhasePublished, nil
	}
	if undo := undoOf(before, &h.rows[at], later, h.rows[at+1:]); undo != nil {
		return PhaseUndone, undo
	}
	return PhaseSuperseded, nil
}

// undoOf returns the first of the later published versions that takes v back, or nil. `before` is the one that v replaced,
// nil for none, and `older` are the rows before v.
func undoOf(before, v *config.Version, later, older []config.Version) *config.Version {
	if v.Op == config.OpInsert || before == nil {
		before = &config.Version{Known: v.Op == config.OpInsert, Op: config.OpDelete}
	}
	for i := range later {
		u := &later[i]
		goesBack := (u.Kind == config.NoteUndo || u.Kind == config.NoteRestore) && u.From != 0
		isExplicit := i == 0 || u.Op != config.OpDelete || u.Kind == config.NoteUndo // a file can be deleted long after its creation
		switch {
		case goesBack && u.From == before.Revision:
			return u
		case sameContent(u, v):
		case sameContent(u, before) && isExplicit:
			return u
		case goesBack && u.From < v.Revision:
			// The undo of an earlier change names an older revision, too, but keeps this change.
			isCopy := func(x config.Version) bool { return x.Revision == u.From && sameContent(&x, u) }
			if u.Kind == config.NoteRestore || slices.ContainsFunc(older, isCopy) {
				return u
			}
		}
	}
	return nil
}

// sameContent reports whether two versions are known to have the same content, or none.
func sameContent(a, b *config.Version) bool { return a.Known && b.Known && a.MD5 == b.MD5 }

// addPromotions adds to f.promoted the first promotion of the change f to each later stage that the caller may view.
func (b *outcomeBatch) addPromotions(ctx context.Context, f *fileTrace) error {
	if f.last.NID == 0 || f.last.GrayName != "" {
		return nil
	}
	for _, k := range b.laterFiles(f.last.Key) {
		if b.d.Configs.Item(k).ChangedMs() < f.firstMs || !b.c.views(k) {
			continue
		}
		h := b.history(k)
		if h.below != 0 {
			h = Configs(b.Outcomes).readHistory(k)
		}
		var first *config.Version
		for i := 0; i < nearbyRows && h.at(ctx, i) != nil && h.rows[i].AtMs >= f.firstMs; i++ {
			origin := h.rows[i].Origin
			if origin.Key() == f.last.Key && slices.Contains(f.nids, origin.Change) {
				first = new(h.rows[i])
			}
		}
		if h.err != nil {
			return h.err
		}
		if first != nil {
			f.promoted = append(f.promoted, *first)
		}
	}
	return nil
}

// dropPartialPromotions makes a change count as promoted to a stage only if all of it was promoted. For example, if the
// change edited two keys and one still awaits promotion to Production, it removes Production from each file's `promoted`
// list. All files must belong to one change.
func (b *outcomeBatch) dropPartialPromotions(ctx context.Context, files []*fileTrace) error {
	if !slices.ContainsFunc(files, func(f *fileTrace) bool { return f.promoted != nil }) {
		return nil
	}
	change := make(map[int64]config.Key)
	for _, f := range files {
		change[f.last.NID] = f.last.Key
	}
	isOpen := make(map[stages.Stage]bool)
	stageOf := func(v config.Version) stages.Stage {
		return stages.Stage{Namespace: v.Key.Namespace, Word: stages.WordOf(v.Key)}
	}
	for _, f := range files {
		for _, v := range f.promoted {
			if _, known := isOpen[stageOf(v)]; known {
				continue
			}
			open, err := b.d.promotions.HasOpenKeys(ctx, b.c, change, f.last.Key, v.Key)
			if err != nil {
				return err
			}
			isOpen[stageOf(v)] = open
		}
		f.promoted = slices.DeleteFunc(f.promoted, func(v config.Version) bool { return isOpen[stageOf(v)] })
	}
	return nil
}

// laterFiles returns the names that a file may have in the stages after its own.
func (b *outcomeBatch) laterFiles(k config.Key) (keys []config.Key) {
	if b.later == nil {
		b.later = make(map[string][]StageInfo)
		list := Stages(b.Outcomes).List(b.c)
		previous := make(map[string]string)
		for _, s := range list {
			previous[s.Namespace] = s.Previous.Namespace
			for before := s.Previous.Namespace; before != ""; before = previous[before] {
				b.later[before] = append(b.later[before], s)
			}
		}
	}
	keys = stages.Renamed(k)
	names := append(slices.Clip(keys), k)
	for _, s := range b.later[k.Namespace] {
		for _, name := range names {
			name.Namespace = s.Namespace
			keys = append(keys, name)
		}
	}
	return keys
}
