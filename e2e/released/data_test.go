package released

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

// TestReleasedDataFolderOpens starts a server on a data folder written by a release and compares its
// responses with the recorded ones.
func TestReleasedDataFolderOpens(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		dir, rec := t.TempDir(), r.recording(t, ofFolder)
		unpack(t, r.path("data.tgz"), dir)
		data := filepath.Join(dir, "data")
		s := r.start(t, rec, servertest.InDir(data))
		token := login(t, s.URL, "nacos", password)
		for _, e := range rec.exchanges {
			compare(t, s.URL, token, e, nil)
		}
		r.use(t, s.URL, rec, true)
		if _, err := os.Stat(filepath.Join(data, "audit", "0000000000000001.jsonl")); err != nil {
			t.Error(err)
		}
		if err := s.Stop(); err != nil {
			t.Fatal(err)
		}
		nacre(t, "", "audit", "verify", "--data-dir", data) // old and new lines form one chain
	})
}

// TestReleasedTablesOpenOnMySQL starts a server on tables written by a release.
func TestReleasedTablesOpenOnMySQL(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		dsn, rec := mariadbtest.Shared(t).Database(t), r.recording(t, ofMySQL)
		runSQL(t, dsn, string(r.read(t, "mysql.sql")))
		r.openTables(t, rec, rec.stopMySQLClock(dsn))
	})
}

func TestReleasedTablesOpenOnPostgres(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		if r.format < 5 {
			return
		}
		dsn, rec := postgrestest.Shared(t).Database(t), r.recording(t, ofPostgres)
		runSQL(t, dsn, string(r.read(t, "postgres.sql")))
		// This function hides the built-in one, and so stops the database's clock.
		runSQL(t, dsn, fmt.Sprintf("CREATE FUNCTION now() RETURNS timestamptz LANGUAGE sql RETURN to_timestamp(%d)", rec.now().Unix()))
		r.openTables(t, rec, dsn+"&search_path=public,pg_catalog")
	})
}

func runSQL(t *testing.T, dsn, statements string) {
	t.Helper()
	if _, err := dbtest.Open(t, dsn).ExecContext(t.Context(), statements); err != nil {
		t.Fatal(err)
	}
}

// openTables starts a server on a database of the release, and compares its responses with the recorded ones.
func (r release) openTables(t *testing.T, rec recording, dsn string) {
	s := r.start(t, rec, servertest.OnDatabase(dsn))
	token := login(t, s.URL, "nacos", password)
	for _, e := range rec.exchanges {
		// The database revision increases with each start.
		compare(t, s.URL, token, e, map[string]bool{"revision": strings.Contains(e.Get, "/configs?namespace")})
	}
	r.use(t, s.URL, rec, true)
}

// notRestored matches requests for what a backup doesn't contain, and for the history, to which a restore adds.
var notRestored = regexp.MustCompile(`/locks|/versions|/deleted|istory|/requests|/changes|/deliveries|/rollouts|/incidents`)

// TestReleasedBackupRestores reads a backup made by a release into an empty server, with both commands.
func TestReleasedBackupRestores(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		for _, command := range [][]string{{"import", "--everything", "--policy", "overwrite"}, {"restore"}} {
			t.Run(command[0], func(t *testing.T) {
				t.Parallel()
				rec := r.recording(t, ofFolder)
				s := r.start(t, rec, servertest.AdminPassword(password))
				nacre(t, s.URL, append(command, r.path("everything.gz"), "-y", "--user", "nacos")...)
				token := login(t, s.URL, "nacos", password)
				for _, e := range rec.exchanges {
					if r.format >= 10 && e.Get == "/nacre/v1/secrets/keys" {
						subtractRolloutCanaries(e)
					}
					if !notRestored.MatchString(e.Get) {
						compare(t, s.URL, token, e, map[string]bool{
							"revision": true, "id": true, "modifiedBy": true, "modifiedFrom": true, "modifiedMs": true, "createdMs": true,
							"createdBy": r.format <= 10 && strings.Contains(e.Get, "/tokens"), // these backups name no creator of a token
						})
					}
				}
				r.use(t, s.URL, rec, false)
			})
		}
	})
}

func TestReleasedZIPExportImports(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		s, compared := servertest.Start(t), 0
		nacre(t, s.URL, "import", r.path("public.zip"), "--namespace", "public", "-y")
		fields := []string{"content", "type", "desc", "appName", "tags"}
		if r.format >= 2 {
			fields = append(fields, "owner")
		}
		for _, e := range r.recording(t, ofFolder).exchanges {
			if !strings.HasPrefix(e.Get, "/nacre/v1/config?group=shop") {
				continue
			}
			compared++
			answer := e.Answer.(map[string]any)
			got, _ := getBody(t, s.URL+e.Get, "").(map[string]any)
			for _, field := range fields {
				if fmt.Sprint(got[field]) != fmt.Sprint(answer[field]) {
					t.Errorf("%s: %s is %v, was %v", e.Get, field, got[field], answer[field])
				}
			}
		}
		if compared < 5 {
			t.Errorf("only %d configurations were compared", compared)
		}
	})
}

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
			if name == "reasons" && strings.HasSuffix(at, "/approvals") {
				continue // skipping an approval always needs a reason
			}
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
		// 9e6d9cbe checked no health, which the reasons of its rollouts now say.
		corrected := strings.HasSuffix(at, " reason") && got == fmt.Sprint(want, " Health not checked.")
		if got != want && !corrected {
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
