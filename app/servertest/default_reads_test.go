package servertest

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// readWithWarnings returns the status, the body and the warnings of a GET request.
func (s *Server) readWithWarnings(t *testing.T, path string) (status int, body string, warnings []string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+path, nil)
	if err != nil {
		t.Error(err)
		return 0, "", nil
	}
	res, err := client.Do(req)
	if err != nil {
		t.Error(err)
		return 0, "", nil
	}
	defer res.Body.Close()
	text, _ := io.ReadAll(res.Body) // an incomplete body fails the caller's check
	return res.StatusCode, string(text), res.Header.Values("Nacre-Warning")
}

// confirmedRead returns the status and body of the first response without a warning, which only a starved machine causes.
func (s *Server) confirmedRead(t *testing.T, path string) (status int, body string) {
	t.Helper()
	await.Until(t, func() error {
		var warnings []string
		if status, body, warnings = s.readWithWarnings(t, path); len(warnings) > 0 {
			return fmt.Errorf("%s has the warnings %q, want none", path, warnings)
		}
		return nil
	})
	return status, body
}

// checkDefaultReads makes each kind of change on one node, and at once reads its result on another one.
func checkDefaultReads(t *testing.T, c *Nodes) {
	for i := range 12 {
		writer, reader := c.Nodes[i%3], c.Nodes[(i+1+i/3%2)%3]
		name := fmt.Sprint("file", i, ".txt")
		file := "/nacre/v1/config?dataId=" + name
		for _, step := range []struct {
			method, body string
			read         string
			status       int
			want         string
		}{
			{"PUT", `{"content":"first"}`, "/nacre/v1/configs?dataId=" + name, http.StatusOK, `"total":1`},
			{"PUT", `{"content":"second"}`, file, http.StatusOK, "second"},
			{"PUT", `{"content":"third"}`, "/nacre/v1/search?q=third", http.StatusOK, name},
			{"PUT", `{"content":"for some","gray":{"tag":"blue"}}`, file, http.StatusOK, "for some"},
			{"DELETE", "", file, http.StatusNotFound, "not found"},
			{"PUT", `{"content":"again"}`, "/nacre/v1/versions?dataId=" + name, http.StatusOK, `"size":5`},
			{"DELETE", "", "/nacre/v1/configs?dataId=" + name, http.StatusOK, `"total":0`},
		} {
			if status, body := httpDo(t, step.method, writer.URL+file, step.body, "Content-Type", "application/json"); status != http.StatusOK {
				t.Fatalf("%s %s: %d %s, want 200", step.method, step.body, status, body)
			}
			if status, body := reader.confirmedRead(t, step.read); status != step.status || !strings.Contains(body, step.want) {
				t.Fatalf("%s after %s %s on another node: %d %s, want %d and %q", step.read, step.method, step.body, status, body, step.status, step.want)
			}
		}
	}
}

func TestDefaultReadsSeeWhatAnyNodeAcknowledged(t *testing.T) {
	t.Parallel()
	checkDefaultReads(t, Cluster(t, 3))
}

func TestDefaultReadsSeeWhatAnyNodeAcknowledgedOnMySQL(t *testing.T) {
	t.Parallel()
	checkDefaultReads(t, Cluster(t, 3, OnMySQL(mariadbtest.Shared(t).Database(t))))
}

func TestOnlyDefaultReadsWarnWithoutQuorum(t *testing.T) {
	t.Parallel()
	c := clusterWithKnownStaleness(t, hastyExceptFirst())
	succeed(t, c.Nodes[0].Stop(), c.Nodes[1].Stop())
	left := c.Nodes[2]
	check := func(path string, wantStatus, wantWarnings int) {
		status, _, warnings := left.readWithWarnings(t, path)
		isUnconfirmed := slices.Contains(warnings, apitypes.UnconfirmedRead)
		if status != wantStatus || isUnconfirmed != (wantWarnings > 0) || isUnconfirmed && len(warnings) != wantWarnings {
			t.Errorf("%s: %d with the warnings %q, want %d with %d about the confirmation", path, status, warnings, wantStatus, wantWarnings)
		}
	}
	var all sync.WaitGroup
	for _, r := range configReads {
		all.Go(func() {
			if !strings.HasPrefix(r.path, "/nacre/") {
				check(r.path, http.StatusOK, 0)
				return
			}
			check(r.path, http.StatusOK, 1)
			check(r.path+"&consistency=local", http.StatusOK, 0)
		})
	}
	for _, path := range []string{"/namespaces", "/stages", "/stages/keys?dataId=a&group=g"} {
		all.Go(func() { check("/nacre/v1"+path, http.StatusOK, 1) })
	}
	check("/nacre/v1/config?dataId=missing", http.StatusNotFound, 1)
	all.Wait()
}
