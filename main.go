// Nacre is a configuration and service-discovery server that is compatible with Nacos.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/app/hangup"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/server/base/platform"
)

func main() {
	ctx, restore := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	// The first signal starts an orderly shutdown and restores the default signal handling. A second signal
	// therefore ends the process immediately.
	context.AfterFunc(ctx, restore)
	ctx, hangUps := hangup.Handle(ctx)
	platform.EnableEscapes(os.Stdout)
	platform.EnableEscapes(os.Stderr)
	os.Exit(cli.Main(ctx, os.Args[1:], cli.Env{
		Stdin:        os.Stdin,
		Stdout:       os.Stdout,
		Stderr:       os.Stderr,
		Environ:      os.Environ(),
		Serve:        hangUps.Serve,
		ServeDemo:    app.RunDemo,
		LastEntry:    app.LastEntry,
		Recover:      app.RecoverSingle,
		Plan:         app.PlanDatabase,
		CheckStorage: app.CheckStorage,

		ResetPassword: app.ResetPassword,
	}))
}
