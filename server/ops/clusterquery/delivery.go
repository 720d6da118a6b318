package clusterquery

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Listening is a client's subscription to a configuration and the node that the client is connected to.
type Listening struct {
	delivery.Listening
	Node Member
}

// Listeners are the listeners of a configuration on all nodes.
type Listeners struct {
	delivery.Listeners // its Rows are not used
	Rows               []Listening
	// Missing are the nodes that did not respond. Their listeners are not included.
	Missing []MissingNode
}

type listenersRequest struct {
	Key   config.Key              `json:"key"`
	Where delivery.ListenerFilter `json:"where"`
	// Revision is the last revision on the requesting node.
	Revision uint64 `json:"revision,omitempty"`
}

// Listeners returns a page of the listeners of k that w selects, sorted by client ID, with out-of-date
// clients first.
func (n *Nodes) Listeners(ctx context.Context, k config.Key, w delivery.ListenerFilter, page, size int) Listeners {
	request := listenersRequest{Key: k, Where: w}
	if n.cfg.Revision != nil {
		request.Revision = n.cfg.Revision()
	}
	if n.SingleNode() { // no rows to merge, so the ledger can return the page directly
		x := n.cfg.Ledger.Listeners(k, w, page, size)
		return Listeners{Listeners: x, Rows: listeningRows(n.LocalMember(), &x)}
	}
	answers := askListeners(ctx, n, &n.listeners, pageRequest[listenersRequest]{request, 1, rowsPerNode(page, size)})
	out := Listeners{Missing: absent(answers)}
	var sources []*source[Listening]
	var syncTime int64
	for i := range answers {
		a := &answers[i]
		if a.Err != nil {
			continue
		}
		x := &a.Value
		sources = append(sources, remainingRows(ctx, &n.Fanout, &n.listeners, a.ID, request, listeningRows(a.Member, x), listeningRows, a.Member))
		out.Total += x.Total
		out.All = sumCounts(out.All, x.All)
		out.Revision, out.ChangedMs = max(out.Revision, x.Revision), max(out.ChangedMs, x.ChangedMs)
		if x.SyncedMs >= x.ChangedMs { // both times are from the same node's clock
			syncTime = max(syncTime, x.SyncedMs-x.ChangedMs)
		}
		if x.BehindMs > 0 && (out.BehindMs == 0 || x.BehindMs < out.BehindMs) {
			out.BehindMs = x.BehindMs
		}
	}
	if out.ChangedMs > 0 && out.All.Behind == 0 && out.All.Listeners > 0 {
		out.SyncedMs = out.ChangedMs + syncTime
	}
	out.Rows = pageOf(sources, func(a, b *Listening) bool {
		if ia, ib := a.State == delivery.InSync, b.State == delivery.InSync; ia != ib {
			return ib
		}
		return cmp.Or(cmp.Compare(a.Client.ID, b.Client.ID), cmp.Compare(a.Node.ID, b.Node.ID)) < 0
	}, page, size)
	out.Missing = withInterrupted(out.Missing, sources...)
	return out
}

func listeningRows(m Member, x *delivery.Listeners) []Listening {
	rows := make([]Listening, len(x.Rows))
	for i := range x.Rows {
		rows[i] = Listening{x.Rows[i], m}
	}
	return rows
}

func sumCounts(a, b delivery.SyncCounts) delivery.SyncCounts {
	return delivery.SyncCounts{
		Listeners: a.Listeners + b.Listeners, InSync: a.InSync + b.InSync, Behind: a.Behind + b.Behind,
		Looping: a.Looping + b.Looping, NeverAcked: a.NeverAcked + b.NeverAcked,
	}
}

// All returns all listeners of k that w selects.
func (n *Nodes) All(ctx context.Context, k config.Key, w delivery.ListenerFilter) Listeners {
	return n.Listeners(ctx, k, w, 1, unlimitedPage)
}

// unlimitedPage is a page size that no result exceeds.
const unlimitedPage = 1 << 31

// SyncCounts returns the delivery status of the given configurations, summed over all nodes, and the nodes
// that did not respond.
func (n *Nodes) SyncCounts(ctx context.Context, keys []config.Key) ([]delivery.SyncCounts, []MissingNode) {
	out := make([]delivery.SyncCounts, len(keys))
	var missing []MissingNode
	if len(keys) > 0 {
		n.ComparePolls(ctx)
	}
	for from := 0; from < len(keys); from += maxRows {
		part := keys[from:min(from+maxRows, len(keys))]
		answers := Ask(ctx, &n.Fanout, &n.syncCounts, part)
		missing = JoinMissing(missing, absent(answers))
		for _, a := range answers {
			for i := range min(len(a.Value), len(part)) {
				out[from+i] = sumCounts(out[from+i], a.Value[i])
			}
		}
	}
	return out, missing
}

