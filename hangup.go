package main

import (
	"context"
	"log/slog"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/nacre-server/nacre/server/app"
	"github.com/nacre-server/nacre/server/settings"
)

// hangUp decides what SIGHUP does. It stops a command, as its terminal has closed. A server reloads what it can, and stops in order where it was
// started in a terminal that has closed.
type hangUp struct {
	stop     context.CancelFunc
	reload   chan struct{}
	serving  atomic.Bool
	terminal bool // whether the process was started in one
}

// hasTerminal reports whether the process has a controlling terminal.
func hasTerminal() bool {
	f, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	_ = f.Close()
	return true
}

// handle handles signals until the process exits. When a terminal closes, both the shell and the kernel send
// one.
func (h *hangUp) handle(signals <-chan os.Signal) {
	for range signals {
		if !h.serving.Load() || h.terminal && !hasTerminal() {
			h.stop()
			continue
		}
		select {
		case h.reload <- struct{}{}:
		default: // one is pending
		}
	}
}

// serve runs a server, which keeps running when the reader of its log exits. Other commands stop then, for
// example in a pipe to head.
func (h *hangUp) serve(ctx context.Context, s settings.Settings, log *slog.Logger, level *slog.LevelVar) error {
	signal.Ignore(syscall.SIGPIPE)
	h.serving.Store(true)
	return app.Run(ctx, s, app.Options{Log: log, Level: level, Reload: h.reload})
}
