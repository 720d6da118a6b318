package sqlite

import (
	"bufio"
	"context"
	"database/sql/driver"
	"fmt"
	"io"
	"strconv"
)

// Dump writes all tables to w as sorted text, one row per line, so equal databases give equal output. It
// includes all writes that were queued before the call.
func (i *DB) Dump(ctx context.Context, w io.Writer) error {
	if err := i.waitForHanded(ctx); err != nil {
		return err
	}
	i.gate.RLock()
	defer i.gate.RUnlock()
	c, err := openConn(connector{i.cfg.Path, i.cfg.VFS, modeRead})
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if err := c.exec("BEGIN"); err != nil {
		return damage(i.cfg.Path, err)
	}
	b := bufio.NewWriter(w)
	var line []byte
	dump := func(table, columns, order string) error {
		return c.query(ctx, "SELECT "+columns+" FROM "+table+" ORDER BY "+order, func(row []driver.Value) error {
			line = append(line[:0], table...)
			for _, v := range row {
				line = appendValue(append(line, ' '), v)
			}
			_, err := b.Write(append(line, '\n'))
			return err
		})
	}
	for _, p := range parts() {
		columns, order := p.dump()
		if err := dump(p.title(), columns, order); err != nil {
			return damage(i.cfg.Path, err)
		}
	}
	if err := dump("nacre_meta", "*", "name"); err != nil {
		return damage(i.cfg.Path, err)
	}
	return b.Flush()
}

func appendValue(b []byte, v driver.Value) []byte {
	switch v := v.(type) {
	case nil:
		return append(b, "NULL"...)
	case int64:
		return strconv.AppendInt(b, v, 10)
	case string:
		return strconv.AppendQuote(b, v)
	case []byte:
		return strconv.AppendQuote(b, string(v))
	}
	return fmt.Append(b, v)
}
