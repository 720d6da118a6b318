package rpc

import (
	"hash/maphash"
	"net/url"
	"sync"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
)

// bodyCache caches encoded query responses, so that all clients that read the same version of a configuration
// share the same bytes. Its size in bytes is limited. Responses that are no longer requested are evicted.
type bodyCache struct {
	seed   maphash.Seed
	shards [bodyShards]bodyShard
	large  bodyShard // for contents of largeFrom bytes or more, which would evict many small responses
	// The `encoding` mutex is held while a large response is encoded, so that concurrent requests for the same
	// content don't encode it several times.
	encoding sync.Mutex
}

const (
	bodyShards = 64
	// The budgets are maximum cache sizes in bytes. A single response may exceed them, because keeping it is
	// cheaper than encoding it again for each client.
	bodyBudget  = 32 << 20 // all shards for small responses together
	largeBudget = 16 << 20 // the shard for large responses
	largeFrom   = 64 << 10 // minimum content size in bytes of a large response
)

// bodyShard is a cache with two generations, `recent` and `old`. When `recent` reaches half of the budget, it
// replaces `old`, whose entries are dropped. A hit in `old` moves the entry to `recent`.
type bodyShard struct {
	mu     sync.RWMutex
	recent map[bodyKey]*body
	old    map[bodyKey]*body
	bytes  int // size of the entries in `recent`
	budget int
}

type bodyKey struct {
	key   config.Key
	gray  string
	noTag bool // response for a canary variant with the field tag omitted; see Conn.noTag
}

// body is an encoded response together with the entries it was encoded from. Entries are immutable, so the response
// is stale if the configuration's current entry is a different one.
type body struct {
	source any           // *config.Entry or *config.Gray
	formal *config.Entry // the formal entry; responses for a canary variant contain its content type
	b      []byte
}

func newBodyCache() *bodyCache {
	c := &bodyCache{seed: maphash.MakeSeed(), large: bodyShard{recent: make(map[bodyKey]*body), budget: largeBudget}}
	for i := range c.shards {
		c.shards[i] = bodyShard{recent: make(map[bodyKey]*body), budget: bodyBudget / bodyShards}
	}
	return c
}

// formal returns the query response for a formal configuration, as opposed to a canary variant.
func (c *bodyCache) formal(e *config.Entry) reply {
	k := bodyKey{key: e.Key}
	sh := c.shard(k, e.Content)
	if r, ok := sh.get(k, e, nil); ok {
		return r
	}
	if sh == &c.large {
		c.encoding.Lock()
		defer c.encoding.Unlock()
		if r, ok := sh.get(k, e, nil); ok {
			return r
		}
	}
	b := make([]byte, 0, 256+len(e.Content)+len(e.Content)/8+len(e.EncryptedDataKey))
	b = appendQuery(b, e.Sealing.Delivered(e.EncryptedDataKey, e.Content), e.MD5, e.ModifiedMs)
	b = append(b, `,"encryptedDataKey":`...)
	b = fastjson.AppendString(b, e.EncryptedDataKey)
	b = append(b, `,"contentType":`...)
	b = fastjson.AppendString(b, e.Type)
	return sh.put(k, e, nil, append(b, `,"beta":false,"success":true}`...))
}

// gray returns the query response for a canary variant. Its contentType is that of the formal configuration,
// and is omitted if there is no formal configuration.
func (c *bodyCache) gray(i *config.Item, g *config.Gray, noTag bool) reply {
	k := bodyKey{key: g.Key, gray: g.Name, noTag: noTag && g.Rule.Type == canary.RuleTag}
	sh := c.shard(k, g.Content)
	if r, ok := sh.get(k, g, i.Formal); ok {
		return r
	}
	if sh == &c.large {
		c.encoding.Lock()
		defer c.encoding.Unlock()
		if r, ok := sh.get(k, g, i.Formal); ok {
			return r
		}
	}
	b := make([]byte, 0, 256+len(g.Content)+len(g.Content)/8)
	b = appendQuery(b, g.Sealing.Delivered(g.EncryptedDataKey, g.Content), g.MD5, g.ModifiedMs)
	if g.EncryptedDataKey != "" {
		b = append(b, `,"encryptedDataKey":`...)
		b = fastjson.AppendString(b, g.EncryptedDataKey)
	}
	if i.Formal != nil {
		b = append(b, `,"contentType":`...)
		b = fastjson.AppendString(b, i.Formal.Type)
	}
	switch g.Rule.Type {
	case canary.RuleTag:
		if !k.noTag {
			b = append(b, `,"tag":`...)
			b = fastjson.AppendString(b, url.QueryEscape(g.Rule.Expr))
		}
		b = append(b, `,"beta":false`...)
	case canary.RuleBeta:
		b = append(b, `,"beta":true`...)
	default:
		b = append(b, `,"beta":false`...)
	}
	return sh.put(k, g, i.Formal, append(b, `,"success":true}`...))
}

func (c *bodyCache) shard(k bodyKey, content []byte) *bodyShard {
	if len(content) >= largeFrom {
		return &c.large
	}
	return &c.shards[maphash.String(c.seed, k.key.DataID)%bodyShards]
}

// get returns the cached response for k. It returns false if there is none, or if it wasn't encoded from the
// entries `source` and `formal`.
func (sh *bodyShard) get(k bodyKey, source any, formal *config.Entry) (reply, bool) {
	sh.mu.RLock()
	x, recent := sh.recent[k]
	if !recent {
		x = sh.old[k]
	}
	sh.mu.RUnlock()
	if x == nil || x.source != source || x.formal != formal {
		return reply{}, false
	}
	if !recent {
		sh.add(k, x)
	}
	return reply{x.b}, true
}

// put caches and returns the response with body b. If another goroutine was faster, it returns that
// goroutine's response.
func (sh *bodyShard) put(k bodyKey, source any, formal *config.Entry, b []byte) reply {
	return reply{sh.add(k, &body{source: source, formal: formal, b: payload.Encode("ConfigQueryResponse", "", b)}).b}
}

func (sh *bodyShard) add(k bodyKey, x *body) *body {
	size := x.size(k)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if before := sh.recent[k]; before != nil {
		if before.source == x.source && before.formal == x.formal {
			return before
		}
		sh.bytes -= before.size(k)
		delete(sh.recent, k)
	}
	if before := sh.old[k]; before != nil {
		delete(sh.old, k) // x itself, or an older version
	}
	if sh.bytes+size > sh.budget/2 && len(sh.recent) > 0 {
		sh.old, sh.recent, sh.bytes = sh.recent, make(map[bodyKey]*body), 0
	}
	if sh.bytes += size; sh.bytes > sh.budget/2 { // true only if x alone exceeds half of the budget
		sh.old = nil
	}
	sh.recent[k] = x
	return x
}

// size returns the approximate memory use of a body in bytes.
func (x *body) size(k bodyKey) int {
	return len(x.b) + len(k.key.Namespace) + len(k.key.Group) + len(k.key.DataID) + 200
}
