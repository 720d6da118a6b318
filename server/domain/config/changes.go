package config

import (
	"context"
	"slices"
)

// ChangeFilter selects changes. Empty fields match everything.
type ChangeFilter struct {
	// Namespace is the canonical ID.
	Namespace string
	User      string
	// Text is in lower case. It selects at least the changes that have it in a name, address or comment.
	Text string
	// Keys selects at least the changes of these configurations.
	Keys []Key
	// SinceMs selects the changes at or after this time.
	SinceMs int64
	// Before selects the changes that are older than this position.
	Before ChangePosition
}

// ChangePosition is the position of a change in the history of all configurations, which is ordered by time
// and NID. The zero value is the position after the newest change.
type ChangePosition struct{ Ms, NID int64 }

// Changes is a part of the history of all configurations.
type Changes struct {
	Rows []*History
	// Next is the position where the search ended, zero if there are no older changes.
	Next ChangePosition
}

// unreadablePages is the maximum number of pages that one call of Versions.Recent reads. Without a limit, it
// would read the whole history for a user who may read only a few configurations.
const unreadablePages = 20

// Recent returns a page of up to `most` changes of all configurations, newest first and without contents. If
// `readable` is not nil, it filters the changes by configuration key. Each call reads only a part of the history,
// so a page can be short even if there are older changes. For the next page, set f.Before to the result `next`,
// which is zero at the end of the history. If the database can't be read, Recent returns an Unavailable fault.
func (vs *Versions) Recent(ctx context.Context, f ChangeFilter, readable func(Key) bool, most int) (list []Version, next ChangePosition, err error) {
	expiry, err := vs.queries.HistoryExpiry(ctx)
	if err != nil {
		return nil, next, err
	}
	f.SinceMs = max(f.SinceMs, expiry.BeforeMs) // the versions that files keep are only some of the changes of their time
	for range unreadablePages {
		found, err := vs.queries.Changes(ctx, f, most)
		if err != nil {
			return nil, next, err
		}
		list = slices.Grow(list, len(found.Rows))
		for i, h := range found.Rows {
			if readable != nil && !readable(h.Key) {
				continue
			}
			list = append(list, h.Version())
			if len(list) == most && i < len(found.Rows)-1 {
				return list, ChangePosition{h.ModifiedMs, h.NID}, nil
			}
		}
		f.Before = found.Next
		if len(list) == most || len(found.Rows) < most || f.Before == (ChangePosition{}) {
			break
		}
	}
	return list, f.Before, nil
}

// Deleted is like Queries.Deleted, but returns only configurations that pass the filter `keep`. If `keep` is nil,
// it returns all.
func (vs *Versions) Deleted(ctx context.Context, f DeletedFilter, keep func(Key) bool, pageNo, pageSize int) (Page[*History], error) {
	if keep == nil {
		return vs.queries.Deleted(ctx, f, pageNo, pageSize)
	}
	const atOnce = 500
	out := Page[*History]{Number: pageNo, Size: pageSize}
	from := (max(pageNo, 1) - 1) * pageSize
	for no := 1; ; no++ {
		p, err := vs.queries.Deleted(ctx, f, no, atOnce)
		if err != nil {
			return p, err
		}
		for _, h := range p.Items {
			if !keep(h.Key) {
				continue
			}
			if out.Total >= from && len(out.Items) < pageSize {
				out.Items = append(out.Items, h)
			}
			out.Total++
		}
		if len(p.Items) < atOnce {
			return out, nil
		}
	}
}
