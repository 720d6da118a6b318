package delivery

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/ranked"
	"github.com/nacre-server/nacre/server/domain/config"
)

// State tells whether a listener is in sync.
type State string

// The states of a listener.
const (
	// InSync: the client reported the expected MD5.
	InSync State = "inSync"
	// Behind: the client has not confirmed the latest change yet.
	Behind State = "behind"
	// Looping: the client repeatedly listens with the same wrong MD5, although nothing changed.
	Looping State = "looping"
	// NeverAcked: the client was notified more than once and never acknowledged a notification.
	NeverAcked State = "neverAcked"
)

// Listening is the subscription of one client to one configuration, with its delivery state.
type Listening struct {
	Client Client
	Key    config.Key
	// MD5 is the hash of the content that the client has. WantMD5 is the hash of the content that it should have.
	// "" means no content.
	MD5, WantMD5 string
	// Gray is the name of the canary that the client should receive, "" for the formal content.
	Gray  string
	State State
	// Connected reports whether the client is connected right now. A polling client is not connected between
	// two polls.
	Connected bool
	// Revision is the last revision that was pending for the client, 0 if nothing changed since it connected.
	Revision uint64
	// SinceMs is when the client became out of date, 0 if it is in sync. PushedMs, AckedMs and ListenedMs are
	// the times of the last notification (for a poll: the response), acknowledgment and listen request. All
	// are in ms since 1970, 0 for never.
	SinceMs, PushedMs, AckedMs, ListenedMs int64
	// Attempts is the number of notifications for Revision. Loops is the number of consecutive listen
	// requests with the same wrong MD5.
	Attempts, Loops int
}

// listening returns e as a Listening. The shard of its topic and the session must be locked.
func (s *Session) listening(e *entry) Listening {
	t := e.topic
	x := Listening{
		Client: s.describe(), Key: t.key, MD5: e.md5, WantMD5: t.item.MD5For(s.ruleClient()), Revision: e.revision,
		PushedMs: e.PushedMs, AckedMs: e.AckedMs, ListenedMs: e.listenedMs, Attempts: int(e.Attempts), Loops: int(e.loops),
	}
	if t.item != nil {
		if g := t.item.Match(s.ruleClient()); g != nil {
			x.Gray = g.Name
		}
	}
	x.Connected = s.pollClient == nil || s.polling
	if x.State = e.state(s.ledger.wall()); x.State != InSync {
		x.SinceMs = e.sinceMs
	}
	return x
}

// state returns the delivery state of e. Its session must be locked.
func (e *entry) state(wallMs int64) State {
	switch {
	case !e.Pending():
		return InSync
	case e.loops >= loopThreshold && wallMs-e.listenedMs < loopTimeoutMs:
		return Looping
	case e.Attempts > 1 && e.AckedMs == 0:
		return NeverAcked
	}
	return Behind
}

// SyncCounts counts the listeners of one configuration by state. Behind includes Looping and NeverAcked.
type SyncCounts struct {
	Listeners, InSync, Behind, Looping, NeverAcked int
}

// SyncCounts returns the number of listeners of k by state.
func (l *Ledger) SyncCounts(k config.Key) (all SyncCounts) {
	wall := l.wall()
	sh, hash := l.shard(k)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	t := sh.find(hash, k)
	if t == nil {
		return all
	}
	for _, e := range t.entries {
		e.session.mu.Lock()
		if !e.isSuperseded() {
			all.add(e.state(wall))
		}
		e.session.mu.Unlock()
	}
	return all
}

// ListenedKeys returns the existing configurations that have a listener, in no particular order. If behindOnly is
// true, it returns only those with an out-of-date listener.
func (l *Ledger) ListenedKeys(behindOnly bool) (keys []config.Key) {
	for i := range l.shards {
		sh := &l.shards[i]
		sh.mu.Lock()
		for _, t := range sh.topics {
			for ; t != nil; t = t.next {
				if t.item != nil && t.listeners() > 0 && (!behindOnly || t.behind > 0) {
					keys = append(keys, t.key)
				}
			}
		}
		sh.mu.Unlock()
	}
	return keys
}

