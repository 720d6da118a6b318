package ops

import (
	"fmt"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// nameCache keeps results that take all names of a namespace to compute, until a configuration is created or deleted. The
// zero value is empty.
type nameCache[V any] struct {
	mu sync.Mutex
	// generation is the search.Index.Generation of the entries.
	generation uint64
	entries    map[string]V
}

// maxNameResults limits the entries of a nameCache.
const maxNameResults = 64

// get returns the result for some arguments, which must not be changed.
func (c *nameCache[V]) get(generation uint64, compute func() V, arguments ...any) V {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil || c.generation != generation || len(c.entries) > maxNameResults {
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

// wordsWithin returns the words of the stages that share a namespace, as far as the caller may view their files.
func (o Stages) wordsWithin(c Caller, namespace string) []string {
	all := o.d.stageWords.get(o.d.Search.Generation(), func() []string { return stages.Within(o.keysIn(namespace)) }, namespace)
	keep := c.configs(auth.View, namespace)
	if len(all) == 0 || keep == nil {
		return all
	}
	return stages.Within(slices.DeleteFunc(o.keysIn(namespace), func(k config.Key) bool { return !keep(k) }))
}

// irregularPairs returns, by their source, the pairs of two stages that are not simply one name in two namespaces.
func (o Stages) irregularPairs(from, to stages.Stage) map[config.Key]stages.Pair {
	source, target := o.named(from), o.named(to)
	return o.d.stagePairs.get(o.d.Search.Generation(), func() map[config.Key]stages.Pair {
		pairs := make(map[config.Key]stages.Pair)
		for _, p := range stages.Pairs(source, target, o.keysIn(from.Namespace), o.keysIn(to.Namespace)) {
			isRegular := !p.Missing && from.Word+to.Word == "" && p.Source.Group == p.Target.Group && p.Source.DataID == p.Target.DataID
			if p.Source.DataID != "" && !isRegular {
				p.Target.Namespace = "" // this text may belong to a request
				pairs[p.Source] = p
			}
		}
		return pairs
	}, source, target)
}
