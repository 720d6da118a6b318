package machines

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

const (
	// cloneKey names a configuration that is published only on the cloned cluster, so it must never appear on the
	// original nodes.
	cloneKey = "rehearsal"
	// rehearsalSeconds is how long the test writes to the cloned nodes while the original nodes are idle. The aim is to
	// make the raft logs of the clones longer than those of the originals.
	rehearsalSeconds = 6
)

func (e *episode) cloneStopped(ctx context.Context) error {
	if err := e.shutDown(ctx, e.shuffled(e.lab.IDs())...); err != nil {
		return err
	}
	return e.clone(ctx, e.lab.IDs())
}

func (e *episode) cloneRunning(ctx context.Context) error { return e.clone(ctx, nil) }

// clone copies all nodes, and starts the copies and the original nodes in `stopped` in a random order. It then checks
// that the original cluster keeps working, and receives none of the writes to the copies.
func (e *episode) clone(ctx context.Context, stopped []int) error {
	if err := e.snapshot(ctx, e.shuffled(e.lab.IDs())...); err != nil {
		return err
	}
	clones, err := e.lab.Clone()
	if err != nil {
		return err
	}
	stop := repeat(ctx, e.checkIsolation)
	defer stop()
	order := e.shuffled(slices.Concat(stopped, clones.IDs()))
	e.Say("booting nodes %v; %v are the clones", order, clones.IDs())
	for _, id := range order {
		if err := cmp.Or(e.lab.Node(id), clones.Node(id)).Start(); err != nil {
			return err
		}
		time.Sleep(time.Duration(e.rnd.IntN(3000)) * time.Millisecond)
	}
	if err := e.rehearse(ctx, clones); err != nil {
		return err
	}
	e.judge(ruleOriginalWorks, e.operateBesideClones(ctx))
	for _, id := range clones.IDs() {
		clones.Node(id).Kill()
	}
	e.judge(ruleOriginalWorks, e.awaitHealthy(ctx))
	e.checkIsolation(ctx)
	return nil
}

// rehearse repeatedly tries to publish a configuration on each cloned node. A refused write is no error. It restarts
// clones that have exited, as a process supervisor would.
func (e *episode) rehearse(ctx context.Context, clones *lab.Lab) error {
	accepted := 0
	for second := range rehearsalSeconds {
		time.Sleep(time.Second)
		for _, id := range clones.IDs() {
			if !clones.Node(id).Running() {
				if err := clones.Node(id).Start(); err != nil {
					return err
				}
			}
			attempt, cancel := context.WithTimeout(ctx, time.Second)
			if load.NewApplication(clones, id).Publish(attempt, cloneKey, fmt.Sprintf("write %d on clone %d", second, id)) == nil {
				accepted++
			}
			cancel()
		}
	}
	e.Say("the clones accepted %d writes", accepted)
	return nil
}

// operateBesideClones restarts one node of the original cluster while the cloned nodes run, to test that its clone
// doesn't take its place. It returns an error unless all original nodes are healthy before and after the restart.
func (e *episode) operateBesideClones(ctx context.Context) error {
	if err := e.awaitHealthy(ctx); err != nil {
		return err
	}
	id := 1 + e.rnd.IntN(Nodes)
	e.Say("restarting node %d beside the clones", id)
	if err := e.shutDown(ctx, id); err != nil {
		return err
	}
	time.Sleep(3 * time.Second)
	if err := e.boot(id); err != nil {
		return err
	}
	return e.awaitHealthy(ctx)
}

func (e *episode) checkIsolation(ctx context.Context) {
	for _, id := range e.lab.IDs() {
		content, err := e.application(id).Get(ctx, cloneKey)
		if err == nil && content != "" {
			e.judge(ruleCloneIsolated, fmt.Errorf("the original node %d serves %q", id, content))
		}
	}
}
