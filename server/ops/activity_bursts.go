package ops

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// A burst is at least minBurst routine changes of one author in one namespace, each within BurstGapMs of the next.
const (
	minBurst = 5
	// BurstGapMs is the longest pause within a burst.
	BurstGapMs = timeline.MinuteMs
	// maxBurstFiles is how many configurations a Burst names.
	maxBurstFiles = 3
)

// Burst describes the changes that one row of the feed stands for. The row's Changes has only the newest.
type Burst struct {
	Count, Deleted int
	Oldest         config.ChangePosition
	// Files has the configurations that were changed last. MoreFiles means that there are others.
	Files     []config.Key
	MoreFiles bool
}

// add counts the changes of an older row.
func (b *Burst) add(r *ActivityRow) {
	if older := r.Burst; older != nil {
		b.Count += older.Count
		b.Deleted += older.Deleted
		b.Oldest = older.Oldest
		b.MoreFiles = b.MoreFiles || older.MoreFiles
		for _, k := range older.Files {
			b.addFile(k)
		}
		return
	}
	b.Count++
	b.Oldest = r.ChangePosition
	if slices.ContainsFunc(r.Changes, func(v Version) bool { return v.Op == config.OpDelete }) {
		b.Deleted++
	}
	for i := range r.Changes {
		b.addFile(r.Changes[i].Key)
	}
}

func (b *Burst) addFile(k config.Key) {
	switch {
	case slices.Contains(b.Files, k):
	case len(b.Files) < maxBurstFiles:
		b.Files = append(b.Files, k)
	default:
		b.MoreFiles = true
	}
}

// isRoutine reports whether a change may be folded. Failures, canaries, ways back and approvals never are.
func isRoutine(r *ActivityRow, failed map[int64]bool) bool {
	return r.Stages == nil && !slices.ContainsFunc(r.Changes, func(v Version) bool {
		goesBack := v.Kind == config.NoteUndo || v.Kind == config.NoteRestore
		return failed[v.NID] || goesBack || v.GrayName != "" || v.Request != 0 || v.Emergency
	})
}

func burstKeyOf(v *Version) string {
	return v.Key.Namespace + " " + cmp.Or(v.User, "@"+v.IP) + " " + v.Token
}

// foldBursts replaces each burst in rows, which are newest first, by one row at its newest change. A change of the same
// author that isn't routine ends a burst, so that the order of what they did stays true.
func foldBursts(rows []ActivityRow) (folded []ActivityRow) {
	type run struct {
		Burst
		first int
	}
	open := make(map[string]*run)
	runs := make([]*run, len(rows))
	for i := range rows {
		r := &rows[i]
		if r.BurstKey == "" {
			if r.Changes != nil {
				delete(open, burstKeyOf(&r.Changes[0]))
			}
			continue
		}
		if current := open[r.BurstKey]; current == nil || current.Oldest.Ms-r.Ms > BurstGapMs {
			open[r.BurstKey] = &run{first: i}
		}
		runs[i] = open[r.BurstKey]
		runs[i].add(r)
	}
	for i, of := range runs {
		switch {
		case of == nil || of.Count < minBurst:
			folded = append(folded, rows[i])
		case of.first == i:
			r := rows[i]
			r.Burst = &of.Burst
			folded = append(folded, r)
		}
	}
	return folded
}

// A script can write more changes in a minute than a page may read. So each node remembers the folded form of stretches
// of the history, and an open page reads only what is new.
const (
	// settledMs is the age from which no transaction adds a row to a stretch.
	settledMs = 5000
	// stretchLifeMs limits how long an import of old history into a stretch goes unnoticed.
	stretchLifeMs = 60 * timeline.MinuteMs
	// A stretch has at least minStretch changes, unless it continues another, and folds into at most maxStretchRows.
	minStretch     = 128
	maxStretchRows = 8
	maxStretches   = 8192
)

