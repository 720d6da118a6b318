package console_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/components"
)

// ordersAt returns the address of the page of an instance of ordersKey.
func ordersAt(ip string, port int) string {
	return pageOf("/console/instance", serviceParams(ordersKey, "ip", ip, "port", fmt.Sprint(port), "cluster", "DEFAULT"))
}

// provider opens a gRPC connection that registers an instance of a service.
func (s *site) provider(id, ip, app string, k naming.Key, port int) *naming.Session {
	s.t.Helper()
	s.connectListener(delivery.Client{ID: id, IP: ip, Remote: ip + ":5002", App: app})
	c := s.Naming().Open(naming.Client{ID: id, IP: ip, Remote: ip + ":5002", App: app}, &watcher{owed: make(chan struct{}, 1)})
	atEnd(s.t, func() { c.Close("the test ended") })
	if err := c.Register(k, naming.Instance{IP: ip, Port: port, Weight: 1, Enabled: true, Healthy: true}); err != nil {
		s.t.Fatal(err)
	}
	return c
}

// subscriber opens a gRPC connection that subscribes to appKey, and has this content.
func (s *site) subscriber(id, ip, app, content string) *listener {
	l := s.connectListener(delivery.Client{ID: id, IP: ip, Remote: ip + ":5001", App: app})
	l.listen(appKey, content)
	return l
}

func TestInstancePageSaysWhichChangeIsMissing(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	old := s.publish("public", "g", "app.yaml", "a: 1", "alice")
	s.provider("services", "127.0.0.1", "orders", ordersKey, 80)
	l := s.subscriber("configs", "127.0.0.1", "orders", "a: 1")
	at := ordersAt("127.0.0.1", 80)
	s.get(at).wantOrder("Online, with weight 1. Health not checked. It has received every change.",
		"Configurations", "Events", "Connections 2")
	s.publish("public", "g", "app.yaml", "a: 2", "alice")
	l.awaitPush(false)
	s.get(at).is(http.StatusOK, "It has not received the last change of app.yaml.", "Revision "+number(old)).hides("every change")
	for _, id := range []string{"configs", "services"} {
		s.get("/console/client?id=" + id).to(at)
	}
	s.get("/console/client?id=configs", components.HeaderAutoRefresh, "true").is(http.StatusOK, "Instances 127.0.0.1:80 orders")
}

func TestClientMergesOnlyWithACertainInstance(t *testing.T) {
	t.Parallel()
	const ip, unclear = "127.0.0.1", "may belong to the same program"
	payments := naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "payments"}
	for _, tc := range []struct {
		name string
		// app is the application that the client of the configuration reports.
		app   string
		given func(*site)
		// client is a text of the client's page, or "" if that is the instance's page.
		client string
		// instanceHasFile means that the instance's page lists the configuration.
		instanceHasFile bool
	}{
		{name: "an unnamed client alone with the instance", given: func(*site) {}, instanceHasFile: true},
		{
			name: "a named client beside another application", app: "orders", instanceHasFile: true,
			given: func(s *site) { s.provider("other", ip, "payments", payments, 81) },
		},
		{
			name: "an unnamed client beside two applications", client: unclear,
			given: func(s *site) { s.provider("other", ip, "payments", payments, 81) },
		},
		{
			name: "two copies register", app: "orders", client: "Instances at this address",
			given: func(s *site) { s.provider("other", ip, "orders", ordersKey, 81) },
		},
		{
			name: "two copies subscribe", app: "orders", client: "Instances at this address 127.0.0.1:80",
			given: func(s *site) { s.subscriber("other", ip, "orders", "a: 1") },
		},
		{name: "another application", app: "reports", given: func(*site) {}, client: "It registers no instance"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			s := signedIn(t)
			s.publish("public", "g", "app.yaml", "a: 1", "alice")
			s.provider("services", ip, "orders", ordersKey, 80)
			s.subscriber("configs", ip, tc.app, "a: 1")
			tc.given(s)
			if a := s.get("/console/client?id=configs"); tc.client == "" {
				a.to(ordersAt(ip, 80))
			} else {
				a.is(http.StatusOK, tc.client, "app.yaml")
			}
			if a := s.get(ordersAt(ip, 80)); tc.instanceHasFile {
				a.is(http.StatusOK, "app.yaml", "every change")
			} else {
				a.is(http.StatusOK, "Other clients at this address").hides("app.yaml", "every change")
			}
		})
	}
}

