package sqldb

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/nacre-server/nacre/server/base/fault"
)

// causesByState has the causes by SQLSTATE, or by its class.
var causesByState = map[string]cause{
	"40": causeBusy, "55P03": causeBusy, "57014": causeBusy,
	"23505": causeDuplicate,
	"22":    causeData, "23502": causeData, "23514": causeData, "54000": causeData,
	"08": causeLost, "57": causeLost, "25P03": causeLost, "25P04": causeLost,
	"53300": causeCrowded,
	"53100": causeFull, "2200H": causeFull, // 2200H means that a sequence has no IDs left
	"25006": causeReadOnly,
	"42P01": causeMissing, "3D000": causeMissing,
	"42501": causeForbidden,
}

// invalidCharacter is the SQLSTATE of a text that isn't UTF-8, or has a NUL.
const invalidCharacter = "22021"

// lockNotAvailable is the SQLSTATE of NOWAIT and lock_timeout.
const lockNotAvailable = "55P03"

func postgresErrorOf(err error) *serverError {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return postgresDriverErrorOf(err)
	}
	found := &serverError{code: e.Code, message: e.Message, fix: "Shorten the value, or widen the column"}
	found.cause = cmp.Or(causesByState[e.Code], causesByState[e.Code[:min(len(e.Code), 2)]])
	// PgBouncer reports its connection limit with this code and message.
	if e.Code == "08P01" && strings.Contains(e.Message, "no more connections allowed") {
		found.cause = causeCrowded
	}
	if e.Code == lockNotAvailable {
		// NOWAIT applies only to rows. A timeout has a context, such as "while updating tuple", unless a table is locked.
		isTimeout := e.Routine == "ProcessInterrupts"
		found.isRowLock = !isTimeout || e.Where != ""
	}
	if e.Code == invalidCharacter {
		found.fix = "PostgreSQL stores only UTF-8 text without NUL characters"
	}
	return found
}

func postgresDriverErrorOf(err error) *serverError {
	_, connecting := errors.AsType[*pgconn.ConnectError](err)
	switch {
	case errors.Is(err, errRolledBack):
		return &serverError{cause: causeBusy}
	case connecting, errors.Is(err, errUnreplicated), errors.Is(err, pgconn.ErrConnClosed), pgconn.Timeout(err):
		return &serverError{cause: causeLost}
	}
	return nil
}

func (m *DB) deniedByPostgres(err error) *fault.Error {
	_, connecting := errors.AsType[*pgconn.ConnectError](err)
	e, answered := errors.AsType[*pgconn.PgError](err)
	certificate, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	_, unknownAuthority := errors.AsType[x509.UnknownAuthorityError](err) // sslmode=verify-ca
	const trust = "the certificate of the database %s can't be verified: %v. Set sslrootcert in the URL to the file with its CA certificate, and use a host name that it has"
	switch {
	case connecting && unverified:
		return fault.Wrap(fault.Invalid, err, trust, m.name, certificate.Err)
	case connecting && unknownAuthority:
		return fault.Wrap(fault.Invalid, err, trust, m.name, "signed by an unknown authority")
	case connecting && !answered && onlyRefusedTLS(err):
		return fault.Wrap(fault.Invalid, err, "the database %s doesn't support TLS, which sslmode requires; enable TLS on the server, or set sslmode=disable in the URL", m.name)
	case !answered:
		return nil
	case strings.HasPrefix(e.Code, "28"), connecting && e.Code == "08P01" && poolerLogin.MatchString(e.Message):
		return fault.Wrap(fault.Invalid, err, "the database %s rejected the login: %s", m.name, e.Message)
	case e.Code == "3D000", connecting && strings.HasPrefix(e.Message, "no such database"):
		return fault.Wrap(fault.Invalid, err, "database %s not found; create it (CREATE DATABASE %s ENCODING 'UTF8') or set another one in the URL", m.name, m.database)
	case connecting && (e.Code == "42704" || e.Code == "22023" || strings.HasPrefix(e.Message, "unsupported startup parameter")):
		return fault.Wrap(fault.Invalid, err, "the database %s refused a parameter of the URL: %s", m.name, e.Message)
	case e.Code == "42501":
		return fault.Wrap(fault.Invalid, err, "the database %s denied access: %s. Nacre needs %s on its tables", m.name, e.Message, rowPrivileges)
	}
	return nil
}

// poolerLogin matches PgBouncer's refusals of a login, which have the same SQLSTATE as its temporary errors.
var poolerLogin = regexp.MustCompile(`authentication failed|^no such user|^SSL required|^login rejected`)

// onlyRefusedTLS reports whether the last attempt to connect found a server without TLS. With sslmode=prefer, another
// attempt follows. pgx has no type for this error.
func onlyRefusedTLS(err error) bool {
	return strings.HasSuffix(err.Error(), "server refused TLS connection")
}
