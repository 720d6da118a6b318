package activityview

import (
	"testing"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestTurnoverShowsItsCourse(t *testing.T) {
	words := i18n.For("en", "")
	b := newBuilder(&page.Request{Format: page.Format{Words: words}})
	for want, e := range map[string]timeline.Event{
		"6 instances went down; healthy: 6 → 0":               {Down: 6, Before: 6},
		"1 instance came up; healthy: 1 → 2":                  {Up: 1, Before: 1, Low: 1, After: 2},
		"instances went down and came up; healthy: 6 → 0 → 6": {Down: 7, Up: 7, Before: 6, After: 6},
		"instances came up and went down; healthy: 0":         {Down: 2, Up: 2},
		"instances started and stopped; healthy: 0":           {Offline: 1, Up: 1},
		"instances stopped and started; healthy: 3":           {Offline: 3, Up: 3, Before: 3, Low: 3, After: 3},
	} {
		e.Kind = timeline.Instances
		if r := b.turnover(&e); r.Text+"; "+r.Summary != want || r.Outcome != nil {
			t.Errorf("got %+v, want %q without an outcome", r, want)
		}
	}
}
