package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// played is a node in a test of bands. Its samples have one letter each, and the first is taken after 5 seconds: L for leader,
// f for follower, r for read-only, ? for a version that records no role, and a dot for none.
type played struct {
	samples string
	// state is "leader", "follower", "down", "silent" if only its samples don't arrive, or "" for a former member.
	state string
	// downAt and restartAt are seconds, or 0 for never.
	downAt, restartAt int64
}

func msAt(seconds int64) int64 { return startMs + seconds*1000 }

func (p played) history(name string) (h clusterquery.NodeHistory) {
	line := func(metric string, values map[rune]series.Value) series.Line {
		l := series.Line{Name: metric}
		for _, letter := range p.samples {
			value, known := values[letter]
			if !known {
				value = series.None()
			}
			l.Values = append(l.Values, value)
		}
		return l
	}
	h.ID, h.Name, h.Current = name, name, p.state == "leader" || p.state == "follower"
	h.Hour = series.Table{StartMs: msAt(5), StepMs: 5000, Lines: []series.Line{
		line("goroutines", map[rune]series.Value{'L': 9, 'f': 9, 'r': 9, '?': 9}),
		line("leader", map[rune]series.Value{'L': 1, 'f': 0, 'r': 0}),
		line("outage", map[rune]series.Value{'L': 0, 'f': 0, 'r': 1}),
	}}
	if p.restartAt != 0 {
		h.Hour.RestartsMs = []int64{msAt(p.restartAt)}
	}
	return h
}

func (p played) member(name string) cluster.Member {
	m := cluster.Member{ID: name, Name: name, Leader: p.state == "leader", State: components.State{Kind: cluster.Healthy}}
	if p.state == "down" {
		m.State.Kind, m.SinceMs = cluster.Down, msAt(p.downAt)
	}
	return m
}

func nodeEvent(kind timeline.Kind, name string, seconds int64) timeline.Event {
	e := timeline.Event{Kind: kind, AtMs: msAt(seconds)}
	e.Key.Name = name
	return e
}

// Each case ends after 62 seconds. Its nodes are named a and b.
func TestBandsAndEventsTellWhatHappened(t *testing.T) {
	for name, c := range map[string]struct {
		nodes        []played
		stored       []timeline.Event
		bands, marks string
	}{
		"leader has crashed": {
			nodes:  []played{{samples: "LLLL", state: "down", downAt: 27}, {samples: "fffffLLLLLLL", state: "leader"}},
			stored: []timeline.Event{nodeEvent(timeline.NodeDown, "a", 28), nodeEvent(timeline.Leader, "b", 28)},
			bands:  "leads 0-27, down 27-62 | follows 0-27, leads 27-62",
			marks:  "27 a went down (open), 28 b became leader",
		},
		"leader has crashed, and the stored events can't be read": {
			nodes: []played{{samples: "LLLL", state: "down", downAt: 27}, {samples: "fffffLLLLLLL", state: "leader"}},
			bands: "leads 0-27, down 27-62 | follows 0-27, leads 27-62",
			marks: "27 a went down (open), 27 b became leader",
		},
		"crash lost the last samples before a restart": {
			nodes:  []played{{samples: "LL......ffff", state: "follower", restartAt: 44}, {samples: "fffffLLLLLLL", state: "leader"}},
			stored: []timeline.Event{nodeEvent(timeline.NodeDown, "a", 26), nodeEvent(timeline.Leader, "b", 27)},
			bands:  "leads 0-26, was-down 26-45, follows 45-62 | follows 0-26, leads 26-62",
			marks:  "44 a restarted, 27 b became leader",
		},
		"frozen leader wakes, and still thinks that it leads": {
			nodes: []played{{samples: "LL.......LLf", state: "follower"}, {samples: "fffLLLLLLLLL", state: "leader"}},
			bands: "leads 0-10, was-down 10-50, follows 50-62 | follows 0-15, leads 15-62",
			marks: "10 a was down for 40 s, 15 b became leader",
		},
		"quorum is lost": {
			nodes: []played{{samples: "LLLLrrrrrrrr", state: "follower"}, {samples: "fff", state: "down", downAt: 19}},
			bands: "leads 0-20, readonly 20-62 | follows 0-19, down 19-62",
			marks: "19 b went down (open)",
		},
		"follower was only cut off": {
			nodes:  []played{{samples: "LLLLLLLLLLLL", state: "leader"}, {samples: "ffffrrrrffff", state: "follower"}},
			stored: []timeline.Event{nodeEvent(timeline.NodeDown, "b", 21)},
			bands:  "leads 0-62 | follows 0-20, readonly 20-40, follows 40-62",
			marks:  "21 b stopped responding",
		},
		"both parts of a split cluster lead": {
			nodes: []played{{samples: "LLLLLLLLLLLL", state: "leader"}, {samples: "ffLLLLLLffff", state: "follower"}},
			bands: "leads 0-62 | follows 0-10, leads 10-40, follows 40-62",
			marks: "10 b became leader",
		},
		"older versions record no role": {
			nodes: []played{{samples: "??????LLLLLL", state: "leader"}, {samples: "????????????", state: "follower"}},
			bands: "unknown 0-30, leads 30-62 | unknown 0-62",
		},
		"samples don't arrive": {
			nodes: []played{{samples: "LLLLLLLLLLLL", state: "leader"}, {samples: "ffff", state: "silent"}},
			bands: "leads 0-62 | follows 0-20, unknown 20-62",
		},
		"node was removed": {
			nodes:  []played{{samples: "LLLLLLLLLLLL", state: "leader"}, {samples: "ffff"}},
			stored: []timeline.Event{nodeEvent(timeline.NodeJoined, "b", 2), nodeEvent(timeline.NodeRemoved, "b", 22)},
			bands:  "leads 0-62 | follows 0-20",
			marks:  "22 b was removed, 2 b joined",
		},
		"standalone server restarted": {
			nodes:  []played{{samples: "????LLLLLLLL", state: "follower", restartAt: 24}},
			stored: []timeline.Event{nodeEvent(timeline.Leader, "a", 25)},
			bands:  "alone 0-19, was-down 19-24, alone 24-62",
			marks:  "24 a restarted",
		},
	} {
		var histories []clusterquery.NodeHistory
		var members []cluster.Member
		for i, n := range c.nodes {
			histories = append(histories, n.history(string(rune('a'+i))))
			if n.state != "" {
				members = append(members, n.member(histories[i].ID))
			}
		}
		v := &view{&page.Request{Format: page.Format{Words: i18n.All[0], Now: time.UnixMilli(msAt(62))}}}
		stories := storiesOf(histories, members, c.stored, len(c.nodes) > 1, msAt(62))
		var bands, marks []string
		for _, s := range stories {
			var parts []string
			for _, p := range s.band {
				parts = append(parts, fmt.Sprintf("%s %d-%d", p.Kind, (p.FromMs-startMs)/1000, (p.ToMs-startMs)/1000))
			}
			bands = append(bands, strings.Join(parts, ", "))
		}
		for _, m := range v.marks(between(startMs, msAt(62)), ops.ClusterEvents{Events: c.stored}, stories) {
			marks = append(marks, fmt.Sprint((m.FromMs-startMs)/1000, " ", m.Text, map[bool]string{true: " (open)"}[m.Open]))
		}
		if got := strings.Join(bands, " | "); got != c.bands {
			t.Errorf("%s: bands = %s, want %s", name, got, c.bands)
		}
		if got := strings.Join(marks, ", "); got != c.marks {
			t.Errorf("%s: events = %s, want %s", name, got, c.marks)
		}
	}
}

