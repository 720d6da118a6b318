package sqlite

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"

	"github.com/mattn/go-sqlite3"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/storage"
	_ "github.com/nacre-server/nacre/server/storage/sqlite/needcgo" // explains a build without cgo
)

// conn is a connection to an SQLite file that bypasses GORM and database/sql. This cuts the cost of a statement to
// a third, which matters because the writer executes several statements per publish. It is not safe for concurrent
// use.
type conn struct {
	db    *sqlite3.SQLiteConn
	stmts map[string]*stmt
}

// stmt is a prepared statement whose arguments are being collected.
type stmt struct {
	query driver.StmtQueryContext
	close func() error
	args  []driver.NamedValue
	visit storage.Column // cached s.column, to avoid an allocation per call
	binds []bool         // which columns are bound, nil for all
	at    int            // number of columns visited
	err   error          // error of the first value that can't be written
}

// mode is the purpose of a connection.
type mode int

const (
	modeCreate mode = iota
	modeWrite
	modeRead
)

// pragmas are the settings of each kind of connection. They don't enable mmap, because mapped pages would
// count as memory of the server, which already holds the contents of configurations in memory. On macOS, fsync leaves
// data in the drive's cache; fullfsync makes SQLite use F_FULLFSYNC there, also for checkpoints.
var pragmas = [...][]string{
	modeCreate: {"fullfsync=ON", "page_size=4096", "journal_mode=WAL", "synchronous=FULL"},
	modeWrite:  {"fullfsync=ON", "journal_mode=WAL", "synchronous=NORMAL", "wal_autocheckpoint=0", "journal_size_limit=67108864", "cache_size=-4096", "temp_store=MEMORY"},
	modeRead:   {"query_only=1", "case_sensitive_like=1", "cache_size=-2048", "temp_store=MEMORY", "cell_size_check=1"},
}

func dsn(path, vfs string, m mode) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	q := url.Values{"_busy_timeout": {"10000"}, "_stmt_cache_size": {"64"}, "mode": {[...]string{modeCreate: "rwc", modeWrite: "rw", modeRead: "ro"}[m]}}
	if vfs != "" {
		q.Set("vfs", vfs)
	}
	return (&url.URL{Scheme: "file", OmitHost: true, Path: path, RawQuery: q.Encode()}).String()
}

// connector opens connections and sets their pragmas. It implements driver.Connector.
type connector struct {
	path, vfs string
	mode      mode
}

// Connect implements driver.Connector.
func (c connector) Connect(context.Context) (driver.Conn, error) {
	d, err := c.Driver().Open(dsn(c.path, c.vfs, c.mode))
	if err != nil {
		return nil, damage(c.path, err)
	}
	db := d.(*sqlite3.SQLiteConn)
	for _, p := range pragmas[c.mode] {
		if _, err := db.Exec("PRAGMA "+p, nil); err != nil {
			_ = db.Close()
			return nil, damage(c.path, fmt.Errorf("pragma %s: %w", p, err))
		}
	}
	if c.mode == modeRead {
		if err := db.RegisterFunc("nacre_match", resource.MatchPattern, true); err != nil {
			_ = db.Close()
			return nil, fmt.Errorf("register nacre_match: %w", err)
		}
	}
	return db, nil
}

// Driver implements driver.Connector.
func (c connector) Driver() driver.Driver { return &sqlite3.SQLiteDriver{} }

func openConn(c connector) (*conn, error) {
	d, err := c.Connect(context.Background())
	if err != nil {
		return nil, err
	}
	return &conn{db: d.(*sqlite3.SQLiteConn), stmts: make(map[string]*stmt)}, nil
}

func (c *conn) Close() error {
	for _, s := range c.stmts {
		_ = s.close()
	}
	clear(c.stmts)
	return c.db.Close()
}

