package console_test

import (
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

func TestAuditPageListsChanges(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := signedIn(t, servertest.InDir(dir))
	s.namespace("dev", "Development")
	s.publish("dev", "g", "app.yaml", "a: 1", "alice")
	s.publish("dev", "g", "app.yaml", "a: Tulip4711", "bob <b>")
	k := config.Key{Namespace: "dev", Group: "g", DataID: "app.yaml"}
	if _, err := s.Configs().Publish(t.Context(), journal.Actor{User: "carol"}, config.PublishRequest{Key: k, Content: []byte("x"), CASMD5: "no"}); err == nil {
		t.Fatal("it was to be refused")
	}
	if err := s.Naming().RegisterPersistent(t.Context(), naming.Actor{IP: "10.0.0.7"}, naming.Key{Namespace: "dev", Group: "g", Name: "orders"}, naming.Instance{IP: "10.0.0.1", Port: 80, Weight: 1}); err != nil {
		t.Fatal(err)
	}
	all := s.get("/console/activity/audit?verify=1").is(200, "all namespaces, verified", "Published a configuration", "bob <b>")
	all.is(200, "app.yaml · g Development", "Denied", "Cas publish fail")
	all.is(200, "Registered an instance", "anonymous", "10.0.0.1:80", "Signed in", "Revealed secrets").hides("Tulip4711")
	all.is(200, "Revision 2")
	for query, want := range map[string][2]string{ // texts that the page contains and doesn't contain
		"actor=ALICE": {"alice", "bob"}, "result=refused": {"carol", "alice"}, "action=instance": {"orders", "alice"}, "text=orders": {"10.0.0.1:80", "app.yaml"},
		"ns=dev": {"app.yaml", "Signed in"}, "from=2000-01-01": {"alice", "No matching"}, "to=2000-01-01": {"No matching entries", "alice"}, "from=none": {"alice", "No matching"},
	} {
		s.get("/console/activity/audit?"+query).is(200, want[0]).hides(want[1])
	}
	export := first(regexp.MustCompile(`href="(/nacre/v1/audit\?[^"]*format=csv[^"]*)"`), s.get("/console/activity/audit?actor=alice&ns=dev").body)
	sheet := s.get(strings.ReplaceAll(export, "&amp;", "&")).is(200, "config.publish", "alice").hides("bob")
	if !strings.HasPrefix(sheet.body, "\uFEFFtime,") {
		t.Errorf("the export starts with %.10q, want a byte order mark", sheet.body)
	}
	version := first(regexp.MustCompile(`href="(/console/config/version\?[^"]*)"`), s.get("/console/activity/audit?actor=bob").body)
	s.get(strings.ReplaceAll(version, "&amp;", "&")).is(200, "a: 1", "a: Tulip4711")

	s.get("/console/cluster/backup").is(200)
	s.get("/console/activity/audit?all=1&action=server").is(200, "Downloaded a backup", "nacos").hides("alice")

	for range 120 {
		s.publish("dev", "many", "x", "1", "dave")
	}
	older := first(regexp.MustCompile(`rel="next" href="([^"]*)"`), s.get("/console/activity/audit?actor=dave").is(200, "Show older").body)
	newest := s.get(strings.ReplaceAll(older, "&amp;", "&")).is(200, "dave", "Show newest").hides("Show older")
	if n := strings.Count(newest.body, "<tr id="); n != 20 {
		t.Errorf("the second page has %d lines", n)
	}

	files, err := filepath.Glob(filepath.Join(dir, audit.Folder, "*"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(files[0], []byte(strings.Replace(string(b), "alice", "mally", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	s.get("/console/activity/audit").is(200, "verifying", "verify log").hides("tampered")
	s.get("/console/activity/audit?verify=1").is(200, "The audit log was tampered with", "was changed or replaced").hides("verified")
}

func TestAuditPageGroupsDaysAndOmitsDefaults(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "old.yaml", "a: 1", "alice")
	s.later(48 * time.Hour)
	s.login()
	s.publish("public", "DEFAULT_GROUP", "new.yaml", "a: 1", "alice")
	a := s.get("/console/activity/audit?action=config").is(200, "Today", "new.yaml", "old.yaml", "Any day")
	a.hides("DEFAULT_GROUP", "Show nodes")
	if n := strings.Count(a.body, `scope="rowgroup"`); n != 1 {
		t.Errorf("the entries of two days have %d headings between them, want 1", n)
	}
	s.get("/console/activity/audit?from=2000-01-01").is(200, "Since 2000-01-01")
}

func TestAuditPageRequiresAdmin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.tryLogin(s.reader(t), password).is(303)
	if a := s.get("/").is(200); strings.Contains(a.body, "/console/activity/audit") {
		t.Error("the navigation has the page")
	}
	s.get("/console/activity/audit").is(403, "can't view this page")
	s.get("/nacre/v1/audit").is(403)
	s.csrf = s.get("/").csrfToken()
	s.post("/console/settings/namespaces", url.Values{"id": {"x"}, "name": {"x"}}).is(403)
	page, err := s.Audit().Find(t.Context(), audit.Filter{Action: "access.denied"}, 0, 10)
	if err != nil || len(page.Entries) != 3 || page.Entries[0].User != "reader" || page.Entries[0].Part != "POST /console/settings/namespaces" {
		t.Errorf("who was refused is %+v, %v", page.Entries, err)
	}
	if s.Users().User("reader").HasRole(auth.RoleAdmin) {
		t.Error("it is one")
	}
}

func TestAuditPageReportsDisabledLog(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.Audit = false }))
	s.publish("dev", "g", "app.yaml", "a: 1", "alice")
	s.get("/console/activity/audit?verify=1").is(200, "not verified", "the audit log is disabled").hides("alice")
}
