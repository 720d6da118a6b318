package config

import (
	"context"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// maxDeletedKeys is how many keys deletedSecrets collects before it is reloaded.
	maxDeletedKeys = 100_000
	reloadInterval = 10 * time.Second
)

// deletedSecrets caches the keys that may have been deleted with TagSecret, so that creating any other configuration
// needs no query. The history decides about these keys, and about all keys while the cache is stale.
type deletedSecrets struct {
	mu    sync.Mutex
	keys  map[Key]bool
	added int
	// The cache is stale while these two counts differ.
	resets, loaded int
}

func (d *deletedSecrets) reset() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.resets++
}

func (d *deletedSecrets) add(k Key) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.added++; d.added >= maxDeletedKeys {
		d.keys, d.added, d.resets = make(map[Key]bool), 0, d.resets+1
	}
	d.keys[k] = true
}

// deletesSecret reports whether the row's change deleted a configuration with TagSecret.
func (h *History) deletesSecret() bool { return h.Op == OpDelete && h.body().IsSecret() }

// MayHaveBeenSecret reports whether LastAttributes can have TagSecret for a configuration that doesn't exist.
func (s *Secrets) MayHaveBeenSecret(k Key) bool {
	d := &s.service.state.deleted
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.resets != d.loaded || d.keys[k]
}

// Run loads the cache of MayHaveBeenSecret, and reloads it when it is stale, until ctx ends.
func (s *Secrets) Run(ctx context.Context) error {
	d := &s.service.state.deleted
	d.reset()
	for {
		d.mu.Lock()
		resets, stale := d.resets, d.resets != d.loaded
		d.mu.Unlock()
		if stale {
			// After an error, the cache stays stale, which is slower but correct.
			if rows, err := s.service.Queries.Removals(ctx, Key{}, 0, TagSecret); err == nil {
				d.mu.Lock()
				for _, h := range rows {
					d.keys[h.Key] = true
				}
				d.loaded = resets
				d.mu.Unlock()
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(reloadInterval):
		}
	}
}
