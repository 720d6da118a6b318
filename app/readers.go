package app

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// lastReadsTimeout is how long a stopping node tries to store its reads.
const lastReadsTimeout = time.Second

// ReadRecorder returns the recorder of the readers of configurations. Tests use it to store reads at times of their choice.
func (s *operations) ReadRecorder() *readers.Recorder {
	return readers.NewRecorder(readers.Config{
		Log: s.reads, Timeline: s.timeline, Logger: s.log, Interval: max(readers.Interval, s.tuning.ActivityInterval),
		Fleet: func(ctx context.Context) readers.Fleet { return s.ops.Clients.Fleet(ctx, s.ops.System()) },
		Ready: func() bool { return s.backend.Ready() == nil && s.emptyGuard.Doubt() == nil }, Leads: s.Leads,
		Exists: func(k config.Key) bool { return s.configs.Item(k) != nil }, HasNamespace: s.namespaces.Exists,
	})
}

// storeLastReads stores the unsaved reads of a node that stops. It must run while the clients are connected, which tell their names.
func (s *operations) storeLastReads(ctx context.Context) {
	if s.tuning.Sampled != nil || len(s.reads.Unsaved(readers.Filter{})) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, max(lastReadsTimeout, s.tuning.Timeouts.Part))
	defer cancel()
	if err := s.ReadRecorder().Store(ctx, 0); err != nil {
		s.log.Info("recording the last readers failed", "error", err)
	}
}
