package console_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/console/page"
)

// readAs reads a configuration of the group g in the default namespace, as an application that doesn't subscribe.
func (s *site) readAs(app, dataID string) {
	s.t.Helper()
	s.newBrowser(s.t).get("/nacos/v1/cs/configs?group=g&dataId="+dataID, "Client-AppName", app).is(200)
}

// storeReads stores the reads of the node, and renews those of running applications.
func (s *site) storeReads() {
	s.t.Helper()
	if err := s.ReadRecorder().Store(s.t.Context(), 0); err != nil {
		s.t.Fatal(err)
	}
	if err := s.ReadRecorder().Renew(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
}

func filePage(tab, dataID string) string {
	return "/console/config" + tab + "?ns=public&group=g&dataId=" + dataID
}

func TestFileKnowsItsReaders(t *testing.T) {
	t.Parallel()
	dir := servertest.InDir(t.TempDir())
	s := signedIn(t, dir)
	for _, name := range []string{"shared.yml", "job.yml", "idle.yml"} {
		s.publish("public", "g", name, "a: 1\n", "alice")
	}
	s.get(filePage("", "idle.yml")).is(200, "No clients").hides("Not read since")
	s.get(filePage("/raw", "idle.yml")).is(200) // a person in the console
	s.connectListener(delivery.Client{ID: "1", IP: "127.0.1.1", App: "billing"})
	s.readAs("billing", "shared.yml")
	s.newBrowser(t).get("/nacos/v2/cs/config?group=g&dataId=job.yml", "Client-AppName", "report").is(200)
	s.newBrowser(t).get("/nacos/v3/client/cs/config?groupName=g&dataId=job.yml").is(200)

	const atStartup, atRestart = "billing read it at startup, and doesn't subscribe.", "billing gets this change when it restarts"
	s.get(filePage("", "shared.yml")).is(200, atStartup).hides("No clients", atRestart)
	s.get(filePage("/clients", "shared.yml")).is(200, "Readers 1 billing Read at startup · today", "No subscribers").hides("No clients")
	s.get(filePage("", "job.yml")).is(200, "Last read today by report, an unnamed client.").hides("No clients")
	s.get("/console/configs?q=shared").is(200, "Read by billing").hides("No clients")
	s.get("/console/configs?q=listener:none").is(200, "shared.yml", "idle.yml")
	row := page.RowID(config.Key{Namespace: "public", Group: "g", DataID: "shared.yml"})
	s.get(page.PathDelete+"?"+url.Values{"ns": {"public"}, "row": {row}}.Encode()).
		is(200, "shared.yml was read in the last 30 days by billing", atRestart).hides("No clients")

	s.publish("public", "g", "shared.yml", "a: 2\n", "alice")
	s.get(filePage("", "shared.yml")).is(200, atStartup, atRestart)
	s.get("/console/application?ns=public&name=billing").is(200, "shared.yml g Read at startup · today", "Waits for a restart")
	s.get("/nacre/v1/outcome?group=g&dataId=shared.yml").is(200, `"readers":["billing"]`)
	s.readAs("billing", "shared.yml")
	s.get(filePage("", "shared.yml")).is(200, atStartup).hides(atRestart)

	s.storeReads()
	s.get("/console/configs?q=read:>30d").is(200, "All reads are recorded only since").hides("idle.yml")
	s.later(40 * 24 * time.Hour)
	s.login()
	s.get(filePage("", "shared.yml")).is(200, atStartup)
	s.get(filePage("", "job.yml")).is(200, "No clients", "Last read 40 days ago by report")
	s.get(filePage("", "idle.yml")).is(200, "No clients", "Not read since ")
	s.get("/console/configs?q=read:>30d").is(200, "2 of 3", "idle.yml", "job.yml").hides("recorded only")
	s.storeReads()
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}

	s = signedIn(t, dir)
	s.later(42 * 24 * time.Hour)
	s.login()
	s.get(filePage("", "shared.yml")).is(200, "Last read 2 days ago by billing.").hides("No clients")
}

// connectSDK opens a connection for configurations, as a Java SDK 2.x does. A process that starts reads its files first. One
// that reconnects, for example after an upgrade of the server, reads nothing.
func (s *site) connectSDK(id, app string, reads ...string) *listener {
	s.t.Helper()
	s.later(time.Second)
	l := s.connectListener(delivery.Client{ID: id, IP: "127.0.1.1", App: app, Labels: map[string]string{"module": "config"}})
	for _, dataID := range reads {
		s.readOn(l, app, dataID)
	}
	s.later(time.Second)
	return l
}

