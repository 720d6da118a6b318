package link

import (
	"context"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
)

func TestLevelIsCheckedInBothDirections(t *testing.T) {
	refuse := func(_ context.Context, node string) error { return TooOld(node, "new") }
	for _, c := range []struct {
		name          string
		level, oldest int
		confirm       func(context.Context, string) error
		refused       bool
	}{
		{name: "oldest level", level: 9, oldest: 9},
		{name: "below it", level: 9, oldest: 10, refused: true},
		{name: "no level counts as 8", oldest: 8},
		{name: "no level is below 9", oldest: 9, refused: true},
		{name: "no level, confirmed", oldest: 8, confirm: func(context.Context, string) error { return nil }},
		{name: "no level, not confirmed", oldest: 8, confirm: refuse, refused: true},
		{name: "a level needs no confirmation", level: 9, oldest: 8, confirm: refuse},
	} {
		t.Run(c.name, func(t *testing.T) {
			older, olderLog := node(t, key, "old", "c1")
			newer, newerLog := node(t, key, "new", "c1")
			older.cfg.Level = c.level
			newer.cfg.Level, newer.cfg.Oldest, newer.cfg.ConfirmLevel = 11, c.oldest, c.confirm
			want := TooOld("old", "new").Text
			dial := func(name string, from, to *Link, log *logRecorder) error {
				conn, err := from.Dial(t.Context(), listen(t, to))
				if err == nil {
					_ = conn.Close()
				}
				if (err != nil) != c.refused || strings.Contains(log.String(), want) != c.refused {
					t.Errorf("%s dials and gets %v, want refused: %t, with %q in its log:\n%s", name, err, c.refused, want, log)
				}
				return err
			}
			_ = dial("the older node", older, newer, olderLog)
			if err := dial("the newer node", newer, older, newerLog); c.refused && fault.CodeOf(err) != CodeTooOld {
				t.Errorf("the refusal has the code %q, want %q", fault.CodeOf(err), CodeTooOld)
			}
		})
	}
}
