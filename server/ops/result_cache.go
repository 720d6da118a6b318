package ops

import (
	"fmt"
	"sync"
)

// resultCache caches results that are expensive because computing them reads all configurations or all clients. The zero value is an empty
// cache.
type resultCache[V any] struct {
	mu sync.Mutex
	// generation is the version of the data from which the entries were computed, such as a value of search.Index.Generation.
	generation uint64
	entries    map[string]V
}

// maxCachedResults limits the entries of a resultCache.
const maxCachedResults = 64

// cached returns the cached result for the arguments, and calls `compute` if there is none. The caller must not modify the result. If
// `generation` differs from that of the previous call, the cache is emptied first.
func cached[V any](c *resultCache[V], generation uint64, compute func() V, arguments ...any) V {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil || c.generation != generation || len(c.entries) > maxCachedResults {
		c.generation, c.entries = generation, make(map[string]V)
	}
	id := fmt.Sprintf("%#v", arguments)
	result, known := c.entries[id]
	if !known {
		result = compute()
		c.entries[id] = result
	}
	return result
}
