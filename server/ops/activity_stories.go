package ops

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// Story is a group of service failures that were likely caused by the same change, ordered by their start. A failure
// without a likely cause is a story by itself, except that cardsOf groups such failures if the same changes are suspected
// of them.
type Story []*Failure

// storiesOf groups failures by their likely cause, for the feed.
func storiesOf(failures []*Failure) []Story {
	return groupFailures(failures, func(f *Failure) string {
		if f.Blame == nil {
			return ""
		}
		return f.Story()
	})
}

// cardsOf groups failures by the change that likely caused them. Failures without a likely cause are grouped if the same
// changes are suspected of them.
func cardsOf(failures []*Failure) []Story { return groupFailures(failures, (*Failure).Story) }

// groupFailures groups the failures for which keyOf returns the same key. A failure with the key "" stays alone. The groups are
// in the order in which they first occur in `failures`.
func groupFailures(failures []*Failure, keyOf func(*Failure) string) (list []Story) {
	byKey := make(map[string]int)
	for _, f := range failures {
		key := keyOf(f)
		if at, known := byKey[key]; known && key != "" {
			list[at] = append(list[at], f)
		} else {
			byKey[key] = len(list)
			list = append(list, Story{f})
		}
	}
	for _, s := range list {
		slices.SortFunc(s, func(a, b *Failure) int { return cmp.Or(cmp.Compare(a.StartMs, b.StartMs), a.Key.Compare(b.Key)) })
	}
	return list
}

func (d *Deps) failureOf(i *timeline.Incident) *Failure {
	return &Failure{Incident: *i, App: d.Timeline.Provider(i.Key)}
}

func (d *Deps) failuresOf(list []*timeline.Incident) []*Failure {
	failures := make([]*Failure, len(list))
	for n, i := range list {
		failures[n] = d.failureOf(i)
	}
	return failures
}

// Services returns the services that failed, sorted.
func (s Story) Services() (keys []naming.Key) {
	for _, f := range s {
		keys = append(keys, f.Key)
	}
	slices.SortFunc(keys, naming.Key.Compare)
	return slices.Compact(keys)
}

// Names returns the names of the services that failed, sorted. An application stands for its services if several of them failed.
func (s Story) Names() (names []string) {
	services := make(map[naming.Key][]naming.Key) // by fleet
	for _, f := range s {
		if fleet := f.fleet(); !slices.Contains(services[fleet], f.Key) {
			services[fleet] = append(services[fleet], f.Key)
		}
	}
	var keys []naming.Key
	for fleet, list := range services {
		key := list[0]
		if len(list) > 1 {
			key.Name = fleet.Name
		}
		keys = append(keys, key)
	}
	slices.SortFunc(keys, naming.Key.Compare)
	for _, k := range keys {
		names = append(names, k.Name)
	}
	return names
}

// fleet identifies the instances that failed: those of an application, which all its services share, or else those of the service.
func (f *Failure) fleet() naming.Key {
	if f.App == "" {
		return f.Key
	}
	return naming.Key{Namespace: f.Key.Namespace, Name: f.App}
}

// Sum describes the story as one failure, which lasts as long as any of its failures. Its key is that of the first. An
// application with several services counts with the instances of the service that had, and that lost, the most.
func (s Story) Sum() *Failure {
	if len(s) == 1 {
		return s[0]
	}
	sum := *s[0]
	sum.Before, sum.Lost = 0, 0
	counted := make(map[naming.Key]bool, len(s))
	before, lost := make(map[naming.Key]int), make(map[naming.Key]int) // by fleet
	for _, f := range slices.Backward(s) {
		if !counted[f.Key] { // a service can fail again
			counted[f.Key] = true
			fleet := f.fleet()
			sum.Before += max(f.Before-before[fleet], 0)
			sum.Lost += max(f.Lost-lost[fleet], 0)
			before[fleet], lost[fleet] = max(before[fleet], f.Before), max(lost[fleet], f.Lost)
		}
		if f.Cause != sum.Cause {
			sum.Cause = ""
		}
		if sum.EndMs != 0 && (f.EndMs == 0 || f.EndMs > sum.EndMs) {
			sum.EndMs = f.EndMs
		}
		sum.Early = sum.Early && f.Early
		sum.Expired = sum.Expired || f.Expired
		sum.Dismissed = sum.Dismissed || f.Dismissed
		sum.UndoneInVain = cmp.Or(sum.UndoneInVain, f.UndoneInVain)
		sum.User = cmp.Or(sum.User, f.User)
	}
	if sum.EndMs == 0 {
		sum.Expired, sum.Dismissed = false, false
	}
	return &sum
}

