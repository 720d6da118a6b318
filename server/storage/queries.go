package storage

import (
	"context"
	"math"
	"slices"
	"strconv"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Queries implements config.Queries for both databases.
//
// Session returns a connection on which queries see all committed changes. `heavy` must be set for queries that may
// read every content. `done` releases the connection and converts the query's error for the caller.
type Queries struct {
	Session func(ctx context.Context, heavy bool) (db *gorm.DB, done func(error) error, err error)
	Counts  *HistoryCounts
}

// LookAhead is how many rows beyond a page are read. If there are fewer, the total is known without a
// separate count.
const LookAhead = 1000

// MaxIDs is the maximum number of ids in one filter.
const MaxIDs = 50_000

// List implements config.Queries. A PageSize of 0 returns everything.
func (q Queries) List(ctx context.Context, f config.Filter) (page config.Page[*config.Entry], err error) {
	page.Number, page.Size = max(f.PageNo, 1), f.PageSize
	if err := checkPattern(append([]string{f.Namespace, f.DataID, f.Group, f.Content}, f.Tags...)...); err != nil {
		return page, err
	}
	if err := checkTags(f); err != nil {
		return page, err
	}
	if len(f.IDs) > MaxIDs {
		return page, fault.New(fault.Invalid, "%d ids given, at most %d are allowed", len(f.IDs), MaxIDs)
	}
	db, done, err := q.Session(ctx, f.Content != "")
	if err != nil {
		return page, err
	}
	if isExternal(db) {
		if db, err = withTenants(db); err != nil {
			return page, done(err)
		}
	}
	// One transaction, so that page and total are consistent.
	err = db.Transaction(func(tx *gorm.DB) error {
		var ids []int64
		if ids, page.Total, err = pageOfIDs(tx, f, page.Number); err != nil {
			return err
		}
		page.Items, err = entriesOf(tx, ids, f.WithContent)
		return err
	})
	return page, done(err)
}

// pageOfIDs returns the ids on one page and the total number of matches.
func pageOfIDs(tx *gorm.DB, f config.Filter, number int) (ids []int64, total int, err error) {
	tenant, order, err := plan(tx, f)
	if err != nil {
		return nil, 0, err
	}
	filtered := func() *gorm.DB { return filter(tx.Table("config_info"), f, tenant) }
	if f.PageSize <= 0 {
		err = filtered().Order(order).Pluck("id", &ids).Error
		return ids, len(ids), err
	}
	return pageOf(filtered, "id", order, number, f.PageSize)
}

// pageOf runs the query built by `find`. It returns one column of the rows on the requested page, and the total
// number of results.
func pageOf(find func() *gorm.DB, column, order string, number, size int) (ids []int64, total int, err error) {
	size = min(size, math.MaxInt32)
	first := min(number-1, math.MaxInt32) * size
	if err := find().Order(order).Limit(size+LookAhead).Offset(first).Pluck(column, &ids).Error; err != nil {
		return nil, 0, err
	}
	if len(ids) < size+LookAhead && (len(ids) > 0 || first == 0) {
		total = first + len(ids)
	} else {
		var n int64
		if err := find().Count(&n).Error; err != nil {
			return nil, 0, err
		}
		total = int(n)
	}
	return ids[:min(len(ids), size)], total, nil
}

// plan returns the namespace column and the order for a list query. A plus sign before a column stops SQLite from
// using the column's index; plan adds one where the index would be slow.
func plan(tx *gorm.DB, f config.Filter) (tenant, order string, err error) {
	tenant, order = "tenant_id", "id"
	one := f.Namespace != "" && !f.NamespacePattern
	switch {
	case isExternal(tx):
	case f.DataID != "" && isExact(f.DataID, f.Exact):
		// Few configurations share a dataId, and dataId is the first column of the key index.
		tenant, order = "+tenant_id", "+id"
	case f.Content == "" && !one:
		// An index covers the filter. Sorting the matches is cheaper than reading the table in order, because
		// the table also contains the contents.
		order = "+id"
	case f.Content != "" && one && len(f.IDs) == 0:
		// Reading a row through the index takes twice as long as in a scan of the whole table. So don't use
		// the index if more than half of all rows match.
		var all, own int64
		if err = tx.Table("nacre_meta").Select("value").Where("name = ?", ConfigTable.Name+".rows").Row().Scan(&all); err != nil {
			return tenant, order, err
		}
		if err = tx.Table("config_info").Where("tenant_id = ?", f.Namespace).Count(&own).Error; err == nil && 2*own > all {
			tenant = "+tenant_id"
		}
	}
	return tenant, order, err
}

// filter restricts db to the configurations that match f. tenant is the namespace column.
func filter(db *gorm.DB, f config.Filter, tenant string) *gorm.DB {
	add := func(c condition) { db = db.Where(c.sql, c.args...) }
	switch {
	case isExternal(db):
		for _, c := range externalTenants(db, f) {
			add(c)
		}
	case f.Namespace != "":
		add(matches(db, tenant, f.Namespace, !f.NamespacePattern))
	}
	if f.DataID != "" {
		add(matches(db, "data_id", f.DataID, f.Exact))
	}
	if f.Group != "" {
		add(matches(db, "group_id", f.Group, f.Exact))
	}
	if f.AppName != "" {
		add(matches(db, "app_name", f.AppName, true))
	}
	if len(f.Types) > 0 {
		types := condition{"type IN ?", []any{f.Types}}
		if slices.Contains(f.Types, config.TypeText) { // rows without a type are text
			types.sql = "(type IN ? OR coalesce(type, '') = '')"
		}
		add(types)
	}
	if len(f.IDs) > 0 {
		add(condition{"id IN " + IDList(f.IDs), nil})
	}
	if len(f.Tags) > 0 {
		add(hasTag(db, f))
	}
	if f.Content != "" {
		add(contains(db, f.Content))
	}
	return db
}

// IDList returns ids as an SQL list, because there may be more ids than a statement can have arguments.
func IDList(ids []int64) string {
	b := make([]byte, 0, 2+8*len(ids))
	b = append(b, '(')
	for n, id := range ids {
		if n > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(b, id, 10)
	}
	return string(append(b, ')'))
}

// entriesOf returns the configurations with these ids and their tags, ordered by id.
func entriesOf(tx *gorm.DB, ids []int64, content bool) ([]*config.Entry, error) {
	const atOnce = 1000
	entries := make([]*config.Entry, 0, len(ids))
	for len(ids) > 0 {
		some := ids[:min(len(ids), atOnce)]
		ids = ids[min(len(ids), atOnce):]
		tags, err := TagsOf(tx, some)
		if err != nil {
			return nil, err
		}
		var without []string
		if !content {
			without = []string{"content"}
		}
		rows, err := Find(tx.Where("id IN "+IDList(some)).Order("id"), &ConfigTable, without...)
		if err != nil {
			return nil, err
		}
		for _, e := range rows {
			entries = append(entries, Normalize(e, tags[e.ID]))
		}
	}
	return entries, nil
}

// History implements config.Queries.
func (q Queries) History(ctx context.Context, key config.Key, appName string, pageNo, pageSize int) (config.Page[*config.History], error) {
	page := config.Page[*config.History]{Number: max(pageNo, 1), Size: pageSize}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return page, err
	}
	err = db.Transaction(func(tx *gorm.DB) error {
		rows := rangeOfKey(tx, key)
		if appName != "" {
			rows = rows.where("app_name = ?", appName)
		}
		if page.Total, err = q.Counts.count(tx, key, appName, rows); err != nil {
			return err
		}
		size := min(max(pageSize, 0), math.MaxInt32)
		nids, err := rows.page(min(page.Number-1, math.MaxInt32)*size, size)
		if len(nids) == 0 {
			return err
		}
		var found []HistoryRow
		err = tx.Where("nid IN " + IDList(nids)).Select(withInstant(tx, described)).Order("nid DESC").Find(&found).Error
		for n := range found {
			page.Items = append(page.Items, found[n].History())
		}
		return err
	})
	return page, done(err)
}

