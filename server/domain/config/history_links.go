package config

import (
	"context"
	"slices"
)

// HistoryLink is a history row without its content. It has what is needed to find the row of the next change.
type HistoryLink struct {
	NID      int64
	Revision uint64
	NextRow
}

// successors links history rows to their successors. The row of an update or removal stores the content before that
// change. The new content of a change is therefore stored in the row of the next change, its successor. The result
// maps the NID of each row to the index of its successor in `links`. Rows without a known successor are omitted.
//
// `links` must contain all rows of the formal content or of one canary, ordered by NID. `served` is the revision of
// the current content, or 0 if it is deleted.
//
// Rows imported from another server are appended as one block, and can have the same revisions as existing rows. So
// a row is linked to the row directly before it if the revisions match, otherwise to the oldest row with a matching
// revision.
func successors(links []HistoryLink, served uint64) map[int64]int {
	next := make(map[int64]int, len(links))
	makers := make(map[uint64][]int)
	for i, l := range links {
		if l.Op != OpInsert {
			fits := func(of int) bool {
				_, used := next[links[of].NID]
				return !used && links[of].Op != OpDelete && (l.Was == 0 || links[of].Revision == l.Was)
			}
			of := i - 1
			if of >= 0 && !fits(of) {
				of = -1
				if at := slices.IndexFunc(makers[l.Was], fits); l.Was != 0 && at >= 0 {
					of = makers[l.Was][at]
				}
			}
			if of >= 0 {
				next[links[of].NID] = i
			}
		}
		if l.Op != OpDelete && l.Revision != 0 {
			makers[l.Revision] = append(makers[l.Revision], i)
		}
	}
	// Imported rows can have the same revision as an existing row. The existing row is then all[0], and it must
	// have a successor unless its content is current. If it has none, its successor was linked to an imported row
	// by mistake. If only one imported row has a successor, move that link to the existing row. If several do, the
	// correct link is unknown, so drop them all.
	for revision, all := range makers {
		if _, used := next[links[all[0]].NID]; used || len(all) < 2 || revision == served {
			continue
		}
		var claimed []int
		for _, of := range all[1:] {
			if _, used := next[links[of].NID]; used {
				claimed = append(claimed, of)
			}
		}
		for _, of := range claimed {
			if len(claimed) == 1 {
				next[links[all[0]].NID] = next[links[of].NID]
			}
			delete(next, links[of].NID)
		}
	}
	return next
}

// resolveSharedRevisions corrects the Next field of each row that shares its revision with another change.
func (vs *Versions) resolveSharedRevisions(ctx context.Context, current *Item, rows []Revision) error {
	type line struct {
		links []HistoryLink
		next  map[int64]int
	}
	lines := make(map[string]line)
	for i := range rows {
		r := &rows[i]
		if !r.Shared {
			continue
		}
		l, known := lines[r.GrayName]
		if !known {
			links, err := vs.queries.HistoryLinks(ctx, r.Key, r.GrayName)
			if err != nil {
				return err
			}
			l = line{links, successors(links, current.revisionOf(r.GrayName))}
			lines[r.GrayName] = l
		}
		r.Next = nil
		if at, known := l.next[r.NID]; known {
			r.Next = &l.links[at].NextRow
		}
	}
	return nil
}

// successor returns the next history row after the given one. That row stores the content created by the given
// row's change. The result is nil if the next row is unknown.
func (vs *Versions) successor(ctx context.Context, row *History) (*History, error) {
	links, err := vs.queries.HistoryLinks(ctx, row.Key, row.GrayName)
	if err != nil {
		return nil, err
	}
	at, known := successors(links, vs.state.Get(row.Key).revisionOf(row.GrayName))[row.NID]
	if !known {
		return nil, nil
	}
	return vs.queries.HistoryRow(ctx, links[at].NID)
}
