package ops

import (
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// sharedStages caches stages.Within for whole namespaces, because that reads all their names. The zero value is empty.
type sharedStages struct {
	mu sync.Mutex
	// generation is the search.Index.Generation of the entries.
	generation uint64
	words      map[string][]string
}

// wordsWithin returns the words of the stages that share a namespace, as far as the caller may view their files.
func (o Stages) wordsWithin(c Caller, namespace string) []string {
	all := o.allWordsWithin(namespace)
	keep := c.configs(auth.View, namespace)
	if len(all) == 0 || keep == nil {
		return all
	}
	return stages.Within(slices.DeleteFunc(o.keysIn(namespace), func(k config.Key) bool { return !keep(k) }))
}

func (o Stages) allWordsWithin(namespace string) []string {
	if o.d.Configs.CountIn(namespace) == 0 { // any text can be a namespace, so these get no entry
		return nil
	}
	cache := &o.d.sharedStages
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if now := o.d.Search.Generation(); cache.words == nil || cache.generation != now {
		cache.generation, cache.words = now, make(map[string][]string)
	}
	words, known := cache.words[namespace]
	if !known {
		keys := o.keysIn(namespace)
		words = stages.Within(keys)
		if len(keys) > 0 {
			cache.words[keys[0].Namespace] = words // the argument may belong to a request
		}
	}
	return words
}
