package app

import (
	"context"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/storage"
)

// domainStates holds the state of all domains, with direct access to those that other parts read.
type domainStates struct {
	journal.Domains
	configs    *config.State
	namespaces *namespace.State
	users      *auth.State
	keyring    *secret.Keyring // nil for a server that isn't running
}

// loader loads state from storage: *sqlite.DB or *sqldb.DB.
type loader interface {
	Load(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error)
}

// reload replaces the state with the current contents of the database and notifies listeners of every changed
// key.
func (m *domainStates) reload(ctx context.Context, from loader) error {
	fresh := m.Empty()
	_, err := from.Load(ctx, fresh.Load)
	if err == nil {
		err = m.checkKeys(fresh)
	}
	if err == nil {
		m.Replace(fresh)
	}
	return err
}

// checkKeys returns an error if this node lacks the keys needed to decrypt the contents of a loaded state.
func (m *domainStates) checkKeys(loaded journal.Domains) error {
	if err := m.keyring.Err(); err != nil {
		return err
	}
	for _, d := range loaded {
		if configs, ok := d.(*config.State); ok {
			return configs.CheckKeys()
		}
	}
	return nil
}
