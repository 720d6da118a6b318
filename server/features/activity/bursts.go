package activity

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

// A burst is one action that has left many history rows: a program has rewritten one file at least minRewrites times, or
// several files were imported, copied or deleted at once.
const (
	minRewrites = 5
	// BurstGapMs is the longest time between two changes of one file that still lets the feed merge them into one row.
	BurstGapMs = timeline.MinuteMs
	// batchGapMs is the longest pause between the batches of an import or a copy.
	batchGapMs = 5000
)

// isBulk reports whether a change is an import, a copy or a deletion. These can affect many files without a change set.
func isBulk(v *ops.Version) bool {
	return v.Kind == config.NoteImport || v.Kind == config.NoteClone || v.Op == config.OpDelete
}

// isRoutine reports whether a change may share one row of the feed with others, as part of a burst. It is false for the
// changes in `failed`, which may have caused an incident. It is also false for change sets, canaries, promotions, undos,
// restores and approved changes, and for emergency changes other than imports, copies and deletions.
func isRoutine(r *ops.ActivityRow, failed map[int64]bool) bool {
	v := &r.Changes[0]
	_, isBlamed := failed[v.NID]
	goesBack := v.Kind == config.NoteUndo || v.Kind == config.NoteRestore
	isStaged := r.Stages != nil || v.GrayName != "" || v.Origin.DataID != ""
	isGuarded := v.Request != 0 || v.Emergency && !isBulk(v)
	return len(r.Changes) == 1 && !isBlamed && !goesBack && !isStaged && !isGuarded
}

// burstKeyOf returns a key that changes must share to be merged into one row of the feed. It consists of the namespace,
// the author, the API token and the file. For an import, a copy or a deletion, the kind of action replaces the file.
func burstKeyOf(v *ops.Version) string {
	object := v.Key.Group + "/" + v.Key.DataID
	if isBulk(v) {
		object = cmp.Or(v.Kind, v.Op)
	}
	return strings.Join([]string{v.Key.Namespace, cmp.Or(v.User, "@"+v.IP), v.Token, object}, " ")
}

// unfoldNearest gives the change that is nearest to atMs its own row, by clearing its burst key. It does nothing if that change
// is more than BurstGapMs away.
func unfoldNearest(rows []ops.ActivityRow, atMs int64) {
	distance := func(i int) int64 { return max(rows[i].Ms-atMs, atMs-rows[i].Ms) }
	nearest := -1
	for i := range rows {
		if nearest < 0 || distance(i) < distance(nearest) {
			nearest = i
		}
	}
	if nearest >= 0 && distance(nearest) <= BurstGapMs {
		rows[nearest].BurstKey = ""
	}
}

// run is a series of changes that seem to come from one action, such as an import. If it has enough changes (see
// isBurst), the feed shows it as one row.
type run struct {
	ops.Burst
	// first is the index of the run's newest row. files has the run's newest change of each configuration.
	first int
	files []*ops.Version
}

// takes reports whether the change v continues the series x. v must be older than the changes in x, and have the same
// burst key. `next` is the series that contains the next newer change of v's file, or nil.
func (x *run) takes(v *ops.Version, next *run) bool {
	pauseMs := x.Oldest.Ms - v.AtMs
	switch {
	case v.Comment != x.files[0].Comment:
		return false
	case !isBulk(v):
		return next == x && pauseMs <= BurstGapMs
	case next == x:
		// The run already has this file. An import, copy or deletion changes each file only once, so v comes from another
		// action.
		return false
	case v.Op == config.OpDelete:
		return pauseMs == 0
	}
	return pauseMs <= batchGapMs
}

// isBurst reports whether a run has enough changes to be shown as one row. It is false for nil.
func (x *run) isBurst() bool { return x != nil && (len(x.files) > 1 || x.Count >= minRewrites) }

// runFinder groups the feed's rows, newest first, into runs: series of changes that seem to come from one action. It
// keeps its state between calls of add, so that the history can be read in batches.
type runFinder struct {
	// runs[i] is the series of changes to which the i-th added row belongs, or nil if that row must not be merged with
	// others.
	runs []*run
	// byKey and byFile have the series of changes that the next, older row may continue. For each burst key and each
	// file, that is the series to which such a row was last added.
	byKey  map[string]*run
	byFile map[config.Key]*run
}

func newRunFinder(rows int) *runFinder {
	return &runFinder{runs: make([]*run, 0, rows), byKey: make(map[string]*run), byFile: make(map[config.Key]*run, rows)}
}

// add puts each row that has a burst key into the series of changes that it continues, or starts a new series. The rows
// must be older than all rows added before.
func (f *runFinder) add(rows []ops.ActivityRow) {
	for i := range rows {
		r := &rows[i]
		if r.BurstKey == "" {
			for j := range r.Changes {
				delete(f.byFile, r.Changes[j].Key)
			}
			f.runs = append(f.runs, nil)
			continue
		}
		v, x := &r.Changes[0], f.byKey[r.BurstKey]
		if x == nil || !x.takes(v, f.byFile[v.Key]) {
			x = &run{first: len(f.runs), files: []*ops.Version{v}}
			f.byKey[r.BurstKey] = x
		} else if isBulk(v) {
			x.files = append(x.files, v)
		}
		x.Count++
		x.Oldest = r.ChangePosition
		f.runs, f.byFile[v.Key] = append(f.runs, x), x
	}
}

// countFolded returns how many of the added rows remain once each burst of changes is merged into one row.
func (f *runFinder) countFolded() (n int) {
	for i, x := range f.runs {
		if !x.isBurst() || x.first == i {
			n++
		}
	}
	return n
}

// foldBursts replaces each burst in rows, which are newest first, by one row at its newest change.
func foldBursts(rows []ops.ActivityRow) (folded []ops.ActivityRow) {
	finder := newRunFinder(len(rows))
	finder.add(rows)
	for i, x := range finder.runs {
		switch {
		case !x.isBurst():
			folded = append(folded, rows[i])
		case x.first == i:
			r := rows[i]
			r.Burst, r.Changes = &x.Burst, make([]ops.Version, len(x.files))
			for j, v := range x.files {
				r.Changes[j] = *v
			}
			folded = append(folded, r)
		}
	}
	return folded
}
