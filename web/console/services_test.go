package console_test

import (
	"fmt"
	"html"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

var ordersKey = naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}

// register registers an instance through the v1 API. `more` contains name-value pairs.
func (s *site) register(service, ip string, port int, more ...string) {
	s.t.Helper()
	form := url.Values{"serviceName": {service}, "ip": {ip}, "port": {fmt.Sprint(port)}}
	for i := 0; i+1 < len(more); i += 2 {
		form.Set(more[i], more[i+1])
	}
	res, err := s.client.PostForm(s.url+"/nacos/v1/ns/instance", form)
	if err != nil {
		s.t.Fatal(err)
	}
	defer res.Body.Close()
	if b, _ := io.ReadAll(res.Body); string(b) != "ok" {
		s.t.Fatalf("registering %s:%d: %s", ip, port, b)
	}
}

// serviceParams returns the parameters that identify a service, plus the name-value pairs in `more`.
func serviceParams(k naming.Key, more ...string) url.Values {
	q := url.Values{"ns": {k.Namespace}, "group": {k.Group}, "name": {k.Name}}
	for i := 0; i+1 < len(more); i += 2 {
		q.Set(more[i], more[i+1])
	}
	return q
}

func pageOf(path string, q url.Values) string { return path + "?" + q.Encode() }

func rowOfInstance(ip string, port int, cluster string) string {
	return url.Values{"ip": {ip}, "port": {fmt.Sprint(port)}, "cluster": {cluster}}.Encode()
}

// visibleInstance returns the instance as clients see it, or nil if they don't.
func (s *site) visibleInstance(k naming.Key, ip string) *naming.Instance {
	for _, i := range s.Naming().Lookup(k, naming.Query{}).Hosts {
		if i.IP == ip {
			return i
		}
	}
	return nil
}

// undo submits the undo form in the page's toast.
func (s *site) undo(page answer) answer {
	s.t.Helper()
	return s.follow(s.post(s.undoForm(page)))
}

// undoForm returns the address and the fields of the undo that a page offers.
func (s *site) undoForm(page answer) (string, url.Values) {
	s.t.Helper()
	at := strings.Index(page.body, `id="toasts"`)
	if at < 0 || !strings.Contains(page.body[at:], "data-undo") {
		s.t.Fatal("the page offers no undo")
	}
	toast := page.body[at:]
	toast = toast[:strings.Index(toast, "data-undo")]
	form := url.Values{}
	for _, m := range regexp.MustCompile(`name="([^"]+)" value="([^"]*)"`).FindAllStringSubmatch(toast, -1) {
		if m[1] != "csrf" {
			form.Add(m[1], html.UnescapeString(m[2]))
		}
	}
	return first(regexp.MustCompile(`action="([^"]+)"`), toast), form
}

func TestServicesAreListedAndFiltered(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/console/services").is(200, "No applications", "Connect application")
	s.register("orders", "10.0.0.1", 80)
	s.register("orders", "10.0.0.2", 80, "clusterName", "HZ", "enabled", "false")
	s.register("other@@payments", "10.0.0.3", 80)
	s.register("mysql", "10.0.0.4", 3306, "ephemeral", "false")
	if err := s.Naming().Commands.CreateService(t.Context(), naming.Actor{User: admin}, naming.Service{Key: naming.Key{Namespace: "public", Group: "g", Name: "empty"}, ProtectThreshold: 0.25}); err != nil {
		t.Fatal(err)
	}
	s.get("/console/services").is(200, "orders 1/1 1 offline", "payments 1/1", "mysql", "empty g No instances").hides("No applications")
	for name, tc := range map[string]struct{ query, shown, gone string }{
		"by name":         {"text=ORD", "orders", "payments"},
		"by group":        {"group=OTH", "payments", "orders"},
		"by address":      {"text=10.0.0.3", "payments", "orders"},
		"by address:port": {"text=10.0.0.4:3306", "mysql", "orders"},
		"without empties": {"show=filled", "orders", "empty g"},
		"nothing":         {"text=nothing", "No matching applications", "orders"},
		"elsewhere":       {"ns=dev", "No applications", "orders"},
	} {
		t.Run(name, func(t *testing.T) { s.get("/console/services?"+tc.query).is(200, tc.shown).hides(tc.gone) })
	}
	s.get("/console/services", "Accept-Language", "zh-CN").is(200, "应用与服务", "1 个已下线")
	if a := s.get("/console/find?q=paym", "Accept", "application/json"); strings.Count(a.body, `"text":"payments"`) != 1 {
		t.Errorf("the palette does not find the application once: %s", a.body)
	}
	if a := s.get("/"); !strings.Contains(a.body, `data-go="s"`) {
		t.Error("the navigation does not lead to services")
	}
}

