package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// RowSearch selects the rows of the activity feed that match what a user searches for. It runs before related rows are merged
// into one, and gets only rows that the user may view.
type RowSearch interface {
	// Keep returns the rows that match. It may reuse the slice.
	Keep(rows []ActivityRow) []ActivityRow
	// LimitReached reports whether the search has done as much work as one page may take.
	LimitReached() bool
	// RequiredText returns a text in lower case that a change must have in its name, author or comment, "" for none. The
	// database skips all other changes.
	RequiredText() string
}

// MaxChangeSet is the largest number of configurations in a change set.
const MaxChangeSet = maxSet

// RowReader reads the rows of one page of the feed that a caller may view. It is for one request.
type RowReader struct {
	o Activity
	s *activityScope
}

// Read checks the query q, and returns a reader for its rows. `search` is an additional filter, and may be nil.
func (o Activity) Read(c Caller, q ActivityQuery, search RowSearch) (RowReader, error) {
	if err := o.check(c, &q); err != nil {
		return RowReader{}, err
	}
	s := o.scope(c, q)
	s.search, s.stories, s.isFeed = search, &storyIndex{}, true
	return RowReader{o, s}, nil
}

// Start returns the position to pass to the first call of Changes. All rows of the page are older than this position.
func (r RowReader) Start() config.ChangePosition { return r.s.Before }

// Changes returns the next batch of configuration changes that are older than `at`, without calling RowSearch.Keep.
// `size` is the desired size of the batch. `limit` bounds the work: no further database query starts once that many history rows
// were read.
//
// Pass `next` as `at` to continue. `read` is the number of history rows that went into the batch.
func (r RowReader) Changes(ctx context.Context, at config.ChangePosition, size, limit int) (_ []ActivityRow, next config.ChangePosition, read int, _ error) {
	part := *r.s
	part.Before, part.readLimit = at, limit
	if part.search != nil {
		part.Text = cmp.Or(part.search.RequiredText(), part.Text)
	}
	rows, next, err := r.o.changeRows(ctx, &part, size)
	if err == nil && part.Text != r.s.Text {
		part.Text = r.s.Text
		next, err = r.completeSets(ctx, rows, next)
	}
	if err != nil {
		return nil, next, 0, err
	}
	for i := range rows {
		read += len(rows[i].Changes)
	}
	rows, err = r.o.foldStages(ctx, &part, rows)
	return rows, next, read, err
}

// Versions is like Changes, but merges nothing: each file of a change set, and each step of a canary, is a version of its own.
// The batch can be empty although more follow.
func (r RowReader) Versions(ctx context.Context, at config.ChangePosition, size int) (list []Version, next config.ChangePosition, _ error) {
	part := *r.s
	part.Before = at
	rows, next, err := r.o.changeRows(ctx, &part, size)
	for i := range rows {
		list = append(list, rows[i].Changes...)
	}
	return list, next, err
}

// completeSets adds the changes that lack the required text to the rows of change sets. It returns the position at which
// reading continues, which is `next` unless a set extends beyond it.
func (r RowReader) completeSets(ctx context.Context, rows []ActivityRow, next config.ChangePosition) (config.ChangePosition, error) {
	for i := range rows {
		row := &rows[i]
		if row.Changes[0].Set == "" {
			continue
		}
		set, err := r.o.d.Configs.Versions.SetOf(ctx, new(row.Changes[0].stored()))
		if err != nil {
			return next, err
		}
		slices.Reverse(set)
		isOutside := func(v Version) bool { return !r.s.hasConfig(v.Key, v.AtMs) }
		if all := withoutImplied(slices.DeleteFunc(summariesOf(r.s.c, set), isOutside)); len(all) > len(row.Changes) {
			oldest := &all[len(all)-1]
			row.Changes, row.ChangePosition = all, config.ChangePosition{Ms: oldest.AtMs, NID: oldest.NID}
		}
		if ComparePositions(row.ChangePosition, next) < 0 {
			next = row.ChangePosition
		}
	}
	return next, nil
}

// Blamed returns the IDs of the history rows that may have caused an incident since the start of the query's period. The value is
// true for a likely cause, and false for a suspect.
func (r RowReader) Blamed(ctx context.Context) (map[int64]bool, error) {
	return Outcomes(r.o).blamedIn(ctx, r.s.c, r.s.FromMs, endOfTime)
}

// Complete builds a page of the feed by adding incidents, events and the other kinds of rows to `changes`. The caller must
// have read all changes from Start back to the position `horizon`. `most` is only a hint for how much to read: the page
// isn't cut to that size, and has every row back to ActivityPage.Next.
func (r RowReader) Complete(ctx context.Context, changes []ActivityRow, horizon config.ChangePosition, most int) (ActivityPage, error) {
	rows, horizon, err := r.o.gather(ctx, r.s, changes, horizon, most)
	return ActivityPage{Rows: rows, Next: horizon, EventsFromMs: r.s.eventsFromMs}, err
}

// FoldStories moves each Story, a group of incidents with one likely cause, into the row of the change that caused it. A Story
// keeps its own row if that change isn't in `rows`, or was made long before. Call Complete first.
func (r RowReader) FoldStories(rows []ActivityRow) []ActivityRow { return r.s.foldStories(rows) }

