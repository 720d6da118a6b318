package clusterquery

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// MaxClockSkew is the difference from which two clocks disagree.
const MaxClockSkew = 2 * time.Second

// ClockDiffers reports whether the other node's clock disagrees with this one's.
func (r Reach) ClockDiffers() bool { return differ(r.AheadMs, 0) }

func differ(aMs, bMs int64) bool { return max(aMs-bMs, bMs-aMs) >= MaxClockSkew.Milliseconds() }

// leastAhead returns the smallest offset that explains a time that a peer read between two local times. So a slow
// response never looks like a wrong clock.
func leastAhead(peerMs, sentMs, receivedMs int64) int64 {
	first, last := min(sentMs, receivedMs), max(sentMs, receivedMs)
	return peerMs - min(max(peerMs, first), last)
}

// MajorityAhead returns how far the time of most nodes is ahead of the node that has these links: 0 if it is one of
// them. It reports false if there is no majority among two or more clocks.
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

// timeReading is the time of most nodes at a moment of the monotonic clock.
type timeReading struct{ wall, at time.Time }

// followMajority updates MajorityTime. Without a majority, as while a node restarts, the last result stays.
func (n *Nodes) followMajority(links []Reach) {
	switch ms, ok := MajorityAhead(links); {
	case !ok:
	case ms == 0:
		n.majorityTime.Store(nil)
	default:
		n.majorityTime.Store(&timeReading{n.cfg.Clock.Now().Add(time.Duration(ms) * time.Millisecond), clock.Mono()})
	}
}

// MajorityTime returns the time of this node's clock, or that of most nodes if they disagree with it.
func (n *Nodes) MajorityTime() time.Time {
	if reading := n.majorityTime.Load(); reading != nil {
		return reading.wall.Add(clock.Mono().Sub(reading.at))
	}
	return n.cfg.Clock.Now()
}
