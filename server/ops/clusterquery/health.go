package clusterquery

import (
	"context"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

type healthQuestions struct {
	reports    Question[empty, *[]health.Report]
	visitors   Question[[]config.Key, [][]delivery.Visitor]
	departures Question[empty, []delivery.Departures]
	exchange   Question[health.Instance, *health.Exchange]
	delay      Question[string, rollout.Delay]
	// latest has the newest health reports of the services, and delays has the reasons why rollouts are late, by rollout
	// ID. Both are nil unless this node is the leader.
	latest atomic.Pointer[[]health.Report]
	delays atomic.Pointer[map[string]rollout.Delay]
}

func (h *healthQuestions) init(l *delivery.Ledger, apps *probe.Apps) {
	h.exchange.Method = "view/exchange"
	h.exchange.Local = func(_ context.Context, i health.Instance) (*health.Exchange, error) {
		if apps == nil {
			return nil, nil
		}
		return apps.LastExchange(&i), nil
	}
	h.delay.Method = "view/rollout-delay"
	h.delay.Local = func(_ context.Context, id string) (rollout.Delay, error) {
		if delays := h.delays.Load(); delays != nil {
			return (*delays)[id], nil
		}
		return "", nil
	}
	h.reports.Method = "view/health"
	h.reports.Local = func(context.Context, empty) (*[]health.Report, error) { return h.latest.Load(), nil }
	h.departures.Method = "view/departures"
	h.departures.Local = func(context.Context, empty) ([]delivery.Departures, error) { return l.Departures(), nil }
	h.visitors.Method = "view/visitors"
	h.visitors.Local = func(_ context.Context, keys []config.Key) ([][]delivery.Visitor, error) { return l.Visitors(keys), nil }
}

// SetHealth publishes the leader's reports. Other nodes pass nil.
func (n *Nodes) SetHealth(reports *[]health.Report) { n.health.latest.Store(reports) }

// Health returns the leader's reports, which must not be changed. There are none while no leader responds.
func (n *Nodes) Health(ctx context.Context) []health.Report {
	if own := n.health.latest.Load(); own != nil {
		return *own
	}
	for _, a := range Ask(ctx, &n.Fanout, &n.health.reports, empty{}) {
		if a.Value != nil {
			return *a.Value
		}
	}
	return nil
}

// SetRolloutDelays stores, by rollout ID, why the current step of a rollout takes longer than planned, so that other nodes can ask for it.
// A node that isn't the leader passes nil.
func (n *Nodes) SetRolloutDelays(delays *map[string]rollout.Delay) { n.health.delays.Store(delays) }

// RolloutDelay returns why the current step of a rollout takes longer than planned, or "" if no leader reports a reason.
func (n *Nodes) RolloutDelay(ctx context.Context, id string) rollout.Delay {
	if own := n.health.delays.Load(); own != nil {
		return (*own)[id]
	}
	for _, a := range Ask(ctx, &n.Fanout, &n.health.delay, id) {
		if a.Value != "" {
			return a.Value
		}
	}
	return ""
}

// LastExchange returns the last request of any node to the health endpoint of an instance, nil if there was none.
func (n *Nodes) LastExchange(ctx context.Context, i *health.Instance) (last *health.Exchange) {
	for _, a := range Ask(ctx, &n.Fanout, &n.health.exchange, *i) {
		if a.Value != nil && (last == nil || a.Value.AtMs > last.AtMs) {
			last = a.Value
		}
	}
	return last
}

// Visitors returns the visitors of configurations on the nodes that respond. The keys must differ.
func (n *Nodes) Visitors(ctx context.Context, keys []config.Key) map[config.Key]map[process.ID]health.Visits {
	all := make(map[config.Key]map[process.ID]health.Visits, len(keys))
	for _, k := range keys {
		all[k] = make(map[process.ID]health.Visits)
	}
	for _, a := range Ask(ctx, &n.Fanout, &n.health.visitors, keys) {
		for i, list := range a.Value[:min(len(a.Value), len(keys))] {
			for _, v := range list {
				all[keys[i]][v.ID] = all[keys[i]][v.ID].Merge(v.All())
			}
		}
	}
	return all
}

// Departures sums the departures on the nodes that respond. Only these configurations can have a Delivery with Lost.
func (n *Nodes) Departures(ctx context.Context) map[config.Key]int {
	all := make(map[config.Key]int)
	for _, a := range Ask(ctx, &n.Fanout, &n.health.departures, empty{}) {
		for _, d := range a.Value {
			all[d.Key] += d.Count
		}
	}
	return all
}
