package clusterquery

import (
	"context"
	"encoding/binary"
	"hash/fnv"

	"github.com/nacre-server/nacre/server/domain/config"
)

// keyHashSize is the size of a hashed key. Nodes send hashes because they can have listeners for hundreds of
// thousands of configurations.
const keyHashSize = 8

// Listened returns a function that reports whether a configuration has a listener on any node. It also returns the
// nodes that did not respond. If behindOnly is true, only out-of-date listeners count. The function is safe for
// concurrent use and doesn't reflect later changes.
func (n *Nodes) Listened(ctx context.Context, behindOnly bool) (func(config.Key) bool, []MissingNode) {
	answers := askListeners(ctx, n, &n.listened, behindOnly)
	hashes := make(map[uint64]bool, len(answers[0].Value)/keyHashSize)
	for _, a := range answers {
		for rest := a.Value; len(rest) >= keyHashSize; rest = rest[keyHashSize:] {
			hashes[binary.BigEndian.Uint64(rest)] = true
		}
	}
	return func(k config.Key) bool { return hashes[hashKey(k)] }, absent(answers)
}

func (n *Nodes) localListened(_ context.Context, behindOnly bool) ([]byte, error) {
	keys := n.cfg.Ledger.ListenedKeys(behindOnly)
	out := make([]byte, 0, keyHashSize*len(keys))
	for _, k := range keys {
		out = binary.BigEndian.AppendUint64(out, hashKey(k))
	}
	return out, nil
}

// hashKey is part of the protocol between nodes, so it must not change.
func hashKey(k config.Key) uint64 {
	h := fnv.New64a()
	for _, name := range [...]string{k.Namespace, k.Group, k.DataID} {
		_, _ = h.Write([]byte(name)) // never fails
		_, _ = h.Write([]byte{0})
	}
	return h.Sum64()
}
