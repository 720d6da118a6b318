package cli_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

type jsonError struct{ Kind, Code, Result, Message string }

// wantJSONError runs a command, and checks that it reports its error only as JSON. The message must contain want.Message.
func wantJSONError(t *testing.T, sh *clitest.Shell, line string, exit int, want jsonError) {
	t.Helper()
	code, stdout, stderr := sh.Run(clitest.Words(line)...)
	if code != exit || strings.Contains(stdout, `"error"`) {
		t.Errorf("nacre %s: exit %d with the output %q, want exit %d and no error there", line, code, stdout, exit)
	}
	lines := strings.Split(strings.TrimSuffix(stderr, "\n"), "\n")
	var answer struct{ Error jsonError }
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &answer); err != nil || strings.Contains(stderr, "nacre: ") {
		t.Fatalf("nacre %s: standard error is %q, want the error only as JSON, in the last line", line, stderr)
	}
	got := answer.Error
	if got.Message != "" && strings.Contains(got.Message, want.Message) {
		got.Message = want.Message
	}
	if got != want {
		t.Errorf("nacre %s: the error is %+v, want %+v", line, got, want)
	}
}

func TestJSONErrorsHaveKindAndCode(t *testing.T) {
	t.Parallel()
	sh := clitest.NewShell(t, servertest.Start(t).URL)
	for _, line := range []string{
		"namespaces create test", "namespaces create prod", "put a.yml --content a:", "set a.yml a=1", "put test/g/b.yml --content b:",
	} {
		sh.Want(cli.ExitOK, clitest.Words(line))
	}
	for _, tt := range []struct {
		name, line string
		exit       int
		want       jsonError
	}{
		{name: "changed since it was read", line: "put a.yml --content b: --if-revision 1",
			exit: cli.ExitConflict, want: jsonError{Kind: "conflict", Code: "cas", Message: "not 1"}},
		{name: "nothing to delete", line: "rm none.yml --yes",
			exit: cli.ExitNotFound, want: jsonError{Kind: "notFound", Code: "configAbsent", Message: "not found"}},
		{name: "changed since the preview", line: "promote --from test --to prod --yes --plan outdated",
			exit: cli.ExitConflict, want: jsonError{Kind: "conflict", Code: "cas", Message: "review again"}},
		{name: "not possible now", line: "put a.yml --content b: --rollout 50,100",
			exit: cli.ExitConflict, want: jsonError{Kind: "conflict", Code: "conflict", Message: "healthy client"}},
		{name: "missing configuration", line: "get missing.yml",
			exit: cli.ExitNotFound, want: jsonError{Kind: "notFound", Code: "configAbsent", Message: "missing.yml not found"}},
		{name: "missing service", line: "services orders",
			exit: cli.ExitNotFound, want: jsonError{Kind: "notFound", Code: "namingServiceAbsent"}},
		{name: "refused by the server", line: "set a.yml a=text",
			exit: cli.ExitFail, want: jsonError{Kind: "invalid", Code: "otherType", Message: "with --as"}},
		{name: "refused by the command", line: "put a.json --content {",
			exit: cli.ExitFail, want: jsonError{Kind: "failed", Code: "failed"}},
		{name: "invalid argument", line: "get a/b/c/d",
			exit: cli.ExitUsage, want: jsonError{Kind: "invalid", Code: "usage", Message: "a/b/c/d"}},
	} {
		t.Run(tt.name, func(t *testing.T) { wantJSONError(t, sh, tt.line+" -o json", tt.exit, tt.want) })
	}
	t.Run("differences are no error", func(t *testing.T) {
		code, stdout, stderr := sh.Run(clitest.Words("diff a.yml -o json")...)
		if code != cli.ExitDiffers || !json.Valid([]byte(stdout)) || stderr != "" {
			t.Errorf("exit %d with %q and the error %q, want exit 4 with only a result", code, stdout, stderr)
		}
	})
}

