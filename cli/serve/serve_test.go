//nacre:test norace

package serve_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/tlsconf/securetest"
)

func TestServePassesSettingsAndReturnsExitCode(t *testing.T) {
	for _, tc := range []struct {
		name    string
		args    []string
		environ []string
		fail    error
		code    int
		addr    string
		stderr  string
	}{
		{name: "serve", args: []string{"serve", "--http-addr", "127.0.0.1:1"}, addr: "127.0.0.1:1"},
		{name: "serve is the command when none is named", args: []string{"--http-addr=127.0.0.1:2"}, addr: "127.0.0.1:2"},
		{name: "nothing at all", addr: "127.0.0.1:8848"},
		{name: "environment", args: []string{"serve"}, environ: []string{"NACRE_HTTP_ADDR=127.0.0.1:3"}, addr: "127.0.0.1:3"},
		{name: "flag over environment", args: []string{"serve", "--http-addr=127.0.0.1:4"}, environ: []string{"NACRE_HTTP_ADDR=127.0.0.1:3"}, addr: "127.0.0.1:4"},
		{name: "--insecure without a value", args: []string{"serve", "--insecure", "--http-addr=:5"}, addr: ":5", stderr: "anyone who can reach http-addr"},
		{name: "--insecure off", args: []string{"serve", "--insecure", "off", "--auth", "no", "--http-addr=:5"}, code: command.ExitUsage, stderr: "auth is off"},
		{name: "--auth without a value", args: []string{"serve", "--auth", "--http-addr=:5", "--metrics"}, addr: ":5"},
		{name: "a switch of a command", args: []string{"config", "check", "--help=on"}},
		{name: "a wrong switch of a command", args: []string{"cluster", "recover", "--force-single=maybe"}, code: command.ExitUsage, stderr: "must be on or off"},
		{name: "a warning explains an error", args: []string{"serve", "--mode=cluster", "--members=a", "--cluster-key-file=~/key"}, code: command.ExitUsage, stderr: "taken literally"},
		{name: "--auth=off", args: []string{"serve", "--auth=off", "--http-addr=:5"}, code: command.ExitUsage, stderr: `nacre: http-addr ":5" (flag --http-addr)`},
		{name: "a failure while running", args: []string{"serve"}, fail: errors.New("disk is gone"), addr: "127.0.0.1:8848", code: command.ExitFail, stderr: "nacre: disk is gone"},
		{name: "a wrong setting", args: []string{"serve", "--auth", "maybe"}, code: command.ExitUsage, stderr: "must be on or off"},
		{name: "an unknown flag", args: []string{"serve", "--prot", "1"}, code: command.ExitUsage, stderr: "unknown flag --prot"},
		{name: "an unknown command", args: []string{"sreve"}, code: command.ExitUsage, stderr: `unknown command "sreve", did you mean "serve"?`},
		{name: "a command like none", args: []string{"frobnicate"}, code: command.ExitUsage, stderr: "unknown command \"frobnicate\"\n"},
		{name: "an unknown flag that is almost one", args: []string{"serve", "--data-dri", "1"}, code: command.ExitUsage, stderr: `did you mean "--data-dir"?`},
		{name: "an unknown subcommand where one is the default", args: []string{"migrate", "folow", "nacos:8848"}, code: command.ExitUsage, stderr: "did you mean \"nacre migrate follow\"?\nnacre: Run `nacre migrate --help` for the usage."},
		{name: "a missing argument", args: []string{"get"}, code: command.ExitUsage, stderr: "missing <name>\nnacre: Run `nacre get --help` for the usage."},
		{name: "a missing subcommand", args: []string{"secrets"}, code: command.ExitUsage, stderr: `missing command, one of "new-key"`},
		{name: "a missing value", args: []string{"ls", "--group"}, code: command.ExitUsage, stderr: "--group needs a value"},
		{name: "a flag without its value", args: []string{"serve", "--http-addr"}, code: command.ExitUsage, stderr: "--http-addr"},
		{name: "an unknown variable is mentioned", args: []string{"serve"}, environ: []string{"NACRE_LOG_LEVELS=x"}, addr: "127.0.0.1:8848", stderr: "did you mean NACRE_LOG_LEVEL?"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			addr := ""
			code, _, stderr := run(t, func(_ context.Context, s settings.Settings) error {
				addr = s.HTTPAddr
				return tc.fail
			}, tc.environ, tc.args...)
			if code != tc.code || addr != tc.addr || !strings.Contains(stderr, tc.stderr) {
				t.Errorf("code %d, address %q, want %d and %q; stderr:\n%s", code, addr, tc.code, tc.addr, stderr)
			}
		})
	}
}

