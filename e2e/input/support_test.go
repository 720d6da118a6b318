//nacre:test system

// Package input tests Nacre with real-world configuration files: those in this machine's /etc and those in
// the jars of well-known Spring libraries.
package input

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// nacre runs a CLI command against the server.
func nacre(t *testing.T, s *servertest.Server, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errOut bytes.Buffer
	code = cli.Main(t.Context(), args, cli.Env{Stdout: &out, Stderr: &errOut, Environ: []string{"NACRE_SERVER=" + s.URL, "USER=tester"}})
	return code, out.String(), errOut.String()
}

// must runs a CLI command and fails the test unless it succeeds, or fails only because of skipped files.
func must(t *testing.T, s *servertest.Server, args ...string) string {
	t.Helper()
	code, out, stderr := nacre(t, s, args...)
	stderr = syntaxWarning.ReplaceAllString(stderr, "")
	onlySkipped := code == cli.ExitFail && strings.Contains(stderr, " skipped: ") && strings.Count(stderr, "\n") == 2
	if !onlySkipped && (code != cli.ExitOK || stderr != "") {
		t.Fatalf("nacre %s: exit code %d\n%s\n%s", strings.Join(args, " "), code, stderr, out)
	}
	return out
}

// number finds the table after `title` in a command's output, and returns the count next to `word`.
func number(t *testing.T, out, title, word string) int {
	t.Helper()
	_, table, ok := strings.Cut(out, title)
	m := regexp.MustCompile(`(?m)^ +` + word + ` +(\d+)`).FindStringSubmatch(table)
	if !ok || m == nil {
		t.Fatalf("no %s %s in:\n%s", title, word, out)
	}
	n, err := strconv.Atoi(m[1])
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// tree maps paths to contents.
type tree map[string]string

func readTree(t *testing.T, dir string) tree {
	t.Helper()
	files := make(tree)
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(dir, p)
		files[rel] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func (f tree) write(t *testing.T, dir string) {
	t.Helper()
	for p, content := range f {
		full := filepath.Join(dir, p)
		if err := os.MkdirAll(filepath.Dir(full), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(full, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// compare reports each file that is missing, unexpected or different.
func compare(t *testing.T, want, got tree) {
	t.Helper()
	for p, content := range want {
		switch back, ok := got[p]; {
		case !ok:
			t.Errorf("%q did not come back", p)
		case back != content:
			t.Errorf("%q came back with %d bytes, it had %d", p, len(back), len(content))
		}
	}
	for p := range got {
		if _, ok := want[p]; !ok {
			t.Errorf("%q came back, but was not there", p)
		}
	}
}

// dropAltered deletes the files that an import ignores or converts, which can't come back as they are.
func (f tree) dropAltered(t *testing.T, dir string) {
	t.Helper()
	for p, content := range f {
		_, ignored := importexport.Ignore(p)
		if hasMark := charset.Default.Of([]byte(content)) != charset.Default; !ignored && !hasMark {
			continue
		}
		delete(f, p)
		if err := os.Remove(filepath.Join(dir, p)); err != nil {
			t.Fatal(err)
		}
	}
}

// importable returns the files that an import should accept. It reimplements the rules as a cross-check.
func importable(all tree, layout importexport.Layout) tree {
	files := make(tree)
	for p, content := range all {
		ink := strings.IndexFunc(content, func(r rune) bool { return r > ' ' }) >= 0
		isText := utf8.ValidString(content) && !strings.Contains(content, "\x00")
		if _, err := layout.Key(p); err == nil && ink && isText && len(content) <= 10<<20 {
			files[p] = content
		}
	}
	return files
}

// checkServed reads every file's configuration as a client does.
func checkServed(t *testing.T, s *servertest.Server, namespace string, files tree, layout importexport.Layout) {
	t.Helper()
	for p, content := range files {
		n, err := layout.Key(p)
		if err != nil {
			t.Fatal(err)
		}
		q := url.Values{"dataId": {n.DataID}, "group": {n.Group}, "tenant": {namespace}}
		status, body := get(t, s.URL+"/nacos/v1/cs/configs?"+q.Encode())
		if status != http.StatusOK || body != content {
			t.Errorf("%s: status %d, %d bytes, the file has %d", n, status, len(body), len(content))
		}
	}
}

func get(t *testing.T, address string) (int, string) {
	t.Helper()
	res, err := http.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return res.StatusCode, string(body)
}

// state is the part of /nacre/v1/status that the tests use.
type state struct {
	Revision uint64
	Counts   struct{ WaitingClients int }
	Writes   struct{ Published uint64 }
}

func stateOf(t *testing.T, s *servertest.Server) state {
	t.Helper()
	status, body := get(t, s.URL+"/nacre/v1/status")
	var st state
	if err := json.Unmarshal([]byte(body), &st); err != nil || status != http.StatusOK {
		t.Fatalf("status %d, %v: %s", status, err, body)
	}
	return st
}

// poll starts a long poll for the files and returns a channel that receives the response.
func poll(t *testing.T, s *servertest.Server, namespace string, files tree, layout importexport.Layout) <-chan string {
	t.Helper()
	var list strings.Builder
	for p, content := range files {
		n, err := layout.Key(p)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&list, "%s\x02%s\x02%s\x02%s\x01", n.DataID, n.Group, md5Hex(content), namespace)
	}
	before := stateOf(t, s).Counts.WaitingClients
	answer := make(chan string, 1)
	form := url.Values{"Listening-Configs": {list.String()}}.Encode()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+"/nacos/v1/cs/configs/listener", strings.NewReader(form))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Long-Pulling-Timeout", "300000") // the longest that the server allows
	go func() {
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			answer <- err.Error()
			return
		}
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		if err != nil {
			body = []byte(err.Error())
		}
		answer <- string(body)
	}()
	await.True(t, "the poll waits", func() bool {
		if len(answer) > 0 {
			t.Fatalf("the poll was answered before anything changed: %q", <-answer)
		}
		return stateOf(t, s).Counts.WaitingClients > before
	})
	return answer
}

// syntaxWarning matches the warnings about the odd contents that these tests use.
var syntaxWarning = regexp.MustCompile(`(?m)^nacre: warning: .*\n`)
