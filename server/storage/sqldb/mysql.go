package sqldb

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	driversql "github.com/go-sql-driver/mysql"
	gormsql "gorm.io/driver/mysql"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// mysqlDialect is the dialect of MySQL and MariaDB.
type mysqlDialect struct {
	*DB
	mysqlSyntax
	cfg *driversql.Config
	// settings are the statements that initialize each session.
	settings []string
}

const mysqlDSN = "user:password@tcp(host:3306)/database"

// mysqlShape matches a DSN in which it is clear where the password ends. In any other DSN, the driver could take part of
// the password for the network or the database name, which appear in error messages.
var mysqlShape = regexp.MustCompile(`(?s)^(.*@)?(tcp[46]?|unix|\w+\([^@]*\))?/[^/]*$`)

func parseMySQL(dsn string) (*driversql.Config, error) {
	last := dsn[strings.LastIndexByte(dsn, '/')+1:]
	if !mysqlShape.MatchString(dsn) || strings.Contains(last, "@tcp") || strings.Contains(last, "@unix") {
		return nil, fault.New(fault.Invalid, "invalid MySQL DSN, must be like %s, with / in parameters written as %%2F", mysqlDSN)
	}
	cfg, err := driversql.ParseDSN(dsn)
	switch {
	case err != nil:
		return nil, fault.Wrap(fault.Invalid, err, "invalid MySQL DSN (%v), must be like %s", err, mysqlDSN)
	case cfg.DBName == "":
		return nil, fault.New(fault.Invalid, "the MySQL DSN has no database name, must be like %s", mysqlDSN)
	case cfg.Params["password"] != "":
		// The driver would treat this parameter as a session variable, and send the statement SET password = … to the server.
		return nil, fault.New(fault.Invalid, "invalid MySQL DSN (password is not a parameter), must be like %s", mysqlDSN)
	}
	if cfg.TLSConfig == "" && cfg.Net != "unix" {
		// This is what the driver makes of tls=preferred. TLSConfig stays empty, which shows that the DSN has made no choice.
		cfg.TLS, cfg.AllowFallbackToPlaintext = &tls.Config{InsecureSkipVerify: true}, true
	}
	return cfg, nil
}

// connectMySQL asks the server for what m must know before it opens its pools.
func connectMySQL(ctx context.Context, m *DB, dsn string) (dialect, error) {
	cfg, err := parseMySQL(dsn)
	if err != nil {
		return nil, err
	}
	m.name = cfg.DBName + " at " + cfg.Addr
	m.database = cfg.DBName
	configureSession(cfg, m.opts)
	if err := cfg.Apply(driversql.BeforeConnect(m.opts.refreshLogin)); err != nil {
		return nil, err
	}
	d := &mysqlDialect{DB: m, cfg: cfg}
	if cfg.TLS != nil {
		cfg.TLS.CipherSuites = mysqlCiphers()
		cfg.TLS.VerifyConnection = func(tls.ConnectionState) error {
			m.usedTLS.Store(true)
			return nil
		}
	}
	packet, err := d.probe(ctx, cfg, setsLocation(dsn))
	if cfg.TLS != nil && cfg.TLSConfig == "" && mayBeHandshakeError(err) {
		packet, err = d.probeWithoutTLS(ctx, setsLocation(dsn))
	}
	if err != nil {
		return nil, err
	}
	m.zone = d.cfg.Loc
	m.batchBytes = int(min(packet/3, maxBatchBytes))
	return d, nil
}

// mysqlCiphers returns Go's cipher suites, and after them those with RSA key exchange. These lack forward secrecy, but Oracle's
// builds of MySQL 5.7 have no ECDHE. Package tls orders the suites itself, and offers these last.
func mysqlCiphers() (ids []uint16) {
	for _, suite := range tls.CipherSuites() {
		ids = append(ids, suite.ID)
	}
	return append(ids, tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_RSA_WITH_AES_256_CBC_SHA)
}

// mayBeHandshakeError reports whether a TLS handshake can fail with err. Package tls has no types for most of its errors,
// and old servers just close the connection.
func mayBeHandshakeError(err error) bool {
	if err == nil {
		return false
	}
	wasClosed := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
	return wasClosed || strings.Contains(err.Error(), "tls: ")
}

