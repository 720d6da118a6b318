// Package delivery tracks which clients listen for which configurations, which version each client has, and
// which changes are still pending. Each pair of a client and a key that it listens for is a subscription
// (type Listening).
//
// A change is pending until the client was notified and its next listen request has the expected MD5. Until
// then, the client is notified again at increasing intervals. Only the latest revision is pending, once per
// client and key, so memory is bounded by the number of subscriptions. For clients that never listen again,
// see Session.Served.
//
// A process whose polls reach several nodes has a PollClient on each of them. Only the newest counts: see
// CompareRecords.
//
// # Locks
//
// Acquire locks in this order: first the lock of a shard or of the table of idle polling clients, then that
// of a session, then that of Ledger.pending, Ledger.sessions, Ledger.visits or Ledger.events. Notifiers, Waiters and
// Config.Events are called without any lock.
package delivery

import (
	"context"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/outbox"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// Client transports.
const (
	GRPC = "grpc"
	HTTP = "http"
)

// Client describes a listening client. It must not be modified after it was passed to the ledger.
type Client struct {
	// ID identifies the client on this node while it is connected.
	ID string
	// Transport is GRPC or HTTP.
	Transport string
	// IP is the address that the client reports; canary rules are matched against it. Remote is the address and
	// port of the client's socket.
	IP, Remote string
	// App is the name of the application. SDK is the client library with its version. Tag is the client's tag,
	// which canary rules match.
	App, SDK, Tag string
	// Tenant is the namespace that the client reports, in the client's spelling.
	Tenant string
	Labels map[string]string
	// ConnectedMs is when the client connected, in ms since 1970.
	ConnectedMs int64
	// HasStarted means that the client began this connection by reading or publishing, as a process does when it starts. A client
	// that reconnects only subscribes again. It is set only by AllClients and ClientsAt.
	HasStarted bool `json:",omitzero"`
}

// Notifier is notified when its session has changes to send. Notify must arrange for TakePending to be called
// soon. It must not block, because it can run on the goroutine that applies changes. It must be safe for
// concurrent use, and may be called while the session is being closed.
type Notifier interface{ Notify() }

// Config has the dependencies and limits of a Ledger.
type Config struct {
	Clock clock.Clock
	// Item returns the current item of a key, nil if there is none. It must not block.
	Item func(config.Key) *config.Item
	// Revision returns the revision of the last change; it must not block.
	Revision func() uint64
	// IsConfirmedSince reports whether this node has every change from before a time of clock.Mono. It must not block, and
	// is only needed for Watch.Withheld.
	IsConfirmedSince func(time.Time) bool
	// Events, if not nil, receives events for operators, one at a time and in order. It must not block.
	Events func(Event)
	// Acked, if not nil, receives the time between a push and its acknowledgment, in whole milliseconds. A
	// change that ends a waiting poll is acknowledged by the next poll with the new MD5. Acked must not block.
	Acked func(time.Duration)
	// ComparePolls, if not nil, finds the polling clients that have moved to other nodes, and calls ApplyVerdicts.
	// Run calls it before it reports an idle polling client as out of date.
	ComparePolls func(context.Context)
	// Stopped returns those of the `silent` clients, which no longer poll, that have shut down cleanly: they deregistered
	// their last instance no longer ago than `within`. The field may be nil.
	Stopped func(silent []process.ID, within time.Duration) map[process.ID]bool
	// MaxListenings is the maximum number of subscriptions (pairs of client and key). Default 5,000,000,
	// which need up to about 1 GB.
	MaxListenings int64
	// MaxPerSession is the maximum number of keys that one client can listen for. Default 200,000.
	MaxPerSession int
}

// Ledger tracks the clients that listen on this node, and their pending changes. It is safe for concurrent
// use.
type Ledger struct {
	cfg    Config
	seed   maphash.Seed
	epoch  time.Time
	shards [shardCount]shard

	sessions    sessionList
	pending     event.Pending[*Session]
	pollClients pollClientTable
	events      eventQueue
	visits      visitLog
	comparison  comparison
	earlier     earlierContents
	scratch     atomic.Pointer[[]*Session]
	wake        chan struct{}
	stopped     chan struct{} // closed when Run ends

	// listenings includes the superseded ones, and behind doesn't.
	listenings, behind                      atomic.Int64
	supersededClients, supersededListenings atomic.Int64

	waitingPolls, waitingKeys atomic.Int64
	counts                    outbox.Counters
	withheldAt                atomic.Int64 // when a change was last withheld, on the clock of mono
}

// New returns an empty ledger. The caller must call Changed for every change, and Run once.
func New(c Config) *Ledger {
	if c.MaxListenings <= 0 {
		c.MaxListenings = 5_000_000
	}
	if c.MaxPerSession <= 0 {
		c.MaxPerSession = 200_000
	}
	l := &Ledger{cfg: c, seed: maphash.MakeSeed(), epoch: clock.Mono(), wake: make(chan struct{}, 1), stopped: make(chan struct{})}
	for i := range l.shards {
		l.shards[i].topics = make(map[uint64]*topic)
	}
	l.pollClients.init(l)
	l.comparison.wanted = make(chan struct{}, 1)
	return l
}

// mono returns the monotonic time since New in nanoseconds. Deadlines use it.
func (l *Ledger) mono() int64 { return int64(clock.Mono().Sub(l.epoch)) }

func (l *Ledger) wall() int64 { return clock.Millis(l.cfg.Clock) }

// Open returns a session for a client that connected. n is notified when there are changes to send.
func (l *Ledger) Open(c Client, n Notifier) *Session {
	s := &Session{ledger: l, client: &c, ip: c.IP, notifier: n}
	s.trace("connects", c.App, "")
	l.sessions.add(s)
	l.events.add(l, Event{Kind: ClientConnected, Client: c})
	l.events.flush(l)
	return s
}

// Changed updates the state of all listeners of k and notifies those that are out of date. It is used as
// config.Options.Changed, so it runs on the goroutine that applies commands, and does not block.
func (l *Ledger) Changed(k config.Key, before, after *config.Item) {
	sh, hash := l.shard(k)
	l.traceChange(k, after)
	l.noteEarlier(hash, before, after)
	sh.mu.Lock()
	l.restartDepartures(sh, k)
	t := sh.find(hash, k)
	if t == nil {
		sh.mu.Unlock()
		return
	}
	toNotify := l.scratch.Swap(nil)
	if toNotify == nil {
		toNotify = new([]*Session)
	}
	*toNotify = l.updateListeners(t, before, after, (*toNotify)[:0])
	if t.behind == 0 {
		l.topicInSync(t)
	}
	sh.mu.Unlock()
	for i, s := range *toNotify {
		if s.pollClient != nil {
			s.pollClient.notifyWaiter(k)
		} else {
			s.notifier.Notify()
		}
		(*toNotify)[i] = nil
	}
	l.scratch.Store(toNotify)
	l.events.flush(l)
}

// updateListeners updates every subscription to t for the new item and appends the sessions to notify. The
// shard must be locked.
func (l *Ledger) updateListeners(t *topic, before, after *config.Item, toNotify []*Session) []*Session {
	revision := max(l.cfg.Revision(), latestRevision(after))
	known := revision > t.revision // false after a restore, when revisions can't be compared
	t.item, t.revision, t.reportSync = after, max(revision, t.revision), false
	now := l.wall()
	t.changedMs, t.syncedMs = now, 0
	want, same := after.MD5For(canary.Client{}), after == nil || len(after.Grays) == 0
	onlyCanaries := changesOnlyCanaries(before, after)
	for _, e := range t.entries {
		s := e.session
		s.mu.Lock()
		if s.closed {
			s.mu.Unlock()
			continue
		}
		if !same {
			want = after.MD5For(s.ruleClient())
		}
		e.loops, e.flags = 0, e.flags&^spared|sawChange
		if onlyCanaries && canaryOf(before, s.ruleClient()) == "" && canaryOf(after, s.ruleClient()) == "" {
			e.flags |= spared
		}
		switch {
		case !e.Pending() && e.md5 == want:
		case e.Pending() && e.flags&notified == 0 && e.md5 == want:
			s.markInSync(e)
		// The client was already notified of this change, because its last listen request was compared with
		// the new content.
		case known && e.flags&notified != 0 && e.revision >= revision:
		case failpoint.Inject("bug/dropped-push") != nil:
		default:
			s.markPending(e, t.revision, now)
			wakesPoll := s.pollClient != nil && s.pollClient.waiter != nil
			if wakesPoll {
				e.flags |= wokePoll
			}
			if wakesPoll || s.notifier != nil {
				toNotify = append(toNotify, s)
			}
		}
		s.mu.Unlock()
	}
	t.reportSync = true
	return toNotify
}

// latestRevision returns the highest revision in an item.
func latestRevision(i *config.Item) uint64 {
	if i == nil {
		return 0
	}
	rev := uint64(0)
	if i.Formal != nil {
		rev = i.Formal.Revision
	}
	for _, g := range i.Grays {
		rev = max(rev, g.Revision)
	}
	return rev
}

// wakeRun wakes up Run if it is idle.
func (l *Ledger) wakeRun() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// WaitSync waits until all listeners of k are in sync, or until ctx or Run ends. It returns the number of
// listeners in sync and the total number of listeners at that moment.
func (l *Ledger) WaitSync(ctx context.Context, k config.Key) (inSync, listeners int) {
	sh, hash := l.shard(k)
	for stop := false; ; {
		sh.mu.Lock()
		t := sh.find(hash, k)
		if t == nil {
			sh.mu.Unlock()
			return 0, 0
		}
		listeners, inSync = t.listeners(), t.listeners()-t.behind
		if t.behind == 0 || stop || ctx.Err() != nil {
			sh.mu.Unlock()
			return inSync, listeners
		}
		if t.waiters == nil {
			t.waiters = make(chan struct{})
		}
		done := t.waiters
		sh.mu.Unlock()
		select {
		case <-done:
		case <-ctx.Done():
		case <-l.stopped:
			stop = true
		}
	}
}

func (l *Ledger) limitFault(held int64) error {
	return fault.New(fault.Limited, "%d keys are listened for already, at most %d may be", held, l.cfg.MaxListenings)
}

// sessionList is the list of all sessions, in no particular order.
type sessionList struct {
	mu   sync.RWMutex
	list []*Session
}

func (r *sessionList) add(s *Session) {
	r.mu.Lock()
	s.position = int32(len(r.list))
	r.list = append(r.list, s)
	r.mu.Unlock()
}

func (r *sessionList) remove(s *Session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := len(r.list) - 1
	r.list[s.position] = r.list[last]
	r.list[s.position].position = s.position
	r.list[last] = nil
	r.list = r.list[:last]
	if cap(r.list) > 256 && last < cap(r.list)/4 {
		r.list = append(make([]*Session, 0, last*2), r.list...)
	}
}

func (r *sessionList) snapshot() []*Session {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return append([]*Session(nil), r.list...)
}
