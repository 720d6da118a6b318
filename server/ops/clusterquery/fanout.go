// Package clusterquery answers queries about the whole cluster by combining what each node knows: its
// listeners, its clients and its own state.
//
// All nodes are asked concurrently, over the existing connections between nodes, with a timeout of two seconds.
// Each row of a result contains its node. Nodes that don't respond are always reported.
package clusterquery

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Peers sends requests to other nodes. Call returns an Unavailable fault if the node can't be reached.
type Peers interface {
	Call(ctx context.Context, to, method string, body []byte) ([]byte, error)
}

// Member identifies a node.
type Member struct {
	ID string `json:"id"`
	// Name is the node's HTTP address.
	Name string `json:"name"`
	// NodeName is the node's setting node-name, such as the name of its pod, or "".
	NodeName string `json:"nodeName,omitempty"`
	// SharesName is set if a member at another address has the same NodeName.
	SharesName bool `json:"-"`
}

// DisplayName returns what operators call the node: its node-name, or else its address. A name that several nodes have is
// followed by the address.
func (m Member) DisplayName() string {
	if m.SharesName {
		return m.NodeName + " (" + m.Name + ")"
	}
	return cmp.Or(m.NodeName, m.Name)
}

const (
	// responseTimeout is the timeout for a node's response.
	responseTimeout = 2 * time.Second
	// silentNodeTimeout is the timeout for a node that did not respond last time. It is short because pages are
	// refreshed about every second.
	silentNodeTimeout = 300 * time.Millisecond
	// maxConcurrentRequests is how many nodes are asked concurrently for one query.
	maxConcurrentRequests = 16
)

// Fanout sends requests to all nodes. The zero value knows only the local node.
type Fanout struct {
	// MinTimeout raises all shorter timeouts for responses. Only tests set it.
	MinTimeout time.Duration
	// Self returns this node. Others returns the other members to ask and must not block. Others is nil on a
	// standalone node.
	Self   func() Member
	Others func() []Member
	Peers  Peers

	mu sync.Mutex
	// silent has the timeouts for the nodes that timed out last time. It is 0 for those that aren't asked until they
	// answer a ping.
	silent map[string]time.Duration
}

// Question is a request that every node can answer. Local answers the request on this node, and must not
// block for long.
type Question[Q, A any] struct {
	Method string
	Local  func(ctx context.Context, q Q) (A, error)
}

// Handler handles a request from another node.
type Handler func(ctx context.Context, from string, body []byte) ([]byte, error)

// addHandler adds the Handler that answers q for other nodes.
func addHandler[Q, A any](handlers map[string]Handler, q *Question[Q, A]) {
	handlers[q.Method] = func(ctx context.Context, _ string, body []byte) ([]byte, error) {
		var in Q
		if err := json.Unmarshal(body, &in); err != nil {
			return nil, fault.Wrap(fault.Invalid, err, "invalid request from another node, which may run another version")
		}
		a, err := q.Local(ctx, in)
		if err != nil {
			return nil, err
		}
		return json.Marshal(a)
	}
}

// Answer is a node's answer or error.
type Answer[A any] struct {
	Member
	// Local is set for the answer of this node.
	Local bool
	Value A
	Err   error
}

// others returns the other nodes, sorted by name.
func (f *Fanout) others() []Member {
	if f.Others == nil {
		return nil
	}
	list := slices.Clone(f.Others())
	slices.SortFunc(list, func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.DisplayName(), b.DisplayName()), cmp.Compare(a.ID, b.ID))
	})
	return list
}

// NameOf returns the display name of a node, or its ID if the node is not a member.
func (f *Fanout) NameOf(id string) string { return f.MemberOf(id).DisplayName() }

// MemberOf returns the node with this ID. For a node that is not a member, the ID is used as the address.
func (f *Fanout) MemberOf(id string) Member {
	for _, m := range append(f.others(), f.self()) {
		if m.ID == id && m.Name != "" {
			return m
		}
	}
	return Member{ID: id, Name: id}
}

// SingleNode reports whether there are no other nodes.
func (f *Fanout) SingleNode() bool { return f.Others == nil || len(f.Others()) == 0 }

func (f *Fanout) self() Member {
	if f.Self == nil {
		return Member{}
	}
	return f.Self()
}

// Ask sends a request to all nodes. The first answer is from this node; the others are sorted by name. It takes
// at most two seconds.
func Ask[Q, A any](ctx context.Context, f *Fanout, q *Question[Q, A], in Q) []Answer[A] {
	return ask(ctx, f, q, in, f.timeoutFor)
}

