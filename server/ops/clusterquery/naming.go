package clusterquery

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
)

// Subscriber is a subscriber of a service and the node that it is connected to.
type Subscriber struct {
	naming.Subscriber
	Node Member
}

// Subscribers returns the subscribers of a service on all nodes, sorted by client ID, and the nodes that did
// not respond. It asks all nodes, because they replicate only instances, not subscriptions.
func (n *Nodes) Subscribers(ctx context.Context, k naming.Key) (list []Subscriber, missing []MissingNode) {
	answers := Ask(ctx, &n.Fanout, &n.subscribers, pageRequest[naming.Key]{k, 1, maxRows})
	var sources []*source[Subscriber]
	for i := range answers {
		if a := &answers[i]; a.Err == nil {
			sources = append(sources, remainingRows(ctx, &n.Fanout, &n.subscribers, a.ID, k, subscriberRows(a.Member, &a.Value), subscriberRows, a.Member))
		}
	}
	list = pageOf(sources, func(a, b *Subscriber) bool {
		return cmp.Or(cmp.Compare(a.Client.ID, b.Client.ID), cmp.Compare(a.Node.ID, b.Node.ID)) < 0
	}, 1, unlimitedPage)
	return list, withInterrupted(absent(answers), sources...)
}

func subscriberRows(m Member, list *[]naming.Subscriber) []Subscriber {
	rows := make([]Subscriber, len(*list))
	for i, s := range *list {
		rows[i] = Subscriber{s, m}
	}
	return rows
}

func (n *Nodes) localSubscribers(_ context.Context, q pageRequest[naming.Key]) ([]naming.Subscriber, error) {
	all := n.cfg.Naming.Queries.Subscribers(q.Of)
	from := min(max(q.Page-1, 0)*maxRows, len(all))
	return all[from:min(from+maxRows, len(all))], nil
}

// CountSubscribers adds the subscribers on other nodes to the given summaries. It returns the nodes that did
// not respond.
func (n *Nodes) CountSubscribers(ctx context.Context, list ...*naming.Summary) []MissingNode {
	if n.SingleNode() || len(list) == 0 {
		return nil
	}
	keys := make([]naming.Key, len(list))
	for i, s := range list {
		keys[i] = s.Key
	}
	answers := Ask(ctx, &n.Fanout, &n.subscriberCounts, keys)
	for _, a := range answers {
		if a.Err != nil || a.Local || len(a.Value) != len(list) {
			continue
		}
		for i, count := range a.Value {
			list[i].Subscribers += count
		}
	}
	return absent(answers)
}

func (n *Nodes) localSubscriberCounts(_ context.Context, keys []naming.Key) ([]int, error) {
	out := make([]int, len(keys))
	for i, k := range keys {
		s, _ := n.cfg.Naming.Queries.Summary(k) // a missing service has no subscribers
		out[i] = s.Subscribers
	}
	return out, nil
}

type instancesRequest struct {
	Key naming.Key          `json:"key"`
	Of  []naming.InstanceID `json:"of"`
}

// instanceDiagnostics holds the details of an instance that nodes don't replicate. They exist only on the node that
// probes the instance or receives its heartbeats.
type instanceDiagnostics struct {
	Probes     []naming.HistoryEntry `json:"probes"`
	LastBeatMs int64                 `json:"lastBeatMs"`
}

// DiagnoseInstances returns the diagnostics of the given instances of a service, in the same order. They
// include probe results and heartbeats from other nodes.
func (n *Nodes) DiagnoseInstances(ctx context.Context, k naming.Key, ids ...naming.InstanceID) []naming.Diagnosis {
	out := make([]naming.Diagnosis, len(ids))
	for i, id := range ids {
		out[i] = n.cfg.Naming.Queries.Diagnose(k, id)
	}
	if n.SingleNode() || len(ids) == 0 {
		return out
	}
	for i := range out {
		out[i].Notes = slices.Clone(out[i].Notes)
	}
	for _, a := range Ask(ctx, &n.Fanout, &n.instanceDiagnostics, instancesRequest{k, ids}) {
		if a.Err != nil || a.Local || len(a.Value) != len(ids) {
			continue
		}
		for i, h := range a.Value {
			out[i].Notes = append(out[i].Notes, h.Probes...)
			out[i].LastBeatMs = max(out[i].LastBeatMs, h.LastBeatMs)
		}
	}
	for i := range out {
		slices.SortStableFunc(out[i].Notes, func(a, b naming.HistoryEntry) int { return cmp.Compare(a.AtMs, b.AtMs) })
	}
	return out
}

func (n *Nodes) localDiagnostics(_ context.Context, q instancesRequest) ([]instanceDiagnostics, error) {
	out := make([]instanceDiagnostics, len(q.Of))
	for i, id := range q.Of {
		w := n.cfg.Naming.Queries.Diagnose(q.Key, id)
		out[i] = instanceDiagnostics{slices.DeleteFunc(slices.Clone(w.Notes), func(x naming.HistoryEntry) bool { return x.What != naming.Probed }), w.LastBeatMs}
	}
	return out, nil
}

// ownedClient is a client's state on the node that owns it.
type ownedClient struct {
	Found bool               `json:"found"`
	State naming.ClientState `json:"state"`
}

// ServicesOf returns a client with everything that it has registered and subscribed to, wherever it is
// connected. It asks the node that owns the client, because nodes don't replicate subscriptions. It returns
// false if the client doesn't exist. If no node has reported the client, it also returns the nodes that did not respond.
func (n *Nodes) ServicesOf(ctx context.Context, id string) (_ naming.ClientState, found bool, missing []MissingNode) {
	c, ok := n.cfg.Naming.Queries.ClientOf(id)
	if n.SingleNode() || ok && (c.Node == n.LocalMember().ID || c.Kind == naming.PersistentClient) {
		return c, ok, nil
	}
	answers := Ask(ctx, &n.Fanout, &n.ownedClient, id)
	for _, a := range answers {
		if a.Err == nil && !a.Local && a.Value.Found {
			return a.Value.State, true, nil
		}
	}
	return c, ok, absent(answers)
}

func (n *Nodes) localOwnedClient(_ context.Context, id string) (ownedClient, error) {
	c, ok := n.cfg.Naming.Queries.ClientOf(id)
	if !ok || c.Node != n.LocalMember().ID {
		return ownedClient{}, nil
	}
	return ownedClient{true, c}, nil
}

// Remembered returns the instances from before its restart that a node still lists to consumers.
func (n *Nodes) Remembered(ctx context.Context, nodeID string) ([]naming.ServiceInstances, error) {
	return AskOne(ctx, &n.Fanout, &n.remembered, nodeID, empty{})
}

func (n *Nodes) localRemembered(context.Context, empty) ([]naming.ServiceInstances, error) {
	return n.cfg.Naming.Remembered(), nil
}
