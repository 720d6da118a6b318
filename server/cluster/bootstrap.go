package cluster

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Group is the raft group of a node.
type Group interface {
	// Fresh reports whether the node has no raft configuration yet. The node must then bootstrap a cluster or
	// join one.
	Fresh() bool
	// ClusterID returns the ID of the cluster, or "" if the node has none yet.
	ClusterID() string
	// Bootstrap creates a cluster with the given voters.
	Bootstrap(clusterID string, voters []string) error
	// Campaign starts the first election of the cluster that this node has created.
	Campaign() error
	// Adopt sets the ID of the cluster that a fresh node is about to join.
	Adopt(clusterID string) error
	// Join adds a node to the group. It does nothing if the node is already a member.
	Join(ctx context.Context, id string) error
	// CheckRaftPort returns an error if the leader can't reach the raft port of this node.
	CheckRaftPort() error
}

const (
	bootstrapInterval = 100 * time.Millisecond
	joinInterval      = time.Second
	// grantDuration is how long a node's permission to bootstrap a cluster lasts. In that time, no other node
	// gets the permission.
	grantDuration = 10 * time.Second
	// grantUseTimeout is the time limit for a node to collect all permissions and bootstrap the cluster, starting
	// at its first request.
	grantUseTimeout     = 5 * time.Second
	grantRequestTimeout = 2 * time.Second
	joinTimeout         = 5 * time.Second
	adoptionTimeout     = 3 * time.Second
)

// Bootstrapper makes a node join a cluster or bootstrap a new one.
type Bootstrapper struct {
	m     *Members
	group Group
	size  int

	mu          sync.Mutex
	grantee     string    // the node that this node permits to bootstrap a cluster
	grantExpiry time.Time // expiry of the permission
	waiting     string
}

// NewBootstrapper creates a Bootstrapper. A new cluster is bootstrapped when all listed members are up and there
// are at least `size` members, including this one. A single-node cluster requires size 1.
func NewBootstrapper(m *Members, group Group, size int) *Bootstrapper {
	return &Bootstrapper{m: m, group: group, size: size}
}

// Waiting describes what the node is waiting for. It returns "" if the node belongs to a cluster.
func (f *Bootstrapper) Waiting() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.waiting
}

func (f *Bootstrapper) setWaiting(format string, args ...any) {
	reason := ""
	if format != "" {
		reason = fmt.Sprintf(format, args...)
	}
	f.mu.Lock()
	previous := f.waiting
	f.waiting = reason
	f.mu.Unlock()
	if reason != "" && reason != previous {
		f.m.cfg.Log.Info("no cluster yet", "why", reason)
	}
}

// Run makes the node join a cluster or bootstrap a new one. It returns when the node belongs to a cluster or
// ctx ends.
func (f *Bootstrapper) Run(ctx context.Context) error {
	// The node that bootstraps the cluster may send its journal before this node knows the cluster's ID.
	// Without the ID, this node would consider itself standalone after a restart and be refused by the others.
	for f.group.Fresh() || f.group.ClusterID() == "" {
		next := bootstrapInterval
		if f.group.ClusterID() == "" && !f.adopt() && f.group.Fresh() {
			if err := f.bootstrap(ctx); err != nil {
				return err
			}
		}
		if id := f.group.ClusterID(); id != "" && f.group.Fresh() {
			f.join(ctx, id)
			next = joinInterval
		}
		f.m.triggerRefresh()
		for end := clock.Mono().Add(next); (f.group.Fresh() || f.group.ClusterID() == "") && clock.Mono().Before(end); {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(bootstrapInterval / 2):
			}
		}
	}
	f.setWaiting("")
	f.m.triggerRefresh()
	return nil
}

