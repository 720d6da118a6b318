package delivery

import (
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

func TestWithheldChangeWaitsForConfirmation(t *testing.T) {
	for final, wantPushes := range map[string]int{"v3": 0, "restored": 1} {
		w := newTestLedger(0)
		confirmed := clock.Mono().Add(-time.Millisecond)
		w.cfg.IsConfirmedSince = func(since time.Time) bool { return !confirmed.Before(since) }
		w.set(key("a"), "v1")
		w.set(key("b"), "v1")
		s, _ := open(w, "client", "10.0.0.1")
		changed, err := s.Listen([]Watch{{Key: key("a"), MD5: "v3", Withheld: true}, {Key: key("b")}})
		if err != nil || !slices.Equal(changed, []int{1}) {
			t.Fatalf("changed: %v, %v", changed, err)
		}
		pushes := func() int {
			s.requeueOverdue(w.mono()+int64(time.Hour), 0)
			return len(slices.DeleteFunc(s.TakePending(nil, 10), func(p Push) bool { return p.Key != key("a") }))
		}
		for _, content := range []string{"v2", final} { // the node catches up
			w.set(key("a"), content)
			if pushes() != 0 || s.IsEstablished(key("a")) {
				t.Errorf("%s was released without a confirmation", content)
			}
		}
		confirmed = clock.Mono()
		if got := pushes(); got != wantPushes || !s.IsEstablished(key("a")) {
			t.Errorf("%s: %d pushes after the confirmation, want %d", final, got, wantPushes)
		}
	}
}
