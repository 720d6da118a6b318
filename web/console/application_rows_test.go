package console_test

import (
	"net/url"
	"slices"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const stockPage = "/console/application?ns=public&name=stock"

func stockService(name string) naming.Key {
	return naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "providers:com.example." + name + "::"}
}

// startStock starts a provider of the application "stock" with three interfaces. `adjust` may change each registration.
func (s *site) startStock(ip string, adjust func(service string, i *naming.Instance)) {
	s.t.Helper()
	s.connectListener(delivery.Client{ID: ip, IP: ip, App: "stock"})
	c := s.Naming().Open(naming.Client{ID: ip, IP: ip, App: "stock"}, &watcher{owed: make(chan struct{}, 1)})
	for _, name := range []string{"Prices", "Reservations", "Shelves"} {
		i := naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
		if adjust != nil {
			adjust(name, &i)
		}
		if err := c.Register(stockService(name), i); err != nil {
			s.t.Fatal(err)
		}
	}
}

// formOf returns the address and the fields of the form whose button has this accessible name.
func (a answer) formOf(label string) (string, url.Values) {
	a.t.Helper()
	form := a.element(label, func(n *html.Node) bool { return n.Data == "button" && attr(n, "aria-label") == label }).Parent
	sent := url.Values{}
	for n := range form.Descendants() {
		if n.Data == "input" && attr(n, "name") != "csrf" {
			sent.Add(attr(n, "name"), attr(n, "value"))
		}
	}
	return attr(form, "action"), sent
}

// wantStockIn fails the test unless callers get the instance from exactly these interfaces.
func (s *site) wantStockIn(ip string, want ...string) {
	s.t.Helper()
	isOffline := func(name string) bool { return s.visibleInstance(stockService(name), ip) == nil }
	if got := slices.DeleteFunc([]string{"Prices", "Reservations", "Shelves"}, isOffline); !slices.Equal(got, want) {
		s.t.Errorf("%s is listed in %v, want %v", ip, got, want)
	}
}

func TestApplicationNestsOnlyServicesThatDiffer(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.startStock("127.0.1.1", nil)
	s.startStock("127.0.1.2", func(service string, i *naming.Instance) {
		if service == "Prices" {
			i.Weight = 5
		}
	})
	s.startStock("127.0.1.3", nil)
	s.startStock("127.0.1.4", func(service string, i *naming.Instance) { i.Healthy = service != "Shelves" })
	takeOffline := func(service string) {
		row := rowOfInstance("127.0.1.3", 80, "DEFAULT")
		s.post("/console/service/instances", serviceParams(stockService(service), "row", row, "do", "offline", "only", "1")).is(303)
	}
	takeOffline("Reservations")

	shown := s.get(stockPage).is(200, "Degraded. Shelves is unhealthy on 1 of 4 instances. Reservations is offline on 1 instance.",
		"Shelves 3/4 healthy", "Reservations 3/3 · 1 offline", "Prices 4/4").hides("Can be stopped", "Calls end")
	shown.wantOrder("127.0.1.4:80 1 of 3 services unhealthy", "Shelves Unhealthy", "127.0.1.3:80 1 of 3 services offline",
		"Reservations Offline · ", "127.0.1.1:80 3 services online",
		"127.0.1.2:80 3 services online", "1–5", "Prices Online · weight 5")
	shown.hides("Shelves Online", "Reservations Online")
	s.get(pageOf("/console/service", serviceParams(stockService("Prices")))).
		is(200, "Each row is a whole instance", "127.0.1.4:80 1 of 3 services unhealthy")

	takeOffline("Prices")
	s.post(s.get(stockPage).formOf("Bring online: Reservations, 127.0.1.3:80")).is(303)
	s.wantStockIn("127.0.1.3", "Reservations", "Shelves")
	s.post(s.get(stockPage).formOf("Take offline: 127.0.1.3:80")).is(303)
	s.wantStockIn("127.0.1.3")
}

func TestRowDrainsAllServicesAndSaysWhenToStop(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.startStock("127.0.1.1", nil)
	s.startStock("127.0.1.2", nil)
	question := s.post(s.get(stockPage).formOf("Drain: 127.0.1.1:80")).is(200, "This applies to 3 services:",
		stockService("Prices").Name, stockService("Reservations").Name, stockService("Shelves").Name, "1 other instance keeps serving")
	s.get(stockPage).hides("Draining")

	s.post("/console/service/instances", question.form("/console/service/instances", "over", "0", "wait", "3600")).is(303)
	s.get(stockPage).is(200, "127.0.1.1:80 Draining, offline in").hides("127.0.1.1:80 3 services online", "Can be stopped")
	s.post(s.get(stockPage).formOf("Stop draining: 127.0.1.1:80")).is(303)
	s.get(stockPage).is(200, "127.0.1.1:80 3 services online")

	s.post(s.get(stockPage).formOf("Take offline: 127.0.1.1:80")).is(303)
	stale := s.get(stockPage).is(200, "Calls end in").hides("Can be stopped")
	s.later(36 * time.Second)
	s.get(stockPage).is(200, "Can be stopped").hides("Calls end in")

	// A colleague brings the instance online and drains it, while the stale page stays open.
	s.post(stale.formOf("Bring online: 127.0.1.1:80")).is(303)
	s.wantStockIn("127.0.1.1", "Prices", "Reservations", "Shelves")
	s.post("/console/service/instances", question.form("/console/service/instances", "over", "0", "wait", "0")).is(303)
	s.follow(s.post(stale.formOf("Bring online: 127.0.1.1:80"))).is(200).says("Nothing was changed")
	s.wantStockIn("127.0.1.1")

	// The same process serves another namespace.
	s.post("/console/settings/namespaces", fields("id", "other", "name", "Other")).is(303)
	s.later(36 * time.Second)
	s.connection("elsewhere", naming.Key{Namespace: "other", Group: "g", Name: "stock"}, "127.0.1.1")
	s.get(stockPage).is(200, "Other services still get calls at port 80").hides("Can be stopped")
}

func TestReceivedCountsOnlyTheApplicationsClients(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	file := config.Key{Namespace: "public", Group: "g", DataID: "common.yml"}
	s.publish("public", "g", "common.yml", "a: 2", "alice")
	for _, c := range []struct{ id, app, ip, content string }{
		{"first copy", "orders", "127.0.1.1", "a: 2"}, {"second copy", "orders", "127.0.1.1", "a: 1"},
		{"alone", "orders", "127.0.1.2", "a: 2"}, {"other application", "stock", "127.0.1.3", "a: 2"},
	} {
		s.connectListener(delivery.Client{ID: c.id, IP: c.ip, App: c.app}).listen(file, c.content)
	}
	s.get("/console/application?ns=public&name=orders").
		is(200, "1 has not received the last change of common.yml.", "on this host", "Subscribed just now · alice 2/3 received")
	s.get(stockPage).is(200, "Subscribed just now · alice 1/1").hides("has not received")
}
