package naming

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/ranked"
)

// ClientState is a client with its registered instances and its subscriptions.
type ClientState struct {
	Client
	// Revision grows with each change of the registered instances. SeenMs is when the client was last seen,
	// in ms since 1970.
	Revision   uint64
	SeenMs     int64
	Published  []Published
	Subscribed []Subscribed
}

// Published has the instances that a client registered in one service.
type Published struct {
	Key       Key
	SinceMs   int64
	Instances []*Instance
}

// Subscribed is one service that a client subscribes to.
type Subscribed struct {
	Key Key
	Subscriber
}

// ClientOf returns a client with its instances and subscriptions, each sorted by service, and false if the
// client is unknown. A client of this node takes precedence over the copy of another node's client.
func (q *Queries) ClientOf(id string) (ClientState, bool) {
	c := q.r.session(id)
	if c == nil {
		c = q.r.copies.findCopy(id)
	}
	if c == nil {
		return ClientState{}, false
	}
	c.mu.Lock()
	out := ClientState{Client: *c.Client(), Revision: c.revision, SeenMs: c.lastSeen.Load()}
	pubs := slices.Clone(c.pubs.Items())
	for _, x := range c.subs.Items() {
		out.Subscribed = append(out.Subscribed, Subscribed{x.service.key, x.describe()})
	}
	c.mu.Unlock()
	for _, p := range pubs {
		x := Published{Key: p.service.key, SinceMs: p.sinceMs}
		p.service.mu.Lock()
		for _, e := range p.entries {
			x.Instances = append(x.Instances, e.registered)
		}
		p.service.mu.Unlock()
		if len(x.Instances) > 0 {
			out.Published = append(out.Published, x)
		}
	}
	slices.SortFunc(out.Published, func(a, b Published) int { return a.Key.Compare(b.Key) })
	slices.SortFunc(out.Subscribed, func(a, b Subscribed) int { return a.Key.Compare(b.Key) })
	return out, true
}

// Only returns a copy of the client that contains only the services for which readable returns true. It also
// returns whether any services are left. If readable is nil, it returns the unchanged client and true.
func (c ClientState) Only(readable func(Key) bool) (ClientState, bool) {
	if readable == nil {
		return c, true
	}
	c.Published = slices.DeleteFunc(slices.Clone(c.Published), func(x Published) bool { return !readable(x.Key) })
	c.Subscribed = slices.DeleteFunc(slices.Clone(c.Subscribed), func(x Subscribed) bool { return !readable(x.Key) })
	return c, len(c.Published)+len(c.Subscribed) > 0
}

// ClientSummary describes a client in a list.
type ClientSummary struct {
	Client
	// Copy is true if another node owns the client.
	Copy bool
	// Absent is true if no node is in contact with the client. It may have registered again under another ID.
	Absent                bool
	Revision              uint64
	SeenMs                int64
	Published, Subscribed int
	// Behind counts the services with a pending push.
	Behind int
	// Namespaces are the namespaces of the client's services, sorted. Service is the first service, by name, in
	// which the client has registered instances, or "" if there is none.
	Namespaces []string
	Service    string
}

// ClientFilter selects clients. The zero value selects all.
type ClientFilter struct {
	// Text is a case-insensitive substring of the id, address, application or client library.
	Text string
	// Behind selects clients with pending pushes.
	Behind bool
	// Unconnected selects clients without a gRPC connection, and each of them only once: after a node failure, the
	// registry has both a client's new session and the copy from the failed node.
	Unconnected bool
	// Keep, when not nil, reports whether a client may be selected. It must not call the registry.
	Keep func(*Client) bool
	// Readable, when not nil, reports whether a service may be read. Clients without readable services are
	// not selected, and summaries contain only readable services. The function must not call the registry.
	Readable func(Key) bool
}

// Select returns the clients of all nodes that f selects, sorted by id, and their total number. It skips the first
// `from` clients and returns at most `limit`.
func (q *Queries) Select(f ClientFilter, from, limit int) (found []ClientSummary, total int) {
	page, total := ranked.Page(slices.Values(q.selected(f)), from, limit, compareClients)
	for _, c := range page {
		found = append(found, c.summary(f.Readable))
	}
	return found, total
}

// Summaries returns the clients of all nodes that f selects, in no particular order.
func (q *Queries) Summaries(f ClientFilter) iter.Seq[ClientSummary] {
	return func(yield func(ClientSummary) bool) {
		for _, c := range q.selected(f) {
			if !yield(c.summary(f.Readable)) {
				return
			}
		}
	}
}

// ServiceUse is what a client does with a service.
type ServiceUse struct {
	Key Key
	// Instances is the number of its instances that are online, of which Healthy are healthy. Offline counts the others.
	Instances, Healthy, Offline int
	// Subscribed is set for a subscription, and Behind if a push is pending.
	Subscribed, Behind bool
	// Clusters is the comma-separated list that a subscription is limited to.
	Clusters string
}

