package serving

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// playedNode is a Confirmer whose storage can be taken away.
type playedNode struct {
	*Confirmer
	down atomic.Bool
}

// runPair runs two nodes whose checks are `offset` apart. A check that begins while the storage is down fails after `timeout`.
func runPair(t *testing.T, offset, timeout time.Duration) (a, b *playedNode) {
	nodes := []*playedNode{{}, {}}
	for i, n := range nodes {
		n.Confirmer = NewConfirmer(Config{
			Ready:         alwaysReady,
			PeerConfirmed: func(_ context.Context, since time.Time) bool { return nodes[1-i].IsConfirmedSince(since) },
			Check: func(context.Context) error {
				if !n.down.Load() {
					return nil
				}
				time.Sleep(timeout)
				return errNoQuorum
			},
		})
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, n := range nodes {
		running.Go(func() { _ = n.Run(t.Context()) })
		time.Sleep(offset)
	}
	return nodes[0], nodes[1]
}

// wantStates watches the node for 20 seconds, in which it must pass through exactly these states.
func (n *playedNode) wantStates(t *testing.T, want ...State) {
	t.Helper()
	var got []State
	for range 1000 {
		got = append(got, Decide(Facts{Confirmation: n.Facts()}).State)
		time.Sleep(20 * time.Millisecond)
	}
	got = slices.Compact(got)
	if !slices.Equal(got, want) {
		t.Errorf("the states were %v, want %v", got, want)
	}
}

func TestSharedOutagePutsNoNodeBehind(t *testing.T) {
	for _, timeout := range []time.Duration{time.Millisecond, 3 * time.Second} {
		for offset := 70 * time.Millisecond; offset < time.Second; offset += 200 * time.Millisecond {
			synctest.Test(t, func(t *testing.T) {
				a, b := runPair(t, offset, timeout)
				play := func(down bool, want ...State) {
					a.down.Store(down)
					b.down.Store(down)
					var both sync.WaitGroup
					both.Go(func() { a.wantStates(t, want...) })
					both.Go(func() { b.wantStates(t, want...) })
					both.Wait()
				}
				play(true, Current, Outage)
				play(false, Outage, Current)
			})
		}
	}
}

func TestNodeIsBehindOnlyWhileAnotherIsCurrent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := runPair(t, 70*time.Millisecond, time.Millisecond)
		a.down.Store(true)
		a.wantStates(t, Current, Behind)
		b.down.Store(true)
		a.wantStates(t, Behind, Outage)
		b.down.Store(false)
		a.wantStates(t, Outage, Behind)
		a.down.Store(false)
		a.wantStates(t, Behind, Current)
	})
}

func TestReadsWaitBrieflyAfterPause(t *testing.T) {
	const pause = time.Minute
	for takes, want := range map[time.Duration]time.Duration{100 * time.Millisecond: 101 * time.Millisecond, 3 * time.Second: pauseWait} {
		synctest.Test(t, func(t *testing.T) {
			storage := playedStorage{script: []playedCheck{{pause, errNoQuorum}, {takes: takes}}}
			c := runConfirmer(t, storage.check, alwaysReady)
			if c.WasPaused() {
				t.Error("reads wait before the pause")
			}
			time.Sleep(pause - time.Millisecond)
			arrived := clock.Mono()
			if !c.WasPaused() {
				t.Error("reads don't wait after the pause")
			}
			c.AwaitCheck()
			if took := age(arrived); took != want || c.WasPaused() {
				t.Errorf("with a check of %v, the read waited %v; the next one waits: %t", takes, took, c.WasPaused())
			}
		})
	}
}
