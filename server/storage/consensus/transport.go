package consensus

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// ioTimeout limits one raft message and its response.
	ioTimeout = 5 * time.Second
	// pooledConns is the number of idle connections kept per node.
	pooledConns = 3
)

// Stream carries raft's connections: it accepts connections from other nodes and dials them. Peers must be
// authenticated.
type Stream interface {
	net.Listener
	// Dial connects to raft on the node with that ID at its current address. It must never connect to another
	// node, whose answers would count for the wrong voter.
	Dial(id string, timeout time.Duration) (net.Conn, error)
}

// Peers calls other nodes. It must accept bodies of up to 64 MiB, because calls to
// "replica/apply" carry a group of commands.
type Peers interface {
	// Call calls a method on the node with the given ID and returns the response. If the handler returns a
	// *fault.Error, so does Call. If no response was received, Call returns an Unavailable fault; the method
	// may have run anyway, unless the fault has the code peer.NotSent.
	Call(ctx context.Context, to, method string, body []byte) ([]byte, error)
}

// Handler handles calls from other nodes. `from` is the authenticated ID of the caller. The handler may retain
// body.
type Handler = func(ctx context.Context, from string, body []byte) ([]byte, error)

// transport is raft's transport over a Stream. Raft uses node IDs as addresses, in the log, in votes and in
// messages. AddressOf resolves them when a connection is made.
type transport struct {
	*raft.NetworkTransport
	node   *Node
	stream *stream
	rpcs   chan raft.RPC
	stop   chan struct{}
	once   sync.Once

	announcements sync.WaitGroup // goroutines of scheduleAnnouncement

	heartbeats sync.RWMutex // held for reading while raft handles a heartbeat
	closed     bool         // guarded by heartbeats

	mu          sync.Mutex                      // guards the maps
	acked       map[raft.ServerID]uint64        // the last entry that each node acknowledged
	lastEntries map[raft.ServerID]time.Time     // when each node last acknowledged entries
	unreachable map[raft.ServerID]bool          // nodes that did not answer the last request
	declined    map[raft.ServerID]declinedOffer // nodes that did not accept a snapshot
	reconnected broadcaster                     // notifies when an unreachable node answers again
	// unannounced has the announcement for each node that is receiving a burst.
	unannounced map[raft.ServerID]*raft.AppendEntriesRequest
}

var (
	_ raft.Transport             = (*transport)(nil)
	_ raft.WithClose             = (*transport)(nil)
	_ raft.WithPreVote           = (*transport)(nil)
	_ raft.ServerAddressProvider = (*Node)(nil)
)

func (n *Node) newTransport(log *logger) *transport {
	stop := make(chan struct{})
	s := &stream{Stream: n.cfg.Cluster.Stream, node: n, stop: stop, dialTimeout: 2 * n.cfg.HeartbeatTimeout, open: map[net.Conn]bool{}}
	t := &transport{node: n, stream: s, rpcs: make(chan raft.RPC), stop: stop}
	t.acked, t.unreachable, t.declined = map[raft.ServerID]uint64{}, map[raft.ServerID]bool{}, map[raft.ServerID]declinedOffer{}
	t.lastEntries = map[raft.ServerID]time.Time{}
	t.unannounced = map[raft.ServerID]*raft.AppendEntriesRequest{}
	t.NetworkTransport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		ServerAddressProvider: n, Logger: log, Stream: s, MaxPool: pooledConns, Timeout: ioTimeout,
		// No pipelining: after a rejected or late response, raft's pipeline can block forever. That would stop the
		// replication to the node, and the shutdown.
		MaxRPCsInFlight: 1,
	})
	return t
}

// ServerAddr implements raft.ServerAddressProvider. It returns the ID, because streams dial by ID.
func (n *Node) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(id), nil
}

