package clusterquery

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// MaxClockSkew is the threshold at which the clocks of two nodes count as different.
const MaxClockSkew = 2 * time.Second

// ClockDiffers reports whether the other node's clock disagrees with this one's.
func (r Reach) ClockDiffers() bool { return differ(r.AheadMs, 0) }

func differ(aMs, bMs int64) bool { return max(aMs-bMs, bMs-aMs) >= MaxClockSkew.Milliseconds() }

// leastAhead returns the minimum by which a peer's clock is ahead of the local clock, in ms; a negative result means
// behind. peerMs is the time in the peer's response to a request, and sentMs and receivedMs are the local times around
// that request. The result is 0 if peerMs lies between these two, so that a slow response never looks like a wrong clock.
func leastAhead(peerMs, sentMs, receivedMs int64) int64 {
	first, last := min(sentMs, receivedMs), max(sentMs, receivedMs)
	return peerMs - min(max(peerMs, first), last)
}

// MajorityAhead returns how far the clocks of most nodes are ahead of one node's clock. `links` has the clock differences
// that this node has measured to the others. The result is 0 if the node agrees with the majority. ok is true only if more
// than half of the known clocks, and at least two, agree.
func MajorityAhead(links []Reach) (ms int64, ok bool) {
	offsets := []int64{0}
	for _, link := range links {
		if link.Timed {
			offsets = append(offsets, link.AheadMs)
		}
	}
	for _, candidate := range offsets {
		agreeing := slices.DeleteFunc(slices.Clone(offsets), func(ms int64) bool { return differ(ms, candidate) })
		if len(agreeing) > max(len(offsets)/2, 1) {
			return candidate, true
		}
	}
	return 0, false
}

// timeReading pairs the wall-clock time of the majority of nodes with the local monotonic time at which it was determined.
type timeReading struct{ wall, at time.Time }

// followMajority updates the time that MajorityTime returns. If no majority of the clocks agrees, for example while a node restarts, the
// previous result stays in use.
func (n *Nodes) followMajority(links []Reach) {
	switch ms, ok := MajorityAhead(links); {
	case !ok:
	case ms == 0:
		n.majorityTime.Store(nil)
	default:
		n.majorityTime.Store(&timeReading{n.cfg.Clock.Now().Add(time.Duration(ms) * time.Millisecond), clock.Mono()})
	}
}

// MajorityTime returns the current time. It uses this node's clock, unless a majority of the nodes agree on a different time.
func (n *Nodes) MajorityTime() time.Time {
	if reading := n.majorityTime.Load(); reading != nil {
		return reading.wall.Add(clock.Mono().Sub(reading.at))
	}
	return n.cfg.Clock.Now()
}
