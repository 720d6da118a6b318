package console_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/web/console/page"
)

// provide registers an instance, and returns a function that ends its connection.
func (s *site) provide(k naming.Key, ip string, healthy bool) (crash func()) {
	s.t.Helper()
	provider := s.Naming().Open(naming.Client{ID: k.Name + ip, IP: ip}, nil)
	if err := provider.Register(k, naming.Instance{IP: ip, Port: 80, Weight: 1, Healthy: healthy, Enabled: true}); err != nil {
		s.t.Fatal(err)
	}
	return func() { provider.Close("test") }
}

func TestPagesAgreeDuringOutage(t *testing.T) {
	t.Parallel()
	s := teams(t)
	recorder := s.Recorder()
	pass := func() {
		recorder.Sample()
		s.later(70 * time.Second)
		recorder.Sample()
		if err := recorder.Store(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	k := config.Key{Namespace: "dev", Group: "shop", DataID: "orders.yml"}
	service := naming.Key{Namespace: "dev", Group: "shop", Name: "orders"}
	s.publish(k.Namespace, k.Group, k.DataID, "size: 20", "alice")
	var crashes []func()
	for _, ip := range []string{"127.0.0.1", "127.0.0.2", "127.0.0.3"} {
		l := s.connectListener(delivery.Client{ID: ip, IP: ip, App: "orders"})
		l.listen(k, "size: 20")
		crashes = append(crashes, l.Close, s.provide(service, ip, true))
	}
	pass()
	s.get("/?all=1").is(200, "3 instances online.", "orders 3/3").hides("attention")
	s.publish(k.Namespace, k.Group, k.DataID, "size: 0", "bob")
	s.shows("/console/configs?ns=dev", "0/3 received")
	for _, crash := range crashes {
		crash()
	}
	s.get("/?all=1").is(200, "orders.yml lost 3 of 3 clients")
	pass()

	overview := s.get("/?all=1").is(200, "All 3 received the change", "Undo change", "orders 0/3").hides("Needs attention")
	s.get("/console/configs?ns=dev").is(200, "orders.yml lost 3 of 3 clients", "Failed").hides("0/3 received")
	s.get("/console/config?"+keyOf(k).Encode()).is(200, "Published by bob", "ago. Failed")
	s.get("/console/services?ns=dev").is(200, "0/3", "Open incident")
	s.get("/console/application?ns=dev&name=orders").is(200, "3 of 3 instances failing. 3 lost.", "Failed").hides("0/3 received")
	other := s.member(t, "other", "dev:pay:*", "r")
	other.get("/?all=1").is(200).hides("orders", "0 of 3")
	other.get("/console/configs?ns=dev").is(200).hides("orders")
	for b, want := range map[*browser]bool{s.browser: true, other: false, s.newBrowser(t): false} {
		if got := b.get("/console/standing?scope=dev").Header.Get("Nacre-Menu-Counts"); strings.Contains(got, "o=1") != want {
			t.Errorf("the menu has the counts %q, want the incident: %v", got, want)
		}
	}

	s.publish(k.Namespace, k.Group, k.DataID, "size: 20", "anna")
	s.provide(service, "127.0.0.4", true)
	s.get("/?all=1").is(200, "Undone by anna size 0 → 20", "orders 1/3").hides("Undo change")
	s.get("/console/configs?ns=dev").is(200, "orders.yml lost 3 of 3 clients", "0/3 received").hides("Failed")

	for i := range 35 {
		s.publish(k.Namespace, k.Group, k.DataID, fmt.Sprint("size: ", 100+i), fmt.Sprint("carol", i))
	}
	s.get("/?all=1").is(200, "Undone by anna size 0 → 20", "orders 1/3").hides("Undo change")
	a := s.get(first(cardTitles, overview.body)).is(200, "3 failed", "bob changed orders.yml size 20 → 0", "Failed").hides("carol")
	s.get(first(regexp.MustCompile(`href="([^"]+)">Show newest`), a.body)).is(200, "carol")
}

func TestUnhealthyServiceComesFirstWithoutIncident(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.provide(naming.Key{Namespace: "public", Group: "g", Name: "a-fine"}, "127.0.0.1", true)
	s.provide(naming.Key{Namespace: "public", Group: "g", Name: "z-sick"}, "127.0.0.2", false)
	list := text(s.get("/console/services").is(200, "a-fine", "z-sick").body)
	if strings.Index(list, "z-sick") > strings.Index(list, "a-fine") {
		t.Errorf("the healthy service comes first: %s", list)
	}
	s.get("/").is(200, "1 of 2 instances failing.", "z-sick 0/1 a-fine 1/1").hides("Welcome")
}

func TestReplacedClientIsNotLost(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish("public", "g", "a", "1", "")
	old := s.connectListener(delivery.Client{ID: "old", IP: "127.0.0.1", App: "cart"})
	old.listen(k, "1")
	crash := s.provide(naming.Key{Namespace: "public", Group: "g", Name: "cart"}, "127.0.0.1", true)
	s.publish("public", "g", "a", "2", "")
	s.shows("/console/configs", "0/1 received")
	old.Close()
	crash()
	s.get("/").is(200, "a lost 1 of 1 clients")
	s.connectListener(delivery.Client{ID: "new", IP: "127.0.0.2", App: "cart"}).listen(k, "2")
	s.shows("/", "1 client has received its configurations.")
	s.get("/").hides("Needs attention")
}

func TestOnlyCrashesFailAChange(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		clients              int
		fetch, haveInstances bool
		sdk, want            string
	}{
		"one program is stopped":            {clients: 1, fetch: true, want: "1 client disconnected"},
		"two curls poll once":               {clients: 2, sdk: "curl/8.5.0", want: "2 clients disconnected"},
		"two SDKs exit while they apply it": {clients: 2, sdk: "Nacos-Java-Client:v2.5.1", want: "Failed"},
		"two exit with the change":          {clients: 2, fetch: true, want: "Failed"},
		"one exits with its instance":       {clients: 1, fetch: true, haveInstances: true, want: "Failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := signedIn(t)
			k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
			s.publish("public", "g", "a", "1", "")
			var clients []*listener
			for i := range c.clients {
				ip := fmt.Sprint("127.0.0.", i+1)
				l := s.connectListener(delivery.Client{ID: ip, IP: ip, SDK: c.sdk})
				l.listen(k, "1")
				clients = append(clients, l)
			}
			s.publish("public", "g", "a", "2", "")
			for _, l := range clients {
				l.awaitPush(false)
				if c.fetch {
					l.listen(k, "2")
				}
				l.Close()
			}
			if c.haveInstances {
				s.provide(naming.Key{Namespace: "public", Group: "g", Name: "cart"}, "127.0.0.1", true)()
			}
			activity := s.get("/console/activity").is(200, c.want)
			if c.want == "Failed" {
				return
			}
			activity.hides("Failed", "Failing now", "Suspect")
			s.get("/").hides("attention")
			s.follow(s.post(page.PathUndo, s.get(page.UndoURL(2)).form(page.PathUndo))).is(200, "No clients").hides("are back")
		})
	}
}

