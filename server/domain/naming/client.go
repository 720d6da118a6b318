package naming

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/keyed"
	"github.com/nacre-server/nacre/server/base/outbox"
	"github.com/nacre-server/nacre/server/base/resource"
)

// ClientKind says how a client is connected. This determines how long its instances live.
type ClientKind uint8

// The kinds of clients.
const (
	// GRPCClient is a gRPC connection. Its instances are removed when it closes.
	GRPCClient ClientKind = iota
	// HeartbeatClient is an ip:port that sends heartbeats over HTTP. Its client id is ip:port#true.
	HeartbeatClient
	// PersistentClient is the ip:port of persistent instances, which need no connection or heartbeats. Its client id is
	// ip:port#false.
	PersistentClient
	// UDPClient subscribes over HTTP and receives pushes over UDP. It registers no instances.
	UDPClient
)

// String returns the kind's name.
func (k ClientKind) String() string {
	return [...]string{"connection", "beat", "persistent", "udp"}[k&3]
}

// Client describes a client that registers or subscribes. It must not be changed after it was passed to the
// registry.
type Client struct {
	// ID identifies the client among the clients of its node.
	ID   string
	Kind ClientKind
	// Node is the id of the node that owns the client. Incarnation identifies the run of that node. The
	// registry sets both. Together with ID they identify a client in the cluster.
	Node        string
	Incarnation uint64
	// IP is the address that the client reports. Remote is the address and port of its socket. Port is set
	// only for clients that are identified by ip:port.
	IP, Remote string
	Port       int
	// App and SDK are the application's name and the client library with its version.
	App, SDK string
	// Tenant is the namespace that the client reports.
	Tenant string
	// Labels are sorted.
	Labels Metadata
	// ConnectedMs is when the client connected, in ms since 1970.
	ConnectedMs int64
}

// A client has at most one publication and one subscription per service.
type (
	publications  = keyed.List[Key, *publication]
	subscriptions = keyed.List[Key, *subscription]
)

// Session is a client with its registered instances and its subscriptions. Its methods are safe for
// concurrent use.
type Session struct {
	registry *Registry
	client   *Client
	// named is a copy of `client` with the application name and SDK version that the client reported later, or nil; see
	// setApplication.
	named atomic.Pointer[Client]
	// table is set if this session is a replica of another node's client, and has all replicas from that node. It is nil
	// for the clients of this node.
	table *runCopies
	// notifier is nil if the client receives no pushes.
	notifier Notifier
	lastSeen atomic.Int64
	// absence is nil while the client is connected. An instance with heartbeats has its own.
	absence atomic.Pointer[absence]
	// returnedAt is when the client last took over an instance that it had elsewhere, in registry time; 0 if it never did.
	returnedAt      atomic.Int64
	silent          atomic.Bool // see SetSilent
	local           atomic.Bool // see isLocal
	registersItself atomic.Bool // a client with heartbeats has registered from the address of its instance

	mu        sync.Mutex
	revision  uint64 // grows with each change of its publications; see bumpRevision
	pubs      publications
	subs      subscriptions
	outbox    outbox.Queue[*subscription]
	filter    func(*View) *View // see SetPushFilter
	closed    bool
	partial   bool // the copy lacks instances that the client's node still has
	relayable bool // the copy was received with a revision above partialRevision
	lost      *lostInstances

	event.Place // position in Registry.pendingSessions
}

// RecordActivity records that the client was seen just now.
func (c *Session) RecordActivity() { c.lastSeen.Store(c.registry.wall()) }

// Client returns the description of the client.
func (c *Session) Client() *Client { return cmp.Or(c.named.Load(), c.client) }

// Publishes reports whether the client has registered instances. They are removed when the session ends.
func (c *Session) Publishes() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pubs.Len() > 0
}

// publications returns a copy of the list of the client's publications.
func (c *Session) publications() []*publication {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.pubs.Items())
}

// publication returns the client's publication in a service, and whether it has one.
func (c *Session) publication(k Key) (*publication, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pubs.Find(k)
}

// publication is the set of instances that one client registered in one service. The service's lock guards
// it.
type publication struct {
	session *Session
	service *service
	entries []*entry
	sinceMs int64
	// arrivedAt is when the client registered, in registry time. It is 0 if the instances were known before.
	arrivedAt int64
	removed   bool
	batch     bool       // registered with RegisterBatch
	heartbeat *heartbeat // set for a client that sends heartbeats
	// absentSince and heldSince are what the nodes exchange about an absence, in registry time; 0 if there is none.
	absentSince, heldSince atomic.Int64
}

