package cluster

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
)

const (
	// hotFactor is how many times the median of the other nodes a hot node has at least.
	hotFactor = 2
	// hotSamples is for how many samples a line must stay high. It keeps the start of a node from counting.
	hotSamples = 3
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

// hotNodes returns the nodes whose values were above the metric's limit, and twice the median of the other nodes. `recent`
// has the result of recentSamples, or is nil if the lines don't end now.
func (m *metric) hotNodes(lines, recent []series.Values, stepMs int64) []hotNode {
	list := []hotNode{}
	if m.hotAbove == 0 {
		return list
	}
	for node, line := range lines {
		hot := hotNode{Node: node, Now: series.None()}
		minPoints := int((hotSamples*sampleMs + stepMs - 1) / stepMs)
		switch {
		case m.Unit == cluster.Latency:
			hot.At = m.hotPoints(lines, node, len(line), 1)
			if len(hot.At) > 0 && recent != nil {
				hot.Now = ifLatest(line, hot.At[len(hot.At)-1], stepMs)
			}
		case recent == nil:
			hot.At = m.hotPoints(lines, node, len(line), minPoints)
		default: // the line ends with an unfinished point and the value now, so the samples decide about the present
			hot.At = m.hotPoints(lines, node, len(line)-2, minPoints)
			if len(m.hotPoints(recent, node, hotSamples, hotSamples)) > 0 {
				hot.At, hot.Now = append(hot.At, len(line)-1), line[len(line)-1]
			}
		}
		if len(hot.At) > 0 {
			list = append(list, hot)
		}
	}
	return list
}

// recentSamples returns the last hotSamples values of each node. Those of a node that sends no samples are missing.
func (m *metric) recentSamples(nodes []clusterquery.NodeHistory) (recent []series.Values) {
	for i := range nodes {
		values := slices.Repeat(series.Values{series.None()}, hotSamples)
		if nodes[i].Current {
			copy(values, nodes[i].Recent(m.Name, time.Duration(hotSamples*sampleMs)*time.Millisecond))
		}
		recent = append(recent, values)
	}
	return recent
}

// ifLatest returns a latency if it is recent and no other one follows it. Otherwise it returns the missing value.
func ifLatest(line series.Values, at int, stepMs int64) series.Value {
	if int64(len(line)-1-at)*stepMs > latencyHotMs || !line[at+1:].Max().Missing() {
		return series.None()
	}
	return line[at]
}

// hotPoints returns the points before `end` at which a node is hot for at least minPoints in a row.
func (m *metric) hotPoints(lines []series.Values, node, end, minPoints int) (points []int) {
	var run []int
	for at := 0; at <= end; at++ {
		if at < end && m.isHot(lines, node, at) {
			run = append(run, at)
			continue
		}
		if len(run) >= minPoints {
			points = append(points, run...)
		}
		run = run[:0]
	}
	return points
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
