package app

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/setuplink"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/storage/consensus"
)

// lockedFolder is the data folder, which no other process can use meanwhile.
type lockedFolder struct {
	*environment
	lock   *consensus.Lock
	folder *datadir.Folder
}

// lockFolder locks the data folder, and checks that it has the data of the configured storage.
func lockFolder(ctx context.Context, env *environment) (*lockedFolder, error) {
	dir := env.settings.DataDir
	if err := env.resetIfUnused(ctx); err != nil {
		return nil, err
	}
	lock, err := env.lockDataDir()
	if err != nil {
		return nil, err
	}
	setuplink.Remove(dir) // a server that was killed leaves it behind
	folder, err := datadir.Open(dir, env.settings.Storage, env.log)
	if err != nil {
		return nil, err
	}
	env.onClose(folder.Close)
	if err := ensureTempDir(dir); err != nil {
		return nil, folder.Explain(err)
	}
	return &lockedFolder{environment: env, lock: lock, folder: folder}, nil
}

// lockDataDir locks the data folder until the server is closed.
func (s *environment) lockDataDir() (*consensus.Lock, error) {
	lock, err := consensus.LockDir(s.settings.DataDir)
	if err != nil {
		return nil, err
	}
	s.onClose(lock.Unlock)
	return lock, nil
}

// explain adds the cause to an error of the start if the disk is full.
func (f *lockedFolder) explain(err error) error { return f.folder.Explain(err) }

// ensureTempDir ensures that there is a writable temporary folder for data that doesn't fit into memory, such
// as large uploads. Containers may have no writable folder outside the data folder.
func ensureTempDir(dataDir string) error {
	if f, err := os.CreateTemp("", "nacre-"); err == nil {
		return errors.Join(f.Close(), os.Remove(f.Name()))
	}
	dir := filepath.Join(dataDir, "tmp")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	return os.Setenv(platform.TempVariable, dir)
}

// guardedCommitter refuses commands while the data folder is lost or its disk is full, and on a node whose data
// conflicts with another cluster or may be out of date.
type guardedCommitter struct {
	journal.Committer
	folder      *datadir.Folder
	topology    topology
	checkWrites func() error
}

// Commit implements journal.Committer.
func (g guardedCommitter) Commit(ctx context.Context, group []journal.Command) ([]journal.Result, error) {
	if err := g.folder.Check(); err != nil {
		return nil, fault.New(fault.Unavailable, "nothing was written: %s", fault.TextOf(err))
	}
	if err := cmp.Or(g.topology.conflict(), g.checkWrites()); err != nil {
		return nil, fault.New(fault.Unavailable, "nothing was written: %s", fault.TextOf(err))
	}
	return g.Committer.Commit(ctx, group)
}

// folderInterval is how often the data folder is checked if there are no writes.
const folderInterval = time.Second

// watchFolder checks the data folder until ctx ends.
func (s *node) watchFolder(ctx context.Context) error {
	for release := releaseOf(s.settings); ; {
		ready := ""
		facts := s.facts()
		facts.Stopping = false // a server that stops right after its start was ready, too
		if serving.Decide(facts).Ready == nil {
			ready = release
		}
		s.folder.Maintain(ready)
		if ctx.Err() != nil {
			return nil
		}
		if s.folder.Err() != nil {
			s.handOverLeadership(ctx)
		}
		select {
		case <-ctx.Done():
		case <-clock.NextTick(folderInterval):
		}
	}
}

// handOverLeadership makes a ready node the raft leader, if this node leads. If no node is ready, for example
// because all share the full disk, this node stays the leader, so that backups remain possible.
func (s *node) handOverLeadership(ctx context.Context) {
	if s.cluster == nil || !s.Leads() || len(s.backend.Voters()) < 2 {
		return
	}
	for _, a := range s.nodes.States(ctx) {
		if !a.Local && a.Err == nil && a.Value.NotReady == "" && s.backend.Transfer(ctx, a.ID) == nil {
			return
		}
	}
}

// releaseOf returns a digest of what a rolling update changes: the version and the settings, except for secrets.
func releaseOf(set settings.Settings) string {
	set.AdvertiseAddr = "" // that of a pod changes with each start
	b := []byte(version.String())
	for _, l := range set.Describe() {
		b = fmt.Appendf(b, " %s=%q", l.Name, l.Value)
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}
