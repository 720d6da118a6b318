package sqldb

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/storage"
)

const (
	// keysAtOnce is the maximum number of keys in one locking query.
	keysAtOnce = 1024
	// rowsAtOnce is the maximum number of rows that one statement writes. batchBytes limits it, too.
	rowsAtOnce = 500
	// maxBatchBytes is the highest batchBytes.
	maxBatchBytes = 4 << 20
)

// argument converts a column's value to a statement argument.
func argument(v any) (any, error) {
	switch v := v.(type) {
	case *int64:
		return *v, nil
	case *uint64:
		return *v, nil
	case *storage.Millis:
		return time.UnixMilli(int64(*v)), nil
	case *storage.Instant:
		return v.ModifiedMs, nil
	case *string:
		return *v, nil
	case *storage.Word:
		return string(*v), nil
	case **string:
		if *v == nil {
			return nil, nil
		}
		return **v, nil
	case storage.Coded:
		return v.Encode(), nil
	case *[]byte:
		return notNull(*v), nil
	case storage.Document:
		return v.Marshal()
	}
	return nil, fmt.Errorf("unexpected column type %T", v)
}

func notNull(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// upsert says that an INSERT updates the columns in `set` of a row that has the same values in the unique key.
type upsert struct{ key, set []string }

// insertRows inserts rows in statements of limited size. Without an upsert, an existing row is an error.
func insertRows[T any](t *transaction, table *storage.Table[T], rows []*T, update *upsert) error {
	columns := slices.Concat(storage.Names(table.Hashes), storage.Names(table.Columns), storage.Names(table.Rest),
		storage.Names(table.InstantColumn))
	head := "INSERT INTO " + table.Name + " (" + strings.Join(columns, ",") + ") VALUES "
	tail := ""
	if update != nil {
		tail = t.db.dialect.upsert(update.key, update.set)
	}
	for len(rows) > 0 {
		var tuples []string
		var args []any
		size := 0
		for _, row := range rows[:min(len(rows), rowsAtOnce)] {
			v, err := valuesOf(table, row)
			if err != nil {
				return err
			}
			size += v.size
			if len(tuples) > 0 && size > t.db.batchBytes {
				break
			}
			tuples = append(tuples, "("+strings.Join(v.marks, ",")+")")
			args = append(args, v.args...)
		}
		if err := t.exec(head+strings.Join(tuples, ",")+tail, args...); err != nil {
			return err
		}
		rows = rows[len(tuples):]
	}
	return nil
}

// values is a row of an INSERT.
type values struct {
	marks []string // the SQL for each column
	args  []any
	size  int // of the contents, in bytes
}

// valuesOf returns a row for an INSERT. The database assigns a numeric key that is 0.
func valuesOf[T any](table *storage.Table[T], row *T) (v values, failed error) {
	eachColumn(table, row, func(name string, value any) {
		arg, err := argument(value)
		failed = cmp.Or(failed, err)
		if id, ok := arg.(int64); ok && id == 0 && name == table.Key[0] {
			v.marks = append(v.marks, "DEFAULT")
			return
		}
		if b, ok := arg.([]byte); ok {
			v.size += len(b)
		}
		v.marks = append(v.marks, "?")
		v.args = append(v.args, arg)
	})
	return v, failed
}

// eachColumn visits all columns that a row has in the database.
func eachColumn[T any](table *storage.Table[T], row *T, visit storage.Column) {
	for _, list := range []func(*T, storage.Column){table.Hashes, table.Columns, table.Rest, table.InstantColumn} {
		if list == nil {
			continue
		}
		list(row, func(name string, value any) {
			if name != "" {
				visit(name, value)
			}
		})
	}
}

// changing returns the columns that an update sets. These are all columns except the key columns and the
// excluded ones.
func changing[T any](t *storage.Table[T], excluded ...string) (all []string) {
	for _, c := range slices.Concat(storage.Names(t.Columns), storage.Names(t.Rest)) {
		if !slices.Contains(t.Key, c) && !slices.Contains(excluded, c) {
			all = append(all, c)
		}
	}
	return all
}

// exec executes a statement without GORM's processing.
func (t *transaction) exec(query string, args ...any) error {
	_, err := t.tx.Statement.ConnPool.ExecContext(t.tx.Statement.Context, query, args...)
	return err
}

// deleteRows deletes the rows whose column has one of these values.
func (t *transaction) deleteRows(table, column string, values []any) error {
	for part := range slices.Chunk(values, rowsAtOnce) {
		if err := t.tx.Exec("DELETE FROM "+table+" WHERE "+column+" IN ?", part).Error; err != nil {
			return err
		}
	}
	return nil
}

// table is a database table with the rows that a transaction has loaded and changed.
type table[T any] struct {
	*storage.Table[T]
	// only is an SQL condition that ends with AND. It excludes rows that other programs store in the same
	// table.
	only string
	// within lists the columns that the unique key has besides that of id.
	within []string
	// hasNames means that the collation may treat two keys as equal. A new row then must fail, and not replace the other one.
	hasNames bool
	// set lists the columns that an update sets.
	set     []string
	wanted  map[string]any // ids of the rows to load, keyed and ordered by their text form
	found   map[storage.LogKey]*T
	changed storage.Pairs[string, T]
}

func tableOf[T any](t *storage.Table[T], fixed ...string) table[T] {
	return table[T]{Table: t, set: changing(t, fixed...), wanted: make(map[string]any), found: make(map[storage.LogKey]*T)}
}

// id returns the column and value that identify a row: the hash of its key or, without a hash, the first text
// column.
func (s *table[T]) id(row *T) (column string, id any) {
	list := s.Hashes
	if list == nil {
		list = s.Columns
	}
	list(row, func(name string, v any) {
		if column != "" || name == "" {
			return
		}
		switch v := v.(type) {
		case *string:
			column, id = name, *v
		case *storage.Word:
			column, id = name, string(*v)
		case *[]byte:
			column, id = name, *v
		}
	})
	return column, id
}

// upsert returns how to write a row that may exist.
func (s *table[T]) upsert() *upsert {
	column, _ := s.id(new(T))
	return &upsert{append([]string{column}, s.within...), s.set}
}

// want marks the database row that has this row's key for loading.
func (s *table[T]) want(row *T) {
	_, id := s.id(row)
	s.wanted[fmt.Sprintf("%s", id)] = id
}

// wantLogged implements logged.
func (s *table[T]) wantLogged(k storage.LogKey) bool {
	row, ok := s.Logged(k)
	if ok {
		s.want(row)
	}
	return ok
}

// logKey implements logged.
func (s *table[T]) logKey(c journal.Change) (k storage.LogKey, ok bool) {
	before, after, ok := s.Rows(c)
	if ok {
		k = s.Log(cmp.Or(after, before))
	}
	return k, ok
}

// present implements logged.
func (s *table[T]) present(k storage.LogKey) journal.Change {
	if row := s.found[k]; row != nil {
		return s.Change(nil, row)
	}
	row, _ := s.Logged(k)
	return s.Change(row, nil)
}

// loadWanted loads the marked rows, in the order of their ids.
func (s *table[T]) loadWanted(t *transaction, into journal.Domain) error {
	column, _ := s.id(new(T))
	for part := range slices.Chunk(slices.Sorted(maps.Keys(s.wanted)), keysAtOnce) {
		ids := make([]any, len(part))
		for i, id := range part {
			ids[i] = s.wanted[id]
		}
		if err := s.loadRows(t.rows().Where(s.only+column+" IN ?", ids).Order(column), into); err != nil {
			return err
		}
	}
	return nil
}

// loadRows loads the rows that query finds.
func (s *table[T]) loadRows(query *gorm.DB, into journal.Domain) error {
	rows, err := storage.Find(query, s.Table)
	if err != nil {
		return err
	}
	for _, row := range rows {
		s.hold(row, into)
	}
	return nil
}

// hold adds a row to the state, unless it is already there.
func (s *table[T]) hold(row *T, into journal.Domain) {
	if k := s.Log(row); s.found[k] == nil {
		s.found[k] = row
		into.Load(s.Change(nil, row))
	}
}

// add collects a change. If a row changes several times, only its first and last state are kept.
func (s *table[T]) add(c journal.Change) (bool, error) {
	before, after, ok := s.Rows(c)
	if ok {
		k := s.Log(cmp.Or(after, before))
		s.changed.Add(strings.Join(k[:], "\x00"), before, after)
	}
	return ok, nil
}

// flush implements the part interface.
func (s *table[T]) flush(t *transaction) error {
	var gone []any
	var rows, fresh []*T
	column := ""
	_ = storage.Sorted(&s.changed, func(_ string, p *storage.Pair[T]) error {
		switch {
		case p.After == nil:
			var id any
			column, id = s.id(p.Before)
			gone = append(gone, id)
		case p.Before == nil && s.hasNames:
			fresh = append(fresh, p.After)
		default:
			rows = append(rows, p.After)
		}
		return nil // this callback never returns an error
	})
	s.changed.Reset()
	if err := t.deleteRows(s.Name, s.only+column, gone); err != nil {
		return err
	}
	if err := insertRows(t, s.Table, fresh, nil); err != nil {
		return err
	}
	return insertRows(t, s.Table, rows, s.upsert())
}

// read implements the part interface.
func (s *table[T]) read(tx *gorm.DB, visit func(journal.Change)) error {
	column, _ := s.id(new(T))
	rows, err := storage.Find(tx.Order(column), s.Table)
	for _, row := range rows {
		visit(s.Change(nil, row))
	}
	return err
}
