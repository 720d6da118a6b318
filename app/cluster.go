package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/distro"
	"github.com/nacre-server/nacre/server/cluster/link"
	"github.com/nacre-server/nacre/server/cluster/peer"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/storage/consensus"
)

// clusterNode is the part of a server that is only used in a cluster: the connections to other nodes and what
// is known about them.
type clusterNode struct {
	*clusterPorts
	settings settings.Settings
	clock    clock.Clock
	log      *slog.Logger
	// The storage needs the connections to other nodes, and these need the ID that the storage keeps. So join sets these two
	// fields, as well as `members`, `bootstrapper` and `distro`.
	backend backend
	facts   facts.Store

	link          *link.Link
	peers         *peer.Server
	raftTransport *raftTransport
	members       *cluster.Members
	// bootstrapper and raftTransport are nil with an external database, where all nodes that use the same database are
	// members.
	bootstrapper *cluster.Bootstrapper
	distro       *distro.Sync
	isUpgraded   atomic.Bool // all members have reached journal.Level; see olderNodes

	isEmpty         func() bool                 // reports whether there are no configurations
	databaseChecked atomic.Bool                 // see checkDatabase
	joined          atomic.Bool                 // see shutOut
	rejection       atomic.Pointer[fault.Error] // the last one by a listed member; see whyShutOut
	outnumbered     atomic.Bool                 // see watchKeys
	rivals          rivals
	established     bool // the node was ready with the same version and settings before it started
}

// newClusterNode prepares the connections to other nodes. It accepts none until run is called.
func newClusterNode(p *ports) (_ *clusterNode, err error) {
	n := &clusterNode{clusterPorts: p.nodePorts, settings: p.settings, clock: p.clock, log: p.log}
	n.rivals.found = make(map[string]link.Identity)
	links := link.Config{Key: n.key, Clock: n.clock, Log: n.log, Self: n.identity, Met: n.met, Level: journal.Level, Oldest: journal.Oldest}
	links.CheckCaller = func(id string) error { return n.members.CheckCaller(id) }
	if n.link, err = link.New(links); err != nil {
		return nil, err
	}
	n.peers = peer.New(peer.Config{Link: n.link, Log: n.log,
		AddressOf: func(id string) (string, bool) { return n.members.PeerAddr(id) }})
	if ln := n.raftListener; ln != nil {
		// Only raft's link asks for a confirmation, because the question goes over the other one.
		links.ConfirmLevel = func(ctx context.Context, id string) error { return n.members.ConfirmLevel(ctx, id) }
		raftLink, err := link.New(links)
		if err != nil {
			return nil, err
		}
		n.raftTransport = &raftTransport{Listener: ln, link: raftLink, members: func() *cluster.Members { return n.members }}
		n.raftTransport.accepting = sync.OnceValue(func() *link.Listener { return raftLink.Listen(ln) })
	}
	return n, nil
}

// raftCluster returns the connections to other nodes that raft uses.
func (n *clusterNode) raftCluster(lost func() error) *consensus.Cluster {
	return &consensus.Cluster{
		Stream: n.raftTransport, Peers: n.peers, Lost: lost,
		AddressOf: func(id string) (string, bool) {
			m, ok := n.members.Get(id)
			return m.RaftAddr(), ok
		},
		Known: func() (ids []string) {
			for _, m := range n.members.All() {
				if m.ID != "" && m.State != cluster.Down {
					ids = append(ids, m.ID)
				}
			}
			return ids
		},
		NameOf: func(id string) string {
			m, _ := n.members.Get(id)
			return m.Name
		},
		Moved: func(id string) bool {
			m, _ := n.members.Get(id)
			return m.Moved
		},
	}
}

// incarnationFile stores the incarnation of the last run. An incarnation is a number that identifies one run of
// this node. Other nodes use it to distinguish the clients of this run from those of earlier runs.
const incarnationFile = "run"

