package naming

import (
	"context"
	"sync"
	"time"
)

// silenceTimeout is how long a review waits for the other nodes.
const silenceTimeout = 500 * time.Millisecond

// Hold keeps instances registered when a large share of them falls silent at once, because the cause is then more
// likely the network than the instances. Whatever would expire for silence is offered to it first. It then removes
// a single failure at once, and keeps the others for up to Config.Hold.
//
// Hold is safe for concurrent use. Its lock is a leaf lock.
type Hold struct {
	r *Registry

	// reviewing serializes reviews and End, and guards the two times. It is acquired before all other locks.
	reviewing   sync.Mutex
	recoveredAt int64 // since when too few instances are missing for a hold, in registry time; 0 before that
	reviewedAt  int64 // when candidates were last reviewed, in registry time

	mu       sync.Mutex
	pausedTo int64 // until when nothing is held, in registry time; see End
	state    HoldState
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

// count adds n instances of an absent client.
func (s *HoldState) count(a *absence, n int) {
	s.Instances += n
	if c, isSession := a.client.(*Session); isSession && c.table != nil {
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

// vote counts the silent clients of all nodes. It reports whether those that time out now suggest a network fault, and
// whether an earlier fault is over.
func (h *Hold) vote(ctx context.Context, candidates []*absence) (result holdVote) {
	r := h.r
	silence, registered := r.countSilent(true)
	if r.cfg.OtherNodes != nil && !silence.Recent.suggestsNetwork(&registered) {
		ctx, cancel := context.WithTimeout(ctx, silenceTimeout)
		for _, other := range r.cfg.OtherNodes(ctx) {
			silence.Recent.add(other.Recent)
			silence.Missing.add(other.Missing)
		}
		cancel()
	}
	result.silent, result.total = silence.Missing.Instances, registered.Instances
	result.isNetworkFault = silence.Recent.suggestsNetwork(&registered) && !h.processesEnded(ctx, candidates)
	now := r.mono()
	if silence.Missing.isMass(result.total) {
		h.recoveredAt = 0
	} else if h.recoveredAt == 0 || now-h.reviewedAt > int64(Grace) {
		h.recoveredAt = now
	}
	h.reviewedAt = now
	// When the network is back, clients need some time to reconnect. Those that are still missing after it are dead.
	result.hasRecovered = h.recoveredAt != 0 && now-h.recoveredAt >= int64(Grace)
	return result
}

// holdVote is the result of Hold.vote, with the numbers of instances on which it rests.
type holdVote struct {
	isNetworkFault, hasRecovered bool
	silent, total                int
}

// review holds the candidates of a mass failure, and ends the absence of the others. Candidates are held already, or
// overdue. The caller holds h.reviewing.
func (h *Hold) review(ctx context.Context, candidates []*absence) {
	var vote holdVote
	if len(candidates) > 0 {
		vote = h.vote(ctx, candidates)
	}
	r := h.r
	var held HoldState
	var expired int
	var last int64
	why := "the clients are back"
	for _, a := range candidates {
		if vote.isNetworkFault && !a.isHeld() {
			a.heldAt.Store(r.mono())
			a.client.announce(a)
		}
		n := a.client.countInstances()
		switch {
		case n == 0 || !a.isHeld() || h.paused():
		case a.isOverdue():
			expired, why = expired+n, "time limit reached"
		case vote.hasRecovered:
			expired, why = expired+n, "most clients are back"
		default:
			held.count(a, n)
			last = max(last, a.heldAt.Load()+int64(r.cfg.Hold))
			continue
		}
		a.end()
	}
	switch before := h.setState(held, last); {
	case held.Instances > 0 && before.Instances == 0:
		r.cfg.Log.Warn("many instances fell silent at once, holding them in the registry",
			"silent", vote.silent, "instances", vote.total, "instance_hold", r.cfg.Hold)
	case held.Instances == 0 && before.Instances > 0:
		r.cfg.Log.Info("instance hold ended", "why", why, "expired", expired)
	}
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
	for _, a := range h.r.absences.all() {
		if a.isHeld() && !a.client.hasReturned(a) {
			expired.count(a, a.client.countInstances())
			a.end()
		}
	}
	if h.setState(HoldState{}, 0).Instances > 0 {
		h.r.cfg.Log.Info("instance hold ended", "why", "ended by an operator", "expired", expired.Instances)
	}
	return expired
}