// ListeningsOfConfig returns the listeners of k: those out of date first, then ordered by client.
func (l *Ledger) ListeningsOfConfig(k config.Key) []Listening {
	out, _, _ := l.ListeningsPage(k, "", 1, unlimitedPageSize)
	return out
}

// unlimitedPageSize is a page size that is larger than any result.
const unlimitedPageSize = 1 << 31

// ListeningsPage returns a page of the listeners of k in the given state ("" for any), in the order of
// ListeningsOfConfig. `total` is the number of listeners in that state on all pages, and `all` has the counts of
// every state. Pages start at 1.
func (l *Ledger) ListeningsPage(k config.Key, state State, page, size int) (rows []Listening, total int, all SyncCounts) {
	x := l.Listeners(k, ListenerFilter{State: state}, page, size)
	return x.Rows, x.Total, x.All
}

// listening returns e as a Listening. ok is false if the client no longer listens for the key on this node.
func (l *Ledger) listening(e *entry) (x Listening, ok bool) {
	s := e.session
	sh, _ := l.shard(e.topic.key)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if current, _ := s.entries.Find(e.topic); current != e || s.closed || e.isSuperseded() {
		return Listening{}, false
	}
	return s.listening(e), true
}

func (s *SyncCounts) add(st State) {
	s.Listeners++
	switch st {
	case InSync:
		s.InSync++
		return
	case Looping:
		s.Looping++
	case NeverAcked:
		s.NeverAcked++
	}
	s.Behind++
}

// compareSessions orders sessions by ID. Polling clients come last, ordered by number.
func compareSessions(a, b *Session) int {
	switch {
	case a.pollClient == nil && b.pollClient == nil:
		return strings.Compare(a.client.ID, b.client.ID)
	case a.pollClient == nil:
		return -1
	case b.pollClient == nil:
		return 1
	}
	return cmp.Compare(a.pollClient.number, b.pollClient.number)
}

// listeningsOf returns the subscriptions of a session, ordered by key.
func (l *Ledger) listeningsOf(s *Session) []Listening {
	s.mu.Lock()
	entries := slices.Clone(s.entries.Items())
	s.mu.Unlock()
	out := make([]Listening, 0, len(entries))
	for _, e := range entries {
		if x, ok := l.listening(e); ok {
			out = append(out, x)
		}
	}
	slices.SortFunc(out, func(a, b Listening) int {
		switch {
		case a.Key.Less(b.Key):
			return -1
		case b.Key.Less(a.Key):
			return 1
		}
		return 0
	})
	return out
}

// ListeningsOfClient returns a client and its subscriptions, ordered by key. It returns false if the ID is
// unknown or superseded.
func (l *Ledger) ListeningsOfClient(id string) (ClientState, []Listening, bool) {
	number, err := strconv.ParseUint(strings.TrimPrefix(id, pollIDPrefix), 10, 64)
	polls := err == nil && strings.HasPrefix(id, pollIDPrefix)
	l.sessions.mu.RLock()
	i := slices.IndexFunc(l.sessions.list, func(s *Session) bool {
		if s.pollClient != nil {
			return polls && s.pollClient.number == number
		}
		return s.client.ID == id
	})
	var s *Session
	if i >= 0 {
		s = l.sessions.list[i]
	}
	l.sessions.mu.RUnlock()
	if s == nil || s.isSuperseded() {
		return ClientState{}, nil, false
	}
	return s.state(nil), l.listeningsOf(s), true
}

// ListeningsOfIP returns the subscriptions of all clients with this IP address.
func (l *Ledger) ListeningsOfIP(ip string) []Listening {
	var out []Listening
	for _, s := range l.sessions.snapshot() {
		if s.ip == ip {
			out = append(out, l.listeningsOf(s)...)
		}
	}
	return out
}

