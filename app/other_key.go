package app

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/installation"
	"github.com/nacre-server/nacre/server/ops/backup"
)

var fixOtherKey = "restart this node with the cluster key of the other nodes. " +
	"If that key is lost, restart all nodes together with one new key, and keep their data" +
	map[installation.Kind]string{installation.Kubernetes: " (delete all pods at once)"}[installation.OfServer()]

var errOutnumbered error = fault.New(fault.Unavailable, "most listed members have another cluster key, and serve clients without this node; %s", fixOtherKey).
	WithCode(backup.CodeShutOut)

// watchKeys shuts this node out while the cluster works with another key, and logs the fix, until ctx ends. Otherwise, nodes
// that restart one by one after a change of the key would leave the last one serving old data.
func (n *clusterNode) watchKeys(ctx context.Context) error {
	wasOut := false
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(time.Second):
		}
		others, areMajority := n.members.WithOtherKey()
		hasQuorum := !n.settings.External() && n.backend.Ready() == nil
		isMinority := areMajority || n.outnumbered.Load() // also while a node of the majority restarts
		// If each of the others has a key of its own, none of them serves, and applications need this node.
		serves := func(addr string) bool { return servesReads(ctx, addr) }
		n.outnumbered.Store(isMinority && !hasQuorum && slices.ContainsFunc(others, serves))

		isOut := len(others) > 0 && n.shutOut() != nil
		if isOut && !wasOut {
			n.log.Error("cluster key differs from that of other members, not serving", "members", others, "fix", fixOtherKey)
		}
		wasOut = isOut
	}
}

// servesReads asks a member's readiness probe, which needs neither the cluster key nor TLS.
func servesReads(ctx context.Context, addr string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/readyz?for=reads", nil)
	if err != nil {
		return false
	}
	res, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return false
	}
	defer res.Body.Close()
	return res.StatusCode == http.StatusOK
}
