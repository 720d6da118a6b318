package load

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// visit listens on the i-th node in the client's order of preference, and updates `values` from that node.
type visit func(ctx context.Context, i int, values map[string]string) error

// runRoamer is a listener that keeps its values while it moves from node to node, even if no request fails. So it
// brings new values to nodes that have missed them.
func (c *client) runRoamer(ctx context.Context, visit visit) {
	values := c.noValues()
	c.sessionsOf(ctx, func(ctx context.Context, i int) error {
		c.sessions[0]++
		return visit(ctx, i, values)
	})
}

// visitTime is how long a roaming listener stays on a node after the node has answered.
const visitTime = 250 * time.Millisecond

func (c *client) visitWithPoll(ctx context.Context, i int, values map[string]string) error {
	if err := c.poll(ctx, c.nth(i), values); err != nil {
		return err
	}
	pause(ctx, visitTime)
	return nil
}

// visitWithGRPC reads a key after a push without listening again first, so that a wrong push has an effect, too.
func (c *client) visitWithGRPC(ctx context.Context, i int, values map[string]string) error {
	pending := &notified{keys: map[string]bool{}, wake: make(chan struct{}, 1)}
	conn, node, err := c.dial(ctx, i, rpctest.Options{Push: pending.onPush})
	if err != nil {
		return err
	}
	defer conn.Close()
	receive := func(key, value string) { c.learn(node, key, value, values) }
	if err := listen(ctx, conn, sdkTimeout, values, c.watchedKeys(), receive); err != nil {
		return err
	}
	pause(ctx, visitTime)
	for _, key := range pending.take() {
		value, err := query(ctx, conn, key)
		if err != nil {
			return err
		}
		receive(key, value)
	}
	return nil
}
