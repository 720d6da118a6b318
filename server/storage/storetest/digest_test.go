package storetest

import (
	"context"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/config"
)

func (n *node) snapshot() config.Snapshot {
	s := config.Snapshot{Revision: n.Revision()}
	n.Each(func(_ config.Key, it *config.Item) bool {
		s.Items = append(s.Items, it)
		return true
	})
	return s
}

// checkDigests checks that the history explains the way from each earlier digest, so that a crash at any time causes no gap.
func checkDigests(rt *rapid.T, n *node, earlier []config.Digest) {
	for _, d := range earlier {
		if follows, err := n.snapshot().FollowsFrom(context.Background(), d, n.Queries); !follows || err != nil {
			rt.Fatalf("the history doesn't explain the changes since revision %d, %v", d.Revision, err)
		}
		d.Contents++
		if follows, err := n.snapshot().FollowsFrom(context.Background(), d, n.Queries); follows || err != nil {
			rt.Fatalf("the history explains a wrong digest of revision %d, %v", d.Revision, err)
		}
	}
}
