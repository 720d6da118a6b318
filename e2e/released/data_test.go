package released

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// password is the administrator's password in the stored data.
const password = "correct horse battery 7"

// exchange is a GET request and the released version's response.
type exchange struct {
	Get    string
	Answer any
}

func exchanges(t *testing.T, file string) []exchange {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatal(err)
	}
	var all []exchange
	if err := json.Unmarshal(text, &all); err != nil || len(all) < 20 {
		t.Fatalf("%d exchanges, %v", len(all), err)
	}
	return all
}

// TestReleasedDataFolderOpens starts a server on a data folder written by the released version and compares its
// responses with the recorded ones.
func TestReleasedDataFolderOpens(t *testing.T) {
	dir := t.TempDir()
	unpack(t, "testdata/data.tgz", dir)
	data := filepath.Join(dir, "data")
	s := servertest.Start(t, servertest.InDir(data), servertest.With(func(s *settings.Settings) { s.Auth = true }), servertest.OnClock(clockAfterRelease()))
	token := login(t, s.URL, "nacos", password)
	for _, e := range exchanges(t, "answers.json") {
		compare(t, s.URL, token, e, nil)
	}
	if got := getBody(t, s.URL+"/nacos/v1/cs/configs?tenant=dev&dataId=odd.name.xml&group=DEFAULT_GROUP", login(t, s.URL, "reader", "reader of dev 55")); got != "<a/>" {
		t.Errorf("the user with a permission reads %v", got)
	}
	if _, err := os.Stat(filepath.Join(data, "audit", "0000000000000001.jsonl")); err != nil {
		t.Error(err)
	}
}

// TestReleasedMySQLTablesOpen starts a server on tables written by the released version. It uses the real clock,
// which must agree with the database's.
func TestReleasedMySQLTablesOpen(t *testing.T) {
	dsn := mariadbtest.New(t).Database(t)
	db, err := sql.Open("mysql", dsn+"?multiStatements=true")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	tables, err := os.ReadFile("testdata/mysql.sql")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.ExecContext(t.Context(), string(tables)); err != nil {
		t.Fatal(err)
	}
	s := servertest.Start(t, servertest.OnMySQL(dsn), servertest.With(func(s *settings.Settings) { s.Auth, s.HistoryRetention = true, 36500 }))
	token := login(t, s.URL, "nacos", password)
	for _, e := range exchanges(t, "answers-mysql.json") {
		switch {
		case strings.Contains(e.Get, "/locks"): // the leases have expired
		case strings.Contains(e.Get, "/configs?namespace"):
			compare(t, s.URL, token, e, map[string]bool{"revision": true}) // the database revision increases with each start
		default:
			compare(t, s.URL, token, e, nil)
		}
	}
}

// TestReleasedBackupRestores imports a backup made by the released version into an empty server.
func TestReleasedBackupRestores(t *testing.T) {
	s := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }), servertest.OnClock(clockAfterRelease()))
	nacre(t, s.URL, "import", "--everything", "testdata/everything.gz", "--policy", "overwrite", "-y")
	token := login(t, s.URL, "nacos", password)
	for _, e := range exchanges(t, "answers.json") {
		if strings.Contains(e.Get, "/locks") || strings.Contains(e.Get, "/versions") || strings.Contains(e.Get, "/deleted") || strings.Contains(e.Get, "istory") {
			continue // locks are not imported, and the import adds to the history
		}
		compare(t, s.URL, token, e, map[string]bool{"revision": true, "id": true, "modifiedBy": true, "modifiedFrom": true, "modifiedMs": true, "createdMs": true})
	}
}

func TestReleasedZIPExportImports(t *testing.T) {
	s := servertest.Start(t)
	nacre(t, s.URL, "import", "testdata/public.zip", "--namespace", "public", "-y")
	for _, e := range exchanges(t, "answers.json") {
		if !strings.HasPrefix(e.Get, "/nacre/v1/config?group=shop") {
			continue
		}
		answer := e.Answer.(map[string]any)
		got, _ := getBody(t, s.URL+e.Get, "").(map[string]any)
		for _, field := range []string{"content", "type", "desc", "appName", "tags"} {
			if fmt.Sprint(got[field]) != fmt.Sprint(answer[field]) {
				t.Errorf("%s: %s is %v, was %v", e.Get, field, got[field], answer[field])
			}
		}
	}
}

// clockAfterRelease returns a clock fixed at one minute after the data was stored.
func clockAfterRelease() clock.Clock { return clock.NewFixed(time.UnixMilli(1798084400000)) }

// volatile lists fields that depend on the time of the request or are visible only to their owner.
var volatile = map[string]bool{"leftMs": true, "lastRefTime": true, "lastBeat": true, "healthy": true, "token": true, "checksum": true}

// compare reports each field of the recorded response that is now missing or different.
func compare(t *testing.T, base, token string, e exchange, differs map[string]bool) {
	t.Helper()
	reportDifferences(getBody(t, base+e.Get, token), e.Answer, e.Get, differs, t.Errorf)
}

func reportDifferences(got, want any, at string, differs map[string]bool, report func(string, ...any)) {
	switch want := want.(type) {
	case map[string]any:
		have, _ := got.(map[string]any)
		for name, value := range want {
			if now, ok := have[name]; !ok {
				report("%s has no %s any more", at, name)
			} else if !volatile[name] && !differs[name] {
				reportDifferences(now, value, at+" "+name, differs, report)
			}
		}
	case []any:
		have, _ := got.([]any)
		if len(have) != len(want) {
			report("%s has %d items, had %d", at, len(have), len(want))
			return
		}
		for i := range want {
			reportDifferences(have[i], want[i], fmt.Sprintf("%s[%d]", at, i), differs, report)
		}
	default:
		if got != want {
			report("%s is %v, was %v", at, got, want)
		}
	}
}

func login(t *testing.T, base, user, password string) string {
	t.Helper()
	res, err := http.PostForm(base+"/nacos/v1/auth/login", url.Values{"username": {user}, "password": {password}})
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var answer struct{ AccessToken string }
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil || answer.AccessToken == "" {
		t.Fatalf("%s can't log in: %d %v", user, res.StatusCode, err)
	}
	return answer.AccessToken
}

// getBody returns the body of a GET request, decoded if it is JSON.
func getBody(t *testing.T, address, token string) any {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("accessToken", token)
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		t.Errorf("%s: %d %s %v", address, res.StatusCode, body, err)
		return nil
	}
	var v any
	if json.Unmarshal(body, &v) != nil {
		return string(body)
	}
	return v
}

// nacre runs a command that must succeed.
func nacre(t *testing.T, server string, args ...string) {
	t.Helper()
	var out bytes.Buffer
	env := cli.Env{Stdout: &out, Stderr: &out, Environ: []string{"NACRE_SERVER=" + server, "NACRE_PASSWORD=" + password, "USER=tester"}}
	if args[1] == "--everything" {
		args = append(args, "--user", "nacos")
	}
	if code := cli.Main(t.Context(), args, env); code != cli.ExitOK {
		t.Fatalf("nacre %v: exit code %d\n%s", args, code, out.String())
	}
}

func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, h.Name)
		if h.FileInfo().IsDir() {
			err = os.MkdirAll(path, 0o755)
		} else {
			var content []byte
			if content, err = io.ReadAll(r); err == nil {
				err = os.WriteFile(path, content, 0o600)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
