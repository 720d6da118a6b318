package distro

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster/distro/distropb"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

func invalidMessage(err error) error {
	return fault.Wrap(fault.Invalid, err, "invalid message between nodes")
}

// handleSync merges changed clients of another node.
func (s *Sync) handleSync(_ context.Context, _ string, body []byte) ([]byte, error) {
	chunk := new(distropb.Chunk)
	if err := proto.Unmarshal(body, chunk); err != nil {
		return nil, invalidMessage(err)
	}
	for _, b := range chunk.GetCopies() {
		if err := s.cfg.Source.Merge(b); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// handleCompare returns the clients of a run that this node knows. The client IDs are hashed into buckets.
// Only buckets whose checksum differs from the caller's are returned.
func (s *Sync) handleCompare(_ context.Context, _ string, body []byte) ([]byte, error) {
	m := new(distropb.Compare)
	if err := proto.Unmarshal(body, m); err != nil {
		return nil, invalidMessage(err)
	}
	node := m.GetRun().GetNode()
	local, ok := s.cfg.Source.ClientsOfRun(node, m.GetRun().GetIncarnation())
	if !ok {
		return proto.Marshal(new(distropb.Compared))
	}
	out := &distropb.Compared{Known: true, Incarnation: local.Incarnation, AsOf: local.AsOf, Whole: true, NewestRefMs: local.NewestRefMs}
	if h, ok := s.copiedRun(node, local.Incarnation); ok && h.DownFor > 0 {
		out.LeftMs = cmp.Or((naming.ReturnTime - h.DownFor).Milliseconds(), -1)
	}
	remoteSums := m.GetSums()
	if len(remoteSums) != buckets || m.GetHeld() != local.Incarnation {
		remoteSums = make([]uint64, buckets)
	}
	localSums := sumsOf(local.Versions)
	byBucket := make(map[uint32][]naming.Version)
	for _, v := range local.Versions {
		if b := bucketOf(hashOf(v.ID)); localSums[b] != remoteSums[b] {
			byBucket[b] = append(byBucket[b], v)
		}
	}
	size := 0
	for b := range uint32(buckets) {
		if localSums[b] == remoteSums[b] {
			continue
		}
		for _, v := range byBucket[b] {
			size += len(v.ID) + 16
		}
		if size > s.cfg.MaxBytes && len(out.Buckets) > 0 {
			out.Whole = false
			break
		}
		out.Buckets = append(out.Buckets, b)
		for _, v := range byBucket[b] {
			out.Versions = append(out.Versions, &distropb.Version{Id: v.ID, Revision: v.Revision})
		}
	}
	return proto.Marshal(out)
}

func (s *Sync) copiedRun(node string, incarnation uint64) (naming.CopiedRun, bool) {
	for _, h := range s.cfg.Source.CopiedRuns() {
		if h.Node == node && h.Incarnation == incarnation {
			return h, true
		}
	}
	return naming.CopiedRun{}, false
}

// handleFetch returns the requested clients of a run, as many as fit into a message.
func (s *Sync) handleFetch(_ context.Context, _ string, body []byte) ([]byte, error) {
	m := new(distropb.Fetch)
	if err := proto.Unmarshal(body, m); err != nil {
		return nil, invalidMessage(err)
	}
	out := &distropb.Fetched{Chunk: new(distropb.Chunk)}
	size, skip := 0, int(m.GetSkip())
	for _, id := range m.GetIds() {
		parts := s.cfg.Source.Encode(m.GetRun().GetNode(), m.GetRun().GetIncarnation(), naming.ClientChange{ID: id}, s.cfg.MaxBytes)
		for n, b := range parts {
			if n < skip {
				continue
			}
			if size > 0 && size+len(b) > s.cfg.MaxBytes {
				out.Parts = uint32(n)
				return proto.Marshal(out)
			}
			out.Chunk.Copies = append(out.Chunk.Copies, b)
			size += len(b) + copyOverhead
		}
		skip = 0
		out.Done++
	}
	return proto.Marshal(out)
}

// handleHolders returns the runs for which this node has clients, including its own. Only a starting node sends
// this request. The request carries the sender's new run, which marks the sender's earlier runs as ended.
// Otherwise, the sender could get back clients that have since moved to another node and disconnected there.
func (s *Sync) handleHolders(_ context.Context, from string, body []byte) ([]byte, error) {
	m := new(distropb.Holders)
	if err := proto.Unmarshal(body, m); err != nil {
		return nil, invalidMessage(err)
	}
	for _, run := range m.GetRuns() {
		if run.GetNode() == from {
			s.cfg.Source.MarkAlive(from, run.GetIncarnation(), 0)
		}
	}
	out := &distropb.Holders{Starts: !s.loaded.Load(), SilenceEndedMs: max(s.cfg.Source.SinceSilence().Milliseconds(), 1)}
	// Clients move from ended runs to running ones. In this order, the sender finds one that moves while it loads.
	runs := s.cfg.Source.CopiedRuns()
	slices.SortFunc(runs, func(a, b naming.CopiedRun) int { return cmp.Compare(b.DownFor, a.DownFor) })
	for _, h := range runs {
		out.Runs = append(out.Runs, &distropb.Run{Node: h.Node, Incarnation: h.Incarnation})
	}
	out.Runs = append(out.Runs, s.run())
	return proto.Marshal(out)
}

// handleAsk handles a client request that another node forwarded.
func (s *Sync) handleAsk(_ context.Context, _ string, body []byte) ([]byte, error) {
	m := new(namingpb.Asked)
	if err := proto.Unmarshal(body, m); err != nil {
		return nil, invalidMessage(err)
	}
	return proto.Marshal(s.cfg.Clients.HandleForwarded(m))
}

var _ naming.Owners = (*Sync)(nil)

// Owner implements naming.Owners.
func (s *Sync) Owner(address string) string { return s.cfg.Members.Owner(address) }

// Others implements naming.Owners.
func (s *Sync) Others() []string {
	self := s.cfg.Members.Self()
	return slices.DeleteFunc(s.cfg.Members.Alive(), func(id string) bool { return id == self })
}

// muteDuration is how long client requests are not forwarded to a node that failed to respond. Other clients
// then don't have to wait for the timeout.
const muteDuration = time.Second

// Forward implements naming.Owners. After a call to a node fails, requests to that node return an Unavailable fault
// for muteDuration.
func (s *Sync) Forward(ctx context.Context, node string, q *namingpb.Asked) (*namingpb.Answered, error) {
	s.mu.Lock()
	muted := clock.Mono().Before(s.mutedUntil[node])
	s.mu.Unlock()
	if muted {
		return nil, fault.New(fault.Unavailable, "node %s did not respond recently", node)
	}
	out := new(namingpb.Answered)
	if err := s.call(ctx, node, methodAsk, q, out); err != nil {
		s.mu.Lock()
		s.mutedUntil[node] = clock.Mono().Add(muteDuration)
		s.mu.Unlock()
		return nil, err
	}
	return out, nil
}
