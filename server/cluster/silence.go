package cluster

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/platform"
)

// A member that is down is either gone or silent. A gone member serves no clients. A silent one may be cut off, and
// still serve them. That is also how a dead machine or a killed pod looks.

const (
	// portTimeout limits a connection that tests a member's port.
	portTimeout = 500 * time.Millisecond
	// closeTime is how long a member that is down gets to close its ports, before it counts as silent.
	closeTime = 1500 * time.Millisecond
	// joinChecks is the number of checks in which a member may be starting: its port is open, but it hasn't joined yet.
	joinChecks = 5
)

// loss is what this node has observed of a member that is down.
type loss struct {
	since  time.Time
	isGone bool
	// openChecks counts the consecutive checks in which the HTTP port of a gone member was open again.
	openChecks int
}

// lossKey identifies a process of a member, also of one that was never reached.
func lossKey(o Member) string { return cmp.Or(o.ID, o.Addr()) + "." + o.Run }

// HasSilent reports whether a member is silent, and has been for less than `limit`. It returns false until the first
// search for the members has ended.
func (m *Members) HasSilent(limit time.Duration) bool {
	select {
	case <-m.firstSeekDone:
	default:
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, l := range m.updateLosses() {
		if age := clock.Mono().Sub(l.since); !l.isGone && age >= closeTime && age < limit {
			return true
		}
	}
	return false
}

// updateLosses returns the members that are down and were not removed. The caller holds m.mu.
func (m *Members) updateLosses() map[Member]*loss {
	before, down := m.losses, make(map[Member]*loss)
	m.losses = make(map[string]*loss)
	for _, o := range m.all() {
		if o.State == Down && !o.Removed {
			down[o] = cmp.Or(before[lossKey(o)], &loss{since: clock.Mono(), isGone: o.Stopping})
			m.losses[lossKey(o)] = down[o]
		}
	}
	return down
}

// hasMajority reports whether more than half of the members run and are in contact. The caller holds m.mu.
func (m *Members) hasMajority() bool {
	members := slices.DeleteFunc(m.all(), func(o Member) bool { return o.Removed || o.State == Isolation })
	total := len(members)
	inContact := slices.DeleteFunc(members, func(o Member) bool { return o.State == Down })
	return 2*len(inContact) > total
}

// watchLosses finds out which members that are down are gone, until ctx ends.
func (m *Members) watchLosses(ctx context.Context) {
	changes := event.Subscribe(&m.Changes, Change.ID)
	defer changes.Close()
	for {
		changes.Drain()
		m.checkLosses(ctx)
		select {
		case <-ctx.Done():
			return
		case <-changes.Wake():
		case <-clock.NextTick(seekInterval):
		}
	}
}

// checkLosses tests the ports of the members that are down.
func (m *Members) checkLosses(ctx context.Context) {
	m.mu.Lock()
	down, hasMajority := m.updateLosses(), m.hasMajority()
	m.mu.Unlock()
	var checks sync.WaitGroup
	defer checks.Wait()
	for o, l := range down {
		if m.mayContact(o) {
			checks.Go(func() { m.checkLoss(ctx, o, l, hasMajority) })
		}
	}
}

// checkLoss marks a member whose ports are closed as gone. Firewalls also refuse connections, so that counts only with
// a majority: a node that is cut off may be refused by all others. A gone member that runs again, but doesn't join, is silent.
func (m *Members) checkLoss(ctx context.Context, o Member, l *loss, hasMajority bool) {
	httpErr := connect(ctx, o.Addr())
	refuses := func(address string) bool { return isRefusal(connect(ctx, address)) }
	mayHaveEnded := hasMajority && isRefusal(httpErr)
	hasEnded := mayHaveEnded && refuses(o.PeerAddr()) && refuses(join(o.Host, o.GRPCPort))
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case !l.isGone || httpErr != nil:
		l.isGone = l.isGone || hasEnded
		l.openChecks = 0
	case l.openChecks < joinChecks:
		l.openChecks++
	default:
		*l = loss{since: clock.Mono().Add(-closeTime)}
	}
}

func connect(ctx context.Context, address string) error {
	dialer := net.Dialer{Timeout: portTimeout}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err == nil {
		_ = conn.Close()
	}
	return err
}

func isRefusal(err error) bool { return errors.Is(err, platform.ErrRefused) }
