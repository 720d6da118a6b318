package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	gormpg "gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// postgresDialect is the dialect of PostgreSQL. It keeps no state in sessions, because PgBouncer may run each
// transaction in another one.
type postgresDialect struct {
	*DB
	postgresSyntax
	// hosts has the settings for each address of the URL. first is the index of the one that is tried first.
	hosts []*pgconn.Config
	first atomic.Int64
	// searchPath is the URL's search_path, "" if the account's applies.
	searchPath string
	// schemas lists the schemas of the search_path that exist, as SQL. New tables are in the first.
	schemas string
}

const (
	// minPostgres is the first version with bit_xor, in the form of server_version_num.
	minPostgres = 140000
	postgresURL = "postgres://user:password@host:5432/database"
)

func isPostgresURL(dsn string) bool {
	return strings.HasPrefix(dsn, "postgres://") || strings.HasPrefix(dsn, "postgresql://")
}

func parsePostgres(dsn string) (*pgconn.Config, error) {
	const invalid = "invalid PostgreSQL URL (%s), must be like %s, with special characters of the password percent-encoded"
	if hasStrayAt(dsn) {
		return nil, fault.New(fault.Invalid, invalid, "it has an @ after the host; write @ as %40 and / as %2F", postgresURL)
	}
	cfg, err := pgconn.ParseConfig(dsn)
	if err != nil {
		return nil, fault.New(fault.Invalid, invalid, parseProblem(err), postgresURL)
	}
	return cfg, nil
}

// parameterWithAt matches the parameters of a PostgreSQL URL whose values may legitimately contain an @, such as user=.
var parameterWithAt = regexp.MustCompile(`^(user|password|host|dbname|application_name|options|passfile|service\w*|ssl\w+|krb\w+)=`)

// hasStrayAt reports whether the password in a PostgreSQL URL seems to contain an @ or a / that isn't percent-encoded. The driver
// pgx would take the rest of the password for the host, the database or a parameter, which appear in error messages.
func hasStrayAt(dsn string) bool {
	_, rest, _ := strings.Cut(dsn, "://")
	if end := strings.IndexAny(rest, "@/"); end >= 0 && rest[end] == '@' {
		rest = rest[end+1:]
	}
	address, query, _ := strings.Cut(rest, "?")
	for parameter := range strings.SplitSeq(query, "&") {
		if strings.Contains(parameter, "@") && !parameterWithAt.MatchString(parameter) {
			return true
		}
	}
	return strings.Contains(address, "@")
}

// connectPostgres asks the server for what m must know before it opens its pools.
func connectPostgres(ctx context.Context, m *DB, dsn string) (dialect, error) {
	cfg, err := parsePostgres(dsn)
	if err != nil {
		return nil, err
	}
	if cfg.Database == "" {
		return nil, fault.New(fault.Invalid, "the PostgreSQL URL has no database name, must be like %s; or set PGDATABASE", postgresURL)
	}
	// PgBouncer refuses search_path when a client connects, so each transaction sets it. currentSchema is JDBC's name.
	params := cfg.RuntimeParams
	d := &postgresDialect{DB: m, searchPath: cmp.Or(params["search_path"], params["currentSchema"])}
	delete(params, "search_path")
	delete(params, "currentSchema")
	params["client_encoding"] = "UTF8"
	params["application_name"] = cmp.Or(params["application_name"], "nacre")
	cfg.ConnectTimeout = cmp.Or(cfg.ConnectTimeout, m.opts.ConnectTimeout)
	d.hosts = hostsOf(cfg)
	m.name = cfg.Database + " at " + addressesOf(d.hosts)
	m.database = cfg.Database
	m.batchBytes = maxBatchBytes
	return d, d.probe(ctx)
}

// parseProblem returns why a URL is invalid, without the URL: pgx can't hide the password in one that it can't parse.
func parseProblem(err error) string {
	text := err.Error()
	if at := strings.LastIndex(text, "`: "); at >= 0 {
		text = text[at+len("`: "):]
	}
	if strings.HasPrefix(text, "failed to parse as URL") {
		return "syntax error"
	}
	return text
}

