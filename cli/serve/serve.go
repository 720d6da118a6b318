// Package serve has the commands that use the settings of a server: serve, config check, health and maintenance.
package serve

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/version"
)

// Cmd runs a server.
type Cmd struct {
	settingFlags
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return "Precedence: flags, environment variables, the file set with --config, defaults. " +
		"SIGTERM and SIGINT stop the server with exit code 0. SIGHUP reloads the certificate files. Exit codes: 1 runtime failure, 2 invalid settings."
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env) error {
	s, warnings, err := c.load(env.Environ)
	env.LogJSON = env.LogJSON || s.LogFormat == settings.LogJSON // the settings file can also select JSON
	level := &slog.LevelVar{}
	level.Set(s.LogLevel)
	log := command.NewLogger(s.LogFormat, level, env.Stderr)
	if err != nil {
		for _, w := range warnings { // they may explain the error
			log.Warn(w)
		}
		return err
	}
	dataDir, err := filepath.Abs(s.DataDir)
	if err != nil {
		return fmt.Errorf("resolve data-dir: %w", err)
	}
	info := version.Get()
	// With another level or format, the user has asked for a log.
	s.AtTerminal = output.IsTerminal(env.Stderr) && s.LogFormat != settings.LogJSON && s.LogLevel == slog.LevelInfo
	if s.AtTerminal {
		log = withGreeting(log, env.Stderr, info.Version, dataDir, s)
	}
	slog.SetDefault(log)
	log.Info(msgStarting, "data-dir", dataDir, "version", info.Version, "commit", info.Commit, "go", info.Go)
	for _, w := range warnings {
		log.Warn(w)
	}
	switch {
	case s.SuggestsAuthOff():
		log.Info(msgLoginsOn)
	case s.OpenToLocalhost():
		log.Info(msgLoginsOff)
	case !s.Auth:
		log.Warn("authentication disabled by --insecure: anyone who can reach http-addr can read and change all configurations", "http-addr", s.HTTPAddr)
	}
	serve := func(ctx context.Context) error { return env.Serve(ctx, s, log, level) }
	if env.Getenv("NOTIFY_SOCKET") != "" { // systemd kills a process whose server has stopped
		err = serve(env.Context())
	} else {
		err = serveOutsideMaintenance(env.Context(), s, log, serve)
	}
	if err != nil {
		return explainPermission(err, dataDir)
	}
	log.Info("stopped")
	return nil
}

// explainPermission adds the fix to an error about a missing permission for the data folder, a file in it or a folder above it.
func explainPermission(err error, dataDir string) error {
	denied, ok := errors.AsType[*fs.PathError](err)
	if !ok || !errors.Is(denied, fs.ErrPermission) {
		return err
	}
	const separator = string(filepath.Separator)
	path, failed := filepath.Abs(denied.Path)
	isRelated := strings.HasPrefix(path+separator, dataDir+separator) || strings.HasPrefix(dataDir, path+separator)
	if failed != nil || !isRelated {
		return err
	}
	user := "the server's user"
	if id := os.Getuid(); id >= 0 { // Windows has none
		user += fmt.Sprintf(" (ID %d)", id)
	}
	return fmt.Errorf("%w\nMake %s the owner of the data folder %s and its files, or set data-dir to a folder that this user can write.", err, user, dataDir)
}

// LogsJSON reports whether args start a server that logs JSON. It also works if args or the environment
// are invalid, so that the error about them is logged as JSON.
func LogsJSON(args []string, env *command.Env) bool {
	if len(args) > 0 && args[0] != "serve" && !strings.HasPrefix(args[0], "-") {
		return false
	}
	format := env.Getenv(settings.Env("log-format"))
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--log-format="); ok {
			format = value
		} else if arg == "--log-format" && i+1 < len(args) {
			format = args[i+1]
		}
	}
	return format == settings.LogJSON
}