// HistoryRow implements config.Queries.
func (q Queries) HistoryRow(ctx context.Context, nid int64) (*config.History, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var row *config.History
	err = db.Transaction(func(tx *gorm.DB) error {
		if row, err = first(tx.Where("nid = ?", nid)); err != nil || row == nil {
			return err
		}
		return markShared(tx, row.Key, row)
	})
	return row, done(err)
}

// HistoryRows implements config.Queries.
func (q Queries) HistoryRows(ctx context.Context, nids []int64) ([]*config.History, error) {
	if len(nids) == 0 {
		return nil, nil
	}
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	rows, err := Find(db.Where("nid IN "+IDList(nids)).Order("nid"), &HistoryTable)
	for _, h := range rows {
		h.Key.Namespace = NamespaceOf(h.Key.Namespace)
	}
	return rows, done(err)
}

// HistoryNext implements config.Queries.
func (q Queries) HistoryNext(ctx context.Context, row *config.History) (*config.History, error) {
	return q.one(ctx, oldestRow, func(tx *gorm.DB) historyRange { return rangeAfter(tx, row) })
}

// HistoryPrevious implements config.Queries.
func (q Queries) HistoryPrevious(ctx context.Context, configID int64) (*config.History, error) {
	if configID <= 0 {
		return nil, nil // all history rows for inserts have id 0
	}
	return q.one(ctx, newestRow, func(tx *gorm.DB) historyRange {
		key, ok := keyOf(tx, configID)
		if !ok {
			// The last history row of a deleted configuration is the one for its deletion. Such rows have
			// their own index.
			return historyRange{byRemovedID.all(tx).Where("id = ? AND op_type = 'D'", configID)}
		}
		return rangeOfKey(tx, key).where("id = ?", configID)
	})
}

// keyOf returns the key of the configuration or canary release with this id.
func keyOf(db *gorm.DB, id int64) (config.Key, bool) {
	fresh := db.Session(&gorm.Session{NewDB: true})
	for _, table := range []string{"config_info", "config_info_gray"} {
		var rows []struct{ DataID, GroupID, TenantID string }
		err := fresh.Table(table).Select("data_id", "group_id", "tenant_id").Where("id = ?", id).Limit(1).Find(&rows).Error
		if err != nil {
			_ = db.AddError(err)
			return config.Key{}, false
		}
		if len(rows) > 0 {
			return config.Key{DataID: rows[0].DataID, Group: rows[0].GroupID, Namespace: NamespaceOf(rows[0].TenantID)}, true
		}
	}
	return config.Key{}, false
}

// one returns the first history row, with its content, from the query built by `find`.
func (q Queries) one(ctx context.Context, order rowOrder, find func(*gorm.DB) historyRange) (*config.History, error) {
	db, done, err := q.Session(ctx, false)
	if err != nil {
		return nil, err
	}
	var row *config.History
	err = db.Transaction(func(tx *gorm.DB) error {
		row, err = find(tx).first(order)
		return err
	})
	return row, done(err)
}
