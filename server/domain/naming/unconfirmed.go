package naming

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// takeoverMargin is added to the heartbeat timeout when judging the instances that were taken over from a failed node. Nodes notice the
// failure at different times, and an instance's expiry needs time to reach the other nodes.
const takeoverMargin = 5 * time.Second

// Confirmed splits the serving instances of a service into a count of confirmed instances and a list of unconfirmed ones. An instance is
// unconfirmed if it is still listed although no node is in contact with its client, for example after its node has failed. It stays
// unconfirmed until the client reconnects or the instance times out.
func (q *Queries) Confirmed(k Key) (confirmed int, unconfirmed []*Instance) {
	s := q.r.lock(&k)
	if s == nil {
		return 0, nil
	}
	defer s.mu.Unlock()
	now := q.r.mono()
	for e := range s.shownEntries {
		if s.registration(e.shown) != health.Serving {
			continue
		}
		if e.pub.noContactSince() != 0 || s.awaitsHeartbeat(e, now) {
			unconfirmed = append(unconfirmed, e.shown)
		} else {
			confirmed++
		}
	}
	return confirmed, unconfirmed
}

// noteTakeover records the current time in takenOverAt if a heartbeat client has just been taken over from a failed node.
// `replaced` has the registrations of the failed node that new registrations have replaced. The caller holds s.mu.
func (s *service) noteTakeover(replaced []*entry) {
	if slices.ContainsFunc(replaced, (*entry).hasHeartbeats) {
		s.takenOverAt = s.registry.mono()
	}
}

// awaitsHeartbeat reports whether an instance may look healthy only because its heartbeat timeout was restarted when it was taken over from
// a failed node. The time of the last heartbeat isn't replicated, so the instance is known to be alive only once it has survived a full
// timeout. The caller holds s.mu.
func (s *service) awaitsHeartbeat(e *entry, now int64) bool {
	if s.takenOverAt == 0 || !e.hasHeartbeats() {
		return false
	}
	times := BeatSettingsOf(e.shown.Metadata)
	timeout := time.Duration(min(times.TimeoutMs, times.DeleteMs)) * time.Millisecond
	return time.Duration(now-s.takenOverAt) < timeout+takeoverMargin
}

func (e *entry) hasHeartbeats() bool { return e.pub.session.client.Kind == HeartbeatClient }
