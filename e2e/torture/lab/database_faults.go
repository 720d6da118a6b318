package lab

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/server/storage/dbtest"
)

// statementTimeout limits the SQL statements that the test runs as the database's administrator. It only detects hangs.
const statementTimeout = time.Minute

// session runs statements in one session of the administrator, which lasts until end is called.
func (d *Database) session(statements ...string) (end func() error, err error) {
	db, err := dbtest.Connect(d.DSN(d.lab.Control(DatabaseID), databaseName))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), statementTimeout)
	defer cancel()
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	end = func() error { return errors.Join(conn.Close(), db.Close()) }
	for _, s := range statements {
		if _, err := conn.ExecContext(ctx, s); err != nil {
			return nil, errors.Join(err, end())
		}
	}
	return end, nil
}

func (d *Database) exec(statements ...string) error {
	end, err := d.session(statements...)
	if err != nil {
		return err
	}
	return end()
}

// Transact runs statements in one transaction, as another program would.
func (d *Database) Transact(statements ...string) error {
	return d.exec(slices.Concat([]string{"BEGIN"}, statements, []string{"COMMIT"})...)
}

// Column returns the results of a query for one column.
func (d *Database) Column(query string) (values []string, _ error) {
	db, err := dbtest.Connect(d.DSN(d.lab.Control(DatabaseID), databaseName))
	if err != nil {
		return nil, err
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(context.Background(), statementTimeout)
	defer cancel()
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var value string
		if err := rows.Scan(&value); err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, rows.Err()
}

// set changes a setting of PostgreSQL until undo is called.
func (d *Database) set(name, value string) (undo func() error, err error) {
	alter := func(change string) error {
		return d.exec("SET default_transaction_read_only = off", "ALTER SYSTEM "+change, "SELECT pg_reload_conf()")
	}
	return func() error { return alter("RESET " + name) }, alter("SET " + name + " = '" + value + "'")
}

// LoseStandby makes each commit of PostgreSQL wait for a synchronous standby that isn't connected.
func (d *Database) LoseStandby() (undo func() error, err error) {
	return d.set("synchronous_standby_names", "standby")
}

// ReadOnly makes the database refuse all changes.
func (d *Database) ReadOnly() (undo func() error, err error) {
	if d.IsPostgres() {
		return d.set("default_transaction_read_only", "on")
	}
	return func() error { return d.exec("SET GLOBAL read_only = OFF") }, d.exec("SET GLOBAL read_only = ON")
}

// Lock locks the table of configurations in another session.
func (d *Database) Lock() (undo func() error, err error) {
	if d.IsPostgres() {
		return d.session("BEGIN", "LOCK TABLE config_info IN ACCESS EXCLUSIVE MODE")
	}
	return d.session("LOCK TABLES config_info WRITE")
}

// Replicate copies the database, like a standby that receives nothing from now on. failOver kills the database, and
// starts the copy in its place.
func (d *Database) Replicate() (failOver func() error, err error) {
	folders := []string{filepath.Join(d.dir, "data")}
	if d.lab.cfg.Small {
		folders = append(folders, filepath.Join(d.Tables(), "tables"))
	}
	copyOf := func(folder string) string { return filepath.Join(d.dir, "standby-"+filepath.Base(folder)) }
	err = d.Freeze()
	for _, folder := range folders {
		err = errors.Join(err, run("cp", "-a", folder, copyOf(folder)))
	}
	return func() error {
		err := d.Stop(syscall.SIGKILL)
		for _, folder := range folders {
			err = errors.Join(err, os.RemoveAll(folder), run("mv", copyOf(folder), folder))
		}
		return errors.Join(err, d.Start())
	}, errors.Join(err, d.Signal(syscall.SIGCONT))
}
