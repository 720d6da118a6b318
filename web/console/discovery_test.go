package console_test

import (
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// offer registers an instance from a connection of its own, and returns that connection.
func (s *site) offer(k naming.Key, ip string, metadata ...naming.Pair) *naming.Session {
	s.t.Helper()
	c := s.Naming().Open(naming.Client{ID: k.String() + ip, IP: ip, App: "provider"}, nil)
	if err := c.Register(k, naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Enabled: true, Ephemeral: true, Metadata: metadata}); err != nil {
		s.t.Fatal(err)
	}
	return c
}

func TestConsumerWithoutProviderGetsNearMatch(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	here := func(name string) naming.Key { return naming.Key{Namespace: "public", Group: "g", Name: name} }
	s.offer(naming.Key{Namespace: "public", Group: "shop", Name: "payments"}, "127.0.0.7")
	s.offer(naming.Key{Namespace: "zone7", Group: "g", Name: "stock"}, "127.0.0.7")
	s.offer(naming.Key{Namespace: "zone7", Group: "g", Name: "providers:com.shop.Tax::"}, "127.0.0.7")
	s.offer(here("providers:com.shop.Prices:1.0.0:"), "127.0.0.7")
	s.offer(here("order-service"), "127.0.0.7")
	s.offer(here("tax"), "127.0.0.7", naming.Pair{Key: "dubbo.metadata.revision", Value: "1"})
	for app, subscriptions := range map[string][][2]string{
		"wrong": {{"payments"}, {"stock"}, {"providers:com.shop.Prices:1.0.1:"}, {"Order_Service"}, {"order-service", "east"}},
		"alone": {{"alone"}, {"never-deployed"}},
		"dubbo": {{"providers:com.shop.Gone::"}, {"providers:com.shop.Gone"}},
		// Dubbo 3.3 subscribes to a short form of each interface, and to the application that provides it.
		"right": {{"providers:com.shop.Prices:1.0.0:"}, {"providers:com.shop.Prices:1.0.0"}, {"providers:com.shop.Tax::"}, {"tax"}, {"order-service", "DEFAULT"}},
	} {
		ip := map[string]string{"wrong": "127.0.1.1", "right": "127.0.1.2", "alone": "127.0.1.3", "dubbo": "127.0.1.4"}[app]
		s.connectListener(delivery.Client{ID: app, IP: ip, App: app}) // every gRPC connection has both sessions
		c := s.Naming().Open(naming.Client{ID: app, IP: ip, App: app}, &watcher{owed: make(chan struct{}, 1)})
		for _, x := range subscriptions {
			if _, err := c.Subscribe(here(x[0]), x[1]); err != nil {
				t.Fatal(err)
			}
		}
	}
	s.get("/console/application?ns=public&name=wrong").is(200, "No provider",
		"payments has no instances in public / g, but payments has some in public / shop", "stock has some in zone7 / g",
		"providers:com.shop.Prices:1.0.0: has some", "Set the version and group", "but order-service has some", "in the cluster east, only in DEFAULT")
	s.get("/console/application?ns=public&name=alone").is(200, "No provider.", "never-deployed has no instances in public / g.", "Calls never-deployed g No provider").hides("alone has no")
	s.get("/console/application?ns=public&name=dubbo").is(200, "providers:com.shop.Gone:: has no instances").hides("Gone has no")
	s.get("/console/application?ns=public&name=right").is(200).hides("No provider", "has no instances")
	for _, path := range []string{
		"/console/application?ns=public&name=wrong", "/console/applications?ns=public&text=wrong", "/console/applications/clients?ns=public&text=wrong",
		"/console/client?id=wrong", "/console/applications/clients?ns=public&group=g&name=order-service&text=wrong",
	} {
		s.get(path).is(200, "No provider").hides("Received")
	}
	s.get("/console/applications/clients?ns=public&text=right").is(200, "Received").hides("No provider")
	s.get("/console/service?ns=public&group=g&name=stock").is(404, "stock has instances in zone7 / g")
	reader := s.member(t, "reader", "public:*:*", "r")
	reader.get("/console/application?ns=public&name=wrong").is(200, "payments has some").hides("zone7")
	reader.get("/console/service?ns=public&group=g&name=stock").is(404).hides("zone7")
}

func TestHostIsDrainedAndBroughtBack(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	const ip, path = "127.0.0.7", "/console/services/host"
	orders, stock := naming.Key{Namespace: "public", Group: "g", Name: "orders"}, naming.Key{Namespace: "zone7", Group: "g", Name: "stock"}
	s.offer(orders, ip)
	s.offer(orders, "127.0.0.8")
	rebooting := s.offer(stock, ip)
	wantListed := func(want int) {
		t.Helper()
		if got := len(s.Naming().Lookup(orders, naming.Query{}).Hosts) + len(s.Naming().Lookup(stock, naming.Query{}).Hosts); got != want {
			t.Fatalf("consumers get %d instances, want %d", got, want)
		}
	}
	s.get("/console/services?ns=public&text="+ip).is(200, "View host")
	s.get("/console/find?q=drain+"+ip).is(200, `"entries":[{"text":"Drain host `+ip+`","where":"2 instances","href":"`+path+"?ip="+ip+`"}]`)
	s.get(path+"?ip="+ip).is(200, "2 instances online.", "orders", "stock", "only on this host", "Drain host")
	drain := func(more ...string) []string {
		return append([]string{"ip", ip, "do", "drain", "over", "0", "wait", "0"}, more...)
	}

	force := []string{"force", "true", "last", stock.String()}

	team := s.member(t, "team", "public:*:*", "rw")
	team.get(path+"?ip="+ip).is(200, "orders").hides("stock")
	team.post(path, fields(drain(force...)...)).is(403).hides("stock")
	s.post(path, fields(drain()...)).is(409, "last serving instances", "stock")
	s.post(path, fields(drain("force", "true", "last", orders.String())...)).is(409, "stock") // the page showed another service as last
	wantListed(3)
	s.follow(s.post(path, fields(drain(force...)...))).is(200, "Bring host online").hides("Drain host")
	wantListed(1)

	rebooting.Close("reboot")
	s.post(path, fields("ip", ip, "do", "undrain")).is(303)
	s.offer(stock, ip)
	wantListed(3)

	// A drain of one instance outlasts that of its host.
	own := serviceParams(orders, "row", rowOfInstance(ip, 80, "DEFAULT"), "do", "drain", "over", "3600")
	s.post("/console/service/instances", own).is(303)
	s.post(path, fields(drain(force...)...)).is(303)
	wantListed(1)
	s.follow(s.post(path, fields("ip", ip, "do", "undrain"))).is(200, "drained separately").hides("Bring host online")
	wantListed(2)
}

func TestDrainOfHostOutlastsARebootOfADisabledInstance(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	const ip = "127.0.0.7"
	orders := naming.Key{Namespace: "public", Group: "g", Name: "orders"}
	stopping := s.offer(orders, ip)
	if err := stopping.Register(orders, naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: true, Ephemeral: true}); err != nil {
		t.Fatal(err)
	}
	s.post("/console/services/host", fields("ip", ip, "do", "drain", "over", "0")).is(303)
	stopping.Close("reboot")
	s.offer(orders, ip)
	if hosts := s.Naming().Lookup(orders, naming.Query{}).Hosts; len(hosts) > 0 {
		t.Errorf("consumers get %v", hosts[0])
	}
}
