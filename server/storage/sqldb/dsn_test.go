package sqldb

import (
	"strings"
	"testing"
)

func TestCheckDSNNamesTheFaultButNotThePassword(t *testing.T) {
	for dsn, want := range map[string]string{
		"u:hunter2@tcp(db:3306)/nacre":       "",
		"u:hunter2@tcp(db:3306/nacre":        "invalid MySQL DSN",
		"u:hunter2@tcp(db:3306)/":            "no database name",
		"postgres://u:hunter2@db/nacre":      "",
		"postgres://u:hunter2@db":            "", // the service may have PGDATABASE
		"postgres://u:hunter2@db:port/nacre": "invalid PostgreSQL URL",
	} {
		got := ""
		if err := CheckDSN(dsn); err != nil {
			got = err.Error()
		}
		if (got == "") != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: %q, want %q", dsn, got, want)
		}
	}
}
