package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/mattn/go-sqlite3"
	"github.com/pressly/goose/v3"
	"gorm.io/driver/sqlite"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"github.com/nacre-server/nacre/migrations"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/storage"
)

// Config configures a DB. Zero values mean the defaults.
type Config struct {
	// Path is the database file. Its write-ahead log is next to it.
	Path string
	// VFS is the name of the SQLite VFS that opens the file, "" for the default. Tests use it to inject
	// faults.
	VFS string
	// Gather is the pause in the changes after which they are written, unless a caller waits for them. Without
	// such a pause, they are written after maxGathers times as long. Default 25 ms.
	Gather time.Duration
	// MaxBehind is the age of the oldest unwritten change at which Write starts to block. Default 3 s.
	MaxBehind time.Duration
	// MaxBehindBytes is the size of unwritten changes at which Write starts to block. Default 16 MiB.
	MaxBehindBytes int
	// CheckpointPages is the number of pages in the write-ahead log that triggers a checkpoint. Default 2048
	// (8 MiB): a checkpoint keeps the disk busy, which delays the syncs of the raft log.
	CheckpointPages int64
	// Readers is how many queries can read at the same time; others wait. At most half of them may search
	// contents. Default 4.
	Readers int
	// MaxQueries is how many queries may run or wait at the same time; others are refused. Default 64.
	MaxQueries int
	// QueryTime limits a query, including the time it waits. Default 30 s.
	QueryTime time.Duration
	// Log receives messages about background work. Default slog.Default().
	Log *slog.Logger
}

func (c Config) withDefaults() Config {
	if c.Gather <= 0 {
		c.Gather = 25 * time.Millisecond
	}
	if c.MaxBehind <= 0 {
		c.MaxBehind = 3 * time.Second
	}
	if c.MaxBehindBytes <= 0 {
		c.MaxBehindBytes = 16 << 20
	}
	if c.CheckpointPages <= 0 {
		c.CheckpointPages = 2048
	}
	if c.Readers <= 0 {
		c.Readers = 4
	}
	if c.MaxQueries <= 0 {
		c.MaxQueries = 64
	}
	if c.QueryTime <= 0 {
		c.QueryTime = 30 * time.Second
	}
	if c.Log == nil {
		c.Log = slog.Default()
	}
	return c
}

// files are the connections to one database file.
type files struct {
	writer     *writer
	checkpoint *conn
	pin        *conn // reads during a checkpoint; see copyWithoutSync
	pool       *sql.DB
	read       *gorm.DB
	// whole is a handle to the database file, used for fsync. It must be closed last, because closing any
	// descriptor of a file releases all of the process's POSIX locks on that file, including SQLite's.
	whole *os.File
}

// openFiles opens the database at cfg.Path, creates it if it doesn't exist, and brings its schema up to date.
func openFiles(ctx context.Context, cfg Config) (*files, error) {
	if err := ensure(ctx, cfg); err != nil {
		return nil, err
	}
	f := &files{}
	if err := f.open(cfg); err != nil {
		_ = f.close()
		return nil, err
	}
	return f, nil
}

func (f *files) open(cfg Config) error {
	var err error
	if f.whole, err = os.OpenFile(cfg.Path, os.O_RDWR, 0); err != nil {
		return fmt.Errorf("database: %w", err)
	}
	w, err := openConn(connector{cfg.Path, cfg.VFS, modeWrite})
	if err != nil {
		return err
	}
	f.writer = &writer{conn: w, parts: parts()}
	if f.writer.meta, err = readMeta(cfg.Path, w); err != nil {
		return err
	}
	if f.checkpoint, err = openConn(connector{cfg.Path, cfg.VFS, modeWrite}); err != nil {
		return err
	}
	if f.pin, err = openConn(connector{cfg.Path, cfg.VFS, modeRead}); err != nil {
		return err
	}
	f.pool = sql.OpenDB(connector{cfg.Path, cfg.VFS, modeRead})
	f.pool.SetMaxOpenConns(cfg.Readers)
	f.pool.SetMaxIdleConns(cfg.Readers)
	f.pool.SetConnMaxIdleTime(time.Minute)
	f.read, err = gorm.Open(sqlite.New(sqlite.Config{Conn: f.pool}), gormConfig())
	return damage(cfg.Path, err)
}

// gormConfig configures GORM to only generate SQL and scan rows. Prepared statements are cached by the
// driver's connections, because GORM's own cache starts a goroutine that never ends.
func gormConfig() *gorm.Config {
	return &gorm.Config{
		SkipDefaultTransaction: true, DisableAutomaticPing: true,
		Logger: logger.Discard, // errors are logged once, where they are handled
	}
}

