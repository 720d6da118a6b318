package mariadbtest

import (
	"context"
	"database/sql"
	"os"
	"strings"
	"testing"
	"time"
)

func TestMain(m *testing.M) { os.Exit(Main(m)) }

func TestServerKillRestartPauseResume(t *testing.T) {
	t.Parallel()
	s := New(t)
	dsn := s.Database(t)
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("CREATE TABLE t (a INT PRIMARY KEY)"); err != nil {
		t.Fatal(err)
	}
	s.Kill(t)
	if err := db.Ping(); err == nil {
		t.Fatal("a killed server answers")
	}
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec("INSERT INTO t VALUES (1)"); err != nil {
		t.Fatal(err)
	}
	s.Pause(t)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := db.ExecContext(ctx, "INSERT INTO t VALUES (2)"); err == nil {
		t.Error("a paused server answers")
	}
	s.Resume(t)
	if _, err := db.Exec("INSERT INTO t VALUES (3)"); err != nil {
		t.Errorf("a resumed server does not answer: %v", err)
	}
}

func TestServersShareNoData(t *testing.T) {
	t.Parallel()
	if err := Shared(t).Make(t.Context(), "only_shared"); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("mysql", New(t).dsn("only_shared"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.Ping(); err == nil || !strings.Contains(err.Error(), "Unknown database") {
		t.Errorf("using a database of another server: %v", err)
	}
}

func TestSharedServerStartsOnce(t *testing.T) {
	t.Parallel()
	a, b := Shared(t), Shared(t)
	if a != b {
		t.Error("two servers")
	}
	if a.Database(t) == b.Database(t) {
		t.Error("two tests share a database")
	}
}
