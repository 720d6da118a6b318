package sqldb

import (
	"cmp"
	"context"
	"crypto/x509"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage"
)

// cause classifies a database error by what a transaction can do about it.
type cause uint8

const (
	// causeOther is an error that can't be fixed by retrying or by changing a value.
	causeOther cause = iota
	// causeLost is a connection that was lost or couldn't be opened. The server rolls back uncommitted work.
	causeLost
	// causeBusy is a transaction that the server rolled back because it conflicted with another one.
	causeBusy
	// causeDuplicate is a row that another transaction has inserted meanwhile, or one that the table's
	// collation treats as equal to another.
	causeDuplicate
	// causeReadOnly is a server that refuses writes, as after a failover. A new connection may lead to the
	// new primary.
	causeReadOnly
	// causeData is a value that the table can't store.
	causeData
	// causeMissing is a table or a database that doesn't exist.
	causeMissing
	// causeForbidden is a statement for which the account lacks a privilege.
	causeForbidden
	// causeFull means that the database has run out of disk space, or a sequence has run out of IDs.
	causeFull
	// causeCrowded means that the database refused a connection because it has reached its connection limit.
	causeCrowded
)

// ofValue reports whether the database refused one particular value, as invalid or as a duplicate, and would still accept
// other writes.
func (c cause) ofValue() bool { return c == causeData || c == causeDuplicate }

// permanent reports whether the same transaction would fail again.
func (c cause) permanent() bool {
	return slices.Contains([]cause{causeOther, causeData, causeMissing, causeForbidden, causeFull}, c)
}

// serverError is an error with which the database answered a statement.
type serverError struct {
	cause         cause
	code, message string // code is "" if the driver answered in the database's place
	// fix says what to do about causeData.
	fix string
	// isRowLock means that the statement gave up on a locked row.
	isRowLock bool
}

// serverErrorOf returns nil if err is not an answer of the database.
func serverErrorOf(err error) *serverError { return cmp.Or(postgresErrorOf(err), mysqlErrorOf(err)) }

func causeOf(err error) cause {
	if e := serverErrorOf(err); e != nil {
		return e.cause
	}
	var n net.Error
	switch {
	case errors.Is(err, driver.ErrBadConn), errors.Is(err, sql.ErrConnDone), errors.Is(err, io.EOF),
		errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.As(err, &n):
		return causeLost
	}
	return causeOther
}

// IsBusy reports whether a query failed because of a lock, or because the database has no connection left.
func IsBusy(err error) bool {
	c := causeOf(err)
	return c == causeBusy || c == causeCrowded
}

