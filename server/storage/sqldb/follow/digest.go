package follow

// After each load, a node checks that the history explains its memory, and from then on stores digests of it; see config.Digest.

import (
	"context"

	"github.com/nacre-server/nacre/server/domain/config"
)

// digests is what a node knows about the stored digest. Only the scanning goroutine uses it, and Run after that has ended.
type digests struct {
	// verified is the number of the last load that is explained, or was reported as a gap.
	verified int
	// refuted is a stored digest from which memory didn't follow. Later changes could hide that.
	refuted *config.Digest
	// stored is the revision of the last digest that this node has stored since it verified its memory.
	stored *uint64
}

// snapshot returns the configurations in memory, and the number of the load from which they come. ok is false while some
// rows are ahead of the others.
func (n *Node) snapshot() (s config.Snapshot, load int, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s.Revision = n.position.Revision
	n.cfg.Held.EachConfig(func(_ config.Key, it *config.Item) bool {
		s.Items = append(s.Items, it)
		return true
	})
	return s, n.loads, !n.isPartial
}

// isVerified reports whether memory comes from a load that has been verified.
func (n *Node) isVerified() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.digests.verified == n.loads
}

// verify compares memory with the stored digest, and records a gap if the history doesn't explain the difference. Call it
// after a scan, which adds the changes of Nacos to the history. If isNew is set, a difference is left to the other nodes,
// which may still have the replaced contents, and then record the edits.
func (n *Node) verify(ctx context.Context, isNew bool) error {
	db := n.db.Load()
	if db.IsReadOnly() {
		return nil // the scan has recorded nothing
	}
	stored, found, err := db.Digest(ctx)
	if err == nil {
		err = n.look(ctx)
	}
	s, load, ok := n.snapshot()
	if err != nil || !ok {
		return err
	}
	isExplained := !found
	if refuted := n.digests.refuted; found && (refuted == nil || *refuted != stored) {
		if isExplained, err = s.FollowsFrom(ctx, stored, *n.queries.Load()); err != nil {
			return err
		}
	}
	if !isExplained {
		if n.digests.refuted = &stored; isNew {
			return nil
		}
		if recorded, err := db.RecordUnexplained(ctx, stored, s.Digest()); !recorded {
			return err
		}
		n.cfg.Log.Warn("database was edited while no node was running; readers of the feed get a gap")
	}
	n.digests = digests{verified: load}
	return nil
}

// storeDigest stores the digest of memory, if that is verified and has changed. A failure only makes the next start read more history.
func (n *Node) storeDigest(ctx context.Context) {
	if last := n.digests.stored; last != nil && *last == n.at().Revision {
		return
	}
	s, load, ok := n.snapshot()
	if !ok || load != n.digests.verified {
		return
	}
	if err := n.db.Load().StoreDigest(ctx, s.Digest()); err != nil {
		n.cfg.Log.Debug("storing the digest failed, retrying", "error", err)
		return
	}
	n.digests.stored = &s.Revision
}
