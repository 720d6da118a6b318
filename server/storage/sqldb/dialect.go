package sqldb

import (
	"context"
	"database/sql"
	"io/fs"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/domain/config"
)

// dialect is all that differs between the databases: connections, a few pieces of SQL, and the schema. Errors need
// no dialect, because their types tell the databases apart; see errors.go.
type dialect interface {
	connections
	syntax
	schema
}

// connections opens connections and transactions.
type connections interface {
	// openPool returns a pool of at most `conns` connections. Unless lockWait is 0, it limits how long a query waits
	// for a locked table.
	openPool(conns int, lockWait time.Duration) (*sql.DB, error)
	// waits returns an SQL query whose result describes what writes are waiting for, such as a table lock. The query
	// returns no row if it finds no cause.
	waits() string
	// dialector returns GORM's driver on a pool.
	dialector(*sql.DB) gorm.Dialector
	// begin returns the statements that start a transaction.
	begin(transactionKind) []string
	// lockCounter locks the row of nacre_revision, or returns the clause with which the query of that row does.
	lockCounter(tx *gorm.DB) (clause string, err error)
	// lockRows starts a query that locks its rows. It waits for a locked table, but fails if a row is locked.
	lockRows(tx *gorm.DB) *gorm.DB
	// useKeyIndex keeps a query by the keys of configurations from locking other rows of the table.
	useKeyIndex(query *gorm.DB, table string) *gorm.DB
	// disableLockWaits returns the statement after which a transaction waits for locked rows as briefly as the database allows.
	// `restore` undoes it, and is "" if the end of the transaction does.
	disableLockWaits() (disable, restore string)
	// survive calls write. If that fails, the transaction goes on without the failed statement.
	survive(t *transaction, write func() error) error
}

// transactionKind selects the isolation level and the timeouts of a transaction.
type transactionKind uint8

const (
	// writing is READ COMMITTED. The lock on the row of nacre_revision serializes writers.
	writing transactionKind = iota
	// reading sees one snapshot.
	reading
	// loading is reading, but may pause for long between its statements.
	loading
)

// syntax returns pieces of SQL. Its parameters are SQL, too.
type syntax interface {
	// upsert returns the end of an INSERT that updates the columns in `set` if a row with the same key exists.
	upsert(key, set []string) string
	// insertMissing returns an INSERT that skips existing rows. `into` is all that follows INSERT INTO.
	insertMissing(into string) string
	// deleteFirst returns a DELETE of the first rows in an order. Its last argument is their number.
	deleteFirst(table, where, order string) string
	// unixTime is the database's time in seconds.
	unixTime() string
	// readOnlySetting returns the SQL expression for the server's read-only setting. Nacre checks the setting itself,
	// because MySQL lets privileged accounts write in spite of it.
	readOnlySetting() string
	// quotient divides whole numbers.
	quotient(dividend string, divisor int) string
	// countPairs counts distinct pairs of texts.
	countPairs(a, b string) string
	// digest is what digestText returns for the values of the columns, with "" for NULL.
	digest(columns ...string) string
	// timeText formats a time like secondsLayout, and fineTimeText like fractionLayout.
	timeText(column string) string
	fineTimeText(column string) string
	// contentSum is a checksum of the column content as text. sumOf returns the same for the stored form of e, of
	// which it needs the content, and of an encrypted one the keys.
	contentSum() string
	sumOf(e *config.Entry) string
}

// schema reads and changes tables.
type schema interface {
	// migrations returns the numbered SQL files.
	migrations() fs.FS
	// firstVersion is the last step that each database which was used has had.
	firstVersion() int64
	// createVersions returns the statement that creates versionTable.
	createVersions() string
	readCatalog(ctx context.Context, db querier) (*catalog, error)
	// checkCatalog refuses tables that no start can use.
	checkCatalog(*catalog) error
	// takeOver returns the statements that adapt the existing tables of Nacos.
	takeOver(ctx context.Context, db querier, c *catalog) ([]string, error)
	// checkUsable refuses a database that Nacre couldn't use after taking it over with these steps. It changes nothing.
	checkUsable(ctx context.Context, c *catalog, steps []step) error
	// apply executes and records the steps. It can be interrupted, and run on several nodes at once.
	apply(ctx context.Context, c *catalog, steps []step) error
	// script completes statements for an administrator who runs them in advance.
	script(c *catalog, statements []string) []string
	// completeKeys replaces NULL in the keys of these rows, except for those that would become duplicates.
	completeKeys(db *gorm.DB, table string, ids []int64, tenant string) error
	// advanceIDs makes sure that new rows get higher ids than those that other programs inserted with an id.
	advanceIDs(ctx context.Context) error
	// tableFile returns the SQL expression that identifies the file in which PostgreSQL stores config_info. TRUNCATE
	// replaces that file, so a changed value helps to detect a truncation. For MySQL, the expression is always 0.
	tableFile() string
	// truncated reports whether config_info was truncated between two readings of its statistics.
	truncated(tx *gorm.DB, was, is tableStats) (bool, error)
}
