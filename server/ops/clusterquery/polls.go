package clusterquery

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

// idleSendersWait is how long ComparePolls waits for a node. The query that follows waits that much less for it.
const idleSendersWait = 500 * time.Millisecond

type pollQuestions struct {
	idle    Question[empty, []uint64]
	records Question[[]uint64, []delivery.PollRecord]
	// verdicts is asked with the verdicts by the ID of their node.
	verdicts Question[map[string][]delivery.Verdict, empty]
}

func (n *Nodes) newPollQuestions() (q pollQuestions) {
	l := n.cfg.Ledger
	q.idle.Method = "view/idle-polls"
	q.idle.Local = func(context.Context, empty) ([]uint64, error) { return l.IdleSenders(), nil }
	q.records.Method = "view/poll-records"
	q.records.Local = func(_ context.Context, senders []uint64) ([]delivery.PollRecord, error) {
		return l.PollRecords(senders), nil
	}
	q.verdicts.Method = "view/poll-verdicts"
	q.verdicts.Local = func(_ context.Context, verdicts map[string][]delivery.Verdict) (empty, error) {
		l.ApplyVerdicts(verdicts[n.self().ID])
		return empty{}, nil
	}
	return q
}

// ComparePolls makes a process whose polls have reached several nodes count only on the node of its newest poll. Every
// count of listeners begins with it. It asks the nodes once, and up to twice more if a client is between two polls.
// Nodes that don't respond keep counting all their clients.
func (n *Nodes) ComparePolls(ctx context.Context) {
	if n.SingleNode() {
		return
	}
	idle := n.askIdleSenders(ctx)
	var senders []uint64
	for _, a := range idle {
		senders = append(senders, a.Value...)
	}
	if len(senders) == 0 {
		return
	}
	slices.Sort(senders)
	began := clock.Mono()
	answers := askExcept(ctx, &n.Fanout, &n.polls.records, slices.Compact(senders), absent(idle))
	skew := clock.Mono().Sub(began)
	records := make([][]delivery.PollRecord, len(answers))
	for i, a := range answers {
		records[i] = a.Value
	}
	verdicts := make(map[string][]delivery.Verdict)
	for i, list := range delivery.CompareRecords(records, skew) {
		if len(list) > 0 {
			verdicts[answers[i].ID] = list
		}
	}
	if len(verdicts) > 0 {
		askExcept(ctx, &n.Fanout, &n.polls.verdicts, verdicts, absent(answers))
	}
}

// askIdleSenders skips the nodes that did not respond last time.
func (n *Nodes) askIdleSenders(ctx context.Context) []Answer[[]uint64] {
	// Not a timeout: a node that misses one counts as silent.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	timer := time.AfterFunc(max(idleSendersWait, n.MinTimeout), cancel)
	answers := ask(ctx, &n.Fanout, &n.polls.idle, empty{}, func(id string) time.Duration {
		if n.timeoutFor(id) < responseTimeout {
			return 0
		}
		return responseTimeout
	})
	if !timer.Stop() {
		for _, m := range absent(answers) {
			n.recordDelay(m.ID, idleSendersWait)
		}
	}
	return answers
}

// askListeners is Ask for a question whose answers count or list listeners.
func askListeners[Q, A any](ctx context.Context, n *Nodes, q *Question[Q, A], in Q) []Answer[A] {
	n.ComparePolls(ctx)
	return Ask(ctx, &n.Fanout, q, in)
}