func TestChangeLosesOnlyClientsThatWereServedIt(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish("public", "g", "a", "1", "alice")
	var clients []*listener
	for i := range 4 {
		clients = append(clients, s.startProcess(fmt.Sprint("127.0.0.", i+1), k, "1"))
	}
	want := func(when string, expected, lost, lostInAll int) {
		t.Helper()
		x, err := s.Ops().Outcomes.OfLast(t.Context(), s.Ops().System(), k)
		if err != nil || x.Clients != expected || x.Lost != lost || x.IsBroken() != (lost > 0) {
			t.Errorf("%s: %+v, %v, want %d clients and %d lost", when, x, err, expected, lost)
		}
		if list := s.Ops().Clients.SyncCountsWithLost(t.Context(), s.Ops().System(), []config.Key{k}); list[0].Lost != lostInAll {
			t.Errorf("%s, the configuration has lost %d clients, want %d", when, list[0].Lost, lostInAll)
		}
	}
	s.later(time.Minute)
	rule := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.1,127.0.0.2")}
	s.publishAs("bob", config.PublishRequest{Key: k, Content: []byte("2"), Gray: rule})
	clients[3].Close()
	want("after a client without the canary left", 2, 0, 0)
	s.get("/").is(200).hides("after a change")
	clients[0].Close()
	want("after a client of the canary left", 2, 1, 2)
	s.get("/console/configs").is(200, "a lost 1 of 4 clients after a change")
}
