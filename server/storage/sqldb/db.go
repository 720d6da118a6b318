// Package sqldb stores the durable state in an external database, which several nodes and Nacos may
// share. Each group of commands is one transaction, and nodes read each other's changes from a change log.
// DESIGN.md explains the decisions.
package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/storage"
)

// Options configures a DB. Zero values mean the defaults.
type Options struct {
	// WriteTimeout limits one group's transaction including all retries. Default 5 s.
	WriteTimeout time.Duration
	// ReadTimeout limits one query. Default 15 s.
	ReadTimeout time.Duration
	// ConnectTimeout limits opening one connection. Default 2 s.
	ConnectTimeout time.Duration
	// SettleTime is how long config_info must keep its size after a loss before it counts as restored. By default, two
	// readings with the same size are enough.
	SettleTime time.Duration
	// MaxConns is the maximum number of open connections. Default 16.
	MaxConns int
	// Node is this node's id, recorded in the change log.
	Node string
	// Database is the id that the database must have. "" accepts any.
	Database string
	// Committed, if set, receives the changes of each committed group, with the database's position before
	// and after the group. It is called in the order of revisions, before Commit returns, and must not block.
	Committed func(before, after Place, changes []journal.Change)
	// Held, if set, lets Commit record external changes of the rows that it touches before it checks conditions.
	Held Held
	// CurrentDSN, if set, is called for each new connection, which then uses its user and password.
	CurrentDSN func() string
	// Takeover has the sources of the DSN, and the conflicts that stop a first start.
	Takeover settings.Takeover
	// Clock is this machine's clock, which is compared with the database's. Default clock.System.
	Clock clock.Clock
	// Log receives refused writes and retries. Default slog.Default().
	Log *slog.Logger
}

func (o Options) withDefaults() Options {
	if o.WriteTimeout <= 0 {
		o.WriteTimeout = 5 * time.Second
	}
	if o.ReadTimeout <= 0 {
		o.ReadTimeout = 15 * time.Second
	}
	if o.ConnectTimeout <= 0 {
		o.ConnectTimeout = 2 * time.Second
	}
	if o.MaxConns <= 0 {
		o.MaxConns = 16
	}
	if o.Clock == nil {
		o.Clock = clock.System{}
	}
	if o.Log == nil {
		o.Log = slog.Default()
	}
	return o
}

// DB is an external database that several nodes, and other programs that use Nacos' tables, may share.
// It is safe for concurrent use.
type DB struct {
	// `name` identifies the database in messages, without the password. `database` is its name on the server. `id`
	// is the random id that Nacre assigned to it.
	name, database, id string
	tokenKey           []byte
	opts               Options
	dialect            dialect
	// account is the user name that the server reports for these connections, quoted as in a GRANT;
	// "" before the first login.
	account string
	// pool has the connections for the node's own work: writing, following other nodes, and comparing memory
	// with the database. db is GORM on the same connections.
	pool *sql.DB
	db   *gorm.DB
	// lists has separate connections for queries of users and clients, so that slow ones can't block the
	// node's writes.
	lists *gorm.DB
	// batchBytes limits the size of one INSERT.
	batchBytes int
	// baseline is the highest nid that the history had at the takeover.
	baseline atomic.Int64
	// missing has the rows whose deletion the last scan has postponed. It is nil after a failed scan or a loss.
	missing atomic.Pointer[missingRows]
	// loss is the loss of configurations that this node has detected, or nil if there is none or it has ended.
	loss atomic.Pointer[loss]
	// old has the tables of canary releases that Nacos used up to 2.4, if they exist.
	old []oldTable
	// columns describes the columns of all tables.
	columns map[[2]string]column
	// indexes has the indexes that existed at the start, by table and name.
	indexes map[[2]string]bool
	// namespaces is storage.NamespaceTable, with the type that its times have here.
	namespaces *storage.Table[namespace.Namespace]
	// seen is the highest revision seen so far.
	seen atomic.Uint64
	// readOnly is true if MySQL's variable read_only was on when it was last read. Schema changes are then refused, and
	// repairs are skipped. An ordinary write reads the variable again, and fails with errReadOnly if it is on.
	readOnly atomic.Bool
	// clockAhead is how many seconds the database's clock was ahead of this machine's clock at the last check.
	clockAhead atomic.Int64
	// crowding records the last time that the database refused a connection because it had too many. It is nil if that
	// hasn't happened.
	crowding atomic.Pointer[crowding]
	// zone is the time zone of the database's datetimes.
	zone *time.Location
	// summary describes the DSN. usedTLS reports whether a connection was encrypted.
	summary settings.DatabaseSummary
	usedTLS atomic.Bool
	// problems doesn't change after Open.
	problems TakeoverProblems
	// writing is a semaphore that allows only one writing transaction at a time.
	writing chan struct{}
	// sinceTrim is the number of groups committed since the change log was last trimmed, and `trimmed` is the time
	// of that trim. Both are guarded by the `writing` semaphore.
	sinceTrim int
	trimmed   time.Time
}

var _ journal.Committer = (*DB)(nil)

