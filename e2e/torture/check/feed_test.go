package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// feedChanges names the changes of a small server by letters. Its history has a to e, of which c and d share a revision.
// x is a write that a failover lost.
var feedChanges = map[string]history.Change{
	"a": {Revision: 1, Kind: "config.published", File: "g/one"},
	"b": {Revision: 2, Kind: "config.published", File: "g/two"},
	"c": {Revision: 4, Kind: "gray.ended", File: "g/one", Gray: "beta"},
	"d": {Revision: 4, Kind: "config.removed", File: "g/one"},
	"e": {Revision: 5, Kind: "config.published", File: "g/two"},
	"x": {Revision: 4, Kind: "config.published", File: "g/lost"},
}

// feedHistory returns a run with one reader per script. A script has these words, one per second:
//
//	a       the reader receives this change
//	gap4    it gets a gap, and lists the files at revision 4; join4 is the same for after=now
//	|       it opens another stream
//	( )     a failover that loses writes begins and ends
func feedHistory(scripts ...string) *history.History {
	h := &history.History{Run: history.Run{Readers: len(scripts)}}
	h.Stored = &history.Stored{Files: map[string]history.Held{"g/two": {MD5: "e", Revision: 5}}}
	for _, name := range strings.Fields("a b c d e") {
		h.Stored.Changes = append(h.Stored.Changes, feedChanges[name])
	}
	for i, script := range scripts {
		var opened, now int64
		for word := range strings.FieldsSeq(script) {
			now += second
			r := &history.Received{Change: feedChanges[word], Reader: i + 1, Node: 1, Opened: opened, At: now, Position: word}
			switch word {
			case "|":
				opened = now
			case "(":
				h.Faults = append(h.Faults, &history.Fault{Name: "db-failover", Loses: true, Begin: now})
			case ")":
				h.Faults[len(h.Faults)-1].End = now
			default:
				if _, err := fmt.Sscanf(word, "gap%d", &r.Listed); err == nil {
					r.Kind = history.Gap
				}
				if _, err := fmt.Sscanf(word, "join%d", &r.Listed); err == nil {
					r.Kind = history.Joined
				}
				h.Received = append(h.Received, r)
			}
		}
		h.ReaderEnds = append(h.ReaderEnds, &history.ReaderEnd{Reader: i + 1, Revision: 5, Mirror: maps.Clone(h.Stored.Files)})
	}
	return h
}

// wantBrokenRules compares the broken rules, such as "F1 F3", at normal speed and on a slow machine.
func wantBrokenRules(t *testing.T, h *history.History, want string) {
	t.Helper()
	for _, speed := range []string{"fast", "slow"} {
		violations := safetyOf(h).Violations
		var rules []string
		for _, v := range violations {
			rules = append(rules, strings.Fields(v.Invariant)[0])
		}
		if got := strings.Join(slices.Compact(rules), " "); got != want {
			t.Errorf("broken rules on a %s machine = %q, want %q: %q", speed, got, want, violations)
		}
		slowDown(h)
	}
}

func TestFeedIsComparedWithHistory(t *testing.T) {
	for _, c := range []struct{ name, script, want string }{
		{"one stream", "a b c d e", ""},
		{"resumed within a revision", "a | b c | d e", ""},
		{"first change missed", "b c d e", "F1"},
		{"change missed", "a b | e", "F1"},
		{"rest of a revision missed", "a b c | e", "F1"},
		{"last change missed", "a b c d", "F1"},
		{"change repeated", "a b | b c d e", "F1"},
		{"last change repeated", "a b c d e | e", "F1"},
		{"revision in the wrong order", "a b d c e", "F1"},
		{"unknown change", "a b x c d e", "F1"},
		{"nothing received", "", "F1"},

		{"joined at its list", "join2 c d e", ""},
		{"joined before its list", "join4 b c d e", ""},
		{"joined after its list", "join1 c d e", "F1"},
		{"listed change missed after the stream began", "join4 a c d e", "F1"},
		{"joined at the end, so nothing was checked", "join5", "F1"},

		{"gap without a loss", "a b | gap4 e", "F3"},
		{"gap and old changes, as from another node's numbers", "a b | gap2 a b c d e", "F1 F3"},
		{"gap after a lost change", "a b ( x | gap4 ) e", ""},
		{"gap long after a lost change", "a b ( x ) | gap4 e", ""},
		{"gap during a failover without the lost change", "a b ( | gap4 ) e", ""},
		{"no gap without the lost change", "a b ( | ) c d e", ""},
		{"lost change without a gap", "a b ( x | ) c d e", "F1"},
		{"gap before the failover", "a | gap2 ( ) c d e", "F3"},
		{"gap at a position from after the failover", "a b ( ) | c | gap4 e", "F3"},
		{"unknown change before the failover", "a b x ( | gap4 ) e", "F1"},
		{"change missed before the failover", "b ( x | gap4 ) e", "F1"},
		{"change missed after the gap", "a b ( x | gap2 ) e", "F1"},
		{"change repeated after the gap", "a b ( x | gap2 ) b c d e", "F1"},
	} {
		t.Run(c.name, func(t *testing.T) { wantBrokenRules(t, feedHistory(c.script), c.want) })
	}
}

func TestFeedRulesJudgePositionsAndEnds(t *testing.T) {
	later := history.Change{Revision: 6, Kind: "config.removed", File: "g/two"}
	for _, c := range []struct {
		name   string
		change func(*history.History)
		want   string
	}{
		{"two correct readers", func(*history.History) {}, ""},
		{"another position on another node", func(h *history.History) { h.Received[6].Position = "other" }, "F2"},
		{"one position for a whole revision", func(h *history.History) { h.Received[3].Position, h.Received[8].Position = "c", "c" }, "F2"},
		{"two equal changes in one revision", func(h *history.History) {
			h.Stored.Changes[3], h.Received[3].Change, h.Received[8].Change = feedChanges["c"], feedChanges["c"], feedChanges["c"]
		}, ""},
		{"gap in a fault that loses nothing", func(h *history.History) {
			*h = *feedHistory("a b ( | gap4 ) e")
			h.Faults[0].Loses = false
		}, "F3"},
		{"reader hangs", func(h *history.History) { h.ReaderEnds = h.ReaderEnds[:1] }, "F1"},
		{"history unknown", func(h *history.History) { h.Stored = nil }, "F1"},
		{"history empty", func(h *history.History) { h.Stored.Changes, h.Received = nil, nil }, "F1"},
		{"reader without a mirror", func(h *history.History) { h.ReaderEnds[0].Mirror = nil }, ""},
		{"mirror empty", func(h *history.History) { clear(h.ReaderEnds[0].Mirror) }, "F4"},
		{"mirror stale", func(h *history.History) { h.ReaderEnds[0].Mirror["g/two"] = history.Held{MD5: "b", Revision: 2} }, "F4"},
		{"mirror keeps a deleted file", func(h *history.History) { h.ReaderEnds[1].Mirror["g/one"] = history.Held{MD5: "a", Revision: 1} }, "F4"},
		{"write after the readers have stopped", func(h *history.History) {
			h.Stored.Changes, h.Stored.Files = append(h.Stored.Changes, later), nil
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := feedHistory("a b c d e", "a b | c d e")
			c.change(h)
			wantBrokenRules(t, h, c.want)
		})
	}
}
