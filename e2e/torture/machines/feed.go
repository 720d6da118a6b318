package machines

import (
	"context"
	"fmt"
	"strconv"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

// bookmark is the last change that a reader of the feed has received.
type bookmark struct{ key, position string }

// publishForReader publishes a new configuration through a node, and returns its position in the feed.
func (e *episode) publishForReader(ctx context.Context, id int) (b bookmark, _ error) {
	var before string
	err := e.await(func() (err error) {
		before, err = load.FeedPosition(ctx, e.lab, id)
		return err
	})
	if err != nil {
		return b, fmt.Errorf("open the feed of node %d: %w", id, err)
	}
	b.key = "feed-" + strconv.Itoa(e.writes+1)
	if err := e.publish(ctx, id, b.key); err != nil {
		return b, err
	}
	err = e.await(func() (err error) {
		b.position, err = e.application(id).PositionOf(ctx, b.key, before)
		return err
	})
	if err != nil {
		return b, fmt.Errorf("find %s in the feed of node %d: %w", b.key, id, err)
	}
	return b, nil
}

// recoverAndResume waits until the cluster is healthy, and resumes the feed on each node. The reader must get a gap if its
// last change was lost, and otherwise the next change.
func (e *episode) recoverAndResume(ctx context.Context, b bookmark) error {
	if err := e.awaitHealthy(ctx); err != nil {
		return err
	}
	fate, want := "kept", "config.published"
	if e.committed[b.key] == "" {
		fate, want = "lost", history.Gap
	}
	e.Say("the reader's last change was %s", fate)
	for _, id := range e.lab.IDs() {
		var got string
		err := e.await(func() (err error) {
			got, err = e.application(id).NextEvent(ctx, b.position)
			return err
		})
		if err == nil && got != want {
			err = fmt.Errorf("node %d continues with %s after a change that was %s, expected %s", id, got, fate, want)
		}
		e.judge(ruleGap, err)
	}
	return nil
}
