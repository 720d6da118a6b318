package console_test

import (
	"encoding/csv"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// listener is a connected client. It reads and acknowledges changes only when the test calls its methods.
type listener struct {
	*delivery.Session
	t    *testing.T
	owed chan struct{}
}

func (l *listener) Notify() {
	select {
	case l.owed <- struct{}{}:
	default:
	}
}

func (s *site) connectListener(c delivery.Client) *listener {
	c.Transport, c.ConnectedMs = delivery.GRPC, s.clock.Now().UnixMilli()
	l := &listener{t: s.t, owed: make(chan struct{}, 1)}
	l.Session = s.Delivery().Open(c, l)
	atEnd(s.t, l.Close)
	return l
}

// listen subscribes the client to k and reports `content` as its cached version.
func (l *listener) listen(k config.Key, content string) {
	l.t.Helper()
	if _, err := l.Listen([]delivery.Watch{{Key: k, MD5: config.MD5([]byte(content))}}); err != nil {
		l.t.Fatal(err)
	}
}

// awaitPush waits for a push and acknowledges it if ack is true.
func (l *listener) awaitPush(ack bool) {
	l.t.Helper()
	for {
		await.Receive(l.t, "a push", l.owed)
		if p := l.TakePending(nil, 10); len(p) > 0 {
			if ack {
				l.Acked(p[0].Key, p[0].Revision)
			}
			return
		}
	}
}

var appKey = config.Key{Namespace: "public", Group: "g", DataID: "app.yaml"}

const listenersOf = "/console/config/clients?ns=public&group=g&dataId=app.yaml"

// siteWithTwoClients returns a site with two clients that listen to appKey, and the latest revision. The client
// "quick-id" has that revision. The client `slow` has been out of date for 42 s.
func siteWithTwoClients(t *testing.T) (s *site, slow *listener, revision uint64) {
	s = signedIn(t)
	s.clock.stop()
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	quick := s.connectListener(delivery.Client{ID: "quick-id", IP: "10.0.0.1", Remote: "10.0.0.1:5001", App: "orders", SDK: "Nacos-Java-Client:v3.1.0", Labels: map[string]string{"app_zone": "east", "module": "config"}})
	slow = s.connectListener(delivery.Client{ID: "slow-id", IP: "172.16.0.2", Remote: "10.0.0.2:5002", App: "=2+3", SDK: "Nacos-Go-Client:v2.2.7"})
	quick.listen(appKey, "a: 1")
	slow.listen(appKey, "a: 1")
	revision = s.publish("public", "g", "app.yaml", "a: 2", "alice")
	quick.awaitPush(true)
	quick.listen(appKey, "a: 2")
	slow.awaitPush(false)
	s.later(42 * time.Second)
	return s, slow, revision
}

func TestListenersPageShowsSyncState(t *testing.T) {
	t.Parallel()
	s, slow, _ := siteWithTwoClients(t)
	const sentence = "1 of 2 clients has not received it."
	a := s.get(listenersOf).is(200, "Notify 1 client").hides("All 2", "1/2 received")
	a.wantOrder(sentence, "Not received 1", "172.16.0.2 =2+3 Pending for 42 s.",
		"2 in 2 applications", "=2+3 0/1", "orders 1/1 Java 3.1.0 10.0.0.1")
	const tooltip = `title="10.0.0.1:5001 · zone=east · Last push`
	for _, want := range []string{`data-pace="1000"`, `role="status"`, `aria-label="Notify 172.16.0.2"`, tooltip} {
		if !strings.Contains(a.body, want) {
			t.Errorf("the page has no %s", want)
		}
	}
	const quickRow, slowRow = "orders 1/1", "=2+3 0/1"
	for name, tc := range map[string]struct {
		query       string
		shown, gone string
	}{
		"those that lack it": {query: "&state=behind", shown: slowRow, gone: quickRow},
		"those that have it": {query: "&state=inSync", shown: quickRow, gone: slowRow},
		"by application":     {query: "&text=ORD", shown: quickRow, gone: slowRow},
		"by label":           {query: "&text=app_zone%3Deast", shown: quickRow, gone: slowRow},
		"nobody":             {query: "&state=canary", shown: "No matching clients", gone: quickRow},
	} {
		t.Run(name, func(t *testing.T) { s.get(listenersOf+tc.query).is(200, tc.shown, sentence).hides(tc.gone) })
	}
	slow.listen(appKey, "a: 2")
	if a := s.get(listenersOf).is(200, "All 2 received"); !strings.Contains(a.body, `data-pace="3000"`) {
		t.Error("the page is read anew as often as while somebody is behind")
	}
}

func TestClientsTabShowsDurationAfterPublish(t *testing.T) {
	t.Parallel()
	s, slow, revision := siteWithTwoClients(t)
	after := listenersOf + "&published=" + number(revision)
	s.get(after).is(200, "1 of 2 clients has not received it.").hides("A newer revision")
	s.later(-41600 * time.Millisecond)
	if a := s.get(after); !strings.Contains(a.body, `data-pace="300"`) {
		t.Error("the page is not read anew at once")
	}
	s.later(41600 * time.Millisecond)
	slow.listen(appKey, "a: 2")
	s.get(after).is(200, "All 2 received after 42.0 s")
	s.publish("public", "g", "app.yaml", "a: 3", "bob")
	s.get(after).is(200, "2 of 2 clients have not received it.", "A newer revision has been published")
	s.get("/console/config/clients?ns=public&group=g&dataId=nobody&published=1").is(200, "No clients", "Nothing reads it now.")
}

func TestStaleClientsCanBeNotifiedAgain(t *testing.T) {
	t.Parallel()
	s, slow, _ := siteWithTwoClients(t)
	form := url.Values{"ns": {"public"}, "group": {"g"}, "dataId": {"app.yaml"}, "back": {listenersOf + "&state=behind"}}
	select {
	case <-slow.owed: // the server may have retried the push by itself
	default:
	}
	slow.TakePending(nil, 10)
	a := s.post("/console/config/clients/again", form)
	slow.awaitPush(false)
	if at := a.Header.Get("Location"); !strings.HasPrefix(at, "/console/config/clients?") || !strings.Contains(at, "state=behind") {
		t.Errorf("it goes on to %q", at)
	}
	if page := s.follow(a); !strings.Contains(page.body, "Notified 1 client") {
		t.Error("nothing says that it was told")
	}
	form.Set("client", "quick-id")
	if page := s.follow(s.post("/console/config/clients/again", form)); !strings.Contains(page.body, "No clients to notify") {
		t.Error("nothing says that nobody was told")
	}
	s.post("/console/config/clients/again", url.Values{"csrf": {"x"}}).is(http.StatusForbidden)
	s.post("/console/config/clients/again", url.Values{"ns": {"public"}, "group": {"g"}, "dataId": {"a b"}}).is(http.StatusBadRequest)
	s.newBrowser(t).post("/console/config/clients/again", form).is(http.StatusUnauthorized, "Sign in")
}

func TestListenersExportAsCSV(t *testing.T) {
	t.Parallel()
	s, _, revision := siteWithTwoClients(t)
	a := s.get("/console/config/clients.csv?ns=public&group=g&dataId=app.yaml")
	if a.StatusCode != 200 || !strings.HasPrefix(a.Header.Get("Content-Type"), "text/csv") || !strings.Contains(a.Header.Get("Content-Disposition"), "app.yaml-clients.csv") {
		t.Fatalf("%d %v", a.StatusCode, a.Header)
	}
	if !strings.HasPrefix(a.body, "\uFEFF") {
		t.Errorf("the export starts with %.10q, want a byte order mark", a.body)
	}
	rows, err := csv.NewReader(strings.NewReader(a.body)).ReadAll()
	if err != nil || len(rows) != 3 {
		t.Fatalf("%v %v", rows, err)
	}
	if r := rows[1]; r[0] != "slow-id" || r[1] != "10.0.0.2:5002" || r[2] != "172.16.0.2" || r[3] != "'=2+3" || r[8] != "behind" || r[9] != "42" || r[12] != number(revision) {
		t.Errorf("%q", r)
	}
	if r := rows[2]; r[0] != "quick-id" || r[5] != "zone=east" || r[8] != "inSync" || r[10] != r[11] {
		t.Errorf("%q", r)
	}
	if a := s.get("/console/config/clients.csv?ns=public&group=g&dataId=app.yaml&state=inSync"); strings.Contains(a.body, "slow-id") {
		t.Error("the filter does not count")
	}
}

func TestClientListAndDetailPages(t *testing.T) {
	t.Parallel()
	s, slow, _ := siteWithTwoClients(t)
	s.get("/console/applications/clients").is(200, "2 clients connected. 1 has not received a change.", "10.0.0.1:5001", "10.0.0.2:5002", "1 change not received", "Received")
	s.get("/console/applications/clients?state=behind").is(200, "10.0.0.2:5002").hides("10.0.0.1:5001")
	s.get("/console/applications/clients?text=orders").is(200, "10.0.0.1:5001").hides("10.0.0.2:5002")
	s.get("/console/applications/clients?transport=http").is(200, "No matching clients", "Show all")
	s.get("/console/client?id=quick-id").is(200, "orders", "Nacos-Java-Client:v3.1.0", "Labels app_zone=east, module=config", "app.yaml g Revision", "Connected 42 s ago")
	s.get("/console/client?id=slow-id").is(200, "It has not received the last change of app.yaml.", "Pending for 42 s")
	slow.Close()
	s.get("/console/client?id=slow-id").is(404, "Client not connected", "disconnected")
	s.get("/console/client?id=").is(404, "Client not connected")
	empty := signedIn(t)
	empty.get("/console/applications/clients").is(200, "No connected clients", "Connect application")
	empty.get("/console/applications/clients", "Accept-Language", "zh-CN").is(200, "没有已连接的客户端")
}

func TestClientsOfAnApplicationOrHostOmitSimilarNames(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "DEFAULT_GROUP", "a.txt", "a", "alice")
	s.pod("10.0.0.1", "pay", nil, "a.txt")
	s.pod("10.0.0.12", "payroll", nil, "a.txt")
	const link = "/console/applications/clients?app=pay&ns=public"
	if !strings.Contains(s.get("/console/application?ns=public&name=pay").is(200).body, html.EscapeString(link)) {
		t.Errorf("the application has no link to %s", link)
	}
	s.get(link).is(200, "Clients of pay", "1 client connected", "10.0.0.1:1").hides("payroll")
	s.get("/console/applications/clients?ip=10.0.0.1").is(200, "Clients of 10.0.0.1", "1 client connected").hides("payroll")
}

