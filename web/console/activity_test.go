package console_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestActivityIsFiltered(t *testing.T) {
	t.Parallel()
	s := teams(t)
	earlier := s.Configs().Item(config.Key{Namespace: "dev", Group: "pay", DataID: "app.yml"}).ChangedMs()
	s.clock.still.Store(new(time.UnixMilli(earlier))) // otherwise midnight could pass twice
	s.later(24 * time.Hour)
	s.login()
	s.get("/console/activity?ns=dev").is(200, "Yesterday", "alice app.yml shop Published")
	s.get("/console/activity?ns=dev&last=1h").is(200, "No matching activity", "Show newest")
	s.publishAs("bob", config.PublishRequest{Key: config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}, Content: []byte("port: 3"), Note: config.Note{Comment: "Because of <X>"}})
	s.remove(config.Key{Namespace: "dev", Group: "pay", DataID: "app.yml"})

	a := s.get("/console/activity?ns=dev").is(200, "Because of <X>", "port 2 → 3", "Deleted", "bob", "Undo change").hides("Revision", "+1 −1")
	s.get(first(regexp.MustCompile(`href="([^"]+)" data-diff`), a.body)).is(200, "port: 2")
	s.get(fmt.Sprint("/console/activity?ns=dev&around=", earlier)).is(200, "alice app.yml shop Published").hides("Because of", "alice prod", "alice dev")
	s.get("/console/activity?all=1&last=168h").is(200, "alice prod", "alice dev")
	for _, query := range []string{"q=user:bob", "q=BECAUSE", "q=of+<x", "q=user:bob&kind=change", "q=bob&kind=change&before=x"} {
		s.get("/console/activity?ns=dev&last=168h&"+query).is(200, "Because of <X>").hides("pay")
	}
	s.get("/console/activity?ns=dev&q=user:nobody").is(200, "No matching activity")
	s.get("/console/activity?from=soon").is(400, "is not a time")
	s.get("/console/activity?kind=x").is(400, "unknown kind")
	s.get("/console/activity?ns=dev&from=2020-01-02+03:04", "Cookie", s.cookies()+"; nacre_zone=480:").to("/console/activity?from=1577905440000&ns=dev")

	shop := s.member(t, "shop", "dev:shop:*", "r")
	shop.get("/console/activity?all=1&last=168h").is(200, "Because of <X>").hides("pay", "prod", "Undo change")
	shop.get(first(regexp.MustCompile(`href="([^"]+)" data-diff`), a.body)).is(403)
	shop.get("/console/activity?ns=prod").is(403)
}

func TestActivityIsPaginated(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i := range 70 {
		s.publish("public", "g", fmt.Sprintf("item-%03d", i), "x", "alice")
		s.later(2 * time.Minute)
	}
	seen, pages := map[string]bool{}, 0
	for next := "/console/activity?ns=public&last=24h&q=user:alice"; next != ""; pages++ {
		a := s.get(next).is(200)
		for _, name := range regexp.MustCompile(`item-\d{3}`).FindAllString(text(a.body), -1) {
			if seen[name] {
				t.Fatalf("%s is listed twice", name)
			}
			seen[name] = true
		}
		next = first(nextPage, a.body)
	}
	if len(seen) != 70 || pages != 3 {
		t.Errorf("%d changes on %d pages", len(seen), pages)
	}
}

