package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// Snapshot copies the node's data folder like Save, but the node may be running. Its process is frozen during the copy,
// so that all files are from the same moment, as in the snapshot of a disk.
func (n *Node) Snapshot(ctx context.Context) error {
	n.Signal(syscall.SIGSTOP)
	defer n.Signal(syscall.SIGCONT)
	for n.Running() && !n.isFrozen() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("freeze node %d: %w", n.ID, ctx.Err())
		case <-time.After(10 * time.Millisecond):
		}
	}
	return n.Save()
}

// isFrozen reports whether all threads of the node's process have stopped after SIGSTOP. Stopping can take a while,
// because a thread that is writing to a file finishes the write first.
func (n *Node) isFrozen() bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", n.PID())) // fails only for a bad pattern
	for _, path := range threads {
		status, err := os.ReadFile(path)
		if err == nil && !strings.Contains(string(status), "State:\tT") {
			return false
		}
	}
	return true
}

// cloneOffset is added to a node's ID to get the ID of its clone: the clone of node 1 is node 11.
const cloneOffset = 10

// Clone creates a second cluster from the last snapshot of each node, without starting it. The clones have the same
// network and cluster key, but addresses and a member list of their own. Closing l also kills them.
func (l *Lab) Clone() (*Lab, error) {
	clones := &Lab{Network: l.Network, cfg: l.cfg, nodes: map[int]*Node{}}
	for _, id := range l.IDs() {
		if err := clones.AddNode(id + cloneOffset); err != nil {
			return nil, err
		}
		clone := clones.Node(id + cloneOffset)
		l.clones = append(l.clones, clone)
		if err := os.CopyFS(clone.Dir, os.DirFS(l.Node(id).saved())); err != nil {
			return nil, fmt.Errorf("clone node %d: %w", id, err)
		}
	}
	return clones, nil
}
