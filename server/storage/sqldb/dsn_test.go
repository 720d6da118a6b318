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

		"u:a@/:?(hunter2)@tcp(db:3306)/nacre":       "",
		"u:hunter2@unix(/run/mysqld.sock)/nacre":    "",
		"u:hunter2@/nacre?loc=Asia%2FShanghai":      "",
		"u:hunter2/x@tcp(db:3306)":                  "invalid MySQL DSN",
		"u:a@/hunter2@tcp(db:3306)":                 "invalid MySQL DSN",
		"u:a@hunter2/nacre":                         "invalid MySQL DSN",
		"u:hunter2(db:3306)/nacre":                  "invalid MySQL DSN",
		"u@tcp(db:3306)/nacre?password=hunter2":     "invalid MySQL DSN",
		"postgres://u:a@hunter2@db:5432/nacre":      "%40",
		"postgres://u:12/hunter2@db/nacre":          "%40",
		"postgres://u:a@b/hunter2@db/nacre":         "%40",
		"postgres://u:a@hunter2?x=y@db/nacre":       "%40",
		"postgres://u:%hunter2@db/nacre":            "invalid PostgreSQL URL",
		"postgres://u:a%40:?#hunter2@db/nacre":      "",
		"postgres://db/nacre?user=u@a&password=b@c": "",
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
