package storage

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
)

// NotifyTable stores notification targets, their deliveries, and what each target has been notified of.
var NotifyTable = Table[notify.Row]{
	Name: "nacre_notify", Key: []string{"name"},
	Columns: func(r *notify.Row, column Column) {
		column("name", &r.Name)
		column("body", &r.Body)
	},
	Rows: func(c journal.Change) (before, after *notify.Row, ok bool) {
		change, ok := c.(notify.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *notify.Row) journal.Change { return notify.Change{Before: before, After: after} },
	Log:    func(r *notify.Row) LogKey { return LogKey{"notify", r.Name} },
	Logged: func(k LogKey) (*notify.Row, bool) { return &notify.Row{Name: k[1]}, k[0] == "notify" },
	Hashes: func(r *notify.Row, column Column) {
		id := RowID(r.Name)
		column("row_id", &id)
	},
}

// TouchedNotifications returns the rows of NotifyTable that cmd reads or changes. Only their names are set.
func TouchedNotifications(cmd journal.Command) ([]*notify.Row, error) {
	names, err := notify.Touches(cmd)
	rows := make([]*notify.Row, len(names))
	for i, name := range names {
		rows[i] = &notify.Row{Name: name}
	}
	return rows, err
}