// CanFail returns a cheap test of whether a change may have failed, without looking at stored incidents. The test is true if
// the change is the latest of a file that the caller may view, and that file has lost clients, has a canary, or is suspected
// of making health checks fail.
func (r RowReader) CanFail(ctx context.Context) func(*Version) bool {
	d := r.o.d
	departures := d.Nodes.Departures(ctx)
	suspected := make(map[config.Key]bool)
	for _, change := range d.earlySuspects(ctx) {
		suspected[change.Key] = true
	}
	return func(v *Version) bool {
		it := d.Configs.Item(v.Key)
		isAtRisk := it != nil && (suspected[v.Key] || departures[v.Key] > 0 || len(it.Grays) > 0)
		return isAtRisk && r.s.c.views(v.Key) && Configs(r.o).isLatest(new(v.stored()))
	}
}

// Burst describes a series of changes, such as an import, that the feed shows as one row. That row's Changes has only the newest
// change of each configuration.
type Burst struct {
	Count  int
	Oldest config.ChangePosition
}

// IsPlanned reports whether a row only says that instances started, or stopped after deregistering. Clients don't announce
// that they stop, so a row about clients is planned only if their number hasn't fallen.
func (r *ActivityRow) IsPlanned() bool {
	switch e := r.Event; {
	case e == nil:
		return false
	case e.Kind == timeline.Clients:
		return e.After >= e.Before
	default:
		return e.Kind == timeline.Instances && e.Down == 0
	}
}

// Place returns the namespace and group that a row is about. For a deployment, the group is "". Both results are "" if
// the row combines many services or applications without being a deployment, is about a cluster node, or has actions in
// several namespaces. For a row with several changes or operations, it returns the namespace and group of the first
// one.
func (r *ActivityRow) Place() (namespace, group string) {
	switch {
	case r.Changes != nil:
		return r.Changes[0].Key.Namespace, r.Changes[0].Key.Group
	case r.Step != nil:
		return r.Step.Key.Namespace, r.Step.Key.Group
	case r.Actions != nil:
		k := r.Actions[0].Key
		if slices.ContainsFunc(r.Actions, func(a timeline.Action) bool { return a.Key.Namespace != k.Namespace }) {
			return "", ""
		}
		return k.Namespace, k.Group
	case r.Operations != nil:
		return r.Operations[0].Key.Namespace, r.Operations[0].Key.Group
	case r.Deployment:
		return r.Members[0].Subject().Namespace, ""
	case r.Members != nil:
		return "", ""
	}
	subject := r.occurrence().Subject()
	return subject.Namespace, subject.Group
}

// NodeIsDown reports whether the named node was down when its state was last recorded, and whether it is a cluster member.
// Both results are false if the caller has no permission to view anything.
func (o Activity) NodeIsDown(c Caller, name string) (isDown, isMember bool) {
	for _, n := range o.d.Timeline.Head().Nodes {
		if n.Name == name && c.MaySome(auth.View, auth.Resource{}) {
			isUnstored := slices.ContainsFunc(o.unstoredDown(), func(x timeline.Node) bool { return x.ID == n.ID })
			return n.DownMs != 0 || isUnstored, true
		}
	}
	return false, false
}

// maxOtherFiles is the number of files whose changes OtherChanges looks up.
const maxOtherFiles = 64

// OtherChanges returns the latest changes before `at`, newest first, of recently changed or deleted files other than the
// skipped ones. It looks them up by file, so its cost doesn't depend on how many changes the skipped files have.
func (r RowReader) OtherChanges(ctx context.Context, at config.ChangePosition, skipped map[config.Key]bool) ([]Version, error) {
	type file struct {
		key  config.Key
		atMs int64
	}
	var latest []file // newest first
	add := func(k config.Key, atMs int64) {
		isOlder := len(latest) == maxOtherFiles && atMs <= latest[maxOtherFiles-1].atMs
		if isOlder || skipped[k] || !r.s.hasConfig(k, atMs) {
			return
		}
		i, _ := slices.BinarySearchFunc(latest, atMs, func(f file, ms int64) int { return cmp.Compare(ms, f.atMs) })
		latest = slices.Insert(latest[:min(len(latest), maxOtherFiles-1)], i, file{k, atMs})
	}
	configs := r.o.d.Configs
	configs.Each(func(k config.Key, it *config.Item) bool {
		if it.Formal != nil {
			add(k, it.Formal.ModifiedMs)
		}
		for _, g := range it.Grays {
			add(k, g.ModifiedMs)
		}
		return true
	})
	deleted, err := configs.Queries.Deleted(ctx, config.DeletedFilter{Namespace: r.s.Namespace}, 1, maxOtherFiles)
	for _, h := range deleted.Items {
		add(h.Key, h.ModifiedMs)
	}
	if err != nil || len(latest) == 0 {
		return nil, err
	}
	filter := config.ChangeFilter{SinceMs: r.s.FromMs, Before: at}
	for _, f := range latest {
		filter.Keys = append(filter.Keys, f.key)
	}
	found, _, err := configs.Versions.Recent(ctx, filter, func(k config.Key) bool { return slices.Contains(filter.Keys, k) }, maxOtherFiles)
	return summariesOf(r.s.c, found), err
}
