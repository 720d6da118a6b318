package sqldb

// A row that is missing without a deletion in the history was either deleted with SQL, or belongs to a dump that is still
// being loaded. A scan records its deletion only if the previous scan missed the row, too, and no other missing row has
// come back since. Comparing the sizes of the tables wouldn't work, because they never stop changing on a busy server.

import (
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// missingRows is a set of rows that memory has and the database lacks. The value is the configuration to which the row
// belongs, or zero for the row of a namespace, user, role or permission.
type missingRows map[storage.LogKey]config.Key

// deletions decides which deletions without history a scan records.
type deletions struct{ postponed, confirmed missingRows }

// postpone reports whether the deletion of a row must be left to a later scan, and then remembers the row. A nil receiver
// postpones nothing.
func (d *deletions) postpone(row storage.LogKey, k config.Key) bool {
	if d == nil {
		return false
	}
	if _, ok := d.confirmed[row]; ok {
		return false
	}
	d.postponed[row] = k
	return true
}

// confirm confirms the deletions that the previous scan has postponed, if all of their rows are still missing. It reports
// whether it has confirmed any.
func (d *deletions) confirm(previous missingRows) bool {
	for row := range previous {
		if _, stillMissing := d.postponed[row]; !stillMissing {
			return false
		}
	}
	for row := range previous {
		delete(d.postponed, row)
	}
	d.confirmed = previous
	return len(previous) > 0
}

// configs returns the configurations to which the rows belong.
func (rows missingRows) configs() map[config.Key]struct{} {
	keys := make(map[config.Key]struct{})
	for _, k := range rows {
		keys[k] = struct{}{}
	}
	delete(keys, config.Key{})
	return keys
}
