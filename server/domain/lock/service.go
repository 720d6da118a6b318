package lock

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

// Limits of lock requests.
const (
	// MaxLease is the maximum length of a lease, as in Nacos.
	MaxLease = 30 * time.Minute
	// MaxWait is the maximum time that a request may wait for a lock.
	MaxWait = time.Minute
	// MaxKey is the maximum length of a key in characters. MaxName is the maximum length of the name of an
	// owner or client.
	MaxKey  = 512
	MaxName = 256
)

const (
	// maxExpireBatch is the maximum number of leases that one command ends.
	maxExpireBatch = 1000
	// followerDelay is how long followers wait for the leader to end an expired lease before they end it
	// themselves. This matters if the leader was started recently: its timer for the lease started late, so it
	// would end the lease late.
	followerDelay = 2 * time.Second
	// expireRetryDelay is the retry delay of Run after a failed command.
	expireRetryDelay = time.Second
)

// Options are the settings of a Service. Zero values mean the defaults.
type Options struct {
	// MaxCount is the maximum number of locks. It may be exceeded slightly, because pending commands are not
	// counted. Default 100,000.
	MaxCount int
	// MaxWaiting is the maximum number of requests on this node that wait for locks. Default 1000.
	MaxWaiting int
	// SubmitTimeout is the timeout of a write. Default 10 s.
	SubmitTimeout time.Duration
	// Leads reports whether this node is the leader, which ends expired leases immediately. Default: always
	// true. It must not block.
	Leads func() bool
	// Strong blocks until this node has applied everything that any node acknowledged before the call. It is
	// nil on a standalone server. It returns an Unavailable fault if the other nodes can't be reached.
	Strong func(context.Context) error
	// OnEvent, if not nil, is called for each acquired, released or expired lock. It runs on the goroutine
	// that applies commands, and must not block.
	OnEvent func(Event)
}

func actorPB(a journal.Actor) *lockpb.Actor { return &lockpb.Actor{User: a.User, Ip: a.IP} }

// Request is a request to acquire a lock.
type Request struct {
	Key string
	// Owner is the name of the holder. If it is "", any client may release the lock.
	Owner string
	// Client is the name of the requesting program, for display.
	Client string
	// Lease is the length of the lease, from 1 ms to MaxLease.
	Lease time.Duration
	// Wait is how long to wait if the lock is held, at most MaxWait.
	Wait time.Duration
}

// Service provides locks to the APIs. It is safe for concurrent use.
type Service struct {
	state   *State
	leases  *leases
	queue   *queue
	journal journal.Journal
	clock   clock.Clock
	opts    Options
}

// New returns a service and its state. The state is empty: the caller loads it, passes committed commands to
// it, and calls Use before the first write.
func New(c clock.Clock, o Options) (*Service, *State) {
	if o.MaxCount <= 0 {
		o.MaxCount = 100_000
	}
	if o.MaxWaiting <= 0 {
		o.MaxWaiting = 1000
	}
	if o.SubmitTimeout <= 0 {
		o.SubmitTimeout = 10 * time.Second
	}
	if o.Leads == nil {
		o.Leads = func() bool { return true }
	}
	s := &Service{state: NewState(), leases: newLeases(), clock: c, opts: o}
	s.queue = &queue{maxWaiting: o.MaxWaiting, joined: make(chan struct{}, 1), byKey: make(map[string][]*waiter)}
	s.state.onEvent = o.OnEvent
	s.state.changed = func(before, after *Lock) {
		s.leases.changed(before, after)
		if after == nil {
			s.queue.wakeNext(before.Key)
		}
	}
	return s, s.state
}

// Use sets the journal that receives the commands. Call it once, before serving.
func (s *Service) Use(j journal.Journal) { s.journal = j }

// HeldLock is a lock with the remaining time of its lease, as measured by this node.
type HeldLock struct {
	*Lock
	Remaining time.Duration
}

// All returns all locks, sorted by key.
func (s *Service) All() []HeldLock {
	all := s.state.All()
	list := make([]HeldLock, len(all))
	for i, l := range all {
		list[i] = HeldLock{l, s.leases.remaining(l)}
	}
	return list
}