func TestClientSuppliedTextIsEscaped(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	const evil = `<img src=x onerror=alert(1)>`
	c := s.connectListener(delivery.Client{ID: `"><script>`, IP: evil, Remote: "[::1]:7", App: evil, SDK: evil, Tag: evil, Labels: map[string]string{"app_" + evil: evil}})
	c.listen(appKey, "a: 1")
	for _, path := range []string{listenersOf, "/console/applications/clients", "/console/client?id=" + url.QueryEscape(`"><script>`)} {
		if a := s.get(path).is(200, evil); !strings.Contains(a.body, "[::1]:7") || strings.Contains(a.body, "<img src=x") || strings.Contains(a.body, `"><script>`) {
			t.Errorf("%s lacks the socket, or has the text as markup", path)
		}
	}
}

func TestHeartbeatAndUDPClientsHaveListEntryAndPage(t *testing.T) {
	t.Parallel()
	s, _, _ := siteWithTwoClients(t)
	s.register("orders", "10.0.0.1", 80)
	s.register("orders", "10.0.0.9", 81)
	udp := s.Naming().Open(naming.Client{ID: "10.0.0.1:54000#udp", Kind: naming.UDPClient, IP: "10.0.0.1", Port: 54000, Remote: "10.0.0.1:54000", SDK: "Nacos-Java-Client:v1.4.8"}, &watcher{owed: make(chan struct{}, 1)})
	if _, err := udp.Subscribe(ordersKey, ""); err != nil {
		t.Fatal(err)
	}
	quick := s.Naming().Open(naming.Client{ID: "quick-id", IP: "10.0.0.1", Remote: "10.0.0.1:5001"}, nil)
	for _, name := range []string{"a", "b", "c"} {
		if err := quick.Register(naming.Key{Namespace: "public", Group: "g", Name: name}, naming.Instance{IP: "10.0.0.1", Port: 1, Weight: 1}); err != nil {
			t.Fatal(err)
		}
	}
	// The three connections at 10.0.0.1 are one process.
	s.get("/console/applications/clients").is(200, "3 clients connected.", "orders 10.0.0.9:81", "orders zone=east 10.0.0.1:5001 Java 3.1.0 gRPC, HTTP heartbeats, UDP push",
		"public Received", "public Connected").hides("10.0.0.1:54000")
	s.get("/console/applications/clients?transport=beat").is(200, "10.0.0.9:81", "10.0.0.1:80").hides("10.0.0.1:54000").hides("10.0.0.1:5001")
	s.get("/console/applications/clients?transport=udp").is(200, "10.0.0.1:54000", "Java 1.4.8").hides("10.0.0.9:81").hides("10.0.0.2:5002")
	s.get("/console/applications/clients?transport=grpc").is(200, "10.0.0.1:5001", "10.0.0.2:5002").hides("10.0.0.9:81")
	s.get("/console/applications/clients?transport=persistent").is(200, "No matching clients")
	s.get("/console/applications/clients?text=0.9:8").is(200, "10.0.0.9:81").hides("10.0.0.1")
	s.get("/console/applications/clients?state=behind").is(200, "10.0.0.2:5002").hides("10.0.0.9:81").hides("10.0.0.1:5001")
	s.get("/console/applications/clients?sort=address").wantOrder("10.0.0.1:5001", "10.0.0.9:81", "172.16.0.2")
	s.get("/console/applications/clients?sort=-address").wantOrder("172.16.0.2", "10.0.0.9:81", "10.0.0.1:5001")
	s.get("/console/applications/clients?sort=state").wantOrder("1 change not received", "public Connected")
	if a := s.get("/console/applications/clients?sort=name&text=10.0"); !strings.Contains(a.body, `aria-sort="ascending"><a href="/console/applications/clients?all=1&amp;sort=-name&amp;text=10.0"`) || !strings.Contains(a.body, `name="sort" value="name"`) {
		t.Error("the heading doesn't reverse the order, or the filter loses it")
	}
	beats := "/console/client?id=" + url.QueryEscape("10.0.0.1:80#true")
	s.get(beats).is(200, "Instances 10.0.0.1:80 orders", "Last seen", "Other clients at this address", "orders 10.0.0.1:5001", "orders 10.0.0.1:54000").hides("10.0.0.9")
	s.get("/console/client?id="+url.QueryEscape("10.0.0.1:54000#udp")).is(200, "Calls", "orders 2/2 online", "Last seen", "orders 10.0.0.1:80")
	s.get("/console/client?id=quick-id").is(200, "app.yaml", "Instances 10.0.0.1:1 a Instances at this address", "Other clients at this address", "orders 10.0.0.1:80")
	s.get(beats, "Accept-Language", "zh-CN").is(200, "同一地址的其他客户端", "最近活动", "HTTP 心跳")
	s.get("/console/applications/clients", "Accept-Language", "zh-CN").is(200, "3 个客户端已连接", "HTTP 心跳")
	s.get("/console/find?q=54000").is(200, `"text":"10.0.0.1:54000"`)

	// The out-of-date filter also finds a client whose only pending changes are service changes.
	udp.Close("test")
	n := &watcher{owed: make(chan struct{}, 1)}
	quick = s.Naming().Open(naming.Client{ID: "quick-id", IP: "10.0.0.1", Remote: "10.0.0.1:5001"}, n)
	if _, err := quick.Subscribe(ordersKey, ""); err != nil {
		t.Fatal(err)
	}
	s.register("orders", "10.0.0.3", 80)
	await.Receive(t, "a push", n.owed)
	s.get("/console/applications/clients?state=behind").is(200, "10.0.0.1:5001", "10.0.0.2:5002").hides("10.0.0.9:81")
	s.get("/console/applications/clients?state=behind&transport=http").is(200, "No matching clients")
}

