package activity

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

// A program that keeps rewriting its files would fill a short list of activity, and use up what the feed reads for it.
const (
	// A file counts as rewritten if one author has published it minProgramWrites times, on average at most programGapMs apart.
	minProgramWrites = 10
	programGapMs     = 10 * timeline.MinuteMs
	// minFlood is the number of such changes from which a short list leaves some out.
	minFlood = firstBatch / 2
	// programRows is the number of rows that rewritten files then get.
	programRows = 2
)

// rewriteKeyOf returns the burst key of a routine change to one file, and "" for other rows.
func rewriteKeyOf(r *ops.ActivityRow) string {
	if r.BurstKey == "" || isBulk(&r.Changes[0]) {
		return ""
	}
	return r.BurstKey
}

// mayBeFlood reports whether so many rows repeat a file and author that it is worth reading more to find rewritten files.
func mayBeFlood(rows []ops.ActivityRow) bool {
	seen := make(map[string]bool)
	repeats := 0
	for i := range rows {
		key := rewriteKeyOf(&rows[i])
		if key != "" && seen[key] {
			repeats++
		}
		seen[key] = true
	}
	return repeats >= minFlood
}

// flood has the burst keys and the files of the changes that programs keep making.
type flood struct {
	keys  map[string]bool
	files map[config.Key]bool
}

// findFlood finds the rewritten files in rows, which are newest first. It returns nil if they have only a few changes.
func findFlood(rows []ops.ActivityRow) *flood {
	byKey := make(map[string][]*ops.Version)
	for i := range rows {
		if key := rewriteKeyOf(&rows[i]); key != "" {
			byKey[key] = append(byKey[key], &rows[i].Changes[0])
		}
	}
	f := &flood{keys: make(map[string]bool), files: make(map[config.Key]bool)}
	total := 0
	for key, changes := range byKey {
		n := len(changes)
		if n >= minProgramWrites && changes[0].AtMs-changes[n-1].AtMs <= int64(n)*programGapMs {
			f.keys[key] = true
			f.files[changes[0].Key] = true
			total += n
		}
	}
	if total < minFlood {
		return nil
	}
	return f
}

func (f *flood) has(r ops.ActivityRow) bool { return f.keys[r.BurstKey] }

// thin removes the flood's changes from rows, except for those that make up its newest rows on the page.
func (f *flood) thin(rows []ops.ActivityRow) (kept []ops.ActivityRow) {
	finder := newRunFinder(len(rows))
	finder.add(rows)
	var shown []*run
	for i, x := range finder.runs {
		switch {
		case !f.has(rows[i]), x.isBurst() && slices.Contains(shown, x):
		case len(shown) < programRows:
			shown = append(shown, x)
		default:
			continue
		}
		kept = append(kept, rows[i])
	}
	return kept
}

// skipFlood makes room in a short list for the changes that programs have displaced. It takes and returns the results of
// feedReader.changes.
func (r *feedReader) skipFlood(ctx context.Context, rows []ops.ActivityRow, at config.ChangePosition, most int) ([]ops.ActivityRow, config.ChangePosition, error) {
	f := findFlood(rows)
	if f == nil {
		return rows, at, nil
	}
	rows = f.thin(rows)
	r.finder = newRunFinder(len(rows))
	r.finder.add(rows)
	isDone := func() bool { return at == (config.ChangePosition{}) || r.countRows() > most }
	if isDone() {
		return rows, at, nil
	}
	others, err := r.source.OtherChanges(ctx, at, f.files)
	if err != nil {
		return nil, at, err
	}
	wasRead := func(v ops.Version) bool {
		return ops.ComparePositions(config.ChangePosition{Ms: v.AtMs, NID: v.NID}, at) >= 0
	}
	for batches := 0; batches < most && len(others) > 0 && !isDone(); batches++ {
		if start := startOf(&others[0]); ops.ComparePositions(start, at) < 0 {
			at = start
		}
		var batch []ops.ActivityRow
		batch, at, _, err = r.batch(ctx, at, firstBatch, firstBatch)
		if err != nil {
			return nil, at, err
		}
		batch = slices.DeleteFunc(batch, f.has)
		r.finder.add(batch)
		rows = append(rows, batch...)
		others = slices.DeleteFunc(others, wasRead)
	}
	return rows, at, nil
}

// startOf returns the position from which to read the history to get a change with all of its files.
func startOf(v *ops.Version) config.ChangePosition {
	if v.Set != "" || isBulk(v) {
		return config.ChangePosition{Ms: v.AtMs, NID: v.NID + ops.MaxChangeSet}
	}
	return justAbove(config.ChangePosition{Ms: v.AtMs, NID: v.NID})
}