// run passes incoming requests to raft until the transport is closed.
func (t *transport) run() {
	for {
		select {
		case rpc := <-t.NetworkTransport.Consumer():
			switch request := rpc.Command.(type) {
			case *raft.RequestPreVoteRequest:
				t.acceptNewCandidate(&request.RPCHeader, position{request.LastLogIndex, request.LastLogTerm})
			case *raft.RequestVoteRequest:
				t.acceptNewCandidate(&request.RPCHeader, position{request.LastLogIndex, request.LastLogTerm})
			}
			select {
			case t.rpcs <- rpc:
			case <-t.stop:
				return
			}
		case <-t.stop:
			return
		}
	}
}

// acceptNewCandidate lets this node vote for a candidate that became a voter while this node was down. The Raft algorithm
// requires such votes, but the library refuses candidates whose ID isn't in its list of voters. If an unknown candidate
// has a newer log, its ID is therefore replaced with the ID of a listed voter. This is safe, because the library uses the
// ID only for that check, and records the vote under the candidate's address.
func (t *transport) acceptNewCandidate(candidate *raft.RPCHeader, last position) {
	voters := t.node.Voters()
	isUnknown := len(voters) > 0 && !slices.Contains(voters, string(candidate.ID))
	if isUnknown && last.isAfter(t.node.lastPosition()) {
		candidate.ID = []byte(voters[0])
	}
}

// deliver passes raft a message from the leader that arrived outside raft's own connections.
func (t *transport) deliver(ctx context.Context, rpc raft.RPC) error {
	select {
	case t.rpcs <- rpc:
		return nil
	case <-t.stop:
		return raft.ErrRaftShutdown
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Consumer implements raft.Transport.
func (t *transport) Consumer() <-chan raft.RPC { return t.rpcs }

// LocalAddr implements raft.Transport.
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.node.id) }

// EncodePeer implements raft.Transport.
func (t *transport) EncodePeer(id raft.ServerID, _ raft.ServerAddress) []byte { return []byte(id) }

const (
	// logWriteTimeout is how long a log write may take before the disk counts as hanging.
	logWriteTimeout = 3 * time.Second
	// databaseWriteTimeout is how long a database write may take before the disk counts as hanging. It is
	// higher than logWriteTimeout, because large transactions and slow disks need more time. Database writes
	// are monitored separately, because the database can run out of space while the log still has room.
	databaseWriteTimeout = 10 * time.Second
)

// diskHangs reports whether a write is taking too long.
func (n *Node) diskHangs() bool {
	return n.log.busy.longerThan(logWriteTimeout) || n.fsm.busy.longerThan(databaseWriteTimeout)
}

// errDiskHangs stops this node from sending messages as leader and from requesting votes. Raft can't step
// down while it waits for the disk, so the other nodes must stop hearing from it to elect a new leader.
var errDiskHangs = errors.New("the disk of this node is full or not responding")

// RequestPreVote implements raft.WithPreVote.
func (t *transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if t.node.diskHangs() {
		return errDiskHangs
	}
	return t.NetworkTransport.RequestPreVote(id, to, args, resp)
}

// AppendEntries implements raft.Transport. A node that does not answer gets only heartbeats; entries wait
// until it answers a heartbeat. Otherwise raft's backoff would grow to ten seconds, and a recovered node
// would get no entries for that long.
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	beat := len(args.Entries) == 0 && args.PrevLogEntry == 0 && args.LeaderCommitIndex == 0
	if !beat {
		t.awaitAnswer(id, args.Term)
	}
	if t.node.diskHangs() {
		return errDiskHangs
	}
	sent := clock.Mono()
	err := t.NetworkTransport.AppendEntries(id, to, args, resp)
	t.mu.Lock()
	was := t.unreachable[id]
	t.unreachable[id] = err != nil
	if !beat && err == nil && resp.Success {
		t.acked[id] = args.PrevLogEntry + uint64(len(args.Entries))
	}
	if len(args.Entries) > 0 && err == nil && resp.Success {
		t.scheduleAnnouncement(id, to, args, sent)
	}
	t.mu.Unlock()
	if was && err == nil {
		t.reconnected.notify()
	}
	return err
}