// hostsOf splits the settings by address. Of several, only one that accepts writes is used, unless the URL says otherwise.
func hostsOf(cfg *pgconn.Config) (hosts []*pgconn.Config) {
	cfg = cfg.Copy()
	attempts := append([]*pgconn.FallbackConfig{{Host: cfg.Host, Port: cfg.Port, TLSConfig: cfg.TLSConfig}}, cfg.Fallbacks...)
	for i, a := range attempts {
		if i > 0 && a.Host == attempts[i-1].Host && a.Port == attempts[i-1].Port { // with and without TLS
			last := hosts[len(hosts)-1]
			last.Fallbacks = append(last.Fallbacks, a)
			continue
		}
		h := *cfg
		h.Host, h.Port, h.TLSConfig, h.Fallbacks = a.Host, a.Port, a.TLSConfig, nil
		hosts = append(hosts, &h)
	}
	for _, h := range hosts {
		if len(hosts) > 1 && h.ValidateConnect == nil {
			h.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
		}
	}
	return hosts
}

// probe refuses a server that Nacre can't use, and reads the time zone, the account and the schema.
func (m *postgresDialect) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, m.opts.ReadTimeout)
	defer cancel()
	pool := sql.OpenDB(postgresConnector{dialect: m})
	defer pool.Close()
	var version, offset int
	var unix int64
	var release, encoding, zone, path string
	err := pool.QueryRowContext(ctx, "SELECT current_setting('server_version_num')::int, current_setting('server_version'), current_setting('server_encoding'), "+
		"current_setting('TimeZone'), extract(timezone FROM now())::int, "+m.unixTime()+", quote_ident(current_user), "+
		"current_setting('search_path'), array_to_string(ARRAY(SELECT quote_ident(unnest(current_schemas(false)))), ', ')").
		Scan(&version, &release, &encoding, &zone, &offset, &unix, &m.account, &path, &m.schemas)
	switch {
	case err != nil:
		return err
	case version < minPostgres:
		return m.unusable([]string{"it is PostgreSQL " + release + ", and Nacre needs 14 or later"})
	case encoding != "UTF8":
		return m.unusable([]string{"its encoding is " + encoding + ", must be UTF8 (CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0)"})
	case m.schemas == "":
		return m.unusable([]string{"no schema of the search_path " + path + " exists for the user " + m.account + " (CREATE SCHEMA …, or GRANT USAGE ON SCHEMA …; a name with capital letters needs double quotes)"})
	}
	m.zone = zoneOf(zone, offset, time.Unix(unix, 0))
	return m.checkClock(unix)
}

func (m *postgresDialect) openPool(conns int, lockWait time.Duration) (*sql.DB, error) {
	pool := sql.OpenDB(postgresConnector{m, lockWait})
	pool.SetMaxOpenConns(conns)
	pool.SetMaxIdleConns(conns)
	pool.SetConnMaxIdleTime(time.Minute)
	pool.SetConnMaxLifetime(time.Hour)
	return pool, nil
}

// waits returns the query that finds what PostgreSQL writes are waiting for. The query can see the wait events of this
// account's sessions, and the locks of all sessions. A commit that waits for a standby is reported first, because it keeps
// its locks, and so causes other waits.
func (*postgresDialect) waits() string {
	return `SELECT reason FROM (
SELECT 1 AS rank, 'a commit waits for a synchronous standby; synchronous_standby_names is ' || current_setting('synchronous_standby_names') AS reason
FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'SyncRep'
UNION ALL
SELECT 2, concat('process ', held.pid, ' holds ', held.mode, ' on the table ', held.relation::regclass)
FROM pg_locks held JOIN pg_locks wanted USING (locktype, database, relation)
WHERE locktype = 'relation' AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
AND held.granted AND NOT wanted.granted AND held.pid = ANY (pg_blocking_pids(wanted.pid))
) AS waits ORDER BY rank, reason LIMIT 1`
}

func (*postgresDialect) dialector(pool *sql.DB) gorm.Dialector {
	return gormpg.New(gormpg.Config{Conn: pool, WithoutReturning: true})
}

// The longest pauses between the statements of a transaction that holds no lock on rows.
const (
	readingPause = time.Minute
	loadingPause = 8 * time.Hour
)

// settings returns the query that configures the current transaction, whatever the server's settings are. A zero
// duration is no limit.
func (m *postgresDialect) settings(lockWait, pause time.Duration) string {
	set := func(name, value string) string { return "set_config('" + name + "', " + literal(value) + ", true)" }
	all := []string{
		set("lock_timeout", strconv.FormatInt(lockWait.Milliseconds(), 10)),
		set("idle_in_transaction_session_timeout", strconv.FormatInt(pause.Milliseconds(), 10)),
		set("statement_timeout", "0"), // queries have deadlines on the client side
		set("jit", "off"),             // compiling takes longer than any of Nacre's queries
	}
	if m.searchPath != "" {
		all = append(all, set("search_path", m.searchPath))
	}
	return "SELECT " + strings.Join(all, ", ")
}

