package nacre

import (
	"context"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// locksAPI are the operations on locks.
type locksAPI struct{ *api }

// lockBody is a lock that is held.
type lockBody struct {
	Key      string `json:"key"`
	Token    uint64 `json:"token" doc:"fencing token, larger than that of all previous holders. Send it with writes protected by the lock, so that the other side can reject stale holders. 0 for locks of other users"`
	Owner    string `json:"owner" doc:"holder; empty for locks of Nacos SDKs, which send no name"`
	Client   string `json:"client" doc:"application or SDK of such a client"`
	User     string `json:"user" doc:"user who requested the lock, if known"`
	From     string `json:"from" doc:"IP address of the request"`
	SinceMs  int64  `json:"sinceMs" doc:"time of acquisition, in ms since 1970"`
	LeaseMs  int64  `json:"leaseMs" doc:"lease duration since the lock was acquired or last renewed"`
	LeftMs   int64  `json:"leftMs" doc:"remaining lease time according to the server. Holders must count their lease from before the request"`
	Renewals uint64 `json:"renewals" doc:"number of renewals"`
}

func lockBodyOf(l lock.HeldLock) lockBody {
	return lockBody{
		Key: l.Key, Token: l.Token, Owner: l.Owner, Client: l.Client, User: l.User, From: l.IP, SinceMs: l.SinceMs, LeaseMs: l.LeaseMs,
		LeftMs: l.Remaining.Milliseconds(), Renewals: l.Renewals,
	}
}

type locksIn struct {
	Text string `query:"text" doc:"part of the key or holder, ignoring case" example:"orders"`
	pageIn
}

type lockPage struct {
	Total int        `json:"total"`
	Page  int        `json:"page"`
	Pages int        `json:"pages"`
	Locks []lockBody `json:"locks" doc:"by key"`
}

func (a locksAPI) locks(c *fiber.Ctx, in *locksIn) (*lockPage, error) {
	found := a.Ops.Locks.Find(a.Caller(c), strings.TrimSpace(in.Text))
	out := &lockPage{Total: len(found), Page: in.Page, Pages: in.pageCount(len(found)), Locks: []lockBody{}}
	for _, one := range nacos.PageOfList(found, in.Page, in.Size) {
		out.Locks = append(out.Locks, lockBodyOf(one.HeldLock))
	}
	return out, nil
}

type lockIn struct {
	Key string `path:"key" doc:"lock key; write a slash as %2F" example:"orders-nightly"`
}

func (a locksAPI) lock(c *fiber.Ctx, in *lockIn) (*lockBody, error) {
	l, err := a.Ops.Locks.Get(a.Caller(c), in.Key)
	if err != nil {
		return nil, err
	}
	return new(lockBodyOf(l.HeldLock)), nil
}

type acquireIn struct {
	operatorIn
	Body acquireBody `body:"true"`
}

type acquireBody struct {
	Key     string `json:"key" doc:"lock key, up to 512 characters"`
	Owner   string `json:"owner" doc:"unique name of the holder, such as host, process and thread; up to 256 characters"`
	LeaseMs int64  `json:"leaseMs" optional:"true" doc:"lease duration in ms, up to 1800000 (default: 30000)"`
	WaitMs  int64  `json:"waitMs" optional:"true" doc:"how long to wait for the lock in ms, up to 60000 (default: 0). Use a longer client timeout: if you miss the response, the lock is held until its lease expires"`
}

const defaultLeaseMs = 30_000

func (a locksAPI) acquireLock(c *fiber.Ctx, in *acquireIn) (*lockBody, error) {
	b := &in.Body
	if strings.TrimSpace(b.Owner) == "" {
		return nil, fault.New(fault.Invalid, "the owner is required: a unique name of the lock holder")
	}
	holder, err := a.Ops.Locks.Holder(a.CallerAs(c, in.Operator))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(c.UserContext())
	defer cancel()
	defer context.AfterFunc(a.Draining, cancel)()
	l, err := holder.Acquire(ctx, lock.Request{
		Key: b.Key, Owner: b.Owner, Lease: leaseOf(b.LeaseMs), Wait: millis(b.WaitMs),
	})
	return answerLock(l, err)
}

// leaseOf returns the requested lease duration, or the default for 0.
func leaseOf(ms int64) time.Duration {
	if ms == 0 {
		ms = defaultLeaseMs
	}
	return millis(ms)
}

// millis converts ms to a duration. If the duration would overflow, it is capped at a value that still
// exceeds any limit.
func millis(ms int64) time.Duration {
	const limit = int64(1<<63-1) / int64(time.Millisecond)
	return time.Duration(max(min(ms, limit), -limit)) * time.Millisecond
}

// answerLock returns the response for a lease that has just started.
func answerLock(l *lock.Lock, err error) (*lockBody, error) {
	if err != nil {
		return nil, err
	}
	b := lockBodyOf(lock.HeldLock{Lock: l, Remaining: millis(l.LeaseMs)})
	return &b, nil
}

type renewIn struct {
	lockIn
	Body renewBody `body:"true"`
}

type renewBody struct {
	Token   uint64 `json:"token" doc:"token returned when the lock was acquired"`
	LeaseMs int64  `json:"leaseMs" optional:"true" doc:"new lease duration in ms, up to 1800000 (default: 30000)"`
}

func (a locksAPI) renewLock(c *fiber.Ctx, in *renewIn) (*lockBody, error) {
	holder, err := a.Ops.Locks.Holder(a.Caller(c))
	if err != nil {
		return nil, err
	}
	return answerLock(holder.Renew(c.UserContext(), in.Key, in.Body.Token, leaseOf(in.Body.LeaseMs)))
}

type releaseIn struct {
	lockIn
	Token uint64 `query:"token" empty:"allowed" doc:"token returned when the lock was acquired; required without force" example:"1720000000000"`
	Force bool   `query:"force" empty:"allowed" doc:"release the lock whoever holds it, instead of a token; locks of other users require write permission"`
	operatorIn
}

type releaseAnswer struct {
	Released bool `json:"released" doc:"false if the token did not hold the lock any more; this is not an error"`
}

func (a locksAPI) releaseLock(c *fiber.Ctx, in *releaseIn) (*releaseAnswer, error) {
	if in.Token == 0 && !in.Force {
		return nil, fault.New(fault.Invalid, `parameter "token" is required: use the token returned when the lock was acquired, or force=true`)
	}
	holder, err := a.Ops.Locks.Holder(a.CallerAs(c, in.Operator))
	if err != nil {
		return nil, err
	}
	released, err := holder.Release(c.UserContext(), in.Key, in.Token)
	if err == nil && !released && in.Force && in.Token != 0 {
		if _, err := a.Ops.Locks.Get(a.Caller(c), in.Key); err == nil {
			return nil, fault.New(fault.Invalid, `the lock was not released, because it has another token; "force" works only without "token"`)
		}
	}
	return &releaseAnswer{released}, err
}