func TestClientPaginationSpansConfigAndNamingClients(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "app.yaml", "a: 1", "alice")
	for i := range 60 {
		s.connectListener(delivery.Client{ID: fmt.Sprintf("c%02d", i), IP: "10.0.1.1", App: fmt.Sprintf("app-%02d", i), Remote: fmt.Sprintf("10.0.1.1:%d", 6000+i)})
		s.register("orders", fmt.Sprintf("10.0.2.%d", i), 80)
	}
	first, second := s.get("/console/applications/clients"), s.get("/console/applications/clients?page=2")
	first.is(200, "10.0.1.1:6000", "10.0.1.1:6059", "10.0.2.0:80")
	second.is(200).hides("10.0.1.1:6059")
	for i := range 60 {
		row := fmt.Sprintf(`id="c-10.0.2.%d:80#true"`, i)
		if n := strings.Count(first.body, row) + strings.Count(second.body, row); n != 1 {
			t.Errorf("%s stands there %d times", row, n)
		}
	}
	if n := strings.Count(second.body, `id="c-`); n != 20 {
		t.Errorf("%d rows are on the second page", n)
	}
	s.follow(s.get("/console/client?id="+url.QueryEscape("10.0.2.7:80#true"))).is(200, "10.0.2.7:80").hides("Other clients at this address")
	s.get("/console/client?id=c00").is(200, "Other clients at this address", "Show all")
}

