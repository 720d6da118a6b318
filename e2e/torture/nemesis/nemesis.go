// Package nemesis injects faults into a cluster: it kills, pauses and disconnects nodes, fills their disks
// and damages their data.
package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

// Nemesis injects faults one after another.
type Nemesis struct {
	Lab   *lab.Lab
	World *load.World
	Rec   *history.Recorder
	// Rnd makes the decisions that Step.Choices doesn't specify. The same seed gives the same decisions, but
	// not the same timing.
	Rnd *rand.Rand
	// Say prints progress messages.
	Say func(format string, args ...any)
	// SafetyOnly is for slow or busy machines. It extends the time limits so that they only detect hangs. Clients write
	// less often in this mode, so faults that are triggered by a number of writes need fewer writes.
	SafetyOnly bool

	choices []int // Choices of the current Step
}

// Step is a fault to inject.
type Step struct {
	Name string `json:"name"`
	// Choices holds earlier decisions about this fault, to replay in order. Any further decisions are random.
	Choices []int `json:"choices,omitempty"`
}

type kind struct {
	name       string
	what       string
	nodes      int  // minimum number of nodes
	namespaces bool // needs network namespaces
	small      bool // needs a small file system that can be filled
	strace     bool
	postgres   bool // needs PostgreSQL
	do         func(*Nemesis, *history.Fault) error
}

var kinds = []kind{
	{name: "kill", what: "SIGKILL and restart", do: (*Nemesis).kill},
	{name: "pause", what: "SIGSTOP for some seconds", do: (*Nemesis).pause},
	{name: "stall", what: "a node is frozen for 2 of every 3.5 seconds", nodes: 3, do: (*Nemesis).stall},
	{name: "folder-lost", what: "the data folder of a running node is missing", nodes: 3, namespaces: true, do: (*Nemesis).folderLost},
	{name: "clock", what: "a node's clock is eight hours ahead or behind, until that is reported", do: (*Nemesis).clock},
	{name: "exit", what: "a node exits right after a log write", do: (*Nemesis).exit},
	{name: "disk-full", what: "the file system of the data is full for some seconds", small: true, do: (*Nemesis).diskFull},
	{name: "fsync-error", what: "fsync fails with EIO", do: (*Nemesis).fsyncError},
	{name: "fsync-slow", what: "fsync is slow on a majority of the nodes", strace: true, do: (*Nemesis).fsyncSlow},
	{name: "torn-tail", what: "SIGKILL, and the end of the database's write-ahead log is lost", do: (*Nemesis).tornTail},
	{name: "bit-flip", what: "SIGKILL, and one bit of raft.db is flipped", do: (*Nemesis).bitFlip},
	{name: "old-copy", what: "SIGKILL, and an older copy of the data is restored; a supervisor restarts the node", do: (*Nemesis).oldCopy},
	{name: "restart", what: "SIGTERM and restart of each node in turn", do: (*Nemesis).restart},
	{name: "kill-all", what: "SIGKILL of all nodes at once", nodes: 2, do: (*Nemesis).killAll},
	{name: "partition", what: "a node is disconnected from all others", nodes: 3, namespaces: true, do: (*Nemesis).partition},
	{name: "pair", what: "packets between two nodes are dropped", nodes: 3, namespaces: true, do: (*Nemesis).pair},
	{name: "one-way", what: "packets from one node to another are dropped", nodes: 3, namespaces: true, do: (*Nemesis).oneWay},
	{name: "blackhole", what: "packets between one node and the others fail immediately", nodes: 3, namespaces: true, do: (*Nemesis).blackhole},
	{name: "peer-port", what: "a firewall closes the leader's port for other nodes", nodes: 3, namespaces: true, do: (*Nemesis).peerPort},
	{name: "address", what: "a node restarts with another address", nodes: 3, do: (*Nemesis).address},
	{name: "all-addresses", what: "all nodes restart with other addresses", nodes: 3, do: (*Nemesis).allAddresses},
	{name: "wipe", what: "SIGKILL, and the data folder is emptied", nodes: 3, do: (*Nemesis).wipe},
	{name: "replace", what: "a node is removed and a new one joins", nodes: 3, do: (*Nemesis).replace},
}

// Names returns the faults that can be injected into a cluster with this number of nodes. The second result maps
// each remaining fault to the reason why it can't be injected. Set `namespaces` if each node runs in its own
// network namespace.
func Names(nodes int, namespaces bool) (can []string, not map[string]string) {
	not = map[string]string{}
	_, err := exec.LookPath("strace")
	for _, k := range kinds {
		switch {
		case k.nodes > nodes:
			not[k.name] = fmt.Sprintf("needs %d nodes", k.nodes)
		case (k.namespaces || k.small) && !namespaces:
			not[k.name] = "needs network namespaces"
		case k.strace && err != nil:
			not[k.name] = "strace is not installed"
		default:
			can = append(can, k.name)
		}
	}
	return can, not
}

// Describe returns a line for each kind of fault.
func Describe() []string {
	var out []string
	for _, k := range slices.Concat(kinds, databaseKinds) {
		out = append(out, fmt.Sprintf("%-14s %s", k.name, k.what))
	}
	return out
}

// NeedsSmall reports whether one of the faults requires lab.Config.Small.
func NeedsSmall(names []string) bool {
	return slices.ContainsFunc(slices.Concat(kinds, databaseKinds), func(k kind) bool { return k.small && slices.Contains(names, k.name) })
}

