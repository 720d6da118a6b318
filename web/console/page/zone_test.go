package page

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/views/i18n"
)

func TestTimesUseViewersZone(t *testing.T) {
	f := Format{Words: i18n.All[0], Now: time.Date(2026, 12, 27, 7, 0, 0, 0, time.UTC), Zone: time.FixedZone("", 8*3600)}
	for typed, want := range map[string][2]string{
		"14:05":                {"2026-12-27 14:05:00 UTC+8", "14:05:00"},
		" 23:59:10":            {"2026-12-26 23:59:10 UTC+8", "2026-12-26 23:59:10"},
		"2026-12-27":           {"2026-12-27 00:00:00 UTC+8", "00:00:00"},
		"2026-12-27 9:30":      {"2026-12-27 09:30:00 UTC+8", "09:30:00"},
		"2026-12-27T01:00:00Z": {"2026-12-27 09:00:00 UTC+8", "09:00:00"},
		"1h30m":                {"2026-12-27 13:30:00 UTC+8", "13:30:00"},
		"25:00":                {},
		"order":                {},
	} {
		ms, ok := f.ParseTime(typed)
		if m := f.Moment(ms); ok != (want[0] != "") || [2]string{m.Local, m.Clock} != want {
			t.Errorf("%q is %+v, want %q", typed, m, want)
		}
	}
	for seconds, want := range map[int]string{0: "UTC", 36000: "UTC+10", -12600: "UTC-3:30"} {
		if got := offsetName(seconds); got != want {
			t.Errorf("%d s are %s, want %s", seconds, got, want)
		}
	}
}
