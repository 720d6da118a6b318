package clusterquery

import (
	"context"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

const (
	// syncPollTimeout is how long another node may wait for its clients before it responds. The node is then
	// asked again.
	syncPollTimeout = time.Second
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
func (n *Nodes) WaitSync(ctx context.Context, k config.Key, revision uint64, wait time.Duration) Sync {
	end := clock.Mono().Add(wait)
	answers := make([]Answer[syncResponse], 1)
	for _, m := range n.others() {
		answers = append(answers, Answer[syncResponse]{Member: m})
	}
	var all sync.WaitGroup
	for i := range answers[1:] {
		a := &answers[1+i]
		all.Go(func() { a.Value, a.Err = n.remoteSync(ctx, a.ID, syncRequest{Key: k, Revision: revision}, end) })
	}
	localCtx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	answers[0].Value.InSync, answers[0].Value.Listeners = n.cfg.Ledger.WaitSync(localCtx, k)
	all.Wait()
	out := Sync{Missing: absent(answers)}
	for i := range answers {
		out.InSync, out.Listeners = out.InSync+answers[i].Value.InSync, out.Listeners+answers[i].Value.Listeners
	}
	return out
}

// remoteSync polls another node until its clients have the change or the deadline `end` passes. It asks at least
// once.
func (n *Nodes) remoteSync(ctx context.Context, id string, q syncRequest, end time.Time) (syncResponse, error) {
	for {
		a, err := AskOneWithin(ctx, &n.Fanout, &n.synced, id, q, time.Duration(q.WaitMs)*time.Millisecond+n.timeoutFor(id))
		left := end.Sub(clock.Mono())
		if err != nil || a.done() || left < time.Millisecond {
			return a, err
		}
		q.WaitMs = min(left, syncPollTimeout).Milliseconds()
	}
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