// startIncarnation sets the registry's node ID and the incarnation of this run.
func (n *clusterNode) startIncarnation(registry *naming.Registry) error {
	path := filepath.Join(n.settings.DataDir, incarnationFile)
	b, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	last, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64)
	if err != nil && len(b) > 0 {
		n.log.Warn("reading the incarnation number failed, using the clock", "file", path)
	}
	registry.UseNode(n.backend.ID(), last)
	return nil
}

// saveIncarnation stores the incarnation number, by which other nodes tell this run of the node from earlier runs. A
// failure, for example on a full disk, is only logged, because the node can still serve.
func (n *clusterNode) saveIncarnation(registry *naming.Registry) {
	path := filepath.Join(n.settings.DataDir, incarnationFile)
	if err := atomicfile.Write(path, fmt.Appendln(nil, registry.Copies().Incarnation())); err != nil {
		n.log.Warn("saving the incarnation number failed, the next start uses the clock", "err", err)
	}
}

// join starts gossip, now that the node's ID is known, and registers the methods that other nodes can call.
func (n *clusterNode) join(s *store) (err error) {
	n.backend, n.facts = s.backend, s.sharedFacts()
	n.established = s.folder.LastReady() == releaseOf(s.settings)
	n.rivals.cleared.Store(n.settings.External() || n.backend.ClusterID() == "")
	n.isEmpty = func() bool { return s.configs.Stats().Configs == 0 }
	host, guessed := n.settings.AdvertiseAddr, false
	if host == "" {
		host, _, _ = net.SplitHostPort(n.settings.HTTPAddr)
		if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
			host, guessed = cluster.LocalHost(), true
		}
	}
	self := cluster.Member{
		ID: n.backend.ID(), Name: n.settings.NodeName, Version: version.String(), Level: journal.Level,
		Host: host, Port: s.port, GRPCPort: portOf(s.grpc), PeerPort: portOf(n.peerListener),
	}
	if n.raftTransport != nil {
		self.RaftPort = portOf(n.raftTransport)
	}
	n.members, err = cluster.New(cluster.Config{
		Self: self, Oldest: journal.Oldest,
		HostGuessed: guessed, Cluster: n.backend.ClusterID, Lookup: n.lookup, Peers: n.peers, Gossip: n.gossipAddr, Key: n.key,
		Dir: n.settings.DataDir, Clock: n.clock, Log: n.log, Closed: func() bool { return !n.rivals.cleared.Load() },
		MinSilence: s.tuning.Timeouts.Silence,
	})
	if err != nil {
		return err
	}
	handlers := append(n.backend.Join(n), n.members.Handlers())
	if err = n.startIncarnation(s.naming); err != nil {
		return err
	}
	n.distro = distro.New(distro.Config{
		Source: s.naming.Copies(), Clients: &s.naming.HTTP, Peers: n.peers, Members: distro.MembersOf(n.members), Log: n.log,
		Timeout: s.tuning.Timeouts.Call,
		OthersRun: func() bool {
			if n.settings.External() {
				return n.members.Undecided()
			}
			return len(n.backend.Voters()) > 1 && n.backend.Ready() == nil // there is a quorum
		},
	})
	s.naming.HTTP.UseOwners(n.distro)
	for _, some := range append(handlers, n.distro.Handlers()) {
		for method, h := range some {
			n.peers.Handle(method, h)
		}
	}
	n.peers.Handle(methodMemberRemoved, n.serveMemberRemoved)
	return nil
}

// serveQueries lets `nodes` ask the other nodes, and answer their questions.
func (n *clusterNode) serveQueries(nodes *clusterquery.Nodes) {
	for method, h := range nodes.Handlers() {
		n.peers.Handle(method, peer.Handler(h))
	}
	nodes.Peers = queriedPeers{n.peers, n.members}
	nodes.Self = func() clusterquery.Member { return n.queried(n.members.Self()) }
	nodes.Others = func() []clusterquery.Member {
		var others []clusterquery.Member
		for _, m := range n.members.All() {
			if m.ID != "" && !m.Self {
				others = append(others, n.queried(m))
			}
		}
		return others
	}
}

