package app

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/storage/sqlite"
)

// LastEntry returns the term and index of the last entry in a node's data folder. No process may use the
// folder.
func LastEntry(ctx context.Context, set settings.Settings, log *slog.Logger) (term, index uint64, err error) {
	err = withStoppedNode(ctx, set, log, func(_ *domains, c consensus.Config) (err error) {
		term, index, err = consensus.LastEntry(c)
		return err
	})
	return term, index, err
}

// RecoverSingle turns a stopped node into the only member of a new cluster, keeping all of its data. It returns the
// new cluster's ID. No other process may be using the data folder.
func RecoverSingle(ctx context.Context, set settings.Settings, log *slog.Logger) (id string, err error) {
	err = withStoppedNode(ctx, set, log, func(_ *domains, c consensus.Config) (err error) {
		id, err = consensus.RecoverSingle(c)
		return err
	})
	if err != nil {
		return "", err
	}
	return id, cluster.ForgetAll(set.DataDir)
}

// withStoppedNode loads the data folder of a stopped node, and calls `do` with its domains and its raft configuration.
func withStoppedNode(ctx context.Context, set settings.Settings, log *slog.Logger, do func(*domains, consensus.Config) error) (err error) {
	env := newEnvironment(set, Options{Log: log, Clock: clock.FromEnv()})
	defer func() { err = errors.Join(err, env.close()) }()
	path := filepath.Join(set.DataDir, databaseFile)
	if _, err := os.Stat(path); err != nil {
		return &settings.Error{Setting: "data-dir", Value: set.DataDir, Want: "must be the data folder of a node: " + err.Error()}
	}
	lock, err := env.lockDataDir()
	if err != nil {
		return err
	}
	if err := datadir.Verify(set.DataDir, settings.StorageSQLite); err != nil {
		return err
	}
	image, err := sqlite.Open(ctx, sqlite.Config{Path: path, Log: log})
	if err != nil {
		return err
	}
	env.onClose((&embedded{database: image, log: log}).Close)
	d := newStoppedDomains(env)
	if _, err := image.Load(ctx, d.states.Load); err != nil {
		return err
	}
	return do(d, consensus.Config{
		Dir: set.DataDir, Lock: lock, Database: image, Applier: d.states, Reload: func() error { return d.states.reload(ctx, image) },
		Clock: env.clock, Logger: log,
	})
}
