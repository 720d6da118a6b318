package callers

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/race"
)

var wholeDay = Query{Period: Period{From: 48 * time.Hour}}

func total(rows []Row) (n Counts) {
	for _, x := range rows {
		n = n.plus(x.Counts)
	}
	return n
}

func TestReportCoversTheSelectedPeriod(t *testing.T) {
	race.SkipSequential(t)
	synctest.Test(t, func(t *testing.T) {
		c := New()
		pass := func(d time.Duration) {
			for range d / fineStep {
				time.Sleep(fineStep)
				c.collect(time.Now())
			}
		}
		c.Count(Call{"orders", "", "Query"}, false)
		c.Count(Call{"orders", "", "Query"}, false)
		pass(time.Minute)
		c.Count(Call{"stock", "POST", "/configs"}, true)
		pass(time.Minute)
		check := func(q Query, want string) {
			t.Helper()
			if got := fmt.Sprint(c.Read(q)); got != want {
				t.Errorf("%+v: %s, want %s", q, got, want)
			}
		}
		check(wholeDay, "{{2m0s 0s} [{orders {2 0}} {stock {1 1}}] [{Query {2 0}} {POST /configs {1 1}}]}")
		check(Query{Period: Period{55 * time.Second, 35 * time.Second}}, "{{1m0s 30s} [{stock {1 1}}] [{POST /configs {1 1}}]}")
		check(Query{Period: wholeDay.Period, ByErrors: true}, "{{2m0s 0s} [{stock {1 1}}] [{POST /configs {1 1}}]}")
		check(Query{Period: wholeDay.Period, Operation: "Query"}, "{{2m0s 0s} [{orders {2 0}}] [{Query {2 0}} {POST /configs {1 1}}]}")
		check(Query{Period: Period{time.Hour, 10 * time.Minute}}, "{{0s 0s} [] []}")

		pass(2 * time.Hour)
		check(Query{Period: Period{3 * time.Hour, 121 * time.Minute}, ByErrors: true}, "{{2h2m0s 1h57m0s} [{stock {1 1}}] [{POST /configs {1 1}}]}")
		pass(23 * time.Hour)
		if got := c.Read(wholeDay); len(got.Apps) > 0 || len(c.slots) > 650 {
			t.Errorf("after a day, %d slots remain, with %v", len(c.slots), got.Apps)
		}
	})
}

func TestFloodOfNamesKeepsTotalsAndTheLargestCallers(t *testing.T) {
	c := New()
	const names, heavy = 50_000, 1000
	var all sync.WaitGroup
	c.Count(Call{"broken", "", "Publish"}, true)
	for range heavy {
		c.Count(Call{"orders", "", "Query"}, false)
	}
	for worker := range 2 {
		all.Go(func() {
			for n := worker; n < names; n += 2 {
				c.Count(Call{strconv.Itoa(n) + strings.Repeat("x", 2*maxName), "", "Query"}, false)
			}
		})
	}
	all.Wait()
	for range 3 {
		r := c.Read(wholeDay)
		if want := (Counts{names + heavy + 1, 1}); total(r.Apps) != want || total(r.Operations) != want {
			t.Errorf("applications have %v and operations %v, want %v", total(r.Apps), total(r.Operations), want)
		}
		if len(r.Apps) > maxApps+1 || r.Apps[0].Name != "orders" || len(r.Apps[1].Name) > maxName {
			t.Errorf("%d applications: %v", len(r.Apps), r.Apps[:2])
		}
		if got := c.Read(Query{Period: wholeDay.Period, ByErrors: true}).Apps; len(got) != 1 || got[0].Name != "broken" {
			t.Errorf("errors come from %v", got)
		}
		c.collect(time.Now())
	}
	if n := len(c.slots[0].entries); n > keptByRequests+keptByErrors+2 {
		t.Errorf("a slot has %d entries", n)
	}
	if x := c.cellOf(Call{"new", "", "Query"}); x == &c.overflow {
		t.Error("idle names still take the room of a new one")
	}
}

func TestMergeAddsUpNodes(t *testing.T) {
	rows := func(a, b uint64) []Row { return []Row{{"a", Counts{Requests: a}}, {"b", Counts{Requests: b}}} }
	all := Merge(Query{}, []Report{{}, {Period{time.Minute, time.Second}, rows(3, 2), nil}, {Period{time.Hour, time.Minute}, rows(1, 3), nil}})
	if got, want := fmt.Sprint(all), "{{1h0m0s 1s} [{b {5 0}} {a {4 0}}] []}"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestCountAllocatesNothing(t *testing.T) {
	c := New()
	if n := testing.AllocsPerRun(100, func() { c.Count(Call{"orders", "", "Query"}, false) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func BenchmarkCount(b *testing.B) {
	c := New()
	for b.Loop() {
		c.Count(Call{"order-service", "", "ConfigQueryRequest"}, false)
	}
}
