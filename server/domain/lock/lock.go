// Package lock implements distributed locks: their holders, their leases, and the tokens that distinguish one
// holder from the next. DESIGN.md explains whose clock determines when a lease expires.
package lock

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock/lockpb"
)

const firstKind journal.Kind = 600

// Command kinds of this package. Numbers must not be reused.
const (
	KindAcquire = firstKind + 0
	KindRenew   = firstKind + 1
	KindRelease = firstKind + 2
	KindExpire  = firstKind + 3
	KindEnter   = firstKind + 4
	KindExtend  = firstKind + 5
	KindLeave   = firstKind + 6
)

// Lock is an acquired lock. It is immutable.
type Lock struct {
	Key string `json:"-"`
	// Token is larger than the tokens of all locks acquired earlier, even under other keys.
	Token uint64 `json:"token"`
	// Owner is the name that the holder chose. Any client may release a lock without an owner.
	Owner string `json:"owner,omitzero"`
	// Client is the program that acquired the lock. User and IP identify the user who ran it.
	Client string `json:"client,omitzero"`
	User   string `json:"user,omitzero"`
	IP     string `json:"ip,omitzero"`
	// SinceMs is when the lock was acquired, in Unix milliseconds by the clock of the node that received the
	// request.
	SinceMs int64 `json:"sinceMs,omitzero"`
	// LeaseMs is the length of the lease, which starts when the lock is acquired or renewed. Renewals is the
	// number of renewals.
	LeaseMs  int64  `json:"leaseMs,omitzero"`
	Renewals uint64 `json:"renewals,omitzero"`

	// The remaining fields are set only for locks acquired through a Claim with an owner.

	// Holds is how often the owner has acquired the lock and not released it. It can exceed 1 only if Reentrant is set.
	Holds     int  `json:"holds,omitzero"`
	Reentrant bool `json:"reentrant,omitzero"`
	// Session is the session that last acquired or renewed the lock. LeftIn is the session of the first release.
	Session string `json:"session,omitzero"`
	LeftIn  string `json:"leftIn,omitzero"`
}

// Change is a change of a lock's row. Before is nil for a new lock. After is nil for a released lock. The row
// with the empty key isn't a lock. It stores the last assigned token.
type Change struct {
	Before, After *Lock
	// Expired means that the lease of Before expired. Otherwise the lock was released. User and IP identify
	// who released it, if known.
	Expired  bool
	User, IP string
}

// Size implements journal.Change.
func (Change) Size() int { return 0 }

// Event is a committed change of a lock.
type Event struct {
	// Op is OpAcquire, OpRelease or OpExpire.
	Op string
	// Lock is the acquired or released lock.
	Lock *Lock
	// User and IP identify the user who made the change. They are "" for an expired lock.
	User, IP string
}

// Operations of an Event.
const (
	OpAcquire = "acquire"
	OpRelease = "release"
	OpExpire  = "expire"
)

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Lock is the acquired, renewed or partly released lock.
	Lock *Lock
	// Released is the number of released locks.
	Released int
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// Codes of Conflict faults.
const (
	// CodeHeld means that another client holds the lock.
	CodeHeld fault.Code = "lockHeld"
	// CodeLost means that the lock is no longer held with this token, or by this owner.
	CodeLost fault.Code = "lockLost"
)

// State holds all locks in memory and executes commands on them. Only one goroutine may write; reads are safe
// at any time.
type State struct {
	rows journal.Records[Lock] // the row with the empty key has the last assigned token

	// Both callbacks run on the goroutine that applies commands. onEvent is called for each committed change.
	// `changed` is called for each lock that is added, renewed or removed, including during loading.
	onEvent func(Event)
	changed func(before, after *Lock)
}

// NewState returns an empty state.
func NewState() *State {
	return &State{rows: journal.NewRecords(func(l *Lock) string { return l.Key }, nil)}
}

// put stores the row `after` under key, or deletes the key if `after` is nil. It returns the previous row.
func (s *State) put(key string, after *Lock) (before *Lock) {
	before = s.rows.Put(key, after).Before
	if s.changed != nil && key != "" {
		s.changed(before, after)
	}
	return before
}

// Row returns the row with this key, or nil if there is none.
func (s *State) Row(key string) *Lock { return s.rows.Get(key) }

// Get returns the lock with this key, or nil if it is free.
func (s *State) Get(key string) *Lock {
	if key == "" {
		return nil
	}
	return s.Row(key)
}

// Len returns the number of locks.
func (s *State) Len() int {
	if s.Row("") == nil {
		return s.rows.Len()
	}
	return max(s.rows.Len()-1, 0)
}

// All returns all locks, sorted by key.
func (s *State) All() []*Lock {
	return slices.DeleteFunc(s.rows.All(), func(l *Lock) bool { return l.Key == "" })
}

