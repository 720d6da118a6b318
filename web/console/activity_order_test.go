package console_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

var rowTime = regexp.MustCompile(`datetime="([^"]+)"`)

// feedPlayer causes events. Each has a name of its own as its author or service.
type feedPlayer struct {
	*fleet
	isOn, isOffline bool
	// crash is nil while the application is broken.
	crash  func()
	played []playedEvent
}

type playedEvent struct {
	kind, name string
	at         time.Time
}

func (e playedEvent) String() string { return e.name + " (" + e.kind + ")" }

var (
	playedKinds   = []string{"switch", "rewrites", "import", "weight", "offline", "start", "break or undo"}
	playedService = naming.Key{Namespace: "dev", Group: "shop", Name: "mail"}
)

func (p *feedPlayer) play(t *testing.T, kind string) {
	n := len(p.played)
	name := fmt.Sprint("event", n)
	p.played = append(p.played, playedEvent{kind, name, p.clock.Now()})
	override := func(patch naming.Patch) {
		w, err := p.Ops().Services.Change(p.Ops().CallerOf(nil, ops.Origin{Operator: name}), playedService)
		if err == nil {
			err = w.SetOverride(t.Context(), naming.InstanceID{IP: "127.0.4.1", Port: 80}, patch)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	p.later(time.Second)
	switch kind {
	case "switch":
		p.isOn = !p.isOn
		p.publish("dev", "shop", "switch.yml", fmt.Sprint("flag: ", p.isOn), name)
	case "rewrites":
		for i := range 5 {
			p.publish("dev", "shop", "job.yml", fmt.Sprint("run: ", 5*n+i), name)
		}
	case "import":
		p.importFiles(t, "dev", name, 0, 2)
	case "weight":
		override(naming.Patch{Weight: new(float64(n + 2))})
	case "offline":
		override(naming.Patch{Enabled: new(p.isOffline)})
		p.isOffline = !p.isOffline
	case "start":
		p.provide(naming.Key{Namespace: "dev", Group: "shop", Name: name}, "127.0.4.3", true)
	default:
		p.breakOrUndo(name)
	}
	p.pass(time.Minute)
}

func (p *feedPlayer) breakOrUndo(user string) {
	if p.crash == nil {
		p.set("pool: good", user)
		p.crash = p.start("cart")
		p.pass(time.Minute)
		return
	}
	p.set("pool: bad-"+user, user)
	p.later(time.Second)
	p.crash()
	p.crash = nil
}

// feedRowsOf returns the HTML of each row of a page.
func feedRowsOf(a answer) []string {
	body := a.is(200).body
	return rowStart.Split(body[:max(strings.LastIndex(body, "</ol>"), 0)], -1)[1:]
}

// newestTime returns the time of a row, or of its newest step.
func newestTime(t *testing.T, row string) (newest time.Time) {
	for _, m := range rowTime.FindAllStringSubmatch(row, -1) {
		at, err := time.Parse(time.RFC3339, m[1])
		if err != nil {
			t.Fatal(err)
		}
		if at.After(newest) {
			newest = at
		}
	}
	return newest
}

// check reads the feed of the last events, as an open page does and after a reload.
func (p *feedPlayer) check(t *testing.T, events []playedEvent) {
	path := fmt.Sprint("/console/activity?ns=dev&from=", events[0].at.UnixMilli())
	rows := feedRowsOf(p.get(path, "Nacre-Part", "rows"))
	shown := text(strings.Join(rows, "<"))
	if reloaded := text(strings.Join(feedRowsOf(p.get(path)), "<")); reloaded != shown {
		t.Fatalf("%v: the open page has\n%s\nand the reloaded one\n%s", events, shown, reloaded)
	}
	if !slices.IsSortedFunc(rows, func(a, b string) int { return newestTime(t, b).Compare(newestTime(t, a)) }) {
		t.Fatalf("%v: the rows are out of order: %s", events, shown)
	}
	for _, e := range events {
		own := slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return !strings.Contains(row, ">"+e.name+"<") })
		if len(own) != 1 || newestTime(t, own[0]).Before(e.at) {
			t.Fatalf("%v: %s must have one row that isn't older than itself: %s", events, e.name, shown)
		}
	}
}

// allSequences returns a list in which every sequence of `length` kinds occurs: a de Bruijn sequence.
func allSequences(kinds []string, length int) []string {
	list := slices.Repeat(kinds[len(kinds)-1:], length-1)
	seen := make(map[string]bool)
	for {
		last := strings.Join(list[len(list)-length+1:], ",") + ","
		at := slices.IndexFunc(kinds, func(kind string) bool { return !seen[last+kind] })
		if at < 0 {
			return list
		}
		seen[last+kinds[at]] = true
		list = append(list, kinds[at])
	}
}