func (s *site) readOn(l *listener, app, dataID string) {
	s.t.Helper()
	s.readAs(app, dataID)
	l.Fetched(config.Key{Namespace: "public", Group: "g", DataID: dataID}, false)
}

func TestWatchWaitsForApplicationsThatStartedBeforeIt(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, name := range []string{"billing.yml", "shared.yml", "idle.yml"} {
		s.publish("public", "g", name, "a: 1\n", "alice")
	}
	own := config.Key{Namespace: "public", Group: "g", DataID: "billing.yml"}
	s.later(time.Hour)
	old := s.connectSDK("1", "billing")
	old.listen(own, "a: 1\n")
	s.connectListener(delivery.Client{ID: "2", IP: "127.0.1.2", App: "gateway", Labels: map[string]string{"module": "naming"}})
	if _, err := s.connectSDK("5", "stock").Listen([]delivery.Watch{{Key: own}}); err != nil { // it starts without a content
		t.Fatal(err)
	}
	s.connectSDK("6", "dashboard").Published()
	quiet := s.connectSDK("7", "report")
	s.storeReads()
	s.publish("public", "g", "billing.yml", "a: 2\n", "alice")
	s.readOn(old, "billing", "billing.yml") // a subscriber fetches a change
	s.later(40 * 24 * time.Hour)
	s.login()
	s.storeReads()

	const search = "/console/configs?q=read:>30d"
	s.readOn(quiet, "report", "billing.yml") // long after it has reconnected
	s.get(search).is(200, "at startup by billing, report are left out")
	quiet.Close()
	s.connectSDK("8", "report", "billing.yml")
	s.get(search).is(200, "may have been read at startup by billing are left out").hides("shared.yml", "idle.yml", "gateway")
	s.get(filePage("", "shared.yml")).is(200, "It may have been read at startup by billing. Restart").hides("Not read since", "No clients")
	s.get("/console/configs?q=shared").is(200, "Clients unknown").hides("No clients")
	s.get("/").is(200, "shared.yml Clients unknown")
	s.get("/nacre/v1/outcome?group=g&dataId=shared.yml").is(200, `"mayHaveReaders":true`)
	s.publish("public", "g", "new.yml", "a: 1\n", "alice")
	s.get("/console/activity?q=new.yml").is(200, "No clients")
	row := page.RowID(config.Key{Namespace: "public", Group: "g", DataID: "shared.yml"})
	s.get(page.PathDelete+"?"+url.Values{"ns": {"public"}, "row": {row}}.Encode()).is(200, "shared.yml may be needed by billing")

	old.Close()
	s.get(search).is(200, "Not all reads are recorded").hides("shared.yml", "idle.yml")
	restarted := s.connectSDK("3", "billing", "shared.yml", "billing.yml")
	s.get(search).is(200, "1 of 4", "idle.yml").hides("left out")
	s.storeReads()
	restarted.Close()
	s.connectSDK("4", "billing")
	s.get(search).is(200, "1 of 4", "idle.yml").hides("left out")
	s.get(filePage("", "idle.yml")).is(200, "Not read since").hides("Restart")
	s.get("/console/configs?q=idle").is(200).hides("Clients unknown")
}

func TestWatchOfClientsOverHTTP(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "idle.yml", "a: 1\n", "alice")
	s.publish("public", "g", "shared.yml", "a: 1\n", "alice")
	s.publish("public", "g", "billing.yml", "a: 1\n", "alice")
	// Like a client that polls, this one has no connection whose first request tells a start.
	s.connectListener(delivery.Client{ID: "1", IP: "127.0.1.1", App: "billing"}).
		listen(config.Key{Namespace: "public", Group: "g", DataID: "billing.yml"}, "a: 1\n")
	missing := config.Key{Namespace: "public", Group: "g", DataID: "gateway.yml"}
	early := s.connectListener(delivery.Client{ID: "2", IP: "127.0.1.2", App: "gateway"})
	early.listen(missing, "")
	s.storeReads()
	s.later(10 * time.Minute)
	s.publish("public", "g", "billing.yml", "a: 2\n", "alice")
	s.readAs("billing", "billing.yml")
	s.get(filePage("", "idle.yml")).is(200, "at startup by billing, gateway.").hides("Not read since")
	s.readAs("billing", "shared.yml")
	early.Close()
	s.connectListener(delivery.Client{ID: "3", IP: "127.0.1.2", App: "gateway"}).listen(missing, "")
	s.get(filePage("", "idle.yml")).is(200, "Not read since", "Nacre can't tell whether gateway read").hides("billing")
}

