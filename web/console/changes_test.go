package console_test

import (
	"regexp"
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/web/console/page"
)

var nextPage = regexp.MustCompile(`rel="next" href="([^"]+)"`)

// TestChangeCanBeUndoneFromDiffPage rolls back an older change in four steps: changes, change, undo, restore.
func TestChangeCanBeUndoneFromDiffPage(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.clock.stop() // the page must show the current hour
	k := config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}
	s.publish(k.Namespace, k.Group, k.DataID, "port: 3\n", "bob")
	link := func(a answer, name string) string {
		t.Helper()
		href := first(regexp.MustCompile(`href="([^"]+)"[^>]*>`+name+`<`), a.body)
		if href == "" {
			t.Fatalf("no link %s: %s", name, text(a.body))
		}
		return href
	}
	change := s.get(first(regexp.MustCompile(`href="([^"]+)">View revision`), s.get("/console/activity?ns=dev&q=user:bob").body))
	change.is(200, "port: 3", s.clock.Now().UTC().Format("2006-01-02 15")).hides("Restore this version")
	if regexp.MustCompile(`Revision [0-9]+ →`).MatchString(text(change.body)) {
		t.Error("the latest revision links to a newer one")
	}
	older := s.get(link(change, "← Revision [0-9]+")).is(200, "port: 2", "Restore this version", "Undo change")
	s.get(link(older, "Revision [0-9]+ →")).is(200, "port: 3")
	undo := s.get(link(change, "Undo change")).is(200, "port: 2")
	s.follow(s.post("/console/config/undo", formValues(undo))).is(200)
	if got := s.content(k); got != "port: 2 # dev\n" {
		t.Errorf("after undoing: %q", got)
	}
	reader := s.member(t, "reader", "dev:*:*", "r")
	reader.get(link(change, "← Revision [0-9]+")).is(200, "port: 2").hides("Undo change", "Restore this version")
}

func TestSpringProfilesAreMatched(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, ns := range []string{"test", "prod"} {
		s.namespace(ns, ns)
		s.publish(ns, "g", "order-service-"+ns+".yml", "url: "+ns+"\n", "ann")
		s.publish(ns, "g", "same.yml", "a: 1\n", "ann")
	}
	s.publish("test", "g", "order-service-test.yml", "url: test\ntimeout: 3s\n", "ann")
	s.publish("test", "g", "application-dev.yml", "a: 1\n", "ann")
	s.publish("prod", "g", "application.yml", "a: 2\n", "ann")
	s.publish("test", "g", "pay-uat.yml", "a: 1\n", "ann")
	s.publish("test", "g", "pay-pre.yml", "a: 1\n", "ann")
	s.publish("prod", "g", "pay-prod.yml", "a: 2\n", "ann")
	s.publish("test", "g", "user-service.yml", "a: 1\n", "ann")
	s.publish("prod", "g", "user-api.yml", "a: 2\n", "ann")

	s.get(page.PathCompare+"?from=test&to=prod&ns=prod").is(200, "order-service-prod.yml ← order-service-test.yml timeout Added 3s").
		hides("application.yml ←", "pay-prod.yml ←", "user-api.yml ←")
	s.get(page.PathCompare+"?from=prod&to=test&ns=test&q=SERVICE-PROD").is(200, "order-service-test.yml ← order-service-prod.yml")
	shown := s.get(page.PathCompare + "?ns=prod&q=order")
	s.post(page.PathPromote, s.get(shown.link("Promote to prod")).form(page.PathPromote)).is(303)
	if got := s.content(config.Key{Namespace: "prod", Group: "g", DataID: "order-service-prod.yml"}); got != "url: prod\ntimeout: 3s\n" {
		t.Errorf("one copied key makes %q", got)
	}
}

func TestEditPageFocusesTextAndPreloadsEditor(t *testing.T) {
	t.Parallel()
	s := teams(t)
	a := s.get("/console/config/edit"+shopKey).is(200, "port: 2")
	if !regexp.MustCompile(`<textarea[^>]* autofocus`).MatchString(a.body) {
		t.Error("the text isn't focused")
	}
	for _, m := range regexp.MustCompile(`rel="modulepreload" href="([^"]+)"`).FindAllStringSubmatch(a.body, -1) {
		s.get(m[1]).is(200)
		a.Header.Set("Preloaded", m[1])
	}
	if a.Header.Get("Preloaded") == "" {
		t.Error("the editor isn't preloaded")
	}
	if a := s.get("/console/config/new?ns=dev").is(200); regexp.MustCompile(`<textarea[^>]* autofocus`).MatchString(a.body) {
		t.Error("the text of a new configuration takes the focus from its name")
	}
}

// TestChangeSetIsRevertedAsOneChange reverts a change of two configurations in one step, unless one of them has
// changed since.
func TestChangeSetIsRevertedAsOneChange(t *testing.T) {
	t.Parallel()
	s := teams(t)
	shop, pay := config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}, config.Key{Namespace: "dev", Group: "pay", DataID: "app.yml"}
	before := s.content(shop)
	set := func(a, b string) {
		t.Helper()
		var items []config.SetItem
		for k, content := range map[config.Key]string{shop: a, pay: b} {
			items = append(items, config.SetItem{Publish: &config.PublishRequest{Key: k, Content: []byte(content), Note: config.Note{Comment: "new port"}}})
		}
		if _, err := s.Configs().ChangeSet(t.Context(), journal.Actor{User: "bob"}, items); err != nil {
			t.Fatal(err)
		}
	}
	set("port: 7\n", "port: 8\n")
	link := regexp.MustCompile(`href="(/console/changes/set[^"]+)"`)
	changes := s.get("/console/activity?ns=dev").is(200, "Changed together", "2 configurations", "new port")
	one := s.get(first(link, changes.body)).is(200, "Change of 2 configurations", "bob", "port: 7", "port: 8", "Undo change")
	reader := s.member(t, "reader", "dev:shop:*", "r")
	reader.get(first(link, changes.body)).is(200, "port: 7", "1 more configuration").hides("port: 8", "Undo change")
	reader.follow(reader.post("/console/changes/set", fields("set", regexp.MustCompile("[^=]+$").FindString(first(link, changes.body))))).is(403)

	preview := s.get(first(regexp.MustCompile(`href="(/console/config/undo[^"]+)"`), one.body))
	s.follow(s.post("/console/config/undo", formValues(preview))).is(200, "Change of 2 configurations", "Undone")
	if got := s.content(shop); got != before {
		t.Errorf("after undoing: %q", got)
	}
	s.post("/console/config/undo", formValues(preview)).is(409, "changed in the meantime")
	s.get("/console/changes/set?set=x").is(404, "not found")
}
