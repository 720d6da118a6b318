package cluster

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster/link"
)

// Peers calls methods of other nodes.
type Peers interface {
	// Call calls a method of the node with the given ID.
	Call(ctx context.Context, to, method string, body []byte) ([]byte, error)
	// CallAddr calls a method of the node at addr and returns that node's ID.
	CallAddr(ctx context.Context, addr, method string, body []byte) (from string, out []byte, err error)
}

// Handler handles a call. from is the ID of the calling node.
type Handler = func(ctx context.Context, from string, body []byte) ([]byte, error)

// Config configures Members. Self, Cluster, Peers and Gossip are required.
type Config struct {
	// Self is this node, with ID, Host, Version and all ports except the gossip port.
	Self Member
	// Oldest is the lowest Level of a node that may run beside this one.
	Oldest int
	// HostGuessed means that Self.Host was not configured. If the member list has another name for this node,
	// that name is used.
	HostGuessed bool
	// Cluster returns the ID of this node's cluster, or "" if it has none yet.
	Cluster func() string
	// Closed returns this node's Member.Closed. Nil means false.
	Closed func() bool
	// Lookup provides the member list. Nil means an empty list.
	Lookup *Lookup
	Peers  Peers
	// Gossip is the host:port to gossip on. Port 0 selects a free port.
	Gossip string
	// Key is the cluster key. If nil, gossip is not encrypted.
	Key []byte
	// Dir is the folder that stores the members seen so far. If empty, they are not stored.
	Dir   string
	Clock clock.Clock  // default: clock.System
	Log   *slog.Logger // default: slog.Default
	// MinSilence is the minimum time before a silent member counts as suspicious or down. Only tests set it.
	MinSilence time.Duration

	originalTimeout time.Duration // overrides the constant originalTimeout in tests
}

// Members tracks the members of the cluster and their state. It is safe for concurrent use.
type Members struct {
	cfg    Config
	gossip *gossip
	// Changes publishes every change of a member.
	Changes event.Topic[Change]

	wake          chan struct{}               // triggers a refresh of the members' states
	firstSeekDone chan struct{}               // closed after the first search for other members
	decided       atomic.Bool                 // set if the last search for members ended without a timeout; see Undecided
	startAddr     string                      // the address of this node at its start
	copyErr       atomic.Pointer[fault.Error] // set if this node is a copy of a running node
	loggedTooOld  sync.Map                    // the run of each node that was logged as too old, by ID

	mu         sync.Mutex
	self       Member
	alive      map[string]wireMember // by gossip name: ID and run
	acked      map[string]time.Time  // time of the last answer to a probe, by gossip name
	known      map[string]Member     // members seen so far, by ID; last state while alive
	published  map[string]Member     // last published state, by ID
	losses     map[string]*loss      // of the members that are down, by lossKey
	list       []candidate
	former     map[string]bool // the listed addresses of former members; see noteFormer
	refused    []candidate     // those that were refused in the last round of discovery
	unresolved string          // see Unresolved
	order      []string        // sorted keys of `known`, so that Owner needn't sort
}

// New creates Members and starts to listen for gossip. Call Run to start it, or Close if it is not run.
func New(cfg Config) (*Members, error) {
	if cfg.Clock == nil {
		cfg.Clock = clock.System{}
	}
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.Lookup == nil {
		cfg.Lookup = NewLookup(LookupConfig{})
	}
	if len(cfg.Self.Host) > maxHost {
		return nil, fmt.Errorf("host name %q is too long", cfg.Self.Host)
	}
	var raw [4]byte
	_, _ = rand.Read(raw[:]) // never fails
	m := &Members{
		cfg: cfg, self: cfg.Self, wake: make(chan struct{}, 1), firstSeekDone: make(chan struct{}), alive: make(map[string]wireMember),
		acked: make(map[string]time.Time), known: make(map[string]Member), published: make(map[string]Member),
		former: make(map[string]bool),
	}
	m.self.Run, m.self.startedMs = hex.EncodeToString(raw[:]), clock.Millis(cfg.Clock)
	m.self.Self, m.self.State, m.self.Reason = true, Starting, "starting"
	m.self.Cluster = cfg.Cluster()
	m.self.Closed = cfg.Closed != nil // until the first refresh
	if cfg.HostGuessed {
		m.self.Host = m.guessHost()
	}
	m.startAddr = m.self.Addr()
	m.loadRemembered()
	var err error
	if m.gossip, err = newGossip(m); err != nil {
		return nil, err
	}
	return m, nil
}

// Self returns this node.
func (m *Members) Self() Member {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.selfMember()
}

