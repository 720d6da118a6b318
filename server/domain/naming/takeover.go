package naming

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// encodeForAnswer returns the current state of a client of this node, or a message that the client was removed. If
// a forwarded request changed the client, the response to the forwarding node includes this result.
func (c *Copies) encodeForAnswer(id string) (list []*namingpb.Copy) {
	r := c.registry
	for _, m := range c.encode(r.node(), r.incarnation, ClientChange{ID: id, Reason: "deregistered"}, maxAnswerBytes) {
		list = append(list, m)
		if len(m.GetPublications()) > 0 && m.GetParts() > 1 {
			return nil // too large for a response; it is replicated as usual
		}
	}
	return list
}

// maxAnswerBytes is the largest size of a client in a response, in bytes.
const maxAnswerBytes = 256 << 10

// copiesOf returns the copies of a HeartbeatClient, one for each run of a node that owned the client. The
// caller holds c.mu.
func (c *Copies) copiesOf(id string) (list []*Session) {
	for _, t := range c.runs {
		if s := t.clients[id]; s != nil && s.client.Kind == HeartbeatClient {
			list = append(list, s)
		}
	}
	return list
}

// deregisterCopies removes an instance from the copies of clients whose node is down, and reports whether
// there was one. It also returns the nodes that are up and own the client.
func (c *Copies) deregisterCopies(id string, k Key) (existed bool, nodes []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.copiesOf(id) {
		p, exists := s.publication(k)
		switch {
		case !exists:
		case s.table.orphaned.Load():
			existed = true
			s.unpublishCopy(p, "deregistered")
		default:
			nodes = append(nodes, s.table.node)
		}
	}
	return existed, nodes
}

// deregistration identifies a service from which a HeartbeatClient has deregistered its instance.
type deregistration struct {
	client  string
	service Key
}

const (
	// deregistrationRetention is how long, at least, a deregistration prevents this node from taking over the
	// instance from a copy. After that time, all copies have been updated.
	deregistrationRetention = 6 * time.Second
	// maxDeregistrations is the maximum number of deregistrations that are remembered.
	maxDeregistrations = 100_000
)

// recordDeregistration records that a client is deregistering from a service.
func (c *Copies) recordDeregistration(client string, k Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.deregistrations) < maxDeregistrations {
		c.deregistrations[deregistration{client, k}] = c.registry.mono()
	}
}

// dropOldDeregistrations drops the deregistrations that are older than deregistrationRetention.
func (c *Copies) dropOldDeregistrations() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.registry.mono()
	maps.DeleteFunc(c.deregistrations, func(_ deregistration, at int64) bool { return now-at >= int64(deregistrationRetention) })
}

// takeOver makes this node the owner of the client at an address, with all instances that other nodes know,
// and restarts its heartbeat timeouts unless they are absent or held. It reports whether the client now has instances of
// service k.
func (c *Copies) takeOver(a clientAddr, k Key) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.copiesOf(a.id(true)) {
		c.takeCopy(s)
	}
	s := c.registry.addrSession(a)
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	_, exists := s.pubs.Find(k)
	return exists
}

// takeCopy registers the instances of a copied client on this node, unless this node already has them. It
// reports whether it registered any. The caller holds c.mu.
func (c *Copies) takeCopy(copied *Session) (taken bool) {
	r := c.registry
	a := clientAddr{addr{copied.client.IP, copied.client.Port}, true}
	pubs := copied.publications()
	session := r.addrSession(a)
	for _, p := range pubs {
		if _, deregistered := c.deregistrations[deregistration{copied.client.ID, p.service.key}]; deregistered {
			continue
		}
		p.service.mu.Lock()
		var list []*Instance
		healthy := false
		for _, e := range p.entries {
			list = append(list, e.registered)
			healthy = healthy || e.registered.Healthy
		}
		absentSince, heldSince := p.absentSince.Load(), p.heldSince.Load()
		p.service.mu.Unlock()
		if len(list) == 0 || heldSince != 0 && !r.Hold.continues(heldSince) {
			continue
		}
		if session != nil {
			ownPub, exists := session.publication(p.service.key)
			if exists {
				if healthy && absentSince == 0 && heldSince == 0 {
					ownPub.recordRemoteHeartbeat()
				}
				continue
			}
		}
		isNew := session == nil
		session = r.getOrCreateSession(a)
		// This fails only if the client was removed at the same moment. The next call takes over the client.
		if session.setPublication(p.service.key, list, copied.client.ID, true, false) != nil {
			continue
		}
		if isNew {
			session.setApplication(copied.Client().App, copied.Client().SDK)
		}
		if taken = true; absentSince != 0 || heldSince != 0 {
			session.inheritAbsence(p.service.key, absentSince, heldSince)
		}
	}
	if session != nil {
		session.closeIfUnused()
	}
	return taken
}

