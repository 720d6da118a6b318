package nemesis

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/server/base/settings"
)

// databaseKinds are the additional faults for nodes that share a database.
var databaseKinds = []kind{
	{name: "db-kill", what: "SIGKILL of the database, and restart some seconds later", do: (*Nemesis).databaseKill},
	{name: "db-pause", what: "SIGSTOP of the database for some seconds", do: (*Nemesis).databasePause},
	{name: "db-slow", what: "the database is paused most of the time", do: (*Nemesis).databaseSlow},
	{name: "db-cut", what: "no node can reach the database", namespaces: true, do: (*Nemesis).databaseCut},
	{name: "db-lost", what: "packets between one node and the database are dropped", namespaces: true, do: (*Nemesis).databaseLost},
	{name: "db-refused", what: "packets from one node to the database fail immediately", namespaces: true, do: (*Nemesis).databaseRefused},
	{name: "db-empty", what: "the database is temporarily replaced by an empty one", do: (*Nemesis).databaseEmpty},
	{name: "db-standby", what: "the only synchronous standby is lost", postgres: true, do: (*Nemesis).databaseStandby},
	{name: "db-full", what: "the disk with the tables is full", namespaces: true, small: true, do: (*Nemesis).databaseFull},
	{name: "db-lock", what: "another session locks the table of configurations", do: (*Nemesis).databaseLock},
	{name: "db-read-only", what: "the database is read-only, and a node restarts", do: (*Nemesis).databaseReadOnly},
	{name: "db-failover", what: "a copy that lacks the last writes replaces the database", do: (*Nemesis).databaseFailover},
	{name: "commit-exit", what: "a node exits right after a commit, before it responds", do: (*Nemesis).commitExit},
}

// sharedKinds are the general faults that nodes with a shared database must survive, too.
var sharedKinds = []string{"kill", "pause", "clock", "restart", "kill-all", "partition", "pair", "one-way", "wipe"}

// withoutRestart are the faults of a shared database through which all nodes keep running.
var withoutRestart = []string{
	"pause", "clock", "partition", "pair", "one-way",
	"db-kill", "db-pause", "db-slow", "db-cut", "db-lost", "db-refused", "db-standby", "db-full", "db-lock",
}

// MayRestart reports whether one of the faults may restart a node that shares a database.
func MayRestart(faults []Step) bool {
	return slices.ContainsFunc(faults, func(s Step) bool { return !slices.Contains(withoutRestart, s.Name) })
}

// DatabaseNames is like Names, but for nodes that share a database.
func DatabaseNames(storage string, nodes int, namespaces bool) (can []string, not map[string]string) {
	can, not = Names(nodes, namespaces)
	can = slices.DeleteFunc(can, func(name string) bool { return !slices.Contains(sharedKinds, name) })
	maps.DeleteFunc(not, func(name, _ string) bool { return !slices.Contains(sharedKinds, name) })
	for _, k := range databaseKinds {
		switch {
		case k.postgres && storage != settings.StoragePostgres:
		case k.namespaces && !namespaces:
			not[k.name] = "needs network namespaces"
		default:
			can = append(can, k.name)
		}
	}
	return can, not
}

// databaseOutage handles a database outage that the caller has just caused for the given nodes. It records the
// outage, and checks that each node's readiness message contains `reason` and that reads still work. After the
// duration d, it calls `restore`.
func (n *Nemesis) databaseOutage(f *history.Fault, d time.Duration, reason string, restore func() error, ids ...int) error {
	n.cut(f, ids...)
	f.Nodes = ids
	f.Text = fmt.Sprintf("%sfor %.1f s", f.Text, d.Seconds())
	until := time.Now().Add(d)
	var wrong error
	for _, id := range ids {
		wrong = errors.Join(wrong, n.withoutDatabase(id, reason, len(ids) < len(n.Lab.IDs())))
	}
	sleep(time.Until(until))
	f.CutUntil = n.Rec.Now()
	return errors.Join(wrong, restore())
}

// reportTimeout is how long a node may take to report that its database is unavailable.
const reportTimeout = 5 * time.Second

// withoutDatabase checks that a node without its database reports the given reason, and still answers reads.
// If other nodes have the database, it may leave the reads to them.
func (n *Nemesis) withoutDatabase(id int, reason string, othersWork bool) error {
	ctx, cancel := within(n.Limit(reportTimeout))
	defer cancel()
	for {
		err := n.Lab.Node(id).Ready(ctx)
		if err != nil && strings.Contains(err.Error(), reason) {
			break
		}
		if ctx.Err() != nil {
			return fmt.Errorf("node %d has had no database for %s, but reports: %v", id, n.Limit(reportTimeout), err)
		}
		sleep(50 * time.Millisecond)
	}
	reads, done := within(n.Limit(2 * time.Second))
	defer done()
	if othersWork {
		return n.World.CheckReadsOrRefusal(reads, id)
	}
	return n.World.CheckReads(reads, id)
}

