// Package systemd reports the state of the server to systemd.
package systemd

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// Service is a server that systemd may have started as a service of type notify.
type Service struct {
	// URL is where the server answers requests.
	URL string
	// DrainTimeout is how long requests in flight may take when the server stops.
	DrainTimeout time.Duration
	// Probe reads the server's state, so that a deadlock in the server stops the watchdog reports. Its result
	// doesn't matter: a server that isn't ready is still alive.
	Probe func()
	Log   *slog.Logger
}

// Run reports the server's state to systemd. It sends "ready" once the `serving` channel is closed, periodic
// keep-alives if the watchdog is enabled, and "stopping" when ctx ends. It does nothing if systemd doesn't expect
// reports.
//
// A cluster node reports that it is ready even if there is no leader yet. Otherwise, systemd would not finish
// starting the first nodes of a cluster.
func (s Service) Run(ctx context.Context, serving <-chan struct{}) error {
	select {
	case <-ctx.Done():
	case <-serving:
		s.notify(daemon.SdNotifyReady + "\nSTATUS=Serving " + s.URL)
		s.feedWatchdog(ctx)
	}
	// The additional minute is for writing the state to disk.
	limit := s.DrainTimeout + time.Minute
	s.notify(fmt.Sprintf("%s\nSTATUS=Stopping\nEXTEND_TIMEOUT_USEC=%d", daemon.SdNotifyStopping, limit.Microseconds()))
	return nil
}

// feedWatchdog sends keep-alives to systemd's watchdog, if it is enabled, until ctx ends.
func (s Service) feedWatchdog(ctx context.Context) {
	limit, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		s.Log.Warn("systemd watchdog disabled", "error", err)
	}
	if limit <= 0 {
		<-ctx.Done()
		return
	}
	tick := time.NewTicker(limit / 3)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		s.Probe()
		s.notify(daemon.SdNotifyWatchdog)
	}
}

func (s Service) notify(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		s.Log.Warn("notify systemd failed", "error", err)
	}
}
