package sqldb

import (
	"cmp"
	"crypto/tls"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	driversql "github.com/go-sql-driver/mysql"

	"github.com/nacre-server/nacre/server/base/fault"
)

var causesByNumber = map[uint16]cause{
	1205: causeBusy, 1213: causeBusy, 1614: causeBusy, 3572: causeBusy,
	1020: causeBusy, // MariaDB: the row changed since the snapshot
	3101: causeBusy, // group replication: another member changed the row first
	1062: causeDuplicate, 1586: causeDuplicate,
	1264: causeData, 1265: causeData, 1366: causeData, 1406: causeData, 1300: causeData, 3854: causeData, 1048: causeData, 1292: causeData,
	1040: causeCrowded, 1203: causeCrowded, 1226: causeCrowded,
	1021: causeFull, 1114: causeFull,
	1041: causeLost, 1053: causeLost, 1077: causeLost, 1080: causeLost,
	1158: causeLost, 1159: causeLost, 1160: causeLost, 1161: causeLost, 1927: causeLost, 3169: causeLost, 4031: causeLost,
	1036: causeReadOnly, 1290: causeReadOnly, 1792: causeReadOnly, 1836: causeReadOnly,
	1047: causeLost, // Galera: the node is not part of a primary component
	1146: causeMissing, 1049: causeMissing,
	1142: causeForbidden,
}

const (
	// unknownError is MySQL's number for errors that have no number of their own.
	unknownError = 1105
	// commitError is the number of InnoDB errors during COMMIT. The message contains InnoDB's own number.
	commitError = 1180
	// lockWaitTimeout and lockNoWait are the errors of a statement that gave up on a lock.
	lockWaitTimeout, lockNoWait = 1205, 3572
)

// errReadOnly is the error with which Nacre itself refuses to write to a MySQL server that has read_only on, which is
// usually a replica. MySQL would accept the write from a privileged account, and the replica would then have a
// transaction that its primary lacks.
var errReadOnly = errors.New("read_only is on")

func mysqlErrorOf(err error) *serverError {
	const fix = "Convert the table to utf8mb4, or increase the column size or max_allowed_packet"
	switch {
	case errors.Is(err, driversql.ErrPktTooLarge):
		return &serverError{cause: causeData, fix: fix}
	case errors.Is(err, errReadOnly):
		return &serverError{cause: causeReadOnly}
	case errors.Is(err, driversql.ErrInvalidConn):
		return &serverError{cause: causeLost}
	}
	e, ok := errors.AsType[*driversql.MySQLError](err)
	if !ok {
		return nil
	}
	found := &serverError{cause: causesByNumber[e.Number], code: strconv.Itoa(int(e.Number)), message: e.Message, fix: fix}
	switch {
	case e.Number == lockWaitTimeout, e.Number == lockNoWait:
		found.isRowLock = true // a write waits for a locked table until its own deadline
	case e.Number == unknownError && strings.Contains(e.Message, "max_allowed_packet"):
		// The driver sends values larger than one packet as prepared statement parameters. This value is too long
		// even for that.
		found.cause = causeData
	case strings.Contains(e.Message, "No space left on device"):
		// MySQL reports a full disk under several error numbers, so the operating system's message is matched instead.
		found.cause = causeFull
	case e.Number == commitError && strings.Contains(e.Message, "149"):
		found.cause = causeBusy // a deadlock: a member of a replication group preferred another member's transaction
	}
	return found
}

var deniedCommand = regexp.MustCompile(`^([A-Z ]+?) commands? denied to user ('.*'@'.*') for`)

func (m *DB) deniedByMySQL(err error) *fault.Error {
	var e *driversql.MySQLError
	var certificate *tls.CertificateVerificationError
	switch {
	case errors.As(err, &certificate):
		return fault.Wrap(fault.Invalid, err, "the certificate of the database %s can't be verified: %v. Set SSL_CERT_FILE to the file with its CA certificate, "+
			"or accept any certificate with tls=skip-verify in the DSN", m.name, certificate.Err)
	case errors.Is(err, driversql.ErrNoTLS):
		return fault.Wrap(fault.Invalid, err, "the database %s doesn't support TLS, which the DSN requires; remove tls=… from the DSN or enable TLS on the server", m.name)
	case !errors.As(err, &e):
		return nil
	}
	const rights = "SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, INDEX"
	const needs = "Nacre needs " + rights
	switch e.Number {
	case 1045, 1698:
		return fault.Wrap(fault.Invalid, err, "the database %s rejected the DSN's user: %s", m.name, e.Message)
	case 1044:
		return fault.Wrap(fault.Invalid, err, "the database %s denied access to the DSN's user: %s. %s (GRANT %s ON `%s`.* TO …)", m.name, e.Message, needs, rights, m.database)
	case 1049:
		return fault.Wrap(fault.Invalid, err, "database %s not found; create it (CREATE DATABASE `%s` CHARACTER SET utf8mb4 COLLATE utf8mb4_bin) or set another one in the DSN", m.name, m.database)
	case 1142, 1143, 1227:
		if d := deniedCommand.FindStringSubmatch(e.Message); d != nil {
			otherwise := ""
			if slices.Contains([]string{"CREATE", "ALTER", "INDEX"}, d[1]) {
				otherwise = ". Or have the owner of the tables run the statements that `nacre migrate plan` prints"
			}
			return fault.Wrap(fault.Invalid, err, "the user %s may not %s in the database %s; %s (GRANT %s ON `%s`.* TO %s)%s",
				d[2], d[1], m.name, needs, rights, m.database, cmp.Or(m.account, d[2]), otherwise)
		}
		return fault.Wrap(fault.Invalid, err, "the database %s denied access: %s. %s", m.name, e.Message, needs)
	case 1130:
		return fault.Wrap(fault.Invalid, err, "the database %s has no account for this machine: %s. Create one (CREATE USER …@'%%')",
			m.name, e.Message)
	case 1820, 1862:
		return fault.Wrap(fault.Invalid, err,
			"the password of the DSN's user in the database %s has expired; set a new one (ALTER USER … IDENTIFIED BY …)", m.name)
	case 3118, 4151: // MySQL, MariaDB
		if strings.Contains(e.Message, "is locked") { // each uses the other's number for something else
			return fault.Wrap(fault.Invalid, err, "the DSN's user is locked in the database %s; unlock it (ALTER USER … ACCOUNT UNLOCK)",
				m.name)
		}
	case 1251, 1524:
		return fault.Wrap(fault.Invalid, err, "login to the database %s failed: %s. Change the user's authentication plugin (ALTER USER … IDENTIFIED WITH caching_sha2_password BY …)", m.name, e.Message)
	case 3159:
		return fault.Wrap(fault.Invalid, err, "the database %s accepts only connections with TLS (require_secure_transport); remove tls=false from the DSN, or useSSL=false from the JDBC parameters", m.name)
	case 1665:
		return fault.Wrap(fault.Invalid, err, "the database %s %s", m.name, statementBinlog)
	}
	return nil
}

// statementBinlog explains why a server with a statement-based binary log can't be used.
const statementBinlog = "has binlog_format=STATEMENT, which does not support READ COMMITTED transactions; set binlog_format=ROW (SET GLOBAL binlog_format = 'ROW', and in my.cnf)"
