// Package lastknown keeps the ephemeral instances in a file, so that a restarted server can list them to consumers
// until they have registered again.
package lastknown

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const (
	fileName = "instances.json.gz"
	// The file is written at most once per interval, plus pausePerInstance for each instance in it. That keeps the
	// cost below about 1 % of a core.
	interval         = time.Second
	pausePerInstance = time.Millisecond
	// maxAge is how long saved instances are trusted. Later, their addresses may belong to other applications.
	maxAge = time.Hour
	// refreshInterval keeps the file of an unchanging fleet young, in case the server crashes.
	refreshInterval = time.Minute
	// returnTime is how long a peer must have been running for its instances to be better than the saved ones.
	returnTime = time.Minute
)

// Peers are the other members of the cluster, if there are any.
type Peers interface {
	// RunSince reports whether one of them has been running since a time, in ms since 1970.
	RunSince(ms int64) bool
	// Remembered returns the instances that one of them is still waiting for.
	Remembered(ctx context.Context) []naming.ServiceInstances
}

// File is the file in the data folder. Its methods must not run concurrently.
type File struct {
	path    string
	naming  *naming.Registry
	peers   Peers
	clock   clock.Clock
	log     *slog.Logger
	version uint64 // of the registry, when it was last written
	savedMs int64
	// restoredMs is when the restored instances were saved. It is 0 if there are none, or if a peer's have replaced them.
	restoredMs int64
}

type content struct {
	SavedMs  int64
	Services []naming.ServiceInstances
}

// New returns the file in the folder dir.
func New(dir string, registry *naming.Registry, peers Peers, c clock.Clock, log *slog.Logger) *File {
	return &File{path: filepath.Join(dir, fileName), naming: registry, peers: peers, clock: c, log: log}
}

// Restore passes the saved instances to the registry. If there are none, or a running peer knows the current ones, it
// passes those that the peers are waiting for, so that consumers get the same list from each node. The argument
// peersHadClients is false if the whole cluster has had no clients since its start.
func (f *File) Restore(ctx context.Context, peersHadClients bool) {
	saved, err := f.read()
	knownSince := max(saved.SavedMs, clock.Millis(f.clock)-returnTime.Milliseconds())
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		f.log.Warn("read last known instances failed", "file", f.path, "error", err)
	case f.ageOf(saved.SavedMs) > maxAge, peersHadClients && f.peers.RunSince(knownSince):
		_ = os.Remove(f.path) // it is out of date; Run reports a folder that can't be written
	default:
		f.naming.Remember(saved.Services)
		if peersHadClients {
			f.restoredMs = saved.SavedMs
		}
		return
	}
	f.naming.Remember(f.peers.Remembered(ctx))
}

// ageOf also counts a time in the future as old, because the clock was wrong then or is now.
func (f *File) ageOf(ms int64) time.Duration { return clock.Since(f.clock, time.UnixMilli(ms)).Abs() }

func (f *File) read() (saved content, err error) {
	packed, err := os.ReadFile(f.path)
	if err != nil {
		return saved, err
	}
	in, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return saved, err
	}
	err = json.NewDecoder(in).Decode(&saved)
	return saved, err
}

// Run writes the file after changes, and a last time when ctx ends.
func (f *File) Run(ctx context.Context) {
	pause := interval
	failing := false
	for stopping := false; !stopping; {
		select {
		case <-ctx.Done():
			stopping = true
			f.version = 0 // also record when this node stopped
		case <-time.After(pause):
		}
		if !stopping && f.restoredMs != 0 && f.peers.RunSince(f.restoredMs) { // the peer was unreachable at the start
			f.naming.Remember(f.peers.Remembered(ctx))
			f.restoredMs = 0
		}
		instances, err := f.save()
		if err != nil && !failing {
			f.log.Warn("write last known instances failed, retrying", "error", err)
		}
		failing = err != nil
		pause = interval + time.Duration(instances)*pausePerInstance
	}
}

// save writes the instances if they have changed or the file needs a refresh, and returns their number.
func (f *File) save() (instances int, err error) {
	if f.ageOf(f.savedMs) > refreshInterval {
		f.version = 0
	}
	services, version := f.naming.Ephemeral(f.version)
	if version == f.version {
		return 0, nil
	}
	for _, s := range services {
		instances += len(s.Instances)
	}
	if err := f.write(services); err != nil {
		return instances, err
	}
	f.version = version
	f.savedMs = clock.Millis(f.clock)
	return instances, nil
}

func (f *File) write(services []naming.ServiceInstances) error {
	if len(services) == 0 {
		return os.RemoveAll(f.path)
	}
	var packed bytes.Buffer
	out, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	if err := json.NewEncoder(out).Encode(content{clock.Millis(f.clock), services}); err != nil {
		return err
	}
	if err := out.Close(); err != nil {
		return err
	}
	return atomicfile.Write(f.path, packed.Bytes())
}
