package console_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/incidents"
	"github.com/nacre-server/nacre/web/console/page"
)

// orderApp is an application with three instances. They stay connected and registered when they fail, as Spring does.
type orderApp struct {
	*site
	recorder  *incidents.Recorder
	file      config.Key
	service   naming.Key
	listeners []*listener
	instances []naming.InstanceID
	// failing is the number of instances whose health endpoints say DOWN.
	failing atomic.Int32
	crash   func()
}

func startOrderApp(t *testing.T, checked bool) *orderApp {
	s := teams(t)
	a := &orderApp{
		site: s, recorder: s.Recorder(),
		file: config.Key{Namespace: "dev", Group: "shop", DataID: "orders.yml"}, service: naming.Key{Namespace: "dev", Group: "shop", Name: "orders"},
	}
	s.publish("dev", "shop", "orders.yml", "size: 20", "alice")
	provider := s.Naming().Open(naming.Client{ID: "c0", IP: "127.0.0.1", App: "orders"}, nil)
	a.crash = func() { provider.Close("test") }
	var instances []naming.Instance
	for n := range int32(3) {
		endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if n < a.failing.Load() {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		}))
		t.Cleanup(endpoint.Close)
		i := naming.Instance{IP: "127.0.0.1", Port: endpoint.Listener.Addr().(*net.TCPAddr).Port, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true}
		if checked {
			i.Metadata = naming.MetadataOf(map[string]string{health.PathKey: "/health"})
		}
		instances = append(instances, i)
		a.instances = append(a.instances, i.Of())
		l := s.connectListener(delivery.Client{ID: fmt.Sprint("c", n), IP: "127.0.0.1", App: "orders"})
		l.listen(a.file, "size: 20")
		l.listen(config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"}, "port: 2 # dev\n")
		a.listeners = append(a.listeners, l)
	}
	if err := provider.RegisterBatch(a.service, instances); err != nil {
		t.Fatal(err)
	}
	a.pass(70 * time.Second)
	return a
}

// pass lets time pass, and the recorder look before and after.
func (a *orderApp) pass(d time.Duration) {
	a.recorder.Sample()
	a.later(d)
	a.recorder.Sample()
	if err := a.recorder.Store(a.t.Context()); err != nil {
		a.t.Fatal(err)
	}
	a.later(time.Millisecond) // a sample of the same millisecond would count as stored
}

// await samples until a page has all texts, because health checks run in the background.
func (a *orderApp) await(path string, texts ...string) answer {
	a.t.Helper()
	await.Until(a.t, func() error {
		a.recorder.Sample()
		shown := text(a.get(path).body)
		if i := slices.IndexFunc(texts, func(want string) bool { return !strings.Contains(shown, want) }); i >= 0 {
			return fmt.Errorf("%s does not say %q: %s", path, texts[i], shown)
		}
		return nil
	})
	return a.get(path)
}

// awaitHealthy waits until the outcome of the last change is nothing but its count.
func (a *orderApp) awaitHealthy() {
	a.t.Helper()
	await.Until(a.t, func() error {
		a.recorder.Sample()
		x, err := a.Ops().Outcomes.OfLast(a.t.Context(), a.Ops().System(), a.file)
		if shown := text(a.get(fmt.Sprint(page.PathOutcomes, "?ids=", x.Last.NID)).body); shown != "3/3" {
			return fmt.Errorf("the outcome is %q, %v", shown, err)
		}
		return nil
	})
}

// change publishes a content that all clients then fetch, and returns its history row.
func (a *orderApp) change(content, user string) int64 {
	a.later(time.Second)
	a.publish("dev", "shop", "orders.yml", content, user)
	for _, l := range a.listeners {
		l.awaitPush(false)
		l.listen(a.file, content)
	}
	x, err := a.Ops().Outcomes.OfLast(a.t.Context(), a.Ops().System(), a.file)
	if err != nil {
		a.t.Fatal(err)
	}
	a.later(time.Second)
	return x.Last.NID
}

