package console_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/console/page"
)

const pathInstances = "/console/service/instances"

// shopServices returns the services of the application "shop".
func shopServices(namespace string, names ...string) (keys []naming.Key) {
	for _, name := range names {
		keys = append(keys, naming.Key{Namespace: namespace, Group: "g", Name: name})
	}
	return keys
}

func onlineAt(ip string, port int) naming.Instance {
	return naming.Instance{IP: ip, Port: port, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true}
}

// serve registers an instance in some services over one connection.
func (s *site) serve(app string, i naming.Instance, keys ...naming.Key) *naming.Session {
	s.t.Helper()
	id := app + keys[0].String() + i.Of().Address()
	s.connectListener(delivery.Client{ID: id, IP: i.IP, App: app})
	c := s.Naming().Open(naming.Client{ID: id, IP: i.IP, App: app}, nil)
	for _, k := range keys {
		if err := c.Register(k, i); err != nil {
			s.t.Fatal(err)
		}
	}
	return c
}

// wantWeights checks the weight that consumers get for an IP address in each service. 0 stands for none.
func (s *site) wantWeights(step, ip string, keys []naming.Key, want ...float64) {
	s.t.Helper()
	got := make([]float64, len(keys))
	for n, k := range keys {
		if i := s.visibleInstance(k, ip); i != nil {
			got[n] = i.Weight
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%s: consumers get the weights %v, want %v", step, got, want)
	}
}

// changeOnly applies an action to one service of an instance.
func (b *browser) changeOnly(k naming.Key, id naming.InstanceID, action ...string) answer {
	b.t.Helper()
	return b.post(pathInstances, serviceParams(k, append(action, "row", rowOfInstance(id.IP, id.Port, id.Cluster), "only", "1")...))
}

var instanceCounts = regexp.MustCompile(`1 of 1 instance failing|1 instance (online|offline|without contact|draining|partly offline)`)

// An instance has two services, and each is in one of five states. No page may count it differently from the others.
func TestPagesAgreeOnEveryStateOfAnInstance(t *testing.T) {
	t.Parallel()
	const online, offline, draining, unhealthy, absent = "online", "offline", "draining", "unhealthy", "absent"
	expect := func(both []string) (count, words string) {
		has := func(state string) bool { return slices.Contains(both, state) }
		switch {
		case has(unhealthy):
			return "1 of 1 instance failing", "nhealthy"
		case has(absent):
			return "1 instance without contact", "No contact for"
		case has(online) && has(offline):
			return "1 instance partly offline", "1 of 2 services offline"
		case has(online) && has(draining):
			return "1 instance partly offline", "1 of 2 services draining"
		case has(draining):
			return "1 instance draining", "Draining"
		case has(online):
			return "1 instance online", "nline"
		}
		return "1 instance offline", "Offline"
	}
	s, states := signedIn(t), []string{online, offline, draining, unhealthy, absent}
	s.clock.stop()
	for n := range len(states) * len(states) {
		both, namespace, ip := []string{states[n/len(states)], states[n%len(states)]}, fmt.Sprint("case", n), fmt.Sprint("127.0.9.", n+1)
		s.namespace(namespace, namespace)
		keys, i := shopServices(namespace, "cart", "stock"), onlineAt(ip, 80)
		var clients []*naming.Session
		for at, state := range both {
			i.Healthy = state != unhealthy
			clients = append(clients, s.serve("shop", i, keys[at]))
		}
		for at, state := range both {
			switch state {
			case offline:
				s.changeOnly(keys[at], i.Of(), "do", "offline").is(http.StatusSeeOther)
			case draining:
				s.changeOnly(keys[at], i.Of(), "do", "drain", "over", "600").is(http.StatusSeeOther)
			case absent:
				clients[at].MarkMoving()
			}
		}
		count, words := expect(both)
		withRows := []string{page.ApplicationIn(namespace, "shop"), page.ServiceURL(page.PathService, keys[0]), page.HostURL(ip)}
		counting := append([]string{"/?ns=" + namespace}, withRows...)
		if !slices.Contains(both, unhealthy) { // the list then speaks of failing applications
			counting = append(counting, "/console/applications?ns="+namespace)
		}
		for _, path := range counting {
			got := slices.Compact(instanceCounts.FindAllString(text(s.get(path).is(http.StatusOK).body), -1))
			if !slices.Equal(got, []string{count}) {
				t.Errorf("services %v: %s counts %q, want %q", both, path, got, count)
			}
		}
		if isOnline := count == "1 instance online"; count != "1 instance offline" {
			s.get("/?ns="+namespace).is(http.StatusOK, map[bool]string{true: "shop 1/1", false: "shop 0/1"}[isOnline])
		}
		for _, path := range append(withRows, page.InstanceURL(keys[0], i.Of()), page.InstanceURL(keys[1], i.Of())) {
			s.get(path).is(http.StatusOK, words)
		}
	}
}

// formWith returns the action and the fields of the form on a page that has `do` as its action on instances.
func (a answer) formWith(do string, changes ...string) (string, url.Values) {
	a.t.Helper()
	for _, form := range regexp.MustCompile(`(?s)<form [^>]*action="([^"]+)".*?</form>`).FindAllStringSubmatch(a.body, -1) {
		one := a
		one.body = form[0]
		if sent := one.form(form[1], changes...); sent.Get("do") == do {
			return form[1], sent
		}
	}
	a.t.Fatalf("%s has no form with the action %q: %s", a.Request.URL, do, text(a.body))
	return "", nil
}

func TestInstancePageActsOnAllServices(t *testing.T) {
	t.Parallel()
	s, keys, i := signedIn(t), shopServices("public", "cart", "orders", "stock"), onlineAt("127.0.4.1", 80)
	client := s.serve("", i, keys[:2]...)
	second := s.serve("", i, keys[2]) // Dubbo 3 has a second connection for the application's own service
	s.serve("", onlineAt("127.0.4.2", 80), keys...)
	path := page.InstanceURL(keys[1], i.Of())
	press := func(do string, changes ...string) answer {
		return s.follow(s.post(s.get(path).formWith(do, changes...)))
	}
	setWeight := func(weight string) answer {
		return s.post("/console/instance", s.get(path+"&edit=weight").form("/console/instance#edit-weight", "weight", weight))
	}

	s.get(path).is(http.StatusOK, "This applies to its 3 services: cart, orders, stock.")
	done := press("offline")
	s.wantWeights("after Take offline", i.IP, keys, 0, 0, 0)
	s.undo(done)
	s.wantWeights("after its undo", i.IP, keys, 1, 1, 1)
	setWeight("5").is(http.StatusSeeOther)
	s.wantWeights("after a new weight", i.IP, keys, 5, 5, 5)

	stale := s.get(path+"&edit=weight").form("/console/instance#edit-weight", "weight", "7")
	s.changeOnly(keys[0], i.Of(), "do", "clear").is(http.StatusSeeOther)
	s.post("/console/instance", stale).is(http.StatusConflict, "has changed in another service")
	s.get(path).is(http.StatusOK, "weights that differ")
	setWeight("5").is(http.StatusSeeOther)
	s.wantWeights("after the weight that only some services had", i.IP, keys, 5, 5, 5)

	s.post("/console/instance", s.get(path+"&edit=metadata").form("/console/instance#edit-metadata", "metadata", `{"a":"1"}`))
	for n, k := range keys {
		if _, has := s.visibleInstance(k, i.IP).Metadata.Get("a"); has != (n == 1) {
			t.Errorf("%s has the edited metadata: %v, want it only in %s", k.Name, has, keys[1].Name)
		}
	}

	press("drain", "over", "0", "wait", "0").is(http.StatusOK, "Drained")
	s.wantWeights("after Drain", i.IP, keys, 0, 0, 0)
	client.Close("stopped")
	second.Close("stopped")
	s.post(s.get(path).is(http.StatusNotFound).formWith("online")).is(http.StatusSeeOther)
	s.serve("again", i, keys...)
	s.wantWeights("after Bring online while the process was stopped", i.IP, keys, 5, 5, 5)
	s.wantWeights("the other instance", "127.0.4.2", keys, 1, 1, 1)
}

func TestApplicationsBehindOneAddressStayApart(t *testing.T) {
	t.Parallel()
	s, keys, i := signedIn(t), shopServices("public", "cart", "stock"), onlineAt("127.0.4.1", 80)
	s.serve("cart", i, keys[0])
	s.serve("stock", i, keys[1])
	done := s.follow(s.post(s.get(page.InstanceURL(keys[0], i.Of())).formWith("offline")))
	s.wantWeights("after cart was taken offline", i.IP, keys, 0, 1)
	done.is(http.StatusOK, "Don't stop the process yet: other services still get calls at port 80.")
}

func TestProcessWithTwoPortsCanBeStoppedAfterBoth(t *testing.T) {
	t.Parallel()
	s, keys := signedIn(t), shopServices("public", "cart", "stock")
	first, second, neighbor := onlineAt("127.0.4.1", 80), onlineAt("127.0.4.1", 81), onlineAt("127.0.4.1", 82)
	if err := s.serve("shop", first, keys[0]).Register(keys[1], second); err != nil {
		t.Fatal(err)
	}
	s.serve("shop", neighbor, keys[0])
	path := page.InstanceURL(keys[0], first.Of())
	s.post(s.get(path).formWith("offline")).is(http.StatusSeeOther)
	s.later(apitypes.CallerCache)
	s.get(path).is(http.StatusOK, "still get calls at port 81.").hides("can be stopped")
	s.post(s.get(page.InstanceURL(keys[1], second.Of())).formWith("offline")).is(http.StatusSeeOther)
	s.later(apitypes.CallerCache)
	s.get(path).is(http.StatusOK, "can be stopped")
}

func TestUserWithSomeServicesOfAnInstanceChangesThemOneByOne(t *testing.T) {
	t.Parallel()
	s, keys, i := signedIn(t, servertest.With(withAuth)), shopServices("public", "cart", "secret-stock"), onlineAt("127.0.4.1", 80)
	s.serve("shop", i, keys...)
	b, path := s.member(t, "carol", "public:g:naming/cart", "rw"), page.InstanceURL(keys[0], i.Of())
	shown := b.get(path).is(http.StatusOK, "also has services that you may not view").hides("secret-stock", "Drain…")
	action, form := shown.formWith("offline")
	whole := maps.Clone(form)
	whole.Del("only")
	b.post(action, whole).is(http.StatusForbidden, "services that you may not read").hides("secret-stock")
	s.wantWeights("after the refusal", i.IP, keys, 1, 1)
	b.follow(b.post(action, form)).is(http.StatusOK, "Don't stop the process yet")
	b.get(page.HostURL(i.IP)).is(http.StatusOK, "Don't stop the host yet").hides("can be stopped", "secret-stock")
	s.wantWeights("after she took her service offline", i.IP, keys, 0, 1)
}

func TestFailingInstancesDoNotKeepServing(t *testing.T) {
	t.Parallel()
	s, k := signedIn(t), shopServices("public", "cart")[0]
	var i naming.Instance
	for n := range 3 {
		i = onlineAt(fmt.Sprint("127.0.4.", n+1), 80)
		i.Healthy = n == 0
		s.serve("shop", i, k)
	}
	s.get(page.InstanceURL(k, i.Of())).is(http.StatusOK, "1 other instance keeps serving. 1 other instance is failing.")
}

func TestClientWithOneAddressLeadsToItsInstance(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	c := s.provider("services", "127.0.0.1", "orders", ordersKey, 80)
	if err := c.Register(shopServices("public", "stock")[0], onlineAt("127.0.0.1", 80)); err != nil {
		t.Fatal(err)
	}
	s.follow(s.get("/console/client?id=services").is(http.StatusSeeOther)).is(http.StatusOK, "Services", "stock")
}
