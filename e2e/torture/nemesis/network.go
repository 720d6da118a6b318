package nemesis

import (
	"errors"
	"fmt"
	"os/exec"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// partition cuts a node's link to all other nodes.
func (n *Nemesis) partition(f *history.Fault) error {
	node := n.pick(f)
	d := n.seconds(f, 4, 9)
	f.Text = fmt.Sprintf("for %.1f s", d.Seconds())
	if err := n.Lab.Unplug(node.ID); err != nil {
		return err
	}
	n.cut(f, node.ID)
	sleep(d)
	f.CutUntil = n.Rec.Now()
	return n.Lab.Plug(node.ID)
}

// blackhole makes all packets between one node and the others fail immediately.
func (n *Nemesis) blackhole(f *history.Fault) error {
	node := n.pick(f)
	d := n.seconds(f, 4, 9)
	f.Text = fmt.Sprintf("for %.1f s", d.Seconds())
	var err error
	for _, o := range n.others(node.ID) {
		err = errors.Join(err, n.Lab.RejectPackets(node.ID, o), n.Lab.RejectPackets(o, node.ID))
	}
	n.cut(f, node.ID)
	sleep(d)
	f.CutUntil = n.Rec.Now()
	for _, o := range n.others(node.ID) {
		err = errors.Join(err, n.Lab.StopRejecting(node.ID, o), n.Lab.StopRejecting(o, node.ID))
	}
	return err
}

// pair drops all packets between two nodes. Both still reach the third node.
func (n *Nemesis) pair(f *history.Fault) error {
	a, b := n.pickPair(f)
	d := n.seconds(f, 3, 8)
	f.Text = fmt.Sprintf("for %.1f s", d.Seconds())
	err := errors.Join(n.Lab.DropPackets(a, b), n.Lab.DropPackets(b, a))
	sleep(d)
	return errors.Join(err, n.Lab.StopDropping(a, b), n.Lab.StopDropping(b, a))
}

// oneWay drops the packets from one node to another, but not those in the opposite direction.
func (n *Nemesis) oneWay(f *history.Fault) error {
	a, b := n.pickPair(f)
	d := n.seconds(f, 3, 8)
	f.Text = fmt.Sprintf("%d to %d for %.1f s", a, b, d.Seconds())
	err := n.Lab.DropPackets(a, b)
	sleep(d)
	return errors.Join(err, n.Lab.StopDropping(a, b))
}

func (n *Nemesis) pickPair(f *history.Fault) (a, b int) {
	a = n.pick(f).ID
	others := n.others(a)
	b = others[n.choose(f, len(others))]
	f.Nodes = append(f.Nodes, b)
	return a, b
}

// address restarts a node with another address.
func (n *Nemesis) address(f *history.Fault) error {
	node := n.pick(f)
	old := n.Lab.Peer(node.ID)
	node.Kill()
	if err := n.Lab.Move(node.ID); err != nil {
		return err
	}
	f.Text = fmt.Sprintf("address %s changed to %s", old, n.Lab.Peer(node.ID))
	return node.Start()
}

// allAddresses restarts all nodes at once, each with another address.
func (n *Nemesis) allAddresses(f *history.Fault) error {
	f.Nodes, f.Text, f.AllDown = n.Lab.IDs(), "all moved", true
	var err error
	for _, id := range f.Nodes {
		n.Lab.Node(id).Kill()
		err = errors.Join(err, n.Lab.Move(id))
	}
	for _, id := range f.Nodes {
		err = errors.Join(err, n.Lab.Node(id).Start())
	}
	return err
}

// wipe deletes a node's data. The node then joins as a new member.
func (n *Nemesis) wipe(f *history.Fault) error {
	node := n.pick(f)
	f.Text = "data folder emptied"
	node.Kill()
	if err := node.Wipe(); err != nil {
		return err
	}
	return node.Start()
}

// replace removes a node and adds a new one.
func (n *Nemesis) replace(f *history.Fault) error {
	node := n.pick(f)
	ids := n.Lab.IDs()
	fresh := ids[len(ids)-1] + 1
	f.Nodes = append(f.Nodes, fresh)
	f.Text = fmt.Sprintf("node %d replaced node %d", fresh, node.ID)
	node.Kill()
	n.Lab.Drop(node.ID)
	n.World.SetNodes(n.Lab.IDs())
	if err := n.Lab.AddNode(fresh); err != nil {
		return err
	}
	if err := n.Lab.Node(fresh).Start(); err != nil {
		return err
	}
	n.World.SetNodes(n.Lab.IDs())
	return n.World.Insist(func() error { return n.removeMember(node.ID) })
}

// removeMember removes a member from the cluster with the command that operators use.
func (n *Nemesis) removeMember(id int) error {
	var err error
	for range 20 {
		for _, other := range n.others(id) {
			ctx, cancel := within(n.Limit(5 * time.Second))
			var out []byte
			cmd := exec.CommandContext(ctx, n.Lab.Binary(), "cluster", "remove", "--server", n.Lab.URL(other), n.Lab.Address(id))
			out, err = cmd.CombinedOutput()
			cancel()
			if err == nil {
				return nil
			}
			err = fmt.Errorf("removing node %d: %w: %s", id, err, out)
		}
		sleep(500 * time.Millisecond)
	}
	return err
}
