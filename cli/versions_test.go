package cli_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/version"
)

// otherServer starts a server that sends `label` as its version, and has `documented` in its OpenAPI document. Both can be "".
func otherServer(t *testing.T, label, documented string, h http.HandlerFunc) *clitest.Shell {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if label != "" {
			w.Header().Set(apitypes.HeaderVersion, label)
		}
		if r.URL.Path == "/nacre/openapi.json" && documented != "" {
			answer(http.StatusOK, `{"info":{"version":"`+documented+`"}}`)(w, r)
			return
		}
		h(w, r)
	}))
	t.Cleanup(s.Close)
	return clitest.NewShell(t, s.URL)
}

func refusesWith(code string) http.HandlerFunc {
	return answer(http.StatusBadRequest, `{"error":{"kind":"invalid","message":"refused","code":"`+code+`"}}`)
}

func TestUnknownInputNamesBothVersions(t *testing.T) {
	t.Parallel()
	own := version.Get().Label()
	for _, tt := range []struct {
		name, label, documented string
		handler                 http.HandlerFunc
		runs                    string // "" if no version is named
	}{
		{name: "unknown path", label: "9.0.0 (abc)", runs: "Nacre 9.0.0 (abc)",
			handler: answer(http.StatusNotFound, `{"error":{"kind":"notFound","message":"refused","code":"unknownPath"}}`)},
		{name: "unknown parameter", label: "9.0.0", handler: refusesWith("unknownParameter"), runs: "Nacre 9.0.0"},
		{name: "version in the document", documented: "0.0.9", handler: refusesWith("unknownField"), runs: "Nacre 0.0.9"},
		{name: "same number", documented: version.String(), handler: refusesWith("unknownField"),
			runs: "Nacre " + version.String() + " (another build)"},
		{name: "no code", documented: "0.0.9", handler: refusesWith(""), runs: "Nacre 0.0.9"},
		{name: "no version", handler: refusesWith("unknownField"), runs: "an unknown version"},
		{name: "same version", label: own, handler: refusesWith("unknownField")},
		{name: "another cause", label: "9.0.0", handler: refusesWith("invalid")},
		{name: "proxy", handler: answer(http.StatusNotFound, "<html>")},
		{name: "Nacos", handler: answer(http.StatusNotFound, `{"timestamp":"now","error":"Not Found","message":"No endpoint"}`)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			code, _, got := otherServer(t, tt.label, tt.documented, tt.handler).Run("rollback", "a.yml", "--yes")
			hint := "The server runs " + tt.runs + ", and this command is Nacre " + own + ". Use the same version."
			if code != cli.ExitFail || tt.runs != "" && !strings.Contains(got, hint) {
				t.Errorf("nacre rollback exited with %d and printed %q, want 1 and the version %q", code, got, tt.runs)
			}
			if tt.runs == "" && strings.Contains(got, "version") {
				t.Errorf("nacre rollback printed %q, want no word about versions", got)
			}
		})
	}
}

func TestServerBeforeThePreviousReleaseGetsNoWrite(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a.yml"), []byte("a: 1"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, code := range []string{"", "unknownParameter"} {
		for _, line := range []string{
			"put a --content 1", "set a b=1", "apply " + dir, "import -n public --dry-run " + dir, "promote --to prod --keep a --yes", "user ls",
		} {
			t.Run(code+" "+strings.Fields(line)[0], func(t *testing.T) {
				sh := otherServer(t, "", "0.0.9", func(w http.ResponseWriter, r *http.Request) {
					if r.Method != http.MethodGet {
						t.Errorf("nacre %s sent %s %s, want only reads", line, r.Method, r.URL)
					}
					if r.URL.Query().Has("lastKnown") {
						refusesWith(code)(w, r)
						return
					}
					answer(http.StatusOK, "{}")(w, r)
				})
				sh.Want(cli.ExitFail, clitest.Words(line), "too old", "The server runs Nacre 0.0.9")
			})
		}
	}
}

func TestPreviousReleaseGetsWrites(t *testing.T) {
	t.Parallel()
	for name, probe := range map[string]http.HandlerFunc{
		"healthy":      refusesWith("invalid"),
		"in an outage": answer(http.StatusServiceUnavailable, `{"timestamp":"now","message":"no quorum"}`),
	} {
		t.Run(name, func(t *testing.T) {
			sh := otherServer(t, "", version.String(), func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Has("lastKnown") {
					probe(w, r)
					return
				}
				answer(http.StatusOK, `{"published":true,"existed":true,"revision":7}`)(w, r)
			})
			sh.Want(cli.ExitOK, clitest.Words("rm a"), "revision 7")
		})
	}
}

func TestOnlyRequestsThatNeedALoginGetTheVersion(t *testing.T) {
	t.Parallel()
	own, server := version.Get().Label(), servertest.Start(t)
	for path, want := range map[string]string{"/configs": own, "/configs?x=1": own, "/nope": own, "/archive": "", "/archive/backups": ""} {
		resp, err := http.Get(server.URL + "/nacre/v1" + path)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if got := resp.Header.Get(apitypes.HeaderVersion); got != want {
			t.Errorf("GET %s has the version %q, want %q", path, got, want)
		}
	}
}