// Known reports whether a fault with this name exists.
func Known(name string) bool { return find(name) != nil }

func find(name string) *kind {
	for _, all := range [][]kind{kinds, databaseKinds} {
		if i := slices.IndexFunc(all, func(k kind) bool { return k.name == name }); i >= 0 {
			return &all[i]
		}
	}
	return nil
}

// recovery is how long nodes may take after a fault to be ready and accept writes.
const recovery = 30 * time.Second

// Limit returns the timeout for an operation that must take at most d on an idle machine. The timeout is d itself,
// unless SafetyOnly extends it so that it only detects a hang.
func (n *Nemesis) Limit(d time.Duration) time.Duration {
	if n.SafetyOnly {
		return d + load.Hang
	}
	return d
}

// writes returns the number of writes after which a fault is triggered. That is normally `count`, but about a fifth of
// it with SafetyOnly, because clients then write less often.
func (n *Nemesis) writes(count int) int {
	if n.SafetyOnly {
		return 1 + count/5
	}
	return count
}

// Do injects a fault and returns when all nodes have recovered or the time limit has passed.
func (n *Nemesis) Do(ctx context.Context, s Step) {
	k := find(s.Name)
	if k == nil {
		n.broken("unknown fault %s", s.Name)
		return
	}
	n.choices = s.Choices
	f := &history.Fault{Name: s.Name, Leader: n.Lab.Leader(ctx), Begin: n.Rec.Now()}
	if err := k.do(n, f); err != nil {
		n.broken("%s: %v", s.Name, err)
	}
	f.Healed = n.Rec.Now()
	n.WaitRecovered(ctx)
	f.End = n.Rec.Now()
	n.Rec.Record(history.Entry{Fault: f})
	n.Say("%-12s nodes %v (leader %d), %s; recovered in %.1f s", f.Name, f.Nodes, f.Leader, f.Text, float64(f.End-f.Healed)/1e9)
}

// WaitRecovered waits until all nodes are ready, accept writes and are voters. It records a problem for each node
// that takes too long.
func (n *Nemesis) WaitRecovered(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, n.Limit(recovery))
	defer cancel()
	for _, id := range n.Lab.IDs() {
		node := n.Lab.Node(id)
		err := node.WaitReady(ctx)
		if errors.Is(err, lab.ErrEnded) {
			// Record the problem only once, and restart the node to see how it behaves afterwards.
			n.broken("%v", err)
			_ = node.Start()
			err = node.WaitReady(ctx)
		}
		if err != nil {
			n.broken("%v", err)
			continue
		}
		for {
			err := n.World.CheckWrite(ctx, id)
			if err == nil {
				break
			}
			if ctx.Err() != nil {
				n.broken("%v after it was ready", err)
				break
			}
			sleep(100 * time.Millisecond)
		}
	}
	if err := n.Lab.WaitRecovered(ctx); err != nil {
		n.broken("%v", err)
	}
}

func (n *Nemesis) broken(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	n.Say("BROKEN: %s", text)
	n.Rec.Record(history.Entry{Broken: &history.Broken{What: text, At: n.Rec.Now()}})
}

// choose returns a number from 0 to count-1. It takes the next value from Step.Choices, or a random one if none is
// left. All random decisions must go through this method, so that a fault can be replayed.
func (n *Nemesis) choose(f *history.Fault, count int) int {
	c := n.Rnd.IntN(count)
	if at := len(f.Choices); at < len(n.choices) {
		c = n.choices[at] % count
	}
	f.Choices = append(f.Choices, c)
	return c
}

// pick returns the leader half of the time, and otherwise a random node.
func (n *Nemesis) pick(f *history.Fault) *lab.Node {
	ids := n.Lab.IDs()
	id := f.Leader
	if c := n.choose(f, 2*len(ids)); c < len(ids) || !slices.Contains(ids, id) {
		id = ids[c%len(ids)]
	}
	f.Nodes = append(f.Nodes, id)
	return n.Lab.Node(id)
}

// others returns the IDs of all nodes except one.
func (n *Nemesis) others(id int) []int {
	return slices.DeleteFunc(n.Lab.IDs(), func(x int) bool { return x == id })
}

// cut records that the nodes have no majority, or no database, from now on.
func (n *Nemesis) cut(f *history.Fault, ids ...int) { f.Cut, f.CutFrom = ids, n.Rec.Now() }

// seconds returns a duration from minimum to maximum seconds.
func (n *Nemesis) seconds(f *history.Fault, minimum, maximum int) time.Duration {
	return time.Duration(minimum)*time.Second + time.Duration(n.choose(f, (maximum-minimum)*1000))*time.Millisecond
}

func sleep(d time.Duration) { time.Sleep(d) }

func within(d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), d)
}

// eventually repeats a check until it passes, and returns its last error if that takes longer than d.
func eventually(d time.Duration, check func(context.Context) error) error {
	for end := time.Now().Add(d); ; sleep(100 * time.Millisecond) {
		err := check(context.Background())
		if err == nil || time.Now().After(end) {
			return err
		}
	}
}

// ended waits until a node has exited. It returns an error if this takes longer than d.
func ended(node *lab.Node, d time.Duration) error {
	ctx, cancel := within(d)
	defer cancel()
	if _, err := node.Ended(ctx); err != nil {
		return errors.New("the process did not exit")
	}
	return nil
}
