package clusterquery

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/recent"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// Effects is the state of the clients and services that use some configurations.
type Effects struct {
	// Deliveries has an entry for each configuration.
	Deliveries map[config.Key]*Delivery
	// Reports and Passes are the leader's, and Judged is false if no leader has responded.
	Reports map[naming.Key]*health.Report
	Passes  map[naming.Key]Pass
	Judged  bool
}

// Pass says that some instances of a service have passed their health checks, the last of them at AtMs.
type Pass struct {
	Service   naming.Key
	Instances int
	AtMs      int64
	notedMs   int64
}

const (
	// passKept is longer than the time between two examinations of a service.
	passKept = time.Minute
	// queryLag is how old the data behind the result of a Prometheus query is assumed to be.
	queryLag = time.Minute
)

type passes struct {
	mu   sync.Mutex
	last recent.Map[naming.Key, Pass]
}

// NoteChecks remembers the answers of instances of one service, which the leader has just asked.
func (n *Nodes) NoteChecks(list []*health.Instance) {
	if len(list) == 0 {
		return
	}
	p := Pass{Service: list[0].Service, notedMs: clock.Millis(n.cfg.Clock)}
	for _, i := range list {
		if !i.Checks.Passed() || i.Checks.IsDown() {
			continue
		}
		atMs := p.notedMs - queryLag.Milliseconds()
		if i.Checks.Endpoint == health.Up && i.Last != nil {
			atMs = i.Last.AtMs
		}
		if p.Instances == 0 || atMs < p.AtMs {
			p.AtMs = atMs
		}
		p.Instances++
	}
	n.passes.mu.Lock()
	defer n.passes.mu.Unlock()
	recent.Put(&n.passes.last, p.Service, p)
}

type effectsRequest struct {
	Keys []config.Key
	// List asks for each subscription, and for nothing else.
	List bool
	// AllPasses asks which instances pass their health checks in all services, rather than only in the services that use Keys.
	AllPasses bool `json:",omitzero"`
	// Audiences has lists of file versions, such as the files of one change. For each list, the node counts the distinct
	// clients that it serves any of these versions.
	Audiences [][]delivery.FileVersion `json:",omitzero"`
	// Revision is the last revision on the requesting node.
	Revision uint64
}

type effectsAnswer struct {
	Rolls     []delivery.Roll
	Leads     bool                `json:",omitzero"`
	Reports   []health.Report     `json:",omitzero"`
	Passes    []Pass              `json:",omitzero"`
	Audiences []delivery.Audience `json:",omitzero"`
}

// Effects asks all nodes once after ComparePolls, and a second time if any of the configurations has lost clients. The keys must differ.
func (n *Nodes) Effects(ctx context.Context, keys []config.Key) Effects {
	out := Effects{Deliveries: make(map[config.Key]*Delivery, len(keys)), Reports: make(map[naming.Key]*health.Report), Passes: make(map[naming.Key]Pass)}
	if len(keys) > 0 {
		n.ComparePolls(ctx)
	}
	for part := range slices.Chunk(keys, maxRows) {
		n.addEffects(ctx, &out, effectsRequest{Keys: part})
	}
	return out
}

// Passed returns the services with instances that pass their health checks. Only the leader runs the checks, so the result is empty if no
// leader responds.
func (n *Nodes) Passed(ctx context.Context) map[naming.Key]bool {
	passed := make(map[naming.Key]bool)
	for _, a := range Ask(ctx, &n.Fanout, &n.effects, effectsRequest{AllPasses: true}) {
		for _, p := range a.Value.Passes {
			passed[p.Service] = true
		}
	}
	return passed
}

// Audiences counts, for each list of file versions, the clients in the cluster that are served any version in the list. A
// client that subscribes to several of the files counts once. The result is nil if any node doesn't send its counts.
func (n *Nodes) Audiences(ctx context.Context, lists [][]delivery.FileVersion) []delivery.Audience {
	if len(lists) == 0 {
		return nil
	}
	sums := make([]delivery.Audience, len(lists))
	for _, a := range askListeners(ctx, n, &n.effects, effectsRequest{Audiences: lists}) {
		if len(a.Value.Audiences) != len(lists) {
			return nil
		}
		for i, own := range a.Value.Audiences {
			sums[i].Clients += own.Clients
			sums[i].Received += own.Received
			sums[i].OnCanary += own.OnCanary
		}
	}
	return sums
}

