package sdks

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

// faultTime is how long applications are exposed to a fault. It covers the changes of a node's state after 5 and
// 10 s, and three of the SDKs' listening rounds.
const faultTime = 15 * time.Second

// scene is one step of the episode. Each starts with the cluster as the previous one has left it.
type scene struct {
	name string
	play func(context.Context) error
}

func (e *episode) scenes() []scene {
	list := []scene{
		{"applications start on one node", e.start},
		{"they leave the node when it is cut off", e.cutOff},
		{"they keep their contents when they are sent back to it", e.returnToCutOffNode},
		{"they receive changes from it when it is connected again", e.reconnect},
		{"they keep their contents in a full outage", e.beginOutage},
		{"new applications start in the outage", e.startInOutage},
	}
	if e.lab.Database == nil { // only embedded storage has data to serve after a restart in an outage
		list = append(list, scene{"the last node restarts in the outage", e.restartInOutage})
	}
	return append(list, scene{"all receive changes after the outage", e.endOutage})
}

func (e *episode) start(ctx context.Context) error {
	if err := e.startNodes(ctx); err != nil {
		return err
	}
	if err := e.publish(ctx, changingFile, constantFile); err != nil {
		return err
	}
	if err := eventually(func() error { return e.checkNodesServe(ctx) }); err != nil {
		return err
	}
	_, err := e.startApplications("", cutOffNode)
	return errors.Join(err, e.publish(ctx, changingFile))
}

// cutOff disconnects a node from its peers. With a shared database, it loses only the database, and so learns from
// its peers that it is out of date.
func (e *episode) cutOff(ctx context.Context) (err error) {
	for _, a := range e.apps {
		a.proxy.unpin()
	}
	if e.lab.Database == nil {
		err = e.lab.Unplug(cutOffNode)
	} else {
		err = e.lab.DropPackets(cutOffNode, lab.DatabaseID)
	}
	if err != nil {
		return err
	}
	stayed := e.publish(ctx, changingFile, newerFile)
	if stayed == nil {
		return nil
	}
	e.pinAll(healthyNode) // the next scene needs applications that have newer contents than the node
	return errors.Join(stayed, e.publish(ctx, changingFile, newerFile))
}

func (e *episode) pinAll(node int) {
	for _, a := range e.apps {
		a.proxy.pin(node)
	}
}

func (e *episode) returnToCutOffNode(context.Context) error {
	e.pinAll(cutOffNode)
	attempts := []string{"POST /nacos/v1/cs/configs/listener", "ConfigBatchListenRequest"}
	if e.lab.Database != nil { // a node that knows a better one may reject the connection
		attempts = append(attempts, "ServerCheckRequest")
	}
	err := e.awaitAll(func(a *application) error {
		if !a.proxy.requests.hasAny(attempts...) {
			return errors.New("has not tried to listen on the cut-off node")
		}
		return nil
	})
	time.Sleep(faultTime)
	return errors.Join(err, e.readAgain()) // the reads may fail, but must not loop
}

func (e *episode) reconnect(ctx context.Context) (err error) {
	if e.lab.Database == nil {
		err = e.lab.Plug(cutOffNode)
	} else {
		err = e.lab.StopDropping(cutOffNode, lab.DatabaseID)
	}
	err = errors.Join(err, e.publish(ctx, changingFile, newerFile))
	for _, a := range e.apps {
		a.proxy.unpin()
	}
	return err
}

// beginOutage kills the database, or all nodes except one.
func (e *episode) beginOutage(ctx context.Context) (err error) {
	if e.lab.Database != nil {
		err = e.lab.Database.Stop(syscall.SIGKILL)
	} else {
		for _, id := range e.lab.IDs() {
			if id != healthyNode {
				e.lab.Node(id).Kill()
			}
		}
	}
	return errors.Join(err, e.syncPorts(), throughout(faultTime, func() error { return e.checkNodesServe(ctx) }))
}

// checkNodesServe reads an existing and a missing file from each running node. Some SDKs return the same for a
// refusal as for a missing file, so applications can't check this.
func (e *episode) checkNodesServe(ctx context.Context) error {
	for _, id := range e.lab.IDs() {
		if !e.lab.Node(id).Running() {
			continue
		}
		for file, want := range map[string]string{constantFile: "1", optionalFile: ""} {
			got, err := load.NewApplication(e.lab, id).Get(ctx, file)
			if err != nil {
				return fmt.Errorf("node %d: %w", id, err)
			}
			if got != want {
				return fmt.Errorf("node %d: read %s: got %q, want %q", id, file, got, want)
			}
		}
	}
	return nil
}

func (e *episode) startInOutage(context.Context) error {
	started, err := e.startApplications("new-", 0)
	return errors.Join(err, each(started, func(a *application) error {
		found, err := a.last("instances")
		if err == nil && number(found) == 0 {
			err = fmt.Errorf("found no instance: %s", found)
		}
		return errors.Join(err, a.expect("registered", "true"))
	}))
}

// restartInOutage leaves only a node that has never confirmed its data, and so refuses reads of missing files.
func (e *episode) restartInOutage(ctx context.Context) error {
	node := e.lab.Node(healthyNode)
	node.Kill()
	if err := node.Start(); err != nil {
		return err
	}
	err := eventually(func() error { return node.Readable(ctx) })
	time.Sleep(faultTime)
	return errors.Join(err, e.readAgain())
}

func (e *episode) endOutage(ctx context.Context) (err error) {
	if e.lab.Database != nil {
		err = e.lab.Database.Start()
	}
	return errors.Join(err, e.startNodes(ctx), e.publish(ctx, changingFile, newerFile))
}