func TestApplicationsAreFoundWithoutSetup(t *testing.T) {
	t.Parallel()
	s, reader, _, shop := members(t)
	reader.get("/console/applications").is(200, "No applications", "Connect application")
	cart, key := config.Key{Namespace: "dev", Group: "shop", DataID: "cart"}, config.Key{Namespace: "secret", Group: "g", DataID: "key"}
	s.publish("dev", "shop", "cart", "x", admin)
	s.publish("secret", "g", "key", "x", admin)
	for _, ip := range []string{"10.0.0.1", "10.0.0.2"} { // two unnamed connections each
		l := s.connectListener(delivery.Client{ID: "config-" + ip, IP: ip, Remote: ip + ":5001", SDK: "Nacos-Python-Client:v2.0.9"})
		l.listen(cart, "x")
		l.listen(key, "x")
		s.connectListener(delivery.Client{ID: ip, IP: ip, Remote: ip + ":5002"})
		s.connection(ip, naming.Key{Namespace: "dev", Group: "g", Name: "sales"}, ip)
	}
	s.connectListener(delivery.Client{ID: "stale", IP: "10.0.0.3", Remote: "10.0.0.3:5001", App: "vault"}).listen(key, "old")

	s.get("/console/applications?all=1").wantOrder("vault 1 client Change not received", "sales 2/2")
	s.get("/console/applications?ns=dev").is(200, "sales 2/2").hides("vault")
	s.get("/console/application?all=1&name=sales").is(200, "cart", "key", "2 instances online", "10.0.0.1:80 Online Development").hides("Python")
	reader.get("/console/applications?all=1").is(200, "sales 2/2").hides("vault", "key")
	reader.get("/console/application?all=1&name=sales").is(200, "cart").hides("key")
	reader.get("/console/application?all=1&name=vault").is(200, "No instances or clients").hides("10.0.0.3")
	shop.get("/console/applications?all=1").is(200, "Unnamed 2 clients").hides("sales") // may not read the service
	shop.get("/console/application?all=1&name=sales").is(200, "No instances or clients that you may view")
	shop.get("/console/config/clients?ns=dev&group=shop&dataId=cart").is(200, "sales").hides("Unnamed", "vault")
}
