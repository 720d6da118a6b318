package console_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/web/console/page"
)

// member returns the browser of a user whose only permission is the given one.
func (s *site) member(t *testing.T, name, resource, action string) *browser {
	t.Helper()
	s.post("/console/settings/users", fields("name", name, "password", password, "role", name+"s")).is(303)
	s.post("/console/settings/users/permit", fields("role", name+"s", "resource", resource, "action", action)).is(303)
	b := s.newBrowser(t)
	b.tryLogin(name, password).is(303)
	if b.csrf = b.get("/console/account").csrfToken(); b.csrf == "" {
		t.Fatal("the page has no CSRF token")
	}
	return b
}

// teams starts a server with two groups of configurations in the namespace dev.
func teams(t *testing.T) *site {
	t.Helper()
	s := signedIn(t, servertest.With(withAuth))
	for _, id := range []string{"dev", "prod"} {
		s.post("/console/settings/namespaces", fields("id", id, "name", id)).is(303)
	}
	for _, ns := range []string{"dev", "prod"} {
		for _, group := range []string{"shop", "pay"} {
			s.publish(ns, group, "app.yml", "port: 1\n", "alice")
			s.publish(ns, group, "app.yml", "port: 2 # "+ns+"\n", "alice")
		}
	}
	return s
}

var baseField = regexp.MustCompile(`name="base" value="([0-9]+)"`)

var draftField = regexp.MustCompile(`name="draft" value="([0-9]+)"`)

const shopKey = "?ns=dev&group=shop&dataId=app.yml"

func TestReadersSeeConfigurationsWithoutButtons(t *testing.T) {
	t.Parallel()
	s := teams(t)
	reader := s.member(t, "reader", "dev:*:*", "r")
	for path, want := range map[string]string{
		"": "port: 2", "/history": "port 1 → 2", "/clients": "No clients yet", "/snippets": "Java", "/raw": "port: 2",
	} {
		a := reader.get("/console/config"+path+shopKey).is(200, want)
		for _, button := range []string{"/console/config/edit", "/console/configs/delete", "/console/config/restore", "/console/config/new"} {
			if strings.Contains(a.body, `"`+button) {
				t.Errorf("%s has the button %s", path, button)
			}
		}
	}
	reader.get("/console/config?ns=prod&group=shop&dataId=app.yml").is(403, "reader can't view this page")
	reader.get("/console/config"+"?ns=dev&group=shop&dataId=missing.yml").is(404, "View history").hides("Create configuration")

	page := reader.get("/console/config/edit"+shopKey).is(200, "port: 2", "Read-only: user reader may not change dev:shop:config/app.yml.")
	page.hides("Review and publish", "Format")
	if !strings.Contains(page.body, `aria-label="Back to configuration"`) {
		t.Error("the page has no link to the configuration")
	}
	if !strings.Contains(page.body, "readonly") {
		t.Error("the content can be edited")
	}
	reader.get("/console/config/new?ns=dev").is(403, "can't view this page")
	reader.get("/console/config/edit?ns=dev&group=shop&dataId=missing.yml").is(403, "can't view this page")

	changed := fields("ns", "dev", "group", "shop", "dataId", "app.yml", "type", "yaml", "base", "2", "content", "port: 3\n", "v", "1")
	changed.Set("row", rowOf("dev", "shop", "app.yml"))
	for _, path := range []string{"/console/configs/delete", "/console/config/restore", "/console/config/review", "/console/config/publish", "/console/config/canary/stop", "/console/config/canary/widen", "/console/config/clients/again"} {
		reader.post(path, changed).is(403, "may not change dev:shop:config/app.yml")
	}
	reader.post("/console/draft", changed, "Accept", "application/json").is(403)
	s.get("/console/config"+shopKey).is(200, "port: 2")
}

