package naming

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// A client is connected, absent or held. It is absent if no node is in contact with it, although it may be alive, and
// held if many fell silent together with it. watchAbsences removes it when absenceFacts.limit has passed.

const (
	// absenceInterval is the longest time between two reviews.
	absenceInterval = time.Second
	// reviewPause is the minimum time between two reviews, because one may pass over all instances.
	reviewPause = 200 * time.Millisecond
)

// absence is the state of a client that is not connected.
type absence struct {
	registry       *Registry
	client         absentee
	cause          cause
	returnsQuickly bool

	since  atomic.Int64 // when it began, in registry time
	start  atomic.Int64 // the same moment, as a result of Registry.servedFor
	heldAt atomic.Int64 // when the client was first held, on any node, in registry time; 0 if it is not held
	answer atomic.Uint32

	isProbing atomic.Bool
	// Only watchAbsences uses these fields.
	probeAt     int64 // when the next probe is due, in registry time
	isAnnounced bool
}

// absentee is a gRPC client, an instance with heartbeats, or an address from before a restart. Its methods are called
// without locks of the registry.
type absentee interface {
	// hasReturned reports whether the absence is over, because the client is back or has no instances left.
	hasReturned(*absence) bool
	countInstances() int
	// addresses returns the host:port of some instances. The list is empty if none has a port.
	addresses() []string
	// announce sends the state of the absence to the other nodes.
	announce(*absence)
	// dropReused removes the instances whose addresses belong to new processes.
	dropReused(*absence, newcomers)
	// endAbsence removes the instances that have not returned.
	endAbsence(*absence)
}

// absenceSet has the absences on this node. Its lock is a leaf lock.
type absenceSet struct {
	mu   sync.Mutex
	set  map[*absence]bool
	wake chan struct{}

	closedFor atomic.Int64 // how long this node has admitted no clients, in ns
	silentAt  atomic.Int64 // when a member was last silent, as a result of Registry.servedFor
}

func (s *absenceSet) init() {
	s.wake = make(chan struct{}, 1)
	s.silentAt.Store(-never)
}

func (s *absenceSet) all() []*absence {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.set))
}

func (s *absenceSet) add(a *absence) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.set == nil {
		s.set = make(map[*absence]bool)
	}
	s.set[a] = true
	s.requestReview()
}

func (s *absenceSet) remove(a *absence) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(s.set, a); len(s.set) == 0 {
		s.set = nil // maps never shrink
	}
}

func (s *absenceSet) requestReview() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// servedFor returns for how long this node has admitted clients, in ns. A client can't return at other times.
func (r *Registry) servedFor() int64 { return r.mono() - r.absences.closedFor.Load() }

// newAbsence returns an absence that began at a registry time. The caller adds it to r.absences.
func (r *Registry) newAbsence(client absentee, why cause, since int64) *absence {
	a := &absence{registry: r, client: client, cause: why}
	a.since.Store(since)
	a.start.Store(since - r.absences.closedFor.Load())
	if r.cfg.Probe == nil {
		a.answer.Store(uint32(NoAnswer))
	}
	return a
}

// backdate records that the absence began no later than at a registry time.
func (a *absence) backdate(since int64) {
	if earlierBy := a.since.Load() - since; earlierBy > 0 {
		a.since.Store(since)
		a.start.Add(-earlierBy)
	}
}

func (a *absence) isHeld() bool { return a.heldAt.Load() != 0 }

func (a *absence) facts() absenceFacts {
	r := a.registry
	return absenceFacts{
		cause: a.cause, answer: Answer(a.answer.Load()), returnsQuickly: a.returnsQuickly, isHeld: a.isHeld(),
		silentFor: time.Duration(max(r.absences.silentAt.Load()-a.start.Load(), 0)), hold: r.cfg.Hold,
	}
}

