package naming

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// Copies replicates clients between the nodes of a cluster. Each node sends the clients that it owns to the
// other nodes, and keeps copies of their clients. A copy is replaced only by a later revision, or by a later
// run of its node. Messages may therefore arrive in any order and more than once. They never change clients
// that this node owns. Copies is safe for concurrent use.
type Copies struct {
	registry *Registry
	enabled  atomic.Bool
	wake     chan struct{}

	changedMu sync.Mutex
	// `changed` has the ids of the clients to send to the other nodes. For a removed client, the value is the
	// reason for the removal.
	changed map[string]string

	mu   sync.Mutex
	runs map[run]*runCopies

	superseded      supersededEntries
	deregistrations map[deregistration]int64 // when the instance was deregistered, in registry time

	handovers map[*Session]handover // clients of this node that another node has taken over; used only by RebalanceClients
}

// run identifies one run of a node, from its start to its end.
type run struct {
	node        string
	incarnation uint64
}

func (c *Copies) init(r *Registry) {
	c.registry, c.wake = r, make(chan struct{}, 1)
	c.changed, c.handovers, c.runs = make(map[string]string), make(map[*Session]handover), make(map[run]*runCopies)
	c.deregistrations = make(map[deregistration]int64)
}

// Copies returns the component that replicates clients between nodes. The first call enables replication: from then
// on, changes are recorded for the other nodes. Call Copies before serving.
func (r *Registry) Copies() *Copies {
	r.copies.enabled.Store(true)
	return &r.copies
}

// Incarnation identifies this run of this node. It grows from run to run.
func (c *Copies) Incarnation() uint64 { return c.registry.incarnation }

// bumpRevision gives the client's publications a new revision, higher than all earlier ones of this node. The
// parameter reason is sent to the other nodes if the client has no publications left. The caller holds c.mu.
func (c *Session) bumpRevision(reason string) {
	r := c.registry
	if c.table != nil {
		return // the node that owns the client sets the revision
	}
	c.revision = r.revisions.Add(1)
	if r.copies.enabled.Load() && c.client.Kind <= HeartbeatClient {
		r.copies.markChanged(c.client.ID, reason)
	}
}

