package console_test

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

func TestApplicationPageNamesNearMatches(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.publish("public", "shop", "orders.yaml", "a: 1", "ann")
	s.publish("public", "vault", "db.yml", "a: 1", "ann")
	for app, names := range map[string][]string{"wrong": {"orders.yml", "db.yml"}, "right": {"orders", "orders.yaml", "orders-dev.yaml"}} {
		l := s.connectListener(delivery.Client{ID: app, App: app, IP: "127.0.0.1"})
		for _, name := range names {
			l.listen(config.Key{Namespace: "public", Group: "shop", DataID: name}, "a: 1")
		}
	}
	const extension = "orders.yml does not exist, but orders.yaml does."
	s.get("/console/applications").is(200, "Configuration not found")
	s.get("/console/application?name=wrong").is(200, extension, "but db.yml exists in vault")
	s.get("/console/application?name=right").is(200).hides("does not exist", "not found")
	s.member(t, "reader", "public:shop:config/*", "r").get("/console/application?name=wrong").is(200, extension).hides("vault")
}

func TestApplicationThatExitedKeepsItsDiagnosis(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for id, name := range map[string]string{"a1": "Test", "b2": "Production"} {
		s.namespace(id, name)
		s.publish(id, "g", "orders.yml", "a: 1", "ann")
	}
	const read, page = "/nacos/v1/cs/configs?dataId=orders.yml&group=g&tenant=", "/console/application?ns=b2&name=orders"
	app := s.newBrowser(t)
	app.get(read+"Production", "Client-AppName", "orders").is(404)
	s.get(page).is(200, "namespace to the ID b2")
	app.get(read+"b2", "Client-AppName", "orders").is(200)
	s.get(page).is(200).hides("does not exist")
}

func TestRefusedApplicationIsExplained(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.publish("public", "vault", "db.yml", "a: 1", "ann")
	reader, app := s.member(t, "reader", "public:shop:config/*", "r"), s.newBrowser(t)
	const read, page = "/nacos/v1/cs/configs?dataId=db.yml&group=vault", "/console/application?name=billing"
	for range 20 {
		app.get(read, "Client-AppName", "billing").is(403)
	}
	s.get(page).is(200, "Login refused", "login required")
	s.get("/").is(200, "All requests from billing", "Set a valid user name").hides("Degraded")
	reader.get("/").is(200).hides("billing")
	reader.get("/console/applications").is(200).hides("billing")

	token, err := s.Users().AccessTokens.Issue(s.Users().User("reader"))
	if err != nil {
		t.Fatal(err)
	}
	app.get(read, "Client-AppName", "billing", "accessToken", token).is(403)
	s.get(page).is(200, "Permission missing", "may not read public:vault:config/db.yml").hides("Login refused")
	reader.get(page).is(200).hides("vault")
	s.post("/console/settings/users/permit", fields("role", "readers", "resource", "public:*:*", "action", "r")).is(303)
	app.get(read, "Client-AppName", "billing", "accessToken", token).is(200)
	s.get(page).is(200).hides("refused")
	s.get("/").is(200).hides("attention")
}

func TestOverviewListsRefusedApplicationsFirst(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.publish("public", "shop", "orders.yaml", "a: 1", "ann")
	s.publish("public", "vault", "db.yml", "a: 1", "ann")
	for _, app := range []string{"a1", "a2", "a3", "a4", "a5"} {
		l := s.connectListener(delivery.Client{ID: app, App: app, IP: "127.0.0.1"})
		l.listen(config.Key{Namespace: "public", Group: "shop", DataID: "orders.yml"}, "a: 1")
	}
	s.member(t, "reader", "public:shop:config/*", "r")
	token, err := s.Users().AccessTokens.Issue(s.Users().User("reader"))
	if err != nil {
		t.Fatal(err)
	}
	s.newBrowser(t).get("/nacos/v1/cs/configs?dataId=db.yml&group=vault", "Client-AppName", "billing", "accessToken", token).is(403)
	s.get("/").is(200, "may not read public:vault:config/db.yml", "and 1 more")
}

func TestApplicationThatKeepsAnExpiredTokenIsExplained(t *testing.T) {
	t.Parallel()
	now := clock.NewFixed(time.Now())
	s := signedIn(t, servertest.With(withAuth), servertest.OnClock(now))
	token, err := s.Users().AccessTokens.Issue(s.Users().User("nacos"))
	if err != nil {
		t.Fatal(err)
	}
	now.Add(auth.TokenLife + time.Hour)
	app := s.newBrowser(t)
	for range 20 {
		app.get("/nacos/v1/cs/configs?dataId=db.yml&group=g", "Client-AppName", "billing", "accessToken", token).is(403)
	}
	for _, page := range []string{"/", "/console/application?name=billing"} {
		s.get(page).is(200, "clientWorkerThreadCount").hides("Set a valid user name")
	}
}

func TestNamespaceNameIsExplainedWithLeastRights(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("id", "b2", "name", "Production")).is(303)
	s.publish("b2", "g", "orders.yml", "a: 1", "ann")
	reader := s.member(t, "reader", "b2:*:*", "r")
	token, err := s.Users().AccessTokens.Issue(s.Users().User("reader"))
	if err != nil {
		t.Fatal(err)
	}
	const read, page = "/nacos/v1/cs/configs?dataId=orders.yml&group=g&tenant=Production", "/console/application?ns=b2&name=orders"
	s.newBrowser(t).get(read, "Client-AppName", "orders", "accessToken", token).is(403)
	s.get(page).is(200, "namespace to the ID b2").hides("Permission missing")
	reader.get(page).is(200, "namespace to the ID b2")
	s.member(t, "outsider", "b2:other:*", "r").get(page).hides("orders.yml")
}

func TestRefusedRegistrationIsExplained(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("id", "b2", "name", "Production")).is(303)
	member := s.member(t, "member", "b2:*:*", "rw")
	token, err := s.Users().AccessTokens.Issue(s.Users().User("member"))
	if err != nil {
		t.Fatal(err)
	}
	allow := func(networks string) {
		s.saveSettings("b2", "networks", networks).is(303)
	}
	register := func(ip string) answer {
		instance := fields("namespaceId", "b2", "serviceName", "orders", "ip", ip, "port", "1")
		return s.newBrowser(t).post("/nacos/v1/ns/instance", instance, "User-Agent", "Nacos-Java-Client:v1.4.8", "accessToken", token)
	}
	const page, outside = "/console/application?ns=b2&name=orders", "127.2.0.1 is outside the networks"
	allow("127.0.0.0/16")
	register("127.2.0.1").is(403)
	member.get(page).is(200, "Registration refused", outside)
	s.member(t, "outsider", "b2:other:*", "r").get(page).hides(outside)

	allow("127.0.0.0/8")
	s.get(page).hides(outside)
	allow("127.0.0.0/16")
	s.get(page).is(200, outside)
	register("127.0.0.1").is(200)
	s.get(page).hides(outside)
}
