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

// refusalTimeout limits a connection that tests whether a member's port is closed.
const refusalTimeout = 500 * time.Millisecond

// loss is what this node has observed of a member that is down.
type loss struct {
	since time.Time
	// hasRefused stays set until the member is back, because its ports open again while it starts.
	hasRefused bool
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
	return slices.ContainsFunc(m.silent(), func(o Member) bool { return clock.Mono().Sub(m.losses[lossKey(o)].since) < limit })
}

// silent updates m.losses, and returns the members that are down, but not known to be gone. The caller holds m.mu.
func (m *Members) silent() (list []Member) {
	before := m.losses
	m.losses = make(map[string]*loss)
	for _, o := range m.all() {
		if o.State != Down || o.Stopping || o.Removed {
			continue
		}
		l := cmp.Or(before[lossKey(o)], &loss{since: clock.Mono()})
		m.losses[lossKey(o)] = l
		if !l.hasRefused {
			list = append(list, o)
		}
	}
	return list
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
		m.checkSilent(ctx)
		select {
		case <-ctx.Done():
			return
		case <-changes.Wake():
		case <-clock.NextTick(seekInterval):
		}
	}
}

// checkSilent marks the silent members whose ports are closed as gone. Firewalls also refuse connections, so that counts
// only with a majority: a node that is cut off may be refused by all others.
func (m *Members) checkSilent(ctx context.Context) {
	m.mu.Lock()
	silent := m.silent()
	losses, hasMajority := m.losses, len(silent) > 0 && m.hasMajority()
	m.mu.Unlock()
	if !hasMajority {
		return
	}
	var checks sync.WaitGroup
	defer checks.Wait()
	for _, o := range silent {
		checks.Go(func() {
			if m.mayContact(o) && refuses(ctx, o.PeerAddr()) && refuses(ctx, o.Addr()) && refuses(ctx, join(o.Host, o.GRPCPort)) {
				m.mu.Lock()
				defer m.mu.Unlock()
				losses[lossKey(o)].hasRefused = true
			}
		})
	}
}

func refuses(ctx context.Context, address string) bool {
	dialer := net.Dialer{Timeout: refusalTimeout}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err == nil {
		_ = conn.Close()
	}
	return errors.Is(err, platform.ErrRefused)
}