func (c *Copies) markChanged(id, reason string) {
	c.changedMu.Lock()
	if _, noted := c.changed[id]; !noted || reason != "" {
		c.changed[id] = reason
	}
	c.changedMu.Unlock()
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Wake returns a channel that is signaled when there are changes to fetch with Changed.
func (c *Copies) Wake() <-chan struct{} { return c.wake }

// ClientChange identifies a client of this node whose state must be sent to the other nodes. Reason is set if
// the client was removed.
type ClientChange struct{ ID, Reason string }

// Changed returns the clients that changed since the last call, in no particular order.
func (c *Copies) Changed() []ClientChange {
	c.changedMu.Lock()
	defer c.changedMu.Unlock()
	if len(c.changed) == 0 {
		return nil
	}
	list := make([]ClientChange, 0, len(c.changed))
	for id, reason := range c.changed {
		list = append(list, ClientChange{id, reason})
	}
	clear(c.changed)
	return list
}

// Version identifies a state of a client by its id and revision.
type Version struct {
	ID       string
	Revision uint64
}

// ClientList lists the clients of one run of a node, as known to the node that returns the list.
type ClientList struct {
	Incarnation uint64
	// AsOf is the revision up to which the list is complete. A copy on another node is outdated if its client
	// is not listed and its revision is at most AsOf.
	AsOf     uint64
	Versions []Version // in no particular order
	// NewestRefMs is the highest View.LastRefMs that this node has returned.
	NewestRefMs int64
}

// ClientsOfRun returns the known clients of a run of this or another node, and false if the run is unknown.
// Incarnation 0 means the latest run.
func (c *Copies) ClientsOfRun(node string, incarnation uint64) (ClientList, bool) {
	r := c.registry
	if node == r.node() && (incarnation == 0 || incarnation == r.incarnation) {
		out := ClientList{Incarnation: r.incarnation, AsOf: r.revisions.Load(), NewestRefMs: r.localRefMs.Load()}
		c.each(func(s *Session) {
			s.mu.Lock()
			if s.pubs.Len() > 0 && s.revision > 0 {
				out.Versions = append(out.Versions, Version{s.client.ID, s.revision})
			}
			s.mu.Unlock()
		})
		return out, true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.findRun(run{node, incarnation})
	if t == nil {
		return ClientList{}, false
	}
	out := ClientList{Incarnation: t.incarnation, AsOf: t.asOf, Versions: make([]Version, 0, len(t.clients)), NewestRefMs: r.localRefMs.Load()}
	for id, s := range t.clients {
		revision := s.currentRevision()
		if revision == 0 {
			revision, _ = s.snapshot() // an incomplete copy
		}
		out.Versions = append(out.Versions, Version{id, revision})
	}
	return out, true
}

// each calls f for each client of this node that is replicated to other nodes.
func (c *Copies) each(f func(*Session)) {
	r := c.registry
	var batch []*Session
	for i := range shardCount {
		a, b := &r.sessions[i], &r.addrs[i]
		a.mu.RLock()
		for _, s := range a.m {
			batch = append(batch, s)
		}
		a.mu.RUnlock()
		b.mu.RLock()
		for _, s := range b.m {
			batch = append(batch, s)
		}
		b.mu.RUnlock()
		for n, s := range batch {
			if s.client.Kind <= HeartbeatClient {
				f(s)
			}
			batch[n] = nil
		}
		batch = batch[:0]
	}
}

// eachCopy calls f for each copy, with c.mu held.
func (c *Copies) eachCopy(f func(*Session)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.runs {
		for _, s := range t.clients {
			f(s)
		}
	}
}

// findCopy returns a copy of the client with an id, or nil if no other node has that client.
func (c *Copies) findCopy(id string) *Session {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.runs {
		if s := t.clients[id]; s != nil {
			return s
		}
	}
	return nil
}

func (c *Session) currentRevision() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.revision
}

// partialRevision is the revision under which a copy is relayed after some of its instances have moved to another
// node. It is the lowest one, so only a node that doesn't know the client accepts it, and a complete copy
// replaces it.
const partialRevision = 1

// partOverhead is the number of bytes that each part reserves for fields other than the publications.
const partOverhead = 8 << 10

// Encode encodes a client for Merge on another node, in one or more parts of at most maxBytes. `node` and
// `incarnation` identify the run that owns the client. If the client no longer exists or has no instances, the
// result depends on the owner: it is a removal message for this node's current run, and empty for any other run.
func (c *Copies) Encode(node string, incarnation uint64, change ClientChange, maxBytes int) [][]byte {
	var out [][]byte
	for _, m := range c.encode(node, incarnation, change, maxBytes) {
		b, _ := proto.Marshal(m) // it can't fail: all strings were checked when they were received
		out = append(out, b)
	}
	return out
}

func (c *Copies) encode(node string, incarnation uint64, change ClientChange, maxBytes int) []*namingpb.Copy {
	r := c.registry
	isLocal := node == r.node() && incarnation == r.incarnation
	head := &namingpb.Copy{Node: node, Incarnation: incarnation, Id: change.ID, Parts: 1, NewestRefMs: r.localRefMs.Load()}
	var s *Session
	if isLocal {
		// Read the revision before the lookup, so that later changes have a higher revision.
		head.Revision = r.revisions.Load()
		s = r.session(change.ID)
	} else {
		c.mu.Lock() // a copy has no revision while it is being changed
		defer c.mu.Unlock()
		if t := c.findRun(run{node, incarnation}); t != nil {
			s = t.clients[change.ID]
		}
	}
	if s != nil {
		revision, pubs := s.snapshot()
		if revision == 0 {
			return nil // a new client without a revision yet, or an incomplete copy that is not relayed
		}
		if len(pubs) > 0 {
			head.Revision, head.Who = revision, clientPB(s.Client())
			head.Who.RegistersItself = s.registersItself.Load()
			head.Who.HasReturned = s.returnedAt.Load() != 0
			return splitCopy(head, pubs, maxBytes)
		}
	}
	if !isLocal {
		return nil
	}
	head.Gone, head.Why = true, change.Reason
	return splitCopy(head, nil, maxBytes)
}

// snapshot returns the client's revision and publications. The publications may be newer than the revision. For a copy,
// it omits superseded instances: the receiver missed their deregistration, and would keep them if their node is down.
func (c *Session) snapshot() (revision uint64, pubs []*namingpb.Publication) {
	c.mu.Lock()
	revision, relayable, partial := c.revision, c.relayable, c.partial
	list := append([]*publication(nil), c.pubs.Items()...)
	c.mu.Unlock()
	r, now := c.registry, c.registry.mono()
	for _, p := range list {
		x := &namingpb.Publication{Key: keyPB(p.service.key), SinceMs: p.sinceMs}
		p.service.mu.Lock()
		x.AbsentMs, x.HeldMs = r.msSince(p.absentSince.Load()), r.msSince(p.heldSince.Load())
		for _, e := range p.entries {
			if relayable && r.copies.superseded.has(e, now) {
				partial = true
				continue
			}
			x.Instances = append(x.Instances, &namingpb.Ranked{Instance: instancePB(e.registered), Rank: e.seq})
		}
		p.service.mu.Unlock()
		if len(x.Instances) > 0 {
			pubs = append(pubs, x)
		}
	}
	if partial && relayable && len(pubs) > 0 {
		revision = partialRevision
	}
	return revision, pubs
}

// splitCopy combines `head` and `pubs` into one or more parts of at most maxBytes bytes each.
func splitCopy(head *namingpb.Copy, pubs []*namingpb.Publication, maxBytes int) []*namingpb.Copy {
	var parts []*namingpb.Copy
	var last *namingpb.Copy
	available := 0
	begin := func() {
		last = &namingpb.Copy{
			Node: head.Node, Incarnation: head.Incarnation, Id: head.Id, Revision: head.Revision, Gone: head.Gone, Why: head.Why, Who: head.Who, Part: uint32(len(parts)),
			NewestRefMs: head.NewestRefMs,
		}
		parts, available = append(parts, last), maxBytes-partOverhead
	}
	begin()
	for _, p := range pubs {
		var to *namingpb.Publication
		for _, i := range p.Instances {
			n := proto.Size(i) + 16
			if n > available && len(last.Publications) > 0 {
				begin()
				to = nil
			}
			if to == nil {
				to = &namingpb.Publication{Key: p.Key, SinceMs: p.SinceMs, AbsentMs: p.AbsentMs, HeldMs: p.HeldMs}
				last.Publications = append(last.Publications, to)
				available -= proto.Size(to) + 16
			}
			to.Instances = append(to.Instances, i)
			available -= n
		}
	}
	for _, p := range parts {
		p.Parts = uint32(len(parts))
	}
	return parts
}

func clientPB(c *Client) *namingpb.Who {
	return &namingpb.Who{
		Kind: uint32(c.Kind), Ip: c.IP, Remote: c.Remote, Port: int32(c.Port), App: c.App, Sdk: c.SDK, Tenant: c.Tenant, Labels: pairsPB(c.Labels), ConnectedMs: c.ConnectedMs,
	}
}

// clientOf returns the description of the client in m.
func (r *Registry) clientOf(m *namingpb.Copy) *Client {
	w := m.GetWho()
	return &Client{
		ID: m.GetId(), Kind: ClientKind(w.GetKind() & 1), Node: r.interner.text(m.GetNode()), Incarnation: m.GetIncarnation(), IP: w.GetIp(), Remote: w.GetRemote(), Port: int(w.GetPort()),
		App: r.interner.text(w.GetApp()), SDK: r.interner.text(w.GetSdk()), Tenant: r.interner.text(w.GetTenant()), Labels: r.interner.metadata(pairsOf(w.GetLabels())),
		ConnectedMs: w.GetConnectedMs(),
	}
}

func keyOf(k *namingpb.Key) Key {
	return Key{Namespace: k.GetNamespace(), Group: k.GetGroup(), Name: k.GetName()}
}

func keyPB(k Key) *namingpb.Key {
	return &namingpb.Key{Namespace: k.Namespace, Group: k.Group, Name: k.Name}
}

func idOf(id *namingpb.Of) InstanceID {
	return InstanceID{IP: id.GetIp(), Port: int(id.GetPort()), Cluster: id.GetCluster()}
}

func idPB(id InstanceID) *namingpb.Of {
	return &namingpb.Of{Ip: id.IP, Port: int32(id.Port), Cluster: id.Cluster}
}

func pairsOf(pairs []*namingpb.Pair) Metadata {
	if len(pairs) == 0 {
		return nil
	}
	m := make(Metadata, len(pairs))
	for i, p := range pairs {
		m[i] = Pair{p.GetKey(), p.GetValue()}
	}
	return m.normal()
}

func pairsPB(m Metadata) []*namingpb.Pair {
	pairs := make([]*namingpb.Pair, 0, len(m))
	for _, p := range m.normal() {
		pairs = append(pairs, &namingpb.Pair{Key: p.Key, Value: p.Value})
	}
	return pairs
}

func instanceOf(i *namingpb.Instance) Instance {
	return Instance{
		IP: i.GetOf().GetIp(), Port: int(i.GetOf().GetPort()), Cluster: i.GetOf().GetCluster(), Weight: i.GetWeight(), Healthy: i.GetHealthy(),
		Enabled: i.GetEnabled(), Metadata: pairsOf(i.GetMetadata()), ID: i.GetId(), IDForm: IDForm(i.GetIdForm()),
	}
}

func instancePB(i *Instance) *namingpb.Instance {
	return &namingpb.Instance{
		Of: idPB(i.Of()), Weight: i.Weight, Healthy: i.Healthy, Enabled: i.Enabled, Metadata: pairsPB(i.Metadata), Id: i.ID, IdForm: uint32(i.IDForm),
	}
}

func (a Actor) pb() *namingpb.Actor {
	return &namingpb.Actor{User: a.User, Ip: a.IP, Client: a.Client}
}

// sorted returns the values of m, sorted by key.
func sorted[V any](m map[string]V) []V {
	out := make([]V, 0, len(m))
	for _, k := range slices.Sorted(maps.Keys(m)) {
		out = append(out, m[k])
	}
	return out
}

func sortedOverrides(m map[InstanceID]*Override) []*Override {
	return slices.SortedFunc(maps.Values(m), func(a, b *Override) int { return a.Of.Compare(b.Of) })
}

// kindMismatch is the fault for an instance whose kind differs from that of its service. The text is the same
// as in Nacos.
func kindMismatch(k Key, ephemeral bool) *fault.Error {
	actual, other := "persistent", "ephemeral"
	if ephemeral {
		actual, other = other, actual
	}
	return fault.New(fault.Invalid, "Current service %s is %s service, can't register %s instance.", k.Grouped(), actual, other).WithCode(CodeKind)
}

func serviceNotEmpty(k Key) *fault.Error {
	return fault.New(fault.Invalid, "Service %s is not empty, can't be delete. Please unregister instance first", k.Grouped()).WithCode(CodeServiceNotEmpty)
}
