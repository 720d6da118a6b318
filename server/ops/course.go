package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// A change that starts as a canary leaves several rows in the history: its start, its steps and merges, and its promotion
// or stop. Their order links them, so this works for all stored rows, also for those that Nacos has written.

// course has the history rows of one canary from its start, oldest first. After a promotion, the last is that of the
// published version.
type course []config.Version

func (c course) last() *config.Version { return &c[len(c)-1] }

// isStaged reports whether a row belongs to a course.
func isStaged(v *config.Version) bool {
	return v.NID != 0 && (v.GrayName != "" || v.Kind == config.NotePromote)
}

// isEdit reports whether row i gave the canary another content, other than by a merge.
func (c course) isEdit(i int) bool {
	v := &c[i]
	if i == 0 || v.GrayName == "" || v.Op != config.OpUpdate {
		return false
	}
	merge := v.Kind == "" && v.From != 0
	return !merge && v.MD5 != c[i-1].MD5
}

// part returns the rows that are one change with this one. An edit of the canary begins a new change.
func (c course) part(nid int64) course {
	from := 0
	for i := range c {
		if !c.isEdit(i) {
			continue
		}
		if c[i].NID > nid {
			return c[from:i]
		}
		from = i
	}
	return c[from:]
}

// historyReader reads the history of one configuration, newest first, as far as it is needed.
type historyReader struct {
	versions *config.Versions
	key      config.Key
	below    int64 // if not 0, rows has only those with a lower NID; see seek
	newest   int64 // the highest NID that was read
	rows     []config.Version
	complete bool
	err      error
}

func (o Configs) readHistory(k config.Key) *historyReader {
	return &historyReader{versions: &o.d.Configs.Versions, key: k}
}

// firstRows is how many rows a historyReader reads first. They cover the outcomes on the first page of a file's history.
const firstRows = 32

// at returns row i. It is nil outside the history, and after an error.
func (h *historyReader) at(ctx context.Context, i int) *config.Version {
	for i >= len(h.rows) && !h.complete {
		before := (&config.History{NID: h.below}).At()
		if n := len(h.rows); n > 0 {
			before = h.rows[n-1].Revision
		}
		size := min(max(firstRows, 3*len(h.rows)), 4000)
		var page []config.Version
		page, h.err = h.versions.List(ctx, h.key, before, size)
		h.rows = append(h.rows, page...)
		for j := range page {
			h.newest = max(h.newest, page[j].NID)
		}
		h.complete = len(page) < size || page[len(page)-1].Revision == before
	}
	if i < 0 || i >= len(h.rows) {
		return nil
	}
	return &h.rows[i]
}

// find returns the index of the first row from i on that matches, or -1.
func (h *historyReader) find(ctx context.Context, i int, matches func(*config.Version) bool) int {
	for ; h.at(ctx, i) != nil; i++ {
		if matches(&h.rows[i]) {
			return i
		}
	}
	return -1
}

// previous returns the index of the row of the same canary before row i, or -1.
func (h *historyReader) previous(ctx context.Context, i int) int {
	name := h.rows[i].GrayName
	return h.find(ctx, i+1, func(v *config.Version) bool { return v.GrayName == name })
}

// isHandover reports whether row i stops a canary that row i+1 continues under another name; see Change.Replaces.
func (h *historyReader) isHandover(ctx context.Context, i int) bool {
	stop := h.at(ctx, i)
	start := h.at(ctx, i+1)
	if stop == nil || start == nil {
		return false
	}
	stopsOne := stop.Op == config.OpDelete && stop.GrayName != ""
	startsAnother := start.Op == config.OpInsert && start.GrayName != "" && start.GrayName != stop.GrayName
	if !stopsOne || !startsAnother || stop.User != start.User {
		return false
	}
	before := h.at(ctx, h.previous(ctx, i))
	return before != nil && before.MD5 == start.MD5
}

// newestOf returns the index of the newest row of the canary in row i.
func (h *historyReader) newestOf(ctx context.Context, i int) int {
	newest := i
	for ; i >= 0; i-- {
		switch {
		case h.rows[i].GrayName != h.rows[newest].GrayName:
		case h.isHandover(ctx, i):
			newest = i + 1
		case h.rows[i].Op == config.OpDelete:
			return i
		default:
			newest = i
		}
	}
	return newest
}

// nearbyRows is how many rows seek reads before it skips some.
const nearbyRows = 64

// seek returns the index of a staged row, or -1. It skips the rows that are newer than the end of its course, because
// there can be any number. Unless the row was read before, earlier indexes become invalid.
func (h *historyReader) seek(ctx context.Context, nid int64) int {
	reached := func(v *config.Version) bool { return v.NID != 0 && v.NID <= nid }
	for i, limit := 0, max(len(h.rows), nearbyRows); i < limit && h.at(ctx, i) != nil; i++ {
		if h.rows[i].NID == nid && h.hasEndOf(ctx, i) {
			return i
		}
	}
	for distance := int64(nearbyRows); h.err == nil; distance *= 8 {
		h.rows, h.complete = nil, false
		h.below = nid + distance
		if h.below > h.newest {
			h.below = 0
		}
		i := h.find(ctx, 0, reached)
		if i < 0 || h.rows[i].NID != nid {
			break
		}
		if h.hasEndOf(ctx, i) {
			return i
		}
	}
	return -1
}

