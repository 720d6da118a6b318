package console_test

import (
	"archive/zip"
	"compress/gzip"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/views/components"
)

// unzip returns the files in a ZIP response.
func (a answer) unzip() map[string]string {
	a.t.Helper()
	a.is(200)
	z, err := zip.NewReader(strings.NewReader(a.body), int64(len(a.body)))
	if err != nil {
		a.t.Fatal(err)
	}
	files := make(map[string]string)
	for _, f := range z.File {
		r, err := f.Open()
		if err != nil {
			a.t.Fatal(err)
		}
		b, err := io.ReadAll(r)
		if err != nil {
			a.t.Fatal(err)
		}
		files[f.Name] = string(b)
	}
	return files
}

func TestBackupContainsAllData(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yaml", "port: 8080", "")
	s.get("/console/settings/backup").is(200, "Download backup", "nacre restore FILE")
	s.get("/console/settings/backup", "Accept-Language", "zh-CN").is(200, "下载备份", "下载诊断包")
	if a := s.get("/console/transfer").is(200, "Back up everything"); !strings.Contains(a.body, `href="/console/settings/backup"`) {
		t.Error("the page of exports does not lead to it")
	}
	a := s.get("/console/cluster/backup").is(200)
	if got := a.Header.Get("Content-Disposition"); !regexp.MustCompile(`^attachment; filename="nacre_everything_20\d{12}\.gz"$`).MatchString(got) {
		t.Errorf("it is called %s", got)
	}
	z, err := gzip.NewReader(strings.NewReader(a.body))
	if err != nil {
		t.Fatal(err)
	}
	lines, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"port: 8080", `"kind":"history"`, `"kind":"user"`, `"sha256"`} {
		if !strings.Contains(string(lines), want) {
			t.Errorf("%s is not in it: %s", want, lines)
		}
	}
}

// reader adds a non-admin user with the administrator's password.
func (s *site) reader(t *testing.T) string {
	t.Helper()
	u := auth.User{Name: "reader", Hash: s.Users().User(admin).Hash, Roles: []string{"readers"}, CreatedMs: 1, ModifiedMs: 1}
	if _, err := s.Users().Accounts.ImportUsers(t.Context(), auth.Actor{User: admin}, []*auth.User{&u}, false); err != nil {
		t.Fatal(err)
	}
	return u.Name
}

// A database imported from Nacos can contain read-only users.
func TestChangesRequireAdmin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish(k.Namespace, k.Group, k.DataID, "x", "")
	s.tryLogin(s.reader(t), password).is(303)
	s.csrf = s.get("/console/account").csrfToken()
	s.get("/console/config?ns=public&group=g&dataId=a").is(200)
	fields := url.Values{"ns": {k.Namespace}, "group": {k.Group}, "dataId": {k.DataID}, "name": {"a"}, "content": {"y"}}
	fields.Set("row", rowOf(k.Namespace, k.Group, k.DataID))
	for _, path := range []string{"config/publish", "configs/delete", "draft", "services/new", "transfer/import"} {
		s.post("/console/"+path, fields).is(403, `user "reader" may not change`)
	}
	s.post("/console/settings/namespaces", fields).is(403, "reader", "ROLE_ADMIN")
	if got := s.content(k); got != "x" {
		t.Errorf("a reader left %q", got)
	}
	s.post("/console/check", fields).is(200)
	s.post("/console/configs/export", url.Values{"ns": {"public"}, "row": {"ns=public&group=g&dataId=a"}}).is(200)
	s.post("/console/logout", nil).is(303)
}

func TestBackupAndSupportBundleRequireAdmin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	reader := s.reader(t)
	for _, path := range []string{"/console/settings/backup", "/console/cluster/backup", "/console/cluster/support"} {
		s.get(path).is(303)
	}
	s.tryLogin(reader, password).is(303)
	s.get("/console/cluster").is(200, "It is a single node.").hides("Download backup", "Support bundle")
	s.get("/console/transfer").is(200, "Export").hides("open the backup page")
	for _, path := range []string{"/console/settings/backup", "/console/cluster/backup", "/console/cluster/support"} {
		s.get(path).is(403, "can't view this page")
	}
}