// wordsOf returns the error text of the database or the network as a suffix for a message, such as ": no such host". It
// returns "" if Nacre itself gave up or refused.
func wordsOf(err error) string {
	if e := serverErrorOf(err); e != nil && e.code != "" {
		return ": " + e.message + " (error " + e.code + ")"
	}
	if e, ok := errors.AsType[*net.DNSError](err); ok {
		return ": " + e.Err
	}
	if e, ok := errors.AsType[*net.OpError](err); ok {
		return ": " + e.Err.Error() // without the addresses, whose ports differ each time
	}
	if causeOf(err) != causeLost || errors.Is(err, context.Canceled) {
		return ""
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return ": " + err.Error()
}

// NothingWritten is the suffix of the error message for a write that had no effect, and can safely be retried.
const NothingWritten = "; nothing was written, try again later"

// writeFault converts the error of a transaction to a fault for the caller. Unless the fault has
// fault.CodeUnconfirmed, nothing of the group was written.
func (m *DB) writeFault(err error) error {
	switch c, wait := causeOf(err), WaitOf(err); {
	case wait != "" && fault.CodeOf(err) == fault.CodeUnconfirmed:
		return fault.Unconfirmed(err, "the database %s did not confirm the write%s", m.name, wait)
	case err == nil, fault.KindOf(err) != fault.Internal:
		return err
	case c == causeDuplicate:
		return fault.Wrap(fault.Conflict, err, "the database %s already has a row that its collation treats as equal; nothing was written", m.name)
	case c == causeData:
		return fault.Wrap(fault.Invalid, err, "a value does not fit into the database %s: %v. %s", m.name, err, serverErrorOf(err).fix)
	}
	if refused := m.refusedWrites(err); fault.KindOf(refused) != fault.Internal {
		return fault.Wrap(fault.Unavailable, err, "%s"+NothingWritten, fault.TextOf(refused))
	}
	return err
}

// refusedWrites converts the error of a transaction to an Unavailable fault that says why the database stores nothing.
func (m *DB) refusedWrites(err error) error {
	if err == nil || fault.KindOf(err) != fault.Internal {
		return err
	}
	if denied := m.denied(err); denied != nil {
		return fault.Wrap(fault.Unavailable, err, "%s", denied.Text)
	}
	state := "refuses writes"
	switch c, wait := causeOf(err), WaitOf(err); {
	case IsLockedRow(err):
		state = "has an open transaction that locks a row which this write needs"
	case wait != "" && (c == causeLost || c == causeBusy):
		state = "did not finish a write in time" + wait
	case c == causeLost:
		state = "can't be reached"
	case c == causeCrowded:
		m.noteCrowding(err)
		state = "has no connection left"
	case c == causeReadOnly:
		state = "is read-only, it may be a replica or have failed over"
	case c == causeBusy:
		state = "is busy with other transactions"
	case serverErrorOf(err) == nil:
		return err
	}
	return fault.Wrap(fault.Unavailable, err, "the database %s %s%s", m.name, state, wordsOf(err))
}

// crowding records when, and with which message, the database refused a connection because it had reached its connection limit.
type crowding struct {
	message string
	at      time.Time
}

func (m *DB) noteCrowding(err error) {
	m.crowding.Store(&crowding{serverErrorOf(err).message, m.opts.Clock.Now()})
}

// Crowded returns the database's error message if the database has refused a connection in the last minute because of its
// connection limit. Otherwise it returns "".
func (m *DB) Crowded() string {
	if c := m.crowding.Load(); c != nil && m.opts.Clock.Now().Sub(c.at) < time.Minute {
		return c.message
	}
	return ""
}

// unknown returns the fault for an unconfirmed COMMIT.
func (m *DB) unknown(err error) error {
	return fault.Unconfirmed(err, "the database %s did not confirm the write", m.name)
}

// readFault converts an error from a query or from opening the database to a fault for the caller.
func (m *DB) readFault(ctx context.Context, err error) error {
	var newer *storage.NewerError
	switch {
	case err == nil, errors.As(err, &newer), fault.KindOf(err) != fault.Internal:
		return err
	case ctx.Err() != nil && WaitOf(err) != "":
		return fault.Wrap(fault.Unavailable, err, "the database %s did not finish a query in time%s", m.name, WaitOf(err))
	case ctx.Err() != nil:
		return fault.Wrap(fault.Unavailable, err, "the query was cancelled or timed out")
	}
	if denied := m.denied(err); denied != nil {
		return denied
	}
	if causeOf(err) == causeCrowded {
		m.noteCrowding(err)
	}
	if e := serverErrorOf(err); e != nil && e.code != "" {
		return fault.Wrap(fault.Unavailable, err, "the database %s returned an error%s", m.name, wordsOf(err))
	}
	if causeOf(err) == causeLost {
		return fault.Wrap(fault.Unavailable, err, "the database %s can't be reached%s", m.name, wordsOf(err))
	}
	return err
}

// denied returns a fault for errors that persist until a privilege, a server setting or the DSN is changed.
// Its text says what to change. It returns nil for other errors.
func (m *DB) denied(err error) *fault.Error {
	if e, ok := errors.AsType[x509.CertificateInvalidError](err); ok && e.Reason == x509.Expired {
		// The fault is Unavailable, so that a starting server waits instead of exiting: the certificate may only seem
		// invalid because this machine's clock isn't set yet.
		return fault.Wrap(fault.Unavailable, err, "the certificate of the database %s is valid only from %s to %s: check this machine's clock, or renew the certificate",
			m.name, e.Cert.NotBefore.Format(time.RFC3339), e.Cert.NotAfter.Format(time.RFC3339))
	}
	return cmp.Or(m.deniedByPostgres(err), m.deniedByMySQL(err))
}
