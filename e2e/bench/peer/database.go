package peer

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

// Database is a MariaDB or a PostgreSQL for one Nacre.
type Database struct {
	DSN string
	// Env has the environment variables that make Nacre use the database.
	Env []string

	server dbtest.Server
	cmd    *exec.Cmd
}

// StartDatabase starts an empty database for the storage mysql or postgres in the new folder dir. The caller must stop it.
func StartDatabase(ctx context.Context, storage, dir string) (*Database, error) {
	const host, name = "127.0.0.1", "nacre"
	port, err := porttest.Free()
	if err := errors.Join(err, os.Mkdir(dir, 0o700)); err != nil {
		return nil, err
	}
	cache := "--innodb-buffer-pool-size=1G"
	if storage == settings.StoragePostgres {
		cache = "--shared-buffers=1GB"
	}
	d := new(Database)
	d.server, err = dbtest.Install(storage, dir, host, host, port, func(name string, args ...string) *exec.Cmd {
		d.cmd = exec.Command(name, append(args, cache)...)
		return d.cmd
	})
	if err != nil {
		return nil, err
	}
	if err = d.server.Start(); err == nil {
		err = d.server.Make(ctx, name)
	}
	if err != nil {
		d.Stop()
		return nil, err
	}
	d.DSN = d.server.DSN(host, name)
	d.Env = []string{"NACRE_STORAGE=" + storage, settings.Env(settings.DatabaseOf(storage).Setting) + "=" + d.DSN}
	return d, nil
}

// Stop kills the database.
func (d *Database) Stop() { _ = d.server.Stop(syscall.SIGKILL) }

// CPU returns the CPU time of the database since its start, or 0 if d is nil.
func (d *Database) CPU() (time.Duration, error) {
	if d == nil {
		return 0, nil
	}
	postgres, ok := d.server.(*postgrestest.Server)
	if !ok {
		return proc.CPU(d.cmd.Process.Pid)
	}
	var running time.Duration
	for _, pid := range postgres.Processes() { // one for each connection
		used, _ := proc.CPU(pid) // it may have just ended
		running += used
	}
	ended, err := proc.ReapedCPU(d.cmd.Process.Pid)
	return running + ended, err
}