// probeWithoutTLS turns TLS off if only unencrypted connections work, as with a MySQL that has nothing newer than TLS 1.1.
// A server that has always connected without TLS must still start; checkTakeover refuses a first start.
func (m *mysqlDialect) probeWithoutTLS(ctx context.Context, keepLoc bool) (packet int64, err error) {
	plain := m.cfg.Clone()
	plain.TLS = nil
	_, plainErr := m.probe(ctx, plain, keepLoc)
	// The database may have been restarting, so TLS gets a second attempt.
	packet, err = m.probe(ctx, m.cfg, keepLoc)
	if plainErr != nil || !mayBeHandshakeError(err) {
		return packet, err
	}
	m.cfg = plain
	m.problems.TLS = err.Error()
	m.usedTLS.Store(false)
	return m.probe(ctx, plain, keepLoc)
}

func (m *mysqlDialect) openPool(conns int, lockWait time.Duration) (*sql.DB, error) {
	if lockWait == 0 {
		return openMySQLPool(m.cfg, m.settings, conns)
	}
	return openMySQLPool(m.cfg, m.settings, conns, fmt.Sprintf("SET SESSION lock_wait_timeout = %d", max(1, lockWait/time.Second)))
}

// waits returns the query that finds what MySQL sessions are waiting for. The query needs no privilege, because every
// account can see its own sessions.
func (*mysqlDialect) waits() string {
	return "SELECT state FROM information_schema.processlist WHERE db = DATABASE() AND state LIKE 'Waiting%' ORDER BY time DESC, state LIMIT 1"
}

func (*mysqlDialect) dialector(pool *sql.DB) gorm.Dialector {
	return gormsql.New(gormsql.Config{Conn: pool, SkipInitializeWithVersion: true, DisableWithReturning: true})
}

const (
	repeatableRead = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"
	startSnapshot  = "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY"
)

func (*mysqlDialect) begin(kind transactionKind) []string {
	switch kind {
	case reading:
		return []string{repeatableRead, startSnapshot}
	case loading:
		return []string{patient, repeatableRead, startSnapshot}
	}
	return []string{"START TRANSACTION"}
}

func (*mysqlDialect) lockCounter(*gorm.DB) (string, error) { return " FOR UPDATE", nil }

// lockRows uses comments that only MySQL 8 or only MariaDB executes, because MariaDB's NOWAIT would also apply to locked
// tables. MySQL 5.7 executes neither, and waits.
func (*mysqlDialect) lockRows(tx *gorm.DB) *gorm.DB {
	tx = tx.Clauses(clause.Locking{Strength: "UPDATE", Options: "/*!80001 NOWAIT */"})
	tx.Statement.Clauses["SELECT"] = clause.Clause{
		BeforeExpression: clause.Expr{SQL: "/*M!100300 SET STATEMENT innodb_lock_wait_timeout = 0 FOR */"},
	}
	return tx
}

// keyIndexes has the names that Nacos gives to the unique indexes of its tables.
var keyIndexes = map[string]string{
	"config_info":      "uk_configinfo_datagrouptenant",
	"config_info_gray": "uk_configinfogray_datagrouptenantgray",
	"config_info_beta": "uk_configinfobeta_datagrouptenant",
	"config_info_tag":  "uk_configinfotag_datagrouptenanttag",
}

// useKeyIndex names the index, because InnoDB locks each row that it examines, and would scan a small table or namespace.
func (m *mysqlDialect) useKeyIndex(query *gorm.DB, table string) *gorm.DB {
	query = query.Table(table)
	if index := keyIndexes[table]; m.indexes[[2]string{table, index}] {
		query.Statement.Clauses["FROM"] = clause.Clause{AfterExpression: clause.Expr{SQL: "FORCE INDEX (" + index + ")"}}
	}
	return query
}

// disableLockWaits sets the lowest timeout, which is one second in MySQL and zero in MariaDB.
func (m *mysqlDialect) disableLockWaits() (disable, restore string) {
	const set = "SET SESSION innodb_lock_wait_timeout = "
	return set + "1 /*M!100300 - 1 */", set + strconv.Itoa(m.opts.lockWaitSeconds())
}

// lockWaitSeconds is the usual innodb_lock_wait_timeout. The server stops waiting for a lock before the caller's deadline.
func (o Options) lockWaitSeconds() int { return max(1, int(o.WriteTimeout/(2*time.Second))) }