func TestProgramWithSeveralInstancesKeepsItsPage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	c := s.provider("services", "127.0.0.1", "orders", ordersKey, 80)
	admin := naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders-admin"}
	if err := c.Register(admin, naming.Instance{IP: "127.0.0.1", Port: 81, Weight: 1, Enabled: true, Healthy: true}); err != nil {
		t.Fatal(err)
	}
	s.subscriber("configs", "127.0.0.1", "orders", "a: 1")
	s.get("/console/client?id=configs").is(http.StatusOK, "127.0.0.1:80 orders", "127.0.0.1:81 orders-admin").hides("no instance")
	s.get(ordersAt("127.0.0.1", 80)).is(http.StatusOK, "app.yaml", "Client 127.0.0.1:5002 orders")
}

func TestInstanceHeaderHasOneButton(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, button string
		action       []string
	}{
		{name: "online", button: "Drain…", action: []string{"do", "online"}},
		{name: "draining", button: "Stop draining", action: []string{"do", "drain", "over", "600"}},
		{name: "drained", button: "Bring online", action: []string{"do", "drain", "over", "0", "wait", "0"}},
		{name: "offline", button: "Bring online", action: []string{"do", "offline"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			s := signedIn(t)
			s.offer(ordersKey, "127.0.0.1")
			form := serviceParams(ordersKey, append(tc.action, "row", rowOfInstance("127.0.0.1", 80, "DEFAULT"))...)
			s.post("/console/service/instances", form).is(http.StatusSeeOther)
			shown := text(s.get(ordersAt("127.0.0.1", 80)).body)
			got := regexp.MustCompile(`Drain…|Stop draining|Bring online`).FindAllString(shown, -1)
			if len(got) != 1 || got[0] != tc.button {
				t.Errorf("the page has the buttons %q, want only %q", got, tc.button)
			}
		})
	}
}

func TestEditingOneOverrideKeepsTheOthers(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.offer(ordersKey, "127.0.0.1")
	at := ordersAt("127.0.0.1", 80)
	weight := s.get(at+"&edit=weight").form("/console/instance#edit-weight", "weight", "0.5")
	metadata := s.get(at+"&edit=metadata").form("/console/instance#edit-metadata", "metadata", `{"zone":"b"}`)
	s.post("/console/instance", metadata).is(http.StatusSeeOther)
	s.follow(s.post("/console/instance", weight)).is(http.StatusOK, "with weight 0.5", "1 → 0.5", "zone b")

	reset := s.get(at+"&edit=weight").is(http.StatusOK, "Reset to 1").form("/console/instance#edit-weight")
	reset.Del("weight")
	s.follow(s.post("/console/instance", reset)).is(http.StatusOK, "with weight 1.", "zone b")
	reset.Set("edit", "color")
	s.post("/console/instance", reset).is(http.StatusBadRequest)
}

func TestEventSeparatesItsNameFromItsReason(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.provider("services", "127.0.0.1", "orders", ordersKey, 80).Close("the server is busy")
	a := s.get(ordersAt("127.0.0.1", 80))
	// The helper `text` puts spaces between elements, but a browser doesn't.
	if shown := replaceMarkup(a.body, ""); !regexp.MustCompile(`Removed +(by [^ ]+ ?: +)?connection closed`).MatchString(shown) {
		t.Errorf("the event's name and reason are not separated: %s", regexp.MustCompile(`Removed.{0,60}`).FindAllString(shown, -1))
	}
}