func TestSecondProcessDoesNotHideAnOlderOne(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.publish("public", "g", "shared.yml", "size: 5\n", "alice")
	first := s.connectSDK("1", "billing", "shared.yml")
	const keys, mayHave = "/console/application?ns=public&name=billing&tab=keys", "a process that started earlier may still run"
	s.get(keys).is(200, "size").hides("restart", "published values")
	s.publish("public", "g", "shared.yml", "size: 9\n", "alice")
	s.get(keys).is(200, "may still use other values from shared.yml", "9 Waits for a restart")

	s.connectSDK("2", "billing", "shared.yml").Close()
	s.storeReads()
	s.get(filePage("", "shared.yml")).is(200, mayHave)
	s.get(keys).is(200, "9 May need a restart")
	first.Close()
	first = s.connectSDK("3", "billing") // it has only reconnected
	second := s.connectSDK("4", "billing", "shared.yml")
	s.storeReads()
	s.get(filePage("/clients", "shared.yml")).is(200, mayHave, "May need a restart")
	s.get("/console/configs").is(200, "May need a restart")

	first.Close()
	s.get(filePage("", "shared.yml")).is(200).hides(mayHave, "restart")
	s.storeReads()
	second.Close()
	s.connectSDK("5", "billing")
	s.get(keys).is(200, "size").hides("restart", "published values")
}

func TestOutcomeNamesEveryWaitingApplication(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	var keys []config.Key
	for i := range 128 {
		keys = append(keys, config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprint(i, ".yml")})
		s.publish("public", "g", keys[i].DataID, "a: 1\n", "alice")
	}
	s.connectSDK("1", "billing", "127.yml")
	s.connectSDK("2", "orders", "0.yml")
	s.connectSDK("3", "stock", "0.yml").listen(keys[0], "a: 1\n")
	for _, k := range keys {
		s.publish("public", "g", k.DataID, "a: 2\n", "alice")
	}
	outcomes, by := s.Ops().Outcomes, s.Ops().System()
	list, err := outcomes.Of(t.Context(), by, [][]ops.Version{slices.Concat(outcomes.Current(by, keys)...)})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := ops.ReaderNames(list[0].Readers), []string{"billing", "orders"}; !slices.Equal(got, want) {
		t.Errorf("readers of the change = %q, want %q", got, want)
	}
	s.get("/console/configs?q=0.yml").is(200, "0/1 received", "Waits for a restart")
	s.get("/console/application?ns=public&name=stock").is(200).hides("Waits for a restart")
	s.get("/console/application?ns=public&name=stock&tab=keys").is(200, "2 0/1 received")
}

func TestSubscriberDoesNotSpeakForReaders(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "shared.yml"}
	s.publish("public", "g", k.DataID, "a: 1\n", "alice")
	s.register("other", "127.0.0.9", 80, "ephemeral", "false")
	old := s.connectSDK("1", "billing", k.DataID)
	subscriber := s.connectSDK("2", "stock", k.DataID)
	subscriber.listen(k, "a: 1\n")
	s.publish("public", "g", k.DataID, "a: 2\n", "alice")
	s.readOn(subscriber, "stock", k.DataID)
	subscriber.listen(k, "a: 2\n")
	green := regexp.MustCompile(`class="[^"]*\bgood\b[^>]*>(\s|<[^>]*>)*1/1`)
	lists := []string{"/console/configs", "/console/activity?kind=change"}
	for _, path := range lists {
		if green.MatchString(s.get(path).is(200, "1/1", "Waits for a restart").body) {
			t.Errorf("%s has a green count, although billing waits for a restart", path)
		}
	}
	s.get(filePage("", k.DataID)).is(200, notStartedNote)

	s.connectSDK("3", "billing", k.DataID)
	s.get(filePage("", k.DataID)).is(200, "billing has read this version").hides(notStartedNote)
	old.Close()
	s.get(filePage("", k.DataID)).is(200).hides(notStartedNote, "restart")
	for _, path := range lists {
		if !green.MatchString(s.get(path).body) {
			t.Errorf("%s has no green count after the restart", path)
		}
	}
}

func TestReaderWithoutANameIsNotKnownToRun(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	k := config.Key{Namespace: "public", Group: "g", DataID: "shared.yml"}
	s.publish("public", "g", k.DataID, "a: 1\n", "alice")
	crashed := s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{SDK: true, IP: "127.0.1.1", Connection: "gone"})
	if _, err := s.Ops().Configs.Serve(crashed, k, canary.Client{}); err != nil {
		t.Fatal(err)
	}
	s.storeReads()
	s.connectSDK("1", "billing").Published()
	s.publish("public", "g", k.DataID, "a: 2\n", "alice")
	s.later(40 * 24 * time.Hour)
	s.login()
	s.get(filePage("/clients", k.DataID)).is(200, "Read by nacos.", "nacos Last read 40 days ago").hides("restart", "at startup", "today")
	s.get("/console/configs").is(200, "Read by nacos").hides("Waits for a restart")
	s.get("/console/configs?q=read:>30d").is(200).hides("shared.yml", "left out")
}

