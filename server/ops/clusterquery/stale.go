package clusterquery

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

// MaxStale is the maximum number of subscriptions that each node returns for Stale.
const MaxStale = 5000

// StaleListener is a subscription that has been out of date for some time.
type StaleListener struct {
	Key               config.Key `json:"key"`
	ClientID, IP, App string
	// BehindMs is how long it has been out of date.
	BehindMs int64
}

// Stale returns the subscriptions that have been out of date for at least ms milliseconds, by node. Nodes that did not
// respond have an error.
func (n *Nodes) Stale(ctx context.Context, ms int64) []Answer[[]StaleListener] {
	return askListeners(ctx, n, &n.stale, ms)
}

func (n *Nodes) localStale(_ context.Context, ms int64) ([]StaleListener, error) {
	now := clock.Millis(n.cfg.Clock)
	found := n.cfg.Ledger.BehindSince(now-ms, MaxStale)
	out := make([]StaleListener, len(found))
	for i, x := range found {
		out[i] = StaleListener{Key: x.Key, ClientID: x.Client.ID, IP: x.Client.IP, App: x.Client.App, BehindMs: now - x.SinceMs}
	}
	return out, nil
}
