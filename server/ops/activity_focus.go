package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// focusMs is how far a time may be from an incident to refer to it.
	focusMs = 5 * timeline.MinuteMs
	// maxFocused limits the incidents of Focus.
	maxFocused = 3
)

// Focus returns the rows of the incidents that began nearest to a time and of their related changes, newest first.
func (o Activity) Focus(ctx context.Context, c Caller, q ActivityQuery, atMs int64) ([]ActivityRow, error) {
	if err := o.check(c, &q); err != nil {
		return nil, err
	}
	s := o.scope(c, q)
	if !s.wants(RowIncident) {
		return nil, nil
	}
	list, _, _, err := o.spans(ctx, s, atMs-focusMs, atMs+focusMs)
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(i *timeline.Incident) bool { return !s.hasAuthor("", i.Key.Name, i.Key.Group) })
	distance := func(i *timeline.Incident) int64 { return max(i.StartMs-atMs, atMs-i.StartMs) }
	slices.SortStableFunc(list, func(a, b *timeline.Incident) int { return cmp.Compare(distance(a), distance(b)) })
	list = list[:min(len(list), maxFocused)]
	rows, err := o.relatedRows(ctx, s, list)
	for _, i := range list {
		rows = append(rows, ActivityRow{Kind: RowIncident, ChangePosition: config.ChangePosition{Ms: i.StartMs}, Incident: i})
		if i.EndMs != 0 {
			rows = append(rows, ActivityRow{Kind: RowIncident, ChangePosition: config.ChangePosition{Ms: i.EndMs}, Incident: i, Ended: true})
		}
	}
	slices.SortStableFunc(rows, newestRowFirst)
	return rows, err
}

func newestRowFirst(a, b ActivityRow) int {
	return comparePositions(b.ChangePosition, a.ChangePosition)
}

// relatedRows returns one row for each change that may be related to any of the incidents.
func (o Activity) relatedRows(ctx context.Context, s *activityScope, list []*timeline.Incident) (rows []ActivityRow, _ error) {
	if !s.wants(RowChange) {
		return nil, nil
	}
	for _, i := range list {
		related, err := o.Related(ctx, s.c, i)
		if err != nil {
			return nil, err
		}
		for _, v := range related {
			at := config.ChangePosition{Ms: v.AtMs, NID: v.NID}
			rows = append(rows, ActivityRow{Kind: RowChange, ChangePosition: at, Changes: []Version{v}, Related: true})
		}
	}
	slices.SortFunc(rows, newestRowFirst)
	rows = slices.CompactFunc(rows, func(a, b ActivityRow) bool { return a.ChangePosition == b.ChangePosition })
	return o.foldStages(ctx, s, rows)
}
