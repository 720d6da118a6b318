package sqlite

import (
	"context"
	"database/sql/driver"
	"fmt"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// meta is the content of nacre_meta, the database's own metadata, which every transaction updates.
type meta struct {
	index    uint64
	counters config.Counters
	totals   [maxTables]total // in the same order as parts()
	// age is the recorded age of the history. It is zero until a node has recorded it.
	age clock.Age
}

// maxTables is an upper bound for the number of tables.
const maxTables = 32

func newMeta() meta { return meta{counters: config.Counters{NextID: 1, NextHistory: 1}} }

// each calls f with every name and value, in a fixed order.
func (m *meta) each(f func(name string, value int64)) {
	f("applied_index", int64(m.index))
	f("revision", int64(m.counters.Revision))
	f("next_id", m.counters.NextID)
	f("next_history", m.counters.NextHistory)
	for t, name := range tableNames {
		f(name+".rows", m.totals[t].rows)
		f(name+".sum", int64(m.totals[t].sum))
	}
}

func (m *meta) set(values map[string]int64) {
	m.index = uint64(values["applied_index"])
	m.counters = config.Counters{Revision: uint64(values["revision"]), NextID: values["next_id"], NextHistory: values["next_history"]}
	for t, name := range tableNames {
		m.totals[t] = total{rows: values[name+".rows"], sum: uint64(values[name+".sum"])}
	}
	_ = storage.EachAge(&m.age, func(name string, value *int64) error {
		*value = values[name]
		return nil
	})
}

// The saw* methods advance the counters to account for a row's values. They never lower a counter, because ids are
// never reused.
func (m *meta) sawRevision(r uint64) { m.counters.Revision = max(m.counters.Revision, r) }
func (m *meta) sawID(id int64)       { m.counters.NextID = max(m.counters.NextID, id+1) }
func (m *meta) sawHistory(nid int64) { m.counters.NextHistory = max(m.counters.NextHistory, nid+1) }

// readMeta reads nacre_meta. It returns a *CorruptError if a value is missing or doesn't match its checksum.
func readMeta(path string, db *conn) (meta, error) {
	m := newMeta()
	values := make(map[string]int64)
	var s storage.Checksum
	err := db.query(context.Background(), "SELECT name, value, row_sum FROM nacre_meta", func(row []driver.Value) error {
		name, _ := row[0].(string)
		value, _ := row[1].(int64)
		if sum, ok := row[2].(int64); !ok || int64(metaSum(&s, name, value)) != sum {
			return &CorruptError{Path: path, Table: "nacre_meta", What: fmt.Sprintf("the checksum of the value %q does not match", name)}
		}
		values[name] = value
		return nil
	})
	if err != nil {
		return m, damage(path, err)
	}
	m.each(func(name string, _ int64) {
		if _, ok := values[name]; !ok && err == nil {
			err = &CorruptError{Path: path, Table: "nacre_meta", What: fmt.Sprintf("the value %q is missing", name)}
		}
	})
	if err != nil {
		return m, err
	}
	m.set(values)
	return m, nil
}

// create writes the values of an empty database.
func (m *meta) create(db *conn) error {
	var s storage.Checksum
	var err error
	m.each(func(name string, value int64) {
		if err == nil {
			err = db.exec("INSERT OR REPLACE INTO nacre_meta (name, value, row_sum) VALUES (?,?,?)", name, value, int64(metaSum(&s, name, value)))
		}
	})
	return err
}

// total is the number of rows in a table and the wrapping sum of their checksums. It can be updated row by
// row, and differs for tables with different rows.
type total struct {
	rows int64
	sum  uint64
}

func (t *total) add(sum uint64)    { t.rows++; t.sum += sum }
func (t *total) remove(sum uint64) { t.rows--; t.sum -= sum }

// metaSum returns the checksum of a row of nacre_meta.
func metaSum(s *storage.Checksum, name string, value int64) uint64 {
	s.Begin()
	s.Text(name)
	s.Int(value)
	return s.End(nil)
}