// waited returns the time that counts against the limit. A hold runs in real time, because it ends on all nodes at once.
func (a *absence) waited() time.Duration {
	if heldAt := a.heldAt.Load(); heldAt != 0 {
		return time.Duration(a.registry.mono() - heldAt)
	}
	return time.Duration(a.registry.servedFor() - a.start.Load())
}

func (a *absence) timeLeft() time.Duration { return a.facts().limit() - a.waited() }

func (a *absence) isOverdue() bool { return a.timeLeft() <= 0 }

func (a *absence) end() {
	a.registry.absences.remove(a)
	a.client.endAbsence(a)
}

// watchAbsences probes the absent clients and removes the overdue ones, until ctx ends.
func (r *Registry) watchAbsences(ctx context.Context) {
	probes := newProber(r)
	defer probes.running.Wait()
	var loggedLimit time.Duration
	var deadline <-chan time.Time // of the absence that ends next
	for last := r.mono(); ; {
		select {
		case <-ctx.Done():
			return
		case <-r.absences.wake:
		case <-deadline:
		case <-clock.NextTick(absenceInterval):
		}
		now := r.mono()
		wasSuspended := time.Duration(now-last) > absenceInterval+stallThreshold
		if wasSuspended || r.cfg.AdmitsClients != nil && !r.cfg.AdmitsClients() {
			r.absences.closedFor.Add(now - last)
		}
		last = now
		isMemberSilent := r.cfg.IsMemberSilent != nil && r.cfg.IsMemberSilent()
		if isMemberSilent {
			r.absences.silentAt.Store(r.servedFor())
		}
		all := r.absences.all()
		probes.startDue(ctx, all)
		r.dropReusedAddresses(all)
		deadline = r.reviewAbsences(ctx)
		loggedLimit = r.logLimit(all, isMemberSilent, loggedLimit)
		if len(all) == 0 {
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(reviewPause):
		}
	}
}

// reviewAbsences ends the absences that are over. The Hold decides about those that may be part of a mass failure.
// It returns a channel that is ready when the next absence ends, or nil if none does before the next tick.
func (r *Registry) reviewAbsences(ctx context.Context) (deadline <-chan time.Time) {
	r.Hold.reviewing.Lock()
	defer r.Hold.reviewing.Unlock()
	var candidates []*absence
	soonest := absenceInterval
	for _, a := range r.absences.all() {
		a.start.Add(min(r.servedFor()-a.start.Load(), 0)) // it may have begun before a suspension was noticed
		switch {
		case a.client.hasReturned(a):
			a.end()
		case a.isHeld():
			candidates = append(candidates, a)
		case !a.isOverdue():
			a.announceOnce()
			soonest = min(soonest, a.timeLeft())
		case a.facts().mayBeCutOff() && r.Hold.possible():
			candidates = append(candidates, a)
		default:
			a.end()
		}
	}
	if soonest < absenceInterval {
		deadline = time.After(soonest)
	}
	r.Hold.review(ctx, candidates)
	return deadline
}

// announceOnce waits a moment, because most clients that move are back at once.
func (a *absence) announceOnce() {
	if !a.isAnnounced && time.Duration(a.registry.mono()-a.since.Load()) >= absenceInterval {
		a.isAnnounced = true
		a.client.announce(a)
	}
}

// logLimit logs how long an open port keeps an absent instance, if that differs from `logged`. It returns the new value.
func (r *Registry) logLimit(all []*absence, isMemberSilent bool, logged time.Duration) time.Duration {
	if !slices.ContainsFunc(all, func(a *absence) bool { return a.isAnnounced && a.facts().needsProbe() }) {
		return 0
	}
	open := absenceFacts{answer: Accepts, hold: r.cfg.Hold}
	if isMemberSilent {
		open.silentFor = r.cfg.Hold
	}
	if open.limit() != logged {
		r.cfg.Log.Info("clients are absent, keeping their instances while their ports accept connections",
			"timeout", open.limit(), "member_silent", isMemberSilent)
	}
	return open.limit()
}
