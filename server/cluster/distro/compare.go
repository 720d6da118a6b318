package distro

import (
	"context"
	"fmt"
	"hash/fnv"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/cluster/distro/distropb"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// buckets is the number of groups into which client IDs are hashed. Comparisons exchange one checksum per
// group.
const buckets = 256

// maxRounds is the maximum number of requests in one comparison. Each response has as many clients as fit
// into a message.
const maxRounds = 1000

// hashOf returns a hash of an id that is the same on all nodes.
func hashOf(id string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(id)) // never fails
	return mixBits(h.Sum64())
}

// mixBits returns a hash of x in which each bit depends on all bits of x.
func mixBits(x uint64) uint64 {
	x ^= x >> 33
	x *= 0xff51afd7ed558ccd
	x ^= x >> 33
	x *= 0xc4ceb9fe1a85ec53
	return x ^ x>>33
}

func bucketOf(hash uint64) uint32 { return uint32(hash % buckets) }

// sumsOf returns a checksum for each bucket of versions. The order of the versions does not matter.
func sumsOf(versions []naming.Version) []uint64 {
	sums := make([]uint64, buckets)
	for _, v := range versions {
		h := hashOf(v.ID)
		sums[bucketOf(h)] ^= mixBits(h + v.Revision*0x9e3779b97f4a7c15)
	}
	return sums
}

// compare compares this node's list of a run's clients with the list on peer. It fetches the clients that are
// missing or stale here, and returns how many it fetched. `node` and `incarnation` identify the run; incarnation 0
// means the latest known run.
func (s *Sync) compare(ctx context.Context, peer, node string, incarnation uint64) (fetched int, err error) {
	src := s.cfg.Source
	for range maxRounds {
		local, _ := src.ClientsOfRun(node, incarnation)
		out := new(distropb.Compared)
		ask := &distropb.Compare{Run: &distropb.Run{Node: node, Incarnation: incarnation}, Held: local.Incarnation, Sums: sumsOf(local.Versions)}
		if err := s.call(ctx, peer, methodCompare, ask, out); err != nil {
			return fetched, err
		}
		if !out.GetKnown() {
			return fetched, nil
		}
		now := out.GetIncarnation()
		revisions := make(map[string]uint64, len(local.Versions))
		if now == local.Incarnation {
			for _, v := range local.Versions {
				revisions[v.ID] = v.Revision
			}
		}
		if out.GetLeftMs() == 0 {
			src.MarkAlive(node, now, out.GetNewestRefMs())
		}
		listed := make([]naming.Version, 0, len(out.GetVersions()))
		var missing []string
		for _, v := range out.GetVersions() {
			listed = append(listed, naming.Version{ID: v.GetId(), Revision: v.GetRevision()})
			if revisions[v.GetId()] < v.GetRevision() {
				missing = append(missing, v.GetId())
			}
		}
		if err := s.fetch(ctx, peer, &distropb.Run{Node: node, Incarnation: now}, missing); err != nil {
			return fetched, err
		}
		fetched += len(missing)
		covered := make(map[uint32]bool, len(out.GetBuckets()))
		for _, b := range out.GetBuckets() {
			covered[b] = true
		}
		src.RemoveMissing(node, now, out.GetAsOf(), func(id string) bool { return covered[bucketOf(hashOf(id))] }, listed)
		if left := out.GetLeftMs(); left != 0 {
			src.MarkRunDown(node, now, naming.ReturnTime-time.Duration(left)*time.Millisecond)
		}
		if out.GetWhole() {
			src.MarkComplete(node, now, out.GetAsOf())
			return fetched, nil
		}
	}
	return fetched, fmt.Errorf("synchronization of the clients of node %[2]s from node %[1]s did not finish", peer, node)
}