func (n *Nodes) addEffects(ctx context.Context, out *Effects, q effectsRequest) {
	if n.cfg.Revision != nil {
		q.Revision = n.cfg.Revision()
	}
	answers := Ask(ctx, &n.Fanout, &n.effects, q)
	for _, a := range answers {
		out.Judged = out.Judged || a.Value.Leads
		for i := range a.Value.Reports {
			out.Reports[a.Value.Reports[i].Service] = &a.Value.Reports[i]
		}
		for _, p := range a.Value.Passes {
			out.Passes[p.Service] = p
		}
	}
	second := effectsRequest{List: true, Revision: q.Revision}
	rolls := make([][]Answer[rollAnswer], len(q.Keys))
	for i, k := range q.Keys {
		rolls[i] = rollsAt(answers, i)
		if slices.ContainsFunc(rolls[i], hasDepartures) {
			second.Keys = append(second.Keys, k)
		}
	}
	var lists []Answer[effectsAnswer]
	if second.Keys != nil {
		lists = Ask(ctx, &n.Fanout, &n.effects, second)
	}
	for i, k := range q.Keys {
		d := n.deliveryOf(rolls[i], func() []Answer[rollAnswer] { return rollsAt(lists, slices.Index(second.Keys, k)) })
		out.Deliveries[k] = &d
	}
}

func hasDepartures(a Answer[rollAnswer]) bool {
	return len(a.Value.Departed)+len(a.Value.DepartedEarlier) > 0
}

// rollsAt returns the answers about one of the configurations.
func rollsAt(answers []Answer[effectsAnswer], i int) []Answer[rollAnswer] {
	rolls := make([]Answer[rollAnswer], len(answers))
	for n, a := range answers {
		rolls[n] = Answer[rollAnswer]{Member: a.Member, Err: a.Err}
		if i < len(a.Value.Rolls) {
			rolls[n].Value.Roll = a.Value.Rolls[i]
		}
	}
	return rolls
}

func (n *Nodes) localEffects(ctx context.Context, q effectsRequest) (a effectsAnswer, _ error) {
	if len(q.Keys) > maxRows {
		return a, fault.New(fault.Invalid, "%d configurations requested at once, the limit is %d", len(q.Keys), maxRows)
	}
	if err := n.catchUp(ctx, q.Revision); err != nil {
		return a, err
	}
	a.Rolls = make([]delivery.Roll, 0, len(q.Keys))
	for _, k := range q.Keys {
		a.Rolls = append(a.Rolls, n.cfg.Ledger.Roll(delivery.RollCall{Key: k, List: q.List}))
	}
	for _, versions := range q.Audiences {
		a.Audiences = append(a.Audiences, n.cfg.Ledger.Audience(versions))
	}
	reports := n.health.latest.Load()
	if q.List || reports == nil || n.cfg.Users == nil {
		return a, nil
	}
	a.Leads = true
	services := make(map[naming.Key]bool)
	for _, k := range q.Keys {
		for _, service := range n.cfg.Users(k) {
			services[service] = true
		}
	}
	for _, r := range *reports {
		if services[r.Service] {
			a.Reports = append(a.Reports, r)
		}
	}
	oldestMs := clock.Millis(n.cfg.Clock) - passKept.Milliseconds()
	n.passes.mu.Lock()
	defer n.passes.mu.Unlock()
	if q.AllPasses {
		for service := range recent.All(&n.passes.last) {
			services[service] = true
		}
	}
	for service := range services {
		if p := recent.Get(&n.passes.last, service); p.Instances > 0 && p.notedMs >= oldestMs {
			a.Passes = append(a.Passes, p)
		}
	}
	return a, nil
}
