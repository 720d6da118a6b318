package serving

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// These tests run in bubbles of synctest, so time.Sleep only moves the bubble's clock.

var errNoQuorum = errors.New("no quorum")

// runConfirmer runs a Confirmer until the test ends.
func runConfirmer(t *testing.T, check func(context.Context) error, ready func() error) *Confirmer {
	c := NewConfirmer(Config{Check: check, Ready: ready, PeerConfirmed: noPeer})
	time.Sleep(time.Millisecond) // a real server never checks at the moment of its start
	var running sync.WaitGroup
	running.Go(func() { _ = c.Run(t.Context()) })
	t.Cleanup(running.Wait)
	synctest.Wait()
	return c
}

func noPeer(context.Context, time.Time) bool { return false }

func alwaysReady() error { return nil }

func TestCatchUpLimitsItsChecks(t *testing.T) {
	for name, result := range map[string]error{"success": nil, "failure": errNoQuorum} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var checks atomic.Int64
				c := runConfirmer(t, func(context.Context) error {
					checks.Add(1)
					return result
				}, alwaysReady)
				var clients sync.WaitGroup
				for i := range 1000 {
					clients.Go(func() {
						time.Sleep(time.Duration(i) * time.Millisecond)
						if err := c.Wait(t.Context(), clock.Mono()); !errors.Is(err, result) {
							t.Errorf("got %v", err)
						}
					})
				}
				clients.Wait()
				if n, most := checks.Load(), int64(time.Second/checkSpacing)+1; n < most/2 || n > most {
					t.Errorf("%d checks in a second, want about %d", n, most)
				}
			})
		})
	}
}

func TestCatchUpNeedsCheckThatBeganAfterTheRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks := 0
		c := runConfirmer(t, func(context.Context) error {
			checks++
			return nil
		}, alwaysReady)
		arrived := clock.Mono()
		time.Sleep(time.Millisecond)
		if err := c.Wait(t.Context(), arrived); err != nil || checks != 1 {
			t.Errorf("a request from before the last check: %v after %d checks", err, checks)
		}
		if err := c.Wait(t.Context(), clock.Mono()); err != nil || checks != 2 {
			t.Errorf("a request from after the last check: %v after %d checks", err, checks)
		}
	})
}

func TestCatchUpDoesNotWaitInVain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refusedAtOnce := func(when string, c *Confirmer, want error) {
			t.Helper()
			arrived := clock.Mono()
			if err := c.Wait(t.Context(), arrived); !errors.Is(err, want) || clock.Mono() != arrived {
				t.Errorf("%s: %v after %v", when, err, clock.Mono().Sub(arrived))
			}
		}
		notReady := func() error { return errNoQuorum }
		refusedAtOnce("before the node was ever ready", NewConfirmer(Config{Ready: notReady}), errNoQuorum)

		for when, ready := range map[string]func() error{"without a leader": notReady, "with a leader that doesn't answer": alwaysReady} {
			storage := playedStorage{script: []playedCheck{{}, {2900 * time.Millisecond, errNoQuorum}}}
			c := runConfirmer(t, storage.check, ready)
			time.Sleep(recentPeriod + time.Millisecond)
			refusedAtOnce(when, c, errNoQuorum)
		}

		stopped := NewConfirmer(Config{Check: context.Cause, Ready: alwaysReady, PeerConfirmed: noPeer})
		ended, end := context.WithCancel(t.Context())
		end()
		_ = stopped.Run(ended)
		time.Sleep(time.Millisecond)
		refusedAtOnce("after the stop", stopped, errStopping)
	})
}

// playedCheck is how long a check takes, and its result.
type playedCheck struct {
	takes time.Duration
	err   error
}

// playedStorage answers checks as its script says, and then repeats the last entry.
type playedStorage struct {
	script []playedCheck

	mu        sync.Mutex
	checks    int
	failed    bool
	confirmed time.Time // the start of the last check that has succeeded
}

func (s *playedStorage) check(ctx context.Context) error {
	began, next := clock.Mono(), s.script[min(s.checks, len(s.script)-1)]
	s.checks++
	select {
	case <-time.After(next.takes):
	case <-ctx.Done():
		return ctx.Err()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if next.err == nil {
		s.confirmed = began
	} else {
		s.failed = true
	}
	return next.err
}

// All sequences of three checks are played, while a request arrives every 300 ms.
func TestCatchUpGivesUpOnlyAfterFailure(t *testing.T) {
	kinds := []playedCheck{
		{takes: time.Millisecond},
		{takes: 2 * time.Second},
		{takes: 2 * recentPeriod}, // the process stalled
		{takes: time.Millisecond, err: errNoQuorum},
		{takes: 2900 * time.Millisecond, err: errNoQuorum},
	}
	for i := range len(kinds) * len(kinds) * len(kinds) {
		script := []playedCheck{{}, kinds[i%len(kinds)], kinds[i/len(kinds)%len(kinds)], kinds[i/len(kinds)/len(kinds)]}
		for _, readiness := range []error{nil, errNoQuorum} {
			synctest.Test(t, func(t *testing.T) { playCatchUp(t, script, readiness) })
		}
	}
}

func playCatchUp(t *testing.T, script []playedCheck, readiness error) {
	const sdkTimeout = 3 * time.Second
	storage := playedStorage{script: script}
	c := runConfirmer(t, storage.check, func() error { return readiness })
	isSlowSuccess := func(c playedCheck) bool { return c.err == nil && c.takes > time.Second }
	mustBePrompt := readiness != nil || !slices.ContainsFunc(script, isSlowSuccess)
	var requests sync.WaitGroup
	for i := range 40 {
		time.Sleep(300 * time.Millisecond)
		requests.Go(func() {
			arrived := clock.Mono()
			err := c.Wait(t.Context(), arrived)
			took := clock.Mono().Sub(arrived)
			what := fmt.Sprintf("request %d with the checks %v and the readiness %v", i, script, readiness)
			storage.mu.Lock()
			defer storage.mu.Unlock()
			switch {
			case err == nil && storage.confirmed.Before(arrived):
				t.Errorf("%s went on without a confirmation", what)
			case err != nil && readiness == nil && !storage.failed:
				t.Errorf("%s was refused although nothing has failed: %v", what, err)
			case mustBePrompt && took >= sdkTimeout:
				t.Errorf("%s took %v", what, took)
			}
		})
	}
	requests.Wait()
}
