package clusterquery

import (
	"context"

	"github.com/nacre-server/nacre/server/ops/readers"
)

func (n *Nodes) readsQuestion() *Question[readers.Filter, []readers.Unsaved] {
	return &Question[readers.Filter, []readers.Unsaved]{"view/reads", func(_ context.Context, f readers.Filter) ([]readers.Unsaved, error) {
		return n.cfg.Reads.Unsaved(f), nil
	}}
}

// UnsavedReads returns the reads that the timeline may still lack, and the nodes that did not respond.
func (n *Nodes) UnsavedReads(ctx context.Context, f readers.Filter) (all []readers.Unsaved, _ []MissingNode) {
	answers := Ask(ctx, &n.Fanout, n.readsQuestion(), f)
	for _, a := range answers {
		all = append(all, a.Value...)
	}
	return all, absent(answers)
}
