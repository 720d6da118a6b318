package config

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/apprecords"
)

// rowsPerVersion limits how many rows a file keeps for each kept version. The steps of rollouts and repeated publishes of
// the same content are no versions, but stay with them, so that the file's history has no gaps.
const rowsPerVersion = 10

// pruning is one pass that deletes expired rows, except for the last versions of each file.
type pruning struct {
	*Service
	// limit covers the rows that may be deleted. reached is the smallest Expiry that covers those that were found.
	limit, reached Expiry
	// files has the configurations that may have rows to delete.
	files  map[Key]bool
	result TrimResult
}

// prune deletes the rows that limit covers, except for the last versions of each file. It reads only the files with a row
// that was added or has expired since the last call, so that kept versions cost nothing.
func (r *Retention) prune(ctx context.Context, limit Expiry) (TrimResult, error) {
	s := r.service
	recorded, err := s.Queries.HistoryExpiry(ctx)
	if err != nil {
		return TrimResult{}, err
	}
	versions := int64(s.opts.KeptVersions)
	if r.prunedNewest == 0 {
		// If an earlier leader has missed a row before this mark, its file is pruned when that row expires.
		r.prunedNewest = r.age.Marks[0]
		if recorded.PrunedTo == versions {
			r.pruned = recorded
		}
	}
	p := pruning{Service: s, limit: limit, reached: Expiry{BeforeMs: recorded.BeforeMs, NID: recorded.NID}, files: make(map[Key]bool)}
	if err := p.findExpired(ctx, r.pruned); err != nil {
		return p.result, err
	}
	if p.reached.NID != 0 {
		if err := p.eachRow(ctx, r.prunedNewest, r.newest, func(h *History) { p.files[h.Key] = true }); err != nil {
			return p.result, err
		}
		if err := p.deleteSurplus(ctx); err != nil {
			return p.result, err
		}
	}
	r.pruned, r.prunedNewest = limit, r.newest
	lastOld, _, err := s.Queries.HistoryUntil(ctx, limit.BeforeMs-1)
	p.result.Kept = lastOld > limit.NID
	return p.result, err
}

// findExpired collects the files with rows that p.limit covers and `done` doesn't.
func (p *pruning) findExpired(ctx context.Context, done Expiry) error {
	add := func(h *History) {
		if p.noteIfExpired(h) {
			p.files[h.Key] = true
		}
	}
	if err := p.eachRow(ctx, done.NID, p.limit.NID, add); err != nil || done.NID == 0 {
		return err
	}
	// Rows with lower IDs had existed long enough before, but their dates may have been too recent.
	filter := ChangeFilter{SinceMs: done.BeforeMs, Before: ChangePosition{Ms: p.limit.BeforeMs}}
	for filter.Before != (ChangePosition{}) {
		found, err := p.Queries.Changes(ctx, filter, MaxTrim)
		if err != nil {
			return err
		}
		for _, h := range found.Rows {
			add(h)
		}
		filter.Before = found.Next
	}
	return nil
}

// noteIfExpired reports whether a row has expired, and then extends p.reached to it.
func (p *pruning) noteIfExpired(h *History) bool {
	if !p.limit.Covers(h.NID, h.ModifiedMs) {
		return false
	}
	p.reached.NID = max(p.reached.NID, h.NID)
	p.reached.BeforeMs = max(p.reached.BeforeMs, h.ModifiedMs+1)
	return true
}

// eachRow calls f for the rows with an ID above `after`, at least up to `last`.
func (p *pruning) eachRow(ctx context.Context, after, last int64, f func(*History)) error {
	for after < last {
		rows, err := p.Queries.HistoryAfter(ctx, after, int(min(last-after, MaxTrim)))
		if err != nil || len(rows) == 0 {
			return err
		}
		for _, h := range rows {
			f(h)
			after = h.NID
		}
	}
	return nil
}

// deleteSurplus deletes the expired rows of p.files that are not kept. Its last command records that the pass is finished.
func (p *pruning) deleteSurplus(ctx context.Context) error {
	var pending []int64
	for k := range p.files {
		nids, err := p.surplusOf(ctx, k)
		if err != nil {
			return err
		}
		pending = append(pending, nids...)
		for len(pending) > MaxTrim {
			if err := p.deleteRows(ctx, pending[:MaxTrim]); err != nil {
				return err
			}
			pending = pending[MaxTrim:]
		}
	}
	// After a restore or with a longer retention, the recorded Expiry covers rows that can't be deleted yet.
	if p.limit.Covers(p.reached.NID, p.reached.BeforeMs-1) {
		p.reached.PrunedTo = int64(p.opts.KeptVersions)
	}
	return p.deleteRows(ctx, pending)
}

func (p *pruning) deleteRows(ctx context.Context, nids []int64) error {
	err := p.expire(ctx, p.reached, nids)
	if err == nil && len(nids) > 0 {
		p.result.Rows += int64(len(nids))
		p.result.BeforeMs = p.limit.BeforeMs
	}
	return err
}

// surplusOf returns the IDs of a file's rows to delete. The oldest comes first, so that an interrupted pass leaves no gap.
func (p *pruning) surplusOf(ctx context.Context, k Key) (nids []int64, _ error) {
	size := p.opts.KeptVersions * rowsPerVersion
	rows, err := p.Queries.Revisions(ctx, k, 0, size)
	kept := 0
	if it := p.state.Get(k); it.hasFormal() && !apprecords.Is(k) {
		kept = countKept(rows, it.Formal.MD5, p.opts.KeptVersions)
	}
	for err == nil {
		for i := kept; i < len(rows); i++ {
			h := &rows[i].History
			if h.Key == k && p.noteIfExpired(h) { // the database may ignore the case of names
				nids = append(nids, h.NID)
			}
		}
		if len(rows) < size {
			break
		}
		below := History{NID: min(rows[len(rows)-1].NID, p.limit.NID+1)}
		kept, size = 0, MaxTrim
		rows, err = p.Queries.Revisions(ctx, k, below.At(), size)
	}
	slices.Reverse(nids)
	return nids, err
}

// countKept returns how many of a file's rows, newest first, hold its last versions. md5 is that of its current content.
// The versions before a deletion belong to a deleted file, unless the deletion was taken back.
func countKept(rows []Revision, md5 string, versions int) (kept int) {
	wasRestored := false
	for i := 0; i < len(rows) && versions > 0; i++ {
		row := &rows[i]
		switch {
		case row.GrayName != "":
			continue
		case row.Op == OpDelete && !wasRestored:
			return kept
		case row.Op == OpInsert || row.MD5 != md5 || md5 == "":
			kept = i + 1
			versions--
		}
		kind := row.Note().Kind
		wasRestored = kind == NoteUndo || kind == NoteRestore
		md5 = row.MD5
	}
	return kept
}
