package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster/link"
)

const (
	// seekInterval is how often unreachable listed members are contacted.
	seekInterval = time.Second
	// refreshInterval is how often members are checked for recent responses.
	refreshInterval = 250 * time.Millisecond
	// identifyTimeout limits a request to a candidate.
	identifyTimeout = 2 * time.Second
	// maxConcurrentRequests is how many candidates are contacted concurrently.
	maxConcurrentRequests = 16

	methodHello = "cluster/hello"

	// rememberedFile stores the members seen so far, so that unlisted ones are found again after a restart.
	rememberedFile = "members.json"
)

// candidate is the address of a listed or previously seen member.
type candidate struct {
	entry Entry
	// id is the node that last answered at the address.
	id   string
	self bool
	// unavailableReason says why the candidate is unavailable, if it is. `refused` is set if one of the two nodes
	// rejected the other.
	unavailableReason string
	refused           bool
	refusal           fault.Code
	// remembered is set for a previously seen member that is not listed.
	remembered bool
}

// matches reports whether the candidate refers to member o.
func (c candidate) matches(o Member) bool {
	return !c.remembered && (o.Host == c.entry.Host && o.Port == c.entry.Port && !c.refused || c.id != "" && c.id == o.ID)
}

// isAt reports whether the candidate has the address of member o, or had it under another name when it last answered.
func (c candidate) isAt(o Member) bool {
	return c.entry.Addr() == o.Addr() || c.id == o.ID
}

// member returns the Member to show for a candidate that was never reached.
func (c candidate) member() Member {
	m := Member{
		Host: c.entry.Host, Port: c.entry.Port, PeerPort: c.entry.PeerPort, GRPCPort: c.entry.Port + 1000,
		RaftPort: c.entry.Port + RaftOffset, GossipPort: c.entry.Port + GossipOffset, State: Down, Reason: c.unavailableReason, Listed: !c.remembered,
	}
	if c.refused {
		m.State = Isolation
		m.Refused, m.Refusal = true, c.refusal
	}
	if m.Reason == "" {
		m.Reason = "not reached yet"
	}
	return m
}

// seek contacts all listed and previously seen members that are not alive.
func (m *Members) seek(ctx context.Context) {
	unresolved := m.updateCandidates(ctx)
	m.mu.Lock()
	list := slices.Clone(m.list)
	list = append(list, m.missingMembers()...)
	m.mu.Unlock()
	var all sync.WaitGroup
	var timedOut atomic.Bool
	slots := make(chan struct{}, maxConcurrentRequests)
	results := make([]candidate, len(list))
	for i, c := range list {
		if c.self || m.isAlive(c) || m.CopyErr() != nil {
			continue
		}
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			start := clock.Mono()
			// Connecting and joining have timeouts of their own, so the duration is the only common sign.
			results[i] = m.identify(ctx, c)
			if clock.Mono().Sub(start) >= identifyTimeout/2 {
				timedOut.Store(true)
			}
		})
	}
	all.Wait()
	m.decided.Store(!timedOut.Load())
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pruneFormer()
	m.refused = slices.DeleteFunc(results, func(c candidate) bool { return !c.refused })
	m.unresolved = strings.Join(unresolved, ", ") // only now, when the members behind new addresses have answered
}

// updateCandidates updates the candidates from the member list. A host name with several addresses becomes
// several candidates. If no entry has an address, it returns their host names.
func (m *Members) updateCandidates(ctx context.Context) (unresolved []string) {
	var entries []Entry
	for _, e := range m.cfg.Lookup.Entries() {
		if net.ParseIP(e.Host) == nil {
			limit, cancel := context.WithTimeout(ctx, identifyTimeout)
			addrs, err := net.DefaultResolver.LookupHost(limit, e.Host)
			cancel()
			if err != nil {
				unresolved = append(unresolved, e.Host)
			}
			if err == nil && len(addrs) > 1 && !allLoopback(addrs) {
				for _, a := range addrs {
					entries = append(entries, Entry{a, e.Port, e.PeerPort})
				}
				continue
			}
		}
		entries = append(entries, e)
	}
	if len(unresolved) < len(entries) {
		unresolved = nil
	}
	if ctx.Err() != nil {
		return unresolved
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	fresh := make([]candidate, 0, len(entries))
	for _, e := range entries {
		c := candidate{entry: e, self: e.Host == m.self.Host && e.Port == m.self.Port}
		if i := slices.IndexFunc(m.list, func(o candidate) bool { return o.entry == e }); i >= 0 {
			c = m.list[i]
		}
		fresh = append(fresh, c)
	}
	m.list = fresh
	return unresolved
}

// Unresolved returns the listed host names if the list has only names, and none of them resolves. Otherwise, it returns "".
func (m *Members) Unresolved() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.unresolved
}

