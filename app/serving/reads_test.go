package serving

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// wantRead checks the result of ConfirmRead, and how far it moves the bubble's clock.
func wantRead(t *testing.T, when string, c *Confirmer, want bool, wantWait time.Duration) {
	t.Helper()
	arrived := clock.Mono()
	if got := c.ConfirmRead(t.Context()); got != want || age(arrived) != wantWait {
		t.Errorf("%s: confirmed %t after %v, want %t after %v", when, got, age(arrived), want, wantWait)
	}
}

func TestSequentialReadsWaitOnlyForTheirChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage := playedStorage{script: []playedCheck{{takes: time.Millisecond}}}
		c := runConfirmer(t, storage.check, alwaysReady)
		time.Sleep(2 * time.Millisecond)
		for range 20 {
			wantRead(t, "after another read", c, true, time.Millisecond)
		}
	})
}

func TestConcurrentReadsShareChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var checks atomic.Int64
		c := runConfirmer(t, func(context.Context) error {
			checks.Add(1)
			time.Sleep(4 * time.Millisecond)
			return nil
		}, alwaysReady)
		time.Sleep(checkInterval / 2)
		before := checks.Load()
		var readers sync.WaitGroup
		for i := range 1000 {
			readers.Go(func() {
				time.Sleep(time.Duration(i) * time.Microsecond)
				if !c.ConfirmRead(t.Context()) {
					t.Error("a read was not confirmed")
				}
			})
		}
		readers.Wait()
		if n := checks.Load() - before; n > 3 {
			t.Errorf("%d checks for 1,000 reads that arrived during the first one, want at most 3", n)
		}
	})
}

func TestReadsDoNotHastenFailingChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage := playedStorage{script: []playedCheck{{}, {err: errNoQuorum}}}
		c := runConfirmer(t, storage.check, alwaysReady)
		time.Sleep(checkInterval / 2)
		wantRead(t, "with the first failure", c, false, 0)
		time.Sleep(time.Millisecond)
		wantRead(t, "after a failure", c, false, checkSpacing-time.Millisecond)
	})
}

func TestReadGivesUpWithoutConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wantRead(t, "before the first confirmation", NewConfirmer(Config{Ready: alwaysReady}), false, 0)

		storage := playedStorage{script: []playedCheck{{}, {2900 * time.Millisecond, errNoQuorum}}}
		c := runConfirmer(t, storage.check, alwaysReady)
		time.Sleep(time.Millisecond)
		wantRead(t, "on a current node", c, false, ReadPatience)
		time.Sleep(recentPeriod)
		wantRead(t, "in an outage", c, false, 0)
	})
}

func TestReadIsConfirmedAfterPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const pause = 2 * recentPeriod
		storage := playedStorage{script: []playedCheck{{}, {takes: pause}, {takes: time.Millisecond}}}
		c := runConfirmer(t, storage.check, alwaysReady)
		time.Sleep(checkInterval + pause - time.Millisecond)
		wantRead(t, "at the end of a pause", c, true, 2*time.Millisecond)
	})
}
