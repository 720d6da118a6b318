package page

import (
	"testing"

	"github.com/nacre-server/nacre/views/i18n"
)

func TestHealth(t *testing.T) {
	f := Format{Words: i18n.All[0]}
	for _, c := range []struct {
		Condition
		kind, title, text string
	}{
		{Condition{Members: 1, Up: 1}, "good", "Healthy", ""},
		{Condition{Members: 1, Up: 1, NotReady: "the disk is full"}, "bad", "Down: the disk is full", ""},
		{Condition{Members: 1, Up: 1, Problems: []string{"low disk space"}}, "wait", "Degraded", ""},
		{Condition{Members: 3, Up: 3}, "good", "Healthy", ""},
		{Condition{Members: 3, Up: 3, Database: "db"}, "good", "Healthy", ""},
		{Condition{Members: 3, Up: 2, Problems: []string{"n3 is down"}}, "wait", "Degraded: 2 of 3 nodes up", "One more failure stops writes."},
		{Condition{Members: 5, Up: 4}, "wait", "Degraded: 4 of 5 nodes up", ""},
		{Condition{Members: 3, Up: 3, Leaderless: true}, "wait", "Degraded: no leader", "Reads continue. Writes wait for a new leader."},
		{Condition{Members: 3, Up: 1, Leaderless: true, NotReady: "no leader"}, "bad", "Down: no quorum, 1 of 3 nodes up, 2 required",
			"This node is read-only and may serve stale data."},
		{Condition{Members: 3, Up: 3, NotReady: "loading"}, "bad", "Down: loading", ""},
		{Condition{RefusesReads: true, NotReady: "the server waits for a restore: it has no data. Run `nacre restore`"}, "bad",
			"Down: the server waits for a restore", "It has no data. Run `nacre restore`."},
	} {
		if h := f.Health(c.Condition); h.Kind != c.kind || h.Title() != c.title || h.Text != c.text {
			t.Errorf("%+v: %s %q %q", c.Condition, h.Kind, h.Title(), h.Text)
		}
	}
}