// wantHealthy checks that the pages count the instances that work.
func (a *orderApp) wantHealthy() {
	a.t.Helper()
	want := len(a.instances) - int(a.failing.Load())
	a.await("/console/services?ns=dev", fmt.Sprintf("orders %d/3", want))
	a.get("/?all=1").is(200, fmt.Sprintf("orders %d/3", want))
	sentence := fmt.Sprintf("%d of 3 instances failing.", 3-want)
	if want == 3 {
		sentence = "3 instances online."
	}
	a.get(page.ServiceURL(page.PathService, a.service)).is(200, sentence)
	a.pass(0)
	a.later(time.Minute)
}

func TestOutcomeFollowsBadChangeToRecovery(t *testing.T) {
	t.Parallel()
	a := startOrderApp(t, true)
	a.clock.stop() // the blame depends on the time between the change and the failure
	file, list := page.ConfigURL(a.file, page.TabContent), "/console/configs?ns=dev"
	service, instance := page.ServiceURL(page.PathService, a.service), page.InstanceURL(a.service, a.instances[0])
	a.awaitHealthy()

	// These are no cause: a change that is undone, its undo, a stopped canary, and a publish of the same content.
	bad := a.change("size: 0", "bob")
	a.get(file).is(200, "3/3 received Checking")
	a.publish("dev", "shop", "app.yml", "port: 9\n", "carol")
	a.publish("dev", "shop", "app.yml", "port: 2 # dev\n", "carol")
	a.publish("dev", "shop", "app.yml", "port: 2 # dev\n", "carol")
	a.stoppedCanary(config.Key{Namespace: "dev", Group: "shop", DataID: "app.yml"})
	a.later(time.Second)

	a.failing.Store(3)
	problem := "orders failed health checks on 3 of 3 instances"
	investigate := first(regexp.MustCompile(`href="([^"]+)">Investigate`), a.await(file, "3/3 received Failed "+problem, "Undo change").body)
	a.get(investigate).is(200, "No incident yet", "bob changed orders.yml size 20 → 0 Before 3 instances healthy", "3 failed").hides("Dismiss")
	a.get("/?ns=dev").is(200, "No incident yet bob changed orders.yml", "Undo change")
	a.get("/console/activity?ns=dev").is(200, "Failing now orders Received")
	a.wantHealthy()
	a.pass(time.Second)

	if row := first(regexp.MustCompile(`(?s)>orders\.yml<(.*?)</tr>`), a.get(list).is(200, "Failed").body); strings.Contains(row, "badge-good") {
		t.Errorf("the guilty file is green: %s", row)
	}
	card := first(regexp.MustCompile(`(?s)(<section class="incident.*?</section>)`), a.get(investigate).is(200, "Dismiss", "other changes before it").body)
	if strings.Count(card, "Undo change") != 1 || !strings.Contains(card, page.UndoURL(bad)) {
		t.Errorf("want one button, for change %d: %s", bad, card)
	}
	a.get(service).is(200, "bob changed orders.yml", "Undo change")
	a.get("/console/application?ns=dev&name=orders").is(200, "bob changed orders.yml")
	a.get(instance).is(200, "bob changed orders.yml", "Failed its health check")
	a.get(page.HostURL(first(regexp.MustCompile(`ip=([\d.]+)`), instance))).is(200, "Failing").hides("Online")
	a.get("/?all=1").is(200, "after one change.", "bob changed orders.yml")
	a.member(t, "author", "dev:shop:config/*", "rw").get(file).is(200, "3/3 received Unknown").hides(problem)
	a.member(t, "operator", "dev:shop:naming/*", "r").get(service).is(200, "a change that you may not view").hides("orders.yml")
	line := fmt.Sprint(page.PathOutcomes, "?ids=", bad)
	a.member(t, "other", "prod:*:*", "r").get(line).is(200, "Unknown")

	a.change("size: 20", "anna")
	a.get(line).is(200, "Failed").hides("Undone")
	a.get(file).is(200, "Undone by anna Failed", "3/3 received Unknown").hides("Undo change")
	a.later(3 * time.Minute)
	a.failing.Store(0)
	a.wantHealthy()
	a.pass(time.Minute) // the incident is archived
	a.get(file).is(200, "Undone by anna Recovered after 4 min")
	for _, path := range []string{line, file, investigate, page.ConfigURL(a.file, page.TabHistory), "/console/activity?ns=dev"} {
		if shown := a.get(path).is(200, "Undone"); strings.Contains(shown.body, page.UndoURL(bad)+`"`) {
			t.Errorf("%s offers to undo an undone change", path)
		}
	}
	a.awaitHealthy()
	a.get(instance).is(200, "Passed its health check again", "Failed its health check").hides("Likely cause")
}