func TestJSONErrorsOfConnections(t *testing.T) {
	t.Parallel()
	hangsUp := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	losesWrites := func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			hangsUp(w, r)
		}
		answer(http.StatusNotFound, `{"error":{"kind":"notFound","message":"not found","code":"configAbsent"}}`)(w, r)
	}
	unreachable := jsonError{Kind: "unavailable", Code: "unreachable"}
	for _, tt := range []struct {
		name, line string
		server     http.HandlerFunc
		want       jsonError
	}{
		{name: "no answer", line: "ls", server: hangsUp, want: unreachable},
		{name: "no node of a list", line: "ls --server URL,URL", server: hangsUp, want: unreachable},
		{name: "only a proxy", line: "ls", server: answer(http.StatusBadGateway, "<html>"), want: unreachable},
		{name: "lost answer to a write", line: "put a --content a --create", server: losesWrites,
			want: jsonError{Kind: "unavailable", Code: "unconfirmed", Result: "unknown"}},
		{name: "refusal in the format of Nacos", line: "ls",
			server: answer(http.StatusBadGateway, `{"timestamp":"now","message":"starting"}`),
			want:   jsonError{Kind: "unavailable", Code: "unavailable"}},
		{name: "server without the path", line: "set a b=1",
			server: answer(http.StatusNotFound, `{"error":{"kind":"notFound","message":"unknown path /config/keys","code":"unknownPath"}}`),
			want:   jsonError{Kind: "notFound", Code: "unknownPath", Message: "unknown path"}},
		{name: "server without codes", line: "ls", server: answer(http.StatusForbidden, `{"error":{"kind":"denied","message":"no"}}`),
			want: jsonError{Kind: "denied", Code: "denied"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			sh := serve(t, tt.server)
			line := strings.ReplaceAll(tt.line, "URL", strings.TrimPrefix(sh.Environ[0], "NACRE_SERVER="))
			wantJSONError(t, sh, line+" -o json", cli.ExitFail, tt.want)
		})
	}
}

func TestEverySpellingOfJSONOutputAppliesToErrors(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		line   string
		isJSON bool
	}{
		{line: "ls --wrong -o json", isJSON: true},
		{line: "ls -ojson --wrong", isJSON: true},
		{line: "ls --wrong --output json", isJSON: true},
		{line: "ls --wrong --output=json", isJSON: true},
		{line: "ls --wrong -qo json", isJSON: true},
		{line: "ls --wrong -Aqojson", isJSON: true},
		{line: "ls --wrong -o yaml -o json", isJSON: true},
		{line: "ls -n -o json", isJSON: true},
		{line: "list --wrong -o json", isJSON: true},
		{line: "-o json ls", isJSON: true},
		{line: "wrong -o json", isJSON: true},
		{line: "get -o json", isJSON: true},
		{line: "kv get -recurse -o json", isJSON: true},
		{line: "watch --wrong --json", isJSON: true},
		{line: "watch --json=on --kind wrong", isJSON: true},
		{line: "watch --wrong --json=off"},
		{line: "ls --json"},
		{line: "ls --wrong"},
		{line: "ls --wrong -o yaml"},
		{line: "ls --wrong -o json -o table"},
		{line: "ls --wrong -nojson"},
		{line: "ls --wrong -- -o json"},
	} {
		t.Run(tt.line, func(t *testing.T) {
			sh := serve(t, answer(http.StatusTeapot, ""))
			if tt.isJSON {
				wantJSONError(t, sh, tt.line, cli.ExitUsage, jsonError{Kind: "invalid", Code: "usage"})
			} else if code, _, stderr := sh.Run(clitest.Words(tt.line)...); code != cli.ExitUsage || !strings.HasPrefix(stderr, "nacre: ") {
				t.Errorf("exit %d with %q, want exit 2 with a text", code, stderr)
			}
		})
	}
}
