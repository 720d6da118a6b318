package cli_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/version"
)

func answer(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

// serve returns a shell for a server of this version that answers with h.
func serve(t *testing.T, h http.HandlerFunc) *clitest.Shell {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Another test's gRPC client may still be reconnecting to a server that had this port. Commands never send this preface.
		if r.Method == "PRI" {
			http.Error(w, "HTTP/2 is not supported", http.StatusHTTPVersionNotSupported)
			return
		}
		w.Header().Set(apitypes.HeaderVersion, version.Get().Label())
		h(w, r)
	}))
	t.Cleanup(s.Close)
	return clitest.NewShell(t, s.URL)
}

func TestOnlyUnwrittenChangesAreRepeated(t *testing.T) {
	t.Parallel()
	unavailable := func(fields string) http.HandlerFunc {
		return answer(http.StatusServiceUnavailable, `{"error":{"kind":"unavailable",`+fields+`}}`)
	}
	for _, tt := range []struct {
		name  string
		first http.HandlerFunc
		says  string // "" if the write is repeated
	}{
		{"not written", unavailable(`"message":"no quorum"`), ""},
		{"not ready", answer(503, `{"timestamp":"now","error":"Service Unavailable","message":"starting"}`), ""},
		{"unconfirmed", unavailable(`"message":"the reason","result":"unknown"`), "the reason"},
		{"only the words of unconfirmed", unavailable(`"message":"whether it took effect is unknown, check before retrying"`), ""},
		{"internal error", answer(500, `{"error":{"kind":"internal","message":"internal error"}}`), "result is unknown"},
		{"502 of a proxy", answer(502, "<html>"), "result is unknown"},
		{"503 of a proxy", answer(503, `{"message":"upstream reset"}`), "result is unknown"},
		{"504 of a proxy", answer(504, ""), "result is unknown"},
		{"lost answer", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, "result is unknown"},
		{"half an answer", answer(200, `{"revi`), "result is unknown"},
		{"redirect", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/elsewhere", http.StatusFound) }, "to /elsewhere"},
	} {
		for _, command := range []string{"put a --content mine", "rm a"} {
			t.Run(tt.name+", "+command, func(t *testing.T) {
				t.Parallel()
				var writes atomic.Int32
				s := serve(t, func(w http.ResponseWriter, r *http.Request) {
					if r.Method != http.MethodGet && !r.URL.Query().Has("dryRun") && writes.Add(1) == 1 {
						tt.first(w, r)
						return
					}
					answer(200, `{"published":true,"existed":true,"content":"other"}`)(w, r)
				})
				code, want := 1, int32(1)
				if tt.says == "" {
					code, want = 0, 2
				}
				if s.Want(code, clitest.Words(command), tt.says); writes.Load() != want {
					t.Errorf("%d writes, want %d", writes.Load(), want)
				}
			})
		}
	}
}

func TestPutFindsOutThatItTookEffect(t *testing.T) {
	t.Parallel()
	for flag, code := range map[string]int{"": 0, "--wait 1s": 1, "--if-revision 6": 1} {
		var written atomic.Bool
		s := serve(t, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodPut:
				written.Store(true)
				w.WriteHeader(http.StatusBadGateway)
			case written.Load():
				answer(200, `{"published":true,"content":"mine","revision":7}`)(w, r)
			default:
				answer(200, `{"published":true,"content":"old","revision":6}`)(w, r)
			}
		})
		s.Want(code, clitest.Words("put a --content mine "+flag), []string{"revision 7", "unknown"}[code])
	}
}

func TestErrorsNameMistakesInAddress(t *testing.T) {
	t.Parallel()
	plain := httptest.NewServer(answer(404, `{"timestamp":"now","error":"Not Found","message":"No endpoint GET /x."}`))
	defer plain.Close()
	for address, want := range map[string]string{
		strings.Replace(plain.URL, "http", "https", 1): "does not use TLS: use " + plain.URL,
		plain.URL + "/console":                         "use " + plain.URL + ".",
		strings.TrimPrefix(plain.URL, "http://"):       "the server at " + plain.URL + " is not Nacre",
		"http://" + porttest.Refusing(t):               "cannot connect",
	} {
		if code, _, text := clitest.Run(t, nil, "cluster", "remove", "a", "--server", address); code == 0 || !strings.Contains(text, want) || strings.Contains(text, "unknown") {
			t.Errorf("%s: exit %d: %s", address, code, text)
		}
	}
}

func TestListsAreComplete(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	s := serve(t, func(w http.ResponseWriter, r *http.Request) {
		names, page := []string{"a", "b", "c"}, int(r.FormValue("page")[0]-'0')
		if requests.Add(1) > 1 { // a was deleted after the first page, so b moves there
			names = names[1:]
		}
		fmt.Fprintf(w, `{"total":%d,"pages":%[1]d,"more":%t,"configs":[{"dataId":%q}]}`, len(names), r.FormValue("q") == "many", names[page-1])
	})
	for _, command := range []string{"ls -q", "search x --limit 0"} {
		if got := strings.Fields(strings.ReplaceAll(s.Want(0, clitest.Words(command)), "/", "")); !slices.Equal(got, []string{"b", "c"}) {
			t.Errorf("%s printed %q", command, got)
		}
	}
	s.Want(0, clitest.Words("search x --limit 1 -o json"), "1 more configuration is not shown")
	s.Want(1, clitest.Words("search many --limit 0"), "incomplete")
}
