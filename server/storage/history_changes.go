package storage

// These queries read the history in the order of the feed; see config.Position.

import (
	"context"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// AllRows is the limit of a query that has none.
const AllRows = -1

// changesIn selects the changes with revisions from `first` to `last`.
func changesIn(tx *gorm.DB, first, last uint64) *gorm.DB {
	return byRevision.all(tx).
		Where("revision >= ? AND revision <= ?", max(first, 1), last).
		Where("(ext_info IS NULL OR ext_info NOT LIKE ?)", "%"+config.ImportMark)
}

// ChangesBetween is config.Queries.ChangesBetween within a transaction.
func ChangesBetween(tx *gorm.DB, first, last uint64, most int) ([]*config.History, error) {
	rows, err := findIn(changesIn(tx, first, last).Order("revision, nid").Limit(most), &HistoryTable, "content")
	for _, h := range rows {
		h.Key.Namespace = NamespaceOf(h.Key.Namespace)
	}
	return rows, err
}

// ChangesBetween implements config.Queries.
func (q Queries) ChangesBetween(ctx context.Context, first, last uint64, most int) ([]*config.History, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	rows, err := ChangesBetween(db, first, last, most)
	return rows, done(err)
}

// LastChanges implements config.Queries.
func (q Queries) LastChanges(ctx context.Context, last uint64) (rows []*config.History, _ error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var found []uint64
	err = changesIn(db, 0, last).Order("revision DESC").Limit(1).Pluck("revision", &found).Error
	if len(found) > 0 {
		rows, err = ChangesBetween(db, found[0], found[0], AllRows)
	}
	return rows, done(err)
}