func (m *Members) selfMember() Member {
	s := m.self
	s.Seen = m.cfg.Clock.Now()
	s.Listed = slices.ContainsFunc(m.list, func(c candidate) bool { return c.self })
	return s
}

// SetAvailable announces that this node accepts requests.
func (m *Members) SetAvailable() { m.setState(true, false, "") }

// SetStopping announces that this node accepts no more requests, because its process is about to end.
func (m *Members) SetStopping() {
	m.mu.Lock()
	m.self.Stopping = true
	m.mu.Unlock()
	m.setState(false, false, "it is stopping")
}

// SetRemoved announces that this node accepts no requests, because it was removed from the cluster.
func (m *Members) SetRemoved() { m.setState(false, true, ReasonRemoved) }

func (m *Members) setState(up, removed bool, reason string) {
	m.mu.Lock()
	m.self.State, m.self.Reason, m.self.Removed = Starting, reason, removed
	if up {
		m.self.State, m.self.Reason = Up, ""
	}
	m.publishChange(m.selfMember())
	m.mu.Unlock()
	m.triggerRefresh()
}

// triggerRefresh makes Run refresh immediately.
func (m *Members) triggerRefresh() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// All returns all members including this node, sorted by address. Listed members that were never reached have
// no ID. Former members are left out, even if they are still listed.
func (m *Members) All() []Member {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.all()
}

func (m *Members) all() []Member {
	out := []Member{m.selfMember()}
	for _, id := range m.order {
		out = append(out, m.member(id))
	}
	for _, c := range m.list {
		isFormer := m.former[c.entry.Addr()] && !c.refused
		if !c.self && !isFormer && !slices.ContainsFunc(out, func(o Member) bool { return o.ID != "" && c.matches(o) }) {
			out = append(out, c.member())
		}
	}
	slices.SortFunc(out, func(a, b Member) int { return cmp.Or(cmp.Compare(a.Addr(), b.Addr()), cmp.Compare(a.ID, b.ID)) })
	return out
}

// Shown returns the members as operators see them. All has a refused member twice if this node hasn't reached it since its
// own start: as a known member, and as an entry of the member list. Shown has it once.
func (m *Members) Shown() []Member {
	var shown []Member
	for _, o := range slices.Backward(m.All()) { // at each address, an entry without an ID is now the last
		i := slices.IndexFunc(shown, func(known Member) bool { return known.Refused && known.Addr() == o.Addr() })
		if o.ID == "" && i >= 0 {
			shown[i].Listed = true
		} else {
			shown = append(shown, o)
		}
	}
	slices.Reverse(shown)
	return shown
}

// Get returns a member by its id.
func (m *Members) Get(id string) (Member, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if id == m.self.ID {
		return m.selfMember(), true
	}
	if _, ok := m.known[id]; !ok {
		return Member{}, false
	}
	return m.member(id), true
}

// member returns the current state of a known member.
func (m *Members) member(id string) Member {
	w, alive := m.newestProcess(id)
	if !alive {
		k := m.known[id]
		k.State, k.Reason = Down, "not responding"
		k.Listed = m.listed(k)
		if i := slices.IndexFunc(m.refused, func(c candidate) bool { return c.isAt(k) }); i >= 0 {
			k.Refused, k.Refusal, k.Reason = true, m.refused[i].refusal, m.refused[i].unavailableReason
		}
		return k
	}
	out := w.member()
	out.Listed, out.Seen, out.Moved = m.listed(out), m.known[id].Seen, m.known[id].Moved
	if last, ok := m.acked[gossipName(id, w.Run)]; ok {
		silent := clock.Mono().Sub(last)
		out.Seen = m.cfg.Clock.Now().Add(-silent)
		if out.State == Up && silent > m.silenceTimeout() {
			out.State, out.Reason = Suspicious, "no recent response"
		}
	}
	return out
}

// newestProcess returns the most recently started of the processes that have the node ID `id` and that gossip reports as
// alive. There is one exception: if that process has a different address than the process already known under this ID,
// it may be a clone, so the known process is returned for as long as it answers probes.
func (m *Members) newestProcess(id string) (best wireMember, ok bool) {
	for _, w := range m.alive {
		if w.ID == id && m.sameCluster(w) && (!ok || w.Began > best.Began || w.Began == best.Began && w.Run > best.Run) {
			best, ok = w, true
		}
	}
	if known := m.known[id]; ok && best.Run != known.Run {
		name := gossipName(id, known.Run)
		running, alive := m.alive[name]
		answers := alive && clock.Mono().Sub(m.acked[name]) <= m.silenceTimeout()
		if answers && best.member().Addr() != known.Addr() {
			return running, true
		}
	}
	return best, ok
}