func (p *publication) Key() Key { return p.service.key }

// Open returns the session of a newly connected client. An existing session with the same id is closed,
// because the client has reconnected. The notifier n is called when pushes are due. It may be nil for a
// client that never subscribes.
func (r *Registry) Open(c Client, n Notifier) *Session {
	c.Node, c.Incarnation = r.node(), r.incarnation
	if c.ConnectedMs == 0 {
		c.ConnectedMs = r.wall()
	}
	s := &Session{registry: r, client: &c, notifier: n}
	s.lastSeen.Store(c.ConnectedMs)
	sh := &r.sessions[maphash.String(r.seed, c.ID)%shardCount]
	for {
		sh.mu.Lock()
		old := sh.m[c.ID]
		if old == nil {
			sh.m[c.ID] = s
			sh.mu.Unlock()
			r.counts.clients[s.client.Kind].Add(1)
			return s
		}
		sh.mu.Unlock()
		old.close("the client came again")
	}
}

// session returns the session of a client, nil when there is none.
func (r *Registry) session(id string) *Session {
	sh := &r.sessions[maphash.String(r.seed, id)%shardCount]
	sh.mu.RLock()
	s := sh.m[id]
	sh.mu.RUnlock()
	if s == nil {
		if a, ok := addrOf(id); ok {
			return r.addrSession(a)
		}
	}
	return s
}

// addrSession returns the session of the client at an address, or nil if there is none.
func (r *Registry) addrSession(a clientAddr) *Session {
	sh := &r.addrs[maphash.Comparable(r.seed, a)%shardCount]
	sh.mu.RLock()
	defer sh.mu.RUnlock()
	return sh.m[a]
}

// getOrCreateSession returns the session of the client at an address, and creates it if there is none.
func (r *Registry) getOrCreateSession(a clientAddr) *Session {
	if s := r.addrSession(a); s != nil {
		return s
	}
	sh := &r.addrs[maphash.Comparable(r.seed, a)%shardCount]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if s := sh.m[a]; s != nil {
		return s
	}
	kind := PersistentClient
	if a.ephemeral {
		kind = HeartbeatClient
	}
	id := a.id(a.ephemeral)
	a.ip = id[:len(a.ip)]
	s := &Session{registry: r, client: &Client{ID: id, Kind: kind, Node: r.node(), Incarnation: r.incarnation, IP: a.ip, Port: a.port, ConnectedMs: r.wall()}}
	s.lastSeen.Store(s.client.ConnectedMs)
	sh.m[a] = s
	r.counts.clients[s.client.Kind].Add(1)
	return s
}

// dropSession removes a session from the registry.
func (r *Registry) dropSession(s *Session) {
	c := s.client
	if c.Kind == HeartbeatClient || c.Kind == PersistentClient {
		a := clientAddr{addr{c.IP, c.Port}, c.Kind == HeartbeatClient}
		sh := &r.addrs[maphash.Comparable(r.seed, a)%shardCount]
		sh.mu.Lock()
		if sh.m[a] == s {
			delete(sh.m, a)
		}
		sh.mu.Unlock()
	} else {
		sh := &r.sessions[maphash.String(r.seed, c.ID)%shardCount]
		sh.mu.Lock()
		if sh.m[c.ID] == s {
			delete(sh.m, c.ID)
		}
		sh.mu.Unlock()
	}
	r.counts.clients[c.Kind].Add(-1)
}

// Register registers one instance in service k. It replaces all instances that this client registered in k
// before. It returns an Invalid fault if a name or value is invalid, a Limited fault if a limit is reached,
// and an Unavailable fault with CodeGone after Close.
func (c *Session) Register(k Key, i Instance) error {
	instance, err := c.registry.validatedCopy(i, true)
	if err != nil {
		return err
	}
	defer c.registry.Overrides.dropRemovable()
	return c.publish(k, []*Instance{instance}, c.client.ID)
}