func TestConfigCheckShowsValuesAndTheirSource(t *testing.T) {
	path := filepath.Join(t.TempDir(), "nacre.yaml")
	if err := os.WriteFile(path, []byte("quota-group: 5\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, stderr := run(t, nil, []string{"NACRE_DATA_DIR=/srv/nacre"}, "config", "check", "--config", path, "--metrics=off")
	if code != command.ExitOK || !strings.HasPrefix(stderr, "The settings are valid.") {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	got := map[string]string{}
	for line := range strings.Lines(out) {
		f := strings.Fields(line)
		got[f[0]] = strings.Join(f[1:], " ")
	}
	for name, want := range map[string]string{
		"SETTING":     "VALUE FROM",
		"quota-group": "5 file " + path,
		"data-dir":    "/srv/nacre environment NACRE_DATA_DIR",
		"metrics":     "off flag --metrics",
		"mode":        "standalone default",
		"members":     "- default",
	} {
		if got[name] != want {
			t.Errorf("%s: %q, want %q", name, got[name], want)
		}
	}
	code, out, stderr = run(t, nil, []string{"NACRE_MYSQL_DSN=root:hunter2@tcp(db)/n"}, "config", "check")
	if code != command.ExitUsage || !strings.Contains(stderr, "mysql-dsn") || strings.Contains(out+stderr, "hunter2") {
		t.Errorf("exit %d: %s%s", code, out, stderr)
	}
	if strings.Contains(stderr, "are valid") {
		t.Errorf("invalid settings are called valid: %s", stderr)
	}
}

func TestConfigCheckOmitsDefaultsOnlyOnRequestInAPipe(t *testing.T) {
	count := len(settings.Default().Describe())
	hint := fmt.Sprintf("%d settings have their defaults. To list them, add --all.", count-2)
	for _, tc := range []struct {
		flags []string
		rows  int
	}{{nil, count}, {[]string{"--all"}, count}, {[]string{"--all=off"}, 2}} {
		args := slices.Concat([]string{"config", "check"}, tc.flags, []string{"--metrics=off", "--quota-group=5"})
		code, table, stderr := run(t, nil, nil, args...)
		if code != command.ExitOK || strings.Count(table, "\n") != 1+tc.rows || strings.Contains(stderr, hint) != (tc.rows < count) {
			t.Errorf("%v: exit %d, want %d rows:\n%s%s", tc.flags, code, tc.rows, table, stderr)
		}
		_, text, _ := run(t, nil, nil, append(args, "-o", "json")...)
		var report struct{ Settings []struct{ Name string } }
		if err := json.Unmarshal([]byte(text), &report); err != nil || len(report.Settings) != tc.rows {
			t.Errorf("%v: JSON has %d settings, want %d: %v", tc.flags, len(report.Settings), tc.rows, err)
		}
	}
}

func TestServeReportsErrorInLogFormat(t *testing.T) {
	file := filepath.Join(t.TempDir(), "nacre.yaml")
	if err := os.WriteFile(file, []byte("log-format: json\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name    string
		args    []string
		environ []string
		code    int
		json    bool
		text    string
	}{
		{"a failure while running", []string{"serve", "--log-format", "json"}, nil, command.ExitFail, true, "disk is gone"},
		{"without a command", []string{"--log-format=json"}, nil, command.ExitFail, true, "disk is gone"},
		{"by the environment", []string{"serve"}, []string{"NACRE_LOG_FORMAT=json"}, command.ExitFail, true, "disk is gone"},
		{"by the file", []string{"serve", "--config", file}, nil, command.ExitFail, true, "disk is gone"},
		{"a flag over the environment", []string{"serve", "--log-format=text"}, []string{"NACRE_LOG_FORMAT=json"}, command.ExitFail, false, "nacre: disk is gone"},
		{"two wrong settings", []string{"serve", "--log-format=json", "--auth=maybe", "--metrics=maybe"}, nil, command.ExitUsage, true, "--metrics"},
		{"a file that is missing", []string{"serve", "--log-format=json", "--config=/nowhere"}, nil, command.ExitUsage, true, "/nowhere"},
		{"an unknown flag", []string{"serve", "--log-format=json", "--prot", "1"}, nil, command.ExitUsage, true, "--prot"},
		{"another command", []string{"restore", "/nowhere"}, []string{"NACRE_LOG_FORMAT=json"}, command.ExitUsage, false, "nacre: "},
	} {
		code, _, stderr := run(t, func(context.Context, settings.Settings) error { return errors.New("disk is gone") }, tt.environ, tt.args...)
		lines := strings.Split(strings.TrimSpace(stderr), "\n")
		if code != tt.code || !strings.Contains(lines[len(lines)-1], tt.text) {
			t.Errorf("%s: exit %d: %s", tt.name, code, stderr)
		}
		for _, line := range lines {
			if json.Valid([]byte(line)) != tt.json && (tt.json || line == lines[len(lines)-1]) {
				t.Errorf("%s: the line %q", tt.name, line)
			}
		}
	}
}

func TestConfigCheckPrintsJSON(t *testing.T) {
	code, out, _ := run(t, nil, []string{"NACRE_CLUSTER_SIZE=x", "NACRE_LOG_LEVELS=x"}, "config", "check", "-o", "json", "--http-addr=127.0.0.1:1")
	var got struct {
		Valid            bool
		Settings         []struct{ Name, Value, From string }
		Warnings, Errors []string
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	at := slices.IndexFunc(got.Settings, func(s struct{ Name, Value, From string }) bool { return s.Name == "http-addr" })
	if code != command.ExitUsage || got.Valid || len(got.Errors) != 1 || got.Warnings == nil || at < 0 || got.Settings[at].From != "flag --http-addr" {
		t.Errorf("exit %d, %+v", code, got)
	}
}

func TestFirstLogLineHasAbsoluteDataFolder(t *testing.T) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	serve := func(context.Context, settings.Settings) error { return nil }
	_, _, stderr := run(t, serve, []string{"NACRE_LOG_LEVELS=x"}, "serve", "--insecure", "--http-addr=:5")
	first, _, _ := strings.Cut(stderr, "\n")
	if want := "data-dir=" + filepath.Join(here, "data") + " "; !strings.Contains(first, want) {
		t.Errorf("the log begins with %q, want %s", first, want)
	}
}

// run runs a command. It calls the `serve` function instead of starting a server.
func run(t *testing.T, serve func(context.Context, settings.Settings) error, environ []string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errOut bytes.Buffer
	code = cli.Main(t.Context(), args, command.Env{
		Stdout: &out, Stderr: &errOut, Environ: environ,
		Serve: func(ctx context.Context, s settings.Settings, _ *slog.Logger, _ *slog.LevelVar) error {
			return serve(ctx, s)
		},
		CheckStorage: func(s settings.Settings) (*settings.DatabaseSummary, error) {
			if s.MySQLDSN == "malformed" {
				return nil, &settings.Error{Setting: "mysql-dsn", Want: "invalid MySQL DSN"}
			}
			if !s.External() {
				return nil, nil
			}
			return &settings.DatabaseSummary{Host: settings.SourcedValue{Value: "db:3306", From: s.Takeover().HostFrom}}, nil
		},
	})
	return code, out.String(), errOut.String()
}

func TestConfigCheckShowsTheDatabase(t *testing.T) {
	environ := []string{"NACRE_STORAGE=mysql", "NACRE_MYSQL_DSN=u:hunter2@tcp(db)/n"}
	for format, want := range map[string]string{
		"table": "database.host db:3306 environment NACRE_MYSQL_DSN",
		"json":  `"host": { "value": "db:3306", "from": "environment NACRE_MYSQL_DSN" }`,
	} {
		_, out, stderr := run(t, nil, environ, "config", "check", "--all=off", "-o", format)
		if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("%s: %s%s", format, out, stderr)
		}
	}
}

func TestConfigCheckReadsTheServiceEnvironment(t *testing.T) {
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"etc/nacre/nacre.yml": {Data: []byte("storage: mysql\n")},
		"etc/nacre/other.yml": {Data: []byte("storage: mysql\n")},
		"etc/default/nacre":   {Data: []byte("NACRE_MYSQL_DSN='u:hunter2@tcp(db:3306)/n'\nNACRE_QUOTA_GROUP=5\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	code, out, stderr := run(t, nil, []string{"NACRE_QUOTA_GROUP=7"}, "config", "check", "--config", root+"/etc/nacre/nacre.yml")
	if code != command.ExitOK || strings.Contains(out, "hunter2") {
		t.Fatalf("exit %d: %s%s", code, out, stderr)
	}
	beforeDefaults, _, _ := strings.Cut(strings.Join(strings.Fields(out), " "), " default ")
	for _, want := range []string{"mysql-dsn ******** file " + root + "/etc/default/nacre", "quota-group 7 environment"} {
		if !strings.Contains(beforeDefaults, want) {
			t.Errorf("the first rows lack %q: %s", want, beforeDefaults)
		}
	}
	if code, _, _ := run(t, nil, nil, "config", "check", "--config", root+"/etc/nacre/other.yml"); code != command.ExitUsage {
		t.Errorf("a file that the service doesn't use got its variables: exit %d", code)
	}
}

func TestConfigCheckOpensTheFilesOfTheServer(t *testing.T) {
	own, other := securetest.Files(t, 365*24*time.Hour), securetest.Files(t, -time.Hour)
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"--tls-cert-file", own.Cert, "--tls-key-file", own.Key}, command.ExitOK, "The settings are valid."},
		{[]string{"--tls-cert-file", other.Cert, "--tls-key-file", other.Key}, command.ExitOK, "has expired"},
		{[]string{"--tls-cert-file", own.Cert, "--tls-key-file", other.Key}, command.ExitUsage, "nacre: tls-cert-file"},
		{[]string{"--master-key-file", own.Key + ".missing"}, command.ExitUsage, "must be a readable file"},
		{[]string{"--master-key-file", own.Cert}, command.ExitUsage, "must have a master key"},
		{[]string{"--backup-dir", own.Cert}, command.ExitUsage, "must be a folder"},
		{[]string{"--storage", "mysql", "--mysql-dsn", "malformed"}, command.ExitUsage, "invalid MySQL DSN"},
	} {
		code, out, stderr := run(t, nil, nil, append([]string{"config", "check"}, c.args...)...)
		if code != c.code || !strings.Contains(out+stderr, c.want) || strings.Contains(stderr, "are valid") != (code == command.ExitOK) {
			t.Errorf("%v: exit %d: %s", c.args, code, stderr)
		}
	}
}

func TestDeniedDataFolderNamesTheFix(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	for path, want := range map[string]bool{dir: true, filepath.Dir(dir): true, filepath.Join(dir, "lock"): true, dir + ".pem": false} {
		var out bytes.Buffer
		serve := func(context.Context, settings.Settings, *slog.Logger, *slog.LevelVar) error {
			return &os.PathError{Op: "open", Path: path, Err: os.ErrPermission}
		}
		cli.Main(t.Context(), []string{"serve", "--data-dir", dir}, cli.Env{Stdout: &out, Stderr: &out, Serve: serve})
		if strings.Contains(out.String(), "the owner of the data folder") != want {
			t.Errorf("%s: %s", path, &out)
		}
	}
}
