package machines

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"sync/atomic"
	"time"
)

// aloneTime is how long the first node that boots after a power cut runs alone, without a quorum. It is longer than the
// test's long polls, so that the node has to answer a poll in that time.
const aloneTime = 6 * time.Second

// These are the roles of the nodes at the time of a power cut.
const (
	wasOff = iota
	wasLeader
	wasFollower
)

// bootOrders lists all orders in which the three nodes can boot after a power cut. The most dangerous order comes first:
// it starts with the node that was off and missed writes, and ends with the former leader.
var bootOrders = [][Nodes]int{
	{wasOff, wasFollower, wasLeader},
	{wasOff, wasLeader, wasFollower},
	{wasFollower, wasOff, wasLeader},
	{wasFollower, wasLeader, wasOff},
	{wasLeader, wasOff, wasFollower},
	{wasLeader, wasFollower, wasOff},
}

func (e *episode) powerCuts(ctx context.Context) error {
	// Restart the cluster cleanly first. Each node then has the configuration mainKey in its database on disk, and can
	// serve it after a power cut even without a leader.
	if err := e.shutDown(ctx, e.lab.IDs()...); err != nil {
		return err
	}
	if err := e.bootstrap(ctx); err != nil {
		return err
	}
	for _, roles := range bootOrders {
		ids := e.shuffled(e.lab.IDs())
		order := []int{ids[roles[0]], ids[roles[1]], ids[roles[2]]}
		e.Say("node %d is off, and node %d leads; the order of booting is %v", ids[wasOff], ids[wasLeader], order)
		if err := e.elect(ctx, ids[wasLeader]); err != nil {
			return err
		}
		if err := e.shutDown(ctx, ids[wasOff]); err != nil {
			return err
		}
		if err := e.change(ctx, ids[wasLeader], 1+e.rnd.IntN(2)); err != nil {
			return err
		}
		e.cutPower(ids...)
		err := e.bootWithListeners(ctx, order)
		if err != nil || e.SafetyOnly || e.failed() {
			return err
		}
	}
	return nil
}

// bootWithListeners boots the nodes one by one, while applications that already have the newest contents listen on every
// node. It records a violation if, for example, an application receives an older content than it has.
func (e *episode) bootWithListeners(ctx context.Context, order []int) error {
	listeners := make([]*listener, 0, 2*len(order))
	for _, id := range order {
		listeners = append(listeners,
			e.startListener(ctx, fmt.Sprintf("the long poll on node %d", id), e.application(id).Poll),
			e.startListener(ctx, fmt.Sprintf("the gRPC listener on node %d", id), e.application(id).Listen))
	}
	defer func() {
		for _, l := range listeners {
			l.stop()
		}
	}()
	if err := e.boot(order[0]); err != nil {
		return err
	}
	e.judge(ruleBootOrder, e.await(func() error { return e.checkServesNewClients(ctx, order[0]) }))
	time.Sleep(aloneTime)
	e.judge(ruleBootOrder, e.checkDeniesNothing(ctx, order[0]))
	for _, id := range order[1:] {
		if err := e.boot(id); err != nil {
			return err
		}
		if err := e.awaitReady(ctx, id); err != nil {
			return err
		}
	}
	if err := e.awaitHealthy(ctx); err != nil {
		return err
	}
	e.judge(ruleBootOrder, e.await(func() error {
		for _, l := range listeners {
			if l.received.Load() != int64(e.writes) {
				return fmt.Errorf("%s has not received a change that was made after all nodes had booted", l.name)
			}
		}
		return nil
	}))
	return nil
}

// checkServesNewClients returns an error unless a newly started client can read the configuration mainKey from the node,
// over both HTTP and gRPC. The content may be stale.
func (e *episode) checkServesNewClients(ctx context.Context, id int) error {
	for _, read := range []reader{e.application(id).Get, e.application(id).Query} {
		if _, err := read(ctx, mainKey); err != nil {
			return fmt.Errorf("node %d serves no new client without a quorum: %w", id, err)
		}
	}
	return nil
}

// checkDeniesNothing returns an error if a node answers "not found" for a committed configuration.
func (e *episode) checkDeniesNothing(ctx context.Context, id int) error {
	for key := range e.committed {
		for _, read := range []reader{e.application(id).Get, e.application(id).Query} {
			content, err := read(ctx, key)
			if err == nil && content == "" {
				return fmt.Errorf("node %d answers that %s does not exist", id, key)
			}
		}
	}
	return nil
}

// listener is a running application that keeps reconnecting to one node.
type listener struct {
	name     string
	received atomic.Int64 // the sequence number of the write that the application received last
	stop     func()
}

// session is a function that listens for configuration changes, by long polling or over gRPC, until its connection
// fails. It calls `receive` for each change.
type session func(ctx context.Context, contents map[string]string, receive func(key, content string)) error

func (e *episode) startListener(ctx context.Context, name string, listen session) *listener {
	l, contents := &listener{name: name}, maps.Clone(e.committed)
	receive := func(key, content string) {
		if writeNumber(content) < writeNumber(contents[key]) {
			e.judge(ruleBootOrder, fmt.Errorf("%s had %q in %s, and received %q", name, contents[key], key, content))
		}
		contents[key] = content
		l.received.Store(writeNumber(content))
	}
	l.stop = repeat(ctx, func(ctx context.Context) { _ = listen(ctx, contents, receive) })
	return l
}

// writeNumber returns the number of the write that published a content, or 0 for a deleted configuration.
func writeNumber(content string) int64 {
	number, _ := strconv.ParseInt(content, 10, 64)
	return number
}
