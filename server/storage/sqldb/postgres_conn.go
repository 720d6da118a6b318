package sqldb

// This file adapts pgx's connections to database/sql. The adapter of pgx must either prepare a statement, which
// PgBouncer may lose, or guess whether bytes are meant as text or as bytea. In the binary format, both are the same.

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// A connection that was idle for pingAfter is tested before it is used, and closed if that takes pingTime.
	pingAfter = time.Second
	pingTime  = 500 * time.Millisecond
)

var (
	errRolledBack   = errors.New("COMMIT rolled back after an error")
	errUnreplicated = errors.New("the database stopped waiting for its synchronous standby")
)

// inIndexOrder is a further setting for queries. With outdated statistics, as after a restore, the planner would
// read and sort a whole range of the history instead of taking a page from an index.
const inIndexOrder = ", set_config('enable_bitmapscan', 'off', true), set_config('enable_seqscan', 'off', true)"

// postgresConn is a connection for database/sql. Statements mark their arguments with ? or with $1.
type postgresConn struct {
	pg      *pgconn.PgConn
	dialect *postgresDialect
	types   *pgtype.Map
	// settings is the query that configures a statement outside of a transaction, and a transaction of BeginTx.
	settings string
	used     time.Time
	// committing keeps pgx from asking the server to cancel a COMMIT after a timeout. If that COMMIT waits for a
	// synchronous standby, it would become visible without being replicated.
	committing atomic.Bool
	// unreplicated is set by the warning that something else has ended that wait.
	unreplicated bool
}

// postgresConnector opens the connections of a pool. lockWait limits how long their queries wait for a lock; 0 means no limit.
type postgresConnector struct {
	dialect  *postgresDialect
	lockWait time.Duration
}

// Driver implements driver.Connector. Nothing opens connections by name, so there is none.
func (postgresConnector) Driver() driver.Driver { return nil }

// Connect implements driver.Connector. It starts with the host that worked last, or with the one after a failure, so
// that a silent host doesn't use up the time of each caller.
func (p postgresConnector) Connect(ctx context.Context) (driver.Conn, error) {
	m := p.dialect
	var failures []error
	first := int(m.first.Load())
	for n := range m.hosts {
		i := (first + n) % len(m.hosts)
		c, err := m.connectTo(ctx, *m.hosts[i], p.lockWait)
		if err == nil {
			m.first.Store(int64(i))
			_, isTLS := c.pg.Conn().(*tls.Conn)
			m.usedTLS.Store(isTLS)
			return c, nil
		}
		m.first.Store(int64(i + 1))
		if m.denied(err) != nil {
			return nil, err
		}
		if failures = append(failures, err); ctx.Err() != nil {
			break
		}
	}
	return nil, errors.Join(failures...)
}

func (m *postgresDialect) connectTo(ctx context.Context, cfg pgconn.Config, lockWait time.Duration) (_ *postgresConn, err error) {
	if m.opts.CurrentDSN != nil {
		// Ignore an invalid URL, such as one that is being written.
		if now, err := parsePostgres(m.opts.CurrentDSN()); err == nil && now.Database != "" {
			cfg.User, cfg.Password = now.User, now.Password
		}
	}
	c := &postgresConn{dialect: m, types: pgtype.NewMap(), settings: m.settings(lockWait, readingPause) + inIndexOrder, used: clock.Mono()}
	c.types.RegisterType(&pgtype.Type{Name: "timestamp", OID: pgtype.TimestampOID, Codec: &pgtype.TimestampCodec{ScanLocation: m.zone}})
	dial := cfg.DialFunc
	cfg.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if c.committing.Load() {
			return nil, errors.New("a COMMIT is never cancelled")
		}
		return dial(ctx, network, address)
	}
	cfg.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Routine == "SyncRepWaitForLSN" { // the text depends on the server's language
			c.unreplicated = true
		}
	}
	c.pg, err = pgconn.ConnectConfig(ctx, &cfg)
	return c, err
}

// Prepare implements driver.Conn.
func (*postgresConn) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }

// Begin implements driver.Conn.
func (*postgresConn) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }

// BeginTx implements driver.ConnBeginTx.
func (c *postgresConn) BeginTx(ctx context.Context, _ driver.TxOptions) (driver.Tx, error) {
	_, err := c.ExecContext(ctx, beginCommitted+c.settings, nil)
	return postgresTx{ctx, c}, err
}

type postgresTx struct {
	ctx  context.Context
	conn *postgresConn
}

func (t postgresTx) Commit() error   { return t.end("COMMIT") }
func (t postgresTx) Rollback() error { return t.end("ROLLBACK") }

func (t postgresTx) end(statement string) error {
	_, err := t.conn.ExecContext(t.ctx, statement, nil)
	return err
}

// Close implements driver.Conn.
func (c *postgresConn) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), rollbackTime)
	defer cancel()
	return c.pg.Close(ctx)
}

func (c *postgresConn) inTransaction() bool { return c.pg.TxStatus() != 'I' }

// IsValid implements driver.Validator.
func (c *postgresConn) IsValid() bool { return !c.pg.IsClosed() && !c.inTransaction() }

// ResetSession implements driver.SessionResetter.
func (c *postgresConn) ResetSession(ctx context.Context) error {
	if clock.Mono().Sub(c.used) < pingAfter {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pingTime)
	defer cancel()
	if c.pg.Ping(ctx) != nil {
		return driver.ErrBadConn
	}
	return nil
}

