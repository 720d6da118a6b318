package storage

import (
	"database/sql"
	"fmt"
	"slices"

	"gorm.io/gorm"
)

// Find returns the rows of t that the query selects, in query order. It skips the columns listed in `without`. NULL
// becomes a zero value. Text that can't be decoded also becomes a zero value, because another program may have
// written it.
func Find[T any](query *gorm.DB, t *Table[T], without ...string) ([]*T, error) {
	return findIn(query.Table(t.Name), t, without...)
}

// findIn is Find for a query that names the table itself, for example with an index.
func findIn[T any](query *gorm.DB, t *Table[T], without ...string) ([]*T, error) {
	var columns []string
	for _, name := range Names(t.Columns) {
		if !slices.Contains(without, name) {
			columns = append(columns, name)
		}
	}
	hasInstant := t.Instant != nil && isExternal(query)
	if hasInstant {
		columns = append(columns, instantColumn)
	}
	found, err := query.Select(columns).Rows()
	if err != nil {
		return nil, err
	}
	defer func() { _ = found.Close() }()
	var all []*T
	into := make([]any, 0, len(columns))
	visit := func(name string, v any) {
		if name != "" && !slices.Contains(without, name) {
			into = append(into, scanned(v))
		}
	}
	for found.Next() {
		row := new(T)
		into = into[:0]
		t.Columns(row, visit)
		if hasInstant {
			t.InstantColumn(row, visit)
		}
		if err := found.Scan(into...); err != nil {
			return nil, fmt.Errorf("read %s: %w", t.Name, err)
		}
		all = append(all, row)
	}
	return all, found.Err()
}

// scanner is a function that implements sql.Scanner.
type scanner func(any) error

// Scan implements sql.Scanner.
func (s scanner) Scan(v any) error { return s(v) }

func nullable[T any](to *T) scanner {
	return func(v any) error {
		var n sql.Null[T]
		err := n.Scan(v)
		*to = n.V
		return err
	}
}

// scalar returns a scanner that stores a column's value in `to`, or the zero value for NULL. Unlike the function
// nullable, it allocates nothing if the driver's value already has the type T.
func scalar[T int64 | string](to *T) scanner {
	return func(v any) error {
		if same, ok := v.(T); ok || v == nil {
			*to = same
			return nil
		}
		return nullable(to)(v)
	}
}

// scanned returns the database/sql scan destination for a column's value.
func scanned(v any) any {
	switch v := v.(type) {
	case *int64:
		return scalar(v)
	case *uint64:
		return nullable(v)
	case *string:
		return scalar(v)
	case *Word:
		return nullable((*string)(v))
	case Coded:
		return scanner(func(text any) error {
			var s string
			err := nullable(&s)(text)
			_ = v.Decode(s)
			return err
		})
	case Document:
		return scanner(func(body any) error {
			var b []byte
			if err := nullable(&b)(body); err != nil {
				return err
			}
			return v.Unmarshal(b)
		})
	}
	return v // *Millis, *Instant, **string and *[]byte are scanned directly
}

// RowsAtATime is how many rows with their contents are read into memory at once.
const RowsAtATime = 500
