package distro

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/cluster/distro/distropb"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// maxPending is the maximum number of clients that wait to be sent to one node. If there are more, the list
// is cleared, and the node gets them through its next comparison.
const maxPending = 100_000

// peer is another node that is up.
type peer struct {
	sync *Sync
	id   string
	ctx  context.Context
	stop context.CancelFunc
	wake chan struct{}
	// sendFailed is signaled when a send to the node fails. compareLoop then requests the node's clients from a
	// third node.
	sendFailed chan struct{}

	mu       sync.Mutex
	pending  map[string]string // clients to send to the node: the id, and the reason if the client was removed
	state    PeerState
	compared int // number of successful comparisons with the node
}

// PeerState is the state of replication between this node and another one.
type PeerState struct {
	Node string
	// Pending is the number of changed clients that have not been sent to the node yet.
	Pending int
	// Sent is when changes were last sent to the node. Compared is when a comparison with the node last
	// succeeded. The zero time means never.
	Sent, Compared time.Time
	// Repaired is the number of clients that were fetched because a comparison found a difference.
	Repaired int
	// Failure is the error of the last call to the node, or "" if that call succeeded.
	Failure string
}

func newPeer(ctx context.Context, s *Sync, id string) *peer {
	p := &peer{sync: s, id: id, wake: make(chan struct{}, 1), sendFailed: make(chan struct{}, 1), pending: make(map[string]string), state: PeerState{Node: id}}
	p.ctx, p.stop = context.WithCancel(ctx)
	return p
}

// States returns the state of replication with the nodes that are up, sorted by id.
func (s *Sync) States() (list []PeerState) {
	s.eachPeer(func(p *peer) {
		p.mu.Lock()
		x := p.state
		x.Pending = len(p.pending)
		p.mu.Unlock()
		list = append(list, x)
	})
	slices.SortFunc(list, func(a, b PeerState) int { return cmp.Compare(a.Node, b.Node) })
	return list
}

// enqueue queues changed clients for the node.
func (p *peer) enqueue(changed []naming.ClientChange) {
	if len(changed) == 0 {
		return
	}
	p.mu.Lock()
	for _, c := range changed {
		if _, queued := p.pending[c.ID]; !queued || c.Reason != "" {
			p.pending[c.ID] = c.Reason
		}
	}
	if len(p.pending) > maxPending {
		clear(p.pending)
	}
	p.mu.Unlock()
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *peer) takePending() []naming.ClientChange {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := make([]naming.ClientChange, 0, len(p.pending))
	for id, reason := range p.pending {
		list = append(list, naming.ClientChange{ID: id, Reason: reason})
	}
	clear(p.pending)
	return list
}

// sendLoop sends changed clients to the node until it is stopped. Only one message is in flight at a time.
func (p *peer) sendLoop() {
	for {
		select {
		case <-p.ctx.Done():
			return
		case <-p.wake:
		}
		if !pause(p.ctx, p.sync.cfg.Delay) { // changes within Delay are sent together
			return
		}
		changed := p.takePending()
		err := p.sendChanges(changed)
		if p.ctx.Err() != nil {
			return
		}
		p.recordResult(err, func(s *PeerState, now time.Time) { s.Sent = now })
		if err == nil {
			continue
		}
		p.enqueue(changed)
		select {
		case p.sendFailed <- struct{}{}:
		default:
		}
		if !pause(p.ctx, p.sync.cfg.Retry) {
			return
		}
	}
}

// sendChanges sends clients to the node, in messages of at most MaxBytes.
func (p *peer) sendChanges(changed []naming.ClientChange) error {
	s := p.sync
	chunk, size := new(distropb.Chunk), 0
	flush := func() error {
		if size == 0 {
			return nil
		}
		err := s.call(p.ctx, p.id, methodSync, chunk, nil)
		chunk, size = new(distropb.Chunk), 0
		return err
	}
	for _, c := range changed {
		for _, b := range s.cfg.Source.Encode(s.cfg.Members.Self(), s.cfg.Source.Incarnation(), c, s.cfg.MaxBytes) {
			if size > 0 && size+len(b) > s.cfg.MaxBytes {
				if err := flush(); err != nil {
					return err
				}
			}
			chunk.Copies = append(chunk.Copies, b)
			size += len(b) + copyOverhead
		}
	}
	return flush()
}

