package naming

import (
	"cmp"
	"context"
	"maps"
	"sync"
	"time"
)

const (
	// holdInterval is how often a running hold is reviewed.
	holdInterval = time.Second
	// decisionPause is the minimum time between two reviews, because each one passes over all instances.
	decisionPause = 200 * time.Millisecond
	// silenceTimeout is how long a review waits for the other nodes.
	silenceTimeout = 500 * time.Millisecond
)

// Hold keeps instances registered when a large share of them falls silent at once, because the cause is then more
// likely the network than the instances. Whatever would expire for silence is offered to it first. Run then removes
// a single failure at once, and keeps the others for up to Config.Hold.
//
// Hold is safe for concurrent use. Its lock is a leaf lock.
type Hold struct {
	r    *Registry
	wake chan struct{}

	// reviewing serializes reviews and End, and guards the two times. It is acquired before all other locks.
	reviewing   sync.Mutex
	recoveredAt int64 // since when too few instances are missing for a hold, in registry time; 0 before that
	reviewedAt  int64 // when candidates were last reviewed, in registry time

	mu         sync.Mutex
	candidates map[candidate]bool // the value is false until a review has decided to keep the candidate
	pausedTo   int64              // until when nothing is held, in registry time; see End
	state      HoldState
}

// candidate is what would have expired without the hold: a gRPC client, or an instance with heartbeats. Its methods
// are called without locks of the registry.
type candidate interface {
	// offeredAt returns when the candidate was first offered, on any node, in registry time.
	offeredAt() int64
	// keep marks its instances as held, so that other nodes can continue the hold.
	keep()
	// missing returns the number of its instances that are still silent. It returns 0 if the client is back, or is
	// known to be dead.
	missing() int
	// release ends the hold of the candidate. What is still silent expires.
	release()
}

// HoldState describes the hold on one node. The zero value means that no instances are held.
type HoldState struct {
	// Instances is the number of instances that are listed although their clients are silent.
	Instances int `json:"instances,omitempty"`
	// Orphans is how many of them belong to nodes that are down. The other nodes hold these, too.
	Orphans int `json:"orphans,omitempty"`
	// SinceMs is when the hold began, and UntilMs when it ends at the latest, in ms since 1970.
	SinceMs int64 `json:"sinceMs,omitempty"`
	UntilMs int64 `json:"untilMs,omitempty"`
}

// count adds n instances of a candidate.
func (s *HoldState) count(c candidate, n int) {
	s.Instances += n
	if _, orphan := c.(heldOrphan); orphan {
		s.Orphans += n
	}
}

// Merge returns the state of the cluster from that of two nodes, or of a node and all others.
func (s HoldState) Merge(o HoldState) HoldState {
	if s.SinceMs == 0 || o.SinceMs != 0 && o.SinceMs < s.SinceMs {
		s.SinceMs = o.SinceMs
	}
	s.Instances += o.Instances - min(s.Orphans, o.Orphans)
	s.Orphans, s.UntilMs = max(s.Orphans, o.Orphans), max(s.UntilMs, o.UntilMs)
	return s
}

func (h *Hold) init(r *Registry) {
	h.r, h.wake, h.candidates = r, make(chan struct{}, 1), make(map[candidate]bool)
}

// State returns the state of the hold on this node.
func (h *Hold) State() HoldState {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state
}

// possible reports whether an instance that expires now could be held.
func (h *Hold) possible() bool {
	return h.r.cfg.Hold > 0 && h.r.counts.instances.Load() >= minSilentClients && !h.paused()
}

// paused reports whether an operator has just ended the hold.
func (h *Hold) paused() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.r.mono() < h.pausedTo
}

// offer hands a candidate over to Run, which calls its release method sooner or later.
func (h *Hold) offer(c candidate) { h.add(c, false) }

// add adds a candidate. If `decided` is set, another node has already decided to keep it.
func (h *Hold) add(c candidate, decided bool) {
	h.mu.Lock()
	h.candidates[c] = decided
	h.mu.Unlock()
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// run reviews the candidates until ctx ends.
func (h *Hold) run(ctx context.Context) {
	var due <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.wake:
		case <-due:
		}
		if due = nil; h.review(ctx) {
			due = time.After(holdInterval)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(decisionPause):
		}
	}
}

func (h *Hold) snapshot() map[candidate]bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return maps.Clone(h.candidates)
}

