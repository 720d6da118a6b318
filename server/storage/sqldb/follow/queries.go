package follow

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

// Draft implements draft.Contents.
func (n *Node) Draft(ctx context.Context, user string, key resource.ConfigKey) (*draft.Draft, error) {
	return read(ctx, n, func(ctx context.Context, db *sqldb.DB) (*draft.Draft, error) {
		return db.Draft(ctx, user, key)
	})
}

// RequestContent implements review.Contents.
func (n *Node) RequestContent(ctx context.Context, name string) ([]byte, error) {
	return read(ctx, n, func(ctx context.Context, db *sqldb.DB) ([]byte, error) {
		return db.RequestContent(ctx, name)
	})
}

// TimelineContents implements timeline.Contents.
func (n *Node) TimelineContents(ctx context.Context, names []string) (map[string][]byte, error) {
	return read(ctx, n, func(ctx context.Context, db *sqldb.DB) (map[string][]byte, error) {
		return db.TimelineContents(ctx, names)
	})
}

// read calls f with the database, for as long as that answers.
func read[T any](ctx context.Context, n *Node, f func(context.Context, *sqldb.DB) (T, error)) (result T, err error) {
	db := n.db.Load()
	if db == nil {
		return result, n.absent()
	}
	query := func(ctx context.Context) (err error) {
		result, err = f(ctx, db)
		return err
	}
	err = n.silence.read(ctx, func(ctx context.Context) error { return n.whileAnswering(ctx, query) })
	return result, err
}

// absent returns the fault for queries that are made before the first connection to the database.
func (n *Node) absent() error {
	return fault.New(fault.Unavailable, "%s", n.State().Why)
}

// Queries returns the queries for lists and history. They read the database, so they see everything that this
// node has committed.
func (n *Node) Queries() config.Queries { return &queries{node: n} }

// queries forwards queries to the database once it is connected.
type queries struct{ node *Node }

// with calls f with the database's queries.
func with[T any](ctx context.Context, q *queries, f func(context.Context, config.Queries) (T, error)) (T, error) {
	return read(ctx, q.node, func(ctx context.Context, _ *sqldb.DB) (T, error) {
		return f(ctx, *q.node.queries.Load())
	})
}

// List implements config.Queries.
func (q *queries) List(ctx context.Context, f config.Filter) (config.Page[*config.Entry], error) {
	if err := q.node.lastHealth().contents; isLost(err) {
		return config.Page[*config.Entry]{}, err
	}
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.Page[*config.Entry], error) {
		return to.List(ctx, f)
	})
}

// History implements config.Queries.
func (q *queries) History(ctx context.Context, key config.Key, appName string, pageNo, pageSize int) (config.Page[*config.History], error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.Page[*config.History], error) {
		return to.History(ctx, key, appName, pageNo, pageSize)
	})
}

// HistoryRow implements config.Queries.
func (q *queries) HistoryRow(ctx context.Context, nid int64) (*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (*config.History, error) {
		return to.HistoryRow(ctx, nid)
	})
}

// HistoryRows implements config.Queries.
func (q *queries) HistoryRows(ctx context.Context, nids []int64) ([]*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]*config.History, error) {
		return to.HistoryRows(ctx, nids)
	})
}

// HistoryContents implements config.Queries.
func (q *queries) HistoryContents(ctx context.Context, nids []int64, maxSize int) ([]config.Revision, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]config.Revision, error) {
		return to.HistoryContents(ctx, nids, maxSize)
	})
}

// HistoryNextContents implements config.Queries.
func (q *queries) HistoryNextContents(ctx context.Context, rows []*config.History, maxSize int) ([]config.Revision, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]config.Revision, error) {
		return to.HistoryNextContents(ctx, rows, maxSize)
	})
}

// KeysWithHistory implements config.Queries.
func (q *queries) KeysWithHistory(ctx context.Context, keys []config.Key) (map[config.Key]bool, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (map[config.Key]bool, error) {
		return to.KeysWithHistory(ctx, keys)
	})
}

// KeysWithRemoval implements config.Queries.
func (q *queries) KeysWithRemoval(ctx context.Context, keys []config.Key, word string) (map[config.Key]bool, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (map[config.Key]bool, error) {
		return to.KeysWithRemoval(ctx, keys, word)
	})
}

// WholeHistories implements config.Queries.
func (q *queries) WholeHistories(ctx context.Context, keys []config.Key, mostRows int, mostBytes int64) (config.Histories, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.Histories, error) {
		return to.WholeHistories(ctx, keys, mostRows, mostBytes)
	})
}

// HistoryPrevious implements config.Queries.
func (q *queries) HistoryPrevious(ctx context.Context, configID int64) (*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (*config.History, error) {
		return to.HistoryPrevious(ctx, configID)
	})
}

// HistoryNext implements config.Queries.
func (q *queries) HistoryNext(ctx context.Context, row *config.History) (*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (*config.History, error) {
		return to.HistoryNext(ctx, row)
	})
}

// Revisions implements config.Queries.
func (q *queries) Revisions(ctx context.Context, key config.Key, before uint64, most int) ([]config.Revision, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]config.Revision, error) {
		return to.Revisions(ctx, key, before, most)
	})
}

