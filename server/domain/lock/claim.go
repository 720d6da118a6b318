package lock

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

const (
	// extendTimeout is how long Extend retries. The Java SDK waits 15 s for a response.
	extendTimeout    = 12 * time.Second
	extendRetryDelay = 100 * time.Millisecond
	// maxLingerMs is the maximum time for which a lock stays held after a release that may be a repetition.
	maxLingerMs = 30_000
)

// Claim is a request of a client that identifies itself by its owner name instead of a token, as the Java SDK 3.3
// does. Such clients repeat requests whose response was lost; DESIGN.md explains how sessions make that safe.
type Claim struct {
	Key string
	// Owner is the name of the holder. If it is "", Enter acquires a lock that any client may release.
	Owner string
	// Client is the name of the requesting program, for display.
	Client string
	// Session must change whenever the client may have missed a result, for example with each connection.
	Session string
	// Reentrant lets the owner acquire the lock again while it holds it.
	Reentrant bool
	// AutoRenewed means that the client starts to renew the lease when it learns that it has acquired a free lock.
	// It can then acquire the lock again only in the session that last acquired or renewed it.
	AutoRenewed bool
	// Lease is the length of the lease, from 1 ms to MaxLease.
	Lease time.Duration
}

// claim is a Claim with its user.
type claim struct {
	Claim
	user string
}

// heldBy reports whether an owner holds l through Enter. Owner names are no secret, so the user must match, too,
// unless one of the requests was made while authentication was off.
func (l *Lock) heldBy(owner, user string) bool {
	return l != nil && l.Holds > 0 && l.Owner == owner && (l.User == user || l.User == "" || user == "")
}

// reenters reports whether c may acquire l although it is held.
func (c *claim) reenters(l *Lock) bool {
	return l.heldBy(c.Owner, c.user) && l.Reentrant && c.Reentrant && (!c.AutoRenewed || l.Session == c.Session)
}

// Enter acquires a lock, or acquires it once more for its holder. Lock.Holds is the new count. The faults are
// those of Acquire.
//
// If the lock is held and w is not nil, the client is queued until it acquires the lock, w.Timeout expires or
// CancelWait is called. Enter then returns its position from 0 instead of an error, and no lock. Clients that are
// willing to wait don't overtake those that already wait on this node.
func (s *Service) Enter(ctx context.Context, by journal.Actor, c Claim, w *Waiter) (l *Lock, position int, err error) {
	r, own := Request{Key: c.Key, Owner: c.Owner, Client: c.Client, Lease: c.Lease}, &claim{c, by.User}
	if err := r.check(); err != nil {
		return nil, 0, err
	}
	if w == nil || own.reenters(s.state.Get(c.Key)) || s.queue.takeTurn(c.Key, w.ID) {
		l, err = s.enter(ctx, by, c, r)
		if w == nil {
			return l, 0, err
		}
		if fault.CodeOf(err) != CodeHeld {
			s.CancelWait(c.Key, w.ID)
			return l, 0, err
		}
	}
	position, err = s.queue.joinRemote(own, w, s.leases.now())
	return nil, position, err
}

func (s *Service) enter(ctx context.Context, by journal.Actor, c Claim, r Request) (*Lock, error) {
	if c.Owner == "" {
		return s.try(ctx, by, r)
	}
	m, err := s.acquireCommand(by, r)
	if err != nil {
		return nil, err
	}
	out, err := s.submit(context.WithoutCancel(ctx), KindEnter, &lockpb.Enter{Acquire: m, Session: c.Session, Reentrant: c.Reentrant, SameSession: c.AutoRenewed})
	return out.Lock, err
}

// Extend restarts the lease of a lock that c.Owner holds. Otherwise it returns a Conflict fault with CodeLost.
//
// It retries while the journal is unavailable, as during an election: a renewal can be repeated safely, and the
// Java SDK stops renewing after the first failure.
func (s *Service) Extend(ctx context.Context, by journal.Actor, c Claim) error {
	if err := errors.Join(checkKey(c.Key), checkLease(c.Lease)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, extendTimeout)
	defer cancel()
	for {
		_, err := s.submit(ctx, KindExtend, &lockpb.Extend{Key: c.Key, Owner: c.Owner, Session: c.Session, Actor: actorPB(by), LeaseMs: c.Lease.Milliseconds()})
		if err == nil || fault.KindOf(err) != fault.Unavailable {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(extendRetryDelay):
		}
	}
}

// Leave undoes one Enter of c.Owner and returns how many remain. If the owner doesn't hold the lock, it returns a
// Conflict fault with CodeLost.
func (s *Service) Leave(ctx context.Context, by journal.Actor, c Claim) (holds int, err error) {
	if err := checkKey(c.Key); err != nil {
		return 0, err
	}
	out, err := s.submit(ctx, KindLeave, &lockpb.Leave{Key: c.Key, Owner: c.Owner, Session: c.Session, Actor: actorPB(by)})
	if out.Lock != nil {
		holds = out.Lock.Holds
	}
	return holds, err
}

func (s *State) enter(m *lockpb.Enter) (Outcome, []journal.Change) {
	a := cmp.Or(m.Acquire, &lockpb.Acquire{})
	current := s.Get(a.Key)
	c := claim{Claim{Owner: a.Owner, Session: m.Session, Reentrant: m.Reentrant, AutoRenewed: m.SameSession}, a.Actor.GetUser()}
	if !c.reenters(current) {
		return s.acquire(a, Lock{Holds: 1, Reentrant: m.Reentrant, Session: m.Session})
	}
	l := *current
	l.Holds++
	l.Renewals++
	l.Session, l.LeaseMs = m.Session, max(l.LeaseMs, a.LeaseMs) // the outer hold relies on its lease
	return Outcome{Lock: &l}, s.apply(Change{Before: current, After: &l})
}

func (s *State) extend(m *lockpb.Extend) (Outcome, []journal.Change) {
	current := s.Get(m.Key)
	if !current.heldBy(m.Owner, m.Actor.GetUser()) {
		return notHeld(m.Key, m.Owner), nil
	}
	l := *current
	l.Renewals++
	l.Session, l.LeaseMs = m.Session, m.LeaseMs
	return Outcome{Lock: &l}, s.apply(Change{Before: current, After: &l})
}

func (s *State) leave(m *lockpb.Leave) (Outcome, []journal.Change) {
	current := s.Get(m.Key)
	if !current.heldBy(m.Owner, m.Actor.GetUser()) {
		return notHeld(m.Key, m.Owner), nil
	}
	l := *current
	l.Holds--
	l.LeftIn = cmp.Or(l.LeftIn, m.Session)
	switch {
	case l.Holds > 0:
	case l.LeftIn == m.Session:
		return Outcome{Released: 1}, s.apply(Change{Before: current, User: m.Actor.GetUser(), IP: m.Actor.GetIp()})
	default: // one of the releases may be a repetition, so the owner may still be at work
		l.Renewals++
		l.LeaseMs = min(l.LeaseMs, maxLingerMs)
	}
	return Outcome{Lock: &l}, s.apply(Change{Before: current, After: &l})
}

func notHeld(key, owner string) Outcome {
	return Outcome{Fault: fault.New(fault.Conflict, "lock %s is not held by %s", key, owner).WithCode(CodeLost)}
}
