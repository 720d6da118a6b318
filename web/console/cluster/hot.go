package cluster

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
)

const (
	// hotFactor is how many times the median of the other nodes a hot node has at least.
	hotFactor = 2
	// minHotMs is how long a line must stay high. It keeps the start of a node, or a garbage collection, from counting.
	minHotMs = 3 * sampleMs
	// latencyHotMs is how long a node still counts as hot after a slow operation, if no other one follows.
	latencyHotMs = int64(time.Minute / time.Millisecond)
)

// hotNode is a node that stands out in a chart. Node is its index, and At has the indexes of its hot points.
type hotNode struct {
	Node int   `json:"node"`
	At   []int `json:"at"`
	// Now is the node's value if it is still hot, and is missing otherwise.
	Now series.Value `json:"now"`
}

// hotNodes returns the nodes whose values were above the metric's limit, and twice the median of the other nodes.
func (m *metric) hotNodes(lines []series.Values, stepMs int64, isLive bool) []hotNode {
	list := []hotNode{}
	if m.hotAbove == 0 {
		return list
	}
	minPoints, stillPoints := int((minHotMs+stepMs-1)/stepMs), 1
	if m.Unit == cluster.Latency {
		minPoints, stillPoints = 1, int(latencyHotMs/stepMs)+1
	} else if isLive {
		minPoints++ // the value now is an extra point
	}
	for node, line := range lines {
		hot, run := hotNode{Node: node, Now: series.None()}, []int{}
		for at := 0; at <= len(line); at++ {
			if at < len(line) && m.isHot(lines, node, at) {
				run = append(run, at)
				continue
			}
			if len(run) >= minPoints {
				hot.At = append(hot.At, run...)
			}
			run = run[:0]
		}
		if len(hot.At) == 0 {
			continue
		}
		last := hot.At[len(hot.At)-1]
		if isLive && last >= len(line)-stillPoints && line[last+1:].Max().Missing() {
			hot.Now = line[last]
		}
		list = append(list, hot)
	}
	return list
}

func (m *metric) isHot(lines []series.Values, node, at int) bool {
	own := lines[node][at]
	if own.Missing() || own <= m.hotAbove {
		return false
	}
	var others series.Values
	for i, line := range lines {
		value := line[at]
		if m.Unit == cluster.Latency { // nodes take their samples at different moments, so one write can be in two steps
			value = line[max(at-1, 0):min(at+2, len(line))].Max()
		}
		if i != node && !value.Missing() {
			others = append(others, value)
		}
	}
	if len(others) == 0 {
		return false
	}
	slices.Sort(others)
	return own >= hotFactor*(others[(len(others)-1)/2]+others[len(others)/2])/2
}
