package backup

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// CodeAwaited is the code of the fault with which an empty server refuses clients until it is restored.
const CodeAwaited fault.Code = "restoreAwaited"

// CodeMayBeLost is the code of the fault that replaces "not found" on a server that serves, but may have lost its data.
const CodeMayBeLost fault.Code = "mayBeLost"

// CodeDiverged is the fault code of a node whose data differs from the cluster's. Such a node refuses clients, but still lets an
// administrator back up its data.
const CodeDiverged fault.Code = "diverged"

// CodeShutOut is the fault code of a node that refuses clients, because it can't join its cluster.
const CodeShutOut fault.Code = "shutOut"

// AllowsRescue reports whether a node that refuses clients with err has data that an administrator may back up.
func AllowsRescue(err error) bool {
	code := fault.CodeOf(err)
	return code == CodeDiverged || code == CodeShutOut
}

// Guard keeps an empty server from serving clients while backup-dir has its earlier data.
type Guard interface {
	// IsWaiting reports whether the server waits for a restore.
	IsWaiting() bool
	// Doubt returns an Unavailable fault while the server serves, but reports no configuration as missing until it is restored.
	Doubt() error
	// Release lets the server, and its whole cluster, serve the data that it has.
	Release(ctx context.Context) error
}

// listLimit is how long a request reads backups that are new to this process.
const listLimit = 3 * time.Second

// List returns the backups in backup-dir.
func (s *Service) List(ctx context.Context) (*Listing, error) {
	list, err := s.cfg.Folder.List(ctx, listLimit)
	if err != nil {
		return nil, fault.Wrap(fault.Unavailable, err, "list backup-dir: %v", err)
	}
	return list, nil
}

// StartEmpty ends the wait for a restore, and reports whether there was one.
func (s *Service) StartEmpty(ctx context.Context) (waited bool, err error) {
	if !s.importMu.TryLock() {
		return false, errImporting
	}
	defer s.importMu.Unlock()
	waited = s.cfg.Guard.IsWaiting() || s.cfg.Guard.Doubt() != nil
	return waited, s.cfg.Guard.Release(ctx)
}

// finish reports a verified restore, and lets a waiting server serve if it got all of its data.
func (r *restore) finish() error {
	complete := r.Namespace == "" && !r.KeepWaiting && !r.report.Contents().IsEmpty()
	for _, k := range r.report.Kinds {
		complete = complete && k.Archive == k.Server
	}
	if r.cfg.Restored != nil {
		r.cfg.Restored()
	}
	if complete && r.cfg.Guard != nil {
		r.report.Waiting = false
		r.report.Doubting = false
		if err := r.cfg.Guard.Release(r.ctx); err != nil {
			return err
		}
	}
	if err := r.recordAccounts(); err != nil {
		return err
	}
	return r.forgetAttempts()
}