func TestOfflineInstancesStayOffline(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80, "weight", "2", "metadata", `{"zone":"east"}`)
	s.register("orders", "10.0.0.2", 80, "clusterName", "HZ")
	of := pageOf("/console/service", serviceParams(ordersKey))
	s.get(of).is(200, "2 instances online.", "10.0.0.1:80 Online DEFAULT just now 2", "10.0.0.2:80 Online HZ just now 1", "Take offline")
	s.get(of+"&cluster=HZ").is(200, "10.0.0.2:80").hides("10.0.0.1:80")
	s.get(of+"&text=ZONE%3Deast").is(200, "10.0.0.1:80").hides("10.0.0.2:80")
	s.get(of+"&state=offline").is(200, "No matching instances")

	form := serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "offline")
	page := s.follow(s.post("/console/service/instances", form)).is(200, "1 instance online, 1 offline.", "10.0.0.1:80 Offline · nacos, ", "Bring online")
	if !strings.Contains(page.body, "10.0.0.1:80 is offline") {
		t.Error("nothing says that it is done")
	}
	for range 10 {
		s.register("orders", "10.0.0.1", 80, "weight", "2")
		if s.visibleInstance(ordersKey, "10.0.0.1") != nil {
			t.Fatal("a registration brings it back")
		}
	}
	s.get(of+"&state=offline").is(200, "10.0.0.1:80").hides("10.0.0.2:80")
	s.undo(page)
	if s.visibleInstance(ordersKey, "10.0.0.1") == nil || s.Naming().State().Override(ordersKey, naming.InstanceID{IP: "10.0.0.1", Port: 80, Cluster: "DEFAULT"}) != nil {
		t.Error("it is not taken back")
	}

	form["row"] = []string{rowOfInstance("10.0.0.1", 80, "DEFAULT"), rowOfInstance("10.0.0.2", 80, "HZ")}
	page = s.follow(s.post("/console/service/instances", form))
	if !strings.Contains(page.body, "2 instances are offline") || s.visibleInstance(ordersKey, "10.0.0.1") != nil || s.visibleInstance(ordersKey, "10.0.0.2") != nil {
		t.Error("several are not taken offline")
	}
	page.is(200, "2 instances offline.")
	form.Set("do", "online")
	s.follow(s.post("/console/service/instances", form))
	if s.visibleInstance(ordersKey, "10.0.0.1") == nil || s.visibleInstance(ordersKey, "10.0.0.2") == nil {
		t.Error("several are not taken online")
	}
	form.Set("do", "nothing")
	s.post("/console/service/instances", form).is(400)
	s.post("/console/service/instances", serviceParams(ordersKey, "row", "ip=&port=x", "do", "offline")).is(400)
	s.post("/console/service/instances", serviceParams(ordersKey, "do", "offline")).is(303)
	s.post("/console/service/instances", url.Values{"csrf": {"x"}}).is(403)
}

func TestInstanceRegisteredOfflineCanBeOverridden(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80, "enabled", "false")
	s.follow(s.post("/console/service/instances", serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "online"))).is(200, "Take offline")
	if s.visibleInstance(ordersKey, "10.0.0.1") == nil {
		t.Error("it is not online")
	}
}

