package storage

import (
	"context"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
)

// clearAtOnce and clearBytes limit the number of rows and the content size that one call of HistoryInClear returns.
const (
	clearAtOnce = 500
	clearBytes  = 1 << 20
)

// HistoryInClear implements config.Queries.
func (q Queries) HistoryInClear(ctx context.Context, nid int64) (rows []*config.History, upTo int64, err error) {
	db, done, err := q.Session(ctx, true)
	if err != nil {
		return nil, 0, err
	}
	err = db.Transaction(func(tx *gorm.DB) error {
		if err := tx.Model(&HistoryRow{}).Select("coalesce(max(nid), 0)").Scan(&upTo).Error; err != nil {
			return err
		}
		// Skip rows whose client data key is too long to store next to ours; see secret.MaxClientKey.
		var found []struct{ ID, Size int64 }
		err := tx.Table("his_config_info").Select("nid AS id, length(content) AS size").
			Where("nid > ? AND nid <= ? AND coalesce(encrypted_data_key, '') NOT LIKE ? AND length(coalesce(encrypted_data_key, '')) <= ?", nid, upTo, secret.Prefix+"%", secret.MaxClientKey).
			Order("nid").Limit(clearAtOnce).Find(&found).Error
		if err != nil || len(found) == 0 {
			return err
		}
		var nids []int64
		for size := int64(0); len(found) > len(nids) && (len(nids) == 0 || size < clearBytes); {
			size += found[len(nids)].Size
			nids = append(nids, found[len(nids)].ID)
		}
		upTo = nids[len(nids)-1]
		rows, err = Find(tx.Where("nid IN "+IDList(nids)).Order("nid"), &HistoryTable)
		return err
	})
	for _, h := range rows {
		h.Key.Namespace = NamespaceOf(h.Key.Namespace)
	}
	return rows, upTo, done(err)
}
