package activityview

import (
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestTurnoverShowsItsCourse(t *testing.T) {
	words := i18n.For("en", "")
	b := builder{&page.Request{Format: page.Format{Words: words}}, views.TextsIn(words)}
	for want, e := range map[string]timeline.Event{
		"6 instances went down; healthy: 6 → 0":               {Down: 6, Before: 6},
		"1 instance came up; healthy: 1 → 2":                  {Up: 1, Before: 1, Low: 1, After: 2},
		"instances went down and came up; healthy: 6 → 0 → 6": {Down: 7, Up: 7, Before: 6, After: 6},
		"instances came up and went down; healthy: 0":         {Down: 2, Up: 2},
		"instances stopped and started; healthy: 3":           {Offline: 3, Up: 3, Before: 3, Low: 3, After: 3},
	} {
		e.Kind = timeline.Instances
		if r := b.turnover(&e); r.Text+"; "+r.Summary != want || r.Outcome != nil {
			t.Errorf("got %+v, want %q without an outcome", r, want)
		}
	}
}

func TestOnlyEchoesOfInstancesAreLeftOut(t *testing.T) {
	row := func(kind ops.RowKind, name string, atMs int64, down int) ops.ActivityRow {
		return ops.ActivityRow{Kind: kind, Event: &timeline.Event{Key: naming.Key{Name: name}, AtMs: atMs, Down: down}}
	}
	instances := row(ops.RowInstances, "orders", 0, 2)
	for name, c := range map[string]struct {
		clients ops.ActivityRow
		want    int
	}{
		"echo":              {row(ops.RowClients, "orders", 9_000, 2), 1},
		"other application": {row(ops.RowClients, "stock", 9_000, 2), 2},
		"later":             {row(ops.RowClients, "orders", 90_000, 2), 2},
		"more clients":      {row(ops.RowClients, "orders", 9_000, 5), 2},
	} {
		if got := withoutEchoes([]ops.ActivityRow{c.clients, instances}); len(got) != c.want {
			t.Errorf("%s: %d rows are left, want %d", name, len(got), c.want)
		}
	}
}
