package ops

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// maxChangeQueries limits the queries for one page, which can be used up by change sets and filtered rows.
const maxChangeQueries = 4

// changeRows is the rowSource of the changes of configurations.
func (o Activity) changeRows(ctx context.Context, s *activityScope, most int) (rows []ActivityRow, _ config.ChangePosition, _ error) {
	f := config.ChangeFilter{Namespace: s.Namespace, User: s.User, Text: s.Text, SinceMs: s.FromMs, Before: s.Before}
	if s.uses != nil {
		f.Namespace = ""
		f.Keys = slices.Collect(maps.Keys(s.uses))
	}
	usesNothing := s.uses != nil && len(f.Keys) == 0
	if usesNothing || !s.wants(RowChange) {
		return nil, config.ChangePosition{}, nil
	}
	isFiltered := func(v Version) bool {
		if !s.hasConfig(v.Key, v.AtMs) {
			return true
		}
		if s.User+s.Text == "" {
			return false
		}
		e := v.event()
		return !s.hasAuthor(e.User, e.DataID, e.Group, e.Gray, e.Text, e.IP)
	}
	read := 0
	for range maxChangeQueries {
		found, next, err := o.d.Configs.Versions.Recent(ctx, f, s.viewsConfig, most+1)
		if err != nil {
			return nil, next, err
		}
		full := len(found) > most
		last := len(found) - 1
		if full && found[last].Set != "" { // the page must have all of the set
			set, err := o.d.Configs.Versions.SetOf(ctx, &found[last])
			if err != nil {
				return nil, next, err
			}
			found = slices.Grow(found, len(set))
			for _, v := range slices.Backward(set) {
				if v.NID < found[last].NID {
					found = append(found, v)
					next = config.ChangePosition{Ms: v.AtMs, NID: v.NID}
				}
			}
		}
		rows = appendChanges(rows, withoutImplied(slices.DeleteFunc(summariesOf(s.c, found), isFiltered)))
		f.Before = next
		read += len(found)
		limitReached := s.readLimit > 0 && read >= s.readLimit
		if !full || len(rows) >= most || limitReached || next == (config.ChangePosition{}) {
			break
		}
	}
	return rows, f.Before, nil
}

// appendChanges appends a row for each change, or for each change set. The rows share the list.
func appendChanges(rows []ActivityRow, list []Version) []ActivityRow {
	rows = slices.Grow(rows, len(list))
	for len(list) > 0 {
		set := list[0].Set
		size := 1
		for size < len(list) && set != "" && list[size].Set == set {
			size++
		}
		at := config.ChangePosition{Ms: list[size-1].AtMs, NID: list[size-1].NID}
		if n := len(rows) - 1; n >= 0 && set != "" && rows[n].Changes[0].Set == set {
			rows[n].Changes = append(rows[n].Changes, list[:size]...)
			rows[n].ChangePosition = at
		} else {
			rows = append(rows, ActivityRow{Kind: RowChange, ChangePosition: at, Changes: list[:size:size]})
		}
		list = list[size:]
	}
	return rows
}

// event returns the change as the feed and notifications describe it.
func (v *Version) event() events.Event {
	c := config.Event{Key: v.Key, Op: v.Op, Gray: v.GrayName, Revision: v.Revision, User: v.User, IP: v.IP, Owner: v.Owner, Note: v.Note}
	return events.OfHistory(c, config.ChangePosition{Ms: v.AtMs, NID: v.NID})
}

// withoutImplied removes the ends of canaries that are part of a promotion or deletion.
func withoutImplied(list []Version) []Version {
	if !slices.ContainsFunc(list, func(v Version) bool { return v.GrayName != "" }) {
		return list
	}
	type change struct {
		key      config.Key
		revision uint64
	}
	formal := make(map[change]bool)
	for i := range list {
		if list[i].GrayName == "" {
			formal[change{list[i].Key, list[i].Revision}] = true
		}
	}
	return slices.DeleteFunc(list, func(v Version) bool {
		e := v.event()
		return e.Implied || e.Kind == feed.GrayEnded && formal[change{v.Key, e.Revision}]
	})
}

// decisions lists the actions on approval requests that get their own activity row. Publishing isn't listed, because the
// row of the resulting configuration change shows it.
var decisions = []string{review.ActOpen, review.ActApprove, review.ActReject, review.ActWithdraw, review.ActFailed, review.ActBlocked}

