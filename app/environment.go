package app

import (
	"cmp"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/telemetry/logbuffer"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
)

// environment is what all parts of a server share.
type environment struct {
	settings      settings.Settings
	tuning        Tuning
	adminPassword string
	reload        <-chan struct{}
	clock         clock.Clock
	started       time.Time

	log, requestLog *slog.Logger
	logLevel        *slog.LevelVar // nil if the level is fixed
	// logs holds the most recent log lines. Request lines are kept separately in requestLogs, because they would
	// displace all other lines.
	logs, requestLogs *logbuffer.Buffer
	metrics           *metrics.Registry
	callers           *callers.Counter

	closers []func() error
	closing sync.Once
}

func newEnvironment(set settings.Settings, o Options) *environment {
	output := cmp.Or(o.Log, slog.Default()).Handler()
	logs, requestLogs := new(logbuffer.Buffer), new(logbuffer.Buffer)
	now := cmp.Or[clock.Clock](o.Clock, clock.System{})
	return &environment{
		settings: set, tuning: o.Tuning.withDefaults(), adminPassword: o.AdminPassword, reload: o.Reload,
		clock: now, started: now.Now(),
		log: slog.New(logs.Tee(output)), requestLog: slog.New(requestLogs.Tee(output)), logLevel: o.Level,
		logs: logs, requestLogs: requestLogs, metrics: metrics.New(), callers: callers.New(),
	}
}

// onClose registers how to release something that a constructor has acquired.
func (s *environment) onClose(release func() error) { s.closers = append(s.closers, release) }

// close releases everything in the reverse order of its acquisition. Further calls do nothing.
func (s *environment) close() (err error) {
	s.closing.Do(func() {
		for _, release := range slices.Backward(s.closers) {
			err = errors.Join(err, release())
		}
	})
	return err
}

// storage returns the storage type as reported by the APIs.
func (s *environment) storage() string {
	if s.settings.External() {
		return s.settings.Storage
	}
	return "embedded"
}

func (s *environment) setLogLevel(level string) error {
	if s.logLevel == nil {
		return fault.New(fault.Invalid, "the log level can't be changed at runtime")
	}
	if err := s.logLevel.UnmarshalText([]byte(strings.TrimSpace(level))); err != nil {
		return fault.Wrap(fault.Invalid, err, "unknown log level %q, must be debug, info, warn or error", level)
	}
	return nil
}
