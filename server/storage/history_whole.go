package storage

import (
	"context"
	"maps"
	"slices"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// WholeHistories implements config.Queries.
func (q Queries) WholeHistories(ctx context.Context, keys []config.Key, mostRows int, mostBytes int64) (config.Histories, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var sizes []struct{ Nid, Size int64 }
	err = historyOfKeys(db, keys).Select("nid, octet_length(content) AS size").Limit(mostRows + 1).Find(&sizes).Error
	if err := done(err); err != nil {
		return nil, err
	}
	nids := make([]int64, len(sizes))
	for i, row := range sizes {
		nids[i] = row.Nid
		mostBytes -= row.Size
	}
	if len(nids) > mostRows || mostBytes < 0 {
		return nil, nil
	}
	rows, err := q.HistoryRows(ctx, nids)
	if err != nil {
		return nil, err
	}
	histories := make(config.Histories, len(keys))
	for _, key := range keys {
		histories[key] = nil
	}
	for _, h := range rows {
		if own, isWanted := histories[h.Key]; isWanted {
			histories[h.Key] = append(own, h)
		}
	}
	for _, own := range histories {
		markSharedAmong(own, own)
		slices.Reverse(own)
	}
	return histories, nil
}

// historyOfKeys starts a query of the history of several keys. It can also select rows of other keys, such as those of another group.
func historyOfKeys(db *gorm.DB, keys []config.Key) *gorm.DB {
	tenants := make(map[string]bool)
	for _, key := range keys {
		for _, tenant := range TenantsOf(key.Namespace) {
			tenants[tenant] = true
		}
	}
	column, values := indexedNames(db, keys)
	return byKey.all(db).Where(column+" IN ? AND tenant_id IN ?", values, slices.Sorted(maps.Keys(tenants)))
}
