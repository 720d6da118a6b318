package app

import (
	"context"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// methodIsMember asks a node whether the caller is a member of the raft group.
	methodIsMember = "cluster/is-member"
	// membershipInterval is how often a node without a leader asks that.
	membershipInterval = time.Second
	// membershipTimeout limits the call to one node.
	membershipTimeout = 3 * time.Second
)

var errRemoved = fault.New(fault.Unavailable, "this node was removed from its cluster; to rejoin, move its data folder aside and start it")

// WatchMembership implements members. Raft doesn't ensure that a node gets the entry that removes it. Such a node
// only sees that it has no leader, and would serve stale data forever. So a node without a leader asks the others.
func (e *embedded) WatchMembership(ctx context.Context, n *clusterNode) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(membershipInterval):
		}
		// A StatefulSet that grows again starts its pods with their old volumes.
		rejoins := n.settings.NodeName != "" && !e.WasReady()
		if rejoins && e.Removed() {
			n.bootstrapper.Rejoin(ctx)
		}
		if e.Leader() != "" || !e.IsMember(e.ID()) {
			e.missedRemoval.Store(false)
			continue
		}
		for _, id := range n.others() {
			if member, err := askIsMember(ctx, n, id); err == nil { // nodes without a quorum don't answer
				if known := e.missedRemoval.Swap(!member); !member && !known && !rejoins {
					e.log.Error(errRemoved.Text)
				}
				break
			}
		}
	}
}

func askIsMember(ctx context.Context, n *clusterNode, id string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, membershipTimeout)
	defer cancel()
	answer, err := n.peers.Call(ctx, id, methodIsMember, nil)
	if err != nil {
		return false, err
	}
	return strconv.ParseBool(string(answer))
}

// serveIsMember answers only if this node is up to date. Otherwise, it may not know that the caller has joined.
func (e *embedded) serveIsMember(ctx context.Context, from string, _ []byte) ([]byte, error) {
	if err := e.Ready(); err != nil {
		return nil, err
	}
	if err := e.Strong(ctx); err != nil {
		return nil, err
	}
	return strconv.AppendBool(nil, e.IsMember(from)), nil
}

// Removed implements members.
func (e *embedded) Removed() bool { return e.missedRemoval.Load() || e.Node.Removed() }

// Ready implements backend.
func (e *embedded) Ready() error {
	if e.missedRemoval.Load() {
		return errRemoved
	}
	return e.Node.Ready()
}
