package console_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

func TestEmptyServerShowsFirstSteps(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/").is(200, "Publish your first configuration", "New configuration", "Move from Nacos", "nacre demo").hides("curl")
	s.publish("public", "g", "a", "x", "")
	s.get("/").is(200, "Since ", "Nodes", "public – – 1 – –").hides("nacre demo", "Last hour")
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
	at := 0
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

func TestOverviewOfLargeFleetDoesNotCountClients(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish("public", "g", "a", "x", "")
	s.connectListener(delivery.Client{ID: "first", IP: "127.0.0.1", App: "orders"}).listen(k, "x")
	(&orderApp{site: s, recorder: s.Recorder()}).pass(70 * time.Second)
	s.get("/").is(200, "public – 1 of 1 in sync 1 – 1")
	for i := range 2000 {
		s.connectListener(delivery.Client{ID: fmt.Sprint(i), IP: "127.0.0.2", App: "orders"})
	}
	s.shows("/", "public – 1 – 1")
}