func TestWritersChangeOnlyTheirConfigurations(t *testing.T) {
	t.Parallel()
	s := teams(t)
	for _, c := range []struct{ name, resource string }{{"dev", "dev:*:*"}, {"shop", "dev:shop:config/*"}} {
		b := s.member(t, c.name, c.resource, "rw")
		base := first(baseField, b.get("/console/config/edit"+shopKey).is(200, "Review and publish").body)
		form := fields("ns", "dev", "group", "shop", "dataId", "app.yml", "type", "yaml", "base", base, "content", "port: 3 # "+c.name+"\n")
		b.post("/console/config/review", form).is(200, "port: 3")
		b.follow(b.post("/console/config/publish", form)).is(200, "Content Copy", "port: 3")
		b.get("/console/config/new?ns=dev").is(200, "New configuration")
		b.get("/console/config/edit?ns=prod&group=shop&dataId=app.yml").is(403)
		other := b.get("/console/config?ns=dev&group=pay&dataId=app.yml")
		if c.name == "dev" {
			other.is(200, "port: 2")
			continue
		}
		other.is(403)
		fresh := fields("ns", "dev", "group", "pay", "dataId", "new.yml", "type", "yaml", "base", "0", "content", "typed: text\n")
		b.post("/console/config/review", fresh).is(403, "typed: text", "pay:config/new.yml", "Your changes are still here")
	}
}

// TestRevokedPermissionKeepsTheText revokes a permission while its user is on the review page.
func TestRevokedPermissionKeepsTheText(t *testing.T) {
	t.Parallel()
	s := teams(t)
	b := s.member(t, "shop", "dev:shop:config/*", "rw")
	base := first(baseField, b.get("/console/config/edit"+shopKey).is(200).body)
	form := fields("ns", "dev", "group", "shop", "dataId", "app.yml", "type", "yaml", "base", base, "content", "port: 4 # typed for an hour\n", "comment", "Because of X")
	form.Set("version", first(draftField, b.post("/console/config/review", form).is(200).body))
	revoke := func(action string, take bool) {
		f := url.Values{"role": {"shops"}, "resource": {"dev:shop:config/*"}, "action": {action}}
		if take {
			f.Set("take", "true")
		}
		s.post("/console/settings/users/permit", f).is(303)
	}
	revoke("rw", true)
	revoke("r", false)
	b.post("/console/config/publish", form).is(403, "port: 4 # typed for an hour", "Because of X", "may not change dev:shop:config/app.yml", "Your changes are still here")
	b.post("/console/config/review", form).is(403, "port: 4 # typed for an hour", "Your changes are still here")
	form.Set("content", "port: 4 # typed for an hour, and a minute\n")
	b.post("/console/draft"+shopKey, form, "Accept", "application/json").is(200)
	revoke("r", true) // now the user has no permission at all
	for _, path := range []string{"/console/config/publish", "/console/config/review"} {
		b.post(path, form).is(403, "port: 4 # typed for an hour", "may not view dev:shop:config/app.yml").hides("port: 2")
	}
	revoke("rw", false)
	b.follow(b.post("/console/config/publish", form)).is(200, "Content Copy", "port: 4")
}

func TestCompareShowsOnlyReadableNamespaces(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post("/console/settings/namespaces", fields("id", "test", "name", "test")).is(303)
	s.publish("test", "shop", "app.yml", "port: 9\n", "alice")
	s.publish("test", "pay", "app.yml", "port: 9\n", "alice")
	reader := s.member(t, "reader", "dev:*:*", "r")
	s.post("/console/settings/users/permit", fields("role", "readers", "resource", "test:shop:*", "action", "r")).is(303)
	s.publish("dev", "shop", "app.yml", "port: 2 # dev\nretries: 5\n", "alice")
	s.publish("dev", "pay", "app.yml", "port: 2 # dev\nlimit: 7\n", "alice")
	reader.get(page.PathCompare+"?ns=test").is(200, "pending from dev to test", "retries").hides("Promote", "Keep", "limit")
	for _, from := range []string{"test", "prod"} {
		if a := reader.get(page.PathCompare + "?ns=dev&to=dev&from=" + from).is(200); strings.Contains(a.body, `value="prod"`) {
			t.Errorf("from %s: the namespace prod can be selected", from)
		}
	}
	reader.get(page.PathPromote+"?from=dev&to=test").is(200, "may not change").hides("Comment")
	reader.get(page.PathPromote + "?from=dev&to=prod").is(403)
	s.post(page.PathCompare+"/keep", fields("from", "dev", "to", "test", "keep", rowOf("dev", "shop", "app.yml"))).is(400, "incomplete")
	kept := rowOf("dev", "shop", "app.yml") + "&revision=" + revision(s.entry("dev", "shop", "app.yml").Revision)
	reader.post(page.PathCompare+"/keep", fields("from", "dev", "to", "test", "keep", kept)).is(403)
	reader.get("/console/config/keys"+shopKey).is(200, "retries").hides("prod", "Review changes")
}
