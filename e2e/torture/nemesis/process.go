package nemesis

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
)

func (n *Nemesis) kill(f *history.Fault) error {
	node := n.pick(f)
	downtime := n.seconds(f, 0, 3)
	f.Text = fmt.Sprintf("down for %.1f s", downtime.Seconds())
	node.Kill()
	sleep(downtime)
	return node.Start()
}

func (n *Nemesis) killAll(f *history.Fault) error {
	f.Nodes, f.Text, f.AllDown = n.Lab.IDs(), "at once", true
	for _, id := range f.Nodes {
		n.Lab.Node(id).Signal(syscall.SIGKILL)
	}
	for _, id := range f.Nodes {
		n.Lab.Node(id).Kill()
	}
	for _, id := range f.Nodes {
		if err := n.Lab.Node(id).Start(); err != nil {
			return err
		}
	}
	return nil
}

func (n *Nemesis) pause(f *history.Fault) error {
	node := n.pick(f)
	d := n.seconds(f, 1, 8)
	f.Text = fmt.Sprintf("for %.1f s", d.Seconds())
	f.Stalls = true
	node.Signal(syscall.SIGSTOP)
	paused, cancel := within(d)
	defer cancel()
	if others := n.others(node.ID); len(others) > 0 {
		n.World.WriteThrough(paused, others[0])
	}
	<-paused.Done()
	node.Signal(syscall.SIGCONT)
	return nil
}

func (n *Nemesis) clock(f *history.Fault) error {
	node := n.pick(f)
	jump := 8 * time.Hour
	if n.choose(f, 2) == 0 {
		jump = -jump
	}
	f.Text = fmt.Sprintf("by %v", jump)
	if err := node.SetClock(jump); err != nil {
		return err
	}
	sleep(n.seconds(f, 3, 5))
	return errors.Join(n.clockIsReported(node.ID), node.SetClock(0))
}

// clockIsReported waits until a node reports its wrong clock. With fewer than three nodes, none can tell whose clock is wrong.
func (n *Nemesis) clockIsReported(id int) error {
	if len(n.Lab.IDs()) < 3 {
		return nil
	}
	return eventually(n.Limit(impairment), func(ctx context.Context) error {
		if !n.World.Reports(ctx, id, history.Subject{What: history.WrongClock, Node: id}) {
			return fmt.Errorf("no finding names the clock of node %d", id)
		}
		return nil
	})
}

// exit makes a node exit at a failpoint, under load.
func (n *Nemesis) exit(f *history.Fault) error {
	node := n.pick(f)
	point := []string{"replica/before-log-write", "replica/after-log-write", "replica/before-image-write"}[n.choose(f, 3)]
	at := n.writes(50 + n.choose(f, 150))
	f.Text = fmt.Sprintf("%s, the %dth time", point, at)
	node.Kill()
	if err := node.Start(fmt.Sprintf("%s=exit@%d", point, at)); err != nil {
		return err
	}
	if err := ended(node, n.Limit(20*time.Second)); err != nil {
		return err
	}
	return node.Start()
}

// restart stops and starts one node after another.
func (n *Nemesis) restart(f *history.Fault) error {
	f.Nodes, f.Text = n.Lab.IDs(), "in turn"
	for _, id := range f.Nodes {
		if err := n.stopAndStart(n.Lab.Node(id)); err != nil {
			return err
		}
	}
	return nil
}

// stopAndStart restarts a node as an operator does, and waits until it is ready.
func (n *Nemesis) stopAndStart(node *lab.Node) error {
	node.Signal(syscall.SIGTERM)
	if err := ended(node, n.Limit(15*time.Second)); err != nil {
		return fmt.Errorf("node %d after SIGTERM: %w", node.ID, err)
	}
	if err := node.Start(); err != nil {
		return err
	}
	ctx, cancel := within(n.Limit(recovery))
	defer cancel()
	return node.WaitReady(ctx)
}