func TestInstanceOverrideIsAppliedAndReverted(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80, "metadata", `{"zone":"east"}`)
	of := serviceParams(ordersKey, "ip", "10.0.0.1", "port", "80", "cluster", "DEFAULT")
	one := pageOf("/console/instance", of)
	s.get(one).is(200, "10.0.0.1:80", "Online, with weight 1. Health not checked.", "Services HTTP heartbeats", "Events", "registered", "by 127.0.0.1", "zone east", "As registered: Online")
	weighted := s.follow(s.editOverride(of, "weight", "0.5")).is(200, "Overridden by nacos", "1 → 0.5", "Reset overrides")
	page := s.follow(s.editOverride(of, "metadata", `{"zone":"west","canary":true,"n":1}`)).is(200, "1 → 0.5", "zone west", "canary true")
	if i := s.visibleInstance(ordersKey, "10.0.0.1"); i.Weight != 0.5 || len(i.Metadata) != 3 {
		t.Errorf("clients see %+v", i)
	}
	s.get(one, "Accept-Language", "zh-CN").is(200, "权重为 0.5", "元数据 3 项", "手动修改")
	second := s.follow(s.editOverride(of, "weight", "")).is(200, "zone west").hides("1 → 0.5")
	s.undo(page)
	s.get(one).is(200, "zone west") // a change can't be undone before a later one
	s.undo(second)
	s.undo(page)
	s.undo(weighted)
	s.get(one).is(200, "Override removed").hides("Reset overrides")
	for name, tc := range map[string]struct{ field, value, says string }{
		"a weight below nothing":   {"weight", "-1", "Enter a weight from 0 to 10,000, such as 2 or 0.5."},
		"a decimal comma":          {"weight", "0,5", "such as 2 or 0.5."},
		"a weight that is no one":  {"weight", "NaN", "Enter a weight"},
		"a weight of a billion":    {"weight", "1e9", "Enter a weight"},
		"metadata that is no JSON": {"metadata", "{x}", "Enter a JSON object"},
		"metadata that is a list":  {"metadata", "[]", "Enter a JSON object"},
		"metadata within metadata": {"metadata", `{"a":{}}`, "Enter a JSON object"},
		"metadata that is long":    {"metadata", `{"a":"` + strings.Repeat("x", 65_536) + `"}`, "Keys and values must not exceed 65,536 characters"},
	} {
		t.Run(name, func(t *testing.T) {
			a := s.editOverride(of, tc.field, tc.value).is(400, tc.says)
			if !strings.Contains(a.body, html.EscapeString(tc.value)) {
				t.Error("what was typed is lost")
			}
		})
	}
	s.get(pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.9.9.9", "port", "80"))).is(404, "no events are recorded")
	s.get(pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.9.9.9", "port", "x"))).is(400)
	s.Naming().HTTP.Deregister(naming.Actor{IP: "10.0.0.1"}, ordersKey, "10.0.0.1", 80)
	s.get(one).is(404, "Removed just now", "removed")
}

func TestDrainButtonDrainsInstance(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	of := serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 80, "DEFAULT"), "do", "drain", "over", "600", "wait", "30")
	page := s.follow(s.post("/console/service/instances", of)).is(200, "Draining, offline in 10 min")
	if i := s.visibleInstance(ordersKey, "10.0.0.1"); i == nil || i.Weight >= 1 || i.Weight <= 0 {
		t.Errorf("clients see %+v", i)
	}
	s.get(pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.0.0.1", "port", "80"))).is(200, "Stop draining")
	s.undo(page)
	if i := s.visibleInstance(ordersKey, "10.0.0.1"); i == nil || i.Weight != 1 {
		t.Errorf("after it was taken back clients see %+v", i)
	}
	of.Set("over", "0")
	of.Set("wait", "0")
	s.follow(s.post("/console/service/instances", of)).is(200, "Drained · nacos", "Bring online")
	of.Set("do", "online")
	s.post("/console/service/instances", of).is(400, "only to a drain")
	of = serviceParams(ordersKey, "row", of.Get("row"), "do", "online")
	s.follow(s.post("/console/service/instances", of)).is(200, "Take offline").hides("Drained ·")
	of.Set("do", "drain")
	of.Set("over", "-1")
	s.post("/console/service/instances", of).is(400, "whole numbers")
}