// sameCluster reports whether a node belongs to this node's cluster or may still join it.
func (m *Members) sameCluster(w wireMember) bool {
	return w.Cluster == "" || m.self.Cluster == "" || w.Cluster == m.self.Cluster
}

func (m *Members) listed(o Member) bool {
	return slices.ContainsFunc(m.list, func(c candidate) bool { return c.matches(o) })
}

// PeerAddr returns the address of a member's peer RPC, and whether it may be contacted there.
func (m *Members) PeerAddr(id string) (string, bool) {
	o, ok := m.Get(id)
	return o.PeerAddr(), ok && m.mayContact(o)
}

// RaftAddr returns the address of a member's raft port, and whether it may be contacted there.
func (m *Members) RaftAddr(id string) (string, bool) {
	o, ok := m.Get(id)
	return o.RaftAddr(), ok && m.mayContact(o)
}

// Owner returns the ID of the node that owns key. It uses rendezvous hashing over the members that are up, so when
// a member joins or leaves, only its own keys move.
func (m *Members) Owner(key string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	best, highest := m.self.ID, weight(m.self.ID, key)
	if m.self.State != Up {
		best, highest = "", 0
	}
	for _, id := range m.order {
		if s := m.published[id].State; s != Up && s != Suspicious {
			continue
		}
		if w := weight(id, key); best == "" || w > highest || w == highest && id > best {
			best, highest = id, w
		}
	}
	return cmp.Or(best, m.self.ID)
}

func weight(id, key string) uint64 {
	var d xxhash.Digest
	d.Reset()
	_, _ = d.WriteString(id)
	_, _ = d.WriteString("\x00")
	_, _ = d.WriteString(key)
	return d.Sum64()
}

// Forget removes a former member of the cluster. It does nothing if the member is alive.
func (m *Members) Forget(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, alive := m.newestProcess(id); alive {
		return
	}
	if _, ok := m.known[id]; !ok {
		return
	}
	m.noteFormer(m.known[id])
	delete(m.known, id)
	m.sortIDs()
	if before, ok := m.published[id]; ok {
		delete(m.published, id)
		m.Changes.Publish(Change{Before: before})
	}
}

func (m *Members) sortIDs() {
	m.order = m.order[:0]
	for id := range m.known {
		m.order = append(m.order, id)
	}
	slices.Sort(m.order)
}

// nodeAlive records gossip about a node that is alive.
func (m *Members) nodeAlive(name string, w wireMember) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if w.ID == m.self.ID {
		return
	}
	if _, known := m.alive[name]; !known {
		m.acked[name] = clock.Mono()
	}
	m.alive[name] = w
	m.updateMember(w.ID)
}

// processEnded records that a process of a node has ended.
func (m *Members) processEnded(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	w, ok := m.alive[name]
	delete(m.alive, name)
	delete(m.acked, name)
	if ok {
		m.updateMember(w.ID)
	}
}

// probeAnswered records the answer to a probe.
func (m *Members) probeAnswered(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if w, ok := m.alive[name]; ok {
		m.acked[name] = clock.Mono()
		m.updateMember(w.ID)
	}
}

// updateMember updates a known member with its data from gossip, and publishes its state if it has changed.
func (m *Members) updateMember(id string) {
	if w, ok := m.newestProcess(id); ok {
		k := w.member()
		k.Seen = m.cfg.Clock.Now()
		before, old := m.known[id]
		k.Moved = old && (before.Moved || before.Run != k.Run && before.Addr() != k.Addr())
		m.known[id] = k
		if !old {
			m.sortIDs()
		}
	}
	if _, ok := m.known[id]; ok {
		m.publishChange(m.member(id))
	}
}

// publishChange publishes a member's state if it has changed.
func (m *Members) publishChange(now Member) {
	before := m.published[now.ID]
	m.published[now.ID] = now
	a, b := before, now
	a.Seen, b.Seen = time.Time{}, time.Time{}
	if a != b {
		m.Changes.Publish(Change{Before: before, After: now})
	}
}

// Close stops gossip. It is only needed if Run is not called.
func (m *Members) Close() error { return m.gossip.close() }

