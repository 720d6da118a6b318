package storage

// These queries read the history of many changes or configurations at once.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// maxUnion is the number of queries that one statement combines. SQLite allows 500.
const maxUnion = 400

// HistoryContents implements config.Queries.
func (q Queries) HistoryContents(ctx context.Context, nids []int64, maxSize int) (list []config.Revision, _ error) {
	if len(nids) == 0 {
		return nil, nil
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	if list, err = withContents(db.Table(HistoryTable.Name).Where("nid IN "+IDList(nids)), maxSize); err != nil {
		return nil, done(err)
	}
	rows := make([]*config.History, len(list))
	for i := range list {
		rows[i] = &list[i].History
	}
	return list, done(markAllShared(db, rows))
}

// HistoryNextContents implements config.Queries.
func (q Queries) HistoryNextContents(ctx context.Context, rows []*config.History, maxSize int) (list []config.Revision, _ error) {
	if len(rows) == 0 {
		return nil, nil
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var lookups []any
	for _, row := range rows {
		for _, run := range rangeAfter(db, row) {
			lookups = append(lookups, run.Select("nid").Order(oldestRow.sql).Limit(1))
		}
	}
	for some := range slices.Chunk(lookups, maxUnion) {
		union := strings.Repeat(" UNION ALL SELECT (?)", len(some)-1)
		joined := db.Table("(SELECT (?) AS next_nid"+union+") AS n", some...).Joins("JOIN " + HistoryTable.Name + " ON nid = next_nid")
		found, err := withContents(joined, maxSize)
		if err != nil {
			return nil, done(err)
		}
		list = append(list, found...)
	}
	return list, done(nil)
}

// rangeAfter selects the newer rows with the key, the publish type and the canary of a row.
func rangeAfter(tx *gorm.DB, row *config.History) historyRange {
	return rangeOfVariant(tx, row.Key, row.GrayName).where("nid > ? AND publish_type = ?", row.NID, row.PublishType)
}

// withContents returns the rows that a query selects. It doesn't read the contents that are larger than maxSize.
func withContents(query *gorm.DB, maxSize int) ([]config.Revision, error) {
	maxStored := int64(maxSize)*4/3 + 128 // an encrypted content is longer than its plaintext
	content := fmt.Sprintf(", CASE WHEN octet_length(content) <= %d THEN content END AS content", maxStored)
	var rows []sizedRow
	err := query.Select(withInstant(query, sized+content)).Find(&rows).Error
	list := make([]config.Revision, len(rows))
	for i := range rows {
		list[i] = config.Revision{History: *rows[i].Row.History(), Size: rows[i].size()}
		if list[i].Size > int64(maxSize) {
			list[i].Content = nil
		}
	}
	return list, err
}

// KeysWithHistory implements config.Queries.
func (q Queries) KeysWithHistory(ctx context.Context, keys []config.Key) (map[config.Key]bool, error) {
	return q.keysAmong(ctx, keys, byKey.all)
}

// KeysWithRemoval implements config.Queries.
func (q Queries) KeysWithRemoval(ctx context.Context, keys []config.Key, word string) (map[config.Key]bool, error) {
	return q.keysAmong(ctx, keys, func(db *gorm.DB) *gorm.DB {
		return byRemoval.all(db).Where(isRemoval).Where(dialectOf(db).hasLower("?", "ext_info"), word)
	})
}

// keysAmong returns those of `keys` that have one of the history rows that `find` selects. The result may have other keys, too.
func (q Queries) keysAmong(ctx context.Context, keys []config.Key, find func(*gorm.DB) *gorm.DB) (map[config.Key]bool, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	d := dialectOf(db)
	columns := fmt.Sprintf("DISTINCT %s AS tenant_id, %s AS group_id, %s AS data_id",
		d.withCase("tenant_id"), d.withCase("group_id"), d.withCase("data_id"))
	found := make(map[config.Key]bool)
	for some := range slices.Chunk(keys, RowsAtATime) {
		var rows []struct{ TenantID, GroupID, DataID string }
		column, values := indexedNames(db, some)
		if err := find(db).Where(column+" IN ?", values).Select(columns).Find(&rows).Error; err != nil {
			return nil, done(err)
		}
		for _, r := range rows {
			found[config.Key{Namespace: NamespaceOf(r.TenantID), Group: r.GroupID, DataID: r.DataID}] = true
		}
	}
	return found, done(nil)
}

// indexedNames returns the column by which the indexes find the rows of a configuration, and its value for each key. Other
// configurations can have the same value.
func indexedNames(tx *gorm.DB, keys []config.Key) (column string, values []any) {
	column, values = "key_hash", make([]any, len(keys))
	var s Checksum
	for i, k := range keys {
		if values[i] = s.KeyHash(k); isExternal(tx) {
			column, values[i] = "data_id", k.DataID
		}
	}
	return column, values
}