func TestPromotionIsOneRow(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}
	s.publish("public", "g", "a.yaml", "a: 1\nb: 2\nc: 3\n", "")
	s.publishAs("", config.PublishRequest{Key: k, Content: []byte("a: 1\nb: 0\nc: 3\n"), Gray: &config.GrayTarget{Name: "beta", Rule: canary.Rule{Type: canary.RuleBeta, Version: "1.0.0", Expr: "10.0.0.1", Priority: 1}}})
	if _, err := s.Configs().PromoteGray(t.Context(), journal.Actor{}, k, "beta", 0, config.Note{}); err != nil {
		t.Fatal(err)
	}
	for path, rows := range map[string]int{"/console/activity": 2, "/console/config/history?" + keyOf(k).Encode(): 3} {
		a := s.get(path).is(200, "Canary published to all", "Canary started")
		if strings.Count(a.body, `class="timeline-row`)+strings.Count(a.body, `class="version-row`) != rows || strings.Count(text(a.body), "b 2 → 0") != rows-1 {
			t.Errorf("%s: %s", path, text(a.body))
		}
	}
}

func TestIncidentIsShownAndDismissed(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.post("/console/settings/namespaces", fields("id", "7f3a", "name", "Shop")).is(303)
	recorder := s.Recorder()
	pass := func() {
		recorder.Sample()
		s.later(70 * time.Second)
		recorder.Sample()
		if err := recorder.Store(t.Context()); err != nil {
			t.Fatal(err)
		}
		s.later(time.Millisecond) // a sample of the same millisecond would count as stored
	}
	k := config.Key{Namespace: "7f3a", Group: "g", DataID: "orders.yml"}
	listener := s.connectListener(delivery.Client{ID: "c1", IP: "127.0.0.9", App: "orders"})
	listener.listen(k, "")
	provider := s.Naming().Open(naming.Client{ID: "c2", IP: "127.0.0.9"}, nil)
	if err := provider.Register(naming.Key{Namespace: "7f3a", Group: "g", Name: "orders"}, naming.Instance{IP: "127.0.0.9", Port: 80, Weight: 1, Healthy: true, Enabled: true}); err != nil {
		t.Fatal(err)
	}
	pass()
	s.publish(k.Namespace, k.Group, k.DataID, "size: 0", "bob")
	provider.Close("test")
	pass()

	a := s.get("/console/activity?ns=7f3a&q=service:orders").is(200, "orders lost 1 of 1 instances", "bob orders.yml g", "Dismiss")
	s.get("/console/activity?ns=7f3a&q=service:orders&kind=incident").is(200, "Likely cause: orders.yml, changed by bob")
	s.get("/console/activity?ns=7f3a&q=service:orders&kind=instances").is(200, "− 127.0.0.9:80", "1 instance went down healthy: 1 → 0")
	s.get("/console/services?all=1&show=unhealthy").is(200, "orders", "0/1 Open incident 1 lost", "1 application is failing.")
	s.get("/console/applications?all=1").is(200, "0/1")
	dismiss := fields("id", first(regexp.MustCompile(`name="id" value="([^"]+)"`), a.body), "back", "/console/activity")
	s.get("/console/activity?ns=7f3a").is(200, "Wall screen Roll back namespace", "Failing now orders").hides("went down")
	s.member(t, "other", "public:*:*", "rw").get("/console/activity?all=1").is(200).hides("orders", "healthy: ")
	reader := s.member(t, "reader", "7f3a:*:*", "r")
	reader.get("/console/activity?all=1&q=app:orders").is(200, "orders.yml", "orders lost 1 of 1 instances").hides("Dismiss", "Undo change")
	reader.post("/console/activity/dismiss", dismiss).is(403)
	s.get("/?ns=dev").is(200, "1 incident is open in Shop.").hides("orders")
	s.get("/?all=1").is(200, "1 application is failing after one change.", "bob created orders.yml", "Undo change Needs attention orders.yml has 1 client out of date")
	reader.get(first(cardTitles, reader.get("/").is(200).hides("Undo change").body)).is(200, "bob created orders.yml").hides("Dismiss", "Undo change")
	s.follow(s.post("/console/activity/dismiss", dismiss)).is(200, "incident dismissed")
	s.get("/?all=1").is(200, "Needs attention orders.yml", "Latest activity").hides("Likely cause")
	s.post("/console/activity/dismiss", dismiss).is(404, "already ended")
}