// Run looks for listed members and announces this node to the others until ctx ends. Then it leaves the
// gossip group.
func (m *Members) Run(ctx context.Context) error {
	var all sync.WaitGroup
	relisted := make(chan struct{}, 1)
	all.Go(func() {
		m.cfg.Lookup.Run(ctx, m.cfg.Log, func() {
			select {
			case relisted <- struct{}{}:
			default:
			}
		})
	})
	all.Go(func() {
		for first := true; ; first = false {
			m.seek(ctx)
			if first {
				close(m.firstSeekDone)
				all.Go(func() { m.watchLosses(ctx) })
			}
			select {
			case <-ctx.Done():
				return
			case <-relisted:
			case <-time.After(seekInterval):
			}
		}
	})
	var saved []byte
	for {
		m.refresh()
		saved = m.saveRemembered(saved)
		select {
		case <-ctx.Done():
			all.Wait()
			m.refresh()             // the other nodes must learn that this one is stopping
			m.saveRemembered(saved) // a member may have appeared since the last round
			return m.gossip.leave()
		case <-m.wake:
		case <-clock.NextTick(refreshInterval):
		}
	}
}

// FirstSeekDone returns a channel that is closed after all listed and previously seen members were contacted
// once. From then on, the members that are alive are known.
func (m *Members) FirstSeekDone() <-chan struct{} { return m.firstSeekDone }

// Undecided reports whether members may be running that this node has not found: the first round of discovery is not
// over, or a member did not answer the last one in time. A member that refuses the connection is not running.
func (m *Members) Undecided() bool { return !m.decided.Load() }

// refresh updates this node's cluster ID and detects silent members.
func (m *Members) refresh() {
	id := m.cfg.Cluster()
	closed := m.cfg.Closed != nil && m.cfg.Closed()
	m.mu.Lock()
	m.self.Closed = closed
	m.self.Cluster = id
	m.publishChange(m.selfMember())
	for _, id := range m.order {
		m.updateMember(id)
	}
	self := m.self.wire()
	m.mu.Unlock()
	m.gossip.announce(self)
}

// isSelf reports whether err means that this node has contacted itself.
func isSelf(err error) bool { return errors.Is(err, link.ErrSelf) }

// LocalHost returns an address at which other machines may reach this one, or 127.0.0.1 if there is none. It
// prefers private IPv4 addresses, then public IPv4, then IPv6.
func LocalHost() string {
	var private, public, six string
	for _, ip := range localIPs() {
		switch {
		case ip.To4() == nil:
			six = cmp.Or(six, ip.String())
		case ip.IsPrivate():
			private = cmp.Or(private, ip.String())
		default:
			public = cmp.Or(public, ip.String())
		}
	}
	return cmp.Or(private, public, six, "127.0.0.1")
}

// localIPs returns the addresses of this machine, without loopback and link-local ones.
func localIPs() (list []net.IP) {
	all, err := net.Interfaces()
	if err != nil {
		return nil
	}
	for _, one := range all {
		if one.Flags&net.FlagUp == 0 {
			continue
		}
		addrs, err := one.Addrs()
		if err != nil {
			continue
		}
		for _, a := range addrs {
			if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
				list = append(list, n.IP)
			}
		}
	}
	return list
}

// guessHost returns the host name or address at which other members can reach this machine. It uses the name in the
// member list, or else the source address of connections to other members. Other local addresses, such as those of
// container networks, may be unreachable from outside.
func (m *Members) guessHost() string {
	ctx, cancel := context.WithTimeout(context.Background(), identifyTimeout)
	defer cancel()
	m.cfg.Lookup.read(ctx, m.cfg.Log) // the address server was not queried yet
	entries := m.cfg.Lookup.Entries()
	return cmp.Or(hostInList(ctx, entries, m.self.Port), sourceAddrFor(ctx, entries), m.self.Host)
}

// hostInList returns this machine's host name or address in the member list, or "" if it is not listed.
func hostInList(ctx context.Context, entries []Entry, port int) string {
	own := localIPs()
	for _, e := range entries {
		if e.Port != port {
			continue
		}
		addrs, err := net.DefaultResolver.LookupHost(ctx, e.Host)
		if err != nil {
			continue
		}
		for _, a := range addrs {
			switch {
			case !slices.ContainsFunc(own, net.ParseIP(a).Equal):
			case len(addrs) > 1:
				return a // the name refers to several members
			default:
				return e.Host
			}
		}
	}
	return ""
}

// sourceAddrFor returns the source address of connections to the first member on another machine, or "" if
// there is none.
func sourceAddrFor(ctx context.Context, entries []Entry) string {
	var d net.Dialer
	for _, e := range entries {
		c, err := d.DialContext(ctx, "udp", e.PeerAddr()) // sends nothing
		if err != nil {
			continue
		}
		from, to := c.LocalAddr().(*net.UDPAddr), c.RemoteAddr().(*net.UDPAddr)
		c.Close()
		if from.IP.IsGlobalUnicast() && !from.IP.Equal(to.IP) {
			return from.IP.String()
		}
	}
	return ""
}
