package clusterquery

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/gob"
	"hash/maphash"
	"iter"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Connection is a connected, polling or heartbeat client. Its Transport is that of the ledger or a naming.ClientKind.
type Connection struct {
	delivery.Client
	Node Member
	// Uses is the index of its Usage.
	Uses int
	// Unknown means that the client is only known from a copy, because its node didn't respond.
	Unknown bool
}

// Usage lists the configurations and services of a connection. Most connections of an application share one.
type Usage struct {
	Configs  []ConfigUse
	Services []naming.ServiceUse
}

// ConfigUse is a subscription to a configuration.
type ConfigUse = delivery.Use

// Connections are the connections of all nodes. Callers share them and must not change them.
type Connections struct {
	List    []Connection
	Usages  []Usage
	Missing []MissingNode
	// KeptMs is 0 unless this result is cached for later calls, which happens only if there are very many connections. It
	// is then the time at which they were collected.
	KeptMs int64
}

// connectionList is the answer of a node. It is sent as gob, because JSON takes too long for 100,000 clients.
type connectionList struct {
	all    Connections
	usages map[uint64]int // indexes by hash
	seed   maphash.Seed
}

// MarshalText implements encoding.TextMarshaler.
func (l connectionList) MarshalText() ([]byte, error) {
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(l.all)
	return base64.StdEncoding.AppendEncode(nil, b.Bytes()), err
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (l *connectionList) UnmarshalText(text []byte) error {
	return gob.NewDecoder(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(text))).Decode(&l.all)
}

// add appends a connection with the configurations and services that it uses. Connections with equal usage share one Usage, so its
// configurations are copied and sorted only the first time.
func (l *connectionList) add(c Connection, u Usage) {
	if l.usages == nil {
		l.usages, l.seed = make(map[uint64]int, cap(l.all.Usages)), maphash.MakeSeed()
	}
	var hash uint64
	for _, x := range u.Configs {
		hash += maphash.Comparable(l.seed, x)
	}
	for _, x := range u.Services {
		hash += maphash.Comparable(l.seed, x)
	}
	var known bool
	if c.Uses, known = l.usages[hash]; !known {
		u.Configs = slices.SortedFunc(slices.Values(u.Configs), func(a, b ConfigUse) int {
			return cmp.Or(cmp.Compare(a.Key.Namespace, b.Key.Namespace), cmp.Compare(a.Key.Group, b.Key.Group), cmp.Compare(a.Key.DataID, b.Key.DataID))
		})
		c.Uses, l.usages[hash], l.all.Usages = len(l.all.Usages), len(l.all.Usages), append(l.all.Usages, u)
	}
	l.all.List = append(l.all.List, c)
}

func registryConnection(c *naming.Client) Connection {
	transport := c.Kind.String()
	if isConnection(c) {
		transport = delivery.GRPC
	}
	return Connection{Client: delivery.Client{
		ID: c.ID, Transport: transport, IP: c.IP, Remote: cmp.Or(c.Remote, net.JoinHostPort(c.IP, strconv.Itoa(c.Port))),
		App: c.App, SDK: c.SDK, Tenant: c.Tenant, ConnectedMs: c.ConnectedMs,
	}}
}

// connectionsRequest selects the connections with an IP address, or all for "".
type connectionsRequest struct {
	IP string `json:"ip,omitempty"`
}

func (q connectionsRequest) selects(ip string) bool { return q.IP == "" || q.IP == ip }

func (n *Nodes) localConnections(_ context.Context, q connectionsRequest) (l connectionList, _ error) {
	if q.IP != "" {
		isAtAddress := func(c *naming.Client) bool { return c.IP == q.IP }
		n.addConnections(&l, naming.ClientFilter{Keep: isAtAddress}, n.cfg.Ledger.ClientsAt(q.IP))
		return l, nil
	}
	room := int(n.connections.localCount.Load()) * 9 / 8 // growing the list would allocate five times its size
	l.all.List = make([]Connection, 0, room)
	l.all.Usages = make([]Usage, 0, n.connections.usageCount.Load()*9/8)
	n.addConnections(&l, naming.ClientFilter{}, n.cfg.Ledger.AllClients())
	n.connections.localCount.Store(int64(len(l.all.List)))
	n.connections.usageCount.Store(int64(len(l.all.Usages)))
	return l, nil
}

