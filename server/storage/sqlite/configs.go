package sqlite

import (
	"context"
	"database/sql/driver"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage"
)

// contents is the table of configurations or canary releases, whose rows change often. Updates omit columns
// that can't have changed, so that the indexes on these columns aren't written.
type contents[T any] struct {
	described[T]
	changed storage.Pairs[int64, T]
	row     func(*T) row
	update  statement
	// relist is like `update`, but also sets the columns that list queries filter on. `relisted` reports whether a
	// change affects such a column. It is nil for a table without such columns.
	relist   statement
	relisted func(before, after *T) bool
}

// row has a row's id, creation time and revision.
type row struct {
	id, createdMs int64
	revision      uint64
}

// newContents returns a table whose key is the id column. `fixed` names the columns that never change, and `listed`
// names the columns that list queries filter on.
func newContents[T any](t storage.Table[T], of func(*T) row, fixed, listed []string, relisted func(before, after *T) bool) *contents[T] {
	c := &contents[T]{described: describe(t), row: of, relisted: relisted}
	fixed = append(fixed, "id")
	c.update, c.relist = c.setting(append(fixed, listed...)), c.setting(fixed)
	return c
}

// setting returns an UPDATE statement that sets all columns except those in `but`.
func (c *contents[T]) setting(but []string) statement {
	s := statement{binds: make([]bool, len(c.all))}
	var set []string
	for i, name := range c.all {
		if s.binds[i] = !slices.Contains(but, name); s.binds[i] {
			set = append(set, name+"=?")
		}
	}
	s.text = "UPDATE " + c.Name + " SET " + strings.Join(set, ",") + " WHERE id=?"
	return s
}

// add implements the part interface.
func (c *contents[T]) add(change journal.Change, m *meta) bool {
	before, after, ok := c.Rows(change)
	if !ok {
		return false
	}
	of := before
	if after != nil {
		of = after
		m.sawRevision(c.row(after).revision)
	}
	id := c.row(of).id
	m.sawID(id)
	c.changed.Add(id, before, after)
	return true
}

// reset implements the part interface.
func (c *contents[T]) reset() { c.changed.Reset() }

// write implements the part interface.
func (c *contents[T]) write(w *writer, t *total) error {
	// Delete first: a key may have been created again with another id.
	err := storage.Sorted(&c.changed, func(_ int64, p *storage.Pair[T]) error {
		if p.After != nil {
			return nil
		}
		t.remove(c.sum(&w.sum, c.stored(p.Before)))
		return c.remove(w, p.Before)
	})
	if err != nil {
		return err
	}
	return storage.Sorted(&c.changed, func(id int64, p *storage.Pair[T]) error {
		if p.After == nil {
			return nil
		}
		how := c.put
		if p.Before != nil {
			t.remove(c.sum(&w.sum, c.stored(p.Before)))
			switch {
			// An imported row replaced the old one. An update can't change the creation time, so delete and
			// insert.
			case c.row(p.Before).createdMs != c.row(p.After).createdMs:
				if err := c.remove(w, p.Before); err != nil {
					return err
				}
			case c.relisted != nil && c.relisted(p.Before, p.After):
				how = c.relist
			default:
				how = c.update
			}
		}
		after := c.stored(p.After)
		sum := c.sum(&w.sum, after)
		t.add(sum)
		w.rows++
		s, err := w.begin(how)
		if err != nil {
			return err
		}
		c.bind(s, &w.sum, after, sum)
		if how.binds != nil {
			s.int(id)
		}
		if err := s.run(context.Background(), nil); err != nil {
			return fmt.Errorf("%s row %d: %w", c.Name, id, err)
		}
		return nil
	})
}

// load implements the part interface.
func (c *contents[T]) load(l *loader, visit func(journal.Change)) error {
	return readRows(l, &c.described, false, func(row *T) string {
		visit(c.Change(nil, row))
		return ""
	})
}

// configurations is the table of configurations, whose tags are in another table.
type configurations struct{ *contents[config.Entry] }

// load implements the part interface.
func (c configurations) load(l *loader, visit func(journal.Change)) error {
	return readRows(l, &c.described, false, func(e *config.Entry) string {
		e.Tags = l.tagged[e.ID]
		visit(c.Change(nil, e))
		return ""
	})
}