// stretch has the folded changes below a position, down to `end`. All are routine, and none depends on who reads it.
type stretch struct {
	rows                  []ActivityRow
	end                   config.ChangePosition
	lowestNID, highestNID int64
	expiresMs             int64
}

type stretchKey struct {
	namespace string
	below     config.ChangePosition
}

// stretches is ready to use when zero, and safe for concurrent use.
type stretches struct {
	mu  sync.Mutex
	all map[stretchKey]*stretch
}

func (c *stretches) get(k stretchKey, nowMs int64) *stretch {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.all[k]; s != nil && s.expiresMs > nowMs {
		return s
	}
	return nil
}

func (c *stretches) put(k stretchKey, s *stretch, nowMs int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.all) >= maxStretches {
		maps.DeleteFunc(c.all, func(_ stretchKey, s *stretch) bool { return s.expiresMs <= nowMs })
	}
	if c.all == nil || len(c.all) >= maxStretches {
		c.all = make(map[stretchKey]*stretch)
	}
	c.all[k] = s
}

// readsAll reports whether the page has every change of its namespace, or of all. Only such pages share stretches.
func (r *feedReader) readsAll() bool {
	s := r.s
	filtered := s.uses != nil || s.search != nil || s.User+s.Text+r.burst != ""
	return !filtered && (s.viewsConfig == nil || s.Namespace != "" && s.c.configs(auth.View, s.Namespace) == nil)
}

// stretchAfter returns the stretch below a position, or nil if this page can use none.
func (r *feedReader) stretchAfter(at config.ChangePosition) *stretch {
	s := r.d.stretches.get(stretchKey{r.s.Namespace, at}, clock.Millis(r.d.Clock))
	if s == nil || s.end.Ms < r.s.FromMs || !r.readsAll() {
		return nil
	}
	for nid := range r.failed {
		if nid >= s.lowestNID && nid <= s.highestNID {
			return nil
		}
	}
	return s
}

// upToStretch shortens a batch that ends at `next`, so that it ends where a stretch begins.
func (r *feedReader) upToStretch(batch []ActivityRow, next config.ChangePosition) ([]ActivityRow, config.ChangePosition) {
	for i := range batch {
		if at := batch[i].ChangePosition; r.stretchAfter(at) != nil {
			return batch[:i+1], at
		}
	}
	return batch, next
}

// remember stores the settled part of the batch between two positions, if it is a dense burst.
func (r *feedReader) remember(below config.ChangePosition, batch []ActivityRow, end config.ChangePosition, continues bool) {
	nowMs := clock.Millis(r.d.Clock)
	for len(batch) > 0 && below.Ms > nowMs-settledMs {
		below, batch = batch[0].ChangePosition, batch[1:]
	}
	worthIt := len(batch) >= minStretch || len(batch) > 0 && continues
	dense := below.Ms-end.Ms <= BurstGapMs
	if !worthIt || !dense || !r.readsAll() {
		return
	}
	s := &stretch{end: end, lowestNID: batch[0].NID, expiresMs: nowMs + stretchLifeMs}
	for i := range batch {
		v := &batch[i].Changes[0]
		canFail := len(r.d.Timeline.Users(v.Key)) > 0 && r.isCurrent(v)
		if batch[i].BurstKey == "" || len(batch[i].Changes) > 1 || canFail {
			return
		}
		s.lowestNID = min(s.lowestNID, batch[i].NID)
		s.highestNID = max(s.highestNID, batch[i].NID)
	}
	if s.rows = foldBursts(batch); len(s.rows) > maxStretchRows {
		return
	}
	for i := range s.rows {
		v := s.rows[i].Changes[0]
		v.MD5, v.Origin = "", config.Origin{} // these depend on the caller
		s.rows[i].Changes = []Version{v}
	}
	r.d.stretches.put(stretchKey{r.s.Namespace, below}, s, nowMs)
}
