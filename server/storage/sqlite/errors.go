package sqlite

import (
	"context"
	"errors"
	"fmt"
	"syscall"

	"github.com/mattn/go-sqlite3"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage"
)

// CorruptError reports that the database's content is not what was written to it. The node must not use this
// database, because any data may be missing.
type CorruptError struct {
	// Path is the database file.
	Path string
	// Table is the damaged table, "" for the file as a whole.
	Table string
	// Row is the id of the damaged row, 0 if it is not a single row.
	Row int64
	// What describes the damage.
	What string
	err  error
}

// Error returns the file, the location and kind of the damage, and what to do.
func (e *CorruptError) Error() string {
	where := ""
	if e.Table != "" {
		where = ", table " + e.Table
	}
	if e.Row != 0 {
		where += fmt.Sprintf(", row %d", e.Row)
	}
	return fmt.Sprintf("%s is damaged%s: %s. The node does not serve it. Stop the node and restore its data folder from a backup, "+
		"or delete the folder to fetch the data from the other cluster members", e.Path, where, e.What)
}

// Unwrap returns SQLite's error, if there was one.
func (e *CorruptError) Unwrap() error { return e.err }

// damage converts SQLite errors that indicate a damaged file to a *CorruptError. It returns other errors
// unchanged.
func damage(path string, err error) error {
	var known *CorruptError
	var newer *storage.NewerError
	if err == nil || errors.As(err, &known) || errors.As(err, &newer) {
		return err
	}
	var e sqlite3.Error
	if errors.As(err, &e) {
		switch e.Code {
		case sqlite3.ErrCorrupt, sqlite3.ErrNotADB, sqlite3.ErrFormat, sqlite3.ErrSchema, sqlite3.ErrError, sqlite3.ErrMismatch, sqlite3.ErrConstraint, sqlite3.ErrRange, sqlite3.ErrTooBig:
			return &CorruptError{Path: path, What: e.Error(), err: err}
		case sqlite3.ErrIoErr:
			if e.ExtendedCode == sqlite3.ErrIoErrShortRead {
				return &CorruptError{Path: path, What: "the file is truncated", err: err}
			}
		}
	}
	return err
}

// readFault converts the error of a query to a fault for the caller.
func readFault(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case fault.KindOf(err) != fault.Internal:
		return err
	case ctx.Err() != nil:
		return fault.Wrap(fault.Unavailable, err, "the query was cancelled or timed out")
	}
	return fault.Wrap(fault.Unavailable, err, "reading the database failed")
}

// errIndexSize is SQLITE_IOERR_SHMSIZE: the index of the write-ahead log can't grow.
const errIndexSize sqlite3.ErrNoExtended = 10 | 19<<8

// isCorrupt reports whether SQLite found the file damaged.
func isCorrupt(err error) bool {
	var e sqlite3.Error
	return errors.As(err, &e) && (e.Code == sqlite3.ErrCorrupt || e.Code == sqlite3.ErrNotADB)
}

// IsFull reports whether a write failed because the disk or quota is full. SQLite has then rolled back the
// whole transaction.
func IsFull(err error) bool {
	var e sqlite3.Error
	return errors.As(err, &e) && (e.Code == sqlite3.ErrFull || e.ExtendedCode == errIndexSize || e.ExtendedCode == sqlite3.ErrIoErrWrite && e.SystemErrno == syscall.EDQUOT)
}

func isDamage(err error) bool {
	var e *CorruptError
	return errors.As(err, &e)
}