// addConnections adds the clients of the registry that f selects, and those of the ledger.
func (n *Nodes) addConnections(l *connectionList, f naming.ClientFilter, ofLedger iter.Seq2[delivery.Client, []ConfigUse]) {
	services := map[string][]naming.ServiceUse{} // of the connections that the ledger tracks, too
	for c, uses := range n.cfg.Naming.Queries.Uses(f, false) {
		if isConnection(&c) {
			services[c.ID] = uses
		} else {
			l.add(registryConnection(&c), Usage{Services: uses})
		}
	}
	for c, uses := range ofLedger {
		l.add(Connection{Client: c}, Usage{Configs: uses, Services: services[c.ID]})
	}
}

// A list of more than manyConnections connections is cached for keepFactor times as long as it took to collect, but at least
// for minKept and at most for maxKept.
const (
	manyConnections  = 5000
	keepFactor       = 10
	minKept, maxKept = 5 * time.Second, 30 * time.Second
)

type connections struct {
	question Question[connectionsRequest, connectionList]
	// localCount and usageCount are the lengths of this node's last answer.
	localCount, usageCount atomic.Int64
	// keptMs is a copy of last.KeptMs that can be read without waiting for mu.
	keptMs atomic.Int64

	mu    sync.Mutex // held while they are collected
	last  Connections
	until time.Time
}

// ConnectionsKeptMs returns when the latest result of Connections was collected, or 0 if that result wasn't cached.
func (n *Nodes) ConnectionsKeptMs() int64 { return n.connections.keptMs.Load() }

// Connections returns the connections of all nodes. Of a node that doesn't respond, it has those that registered
// instances.
func (n *Nodes) Connections(ctx context.Context) Connections {
	s := &n.connections
	s.mu.Lock()
	defer s.mu.Unlock()
	began := clock.Mono()
	if began.Before(s.until) {
		return s.last
	}
	beganMs := clock.Millis(n.cfg.Clock)
	all := n.collectConnections(ctx, connectionsRequest{})
	s.last = Connections{}
	if len(all.List) > manyConnections && ctx.Err() == nil {
		ended := clock.Mono()
		all.KeptMs = beganMs
		s.last, s.until = all, ended.Add(min(max(keepFactor*ended.Sub(began), minKept), maxKept))
	}
	s.keptMs.Store(all.KeptMs)
	return all
}

// ConnectionsAt is like Connections for one IP address. Its result is never cached.
func (n *Nodes) ConnectionsAt(ctx context.Context, ip string) Connections {
	if ip == "" {
		return Connections{}
	}
	return n.collectConnections(ctx, connectionsRequest{IP: ip})
}

func (n *Nodes) collectConnections(ctx context.Context, q connectionsRequest) Connections {
	answers := askListeners(ctx, n, &n.connections.question, q)
	count := 0
	for i := range answers {
		count += len(answers[i].Value.all.List)
	}
	all, seen := Connections{Missing: absent(answers)}, make(map[string]bool, count)
	if len(answers) > 1 {
		all.List = make([]Connection, 0, count)
	} else if count > 0 { // this node's own list is merged in place
		all.List, all.Usages = answers[0].Value.all.List[:0], answers[0].Value.all.Usages[:0]
	}
	merge := func(part Connections, node Member) {
		all.List = slices.Grow(all.List, len(part.List))
		for _, c := range part.List {
			if c.Transport != delivery.HTTP && seen[c.ID] { // IDs of polling clients are only unique per node
				continue
			}
			c.Uses, c.Node, seen[c.ID] = c.Uses+len(all.Usages), cmp.Or(node, c.Node), true
			all.List = append(all.List, c)
		}
		all.Usages = append(all.Usages, part.Usages...)
	}
	for i := range answers {
		merge(answers[i].Value.all, answers[i].Member)
	}
	var copies connectionList
	isUnreported := func(c *naming.Client) bool { return q.selects(c.IP) && !seen[c.ID] }
	for c, uses := range n.cfg.Naming.Queries.Uses(naming.ClientFilter{Keep: isUnreported}, true) {
		x := registryConnection(&c)
		x.Node = n.MemberOf(c.Node)
		x.Unknown = isConnection(&c) && slices.ContainsFunc(all.Missing, func(m MissingNode) bool { return m.ID == c.Node })
		copies.add(x, Usage{Services: uses})
	}
	merge(copies.all, Member{})
	return all
}