// HistoryAt implements config.Queries.
func (q *queries) HistoryAt(ctx context.Context, key config.Key, grayName string, revision uint64) (row, next *config.History, err error) {
	_, err = with(ctx, q, func(ctx context.Context, to config.Queries) (_ struct{}, err error) {
		row, next, err = to.HistoryAt(ctx, key, grayName, revision)
		return struct{}{}, err
	})
	return row, next, err
}

// HistoryEnds implements config.Queries.
func (q *queries) HistoryEnds(ctx context.Context, key config.Key) ([]config.HistoryEnds, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]config.HistoryEnds, error) {
		return to.HistoryEnds(ctx, key)
	})
}

// HistoryOf implements config.Queries.
func (q *queries) HistoryOf(ctx context.Context, key config.Key, revision uint64) ([]*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]*config.History, error) {
		return to.HistoryOf(ctx, key, revision)
	})
}

// Removals implements config.Queries.
func (q *queries) Removals(ctx context.Context, key config.Key, since uint64, word string) ([]*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]*config.History, error) {
		return to.Removals(ctx, key, since, word)
	})
}

// HistoryHas implements config.Queries.
func (q *queries) HistoryHas(ctx context.Context, key config.Key, revision uint64) (bool, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (bool, error) {
		return to.HistoryHas(ctx, key, revision)
	})
}

// HistoryLinks implements config.Queries.
func (q *queries) HistoryLinks(ctx context.Context, key config.Key, grayName string) ([]config.HistoryLink, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]config.HistoryLink, error) {
		return to.HistoryLinks(ctx, key, grayName)
	})
}

// Deleted implements config.Queries.
func (q *queries) Deleted(ctx context.Context, f config.DeletedFilter, pageNo, pageSize int) (config.Page[*config.History], error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.Page[*config.History], error) {
		return to.Deleted(ctx, f, pageNo, pageSize)
	})
}

// Changes implements config.Queries.
func (q *queries) Changes(ctx context.Context, f config.ChangeFilter, most int) (config.Changes, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.Changes, error) {
		return to.Changes(ctx, f, most)
	})
}

// HistoryAfter implements config.Queries.
func (q *queries) HistoryAfter(ctx context.Context, nid int64, most int) ([]*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]*config.History, error) {
		return to.HistoryAfter(ctx, nid, most)
	})
}

// ChangesBetween implements config.Queries.
func (q *queries) ChangesBetween(ctx context.Context, first, last uint64, most int) ([]*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]*config.History, error) {
		return to.ChangesBetween(ctx, first, last, most)
	})
}

// LastChanges implements config.Queries.
func (q *queries) LastChanges(ctx context.Context, last uint64) ([]*config.History, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) ([]*config.History, error) {
		return to.LastChanges(ctx, last)
	})
}

// HistoryInClear implements config.Queries.
func (q *queries) HistoryInClear(ctx context.Context, nid int64) (rows []*config.History, upTo int64, err error) {
	_, err = with(ctx, q, func(ctx context.Context, to config.Queries) (_ struct{}, err error) {
		rows, upTo, err = to.HistoryInClear(ctx, nid)
		return struct{}{}, err
	})
	return rows, upTo, err
}

// HistoryAge implements config.Queries.
func (q *queries) HistoryAge(ctx context.Context) (age *clock.Age, newest int64, err error) {
	_, err = with(ctx, q, func(ctx context.Context, to config.Queries) (_ struct{}, err error) {
		age, newest, err = to.HistoryAge(ctx)
		return struct{}{}, err
	})
	return age, newest, err
}

// HistoryExpiry implements config.Queries.
func (q *queries) HistoryExpiry(ctx context.Context) (config.Expiry, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.Expiry, error) {
		return to.HistoryExpiry(ctx)
	})
}

// HistoryUntil implements config.Queries.
func (q *queries) HistoryUntil(ctx context.Context, ms int64) (nid, modifiedMs int64, err error) {
	_, err = with(ctx, q, func(ctx context.Context, to config.Queries) (_ struct{}, err error) {
		nid, modifiedMs, err = to.HistoryUntil(ctx, ms)
		return struct{}{}, err
	})
	return nid, modifiedMs, err
}

// HistoryExpired implements config.Queries.
func (q *queries) HistoryExpired(ctx context.Context, ms, nid int64) (config.ExpiredHistory, error) {
	return with(ctx, q, func(ctx context.Context, to config.Queries) (config.ExpiredHistory, error) {
		return to.HistoryExpired(ctx, ms, nid)
	})
}

// HistoryBetween implements config.Queries.
func (q *queries) HistoryBetween(ctx context.Context, fromMs, untilMs int64, f func(*config.History)) error {
	_, err := with(ctx, q, func(ctx context.Context, to config.Queries) (struct{}, error) {
		return struct{}{}, to.HistoryBetween(ctx, fromMs, untilMs, f)
	})
	return err
}

// LoadAll reads everything from the database, as sqldb.DB.LoadAll does.
func (n *Node) LoadAll(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	db := n.db.Load()
	if db == nil {
		return storage.Loaded{}, n.absent()
	}
	return db.LoadAll(ctx, visit)
}
