package storage

// Queries for the history of one configuration choose their index. Query planners assume that all configurations have
// about as many versions, and would read all versions of the one that a program publishes every minute.

import (
	"cmp"
	"fmt"
	"slices"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// historyIndex has the names of an index of the history, in the databases that take hints.
type historyIndex struct{ sqlite, mysql string }

var (
	byKey       = historyIndex{"his_config_info_key", "nacre_key"}
	byCanary    = historyIndex{"nacre_canary", "nacre_canary"}
	byRemoval   = historyIndex{"nacre_removal", "nacre_removal"}
	byRemovedID = historyIndex{"his_config_info_ended", byRemoval.mysql}
	byRevision  = historyIndex{"nacre_revision", "nacre_revision"}
	byInstant   = historyIndex{mysql: "nacre_instant"}
	byLocalTime = historyIndex{mysql: "nacre_local_time"}
)

// isRemoval selects the deletions of formal contents, in the form for which byRemoval works.
const isRemoval = "op_type = 'D' AND (gray_name IS NULL OR gray_name = '')"

// all starts a query of the history.
func (i historyIndex) all(tx *gorm.DB) *gorm.DB {
	return tx.Table(dialectOf(tx).indexed("", i))
}

// of starts a query of the history of key.
func (i historyIndex) of(tx *gorm.DB, key config.Key) *gorm.DB {
	if d := dialectOf(tx); d.hint == nil && (i == byRevision || i == byCanary) {
		// Instead of a hint, hide the columns that this index lacks from the index of keys.
		dataID := "data_id"
		if i == byRevision {
			dataID = fmt.Sprintf(d.unindexed, dataID)
		}
		same := fmt.Sprintf("%s = ? AND "+d.unindexed+" = ? AND "+d.unindexed+" IN ?", dataID, "group_id", "tenant_id")
		return i.all(tx).Where(same, key.DataID, key.Group, TenantsOf(key.Namespace))
	}
	return ofKey(i.all(tx), key, TenantsOf(key.Namespace)...)
}

func ofKey(db *gorm.DB, key config.Key, tenants ...string) *gorm.DB {
	if !isExternal(db) {
		var s Checksum
		db = db.Where("key_hash = ?", s.KeyHash(key))
	}
	if d := dialectOf(db); d.exact != "" { // the index needs the plain condition, too
		same := d.withCase("data_id") + " = ? AND " + d.withCase("group_id") + " = ? AND " + d.withCase("tenant_id") + " IN ?"
		db = db.Where(same, key.DataID, key.Group, tenants)
	}
	return db.Where("data_id = ? AND group_id = ? AND tenant_id IN ?", key.DataID, key.Group, tenants)
}

// historyRange selects history rows that can be read from either end without sorting. It has one query for each run
// of an index in the order of nid: in an external database, the default namespace has two tenant_ids.
type historyRange []*gorm.DB

// rangeOfKey selects all rows of key.
func rangeOfKey(tx *gorm.DB, key config.Key) (r historyRange) {
	if !isExternal(tx) {
		return historyRange{byKey.of(tx, key)}
	}
	for _, tenant := range TenantsOf(key.Namespace) {
		r = append(r, ofKey(byKey.all(tx), key, tenant))
	}
	return r
}

// rangeOfVariant selects the rows of a canary, or of the formal content if grayName is empty.
func rangeOfVariant(tx *gorm.DB, key config.Key, grayName string) historyRange {
	if grayName == "" {
		return rangeOfKey(tx, key).where("coalesce(gray_name, '') = ''")
	}
	// SQLite needs the condition of a partial index literally.
	return historyRange{byCanary.of(tx, key).Where("gray_name = ? AND gray_name > ''", grayName)}
}

// where returns a part of r, which stays unchanged.
func (r historyRange) where(condition string, args ...any) (part historyRange) {
	for _, run := range r {
		part = append(part, run.Session(&gorm.Session{}).Where(condition, args...))
	}
	return part
}

// rowOrder is an order of history rows, for the database and for merging its results.
type rowOrder struct {
	sql     string
	compare func(a, b sizedRow) int
}

var (
	oldestRow       = rowOrder{"nid", func(a, b sizedRow) int { return cmp.Compare(a.Row.NID, b.Row.NID) }}
	newestRow       = rowOrder{"nid DESC", func(a, b sizedRow) int { return cmp.Compare(b.Row.NID, a.Row.NID) }}
	highestRevision = rowOrder{"revision DESC, nid", func(a, b sizedRow) int {
		return cmp.Or(cmp.Compare(b.Row.Revision, a.Row.Revision), cmp.Compare(a.Row.NID, b.Row.NID))
	}}
)

// rows returns the first rows in an order. The columns must include those of the order.
func (r historyRange) rows(columns string, order rowOrder, most int) (all []sizedRow, _ error) {
	for _, run := range r {
		var rows []sizedRow
		if err := run.Session(&gorm.Session{}).Select(withInstant(run, columns)).Order(order.sql).Limit(most).Find(&rows).Error; err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	slices.SortFunc(all, order.compare)
	return all[:min(len(all), most)], nil
}

// first returns the first row with its content, nil if there is none.
func (r historyRange) first(order rowOrder) (*config.History, error) {
	rows, err := r.rows(described+", content", order, 1)
	if len(rows) == 0 {
		return nil, err
	}
	return rows[0].Row.History(), nil
}

// page returns the nids of a page, newest first.
func (r historyRange) page(skip, size int) (all []int64, _ error) {
	for _, run := range r {
		var nids []int64
		if err := run.Session(&gorm.Session{}).Order("nid DESC").Limit(skip+size).Pluck("nid", &nids).Error; err != nil {
			return nil, err
		}
		all = append(all, nids...)
	}
	slices.Sort(all)
	slices.Reverse(all)
	return all[min(len(all), skip):min(len(all), skip+size)], nil
}
