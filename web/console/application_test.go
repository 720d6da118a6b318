package console_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// publishFor publishes a configuration in the group g with the attribute of an application.
func (s *site) publishFor(app, ns, dataID, content string) {
	s.t.Helper()
	r := config.PublishRequest{Key: config.Key{Namespace: ns, Group: "g", DataID: dataID}, Content: []byte(content)}
	r.AppName = app
	s.publishAs("alice", r)
}

func TestApplicationWithoutProcesses(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	for _, ns := range [][2]string{{"test", "Test"}, {"prod", "Production"}, {"lab", "Lab"}} {
		s.post("/console/settings/namespaces", fields("id", ns[0], "name", ns[1])).is(303)
	}
	for _, ns := range []string{"test", "prod"} {
		s.publish(ns, "g", "pay-"+ns+".yml", "retries: 3\n", "alice")
		s.publishFor("pay", ns, "db.yml", "size: 1\n")
		s.publish(ns, "g", "payroll.yml", "a: 1\n", "alice")
	}
	s.publishFor("pay", "test", "cache.yml", "ttl: 1\n")
	s.later(time.Minute)
	s.publish("test", "g", "pay-test.yml", "retries: 5\n", "bob")

	const path = "/console/application?ns=prod&name=pay"
	shown := s.get(path).is(200, "Data ID Test Production", "pay-prod.yml, Test pay-test.yml", "Not in this stage",
		"Promote 2 configurations from Test", "Promote 1 key", "cache.yml, Test 1 min ago Promote", "Edit pay-prod.yml", "activity", "No instances or clients.")
	shown.hides("payroll", "Called by", "cache.yml, Production").wantOrder("pay-prod.yml, Test", "cache.yml, Test", "db.yml, Test", "db.yml, Production")
	s.get("/console/applications?ns=prod").is(200, "pay No instances or clients").hides("payroll No")
	s.get("/console/configs?ns=test&sort=app").wantOrder("pay ", "cache.yml", "db.yml", "pay-test.yml", "payroll ", "payroll.yml")
	s.member(t, "ops", "prod:*:*", "r").get(path).is(200, "db.yml g Not subscribed").hides("Test", "cache.yml", "Promote")
	outsider := s.member(t, "lab", "lab:*:*", "r")
	outsider.get("/console/application?all=1&name=pay").is(200, "No instances or clients").hides("db.yml")
	outsider.get("/console/applications?all=1").is(200, "No applications")

	for _, dataID := range []string{"cart.yml", "cart-dev.yml", "cart-prod.yml"} {
		s.publish("lab", "g", dataID, "a: 1\n", "alice")
	}
	s.get("/console/application?ns=lab&name=cart").is(200, "Data ID Lab Lab (dev) Lab (prod)", "cart.yml, Lab", "cart-dev.yml, Lab (prod) cart-prod.yml")
}

