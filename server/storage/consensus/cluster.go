package consensus

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Cluster connects a node to the other members. All fields but NameOf and Lost are required.
type Cluster struct {
	// Stream carries raft's own connections. Run closes it.
	Stream Stream
	// AddressOf returns the current raft address of a node.
	AddressOf func(id string) (address string, ok bool)
	// Moved reports whether a node previously had another address. Such a node kept its data, so it doesn't count
	// as a replacement for the previous node at its new address.
	Moved func(id string) bool
	// NameOf returns the name of a node, "" if it has none. A node with a name is replaced by a new one with that name,
	// and not by one at its address.
	NameOf func(id string) string
	// Known returns the IDs of all running nodes that this node has discovered, including nodes that its raft log doesn't
	// list as members.
	Known func() []string
	// Peers calls the Handlers of other nodes.
	Peers Peers
	// Lost returns an error while the files are no longer in the data folder. The node then stores no entries, so
	// that it doesn't count toward a majority.
	Lost func() error
}

func (c *Cluster) validate() error {
	if c.Stream == nil || c.AddressOf == nil || c.Moved == nil || c.Known == nil || c.Peers == nil {
		return errors.New("consensus: a field of Config.Cluster is nil")
	}
	return nil
}

// Names of the methods that nodes call on each other.
const (
	methodApply     = "replica/apply"
	methodIndex     = "replica/index"
	methodTerm      = "replica/term"
	methodState     = "replica/state"
	methodAdmission = "replica/seen"
	methodSnapshot  = "replica/snapshot"
	methodJoin      = "replica/join"
	methodRemove    = "replica/remove"
	methodTransfer  = "replica/transfer"
	methodServers   = "replica/servers"
)

const (
	// commitTimeout is how often an idle leader repeats the commit index, and retries entries that it failed to send.
	// raft adds up to the same time at random. New commits don't wait for it; see announce.go.
	commitTimeout = 100 * time.Millisecond
	// proposeTimeout is how long a group of commands may wait for raft's main loop to accept it.
	proposeTimeout = time.Second
	// queryTimeout limits requests that another node answers from memory.
	queryTimeout = time.Second
	// watchInterval is the polling interval for state changes whose notification may have been missed.
	watchInterval = 50 * time.Millisecond
	// changeTimeout limits a membership change.
	changeTimeout = 5 * time.Second
)

// keyCluster is the key of the cluster ID in the stable store.
var keyCluster = []byte("nacre/cluster")

// keyReplaces is the key of the ID that the cluster had before RecoverSingle.
var keyReplaces = []byte("nacre/replaces")

// clusterState is the part of a Node that is only used in a cluster.
type clusterState struct {
	pendingGroups *pendingGroups
	net           *transport
	leaderChanged broadcaster // notifies when the leader may have changed

	leaderless atomic.Pointer[time.Time] // time when the leader was lost; nil if one is known
	stuck      atomic.Pointer[string]    // why this node can't follow a leader that it knows; nil if it follows normally
	removed    atomic.Bool               // this node is no longer a member

	proposals chan proposal // for runRounds
	forwarded chan struct{} // semaphore for groups forwarded by other nodes
	started   chan struct{} // closed when raft is running

	// admitted is closed by admit, when other members have confirmed that this node's log isn't an outdated copy. Until
	// then, raft has no connections, so the node neither votes nor stores entries.
	admitted chan struct{}
	admit    func()
	// diverged says how this node's data differs from the cluster's data. It is nil unless MarkDiverged was called.
	diverged atomic.Pointer[string]

	sent atomic.Uint64 // number of snapshots sent, used to number them
}

