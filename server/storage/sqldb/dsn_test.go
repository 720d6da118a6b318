package sqldb

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/settings"
)

func TestDescribeNamesTheFaultButNotThePassword(t *testing.T) {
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
		if _, err := Describe(dsn, settings.Takeover{}); err != nil {
			got = err.Error()
		}
		if (got == "") != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: %q, want %q", dsn, got, want)
		}
	}
}

func TestDescribeShowsTheConnection(t *testing.T) {
	for dsn, want := range map[string][4]string{
		"u:p@tcp(db)/n":           {"db:3306", "n", "", tlsIfOffered},
		"u:p@tcp(db)/n?tls=false": {"db:3306", "n", "", tlsNone},
		"u:p@unix(/s)/n":          {"/s", "n", "", tlsNone},
		"postgres://a:1/n":        {"a:1", "n", "", tlsIfOffered},
		"u:p@tcp(db:1)/n?loc=Asia%2FShanghai&tls=preferred":           {"db:1", "n", "Asia/Shanghai", tlsIfOffered},
		"u:p@tcp(db:1)/n?tls=true":                                    {"db:1", "n", "", tlsVerified},
		"postgres://u:p@a:1,b:2/n?sslmode=require&TimeZone=UTC":       {"a:1,b:2", "n", "UTC", tlsUnverified},
		"postgres://a:1/n?sslmode=prefer&options=-c%20timezone%3DUTC": {"a:1", "n", "UTC", tlsIfOffered},
	} {
		s, err := Describe(dsn, settings.Takeover{})
		got := [4]string{s.Host.Value, s.Name.Value, s.TimeZone.Value, s.Encryption.Value}
		if err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", dsn, got, err, want)
		}
	}
}

func TestSuggestedZoneHasTheOffset(t *testing.T) {
	summer := time.Date(2025, time.July, 1, 0, 0, 0, 0, time.UTC)
	for minutes, want := range map[int]string{120: "Europe/Berlin", 480: "Asia/Shanghai", 0: "UTC", -300: "Etc/GMT+5", 345: ""} {
		offset := time.Duration(minutes) * time.Minute
		if got := suggestZone("Europe/Berlin", summer, offset); got != want {
			t.Errorf("%s: %q, want %q", formatOffset(offset), got, want)
		}
	}
}