func TestApplicationHasItsCallsAndServices(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	service := func(name string) naming.Key { return naming.Key{Namespace: "public", Group: "g", Name: name} }
	start := func(app, ip string, provides []string, uses ...string) {
		s.connectListener(delivery.Client{ID: app, IP: ip, App: app})
		c := s.Naming().Open(naming.Client{ID: app, IP: ip, App: app}, &watcher{owed: make(chan struct{}, 1)})
		for _, name := range provides {
			if err := c.Register(service(name), naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}); err != nil {
				t.Fatal(err)
			}
		}
		for _, name := range uses {
			if _, err := c.Subscribe(service(name), ""); err != nil {
				t.Fatal(err)
			}
		}
	}
	var interfaces []string
	for i := range 120 {
		interfaces = append(interfaces, fmt.Sprintf("providers:shop.Api%d::", i))
	}
	start("stock", "127.0.1.1", interfaces)
	start("orders", "127.0.1.2", []string{"orders"}, "orders", interfaces[0], interfaces[1])
	start("gateway", "127.0.1.3", nil, "orders")
	s.post("/console/services/new", fields("ns", "public", "group", "g", "name", "by-hand", "kind", "persistent")).is(303)

	const path = "/console/application?ns=public&name=orders"
	for _, address := range []string{path, "/console/service?ns=public&group=g&name=orders"} {
		s.get(address).is(200, "Running. 1 instance online. Health not checked.", "127.0.1.2:80 Online just now 1 Drain… Take offline", "Called by gateway 1 client", "Calls stock 1/1").
			hides("Api0", "Services", "Healthy")
	}
	s.member(t, "orders", "public:g:naming/orders", "r").get(path).is(200, "Called by gateway").hides("stock", "Take offline")
	s.get("/console/applications?ns=public").is(200, "No known failures. 2 instances online.", "stock 1/1 Not checked 120 services", "by-hand g No instances").hides("Api0")
	s.get("/console/applications?ns=public&text=api119").is(200, "providers:shop.Api119:: g · stock 1/1").hides("orders", "by-hand")
	s.get("/console/applications?ns=public&text=127.0.1.1").is(200, "View host", "stock 1/1").hides("orders", "Api0")
	s.get("/console/services?ns=public&app=stock").is(200, "Services of stock", "of 120").hides("orders", "by-hand")
	s.get("/console/service?ns=public&group=g&name="+interfaces[1]).is(200, "stock "+interfaces[1], "127.0.1.1:80", "Called by orders 1/1")

	// One row stands for the address in all services.
	stock := s.get("/console/application?ns=public&name=stock").is(200, "1 instance online.", "Services 120 View all 120").hides("Api99")
	change := func(do string) answer {
		return s.follow(s.post("/console/service/instances", stock.form("/console/service/instances", "row", rowOfInstance("127.0.1.1", 80, "DEFAULT"), "do", do)))
	}
	wantOnline := func(want int) {
		t.Helper()
		isOffline := func(name string) bool { return s.visibleInstance(service(name), "127.0.1.1") == nil }
		if got := len(slices.DeleteFunc(slices.Clone(interfaces), isOffline)); got != want {
			t.Errorf("it is online in %d services, want %d", got, want)
		}
	}
	s.member(t, "partial", "public:g:naming/*Api0*", "rw").post("/console/service/instances",
		serviceParams(service(interfaces[0]), "row", rowOfInstance("127.0.1.1", 80, "DEFAULT"), "do", "offline", "only", "1")).is(303)
	wantOnline(119)
	s.get("/console/application?ns=public&name=stock").is(200, "1 of 120 services offline")
	change("offline").is(200, "1 instance offline.")
	wantOnline(0)
	change("online").is(200, "1 instance online.")
	wantOnline(120)
}

func TestApplicationShowsWhatEachInstanceHasReceived(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	file := config.Key{Namespace: "public", Group: "g", DataID: "orders.yml"}
	s.publish("public", "g", "orders.yml", "a: 1", "alice")
	s.publish("public", "g", "orders.yml", "a: 2", "alice")
	for ip, content := range map[string]string{"127.0.1.1": "a: 2", "127.0.1.2": "a: 1", "127.0.1.3": "a: 2"} {
		s.connectListener(delivery.Client{ID: ip, IP: ip, App: "orders"}).listen(file, content)
	}
	s.connection("127.0.1.1", ordersKey, "127.0.1.1")
	s.connection("127.0.1.2", ordersKey, "127.0.1.2")
	s.get("/console/application?ns=public&name=orders").is(200, "1 has not received the last change of orders.yml.").
		wantOrder("127.0.1.2:80 Online · orders.yml pending for", "127.0.1.1:80 Online just now", "127.0.1.3 Connected", "2/3 received")
	s.get("/console/applications?show=unhealthy").is(200, "1 application needs attention.", "orders 2/2 Change not received")
}

func TestApplicationsThatShareAServiceHaveTheirOwnInstances(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	other := naming.Key{Namespace: "public", Group: "g", Name: "reports"}
	for app, ip := range map[string]string{"blue": "127.0.1.1", "green": "127.0.1.2"} {
		s.connectListener(delivery.Client{ID: app, IP: ip, App: app})
		c := s.connection(app, ordersKey, ip)
		if app == "blue" {
			if err := c.Register(other, naming.Instance{IP: ip, Port: 80, Weight: 1, Enabled: true, Healthy: true}); err != nil {
				t.Fatal(err)
			}
		}
	}
	blue := s.get("/console/application?ns=public&name=blue").is(200, "1 instance online.", "127.0.1.1", "orders 1/1").hides("127.0.1.2")
	s.get(pageOf("/console/service", serviceParams(ordersKey))).is(200, "2 instances online.", "127.0.1.1", "127.0.1.2")

	form := blue.form("/console/service/instances", "row", rowOfInstance("127.0.1.1", 80, "DEFAULT"), "do", "offline")
	done := s.follow(s.post("/console/service/instances", form))
	if s.visibleInstance(ordersKey, "127.0.1.1") != nil || s.visibleInstance(other, "127.0.1.1") != nil {
		t.Error("it is still online in a service")
	}
	if s.undo(done); s.visibleInstance(ordersKey, "127.0.1.1") == nil || s.visibleInstance(other, "127.0.1.1") == nil {
		t.Error("undo leaves it offline in a service")
	}
}