func (n *Nodes) localSyncCounts(_ context.Context, keys []config.Key) ([]delivery.SyncCounts, error) {
	if len(keys) > maxRows {
		return nil, fault.New(fault.Invalid, "%d configurations requested at once, the limit is %d", len(keys), maxRows)
	}
	out := make([]delivery.SyncCounts, len(keys))
	for i, k := range keys {
		out[i] = n.cfg.Ledger.SyncCounts(k)
	}
	return out, nil
}

// Client is a connected client with the number of its subscriptions.
type Client struct {
	delivery.ClientState
	Node Member
	// Services counts the client's services, as known to the node that the client is connected to.
	Services Services
}

// Services has three counts for a client: the services in which it has published instances, its subscriptions, and
// its subscriptions with a pending notification.
type Services struct {
	Published  int `json:"published"`
	Subscribed int `json:"subscribed"`
	Behind     int `json:"behind"`
	// Namespaces are the namespaces of these services.
	Namespaces []string `json:"namespaces,omitempty"`
	// Name is the alphabetically first name of the published services.
	Name string `json:"name,omitempty"`
}

type clientsResponse struct {
	Rows     []delivery.ClientState `json:"rows"`
	Total    int                    `json:"total"`
	Services []Services             `json:"services"`
}

// localClients returns the clients of this node that a user may see, with their service counts.
func (n *Nodes) localClients(access auth.Access, f delivery.ClientFilter, page, size int) clientsResponse {
	pending, services := map[string]bool{}, access.ReadableServices("")
	if f.Behind && f.Services {
		for c := range n.cfg.Naming.Queries.Summaries(naming.ClientFilter{Behind: true, Keep: isConnection, Readable: services}) {
			pending[c.ID] = true
		}
	}
	var out clientsResponse
	out.Rows, out.Total = n.cfg.Ledger.ClientsIn(n.scope(access), f, pending, page, size)
	for i := range out.Rows {
		s, _ := n.cfg.Naming.Queries.SummaryOf(out.Rows[i].ID, services) // clients without services are unknown; their counts are 0
		out.Services = append(out.Services, Services{s.Published, s.Subscribed, s.Behind, s.Namespaces, s.Service})
	}
	return out
}

// Clients returns a page of the clients that f selects, sorted by ID, their total number, and the nodes
// that did not respond.
func (n *Nodes) Clients(ctx context.Context, f delivery.ClientFilter, page, size int) ([]Client, int, []MissingNode) {
	return clientsOf(ctx, n, &n.clients, f, page, size)
}

func clientsOf[Q any](ctx context.Context, n *Nodes, q *Question[pageRequest[Q], clientsResponse], of Q, page, size int) ([]Client, int, []MissingNode) {
	if n.SingleNode() {
		here, _ := q.Local(ctx, pageRequest[Q]{of, page, size}) // reads memory, so it can't fail
		return clientRows(n.LocalMember(), &here), here.Total, nil
	}
	answers := askListeners(ctx, n, q, pageRequest[Q]{of, 1, rowsPerNode(page, size)})
	var sources []*source[Client]
	total := 0
	for i := range answers {
		if a := &answers[i]; a.Err == nil {
			total += a.Value.Total
			sources = append(sources, remainingRows(ctx, &n.Fanout, q, a.ID, of, clientRows(a.Member, &a.Value), clientRows, a.Member))
		}
	}
	less := func(a, b *Client) bool { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Node.ID, b.Node.ID)) < 0 }
	rows := pageOf(sources, less, page, size)
	return rows, total, withInterrupted(absent(answers), sources...)
}

func clientRows(m Member, x *clientsResponse) []Client {
	rows := make([]Client, len(x.Rows))
	for i := range x.Rows {
		rows[i] = Client{ClientState: x.Rows[i], Services: x.Services[i], Node: m}
	}
	return rows
}

// ClientDetails is a client with its subscriptions.
type ClientDetails struct {
	Client
	Keys []delivery.Listening
}

type clientResponse struct {
	Found bool                 `json:"found"`
	State delivery.ClientState `json:"state"`
	Keys  []delivery.Listening `json:"keys"`
	Total int                  `json:"total"`
}

