package backup

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rootkey"
)

// rekeyer encrypts all rows of an archive with the archive's newest root key, so that a retired master key opens none
// of them. The root keys must come first.
type rekeyer struct {
	keys   *secret.Keyring
	newest secret.Root
}

// row returns c as the archive stores it.
func (r *rekeyer) row(c journal.Change) journal.Change {
	switch c := c.(type) {
	case rootkey.Change:
		if c.After.CreatedMs >= r.newest.CreatedMs {
			r.newest = *c.After.Root()
		}
	case config.EntryChange:
		e := *c.After
		e.EncryptedDataKey, e.Content = r.keys.Reseal(&r.newest, e.EncryptedDataKey, e.Content)
		return config.EntryChange{After: &e}
	case config.GrayChange:
		g := *c.After
		g.EncryptedDataKey, g.Content = r.keys.Reseal(&r.newest, g.EncryptedDataKey, g.Content)
		return config.GrayChange{After: &g}
	case config.HistoryAdded:
		h := *c.Row
		h.EncryptedDataKey, h.Content = r.keys.Reseal(&r.newest, h.EncryptedDataKey, h.Content)
		return config.HistoryAdded{Row: &h, Whole: c.Whole}
	case TargetRow:
		t := *c.After
		t.SecretKey, t.Secrets = r.keys.Reseal(&r.newest, t.SecretKey, t.Secrets)
		return TargetRow{After: &t}
	case FactorRow:
		f := *c.After
		key, stored := r.keys.Reseal(&r.newest, f.Key, []byte(f.Secret))
		f.Key, f.Secret = key, string(stored)
		return FactorRow{After: &f, OwnerSum: c.OwnerSum}
	}
	return c
}