func (a *orderApp) stoppedCanary(k config.Key) {
	rule := &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.9")}
	a.publishAs("dave", config.PublishRequest{Key: k, Content: []byte("port: 0\n"), Gray: rule})
	if _, err := a.Ops().Configs.Write(a.t.Context(), a.Ops().System(), ops.Removal(k, rule.Name, config.Note{})); err != nil {
		a.t.Fatal(err)
	}
}

func TestOneFailingInstanceIsShownWithoutIncident(t *testing.T) {
	t.Parallel()
	a := startOrderApp(t, true)
	file := page.ConfigURL(a.file, page.TabContent)
	a.awaitHealthy()
	a.change("size: 1", "bob")
	a.failing.Store(1)
	a.await(file, "Failed orders failed health checks on 1 of 3 instances")
	a.wantHealthy()
	a.get("/console/services?ns=dev").is(200).hides("Open incident")
}

func TestOutcomeClaimsNoCheckAndNoCause(t *testing.T) {
	t.Parallel()
	a := startOrderApp(t, false)
	file := page.ConfigURL(a.file, page.TabContent)
	a.change("size: 21", "bob")
	a.pass(20 * time.Minute)
	a.get(file).is(200, "ago. 3/3 received Not checked")
	a.crash()
	a.pass(time.Minute)
	a.get(file).is(200, "3/3 received Unknown").hides("Undo change", "Failed", "Not checked")
	a.get(page.ApplicationIn("dev", "orders")).is(200, "Unknown for app.yml, orders.yml: An application that uses this configuration is failing")
	shown := a.get("/?ns=dev")
	a.get(first(cardTitles, shown.body)).is(200, "No likely cause", "lost 3 of 3 instances Last change: orders.yml")
}

func TestOutcomeNamesPromotion(t *testing.T) {
	t.Parallel()
	s := teams(t)
	for _, names := range [][2]config.Key{
		{{Namespace: "dev", Group: "g", DataID: "a.yml"}, {Namespace: "prod", Group: "g", DataID: "a.yml"}},
		{{Namespace: "dev", Group: "g", DataID: "b-dev.yml"}, {Namespace: "prod", Group: "g", DataID: "b-prod.yml"}},
	} {
		k := names[0]
		s.publish(k.Namespace, k.Group, k.DataID, "a: 1", "alice")
		x, err := s.Ops().Outcomes.OfLast(t.Context(), s.Ops().System(), k)
		if err != nil {
			t.Fatal(err)
		}
		origin := config.Origin{Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Revision: x.Last.Revision, Change: x.Last.NID}
		s.publishAs("bob", config.PublishRequest{Key: names[1], Content: []byte("a: 1"), Note: config.Note{Origin: origin}})
		s.get(page.ConfigURL(k, page.TabContent)).is(200, "No clients Promoted to prod")
		s.member(t, "user"+k.DataID[:1], "dev:*:*", "r").get(page.ConfigURL(k, page.TabHistory)).is(200).hides("Promoted")
		s.publish(k.Namespace, k.Group, k.DataID, "a: 2", "alice")
		s.get(page.ConfigURL(k, page.TabContent)).is(200).hides("Promoted to")
		s.get(page.ConfigURL(k, page.TabHistory)).is(200, "Changed again · Promoted to prod")
	}
}

const (
	startedNote    = "An instance has started with this content."
	notStartedNote = "No running instance has started with this change yet"
)

