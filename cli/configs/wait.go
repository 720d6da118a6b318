package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
)

// deliveryInterval is how often awaitClients asks the server.
const deliveryInterval = 250 * time.Millisecond

// awaitClients waits until the clients have a content that was already published, as a publish with --wait does.
// Otherwise, repeating a command whose wait has failed would succeed.
func (c *changeResult) awaitClients(ctx context.Context, server *client.Client, wait time.Duration) error {
	query := client.KeyQuery(c.key())
	query.Set("size", "1")
	for end := clock.Mono().Add(wait); ; {
		var now apitypes.SyncAnswer
		if err := server.Get(ctx, "/delivery", query, &now); err != nil {
			return fmt.Errorf("%s is %s, but its clients can't be checked: %w", c.key(), c.Result, err)
		}
		c.SyncAnswer = now
		if c.syncError() == nil || clock.Mono().After(end) {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(deliveryInterval):
		}
	}
}

// syncError returns an error if --wait ended before all clients were known to be in sync.
func (c *changeResult) syncError() error {
	switch {
	case c.Listeners != nil && *c.InSync < *c.Listeners:
		return errors.New("not all subscribed clients have the change yet; it is published")
	case len(c.Unreached) > 0:
		return fmt.Errorf("node %s did not respond, so its clients may lack the change; it is published", apitypes.NamesOf(c.Unreached))
	}
	return nil
}

// describeUncounted names the nodes whose clients a count lacks.
func describeUncounted(nodes []apitypes.UnreachedNode) string {
	return "The clients of " + cmp.Or(apitypes.NamesOf(nodes), "a node") + " are not counted: no response."
}
