package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// DatabaseID is the ID of the database in the network. It must differ from the IDs of the nodes, which
// start at 1.
const DatabaseID = 200

const databaseName = "torture"

// databasePort is the port of the database if it has its own namespace.
const databasePort = 3306

// Database is the MariaDB or PostgreSQL server that all nodes share. It is a separate host in the network, so that its link can
// be cut.
type Database struct {
	dbtest.Server
	lab *Lab
	dir string
}

// addDatabase installs the database and starts it.
func (l *Lab) addDatabase() error {
	if err := l.Add(DatabaseID); err != nil {
		return err
	}
	d := &Database{lab: l, dir: filepath.Join(l.cfg.Dir, "database")}
	l.Database = d
	if err := d.begin(); err != nil || !l.cfg.Small {
		return err
	}
	return d.moveTables()
}

// Tables returns the folder of the small file system that has the tables, if Config.Small is set.
func (d *Database) Tables() string { return d.dir + "-tables" }

// moveTables puts the tables on a small file system. The database's logs stay where they are.
func (d *Database) moveTables() error {
	folder := filepath.Join(d.dir, "data", databaseName)
	if d.IsPostgres() {
		folder = filepath.Join(d.dir, "data", "base")
	}
	moved := filepath.Join(d.Tables(), "tables")
	if err := errors.Join(d.Stop(syscall.SIGTERM), os.Mkdir(d.Tables(), 0o755)); err != nil {
		return err
	}
	if err := syscall.Mount("torture", d.Tables(), "tmpfs", 0, "size=384m"); err != nil {
		return fmt.Errorf("create small file system: %w", err)
	}
	if err := errors.Join(run("mv", folder, moved), os.Symlink(moved, folder)); err != nil {
		return err
	}
	return d.Start()
}

// IsPostgres reports whether the database is PostgreSQL, and not MariaDB.
func (d *Database) IsPostgres() bool { return d.lab.cfg.Storage == settings.StoragePostgres }

// begin installs a server with an empty database in d.dir, which must not exist yet, and starts it.
func (d *Database) begin() error {
	if err := os.Mkdir(d.dir, 0o755); err != nil {
		return err
	}
	port := databasePort
	if !d.lab.HasNamespaces() {
		port = d.lab.port - 1
	}
	s, err := dbtest.Install(d.lab.cfg.Storage, d.dir, d.lab.Listen(DatabaseID), d.lab.Control(DatabaseID), port, func(name string, args ...string) *exec.Cmd {
		return d.lab.Command(DatabaseID, name, args...)
	})
	if err != nil {
		return err
	}
	d.Server = s
	return d.Start()
}

// Start starts the server and creates the database if it doesn't exist.
func (d *Database) Start() error {
	if err := d.Server.Start(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), statementTimeout)
	defer cancel()
	if err := d.Make(ctx, databaseName); err != nil || d.IsPostgres() {
		return err
	}
	return d.exec("GRANT ALL ON " + databaseName + ".* TO " + nodeUser + " IDENTIFIED BY '" + nodeUser + "'")
}

// nodeUser is the name and the password of the nodes' account in MariaDB. An administrator could write to a read-only server.
const nodeUser = "node"

// Swap replaces the running server by a new one with an empty database, as after the loss of a volume. The
// returned function restores the old server.
func (d *Database) Swap() (restore func() error, err error) {
	old, saved := d.Server, d.dir+"-saved"
	if err := errors.Join(old.Stop(syscall.SIGKILL), os.Rename(d.dir, saved)); err != nil {
		return nil, err
	}
	return func() error {
		if err := errors.Join(d.Stop(syscall.SIGKILL), os.RemoveAll(d.dir), os.Rename(saved, d.dir)); err != nil {
			return err
		}
		d.Server = old
		return d.Start()
	}, d.begin()
}

// args returns the flags that make a node use the database, or nil if there is no database.
func (d *Database) args() []string {
	if d == nil {
		return nil
	}
	storage := d.lab.cfg.Storage
	dsn := d.DSN(d.lab.Peer(DatabaseID), databaseName)
	if !d.IsPostgres() {
		dsn = nodeUser + ":" + nodeUser + dsn[strings.Index(dsn, "@"):]
	}
	return []string{"--storage", storage, "--" + settings.DatabaseOf(storage).Setting, dsn}
}

func (d *Database) close() {
	if d == nil || d.Server == nil {
		return
	}
	if err := d.Stop(syscall.SIGKILL); err != nil {
		fmt.Fprintln(os.Stderr, "torture:", err)
	}
	if d.lab.cfg.Small {
		_ = syscall.Unmount(d.Tables(), syscall.MNT_DETACH)
	}
}
