package console_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// members returns a site with the namespaces "dev" and "secret", and three users. `reader` may read everything in
// dev, `writer` may change everything in dev, and `shop` has access only to the configurations of one group in dev.
func members(t *testing.T) (s *site, reader, writer, shop *browser) {
	s = signedIn(t, servertest.With(withAuth))
	s.post("/console/settings/namespaces", fields("id", "dev", "name", "Development")).is(http.StatusSeeOther)
	s.post("/console/settings/namespaces", fields("id", "secret", "name", "Secret")).is(http.StatusSeeOther)
	return s, s.member(t, "reader", "dev:*:*", "r"), s.member(t, "writer", "dev:*:*", "rw"), s.member(t, "shop", "dev:shop:config/*", "rw")
}

// connection connects a client and registers an instance of a service through this connection.
func (s *site) connection(id string, k naming.Key, ip string) *naming.Session {
	s.t.Helper()
	c := s.Naming().Open(naming.Client{ID: id, IP: ip, Remote: ip + ":5000", ConnectedMs: s.clock.Now().UnixMilli()}, &watcher{owed: make(chan struct{}, 1)})
	atEnd(s.t, func() { c.Close("the test ended") })
	if err := c.Register(k, naming.Instance{IP: ip, Port: 80, Weight: 1, Enabled: true, Healthy: true}); err != nil {
		s.t.Fatal(err)
	}
	return c
}

func TestServicesFollowPermissions(t *testing.T) {
	t.Parallel()
	s, reader, writer, shop := members(t)
	k, hidden := naming.Key{Namespace: "dev", Group: "g", Name: "orders"}, naming.Key{Namespace: "secret", Group: "g", Name: "vault"}
	s.connection("c1", k, "10.0.0.1")
	s.connection("c2", hidden, "10.0.0.2")
	one := serviceParams(k, "ip", "10.0.0.1", "port", "80", "cluster", "DEFAULT")
	offline := serviceParams(k, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "offline")

	reader.get("/console/services?ns=dev").is(http.StatusOK, "orders").hides("New service")
	reader.get(pageOf("/console/service", serviceParams(k))).is(http.StatusOK, "10.0.0.1:80").hides("Take offline", "Drain", "Delete")
	settings := reader.get(pageOf("/console/service/settings", serviceParams(k))).is(http.StatusOK, "Protection threshold").hides("Save", "Add cluster")
	if strings.Contains(settings.body, "<textarea") {
		t.Error("the settings are a form for a reader")
	}
	reader.get(pageOf("/console/service/cluster", serviceParams(k))).is(http.StatusOK, "TCP").hides("Save")
	reader.get(pageOf("/console/instance", one)).is(http.StatusOK, "Online").hides("Take offline", "Start draining", "Apply")
	reader.get("/console/services/new?ns=dev").is(http.StatusForbidden, "can't view this page")
	reader.get(pageOf("/console/service/add", serviceParams(k))).is(http.StatusForbidden)
	reader.post("/console/service/instances", offline).is(http.StatusForbidden)
	reader.post("/console/service/delete", serviceParams(k)).is(http.StatusForbidden)
	if s.visibleInstance(k, "10.0.0.1") == nil {
		t.Fatal("a reader took the instance offline")
	}
	for path, form := range map[string]url.Values{
		"/console/services/new":     serviceParams(naming.Key{Namespace: "dev", Group: "g", Name: "new"}, "metadata", `{"typed":"yes"}`),
		"/console/service/settings": serviceParams(k, "metadata", `{"typed":"yes"}`),
		"/console/service/cluster":  serviceParams(k, "cluster", "DEFAULT", "checker", "TCP", "metadata", `{"typed":"yes"}`),
		"/console/service/add":      serviceParams(k, "ip", "10.0.0.9", "port", "80", "metadata", `{"typed":"yes"}`),
		"/console/instance":         serviceParams(k, "ip", "10.0.0.1", "port", "80", "edit", "metadata", "metadata", `{"typed":"yes"}`),
	} {
		form.Set("shown", shownIn(writer.get(pageOf(path, form))))
		reader.post(path, form).is(http.StatusForbidden, "permission denied", `{"typed":"yes"}`)
		shop.post(path, form).is(http.StatusForbidden, "permission denied").hides("10.0.0.1")
	}
	for _, path := range []string{"/console/service", "/console/service/settings", "/console/instance"} {
		reader.get(pageOf(path, serviceParams(hidden, "ip", "10.0.0.2", "port", "80"))).is(http.StatusForbidden).hides("10.0.0.2")
		shop.get(pageOf(path, one)).is(http.StatusForbidden).hides("10.0.0.1")
	}
	reader.get("/console/services?ns=secret").is(http.StatusOK, "No applications").hides("vault")
	if a := shop.get("/console/services?ns=dev").is(http.StatusOK, "No applications").hides("orders"); strings.Contains(a.body, `href="/console/services?`) {
		t.Error("the navigation has services for a user who may read none")
	}

	writer.get("/console/services?ns=dev").is(http.StatusOK, "New service")
	writer.get(pageOf("/console/instance", one)).is(http.StatusOK, "Take offline", "Apply")
	writer.follow(writer.post("/console/service/instances", offline)).is(http.StatusOK, "Bring online")
	writer.post("/console/services/new", serviceParams(naming.Key{Namespace: "secret", Group: "g", Name: "new"})).is(http.StatusForbidden)
	writer.follow(writer.post("/console/services/new", serviceParams(naming.Key{Namespace: "dev", Group: "g", Name: "new"}))).is(http.StatusOK, "new")
}