// queried returns a member as queries name it.
func (n *clusterNode) queried(m cluster.Member) clusterquery.Member {
	return clusterquery.Member{ID: m.ID, Name: m.Addr(), NodeName: m.Name, SharesName: n.members.SharesName(m)}
}

// run serves other nodes and keeps the member list up to date until ctx ends.
func (n *clusterNode) run(ctx context.Context) error {
	all, ctx := errgroup.WithContext(ctx)
	start := func(name string, run func(context.Context) error) {
		all.Go(func() error { return runNamed(ctx, name, run) })
	}
	start("requests of other nodes", func(context.Context) error { return n.peers.Serve(n.link.Listen(n.peerListener)) })
	start("members", func(ctx context.Context) error {
		defer n.peers.Close()
		return n.members.Run(ctx)
	})
	if n.bootstrapper != nil {
		start("cluster creation", n.bootstrapper.Run)
	}
	start("former members", n.forgetFormerMembers)
	start("unmet voters", n.learnAboutVoters)
	start("comparing cluster keys", n.watchKeys)
	start("scaling down", n.removeScaledAway)
	if e, ok := n.backend.(*embedded); ok {
		start("rival clusters", func(ctx context.Context) error {
			n.watchRivals(ctx, e)
			return nil
		})
	}
	start("membership", func(ctx context.Context) error {
		n.backend.WatchMembership(ctx, n)
		return nil
	})
	return all.Wait()
}

// olderNodes returns what to do about the members that may be below journal.Level, or "" if there are none. Once all members
// have reached that level, the result stays "", because downgrades are not supported.
func (n *clusterNode) olderNodes() string {
	if n.isUpgraded.Load() {
		return ""
	}
	complete := false // checked first, because the members are only known from then on
	select {
	case <-n.members.FirstSeekDone():
		complete = n.backend.Ready() == nil
	default:
	}
	fix := cluster.BelowLevel(journal.Level, n.members.All(), n.backend.Voters())
	if complete && fix == "" {
		n.isUpgraded.Store(true)
	}
	return fix
}

// learnAboutVoters asks the other nodes about the voters that this node has never met, until ctx ends.
func (n *clusterNode) learnAboutVoters(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(membershipInterval):
		}
		if n.backend.Ready() == nil { // otherwise, its list of voters may be out of date
			n.members.LearnAbout(ctx, n.backend.Voters())
		}
	}
}

// forgetInterval is how often former members are cleaned up.
const forgetInterval = 5 * time.Second

// forgetFormerMembers forgets members that are down and were removed or replaced, until ctx ends. Otherwise
// they would be reported as missing forever.
func (n *clusterNode) forgetFormerMembers(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(forgetInterval):
		}
		n.forgetFormerMembersNow()
	}
}

func (n *clusterNode) forgetFormerMembersNow() {
	if n.backend.Ready() != nil {
		return // the members may not be known yet
	}
	all := n.members.All()
	for _, m := range all {
		if m.ID != "" && !m.Self && m.State == cluster.Down && n.backend.IsFormerMember(m, all) {
			n.log.Info("removed former member", "node", m.ID, "addr", m.Addr())
			n.members.Forget(m.ID)
		}
	}
}

// methodMemberRemoved makes a node read a removal from the shared data at once. A node that misses the call reads it within
// forgetInterval.
const methodMemberRemoved = "cluster/member-removed"

func (n *clusterNode) serveMemberRemoved(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	if err := n.backend.Strong(ctx); err != nil {
		return nil, err
	}
	n.forgetFormerMembersNow()
	return nil, nil
}

