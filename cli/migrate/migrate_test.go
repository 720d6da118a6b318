//nacre:test norace

package migrate_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestMigratePrintsPendingStatements(t *testing.T) {
	for _, tt := range []struct {
		plan []string
		err  error
		out  string
		code int
	}{
		{[]string{"CREATE TABLE a (b int)", " ALTER TABLE a;\n"}, nil, "CREATE TABLE a (b int);\nALTER TABLE a;\n", command.ExitOK},
		{[]string{"-- a note", "ALTER TABLE a"}, nil, "ALTER TABLE a;\n", command.ExitOK},
		{nil, nil, "-- tables are up to date\n", command.ExitOK},
		{nil, &settings.Error{Setting: "mysql-dsn", Value: "********", Want: "must be one"}, "", command.ExitUsage},
	} {
		var out, stderr bytes.Buffer
		code := cli.Main(t.Context(), []string{"migrate", "--dry-run", "--mysql-dsn", "u:secret@tcp(db)/n"}, command.Env{Stdout: &out, Stderr: &stderr,
			Plan: func(_ context.Context, s settings.Settings) ([]string, error) {
				if s.MySQLDSN != "u:secret@tcp(db)/n" {
					t.Errorf("the DSN is %q", s.MySQLDSN)
				}
				return tt.plan, tt.err
			}})
		if code != tt.code || out.String() != tt.out || strings.Contains(stderr.String(), "secret") {
			t.Errorf("exit %d: %q %q, want %d: %q", code, out.String(), stderr.String(), tt.code, tt.out)
		}
	}
}

func TestPlanFindsDatabaseAsServerDoes(t *testing.T) {
	home := t.TempDir()
	const properties = "spring.sql.init.platform=mysql\ndb.url.0=jdbc:mysql://db:3306/nacos\ndb.user=u\ndb.password=secret\n"
	if err := os.Mkdir(filepath.Join(home, "conf"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(home, "conf", "application.properties"), []byte(properties), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, environ := range map[string][]string{
		"u:secret@tcp(db:3306)/nacos": {"NACRE_NACOS_ENV=true", "NACOS_HOME=" + home},
		"name no database":            {"NACRE_STORAGE=embedded"},
	} {
		var out bytes.Buffer
		cli.Main(t.Context(), []string{"migrate", "plan"}, command.Env{Stdout: &out, Stderr: &out, Environ: environ,
			Plan: func(_ context.Context, s settings.Settings) ([]string, error) { return []string{s.MySQLDSN}, nil }})
		if !strings.Contains(out.String(), want) {
			t.Errorf("with %q: %s", environ, &out)
		}
	}
}
