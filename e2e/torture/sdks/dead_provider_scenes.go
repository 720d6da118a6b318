package sdks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"time"
)

// hangDelay is the time between the stop of a node and the hang of the providers.
const hangDelay = 10 * time.Second

func (f *fleet) killedProvider(context.Context) error {
	f.crash(f.membersFrom(cutOffNode))
	return f.checkOnlyDeadLeft(func(provider, consumer *member) time.Duration {
		limit := pushTime + consumer.sdk.pollInterval
		if provider.sdk.heartbeats {
			limit += heartbeatTime
		}
		return limit
	})
}

// killedNode kills the process of a node together with half of its providers. The node's host stays.
func (f *fleet) killedNode(context.Context) error {
	victims, err := f.startVictims(discoverySDKs)
	if err != nil {
		return err
	}
	if err := f.suspend(victims); err != nil { // or the Go SDK would register on another node before it is killed
		return err
	}
	f.note("killing node %d", cutOffNode)
	f.lab.Node(cutOffNode).Kill()
	lostAt := time.Now()
	f.crash(victims)
	return f.checkOnlyDeadLeft(forConsumers(lostAt, f.nodeLossLimit))
}

// crashAfterMove stops a node, and kills each victim as soon as it has registered on another one.
func (f *fleet) crashAfterMove(ctx context.Context) error {
	victims, err := f.startVictims(sdksWithHeartbeats(false))
	if err != nil {
		return err
	}
	before, err := f.registrations(ctx)
	if err != nil {
		return err
	}
	lostAt := time.Now()
	f.note("stopping node %d", cutOffNode)
	f.lab.Node(cutOffNode).Signal(syscall.SIGTERM) // the clients move before it has exited
	if err := eventually(func() error { return f.crashMoved(ctx, victims, before) }); err != nil {
		return err
	}
	return f.checkOnlyDeadLeft(forConsumers(lostAt, forAllProviders(crashAfterMoveTime)))
}

// crashMoved kills the victims that have registered all their ports again, and fails if some haven't yet.
func (f *fleet) crashMoved(ctx context.Context, victims []*member, before []registration) error {
	now, err := f.registrations(ctx)
	if err != nil {
		return err
	}
	for _, m := range victims {
		fresh := slices.DeleteFunc(slices.Clone(now), func(r registration) bool { return r.IP != m.ip || slices.Contains(before, r) })
		switch {
		case !m.isAlive():
		case len(fresh) >= m.sdk.ports: // a Java application has a client for each port
			f.note("killing %s, which has registered again", m.name)
			m.crash()
		default:
			err = errors.Join(err, fmt.Errorf("%s has not registered again", m.name))
		}
	}
	return err
}

// registration is an instance's address, and the connection or HTTP client that has registered it.
type registration struct{ ClientID, IP string }

// registrations returns those of commonService, as healthyNode knows them.
func (f *fleet) registrations(ctx context.Context) ([]registration, error) {
	body, err := f.request(ctx, healthyNode, http.MethodGet, "/nacos/v2/ns/client/service/publisher/list?serviceName="+commonService)
	if err != nil {
		return nil, err
	}
	var response struct{ Data []registration }
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, fmt.Errorf("decode registrations: %w", err)
	}
	return response.Data, nil
}

// endedInRestart kills providers while their node restarts.
func (f *fleet) endedInRestart(ctx context.Context) error {
	victims, err := f.startVictims(discoverySDKs)
	if err != nil {
		return err
	}
	if err := f.confine(victims, cutOffNode); err != nil { // or they would register on another node first
		return err
	}
	if err := f.stopNodes(ctx, cutOffNode); err != nil {
		return err
	}
	lostAt := time.Now()
	f.crash(victims)
	if err := f.release(victims, cutOffNode); err != nil { // or their forwarders could not answer the other nodes' probes
		return err
	}
	if err := f.startNodes(ctx); err != nil {
		return err
	}
	return f.checkOnlyDeadLeft(forConsumers(lostAt, f.nodeLossLimit))
}

// endedInFullRestart kills providers while all nodes are stopped. The limit counts from when the nodes serve again.
func (f *fleet) endedInFullRestart(ctx context.Context) error {
	victims, err := f.startVictims(discoverySDKs)
	if err != nil {
		return err
	}
	if err := f.stopNodes(ctx, f.lab.IDs()...); err != nil {
		return err
	}
	f.crash(victims)
	if err := f.startNodes(ctx); err != nil {
		return err
	}
	servedAt := time.Now()
	f.note("all nodes serve again, %.1f s after the kill; the limit counts from now", servedAt.Sub(victims[0].killed).Seconds())
	return f.checkOnlyDeadLeft(func(provider, consumer *member) time.Duration {
		return servedAt.Sub(provider.killed) + longestAbsence + consumer.sdk.pollInterval
	})
}

// hungProvider suspends providers with heartbeats while a node is stopped.
func (f *fleet) hungProvider(ctx context.Context) error {
	victims, err := f.startVictims(sdksWithHeartbeats(true))
	if err != nil {
		return err
	}
	if err := f.stopNodes(ctx, cutOffNode); err != nil {
		return err
	}
	lostAt := time.Now()
	time.Sleep(hangDelay)
	if err := f.suspend(victims); err != nil {
		return err
	}
	return f.checkOnlyDeadLeft(forConsumers(lostAt, forAllProviders(hungTime)))
}

// startVictims starts further members on cutOffNode. Behind a forwarder or firewall, each has only one instance.
// Otherwise, a third of all instances would time out together, which the nodes may hold as a mass failure.
func (f *fleet) startVictims(sdks []discoverySDK) ([]*member, error) {
	sdks = slices.Clone(sdks)
	if f.options.Way == Forwarder || f.options.Way == Firewall {
		for i := range sdks {
			sdks[i].ports = 1
		}
	}
	victims, err := f.startMembers("killed-", cutOffNode, sdks...)
	if err != nil {
		return nil, err
	}
	return victims, f.beginJudging()
}

func (f *fleet) crash(victims []*member) {
	f.note("killing %d applications", len(victims))
	for _, m := range victims {
		m.crash()
	}
}

func (f *fleet) suspend(victims []*member) (err error) {
	f.note("suspending %d applications", len(victims))
	for _, m := range victims {
		err = errors.Join(err, m.hang())
	}
	return err
}

// checkOnlyDeadLeft is checkAllStayed for a scene with dead providers, each of which must leave within its limit.
func (f *fleet) checkOnlyDeadLeft(limit func(provider, consumer *member) time.Duration) error {
	err := f.awaitReturn()
	f.awaitLimits(limit)
	err = errors.Join(err, eventually(f.checkLists), f.checkDeadPortsOpen())
	result := f.measure()
	return errors.Join(err, result.checkNoneMissing(), result.checkDeadRemoved(limit))
}

// awaitLimits waits until all limits have passed, because a dead provider that has left a list may return to it.
func (f *fleet) awaitLimits(limit func(provider, consumer *member) time.Duration) {
	for _, provider := range f.members {
		if provider.isAlive() {
			continue
		}
		for _, consumer := range f.liveMembers() {
			time.Sleep(time.Until(provider.killed.Add(limit(provider, consumer) + pushTime)))
		}
	}
}