// ClientFilter selects clients. Zero values match all.
type ClientFilter struct {
	// Text selects clients that have this text in their ID, address, application, library, tenant or a label
	// (name=value), ignoring case.
	Text string
	// Transport selects clients with this transport, GRPC or HTTP.
	Transport string
	// Behind selects clients that are out of date for at least one configuration. Services also selects
	// clients with pending notifications of services. The ledger doesn't track these notifications, so the
	// caller must pass the IDs of these clients to Clients.
	Behind, Services bool
}

// ClientState is a client with the number of its subscriptions, and how many of them are out of date.
type ClientState struct {
	Client
	Listenings, Behind int
	// Connected reports whether the client is connected right now. A polling client is not connected between
	// two polls.
	Connected bool
	// Namespaces are the namespaces of the subscribed configurations, sorted.
	Namespaces []string
}

// Scope limits a list of clients to what a user may read. The zero value has no limits.
type Scope struct {
	// Readable reports whether the user may read a configuration. Clients that subscribe to no readable
	// configuration are left out, unless Visible returns true for them. Nil selects all clients.
	Readable func(config.Key) bool
	// Visible reports whether to include a client without readable configurations. idle means that the client
	// subscribes to no configuration at all.
	Visible func(c *Client, idle bool) bool
}

// Clients returns a page of the clients that f selects, ordered by ID, and the number of selected clients on
// all pages. Pages start at 1. pendingServices has the IDs of the clients with pending notifications of
// services.
func (l *Ledger) Clients(f ClientFilter, pendingServices map[string]bool, page, size int) ([]ClientState, int) {
	return l.ClientsIn(Scope{}, f, pendingServices, page, size)
}

// ClientsIn is like Clients, for the clients and configurations that a user may read.
func (l *Ledger) ClientsIn(scope Scope, f ClientFilter, pendingServices map[string]bool, page, size int) ([]ClientState, int) {
	byID := func(a, b **Session) int { return compareSessions(*a, *b) }
	sessions, total := ranked.Page(slices.Values(l.selected(scope, f, pendingServices)), (page-1)*size, size, byID)
	var out []ClientState
	for _, s := range sessions {
		out = append(out, s.state(scope.Readable))
	}
	return out, total
}

// Use is a subscription to a configuration. Canary means that a canary release selects the client.
type Use struct {
	Key    config.Key
	State  State
	Canary bool
}

// use returns the key and delivery state of a subscription. It is a much cheaper variant of Ledger.listening. ok is false if the
// subscription has ended.
func (l *Ledger) use(e *entry, nowMs int64) (_ Use, ok bool) {
	s, t := e.session, e.topic
	sh, _ := l.shard(t.key)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if current, _ := s.entries.Find(t); current != e || s.closed || e.isSuperseded() {
		return Use{}, false
	}
	return Use{Key: t.key, State: e.state(nowMs), Canary: t.item != nil && t.item.Match(s.ruleClient()) != nil}, true
}

// AllClients iterates over all clients with their subscriptions, both in no particular order. The slice of subscriptions
// is reused for the next client, so the caller must copy it to keep it.
func (l *Ledger) AllClients() iter.Seq2[Client, []Use] {
	return l.withUses(l.selected(Scope{}, ClientFilter{}, nil))
}

