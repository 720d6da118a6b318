package servertest

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// TestImportReportsUnstorableFileAndContinuesOnMySQL uses Nacos 2 tables, whose utf8
// character set can't store emoji.
func TestImportReportsUnstorableFileAndContinuesOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	s := Start(t, OnMySQL(dsn))
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("ALTER TABLE config_info CONVERT TO CHARACTER SET utf8 COLLATE utf8_bin"); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, content := range map[string]string{"a": "ä", "b": "🦪", "c": "c"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, code := nacre(t, s, "X=", "import", dir, "--namespace", "public")
	if code != 1 || !strings.Contains(out, "utf8mb4") || !strings.Contains(out, "1 configuration was not written") {
		t.Errorf("the import: %d\n%s", code, out)
	}
	if held := s.Configs().Stats().Configs; held != 2 {
		t.Errorf("%d configurations are there\n%s", held, out)
	}
}
