// Package reftime persists the registry's latest change time. This time must never decrease, even if the clock is
// set back, because clients ignore an instance list that is older than the last one they received.
package reftime

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const (
	fileName = "naming.time"
	// lead is how far ahead the stored time is kept, relative to the latest time that clients have seen. This makes
	// writes rare.
	lead     = time.Minute
	interval = time.Second
)

// File is the file in the data folder that stores the latest change time that clients may have seen.
type File struct {
	path   string
	naming *naming.Registry
	log    *slog.Logger
}

// New returns the file in the folder dir.
func New(dir string, registry *naming.Registry, log *slog.Logger) *File {
	return &File{filepath.Join(dir, fileName), registry, log}
}

// Load reads the time that the previous run stored, and makes the registry assign only later change times, even if
// the clock was set back before the restart.
func (t *File) Load() error {
	b, err := os.ReadFile(t.path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	ms, err := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64)
	if err != nil {
		t.log.Warn("read last change time of services failed, using the clock", "file", t.path, "error", err)
		return nil
	}
	t.naming.RaiseRefMs(ms + 1)
	return nil
}

// Run keeps the stored time ahead of what clients have seen, until ctx ends.
func (t *File) Run(ctx context.Context) error {
	saved, failing := int64(0), false
	for {
		if ms := t.naming.RefMs(); ms > 0 && ms+lead.Milliseconds()/2 > saved {
			ms += lead.Milliseconds()
			err := t.save(ms)
			if err == nil {
				saved = ms
			} else if !failing { // not fatal: the node can still serve, for example with a full disk
				t.log.Warn("write last change time of services failed, retrying", "error", err)
			}
			failing = err != nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(interval):
		}
	}
}

func (t *File) save(ms int64) error {
	return atomicfile.Write(t.path, fmt.Appendln(nil, ms))
}

// Finish stores the exact last time after all clients have disconnected.
func (t *File) Finish() {
	if ms := t.naming.RefMs(); ms > 0 {
		_ = t.save(ms) // if this fails, the next run starts up to a minute ahead
	}
}