func (*mysqlDialect) survive(_ *transaction, write func() error) error { return write() }

// configureSession sets the driver options that Nacre relies on, whatever the DSN says.
func configureSession(cfg *driversql.Config, opts Options) {
	cfg.ParseTime = true
	// This saves a round trip per statement. Prepared statements would also pile up on the server, because
	// the number of rows per statement varies.
	cfg.InterpolateParams = true
	cfg.MaxAllowedPacket = 0 // ask the server
	cfg.ClientFoundRows = false
	cfg.Logger = &driversql.NopLogger{}
	if cfg.Timeout == 0 {
		cfg.Timeout = opts.ConnectTimeout
	}
	// Every call has a context. These timeouts are for calls that a context can't interrupt.
	if cfg.ReadTimeout == 0 {
		cfg.ReadTimeout = opts.ReadTimeout + 5*time.Second
	}
	if cfg.WriteTimeout == 0 {
		cfg.WriteTimeout = opts.ReadTimeout + 5*time.Second
	}
}

// refreshLogin sets the current user and password. It ignores an invalid DSN, such as one that is being written.
func (o Options) refreshLogin(_ context.Context, cfg *driversql.Config) error {
	if o.CurrentDSN == nil {
		return nil
	}
	if now, err := parseMySQL(o.CurrentDSN()); err == nil {
		cfg.User, cfg.Passwd = now.User, now.Passwd
	}
	return nil
}

// patient sets a long idle timeout for a session that locks no rows.
const patient = "SET SESSION wait_timeout = 28800"

// optionalVariables lists the session variables that only some servers have.
var optionalVariables = []struct{ name, value string }{
	{"max_execution_time", "0"}, // MySQL; queries have deadlines on the client side
	{"max_statement_time", "0"}, // MariaDB
	// Galera: a member applies all earlier commits before it answers. Otherwise a load balancer could
	// route a query to a member whose state is older than what this node has already read.
	{"wsrep_sync_wait", "1"},
	{"group_replication_consistency", "'BEFORE'"}, // the same for MySQL group replication
	// MariaDB turns an IN list of 1,000 values into a join. With outdated statistics, it then scans the whole
	// table, even with FORCE INDEX.
	{"in_predicate_conversion_threshold", "0"},
}

// sessionSettings returns the statements that make sessions behave the same on all servers, regardless of server
// settings. `has` contains the session variables that this server supports.
func (o Options) sessionSettings(has map[string]string) []string {
	set := "SET SESSION autocommit = 1, completion_type = 0, sql_safe_updates = 0, sql_big_selects = 1, sql_select_limit = 18446744073709551615" +
		// Strict mode: data that doesn't fit is an error and never truncated.
		", sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION'" +
		fmt.Sprintf(", innodb_lock_wait_timeout = %d", o.lockWaitSeconds()) +
		// A node that is disconnected or paused during a transaction keeps the row of nacre_revision locked.
		// This blocks all other nodes until the server closes the connection.
		fmt.Sprintf(", wait_timeout = %d", int(silentTime/time.Second))
	for _, v := range optionalVariables {
		if _, ok := has[v.name]; ok {
			set += ", " + v.name + " = " + v.value
		}
	}
	// The lock on the row of nacre_revision already serializes writers. A stricter isolation level would only
	// add gap locks.
	const isolation = "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"
	// The character set of the handshake isn't enough: the server can ignore it, or replace it in init_connect.
	return []string{"SET NAMES utf8mb4 COLLATE utf8mb4_general_ci", set, isolation}
}

// openMySQLPool returns a pool of at most `conns` connections. Each new connection first executes the SQL in
// `statements`, then the SQL in `more`.
func openMySQLPool(cfg *driversql.Config, statements []string, conns int, more ...string) (*sql.DB, error) {
	connector, err := driversql.NewConnector(cfg)
	if err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "invalid MySQL DSN: %v", err)
	}
	pool := sql.OpenDB(mysqlConnector{connector, slices.Concat(statements, more)})
	pool.SetMaxOpenConns(conns)
	pool.SetMaxIdleConns(conns)
	pool.SetConnMaxIdleTime(silentTime / 2) // before the server closes the connection
	pool.SetConnMaxLifetime(time.Hour)
	return pool, nil
}

// mysqlConnector is a connector that executes the statements on each new connection.
type mysqlConnector struct {
	driver.Connector
	statements []string
}

