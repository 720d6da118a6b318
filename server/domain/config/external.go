package config

import "context"

// ExternalUser is the author of a change in the database whose writer didn't name one.
const ExternalUser = "(database)"

const externalComment = "Changed in the database by another program"

// ExternalHistory returns the history row for a change that another program made without recording it. The caller sets
// its revision, author and times.
func (c EntryChange) ExternalHistory() *History {
	note := Note{Comment: externalComment}
	switch {
	case c.Before == nil:
		return c.After.history(OpInsert, 0, note)
	case c.After == nil:
		return c.Before.history(OpDelete, c.Before.ID, note)
	}
	return c.Before.history(OpUpdate, c.After.ID, note)
}

// ExternalHistory is like EntryChange.ExternalHistory.
func (c GrayChange) ExternalHistory() *History {
	note := Note{Comment: externalComment}
	switch {
	case c.Before == nil:
		return c.After.history(OpInsert, 0, note)
	case c.After == nil:
		return c.Before.history(OpDelete, c.Before.ID, note)
	}
	return c.Before.history(OpUpdate, c.After.ID, note)
}

// HasChange reports whether the history has the last change of e. Its time there counts: an external database stores that of e
// without a zone, so it shifts with the clocks.
func (vs *Versions) HasChange(ctx context.Context, e *Entry) (bool, error) {
	rows, err := vs.queries.HistoryOf(ctx, e.Key, e.Revision)
	return len(rows) > 0 && differByZone(rows[0].ModifiedMs, e.ModifiedMs), err
}

// Resolve returns the revision of the current content if the history lists that content under the number `listed`, as
// it does for the changes of Nacos (see History.At). It returns any other number unchanged.
func (vs *Versions) Resolve(ctx context.Context, key Key, grayName string, listed uint64) (uint64, error) {
	if nid, replaced := HistoryRowID(listed); nid == 0 || replaced {
		return listed, nil
	}
	current := vs.state.Get(key) // first, so that a change in between makes the revision stale
	row, next, err := vs.rowAt(ctx, key, grayName, listed)
	if err != nil || row == nil || current.createdBy(row, next == nil) == nil {
		return listed, err
	}
	return current.revisionOf(grayName), nil
}
