package naming

import (
	"context"
	"hash/maphash"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/outbox"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/naming/switches"
)

// Config configures a Registry. Zero values mean the defaults.
type Config struct {
	Clock clock.Clock
	// Log is nil for no log.
	Log *slog.Logger
	// Node is the id of this node, which owns the clients that are connected to it.
	Node string
	// Delay is the time from a service's first change to the push to its subscribers. Further changes in that
	// time are part of the same push. Default 100 ms.
	Delay time.Duration
	// EmptyServiceTTL is how long a service that was not created explicitly is kept without instances. Default 60 s.
	EmptyServiceTTL time.Duration
	// OverrideRetention is how long a permanent override is kept after its instance disappeared. See Tidy. Default
	// 7 days.
	OverrideRetention time.Duration
	// NoExpiry keeps instances whose heartbeats stopped. They are marked as unhealthy, but not removed.
	NoExpiry bool
	// BeatGrace delays the expiry of instances that don't set timeouts of their own. Only tests set it.
	BeatGrace time.Duration
	// MinCallTimeout raises the timeout of requests that are forwarded to another node. Only tests set it.
	MinCallTimeout time.Duration
	// Hold is how long instances are kept at most if they accept connections while a member is silent, or if many fall
	// silent at once; see absenceFacts.limit and the type Hold. 0 turns both off.
	Hold time.Duration
	// SubmitTimeout is the timeout of a write to the journal. Default 10 s.
	SubmitTimeout time.Duration

	// MaxInstances limits the instances of all services together. Default 1,000,000. MaxPerService limits the
	// instances of one service. Default 100,000.
	MaxInstances, MaxPerService int64
	// MaxServices is the maximum number of services. Default 200,000.
	MaxServices int64
	// MaxPublished limits the services in which one client registers instances. MaxSubscribed limits the
	// services that one client subscribes to. Default 10,000 each.
	MaxPublished, MaxSubscribed int
	// MaxSubscriptions is the maximum number of subscriptions across all clients. Default 5,000,000, which take up
	// to about 1 GB of memory.
	MaxSubscriptions int64
	// MaxMetadata is the maximum number of characters in the metadata (keys and values) of an instance or a
	// service. Default 65,536.
	MaxMetadata int
	// Secrets decides which values of metadata are secret. Default: mask.Default.
	Secrets *mask.Rules
	// MaxOverrides is the maximum number of instances with overrides. Default 100,000.
	MaxOverrides int64
	// MaxHistories is the maximum number of instances whose history is kept, including removed instances. Default
	// 50,000.
	MaxHistories int

	// Events, when not nil, is called for each event, one at a time and in order. It must not block: further
	// events wait in a queue, and are dropped when the queue is full.
	Events func(Event)
	// PersistentChanged, when not nil, is called for each persistent instance that was registered (`before` is
	// nil), changed or removed (`after` is nil). It runs on the goroutine that applies commands, and must not
	// block.
	PersistentChanged func(before, after *Persistent)
	// ClusterChanged, when not nil, is called for each cluster whose settings changed. Like
	// PersistentChanged, it must not block.
	ClusterChanged func(k Key, cluster string)
	// IsCurrent, when not nil, reports whether this node has applied the whole journal. If so, the next command was
	// submitted just now, so a drain that it starts can be timed with this node's monotonic clock. IsCurrent runs
	// on the goroutine that applies commands, and must not block.
	IsCurrent func() bool
	// Acked, when not nil, is called with the time from a push to its acknowledgement. It must not block.
	Acked func(time.Duration)
	// OtherNodes, when not nil, returns the result of Hold.Silence from each other node that responds before ctx
	// ends.
	OtherNodes func(ctx context.Context) []Silence
	// Probe, when not nil, connects to the host:port of an instance. It must return within about a second.
	Probe func(ctx context.Context, address string) Answer
	// ForThisMachine means that the settings declare all clients to be on the server's machine. Otherwise, a loopback address may be
	// that of a proxy, behind which a network can fail.
	ForThisMachine bool
	// AdmitsClients, when not nil, reports whether clients can register on this node now.
	AdmitsClients func() bool
	// IsMemberSilent, when not nil, reports whether another node doesn't respond, but may still be serving clients.
	IsMemberSilent func() bool
	// Strong, when not nil, waits until this node has applied all commands that any node has acknowledged.
	Strong func(ctx context.Context) error
}

