package naming

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestOperatorsSeeHowLongAnInstanceHasBeenAbsent(t *testing.T) {
	k := key("orders")
	forEachAbsence(t, func(w *testRegistry, _ *atomic.Bool) {
		live, _ := w.connect("live")
		w.must(live.Register(k, at(2)))
		got := w.Queries.Absent(k)
		if want := time.Minute + time.Second; len(got) != 1 || got[at(1).withCluster().Of()].Round(time.Second) != want || w.Queries.CountAbsent() != 1 {
			w.t.Errorf("the absent instances are %v, want only port 1, for %s", got, want)
		}
		w.must(live.Register(k, at(1)))
		if got := w.Queries.Absent(k); len(got) != 0 {
			w.t.Errorf("the absent instances are %v, want none after the return", got)
		}
	}, k)
}

func TestOtherNodesSeeTheAbsenceThatOnlyTheOwnerNotices(t *testing.T) {
	k := key("orders")
	for name, makeAbsent := range map[string]func(*testRegistry){
		"move":       func(w *testRegistry) { w.moveAway(pythonSDK, k) },
		"heartbeats": func(w *testRegistry) { w.must(w.HTTP.Register(alice, k, at(1))) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				owner := startNode(t, Config{Hold: absenceHold, Probe: always(Accepts), IsMemberSilent: silentUntil(time.Hour)})
				other := newTestRegistry(t, Config{Node: "n3"})
				other.Copies()
				makeAbsent(owner)
				time.Sleep(5 * time.Second)
				other.merge(owner.pendingMessages()...)
				time.Sleep(15 * time.Second)
				other.merge(owner.pendingMessages()...)
				if got := other.Queries.Absent(k)[at(1).withCluster().Of()]; got.Round(time.Second) != 20*time.Second {
					t.Errorf("the other node shows an absence of %s, want 20s", got)
				}
			})
		})
	}
}

func TestLogNamesTheLimitThatApplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		w := newTestRegistry(t, Config{
			Log: slog.New(slog.NewTextHandler(&log, nil)), Hold: absenceHold, Probe: always(Accepts), IsMemberSilent: silentUntil(time.Minute),
		})
		stop := w.run()
		w.moveAway(javaSDK, key("orders"))
		time.Sleep(absenceHold)
		stop()
		got := regexp.MustCompile(`timeout=.*`).FindAllString(log.String(), -1)
		if want := []string{"timeout=5m0s member_silent=true", "timeout=1m5s member_silent=false"}; !slices.Equal(got, want) {
			t.Errorf("the log has %q, want %q", got, want)
		}
	})
}
