package ops

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// queue lets writes on this node take turns.
type queue chan struct{}

func newQueue() queue { return make(queue, 1) }

// queueTimeout limits the wait for a turn.
const queueTimeout = 30 * time.Second

// enter waits for the caller's turn. `others` names the writes ahead of it, for the error after a timeout.
func (q queue) enter(ctx context.Context, others string) (leave func(), _ error) {
	ctx, cancel := context.WithTimeout(ctx, queueTimeout)
	defer cancel()
	select {
	case q <- struct{}{}:
		return func() { <-q }, nil
	case <-ctx.Done():
		return nil, fault.New(fault.Unavailable, "timeout while waiting for %s; nothing was changed, try again", others)
	}
}
