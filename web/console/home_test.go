package console_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestEmptyServerShowsFirstSteps(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/").is(200, "Publish your first configuration", "New configuration", "Move from Nacos", "nacre demo").hides("curl")
	s.publish("public", "g", "a", "x", "")
	s.get("/").is(200, "1 configuration, no clients.").hides("nacre demo")
}

func TestServerThatMayHaveLostItsDataShowsNoFirstSteps(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "backups")
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.BackupDir = dir }))
	s.get("/").is(200, "Publish your first configuration")
	if err := os.Symlink(dir, dir); err != nil { // even root can't read a link to itself
		t.Fatal(err)
	}
	await.True(t, "the server doubts that it is new", func() bool { return s.Ops().Backups.Doubt() != nil })
	s.get("/").is(200, "can't look for earlier backups").hides("Publish your first configuration")
}

func TestHomePageIsServedAtNacosPath(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	want := text(s.get("/").body)
	for _, path := range []string{"/nacos", "/nacos/", "/nacos/index.html"} {
		if a := s.get(path).is(200); text(a.body) != want {
			t.Errorf("%s is another page: %s", path, text(a.body))
		}
	}
}

func TestLatestChangesAreShownNewestFirst(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("dev-id", "<b>dev")
	for _, name := range []string{"a1", "a2", "a3", "a4", "a5", "a6", "a7"} {
		s.publish("public", "g", name, "x", "")
		s.later(2 * time.Minute) // or they would be one row
	}
	s.publish("dev-id", "g", "bold", "x", "alice")
	s.publish("public", "g", "a2", "y", "")
	s.remove(config.Key{Namespace: "public", Group: "g", DataID: "a7"})
	s.later(2*time.Hour + time.Minute)
	a := s.get("/").is(200, "10.0.0.9 public a7 g Deleted", "alice <b>dev").hides("Publish your first configuration", "a5 g Published")
	at := strings.Index(a.body, "Latest activity")
	for _, name := range []string{">a7<", ">a2<", ">bold<", ">a7<", ">a6<"} {
		next := strings.Index(a.body[at:], name)
		if next < 0 {
			t.Fatalf("%s does not follow", name)
		}
		at += next
	}
}

func TestInsecureServerShowsBanner(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.Insecure = true }))
	if a := s.get("/"); !strings.Contains(a.body, "anyone who can reach 127.0.0.1:0 can read and change all configurations") {
		t.Error(a.body)
	}
}

func TestFirstStepsUseNewAPIWhenLegacyAPIsAreDisabled(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.APICompatClient = false }))
	s.get("/console/configs").is(200, "/nacos/v3/admin/cs/config").hides("/nacos/v1/")
}

func TestLanguageFollowsTheBrowserAndTheURL(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, tc := range []struct{ path, accept, want string }{
		{"/", "zh-CN,zh;q=0.9", "发布第一个配置"},
		{"/?lang=en", "zh-CN", "Publish your first configuration"},
		{"/?lang=zh-CN", "en", "发布第一个配置"},
	} {
		a := s.get(tc.path, "Accept-Language", tc.accept).is(200, tc.want)
		if !strings.Contains(a.Header.Get("Vary"), "Accept-Language") {
			t.Errorf("%s varies by %q", tc.path, a.Header.Get("Vary"))
		}
	}
	// The live parts of a page keep its language, and its links don't.
	const from = "http://nacre.example/console/configs?lang=zh-CN"
	s.get("/", "Referer", from, "Accept", "text/html", "HX-Request", "true").is(200, "发布第一个配置")
	s.get("/", "Referer", from, "Accept", "*/*").is(200, "发布第一个配置")
	s.get("/", "Referer", from, "Accept", "text/html").is(200, "Publish your first configuration")
}

func TestCommandsOmitShellUnsafeHost(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for host, want := range map[string]string{
		"nacre.example:9000": "http://nacre.example:9000/nacos",
		"[::1]:8848":         "http://[::1]:8848/nacos",
		"x;rm":               "http://127.0.0.1:0/nacos",
		"a'b":                "http://127.0.0.1:0/nacos",
	} {
		t.Run(host, func(t *testing.T) {
			b := s.newBrowser(t)
			b.host = host
			b.login()
			b.get("/console/configs").is(200, want)
		})
	}
}

func TestCSPAllowsOnlySameOrigin(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a", "x", "")
	a := s.get("/")
	csp := a.Header.Get("Content-Security-Policy")
	if strings.Contains(csp, "unsafe") || !strings.Contains(csp, "default-src 'self'") || !strings.Contains(csp, "frame-ancestors 'none'") {
		t.Errorf("policy %q", csp)
	}
	if a.Header.Get("X-Content-Type-Options") != "nosniff" {
		t.Error("nosniff is missing")
	}
	if m := regexp.MustCompile(`(?i) style=| on[a-z]+=|<style|<script>`).FindString(a.body); m != "" {
		t.Errorf("the page has %q, which the policy forbids", m)
	}
	for _, m := range regexp.MustCompile(`(?:src|href)="([^"]*)"`).FindAllStringSubmatch(a.body, -1) {
		if !strings.HasPrefix(m[1], "/") && !strings.HasPrefix(m[1], "?") && !strings.HasPrefix(m[1], "#") {
			t.Errorf("the page leads to %s", m[1])
		}
		if strings.HasPrefix(m[1], "/static/") {
			f := s.get(m[1])
			if f.StatusCode != 200 || f.body == "" || !strings.Contains(f.Header.Get("Cache-Control"), "immutable") || f.Header.Get("X-Content-Type-Options") != "nosniff" {
				t.Errorf("%s: %d %v", m[1], f.StatusCode, f.Header)
			}
		}
	}
	if a := s.get("/static/nothing.css"); a.StatusCode != 404 {
		t.Errorf("a file that is not there: %d", a.StatusCode)
	}
}