// minorSteps are the actions on approval requests that get a row in the feed, in addition to those in `decisions`.
var minorSteps = []string{review.ActOpen, review.ActUpdate, review.ActComment, review.ActSchedule, review.ActCancel}

func (o Activity) requestRows(_ context.Context, s *activityScope, _ int) (rows []ActivityRow, _ config.ChangePosition, _ error) {
	if !s.wants(RowRequest) {
		return nil, config.ChangePosition{}, nil
	}
	for _, e := range o.d.Requests.StepsAfter(0) {
		r := e.Request
		onPage := e.AtMs >= s.floorMs && e.AtMs <= s.Before.Ms
		opensDirect := r.Direct && e.Action == review.ActOpen
		isDecision := !opensDirect && slices.Contains(decisions, e.Action)
		// If a user other than the author publishes a request, that step needs its own row, because the change's row names
		// only the author.
		isByOther := e.User != "" && e.User != r.Author
		isMinor := slices.Contains(minorSteps, e.Action) || e.Action == review.ActPublished && isByOther
		hasRow := isDecision || s.isFeed && isMinor
		if !onPage || !hasRow {
			continue
		}
		shown := events.OfRequest(e)
		step := &ActivityStep{Action: e.Action, Request: shown.Request, User: shown.User, Text: shown.Text, Status: r.Status}
		if opensDirect {
			step.Action = review.ActSchedule
		}
		for i := range r.Items {
			k := r.Key(&r.Items[i])
			if s.viewsConfig != nil && !s.viewsConfig(k) { // a request is shown whole or not at all
				step.Key = config.Key{}
				break
			}
			if step.Key.DataID == "" && s.hasConfig(k, e.AtMs) && s.hasAuthor(e.User, k.DataID, k.Group, step.Text) {
				step.Key = k
			}
		}
		if step.Key.DataID == "" {
			continue
		}
		if Requests(o).IsStale(r) {
			step.Status = review.Stale
		}
		step.RolledBack = Requests(o).RolledBack(s.c, r) != nil
		rows = append(rows, ActivityRow{Kind: RowRequest, ChangePosition: config.ChangePosition{Ms: e.AtMs}, Step: step})
	}
	slices.Reverse(rows)
	return s.found(rows), config.ChangePosition{}, nil
}

// rolloutRows returns rows for the steps of guarded rollouts. If the query also selects configuration changes, most steps
// are omitted, because the change's row already shows them. The steps that remain are pauses and, in the activity feed,
// the steps with which a person continued or completed a rollout.
func (o Activity) rolloutRows(_ context.Context, s *activityScope, _ int) (rows []ActivityRow, _ config.ChangePosition, _ error) {
	if !s.wants(RowRollout) {
		return nil, config.ChangePosition{}, nil
	}
	for _, r := range o.d.Rollouts.Rollouts() {
		for e := range events.OfRollout(r, s.floorMs) {
			goesOn := e.Step.State == rollout.Running || e.Step.State == rollout.Completed
			isByHand := s.isFeed && goesOn && e.User != "" && e.Step != &r.Events[0]
			if e.Kind != feed.RolloutPaused && !isByHand && s.wants(RowChange) {
				continue
			}
			keys := r.Keys()
			i := slices.IndexFunc(keys, func(k config.Key) bool {
				return s.c.May(auth.View, auth.OfConfig(k)) && s.hasConfig(k, e.AtMs) && s.hasAuthor(e.User, k.DataID, k.Group)
			})
			if i >= 0 {
				step := &ActivityStep{Action: string(e.Step.State), Key: keys[i], Request: e.Request, User: e.User, Text: e.Text, Rollout: e.Step}
				rows = append(rows, ActivityRow{Kind: RowRollout, ChangePosition: config.ChangePosition{Ms: e.AtMs}, Step: step})
			}
		}
	}
	return s.found(rows), config.ChangePosition{}, nil
}

// Limits on what one query decodes.
const (
	maxMinutes = 120
	maxEvents  = 40_000
)

// pagesWithinLimit returns how many timeline pages, counted from the end of `pages`, one query may read before it reaches
// maxMinutes or maxEvents.
func pagesWithinLimit(pages []*timeline.Page) (n int) {
	for events := 0; n < min(len(pages), maxMinutes) && events < maxEvents; n++ {
		events += pages[len(pages)-1-n].Size
	}
	return n
}

// Rows of one kind are combined if more than maxSubjects services or applications have some within a slot.
const (
	slotMs      = 5 * timeline.MinuteMs
	maxSubjects = 8
)

func slotOf(ms int64) int64 { return ms - ms%slotMs }

