package nemesis

import (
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

// stall freezes a node again and again, as a machine that swaps does.
func (n *Nemesis) stall(f *history.Fault) error {
	const frozen, running = 2 * time.Second, 1500 * time.Millisecond
	node := n.pick(f)
	f.Stalls = true
	n.impair(f, node.ID, func() {
		for range impairment / (frozen + running) {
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
	n.impair(f, id, func() { sleep(impairment) })
	for _, other := range n.others(id) {
		ctx, cancel := within(recovery)
		err = errors.Join(err, n.World.CheckWrite(ctx, other))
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
	n.impair(f, node.ID, func() { sleep(impairment) })
	return syscall.Unmount(node.Dir, syscall.MNT_DETACH)
}