// tags is the table of tags, which change together with their configurations.
type tags struct {
	described[storage.TagRow]
	of *contents[config.Entry]
}

// add implements the part interface.
func (*tags) add(journal.Change, *meta) bool { return false }

// reset implements the part interface.
func (*tags) reset() {}

// write implements the part interface.
func (g *tags) write(w *writer, t *total) error {
	return storage.Sorted(&g.of.changed, func(_ int64, p *storage.Pair[config.Entry]) error {
		if p.Before != nil && p.After != nil && slices.Equal(p.Before.Tags, p.After.Tags) {
			return nil
		}
		had, has := storage.TagRows(p.Before), storage.TagRows(p.After)
		if len(has) > storage.MaxTags {
			return fmt.Errorf("%s has %d tags, more than the database can store", p.After.Key, len(has))
		}
		for i := range had {
			t.remove(g.sum(&w.sum, &had[i]))
			if err := g.remove(w, &had[i]); err != nil {
				return err
			}
		}
		for i := range has {
			sum := g.sum(&w.sum, &has[i])
			t.add(sum)
			w.rows++
			s, err := w.begin(g.put)
			if err != nil {
				return err
			}
			g.bind(s, &w.sum, &has[i], sum)
			if err := s.run(context.Background(), nil); err != nil {
				return fmt.Errorf("%s row %d: %w", g.Name, has[i].NID, err)
			}
		}
		return nil
	})
}

// load implements part. It saves the tags for the configurations table, which is loaded next.
func (g *tags) load(l *loader, _ func(journal.Change)) error {
	return readRows(l, &g.described, false, func(r *storage.TagRow) string {
		l.tagged[r.ID] = append(l.tagged[r.ID], r.TagName)
		return ""
	})
}

// history is the table of earlier contents. Each publish adds a row, and old rows are trimmed.
type history struct {
	described[config.History]
	many  statement
	steps []storage.HistoryStep
}

const (
	// historyAtOnce is how many rows one statement inserts.
	historyAtOnce = 32
	// historyAloneBytes is the content size above which a row is inserted by itself.
	historyAloneBytes = 256 << 10
)

func newHistory() *history {
	h := &history{described: describe(storage.HistoryTable)}
	h.many.text = h.insert(historyAtOnce)
	return h
}

// add implements the part interface.
func (h *history) add(c journal.Change, m *meta) bool {
	switch c := c.(type) {
	case config.HistoryAdded:
		m.sawRevision(c.Row.Revision)
		m.sawHistory(c.Row.NID)
		h.steps = append(h.steps, storage.HistoryStep{Row: c.Row})
	case config.HistorySealed:
		h.steps = append(h.steps, storage.HistoryStep{Sealed: c.Row})
	case config.HistoryTrimmed:
		h.steps = append(h.steps, storage.HistoryStep{Trim: &c})
		if c.Age != nil {
			m.age = *c.Age
		}
	default:
		return false
	}
	return true
}

// reset implements the part interface.
func (h *history) reset() {
	clear(h.steps)
	h.steps = h.steps[:0]
}

// due implements the part interface.
func (h *history) due(p purpose) bool { return p != forMemory }

// load implements the part interface.
func (h *history) load(l *loader, visit func(journal.Change)) error {
	return readRows(l, &h.described, false, func(row *config.History) string {
		visit(h.Change(nil, row))
		return ""
	})
}

// write implements the part interface.
func (h *history) write(w *writer, t *total) error {
	var rows []*config.History
	for _, step := range h.steps {
		if step.Row != nil {
			step.Row = h.stored(step.Row)
		}
		if step.Row != nil && len(step.Row.Content) > historyAloneBytes {
			// SQLite copies bound values, so insert large contents one by one. Rows may be inserted out of
			// order, because nid determines the order of the history.
			if err := h.each(w, t, []*config.History{step.Row}); err != nil {
				return err
			}
			continue
		}
		if step.Row != nil {
			if rows = append(rows, step.Row); len(rows) == historyAtOnce {
				if err := h.at(w, t, h.many, rows); err != nil {
					return err
				}
				rows = rows[:0]
			}
			continue
		}
		if err := h.each(w, t, rows); err != nil {
			return err
		}
		rows = rows[:0]
		var err error
		if step.Sealed != nil {
			err = h.seal(w, t, step.Sealed)
		} else {
			err = h.trim(w, t, step.Trim)
		}
		if err != nil {
			return err
		}
	}
	return h.each(w, t, rows)
}

