package console_test

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
)

var shownField = regexp.MustCompile(`name="shown" value="(\w+=[^"]+)"`)

// shownIn returns the hidden field that identifies the values in the form of a page.
func shownIn(page answer) string { return html.UnescapeString(first(shownField, page.body)) }

// overrideField returns the hidden form field that identifies the values shown in the override form of an instance's page.
func (s *site) overrideField(page string) string {
	s.t.Helper()
	return shownIn(s.get(page))
}

func TestStaleInstanceFormDoesNotOverwriteNewerOverride(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	id := naming.InstanceID{IP: "10.0.0.1", Port: 80, Cluster: "DEFAULT"}
	of := serviceParams(ordersKey, "ip", id.IP, "port", "80", "cluster", id.Cluster, "edit", "weight", "weight", "2")
	page := pageOf("/console/instance", serviceParams(ordersKey, "ip", id.IP, "port", "80", "cluster", id.Cluster))
	of.Set("shown", s.overrideField(page))

	set := func(by naming.Actor, p naming.Patch) {
		t.Helper()
		if err := s.Naming().Overrides.Set(t.Context(), by, ordersKey, id, p); err != nil {
			t.Fatal(err)
		}
	}
	set(naming.Actor{User: "bob"}, naming.Patch{Enabled: new(false), Weight: new(7.0)})
	a := s.post("/console/instance", of).
		is(409, "bob changed this instance just now, after you opened the page: Offline,", "not applied yet")
	if !strings.Contains(a.body, `name="weight" type="text" value="2"`) || !strings.Contains(a.body, `value="false" selected`) {
		t.Error("the form doesn't show the typed weight together with bob's state")
	}
	of.Set("shown", shownIn(a)) // the user has seen the conflict and submits anyway
	s.follow(s.post("/console/instance", of)).is(200, "1 → 2")

	// Callers of the Nacos APIs are often anonymous.
	set(naming.Actor{IP: "10.0.0.7"}, naming.Patch{Weight: new(8.0)})
	s.post("/console/instance", of).is(409, "10.0.0.7 changed this instance just now", "Overridden by 10.0.0.7, just now")

	of.Set("shown", s.overrideField(page))
	if _, err := s.Naming().Overrides.Clear(t.Context(), naming.Actor{User: "bob"}, ordersKey, id); err != nil {
		t.Fatal(err)
	}
	s.post("/console/instance", of).is(409, "The overrides were reset")
	s.get(page).is(200).hides("Overridden by nacos,", "Reset overrides")
}

func TestHeartbeatTimesAreNotRounded(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80, "metadata",
		`{"preserved.heart.beat.interval":"2500","preserved.heart.beat.timeout":"150000","preserved.ip.delete.timeout":"600000"}`)
	s.get(pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.0.0.1", "port", "80", "cluster", "DEFAULT"))).
		is(200, "Every 2,500 ms; unhealthy after 150 s, removed after 10 min")
}

func TestBulkActionTooLargeToUndoRequiresConfirmation(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	form, ip := serviceParams(ordersKey, "do", "offline"), func(i int) string { return fmt.Sprintf("10.0.0.%d", i) }
	for i := range 60 {
		s.register("orders", ip(i), 80)
		form.Add("row", rowOfInstance(ip(i), 80, "DEFAULT"))
	}
	for _, do := range []string{"offline", "drain"} {
		form.Set("do", do)
		asked := s.post("/console/service/instances", form).is(200, "60 instances", "10.0.0.59:80", "Type 60 to confirm", "Cancel")
		form.Set("shown", asked.hiddenValue("shown"))
	}
	form.Set("do", "offline")
	form.Set("typed", "6")
	s.post("/console/service/instances", form).is(400, "Type 60 to confirm. Nothing was changed.")
	if s.visibleInstance(ordersKey, ip(59)) == nil {
		t.Fatal("it is offline before anybody was sure")
	}
	form.Set("typed", "60")
	if page := s.follow(s.post("/console/service/instances", form)); !strings.Contains(page.body, "60 instances are offline.") || s.visibleInstance(ordersKey, ip(59)) != nil {
		t.Error("they are not offline, or nothing says so")
	}
	form.Del("typed")
	form.Del("shown")
	form.Set("do", "online")
	if page := s.follow(s.post("/console/service/instances", form)); !strings.Contains(page.body, "60 instances are online.") || strings.Contains(page.body, "data-undo") {
		t.Error("nothing says that they are online, or half of it can be taken back")
	}
	form.Set("do", "offline")
	form["row"] = form["row"][:20]
	s.undo(s.follow(s.post("/console/service/instances", form)))
	if s.visibleInstance(ordersKey, ip(0)) == nil {
		t.Error("what fits into the message is not taken back")
	}
}

