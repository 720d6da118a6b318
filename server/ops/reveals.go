package ops

import (
	"bytes"
	"hash/maphash"
	"maps"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// A reveal is a read with which a person gets a secret. Caller.reveal records all of them.

const (
	// revealInterval is how long one entry of the audit log stands for the further reveals of its user and object.
	revealInterval = time.Hour
	// maxRemembered limits each map of `reveals` to a few MB.
	maxRemembered = 100_000
)

// reveals remembers what this node has recently recorded, and which texts have no secrets, so that a repeated read costs only
// two lookups. It keeps hashes instead of names. When it is full, it forgets, which causes more entries and never fewer.
type reveals struct {
	seed maphash.Seed

	mu sync.RWMutex
	// recorded has the Unix time in ms of the last entry, by user and object.
	recorded map[uint64]int64
	plain    map[uint64]struct{}
}

func newReveals() *reveals {
	return &reveals{seed: maphash.MakeSeed(), recorded: make(map[uint64]int64), plain: make(map[uint64]struct{})}
}

func (r *reveals) hash(parts ...string) (sum uint64) {
	for _, p := range parts {
		sum = sum*0x9e3779b97f4a7c15 + maphash.String(r.seed, p)
	}
	return sum
}

// isRecent is false for a time in the future, so that a wrong clock suppresses no entries.
func isRecent(atMs, nowMs int64) bool {
	return atMs <= nowMs && nowMs-atMs < revealInterval.Milliseconds()
}

func (r *reveals) isRecorded(id uint64, nowMs func() int64) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	at, ok := r.recorded[id]
	return ok && isRecent(at, nowMs())
}

// claim reports whether a reveal needs an entry, and if so counts it as recorded.
func (r *reveals) claim(id uint64, nowMs func() int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := nowMs()
	if at, ok := r.recorded[id]; ok && isRecent(at, now) {
		return false
	}
	if len(r.recorded) >= maxRemembered {
		maps.DeleteFunc(r.recorded, func(_ uint64, at int64) bool { return !isRecent(at, now) })
		for other := range r.recorded { // make enough room that this is rare
			if len(r.recorded) < maxRemembered*9/10 {
				break
			}
			delete(r.recorded, other)
		}
	}
	r.recorded[id] = now
	return true
}

// hasSecret returns the result of `search` for the text with this hash. It searches a text without secrets only once.
func (r *reveals) hasSecret(id uint64, search func() bool) bool {
	r.mu.RLock()
	_, isPlain := r.plain[id]
	r.mu.RUnlock()
	if isPlain {
		return false
	}
	if search() {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.plain) >= maxRemembered {
		clear(r.plain)
	}
	r.plain[id] = struct{}{}
	return false
}

// reveal records that the caller reads the object of r, if `getsSecret` says so and this node has no such entry from the last hour.
// The entry names no secret or version, because it also stands for the reads that follow.
func (c Caller) reveal(r journal.AuditRecord, getsSecret func() bool) {
	if c.d == nil || c.mode == system {
		return
	}
	seen := c.d.reveals
	id := seen.hash(c.Name(), c.otherReader(), r.Action, r.Namespace, r.Group, r.Name)
	nowMs := func() int64 { return c.d.Clock.Now().UnixMilli() }
	if !seen.isRecorded(id, nowMs) && getsSecret() && seen.claim(id, nowMs) {
		c.audit(r, nil)
	}
}

// otherReader tells apart the people who can act under one name. It returns the address of an anonymous caller, or the ID of an API
// token that someone other than its owner may have created. Otherwise, it returns "".
func (c Caller) otherReader() string {
	if c.user == nil {
		return c.from.IP
	}
	if t := c.user.Token; t != nil && (t.CreatedBy != t.Owner || len(t.Parents) > 0) {
		return t.ID
	}
	return ""
}

func revealRecord(k config.Key) journal.AuditRecord {
	return journal.AuditRecord{Action: "config.reveal", Namespace: k.Namespace, Group: k.Group, Name: k.DataID}
}

// revealed returns a content with its secrets for a caller who may read them, and records that.
func (c Caller) revealed(of Content) []byte {
	c.revealPart(of, "", nil)
	return of.clear()
}

// revealPart is like revealed for a caller who gets only a part of a content. `isSecret` says whether that part has a secret,
// given the masked content. It is nil for the whole content. `part` identifies it, so that the answer can be cached.
func (c Caller) revealPart(of Content, part string, isSecret func(masked []byte) bool) {
	v := of.v
	if v == nil || len(v.text) == 0 {
		return
	}
	search := func() bool {
		version := of.version()
		masked := v.secrets.Rules().Hide(version.Type, version.Text)
		return !bytes.Equal(masked, v.text) && (isSecret == nil || isSecret(masked))
	}
	c.reveal(revealRecord(v.key), func() bool {
		if v.whole || v.md5 == "" {
			return v.whole || search()
		}
		return c.d.reveals.hasSecret(c.d.reveals.hash(v.md5, v.typ, v.key.Group, v.key.DataID, part), search)
	})
}

// refuseReveal records that the caller asked for the secrets of k in vain, unless err is nil. It returns err.
func (c Caller) refuseReveal(k config.Key, err error) error {
	if err != nil {
		c.audit(revealRecord(k), err)
	}
	return err
}