// hasAcked reports whether a node has acknowledged the log up to index.
func (t *transport) hasAcked(id raft.ServerID, index uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.acked[id] >= index
}

func (t *transport) isUnreachable(id raft.ServerID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.unreachable[id]
}

// awaitAnswer blocks while a node does not answer.
func (t *transport) awaitAnswer(id raft.ServerID, term uint64) {
	t.await(id, term, func() bool { return t.isUnreachable(id) })
}

// await blocks until the callback returns false, the node is no longer a member, or this node is no longer
// the leader in term.
func (t *transport) await(id raft.ServerID, term uint64, waiting func() bool) {
	for {
		reconnected := t.reconnected.wait()
		r := t.node.raft.Load()
		if !waiting() || r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
			return
		}
		if _, member := suffrage(t.node.configuration(), string(id)); !member {
			return
		}
		select {
		case <-reconnected:
		case <-time.After(watchInterval):
		case <-t.stop:
			return
		}
	}
}

// closeConnections closes all connections, so that no request keeps waiting for a response.
func (t *transport) closeConnections() {
	t.once.Do(func() {
		close(t.stop)
		t.stream.closeAll()
	})
}

// SetHeartbeatHandler implements raft.Transport. Raft's shutdown doesn't wait for heartbeats, and one that stores a new
// term after the log was closed would panic. So Close waits for them.
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		t.heartbeats.RLock()
		defer t.heartbeats.RUnlock()
		if !t.closed {
			handle(rpc)
		}
	})
}

// Close implements raft.WithClose.
func (t *transport) Close() error {
	t.closeConnections()
	t.announcements.Wait()
	t.heartbeats.Lock()
	t.closed = true
	t.heartbeats.Unlock()
	err := t.NetworkTransport.Close()
	t.NetworkTransport.CloseStreams()
	return err
}

// stream is a Stream that tracks its open raft connections, so that they can all be closed. It allows no connections
// before the other members have admitted this node, or after this node has diverged.
type stream struct {
	Stream
	node *Node
	stop <-chan struct{}
	// dialTimeout limits connection attempts. Unreachable nodes are soon retried, possibly at a new address.
	dialTimeout time.Duration

	mu     sync.Mutex // guards the fields below
	open   map[net.Conn]bool
	closed bool
}

func (s *stream) Accept() (net.Conn, error) {
	select {
	case <-s.node.admitted:
	case <-s.stop:
	}
	c, err := s.Stream.Accept()
	if err != nil {
		return nil, err
	}
	c, err = s.track(c)
	if err != nil {
		// Block until shutdown: the stream never reopens, and raft would call Accept again and log each failure.
		<-s.stop
	}
	return c, err
}

// Dial connects to the node with the given ID.
func (s *stream) Dial(id raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	if err := s.node.Diverged(); err != nil {
		return nil, err
	}
	if !s.node.isAdmitted() {
		return nil, errors.New("waiting for a majority of the voters to answer on their peer ports")
	}
	c, err := s.Stream.Dial(string(id), min(timeout, s.dialTimeout))
	if err != nil {
		return nil, err
	}
	return s.track(c)
}

func (s *stream) track(c net.Conn) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.node.isAdmitted() {
		_ = c.Close()
		return nil, net.ErrClosed
	}
	k := &conn{Conn: c, s: s}
	s.open[k] = true
	return k, nil
}

func (s *stream) closeAll() {
	s.mu.Lock()
	s.closed = true
	open := s.open
	s.open = map[net.Conn]bool{}
	s.mu.Unlock()
	for c := range open {
		_ = c.Close()
	}
}

type conn struct {
	net.Conn
	s *stream
}

func (c *conn) Close() error {
	c.s.mu.Lock()
	delete(c.s.open, c)
	c.s.mu.Unlock()
	return c.Conn.Close()
}

// elapsed returns the time since start. It uses the monotonic clock, so clock changes don't affect timeouts.
func elapsed(start time.Time) time.Duration { return clock.Mono().Sub(start) }
