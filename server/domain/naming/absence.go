package naming

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// An instance is absent if no node is in contact with its client, although the client may be alive: its node is down
// or cut off, it is moving to another node, or the whole cluster has restarted. One rule applies to all of them. An
// absent instance stays while its port accepts connections, for at most Config.Hold.

const (
	// Grace is how long the clients of a node that is down stay in any case, so that they can register on another one.
	Grace = 15 * time.Second
	// UnprobedGrace replaces Grace for instances that can't be probed. nacos-sdk-python registers again only every
	// 30 s, and skips a round in which it has no connection.
	UnprobedGrace = 65 * time.Second
	// absenceInterval is the precision with which absent instances are removed.
	absenceInterval = time.Second
)

// patience says how long an absent instance stays if its port accepts no connections, by the result of its last probe.
type patience struct {
	refused, unanswered, unprobeable time.Duration
}

var (
	afterNodeLoss = patience{refused: Grace, unanswered: Grace, unprobeable: UnprobedGrace}
	// A client that moves was connected a moment ago, so a probe without an answer more likely met a firewall. Java
	// clients register up to three seconds after they have connected to the next node.
	afterMove     = patience{refused: 5 * time.Second, unanswered: Grace, unprobeable: Grace}
	afterSlowMove = patience{refused: 5 * time.Second, unanswered: UnprobedGrace, unprobeable: UnprobedGrace}
	// A client that closes its new connection may as well have crashed, and must then leave the lists soon.
	afterReturn = patience{refused: 0, unanswered: 3 * time.Second, unprobeable: 3 * time.Second}
	// After a restart, all clients return at once, which takes longer.
	afterRestart = patience{refused: 10 * time.Second, unanswered: rememberFor, unprobeable: rememberFor}
)

// absenceLimit returns how long an absent instance stays.
func (r *Registry) absenceLimit(p patience, a Answer) time.Duration {
	longest := p.unprobeable
	if r.cfg.Hold > 0 {
		longest = max(r.cfg.Hold, p.unanswered)
	}
	switch {
	case a == Refuses:
		return p.refused
	case a == NoAnswer, r.cfg.Probe == nil:
		return p.unanswered
	case a == Unprobeable:
		return min(p.unprobeable, longest)
	}
	return longest // it accepts connections, or its first probe hasn't ended
}

// servedFor returns for how long this node has admitted clients. A client can't return at other times.
func (r *Registry) servedFor() time.Duration {
	return time.Duration(r.mono() - r.closedFor.Load())
}

func (r *Registry) admitsClients() bool { return r.cfg.AdmitsClients == nil || r.cfg.AdmitsClients() }

// expireAbsent removes absent instances by the rule until ctx ends. Copies.Expire does that for the clients of
// other nodes.
func (r *Registry) expireAbsent(ctx context.Context) {
	last := r.mono()
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(absenceInterval):
		}
		elapsed := r.mono() - last
		last += elapsed
		wasSuspended := time.Duration(elapsed) > absenceInterval+stallThreshold
		if wasSuspended || !r.admitsClients() {
			r.closedFor.Add(elapsed)
			continue
		}
		r.expireMoved()
		r.expireRemembered()
		r.dropReusedAddresses()
	}
}

// absentSessions returns the gRPC clients whose node is down, and those that are moving away from this node.
func (r *Registry) absentSessions() []*Session {
	return slices.Concat(r.copies.orphans(), r.moved.all())
}