func TestDrainContinuesAfterWeightChange(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 80)
	id := naming.InstanceID{IP: "10.0.0.1", Port: 80, Cluster: "DEFAULT"}
	of := serviceParams(ordersKey, "ip", id.IP, "port", "80", "cluster", id.Cluster)
	drained := func() bool {
		o := s.Naming().State().Override(ordersKey, id)
		return o != nil && o.Drain != naming.Drain{}
	}
	s.follow(s.editOverride(of, "weight", "5")).is(200)
	s.follow(s.post("/console/service/instances", serviceParams(ordersKey, "row", rowOfInstance(id.IP, id.Port, id.Cluster), "do", "drain", "over", "600", "wait", "0"))).is(200)
	page := s.follow(s.editOverride(of, "weight", "")).is(200)
	if o := s.Naming().State().Override(ordersKey, id); !drained() || o.Weight != nil {
		t.Errorf("over it lies %v", o)
	}
	if s.undo(page); !drained() {
		t.Error("to take back the change of the weight ended the drain")
	}
}

func TestAddAndRemovePersistentInstance(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := naming.Key{Namespace: "public", Group: "g", Name: "mysql"}
	s.get(pageOf("/console/service", serviceParams(k))).is(404, "Service not found", "Create service")
	create := serviceParams(k, "kind", "persistent", "threshold", "0.5", "metadata", `{"team":"data"}`, "selector", "label", "expression", "CONSUMER.label.zone = PROVIDER.label.zone")
	s.follow(s.post("/console/services/new", create)).is(200, "mysql", "No instances", "Persistent", "Add instance")
	s.post("/console/services/new", create).is(409, "This service already exists.")
	s.post("/console/services/new", serviceParams(naming.Key{Namespace: "public", Group: "g", Name: "a b"})).is(400, "Service names: up to 512")
	s.post("/console/services/new", serviceParams(naming.Key{Namespace: "public", Group: "g", Name: "x"}, "threshold", "2", "selector", "label", "expression", "?", "metadata", "x")).is(400, "from 0 to 1", "Invalid expression", "Enter a JSON object")

	add := serviceParams(k, "ip", "10.0.0.1", "port", "3306", "weight", "3", "metadata", `{"role":"primary"}`)
	s.follow(s.post("/console/service/add", add)).is(200, "10.0.0.1:3306 Online just now 3")
	s.post("/console/service/add", serviceParams(k, "ip", "", "port", "99999", "weight", "x")).is(400, "This field is required", "from 0 to 65,535", "from 0 to 10,000")
	of := serviceParams(k, "ip", "10.0.0.1", "port", "3306", "cluster", "DEFAULT")
	s.get(pageOf("/console/instance", of)).is(200, "Persistent", "TCP", "role primary", "nacos", "Remove this instance?")
	service, err := s.Ops().Services.Read(s.Ops().System(), k)
	if err != nil {
		t.Fatal(err)
	}
	s.post("/console/service/delete", serviceParams(k, "shown", service.Version())).is(400).hides("incomplete")
	page := s.follow(s.submit(pageOf("/console/instance", of), "/console/instance/remove")).is(200, "No instances")
	s.undo(page).is(200, "10.0.0.1:3306 Online just now 3")
	if i := s.visibleInstance(k, "10.0.0.1"); i == nil || i.Weight != 3 || i.Ephemeral || len(i.Metadata) != 1 {
		t.Errorf("it came back as %+v", i)
	}
	s.post("/console/instance/remove", serviceParams(k, "ip", "10.9.9.9", "port", "1", "shown", "any")).is(404)
	s.submit(pageOf("/console/instance", of), "/console/instance/remove").is(303)
	s.follow(s.submit(pageOf("/console/service", serviceParams(k)), "/console/service/delete")).is(200)
	s.get(pageOf("/console/service", serviceParams(k))).is(404, "Service not found")
	s.register("orders", "10.0.0.1", 80)
	s.post("/console/service/add", serviceParams(ordersKey, "ip", "10.0.0.1", "port", "3306")).is(400, "This service has ephemeral instances")
}

