package consensus

import (
	"context"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
)

// delayedFuture succeeds after a fixed time.
type delayedFuture struct {
	raft.ApplyFuture
	takes time.Duration
}

func (f delayedFuture) Error() error { time.Sleep(f.takes); return nil }
func (delayedFuture) Response() any  { return nil }
func (delayedFuture) Index() uint64  { return 1 }

func TestRounds(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		name   string
		commit time.Duration
		groups []int                    // how many groups each node proposes; node i starts after i ms
		want   map[time.Duration]string // the nodes whose entries raft gets at each time
	}{
		{"a single node never waits", 4 * ms, []int{3}, map[time.Duration]string{0: "a", 5 * ms: "a", 10 * ms: "a"}},
		{"busy nodes share each round", 4 * ms, []int{3, 2, 2}, map[time.Duration]string{0: "a", 5 * ms: "bca", 10 * ms: "abc"}},
		{"a node that stops delays one round", 4 * ms, []int{1, 2}, map[time.Duration]string{0: "a", 8 * ms: "b", 13 * ms: "b"}},
		{"slow rounds overlap", time.Minute, []int{1, 1}, map[time.Duration]string{0: "a", maxRoundWait: "b"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &Node{clusterState: clusterState{proposals: make(chan proposal)}}
				ctx, stop := context.WithCancel(t.Context())
				begin, got := clock.Mono(), map[time.Duration]string{}
				var run, nodes sync.WaitGroup
				run.Go(func() {
					runRounds(ctx, n.proposals, func(entry []byte) raft.ApplyFuture {
						got[elapsed(begin).Truncate(ms)] += string(entry)
						return delayedFuture{takes: tt.commit}
					})
				})
				for i, groups := range tt.groups {
					nodes.Go(func() {
						time.Sleep(time.Duration(i) * ms)
						for range groups {
							if _, err := n.propose([]byte{'a' + byte(i)}); err != nil {
								t.Error(err)
							}
							time.Sleep(ms + time.Duration(i)*time.Microsecond)
						}
					})
				}
				nodes.Wait()
				stop()
				run.Wait()
				if !maps.Equal(got, tt.want) {
					t.Errorf("rounds %v, want %v", got, tt.want)
				}
			})
		})
	}
}
