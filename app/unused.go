package app

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/rootkey"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/consensus"
)

// resetIfUnused lets a node that ran standalone but stored nothing start as a new cluster node. Packages start a server
// before it has its settings, and each would otherwise become a cluster of its own.
func (s *environment) resetIfUnused(ctx context.Context) error {
	set := s.settings
	if set.Mode != settings.ModeCluster || set.Storage != settings.StorageSQLite || !datadir.MayBeStandalone(set.DataDir) {
		return nil
	}
	unused := false
	err := withStoppedNode(ctx, set, s.log, func(old *domains, c consensus.Config) error {
		standalone, err := consensus.ReplayStandalone(c)
		if !standalone {
			return err
		}
		admin := adminsetup.New(adminsetup.Config{Password: s.adminPassword, DataDir: set.DataDir, Users: old.users, Log: s.log})
		unused = old.configs.Revision() == 0
		return storage.ReadMemory(old.states.Domains, func(row journal.Change) {
			switch row := row.(type) {
			case rootkey.Change: // created without a user's action
			case auth.UserChange:
				unused = unused && admin.WouldCreate(ctx, row.After)
			default:
				unused = false
			}
		})
	})
	if err != nil || !unused {
		return err
	}
	lock, err := consensus.LockDir(set.DataDir)
	if err != nil {
		return err
	}
	s.log.Info("standalone server was never used, joining the cluster as a new node", "old_files", filepath.Join(set.DataDir, datadir.AsideFolder))
	return errors.Join(datadir.SetAside(set.DataDir), lock.Unlock())
}
