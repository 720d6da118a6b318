package consensus

import (
	"sync"

	"github.com/nacre-server/nacre/server/base/journal"
)

// broadcaster notifies all waiting goroutines when notify is called. The zero value is ready to use.
type broadcaster struct {
	mu sync.Mutex
	ch chan struct{} // nil if there are no waiters
}

// wait returns a channel that the next call of notify closes. Call wait before reading the state that may
// change.
func (b *broadcaster) wait() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ch == nil {
		b.ch = make(chan struct{})
	}
	return b.ch
}

func (b *broadcaster) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ch != nil {
		close(b.ch)
		b.ch = nil
	}
}

// pendingGroups tracks the groups that this node has submitted to the cluster and not applied yet. A group is
// done when this node applies the log entry with the group's origin.
type pendingGroups struct {
	node string
	run  uint64

	mu   sync.Mutex
	seq  uint64
	open map[uint64]*pendingGroup
}

type pendingGroup struct {
	origin journal.Origin
	done   chan struct{} // closed when one of the fields below is set
	// `results` holds the results of the applied group. `void` is set if the entry was not applied because it was
	// logged in a different term than its origin specifies. `skipped` is set if the entry may be part of a received
	// snapshot, so its outcome is unknown.
	results       []journal.Result
	void, skipped bool
}

func newPendingGroups(node string, run uint64) *pendingGroups {
	return &pendingGroups{node: node, run: run, open: map[uint64]*pendingGroup{}}
}

// add starts tracking a group that is only valid in the given term.
func (w *pendingGroups) add(term uint64) *pendingGroup {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.seq++
	g := &pendingGroup{origin: journal.Origin{Node: w.node, Run: w.run, Seq: w.seq, Term: term}, done: make(chan struct{})}
	w.open[w.seq] = g
	return g
}

// drop stops tracking g.
func (w *pendingGroups) drop(g *pendingGroup) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.open, g.origin.Seq)
}

func (w *pendingGroups) arrived(o journal.Origin, results []journal.Result, void bool) {
	if o.Node != w.node || o.Run != w.run {
		return
	}
	w.mu.Lock()
	g := w.open[o.Seq]
	delete(w.open, o.Seq)
	w.mu.Unlock()
	if g != nil {
		g.results, g.void = results, void
		close(g.done)
	}
}

// skipped marks all pending groups as skipped, because their outcome can no longer be determined.
func (w *pendingGroups) skipped() {
	w.mu.Lock()
	open := w.open
	w.open = map[uint64]*pendingGroup{}
	w.mu.Unlock()
	for _, g := range open {
		g.skipped = true
		close(g.done)
	}
}