// RegisterBatch registers instances in service k. It replaces all instances that this client registered in k
// before. If several instances have the same address, port and cluster, only the last one is registered. An
// empty list has the same effect as Deregister. The faults are those of Register.
func (c *Session) RegisterBatch(k Key, instances []Instance) error {
	if n := int64(len(instances)); n > c.registry.cfg.MaxPerService {
		return c.registry.checkLimits(k, n)
	}
	if len(instances) == 0 {
		c.Deregister(k)
		return checkKey(&k)
	}
	list := make([]*Instance, 0, len(instances))
	at := make(map[InstanceID]int, len(instances))
	for _, i := range instances {
		copied, err := c.registry.validatedCopy(i, true)
		if err != nil {
			return err
		}
		if n, duplicate := at[copied.Of()]; duplicate {
			list[n] = copied
			continue
		}
		at[copied.Of()] = len(list)
		list = append(list, copied)
	}
	defer c.registry.Overrides.dropRemovable()
	return c.setPublication(k, list, c.client.ID, false, true)
}

func (r *Registry) checkLimits(k Key, n int64) error {
	return fault.New(fault.Limited, "service %s would have %d instances, at most %d are allowed (setting max-instances-per-service)", k, n, r.cfg.MaxPerService).WithCode(CodeLimit)
}

// publish replaces the client's instances in a service with the given list.
func (c *Session) publish(k Key, list []*Instance, by string) error {
	return c.setPublication(k, list, by, c.client.Kind == PersistentClient, false) // the journal has already accepted persistent instances
}

// setPublication replaces the client's instances in a service with the given list. If `decided` is set, the change
// was accepted earlier, so names and limits are not checked. `batch` means that the client sent a list.
func (c *Session) setPublication(k Key, list []*Instance, by string, decided, batch bool) error {
	r := c.registry
	if !decided {
		if err := checkKey(&k); err != nil {
			return err
		}
	}
	s, err := r.getOrCreateLocked(&k, decided)
	if err != nil {
		return err
	}
	defer r.release(s)
	if !decided && s.presentKind() == persistentKind {
		return kindMismatch(k, false)
	}
	p, err := c.getOrCreatePublication(s, len(list), decided)
	if err != nil {
		return err
	}
	p.batch = batch
	if s.put(p, list, nil, by) {
		s.changed()
		c.mu.Lock()
		c.bumpRevision("")
		c.mu.Unlock()
	}
	if c.client.Kind == HeartbeatClient {
		p.recordHeartbeat()
		p.resetHeartbeatTimer()
	}
	return nil
}

func checkKey(k *Key) error {
	return invalidName(resource.CheckServiceKey(*k))
}

// getOrCreatePublication returns the client's publication in s, and creates it if there is none. Unless `decided`
// is set, it returns a fault if n instances would exceed a limit. The caller holds s.mu.
func (c *Session) getOrCreatePublication(s *service, n int, decided bool) (*publication, error) {
	r := c.registry
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, fault.New(fault.Unavailable, "the client is disconnected").WithCode(CodeGone)
	}
	p, exists := c.pubs.Find(s.key)
	more := n
	if exists {
		more -= len(p.entries)
	}
	if !decided && more > 0 {
		if all := int64(len(s.sorted) + more); all > r.cfg.MaxPerService {
			return nil, r.checkLimits(s.key, all)
		}
		if all := r.counts.instances.Load() + int64(more); all > r.cfg.MaxInstances {
			return nil, fault.New(fault.Limited, "there would be %d instances, at most %d are allowed (setting max-instances)", all, r.cfg.MaxInstances).WithCode(CodeLimit)
		}
		if all := c.pubs.Len(); !exists && all >= r.cfg.MaxPublished {
			return nil, fault.New(fault.Limited, "client %s has instances in %d services, the maximum (setting max-services-per-client)", c.client.ID, all).WithCode(CodeLimit)
		}
	}
	if !exists {
		p = &publication{session: c, service: s, sinceMs: r.wall()}
		if c.client.Kind == HeartbeatClient {
			p.heartbeat = newHeartbeat(p)
		}
		c.pubs.Add(p)
	}
	c.RecordActivity()
	return p, nil
}

// Deregister removes all instances that the client registered in a service, and reports whether there were
// any.
func (c *Session) Deregister(k Key) bool {
	defer c.registry.Overrides.dropRemovable()
	return c.unpublish(k, reasonDeregistered, c.client.ID)
}

// reasonDeregistered is the reason given for removals that clients request.
const reasonDeregistered = "deregistered"

