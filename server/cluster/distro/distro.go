// Package distro replicates each node's clients to the other nodes of a cluster.
//
// Each node sends changes of its own clients to the other nodes. Every few seconds, each node also compares
// its copies with the nodes that own the clients, and fetches what is missing. This corrects the effects of
// lost, repeated or late messages.
//
// Each client belongs to a run of a node: the time from its start to its end. A restarted node begins a new
// run without clients.
package distro

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Peers calls other nodes.
type Peers interface {
	// Call calls a method of a node. It returns at the latest when ctx ends.
	Call(ctx context.Context, to, method string, body []byte) ([]byte, error)
}

// Handler handles a call from another node.
type Handler = func(ctx context.Context, from string, body []byte) ([]byte, error)

// Members knows the nodes of the cluster. Its methods do not block.
type Members interface {
	// Self returns the id of this node. Alive returns the ids of the other nodes that are up. A node that
	// stops responding is included until it counts as down.
	Self() string
	Alive() []string
	// Owner returns the node that should own a key, or "" if no node is up. Nodes that consider the same
	// members up return the same owner.
	Owner(key string) string
	// Changed returns a channel that receives a value when a node goes up or down, or the owners of keys
	// change.
	Changed() <-chan struct{}
}

// Source provides the clients to replicate. naming.Copies implements it and documents its methods.
type Source interface {
	Wake() <-chan struct{}
	Changed() []naming.ClientChange
	Incarnation() uint64
	ClientsOfRun(node string, incarnation uint64) (naming.ClientList, bool)
	Encode(node string, incarnation uint64, of naming.ClientChange, most int) [][]byte
	Merge(b []byte) error
	RemoveMissing(node string, incarnation, asOf uint64, covered func(id string) bool, listed []naming.Version)
	MarkComplete(node string, incarnation, asOf uint64)
	CopiedRuns() []naming.CopiedRun
	MarkDown(node string)
	MarkRunDown(node string, incarnation uint64, downFor time.Duration)
	MarkAlive(node string, incarnation uint64, newestRefMs int64)
	SinceSilence() time.Duration
	NoteSilence(ago time.Duration)
	Expire()
	RebalanceClients(compared func(node string) int) (taken, left int)
}

// ForwardHandler handles requests from HTTP heartbeat clients that this node owns, when another node forwards them
// here. naming.HTTPClients implements it.
type ForwardHandler interface {
	HandleForwarded(*namingpb.Asked) *namingpb.Answered
}

// Config configures a Sync. Zero durations mean the defaults.
type Config struct {
	Source  Source
	Clients ForwardHandler
	Peers   Peers
	Members Members
	Log     *slog.Logger
	// OthersRun, when not nil, reports whether other nodes are known to run, even if Members lists none yet. A
	// starting node then waits for them.
	OthersRun func() bool

	// Delay is the time from the first change of a client until it is sent. Further changes in that time are
	// part of the same message. Default 50 ms.
	Delay time.Duration
	// CompareInterval is the interval between two comparisons with a node. Default 5 s.
	CompareInterval time.Duration
	// Timeout is the timeout of a call, default 3 s. Retry is the delay after a failed call, default 1 s.
	Timeout, Retry time.Duration
	// LoadTimeout is how long a starting node waits for data from nodes that are up but do not respond. Default
	// 10 s.
	LoadTimeout time.Duration
	// MaxBytes is the maximum size of a message, not counting a few hundred bytes of overhead. Default 900 KiB.
	MaxBytes int
}

func (c Config) withDefaults() Config {
	setDefault(&c.Delay, 50*time.Millisecond)
	setDefault(&c.CompareInterval, 5*time.Second)
	setDefault(&c.Timeout, 3*time.Second)
	setDefault(&c.Retry, time.Second)
	setDefault(&c.LoadTimeout, 10*time.Second)
	setDefault(&c.MaxBytes, 900<<10)
	return c
}

func setDefault[T int | time.Duration](v *T, def T) {
	if *v <= 0 {
		*v = def
	}
}

// The methods that nodes call on each other.
const (
	methodSync    = "distro/sync"
	methodCompare = "distro/compare"
	methodFetch   = "distro/fetch"
	methodHolders = "distro/holders"
	methodAsk     = "distro/ask"
)

// checkInterval is how often to look for nodes that are down. rebalanceInterval is
// how often to move clients to the nodes that should own them.
const (
	checkInterval     = time.Second
	rebalanceInterval = 2 * time.Second
)

// Sync replicates the clients of this node, and keeps copies of the other nodes' clients. It is safe for
// concurrent use.
type Sync struct {
	cfg    Config
	loaded atomic.Bool
	ended  atomic.Bool
	ready  chan struct{}

	mu         sync.Mutex
	peers      map[string]*peer
	mutedUntil map[string]time.Time // when client requests may be forwarded to a node again; see muteDuration
}