// WithOtherKey returns the HTTP addresses of the listed members that have another cluster key, and whether they are more
// than half of the cluster.
func (m *Members) WithOtherKey() (addrs []string, areMajority bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	total := 1
	for _, c := range m.list {
		if c.self {
			continue
		}
		total++
		if c.refused && c.refusal == link.CodeOtherKey && !m.isAliveLocked(c) {
			addrs = append(addrs, c.entry.Addr())
		}
	}
	return addrs, 2*len(addrs) > total
}

// allLoopback reports whether all addresses are loopback addresses, as for localhost with 127.0.0.1 and ::1.
func allLoopback(addrs []string) bool {
	return !slices.ContainsFunc(addrs, func(a string) bool { return !net.ParseIP(a).IsLoopback() })
}

// missingMembers returns the previously seen members that are neither alive nor listed. The caller must hold
// m.mu.
func (m *Members) missingMembers() []candidate {
	var out []candidate
	for _, id := range m.order {
		k := m.known[id]
		if _, alive := m.newestProcess(id); !alive && !m.listed(k) && !k.inherited {
			out = append(out, candidate{entry: Entry{k.Host, k.Port, k.PeerPort}, id: id, remembered: true})
		}
	}
	return out
}

// isAlive reports whether the candidate is alive and doesn't have to be contacted.
func (m *Members) isAlive(c candidate) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.isAliveLocked(c)
}

func (m *Members) isAliveLocked(c candidate) bool {
	for _, id := range m.order {
		if w, alive := m.newestProcess(id); alive && c.matches(w.member()) {
			return true
		}
	}
	return false
}

// identify requests a candidate's identity and joins its gossip group. It returns the candidate with the result.
func (m *Members) identify(ctx context.Context, c candidate) candidate {
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	w, err := m.hello(ctx, c.entry.PeerAddr(), m.describeSelf())
	if fault.CodeOf(err) == codeCopy {
		m.yieldToOriginal(err)
	}
	if err == nil {
		err = cmp.Or(m.checkNotCopy(ctx, w), m.CopyErr())
	}
	if err == nil {
		c.id, c.unavailableReason, c.refused = w.ID, "", false
		// For gossip, use the host that answered, regardless of the host name that the node reports.
		err = m.gossip.join(gossipName(w.ID, w.Run) + "/" + joinResolved(ctx, c.entry.Host, w.Gossip))
	}
	switch {
	case err == nil:
	case isSelf(err):
		c.self = true
	case ctx.Err() != nil && errors.Is(ctx.Err(), context.Canceled):
		return c
	default:
		c.unavailableReason, c.refused = "not responding", fault.KindOf(err) == fault.Denied
		c.refusal = fault.CodeOf(err)
		if fault.KindOf(err) != fault.Internal {
			c.unavailableReason = fault.TextOf(err)
		}
	}
	m.storeResult(c)
	return c
}

// joinResolved returns host:port with the host resolved, because memberlist should not resolve names.
func joinResolved(ctx context.Context, host string, port int) string {
	if net.ParseIP(host) == nil {
		if addrs, err := net.DefaultResolver.LookupHost(ctx, host); err == nil {
			host = addrs[0]
		}
	}
	return join(host, port)
}

