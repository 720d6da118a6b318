package sdks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"time"
)

const (
	// returnTime is how long SDKs get to register again. Python 3 needs up to 30 s.
	returnTime = 35 * time.Second
	// restartPause is the time between two nodes of a rolling restart.
	restartPause  = 5 * time.Second
	restartRounds = 3
	databaseDelay = 45 * time.Second
)

func (f *fleet) rollingRestart(ctx context.Context) error {
	for range restartRounds {
		for _, id := range f.lab.IDs() {
			if err := f.stopNodes(ctx, id); err != nil {
				return err
			}
			if err := f.startNodes(ctx); err != nil {
				return err
			}
			time.Sleep(restartPause)
		}
	}
	return f.checkAllStayed()
}

func (f *fleet) fullRestart(ctx context.Context) error {
	if err := f.stopNodes(ctx, f.lab.IDs()...); err != nil {
		return err
	}
	if err := f.startNodes(ctx); err != nil {
		return err
	}
	return f.checkAllStayed()
}

// lateDatabase is a power cut of the servers, after which the database starts last.
func (f *fleet) lateDatabase(ctx context.Context) error {
	time.Sleep(pushTime) // the nodes save their last known instances about once a second
	f.note("killing all nodes and the database")
	for _, id := range f.lab.IDs() {
		f.lab.Node(id).Signal(syscall.SIGKILL)
	}
	for _, id := range f.lab.IDs() {
		f.lab.Node(id).Kill()
	}
	if err := errors.Join(f.lab.Database.Stop(syscall.SIGKILL), startNodes(f.lab)); err != nil {
		return err
	}
	time.Sleep(databaseDelay)
	f.note("starting the database")
	if err := f.lab.Database.Start(); err != nil {
		return err
	}
	if err := awaitNodes(ctx, f.lab); err != nil {
		return err
	}
	return f.checkAllStayed()
}

// partition cuts a node off from its peers, while the clients still reach all nodes.
func (f *fleet) partition(ctx context.Context) error {
	names, err := f.clientsOf(ctx, cutOffNode)
	if err != nil {
		return err
	}
	for _, m := range f.membersFrom(cutOffNode) {
		if !m.sdk.heartbeats && !slices.Contains(names, m.name) {
			return fmt.Errorf("%s must use node %d before the partition, which has only %v", m.name, cutOffNode, names)
		}
	}
	if err := f.changeLinks("cutting off", f.lab.DropPackets); err != nil {
		return err
	}
	end := time.Now().Add(f.options.Partition)
	for time.Now().Before(end) {
		if f.checkNoClients(ctx, cutOffNode) == nil {
			f.note("all gRPC clients have left node %d", cutOffNode)
			break
		}
		time.Sleep(time.Second)
	}
	time.Sleep(time.Until(end))
	stayed := f.checkNoClients(ctx, cutOffNode)
	if err := f.changeLinks("reconnecting", f.lab.StopDropping); err != nil {
		return err
	}
	return errors.Join(stayed, awaitNodes(ctx, f.lab), f.checkAllStayed())
}

// staleList keeps consumers on a cut-off node that misses a new provider, and whose list changes later than the right
// one. They must accept the right list when that node stops. The figures start then, because no list can be complete before.
func (f *fleet) staleList(ctx context.Context) error {
	if err := f.changeLinks("cutting off", f.lab.DropPackets); err != nil {
		return err
	}
	confined := f.membersFrom(cutOffNode)
	if f.nginx == nil { // nginx can't confine them while the new provider starts on another node
		if err := f.confine(confined, cutOffNode); err != nil {
			return err
		}
	}
	if _, err := f.startMembers("new-", healthyNode, goDiscovery); err != nil {
		return err
	}
	if f.nginx != nil {
		if err := f.confine(confined, cutOffNode); err != nil {
			return err
		}
	}
	time.Sleep(faultTime + returnTime) // the node sends its clients away, and they subscribe to it again
	path := fmt.Sprintf("/nacos/v1/ns/instance?serviceName=%s&ip=%s&port=%d", localService, f.lab.Harness(), firstPort)
	for _, method := range []string{http.MethodPost, http.MethodDelete} {
		if _, err := f.request(ctx, cutOffNode, method, path); err != nil {
			return err
		}
		time.Sleep(pushTime)
	}
	f.begin = time.Now()
	if err := errors.Join(f.release(confined, cutOffNode), f.stopNodes(ctx, cutOffNode)); err != nil {
		return err
	}
	return eventually(f.checkLists)
}

// stopNodes stops nodes in an orderly way, all at once.
func (f *fleet) stopNodes(ctx context.Context, ids ...int) (err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	f.note("stopping nodes %v", ids)
	for _, id := range ids {
		f.lab.Node(id).Signal(syscall.SIGTERM)
	}
	for _, id := range ids {
		exitErr, timeoutErr := f.lab.Node(id).Ended(ctx)
		err = errors.Join(err, exitErr, timeoutErr)
	}
	return err
}

// changeLinks changes both directions between cutOffNode and each of its peers.
func (f *fleet) changeLinks(action string, change func(from, to int) error) (err error) {
	f.note("%s node %d", action, cutOffNode)
	for _, peer := range f.otherNodes(cutOffNode) {
		err = errors.Join(err, change(cutOffNode, peer), change(peer, cutOffNode))
	}
	return err
}

// checkAllStayed waits until the providers have registered again, and checks that no list has lacked one.
func (f *fleet) checkAllStayed() error {
	return errors.Join(f.awaitReturn(), f.checkLists(), f.measure().checkNoneMissing())
}

// awaitReturn gives the live providers time to register again. It then closes their ports, and waits until one that
// hasn't would be missing, because the nodes keep an instance without a client longer unless its port refuses.
func (f *fleet) awaitReturn() (err error) {
	time.Sleep(returnTime)
	f.note("closing the live providers' ports")
	for _, m := range f.liveMembers() {
		err = errors.Join(err, f.closePorts(m))
	}
	time.Sleep(detectionTime + heartbeatTime + pushTime)
	return err
}
