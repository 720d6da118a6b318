// Package jsoncache decodes identical JSON texts only once. Under load, servers return the same few responses again
// and again, so a cache lookup validates a whole response much more cheaply than decoding it.
package jsoncache

import (
	"encoding/json"
	"sync"
)

// maxBytes limits the total size of the cached texts. The cache is cleared when it reaches the limit.
const maxBytes = 64 << 20

// Cache maps JSON texts to their values. The zero value is ready, and safe for concurrent use.
type Cache[T any] struct {
	mu     sync.RWMutex
	values map[string]*T
	bytes  int
}

// Decode returns the value of a JSON text. The value is shared, so callers must not modify it.
func (c *Cache[T]) Decode(text []byte) (*T, error) {
	c.mu.RLock()
	value := c.values[string(text)]
	c.mu.RUnlock()
	if value != nil {
		return value, nil
	}
	value = new(T)
	if err := json.Unmarshal(text, value); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.values == nil || c.bytes > maxBytes {
		c.values, c.bytes = make(map[string]*T), 0
	}
	c.values[string(text)] = value
	c.bytes += len(text)
	return value, nil
}