func TestClientsTabFindsOneOutdatedClientAmongMany(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	for i := range 250 {
		s.subscriber(fmt.Sprint("c", i), fmt.Sprintf("127.0.1.%d", i+1), "orders", "a: 1")
	}
	s.provider("services", "127.0.2.1", "", ordersKey, 80)
	s.subscriber("z", "127.0.2.1", "", "old")

	a := s.get(listenersOf).is(http.StatusOK, "1 of 251 clients has not received it.", "Not received 1", "127.0.2.1 orders", "orders 250/251")
	a.hides("127.0.1.250")
	link := func(a answer, name string) string {
		t.Helper()
		return html.UnescapeString(first(regexp.MustCompile(`href="([^"#]+)[^"]*">(?:<bdi>)?`+regexp.QuoteMeta(name)+`<`), a.body))
	}
	s.follow(s.get(link(a, "127.0.2.1"))).is(http.StatusOK, "127.0.2.1:80", "Drain…")
	s.get(link(a, "Show all 251")+"&addresses=3").is(http.StatusOK, "127.0.1.250")
	if a := s.get(listenersOf+"&text=orders").is(http.StatusOK, "251 in 1 application"); !strings.Contains(a.body, `-found" open`) {
		t.Error("the filter doesn't open the matching application")
	}

	s.publish("public", "g", "app.yaml", "a: 2", "alice")
	a = s.get(listenersOf).is(http.StatusOK, "251 of 251 clients have not received it.")
	for address, want := range map[string]int{listenersOf: 10, link(a, "Show all 251"): 100} {
		if got := strings.Count(s.get(address).body, `<tr id="c-`); got != want {
			t.Errorf("%s lists %d outdated clients, want %d", address, got, want)
		}
	}
}

func TestInstancePageHidesForbiddenConfigurations(t *testing.T) {
	t.Parallel()
	s, reader, _, _ := members(t)
	k, hidden := naming.Key{Namespace: "dev", Group: "g", Name: "orders"}, config.Key{Namespace: "secret", Group: "g", DataID: "vault.yaml"}
	s.publish(hidden.Namespace, hidden.Group, hidden.DataID, "x", admin)
	s.provider("services", "127.0.0.1", "orders", k, 80)
	s.connectListener(delivery.Client{ID: "configs", IP: "127.0.0.1", Remote: "127.0.0.1:5001", App: "orders"}).listen(hidden, "old")
	at := pageOf("/console/instance", serviceParams(k, "ip", "127.0.0.1", "port", "80"))
	s.get(at).is(http.StatusOK, "vault.yaml")
	reader.get(at+"&edit=weight").is(http.StatusOK, "Connections 1").hides("vault.yaml", "5001", "every change", "Edit", "Apply")
}

func TestServiceSettingsSaveOnlyEditedFields(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "127.0.0.1", 30899, "ephemeral", "false")
	const path = "/console/service/settings"
	setCluster := func(more ...string) {
		t.Helper()
		changes := append(more, "checker", "NONE")
		for i := 0; i < len(changes); i += 2 {
			changes[i] = "cluster.DEFAULT." + changes[i]
		}
		s.editSettings(ordersKey, changes...).is(http.StatusSeeOther)
	}
	edit := func(changes ...string) url.Values {
		t.Helper()
		return s.get(pageOf(path, serviceParams(ordersKey))).form(path+"#problem", changes...)
	}
	stored := func() string {
		state := s.Naming().State()
		c := state.Cluster(ordersKey, "DEFAULT")
		return fmt.Sprint(state.Service(ordersKey).ProtectThreshold, " ", c.CheckPort, " ", c.Metadata.Map())
	}
	setCluster()
	form := edit("threshold", "0.5", "cluster.DEFAULT.port", "81")
	setCluster("metadata", `{"by":"bob"}`)
	s.post(path, form).is(http.StatusSeeOther)
	const want = "0.5 81 map[by:bob]"
	if got := stored(); got != want {
		t.Fatalf("after saving a threshold and a port, the settings are %s, want %s", got, want)
	}
	a := s.post(path, edit("threshold", "0.7", "cluster.DEFAULT.port", "99999")).is(http.StatusBadRequest, "from 0 to 65,535")
	if got := stored(); got != want || !strings.Contains(a.body, `id="cluster-DEFAULT" open`) {
		t.Errorf("after a refused port, the settings are %s, want %s and the cluster's row open", got, want)
	}
	form = edit("threshold", "0.7", "cluster.DEFAULT.metadata", `{"by":"me"}`)
	setCluster("port", "81", "metadata", `{"by":"carol"}`)
	s.post(path, form).is(http.StatusConflict, "Cluster DEFAULT", "carol", "Save again to overwrite")
	if got := stored(); got != "0.5 81 map[by:carol]" {
		t.Errorf("after a conflict, the settings are %s, want carol's and the old threshold", got)
	}
}