func (c Config) withDefaults() Config {
	if c.Clock == nil {
		c.Clock = clock.System{}
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	setDefault(&c.Delay, 100*time.Millisecond)
	setDefault(&c.EmptyServiceTTL, time.Minute)
	setDefault(&c.OverrideRetention, 7*24*time.Hour)
	setDefault(&c.SubmitTimeout, 10*time.Second)
	setDefault(&c.MaxInstances, 1_000_000)
	setDefault(&c.MaxPerService, 100_000)
	setDefault(&c.MaxServices, 200_000)
	setDefault(&c.MaxPublished, 10_000)
	setDefault(&c.MaxSubscribed, 10_000)
	setDefault(&c.MaxSubscriptions, 5_000_000)
	setDefault(&c.MaxMetadata, 65_536)
	if c.Secrets == nil {
		c.Secrets = mask.Default()
	}
	setDefault(&c.MaxOverrides, 100_000)
	setDefault(&c.MaxHistories, 50_000)
	return c
}

func setDefault[T int | int64 | time.Duration](v *T, def T) {
	if *v <= 0 {
		*v = def
	}
}

const shardCount = 256

// Registry has all services and their clients. It is safe for concurrent use.
type Registry struct {
	Queries   Queries
	Commands  Commands
	Overrides Overrides
	HTTP      HTTPClients
	Hold      Hold

	cfg      Config
	state    *State
	interner *interner
	seed     maphash.Seed
	epoch    time.Time
	// incarnation identifies this run of the node, from its start to its end. Each run has a higher number
	// than the one before.
	incarnation uint64

	services [shardCount]serviceShard
	sessions [shardCount]sessionShard // by id
	addrs    [shardCount]addrShard    // by address

	dirty           dirtyList
	wheel           wheel
	pendingSessions event.Pending[*Session]
	history         history
	departures      departures
	events          eventQueue
	fuzzy           fuzzy.Index[Key]
	switches        switches.Table
	wake            chan struct{}
	// localRefMs is the highest lastRefMs of the services on this node. remoteRefMs is the highest that another
	// node has reported. SDKs ignore a view if they have already received a higher lastRefMs from any node. Each
	// change therefore gets a higher value than both fields, even if the clocks of the nodes differ.
	localRefMs, remoteRefMs atomic.Int64

	// loading is nonzero while a row is being loaded. It then holds the time at which the row's instance was last
	// registered, in ms since 1970.
	loading atomic.Int64

	nodeID atomic.Pointer[string]
	copies Copies
	// revisions counts the changes to instances registered by this node's clients.
	revisions atomic.Uint64
	stopping  atomic.Bool // see KeepInstances

	absences absenceSet
	// hadOrphans is set once a gRPC client of this node was held or has moved. From then on, new registrations must
	// replace those of such clients.
	hadOrphans atomic.Bool

	changes atomic.Uint64 // of all services

	counts counters
}

// counters has the metrics that Stats returns.
type counters struct {
	outbox.Counters
	services, instances, subscriptions, copies atomic.Int64
	clients                                    [4]atomic.Int64 // by ClientKind
	ackMs                                      atomic.Uint64   // total time from pushes to their acknowledgements
	ackCount                                   atomic.Uint64   // number of acknowledgements in ackMs
	slowestMs                                  atomic.Int64
	// passes counts full passes over a service's list of instances. Tests use it to check that changes need
	// few passes.
	passes                                                   atomic.Uint64
	registered, deregistered, heartbeats, unhealthy, expired atomic.Uint64
}

// acked counts an acknowledgement that arrived `ms` milliseconds after the push.
func (c *counters) acked(ms int64) {
	c.ackMs.Add(uint64(ms))
	c.ackCount.Add(1)
	for {
		slowest := c.slowestMs.Load()
		if ms <= slowest || c.slowestMs.CompareAndSwap(slowest, ms) {
			return
		}
	}
}

type serviceShard struct {
	mu sync.RWMutex
	m  map[Key]*service
}

type sessionShard struct {
	mu sync.RWMutex
	m  map[string]*Session
}

type addrShard struct {
	mu sync.RWMutex
	m  map[clientAddr]*Session
}

// clientAddr is the address of a HeartbeatClient or a PersistentClient.
type clientAddr struct {
	addr
	ephemeral bool
}

// New returns an empty registry and its state. The caller loads the state, makes it a domain of the journal,
// calls Use before the first write, and runs Run.
func New(c Config) (*Registry, *State) {
	r := &Registry{cfg: c.withDefaults(), state: NewState(), interner: newInterner(), seed: maphash.MakeSeed(), epoch: clock.Mono(), wake: make(chan struct{}, 1)}
	r.Queries.r, r.Commands.r, r.Overrides.r, r.HTTP.r, r.Hold.r = r, r, r, r, r
	// Nacos' Java client ignores removals in the initial sync of a watch, so send them again as changes.
	r.fuzzy = fuzzy.NewIndex[Key](fuzzy.Options{RepeatRemovals: true})
	r.incarnation = uint64(r.wall())<<16 | rand.Uint64()&0xffff
	for i := range shardCount {
		r.services[i].m = make(map[Key]*service)
		r.sessions[i].m = make(map[string]*Session)
		r.addrs[i].m = make(map[clientAddr]*Session)
	}
	r.nodeID.Store(&r.cfg.Node)
	r.copies.init(r)
	r.absences.init()
	r.wheel.init(r.mono(), r.wakeRun)
	r.history.init(r.cfg.MaxHistories)
	r.Overrides.drains.m = make(map[overrideRow]int64)
	r.switches.SetCluster(nil)
	r.state.watch = r.applyChange
	return r, r.state
}

// Use sets the journal for the registry's commands. Call it once, before serving.
func (r *Registry) Use(j journal.Journal) { r.Commands.journal = j }

// UseNode sets the id of this node, if it was not known when New was called. previous is the incarnation of
// the node's previous run, 0 for none. The incarnation of this run is higher, even if the clock was set back.
// Call UseNode once, before Copies is called and clients connect.
func (r *Registry) UseNode(id string, previous uint64) {
	r.nodeID.Store(&id)
	r.incarnation = max(r.incarnation, previous+1)
}

func (r *Registry) node() string { return *r.nodeID.Load() }

// MaxMetadata returns the maximum number of characters in the metadata (keys and values) of an instance or a
// service.
func (r *Registry) MaxMetadata() int { return r.cfg.MaxMetadata }

// Secrets returns the rules that find secrets in metadata.
func (r *Registry) Secrets() *mask.Rules { return r.cfg.Secrets }

// State returns the durable state.
func (r *Registry) State() *State { return r.state }

// mono returns the registry time: nanoseconds since New, measured with the monotonic clock. Timers use it.
func (r *Registry) mono() int64 { return int64(clock.Mono().Sub(r.epoch)) }

// raiseTo sets a to n, unless a is already higher.
func raiseTo(a *atomic.Int64, n int64) {
	for old := a.Load(); n > old && !a.CompareAndSwap(old, n); old = a.Load() {
	}
}

func (r *Registry) wall() int64 { return clock.Millis(r.cfg.Clock) }

// RefMs returns the highest View.LastRefMs that a client may have seen, 0 when there is none.
func (r *Registry) RefMs() int64 { return max(r.localRefMs.Load(), r.remoteRefMs.Load()) }

// RaiseRefMs makes the LastRefMs of all future views higher than ms.
func (r *Registry) RaiseRefMs(ms int64) {
	raiseTo(&r.remoteRefMs, ms)
	raiseTo(&r.localRefMs, ms)
}

func (r *Registry) shard(k *Key) *serviceShard {
	return &r.services[maphash.Comparable(r.seed, *k)%shardCount]
}

// find returns a service without locking it, or nil if it doesn't exist. The service may be dropped before
// the caller locks it; lock handles this.
func (r *Registry) find(k *Key) *service {
	sh := r.shard(k)
	sh.mu.RLock()
	defer sh.mu.RUnlock()
	return sh.m[*k]
}

// lock returns a service and locks it. It returns nil if the service doesn't exist.
func (r *Registry) lock(k *Key) *service {
	for {
		s := r.find(k)
		if s == nil {
			return nil
		}
		if s.mu.Lock(); !s.dropped {
			return s
		}
		s.mu.Unlock() // dropped between find and Lock: look it up again
	}
}

// getOrCreateLocked returns a service and locks it. If the service doesn't exist, it is created. If `always` is
// set, Config.MaxServices is ignored.
func (r *Registry) getOrCreateLocked(k *Key, always bool) (*service, error) {
	for {
		if s := r.lock(k); s != nil {
			return s, nil
		}
		if n := r.counts.services.Add(1); n > r.cfg.MaxServices && !always {
			r.counts.services.Add(-1)
			return nil, fault.New(fault.Limited, "limit of %d services reached (setting max-services)", n-1).WithCode(CodeLimit)
		}
		s := &service{registry: r, key: r.interner.key(*k), lastRefMs: r.localRefMs.Load()}
		s.changedMs = s.lastRefMs
		s.mu.Lock()
		sh := r.shard(k)
		sh.mu.Lock()
		if sh.m[*k] == nil {
			sh.m[s.key] = s
			sh.mu.Unlock()
			// Read the state only after s was added to its shard. A concurrent change of the state then finds
			// s and waits for its lock, so no change is missed.
			described, overrides := r.state.snapshot(s.key)
			s.overrides = overrides
			if s.setSettings(described); described != nil {
				s.exists = true
				r.Queries.keyCache.invalidate()
			}
			return s, nil
		}
		sh.mu.Unlock()
		s.mu.Unlock()
		r.counts.services.Add(-1)
	}
}

// release unlocks a service, and drops it if it is empty. Then it delivers pending events.
func (r *Registry) release(s *service) {
	empty := !s.exists && len(s.sorted) == 0 && s.settings == nil
	unused := empty && len(s.subs) == 0 && len(s.remembered) == 0
	if unused && !s.dropped {
		s.drop()
	}
	s.mu.Unlock()
	r.events.flush(r)
}