func TestDeletingProductionServiceRequiresConfirmation(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.namespace("prod", "production")
	k := naming.Key{Namespace: "prod", Group: "g", Name: "orders"}
	s.post("/console/services/new", serviceParams(k)).is(303)
	s.get(pageOf("/console/service", serviceParams(k))).is(200, "Type production to confirm")
	s.post("/console/service/delete", serviceParams(k)).is(400, "Type production to confirm")
	s.submit(pageOf("/console/service", serviceParams(k)), "/console/service/delete", "typed", "production").is(303)
}

func TestServiceAndClusterSettings(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.register("orders", "10.0.0.1", 3306, "ephemeral", "false")
	settings := pageOf("/console/service/settings", serviceParams(ordersKey))
	s.get(settings).is(200, "Protection threshold", "DEFAULT TCP")
	page := s.follow(s.editSettings(ordersKey, "threshold", "1", "metadata", `{"a":"b"}`)).is(200, "Settings by nacos")
	if d := s.Naming().State().Service(ordersKey); d.ProtectThreshold != 1 || d.Ephemeral || len(d.Metadata) != 1 || !strings.Contains(page.body, `value="1"`) {
		t.Errorf("it is described as %+v", d)
	}
	s.editSettings(ordersKey, "threshold", "-0.1").is(400, "from 0 to 1")
	const own = "cluster.DEFAULT."
	mysql := s.editSettings(ordersKey, own+"checker", "MYSQL", own+"user", "probe", own+"password", "secret", own+"command", "SELECT 2")
	s.follow(mysql).is(200, "MySQL")
	s.follow(s.editSettings(ordersKey, own+"command", "SELECT 3"))
	if c := s.Naming().State().Cluster(ordersKey, "DEFAULT"); c.Checker.Password != "secret" || c.Checker.Command != "SELECT 3" || !c.UseInstancePort {
		t.Errorf("it is described as %+v", c)
	}
	if a := s.get(settings); strings.Contains(a.body, "secret") {
		t.Error("the page shows the password")
	}
	const add = "/console/service/cluster"
	s.submit(pageOf(add, serviceParams(ordersKey)), add+"#problem", "cluster", "a_b", "port", "99999").is(400, "from 0 to 65,535")
	s.follow(s.editSettings(ordersKey, own+"checker", "NONE")).is(200, "None: set manually")
	one := pageOf("/console/instance", serviceParams(ordersKey, "ip", "10.0.0.1", "port", "3306"))
	s.get(one).is(200, "Mark unhealthy")
	s.post("/console/service/instances", serviceParams(ordersKey, "row", rowOfInstance("10.0.0.1", 3306, "DEFAULT"), "do", "unhealthy")).is(303)
	s.get(one).is(200, "Unhealthy", "Mark healthy")
	s.get(pageOf("/console/service", serviceParams(ordersKey))).is(200, "Protection is active")
}

// watcher is a naming client that the test controls.
type watcher struct{ owed chan struct{} }

func (w *watcher) Notify() {
	select {
	case w.owed <- struct{}{}:
	default:
	}
}

