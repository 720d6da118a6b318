package storage

import (
	"encoding/json"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock"
)

// LockTable has the locks.
var LockTable = Table[lock.Lock]{
	Name: "nacre_lock", Key: []string{"name"},
	Columns: func(l *lock.Lock, column Column) {
		column("name", &l.Key)
		column("body", (*lockBody)(l))
	},
	Rows: func(c journal.Change) (before, after *lock.Lock, ok bool) {
		change, ok := c.(lock.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *lock.Lock) journal.Change { return lock.Change{Before: before, After: after} },
	Log:    func(l *lock.Lock) LogKey { return LogKey{"lock", l.Key} },
	Logged: func(k LogKey) (*lock.Lock, bool) { return &lock.Lock{Key: k[1]}, k[0] == "lock" },
	Hashes: func(l *lock.Lock, column Column) {
		id := RowID(l.Key)
		column("row_id", &id)
	},
}

// lockBody is a lock as JSON, without its key. When a row is deleted, its checksum is computed from memory.
// So fields added in later versions must be omitted if zero (omitzero), or the checksums of older rows would
// no longer match.
type lockBody lock.Lock

func (l *lockBody) Marshal() ([]byte, error)    { return json.Marshal((*lock.Lock)(l)) }
func (l *lockBody) Unmarshal(body []byte) error { return json.Unmarshal(body, (*lock.Lock)(l)) }

// TouchedLocks returns the rows of the lock table that cmd reads or changes. Only their keys are set.
func TouchedLocks(cmd journal.Command) ([]*lock.Lock, error) {
	keys, err := lock.Touches(cmd)
	rows := make([]*lock.Lock, len(keys))
	for i, key := range keys {
		rows[i] = &lock.Lock{Key: key}
	}
	return rows, err
}