// New returns a Sync. The caller registers its Handlers with the cluster, and runs Run.
func New(c Config) *Sync {
	return &Sync{cfg: c.withDefaults(), ready: make(chan struct{}), peers: make(map[string]*peer), mutedUntil: make(map[string]time.Time)}
}

// Handlers returns the handlers of calls from other nodes, by method.
func (s *Sync) Handlers() map[string]Handler {
	return map[string]Handler{
		methodSync: s.handleSync, methodAsk: s.handleAsk,
		methodCompare: s.refuseWhenStopped(s.handleCompare), methodFetch: s.refuseWhenStopped(s.handleFetch), methodHolders: s.refuseWhenStopped(s.handleHolders),
	}
}

// refuseWhenStopped returns a handler that refuses calls once the node is stopping, and otherwise calls h.
func (s *Sync) refuseWhenStopped(h Handler) Handler {
	return func(ctx context.Context, from string, body []byte) ([]byte, error) {
		if s.ended.Load() {
			return nil, fault.New(fault.Unavailable, "node %s is stopping", s.cfg.Members.Self())
		}
		return h(ctx, from, body)
	}
}

// Loaded reports whether this node has finished loading clients from the other nodes after its start.
func (s *Sync) Loaded() bool { return s.loaded.Load() }

// Ready returns a channel that is closed when Loaded is true.
func (s *Sync) Ready() <-chan struct{} { return s.ready }

// Run loads clients from the other nodes, and then replicates clients until ctx ends. After that, this node
// reports no more changes. Its clients lose their connections when the node stops, but the other nodes must
// not remove them yet: the clients need time to connect to another node; see naming.ReturnTime. Call Run once.
func (s *Sync) Run(ctx context.Context) error {
	defer s.ended.Store(true)
	s.load(ctx)
	if ctx.Err() != nil {
		return nil
	}
	s.loaded.Store(true)
	close(s.ready)
	var all sync.WaitGroup
	defer all.Wait()
	defer s.eachPeer(func(p *peer) { p.stop() })
	checkTicker, rebalanceTicker := time.NewTicker(checkInterval), time.NewTicker(rebalanceInterval)
	defer checkTicker.Stop()
	defer rebalanceTicker.Stop()
	s.checkMembers(ctx, &all)
	s.rebalance()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.cfg.Source.Wake():
			changed := s.cfg.Source.Changed()
			s.eachPeer(func(p *peer) { p.enqueue(changed) })
		case <-s.cfg.Members.Changed():
			s.checkMembers(ctx, &all)
			s.rebalance()
		case <-checkTicker.C:
			s.checkMembers(ctx, &all)
		case <-rebalanceTicker.C:
			s.rebalance()
		}
	}
}

func (s *Sync) eachPeer(f func(*peer)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.peers {
		f(p)
	}
}

// alive returns the nodes that are up as map keys. The map value is false for this node and true for all others.
func (s *Sync) alive() map[string]bool {
	list := make(map[string]bool)
	for _, id := range s.cfg.Members.Alive() {
		list[id] = id != s.cfg.Members.Self()
	}
	return list
}

// checkMembers is called when nodes may have gone up or down. It starts to replicate with nodes that are up,
// and marks the clients of nodes that are down as absent.
func (s *Sync) checkMembers(ctx context.Context, all *sync.WaitGroup) {
	alive := s.alive()
	s.mu.Lock()
	for id, p := range s.peers {
		if !alive[id] {
			p.stop()
			delete(s.peers, id)
		}
	}
	for id, is := range alive {
		if is && s.peers[id] == nil {
			p := newPeer(ctx, s, id)
			s.peers[id] = p
			all.Go(p.sendLoop)
			all.Go(p.compareLoop)
		}
	}
	s.mu.Unlock()
	for _, h := range s.cfg.Source.CopiedRuns() {
		if h.DownFor == 0 && !alive[h.Node] {
			s.cfg.Log.Info("node down, keeping its clients until they register on another node", "node", h.Node, "clients", h.Clients)
			s.cfg.Source.MarkDown(h.Node)
		}
	}
	s.cfg.Source.Expire()
}

func (s *Sync) rebalance() {
	if takenOver, handedOver := s.cfg.Source.RebalanceClients(s.comparisonsWith); takenOver+handedOver > 0 {
		s.cfg.Log.Info("HTTP heartbeat clients moved between nodes", "taken over", takenOver, "handed over", handedOver)
	}
}

// call calls a method of a node. The timeout is Config.Timeout.
func (s *Sync) call(ctx context.Context, to, method string, ask, answer proto.Message) error {
	body, err := proto.Marshal(ask)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	b, err := s.cfg.Peers.Call(ctx, to, method, body)
	if err != nil || answer == nil {
		return err
	}
	return proto.Unmarshal(b, answer)
}
