package app

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

func TestCatchUpLimitsItsChecks(t *testing.T) {
	for name, result := range map[string]error{"success": nil, "failure": errors.New("no quorum")} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var checks atomic.Int64
				c := newCatchUp(newFreshness(func(context.Context) error {
					checks.Add(1)
					return result
				}), func() error { return nil })
				var clients sync.WaitGroup
				for i := range 1000 {
					clients.Go(func() {
						time.Sleep(time.Duration(i) * time.Millisecond) // not a wait: the bubble's clock
						if err := c.Wait(t.Context(), clock.Mono()); !errors.Is(err, result) {
							t.Errorf("got %v", err)
						}
					})
				}
				clients.Wait()
				if n, most := checks.Load(), int64(time.Second/catchUpSpacing)+1; n < most/2 || n > most {
					t.Errorf("%d checks in a second, want about %d", n, most)
				}
			})
		})
	}
}

func TestCatchUpNeedsCheckThatBeganAfterTheRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks, noQuorum := 0, errors.New("no quorum")
		fresh := newFreshness(func(context.Context) error {
			checks++
			time.Sleep(time.Second) // not a wait: the bubble's clock
			return nil
		})
		c := newCatchUp(fresh, func() error { return noQuorum })
		if err := c.Wait(t.Context(), clock.Mono()); !errors.Is(err, noQuorum) || checks != 0 {
			t.Errorf("before the node was ever ready: %v after %d checks", err, checks)
		}
		time.Sleep(time.Second)
		arrived := clock.Mono()
		_ = fresh.Strong(t.Context())
		if err := c.Wait(t.Context(), arrived); err != nil || checks != 1 {
			t.Errorf("a request from before the last check: %v after %d checks", err, checks)
		}
		if err := c.Wait(t.Context(), arrived.Add(time.Millisecond)); err != nil || checks != 2 {
			t.Errorf("a request from during the last check: %v after %d checks", err, checks)
		}
		time.Sleep(outageAfter)
		if err := c.Wait(t.Context(), clock.Mono()); !errors.Is(err, noQuorum) || checks != 2 {
			t.Errorf("in an outage: %v after %d checks", err, checks)
		}
	})
}
