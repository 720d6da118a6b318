package config

import (
	"cmp"
	"context"
	"slices"
)

// SidesOfAll is like Sides for the history rows with these IDs, but needs only a few queries for all of them. The result lacks
// the changes with a side that is no longer stored, or is larger than maxSize bytes.
func (vs *Versions) SidesOfAll(ctx context.Context, nids []int64, maxSize int) (map[int64][2]*Version, error) {
	rows, err := vs.queries.HistoryContents(ctx, nids, maxSize)
	if err != nil {
		return nil, err
	}
	loaded, err := vs.loadNextRows(ctx, rows, maxSize)
	if err != nil {
		return nil, err
	}
	reader := Versions{state: vs.state, queries: loaded}
	isLarge := func(r *Revision) bool { return r != nil && r.Size > int64(maxSize) }
	isLargeSide := func(v *Version) bool { return v != nil && len(v.After.Content) > maxSize }
	all := make(map[int64][2]*Version, len(rows))
	for i := range rows {
		r := &rows[i]
		if isLarge(r) || isLarge(loaded.next[placeOf(&r.History)]) {
			continue
		}
		sides, known, err := reader.Sides(ctx, &r.History)
		if err != nil {
			return nil, err
		}
		if known && !slices.ContainsFunc(sides[:], isLargeSide) {
			all[r.NID] = sides
		}
	}
	return all, nil
}

// variantRows identifies the history rows of a configuration's formal content, or of one of its canaries.
type variantRows struct {
	key                   Key
	grayName, publishType string
}

// rowPlace is the position of a history row among those of its variant.
type rowPlace struct {
	variantRows
	nid int64
}

func placeOf(h *History) rowPlace {
	return rowPlace{variantRows{h.Key, h.GrayName, h.PublishType}, h.NID}
}

// loadedRows answers the queries for rows that have been read in a batch, and passes all others to the database.
type loadedRows struct {
	Queries
	byNID map[int64]*History
	// next has nil for a row that is the newest of its variant.
	next map[rowPlace]*Revision
}

// HistoryRow implements Queries.
func (q *loadedRows) HistoryRow(ctx context.Context, nid int64) (*History, error) {
	if row := q.byNID[nid]; row != nil {
		return row, nil
	}
	return q.Queries.HistoryRow(ctx, nid)
}

// HistoryNext implements Queries.
func (q *loadedRows) HistoryNext(ctx context.Context, row *History) (*History, error) {
	switch next, isLoaded := q.next[placeOf(row)]; {
	case !isLoaded:
		return q.Queries.HistoryNext(ctx, row)
	case next == nil:
		return nil, nil
	default:
		return &next.History, nil
	}
}

// loadNextRows finds the next row of each update, which stores the content after that update. It queries the database only for
// updates that are neither current nor replaced by one of `rows`.
func (vs *Versions) loadNextRows(ctx context.Context, rows []Revision, maxSize int) (*loadedRows, error) {
	loaded := &loadedRows{Queries: vs.queries, byNID: make(map[int64]*History), next: make(map[rowPlace]*Revision)}
	own := byVariant(rows)
	var open []*History
	for i := range rows {
		r := &rows[i]
		if r.Size > int64(maxSize) {
			continue
		}
		loaded.byNID[r.NID] = &r.History
		isCurrent := r.Revision != 0 && r.Revision == vs.state.Get(r.Key).revisionOf(r.GrayName)
		if r.Op != OpUpdate || r.Shared || isCurrent {
			continue
		}
		// An imported row may name the revision of another server.
		next := own.after(&r.History)
		isLinked := next != nil && r.Revision != 0 && next.Was() == r.Revision
		if isLinked && r.IsImported() == next.IsImported() {
			loaded.next[placeOf(&r.History)] = next
		} else {
			open = append(open, &r.History)
		}
	}
	found, err := vs.queries.HistoryNextContents(ctx, open, maxSize)
	others := byVariant(found)
	for _, h := range open {
		loaded.next[placeOf(h)] = others.after(h)
	}
	return loaded, err
}

// rowsByVariant has some history rows of each variant, ordered by NID.
type rowsByVariant map[variantRows][]*Revision

func byVariant(rows []Revision) rowsByVariant {
	all := make(rowsByVariant)
	for i := range rows {
		of := placeOf(&rows[i].History).variantRows
		all[of] = append(all[of], &rows[i])
	}
	for _, list := range all {
		slices.SortFunc(list, func(a, b *Revision) int { return cmp.Compare(a.NID, b.NID) })
	}
	return all
}

// after returns the first row of the same variant that is newer than h, or nil.
func (all rowsByVariant) after(h *History) *Revision {
	list := all[placeOf(h).variantRows]
	i, _ := slices.BinarySearchFunc(list, h.NID+1, func(r *Revision, nid int64) int { return cmp.Compare(r.NID, nid) })
	if i == len(list) {
		return nil
	}
	return list[i]
}
