// Package memo keeps what was read from a content for a moment. The steps of one request, such as hiding secrets,
// merging and warning about removed keys, don't know of each other, and would each parse the same versions.
package memo

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"sync"
	"time"
)

const (
	// A shorter content is parsed too quickly to matter.
	minContent = 1 << 10
	// maxContents and maxBytes limit the contents whose results are kept. A result can be ten times as large.
	maxContents = 8
	maxBytes    = 4 << 20
	// lifetime gives the memory back when the requests have ended.
	lifetime = 2 * time.Second
)

// Of has the results V of reading the last few contents. K is whatever else a result depends on. The zero value is ready,
// and safe for concurrent use.
type Of[K comparable, V any] struct {
	mu      sync.Mutex
	results []result[K, V] // the oldest first
}

type input[K comparable] struct {
	key  K
	sum  [sha256.Size]byte
	size int
}

type result[K comparable, V any] struct {
	input[K]
	read func() (V, error)
}

// Get returns read(content), which callers share and must not modify. A kept result refers to a copy of the content.
func (m *Of[K, V]) Get(key K, content []byte, read func([]byte) (V, error)) (V, error) {
	if len(content) < minContent || len(content) > maxBytes {
		return read(content)
	}
	in := input[K]{key, sha256.Sum256(content), len(content)}
	return m.reader(in, content, read)()
}

func (m *Of[K, V]) reader(in input[K], content []byte, read func([]byte) (V, error)) func() (V, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	total := in.size
	for _, r := range m.results {
		if r.input == in {
			return r.read
		}
		total += r.size
	}
	for len(m.results) >= maxContents || total > maxBytes {
		total -= m.results[0].size
		m.results = slices.Delete(m.results, 0, 1)
	}
	own := bytes.Clone(content)
	once := sync.OnceValues(func() (V, error) { return read(own) })
	m.results = append(m.results, result[K, V]{in, once})
	time.AfterFunc(lifetime, func() { m.forget(in) })
	return once
}

func (m *Of[K, V]) forget(in input[K]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.results = slices.DeleteFunc(m.results, func(r result[K, V]) bool { return r.input == in })
}