// startProcess connects a client that reads a configuration before it subscribes, as a new process does.
func (s *site) startProcess(ip string, k config.Key, content string) *listener {
	l := s.connectListener(delivery.Client{ID: ip, IP: ip, App: "orders"})
	c := canary.Client{IP: ip}
	l.Fetched(k, s.Configs().Item(k).Match(c) != nil)
	l.listen(k, content)
	return l
}

func TestOutcomeSaysWhetherAProcessHasStarted(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	publish := func(content string, gray *config.GrayTarget) {
		s.later(time.Second)
		s.publishAs("alice", config.PublishRequest{Key: k, Content: []byte(content), Gray: gray})
		s.later(time.Second)
	}
	want := func(when string, start ops.ChangeStart) {
		t.Helper()
		var x apitypes.Outcome
		if err := json.Unmarshal([]byte(s.get("/nacre/v1/outcome?group=g&dataId=a").body), &x); err != nil || x.Start != string(start) {
			t.Errorf("%s: %+v, %v, want %q", when, x, err, start)
		}
		long := text(s.get(fmt.Sprint(page.PathOutcomes, "?long=1&ids=", x.Change)).body)
		if strings.Contains(long, startedNote) != (start == ops.StartSeen) || strings.Contains(long, notStartedNote) != (start == ops.StartNotYet) {
			t.Errorf("%s, the page says: %s", when, long)
		}
		s.get(fmt.Sprint(page.PathOutcomes, "?ids=", x.Change)).is(200).hides("has started")
	}
	s.register("other", "127.0.0.9", 80, "ephemeral", "false")
	publish("1", nil)
	want("without clients", "")
	old := s.startProcess("127.0.0.1", k, "1")
	want("after a start", ops.StartSeen)
	late := s.connectListener(delivery.Client{ID: "late", IP: "127.0.0.2"})

	publish("2", nil)
	old.Fetched(k, false)
	old.listen(k, "2")
	want("after a refresh", ops.StartNotYet)
	s.get(page.ConfigURL(k, page.TabContent)).is(200, notStartedNote)
	late.Fetched(k, false)
	late.listen(k, "2")
	want("after a first read on an old connection", ops.StartNotYet)
	late.Close()
	failed := s.connectListener(delivery.Client{ID: "failed", IP: "127.0.0.3"})
	failed.Fetched(k, false)
	failed.Close()
	want("after a start that failed", ops.StartNotYet)
	moved := s.connectListener(delivery.Client{ID: "moved", IP: "127.0.0.4"})
	moved.listen(k, "1")
	moved.Fetched(k, false)
	moved.listen(k, "2")
	want("after a reconnect", ops.StartUnknown)

	publish("1", nil)
	want("after going back to the content of a start", ops.StartSeen)

	publish("3", &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.1,127.0.0.5")})
	s.startProcess("127.0.0.6", k, "1")
	want("after a start outside of the canary", ops.StartNotYet)
	s.startProcess("127.0.0.5", k, "3")
	want("after a start with the canary", ops.StartSeen)
	s.later(time.Second)
	if _, err := s.Ops().Configs.Promote(t.Context(), s.Ops().System(), ops.CanaryPromotion{Key: k, Gray: canary.GrayBeta}); err != nil {
		t.Fatal(err)
	}
	want("after the canary was published", ops.StartSeen)
}

func TestFailedStartNamesChangesSinceLastGoodStart(t *testing.T) {
	t.Parallel()
	a := startOrderApp(t, false)
	a.change("size: 21", "alice")
	a.pass(time.Hour)
	crash := a.provide(a.service, "127.0.0.2", true) // the last good start
	a.pass(time.Hour)
	bad := a.change("size: 0", "bob")
	a.pass(24 * time.Hour)
	last := a.change("size: 0\nlog: debug", "carol")
	a.pass(48 * time.Hour)
	a.pass(time.Minute)

	crash()
	a.crash()
	for range 6 {
		l := a.connectListener(delivery.Client{ID: "new", IP: "127.0.0.3", App: "orders"})
		l.Fetched(a.file, false)
		l.Close()
		a.pass(10 * time.Second)
	}
	open, _, err := a.Ops().Activity.OpenIncidents(t.Context(), a.Ops().System(), "", 1)
	if err != nil || len(open) != 1 {
		t.Fatalf("%+v, %v", open, err)
	}
	related, err := a.Ops().Activity.Related(t.Context(), a.Ops().System(), &open[0].Incident)
	if err != nil || len(related) != 2 || related[0].NID != last || related[1].NID != bad {
		t.Errorf("the incident %+v names %+v, %v", open[0], related, err)
	}
	if i := open[0]; i.Blame != nil || len(i.Suspects) != 2 || i.Suspects[0].NID != last || i.Suspects[1].NID != bad {
		t.Errorf("the likely cause is %+v and the suspects are %+v, want only the suspects %d and %d", i.Blame, i.Suspects, last, bad)
	}
}

func TestOutcomeIsTheSameOnAllNodes(t *testing.T) {
	t.Parallel()
	c, sites := nodes(t)
	leader := c.Leader()
	first, other := sites[leader], sites[(leader+1)%3]
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	file := page.ConfigURL(k, page.TabContent)
	first.publish("public", "g", "a", "content", "alice")
	for i, s := range sites {
		s.shows(file, "Published")
		s.connectListener(delivery.Client{ID: fmt.Sprint("c", i), IP: "127.0.0.1"}).listen(k, "content")
	}
	first.register("other", "127.0.0.9", 80, "ephemeral", "false")
	for _, s := range sites {
		s.shows(file, "3/3 received Not checked")
		s.get(file).hides("has started with")
	}
	first.startProcess("127.0.0.2", k, "content")
	other.shows(file, startedNote)

	ended := first.endTwoChanges()
	wantEnded := func(s *site) {
		t.Helper()
		for line, want := range ended {
			s.shows(line, want)
		}
	}
	for _, s := range sites {
		wantEnded(s)
	}

	if err := first.Stop(); err != nil {
		t.Fatal(err)
	}
	await.Until(t, func() error { // until the others have removed it from their queries
		shown := text(other.get(file).body)
		if !strings.Contains(shown, ". Unknown") && !strings.Contains(shown, "2/2 received") {
			return fmt.Errorf("a node is gone, but the page says: %s", shown)
		}
		return nil
	})
	wantEnded(sites[c.Leader()])

	restarted := &site{Server: c.Restart(leader), clock: &testClock{}}
	c.List()
	c.WaitReady()
	restarted.browser = restarted.newBrowser(t)
	restarted.login()
	wantEnded(restarted)
	restarted.connectListener(delivery.Client{ID: "back", IP: "127.0.0.2"}).listen(k, "content")
	restarted.shows(file, "3/3 received")
	restarted.get(file).hides("has started with")
}

func TestCountNamesClientsOnALaterCanary(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.publish("public", "g", "a", "1", "alice")
	s.startProcess("127.0.0.3", k, "1")
	s.startProcess("127.0.0.4", k, "1")
	x, err := s.Ops().Outcomes.OfLast(t.Context(), s.Ops().System(), k)
	if err != nil {
		t.Fatal(err)
	}
	for ips, want := range map[string]string{"127.0.0.3": "1/1 · 1 on a canary", "127.0.0.3,127.0.0.4": "2 on a canary"} {
		var ch ops.Change
		ch.Key, ch.Content = k, []byte("2")
		ch.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule(ips)}
		if _, err := s.Ops().Configs.Write(t.Context(), s.Ops().System(), ch); err != nil {
			t.Fatal(err)
		}
		if line := text(s.get(fmt.Sprint(page.PathOutcomes, "?ids=", x.Last.NID)).body); !strings.HasPrefix(line, want) {
			t.Errorf("%s, want %s", line, want)
		}
	}
}