// review releases the candidates that must not be held, or no longer. It reports whether any are left.
func (h *Hold) review(ctx context.Context) bool {
	h.reviewing.Lock()
	defer h.reviewing.Unlock()
	r, candidates := h.r, h.snapshot()
	if len(candidates) == 0 {
		return false
	}
	silence, registered := r.countSilent(true)
	total := registered.Instances
	if r.cfg.OtherNodes != nil && !silence.Recent.suggestsNetwork(&registered) {
		ctx, cancel := context.WithTimeout(ctx, silenceTimeout)
		for _, other := range r.cfg.OtherNodes(ctx) {
			silence.Recent.add(other.Recent)
			silence.Missing.add(other.Missing)
		}
		cancel()
	}
	networkFault := silence.Recent.suggestsNetwork(&registered) && !h.processesEnded(ctx, candidates)
	now := r.mono()
	if silence.Missing.isMass(total) {
		h.recoveredAt = 0
	} else if h.recoveredAt == 0 || now-h.reviewedAt > int64(Grace) {
		h.recoveredAt = now
	}
	h.reviewedAt = now
	// When the network is back, clients need some time to reconnect. Those that are still missing after it are dead.
	recovered := h.recoveredAt != 0 && now-h.recoveredAt >= int64(Grace)

	var held HoldState
	var expired int
	var last int64
	why := "the clients are back"
	for c, decided := range candidates {
		n, until := c.missing(), c.offeredAt()+int64(r.cfg.Hold)
		switch {
		case n == 0, !decided && !networkFault:
		case now >= until:
			expired, why = expired+n, "time limit reached"
		case decided && recovered:
			expired, why = expired+n, "most clients are back"
		default:
			held.count(c, n)
			last = max(last, until)
			if !decided {
				c.keep()
				h.mu.Lock()
				h.candidates[c] = true
				h.mu.Unlock()
			}
			continue
		}
		h.release(c)
	}
	switch before := h.setState(held, last); {
	case held.Instances > 0 && before.Instances == 0:
		r.cfg.Log.Warn("many instances fell silent at once, holding them in the registry",
			"silent", silence.Missing.Instances, "instances", total, "instance_hold", r.cfg.Hold)
	case held.Instances == 0 && before.Instances > 0:
		r.cfg.Log.Info("instance hold ended", "why", why, "expired", expired)
	}
	return held.Instances > 0
}

func (h *Hold) release(c candidate) {
	h.mu.Lock()
	delete(h.candidates, c)
	h.mu.Unlock()
	c.release()
}

// setState records how many instances are held, and until when, in registry time. It returns the previous state.
func (h *Hold) setState(held HoldState, until int64) (before HoldState) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if before, h.state = h.state, held; held.Instances == 0 {
		return before
	}
	now := h.r.wall()
	h.state.SinceMs, h.state.UntilMs = before.SinceMs, now+(until-h.r.mono())/int64(time.Millisecond)
	if before.Instances == 0 {
		h.state.SinceMs = now
	}
	return before
}

// End lets the held instances of this node expire, and returns their number. Instances that fell silent with them,
// but have not timed out yet, won't be held either.
func (h *Hold) End() (expired HoldState) {
	h.reviewing.Lock()
	defer h.reviewing.Unlock()
	h.mu.Lock()
	h.pausedTo = h.r.mono() + int64(silenceWindow)
	h.mu.Unlock()
	for c := range h.snapshot() {
		expired.count(c, c.missing())
		h.release(c)
	}
	if h.setState(HoldState{}, 0).Instances > 0 {
		h.r.cfg.Log.Info("instance hold ended", "why", "ended by an operator", "expired", expired.Instances)
	}
	return expired
}

// reasonConnectionEnded is the reason given for the removal of a gRPC client that disconnected or stopped responding.
const reasonConnectionEnded = "the connection ended"

// CloseSilent is Close for a client that stopped responding. If many others did so at the same time, its instances
// stay until it registers them again on any node, or until the hold ends.
func (c *Session) CloseSilent() {
	r := c.registry
	if !c.Publishes() || !r.Hold.possible() {
		c.Close(reasonConnectionEnded)
		return
	}
	c.unsubscribeAll()
	r.hadOrphans.Store(true)
	c.heldAt.Store(r.mono())
	r.copies.dropSuperseded(c)
	r.Hold.offer(heldClient{c})
}

// heldClient is a gRPC client of this node whose connection was closed for silence.
type heldClient struct{ *Session }

func (c heldClient) offeredAt() int64 { return c.heldAt.Load() }
func (c heldClient) keep()            { c.markHeld(c.offeredAt()) }
func (c heldClient) missing() int     { return c.countInstances() }
func (c heldClient) release()         { c.Close(reasonConnectionEnded) }

// heldOrphan is the copy of a gRPC client whose node is down, or cut off together with its clients.
type heldOrphan struct {
	*Session
	inherited bool // another node held it first; probes then don't count
}

func (c heldOrphan) offeredAt() int64 { return c.heldAt.Load() }
func (c heldOrphan) keep()            { c.markHeld(c.offeredAt()) }

func (c heldOrphan) missing() int {
	if !c.table.orphaned.Load() || c.lastAnswer() == Refuses && !c.inherited {
		return 0
	}
	return c.countInstances()
}

func (c heldOrphan) release() {
	copies, t := &c.registry.copies, c.table
	copies.mu.Lock()
	defer copies.mu.Unlock()
	c.heldAt.Store(0)
	if !c.inherited {
		c.markHeld(0)
	}
	overdue := c.inherited && c.missing() > 0 // it timed out before its node went down
	if t.clients[c.client.ID] == c.Session && (overdue || t.expired(c.Session, c.registry.mono())) {
		copies.dropOrphan(t, c.client.ID)
	}
}

// heldHeartbeat is an instance whose heartbeats stopped. It stays healthy, and its timer is not set.
type heldHeartbeat struct{ *publication }

func (p heldHeartbeat) offeredAt() int64 {
	return cmp.Or(p.heldSince.Load(), p.heartbeat.heldAt.Load())
}
func (p heldHeartbeat) keep() { p.markHeld(p.offeredAt()) }

func (p heldHeartbeat) missing() int {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	if p.heartbeat.last.Load() >= p.heartbeat.heldAt.Load() {
		return 0
	}
	return len(p.entries)
}

func (p heldHeartbeat) release() {
	r := p.service.registry
	p.service.mu.Lock()
	defer r.release(p.service)
	p.heartbeat.heldAt.Store(0)
	p.markHeld(0)
	r.HTTP.checkHeartbeatLocked(p.publication, r.mono(), false)
}