// prepared returns the cached prepared statement for query, without arguments.
func (c *conn) prepared(query string) (*stmt, error) {
	if s := c.stmts[query]; s != nil {
		s.args, s.binds, s.at, s.err = s.args[:0], nil, 0, nil
		return s, nil
	}
	p, err := c.db.PrepareContext(context.Background(), query)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", query, err)
	}
	s := &stmt{query: p.(driver.StmtQueryContext), close: p.Close}
	s.visit = s.column
	c.stmts[query] = s
	return s, nil
}

// begin returns a prepared statement that binds the columns of a row.
func (c *conn) begin(how statement) (*stmt, error) {
	s, err := c.prepared(how.text)
	if err == nil {
		s.binds = how.binds
	}
	return s, err
}

func (s *stmt) arg(v driver.Value) {
	s.args = append(s.args, driver.NamedValue{Ordinal: len(s.args) + 1, Value: v})
}

func (s *stmt) int(n int64)    { s.arg(n) }
func (s *stmt) sum(sum uint64) { s.arg(int64(sum)) }

// column is a storage.Column that binds the value, unless the statement omits the column.
func (s *stmt) column(name string, v any) {
	if name == "" {
		return
	}
	if s.at++; s.binds != nil && !s.binds[s.at-1] {
		return
	}
	switch v := v.(type) {
	case *int64:
		s.arg(*v)
	case *uint64:
		s.arg(int64(*v))
	case *storage.Millis:
		s.arg(int64(*v))
	case *string:
		s.arg(*v)
	case *storage.Word:
		s.arg(string(*v))
	case **string:
		if *v == nil {
			s.arg(nil)
			return
		}
		s.arg(**v)
	case storage.Coded:
		s.arg(v.Encode())
	case *[]byte:
		s.blob(*v)
	case storage.Document:
		body, err := v.Marshal()
		s.err = cmp.Or(s.err, err)
		s.blob(body)
	default:
		panic(fmt.Sprintf("the column %s is a %T", name, v))
	}
}

func (s *stmt) blob(v []byte) {
	if v == nil {
		v = []byte{}
	}
	s.arg(v)
}

// run executes the statement with its arguments. If f is not nil, it is called for each result row, and an error
// from it ends the run. f may retain the row's strings and byte slices.
func (s *stmt) run(ctx context.Context, f func(row []driver.Value) error) (err error) {
	if s.err != nil {
		return s.err
	}
	rows, err := s.query.QueryContext(ctx, s.args)
	if err != nil {
		return err
	}
	defer func() {
		if closed := rows.Close(); err == nil {
			err = closed
		}
	}()
	row := make([]driver.Value, len(rows.Columns()))
	for {
		if err := rows.Next(row); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if f == nil {
			continue
		}
		if err := f(row); err != nil {
			return err
		}
	}
}

func (c *conn) exec(query string, args ...driver.Value) error {
	return c.query(context.Background(), query, nil, args...)
}

func (c *conn) query(ctx context.Context, query string, f func(row []driver.Value) error, args ...driver.Value) error {
	s, err := c.prepared(query)
	if err != nil {
		return err
	}
	for _, a := range args {
		s.arg(a)
	}
	return s.run(ctx, f)
}

func (c *conn) int(query string) (n int64, err error) {
	err = c.query(context.Background(), query, func(row []driver.Value) error {
		n, _ = row[0].(int64)
		return nil
	})
	return n, err
}

// checkpoint moves the write-ahead log into the database file and makes it durable there, except for parts
// that a reader still needs. done reports whether everything was moved. It is also false while another
// process, such as a backup tool, runs a checkpoint.
func (c *conn) checkpoint() (done bool, err error) {
	log, moved, err := c.wal("PASSIVE")
	return log >= 0 && log == moved, err
}

// behind returns the number of pages in the write-ahead log that are not yet in the database file.
func (c *conn) behind() (int64, error) {
	log, moved, err := c.wal("NOOP")
	return log - moved, err
}

func (c *conn) wal(how string) (log, moved int64, err error) {
	err = c.query(context.Background(), "PRAGMA wal_checkpoint("+how+")", func(row []driver.Value) error {
		log, _ = row[1].(int64)
		moved, _ = row[2].(int64)
		return nil
	})
	return log, moved, err
}
