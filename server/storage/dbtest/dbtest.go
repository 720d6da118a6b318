// Package dbtest runs the external database that a test asks for, or that NACRE_TEST_STORAGE selects.
package dbtest

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

// StorageEnv is the environment variable that selects the database of Shared and New: PostgreSQL if it is postgres,
// and otherwise MariaDB or MySQL.
const StorageEnv = "NACRE_TEST_STORAGE"

// Server is a database server. mariadbtest.Server describes the methods.
type Server interface {
	Start() error
	Stop(syscall.Signal) error
	Signal(syscall.Signal) error
	Freeze() error
	Make(ctx context.Context, name string) error
	DSN(host, database string) string
	Database(testing.TB) string
	Kill(testing.TB)
	Pause(testing.TB)
	Resume(testing.TB)
}

// OnPostgres reports whether Shared and New return PostgreSQL.
func OnPostgres() bool { return os.Getenv(StorageEnv) == settings.StoragePostgres }

type runner func() int

func (r runner) Run() int { return r() }

// Main runs the tests of a package, and stops the shared servers afterwards. Call it from TestMain.
func Main(m *testing.M) int {
	return postgrestest.Main(runner(func() int { return mariadbtest.Main(m) }))
}

// Shared returns the server that all tests of this process share.
func Shared(t testing.TB) Server {
	t.Helper()
	if OnPostgres() {
		return postgrestest.Shared(t)
	}
	return mariadbtest.Shared(t)
}

// New starts a server for one test, which may kill and pause it.
func New(t testing.TB) Server {
	t.Helper()
	if OnPostgres() {
		return postgrestest.New(t)
	}
	return mariadbtest.New(t)
}

// Install creates a server for the storage mysql or postgres, like mariadbtest.Install.
func Install(storage, dir, listen, host string, port int, command func(name string, args ...string) *exec.Cmd) (Server, error) {
	switch storage {
	case settings.StoragePostgres:
		return postgrestest.Install(dir, listen, host, port, command)
	case settings.StorageMySQL:
		return mariadbtest.Install(dir, listen, host, port, command)
	}
	return nil, fmt.Errorf("storage %q is no external database", storage)
}

// StorageOf returns the storage that a DSN belongs to.
func StorageOf(dsn string) string {
	if strings.HasPrefix(dsn, "postgres://") {
		return settings.StoragePostgres
	}
	return settings.StorageMySQL
}

// Open opens a database as another program would. MySQL's times are in the local zone, those of
// PostgreSQL in UTC, as each server has them; a text may have several statements.
func Open(t testing.TB, dsn string) *sql.DB {
	t.Helper()
	db, err := Connect(dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

// Connect is Open for programs that are not tests.
func Connect(dsn string) (*sql.DB, error) {
	if StorageOf(dsn) == settings.StoragePostgres {
		return sql.Open("pgx", dsn+"&default_query_exec_mode=simple_protocol")
	}
	return sql.Open("mysql", dsn+"?parseTime=true&multiStatements=true&loc=Local")
}