func TestFeedIsCompleteAndInOrder(t *testing.T) {
	t.Parallel()
	length, sequences := 3, 7*7*7
	if testing.Short() {
		length, sequences = 2, 7*7
	}
	s := signedIn(t)
	s.clock.stop()
	p := feedPlayer{fleet: &fleet{orderApp: orderApp{site: s, recorder: s.Recorder()}}}
	s.provide(playedService, "127.0.4.1", true)
	s.provide(playedService, "127.0.4.2", true)
	p.breakOrUndo("alice")
	p.pass(5 * time.Minute)
	for _, kind := range allSequences(playedKinds, length) {
		p.play(t, kind)
		p.check(t, p.played[max(len(p.played)-4, 0):])
	}
	if len(p.played) != sequences+length-1 {
		t.Fatalf("%d events can't have all %d sequences", len(p.played), sequences)
	}
	var all strings.Builder
	for next := "/console/activity?ns=dev"; next != ""; {
		body := s.get(next).is(200).body
		all.WriteString(body)
		next = first(nextPage, body)
	}
	for _, e := range p.played {
		if !strings.Contains(all.String(), ">"+e.name+"<") {
			t.Errorf("no page has %v", e)
		}
	}
}

func TestRecoveryIsFirstAlthoughItsCauseIsOnAnOlderPage(t *testing.T) {
	t.Parallel()
	p := feedPlayer{fleet: newFleet(t)}
	p.clock.stop()
	p.breakOrUndo("alice")
	p.pass(5 * time.Minute)
	p.breakOrUndo("bob")
	p.pass(time.Minute)
	p.script(t, "dev", "robot", 40)
	p.breakOrUndo("anna")
	p.pass(time.Minute)
	for _, path := range []string{"/console/activity?ns=dev", "/console/activity?ns=dev&wall=1", "/?ns=dev"} {
		rows := feedRowsOf(p.get(path))
		if !strings.Contains(rows[0], "Recovered") || !strings.Contains(rows[1], ">anna<") {
			t.Errorf("%s begins with %s", path, text(rows[0]+rows[1]))
		}
	}
}

func TestFoldingKeepsWarningsAndComments(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	f.clock.stop()
	f.set("rate: 100", "alice")
	f.start("cart") // it fetches no further change
	since := func() string {
		f.later(2 * time.Minute)
		return fmt.Sprint("/console/activity?ns=dev&kind=change&from=", f.clock.Now().UnixMilli()-1000)
	}
	path := since()
	f.set("rate: 10", "bob")
	want := []string{"bob common.yml shop rate 100 → 10 0/1 received"}
	for _, name := range []string{"a", "b", "c", "d"} {
		f.publish("dev", "shop", name, "1", "bob")
		want = slices.Insert(want, 0, "bob "+name+" shop Published No clients")
	}
	f.wantRows(path, want...)

	path = since()
	for i := range 5 {
		f.set(fmt.Sprint("rate: ", i), "robot")
	}
	f.wantRows(path, "robot common.yml 5 changes in 4 s rate 3 → 4 0/1 received")

	path = since()
	for _, name := range []string{"common.yml", "e", "f"} {
		k := config.Key{Namespace: "dev", Group: "shop", DataID: name}
		f.publishAs("anna", config.PublishRequest{Key: k, Content: []byte("rate: 7"), Note: config.Note{Kind: config.NoteImport, Comment: "Release 2"}})
	}
	f.wantRows(path, "anna 3 configurations Imported rate 4 → 7 Release 2 0/1 received")
}

func TestOperationsHaveTheirAuthorAndAudience(t *testing.T) {
	t.Parallel()
	s := teams(t)
	s.clock.stop()
	s.provide(playedService, "127.0.4.1", true)
	s.later(time.Minute)
	path := fmt.Sprint("/console/activity?all=1&from=", s.clock.Now().UnixMilli()-1000)
	viewer := s.member(t, "pay", "dev:pay:*", "r")
	s.post("/console/settings/namespaces", fields("id", "test", "name", "Test")).is(303)
	s.post("/console/settings/namespaces", fields("id", "test", "name", "Refused"))
	for weight, from := range []ops.Origin{{Via: journal.ByV1}, {Via: journal.ByV1, SDK: true}} {
		w, err := s.Ops().Services.Change(s.Ops().CallerOf(s.Users().User(admin), from), playedService)
		if err == nil {
			err = w.SetOverride(t.Context(), naming.InstanceID{IP: "127.0.4.1", Port: 80}, naming.Patch{Weight: new(float64(weight)), Temporary: true})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	s.wantRows(path, "nacos dev mail Weight 1 → 0 127.0.4.1:80", "nacos Test Test Created a namespace",
		"nacos pays Granted a permission dev:pay:* r", "nacos pay Created a user pays")
	viewer.wantRows(path)
}

func TestSilentNodeHidesNoPendingDelivery(t *testing.T) {
	t.Parallel()
	for received, want := range []string{"Unknown · 0/1+ received", "Unknown"} {
		x := ops.Outcome{Phase: ops.PhasePublished, Clients: 1, Received: received, Missing: make([]clusterquery.MissingNode, 1)}
		if got := outcomeview.Describe(&page.Request{Format: page.Format{Words: i18n.All[0]}}, &x).Text(); got != want {
			t.Errorf("the outcome is %q, want %q", got, want)
		}
	}
}