// AskWithin is Ask with a custom timeout, which also applies to nodes that did not respond last time.
func AskWithin[Q, A any](ctx context.Context, f *Fanout, q *Question[Q, A], in Q, timeout time.Duration) []Answer[A] {
	return ask(ctx, f, q, in, func(string) time.Duration { return timeout })
}

// askExcept is Ask without the nodes that have just failed to respond. Their answers are errors.
func askExcept[Q, A any](ctx context.Context, f *Fanout, q *Question[Q, A], in Q, skipped []MissingNode) []Answer[A] {
	return ask(ctx, f, q, in, func(id string) time.Duration {
		if hasNode(skipped, id) {
			return 0
		}
		return f.timeoutFor(id)
	})
}

func ask[Q, A any](ctx context.Context, f *Fanout, q *Question[Q, A], in Q, timeout func(id string) time.Duration) []Answer[A] {
	others := f.others()
	out := make([]Answer[A], 1+len(others))
	out[0] = Answer[A]{Member: f.self(), Local: true}
	var all sync.WaitGroup
	if len(others) > 0 {
		body, err := json.Marshal(in)
		slots := make(chan struct{}, maxConcurrentRequests)
		for i, m := range others {
			a := &out[1+i]
			a.Member = m
			if a.Err = err; err != nil {
				continue
			}
			all.Go(func() {
				slots <- struct{}{} // can't block for long, because all requests have a timeout
				defer func() { <-slots }()
				a.Value, a.Err = call[A](ctx, f, m.ID, q.Method, body, timeout(m.ID))
			})
		}
	}
	out[0].Value, out[0].Err = q.Local(ctx, in)
	all.Wait()
	return out
}

// AskOne sends a request to the node with that ID, or answers it locally if id is "". It returns a NotFound
// fault if the node is not a member of the cluster, and an Unavailable fault if it doesn't respond.
func AskOne[Q, A any](ctx context.Context, f *Fanout, q *Question[Q, A], id string, in Q) (A, error) {
	return AskOneWithin(ctx, f, q, id, in, f.timeoutFor(id))
}

// AskOneWithin is AskOne with a custom timeout.
func AskOneWithin[Q, A any](ctx context.Context, f *Fanout, q *Question[Q, A], id string, in Q, timeout time.Duration) (A, error) {
	if id == "" || id == f.self().ID {
		return q.Local(ctx, in)
	}
	var none A
	if !slices.ContainsFunc(f.others(), func(m Member) bool { return m.ID == id }) {
		return none, fault.New(fault.NotFound, "node %s is not a member of this cluster", id)
	}
	body, err := json.Marshal(in)
	if err != nil {
		return none, err
	}
	return call[A](ctx, f, id, q.Method, body, timeout)
}

func call[A any](ctx context.Context, f *Fanout, id, method string, body []byte, timeout time.Duration) (a A, err error) {
	if timeout == 0 {
		return a, fault.New(fault.Unavailable, "request timed out")
	}
	wait, cancel := context.WithTimeout(ctx, max(timeout, f.MinTimeout))
	defer cancel()
	answer, err := f.Peers.Call(wait, id, method, body)
	if ctx.Err() == nil {
		f.recordResponse(id, wait.Err() == nil)
	}
	if err != nil {
		if wait.Err() != nil {
			err = fault.Wrap(fault.Unavailable, err, "request timed out")
		}
		return a, err
	}
	if err = json.Unmarshal(answer, &a); err != nil {
		return a, fault.Wrap(fault.Unavailable, err, "invalid response from the node, which may run another version")
	}
	return a, nil
}

func (f *Fanout) timeoutFor(id string) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	if timeout, isSilent := f.silent[id]; isSilent {
		return timeout
	}
	return responseTimeout
}

func (f *Fanout) recordResponse(id string, inTime bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if inTime {
		delete(f.silent, id)
		return
	}
	f.lowerTimeout(id, silentNodeTimeout)
}

// recordDelay deducts the time for which a node has not responded from the timeout of the next request.
func (f *Fanout) recordDelay(id string, waited time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lowerTimeout(id, responseTimeout-waited)
}

// lowerTimeout must be called with mu locked.
func (f *Fanout) lowerTimeout(id string, timeout time.Duration) {
	if f.silent == nil {
		f.silent = make(map[string]time.Duration)
	}
	if current, isSilent := f.silent[id]; !isSilent || timeout < current {
		f.silent[id] = timeout
	}
}

// recordPing stops requests from waiting for a node whose ping timed out.
func (f *Fanout) recordPing(id string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, isSilent := f.silent[id]; isSilent && err != nil {
		f.silent[id] = 0
	}
}

// empty is an empty request or response.
type empty struct{}