// storeResult stores the result of identify if the candidate is still listed.
func (m *Members) storeResult(c candidate) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if i := slices.IndexFunc(m.list, func(o candidate) bool { return o.entry == c.entry }); i >= 0 && !c.remembered {
		m.list[i] = c
	}
	if c.self && m.cfg.HostGuessed && c.entry.Port == m.self.Port {
		m.self.Host = c.entry.Host // the other nodes know this node by that name
		m.publishChange(m.selfMember())
	}
}

// Handlers returns the methods that other nodes can call.
func (m *Members) Handlers() map[string]Handler {
	return map[string]Handler{methodHello: m.serveHello, methodDescribe: m.serveDescribe}
}

// hello asks the node at a peer address to describe itself. A node that wants to join sends its own description.
// It returns a Denied fault if that node is too old.
func (m *Members) hello(ctx context.Context, addr string, description []byte) (wireMember, error) {
	from, out, err := m.cfg.Peers.CallAddr(ctx, addr, methodHello, description)
	if err != nil {
		return wireMember{}, err
	}
	w, err := parseMember(out)
	if err != nil {
		return w, err
	}
	if w.ID != from {
		return w, errors.New("node ID unknown")
	}
	return w, m.checkLevel(w)
}

func (m *Members) serveHello(ctx context.Context, _ string, description []byte) ([]byte, error) {
	if err := m.CopyErr(); err != nil {
		return nil, fault.New(fault.Denied, "%s", fault.TextOf(err))
	}
	if caller, err := parseMember(description); err == nil {
		if err := m.checkLevel(caller); err != nil {
			return nil, fault.New(fault.Denied, "%s", fault.TextOf(err)) // without the code, which would blame this node
		}
		if err := m.checkNotCopy(ctx, caller); err != nil {
			return nil, err
		}
	}
	return m.describeSelf(), nil
}

func (m *Members) describeSelf() []byte {
	// Encoding can't fail, because the description has only strings, numbers and booleans.
	b, _ := json.Marshal(m.Self().wire())
	return b
}

// loadRemembered loads the members that were seen before the process started. Errors are only logged, because
// the list is optional.
func (m *Members) loadRemembered() {
	if m.cfg.Dir == "" {
		return
	}
	b, err := os.ReadFile(filepath.Join(m.cfg.Dir, rememberedFile))
	if err != nil {
		return
	}
	var list []wireMember
	if err := json.Unmarshal(b, &list); err != nil {
		m.cfg.Log.Warn("reading the saved member list failed", "file", rememberedFile, "error", err)
		return
	}
	for _, w := range list {
		if w.Former != "" {
			m.former[w.Former] = true
		}
		if w.check() == nil && w.ID != m.self.ID {
			k := w.member()
			k.inherited = w.SeenFrom != m.startAddr
			m.known[w.ID] = k
		}
	}
	m.sortIDs()
	for _, id := range m.order {
		m.published[id] = m.member(id)
	}
}

// ForgetAll deletes the remembered members from a data folder. No process may use the folder.
func ForgetAll(dir string) error {
	if err := os.Remove(filepath.Join(dir, rememberedFile)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// saveRemembered saves the members seen so far, unless the result equals `before`, the previously saved content. It
// returns the saved content.
func (m *Members) saveRemembered(before []byte) []byte {
	if m.cfg.Dir == "" {
		return nil
	}
	// Don't save the member list while the cluster may still refuse this node, because a refused start must leave the
	// data folder unchanged.
	if m.cfg.Closed != nil && m.cfg.Closed() {
		return before
	}
	m.mu.Lock()
	list := make([]wireMember, 0, len(m.order))
	for _, id := range m.order {
		w := m.known[id].wire()
		w.Up = false
		w.Stopping = false // it may have started again when this is read
		if !m.known[id].inherited {
			w.SeenFrom = m.startAddr
		}
		list = append(list, w)
	}
	for _, addr := range slices.Sorted(maps.Keys(m.former)) {
		list = append(list, wireMember{Former: addr})
	}
	m.mu.Unlock()
	b, err := json.Marshal(list)
	if err != nil || string(b) == string(before) {
		return before
	}
	if err = atomicfile.Write(filepath.Join(m.cfg.Dir, rememberedFile), b); err != nil {
		m.cfg.Log.Warn("saving the member list failed", "error", err)
	}
	return b
}
