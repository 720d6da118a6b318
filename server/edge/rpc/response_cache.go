package rpc

import (
	"hash/maphash"
	"net/url"
	"strconv"
	"sync"

	"github.com/nacre-server/nacre/server/base/fastjson"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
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

// body is an encoded response. It is stale if the configuration has another stamp.
type body struct {
	source ops.Stamp
	b      []byte
}

func newBodyCache() *bodyCache {
	c := &bodyCache{seed: maphash.MakeSeed(), large: bodyShard{recent: make(map[bodyKey]*body), budget: largeBudget}}
	for i := range c.shards {
		c.shards[i] = bodyShard{recent: make(map[bodyKey]*body), budget: bodyBudget / bodyShards}
	}
	return c
}

// response returns the response to a query. That for a canary has the contentType of the formal configuration, and none
// if there is no formal configuration.
func (c *bodyCache) response(v *ops.Served, noTag bool) reply {
	k := bodyKey{key: v.Key, gray: v.Gray, noTag: noTag && v.Rule != nil && v.Rule.Type == canary.RuleTag}
	sh := c.shard(k, v.Content)
	if r, ok := sh.get(k, v.Stamp); ok {
		return r
	}
	if sh == &c.large {
		c.encoding.Lock()
		defer c.encoding.Unlock()
		if r, ok := sh.get(k, v.Stamp); ok {
			return r
		}
	}
	// If another goroutine was faster, add returns its response.
	return reply{b: sh.add(k, &body{v.Stamp, encodeQuery(v, noTag)}).b}
}

func encodeQuery(v *ops.Served, noTag bool) []byte {
	formal := v.Rule == nil
	byTag := !formal && v.Rule.Type == canary.RuleTag
	b := make([]byte, 0, 256+len(v.Content)+len(v.Content)/8+len(v.EncryptedDataKey))
	b = appendQuery(b, v.Delivered(), v.MD5, v.ModifiedMs)
	b = fastjson.AppendString(append(b, `,"encryptedDataKey":`...), v.EncryptedDataKey) // Hyperf requires it for canaries, too
	if v.Published() {
		b = fastjson.AppendString(append(b, `,"contentType":`...), v.Type)
	}
	if byTag && !noTag {
		b = fastjson.AppendString(append(b, `,"tag":`...), url.QueryEscape(v.Rule.Expr))
	}
	b = strconv.AppendBool(append(b, `,"beta":`...), !formal && v.Rule.Type == canary.RuleBeta)
	return payload.Encode("ConfigQueryResponse", "", append(b, `,"success":true}`...))
}

func (c *bodyCache) shard(k bodyKey, content []byte) *bodyShard {
	if len(content) >= largeFrom {
		return &c.large
	}
	return &c.shards[maphash.String(c.seed, k.key.DataID)%bodyShards]
}

// get returns the cached response for k. It returns false if there is none, or if it has another stamp.
func (sh *bodyShard) get(k bodyKey, source ops.Stamp) (reply, bool) {
	sh.mu.RLock()
	x, recent := sh.recent[k]
	if !recent {
		x = sh.old[k]
	}
	sh.mu.RUnlock()
	if x == nil || x.source != source {
		return reply{}, false
	}
	if !recent {
		sh.add(k, x)
	}
	return reply{b: x.b}, true
}

func (sh *bodyShard) add(k bodyKey, x *body) *body {
	size := x.size(k)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if before := sh.recent[k]; before != nil {
		if before.source == x.source {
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