// Open returns the failures that haven't ended.
func (s Story) Open() Story {
	return slices.DeleteFunc(slices.Clone(s), func(f *Failure) bool { return f.EndMs != 0 })
}

// Stories is like Incidents for whole stories. An open story has only its open incidents. It reads nothing from the database
// if sinceMs is math.MaxInt64.
func (o Activity) Stories(ctx context.Context, c Caller, namespace string, sinceMs int64, most int) (list []Story, open int, _ error) {
	found, _, err := o.latestIncidents(ctx, c, namespace, sinceMs, math.MaxInt)
	list = storiesOf(o.d.failuresOf(found))
	for n, s := range list {
		if slices.ContainsFunc(s, func(f *Failure) bool { return f.EndMs == 0 }) {
			list[n] = s.Open()
			open++
		}
	}
	return list[:min(len(list), most)], open, err
}

// Uses reports whether a service of a story subscribed to a configuration when it failed.
func (o Activity) Uses(c Caller, s Story, k config.Key) bool {
	return c.views(k) && slices.ContainsFunc(s, func(f *Failure) bool { return slices.Contains(o.filesOf(&f.Incident), k) })
}

// storyIndex has the stories (groups of failures with one likely cause) in and near the period that a page of activity
// covers.
type storyIndex struct {
	list []Story
	// shown has, by service, the failures of the stories that begin within the query's period. isInStory uses it to hide
	// the events that these stories already show. It is empty during a search.
	shown map[naming.Key][]*Failure
}

// readStories finds the stories of a page, and those that its changes have caused.
func (o Activity) readStories(ctx context.Context, s *activityScope) (complete int64, _ error) {
	within := timeline.RelatedWithin.Milliseconds()
	list, complete, err := o.spans(ctx, s, slotOf(s.floorMs)-within, s.Before.Ms+within)
	list = slices.DeleteFunc(list, func(i *timeline.Incident) bool {
		isUnrelated := s.Config.DataID != "" && !slices.Contains(o.filesOf(i), s.Config)
		return isUnrelated || !s.hasAuthor("", i.Key.Name, i.Key.Group) && !s.hasAuthor(i.User)
	})
	s.stories.list = storiesOf(o.d.failuresOf(list))
	s.stories.shown = make(map[naming.Key][]*Failure)
	if s.Text != "" || s.search != nil { // a filter still finds the events
		return complete, err
	}
	for _, story := range s.stories.list {
		for _, f := range story {
			if s.inPeriod(story[0].StartMs) {
				s.stories.shown[f.Key] = append(s.stories.shown[f.Key], f)
			}
		}
	}
	return complete, err
}

