// Package activity builds the pages of the activity feed, and folds related rows, which means that it merges them into one row.
// It gets the rows from the exported operations of package ops, which decide what a caller may view.
package activity

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
)

// Query selects the rows of Feed.
type Query struct {
	ops.ActivityQuery
	// Search, if not nil, selects rows by what they show.
	Search ops.RowSearch
	// Burst, if set, selects the changes with this ActivityRow.BurstKey, and lists them one by one.
	Burst string
	// ShownMs, if set, gives the change nearest to this time its own row, even if the change is part of a burst.
	ShownMs int64
	// Brief is for pages that show only a short list of recent activity. The feed then reads less history, so a merged
	// row may lack its older changes. It also omits minor rows, such as the submission of a change request that has been
	// published, and most changes of files that a program keeps rewriting.
	Brief bool
}

// These constants limit how many history rows the feed reads for one page. It reads about firstBatch rows, then
// laterBatch rows at a time, until the page is full or it has read pageRead rows. With Query.Brief, it stops after two
// batches or briefRead rows. briefRead is large enough for a whole change set.
const (
	firstBatch = 64
	laterBatch = 256
	pageRead   = 2500
	briefRead  = ops.MaxChangeSet * 3 / 2
)

// Feed is like ops.Activity.Rows, but merges related rows into one: a burst of changes, the starts and stops of a deployment, or
// a change and the incidents that it likely caused.
func Feed(ctx context.Context, o *ops.Ops, c ops.Caller, q Query, most int) (ops.ActivityPage, error) {
	if q.Burst != "" {
		q.Kinds = []ops.RowKind{ops.RowChange}
	}
	source, err := o.Activity.Read(c, q.ActivityQuery, q.Search)
	if err != nil {
		return ops.ActivityPage{}, err
	}
	r := feedReader{Query: q, source: source, outcomes: o.Outcomes, caller: c, finder: newRunFinder(firstBatch)}
	rows, horizon, err := r.changes(ctx, most)
	if err != nil {
		return ops.ActivityPage{}, err
	}
	if err := r.unfoldFailing(ctx, rows); err != nil {
		return ops.ActivityPage{}, err
	}
	if q.Brief {
		rows, horizon, err = r.skipFlood(ctx, rows, horizon, most)
		if err != nil {
			return ops.ActivityPage{}, err
		}
	}
	rows = slices.DeleteFunc(rows, r.isOutsideBurst)
	unfoldNearest(rows, q.ShownMs)
	all, err := source.Complete(ctx, rows, horizon, most)
	if err != nil {
		return ops.ActivityPage{}, err
	}
	all.Rows = withoutClientsOfInstances(all.Rows)
	// A change request has a row for each step of its review, which would fill a short list. Once the request is
	// published, keep only the approvals.
	if q.Brief {
		all.Rows = slices.DeleteFunc(all.Rows, isMinorStep)
	}
	if q.Brief && q.App != "" {
		all.Rows = slices.DeleteFunc(all.Rows, func(x ops.ActivityRow) bool { return x.Kind == ops.RowNode })
	}
	p := r.cut(all, most)
	// Move incidents into the row of the change that likely caused them. This happens after the rows are cut to one page,
	// so that the incidents stay on this page if the change is on an older one.
	p.Rows = source.FoldStories(p.Rows)
	return p, nil
}

// isMinorStep reports whether a row shows a review step, such as the submission, of a change request that has since been
// published. It is false for approvals.
func isMinorStep(x ops.ActivityRow) bool {
	return x.Kind == ops.RowRequest && x.Step.Status == review.Published && x.Step.Action != review.ActApprove
}

// feedReader reads one page of the feed.
type feedReader struct {
	Query
	source   ops.RowReader
	outcomes ops.Outcomes
	caller   ops.Caller
	// finder groups the changes that have been read so far into series that may be merged into one row.
	finder *runFinder
	// failed has an entry for each history row that is a likely cause (true) or a suspect (false) of an incident. It is nil until
	// the first change has been read.
	failed map[int64]bool
}

func (r *feedReader) fold(rows []ops.ActivityRow) []ops.ActivityRow {
	if r.Burst != "" {
		return rows
	}
	// A user who filters or searches is looking for individual starts and stops, so don't merge them into deployments.
	if r.Kinds != nil || r.Search != nil {
		return foldBursts(rows)
	}
	return foldDeployments(foldBursts(rows))
}

