package ops

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// focusMs is how far a time may be from an incident to refer to it.
	focusMs = 5 * timeline.MinuteMs
	// maxFocused limits the stories of Focus.
	maxFocused = 3
)

// Focus returns the stories whose failures began nearest to a time, the nearest first.
func (o Activity) Focus(ctx context.Context, c Caller, q ActivityQuery, atMs int64) ([]Story, error) {
	if err := o.check(c, &q); err != nil {
		return nil, err
	}
	s := o.scope(c, q)
	if !s.wants(RowIncident) {
		return nil, nil
	}
	incidents, _, err := o.spans(ctx, s, atMs-focusMs, atMs+focusMs)
	if err != nil {
		return nil, err
	}
	list := o.d.failuresOf(incidents)
	hasOpen := make(map[naming.Key]bool)
	for _, i := range incidents {
		hasOpen[i.Key] = hasOpen[i.Key] || i.EndMs == 0
	}
	for _, r := range o.d.Nodes.Health(ctx) {
		early := o.d.earlyFailure(&r)
		if early != nil && early.StartMs < atMs+focusMs && !hasOpen[r.Service] && s.hasService(r.Service) {
			list = append(list, early)
		}
	}
	list = slices.DeleteFunc(list, func(f *Failure) bool { return !s.hasAuthor("", f.Key.Name, f.Key.Group) })
	distance := func(f *Failure) int64 { return max(f.StartMs-atMs, atMs-f.StartMs) }
	slices.SortStableFunc(list, func(a, b *Failure) int { return cmp.Compare(distance(a), distance(b)) })
	stories := cardsOf(list)
	return stories[:min(len(stories), maxFocused)], nil
}

func newestRowFirst(a, b ActivityRow) int {
	return ComparePositions(b.ChangePosition, a.ChangePosition)
}

// ChangesOf returns the configuration changes related to an incident as rows of the activity feed. `named` has the change
// that likely caused the incident or, if there is none, the changes that are suspected of it. `others` has the remaining
// changes.
func (o Activity) ChangesOf(ctx context.Context, c Caller, i *timeline.Incident) (named, others []ActivityRow, _ error) {
	blamed, err := Outcomes(o).Suspects(ctx, c, i)
	if err != nil {
		return nil, nil, err
	}
	likely, err := Outcomes(o).Cause(ctx, c, i)
	if err != nil {
		return nil, nil, err
	}
	if likely != nil {
		blamed = []Version{*likely}
	}
	related, err := o.Related(ctx, c, i)
	if err != nil {
		return nil, nil, err
	}
	isBlamed := func(nid int64) bool { return slices.ContainsFunc(blamed, func(v Version) bool { return v.NID == nid }) }
	related = slices.DeleteFunc(related, func(v Version) bool { return isBlamed(v.NID) })
	var rows []ActivityRow
	// The blamed changes come first, because foldStages merges all steps of a canary release into the first row that it
	// sees.
	for _, v := range slices.Concat(blamed, related) {
		rows = append(rows, ActivityRow{Kind: RowChange, ChangePosition: config.ChangePosition{Ms: v.AtMs, NID: v.NID}, Changes: []Version{v}})
	}
	rows, err = o.foldStages(ctx, o.scope(c, ActivityQuery{}), rows)
	for _, row := range rows {
		if isBlamed(row.NID) {
			named = append(named, row)
		} else {
			others = append(others, row)
		}
	}
	return named, others, err
}

// CheckEvent says that an instance began to fail its health check, or passed it again.
type CheckEvent struct {
	// AtMs is the time of the last event of its service in that minute.
	AtMs   int64
	Failed bool
}

// checkEventsMs is how far CheckEvents looks back.
const checkEventsMs = 24 * 60 * timeline.MinuteMs

// CheckEvents returns the stored failures and recoveries of an instance in the last day, oldest first.
func (o Activity) CheckEvents(ctx context.Context, c Caller, k naming.Key, address string) (list []CheckEvent, _ error) {
	if err := c.allow(auth.View, auth.OfService(k)); err != nil {
		return nil, err
	}
	pages := slices.DeleteFunc(o.d.Timeline.Pages(clock.Millis(o.d.Clock)-checkEventsMs, math.MaxInt64), func(p *timeline.Page) bool {
		return !p.MayHave(string(timeline.Instances)) || !p.MayHave(k.Name)
	})
	minutes, err := o.d.Timeline.Minutes(ctx, pages[len(pages)-pagesWithinLimit(pages):], false)
	failing := false
	for _, m := range minutes {
		at := slices.IndexFunc(m.Events, func(e timeline.Event) bool { return e.Kind == timeline.Instances && e.Key == k })
		if at < 0 {
			continue
		}
		for _, noted := range m.Events[at].Addresses {
			if noted[1:] != address {
				continue
			}
			fails := noted[0] == timeline.SignFailed
			if fails && !failing || failing && noted[0] == '+' {
				list = append(list, CheckEvent{m.Events[at].AtMs, fails})
			}
			failing = fails
		}
	}
	return list, err
}