// endTwoChanges undoes one change and rolls another back. It returns the addresses of their outcomes with their texts.
func (s *site) endTwoChanges() map[string]string {
	k := config.Key{Namespace: "public", Group: "g", DataID: "b"}
	ctx, o := s.t.Context(), s.Ops()
	as := o.CallerOf(s.Users().User(admin), ops.Origin{})
	must := func(_ any, err error) {
		s.t.Helper()
		if err != nil {
			s.t.Fatal(err)
		}
	}
	lastLine := func() string {
		x, err := o.Outcomes.OfLast(ctx, as, k)
		must(x, err)
		return fmt.Sprint(page.PathOutcomes, "?ids=", x.Last.NID)
	}
	s.publish("public", "g", "b", "1", "alice")
	s.publish("public", "g", "b", "2", "bob")
	undone := lastLine()
	s.publish("public", "g", "b", "1", "anna")

	for _, ip := range []string{"127.0.0.3", "127.0.0.4"} {
		s.startProcess(ip, k, "1")
	}
	ch := ops.Change{Rollout: rollout.DefaultPlan()}
	ch.Key, ch.Content = k, []byte("3")
	must(o.Configs.Write(ctx, as, ch))
	rolledBack := lastLine()
	must(o.Configs.Write(ctx, as, ops.Removal(k, s.Configs().Item(k).Grays[0].Name, config.Note{})))
	return map[string]string{undone + "&long=1": "Undone by anna", rolledBack + "&long=1": "Rolled back by " + admin, rolledBack: "Rolled back"}
}