// changes reads changes, newest first, until they fill more than `most` rows of the page or a limit on reading is reached. `at`
// is the position at which it stopped, or zero if no changes are left.
func (r *feedReader) changes(ctx context.Context, most int) (_ []ops.ActivityRow, at config.ChangePosition, _ error) {
	at = r.source.Start()
	limit := pageRead
	if r.Brief {
		limit = briefRead
	}
	var batches [][]ops.ActivityRow
	for size, read := firstBatch, 0; ; size = laterBatch {
		batch, next, n, err := r.batch(ctx, at, size, limit-read)
		if err != nil {
			return nil, at, err
		}
		read += n
		batch = slices.DeleteFunc(batch, r.isOutsideBurst)
		if r.Search != nil {
			batch = r.Search.Keep(batch)
		}
		batches = append(batches, batch)
		r.finder.add(batch)
		at = next
		// A batch that is less than half full means that the history query gave up after skipping many rows that don't
		// match. Skipping is quick if the database does it, so a search for a required text reads the whole history.
		mostlyFiltered := n < size/2 && (r.Search == nil || r.Search.RequiredText() == "")
		briefEnds := r.Brief && size == laterBatch
		limitReached := read >= limit || briefEnds || mostlyFiltered || r.Search != nil && r.Search.LimitReached()
		mayLoseRows := r.Brief && mayBeFlood(batch)
		isFull := r.countRows() > most && !mayLoseRows
		if at == (config.ChangePosition{}) || limitReached || isFull {
			return slices.Concat(batches...), at, nil
		}
	}
}

// countRows returns how many rows of the page the changes that have been read will take.
func (r *feedReader) countRows() int {
	if r.Burst != "" {
		return len(r.finder.runs)
	}
	return r.finder.countFolded()
}

// batch calls ops.RowReader.Changes, and sets the burst key of each returned row that may be part of a burst.
func (r *feedReader) batch(ctx context.Context, at config.ChangePosition, size, limit int) (_ []ops.ActivityRow, next config.ChangePosition, read int, _ error) {
	rows, next, read, err := r.source.Changes(ctx, at, size, limit)
	if err != nil {
		return nil, next, 0, err
	}
	if r.failed == nil && len(rows) > 0 {
		if r.failed, err = r.source.Blamed(ctx); err != nil {
			return nil, next, 0, err
		}
	}
	for i := range rows {
		if isRoutine(&rows[i], r.failed) {
			rows[i].BurstKey = burstKeyOf(&rows[i].Changes[0])
		}
	}
	return rows, next, read, nil
}

// unfoldFailing keeps a change from being merged into a burst if current health data shows that it has made clients fail,
// or may have. This covers the failures for which no incident has been stored yet.
func (r *feedReader) unfoldFailing(ctx context.Context, rows []ops.ActivityRow) error {
	if r.Burst == "" && !slices.ContainsFunc(r.finder.runs, (*run).isBurst) {
		return nil
	}
	canFail := r.source.CanFail(ctx)
	var keys []config.Key
	var of []*ops.ActivityRow
	for i := range rows {
		for j := range rows[i].Changes {
			if v := &rows[i].Changes[j]; rows[i].BurstKey != "" && canFail(v) {
				keys, of = append(keys, v.Key), append(of, &rows[i])
			}
		}
	}
	outcomes, err := r.outcomes.Of(ctx, r.caller, r.outcomes.Current(r.caller, keys))
	for i := range outcomes {
		if outcomes[i].Health == ops.HealthFailed || outcomes[i].IsSuspect() {
			of[i].BurstKey = ""
		}
	}
	return err
}

func (r *feedReader) isOutsideBurst(x ops.ActivityRow) bool {
	return r.Burst != "" && x.BurstKey != r.Burst
}

// cut merges bursts and deployments into single rows, and returns the first `most` rows as a page (see ops.WholeRows). If a burst
// continues beyond the page, the next page shows its older changes.
func (r *feedReader) cut(all ops.ActivityPage, most int) ops.ActivityPage {
	rows, horizon := all.Rows, all.Next
	var p ops.ActivityPage
	folded := r.fold(rows)
	if n := ops.WholeRows(folded, most); n < len(folded) {
		p.Next = justAbove(folded[n].ChangePosition)
	} else if horizon.Ms >= r.FromMs {
		p.Next = horizon
		p.Stopped = horizon.Ms != 0 && n < most
	}
	if all.EventsFromMs > p.Next.Ms {
		p.EventsFromMs = all.EventsFromMs
	}
	p.Rows = folded
	if end := slices.IndexFunc(rows, func(x ops.ActivityRow) bool { return ops.ComparePositions(x.ChangePosition, p.Next) < 0 }); end >= 0 {
		p.Rows = r.fold(rows[:end])
	}
	return p
}

func justAbove(p config.ChangePosition) config.ChangePosition {
	return config.ChangePosition{Ms: p.Ms, NID: p.NID + 1}
}
