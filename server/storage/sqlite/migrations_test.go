package sqlite

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/migrations"
	"github.com/nacre-server/nacre/server/storage"
)

// TestMigrationsInsertTotalsOfNewTables prints the rows of nacre_meta that a migration lacks. Without them, an
// upgraded database counts as corrupt.
func TestMigrationsInsertTotalsOfNewTables(t *testing.T) {
	t.Parallel()
	files, err := fs.Glob(migrations.SQLite(), "*.sql")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files[1:] { // meta.create writes the totals of the first migration's tables
		text, err := fs.ReadFile(migrations.SQLite(), file)
		if err != nil {
			t.Fatal(err)
		}
		for _, table := range tableNames {
			if !strings.Contains(string(text), "CREATE TABLE "+table+" (") {
				continue
			}
			for _, name := range []string{table + ".rows", table + ".sum"} {
				row := fmt.Sprintf("('%s', 0, %d)", name, int64(metaSum(new(storage.Checksum), name, 0)))
				if !strings.Contains(string(text), row) {
					t.Errorf("%s lacks: INSERT INTO nacre_meta (name, value, row_sum) VALUES %s;", file, row)
				}
			}
		}
	}
}
