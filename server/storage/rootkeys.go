package storage

import (
	"encoding/json"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/rootkey"
)

// RootKeyTable has the root keys, which are encrypted with the master key.
var RootKeyTable = Table[rootkey.Row]{
	Name: "nacre_root_key", Key: []string{"id"},
	Columns: func(r *rootkey.Row, column Column) {
		column("id", &r.ID)
		column("body", (*rootKeyBody)(r))
	},
	Rows: func(c journal.Change) (before, after *rootkey.Row, ok bool) {
		change, ok := c.(rootkey.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *rootkey.Row) journal.Change { return rootkey.Change{Before: before, After: after} },
	Log:    func(r *rootkey.Row) LogKey { return LogKey{"rootkey", r.ID} },
	Logged: func(k LogKey) (*rootkey.Row, bool) { return &rootkey.Row{ID: k[1]}, k[0] == "rootkey" },
}

// rootKeyBody is a root key as JSON, without its id. Fields added in later versions must be omitted if zero, as in
// lockBody.
type rootKeyBody rootkey.Row

func (r *rootKeyBody) Marshal() ([]byte, error)    { return json.Marshal((*rootkey.Row)(r)) }
func (r *rootKeyBody) Unmarshal(body []byte) error { return json.Unmarshal(body, (*rootkey.Row)(r)) }
