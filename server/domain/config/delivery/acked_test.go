package delivery

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAckLatencyIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestLedger(0)
		var took []time.Duration
		w.cfg.Acked = func(d time.Duration) { took = append(took, d) }
		defer run(w)()
		k := key("a")
		s, _ := open(w, "1", "10.0.0.1")
		defer s.Close()
		listen(t, s, "", k)
		w.set(k, "A")
		first := s.TakePending(nil, 1)[0]
		time.Sleep(30 * time.Millisecond)
		s.Acked(k, first.Revision)
		w.set(k, "B")
		second := s.TakePending(nil, 1)[0]
		time.Sleep(time.Second)
		s.Acked(k, first.Revision) // late: the second revision is pending
		s.PushFailed(k, second.Revision)
		if want := []time.Duration{30 * time.Millisecond}; !slices.Equal(took, want) {
			t.Errorf("latencies %v, want %v", took, want)
		}
	})
}
