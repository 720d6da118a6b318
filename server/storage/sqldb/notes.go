package sqldb

import (
	"context"
	"fmt"
)

// takeoverNotes returns what an operator must know before these steps take over the tables of Nacos, one line each.
func (m *DB) takeoverNotes(ctx context.Context, c *catalog, steps []step) (notes []string, _ error) {
	if !takesOver(steps) || !c.has("users") {
		return nil, nil
	}
	const disabled = "The user %q can log in to Nacos but not to Nacre, because users.enabled is not true. " +
		"To enable the user, run UPDATE users SET enabled = TRUE WHERE username = '…'"
	err := eachResult(ctx, m.pool, "SELECT username FROM users WHERE enabled IS NOT TRUE AND username IS NOT NULL ORDER BY username", func(v []string) {
		notes = append(notes, fmt.Sprintf(disabled, v[0]))
	})
	return notes, err
}