// Open connects to the database that dsn names, brings its tables up to date and decides which tenant_id the
// default namespace gets. It blocks until that is done or ctx ends. dsn is a URL of PostgreSQL, or in the format of
// go-sql-driver/mysql. Nacos' columns use the zone of the database session, unless MySQL's DSN sets loc=….
//
// Open returns an Invalid fault if the DSN or the database is unusable, and an Unavailable fault if the database can't be
// reached. If a later version of Nacre wrote the schema, the error is a *storage.NewerError.
func Open(ctx context.Context, dsn string, opts Options) (*DB, error) {
	m, err := connect(ctx, dsn, opts)
	if err != nil {
		return nil, err
	}
	err = m.StartFault(m.readFault(ctx, m.prepare(ctx)))
	if err == nil || fault.KindOf(err) != fault.Unavailable { // otherwise the caller retries
		m.logConnection()
	}
	if err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

// Plan returns the SQL that Open would execute to bring the tables up to date, without changing anything. Notes for
// the operator come first, as comments. It returns the same errors as Open.
func Plan(ctx context.Context, dsn string, opts Options) ([]string, error) {
	m, err := connect(ctx, dsn, opts)
	if err != nil {
		return nil, err
	}
	plan, err := m.plan(ctx)
	return plan, errors.Join(m.StartFault(m.readFault(ctx, err)), m.Close())
}

// prepare migrates the tables and initializes Nacre's own rows. It writes only what is missing, so that a node can start
// on a read-only database that is already set up.
func (m *DB) prepare(ctx context.Context) error {
	if err := m.migrate(ctx); err != nil {
		return err
	}
	c, err := m.dialect.readCatalog(ctx, m.pool)
	if err != nil {
		return err
	}
	m.columns, m.indexes = c.columns, c.indexes
	m.namespaces = c.namespaceTable()
	if err := m.identify(ctx); err != nil {
		return err
	}
	if err := m.readTokenKey(ctx); err != nil {
		return err
	}
	if err := m.countExistingRows(ctx); err != nil {
		return err
	}
	if err := m.chooseTenant(ctx); err != nil {
		return err
	}
	// Move the ID sequences past the IDs that other programs have inserted. If the database is read-only, the node starts
	// anyway, because each scan for external changes repeats this step.
	if err := m.dialect.advanceIDs(ctx); err != nil && causeOf(err) != causeReadOnly {
		return err
	}
	if err := m.completeKeys(m.db.WithContext(ctx)); err != nil {
		return err
	}
	return m.readBaseline(ctx)
}

// Close closes all connections, and never fails. The driver's only error is that it couldn't send its quit command,
// because the server had already closed an idle connection.
func (m *DB) Close() error {
	for _, db := range []*gorm.DB{m.db, m.lists} {
		if db != nil {
			_ = db.ConnPool.(*sql.DB).Close()
		}
	}
	return nil
}

func connect(ctx context.Context, dsn string, opts Options) (m *DB, err error) {
	m = &DB{opts: opts.withDefaults(), writing: make(chan struct{}, 1)}
	if m.summary, err = Describe(dsn, opts.Takeover); err != nil {
		return nil, err
	}
	connectDialect := connectMySQL
	if isPostgresURL(dsn) {
		connectDialect = connectPostgres
	}
	if m.dialect, err = connectDialect(ctx, m, dsn); err != nil {
		return nil, m.StartFault(m.readFault(ctx, err))
	}
	own := max(m.opts.MaxConns*3/8, 2)
	if m.db, err = m.openGORM(own, 0); err != nil {
		return nil, err
	}
	m.pool = m.db.ConnPool.(*sql.DB)
	if m.lists, err = m.openGORM(max(m.opts.MaxConns-own, 1), m.opts.WriteTimeout/2); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return m, nil
}

// openGORM returns GORM on a new pool of at most `conns` connections; see openPool.
func (m *DB) openGORM(conns int, lockWait time.Duration) (*gorm.DB, error) {
	pool, err := m.dialect.openPool(conns, lockWait)
	if err != nil {
		return nil, err
	}
	db, err := gorm.Open(m.dialect.dialector(pool), &gorm.Config{
		SkipDefaultTransaction: true, DisableAutomaticPing: true,
		Logger: logger.Discard, // errors are logged once, where they are handled
	})
	if err != nil {
		return nil, errors.Join(err, pool.Close())
	}
	return db, nil
}

// silentTime is how long a writing transaction may be idle. After that, the server closes its connection and rolls
// it back.
const silentTime = 2 * time.Second

// zoneOf determines the time zone of a database session. name is the session's time_zone setting, and offset
// is its current UTC offset in seconds. If the setting doesn't identify a zone ("SYSTEM" on a remote server),
// zoneOf returns a fixed offset, which is wrong after a change to or from daylight saving time. That doesn't
// affect the history that Nacre writes; see storage.Instant.
func zoneOf(name string, offset int, now time.Time) *time.Location {
	for _, try := range []string{name, "Local"} {
		if loc, err := time.LoadLocation(try); err == nil && name != "" {
			if _, at := now.In(loc).Zone(); at == offset {
				return loc
			}
		}
	}
	return time.FixedZone(name, offset)
}

// session returns GORM on a single connection. The caller must release it by calling `done`; done(true) discards
// the connection instead of reusing it.
func (m *DB) session(ctx context.Context) (tx *gorm.DB, done func(broken bool), err error) {
	conn, err := m.pool.Conn(ctx)
	if err != nil {
		return nil, nil, err
	}
	tx = m.db.WithContext(ctx)
	tx.Statement.ConnPool = conn
	return tx.Session(&gorm.Session{NewDB: true}), func(broken bool) {
		if broken {
			// ErrBadConn tells database/sql to discard the connection. No other error is possible.
			_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		}
		_ = conn.Close() // returns it to the pool; the only error is that it was returned already
	}, nil
}

// begin starts a transaction on a connection from m.session.
func (m *DB) begin(tx *gorm.DB, kind transactionKind) error {
	for _, statement := range m.dialect.begin(kind) {
		if err := tx.Exec(statement).Error; err != nil {
			return err
		}
	}
	return nil
}