func (f *files) close() error {
	var errs []error
	if f.pool != nil {
		errs = append(errs, f.pool.Close())
	}
	if f.pin != nil {
		errs = append(errs, f.pin.Close())
	}
	if f.checkpoint != nil {
		errs = append(errs, f.checkpoint.Close())
	}
	if f.writer != nil {
		errs = append(errs, f.writer.Close())
	}
	if f.whole != nil {
		errs = append(errs, f.whole.Close())
	}
	return errors.Join(errs...)
}

// ensure makes sure that a database with the current schema exists at cfg.Path. A new database is created under a
// temporary name and then renamed, so the file at cfg.Path is always complete. An empty or truncated file therefore
// always means damage, never a new node.
func ensure(ctx context.Context, cfg Config) error {
	info, err := os.Stat(cfg.Path)
	// An empty file is refused before SQLite opens it, because SQLite would initialize it as a new database, and delete
	// the write-ahead log.
	if err == nil && info.Size() == 0 {
		return &CorruptError{Path: cfg.Path, What: "the file is empty"}
	}
	if err == nil {
		return migrate(ctx, cfg.Path, cfg.VFS, modeWrite)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("database: %w", err)
	}
	if _, err := os.Stat(cfg.Path + "-wal"); err == nil {
		return &CorruptError{Path: cfg.Path, What: "the file is missing, but its write-ahead log exists"}
	}
	fresh := cfg.Path + ".new"
	if err := removeDatabase(fresh); err != nil {
		return fmt.Errorf("database: %w", err)
	}
	if err := createPrivate(fresh); err != nil {
		return fmt.Errorf("create database: %w", err)
	}
	if err := migrate(ctx, fresh, cfg.VFS, modeCreate); err != nil {
		return fmt.Errorf("create database: %w", err)
	}
	c, err := openConn(connector{fresh, cfg.VFS, modeCreate})
	if err != nil {
		return fmt.Errorf("create database: %w", err)
	}
	m := newMeta()
	err = m.create(c)
	if err := errors.Join(err, c.Close()); err != nil {
		return fmt.Errorf("create database: %w", err)
	}
	return moveDatabase(fresh, cfg.Path)
}

// migrate brings the schema of the database at path to this program's version.
func migrate(ctx context.Context, path, vfs string, m mode) (err error) {
	db := sql.OpenDB(connector{path, vfs, m})
	db.SetMaxOpenConns(1)
	defer func() {
		if closed := db.Close(); err == nil {
			err = closed
		}
	}()
	p, err := goose.NewProvider(goose.DialectSQLite3, db, migrations.SQLite(), goose.WithDisableGlobalRegistry(true), goose.WithSlog(slog.New(slog.DiscardHandler)))
	if err != nil {
		return fmt.Errorf("migrations: %w", err)
	}
	if m == modeWrite {
		// Don't ask goose for the version: if a damaged file has lost goose's version table, goose would
		// create it again.
		var has int64
		if err := db.QueryRowContext(ctx, "SELECT coalesce(max(version_id), 0) FROM goose_db_version WHERE is_applied").Scan(&has); err != nil {
			if err := damage(path, err); isDamage(err) || ctx.Err() != nil {
				return err
			}
			// Opening needs space and new files, so SQLite's other errors say nothing about the content.
			if errors.As(err, new(sqlite3.Error)) {
				return fmt.Errorf("open database %s: %w", path, err)
			}
			return &CorruptError{Path: path, What: "the schema version can't be read", err: err}
		}
		sources := p.ListSources()
		last := sources[len(sources)-1].Version
		switch {
		case has > last:
			return &storage.NewerError{Path: path, Has: has, Supports: last}
		case has == last:
			return nil
		case has < 1:
			return &CorruptError{Path: path, What: "the schema version is missing"}
		}
	}
	if _, err := p.Up(ctx); err != nil {
		return damage(path, fmt.Errorf("migrations: %w", err))
	}
	return nil
}

// createPrivate creates an empty file that only its owner can read. SQLite would let everyone read a database that it
// creates, but it gives the -wal, -shm and -journal files the mode of their database.
func createPrivate(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

// removeDatabase removes a closed database with its -wal, -shm and -journal files.
func removeDatabase(path string) error {
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		if err := os.Remove(path + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// moveDatabase renames a closed database, durably. An existing database with the new name is replaced. It
// must be closed, too.
func moveDatabase(from, to string) error {
	if err := syncFile(from); err != nil {
		return err
	}
	for _, suffix := range []string{"-wal", "-shm"} {
		if err := os.Remove(to + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("database: %w", err)
		}
	}
	if err := os.Rename(from, to); err != nil {
		return fmt.Errorf("database: %w", err)
	}
	if err := platform.SyncDir(filepath.Dir(to)); err != nil {
		return fmt.Errorf("database: %w", err)
	}
	return nil
}

func syncFile(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0) // Windows syncs only files that are open for writing
	if err != nil {
		return fmt.Errorf("database: %w", err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("database: sync %s: %w", path, err)
	}
	return nil
}
