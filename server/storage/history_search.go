package storage

// These queries search the changes of all configurations, newest first.

import (
	"context"
	"fmt"
	"strings"
	"unicode"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// changesSearched is the number of history rows that one call of Changes searches. SQLite takes about 20 ms
// for them.
const changesSearched = 10_000

// Changes implements config.Queries.
func (q Queries) Changes(ctx context.Context, f config.ChangeFilter, most int) (found config.Changes, err error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return found, err
	}
	found, err = findChanges(db, f, most)
	return found, done(err)
}

// findChanges needs no transaction, because each of its queries selects rows by their fixed positions.
func findChanges(tx *gorm.DB, f config.ChangeFilter, most int) (found config.Changes, _ error) {
	keys, few, err := ofKeys(tx, f.Keys)
	if err != nil {
		return found, err
	}
	// Both queries use the indexes of times. The first one finds the oldest row to search, which costs
	// little because it reads only these. "nid + 0" keeps MySQL from merging them with the primary key.
	older := byTime(tx, !few)
	if at := f.Before; at != (config.ChangePosition{}) {
		older = older.where("{time} <= ? AND ({time} < ? OR nid + 0 < ?)", Millis(at.Ms), Millis(at.Ms), at.NID)
	}
	some := older
	if f.SinceMs > 0 {
		some = older.where("{time} >= ?", Millis(f.SinceMs))
	}
	if filtered := f.Namespace+f.User+f.Text != "" || len(f.Keys) > 0; filtered && !few {
		end, err := some.positions(newestFirst, changesSearched-1, 1)
		if err != nil {
			return found, err
		}
		if len(end) > 0 { // it replaces the other lower bound, at which SQLite would stop
			found.Next = end[0]
			some = older.where("{time} >= ? AND ({time} > ? OR nid + 0 >= ?)", Millis(end[0].Ms), Millis(end[0].Ms), end[0].NID)
		}
	}
	for _, c := range append(keys, changeConditions(tx, f)...) {
		some = some.where(c.sql, c.args...)
	}
	found.Rows, err = some.rows(newestFirst, most+1)
	if len(found.Rows) > most {
		found.Rows = found.Rows[:most]
		found.Next = positionOf(found.Rows[most-1])
	}
	return found, err
}

// changeConditions returns the conditions for the namespace, the user and the text of f.
func changeConditions(tx *gorm.DB, f config.ChangeFilter) (all []condition) {
	if f.Namespace != "" {
		all = append(all, isOneOf(tx, "tenant_id", TenantsOf(f.Namespace)))
	}
	if f.User != "" {
		all = append(all, matches(tx, "src_user", f.User, true))
	}
	isMissed := func(r rune) bool { return r > '~' && unicode.ToUpper(r) != r || strings.ContainsRune(`"\<>&`, r) }
	if f.Text != "" && !strings.ContainsFunc(f.Text, isMissed) { // SQL would miss other cases and escapes
		has := dialectOf(tx).hasLower("@t", "data_id", "group_id", "src_user", "src_ip", "ext_info")
		all = append(all, condition{has, []any{map[string]any{"t": f.Text}}})
	}
	return all
}

// ofKeys returns the conditions for the rows of these keys, and maybe others. If the rows are few, it finds them by the index
// of keys, and otherwise leaves the order of reading to the indexes of times.
func ofKeys(tx *gorm.DB, keys []config.Key) (_ []condition, few bool, err error) {
	if len(keys) == 0 {
		return nil, false, nil
	}
	column, values := indexedNames(tx, keys)
	var nids []int64
	const limit = changesSearched / 2
	if err = tx.Model(&HistoryRow{}).Where(column+" IN ?", values).Limit(limit).Pluck("nid", &nids).Error; len(nids) == limit {
		return []condition{{fmt.Sprintf(dialectOf(tx).unindexed, column) + " IN ?", []any{values}}}, false, err
	}
	return []condition{{"nid IN " + IDList(append(nids, 0)), nil}}, true, err
}