func (n *Nemesis) databaseKill(f *history.Fault) error {
	if err := n.Lab.Database.Stop(syscall.SIGKILL); err != nil {
		return err
	}
	return n.databaseOutage(f, n.seconds(f, 1, 6), "the database ", n.Lab.Database.Start, n.Lab.IDs()...)
}

func (n *Nemesis) databasePause(f *history.Fault) error {
	if err := n.Lab.Database.Freeze(); err != nil {
		return err
	}
	return n.databaseOutage(f, n.seconds(f, 3, 8), "the database ", func() error { return n.Lab.Database.Signal(syscall.SIGCONT) }, n.Lab.IDs()...)
}

// databaseSlow pauses the database about 90% of the time. Writes are slow or fail.
func (n *Nemesis) databaseSlow(f *history.Fault) error {
	d := n.seconds(f, 4, 8)
	f.Nodes, f.Text = n.Lab.IDs(), fmt.Sprintf("for %.1f s", d.Seconds())
	for end := time.Now().Add(d); time.Now().Before(end); {
		if err := n.Lab.Database.Signal(syscall.SIGSTOP); err != nil {
			return err
		}
		sleep(time.Duration(100+n.choose(f, 400)) * time.Millisecond)
		if err := n.Lab.Database.Signal(syscall.SIGCONT); err != nil {
			return err
		}
		sleep(30 * time.Millisecond)
	}
	return nil
}

func (n *Nemesis) databaseCut(f *history.Fault) error {
	if err := n.Lab.Unplug(lab.DatabaseID); err != nil {
		return err
	}
	return n.databaseOutage(f, n.seconds(f, 3, 8), "the database ", func() error { return n.Lab.Plug(lab.DatabaseID) }, n.Lab.IDs()...)
}

func (n *Nemesis) databaseLost(f *history.Fault) error {
	node := n.pick(f).ID
	if err := errors.Join(n.Lab.DropPackets(node, lab.DatabaseID), n.Lab.DropPackets(lab.DatabaseID, node)); err != nil {
		return err
	}
	return n.databaseOutage(f, n.seconds(f, 3, 8), "the database ", func() error {
		return errors.Join(n.Lab.StopDropping(node, lab.DatabaseID), n.Lab.StopDropping(lab.DatabaseID, node))
	}, node)
}

func (n *Nemesis) databaseRefused(f *history.Fault) error {
	node := n.pick(f).ID
	if err := n.Lab.RejectPackets(node, lab.DatabaseID); err != nil {
		return err
	}
	return n.databaseOutage(f, n.seconds(f, 2, 7), "the database ", func() error { return n.Lab.StopRejecting(node, lab.DatabaseID) }, node)
}

// databaseEmpty replaces the database with an empty one, as if its volume had been lost. No node may accept the
// empty database as its own, even after a restart.
func (n *Nemesis) databaseEmpty(f *history.Fault) error {
	restore, err := n.Lab.Database.Swap()
	if err != nil {
		return err
	}
	ids := n.Lab.IDs()
	started := n.Lab.Node(ids[n.choose(f, len(ids))])
	return n.databaseOutage(f, n.seconds(f, 2, 4), "recreated or replaced", func() error {
		started.Kill()
		if err := started.Start(); err != nil {
			return errors.Join(err, restore())
		}
		refused := ended(started, n.Limit(10*time.Second))
		if output := started.Tail(1); refused == nil && !strings.Contains(output, "is a new one") {
			refused = fmt.Errorf("node %d exits with an empty database: %s", started.ID, output)
		}
		return errors.Join(refused, restore(), started.Start())
	}, ids...)
}

// commitExit makes a node exit between a commit and the steps that follow it, under load.
func (n *Nemesis) commitExit(f *history.Fault) error {
	node := n.pick(f)
	at := n.writes(20 + n.choose(f, 100))
	f.Text = fmt.Sprintf("at commit %d", at)
	node.Kill()
	if err := node.Start(fmt.Sprintf("external/after-commit=exit@%d", at)); err != nil {
		return err
	}
	if err := ended(node, n.Limit(20*time.Second)); err != nil {
		return err
	}
	sleep(n.seconds(f, 0, 2))
	return node.Start()
}
