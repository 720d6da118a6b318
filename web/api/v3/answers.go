package v3

import (
	"sync/atomic"

	"github.com/nacre-server/nacre/server/ops"
)

// Limits of the response cache: number of slots, size of a response in bytes, and total size in bytes.
const (
	answerSlots  = 1 << 13
	answerBytes  = 16 << 10
	answersBytes = 32 << 20
)

// responseCache caches encoded responses of configurations that are read repeatedly, so that their content
// is escaped only once per revision. A response is cached on the second read, unless another configuration
// with the same slot was read in between. Therefore, reading a large number of configurations once doesn't
// replace the cached responses. A cached response is never stale, because it is only valid for the entry
// that it was created from.
type responseCache struct {
	slots [answerSlots]struct {
		held atomic.Pointer[cachedResponse]
		seen atomic.Uint64 // revision of the last read that was not cached
	}
	bytes atomic.Int64
}

type cachedResponse struct {
	of   ops.Stamp
	body []byte // immutable
}

// get returns the cached response for e, or nil. If `keep` is true, the caller should create the response and pass
// it to `put`.
func (a *responseCache) get(e *ops.Served) (body []byte, keep bool) {
	s := &a.slots[e.Revision%answerSlots]
	if h := s.held.Load(); h != nil && h.of == e.Stamp {
		return h.body, false
	}
	if len(e.Content) > answerBytes {
		return nil, false
	}
	if s.seen.Load() == e.Revision {
		return nil, true
	}
	s.seen.Store(e.Revision)
	return nil, false
}

// put caches body as the response for e, unless this exceeds the limits. The caller must not modify body
// afterwards.
func (a *responseCache) put(e *ops.Served, body []byte) {
	s := &a.slots[e.Revision%answerSlots]
	before := s.held.Load()
	grows := int64(len(body))
	if before != nil {
		grows -= int64(len(before.body))
	}
	if len(body) > answerBytes || a.bytes.Load()+grows > answersBytes {
		return
	}
	if s.held.CompareAndSwap(before, &cachedResponse{e.Stamp, body}) {
		a.bytes.Add(grows)
	}
}
