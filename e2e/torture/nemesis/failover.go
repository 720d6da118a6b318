package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
)

// databaseFailover replaces the database with a copy that lacks an acknowledged write. The operator then restarts the
// nodes one by one, and the first of them gets the load. Each must have saved the write, and named the file.
func (n *Nemesis) databaseFailover(f *history.Fault) error {
	f.Nodes, f.Unwritable, f.Loses = n.Lab.IDs(), true, true
	key := fmt.Sprint("lost.", f.Begin)
	if err := n.loseWrite(key); err != nil {
		return err
	}
	var err error
	for _, id := range f.Nodes {
		err = errors.Join(err, eventually(n.Limit(reportTimeout), func(ctx context.Context) error { return n.names(ctx, id, "lagging") }))
	}
	first := f.Nodes[n.choose(f, len(f.Nodes))]
	f.Text = fmt.Sprintf("node %d restarted first", first)
	err = errors.Join(err, n.stopAndStart(n.Lab.Node(first)))
	sleep(n.seconds(f, 2, 4))
	for _, id := range n.others(first) {
		if node := n.Lab.Node(id); node.Ready(context.Background()) != nil {
			err = errors.Join(err, n.stopAndStart(node))
		}
	}
	for _, id := range f.Nodes {
		err = errors.Join(err, n.World.Insist(func() error { return hasSaved(n.Lab.Node(id), key) }))
	}
	return err
}

// loseWrite publishes a configuration, and fails over to a database without it once all nodes and a reader of the feed
// have it. The clients' writes wait meanwhile, because the rules for histories allow no loss.
func (n *Nemesis) loseWrite(key string) error {
	defer n.World.HoldWrites()()
	sleep(1500 * time.Millisecond) // MariaDB writes its log once a second
	failOver, err := n.Lab.Database.Replicate()
	if err != nil {
		return err
	}
	ids := n.Lab.IDs()
	err = eventually(n.Limit(recovery), func(ctx context.Context) error { return n.World.PublishUnrecorded(ctx, ids[0], key) })
	for _, id := range ids {
		err = errors.Join(err, eventually(n.Limit(reportTimeout), func(ctx context.Context) error {
			if !n.World.Serves(ctx, id, key) {
				return fmt.Errorf("node %d does not get %s", id, key)
			}
			return nil
		}))
	}
	err = errors.Join(err, eventually(n.Limit(reportTimeout), func(ctx context.Context) error {
		if !n.World.ReaderHas(ctx, ids[0], key) {
			return fmt.Errorf("no reader of the feed gets %s", key)
		}
		return nil
	}))
	return errors.Join(err, failOver())
}

// hasSaved returns nil if a node has a backup with a configuration, and its log names that file.
func hasSaved(node *lab.Node, key string) error {
	backups, err := node.BackupsWith(key)
	if err != nil {
		return err
	}
	log, err := os.ReadFile(node.LogPath())
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(backups, func(path string) bool { return strings.Contains(string(log), filepath.Base(path)) }) {
		return fmt.Errorf("node %d dropped the acknowledged %s, and names no backup that has it", node.ID, key)
	}
	return nil
}