// The allocations stand in for the time, which depends on the machine. It is not parallel, because it counts those of the process.
func TestOutcomesCostNothingPerIncidentAndRow(t *testing.T) {
	const services, rows = 1000, 50
	s := signedIn(t)
	a := &orderApp{site: s, recorder: s.Recorder()}
	keys := make([]config.Key, rows)
	for i := range keys {
		keys[i] = config.Key{Namespace: "public", Group: "g", DataID: fmt.Sprint("file", i)}
		s.publish("public", "g", keys[i].DataID, "1", "alice")
	}
	var crashes []func()
	for i := range services {
		ip, name := fmt.Sprintf("127.1.%d.%d", i/250, 1+i%250), fmt.Sprint("app", i)
		l := s.connectListener(delivery.Client{ID: name, IP: ip, App: name})
		l.listen(keys[0], "1")
		l.listen(keys[i%rows], "1")
		crashes = append(crashes, s.provide(naming.Key{Namespace: "public", Group: "g", Name: name}, ip, true))
	}
	a.pass(70 * time.Second)
	s.publish("public", "g", keys[rows-1].DataID, "2", "bob")
	for _, crash := range crashes {
		crash()
	}
	a.pass(time.Minute)
	if _, open, _ := s.Ops().Activity.OpenIncidents(t.Context(), s.Ops().System(), "", 0); open != services {
		t.Fatalf("%d open incidents, want %d", open, services)
	}
	s.wantCheapPages()
	began := time.Now()
	allocations := testing.AllocsPerRun(20, func() {
		list, err := s.Ops().Outcomes.Of(t.Context(), s.Ops().System(), s.Ops().Outcomes.Current(s.Ops().System(), keys))
		if err != nil || list[rows-1].SuspectOf == nil { // services without the file have vanished too
			t.Fatalf("%+v, %v", list[rows-1], err)
		}
	})
	t.Logf("%.0f allocations and %v per page", allocations, time.Since(began)/21)
	if allocations > 10*(services+rows) {
		t.Errorf("%.0f allocations for %d rows and %d incidents", allocations, rows, services)
	}
}

// wantCheapPages limits the memory that pages allocate with 1,000 applications and incidents, because garbage collection
// takes most of their time. It takes the lowest of some tries, as background tasks allocate, too.
func (s *site) wantCheapPages() {
	if race.Enabled(s.t) {
		return
	}
	for path, limitMiB := range map[string]uint64{
		"/?all=1": 12, "/console/activity?all=1": 10, "/console/applications?all=1": 8, "/console/application?all=1&name=app7": 12, "/console/find?q=app12": 4,
	} {
		lowest := ^uint64(0)
		for range 3 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			s.get(path).is(200)
			runtime.ReadMemStats(&after)
			lowest = min(lowest, (after.TotalAlloc-before.TotalAlloc)>>10)
		}
		s.t.Logf("%s allocates %d KiB", path, lowest)
		if lowest > limitMiB<<10 {
			s.t.Errorf("%s allocates %d KiB, the limit is %d MiB", path, lowest, limitMiB)
		}
	}
}