// Connect implements driver.Connector.
func (s mysqlConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := s.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	for _, statement := range s.statements {
		if _, err := conn.(driver.ExecerContext).ExecContext(ctx, statement, nil); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
	}
	return conn, nil
}

// probe reads what must be known before the pools are opened: the session variables that the server supports
// and, unless keepLoc is set, the time zone, which it stores in cfg.Loc. It returns the server's
// max_allowed_packet in bytes.
func (m *mysqlDialect) probe(ctx context.Context, cfg *driversql.Config, keepLoc bool) (packet int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, m.opts.ReadTimeout)
	defer cancel()
	pool, err := openMySQLPool(cfg, m.opts.sessionSettings(nil), 1)
	if err != nil {
		return 0, err
	}
	defer pool.Close()
	has := make(map[string]string)
	names := "'log_bin', 'binlog_format', 'read_only'"
	for _, v := range optionalVariables {
		names += ", '" + v.name + "'"
	}
	if err := eachPair(ctx, pool, "SHOW SESSION VARIABLES WHERE Variable_name IN ("+names+")",
		func(name, value string) { has[name] = value }); err != nil {
		return 0, err
	}
	if has["log_bin"] == "on" && has["binlog_format"] == "statement" {
		return 0, fault.New(fault.Invalid, "the database %s %s", m.name, statementBinlog)
	}
	m.readOnly.Store(isOn(has["read_only"]))
	m.settings = m.opts.sessionSettings(has)
	var zone, account string
	var offset int
	var unix int64
	err = pool.QueryRowContext(ctx, "SELECT CURRENT_USER(), @@max_allowed_packet, @@session.time_zone, TIMESTAMPDIFF(SECOND, UTC_TIMESTAMP(), NOW()), UNIX_TIMESTAMP()").
		Scan(&account, &packet, &zone, &offset, &unix)
	if at := strings.LastIndexByte(account, '@'); at >= 0 {
		m.account = "'" + account[:at] + "'@'" + account[at+1:] + "'"
	}
	if err == nil {
		err = m.checkClock(unix)
	}
	if err == nil && !keepLoc {
		cfg.Loc = zoneOf(zone, offset, time.Unix(unix, 0))
	}
	return packet, err
}

type mysqlSyntax struct{}

func (mysqlSyntax) upsert(_, set []string) string {
	assignments := make([]string, len(set))
	for i, c := range set {
		assignments[i] = c + "=VALUES(" + c + ")"
	}
	return " ON DUPLICATE KEY UPDATE " + strings.Join(assignments, ",")
}

func (mysqlSyntax) insertMissing(into string) string { return "INSERT IGNORE INTO " + into }

func (mysqlSyntax) deleteFirst(table, where, order string) string {
	return "DELETE FROM " + table + " WHERE " + where + " ORDER BY " + order + " LIMIT ?"
}

func (mysqlSyntax) unixTime() string { return "UNIX_TIMESTAMP()" }

func (mysqlSyntax) readOnlySetting() string { return "@@global.read_only" }

func (mysqlSyntax) quotient(dividend string, divisor int) string {
	return dividend + " DIV " + strconv.Itoa(divisor)
}

func (mysqlSyntax) countPairs(a, b string) string { return "COUNT(DISTINCT " + a + ", " + b + ")" }

func (mysqlSyntax) digest(columns ...string) string {
	joined := "CONCAT_WS('|', COALESCE(" + strings.Join(columns, ", ''), COALESCE(") + ", ''))"
	return "CAST(CONV(LEFT(SHA2(" + joined + ", 256), 15), 16, 10) AS UNSIGNED)"
}

func (mysqlSyntax) timeText(column string) string {
	return "DATE_FORMAT(" + column + ", '%Y%m%d%H%i%s')"
}

func (mysqlSyntax) fineTimeText(column string) string {
	return "LEFT(DATE_FORMAT(" + column + ", '%Y%m%d%H%i%s.%f'), 18)"
}

// contentSum is a CRC-32, which is cheap, and which MySQL 9.6 has, unlike MD5.
func (mysqlSyntax) contentSum() string { return "CRC32(content)" }

func (mysqlSyntax) sumOf(e *config.Entry) string {
	return strconv.FormatUint(uint64(e.Sealing.StoredSum(e.Content)), 10)
}
