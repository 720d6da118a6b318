package nemesis

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// impairment is how long the faults last that test statuses. It exceeds the time that a status may be untrue, and
// the 15 s after which an outage is announced.
const impairment = 21 * time.Second

// impair records that a node runs, but is not up, while `during` runs.
func (n *Nemesis) impair(f *history.Fault, id int, during func()) {
	f.Impaired = []int{id}
	f.CutFrom = n.Rec.Now()
	during()
	f.CutUntil = n.Rec.Now()
	f.Text = fmt.Sprintf("for %.1f s", time.Duration(f.CutUntil-f.CutFrom).Seconds())
}

// briefImpairment is how long a node is impaired, for example repeatedly frozen, if SafetyOnly is set. It is shorter
// than the usual duration, the constant `impairment`, but long enough for an election.
const briefImpairment = 7 * time.Second

// endure waits for as long as a fault should impair a node, which is normally a fixed time. With SafetyOnly, the machine
// may be slow, so endure waits for briefImpairment and then until the node fails /readyz. It returns an error if the
// node stays ready.
func (n *Nemesis) endure(id int) error {
	if !n.SafetyOnly {
		sleep(impairment)
		return nil
	}
	sleep(briefImpairment)
	return eventually(n.Limit(impairment), func(ctx context.Context) error {
		if n.Lab.Node(id).Ready(ctx) == nil {
			return fmt.Errorf("node %d is still ready", id)
		}
		return nil
	})
}

// stall freezes a node again and again, as a machine that swaps does.
func (n *Nemesis) stall(f *history.Fault) error {
	const frozen, running = 2 * time.Second, 1500 * time.Millisecond
	node := n.pick(f)
	f.Stalls = true
	d := impairment
	if n.SafetyOnly {
		d = briefImpairment
	}
	n.impair(f, node.ID, func() {
		for range d / (frozen + running) {
			node.Signal(syscall.SIGSTOP)
			sleep(frozen)
			node.Signal(syscall.SIGCONT)
			sleep(running)
		}
	})
	return nil
}

// peerPort closes the leader's port for the other nodes. The leader can still connect to them.
func (n *Nemesis) peerPort(f *history.Fault) error {
	id := max(f.Leader, n.Lab.IDs()[0])
	f.Nodes = []int{id}
	var err error
	for _, other := range n.others(id) {
		err = errors.Join(err, n.Lab.DropPeerPort(other, id))
	}
	n.impair(f, id, func() { err = errors.Join(err, n.endure(id)) })
	for _, other := range n.others(id) {
		ctx, cancel := within(n.Limit(recovery))
		err = errors.Join(err, n.World.Insist(func() error { return n.World.CheckWrite(ctx, other) }))
		cancel()
	}
	for _, other := range n.others(id) {
		err = errors.Join(err, n.Lab.StopDroppingPeerPort(other, id))
	}
	return err
}

// folderLost hides the data folder of a running node behind an empty one, as if its volume had been unmounted.
func (n *Nemesis) folderLost(f *history.Fault) error {
	node := n.pick(f)
	if err := syscall.Mount("empty", node.Dir, "tmpfs", 0, "size=16m"); err != nil {
		return err
	}
	f.Refuses = true
	var err error
	n.impair(f, node.ID, func() { err = n.endure(node.ID) })
	return errors.Join(err, syscall.Unmount(node.Dir, syscall.MNT_DETACH))
}