// copyOverhead is the overhead of a copy in a message, in bytes.
const copyOverhead = 8

// recordResult records the result of a call, and calls onSuccess if the call succeeded. It logs only the
// first of several consecutive failures, and the first success after a failure.
func (p *peer) recordResult(err error, onSuccess func(s *PeerState, now time.Time)) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	p.mu.Lock()
	before := p.state.Failure
	if p.state.Failure = text; err == nil {
		onSuccess(&p.state, clock.Mono())
	}
	p.mu.Unlock()
	switch log := p.sync.cfg.Log; {
	case before == "" && err != nil:
		log.Warn("client replication with node failed", "node", p.id, "err", err)
	case before != "" && err == nil:
		log.Info("client replication with node resumed", "node", p.id)
	}
}

// fallbackDelay is how long to wait for the node before its clients are also requested from a third node.
const fallbackDelay = 500 * time.Millisecond

// compareLoop compares the local copies of the peer's clients with the peer's own, immediately and then
// periodically, until the peer is stopped. While the peer is unreachable, it compares more often and also fetches
// the peer's clients from a third node, which may have more recent changes.
func (p *peer) compareLoop() {
	s := p.sync
	for {
		repaired := 0
		if p.failing() {
			repaired = p.compareElsewhere() // first, because the node may not respond
		}
		n, err := p.compare()
		repaired += n
		if p.ctx.Err() != nil {
			return
		}
		p.recordResult(err, func(x *PeerState, now time.Time) {
			x.Compared = now
			p.compared++
		})
		rest := s.cfg.CompareInterval
		if err != nil {
			repaired += p.compareElsewhere()
			rest = s.cfg.Retry
		}
		if repaired > 0 {
			p.mu.Lock()
			p.state.Repaired += repaired
			p.mu.Unlock()
		}
		next := time.NewTimer(rest)
		select {
		case <-p.ctx.Done():
		case <-next.C:
		case <-p.sendFailed:
		}
		next.Stop()
		if p.ctx.Err() != nil {
			return
		}
	}
}

// compare compares once with the node itself. If the node does not respond within fallbackDelay, or a send to
// it fails in the meantime, a third node is asked as well.
func (p *peer) compare() (repaired int, err error) {
	done := make(chan struct{})
	go func() { // compare waits for this goroutine
		defer close(done)
		repaired, err = p.sync.compare(p.ctx, p.id, p.id, 0)
	}()
	fallback := time.NewTimer(fallbackDelay)
	defer fallback.Stop()
	select {
	case <-done:
		return repaired, err
	case <-fallback.C:
	case <-p.sendFailed:
	}
	elsewhere := p.compareElsewhere()
	<-done
	return repaired + elsewhere, err
}

// failing reports whether the last call to the node failed.
func (p *peer) failing() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state.Failure != ""
}

// comparisonsWith returns the number of successful comparisons with a node. It returns 0 if the node is down
// or the last call to it failed.
func (s *Sync) comparisonsWith(node string) int {
	s.mu.Lock()
	p := s.peers[node]
	s.mu.Unlock()
	if p == nil {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.state.Failure != "" {
		return 0
	}
	return p.compared
}

// compareElsewhere fetches the clients of this peer's node from a third node.
func (p *peer) compareElsewhere() (repaired int) {
	s := p.sync
	for _, other := range s.cfg.Members.Alive() {
		if other == p.id || other == s.cfg.Members.Self() {
			continue
		}
		n, err := s.compare(p.ctx, other, p.id, 0)
		repaired += n
		if err == nil {
			break
		}
	}
	return repaired
}

// pause waits for d. It returns false if ctx ends first.
func pause(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}