// fetch requests clients of a run from another node, and merges them.
func (s *Sync) fetch(ctx context.Context, to string, run *distropb.Run, ids []string) error {
	skip := uint32(0)
	for len(ids) > 0 {
		out := new(distropb.Fetched)
		ask := &distropb.Fetch{Run: run, Ids: ids[:min(len(ids), maxFetched)], Skip: skip}
		if err := s.call(ctx, to, methodFetch, ask, out); err != nil {
			return err
		}
		done := int(out.GetDone())
		if done > len(ask.GetIds()) || done == 0 && out.GetParts() <= skip {
			return fmt.Errorf("unexpected empty response from node %s", to)
		}
		for _, b := range out.GetChunk().GetCopies() {
			if err := s.cfg.Source.Merge(b); err != nil {
				return err
			}
		}
		ids, skip = ids[done:], out.GetParts()
	}
	return nil
}

// maxFetched is the maximum number of clients in one request. It limits the size of the request, because an
// id may have several hundred bytes.
const maxFetched = 2000

// announceTimeout is how long a starting node waits for all nodes to respond to its announcement. Then it
// starts to load clients.
const announceTimeout = 500 * time.Millisecond

// announceRun announces the new run of this node to all other nodes. It must finish before load fetches
// clients from any node. Otherwise a node that still keeps clients of this node's previous run could return
// them, and other nodes would copy them again.
func (s *Sync) announceRun(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	var all sync.WaitGroup
	for _, peer := range s.cfg.Members.Alive() {
		all.Go(func() { _, _ = s.holders(ctx, peer) }) // a failure is ignored; load calls the node again
	}
	all.Wait()
}

// holders announces this node's run to peer. It returns the runs for which peer has clients.
func (s *Sync) holders(ctx context.Context, peer string) (*distropb.Holders, error) {
	out := new(distropb.Holders)
	return out, s.call(ctx, peer, methodHolders, &distropb.Holders{Runs: []*distropb.Run{s.run()}}, out)
}

// run returns the identity of this node's current run.
func (s *Sync) run() *distropb.Run {
	return &distropb.Run{Node: s.cfg.Members.Self(), Incarnation: s.cfg.Source.Incarnation()}
}

// load fetches all clients known to the other nodes. It returns once it has fetched everything from a node that has
// finished starting, when no other node is up, or after LoadTimeout. If all other nodes are still starting, each
// may know only some clients, so load fetches from all of them.
func (s *Sync) load(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.LoadTimeout)
	defer cancel()
	start := len(s.cfg.Source.CopiedRuns())
	s.announceRun(ctx)
	for {
		alive := s.cfg.Members.Alive()
		var err error
		starting := 0
		for _, peer := range alive {
			all, failed := s.loadFrom(ctx, peer)
			if failed != nil {
				err = failed
				continue
			}
			if starting++; all || starting == len(alive) {
				s.cfg.Log.Info("loaded client state from other nodes", "from", peer, "nodes", len(s.cfg.Source.CopiedRuns())-start)
				return
			}
		}
		if len(alive) == 0 && (s.cfg.OthersRun == nil || !s.cfg.OthersRun()) {
			return
		}
		if !pause(ctx, s.cfg.Retry/2) {
			s.cfg.Log.Warn("no other node returned client state, continuing without it", "err", err)
			return
		}
	}
}

// loadFrom fetches all clients that one node knows, including copies. It reports whether that node had
// finished its own load.
//
// It compares all runs twice. The first pass misses a client that meanwhile moves from an ended run to one that
// was already compared.
func (s *Sync) loadFrom(ctx context.Context, peer string) (all bool, err error) {
	all = true
	for range 2 {
		out, err := s.holders(ctx, peer)
		if err != nil {
			return false, err
		}
		all = all && !out.GetStarts()
		s.cfg.Source.NoteSilence(time.Duration(out.GetSilenceEndedMs()) * time.Millisecond)
		for _, run := range out.GetRuns() {
			if _, err := s.compare(ctx, peer, run.GetNode(), run.GetIncarnation()); err != nil {
				return false, err
			}
		}
	}
	return all, nil
}