func TestClientsFollowPermissions(t *testing.T) {
	t.Parallel()
	s, reader, _, shop := members(t)
	inShop, inGroup, inSecret := config.Key{Namespace: "dev", Group: "shop", DataID: "cart"}, config.Key{Namespace: "dev", Group: "g", DataID: "app"}, config.Key{Namespace: "secret", Group: "g", DataID: "key"}
	for _, k := range []config.Key{inShop, inGroup, inSecret} {
		s.publish(k.Namespace, k.Group, k.DataID, "x", admin)
	}
	both := s.connectListener(delivery.Client{ID: "both", IP: "10.0.0.1", Remote: "10.0.0.1:5001", App: "both"})
	both.listen(inShop, "x")
	both.listen(inSecret, "x")
	s.connectListener(delivery.Client{ID: "secret", IP: "10.0.0.2", Remote: "10.0.0.2:5001", App: "safe"}).listen(inSecret, "x")
	s.connectListener(delivery.Client{ID: "group", IP: "10.0.0.3", Remote: "10.0.0.3:5001", App: "till"}).listen(inGroup, "x")
	s.connectListener(delivery.Client{ID: "idle", IP: "10.0.0.4", Remote: "10.0.0.4:5001", App: "idle", Tenant: "dev"})
	s.connectListener(delivery.Client{ID: "services", IP: "10.0.0.5", Remote: "10.0.0.5:5001", App: "seller"})
	s.connection("services", naming.Key{Namespace: "dev", Group: "g", Name: "sales"}, "10.0.0.5")
	s.Naming().HTTP.Register(naming.Actor{}, naming.Key{Namespace: "secret", Group: "g", Name: "vault"}, naming.Instance{IP: "10.0.0.6", Port: 80, Weight: 1, Healthy: true, Enabled: true})

	s.get("/console/applications/clients").is(http.StatusOK, "both", "safe", "till", "idle", "seller", "10.0.0.6")
	reader.get("/console/applications/clients").is(http.StatusOK, "both", "till", "idle", "seller").hides("safe", "10.0.0.6", "Secret")
	shop.get("/console/applications/clients").is(http.StatusOK, "both").hides("safe", "till", "idle", "seller", "10.0.0.6", "Secret")
	shop.get("/console/client?id=both").is(http.StatusOK, "cart").hides("key", "Secret")
	for _, id := range []string{"secret", "group", "idle", "services", "10.0.0.6:80#true"} {
		shop.get("/console/client?id="+url.QueryEscape(id)).is(http.StatusNotFound, "Client not connected").hides("10.0.0.2", "vault", "sales")
	}
	reader.follow(reader.get("/console/client?id=services")).is(http.StatusOK, "sales")
	shop.get("/console/connect?ns=dev").is(http.StatusOK, "1 client connected").hides("10.0.0.")
}

func TestFeedAndLocksFollowPermissions(t *testing.T) {
	t.Parallel()
	s, reader, _, shop := members(t)
	s.publish("dev", "shop", "cart", "x", admin)
	s.publish("dev", "g", "app", "x", admin)
	s.publish("secret", "g", "key", "x", admin)
	reader.get("/console/activity?all=1").is(http.StatusOK, "cart shop Published", "app g Published").hides("key g Published", "Secret")
	shop.get("/console/activity?all=1&kind=change").is(http.StatusOK, "cart shop Published").hides("app g Published", "key g Published")

	keeper := s.member(t, "keeper", "*:*:lock/jobs*", "r")
	for key, user := range map[string]string{"jobs-night": admin, "orders": "reader", "billing": admin} {
		if _, err := s.Locks().Acquire(t.Context(), journal.Actor{User: user}, lock.Request{Key: key, Owner: "worker", Lease: time.Minute}); err != nil {
			t.Fatal(err)
		}
	}
	keeper.get("/console/applications").is(http.StatusOK, "Locks")
	shop.get("/console/applications").is(http.StatusOK).hides("Locks")
	s.get("/console/services/locks").is(http.StatusOK, "jobs-night", "orders", "billing")
	reader.get("/console/services/locks").is(http.StatusOK, "orders", "Release").hides("jobs-night", "billing")
	shop.get("/console/services/locks").is(http.StatusOK, "No locks").hides("orders")
	keeper.get("/console/services/locks").is(http.StatusOK, "jobs-night").hides("orders", "billing", "Release")
	l, _ := s.Locks().Get("jobs-night")
	keeper.post("/console/services/locks/release", url.Values{"key": {"jobs-night"}, "token": {number(l.Token)}}).is(http.StatusForbidden, "permission denied")
}
