package machines

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"syscall"

	"github.com/nacre-server/nacre/e2e/torture/load"
)

// mainKey names the configuration that the test publishes when it sets up the cluster, and updates in each call of
// `change`.
const mainKey = "main"

func (e *episode) application(id int) *load.Application { return load.NewApplication(e.lab, id) }

func (e *episode) bootstrap(ctx context.Context) error {
	if err := e.boot(e.lab.IDs()...); err != nil {
		return err
	}
	return e.awaitHealthy(ctx)
}

func (e *episode) boot(ids ...int) error {
	for _, id := range ids {
		if err := e.lab.Node(id).Start(); err != nil {
			return fmt.Errorf("start node %d: %w", id, err)
		}
	}
	return nil
}

// shutDown stops the nodes in an orderly way, one after another.
func (e *episode) shutDown(ctx context.Context, ids ...int) error {
	ctx, cancel := context.WithTimeout(ctx, e.limit(recoveryTimeout))
	defer cancel()
	for _, id := range ids {
		e.lab.Node(id).Signal(syscall.SIGTERM)
		if _, err := e.lab.Node(id).Ended(ctx); err != nil {
			return fmt.Errorf("stop node %d: %w", id, err)
		}
	}
	return nil
}

// cutPower kills the nodes at the same moment.
func (e *episode) cutPower(ids ...int) {
	for _, id := range ids {
		e.lab.Node(id).Signal(syscall.SIGKILL)
	}
	for _, id := range ids {
		e.lab.Node(id).Kill()
	}
}

func (e *episode) snapshot(ctx context.Context, ids ...int) error {
	ctx, cancel := context.WithTimeout(ctx, e.limit(recoveryTimeout))
	defer cancel()
	for _, id := range ids {
		if err := e.lab.Node(id).Snapshot(ctx); err != nil {
			return err
		}
	}
	return nil
}

// rejoinEmpty kills the nodes, empties their data folders, and starts them again.
func (e *episode) rejoinEmpty(ids ...int) error {
	e.cutPower(ids...)
	for _, id := range ids {
		if err := e.lab.Node(id).Wipe(); err != nil {
			return err
		}
	}
	return e.boot(ids...)
}

// except returns the IDs of the cluster's nodes that aren't in `ids`.
func (e *episode) except(ids ...int) []int {
	return slices.DeleteFunc(e.lab.IDs(), func(id int) bool { return slices.Contains(ids, id) })
}

func (e *episode) readyNodes(ctx context.Context) []int {
	return slices.DeleteFunc(e.lab.IDs(), func(id int) bool { return e.lab.Node(id).Ready(ctx) != nil })
}

func (e *episode) awaitReady(ctx context.Context, ids ...int) error {
	ctx, cancel := context.WithTimeout(ctx, e.limit(recoveryTimeout))
	defer cancel()
	for _, id := range ids {
		if err := e.lab.Node(id).WaitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// becomeReady reports whether all these nodes become ready within verdictWait. It gives up as soon as one has exited.
func (e *episode) becomeReady(ctx context.Context, ids ...int) bool {
	hasExited := func(id int) bool { return !e.lab.Node(id).Running() }
	isUnready := func(id int) bool { return e.lab.Node(id).Ready(ctx) != nil }
	err := eventually(verdictWait, func() error {
		if !slices.ContainsFunc(ids, hasExited) && slices.ContainsFunc(ids, isUnready) {
			return errors.New("a node is not ready")
		}
		return nil
	})
	return err == nil && !slices.ContainsFunc(ids, hasExited)
}

// awaitVoters waits until all nodes are ready and have a vote.
func (e *episode) awaitVoters(ctx context.Context) error {
	if err := e.awaitReady(ctx, e.lab.IDs()...); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, e.limit(recoveryTimeout))
	defer cancel()
	return e.lab.WaitRecovered(ctx)
}

// awaitHealthy waits until all nodes have a vote, accept a write, and serve all committed contents.
func (e *episode) awaitHealthy(ctx context.Context) error {
	if err := e.awaitVoters(ctx); err != nil {
		return err
	}
	for _, id := range e.lab.IDs() {
		if err := e.publish(ctx, id, mainKey); err != nil {
			return err
		}
	}
	return e.await(func() error {
		for _, id := range e.lab.IDs() {
			served, err := e.readAll(ctx, e.application(id).Get)
			if err != nil {
				return fmt.Errorf("node %d: %w", id, err)
			}
			if !maps.Equal(served, e.committed) {
				return fmt.Errorf("node %d serves %v instead of %v", id, served, e.committed)
			}
		}
		return nil
	})
}

// reader is a function that reads the content of a configuration, such as the method Get or Query of load.Application.
type reader func(ctx context.Context, key string) (string, error)

// readAll reads each configuration that the episode has ever written.
func (e *episode) readAll(ctx context.Context, read reader) (map[string]string, error) {
	contents := map[string]string{}
	for key := range e.committed {
		content, err := read(ctx, key)
		if err != nil {
			return nil, err
		}
		contents[key] = content
	}
	return contents, nil
}

// publish writes a unique content to the configuration `key` through node `id`, and retries until the write is committed
// or times out. It remembers the committed content for later checks.
func (e *episode) publish(ctx context.Context, id int, key string) error {
	e.writes++
	content := strconv.Itoa(e.writes)
	if err := e.await(func() error { return e.application(id).Publish(ctx, key, content) }); err != nil {
		return fmt.Errorf("node %d accepts no write: %w", id, err)
	}
	e.committed[key] = content
	return nil
}

// change publishes `created` new configurations through node `id`, and then updates the configuration mainKey.
func (e *episode) change(ctx context.Context, id, created int) error {
	for range created {
		if err := e.publish(ctx, id, "new-"+strconv.Itoa(e.writes+1)); err != nil {
			return err
		}
	}
	return e.publish(ctx, id, mainKey)
}

// command runs a command of the nacre binary.
func (e *episode) command(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, e.limit(recoveryTimeout))
	defer cancel()
	out, err := exec.CommandContext(ctx, e.lab.Binary(), args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("run nacre %v: %w: %s", args, err, out)
	}
	return nil
}

// elect makes a node the leader.
func (e *episode) elect(ctx context.Context, id int) error {
	return e.await(func() error {
		if e.lab.Leader(ctx) == id {
			return nil
		}
		return e.command(ctx, "cluster", "transfer-leader", "--server", e.lab.URL(id), e.lab.Address(id))
	})
}
