package sdks

import (
	"strings"
	"testing"
	"time"
)

func second(n int) time.Time { return time.Unix(int64(1000+n), 0) }

func TestFiguresJudgeEachList(t *testing.T) {
	const a, b = "10.77.0.101:8080", "10.77.0.102:8080"
	tests := []struct {
		name     string
		lists    map[int]string // by second; the scene lasts from 10 to 30
		killedAt int            // of the provider b
		want     string
		fails    bool
	}{
		{"a gap before the scene", map[int]string{0: "", 5: a + "," + b}, 0, "missing 0.00 s, dead one listed 0.0 s, 0 empty", false},
		{"overlapping gaps count once", map[int]string{0: a + "," + b, 12: a, 13: "", 14: "", 15: a + "," + b}, 0, "missing 3.00 s, dead one listed 0.0 s, 1 empty", true},
		{"a gap that never ends", map[int]string{0: a + "," + b, 25: b}, 0, "missing 5.00 s, dead one listed 0.0 s, 0 empty", true},
		{"a dead provider leaves in time", map[int]string{0: a + "," + b, 22: a}, 20, "missing 0.00 s, dead one listed 2.0 s, 0 empty", false},
		{"a dead provider returns", map[int]string{0: a + "," + b, 21: a, 26: a + "," + b, 27: a}, 20, "missing 0.00 s, dead one listed 2.0 s, 0 empty", true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			consumer := &member{name: "a", sdk: goDiscovery, ip: "10.77.0.101", home: cutOffNode}
			other := &member{name: "b", sdk: goDiscovery, ip: "10.77.0.102", home: cutOffNode}
			if test.killedAt > 0 {
				other.killed = second(test.killedAt)
			}
			for at := range 30 {
				if value, ok := test.lists[at]; ok {
					consumer.record("list "+commonService, value)
					consumer.lists[len(consumer.lists)-1].since = second(at)
				}
			}
			f := measure([]*member{consumer, other}, period{second(10), second(30)})
			if got := f.summary(); !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
			missing := f.checkNoneMissing()
			dead := f.checkDeadRemoved(func(_, _ *member) time.Duration { return 3 * time.Second })
			if fails := missing != nil || dead != nil; fails != test.fails {
				t.Errorf("got the errors %v and %v, want a failure: %v", missing, dead, test.fails)
			}
		})
	}
}