func TestSubscriberListAndClientPage(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/console/services").is(200)
	s.register("orders", "10.0.0.1", 80)
	n := &watcher{owed: make(chan struct{}, 1)}
	s.connectListener(delivery.Client{ID: "c-1", IP: "10.0.0.7", Remote: "10.0.0.7:5000", App: "shop", SDK: "Nacos-Go-Client:v2.2.7"})
	c := s.Naming().Open(naming.Client{ID: "c-1", IP: "10.0.0.7", Remote: "10.0.0.7:5000", App: "shop", SDK: "Nacos-Go-Client:v2.2.7", ConnectedMs: s.clock.Now().UnixMilli()}, n)
	atEnd(t, func() { c.Close("the test ended") })
	if _, err := c.Subscribe(ordersKey, "DEFAULT"); err != nil {
		t.Fatal(err)
	}
	if err := c.Register(naming.Key{Namespace: "public", Group: "g", Name: "shop"}, naming.Instance{IP: "10.0.0.7", Port: 8080, Weight: 1, Enabled: true, Healthy: true}); err != nil {
		t.Fatal(err)
	}
	subscribers := pageOf("/console/applications/clients", serviceParams(ordersKey))
	s.get(subscribers).is(200, "Callers of orders", "shop 10.0.0.7:5000 Go 2.2.7", "Received").hides("10.0.0.1")
	s.get(subscribers+"&text=SHOP").is(200, "10.0.0.7:5000")
	s.get(subscribers+"&text=nobody").is(200, "No matching clients").hides("10.0.0.7:5000")
	s.register("orders", "10.0.0.2", 80)
	for {
		await.Receive(t, "a push", n.owed)
		if pushes := c.TakePending(nil, 10); len(pushes) > 0 {
			s.get(subscribers).is(200, "1 change not received")
			c.Acked(pushes[0].View)
			break
		}
	}
	s.get(subscribers).is(200, "Received").hides("1 change not")
	s.follow(s.get("/console/client?id=c-1")).is(200, "shop 10.0.0.7:8080", "orders Cluster DEFAULT 2/2 online Received")
	s.follow(s.get("/console/client?id="+url.QueryEscape("10.0.0.1:80#true"))).is(200, "HTTP heartbeats", "orders 10.0.0.1:80")
	s.get(pageOf("/console/service", serviceParams(naming.Key{Namespace: "public", Group: "g", Name: "shop"}))).is(200, "10.0.0.7:8080 Online", "Calls orders 2/2")
	s.get(pageOf("/console/applications/clients", serviceParams(naming.Key{Namespace: "public", Group: "g", Name: "shop"}))).is(200, "No connected clients")
}

func TestServicePagesEscapeClientInput(t *testing.T) {
	t.Parallel()
	race.SkipSequential(t)
	s := signedIn(t)
	const evil = `<img/src=x/onerror=alert(1)>`
	k := naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: evil + `"><script>`}
	s.register(k.Name, evil, 80, "metadata", `{"<img src=x onerror=alert(1)>":"\"><svg/onload=alert(1)>"}`)
	c := s.Naming().Open(naming.Client{ID: `"><script>`, IP: evil, Remote: evil, App: `<img src=x>`, SDK: `"><svg/onload=alert(1)>`}, &watcher{owed: make(chan struct{}, 1)})
	atEnd(t, func() { c.Close("the test ended") })
	if _, err := c.Subscribe(k, ""); err != nil {
		t.Fatal(err)
	}
	paths := []string{"/console/services", "/console/client?id=" + url.QueryEscape(`"><script>`), pageOf("/console/instance", serviceParams(k, "ip", evil, "port", "80"))}
	for _, path := range []string{"/console/service", "/console/applications/clients", "/console/application", "/console/service/settings", "/console/service/add", "/console/service/cluster", "/console/services/new"} {
		paths = append(paths, pageOf(path, serviceParams(k)))
	}
	for _, path := range paths {
		for _, lang := range []string{"en", "zh-CN"} {
			a := s.get(path, "Accept-Language", lang)
			a.is(200).wantNoInjection()
			if strings.Contains(a.body, evil) {
				t.Errorf("%s has it as markup", path)
			}
		}
	}
	for _, trick := range markupPayloads {
		for _, name := range []string{"text", "group", "name", "ip", "port", "cluster", "state", "show", "page", "services", "ns"} {
			q := serviceParams(ordersKey, "ip", "10.0.0.1", "port", "80")
			q.Set(name, trick)
			for _, path := range []string{"/console/services", "/console/service", "/console/applications/clients", "/console/instance", "/console/client"} {
				if slices.Contains([]string{"name", "group", "ns", "ip", "port", "cluster"}, name) || path != "/console/client" {
					s.get(pageOf(path, q)).wantNoInjection()
				}
			}
		}
	}
}