// adopt adopts the cluster ID of another member. It reports whether any member belongs to a cluster.
func (f *Bootstrapper) adopt() bool {
	external, closed := "", ""
	for _, o := range f.m.All() {
		if o.Self || o.Cluster == "" || o.State == Down || o.State == Isolation {
			continue
		}
		if o.RaftPort == 0 && f.m.cfg.Self.RaftPort != 0 {
			external = o.Addr()
			continue
		}
		if o.Closed {
			closed = o.Addr()
			continue
		}
		if !f.grant(o.ID) {
			continue // another node may be bootstrapping a cluster with this one
		}
		if err := f.group.Adopt(o.Cluster); err != nil {
			f.setWaiting("joining cluster %s: %v", o.Cluster, err)
			return true
		}
		f.m.cfg.Log.Info("joining cluster", "cluster", o.Cluster, "through", o.Addr())
		return true
	}
	if external != "" {
		f.setWaiting("member %s uses an external database, this node doesn't: set the same storage, with mysql-dsn or postgres-url, and move the data folder aside", external)
	} else if closed != "" {
		f.setWaiting("waiting for member %s, which is not ready; its /readyz has the reason", closed)
	}
	return external != "" || closed != ""
}

// join asks the members of the cluster, one after another, to add this node.
func (f *Bootstrapper) join(ctx context.Context, cluster string) {
	if err := f.group.CheckRaftPort(); err != nil {
		f.setWaiting("joined cluster %s, but %s", cluster, fault.TextOf(err))
		return
	}
	reason := "no member is reachable"
	for _, o := range f.m.All() {
		if o.Self || o.Cluster != cluster || o.State == Down || !f.group.Fresh() {
			continue
		}
		limit, cancel := context.WithTimeout(ctx, joinTimeout)
		_, err := f.m.cfg.Peers.Call(limit, o.ID, "cluster/join", nil)
		cancel()
		if err == nil {
			f.setWaiting("joined cluster %s, waiting for data from its leader", cluster)
			return
		}
		reason = fault.TextOf(err)
	}
	f.setWaiting("joining cluster %s: %s", cluster, reason)
}

// Rejoin asks the cluster to add this node again after it was removed. Its log is still a part of the cluster's.
func (f *Bootstrapper) Rejoin(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	for _, o := range f.m.All() {
		if o.Self || o.State != Up {
			continue
		}
		if _, err := f.m.cfg.Peers.Call(ctx, o.ID, "cluster/join", nil); err == nil {
			f.m.cfg.Log.Info("rejoining cluster", "through", o.Addr())
			return
		}
	}
}

// bootstrap bootstraps a cluster if this node has the lowest ID of the initial voters.
func (f *Bootstrapper) bootstrap(ctx context.Context) error {
	voters, reason := f.initialVoters()
	if reason != "" {
		f.setWaiting("%s", reason)
		return nil
	}
	me := f.m.Self().ID
	if !f.grant(me) {
		f.setWaiting("granted node %s permission to bootstrap the cluster, waiting for it", f.otherGrantee())
		return nil
	}
	start := clock.Mono()
	for _, id := range voters {
		if id == me {
			continue
		}
		limit, cancel := context.WithTimeout(ctx, grantRequestTimeout)
		_, err := f.m.cfg.Peers.Call(limit, id, "cluster/grant", nil)
		cancel()
		if err != nil {
			f.setWaiting("node %s refused the cluster bootstrap: %s", id, fault.TextOf(err))
			return nil
		}
	}
	if clock.Mono().Sub(start) > grantUseTimeout || ctx.Err() != nil {
		return nil // too late: a permission might expire before the cluster exists
	}
	var raw [16]byte
	_, _ = rand.Read(raw[:]) // never fails
	cluster := hex.EncodeToString(raw[:])
	if err := f.group.Bootstrap(cluster, voters); fault.KindOf(err) == fault.Unavailable && err != nil {
		f.setWaiting("%s", fault.TextOf(err))
		return nil
	} else if err != nil {
		return fmt.Errorf("bootstrap cluster: %w", err)
	}
	f.m.cfg.Log.Info("cluster bootstrapped", "cluster", cluster, "voters", len(voters))
	f.setWaiting("")
	if !f.awaitAdoption(ctx, cluster, voters) {
		return nil // Without a call of Campaign, raft starts the first election after its own timeout.
	}
	return f.group.Campaign()
}

