package clusterquery

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

const (
	// syncPollTimeout is how long another node may wait for its clients before it responds. The node is then
	// asked again.
	syncPollTimeout = time.Second
	// firstSyncPause is how long WaitSync first waits before it looks for polling clients that have moved. Later
	// pauses double, up to syncPollTimeout.
	firstSyncPause = 20 * time.Millisecond
	// catchUpInterval is how often a lagging node checks whether it has caught up.
	catchUpInterval = 5 * time.Millisecond
	// catchUpTimeout is how long a query for listeners waits for the node to catch up.
	catchUpTimeout = 300 * time.Millisecond
)

// Sync counts the listeners of a configuration that have received a change, on all nodes that respond.
type Sync struct {
	InSync, Listeners int
	// Missing are the nodes that did not respond. Their listeners are not included.
	Missing []MissingNode
}

type syncRequest struct {
	Key config.Key `json:"key"`
	// Revision is the revision of the change. A node that doesn't have it yet has not notified any client.
	Revision uint64 `json:"revision"`
	WaitMs   int64  `json:"waitMs"`
}

type syncResponse struct {
	InSync    int  `json:"inSync"`
	Listeners int  `json:"listeners"`
	Caught    bool `json:"caught"` // the node has the change
}

func (a *syncResponse) done() bool { return a.Caught && a.InSync == a.Listeners }

// WaitSync blocks until all listeners of k on all nodes have the change with that revision, or until the timeout
// `wait` expires. It does not wait for nodes that don't respond.
func (n *Nodes) WaitSync(ctx context.Context, k config.Key, revision uint64, wait time.Duration) (out Sync) {
	if n.SingleNode() {
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		out.InSync, out.Listeners = n.cfg.Ledger.WaitSync(ctx, k)
		return out
	}
	end := clock.Mono().Add(wait)
	q := syncRequest{Key: k, Revision: revision}
	for pause := firstSyncPause; ; pause = min(2*pause, syncPollTimeout) {
		// All nodes are counted at the same moment. A polling client could otherwise move to one that has already answered.
		n.ComparePolls(ctx)
		answers := askExcept(ctx, &n.Fanout, &n.synced, q, out.Missing)
		out = Sync{Missing: JoinMissing(out.Missing, absent(answers))}
		isDone := true
		for _, a := range answers {
			out.InSync += a.Value.InSync
			out.Listeners += a.Value.Listeners
			isDone = isDone && (a.Err != nil || a.Value.done())
		}
		left := end.Sub(clock.Mono())
		if isDone || left < time.Millisecond || ctx.Err() != nil {
			return out
		}
		out.Missing = n.awaitNodes(ctx, q, min(left, pause), out.Missing)
	}
}

// awaitNodes waits for at most `limit` until the clients of each node have the change. It skips the missing nodes, and
// returns them along with those that have failed since.
func (n *Nodes) awaitNodes(ctx context.Context, q syncRequest, limit time.Duration, missing []MissingNode) []MissingNode {
	q.WaitMs = limit.Milliseconds()
	answers := ask(ctx, &n.Fanout, &n.synced, q, func(id string) time.Duration {
		if hasNode(missing, id) {
			return 0
		}
		return limit + n.timeoutFor(id)
	})
	return JoinMissing(missing, absent(answers))
}

// localSync waits for the clients of this node.
func (n *Nodes) localSync(ctx context.Context, q syncRequest) (syncResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, min(time.Duration(q.WaitMs)*time.Millisecond, syncPollTimeout))
	defer cancel()
	caught := n.waitForRevision(ctx, q.Revision)
	in, all := n.cfg.Ledger.WaitSync(ctx, q.Key)
	if !caught {
		in = 0
	}
	return syncResponse{in, all, caught}, nil
}

// waitForRevision waits until this node has the change with that revision or ctx ends, and reports whether
// the node has the change. Changes from other nodes arrive a few ms later.
func (n *Nodes) waitForRevision(ctx context.Context, revision uint64) bool {
	if n.cfg.Revision == nil || n.cfg.Revision() >= revision {
		return true
	}
	t := time.NewTicker(catchUpInterval)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return n.cfg.Revision() >= revision
		case <-t.C:
			if n.cfg.Revision() >= revision {
				return true
			}
		}
	}
}