// ExecContext implements driver.ExecerContext.
func (c *postgresConn) ExecContext(ctx context.Context, statement string, args []driver.NamedValue) (driver.Result, error) {
	commits := statement == "COMMIT"
	c.committing.Store(commits)
	results, err := c.send(ctx, statement, args)
	if err != nil {
		return nil, err
	}
	var tag pgconn.CommandTag
	for results.NextResult() {
		tag, _ = results.ResultReader().Close() // results.Close returns the error
	}
	err = results.Close()
	switch {
	case c.unreplicated:
		c.unreplicated = false
		return nil, errUnreplicated
	case err != nil:
		return nil, err
	case commits && tag.String() != "COMMIT":
		return nil, errRolledBack
	}
	return driver.RowsAffected(tag.RowsAffected()), nil
}

// QueryContext implements driver.QueryerContext.
func (c *postgresConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	c.committing.Store(false)
	for i, arg := range args {
		// The server would refuse such a text. No row has it, so NULL gives the right result.
		if text, ok := arg.Value.(string); ok && (!utf8.ValidString(text) || strings.Contains(text, "\x00")) {
			args[i].Value = nil
		}
	}
	configured := c.inTransaction()
	results, err := c.send(ctx, query, args)
	if err != nil {
		return nil, err
	}
	if !configured && results.NextResult() {
		_, _ = results.ResultReader().Close() // results.Close returns the error
	}
	if !results.NextResult() {
		return nil, cmp.Or(results.Close(), io.ErrUnexpectedEOF)
	}
	rows := &postgresRows{types: c.types, results: results, reader: results.ResultReader()}
	rows.fields = slices.Clone(rows.reader.FieldDescriptions())
	return rows, nil
}

// send sends a statement in one round trip. Outside of a transaction, the first result is that of c.settings.
func (c *postgresConn) send(ctx context.Context, statement string, args []driver.NamedValue) (*pgconn.MultiResultReader, error) {
	if c.pg.IsClosed() {
		return nil, driver.ErrBadConn
	}
	c.used = clock.Mono()
	if strings.HasPrefix(statement, "BEGIN") { // with its settings
		return c.pg.Exec(ctx, statement), nil
	}
	values := make([][]byte, len(args))
	types := make([]uint32, len(args))
	for i, arg := range args {
		var err error
		if values[i], types[i], err = c.encode(arg.Value); err != nil {
			return nil, err
		}
	}
	if len(args) > 0 {
		statement = numberMarks(statement)
	}
	var batch pgconn.Batch
	if !c.inTransaction() {
		batch.ExecParams(c.settings, nil, nil, nil, nil)
	}
	binary := []int16{pgtype.BinaryFormatCode}
	batch.ExecParams(statement, values, types, binary, binary)
	return c.pg.ExecBatch(ctx, &batch), nil
}

// encode returns an argument in the binary format, and its type, which is 0 if the server infers it.
func (c *postgresConn) encode(arg driver.Value) (value []byte, oid uint32, err error) {
	switch v := arg.(type) {
	case nil:
		return nil, 0, nil
	case []byte:
		return notNull(v), 0, nil
	case string:
		return notNull([]byte(v)), 0, nil
	case int64:
		oid = pgtype.Int8OID
	case bool:
		oid = pgtype.BoolOID
	case time.Time:
		arg, oid = v.In(c.dialect.zone), pgtype.TimestampOID
	default:
		return nil, 0, fmt.Errorf("unexpected argument type %T", arg)
	}
	value, err = c.types.Encode(oid, pgtype.BinaryFormatCode, arg, nil)
	return value, oid, err
}

// numberMarks replaces each ? by $1, $2 and so on. Nacre's statements have no other question marks.
func numberMarks(statement string) string {
	var b strings.Builder
	n := 0
	for piece := range strings.SplitSeq(statement, "?") {
		if n > 0 {
			b.WriteString("$" + strconv.Itoa(n))
		}
		b.WriteString(piece)
		n++
	}
	return b.String()
}

type postgresRows struct {
	types   *pgtype.Map
	results *pgconn.MultiResultReader
	reader  *pgconn.ResultReader
	fields  []pgconn.FieldDescription
}

// Columns implements driver.Rows.
func (r *postgresRows) Columns() []string {
	names := make([]string, len(r.fields))
	for i, f := range r.fields {
		names[i] = f.Name
	}
	return names
}

// Close implements driver.Rows.
func (r *postgresRows) Close() error {
	_, err := r.reader.Close()
	return cmp.Or(r.results.Close(), err)
}

// Next implements driver.Rows.
func (r *postgresRows) Next(into []driver.Value) (err error) {
	if !r.reader.NextRow() {
		_, err := r.reader.Close()
		return cmp.Or(err, io.EOF)
	}
	for i, value := range r.reader.Values() {
		if into[i], err = r.decode(r.fields[i].DataTypeOID, value); err != nil {
			return err
		}
	}
	return nil
}

// decode returns texts as bytes that are valid until the next row. database/sql copies them.
func (r *postgresRows) decode(oid uint32, value []byte) (driver.Value, error) {
	switch {
	case value == nil:
		return nil, nil
	case oid == pgtype.TextOID, oid == pgtype.VarcharOID, oid == pgtype.ByteaOID:
		return value, nil
	case oid == pgtype.BPCharOID: // padded to its length
		return value[:len(bytes.TrimRight(value, " "))], nil
	}
	t, ok := r.types.TypeForOID(oid)
	if !ok {
		return nil, fmt.Errorf("unexpected column type %d", oid)
	}
	return t.Codec.DecodeDatabaseSQLValue(r.types, oid, pgtype.BinaryFormatCode, value)
}
