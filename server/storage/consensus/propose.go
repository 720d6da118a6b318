package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
)

// maxRoundWait limits how long proposals wait for the previous round. With slow disks or distant nodes, rounds
// overlap instead.
const maxRoundWait = 20 * time.Millisecond

// proposal is an entry that waits for its round.
type proposal struct {
	entry    []byte
	future   chan raft.ApplyFuture // receives the future when raft has the entry; capacity 1
	answered chan struct{}         // closed when raft has answered
}

// propose appends an entry to the log as leader, waits until it is applied, and returns its index. After an error
// other than a *notWrittenError, the outcome is unknown.
func (n *Node) propose(entry []byte) (index uint64, err error) {
	p := proposal{entry, make(chan raft.ApplyFuture, 1), make(chan struct{})}
	defer close(p.answered)
	limit := time.NewTimer(n.callTimeout(proposeTimeout))
	defer limit.Stop()
	select {
	case n.proposals <- p:
	case <-limit.C:
		return 0, &notWrittenError{raft.ErrEnqueueTimeout}
	case <-n.done:
		return 0, &notWrittenError{raft.ErrRaftShutdown}
	}
	future := <-p.future
	if err = future.Error(); err == nil {
		err, _ = future.Response().(error)
		return future.Index(), err
	}
	if errors.Is(err, errNoRoom) || errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, raft.ErrEnqueueTimeout) || errors.Is(err, errLost) {
		return 0, &notWrittenError{err}
	}
	return 0, err
}

// runRounds passes proposals to raft in rounds, until ctx ends. The entries of a round share their disk syncs on
// every node. Without rounds, the groups of busy nodes would take turns, each with syncs of its own.
func runRounds(ctx context.Context, proposals <-chan proposal, apply func(entry []byte) raft.ApplyFuture) {
	var round []proposal
	for {
		if len(round) == 0 {
			select {
			case p := <-proposals:
				round = append(round, p)
			case <-ctx.Done():
				return
			}
		}
		begin := clock.Mono()
		for _, p := range round {
			p.future <- apply(p.entry)
		}
		round = nextRound(proposals, round, begin)
	}
}

// nextRound collects proposals until raft has answered the previous round. It then waits briefly for as many more
// as that round had, because busy nodes send their next group at once.
func nextRound(proposals <-chan proposal, previous []proposal, begin time.Time) (next []proposal) {
	limit := time.NewTimer(maxRoundWait)
	defer limit.Stop()
	for i := 0; i < len(previous); {
		select {
		case p := <-proposals:
			next = append(next, p)
		case <-previous[i].answered:
			i++
		case <-limit.C:
			return next
		}
	}
	limit.Reset(journal.Linger(elapsed(begin)))
	for range previous {
		select {
		case p := <-proposals:
			next = append(next, p)
		case <-limit.C:
			return next
		}
	}
	return next
}