// awaitAdoption waits until the other voters have learned `cluster`, the ID of a new cluster. It returns false if
// adoptionTimeout passes or ctx ends first. The voters should know the ID before a leader sends them its journal.
func (f *Bootstrapper) awaitAdoption(ctx context.Context, cluster string, voters []string) bool {
	ctx, cancel := context.WithTimeout(ctx, adoptionTimeout)
	defer cancel()
	lacksID := func(o Member) bool { return !o.Self && slices.Contains(voters, o.ID) && o.Cluster != cluster }
	for slices.ContainsFunc(f.m.All(), lacksID) {
		f.m.triggerRefresh()
		select {
		case <-ctx.Done():
			return false
		case <-time.After(bootstrapInterval / 2):
		}
	}
	return true
}

// initialVoters returns the IDs of the initial voters, or the reason why this node can't bootstrap a cluster
// now.
func (f *Bootstrapper) initialVoters() (ids []string, reason string) {
	if f.m.cfg.Lookup.Empty() {
		return nil, "no member list: set members, cluster-conf or address-server"
	}
	var missing []string
	me, listed := f.m.Self(), 0
	ids = []string{me.ID}
	for _, o := range f.m.All() {
		if !o.Listed {
			continue
		}
		listed++
		switch {
		case o.Self:
		case o.ID == "" || o.State == Down || o.State == Isolation:
			missing = append(missing, o.Addr()+" ("+o.Reason+")")
		default:
			ids = append(ids, o.ID)
		}
	}
	slices.Sort(ids)
	switch {
	case len(missing) > 0:
		return nil, "waiting for listed members: " + strings.Join(missing, "; ")
	case listed == 0:
		return nil, "the member list is empty"
	case len(ids) < max(f.size, 1):
		return nil, fmt.Sprintf("%d members are up, a new cluster needs %d (cluster-size)", len(ids), f.size)
	case len(ids) == 1 && f.size != 1:
		return nil, "the member list contains only this node; a single node bootstraps only with cluster-size 1"
	case ids[0] != me.ID:
		return nil, fmt.Sprintf("waiting for node %s to bootstrap the cluster", ids[0])
	}
	return ids, ""
}

// grant gives the node with the given ID permission to bootstrap a cluster. It returns false if another node
// has the permission.
func (f *Bootstrapper) grant(id string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := clock.Mono()
	if f.grantee != "" && f.grantee != id && now.Before(f.grantExpiry) {
		return false
	}
	f.grantee, f.grantExpiry = id, now.Add(grantDuration)
	return true
}

// otherGrantee returns the other node that has the permission to bootstrap, or "" if there is none.
func (f *Bootstrapper) otherGrantee() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.grantee == f.m.cfg.Self.ID || !clock.Mono().Before(f.grantExpiry) {
		return ""
	}
	return f.grantee
}

// Handlers returns the methods that other nodes can call.
func (f *Bootstrapper) Handlers() map[string]Handler {
	return map[string]Handler{
		"cluster/grant": func(_ context.Context, from string, _ []byte) ([]byte, error) {
			if id := f.group.ClusterID(); id != "" || !f.group.Fresh() {
				return nil, fault.New(fault.Conflict, "already belongs to cluster %s", cmp.Or(id, "(unknown)"))
			}
			if !f.grant(from) {
				return nil, fault.New(fault.Conflict, "already granted another node permission to bootstrap")
			}
			return nil, nil
		},
		"cluster/join": func(ctx context.Context, from string, _ []byte) ([]byte, error) {
			if f.group.Fresh() {
				return nil, fault.New(fault.Unavailable, "node %s has not joined the cluster yet", f.m.cfg.Self.ID)
			}
			return nil, f.group.Join(ctx, from)
		},
	}
}
