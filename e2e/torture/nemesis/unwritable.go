package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// unreported is how long a database stays unwritable if the nodes don't report it. It exceeds check.Limits.Green by the
// time that the first write takes to fail.
const unreported = 40 * time.Second

// unwritable causes a fault in which the database answers, but stores nothing. The fault lasts until each node has
// failed /readyz with one of the causes, and `meanwhile` has run.
func (n *Nemesis) unwritable(f *history.Fault, cause func() (undo func() error, err error), meanwhile func() error, causes ...string) error {
	f.Nodes, f.Unwritable = n.Lab.IDs(), true
	undo, err := cause()
	if err != nil {
		return err
	}
	begin := time.Now()
	for _, id := range f.Nodes {
		err = errors.Join(err, eventually(n.Limit(unreported)-time.Since(begin), func(ctx context.Context) error { return n.names(ctx, id, causes...) }))
	}
	f.Text = fmt.Sprintf("reported within %.1f s", time.Since(begin).Seconds())
	for _, id := range f.Nodes {
		err = errors.Join(err, n.World.CheckReadsUnlessBehind(context.Background(), id))
	}
	return errors.Join(err, meanwhile(), undo())
}

// names returns nil if a node fails /readyz with one of the causes.
func (n *Nemesis) names(ctx context.Context, id int, causes ...string) error {
	err := n.Lab.Node(id).Ready(ctx)
	if err == nil {
		return fmt.Errorf("node %d is still ready", id)
	}
	for _, cause := range causes {
		if strings.Contains(err.Error(), cause) {
			return nil
		}
	}
	return fmt.Errorf("node %d names none of the causes %q: %w", id, causes, err)
}

// noneIsReady checks that no node calls itself ready again in the next seconds.
func (n *Nemesis) noneIsReady() error {
	for end := time.Now().Add(4 * time.Second); time.Now().Before(end); sleep(100 * time.Millisecond) {
		for _, id := range n.Lab.IDs() {
			if n.Lab.Node(id).Ready(context.Background()) == nil {
				return fmt.Errorf("node %d is ready again, although the database stores nothing", id)
			}
		}
	}
	return nil
}

func (n *Nemesis) databaseStandby(f *history.Fault) error {
	return n.unwritable(f, n.Lab.Database.LoseStandby, n.noneIsReady, "standby")
}

// databaseLock expects the description of the wait, because a node gives it for blocked reads and blocked writes alike.
func (n *Nemesis) databaseLock(f *history.Fault) error {
	cause := "lock"
	if n.Lab.Database.IsPostgres() {
		cause = "holds AccessExclusiveLock on the table config_info"
	}
	return n.unwritable(f, n.Lab.Database.Lock, n.noneIsReady, cause)
}

// databaseFull fills the disk of the tables. A write that fits into a table's last pages may still succeed.
func (n *Nemesis) databaseFull(f *history.Fault) error {
	db := n.Lab.Database
	fillTables := func() (func() error, error) { return fill(db.Tables()) }
	nothing := func() error { return nil }
	if db.IsPostgres() {
		return n.unwritable(f, fillTables, nothing, "No space left on device")
	}
	// MariaDB 10.11 hangs and then aborts if a rollback needs space, too.
	err := n.unwritable(f, fillTables, nothing, "is full", "did not finish a write", "can't be reached")
	return errors.Join(err, db.Stop(syscall.SIGKILL), db.Start())
}

// databaseReadOnly also restarts a node, which must then serve reads.
func (n *Nemesis) databaseReadOnly(f *history.Fault) error {
	ids := n.Lab.IDs()
	node := n.Lab.Node(ids[n.choose(f, len(ids))])
	return n.unwritable(f, n.Lab.Database.ReadOnly, func() error {
		node.Kill()
		if err := node.Start(); err != nil {
			return err
		}
		if err := eventually(n.Limit(10*time.Second), node.Readable); err != nil {
			return fmt.Errorf("node %d serves no reads after a start on a read-only database: %w", node.ID, err)
		}
		return errors.Join(n.World.CheckReads(context.Background(), node.ID), n.noneIsReady())
	}, "read-only")
}
