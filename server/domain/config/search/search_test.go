package search

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const nowMs = 1_800_000_000_000

// fixture is a config.State with its index.
type fixture struct {
	*config.State
	index *Index
}

func newFixture() *fixture {
	h := &fixture{State: config.NewState(nil)}
	h.index = New(Source{Get: h.Get, Each: h.Each})
	return h
}

// put stores an entry and notifies the index, like a publish.
func (h *fixture) put(e config.Entry) {
	before := h.Get(e.Key)
	h.LoadEntry(&e)
	h.index.Changed(e.Key, before, h.Get(e.Key))
}

func (h *fixture) gray(g config.Gray) {
	before := h.Get(g.Key)
	h.LoadGray(&g)
	h.index.Changed(g.Key, before, h.Get(g.Key))
}

// remove deletes a key without a command, by replacing the state.
func (h *fixture) remove(k config.Key) {
	without := config.NewState(nil)
	h.Each(func(o config.Key, it *config.Item) bool {
		if o != k {
			if it.Formal != nil {
				without.LoadEntry(it.Formal)
			}
			for _, g := range it.Grays {
				without.LoadGray(g)
			}
		}
		return true
	})
	before := h.Get(k)
	h.Replace(without)
	h.index.Changed(k, before, h.Get(k))
}

func key(text string) config.Key {
	p := strings.Split(text, "/")
	return config.Key{Namespace: p[0], Group: p[1], DataID: p[2]}
}

func entry(k, content string) config.Entry {
	return config.Entry{Key: key(k), Content: []byte(content), MD5: config.MD5([]byte(content)), Attributes: config.Attributes{Type: "text"}, ModifiedMs: nowMs}
}

func shopFixture() *fixture {
	h := newFixture()
	desc := "Of the till, with ÄPFEL"
	for _, e := range []config.Entry{
		{Key: key("dev/order/app.yaml"), Attributes: config.Attributes{Type: "yaml", AppName: "shop", Tags: []string{"web", "EU"}}, SrcUser: "alice", ModifiedMs: nowMs - 3600_000,
			Content: []byte("spring:\n  redis:\n    host: Cache.Example\n    ports:\n      - 6379\n      - 6380\n")},
		{Key: key("dev/order/db.properties"), Attributes: config.Attributes{Type: "properties", AppName: "shop"}, SrcUser: "bob", ModifiedMs: nowMs - 8*24*3600_000,
			Content: []byte("# pools\ndb.pool.max=20\ndb.url = jdbc:mysql://h/x\n")},
		{Key: key("dev/pay/till.json"), Attributes: config.Attributes{Type: "json", Desc: &desc, Tags: []string{"web"}}, SrcUser: "alice", ModifiedMs: nowMs - 10,
			Content: []byte(`{"pay": {"limits": [1, {"max": 20}]}, "名": "配置中心"}`)},
		{Key: key("prod/order/app.yaml"), Attributes: config.Attributes{Type: "yaml", AppName: "shop"}, ModifiedMs: nowMs - 3600_000, Content: []byte("a: 1\n")},
		{Key: key("public/DEFAULT_GROUP/readme"), Attributes: config.Attributes{Type: "text"}, ModifiedMs: nowMs, Content: []byte("say \"redis\" twice\nREDIS\n")},
	} {
		e.MD5 = config.MD5(e.Content)
		h.put(e)
	}
	h.gray(config.Gray{Key: key("dev/pay/till.json"), Name: "beta", Content: []byte("{\"only\": \"variant\"}"), MD5: "x", SrcUser: "carol", ModifiedMs: nowMs})
	h.gray(config.Gray{Key: key("prod/pay/none.yaml"), Name: "beta", Content: []byte("x: lonely"), MD5: "y", SrcUser: "carol", ModifiedMs: nowMs})
	return h
}

func find(t *testing.T, h *fixture, text string) Result {
	t.Helper()
	q, err := Parse(text, nowMs)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	r, err := h.index.Find(t.Context(), q, 1, 100)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if r.Total != len(r.Items) {
		t.Errorf("%s: total %d, but %d on the page", text, r.Total, len(r.Items))
	}
	return r
}

func names(r Result) string {
	var out []string
	for _, row := range r.Items {
		out = append(out, row.Key.String())
	}
	return strings.Join(out, " ")
}