// Uses returns the clients that f selects with their registrations and subscriptions, in no particular order. These
// are the copies of other nodes' clients if `copies` is set, and this node's clients otherwise.
func (q *Queries) Uses(f ClientFilter, copies bool) iter.Seq2[Client, []ServiceUse] {
	return func(yield func(Client, []ServiceUse) bool) {
		for _, c := range q.selected(f) {
			c.mu.Lock()
			client, isCopy, pubs := *c.Client(), c.table != nil, slices.Clone(c.pubs.Items())
			uses := slices.Grow([]ServiceUse(nil), len(c.subs.Items())+len(pubs))
			for _, x := range c.subs.Items() {
				uses = append(uses, ServiceUse{Key: x.service.key, Subscribed: true, Behind: x.view != nil, Clusters: x.clusters})
			}
			c.mu.Unlock()
			if isCopy != copies {
				continue
			}
			for _, p := range pubs {
				uses = append(uses, p.use())
			}
			if !yield(client, uses) {
				return
			}
		}
	}
}

func (p *publication) use() ServiceUse {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	u := ServiceUse{Key: p.service.key}
	for _, e := range p.entries {
		if !e.shown.Enabled {
			u.Offline++
		} else if u.Instances++; e.shown.Healthy {
			u.Healthy++
		}
	}
	return u
}

// SummaryOf returns the summary of one client, and false if the client is unknown. If readable is not nil, the
// summary contains only services for which it returns true.
func (q *Queries) SummaryOf(id string, readable func(Key) bool) (ClientSummary, bool) {
	c := q.r.session(id)
	if c == nil {
		c = q.r.copies.findCopy(id)
	}
	if c == nil {
		return ClientSummary{}, false
	}
	return c.summary(readable), true
}

// selected returns the sessions of the clients that f selects, in no particular order.
func (q *Queries) selected(f ClientFilter) []*Session {
	text := strings.ToLower(strings.TrimSpace(f.Text))
	var all []*Session
	keep := func(c *Session) {
		x := c.Client()
		if f.Unconnected && x.Kind == GRPCClient {
			return
		}
		if (text == "" || contains(text, x.ID, x.IP, x.Remote, x.App, x.SDK)) && (f.Keep == nil || f.Keep(x)) && (!f.Behind || c.hasPending()) {
			all = append(all, c)
		}
	}
	for i := range shardCount {
		a, b := &q.r.sessions[i], &q.r.addrs[i]
		a.mu.RLock()
		for _, c := range a.m {
			keep(c)
		}
		a.mu.RUnlock()
		b.mu.RLock()
		for _, c := range b.m {
			keep(c)
		}
		b.mu.RUnlock()
	}
	local := len(all)
	if !f.Behind { // pushes are pending only for clients of this node
		q.r.copies.eachCopy(keep)
	}
	if f.Unconnected && len(all) > local {
		seen := make(map[string]bool, len(all))
		all = slices.DeleteFunc(all, func(c *Session) (duplicate bool) {
			duplicate, seen[c.client.ID] = seen[c.client.ID], true
			return duplicate
		})
	}
	if f.Readable != nil {
		all = slices.DeleteFunc(all, func(c *Session) bool {
			x := c.summary(f.Readable)
			return x.Published+x.Subscribed == 0 || f.Behind && x.Behind == 0
		})
	}
	return all
}

func compareClients(x, y **Session) int {
	a, b := (*x).client, (*y).client
	return cmp.Or(strings.Compare(a.ID, b.ID), strings.Compare(a.Node, b.Node), cmp.Compare(a.Incarnation, b.Incarnation))
}

func (c *Session) hasPending() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.outbox.Empty()
}

func contains(text string, in ...string) bool {
	return slices.ContainsFunc(in, func(s string) bool { return strings.Contains(strings.ToLower(s), text) })
}

// summary returns the client with the number of its services. If readable is not nil, only services for which
// it returns true are counted.
func (c *Session) summary(readable func(Key) bool) ClientSummary {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := ClientSummary{Client: *c.Client(), Copy: c.table != nil, Revision: c.revision, SeenMs: c.lastSeen.Load()}
	add := func(count *int, s *service) bool {
		if readable != nil && !readable(s.key) {
			return false
		}
		if *count++; !slices.Contains(out.Namespaces, s.key.Namespace) {
			out.Namespaces = append(out.Namespaces, s.key.Namespace)
		}
		return true
	}
	for _, p := range c.pubs.Items() {
		out.Absent = out.Absent || p.noContactSince() != 0
		if add(&out.Published, p.service) && (out.Service == "" || p.service.key.Name < out.Service) {
			out.Service = p.service.key.Name
		}
	}
	for _, x := range c.subs.Items() {
		if add(&out.Subscribed, x.service) && x.view != nil {
			out.Behind++
		}
	}
	slices.Sort(out.Namespaces)
	return out
}