// eventRows reads whole slots, so that their rows are the same on every page.
func (o Activity) eventRows(ctx context.Context, s *activityScope, most int) (rows []ActivityRow, horizon config.ChangePosition, _ error) {
	if s.User != "" || s.Config.DataID != "" {
		return nil, horizon, nil
	}
	pages := slices.DeleteFunc(o.d.Timeline.Pages(slotOf(s.floorMs), slotOf(s.Before.Ms)+slotMs), func(p *timeline.Page) bool {
		afterPeriod := p.AtMs >= cmp.Or(s.ToMs, endOfTime)
		alreadyShown := s.Before.NID == 0 && slotOf(p.AtMs) == s.Before.Ms
		return afterPeriod || alreadyShown || !s.mayBeIn(p)
	})
	for stop := len(pages) - pagesWithinLimit(pages); len(pages) > stop && s.countUnfolded(rows) <= most; {
		from := max(len(pages)-10, stop)
		for from > 0 && slotOf(pages[from-1].AtMs) == slotOf(pages[from].AtMs) {
			from--
		}
		minutes, err := o.d.Timeline.Minutes(ctx, pages[from:], false)
		if err != nil {
			return nil, horizon, err
		}
		var found []Occurrence
		for _, m := range minutes {
			found = slices.Grow(found, len(m.Events))
			for i := range m.Events {
				e := &m.Events[i]
				isSelected := s.hasEvent(e) && s.inPeriod(e.AtMs)
				if !isSelected || o.isInStory(s, e) {
					continue
				}
				if e = s.withoutActions(e); e != nil {
					found = append(found, Occurrence{Ms: e.AtMs, Event: e})
				}
			}
		}
		rows = append(rows, s.rowsOf(found)...)
		horizon.Ms = slotOf(pages[from].AtMs)
		pages = pages[:from]
	}
	if len(pages) == 0 {
		horizon.Ms = 0
	}
	// If there were too many events to read them all, don't end the page there, so that the search still finds older
	// configuration changes. Only note how far back the events were read.
	if s.search != nil && s.wants(RowChange) && len(rows) <= most {
		s.eventsFromMs, horizon.Ms = horizon.Ms, 0
	}
	return rows, horizon, nil
}

// countUnfolded returns how many of `rows` count toward the page size. In a feed without a search or a filter by kind,
// orderly starts and stops of instances and clients don't count, because they are later merged into one row for each
// deployment.
func (s *activityScope) countUnfolded(rows []ActivityRow) (n int) {
	folds := s.isFeed && s.Kinds == nil && s.search == nil
	for i := range rows {
		if !folds || !rows[i].IsPlanned() {
			n++
		}
	}
	return n
}

func (s *activityScope) inPeriod(ms int64) bool {
	return ms >= s.FromMs && (s.ToMs == 0 || ms < s.ToMs)
}

func (o Activity) incidentRows(ctx context.Context, s *activityScope, _ int) (_ []ActivityRow, horizon config.ChangePosition, err error) {
	if !s.wants(RowIncident) {
		// Read the incidents anyway, because the row of a change shows the incidents that the change caused.
		if s.isFeed && s.wants(RowChange) {
			_, err = o.readStories(ctx, s)
		}
		return nil, horizon, err
	}
	read := Activity.startsAndEnds
	if s.stories != nil {
		read = Activity.storyRows
	}
	rows, complete, err := read(o, ctx, s)
	if complete != 0 {
		horizon.Ms = min(slotOf(complete)+slotMs, s.Before.Ms-1)
	}
	return rows, horizon, err
}

// startsAndEnds returns a row for each start and end of an incident. Rows before the time `complete` may be missing.
func (o Activity) startsAndEnds(ctx context.Context, s *activityScope) (_ []ActivityRow, complete int64, _ error) {
	list, complete, err := o.spans(ctx, s, slotOf(s.floorMs), slotOf(s.Before.Ms)+slotMs)
	found := make([]Occurrence, 0, len(list))
	for _, i := range list {
		if s.Config.DataID != "" && !slices.Contains(o.filesOf(i), s.Config) {
			continue
		}
		for e := range events.OfIncident(i) {
			if s.inPeriod(e.AtMs) && s.hasAuthor(e.User, e.Service, e.Group) {
				found = append(found, Occurrence{Ms: e.AtMs, Incident: i, Ended: e.Kind == feed.IncidentEnded})
			}
		}
	}
	return s.rowsOf(found), complete, err
}