func (n *Node) openCluster() error {
	var run [8]byte
	_, _ = rand.Read(run[:]) // never fails
	n.pendingGroups = newPendingGroups(n.id, binary.LittleEndian.Uint64(run[:]))
	n.fsm.pendingGroups = n.pendingGroups
	n.log.recent.limit, n.log.lost = recentBytes, n.cfg.Cluster.Lost
	n.proposals = make(chan proposal)
	n.forwarded = make(chan struct{}, maxForwarded)
	n.started = make(chan struct{})
	n.admitted = make(chan struct{})
	n.admit = sync.OnceFunc(func() { close(n.admitted) })
	n.reads.requested = make(chan struct{}, 1)
	n.members.loadWriteCounts()
	// Get can't fail, because all values were cached when the log was opened.
	if reason, _ := n.log.Get(keyDiverged); len(reason) > 0 {
		n.diverged.Store(new(string(reason)))
	}
	n.members.peers.known = map[string]peer{}
	n.members.peers.addresses = map[string]string{}
	switch fresh, id := n.Fresh(), n.ClusterID(); {
	case fresh && id != "":
		// Discard the ID. Either the bootstrap was interrupted, and no other node knows the ID, or the node has not
		// joined yet and will get the ID again when it does.
		return n.log.Set(keyCluster, nil)
	case fresh || id != "":
		return nil
	}
	// This node was standalone until now, or its first start in a cluster was interrupted.
	return n.log.Set(keyCluster, []byte(newClusterID()))
}

func newClusterID() string {
	var raw [16]byte
	_, _ = rand.Read(raw[:]) // never fails
	return hex.EncodeToString(raw[:])
}

// Handlers returns the methods that other nodes can call on this one, by name.
func (n *Node) Handlers() map[string]Handler {
	return map[string]Handler{
		methodApply:     n.serveApply,
		methodIndex:     n.reads.serveIndex,
		methodTerm:      n.reads.serveTerm,
		methodState:     n.members.serveState,
		methodAdmission: n.members.serveAdmission,
		methodSnapshot:  n.incoming.serveSnapshot,
		methodJoin:      n.members.serveJoin,
		methodRemove:    n.members.serveRemove,
		methodTransfer:  n.members.serveTransfer,
		methodServers:   n.members.serveServers,
	}
}

// Fresh reports whether the node belongs to no cluster yet: it has no log entries and no snapshot. Call
// Bootstrap, or join the node to a cluster.
func (n *Node) Fresh() bool {
	return n.log.tail.Load().last == 0 && n.snaps.mark() == nil
}

// ClusterID returns the ID of the node's cluster, or "" if unknown.
func (n *Node) ClusterID() string {
	b, _ := n.log.Get(keyCluster) // can't fail: values are cached at open
	return string(b)
}

// Replaces returns the ID that the cluster had before it was recovered on this node, or "".
func (n *Node) Replaces() string {
	b, _ := n.log.Get(keyReplaces) // can't fail: values are cached at open
	return string(b)
}

// Adopt sets the ID of the cluster that a fresh node is about to join. It returns a Conflict fault if the
// node belongs to another cluster.
func (n *Node) Adopt(clusterID string) error {
	switch current := n.ClusterID(); {
	case clusterID == "":
		return fault.New(fault.Invalid, "cluster ID must not be empty")
	case current == clusterID:
		return nil
	case current != "" && !n.Fresh():
		return fault.New(fault.Conflict, "node %s belongs to cluster %s, not to %s", n.id, current, clusterID)
	}
	return n.log.Set(keyCluster, []byte(clusterID))
}

// Bootstrap creates a cluster with the given nodes as voters, which must include this one. Call it on one
// node only, when all of them are fresh and running. It returns a Conflict fault if this node is not fresh.
func (n *Node) Bootstrap(clusterID string, voters []string) error {
	var members raft.Configuration
	for _, id := range voters {
		members.Servers = append(members.Servers, server(id, raft.Voter))
	}
	if clusterID == "" {
		return fault.New(fault.Invalid, "cluster ID must not be empty")
	}
	if n.cfg.Cluster == nil {
		return fault.New(fault.Conflict, "node %s is not a cluster node", n.id)
	}
	select {
	case <-n.started:
	default:
		return fault.New(fault.Unavailable, "node %s is starting", n.id)
	}
	if !n.Fresh() {
		return fault.New(fault.Conflict, "node %s already belongs to cluster %s", n.id, n.ClusterID())
	}
	if err := n.log.Set(keyCluster, []byte(clusterID)); err != nil {
		return err
	}
	if err := n.raft.Load().BootstrapCluster(members).Error(); err != nil {
		if errors.Is(err, raft.ErrCantBootstrap) {
			return fault.Wrap(fault.Conflict, err, "node %s was already part of a cluster; wait until it rejoins", n.id)
		}
		return err
	}
	n.leaderChanged.notify()
	return nil
}