func TestReviewNamesOtherFilesWithTheSameKey(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.publish("public", "g", "orders-dev.yml", "pool:\n  maxSize: 10\nport: 80\n", "alice")
	s.publishFor("orders", "public", "db.properties", "pool.max-size=20\n")
	s.publish("public", "shared", "common.yml", "port: 81\n", "alice")
	for _, unrelated := range [][2]string{{"g", "orders-prod.yml"}, {"g", "stock.yml"}, {"elsewhere", "orders.yml"}} {
		s.publish("public", unrelated[0], unrelated[1], "pool:\n  maxSize: 30\n", "alice")
	}
	l := s.connectListener(delivery.Client{ID: "c", IP: "127.0.1.1", App: "orders"})
	l.listen(config.Key{Namespace: "public", Group: "g", DataID: "orders-dev.yml"}, "")
	l.listen(config.Key{Namespace: "public", Group: "shared", DataID: "common.yml"}, "")
	review := func(b *browser, dataID, content string) answer {
		return b.postParts(reviewPath, b.get(editPath+"?ns=public&group=g&dataId="+dataID).form(reviewPath, "content", content), nil)
	}

	const changed = "pool:\n  maxSize: 11\nport: 80\n"
	review(s.browser, "orders-dev.yml", changed).is(200, "Also set in db.properties pool.max-size = 20", "Also set in common.yml shared port The order").
		hides("orders-prod.yml", "stock.yml", "elsewhere")
	review(s.browser, "db.properties", "pool.max-size=21\n").is(200, "Also set in orders-dev.yml pool.maxSize = 10")
	review(s.browser, "stock.yml", changed).is(200).hides("Also set in")
	review(s.member(t, "anna", "public:g:config/orders-dev.yml", "rw"), "orders-dev.yml", changed).is(200, "maxSize").hides("Also set in", "db.properties", "The order")
}

func TestOwnEditsComeFirst(t *testing.T) {
	t.Parallel()
	s, reader, writer, _ := members(t)
	s.publish("dev", "g", "yesterday.yml", "a: 1\n", "writer")
	s.publish("dev", "g", "yesterday.yml", "a: 2\n", "bob")
	s.publish("secret", "g", "revoked.yml", "a: 1\n", "writer")
	s.publish("dev", "g", "others.yml", "a: 1\n", "reader")
	s.later(time.Second)
	s.publish("dev", "g", "today.yml", "a: 1\n", "writer")
	if shown := text(writer.get("/").body); !strings.Contains(shown, "Recent today.yml Development yesterday.yml Development Latest activity") {
		t.Errorf("the overview doesn't have just the two edits: %s", shown)
	}
	writer.get("/console/find?q=").is(200, "today.yml", "yesterday.yml").hides("others.yml", "revoked.yml")

	for i := range 210 { // more than the history is searched for
		s.later(time.Millisecond)
		s.publish("dev", "g", "busy.yml", fmt.Sprintf("a: %d\n", i), "reader")
	}
	reader.get("/console/find?q=").is(200, "busy.yml", "others.yml")
	s.publish("dev", "g", "busy.yml", "a: b\n", "writer")
	writer.get("/console/find?q=").is(200, "busy.yml", "today.yml", "yesterday.yml")
}

func TestReplaceProposesTheSearchedText(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "a.yml", "host: Old-DB\n", "alice")
	for _, search := range []string{"Old-DB", `group:g "Old-DB"`, "key:host value:Old-DB"} {
		list := s.get("/console/configs?" + url.Values{"ns": {"public"}, "q": {search}}.Encode())
		form := list.form("/console/configs/export", "row", rowOf("public", "g", "a.yml"))
		if got := s.post("/console/configs/replace", form).is(200).form("/console/configs/replace").Get("find"); got != "Old-DB" {
			t.Errorf("after searching for %s, Replace looks for %q", search, got)
		}
	}
}
