package servertest

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

//nacre:test mysql
func TestBackupRestoresEverything(t *testing.T) {
	t.Parallel()
	s := startWithData(t)
	path := filepath.Join(t.TempDir(), "all.gz")
	if out, code := nacre(t, s, admin, "backup", path); code != 0 || !strings.Contains(out, path+": ") || !strings.Contains(out, "at revision") {
		t.Fatalf("backup: %d\n%s", code, out)
	}
	was := rowsOf(t, path)
	out, code := nacre(t, s, admin, "restore", "--yes", path)
	if code != 0 || !strings.Contains(out, "already matches the backup") {
		t.Errorf("restoring what is there: %d\n%s", code, out)
	}

	if err := publish(s, "app7.yaml", "other"); err != nil {
		t.Fatal(err)
	}
	if err := publish(s, "beyond.yaml", "x"); err != nil {
		t.Fatal(err)
	}
	by, key := journal.Actor{User: "alice"}, config.Key{Namespace: "dev", Group: "g", DataID: "all"}
	if _, err := s.Configs().Publish(t.Context(), by, config.PublishRequest{Key: key, Content: []byte("{3}"), Gray: &config.GrayTarget{Name: "tag_y", Rule: canary.TagRule("y")}}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Configs().Remove(t.Context(), by, config.Key{Namespace: "public", Group: "g", DataID: "app8.yaml"}, "", config.Note{}); err != nil {
		t.Fatal(err)
	}
	before := s.ConfigRevisions()
	for _, c := range []struct {
		name string
		args []string
		code int
		says string
	}{
		{"without anybody to ask", []string{"restore", path}, 2, "cannot ask for confirmation"},
		{"an empty namespace", []string{"restore", "--yes", "--namespace", "", path}, 2, "--namespace is empty"},
		{"a dry run", []string{"restore", "--dry-run", path}, 0, "Dry run: nothing was changed"},
		{"what is no backup", []string{"restore", "--yes", os.Args[0]}, 1, "not an archive"},
		{"a backup over another file", []string{"backup", path}, 2, "never overwrite"},
	} {
		if out, code := nacre(t, s, admin, c.args...); code != c.code || !strings.Contains(out, c.says) {
			t.Errorf("%s: %d\n%s", c.name, code, out)
		}
	}
	if s.ConfigRevisions() != before {
		t.Error("something was changed")
	}

	out, code = nacre(t, s, admin, "restore", "--yes", path)
	if code != 0 || !strings.Contains(out, "not in the backup, to be deleted (2)") || !strings.Contains(out, "dev/g/all (tag_y)") || strings.Contains(out, "DIFFERS") {
		t.Fatalf("restore: %d\n%s", code, out)
	}
	now := map[string]bool{}
	for row := range strings.SplitSeq(rowsOf(t, export(t, s, admin)), "\n") {
		now[row] = true
	}
	number := regexp.MustCompile(`"revision":\d+`) // restored rows get a new revision
	for row := range now {
		now[number.ReplaceAllString(row, "")] = true
	}
	for row := range strings.SplitSeq(was, "\n") {
		if !now[number.ReplaceAllString(row, "")] && !strings.HasPrefix(row, `{"kind":"history"`) {
			t.Errorf("not there any more: %s", row)
		}
	}
	for id, want := range map[string]string{"app7.yaml": "a: 7\n", "app8.yaml": "a: 8\n"} {
		if got, err := read(s, id); err != nil || got != want {
			t.Errorf("%s is %q, %v", id, got, err)
		}
	}
	if s.Configs().Item(config.Key{Namespace: "public", Group: "g", DataID: "beyond.yaml"}) != nil {
		t.Error("what the backup does not have is there")
	}
}

// hookProxy is a reverse proxy for a server that can be replaced.
type hookProxy struct{ to atomic.Pointer[Server] }

func (f *hookProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	to, _ := url.Parse(f.to.Load().URL)
	proxyTo(to).ServeHTTP(w, r)
}

func (f *hookProxy) start(t *testing.T) *Server {
	s := httptest.NewServer(f)
	t.Cleanup(s.Close)
	return &Server{URL: s.URL}
}

func TestBackupKeepSeparatesServersWithSameAddress(t *testing.T) {
	t.Parallel()
	all, dir := &hookProxy{}, t.TempDir()
	at := all.start(t)
	for range 2 {
		s := Start(t, AdminPassword(loginPassword))
		s.waitAdmin(t)
		s.mustPublish(t, "a", "1")
		all.to.Store(s)
		for range 2 {
			// A second backup within the same second has the same file name and is refused.
			if out, code := nacre(t, at, "NACRE_PASSWORD="+loginPassword, "backup", "--dir", dir, "--keep", "1"); code != 0 && !strings.Contains(out, "never overwrite") {
				t.Errorf("%d\n%s", code, out)
			}
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 {
		t.Errorf("there are %v, %v", files, err)
	}
}

func TestBackupFailsWithoutQuorum(t *testing.T) {
	t.Parallel()
	c, dir := Cluster(t, 3, AdminPassword(loginPassword)), t.TempDir()
	s := c.Nodes[0]
	s.waitAdmin(t)
	if out, code := nacre(t, s, admin, "backup", filepath.Join(dir, "good.gz")); code != 0 {
		t.Errorf("%d\n%s", code, out)
	}
	for _, n := range c.Nodes[1:] {
		if err := n.Stop(); err != nil {
			t.Log(err) // no node is left to take over leadership
		}
	}
	if out, code := nacre(t, s, admin, "backup", "--dir", dir, "--keep", "1"); code != 1 {
		t.Errorf("what is old there is taken for a backup: %d\n%s", code, out)
	}
}

func TestBackupKeepPrunesOldBackups(t *testing.T) {
	t.Parallel()
	s, dir := startWithData(t), t.TempDir()
	out, code := nacre(t, s, admin, "backup", "--dir", dir)
	first := regexp.MustCompile(`(nacre_backup_127\.0\.0\.1-\d+-[0-9a-f]{12}_)\d{8}T\d{6}Z\.gz`).FindStringSubmatch(out)
	if code != 0 || first == nil {
		t.Fatalf("%d\n%s", code, out)
	}
	if err := os.Remove(filepath.Join(dir, first[0])); err != nil {
		t.Fatal(err)
	}
	prefix := first[1]
	others := []string{"nacre_backup_10.0.0.1-8848_20200101T000000Z.gz", prefix + "mine.gz", "notes.txt"}
	// The last two were made while the clock was ahead.
	for _, name := range append([]string{prefix + "20200101T000000Z.gz", prefix + "21000101T000000Z.gz", prefix + "21000102T000000Z.gz"}, others...) {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, code := nacre(t, s, "NACRE_PASSWORD=wrong", "backup", "--dir", dir, "--keep", "2"); code != 1 {
		t.Errorf("with a wrong password: %d\n%s", code, out)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 6 {
		t.Errorf("a backup that failed leaves %v, %v", entries, err)
	}
	out, code = nacre(t, s, admin, "backup", "--dir", dir, "--keep", "2")
	entries, err := os.ReadDir(dir)
	if code != 0 || err != nil || strings.Count(out, "deleted ") != 2 || len(entries) != 5 {
		t.Fatalf("%d %v %v\n%s", code, err, entries, out)
	}
	made, _, _ := strings.Cut(out, ": ")
	for _, name := range append(others, prefix+"21000102T000000Z.gz", filepath.Base(made)) {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
}