// Find returns the locks whose key, owner, client, user or address contains text, sorted by key. It ignores
// case.
func (s *Service) Find(text string) []HeldLock {
	text = strings.ToLower(text)
	return slices.DeleteFunc(s.All(), func(l HeldLock) bool {
		return !slices.ContainsFunc([]string{l.Key, l.Owner, l.Client, l.User, l.IP}, func(of string) bool { return strings.Contains(strings.ToLower(of), text) })
	})
}

// Get returns the lock with this key. ok is false if it is free.
func (s *Service) Get(key string) (_ HeldLock, ok bool) {
	l := s.state.Get(key)
	if l == nil {
		return HeldLock{}, false
	}
	return HeldLock{l, s.leases.remaining(l)}, true
}

// Latest returns the lock with this key, including changes that only other nodes have applied so far. If token
// isn't 0, the lock must have that token. Latest returns nil if there is no such lock. If Options.Strong fails,
// Latest returns its fault.
func (s *Service) Latest(ctx context.Context, key string, token uint64) (*Lock, error) {
	find := func() *Lock {
		if l := s.state.Get(key); l != nil && (token == 0 || l.Token == token) {
			return l
		}
		return nil
	}
	if l := find(); l != nil && token != 0 || s.opts.Strong == nil { // tokens are unique, so the lock is current
		return l, nil
	}
	if err := s.opts.Strong(ctx); err != nil {
		return nil, err
	}
	return find(), nil
}

// Len returns the number of locks.
func (s *Service) Len() int { return s.state.Len() }

// Acquire acquires a lock that is free or whose lease has expired. If the lock is held, it waits up to r.Wait
// or until ctx ends. The holder must measure its lease from the time when it sent the request, not from the
// response.
//
// If the lock is still held, even by another request of the same owner, Acquire returns a Conflict fault with
// CodeHeld. An invalid request returns an Invalid fault. If a limit is reached, the fault is Limited. After
// an Unavailable fault, the lock may have been acquired anyway.
func (s *Service) Acquire(ctx context.Context, by journal.Actor, r Request) (*Lock, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	l, err := s.try(ctx, by, r)
	if r.Wait <= 0 || fault.CodeOf(err) != CodeHeld {
		return l, err
	}
	return s.wait(ctx, by, r, err)
}

// wait queues the request, and tries again each time the queue wakes it. After r.Wait, it returns the fault
// of the last attempt.
func (s *Service) wait(ctx context.Context, by journal.Actor, r Request, refusal error) (*Lock, error) {
	over, cancel := context.WithTimeout(ctx, r.Wait)
	defer cancel()
	w, err := s.queue.join(r.Key)
	if err != nil {
		return nil, err
	}
	defer func() {
		s.queue.leave(w)
		s.wakeNext(r.Key) // the queue may just have woken this request, so wake the next one
	}()
	s.wakeNext(r.Key) // the lock may have been released before the request was in the queue
	for {
		select {
		case <-over.Done():
			if ctx.Err() != nil {
				return nil, fault.New(fault.Unavailable, "the server is stopping; try another node, or try again later")
			}
			return nil, refusal
		case <-w.wake:
		}
		l, err := s.try(ctx, by, r)
		if fault.CodeOf(err) != CodeHeld {
			return l, err
		}
		refusal = err
	}
}

func (s *Service) wakeNext(key string) {
	if s.state.Get(key) == nil {
		s.queue.wakeNext(key)
	}
}

func (s *Service) try(ctx context.Context, by journal.Actor, r Request) (*Lock, error) {
	m, err := s.acquireCommand(by, r)
	if err != nil {
		return nil, err
	}
	// Finish the request even if the caller stops waiting now.
	out, err := s.submit(context.WithoutCancel(ctx), KindAcquire, m)
	return out.Lock, err
}

// acquireCommand returns the command for a request, or a Limited fault if there are too many locks.
func (s *Service) acquireCommand(by journal.Actor, r Request) (*lockpb.Acquire, error) {
	current := s.state.Get(r.Key)
	if n := s.state.Len(); current == nil && n >= s.opts.MaxCount {
		return nil, fault.New(fault.Limited, "limit of %d locks reached", n)
	}
	return &lockpb.Acquire{
		Key: r.Key, Owner: r.Owner, Client: r.Client, Actor: actorPB(by), LeaseMs: r.Lease.Milliseconds(), AtMs: clock.Millis(s.clock), Lapsed: s.leases.expiredLease(current),
	}, nil
}