// hasEndOf reports whether none of the skipped rows belongs to the course of row i, or to the command that ended it.
func (h *historyReader) hasEndOf(ctx context.Context, i int) bool {
	if h.below == 0 {
		return true
	}
	if h.rows[i].GrayName != "" {
		i = h.newestOf(ctx, i)
		if h.rows[i].Op != config.OpDelete {
			return false
		}
	}
	return h.rows[i].Revision != h.rows[0].Revision
}

// courseOf returns the course of a staged row. It is never empty.
func (h *historyReader) courseOf(ctx context.Context, of *config.Version) (course, error) {
	i := h.seek(ctx, of.NID)
	if i > 0 && of.GrayName == "" { // a promotion is followed by the end of its canary
		i--
	}
	if i < 0 || h.rows[i].GrayName == "" {
		return course{*of}, h.err
	}
	i = h.newestOf(ctx, i)
	c := course{h.rows[i]}
	if published := h.at(ctx, i+1); published != nil && c[0].Kind == config.NotePromote {
		c[0] = *published
	}
	for {
		if h.isHandover(ctx, i-1) {
			i--
		} else if h.rows[i].Op == config.OpInsert {
			break
		}
		i = h.previous(ctx, i)
		if i < 0 || h.rows[i].Op == config.OpDelete {
			break
		}
		c = append(c, h.rows[i])
	}
	slices.Reverse(c)
	return c, h.err
}

// lastAuthored returns the index of the first row from i on that is a user's change, or -1. Steps, merges, stops and repeated
// publishes are not.
func (h *historyReader) lastAuthored(ctx context.Context, i int) (int, error) {
	for ; h.at(ctx, i) != nil; i++ {
		v := h.rows[i]
		if v.GrayName == "" {
			if repeat, err := h.isRepeat(ctx, &v); !repeat {
				return i, err
			}
			continue
		}
		c, err := h.courseOf(ctx, &v)
		if err != nil || v.Op != config.OpDelete && c.part(v.NID)[0].NID == v.NID {
			return i, err
		}
	}
	return -1, h.err
}

// wholeChange is a change with all its files, at the stage that it has reached.
type wholeChange struct {
	// first is the row with which it began.
	first config.Version
	// rows has the newest rows of all its files. It includes the ends of canaries that were a side effect.
	rows []config.Version
	// edit means that it changed a canary that was already running.
	edit bool
}

func (w *wholeChange) isPublished() bool {
	return slices.ContainsFunc(w.rows, func(v config.Version) bool { return v.GrayName == "" })
}

// wholeChangeOf returns the change that a row belongs to.
func (o Configs) wholeChangeOf(ctx context.Context, v config.Version) (w wholeChange, err error) {
	w.first = v
	w.rows, err = o.rowsOfCommand(ctx, v)
	if err != nil || v.Kind != config.NotePromote && w.isPublished() {
		return w, err
	}
	c, err := o.readHistory(v.Key).courseOf(ctx, &v)
	if err != nil {
		return w, err
	}
	last := *c.last()
	if last.GrayName == "" {
		w.first = c[0]
		w.rows, err = o.rowsOfCommand(ctx, last)
		return w, err
	}
	w.first = c.part(v.NID)[0]
	w.edit = w.first.Op == config.OpUpdate
	w.rows = []config.Version{last}
	started, err := o.rowsOfCommand(ctx, c[0])
	if err != nil {
		return w, err
	}
	for _, other := range started {
		if other.Key == v.Key {
			continue
		}
		c, err := o.readHistory(other.Key).courseOf(ctx, &other)
		if err != nil {
			return w, err
		}
		w.rows = append(w.rows, *c.last())
	}
	return w, nil
}

// rowsOfCommand returns the rows that were written together with v, oldest first.
func (o Configs) rowsOfCommand(ctx context.Context, v config.Version) ([]config.Version, error) {
	all, err := o.d.Configs.Versions.OfSet(ctx, v.Set)
	if err != nil || len(all) > 0 {
		return all, err
	}
	rows, err := o.d.Configs.Queries.HistoryOf(ctx, v.Key, v.Revision)
	for _, h := range rows {
		all = append(all, h.Version())
	}
	if len(all) == 0 {
		all = append(all, v)
	}
	return all, err
}

func (o Configs) historyRow(ctx context.Context, nid int64) (*config.History, error) {
	row, err := o.d.Configs.Queries.HistoryRow(ctx, nid)
	if err == nil && row == nil {
		err = fault.New(fault.NotFound, "change %d is unknown, or its history has expired", nid)
	}
	return row, err
}
