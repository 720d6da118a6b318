package storage

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review"
)

// ReviewRow is a row of the approval request table. The Stored field is not kept in memory.
type ReviewRow struct {
	review.Row
	Stored []byte
}

// ReviewTable has the requests for approval, their contents and the policies of namespaces.
var ReviewTable = Table[ReviewRow]{
	Name: "nacre_review", Key: []string{"name"},
	Columns: func(r *ReviewRow, column Column) {
		column("name", &r.Name)
		column("body", jsonBody[review.Row]{&r.Row})
	},
	Rest: func(r *ReviewRow, column Column) { column("content", &r.Stored) },
	Rows: func(c journal.Change) (before, after *ReviewRow, ok bool) {
		change, ok := c.(review.Change)
		if change.Before != nil {
			before = &ReviewRow{Row: *change.Before}
		}
		if change.After != nil {
			after = &ReviewRow{*change.After, change.Stored}
		}
		return before, after, ok
	},
	Change: func(before, after *ReviewRow) journal.Change {
		row := func(r *ReviewRow) *review.Row {
			if r == nil {
				return nil
			}
			own := r.Row // a copy, so that r.Stored can be freed
			return &own
		}
		return review.Change{Before: row(before), After: row(after)}
	},
	Log:    func(r *ReviewRow) LogKey { return LogKey{"review", r.Name} },
	Logged: func(k LogKey) (*ReviewRow, bool) { return &ReviewRow{Row: review.Row{Name: k[1]}}, k[0] == "review" },
	Hashes: func(r *ReviewRow, column Column) {
		id := RowID(r.Name)
		column("row_id", &id)
	},
}

// WholeReviews is ReviewTable with the columns that are not in memory.
var WholeReviews = func() Table[ReviewRow] {
	whole := ReviewTable
	whole.Columns = func(r *ReviewRow, column Column) {
		column("name", &r.Name)
		column("content", &r.Stored)
	}
	return whole
}()
