package sqldb

// A starting server waits for an outage to end, but exits if only a person can help. An unknown error counts as an outage,
// because proxies have numbers of their own, unless the database has refused a statement of a migration with it.

import (
	"errors"
	"slices"
	"strings"

	driversql "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/nacre-server/nacre/server/base/fault"
)

// statementError is the failure of a statement of a migration.
type statementError struct {
	statement string
	err       error
}

func (e *statementError) Error() string { return e.statement + ": " + e.err.Error() }
func (e *statementError) Unwrap() error { return e.err }

// lastingClasses are the classes of SQLSTATE for a statement that is wrong for this database: an unsupported feature, bad
// data, a violated constraint, dependent objects, a missing schema, syntax or access, a limit, and an exception of a trigger.
var lastingClasses = []string{"0A", "22", "23", "2B", "3F", "42", "54", "P0"}

// passingNumbers are MySQL's errors without a cause after which the same migration can succeed.
var passingNumbers = []uint16{
	1037, 1135, 1206, // out of memory or threads
	1030, 1878, // the storage engine or a temporary file has failed
	1317, 1969, 3024, // interrupted
	1412, 1799, // disturbed by other sessions
	1105, 1180, 3100, // from a proxy or a replication group
}

const (
	useDynamicRows = "Nacre's indexes need the row format DYNAMIC (SET GLOBAL innodb_default_row_format = DYNAMIC, and ALTER TABLE … " +
		"ROW_FORMAT=DYNAMIC for an existing table), and an innodb_page_size of at least 16K"
	correctParameter = "Correct or remove that parameter of the DSN"
	useOneCollation  = "Give all tables the same collation (ALTER TABLE … CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)"
	useInnoDB        = "Enable InnoDB in the database"
)

// remediesByNumber says what to do about errors of MySQL that don't pass.
var remediesByNumber = map[uint16]string{
	1071: useDynamicRows, 1118: useDynamicRows, 1478: useDynamicRows, 1709: useDynamicRows,
	1193: correctParameter, 1229: correctParameter, 1231: correctParameter, 1232: correctParameter,
	1238: correctParameter, 1298: correctParameter, 1115: correctParameter, 1273: correctParameter,
	1267: useOneCollation, 1271: useOneCollation,
	1286: useInnoDB, 3161: useInnoDB,
	1069: "Drop indexes of that table which you have added",
}

// isLasting reports whether the database will answer with the same error until someone changes it.
func isLasting(err error) bool {
	if slices.Contains([]cause{causeLost, causeBusy, causeReadOnly, causeFull, causeCrowded}, causeOf(err)) {
		return false
	}
	_, isMigration := errors.AsType[*statementError](err)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		class := e.Code[:min(len(e.Code), 2)]
		lacksResources := class == "53" || class == "58"
		return slices.Contains(lastingClasses, class) || isMigration && !lacksResources
	}
	e, ok := errors.AsType[*driversql.MySQLError](err)
	if !ok {
		return false
	}
	isFromProxy := e.Number >= 2000 && e.Number < 3000 || e.Number >= 9000
	if isFromProxy || slices.Contains(passingNumbers, e.Number) {
		return false
	}
	return isMigration || remediesByNumber[e.Number] != "" || slices.Contains(lastingClasses, string(e.SQLState[:2]))
}

// StartFault converts an Unavailable fault from the first use of the database to an Invalid one with a remedy, if waiting
// wouldn't help. It returns other errors unchanged.
func (m *DB) StartFault(err error) error {
	if fault.KindOf(err) != fault.Unavailable || !isLasting(err) {
		return err
	}
	refused, remedy := "a query", "Undo the changes that were made to its tables or settings, or restore it from a backup"
	if e, ok := errors.AsType[*statementError](err); ok {
		head, _, _ := strings.Cut(e.statement, " (")
		refused, remedy = head, removeObstacle
	}
	if e, ok := errors.AsType[*driversql.MySQLError](err); ok && remediesByNumber[e.Number] != "" {
		remedy = remediesByNumber[e.Number]
	}
	return fault.Wrap(fault.Invalid, err, "the database %s refused %s%s. %s", m.name, refused, wordsOf(err), remedy)
}

const removeObstacle = "Remove that obstacle and start again, " +
	"or have the owner of the tables adapt and run the statements that `nacre migrate plan` prints"
