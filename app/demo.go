package app

import (
	"context"
	"log/slog"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// RunDemo runs a node of `nacre demo` on the demo's clock. It opens incidents sooner than a server, so that the tour
// doesn't wait, and hashes the demo's random password cheaply.
func RunDemo(
	ctx context.Context, s settings.Settings, log *slog.Logger, level *slog.LevelVar,
	now clock.Clock, record <-chan chan<- error, backfill func(context.Context, series.Backfill),
) error {
	return Run(ctx, s, Options{
		Log: log, Level: level, Clock: now,
		Tuning: Tuning{Backfill: backfill, Record: record, IncidentDelay: 3 * time.Second, PasswordCost: passwords.MinCost},
	})
}
