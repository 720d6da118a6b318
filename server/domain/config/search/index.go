// Package search finds configurations by name, attributes, content, and the keys in their content.
//
// An Index stores the sorted names and, once it has been used, a small signature of each configuration. A search
// reads the contents from config.State, after the signatures and the other conditions have narrowed them down.
// Results are always up to date, and a publish only records its key.
package search

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Source is the data that an Index searches: Get and Each of config.State.
type Source struct {
	Get  func(config.Key) *config.Item
	Each func(f func(config.Key, *config.Item) bool)
}

// Index finds configurations. It is safe for concurrent use.
type Index struct {
	source     Source
	turns      chan struct{}
	waiting    atomic.Int64
	orders     [orderCount]ordering
	prefilter  prefilter
	generation atomic.Uint64
}

// New returns an index of source. The first search in each order reads and sorts all configurations.
func New(source Source) *Index {
	x := &Index{source: source, turns: make(chan struct{}, maxAtOnce)}
	for by := range x.orders {
		x.orders[by].by, x.orders[by].source = Order(by), &x.source
	}
	x.prefilter.source, x.prefilter.wanted = &x.source, make(chan struct{}, 1)
	return x
}

// prepareDelay is how long Run waits after startup before it sorts the configurations. Until then, reconnecting
// clients need the CPU.
const prepareDelay = 10 * time.Second

// Run sorts the configurations in the background, so that the first list request after startup doesn't have to. It
// also computes the signatures that searches request, until ctx ends. Without Run, searches read all contents.
func (x *Index) Run(ctx context.Context) error {
	t := time.NewTimer(prepareDelay)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-t.C:
			x.orders[ByGroup].sorted()
		case <-x.prefilter.wanted:
			x.orders[ByGroup].sorted()
			x.orders[ByApp].sorted()
			x.prefilter.refresh(ctx)
		}
	}
}

// Prepare makes Run sort the configurations and compute their signatures, unless it has done so already. Call it when
// a search is likely to follow. It does not block.
func (x *Index) Prepare() { x.prefilter.prepare() }

// Changed records that a configuration was created, changed or deleted. It is used as config.Options.Stored,
// so it runs on the goroutine that applies changes. It does not block.
func (x *Index) Changed(k config.Key, before, after *config.Item) {
	for by := range x.orders {
		x.orders[by].note(k, before, after)
	}
	x.prefilter.note(k)
	if isPublished(before) != isPublished(after) {
		x.generation.Add(1)
	}
}

// Generation changes after a configuration was first published or deleted. It tells whether a result about names is stale.
func (x *Index) Generation() uint64 { return x.generation.Load() }

func isPublished(it *config.Item) bool { return it != nil && it.Formal != nil }

// exists reports whether config.State would keep the item.
func exists(it *config.Item) bool { return it != nil && (it.Formal != nil || len(it.Grays) > 0) }