// each inserts rows one by one.
func (h *history) each(w *writer, t *total, rows []*config.History) error {
	for i := range rows {
		if err := h.at(w, t, h.put, rows[i:i+1]); err != nil {
			return err
		}
	}
	return nil
}

// at inserts rows with one statement.
func (h *history) at(w *writer, t *total, how statement, rows []*config.History) error {
	s, err := w.begin(how)
	if err != nil {
		return err
	}
	for _, row := range rows {
		sum := h.sum(&w.sum, row)
		t.add(sum)
		h.bind(s, &w.sum, row, sum)
	}
	w.rows += int64(len(rows))
	if err := s.run(context.Background(), nil); err != nil {
		return fmt.Errorf("%s row %d: %w", h.Name, rows[0].NID, err)
	}
	return nil
}

// oldestHistory selects the rows that a trim deletes: those modified before a time, oldest first.
const oldestHistory = "FROM his_config_info WHERE gmt_modified < ? ORDER BY gmt_modified, nid LIMIT ?"

func (h *history) trim(w *writer, t *total, c *config.HistoryTrimmed) error {
	for _, nid := range c.NIDs {
		if err := h.deleteRows(w, t, "FROM his_config_info WHERE nid = ?", nid); err != nil {
			return err
		}
	}
	if c.Expiry != nil {
		if err := storage.EachExpiry(c.Expiry, w.putMeta); err != nil {
			return err
		}
	}
	return h.deleteRows(w, t, oldestHistory, c.BeforeMs, c.Limit)
}

// deleteRows deletes the rows that a query selects. `from` is the query without its SELECT clause.
func (h *history) deleteRows(w *writer, t *total, from string, args ...driver.Value) error {
	err := w.query(context.Background(), "SELECT row_sum "+from, func(row []driver.Value) error {
		sum, _ := row[0].(int64)
		t.remove(uint64(sum))
		w.rows++
		return nil
	}, args...)
	if err != nil {
		return err
	}
	return w.exec("DELETE FROM his_config_info WHERE nid IN (SELECT nid "+from+")", args...)
}

// seal replaces the content of a row by its encrypted form. A row that was trimmed meanwhile is skipped.
func (h *history) seal(w *writer, t *total, row *config.History) error {
	found := false
	err := w.query(context.Background(), "SELECT row_sum FROM his_config_info WHERE nid = ?", func(values []driver.Value) error {
		sum, _ := values[0].(int64)
		t.remove(uint64(sum))
		found = true
		return nil
	}, row.NID)
	if err != nil || !found {
		return err
	}
	sum := h.sum(&w.sum, row)
	t.add(sum)
	w.rows++
	return w.exec("UPDATE his_config_info SET content = ?, encrypted_data_key = ?, row_sum = ? WHERE nid = ?", row.Content, row.EncryptedDataKey, int64(sum), row.NID)
}

type capacities struct{ *rows[config.Capacity] }

func newCapacities(t storage.Table[config.Capacity]) capacities { return capacities{newRows(t)} }

// add implements the part interface.
func (c capacities) add(change journal.Change, m *meta) bool {
	if !c.rows.add(change, m) {
		return false
	}
	m.sawRevision(m.counters.Revision + 1) // the rows have no revision, but the change used one
	m.sawID(change.(config.CapacityChange).After.ID)
	return true
}

// drafts is the table of drafts. Load reads it without the contents, which are not in memory, so
// VerifyHistory reads it again to check them.
type drafts struct{ *rows[storage.DraftRow] }

// due implements the part interface.
func (drafts) due(purpose) bool { return true }

// load implements the part interface.
func (d drafts) load(l *loader, visit func(journal.Change)) error {
	if l.purpose != forCheck {
		return d.rows.load(l, visit)
	}
	return readRows(l, &d.described, true, func(r *storage.DraftRow) string {
		if r.Full.DataKey == "" && r.Full.Digest() != r.Digest || secret.Size(r.Full.DataKey, int64(len(r.Full.Content))) != r.Size {
			return "the draft's digest does not match"
		}
		return ""
	})
}
