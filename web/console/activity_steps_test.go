package console_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

var (
	rowStart     = regexp.MustCompile(`<li class="timeline-row`)
	expandedPart = regexp.MustCompile(`(?s)</summary>.*?</details>|<h2.*?</h2>|<time.*?</time>|<nav class="timeline-pager.*`)
	markedRow    = regexp.MustCompile(`(?s)<li class="timeline-row[^"]* marked"(.*?)</summary>`)
)

// wantRows compares the rows of a feed, with their steps, as they read while they are closed. It leaves out the times.
func (b *browser) wantRows(path string, want ...string) {
	b.t.Helper()
	body, _, _ := strings.Cut(b.get(path).is(200).body, "</main>")
	var got []string
	for _, row := range rowStart.Split(expandedPart.ReplaceAllString(body, ""), -1)[1:] {
		got = append(got, text("<"+row))
	}
	if !slices.Equal(got, want) {
		b.t.Errorf("%s has the rows\n%s\nwant\n%s", path, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestFailureUndoAndRecoveryAreNested(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	f.clock.stop() // the rows show seconds
	f.set("timeout: 2", "alice")
	crash := f.start("cart", "orders")
	f.pass(2 * time.Minute)
	f.pass(2 * time.Minute)
	since := fmt.Sprint("/console/activity?ns=dev&from=", f.clock.Now().UnixMilli()-500)
	f.set("timeout: 0", "bob")
	f.later(8 * time.Second)
	crash()
	f.pass(time.Minute)
	const failed = "Failed 2 of 2 instances of cart, orders, 8 s later"
	for _, path := range []string{since, since + "&kind=change"} {
		f.wantRows(path, "bob common.yml shop timeout 2 → 0 Failed "+failed+" Undo change")
	}
	f.script(t, "dev", "robot", 3)
	f.get("/console/activity?ns=dev").is(200, "Failing now cart, orders Received", failed+" Undo change Today")

	f.set("timeout: 2", "anna")
	f.later(3 * time.Minute)
	f.start("cart", "orders")
	f.pass(time.Minute)
	f.pass(time.Minute)
	f.wantRows(since+"&q=app:cart", "bob common.yml shop timeout 2 → 0 Undone Failed 1 of 1 instances of cart, 8 s later anna Undone timeout 0 → 2 2/2 · Not checked Recovered After 4 min")
	f.get("/console/activity?ns=dev").is(200).hides("Failing now")
	f.wantRows(since+"&q=user:anna", "anna common.yml shop timeout 0 → 2 2/2 · Not checked")
}

func TestUndoOfAHarmlessChangeIsARow(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	for i, user := range []string{"alice", "bob", "carol", "dave"} {
		s.publish("public", "g", "a.yml", fmt.Sprint("flag: ", i%2), user)
	}
	s.later(2 * time.Hour)
	s.publish("public", "g", "a.yml", "flag: 0", "erin")
	s.wantRows("/console/activity?ns=public&kind=change",
		"erin a.yml g flag 1 → 0 No clients", "dave a.yml g flag 0 → 1 Undone", "carol a.yml g flag 1 → 0 Undone", "bob a.yml g flag 0 → 1 Undone", "alice a.yml g Published")
}

func TestActionsOnInstancesHaveTheirAuthor(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	const host = "127.0.4.1"
	key := func(name string) naming.Key { return naming.Key{Namespace: "dev", Group: "shop", Name: name} }
	names := []string{"cart", "mail", "orders"}
	for _, name := range names {
		f.provide(key(name), host, true)
		f.provide(key(name), "127.0.4.2", true)
	}
	f.pass(2 * time.Minute)
	f.pass(2 * time.Minute)
	since := fmt.Sprint("/console/activity?ns=dev&from=", f.clock.Now().UnixMilli())
	ctx, services := t.Context(), f.Ops().Services
	as := f.Ops().CallerOf(f.Users().User(admin), ops.Origin{})
	must := func(list []ops.HostInstance, err error) []ops.HostInstance {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		f.pass(3 * time.Minute)
		return list
	}
	must(services.DrainHost(ctx, as, host, ops.HostDrain{}))
	const drained, online = "nacos " + host + " Host drained, 1 instance offline", "nacos " + host + " Host brought online, 1 instance"
	f.wantRows(since, drained)
	f.wantRows(since+"&q=service:mail", drained)
	f.wantRows(since + "&q=user:bob")
	f.member(t, "cart", "dev:shop:naming/cart", "r").wantRows(since, "nacos "+host+" Host drained, 1 instance offline")
	f.get("/nacre/v1/activity?kind=instances").is(200, `"left":1`).hides(admin)

	must(services.UndrainHost(ctx, as, host))
	must(services.DrainHost(ctx, as, host, ops.HostDrain{Ramp: naming.Ramp{Over: 10 * time.Minute}}))
	instances := must(services.UndrainHost(ctx, as, host))
	f.pass(20 * time.Minute)
	f.wantRows(since+"&kind=instances", online, "nacos "+host+" Began to drain 1 instance", online, drained)

	since = fmt.Sprint("/console/activity?ns=dev&from=", f.clock.Now().UnixMilli())
	var all sync.WaitGroup
	for _, x := range instances {
		all.Go(func() {
			w, err := services.Change(as, x.Key)
			if err == nil {
				err = w.SetOverride(ctx, x.ID, naming.Patch{Enabled: new(false)})
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	f.pass(time.Minute)
	f.wantRows(since, "nacos 3 services 1 instance taken offline "+host+":80")
	for _, name := range names {
		f.wantCount(since, name+" "+host+":80", 1)
	}
}

func TestLossAndReturnOfAnInstanceAreOneRow(t *testing.T) {
	t.Parallel()
	f := newFleet(t)
	f.start("search", "search")
	crash := f.start("search")
	f.pass(2 * time.Minute)
	f.pass(2 * time.Minute)
	since := fmt.Sprint("/console/activity?ns=dev&kind=instances&from=", f.clock.Now().UnixMilli())
	crash()
	f.pass(3 * time.Minute)
	f.wantRows(since, "search 1 instance went down healthy: 3 → 2")
	f.start("search")
	f.pass(time.Minute)
	f.wantRows(since, "search lost 1 of 3 instances for 3 min Recovered")
}

func TestKeysAreShortAndAnEntryIsOneChange(t *testing.T) {
	t.Parallel()
	routes := func(names ...string) (content string) {
		for _, name := range names {
			content += fmt.Sprintf("\n  - id: %s\n    uri: lb://%[1]s", name)
		}
		return "spring.gateway.routes:" + content
	}
	s := signedIn(t)
	for i, c := range []struct{ before, after, want string }{
		{routes("a", "c", "d"), routes("a", "b", "c", "d"), "routes 3 → 4 entries"},
		{routes("a", "b", "c"), routes("b"), "routes 3 → 1 entry"},
		{"allow: [/a, /c]", "allow: [/a, /b, /c]", "allow[1] Added /b"},
		{"a.b.shipping.free-above: 50", "a.b.shipping.free-above: 60", "shipping.free-above 50 → 60"},
		{"a.a-very-long-section.maximum-pool-size: 4", "a.a-very-long-section.maximum-pool-size: 5", "maximum-pool-size 4 → 5"},
		{"a.db.url: 1\nb.db.url: 1", "a.db.url: 2\nb.db.url: 3", "a.db.url 1 → 2 b.db.url 1 → 3"},
	} {
		name := fmt.Sprint("file", i, ".yml")
		s.publish("public", "g", name, c.before, "alice")
		s.publish("public", "g", name, c.after, "bob")
		s.later(2 * time.Minute)
		s.wantRows("/console/activity?ns=public&q=user:bob+"+name, "bob "+name+" g "+c.want+" No clients")
	}
}

func TestLinkShowsChangeInsideBurst(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	var atMs []int64
	for i := range 40 {
		s.later(2 * time.Second)
		s.publish("public", "g", "job.yml", fmt.Sprint("run: ", i), "robot")
		x, err := s.Ops().Outcomes.OfLast(t.Context(), s.Ops().System(), config.Key{Namespace: "public", Group: "g", DataID: "job.yml"})
		if err != nil {
			t.Fatal(err)
		}
		atMs = append(atMs, x.Last.AtMs)
	}
	for i := range 40 {
		s.later(2 * time.Second)
		s.publish("public", "g", "other.yml", fmt.Sprint("n: ", i), fmt.Sprint("user", i))
	}
	for _, name := range []string{"around", "at"} {
		a := s.get(fmt.Sprintf("/console/activity?ns=public&%s=%d", name, atMs[20])).is(200, "20 changes in", "Show newest")
		if row := text("<" + first(markedRow, a.body)); !strings.Contains(row, "run 19 → 20") {
			t.Errorf("%s marks %q", name, row)
		}
	}
	link := first(regexp.MustCompile(`class="timeline-line" href="([^"]+)"`), s.get("/?ns=public").body)
	if row := text("<" + first(markedRow, s.get(link).body)); !strings.Contains(row, "n 38 → 39") {
		t.Errorf("the short feed leads to %q", row)
	}
}