// The tests of the support bundle aren't parallel: it would print the stacks of all other tests, which is slow.
func TestSupportBundleHasNoSecrets(t *testing.T) {
	const dsn = "nacre:of-the-database@tcp(10.0.0.1:3306)/nacre"
	s := signedIn(t, servertest.With(func(s *settings.Settings) { s.MySQLDSN, s.ClusterKey = dsn, "the key of a cluster" }))
	s.publish("public", "g", "a", "what is configured", "")
	files := s.get("/console/cluster/support").unzip()
	folder := "1-" + strings.NewReplacer("http://", "", ":", "-").Replace(s.URL) + "/"
	for name, want := range map[string]string{
		"nodes.txt": "answered", folder + "log.txt": "msg=serving", folder + "requests.txt": "path=/console/login", folder + "state.json": `"httpAddr": "127.0.0.1:`,
		folder + "settings.txt": "mysql-dsn = ********", folder + "metrics.txt": "nacre_ready 1", folder + "goroutines.txt": "goroutine profile",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s does not say %q: %.2000s", name, want, files[name])
		}
	}
	if strings.Contains(files[folder+"log.txt"], "msg=request") {
		t.Error("requests are among the lines that they would displace")
	}
	secrets := []string{dsn, "of-the-database", "the key of a cluster", password, s.Users().User(admin).Hash, s.csrf, "what is configured"}
	for _, k := range strings.Split(s.cookies(), "; ") {
		_, value, _ := strings.Cut(k, "=")
		secrets = append(secrets, value)
	}
	for name, content := range files {
		for _, secret := range secrets {
			if len(secret) < 10 {
				t.Fatalf("%q is no secret to look for", secret)
			}
			if strings.Contains(content, secret) {
				t.Errorf("%s has the secret %q", name, secret)
			}
		}
	}
}

func TestSupportBundleListsUnreachableNodes(t *testing.T) {
	_, sites := nodes(t)
	all := sites[0].get("/console/cluster/support").unzip()
	if got := strings.Count(all["nodes.txt"], "  answered"); got != 3 || len(all) != 1+3*6 {
		t.Errorf("of %d files, %d nodes answered: %s", len(all), got, all["nodes.txt"])
	}
	for name, content := range all {
		if strings.Contains(content, "the key of a cluster in a test") {
			t.Errorf("%s has the cluster's key", name)
		}
	}
	gone := sites[2].Members().Self().ID
	if err := sites[2].Stop(); err != nil {
		t.Fatal(err)
	}
	left := sites[0].get("/console/cluster/support").unzip()
	if !regexp.MustCompile(`(?m)^\d-127\.0\.0\.1-\d+  `+gone+`  DID NOT ANSWER: .+$`).MatchString(left["nodes.txt"]) || len(left) != 1+2*6 {
		t.Errorf("%d files: %s", len(left), left["nodes.txt"])
	}
}

func TestIdlePageDoesNotExtendSession(t *testing.T) {
	t.Parallel()
	const idle = 5 * time.Second
	s := newSite(t, servertest.With(func(s *settings.Settings) { s.ConsoleSessionIdle = idle }))
	s.clock.stop()
	s.login()
	used := s.newBrowser(t)
	used.login()
	for range 2 {
		s.later(idle * 2 / 5)
		s.get("/console/standing").is(200)
		s.get("/console/cluster", components.HeaderAutoRefresh, "true").is(200)
		used.get("/console/account").is(200)
		s.awaitSession(s.clock.Now().Add(idle))
	}
	s.later(idle * 2 / 5)
	s.get("/console/account").is(303)
	used.get("/console/account").is(200)
}

// awaitSession waits until one of the administrator's sessions expires at end. Sessions are extended
// asynchronously after use.
func (s *site) awaitSession(end time.Time) {
	s.t.Helper()
	lasts := func(n auth.Session) bool { return n.ExpiresMs == end.UnixMilli() }
	await.True(s.t, "the session is extended", func() bool { return slices.ContainsFunc(s.Users().Sessions.List(admin), lasts) })
}

func TestScheduledBackupsAreListed(t *testing.T) {
	t.Parallel()
	signedIn(t).get("/console/settings/backup").is(200, "Set backup-dir")
	dir := t.TempDir()
	s := signedIn(t, servertest.With(func(o *settings.Settings) { o.BackupDir = dir }))
	s.get("/console/settings/backup").is(200, "No backups in")
	s.publish("public", "g", "a.yaml", "port: 8080", "")
	archive := s.get("/console/cluster/backup").is(200).body
	for name, content := range map[string]string{"whole.gz": archive, "cut.gz": archive[:len(archive)-30]} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	a := s.get("/console/settings/backup").is(200, "The last backup succeeded just now. 1 backup is damaged or unreadable.", "cut.gz", "Damaged", "truncated")
	if !regexp.MustCompile(`whole\.gz.*?Intact.*?data-label="Configurations">1<`).MatchString(a.body) {
		t.Errorf("the intact backup is not listed with its count: %s", a.body)
	}
}
