package storage

import (
	"encoding/json"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// RuleTable has the validation rules.
var RuleTable = Table[schema.Rule]{
	Name: "nacre_rule", Key: []string{"name"},
	Columns: func(r *schema.Rule, column Column) {
		column("name", &r.Name)
		column("body", (*ruleBody)(r))
	},
	Rows: func(c journal.Change) (before, after *schema.Rule, ok bool) {
		change, ok := c.(schema.Change)
		return change.Before, change.After, ok
	},
	Change: func(before, after *schema.Rule) journal.Change { return schema.Change{Before: before, After: after} },
	Log:    func(r *schema.Rule) LogKey { return LogKey{"rule", r.Name} },
	Logged: func(k LogKey) (*schema.Rule, bool) { return &schema.Rule{Name: k[1]}, k[0] == "rule" },
	Hashes: func(r *schema.Rule, column Column) {
		id := RowID(r.Name)
		column("row_id", &id)
	},
}

// ruleBody is a rule as JSON, without its name. When a row is deleted, its checksum is computed from memory. So fields
// added in later versions must be omitted if zero (omitzero), or the checksums of older rows would no longer match.
type ruleBody schema.Rule

func (r *ruleBody) Marshal() ([]byte, error)    { return json.Marshal((*schema.Rule)(r)) }
func (r *ruleBody) Unmarshal(body []byte) error { return json.Unmarshal(body, (*schema.Rule)(r)) }

// TouchedRules returns the rows of the rule table that cmd reads or changes. Only their keys are set.
func TouchedRules(cmd journal.Command) ([]*schema.Rule, error) {
	names, err := schema.Touches(cmd)
	rows := make([]*schema.Rule, len(names))
	for i, name := range names {
		rows[i] = &schema.Rule{Name: name}
	}
	return rows, err
}
