package consensus

import (
	"errors"
	"hash/crc32"
	"sort"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/fault"
)

// keyDiverged is the key under which the log store keeps the reason why this node has diverged, so that the state survives
// a restart.
var keyDiverged = []byte("nacre/diverged")

// MarkDiverged takes a node out of the replication because its data differs from that of its cluster. The node keeps
// its data, and stays out across restarts until RecoverSingle is called.
func (n *Node) MarkDiverged(reason string) {
	if !n.diverged.CompareAndSwap(nil, &reason) {
		return
	}
	n.cfg.Logger.Error("node has diverged from its cluster, not serving", "why", fault.TextOf(n.Diverged()))
	if n.raft.Load() != nil {
		n.net.stream.closeAll()
	}
	if err := n.log.Set(keyDiverged, []byte(reason)); err != nil {
		n.cfg.Logger.Warn("storing that the node has diverged failed", "error", err)
	}
}

// Diverged returns an Unavailable fault if the node has diverged from its cluster.
func (n *Node) Diverged() error {
	reason := n.diverged.Load()
	if reason == nil {
		return nil
	}
	return fault.New(fault.Unavailable, "this node has diverged from its cluster: %s; it keeps its data, see Snapshots and clones in the runbooks", *reason)
}

// position is the place of an entry in a log.
type position struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
}

// isAfter reports whether a log that ends at p is more up to date than one that ends at other.
func (p position) isAfter(other position) bool {
	return p.Term > other.Term || p.Term == other.Term && p.Index > other.Index
}

// lastPosition returns the index and term of this node's last raft entry, even if the entry now exists only in a snapshot.
func (n *Node) lastPosition() (last position) {
	if m := n.snaps.mark(); m != nil {
		last = position{m.Index, m.Term}
	}
	if entry := n.log.entryID(n.log.tail.Load().last); entry != nil && entry.Index > last.Index {
		return entry.position
	}
	return last
}

// entryID identifies a log entry by its position, creation time and checksum. Raft relies on index and term alone, but if
// most nodes are restored from old copies of their disks, they reuse the same index and term for different entries.
type entryID struct {
	position
	AppendedNs int64  `json:"appended"` // by the clock of the leader that created the entry
	Sum        uint32 `json:"sum"`
}

// entryID returns the ID of the entry at an index, or nil if the log doesn't have it.
func (s *logStore) entryID(index uint64) *entryID {
	var l raft.Log
	if s.GetLog(index, &l) != nil {
		return nil
	}
	id := &entryID{position: position{l.Index, l.Term}, Sum: crc32.Checksum(l.Data, castagnoli)}
	if !l.AppendedAt.IsZero() {
		id.AppendedNs = l.AppendedAt.UnixNano()
	}
	return id
}

// logView gives access to the entries of a raft log whose indexes are between `first` and `last`, inclusive.
type logView struct {
	first, last uint64
	entryID     func(index uint64) *entryID
}

func (s *logStore) view() logView {
	t := s.tail.Load()
	return logView{t.first, t.last, s.entryID}
}

// lastUpTo returns the last entry whose index and term don't exceed those of `limit`, or nil if there is none.
func (v logView) lastUpTo(limit position) *entryID {
	last := min(v.last, limit.Index)
	if last < v.first {
		return nil
	}
	if entry := v.entryID(last); entry == nil || entry.Term <= limit.Term {
		return entry
	}
	within := sort.Search(int(last-v.first), func(i int) bool {
		entry := v.entryID(v.first + uint64(i))
		return entry != nil && entry.Term > limit.Term
	})
	return v.entryID(v.first + uint64(within) - 1)
}

var errNotCompared = errors.New("the logs have no position in common")

// compareLogs returns the index of the last position (index and term) that two raft logs have in common, and whether the logs have
// forked. They have forked if their entries at that position differ, or if both nodes have applied entries after it.
//
// `theirs` returns the other log's last entry up to a position. bothApplied is the lower of the two nodes' applied indexes.
func compareLogs(own logView, theirs func(limit position) (*entryID, error), bothApplied uint64) (common uint64, forked bool, err error) {
	for mine := own.entryID(own.last); mine != nil; {
		other, err := theirs(mine.position)
		if err != nil {
			return 0, false, err
		}
		if other == nil {
			break
		}
		mine = own.lastUpTo(other.position)
		if mine != nil && mine.position == other.position {
			return mine.Index, *mine != *other || bothApplied > mine.Index, nil
		}
	}
	return 0, false, errNotCompared
}

// appliedInLog returns the index of the last applied entry, or the log's last index if that is lower. The log can end
// earlier after this node has installed a snapshot from the leader.
func (n *Node) appliedInLog() uint64 { return min(n.AppliedIndex(), n.log.tail.Load().last) }