// requiredComparisons is how many data comparisons must confirm that the new owner has a client before this node
// releases the client. Two are needed because only the second is guaranteed to have started after the move. By
// then, the other nodes have also compared their data.
const requiredComparisons = 2

// RebalanceClients moves each HeartbeatClient to the node that should own it, and returns how many clients this
// node took over and released. This node releases a client only after several data comparisons have confirmed that
// the new owner has it. The callback `compared` returns the number of successful comparisons with a node, or 0 if
// that node can't be reached. Call RebalanceClients about every two seconds, from one goroutine.
func (c *Copies) RebalanceClients(compared func(node string) int) (takenOver, released int) {
	r := c.registry
	if r.HTTP.owners == nil {
		return 0, 0
	}
	c.dropOldDeregistrations()
	owner := func(s *Session) string { return r.HTTP.owners.Owner(strings.TrimSuffix(s.client.ID, "#true")) }
	for _, s := range c.connectionlessCopies() {
		if owner(s) != r.node() {
			continue
		}
		c.mu.Lock()
		if t := c.runs[s.table.run]; t != nil && t.clients[s.client.ID] == s && c.takeCopy(s) {
			takenOver++
		}
		c.mu.Unlock()
	}
	leaving := make(map[*Session]handover)
	c.each(func(s *Session) {
		if s.client.Kind != HeartbeatClient {
			return
		}
		node := owner(s)
		if node == "" || node == r.node() {
			return
		}
		now := handover{node, compared(node)}
		if now.compared == 0 || !c.isCovered(s, node) {
			return
		}
		previous, exists := c.handovers[s]
		if !exists || previous.to != node || now.compared < previous.compared {
			previous = now
		}
		if leaving[s] = previous; now.compared < previous.compared+requiredComparisons {
			return
		}
		released++
		delete(leaving, s)
		s.Close("node " + node + " owns the client now")
	})
	c.handovers = leaving
	return takenOver, released
}

// handover is the planned release of a client to its new owner. `compared` is the comparison count at the time when
// the new owner was first seen to have all of the client's instances.
type handover struct {
	to       string
	compared int
}

// connectionlessCopies returns the copies of all HeartbeatClients.
func (c *Copies) connectionlessCopies() (list []*Session) {
	c.eachCopy(func(s *Session) {
		if s.client.Kind == HeartbeatClient {
			list = append(list, s)
		}
	})
	return list
}

// isCovered reports whether another node has all instances of a client of this node, and receives its
// heartbeats.
func (c *Copies) isCovered(s *Session, node string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.findRun(run{node: node})
	if t == nil || t.orphaned.Load() {
		return false
	}
	remote := t.clients[s.client.ID]
	if remote == nil {
		return false
	}
	for _, p := range s.publications() {
		q, exists := remote.publication(p.service.key)
		if !exists || !p.isCoveredBy(q) {
			return false
		}
	}
	return true
}

// isCoveredBy reports whether q has all instances of p. Those that are healthy in p must also be healthy in
// q.
func (p *publication) isCoveredBy(q *publication) bool {
	if p.service != q.service {
		return false // one of the services was dropped in the meantime
	}
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	for _, e := range p.entries {
		if !slices.ContainsFunc(q.entries, func(o *entry) bool {
			return compareIDs(e.registered, o.registered) == 0 && (o.registered.Healthy || !e.registered.Healthy)
		}) {
			return false
		}
	}
	return true
}