// unpublish removes all instances that the client has in a service, and reports whether there were any.
func (c *Session) unpublish(k Key, reason, by string) bool {
	s := c.registry.lock(&k)
	if s == nil {
		return false
	}
	defer c.registry.release(s)
	return s.removeClientLocked(c, reason, by)
}

// removeClientLocked removes all instances that a client has in s, and reports whether there were any. The
// session of a HeartbeatClient or PersistentClient is closed when no publications are left. The caller holds
// s.mu.
func (s *service) removeClientLocked(c *Session, reason, by string) bool {
	c.mu.Lock()
	p, exists := c.pubs.Find(s.key)
	if exists {
		c.pubs.Remove(s.key)
		c.bumpRevision(reason)
	}
	last := exists && c.pubs.Len() == 0 && (c.client.Kind == HeartbeatClient || c.client.Kind == PersistentClient)
	if last {
		c.closed = true
	}
	c.mu.Unlock()
	if exists {
		removed := p.entries
		s.unpublishLocked(p, reason, by)
		if reason == reasonDeregistered {
			s.collectRemovable(removed)
		}
	}
	if last {
		c.registry.dropSession(c)
	}
	return exists
}

// unpublishLocked removes the instances of p from s. The caller has already removed p from its session, and
// holds s.mu.
func (s *service) unpublishLocked(p *publication, reason, by string) {
	if p.removed {
		return
	}
	p.removed = true
	if p.heartbeat != nil {
		s.registry.wheel.remove(&p.heartbeat.timer)
	}
	if len(p.entries) > 0 {
		s.remove(p.entries, reason, by)
		p.entries = nil
		s.changed()
	}
}

func (c *Session) unsubscribeAll() {
	c.mu.Lock()
	subs := slices.Clone(c.subs.Items())
	c.mu.Unlock()
	for _, x := range subs {
		c.Unsubscribe(x.service.key)
	}
}

// KeepInstances is called before a stopping server disconnects its clients. They are alive and will register on another
// node, so from now on Close keeps their instances. Requests in flight, subscribers and other nodes would miss them.
func (r *Registry) KeepInstances() { r.stopping.Store(true) }

// Close ends the session, and removes all instances and subscriptions of the client. The history shows the
// reason after "connection closed: ". Close may be called more than once. See also KeepInstances.
func (c *Session) Close(reason string) {
	if c.registry.stopping.Load() && c.client.Kind == GRPCClient && c.Publishes() {
		c.unsubscribeAll()
		return
	}
	c.close(reason)
}

func (c *Session) close(reason string) {
	r := c.registry
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return
	}
	c.closed = true
	pubs, subs := c.pubs.Items(), c.subs.Items()
	c.pubs, c.subs, c.outbox = publications{}, subscriptions{}, outbox.Queue[*subscription]{}
	r.pendingSessions.Remove(c)
	detail := "connection closed: " + reason
	if c.client.Kind == HeartbeatClient {
		detail = reason
	}
	if len(pubs) > 0 {
		c.bumpRevision(detail)
	}
	c.mu.Unlock()
	r.dropSession(c)
	if failpoint.Inject("bug/lingering-instance") != nil {
		pubs = nil
	}
	for _, p := range pubs {
		p.service.mu.Lock()
		p.service.unpublishLocked(p, detail, c.client.ID)
		r.release(p.service)
	}
	for _, x := range subs {
		x.service.mu.Lock()
		x.service.unsubscribe(x)
		r.release(x.service)
	}
}

// addrOf parses the id of a HeartbeatClient or PersistentClient, such as 10.0.0.7:8080#true.
func addrOf(id string) (clientAddr, bool) {
	rest, ephemeral := strings.CutSuffix(id, "#true")
	if !ephemeral {
		var ok bool
		if rest, ok = strings.CutSuffix(id, "#false"); !ok {
			return clientAddr{}, false
		}
	}
	i := strings.LastIndexByte(rest, ':')
	if i < 0 {
		return clientAddr{}, false
	}
	port, ok := atoi(rest[i+1:])
	return clientAddr{addr{rest[:i], port}, ephemeral}, ok
}

func atoi(s string) (n int, ok bool) {
	if s == "" || len(s) > 5 {
		return 0, false
	}
	for _, c := range []byte(s) {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = n*10 + int(c-'0')
	}
	return n, true
}
