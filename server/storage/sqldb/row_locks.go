package sqldb

// Another program can keep a row locked for a long time, as an SQL client with an open transaction does. A write must not
// wait for that row inside its transaction, because it holds the lock on nacre_revision, which all nodes need. It rolls back
// and retries instead. If the row stays locked, the group is split, and only the commands that need the row fail.

import (
	"cmp"
	"errors"
	"time"
)

// lockedRowError is the error of a transaction that needs a row which another program has locked. That row is never the one
// of nacre_revision.
type lockedRowError struct{ error }

// Unwrap returns the error of the statement.
func (e lockedRowError) Unwrap() error { return e.error }

// markLockedRow returns a lockedRowError if a statement failed because of a lock on a row, and otherwise err.
func markLockedRow(err error) error {
	if e := serverErrorOf(err); e != nil && e.isRowLock {
		return lockedRowError{err}
	}
	return err
}

// IsLockedRow reports whether a write failed because of a locked row, which doesn't affect the writes of other rows.
func IsLockedRow(err error) bool {
	_, locked := errors.AsType[lockedRowError](err)
	return locked
}

// rowLockTimeout is how long a write is retried while one of its rows is locked. It outlasts the transactions of Nacos, and
// leaves enough of the write timeout to split the group.
func (m *DB) rowLockTimeout() time.Duration { return m.opts.WriteTimeout / 4 }

// withoutLockWaits calls write, whose statements then fail instead of waiting for a locked row. This covers the locks that
// loading the rows doesn't reveal, such as that of an uncommitted insert.
func (t *transaction) withoutLockWaits(write func() error) error {
	disable, restore := t.db.dialect.disableLockWaits()
	if err := t.exec(disable); err != nil {
		return err
	}
	err := write()
	if restore == "" {
		return err
	}
	return cmp.Or(t.exec(restore), err)
}