// Client returns the client with the given ID on the given node, or on any node if node is "". IDs of polling
// clients are only unique per node. `missing` lists the nodes that did not respond. If the client is not found, it
// may be connected to one of them.
func (n *Nodes) Client(ctx context.Context, node, id string) (c ClientDetails, found bool, missing []MissingNode) {
	if delivery.IsPollClient(id) {
		n.ComparePolls(ctx)
	}
	if s, keys, ok := n.cfg.Ledger.ListeningsOfClient(id); ok && (node == "" || node == n.LocalMember().ID) {
		return ClientDetails{Client{ClientState: s, Node: n.LocalMember()}, keys}, true, nil
	}
	for _, m := range n.others() {
		if node != "" && node != m.ID {
			continue
		}
		a, err := AskOne(ctx, &n.Fanout, &n.client, m.ID, pageRequest[string]{id, 1, maxRows})
		if err != nil {
			missing = append(missing, MissingNode{m, fault.TextOf(err)})
		}
		if err != nil || !a.Found {
			continue
		}
		out := ClientDetails{Client{ClientState: a.State, Node: m}, a.Keys}
		for at := 2; len(out.Keys) < a.Total; at++ {
			more, err := AskOne(ctx, &n.Fanout, &n.client, m.ID, pageRequest[string]{id, at, maxRows})
			if err != nil {
				return out, true, []MissingNode{{m, fault.TextOf(err)}}
			}
			if len(more.Keys) == 0 {
				break
			}
			out.Keys = append(out.Keys, more.Keys...)
		}
		return out, true, nil
	}
	return ClientDetails{}, false, missing
}

func (n *Nodes) localClient(_ context.Context, q pageRequest[string]) (clientResponse, error) {
	s, keys, ok := n.cfg.Ledger.ListeningsOfClient(q.Of)
	from := min(max(q.Page-1, 0)*maxRows, len(keys))
	return clientResponse{ok, s, keys[from:min(from+maxRows, len(keys))], len(keys)}, nil
}

// SubscriptionsByIP returns the subscriptions of all clients at an IP address, and the nodes that did not respond.
func (n *Nodes) SubscriptionsByIP(ctx context.Context, ip string) (out []delivery.Listening, missing []MissingNode) {
	if n.SingleNode() {
		return n.cfg.Ledger.ListeningsOfIP(ip), nil
	}
	answers := askListeners(ctx, n, &n.subscriptionsByIP, pageRequest[string]{ip, 1, maxRows})
	for _, a := range answers {
		s := remainingRows(ctx, &n.Fanout, &n.subscriptionsByIP, a.ID, ip, a.Value, func(_ Member, rows *[]delivery.Listening) []delivery.Listening { return *rows }, a.Member)
		for x := s.first(); x != nil; x = s.first() {
			out = append(out, *x)
			s.rows = s.rows[1:]
		}
		missing = withInterrupted(missing, s)
	}
	return out, JoinMissing(absent(answers), missing)
}

func (n *Nodes) localSubscriptionsByIP(_ context.Context, q pageRequest[string]) ([]delivery.Listening, error) {
	all := n.cfg.Ledger.ListeningsOfIP(q.Of)
	from := min(max(q.Page-1, 0)*maxRows, len(all))
	return all[from:min(from+maxRows, len(all))], nil
}

// Summary counts clients and deliveries.
type Summary struct {
	delivery.Summary
	// Owing is the number of clients with pending service notifications.
	Owing int
}

// Summary returns the totals of all nodes and the nodes that did not respond.
func (n *Nodes) Summary(ctx context.Context) (all Summary, missing []MissingNode) {
	answers := askListeners(ctx, n, &n.summary, empty{})
	for i := range answers {
		x := &answers[i].Value
		all.GRPCClients += x.GRPCClients
		all.HTTPClients += x.HTTPClients
		all.Listenings += x.Listenings
		all.Behind += x.Behind
		all.Looping += x.Looping
		all.NeverAcked += x.NeverAcked
		all.Pushes += x.Pushes
		all.Acks += x.Acks
		all.Resent += x.Resent
		all.Owing += x.Owing
	}
	return all, absent(answers)
}

type renotifyRequest struct {
	Key config.Key `json:"key"`
	ID  string     `json:"id"`
}

// Renotify notifies the out-of-date listeners of k again, or only the client with the given ID if it isn't
// "". It returns how many were notified, and the nodes that did not respond.
func (n *Nodes) Renotify(ctx context.Context, k config.Key, id string) (notified int, missing []MissingNode) {
	answers := Ask(ctx, &n.Fanout, &n.renotify, renotifyRequest{k, id})
	for _, a := range answers {
		notified += a.Value
	}
	return notified, absent(answers)
}

// OfConfig returns all listeners of k, sorted by client ID, with out-of-date clients first, and the nodes that did
// not respond.
func (n *Nodes) OfConfig(ctx context.Context, k config.Key) ([]delivery.Listening, []MissingNode) {
	if n.SingleNode() {
		return n.cfg.Ledger.ListeningsOfConfig(k), nil
	}
	x := n.All(ctx, k, delivery.ListenerFilter{})
	rows := make([]delivery.Listening, len(x.Rows))
	for i := range x.Rows {
		rows[i] = x.Rows[i].Listening
	}
	return rows, x.Missing
}