var messages = journal.Messages{
	KindAcquire: &lockpb.Acquire{},
	KindRenew:   &lockpb.Renew{},
	KindRelease: &lockpb.Release{},
	KindExpire:  &lockpb.Expire{},
	KindEnter:   &lockpb.Enter{},
	KindExtend:  &lockpb.Extend{},
	KindLeave:   &lockpb.Leave{},
}

// Touches returns the keys of the rows needed to decide cmd. Storage types that load data on demand use it.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, err
	}
	switch m := m.(type) {
	case *lockpb.Acquire:
		return []string{"", m.Key}, nil
	case *lockpb.Enter:
		return []string{"", m.Acquire.GetKey()}, nil
	case interface{ GetKey() string }:
		return []string{m.GetKey()}, nil
	}
	var keys []string
	for _, l := range m.(*lockpb.Expire).Lapsed {
		keys = append(keys, l.Key)
	}
	return keys, nil
}

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	switch m := m.(type) {
	case *lockpb.Acquire:
		out, changes := s.acquire(m, Lock{})
		return out, changes, nil
	case *lockpb.Enter:
		out, changes := s.enter(m)
		return out, changes, nil
	case *lockpb.Extend:
		out, changes := s.extend(m)
		return out, changes, nil
	case *lockpb.Leave:
		out, changes := s.leave(m)
		return out, changes, nil
	case *lockpb.Renew:
		out, changes := s.renew(m)
		return out, changes, nil
	case *lockpb.Release:
		current := s.Get(m.Key)
		if current == nil || m.Token != current.Token && (m.Token != 0 || current.Owner != "") {
			return Outcome{}, nil, nil
		}
		return Outcome{Released: 1}, s.apply(Change{Before: current, User: m.Actor.GetUser(), IP: m.Actor.GetIp()}), nil
	case *lockpb.Expire:
		var out Outcome
		var changes []journal.Change
		for _, l := range m.Lapsed {
			if current := s.Get(l.Key); matchesLease(current, l) {
				out.Released++
				changes = append(changes, s.apply(Change{Before: current, Expired: true})...)
			}
		}
		return out, changes, nil
	}
	return Outcome{}, nil, nil
}

// matchesLease reports whether the lock still has the lease that l identifies.
func matchesLease(current *Lock, l *lockpb.Lapsed) bool {
	return current != nil && l != nil && current.Token == l.Token && current.Renewals == l.Renewals
}

// acquire acquires a lock that is free or has lapsed. The fields that only claims use are taken from `claimed`.
func (s *State) acquire(m *lockpb.Acquire, claimed Lock) (Outcome, []journal.Change) {
	current := s.Get(m.Key)
	if current != nil && !matchesLease(current, m.Lapsed) {
		return Outcome{Fault: alreadyHeld(current)}, nil
	}
	counter := s.Row("")
	l := &Lock{
		Key: m.Key, Owner: m.Owner, Client: m.Client, User: m.Actor.GetUser(), IP: m.Actor.GetIp(), SinceMs: m.AtMs, LeaseMs: m.LeaseMs,
		Holds: claimed.Holds, Reentrant: claimed.Reentrant, Session: claimed.Session,
		// Starting from the current time keeps tokens increasing even if the last token is unknown: on a new
		// server, or after restoring an older backup.
		Token: uint64(max(m.AtMs, 1)),
	}
	if counter != nil {
		l.Token = max(l.Token, counter.Token+1)
	}
	changes := s.apply(Change{Before: counter, After: &Lock{Token: l.Token}})
	return Outcome{Lock: l}, append(changes, s.apply(Change{Before: current, After: l, Expired: current != nil})...)
}

// alreadyHeld returns the fault that names the holder of a lock.
func alreadyHeld(l *Lock) *fault.Error {
	return fault.New(fault.Conflict, "lock %s is held by %s", l.Key, cmp.Or(l.Owner, l.Client, "a client")).WithCode(CodeHeld)
}

func (s *State) renew(m *lockpb.Renew) (Outcome, []journal.Change) {
	current := s.Get(m.Key)
	if current == nil || current.Token != m.Token {
		reason := "it is free"
		if current != nil {
			reason = "it has a new holder"
		}
		return Outcome{Fault: fault.New(fault.Conflict, "lock %s is no longer held with token %d: %s", m.Key, m.Token, reason).WithCode(CodeLost)}, nil
	}
	l := *current
	l.LeaseMs = m.LeaseMs
	l.Renewals++
	return Outcome{Lock: &l}, s.apply(Change{Before: current, After: &l})
}

func (s *State) apply(c Change) []journal.Change {
	s.take(c)
	return []journal.Change{c}
}
