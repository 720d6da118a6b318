package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// foldStages shows each canary release as one row, although each of its steps has a history row. It keeps the release's
// first row in `rows`, normally the newest, and lists all steps in that row's Stages. It overwrites `rows`.
func (o Activity) foldStages(ctx context.Context, s *activityScope, rows []ActivityRow) ([]ActivityRow, error) {
	readers := make(map[config.Key]*historyReader)
	shown := make(map[any]int) // the index in `folded`, by the first row of a change or by its set
	folded := rows[:0]
	for _, row := range rows {
		v := &row.Changes[0]
		of := config.Version{NID: v.NID, Key: v.Key, Revision: v.Revision, Op: v.Op, GrayName: v.GrayName, Note: v.Note}
		if !isStaged(&of) {
			folded = append(folded, row)
			continue
		}
		if readers[v.Key] == nil {
			readers[v.Key] = Configs(o).readHistory(v.Key)
		}
		whole, err := readers[v.Key].courseOf(ctx, &of)
		if err != nil {
			return nil, err
		}
		stages := whole.part(v.NID)
		handover := !slices.ContainsFunc(stages, func(x config.Version) bool { return x.NID == v.NID })
		if handover || s.wasShown(readers[v.Key], stages) {
			continue
		}
		var id any = stages[0].NID
		if stages[0].Set != "" {
			id = stages[0].Set
		}
		if i, ok := shown[id]; ok {
			folded[i].addFiles(row.Changes)
			continue
		}
		shown[id] = len(folded)
		row.Stages = summariesOf(s.c, stages)
		row.Phase = PhaseReplaced
		if stages.last().NID == whole.last().NID {
			row.Phase = Configs(o).phaseOf(&wholeChange{rows: stages[len(stages)-1:]}).Phase
		}
		folded = append(folded, row)
	}
	return folded, nil
}

// wasShown reports whether an earlier page has a later stage of a change.
func (s *activityScope) wasShown(h *historyReader, stages course) bool {
	return slices.ContainsFunc(stages, func(v config.Version) bool {
		if ComparePositions(config.ChangePosition{Ms: v.AtMs, NID: v.NID}, s.Before) < 0 || !s.inPeriod(v.AtMs) {
			return false
		}
		sideEffect := v.GrayName != "" && slices.ContainsFunc(h.rows, func(x config.Version) bool { return x.GrayName == "" && x.Revision == v.Revision })
		return !sideEffect && s.hasAuthor(v.User, v.Key.DataID, v.Key.Group, v.GrayName, v.Comment, v.IP)
	})
}

// addFiles adds the changes of the configurations that a row doesn't have yet.
func (r *ActivityRow) addFiles(changes []Version) {
	for _, v := range changes {
		if !slices.ContainsFunc(r.Changes, func(x Version) bool { return x.Key == v.Key }) {
			r.Changes = append(r.Changes, v)
		}
	}
}

// isPartOfChange reports whether the row of a change stands for this step of its request or rollout. A filter by kind,
// user, text or configuration still finds the step.
func (o Activity) isPartOfChange(s *activityScope, row *ActivityRow) bool {
	filtered := len(s.Kinds) > 0 || s.User != "" || s.Text != "" || s.search != nil
	if row.Step == nil || filtered || s.Config.DataID != "" {
		return false
	}
	if s.isFeed && row.Step.User != "" { // In the activity feed, a step that a person took always keeps its own row.
		return false
	}
	if row.Kind == RowRollout { // only a pause that still lasts needs attention
		r := Configs(o).rolloutOf(row.Step.Key)
		return r == nil || r.Last().AtMs != row.Ms
	}
	r := o.d.Requests.Get(row.Step.Request)
	return r != nil && r.Status == review.Published && s.inPeriod(r.ClosedMs)
}

// happenedWithin reports whether a change, or any of its stages, was made in a period.
func (r *ActivityRow) happenedWithin(fromMs, toMs int64) bool {
	within := func(ms int64) bool { return ms >= fromMs && ms <= toMs }
	return within(r.Ms) || slices.ContainsFunc(r.Stages, func(v Version) bool { return within(v.AtMs) })
}