// ClientsAt is like AllClients for the clients with this IP address.
func (l *Ledger) ClientsAt(ip string) iter.Seq2[Client, []Use] {
	return l.withUses(slices.DeleteFunc(l.sessions.snapshot(), func(s *Session) bool {
		if s.ip != ip {
			return true
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.closed || s.superseded
	}))
}

func (l *Ledger) withUses(sessions []*Session) iter.Seq2[Client, []Use] {
	return func(yield func(Client, []Use) bool) {
		var entries []*entry
		var uses []Use
		nowMs := l.wall()
		for _, s := range sessions {
			s.mu.Lock()
			client := s.describe()
			client.HasStarted = s.hasStarted
			entries = append(entries[:0], s.entries.Items()...)
			s.mu.Unlock()
			uses = uses[:0]
			for _, e := range entries {
				if u, ok := l.use(e, nowMs); ok {
					uses = append(uses, u)
				}
			}
			if !yield(client, uses) {
				return
			}
		}
	}
}

func (l *Ledger) selected(scope Scope, f ClientFilter, pendingServices map[string]bool) []*Session {
	want := strings.ToLower(strings.TrimSpace(f.Text))
	var chosen []*Session
	for _, s := range l.sessions.snapshot() {
		if f.Transport != "" && f.Transport != s.client.Transport {
			continue
		}
		s.mu.Lock()
		ok := !s.closed && !s.superseded && (!f.Behind || pendingServices[s.client.ID] || !s.outbox.Empty())
		if ok && want != "" {
			c := s.describe()
			ok = c.Contains(want)
		}
		idle := s.entries.Len() == 0
		s.mu.Unlock()
		if ok && scope.Readable != nil {
			x := s.state(scope.Readable)
			ok = (x.Listenings > 0 || scope.Visible(&x.Client, idle)) && (!f.Behind || x.Behind > 0 || pendingServices[x.ID])
		}
		if ok {
			chosen = append(chosen, s)
		}
	}
	return chosen
}

// LatestClient returns the client that connected last.
func (l *Ledger) LatestClient() (last Client, found bool) {
	for _, s := range l.sessions.snapshot() {
		s.mu.Lock()
		if c := s.describe(); !s.closed && (!found || c.ConnectedMs > last.ConnectedMs) {
			last, found = c, true
		}
		s.mu.Unlock()
	}
	return last, found
}

// state returns the client with the number of its subscriptions. If readable is not nil, it counts only those
// for which readable returns true.
func (s *Session) state(readable func(config.Key) bool) ClientState {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := ClientState{Client: s.describe(), Connected: s.pollClient == nil || s.polling}
	for _, e := range s.entries.Items() {
		if readable != nil && !readable(e.topic.key) {
			continue
		}
		x.Listenings++
		if e.Pending() {
			x.Behind++
		}
		if !slices.Contains(x.Namespaces, e.topic.key.Namespace) {
			x.Namespaces = append(x.Namespaces, e.topic.key.Namespace)
		}
	}
	slices.Sort(x.Namespaces)
	return x
}

// Contains reports whether ClientFilter.Text selects the client for a text in lower case.
func (c *Client) Contains(lower string) bool {
	for _, s := range [...]string{c.ID, c.IP, c.Remote, c.App, c.SDK, c.Tenant} {
		if strings.Contains(strings.ToLower(s), lower) {
			return true
		}
	}
	for name, value := range c.Labels {
		if strings.Contains(strings.ToLower(name+"="+value), lower) {
			return true
		}
	}
	return false
}

// Summary has the totals of a ledger. Pushes, Acks and Resent are counted since the start.
type Summary struct {
	GRPCClients, HTTPClients int
	// Listenings is the number of subscriptions (pairs of client and configuration). Behind is how many of
	// them are out of date, including those that are Looping or NeverAcked.
	Listenings, Behind, Looping, NeverAcked int
	Pushes, Acks, Resent                    uint64
}

// Summary returns the current totals.
func (l *Ledger) Summary() Summary {
	x := Summary{
		Listenings: int(l.listenings.Load() - l.supersededListenings.Load()), Behind: int(l.behind.Load()),
		Pushes: l.counts.Pushes.Load(), Acks: l.counts.Acks.Load(), Resent: l.counts.Resent.Load(),
	}
	l.sessions.mu.RLock()
	for _, s := range l.sessions.list {
		if s.pollClient == nil {
			x.GRPCClients++
		} else {
			x.HTTPClients++
		}
	}
	x.HTTPClients -= int(l.supersededClients.Load())
	l.sessions.mu.RUnlock()
	wall := l.wall()
	for _, s := range l.pending.AppendTo(nil) {
		s.mu.Lock()
		for e := range s.outbox.All {
			if e.isSuperseded() {
				continue
			}
			switch e.state(wall) {
			case Looping:
				x.Looping++
			case NeverAcked:
				x.NeverAcked++
			}
		}
		s.mu.Unlock()
	}
	return x
}