func TestFindByQuery(t *testing.T) {
	h := shopFixture()
	const (
		app, db, till, prod, none, readme = "dev/order/app.yaml", "dev/order/db.properties", "dev/pay/till.json", "prod/order/app.yaml", "prod/pay/none.yaml", "public/DEFAULT_GROUP/readme"
	)
	all := strings.Join([]string{app, db, till, prod, none, readme}, " ")
	for _, c := range []struct{ name, text, want string }{
		{"empty query finds all in order", "", all},
		{"a word in a content, in any case", "redis", app + " " + readme},
		{"in a dataId", "APP.", app + " " + prod},
		{"in a group", "default_", readme},
		{"non-ASCII in a description", "äpfel", till},
		{"Chinese", "配置", till},
		{"in a canary", "variant", till},
		{"in a canary without a formal version", "lonely", none},
		{"all words must match", "redis twice", readme},
		{"quoted phrase", `"say \"redis\""`, readme},
		{"a path in YAML", "spring.redis.host", app},
		{"a part of a path in YAML", "ring.REDIS.ho", app},
		{"a path with an index in YAML", "redis.ports[1]", app},
		{"a path in JSON", "pay.limits[1].max", till},
		{"unknown path", "spring.host", ""},
		{"a path in properties", "db.pool.max", db},
		{"a word with a colon", "jdbc:mysql", db},
		{"a namespace", "ns:DEV", app + " " + db + " " + till},
		{"two namespaces", "ns:prod ns:public", prod + " " + none + " " + readme},
		{"not a namespace", "-ns:dev -ns:public", prod + " " + none},
		{"a group by a part", "group:ord", app + " " + db + " " + prod},
		{"not a group", "-group:ORD", till + " " + none + " " + readme},
		{"a type", "type:YAML", app + " " + prod},
		{"two types", "type:json type:properties", db + " " + till},
		{"a tag, whole", "tag:eu", app},
		{"not a part of a tag", "tag:we", ""},
		{"not a tag", "tag:web -tag:eu", till},
		{"an application", "app:SHO", app + " " + db + " " + prod},
		{"last author", "by:alice", app},
		{"last author of a canary", "by:carol", till + " " + none},
		{"a key", "key:redis.host", app},
		{"parent key", "key:spring.redis", app},
		{"a key in properties", "key:POOL", db},
		{"a key is not a value", "key:20", ""},
		{"a value", "value:20", db + " " + till},
		{"a value with a key", "key:limits value:20", till},
		{"a value of another key", "key:host value:6379", ""},
		{"a value with spaces", `value:"say "`, ""},
		{"changed recently", "changed:<2h", app + " " + till + " " + prod + " " + none + " " + readme},
		{"changed within hours and minutes", "changed:<1h59m", app + " " + till + " " + prod + " " + none + " " + readme},
		{"changed long ago", "changed:>1w", db},
		{"changed without a sign", "changed:1m", till + " " + none + " " + readme},
		{"without a word", "ns:dev -redis", db + " " + till},
		{"all at once", "ns:dev type:yaml by:ali key:host cache", app},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := names(find(t, h, c.text)); got != c.want {
				t.Errorf("%s finds\n%s, not\n%s", c.text, got, c.want)
			}
		})
	}
}

func withoutMatch(h Hit) Hit {
	h.ContentMatch = ContentMatch{}
	return h
}