func TestReadersOfAllNodes(t *testing.T) {
	t.Parallel()
	now := &testClock{}
	_, sites := nodes(t, servertest.OnClock(now))
	s := sites[0]
	s.publish("public", "g", "idle.yml", "a: 1\n", "")
	s.publish("public", "g", "shared.yml", "a: 1\n", "")
	for i, app := range []string{"billing", "orders"} {
		sites[i+1].shows("/console/configs", "shared.yml")
		sites[i+1].readAs(app, "shared.yml")
	}
	sites[2].storeReads()
	s.shows(filePage("", "shared.yml"), "by billing, orders.")
	s.shows(filePage("", "idle.yml"), "Not read since")
	now.by.Add(int64(2 * time.Minute))
	s.get("/console/configs?q=read:>1m").is(200, "1 of 2", "idle.yml")
	if err := sites[2].Stop(); err != nil {
		t.Fatal(err)
	}
	s.get(filePage("", "shared.yml")).is(200, "by billing, orders.")
	s.get(filePage("", "idle.yml")).is(200).hides("Not read since")
	s.get("/console/configs?q=read:>1m").is(200, "did not respond").hides("idle.yml")
}

func TestApplicationShowsItsKeys(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	const own = "pool:\n  maxSize: 60\nzone: UTC\nhosts: [a, b]\npassword: first-secret\n"
	s.publish("public", "g", "orders.yml", own, "bob")
	s.publish("public", "g", "common.properties", "pool.max-size=40\nzone=UTC\npassword=other-secret\nlevel=<warn>\n", "alice")
	s.publish("public", "g", "orders-old.yml", "zone: CET\n", "alice")
	s.connectListener(delivery.Client{ID: "1", IP: "127.0.1.1", App: "orders"}).
		listen(config.Key{Namespace: "public", Group: "g", DataID: "orders.yml"}, own)
	orders := s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{App: "orders"})
	common := config.Key{Namespace: "public", Group: "g", DataID: "common.properties"}
	if _, err := s.Ops().Configs.Serve(orders, common, canary.Client{}); err != nil {
		t.Fatal(err)
	}

	s.get("/console/application?ns=public&name=orders").is(200, "Overview Keys", "common.properties g Read at startup")
	const path = "/console/application?ns=public&name=orders&tab=keys"
	shown := s.get(path).is(200, "Set more than once 3", "Set once 2", "UTC Same value", "a, b", "<warn>", "just now · bob")
	shown.hides("first-secret", "other-secret", "CET", "((hidden)) Same value").wantOrder("max-size", "40", "60", "Set once", "hosts")
	s.get(path+"&text=maxsize").is(200, "Set more than once 1").hides("Set once", "UTC")
	s.get(path+"&text=first-secret").is(200, "No matching keys")
	s.member(t, "dev", "public:g:config/orders.yml", "r").get(path).is(200, "Set once 4").hides("common.properties", "level")

	s.publish("public", "g", "orders.yml", strings.Repeat("# a line of a large file\n", 16_000)+"zone: EST\n", "bob")
	s.get(path).is(200, "EST").hides("too large", "hosts")
	s.publish("public", "g", "orders.yml", strings.Repeat("#\n", 20_000)+"zone: EST\n", "bob")
	s.get(path).is(200, "too large together: orders.yml", "level").hides("EST")
}

func TestAlsoSetInKnowsApplicationsThatDoNotRun(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for _, name := range []string{"db.yml", "common.yml", "other.yml"} {
		s.publish("public", "g", name, "size: 1\n", "alice")
	}
	s.readAs("orders", "db.yml")
	s.readAs("orders", "common.yml")
	s.readAs("billing", "other.yml")
	k := config.Key{Namespace: "public", Group: "g", DataID: "db.yml"}
	settings := s.Ops().Configs.Find(s.Ops().System(), k).Published().Settings()
	list, _ := s.Ops().Configs.Overlaps(t.Context(), s.Ops().System(), []config.Key{k}).Of(k, settings, nil)
	if len(list) != 1 || list[0].File.DataID != "common.yml" {
		t.Errorf("overlaps of db.yml = %v, want only common.yml", list)
	}
}
