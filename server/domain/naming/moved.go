package naming

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Clients move to another node when their node fails or asks them to. Some SDKs register again only after
// half a minute. Until then their instances are absent, and stay on the old node unless the client deregisters them.

// settleTime is how long after its return a client may abandon its new connection, because its SDK reconnects twice.
const settleTime = 5 * time.Second

// reasonConnectionEnded is the reason given for the removal of a gRPC client that disconnected or stopped responding.
const reasonConnectionEnded = "the connection ended"

// MarkMoving marks a client that is moving to another server, where it will register again. This server sends
// the client no more pushes. Its instances are absent until the client has registered them on the other server. The
// registry closes the session in the end. MarkMoving may be called more than once.
func (c *Session) MarkMoving() { c.leave(moved) }

// Disconnect is Close for a client that has closed its connection. If the client has only just returned, its SDK may
// be reconnecting once more, so it is absent for a few seconds.
func (c *Session) Disconnect() {
	if c.hasJustReturned() {
		c.leave(reconnecting)
		return
	}
	c.Close(reasonConnectionEnded)
}

// Abandon is Disconnect for a client that has cancelled its stream, so its process hasn't crashed. If its SDK is
// reconnecting once more, it gets the time that it needs to register again.
func (c *Session) Abandon() {
	if c.hasJustReturned() && !c.returnsQuickly() {
		c.leave(moved)
		return
	}
	c.Disconnect()
}

func (c *Session) hasJustReturned() bool {
	returnedAt := c.returnedAt.Load()
	return returnedAt != 0 && c.registry.mono()-returnedAt < int64(settleTime)
}

func (c *Session) returnsQuickly() bool {
	language := process.LanguageOf(c.client.SDK)
	return language == "Java" || language == "Go"
}

// CloseSilent is Close for a client that stopped responding. If many others did so at the same time, its instances
// stay until it registers them again on any node, or until the hold ends.
func (c *Session) CloseSilent() {
	if c.Publishes() && c.registry.Hold.possible() {
		c.leave(timedOut)
		return
	}
	c.Close(reasonConnectionEnded)
}

// leave begins the absence of a client of this node.
func (c *Session) leave(why cause) {
	r := c.registry
	a := c.newAbsence(why, r.mono())
	if c.isClosed() || !c.absence.CompareAndSwap(nil, a) {
		return
	}
	c.unsubscribeAll()
	r.hadOrphans.Store(true)
	r.copies.dropSuperseded(c)
	r.absences.add(a)
}

func (c *Session) newAbsence(why cause, since int64) *absence {
	a := c.registry.newAbsence(c, why, since)
	a.returnsQuickly = c.returnsQuickly()
	return a
}

// hasReturned implements absentee. A copy without instances stays, because it knows which ones must not be restored.
func (c *Session) hasReturned(a *absence) bool {
	isOver := c.absence.Load() != a || c.isClosed()
	isCopy := c.table != nil
	return isOver || !isCopy && !c.Publishes()
}

// countInstances implements absentee.
func (c *Session) countInstances() (n int) {
	for _, p := range c.publications() {
		n += p.countInstances()
	}
	return n
}

// endAbsence implements absentee.
func (c *Session) endAbsence(a *absence) {
	switch {
	case c.table != nil:
		c.registry.copies.dropOrphan(c, a)
	case a.cause == moved:
		c.Close("the client went to another server")
	default:
		c.Close(reasonConnectionEnded)
	}
}

func (c *Session) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

// replicationDelay is how long it may take until other nodes know of a new registration.
const replicationDelay = time.Second

// DeregisterInstance does the same as Deregister, except that it removes only the given instance of a batch. It also
// finds an instance that the client registered on another node before it moved to this one. It may wait for other
// nodes.
func (c *Session) DeregisterInstance(k Key, i Instance) bool {
	r := c.registry
	c.mu.Lock()
	p, exists := c.pubs.Find(k)
	replicated := exists && r.wall()-p.sinceMs > replicationDelay.Milliseconds()
	c.mu.Unlock()
	existed, batch := c.deregisterFromBatch(k, &i)
	if !batch {
		existed = c.Deregister(k)
	}
	own, err := r.validatedCopy(Instance{IP: i.IP, Port: i.Port, Cluster: i.Cluster}, true)
	if replicated || err != nil {
		return existed
	}
	return r.deregisterMovedEverywhere(k, own, c.client.ID) || existed
}

// deregisterAbsent removes the absent instances at an address from all nodes, and reports whether there were any.
func (r *Registry) deregisterAbsent(k Key, a addr, by string) (existed bool) {
	for _, i := range r.absentAt(k, a) {
		existed = r.deregisterMovedEverywhere(k, i, by) || existed
	}
	return existed
}

// absentAt returns the instances at an address that are remembered, or whose gRPC client is absent.
func (r *Registry) absentAt(k Key, a addr) []*Instance {
	s := r.lock(&k)
	if s == nil {
		return nil
	}
	defer s.mu.Unlock()
	list := slices.DeleteFunc(s.rememberedInstances(), func(i *Instance) bool { return addrOfInstance(i) != a })
	first := &Instance{IP: a.ip, Port: a.port}
	from, _ := slices.BinarySearchFunc(s.sorted, first, func(e *entry, i *Instance) int { return compareIDs(e.registered, i) })
	for _, e := range s.sorted[from:] {
		if addrOfInstance(e.registered) != a {
			break
		}
		if e.orphaned() && !e.hasHeartbeats() {
			list = append(list, e.registered)
		}
	}
	return list
}

// deregisterMovedEverywhere calls deregisterMoved on all nodes, and reports whether one of them had the instance.
func (r *Registry) deregisterMovedEverywhere(k Key, i *Instance, by string) bool {
	existed := r.deregisterMoved(k, i, by)
	if r.HTTP.owners == nil {
		return existed
	}
	var requests sync.WaitGroup
	var found atomic.Bool
	q := newForwardRequest(namingpb.Asked_DEREGISTER_MOVED, Actor{Client: by}, k, i)
	for _, node := range r.HTTP.owners.Others() {
		requests.Go(func() {
			// If a node can't be reached, the instance is removed once it no longer responds.
			if out, ok := r.HTTP.forward(node, q); ok && out.GetKnown() {
				found.Store(true)
			}
		})
	}
	requests.Wait()
	return existed || found.Load()
}

// deregisterMoved drops an absent instance, and reports whether there was one.
func (r *Registry) deregisterMoved(k Key, i *Instance, by string) bool {
	wasRemembered := r.forgetAddress(k, addrOfInstance(i))
	s := r.lock(&k)
	if s == nil {
		return wasRemembered
	}
	defer r.release(s)
	var removed []*entry
	for _, e := range s.entriesNamed(i) {
		if e.orphaned() {
			removed = append(removed, e)
		} else if e.pub.session.client.Kind == GRPCClient {
			r.copies.superseded.add(e, r.mono()) // the client's node may be down but not yet detected
		}
	}
	s.dropMoved(removed, reasonDeregistered, by)
	return wasRemembered || len(removed) > 0
}

// dropMoved removes instances of orphaned clients. The caller holds s.mu.
func (s *service) dropMoved(removed []*entry, reason, by string) {
	if len(removed) == 0 {
		return
	}
	s.registry.unpublishOrphaned(removed)
	s.remove(removed, reason, by)
	s.changed()
}

func addrOfInstance(i *Instance) addr { return addr{i.IP, i.Port} }
