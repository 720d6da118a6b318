// Package command contains what all commands share: their environment, prompts, and exit codes.
package command

import (
	"context"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// Env holds what commands need besides their arguments.
type Env struct {
	Stdout, Stderr io.Writer
	// Stdin is used for confirmations if it is a terminal; nil turns them off.
	Stdin io.Reader
	// Environ is the environment in the format of os.Environ.
	Environ []string
	// Serve runs a server until ctx ends and the server has stopped. level is the log level of log; Serve may
	// change it.
	Serve func(ctx context.Context, s settings.Settings, log *slog.Logger, level *slog.LevelVar) error
	// ServeDemo runs a server like Serve, but as a node of the demo. A request on `record` makes the node store incidents
	// and events at once. If `backfill` isn't nil, the node takes no samples for its charts until that has returned.
	ServeDemo func(
		ctx context.Context, s settings.Settings, log *slog.Logger, level *slog.LevelVar,
		now clock.Clock, record <-chan chan<- error, backfill func(context.Context, series.Backfill),
	) error

	// LastEntry returns the term and the index of the last log entry of the node in a data folder.
	LastEntry func(ctx context.Context, s settings.Settings, log *slog.Logger) (term, index uint64, err error)

	// Recover makes the node of a data folder the only member of a new cluster, and returns the cluster's id.
	Recover func(ctx context.Context, s settings.Settings, log *slog.Logger) (string, error)

	// Plan returns the SQL statements that the server would execute at startup to update the tables of the
	// external database.
	Plan func(ctx context.Context, s settings.Settings) ([]string, error)
	// CheckStorage reports a malformed DSN, and conflicts that stop a first start, without connecting. The summary is nil
	// unless there is a valid DSN.
	CheckStorage func(s settings.Settings) (*settings.DatabaseSummary, error)

	// ResetPassword sets a user's password while no server is running, and returns a message to print. An empty
	// name selects the only administrator. `admin` makes the user an administrator, creating the user if necessary.
	// `removeTwoFactor` turns off the user's two-factor login. The `password` callback returns the user's new
	// password, and is called only after all other checks have passed.
	ResetPassword func(ctx context.Context, s settings.Settings, log *slog.Logger, name string,
		admin, removeTwoFactor bool, password func(name string) (string, error)) (string, error)

	// HintTimeout, if not 0, replaces the short timeouts of requests for completions, suggestions and checks. Only
	// tests set it.
	HintTimeout time.Duration

	// Args are the arguments of the call, without the name of the program.
	Args []string
	// Writes means that the command can change a server.
	Writes bool
	// server is what NameServer was called with.
	server string

	ctx context.Context
	// cleanups are the functions that Close calls. Copies of an Env share them.
	cleanups *[]func()
	// LogJSON is set when the process logs JSON. An error that ends the process is then logged as JSON, too.
	LogJSON bool
	// ErrorsAsJSON is set when the call asks for its result as JSON. Report then prints the error as JSON, too.
	ErrorsAsJSON bool
}

// Start prepares e for a command that runs until ctx ends. Call Close after the command.
func (e *Env) Start(ctx context.Context) { e.ctx, e.cleanups = ctx, new([]func()) }

// OnClose registers a function for Close.
func (e *Env) OnClose(f func()) { *e.cleanups = append(*e.cleanups, f) }

// Close releases the resources of the command, such as its connections. The last one goes first, so that a file
// is closed before its folder is deleted, as Windows requires.
func (e *Env) Close() {
	for _, f := range slices.Backward(*e.cleanups) {
		f()
	}
}

// IgnoreInterrupt replaces the context after a Ctrl+C that was meant for a child process. The next signal ends
// the new context.
func (e *Env) IgnoreInterrupt() {
	ctx, stop := signal.NotifyContext(context.WithoutCancel(e.ctx), os.Interrupt, syscall.SIGTERM)
	e.ctx = ctx
	e.OnClose(stop)
}

// Context returns a context that ends when the process receives a stop signal.
func (e *Env) Context() context.Context { return e.ctx }

// Getenv returns an environment variable, or "" when it is not set.
func (e *Env) Getenv(name string) string {
	for _, pair := range e.Environ {
		if n, value, _ := strings.Cut(pair, "="); n == name {
			return value
		}
	}
	return ""
}

// Progress returns an Env for printing progress messages. If the result is printed as JSON or YAML, the returned
// Env discards standard output.
func (e *Env) Progress(format output.Flags) *Env {
	if format.IsText() {
		return e
	}
	quiet := *e
	quiet.Stdout = io.Discard
	return &quiet
}

// NewLogger returns a logger for a value of the setting log-format.
func NewLogger(format string, level slog.Leveler, w io.Writer) *slog.Logger {
	opts := &slog.HandlerOptions{Level: level}
	if format == settings.LogJSON {
		return slog.New(slog.NewJSONHandler(w, opts))
	}
	return slog.New(slog.NewTextHandler(w, opts))
}