// Campaign starts the first election right after Bootstrap, unless there is a leader already. The raft library would first
// wait for one or two heartbeat timeouts. It ends that wait when the timeout is lowered, so Campaign raises the timeout
// and lowers it again.
func (n *Node) Campaign() error {
	r := n.raft.Load()
	usual := r.ReloadableConfig()
	raised := usual
	raised.HeartbeatTimeout++
	raised.ElectionTimeout++
	return errors.Join(r.ReloadConfig(raised), r.ReloadConfig(usual))
}

func server(id string, s raft.ServerSuffrage) raft.Server {
	return raft.Server{Suffrage: s, ID: raft.ServerID(id), Address: raft.ServerAddress(id)}
}

// LastEntry returns the term and index of the last entry in a node's data folder. Compare nodes by term, then
// by index: the node with the higher values has all acknowledged writes. No other process may use the folder.
func LastEntry(cfg Config) (term, index uint64, err error) {
	cfg.Cluster = nil
	n, err := New(cfg)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	if m := n.snaps.mark(); m != nil {
		term, index = m.Term, m.Index
	}
	if last := n.log.tail.Load().last; last > index {
		var l raft.Log
		if err := n.log.GetLog(last, &l); err != nil {
			return 0, 0, err
		}
		term, index = l.Term, l.Index
	}
	return term, index, nil
}

// RecoverSingle makes a node the only member of a new cluster, keeping everything in its log. Use it when a
// majority of the members is permanently lost. No other process may use the folder. Writes that this node
// never received are lost, and the other nodes must rejoin with empty data folders. It returns the ID of the
// new cluster.
func RecoverSingle(cfg Config) (clusterID string, err error) {
	cfg.Cluster = nil
	n, err := New(cfg)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	if n.Fresh() {
		return "", fault.New(fault.Conflict, "%s contains no data to recover", cfg.Dir)
	}
	storedTerm, err := n.log.GetUint64(keyTerm)
	if err != nil {
		return "", err
	}
	last, term := n.log.tail.Load().last, storedTerm // log entries may have a later term than the snapshot
	if m := n.snaps.mark(); m != nil {
		last, term = max(last, m.Index), max(m.Term, storedTerm)
	}
	// The database may be ahead of the snapshot mark. New entries at indexes that the database already
	// contains would be skipped, so fill the log up to the database's index.
	for databaseIndex := cfg.Database.Written(); last < databaseIndex; {
		var fill []*raft.Log
		for ; last < databaseIndex && len(fill) < 1000; last++ {
			fill = append(fill, &raft.Log{Index: last + 1, Term: term, Type: raft.LogNoop, AppendedAt: n.cfg.Clock.Now()})
		}
		if err := n.log.StoreLogs(fill); err != nil {
			return "", err
		}
	}
	// Repeating a recovery must not hide the cluster whose members may come back.
	if repeated, err := n.isAlone(); err != nil {
		return "", err
	} else if !repeated {
		if err := n.log.Set(keyReplaces, []byte(n.ClusterID())); err != nil {
			return "", err
		}
	}
	// Set the new ID first. If the process crashes between the two writes, the only effect is that the node is cut
	// off from the old members.
	clusterID = newClusterID()
	if err := n.log.setAll(map[string][]byte{string(keyCluster): []byte(clusterID), string(keyDiverged): nil}); err != nil {
		return "", err
	}
	configuration := raft.Configuration{Servers: []raft.Server{server(n.id, raft.Voter)}}
	return clusterID, n.log.StoreLog(&raft.Log{
		Index: last + 1, Term: max(term, storedTerm), Type: raft.LogConfiguration,
		Data: raft.EncodeConfiguration(configuration), AppendedAt: n.cfg.Clock.Now(),
	})
}