// replicateClients replicates the clients of other nodes until ctx ends. It starts when this node has joined
// its cluster, or after readyTimeout.
func (n *clusterNode) replicateClients(ctx context.Context, readyTimeout time.Duration) error {
	wait, cancel := context.WithTimeout(ctx, readyTimeout)
	_ = n.backend.WaitReady(wait) // ignore the error: nodes replicate clients even without a leader
	// Wait for the first round of peer discovery. With an external database, a node becomes ready before it knows its peers, so it
	// would find none to copy clients from.
	select {
	case <-n.members.FirstSeekDone():
	case <-wait.Done():
	}
	cancel()
	return n.distro.Run(ctx)
}

// waitForClients returns when this node knows the clients of the other nodes, or when ctx ends.
func (n *clusterNode) waitForClients(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-n.distro.Ready():
	}
}

// reportAvailability publishes to the other nodes whether this node accepts requests, until ctx ends. It calls
// onReady before it first reports the node as available.
func (n *clusterNode) reportAvailability(ctx context.Context, onReady func()) error {
	n.waitForClients(ctx)
	err := n.backend.WaitReady(ctx)
	// A new node can receive the journal before it learns the ID of the cluster. Wait for the ID too, because a setup link
	// that is created without it works only on this node.
	lacksID := func() bool { return n.bootstrapper != nil && n.backend.ClusterID() == "" }
	for err == nil && (lacksID() || n.checkCluster() != nil) {
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-clock.NextTick(time.Second):
		}
	}
	if err == nil {
		onReady()
		n.members.SetAvailable()
	}
	for removed := false; ; {
		select {
		case <-ctx.Done():
			n.members.SetStopping()
			return nil
		case <-clock.NextTick(time.Second):
		}
		if n.backend.Removed() == removed {
			continue
		}
		if removed = !removed; removed {
			n.members.SetRemoved()
		} else { // the removal was undone, for example because a new leader doesn't know about it
			n.members.SetAvailable()
		}
	}
}

// close ends all connections to other nodes.
func (n *clusterNode) close() error {
	errs := []error{ignoreClosed(n.peerListener.Close())}
	if n.raftTransport != nil {
		errs = append(errs, n.raftTransport.Close())
	}
	if n.members != nil { // the start may have failed before join
		errs = append(errs, n.members.Close())
	}
	n.peers.Close()
	return errors.Join(errs...)
}

// waiting returns why a cluster node can't serve yet: it has not joined a cluster, or has not loaded the
// clients of the other nodes, or has other data than they do. It returns nil if none of this applies.
func (n *clusterNode) waiting() error {
	if err := n.conflict(); err != nil {
		return err
	}
	if n.bootstrapper != nil && n.bootstrapper.Waiting() != "" {
		return fault.New(fault.Unavailable, "%s", n.bootstrapper.Waiting())
	}
	if !n.distro.Loaded() {
		return fault.New(fault.Unavailable, "the clients that other nodes know are not loaded yet")
	}
	return n.checkCluster()
}

// ownsProbe reports whether this node probes the persistent instance at an address. The instances are
// distributed over all nodes that accept requests.
func (n *clusterNode) ownsProbe(address string) bool {
	return n.members.Owner(address) == n.backend.ID()
}

// reassignProbes reassigns the probes whenever members change, until ctx ends.
func (n *clusterNode) reassignProbes(ctx context.Context, probes *probe.Runner) error {
	changes := event.Subscribe(&n.members.Changes, cluster.Change.ID)
	defer changes.Close()
	for {
		changes.Drain()
		probes.Reassign()
		select {
		case <-ctx.Done():
			return nil
		case <-changes.Wake():
		}
	}
}

// others returns the IDs of the other nodes that accept requests.
func (n *clusterNode) others() (ids []string) {
	for _, m := range n.members.All() {
		if m.ID != "" && !m.Self && (m.State == cluster.Up || m.State == cluster.Suspicious) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