// Renew restarts a lease with a new length. The holder must measure the lease from the time when it sent the
// request, not from the response. Renew returns a Conflict fault with CodeLost if the lock is no longer held
// with that token.
func (s *Service) Renew(ctx context.Context, key string, token uint64, lease time.Duration) (*Lock, error) {
	if err := errors.Join(checkKey(key), checkLease(lease)); err != nil {
		return nil, err
	}
	out, err := s.submit(ctx, KindRenew, &lockpb.Renew{Key: key, Token: token, LeaseMs: lease.Milliseconds()})
	return out.Lock, err
}

// Release releases the lock that is held with this token. Token 0 releases the lock regardless of its token,
// but only if the lock has no owner. It returns false without an error if there is no such lock.
func (s *Service) Release(ctx context.Context, by journal.Actor, key string, token uint64) (released bool, err error) {
	if err := checkKey(key); err != nil {
		return false, err
	}
	out, err := s.submit(ctx, KindRelease, &lockpb.Release{Key: key, Token: token, Actor: actorPB(by)})
	return out.Released > 0, err
}

// Run ends expired leases and reminds waiting clients until ctx ends. It reports write errors to the `failed`
// callback and retries.
func (s *Service) Run(ctx context.Context, failed func(error)) error {
	var reminding sync.WaitGroup
	defer reminding.Wait()
	reminding.Go(func() { s.remindWaiters(ctx) })
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.leases.wake:
		case <-timer.C:
		}
		now, delay := s.leases.now(), time.Duration(0)
		if !s.opts.Leads() {
			delay = followerDelay
		}
		expired, next := s.leases.expired(now.Add(-delay), maxExpireBatch)
		pause := max(next.Add(delay).Sub(now), time.Millisecond)
		if len(expired) > 0 {
			if _, err := s.submit(ctx, KindExpire, &lockpb.Expire{Lapsed: expired}); err != nil && ctx.Err() == nil {
				failed(err)
				pause = expireRetryDelay
			}
		}
		if next.IsZero() && len(expired) == 0 {
			timer.Stop() // until there is a lease
			continue
		}
		timer.Reset(min(pause, MaxLease))
	}
}

func (r *Request) check() error {
	if err := errors.Join(checkKey(r.Key), checkLease(r.Lease)); err != nil {
		return err
	}
	for _, name := range []string{r.Owner, r.Client} {
		if n := utf8.RuneCountInString(name); n > MaxName || !utf8.ValidString(name) {
			return fault.New(fault.Invalid, "the lock owner must have 1 to %d characters, has %d", MaxName, n)
		}
	}
	if r.Wait < 0 || r.Wait > MaxWait {
		return fault.New(fault.Invalid, "the maximum wait time for a lock is %s, not %s", MaxWait, r.Wait)
	}
	return nil
}

func checkKey(key string) error {
	switch n := utf8.RuneCountInString(key); {
	case strings.TrimSpace(key) == "":
		return fault.New(fault.Invalid, "the lock key is required")
	case !utf8.ValidString(key) || strings.ContainsFunc(key, unicode.IsControl):
		return fault.New(fault.Invalid, "the lock key %q must be UTF-8 without control characters", key)
	case n > MaxKey:
		return fault.New(fault.Invalid, "the lock key has %d characters, at most %d are allowed", n, MaxKey)
	}
	return nil
}

func checkLease(lease time.Duration) error {
	if lease < time.Millisecond || lease > MaxLease {
		return fault.New(fault.Invalid, "a lease must last from 1 ms to %s, not %s", MaxLease, lease)
	}
	return nil
}

func (s *Service) submit(ctx context.Context, kind journal.Kind, m proto.Message) (Outcome, error) {
	return journal.SubmitMessage[Outcome](ctx, s.journal, s.opts.SubmitTimeout, kind, m)
}
