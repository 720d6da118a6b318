package sqldb

import (
	"context"
	"math"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// Load reads all in-memory state from one consistent snapshot. It calls `visit` for each row, as a change with only
// After set, then for the last config.Unrecorded if there is one, and finally for the counters.
// The returned index and revision are those of the last change in the snapshot.
// It blocks until everything is read or ctx ends. If the database can't be read, Load returns an
// Unavailable fault, and the caller must discard everything passed to `visit`. The fault has CodeLost if the
// database has lost its configurations.
func (m *DB) Load(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	loaded, err := m.load(ctx, visit, false)
	return loaded, m.readFault(ctx, err)
}

// LoadAll is Load with the history instead of a config.Unrecorded. It comes after the other rows, ordered by nid.
func (m *DB) LoadAll(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	loaded, err := m.load(ctx, visit, true)
	return loaded, m.readFault(ctx, err)
}

func (m *DB) load(ctx context.Context, visit func(journal.Change), history bool) (loaded storage.Loaded, err error) {
	err = m.snapshot(ctx, loading, func(t *transaction) error {
		if _, _, err := m.checkLoss(t.tx); err != nil {
			return err
		}
		loaded = storage.Loaded{Index: t.counted, Counters: config.Counters{Revision: t.counted}, Change: t.countedBy}
		t.parts = t.newParts()
		for _, p := range t.parts {
			if err := p.read(t.tx, visit); err != nil {
				return err
			}
		}
		rest := visitUnrecorded
		if history {
			rest = readHistory
		}
		if err := rest(t.tx, visit); err != nil {
			return err
		}
		visit(loaded.Counters)
		return nil
	})
	return loaded, err
}

// snapshot calls f with a read-only transaction on a consistent snapshot.
func (m *DB) snapshot(ctx context.Context, kind transactionKind, f func(t *transaction) error) error {
	seen := m.seen.Load()
	tx, done, err := m.session(ctx)
	if err != nil {
		return err
	}
	broken := true
	defer func() { done(broken) }()
	if err := m.begin(tx, kind); err != nil {
		return err
	}
	c, err := m.readCounter(tx, seen, false)
	if err == nil {
		err = f(c.transaction(tx, m, true))
	}
	broken = m.rollback(ctx, tx) != nil || kind == loading // which may have changed the timeouts of the session
	if err == nil {
		m.saw(c.Revision)
	}
	return err
}

// read implements the part interface.
func (p *configPart) read(tx *gorm.DB, visit func(journal.Change)) error {
	// Find the rows to hide first, so that all other rows can be passed to visit as soon as they are read.
	hidden, err := p.t.db.hiddenRows(tx, p.t.tenant, storage.ConfigTable.Name, "''")
	if err != nil {
		return err
	}
	err = eachRow(tx, &storage.ConfigTable, func(rows []*config.Entry) error {
		ids := make([]int64, len(rows))
		for i, e := range rows {
			ids[i] = e.ID
		}
		tags, err := storage.TagsOf(tx, ids)
		for _, e := range rows {
			if err == nil && !hidden[e.ID] {
				entryRow(e).derive()
				visit(config.EntryChange{After: storage.Normalize(e, tags[e.ID])})
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	if hidden, err = p.t.db.hiddenRows(tx, p.t.tenant, storage.GrayTable.Name, "gray_name"); err != nil {
		return err
	}
	err = eachRow(tx, &storage.GrayTable, func(rows []*config.Gray) error {
		for _, g := range rows {
			if !hidden[g.ID] {
				grayRow(g).derive()
				visit(config.GrayChange{After: storage.NormalizeGray(g)})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	// A row without a namespace would count as the quota of the cluster, which is in the other table.
	if err := p.quotas[0].read(tx.Where("tenant_id <> ''"), visit); err != nil {
		return err
	}
	return p.quotas[1].read(tx, visit)
}

func visitUnrecorded(tx *gorm.DB, visit func(journal.Change)) error {
	u, err := readUnrecorded(tx)
	if u.Revision != 0 {
		visit(u)
	}
	return err
}

func readHistory(tx *gorm.DB, visit func(journal.Change)) error {
	return eachRow(tx, &storage.HistoryTable, func(rows []*config.History) error {
		for _, h := range rows {
			h.Key.Namespace = storage.NamespaceOf(h.Key.Namespace)
			visit(config.HistoryAdded{Row: h})
		}
		return nil
	})
}

// eachRow passes all rows of a table with a numeric key to f, in batches.
func eachRow[T any](tx *gorm.DB, t *storage.Table[T], f func([]*T) error) error {
	for after := int64(math.MinInt64); ; {
		rows, err := storage.Find(tx.Where(t.Key[0]+" > ?", after).Order(t.Key[0]).Limit(storage.RowsAtATime), t)
		if err != nil || len(rows) == 0 {
			return err
		}
		if err := f(rows); err != nil || len(rows) < storage.RowsAtATime {
			return err
		}
		t.Columns(rows[len(rows)-1], func(name string, v any) {
			if name == t.Key[0] {
				after = *v.(*int64)
			}
		})
	}
}

// hiddenRows returns the ids of rows with an incomplete key, or shadowed by a preferred row with the same key (see
// storage.TenantOld). `tenant` is the tenant_id of new rows. `name` is the SQL expression for the canary release
// name, or an empty SQL string for config_info.
func (m *DB) hiddenRows(tx *gorm.DB, tenant, table, name string) (map[int64]bool, error) {
	var rows []struct {
		ID                        int64
		DataID, GroupID, TenantID string
		GrayName, SrcUser         string
		GmtModified               storage.Millis
	}
	// Select only names that have several rows in one namespace. There are few, unless Nacos 3 has copied all rows.
	err := tx.Raw("SELECT id, data_id, group_id, tenant_id, gmt_modified, coalesce(src_user, '') AS src_user, " + name + " AS gray_name FROM " + table +
		" JOIN (SELECT data_id, group_id FROM " + table + " GROUP BY data_id, group_id HAVING COUNT(*) > " + m.dialect.countPairs(namespaceColumn, name) + ") AS several " +
		"USING (data_id, group_id) WHERE tenant_id IS NOT NULL").Scan(&rows).Error
	if err != nil {
		return nil, err
	}
	var incomplete []int64
	if err := tx.Table(table).Where(incompleteKey).Pluck("id", &incomplete).Error; err != nil {
		return nil, err
	}
	hidden := make(map[int64]bool)
	for _, id := range incomplete {
		hidden[id] = true
	}
	type key struct{ namespace, data, group, name string }
	first := make(map[key]int)
	for i, r := range rows {
		k := key{storage.NamespaceOf(r.TenantID), r.DataID, r.GroupID, r.GrayName}
		j, ok := first[k]
		if !ok {
			first[k] = i
			continue
		}
		if preferred(tenant, form{r.TenantID, r.SrcUser, r.GmtModified, r.ID}, form{rows[j].TenantID, rows[j].SrcUser, rows[j].GmtModified, rows[j].ID}) < 0 {
			i, j = j, i
			first[k] = j
		}
		hidden[rows[i].ID] = true
	}
	return hidden, nil
}

// maxQueries is the maximum number of concurrent queries on this node.
const maxQueries = 64

// Queries returns the queries for lists and history. They see everything that this node has committed.
func (m *DB) Queries() config.Queries {
	slots := make(chan struct{}, maxQueries)
	return storage.Queries{Counts: new(storage.HistoryCounts), Session: func(ctx context.Context, _ bool) (*gorm.DB, func(error) error, error) {
		select {
		case slots <- struct{}{}:
		default:
			return nil, nil, fault.New(fault.Unavailable, "server limit match.")
		}
		ctx, cancel := context.WithTimeout(ctx, m.opts.ReadTimeout)
		done := func(err error) error {
			err = m.readFault(ctx, err)
			cancel()
			<-slots
			return err
		}
		return m.lists.WithContext(ctx), done, nil
	}}
}