func TestHitsReportPositions(t *testing.T) {
	h := shopFixture()
	h.put(entry("dev/x/long", strings.Repeat("a", 500)+" needle "+strings.Repeat("b", 500)))
	for _, c := range []struct {
		text string
		want Hit
	}{
		{"till", Hit{Field: FieldDataID, Text: "till.json", From: 0, To: 4}},
		{"default_", Hit{Field: FieldGroup, Text: "DEFAULT_GROUP", From: 0, To: 8}},
		{"äpfel", Hit{Field: FieldDesc, Text: "Of the till, with ÄPFEL", From: 18, To: 24}},
		{"cache.", Hit{Field: FieldContent, Line: 3, Path: "spring.redis.host", Text: "host: Cache.Example", From: 6, To: 12}},
		{"spring.redis.host", Hit{Field: FieldContent, Line: 3, Path: "spring.redis.host", Text: "host: Cache.Example", To: 4}},
		{"6380", Hit{Field: FieldContent, Line: 6, Path: "spring.redis.ports[1]", Text: "- 6380", From: 2, To: 6}},
		{"key:redis.host", Hit{Field: FieldContent, Line: 3, Path: "spring.redis.host", Text: "host: Cache.Example", To: 4}},
		{"key:host value:EXAMPLE", Hit{Field: FieldContent, Line: 3, Path: "spring.redis.host", Text: "host: Cache.Example", From: 12, To: 19}},
		{"variant", Hit{Field: FieldContent, Gray: "beta", Line: 1, Path: "only", Text: `{"only": "variant"}`, From: 10, To: 17}},
		{"needle", Hit{Field: FieldContent, Line: 1, Text: strings.Repeat("a", 49) + " needle " + strings.Repeat("b", 143), From: 50, To: 56}},
	} {
		r := find(t, h, c.text)
		if len(r.Items) != 1 || len(r.Items[0].Hits) != 1 {
			t.Errorf("%s: %+v", c.text, r.Items)
		} else if got := withoutMatch(r.Items[0].Hits[0]); got != c.want {
			t.Errorf("%s is at\n%+v, not\n%+v", c.text, got, c.want)
		}
	}
	if r := find(t, h, "redis twice"); len(r.Items[0].Hits) != 2 {
		t.Errorf("two words have the hits %+v", r.Items[0].Hits)
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		`"open`:                   "missing quotation mark",
		`"a"b`:                    "missing space",
		`a ""`:                    "empty quotation marks",
		"group:":                  "missing value after group:, as in group:word",
		"ns: dev":                 "missing value after ns:",
		"grup:x":                  "did you mean group:?",
		"tags:x":                  "did you mean tag:?",
		"namespace:x":             "did you mean ns:?",
		"changed:soon":            "changed:<7d (within seven days)",
		"changed:<<7d":            "invalid changed:",
		"changed:0d":              "invalid changed:",
		"changed:99999999h":       "invalid changed:",
		"key:a key:b":             "key: must not be repeated",
		"-key:a":                  "cannot be excluded",
		"\xff":                    "must be UTF-8",
		"a\x00b":                  "NUL",
		strings.Repeat("a ", 33):  "more than 32 terms",
		strings.Repeat("a", 1025): "at most 1024",
	} {
		if _, err := Parse(text, nowMs); fault.KindOf(err) != fault.Invalid || !strings.Contains(fault.TextOf(err), want) {
			t.Errorf("%.20q: %v, not %q", text, err, want)
		}
	}
	for _, text := range []string{"http://x", "a:b", `"tags:x"`, "types: x", "-", "- a", "--x", "changed:<7d", "::", "a:"} {
		if _, err := Parse(text, nowMs); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestPagesCoverAllResults(t *testing.T) {
	h := newFixture()
	for i := range 1500 {
		h.put(entry(fmt.Sprintf("ns%d/g/c%04d", i%3, i), fmt.Sprint("even ", i%2 == 0)))
	}
	for _, text := range []string{"", "true", "ns:ns0 ns:ns2"} {
		q, _ := Parse(text, nowMs)
		var got []string
		total := 0
		for page := 1; ; page++ {
			r, err := h.index.Find(t.Context(), q, page, 70)
			if err != nil {
				t.Fatal(err)
			}
			if len(r.Items) == 0 {
				break
			}
			total = r.Total
			for _, row := range r.Items {
				got = append(got, row.Key.String())
			}
		}
		if len(got) != total || !slices.IsSorted(got) || total < 700 || len(slices.Compact(got)) != total {
			t.Errorf("%q: %d rows of %d", text, len(got), total)
		}
	}
}

func TestIndexFollowsChanges(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("slow with the race detector, and not concurrent")
	}
	h := newFixture()
	h.put(entry("a/g/1", "x"))
	if got := names(find(t, h, "")); got != "a/g/1" {
		t.Fatal(got)
	}
	h.put(entry("a/g/0", "x"))
	h.put(entry("b/g/2", "x"))
	h.put(entry("a/g/1", "y"))
	if got := names(find(t, h, "")); got != "a/g/0 a/g/1 b/g/2" {
		t.Fatal(got)
	}
	h.remove(key("a/g/1"))
	h.put(entry("a/g/3", "x"))
	if got := names(find(t, h, "")); got != "a/g/0 a/g/3 b/g/2" {
		t.Fatal(got)
	}
	for i := range maxPending + 10 { // overflows the list of pending changes
		h.put(entry(fmt.Sprintf("c/g/%05d", i), "z"))
	}
	q, _ := Parse("z", nowMs)
	if r, err := h.index.Find(t.Context(), q, 1, 10); err != nil || r.Total != maxPending+10 {
		t.Fatal(r.Total, err)
	}
}

func TestIndexFollowsReplacedState(t *testing.T) {
	h := &fixture{}
	h.index = New(Source{Get: func(k config.Key) *config.Item { return h.Get(k) }, Each: func(f func(config.Key, *config.Item) bool) { h.Each(f) }})
	h.State = config.NewState(h.index.Changed)
	fresh := func(keys ...string) *config.State {
		s := config.NewState(nil)
		for _, k := range keys {
			e := entry(k, "x")
			s.LoadEntry(&e)
		}
		return s
	}
	for _, keys := range [][]string{{"a/g/1", "a/g/2"}, {"a/g/0", "a/g/2"}, {}, {"b/g/1"}} {
		h.Replace(fresh(keys...))
		if got := names(find(t, h, "")); got != strings.Join(keys, " ") {
			t.Errorf("replaced the state with %v, found %s", keys, got)
		}
	}
}

func TestFindDuringPublishes(t *testing.T) {
	h := shopFixture()
	ctx, cancel := context.WithCancel(t.Context())
	var searching sync.WaitGroup
	for i := range 2 {
		searching.Go(func() {
			q, _ := Parse([]string{"needle", ""}[i], nowMs)
			for last := 0; ctx.Err() == nil; {
				r, err := h.index.Find(t.Context(), q, 1, MaxSize)
				if err != nil || r.Total < last {
					t.Errorf("%d found after %d: %v", r.Total, last, err)
					return
				}
				last = r.Total
				if _, err := h.index.Names(t.Context(), "new", nil, 5); err != nil {
					t.Error(err)
				}
			}
		})
	}
	for i := range 2000 {
		h.put(entry(fmt.Sprintf("ns%d/g/new%d", i%5, (i*7919)%2000), "a needle"))
	}
	cancel()
	searching.Wait()
	if r := find(t, h, "needle new1999"); r.Total != 1 {
		t.Errorf("%d found, not 1", r.Total)
	}
}

func TestFindStopsWhenContextEnds(t *testing.T) {
	h := shopFixture()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	q, _ := Parse("redis", nowMs)
	if _, err := h.index.Find(ctx, q, 1, 10); fault.KindOf(err) != fault.Unavailable || !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestLargeContentsAreSearchedInTime(t *testing.T) {
	if race.Enabled(t) {
		t.Skip("slow with the race detector, and not concurrent")
	}
	h := newFixture()
	for name, line := range map[string]string{
		"lines.yaml": "a:\n b: c\n", "deep.yaml": "- - - - - - - -\n", "flow.yaml": "{a: [", "one.json": `{"a": [{"b": 1}, `, "table.toml": "[[a.b]]\nc = 1\n",
		"escape.properties": `a\\=b\`, "quotes.yaml": `"`, "elements.xml": "<a b='c'>",
	} {
		e := entry("ns/g/"+name, strings.Repeat(line, 4<<20/len(line))+"\n# zzz")
		e.Type = "" // detected from the file extension
		h.put(e)
	}
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	for _, text := range []string{"key:zzz", "a.zzz", "key:a value:zzz", "value:1", `"a: zzz"`, "zzz"} {
		q, _ := Parse(text, nowMs)
		start := time.Now()
		if _, err := h.index.Find(ctx, q, 1, 10); err != nil {
			t.Error(err)
		}
		t.Logf("%s took %s", text, time.Since(start))
	}
}

func TestMatchingNamesAreCountedWithoutReadingConfigurations(t *testing.T) {
	const configs, size = 1000, 10
	h := newFixture()
	var reads atomic.Int64
	h.index = New(Source{Each: h.Each, Get: func(k config.Key) *config.Item {
		reads.Add(1)
		return h.Get(k)
	}})
	for i := range configs {
		h.put(entry(fmt.Sprintf("ns/shop/orders-%04d", i), "a: 1"))
	}
	find(t, h, "orders-0001") // sorts the configurations, which reads them
	for _, text := range []string{"orders", "shop", "shop orders"} {
		q, _ := Parse(text, nowMs)
		reads.Store(0)
		r, err := h.index.Find(t.Context(), q, 1, size)
		if err != nil || r.Total != configs || reads.Load() != size {
			t.Errorf("%s: found %d and read %d configurations, want %d and %d: %v", text, r.Total, reads.Load(), configs, size, err)
		}
	}
}

func TestSearchQueueIsBounded(t *testing.T) {
	h := shopFixture()
	for range maxAtOnce {
		h.index.turns <- struct{}{}
	}
	q, _ := Parse("redis", nowMs)
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	var waiting sync.WaitGroup
	for range maxWaiting {
		waiting.Go(func() {
			if _, err := h.index.Find(ctx, q, 1, 10); err != nil {
				t.Error(err)
			}
		})
	}
	await.True(t, "the queue is full", func() bool { return h.index.waiting.Load() >= maxWaiting })
	if _, err := h.index.Find(ctx, q, 1, 10); fault.KindOf(err) != fault.Limited {
		t.Error(err)
	}
	for range maxAtOnce {
		<-h.index.turns
	}
	waiting.Wait()
}
