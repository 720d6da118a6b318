package sqlite

import (
	"errors"
	"fmt"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/storage"
)

// writer writes batches on the only connection that may write.
type writer struct {
	*conn
	meta  meta // as committed
	next  meta // including the current batch
	sum   storage.Checksum
	parts []part
	rows  int64 // number of rows that the current batch should change
}

// write writes the groups in one transaction. After an error, none of them is written.
func (w *writer) write(groups []group) error {
	err := w.stage(groups)
	if err == nil {
		err = w.exec("COMMIT")
	}
	if err != nil {
		return w.rollback(err)
	}
	w.meta = w.next
	w.reset()
	return nil
}

// rollback ends the transaction, if there is one, and returns err together with its own error.
func (w *writer) rollback(err error) error {
	if rollback := w.exec("ROLLBACK"); rollback != nil && !w.db.AutoCommit() {
		return errors.Join(err, rollback)
	}
	return err
}

// stage begins a transaction and writes the groups in it. The caller must end it.
func (w *writer) stage(groups []group) error {
	w.next, w.rows = w.meta, 0
	w.reset()
	for _, g := range groups {
		for _, c := range g.changes {
			if !w.add(c) {
				return fmt.Errorf("no table for changes of type %T", c)
			}
		}
		w.next.index = g.index
	}
	if err := w.exec("BEGIN IMMEDIATE"); err != nil {
		return err
	}
	return w.writeBatch()
}

// add passes a change to its table. It returns false if no table handles the change.
func (w *writer) add(c journal.Change) bool {
	for _, p := range w.parts {
		if p.add(c, &w.next) {
			return true
		}
	}
	return false
}

func (w *writer) reset() {
	for _, p := range w.parts {
		p.reset()
	}
}

func (w *writer) writeBatch() error {
	before, err := w.int("SELECT total_changes()")
	if err != nil {
		return err
	}
	for i, p := range w.parts {
		if err := p.write(w, &w.next.totals[i]); err != nil {
			return err
		}
	}
	if err := w.writeMeta(); err != nil {
		return err
	}
	after, err := w.int("SELECT total_changes()")
	if err != nil {
		return err
	}
	if after-before != w.rows {
		return fmt.Errorf("database diverged from memory: %d rows changed, expected %d", after-before, w.rows)
	}
	return nil
}

// writeMeta writes the changed values of nacre_meta.
func (w *writer) writeMeta() error {
	var held []int64
	w.meta.each(func(_ string, value int64) { held = append(held, value) })
	var err error
	i := -1
	w.next.each(func(name string, value int64) {
		if i++; err != nil || value == held[i] {
			return
		}
		w.rows++
		err = w.exec("UPDATE nacre_meta SET value=?, row_sum=? WHERE name=?", value, int64(metaSum(&w.sum, name, value)), name)
	})
	if err != nil || w.next.age == w.meta.age {
		return err
	}
	return storage.EachAge(&w.next.age, w.putMeta)
}

// putMeta adds or replaces an optional value of nacre_meta.
func (w *writer) putMeta(name string, value *int64) error {
	w.rows++
	return w.exec("INSERT INTO nacre_meta (name, value, row_sum) VALUES (?,?,?) ON CONFLICT (name) DO UPDATE SET value=excluded.value, row_sum=excluded.row_sum",
		name, *value, int64(metaSum(&w.sum, name, *value)))
}

// group has the changes of one journal group.
type group struct {
	index   uint64
	changes []journal.Change
	bytes   int
}