func TestTakingProductionInstanceOfflineRequiresConfirmation(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "production")
	k := naming.Key{Namespace: "prod", Group: "DEFAULT_GROUP", Name: "orders"}
	s.register("orders", "10.0.0.1", 80, "namespaceId", "prod")
	form := serviceParams(k, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "offline")
	asked := s.post("/console/service/instances", form).
		is(200, "Take offline: 10.0.0.1:80", "No other instance is serving.", "Take offline in production")
	if s.visibleInstance(k, "10.0.0.1") == nil {
		t.Fatal("it is offline before anybody was sure")
	}
	form.Set("sure", "1")
	form.Set("shown", asked.hiddenValue("shown"))
	s.follow(s.post("/console/service/instances", form)).is(200, "Offline · nacos")
	form.Set("do", "online")
	form.Del("sure")
	form.Del("shown")
	s.follow(s.post("/console/service/instances", form)).is(200, "1 instance online.")

	for i := range 3 { // one click is enough: others keep serving, and undo works
		s.register("orders", fmt.Sprintf("10.0.0.%d", 2+i), 80, "namespaceId", "prod")
	}
	form.Set("do", "offline")
	page := s.follow(s.post("/console/service/instances", form)).is(200, "Offline · nacos")
	if !strings.Contains(page.body, "10.0.0.1:80 is offline. 3 other instances keep serving.") {
		t.Error("nothing says what keeps serving")
	}
	if s.undo(page); s.visibleInstance(k, "10.0.0.1") == nil {
		t.Error("undo does not bring it back")
	}
}

func TestActionAndUndoKeepFilter(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	s.register("orders", "10.0.0.2", 80)
	at := pageOf("/console/service", serviceParams(ordersKey, "text", "10.0.0.1"))
	a := s.get(at)
	live := a.body[strings.Index(a.body, `id="live"`):]
	if form := strings.Index(live, `id="chosen"`); form < 0 || form > strings.Index(live, `class="bulk"`) {
		t.Error("the form of the rows is not read anew with them, so it has the address that the page had at first")
	}
	page := s.follow(s.post("/console/service/instances", serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "offline", "back", at)).to(at))
	if !strings.Contains(s.undo(page).Request.URL.RawQuery, "text=10.0.0.1") {
		t.Error("taking it back leads to another list")
	}
}

func TestPageNumberPastEndShowsLastPage(t *testing.T) {
	t.Parallel()
	s, _, _ := siteWithTwoClients(t)
	s.register("orders", "10.0.0.1", 80)
	c := s.Naming().Open(naming.Client{ID: "c-1", IP: "10.0.0.7", Remote: "10.0.0.7:5000"}, &watcher{owed: make(chan struct{}, 1)})
	atEnd(t, func() { c.Close("the test ended") })
	if _, err := c.Subscribe(ordersKey, ""); err != nil {
		t.Fatal(err)
	}
	for path, shown := range map[string]string{
		"/console/services?page=7":                                                 "orders 1/1",
		"/console/applications/clients?page=7":                                     "10.0.0.1:5001",
		listenersOf + "&page=7":                                                    "orders 1/1",
		pageOf("/console/service", serviceParams(ordersKey, "page", "7")):          "10.0.0.1:80",
		"/console/client?id=slow-id&page=7":                                        "app.yaml",
		"/console/client?" + url.Values{"id": {"c-1"}, "services": {"7"}}.Encode(): "Calls orders",
	} {
		s.get(path).is(200, shown)
	}
}

func TestOpenServicePageReportsRemovedService(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	a := s.get(pageOf("/console/service", serviceParams(ordersKey, "text", "x"))).is(404, "Service not found")
	for _, want := range []string{`<div id="answer" tabindex="-1"></div>`, `<div id="live" hx-get="/console/service?group=DEFAULT_GROUP&amp;name=orders&amp;ns=public&amp;text=x"`} {
		if !strings.Contains(a.body, want) {
			t.Errorf("what the page reads anew has no %s", want)
		}
	}
}
