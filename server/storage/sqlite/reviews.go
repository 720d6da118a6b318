package sqlite

import (
	"context"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/storage"
)

var _ review.Contents = (*DB)(nil)

// RequestContent implements review.Contents.
func (i *DB) RequestContent(ctx context.Context, name string) ([]byte, error) {
	db, done, err := i.session(ctx, false)
	if err != nil {
		return nil, err
	}
	rows, err := storage.Find(db.Where("name = ?", name), &storage.WholeReviews)
	if err := done(err); err != nil || len(rows) == 0 {
		return nil, err
	}
	return rows[0].Stored, nil
}