// storyRows returns one row for each group of incidents with the same likely cause; otherwise it is like startsAndEnds. A
// row is normally dated at the start of its incidents. It is dated at their end in two cases: they began before the
// query's period, or the row is for the activity feed and they ended within the period.
func (o Activity) storyRows(ctx context.Context, s *activityScope) (rows []ActivityRow, complete int64, _ error) {
	complete, err := o.readStories(ctx, s)
	var single []Occurrence
	for _, story := range s.stories.list {
		i := &story.Sum().Incident
		x := Occurrence{Ms: i.StartMs, Incident: i}
		if i.StartMs < s.FromMs {
			x.Ms, x.Ended = i.EndMs, true
		} else if s.isFeed && i.EndMs != 0 && s.inPeriod(i.EndMs) {
			x.Ms = i.EndMs
		}
		switch {
		case x.Ms == 0 || !s.inPeriod(x.Ms):
		case i.Blame == nil:
			single = append(single, x)
		default:
			row := x.row()
			row.Story = story
			rows = append(rows, row)
		}
	}
	return append(s.found(rows), s.rowsOf(single)...), complete, err
}

// isInStory reports whether an incident's story already shows this event, so that the feed needs no row for it.
func (o Activity) isInStory(s *activityScope, e *timeline.Event) bool {
	if s.stories == nil || len(s.stories.shown) == 0 || e.Up+e.Down == 0 {
		return false
	}
	lateMs := int64(timeline.MinuteMs)
	if e.Kind == timeline.Clients { // they are counted up to a minute after the instances
		lateMs *= 2
	}
	covers := func(f *Failure) bool {
		fromMs := f.StartMs
		if e.Down > 0 {
			fromMs -= timeline.MinuteMs
		}
		return e.AtMs >= fromMs && (f.EndMs == 0 || e.AtMs <= f.EndMs+lateMs)
	}
	isInStory := func(service naming.Key) bool { return slices.ContainsFunc(s.stories.shown[service], covers) }
	if e.Kind == timeline.Clients {
		return slices.ContainsFunc(o.d.Timeline.Subject(e.Key).Services, isInStory)
	}
	return e.Kind == timeline.Instances && isInStory(e.Key)
}

// foldStories implements RowReader.FoldStories. Incidents that began more than timeline.RelatedWithin after the change that
// caused them keep their own row.
func (s *activityScope) foldStories(rows []ActivityRow) []ActivityRow {
	byRow := make(map[int64]Story)
	for _, story := range s.stories.list {
		for _, f := range story {
			if f.Blame != nil && story[0].StartMs-f.Blame.AtMs <= timeline.RelatedWithin.Milliseconds() {
				byRow[f.Blame.NID] = story
			}
		}
	}
	if len(byRow) == 0 {
		return rows
	}
	folded := make(map[int64]bool)
	for n := range rows {
		r := &rows[n]
		for _, list := range [][]Version{r.Changes, r.Stages} {
			for i := range list {
				if story := byRow[list[i].NID]; story != nil {
					r.Story = story
					folded[story[0].Blame.Change] = true
				}
			}
		}
	}
	return slices.DeleteFunc(rows, func(r ActivityRow) bool {
		return r.Changes == nil && r.Story != nil && folded[r.Story[0].Blame.Change]
	})
}

// RowOf returns the row of a story. It is that of its likely cause, if the caller may view one.
func (o Activity) RowOf(ctx context.Context, c Caller, story Story) (ActivityRow, error) {
	i := &story.Sum().Incident
	row := Occurrence{Ms: i.StartMs, Incident: i}.row()
	cause, err := o.causeRow(ctx, c, i)
	if cause != nil {
		row = *cause
	}
	row.Story = story
	return row, err
}

// causeRow returns the row of an incident's likely cause with all its stages, nil if Outcomes.Cause has none.
func (o Activity) causeRow(ctx context.Context, c Caller, i *timeline.Incident) (*ActivityRow, error) {
	v, err := Outcomes(o).Cause(ctx, c, i)
	if v == nil {
		return nil, err
	}
	row := ActivityRow{Kind: RowChange, ChangePosition: config.ChangePosition{Ms: v.AtMs, NID: v.NID}, Changes: []Version{*v}}
	rows, err := o.foldStages(ctx, o.scope(c, ActivityQuery{}), []ActivityRow{row})
	if len(rows) == 1 {
		row = rows[0]
	}
	return &row, err
}
