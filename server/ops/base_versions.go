package ops

// Requests, rollouts and canaries record the revision of the configuration on which they are based. A later revision may be
// identical to it, as when a pipeline publishes the same file again. This file compares the two. It reads the base from the
// history, so all nodes agree, also after a restart, and a publish has nothing to record.

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
)

// likeness is how far a published version equals an earlier one. Each value includes the ones before it.
type likeness uint8

const (
	// unlike also stands for a version that the history no longer has.
	unlike likeness = iota
	// equalContent means that clients get the same text, type and data key.
	equalContent
	identical
)

// deliveredFields are the attributes that clients get with the content.
const deliveredFields = config.FieldType | config.FieldDataKey

// baseVersion names the version on which a change in progress is based. For a canary without a record, it has the canary's name and
// revision, and means the version that was published when the canary began.
type baseVersion struct {
	key      config.Key
	gray     string
	revision uint64
}

// baseCache remembers comparisons, whose results never change. The zero value is an empty cache.
type baseCache struct {
	mu      sync.Mutex
	results map[baseVersion]comparedBase
	// failed is when the history could last not be read, by clock.Mono.
	failed time.Time
}

// comparedBase is the likeness of a base to the published version with a revision.
type comparedBase struct {
	revision uint64
	likeness likeness
}

const (
	maxComparedBases = 100_000
	// baseTimeout limits how long Configs.likeness waits for the history. After a failure, it doesn't try for basePause.
	baseTimeout = 2 * time.Second
	basePause   = 10 * time.Second
)

func (c *baseCache) get(b baseVersion, e *config.Entry) (_ likeness, known bool) {
	switch {
	case e == nil || b.revision == 0:
		return unlike, true
	case b.gray == "" && b.revision == e.Revision:
		return identical, true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.results[b]
	return r.likeness, r.revision == e.Revision
}

func (c *baseCache) put(b baseVersion, r comparedBase) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.results == nil || len(c.results) >= maxComparedBases {
		c.results = make(map[baseVersion]comparedBase)
	}
	c.results[b] = r
}

func (c *baseCache) isPaused() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.failed.IsZero() && clock.Mono().Sub(c.failed) < basePause
}

func (c *baseCache) pause() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failed = clock.Mono()
}

// likeness compares the published version e, which may be nil, with a base. It returns `unlike` while the history can't be read.
// So whatever closes a request or pauses a rollout for that reason must first call compareBase, which returns the error.
func (o Configs) likeness(b baseVersion, e *config.Entry) likeness {
	if l, known := o.d.bases.get(b, e); known {
		return l
	}
	if o.d.bases.isPaused() {
		return unlike
	}
	ctx, cancel := context.WithTimeout(context.Background(), max(baseTimeout, o.d.MinTimeout))
	defer cancel()
	l, err := o.compareBase(ctx, b, e)
	if err != nil {
		o.d.bases.pause()
	}
	return l
}

// compareBase is like likeness, but returns an error if the history can't be read.
func (o Configs) compareBase(ctx context.Context, b baseVersion, e *config.Entry) (l likeness, err error) {
	l, known := o.d.bases.get(b, e)
	if known {
		return l, nil
	}
	revision := b.revision
	if b.gray != "" {
		if revision, err = Rollouts(o).pastBase(ctx, b.key, b.gray, b.revision); err != nil {
			return unlike, err
		}
	}
	l = unlike
	if revision != 0 {
		v, err := o.d.Configs.Versions.At(ctx, b.key, "", revision)
		if err != nil {
			return unlike, err
		}
		if v != nil && v.After != nil {
			l = likenessOf(v.After, e)
		}
	}
	o.d.bases.put(b, comparedBase{e.Revision, l})
	return l, nil
}

func likenessOf(old *config.Body, e *config.Entry) likeness {
	was, now := old.Attributes, e.Attributes
	was.Type, now.Type = config.KnownType(was.Type), config.KnownType(now.Type)
	differ := was.Differ(&now)
	if !e.Opaque() { // the server's own data key changes with each publish
		differ &^= config.FieldDataKey
	}
	switch {
	case !bytes.Equal(old.Content, e.Content), differ&deliveredFields != 0:
		return unlike
	case differ != 0:
		return equalContent
	}
	return identical
}

// hasContentOf reports whether clients get the same from the published version e as from a revision of its configuration.
func (o Configs) hasContentOf(e *config.Entry, revision uint64) bool {
	return e != nil && o.likeness(baseVersion{key: e.Key, revision: revision}, e) >= equalContent
}

// isAsAt reports whether e is identical to a revision of its configuration. A nil e is as at the revision 0.
func (o Configs) isAsAt(e *config.Entry, revision uint64) bool {
	if e == nil {
		return revision == 0
	}
	return o.likeness(baseVersion{key: e.Key, revision: revision}, e) == identical
}

// likenessAfter returns how far the published version will equal the current one after a complete change, as far as the caller may
// know.
func (o Configs) likenessAfter(c Caller, ch *candidate) likeness {
	now := o.current(ch.Key, "")
	if now.v == nil || ch.Remove || !ch.changesPublished() {
		return unlike
	}
	differs, _ := o.differences(c, ch, now)
	delivered := append(attributeNames(deliveredFields), "content")
	switch {
	case len(differs) == 0:
		return identical
	case slices.ContainsFunc(differs, func(name string) bool { return slices.Contains(delivered, name) }):
		return unlike
	}
	return equalContent
}