// literal quotes a text, whatever standard_conforming_strings is.
func literal(text string) string {
	return "E'" + strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace(text) + "'"
}

const (
	beginCommitted = "BEGIN ISOLATION LEVEL READ COMMITTED; "
	beginSnapshot  = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; "
)

func (m *postgresDialect) begin(kind transactionKind) []string {
	switch kind {
	case reading:
		return []string{beginSnapshot + m.settings(0, readingPause)}
	case loading:
		return []string{beginSnapshot + m.settings(0, loadingPause)}
	}
	// The server stops waiting for a lock before the caller's deadline.
	return []string{beginCommitted + m.settings(m.opts.WriteTimeout/2, silentTime)}
}

// lockCounter needs a statement of its own. A query that waited for the lock would see the new row, but not the new
// entry of the change log.
func (*postgresDialect) lockCounter(tx *gorm.DB) (string, error) {
	return "", tx.Exec("SELECT FROM nacre_revision WHERE id = 1 FOR UPDATE").Error
}

func (*postgresDialect) lockRows(tx *gorm.DB) *gorm.DB {
	return tx.Clauses(clause.Locking{Strength: "UPDATE", Options: "NOWAIT"})
}

func (*postgresDialect) useKeyIndex(query *gorm.DB, _ string) *gorm.DB { return query }

func (*postgresDialect) disableLockWaits() (disable, restore string) {
	return "SET LOCAL lock_timeout = '5ms'", "" // 0 would mean no limit
}

func (*postgresDialect) survive(t *transaction, write func() error) error {
	if err := t.exec("SAVEPOINT optional"); err != nil {
		return err
	}
	err := write()
	if causeOf(err) != causeData {
		return err
	}
	return cmp.Or(t.exec("ROLLBACK TO SAVEPOINT optional"), err)
}

type postgresSyntax struct{}

func (postgresSyntax) upsert(key, set []string) string {
	assignments := make([]string, len(set))
	for i, c := range set {
		assignments[i] = c + "=EXCLUDED." + c
	}
	return " ON CONFLICT (" + strings.Join(key, ",") + ") DO UPDATE SET " + strings.Join(assignments, ",")
}

func (postgresSyntax) insertMissing(into string) string {
	return "INSERT INTO " + into + " ON CONFLICT DO NOTHING"
}

func (postgresSyntax) deleteFirst(table, where, order string) string {
	return "DELETE FROM " + table + " WHERE ctid = ANY (ARRAY(SELECT ctid FROM " + table + " WHERE " + where + " ORDER BY " + order + " LIMIT ?))"
}

func (postgresSyntax) unixTime() string { return "floor(extract(epoch FROM now()))::bigint" }

// readOnlySetting always yields "off". Nacre needn't check the setting, because a read-only PostgreSQL itself refuses the
// writes of all accounts.
func (postgresSyntax) readOnlySetting() string { return "'off'::text" }

func (postgresSyntax) quotient(dividend string, divisor int) string {
	return dividend + " / " + strconv.Itoa(divisor)
}

func (postgresSyntax) countPairs(a, b string) string {
	return "COUNT(DISTINCT ((" + a + ")::text, (" + b + ")::text))"
}

func (postgresSyntax) digest(columns ...string) string {
	joined := "concat(" + strings.Join(columns, ", '|', ") + ")"
	return "('x' || left(encode(sha256(convert_to(" + joined + ", 'UTF8')), 'hex'), 15))::bit(60)::bigint"
}

func (postgresSyntax) timeText(column string) string {
	return "to_char(" + column + ", 'YYYYMMDDHH24MISS')"
}

func (postgresSyntax) fineTimeText(column string) string {
	return "to_char(" + column + ", 'YYYYMMDDHH24MISS.MS')"
}

// contentSum is the MD5, which memory has already, unless the content is encrypted with a master key.
func (postgresSyntax) contentSum() string { return "md5(content)" }

func (postgresSyntax) sumOf(e *config.Entry) string {
	if e.MD5 != "" && e.Sealing.Key == nil {
		return e.MD5
	}
	return config.MD5(e.Stored().Content)
}
