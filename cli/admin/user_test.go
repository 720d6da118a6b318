package admin_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestResetPasswordUsesServerStorageSettings(t *testing.T) {
	file := filepath.Join(t.TempDir(), "nacre.yml")
	if err := os.WriteFile(file, []byte("data-dir: /srv/from-file\nhttp-addr: nonsense\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const dsn = "user:secret@tcp(127.0.0.1:3306)/nacos"
	for _, tc := range []struct {
		args, environ []string
		dir, storage  string
		stderr        string
	}{
		{dir: "./data", storage: "sqlite"},
		{args: []string{"--config", file}, dir: "/srv/from-file", storage: "sqlite"}, // another setting is invalid
		{args: []string{"--data-dir=/srv/a"}, environ: []string{"NACRE_DATA_DIR=/srv/b"}, dir: "/srv/a", storage: "sqlite"},
		{args: []string{"--mysql-dsn", dsn}, dir: "./data", storage: "mysql"},
		{environ: []string{"NACRE_STORAGE=mysql", "NACRE_MYSQL_DSN=" + dsn}, dir: "./data", storage: "mysql"},
		{environ: []string{"NACRE_STORAGE=mysql"}, stderr: "mysql-dsn"},
		{args: []string{"--config=/srv/missing.yml"}, stderr: "must be a readable YAML file"},
	} {
		var out, errOut bytes.Buffer
		var got settings.Settings
		code := cli.Main(t.Context(), append([]string{"user", "reset-password", "ann", "--admin"}, tc.args...), command.Env{
			Stdin: strings.NewReader("correct horse battery\n"), Stdout: &out, Stderr: &errOut, Environ: tc.environ,
			ResetPassword: func(_ context.Context, s settings.Settings, _ *slog.Logger, name string, admin, _ bool, password func(string) (string, error)) (string, error) {
				got = s
				if text, err := password(name); err != nil || text != "correct horse battery" || name != "ann" || !admin {
					return "", errors.New("wrong arguments")
				}
				return "done", nil
			},
		})
		if tc.stderr != "" {
			if code != command.ExitUsage || !strings.Contains(errOut.String(), tc.stderr) {
				t.Errorf("%v %v: exit %d, %s", tc.args, tc.environ, code, errOut.String())
			}
			continue
		}
		if code != command.ExitOK || got.DataDir != tc.dir || got.Storage != tc.storage || out.String() != "done\n" {
			t.Errorf("%v %v: exit %d, folder %s, storage %s; %s%s", tc.args, tc.environ, code, got.DataDir, got.Storage, out.String(), errOut.String())
		}
	}
}