func TestHotNodeIsHighAndTwiceTheOthers(t *testing.T) {
	type lines = []series.Values
	steady := func(value series.Value) series.Values { return slices.Repeat(series.Values{value}, 5) }
	none, all := series.None(), metrics(cluster.ChartTextsIn(i18n.All[0]))
	for name, c := range map[string]struct {
		metric string
		lines  lines
		want   string
	}{
		"high and twice the others":  {"cpu", lines{steady(10), steady(12), {9, 60, 60, 60, 65}}, "[{2 [4] 65}]"},
		"no longer hot":              {"cpu", lines{steady(10), steady(12), {60, 60, 60, 60, 9}}, "[{2 [0 1 2] NaN}]"},
		"one other node is down":     {"cpu", lines{steady(10), steady(none), steady(60)}, "[{2 [0 1 2 4] 60}]"},
		"a short peak":               {"cpu", lines{steady(10), steady(12), {9, 9, 9, 90, 90}}, "[]"},
		"twice the others, but idle": {"cpu", lines{steady(2), steady(3), steady(45)}, "[]"},
		"all are busy":               {"cpu", lines{steady(50), steady(60), steady(100)}, "[]"},
		"a single node":              {"cpu", lines{steady(90)}, "[]"},
		"little memory":              {"rss", lines{steady(100 << 20), steady(500 << 20)}, "[]"},
		"one slow disk":              {"fsync_p99", lines{{2, none, none}, {none, 90, none}}, "[{1 [1] 90}]"},
		"a disk that is quick again": {"fsync_p99", lines{{2, none, 2}, {none, 90, 3}}, "[{1 [1] NaN}]"},
		"all disks are slow":         {"fsync_p99", lines{{80, none, none}, {none, 90, none}}, "[]"},
		"more free space":            {"disk_free", lines{steady(1 << 30), steady(1 << 40)}, "[]"},
	} {
		m := &all[slices.IndexFunc(all, func(m metric) bool { return m.Name == c.metric })]
		var nodes []clusterquery.NodeHistory
		for _, line := range c.lines {
			nodes = append(nodes, history(m, true, 0, line...))
		}
		if got := fmt.Sprint(m.hotNodes(c.lines, m.recentSamples(nodes), 5000)); got != c.want {
			t.Errorf("%s: hot nodes = %s, want %s", name, got, c.want)
		}
	}
}

func TestRowSaysRoleOrProblem(t *testing.T) {
	w := cluster.TextsIn(i18n.All[0])
	healthy := components.State{Kind: cluster.Healthy, Text: w.Healthy}
	degraded := components.State{Kind: cluster.Degraded, Text: w.Degraded}
	for want, m := range map[string]cluster.Member{
		"Follower":           {Role: w.Follower, State: healthy},
		"Lagging":            {Role: w.Follower, State: degraded, Reason: w.Lagging},
		"Degraded":           {Role: w.Follower, State: degraded},
		"Leader · Slow disk": {Role: w.Leader, State: degraded, Reason: w.SlowDisk},
		"Down for 4 min":     {State: components.State{Kind: cluster.Down, Text: w.Down}, For: "for 4 min"},
	} {
		if got := status(w, m); got != want {
			t.Errorf("the row of %+v says %q, want %q", m, got, want)
		}
	}
}
